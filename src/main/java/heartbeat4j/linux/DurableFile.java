package heartbeat4j.linux;

import heartbeat4j.protocol.model.Passwords;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collection;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/** Replaces a small file atomically: a power failure leaves either the old or the new content. */
public final class DurableFile {
  public static final String PRIVATE_MODE = "rw-------";

  private DurableFile() {}

  /** Returns after both the content and the directory entry are on disk. */
  public static void replace(Path file, byte[] content) throws IOException {
    // Mode 0644 regardless of the umask, as in Heartbeat. A group's name may have a password.
    boolean secret = Passwords.occurIn(new String(content, StandardCharsets.ISO_8859_1));
    replace(file, content, secret ? PRIVATE_MODE : "rw-r--r--");
  }

  /** As {@link #replace(Path, byte[])}, with a mode such as {@link #PRIVATE_MODE}. */
  public static void replace(Path file, byte[] content, String mode) throws IOException {
    Path directory = Objects.requireNonNull(file.toAbsolutePath().getParent());
    Files.createDirectories(directory);
    Path temporary = temporaryPath(file);
    try {
      writeAndSync(temporary, content, mode);
      Files.move(
          temporary, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
    } catch (IOException e) {
      removeQuietly(temporary);
      throw e;
    }
    try (FileChannel channel = FileChannel.open(directory, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }

  /** As {@link #replace}, for lines of text in UTF-8. */
  public static void replaceLines(Path file, Collection<String> lines) throws IOException {
    String text = lines.stream().map(line -> line + "\n").collect(Collectors.joining());
    replace(file, text.getBytes(StandardCharsets.UTF_8));
  }

  private static void writeAndSync(Path temporary, byte[] content, String mode) throws IOException {
    Files.deleteIfExists(temporary);
    try (FileChannel channel =
        FileChannel.open(
            temporary,
            Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
            PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString(mode)))) {
      ByteBuffer bytes = ByteBuffer.wrap(content);
      while (bytes.hasRemaining()) {
        channel.write(bytes);
      }
      Files.setPosixFilePermissions(temporary, PosixFilePermissions.fromString(mode));
      channel.force(true);
    }
  }

  private static void removeQuietly(Path temporary) {
    try {
      Files.deleteIfExists(temporary);
    } catch (IOException e) {
      // The caller reports the original failure.
      return;
    }
  }

  /** Returns a path in the same directory, so that the rename stays within one file system. */
  public static Path temporaryPath(Path file) {
    return file.resolveSibling(file.getFileName() + ".new");
  }

  /** Describes the cause and remedy of a failed write, for the log. */
  public static String describeFailure(Path file, IOException failure) {
    String cause = describeCause(failure);
    return "cannot write "
        + file
        + ": "
        + cause
        + "; "
        + (failure instanceof AccessDeniedException
            ? "start heartbeat as root"
            : remedyFor(file, cause));
  }

  /** The cause of a failed write, without the file's name. */
  public static String describeCause(IOException failure) {
    String cause = String.valueOf(failure.getMessage());
    if (failure instanceof AccessDeniedException) {
      cause = "permission denied";
    } else if (failure instanceof FileSystemException fileError && fileError.getReason() != null) {
      cause = fileError.getReason();
    }
    return cause;
  }

  /** The JDK reports these errors only by the text of strerror(3). */
  private static String remedyFor(Path file, String cause) {
    return switch (cause) {
      case "Operation not permitted" -> "start heartbeat as root";
      case "No space left on device", "Disk quota exceeded" ->
          "free disk space (see: df -h " + file.getParent() + ")";
      case "Read-only file system" -> "mount it read-write";
      case "Too many open files", "Too many open files in system" ->
          "check LimitNOFILE, ulimit -n and fs.file-max";
      default -> "check free space, mount options and permissions";
    };
  }
}
