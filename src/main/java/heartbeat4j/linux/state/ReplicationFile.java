package heartbeat4j.linux.state;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartbeat4j.linux.DurableFile;
import heartbeat4j.protocol.replication.model.StoredCopy;
import heartbeat4j.protocol.replication.wire.ReplicationCodec;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * Keeps this member's copy of one database's replication record. The file has the lines of {@link
 * ReplicationCodec#encodeCopy}, and a last line with the CRC-32 of all that precedes it.
 */
public final class ReplicationFile {
  /** A longer file counts as damaged. */
  private static final int BYTES_MAX = 1 << 20;

  private static final String CHECKSUM = "checksum ";
  private static final String PREFIX = "replication-";
  private static final String DAMAGED = ".damaged";

  private final Path path;

  /**
   * Names the file after the resource: {@code primary::postgresql::15/main} has {@code
   * replication-postgresql-15-main}.
   */
  public ReplicationFile(Path stateDirectory, String database) {
    String name = database.replaceFirst("^primary::", "").replace("::", "-").replace('/', '-');
    this.path = stateDirectory.resolve(PREFIX + name);
  }

  private ReplicationFile(Path path) {
    this.path = path;
  }

  /** The copies of all databases but these. */
  public static List<ReplicationFile> findOthers(Path stateDirectory, List<String> databases)
      throws IOException {
    List<Path> known =
        databases.stream().map(it -> new ReplicationFile(stateDirectory, it).path).toList();
    try (Stream<Path> files = Files.list(stateDirectory)) {
      return files
          .filter(it -> it.getFileName().toString().startsWith(PREFIX))
          .filter(it -> !known.contains(it) && !it.toString().endsWith(DAMAGED))
          .filter(it -> known.stream().map(DurableFile::temporaryPath).noneMatch(it::equals))
          .map(ReplicationFile::new)
          .toList();
    }
  }

  public Path path() {
    return path;
  }

  /**
   * Returns the stored copy. It is absent if the file is missing or damaged; the caller then uses a
   * blank copy with a new identifier, which no record counts as a voter.
   *
   * @param errors is told when a damaged file has been renamed
   * @throws IOException if the file may exist but cannot be read; it must not be replaced then
   */
  public Optional<StoredCopy> read(Consumer<String> errors) throws IOException {
    String text;
    try (InputStream stream = Files.newInputStream(path)) {
      text = new String(stream.readNBytes(BYTES_MAX), ISO_8859_1);
      syncDirectory();
    } catch (NoSuchFileException _) {
      return Optional.empty();
    }
    Optional<StoredCopy> copy = parse(text);
    if (copy.isEmpty()) {
      Path aside = path.resolveSibling(path.getFileName() + DAMAGED);
      Files.move(path, aside, StandardCopyOption.ATOMIC_MOVE);
      errors.accept(
          "%s is damaged and was renamed to %s; the primary will restore it; check this disk"
              .formatted(path, aside.getFileName()));
    }
    return copy;
  }

  /**
   * The caller answers with the copy as if it were durable, but its writer may have died just after
   * the rename. The contents were flushed before that.
   */
  private void syncDirectory() throws IOException {
    try (FileChannel directory = FileChannel.open(path.resolveSibling("."))) {
      directory.force(true);
    }
  }

  private static Optional<StoredCopy> parse(String text) {
    String lines = text.substring(0, Math.max(0, text.lastIndexOf("\n" + CHECKSUM) + 1));
    return text.equals(withChecksum(lines)) ? ReplicationCodec.decodeCopy(lines) : Optional.empty();
  }

  /** Replaces the file atomically; the copy is on the disk when this returns. */
  public void write(StoredCopy copy) throws IOException {
    DurableFile.replace(path, withChecksum(ReplicationCodec.encodeCopy(copy)).getBytes(ISO_8859_1));
  }

  /**
   * Renames the file, so that no daemon uses the copy again: its servers can now run without the
   * cluster, and nothing would record that. Returns whether there was a file.
   */
  public boolean retire() throws IOException {
    try {
      Files.move(path, retiredPath(), StandardCopyOption.ATOMIC_MOVE);
    } catch (NoSuchFileException _) {
      return false;
    }
    syncDirectory();
    return true;
  }

  public Path retiredPath() {
    return path.resolveSibling("retired-" + path.getFileName());
  }

  private static String withChecksum(String lines) {
    CRC32 checksum = new CRC32();
    checksum.update(lines.getBytes(ISO_8859_1));
    return lines + CHECKSUM + HexFormat.of().toHexDigits((int) checksum.getValue()) + "\n";
  }
}
