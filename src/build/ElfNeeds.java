import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * The shared libraries and symbol versions that a 64-bit ELF file needs, as "readelf -dV" lists
 * them. The constants are named after the fields in elf(5).
 */
record ElfNeeds(List<String> libraries, List<String> versions) {
  private static final int MAGIC = 0x7f454c46;
  private static final int EI_CLASS = 4, ELFCLASS64 = 2, EI_DATA = 5, ELFDATA2LSB = 1;
  private static final int E_SHOFF = 40, E_SHENTSIZE = 58, E_SHNUM = 60;
  private static final int SH_TYPE = 4, SH_OFFSET = 24, SH_LINK = 40, SH_INFO = 44;
  private static final int SHT_DYNAMIC = 6, SHT_GNU_VERNEED = 0x6ffffffe;
  private static final int DT_NULL = 0, DT_NEEDED = 1, D_VAL = 8, DYNAMIC_ENTRY_BYTES = 16;
  private static final int VN_CNT = 2, VN_AUX = 8, VN_NEXT = 12, VNA_NAME = 8, VNA_NEXT = 12;

  /** Empty for a file of another format. */
  static Optional<ElfNeeds> read(Path file) throws IOException {
    ByteBuffer elf;
    try (FileChannel channel = FileChannel.open(file)) {
      elf = channel.map(FileChannel.MapMode.READ_ONLY, 0, channel.size());
    }
    if (elf.limit() < Integer.BYTES || elf.getInt(0) != MAGIC) {
      return Optional.empty();
    }
    if (elf.get(EI_CLASS) != ELFCLASS64 || elf.getShort(E_SHNUM) == 0) {
      throw new IOException(file + " is not a 64-bit ELF file with section headers");
    }
    elf.order(elf.get(EI_DATA) == ELFDATA2LSB ? ByteOrder.LITTLE_ENDIAN : ByteOrder.BIG_ENDIAN);
    ElfNeeds needs = new ElfNeeds(new ArrayList<>(), new ArrayList<>());
    for (int index = 0; index < elf.getShort(E_SHNUM); index++) {
      int section = sectionHeader(elf, index);
      switch (elf.getInt(section + SH_TYPE)) {
        case SHT_DYNAMIC -> needs.readLibraries(elf, section);
        case SHT_GNU_VERNEED -> needs.readVersions(elf, section);
        default -> {}
      }
    }
    return Optional.of(needs);
  }

  private void readLibraries(ByteBuffer elf, int section) {
    for (int at = start(elf, section); elf.getLong(at) != DT_NULL; at += DYNAMIC_ENTRY_BYTES) {
      if (elf.getLong(at) == DT_NEEDED) {
        libraries.add(string(elf, section, (int) elf.getLong(at + D_VAL)));
      }
    }
  }

  private void readVersions(ByteBuffer elf, int section) {
    int library = start(elf, section);
    for (int left = elf.getInt(section + SH_INFO); left > 0; left--) {
      int version = library + elf.getInt(library + VN_AUX);
      for (int count = elf.getShort(library + VN_CNT); count > 0; count--) {
        versions.add(string(elf, section, elf.getInt(version + VNA_NAME)));
        version += elf.getInt(version + VNA_NEXT);
      }
      library += elf.getInt(library + VN_NEXT);
    }
  }

  /** Reads from the string table that the section links to. */
  private static String string(ByteBuffer elf, int section, int offset) {
    int table = start(elf, sectionHeader(elf, elf.getInt(section + SH_LINK)));
    StringBuilder text = new StringBuilder();
    for (int at = table + offset; elf.get(at) != 0; at++) {
      text.append((char) elf.get(at));
    }
    return text.toString();
  }

  private static int sectionHeader(ByteBuffer elf, int index) {
    return (int) elf.getLong(E_SHOFF) + index * elf.getShort(E_SHENTSIZE);
  }

  private static int start(ByteBuffer elf, int section) {
    return (int) elf.getLong(section + SH_OFFSET);
  }
}
