package heartbeat4j.daemon.history;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import java.io.ByteArrayOutputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * The files {@code history} and {@code history.1} in the state directory. Only their owner may read
 * them, because they hold resource arguments and script output. Every method may block.
 */
final class HistoryFiles {
  /** A full {@code history} replaces {@code history.1}, whose events are discarded. */
  static final int FILE_BYTES_MAX = 1 << 20;

  /** Left free for the generation file and the group markers, without which nothing starts. */
  private static final int RESERVED_BYTES = 4 << 20;

  private final Path current;
  private final Path previous;

  /** The end of the last complete append; a failed one is overwritten by its retry. */
  private long size;

  private boolean hasHeader;
  private boolean lastLineIncomplete;

  HistoryFiles(Path directory) {
    current = directory.resolve("history");
    previous = directory.resolve("history.1");
  }

  /**
   * Reads the intact records, oldest first; must succeed before {@link #append} is called.
   *
   * @throws IOException also if a file has another format version
   */
  List<byte[]> read() throws IOException {
    List<byte[]> records = new ArrayList<>();
    read(previous, records);
    read(current, records);
    return records;
  }

  private void read(Path file, List<byte[]> records) throws IOException {
    byte[] bytes = readContents(file);
    size = bytes.length;
    lastLineIncomplete = size > 0 && bytes[bytes.length - 1] != '\n';
    hasHeader = false;
    for (byte[] line : RecordFormat.splitLines(bytes)) {
      List<String> fields = RecordFormat.parseFields(line);
      Optional<String> version = RecordFormat.parseHeaderVersion(fields);
      if (version.isPresent() && !version.get().equals(RecordFormat.VERSION)) {
        throw new IOException(
            "%s has format version %s; upgrade heartbeat or move the file away"
                .formatted(file, HistoryEvent.boundedLine(version.get())));
      }
      hasHeader |= version.isPresent();
      if (version.isEmpty() && !fields.isEmpty()) {
        records.add(line);
      }
    }
  }

  private static byte[] readContents(Path file) throws IOException {
    try (InputStream in = Files.newInputStream(file, NOFOLLOW_LINKS)) {
      return in.readNBytes(FILE_BYTES_MAX);
    } catch (NoSuchFileException _) {
      return new byte[0];
    }
  }

  /** Appends the records, which must be much smaller than a file. */
  void append(List<byte[]> records) throws IOException {
    File directory = current.toAbsolutePath().getParent().toFile();
    // Some file systems report no size.
    if (directory.getTotalSpace() > 0 && directory.getUsableSpace() < RESERVED_BYTES) {
      throw new IOException(
          "less than %d MiB is free in %s".formatted(RESERVED_BYTES >> 20, directory));
    }
    byte[] bytes = joinWithHeaderIfNeeded(records);
    if (size + bytes.length > FILE_BYTES_MAX) {
      if (Files.exists(current, NOFOLLOW_LINKS)) {
        Files.move(current, previous, StandardCopyOption.ATOMIC_MOVE);
      }
      resetPosition();
    }
    try (FileChannel file = open()) {
      if (file.size() < size) {
        // An operator has removed or emptied the file.
        file.truncate(0);
        resetPosition();
      }
      ByteBuffer buffer = ByteBuffer.wrap(joinWithHeaderIfNeeded(records));
      while (buffer.hasRemaining()) {
        file.write(buffer, size + buffer.position());
      }
      size += buffer.limit();
      hasHeader = true;
      lastLineIncomplete = false;
    }
  }

  private void resetPosition() {
    size = 0;
    hasHeader = false;
    lastLineIncomplete = false;
  }

  private byte[] joinWithHeaderIfNeeded(List<byte[]> records) {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    if (lastLineIncomplete) {
      bytes.write('\n');
    }
    if (!hasHeader) {
      bytes.writeBytes(RecordFormat.encodeHeader());
    }
    records.forEach(bytes::writeBytes);
    return bytes.toByteArray();
  }

  /** Makes the appended records survive a power failure. */
  void sync() throws IOException {
    try (FileChannel file = open()) {
      file.force(false);
    }
  }

  private FileChannel open() throws IOException {
    return FileChannel.open(
        current,
        Set.<OpenOption>of(CREATE, WRITE, NOFOLLOW_LINKS),
        PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
  }
}
