import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;
import org.apache.commons.codec.digest.DigestUtils;
import org.apache.commons.compress.archivers.tar.TarArchiveEntry;
import org.apache.commons.compress.archivers.tar.TarArchiveOutputStream;
import org.apache.commons.compress.archivers.tar.TarConstants;

/** Writes the .tar.gz file: the staged tree below "root", its manifest, and install.sh. */
final class InstallArchive {
  private final PackageInfo info;
  private final TarArchiveOutputStream archive;

  private InstallArchive(PackageInfo info, TarArchiveOutputStream archive) {
    this.info = info;
    this.archive = archive;
  }

  static void write(PackageInfo info, List<StagedTree.Entry> staged, Path dist) throws IOException {
    byte[] script =
        Files.readString(Path.of("src/main/tar/install.sh"))
            .replace("@version@", info.version())
            .replace("@machine@", info.machine())
            .replace("@glibc@", info.glibc())
            .getBytes(UTF_8);
    List<StagedTree.Entry> tree = new ArrayList<>(staged);
    // This copy removes the installation when the archive is long gone.
    tree.add(new StagedTree.File("/usr/lib/heartbeat4j/install.sh", 0755, script));
    String manifest = tree.stream().map(InstallArchive::manifestLine).collect(Collectors.joining());

    OutputStream file = Files.newOutputStream(dist.resolve(info.baseName() + ".tar.gz"));
    try (var archive = new TarArchiveOutputStream(new GZIPOutputStream(file, 1 << 16))) {
      archive.setLongFileMode(TarArchiveOutputStream.LONGFILE_POSIX);
      InstallArchive writer = new InstallArchive(info, archive);
      writer.add("", new StagedTree.File("/install.sh", 0755, script));
      writer.add("", new StagedTree.File("/manifest", 0644, manifest.getBytes(UTF_8)));
      for (StagedTree.Entry entry : tree) {
        writer.add("/root", entry);
      }
    }
  }

  /** The manifest has the modes, because unpacking may apply the user's umask. */
  private static String manifestLine(StagedTree.Entry entry) {
    return switch (entry) {
      case StagedTree.File(String path, int mode, byte[] content) ->
          "%o %s %s\n".formatted(mode, DigestUtils.sha256Hex(content), path);
      case StagedTree.Link(String path, String target) -> "link %s %s\n".formatted(target, path);
    };
  }

  private void add(String directory, StagedTree.Entry entry) throws IOException {
    String name = PackageInfo.NAME + "-" + info.version() + directory + entry.path();
    switch (entry) {
      case StagedTree.File(_, int mode, byte[] content) -> {
        TarArchiveEntry header = header(name, TarConstants.LF_NORMAL, mode);
        header.setSize(content.length);
        archive.putArchiveEntry(header);
        archive.write(content);
      }
      case StagedTree.Link(_, String target) -> {
        TarArchiveEntry header = header(name, TarConstants.LF_SYMLINK, 0777);
        header.setLinkName(target);
        archive.putArchiveEntry(header);
      }
    }
    archive.closeArchiveEntry();
  }

  private TarArchiveEntry header(String name, byte type, int mode) {
    TarArchiveEntry header = new TarArchiveEntry(name, type);
    header.setMode(mode);
    header.setNames("root", "root");
    header.setLastModifiedTime(FileTime.from(info.time()));
    return header;
  }
}
