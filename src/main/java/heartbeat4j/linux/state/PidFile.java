package heartbeat4j.linux.state;

import heartbeat4j.linux.DurableFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.channels.OverlappingFileLockException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;

/**
 * Ensures that only one daemon runs on this host, Heartbeat 3 included, and publishes its process
 * id: ten columns, right-justified, newline.
 */
public final class PidFile implements AutoCloseable {
  private static final int ATTEMPTS_MAX = 3;
  private static final int BYTES_MAX = 64;

  private final Path file;
  private final FileChannel channel;

  private PidFile(Path file, FileChannel channel) {
    this.file = file;
    this.channel = channel;
  }

  /** The result of claiming the file. */
  public sealed interface Claim {
    /** This process owns the file; closing it removes the file, as at a clean shutdown. */
    record Claimed(PidFile file) implements Claim {}

    /** Another daemon is running. */
    record AlreadyRunning(long pid) implements Claim {}

    /**
     * The file could not be written.
     *
     * @param reason cause and fix
     */
    record Failed(String reason) implements Claim {}
  }

  /**
   * Claims the file for this process, replacing a stale one.
   *
   * @param mainClass the daemon's main class, which identifies another heartbeat4j process
   */
  public static Claim claim(Path file, String mainClass) {
    return claim(file, mainClass, Files::exists);
  }

  static Claim claim(Path file, String mainClass, Predicate<Path> stillExists) {
    try {
      Files.createDirectories(Objects.requireNonNull(file.toAbsolutePath().getParent()));
      for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
        Claim claim = tryClaim(file, mainClass);
        // The previous owner may have removed the file between open and lock, which makes
        // the lock useless.
        if (!(claim instanceof Claim.Claimed(PidFile stale)) || stillExists.test(file)) {
          return claim;
        }
        // Not close(), which would remove a file that another daemon has just created.
        stale.channel.close();
      }
      return new Claim.Failed(file + " keeps being removed by another process");
    } catch (IOException e) {
      return new Claim.Failed(DurableFile.describeFailure(file, e));
    }
  }

  /**
   * Returns the pid of a running heartbeat4j or Heartbeat 3 daemon, for status and stop. The daemon
   * itself must not call this: closing the file after reading it would release its lock.
   */
  public static OptionalLong runningPid(Path file, String mainClass) {
    try {
      return parseLiveDaemonPid(Files.readString(file, StandardCharsets.ISO_8859_1), mainClass);
    } catch (IOException e) {
      return OptionalLong.empty();
    }
  }

  private static Claim tryClaim(Path file, String mainClass) throws IOException {
    FileChannel channel =
        FileChannel.open(
            file, StandardOpenOption.CREATE, StandardOpenOption.READ, StandardOpenOption.WRITE);
    boolean claimed = false;
    try {
      Optional<FileLock> lock = tryLock(channel);
      String text = readContent(channel);
      OptionalLong other = parseLiveDaemonPid(text, mainClass);
      if (other.isPresent()) {
        return new Claim.AlreadyRunning(other.getAsLong());
      }
      if (lock.isEmpty()) {
        return new Claim.Failed(file + " is locked by another process that is starting; try again");
      }
      channel.truncate(0);
      long ownPid = ProcessHandle.current().pid();
      channel.write(
          ByteBuffer.wrap(String.format("%10d%n", ownPid).getBytes(StandardCharsets.US_ASCII)), 0);
      claimed = true;
      return new Claim.Claimed(new PidFile(file, channel));
    } finally {
      if (!claimed) {
        channel.close();
      }
    }
  }

  private static String readContent(FileChannel channel) throws IOException {
    ByteBuffer bytes = ByteBuffer.allocate(BYTES_MAX);
    channel.read(bytes, 0);
    return new String(bytes.array(), 0, bytes.position(), StandardCharsets.ISO_8859_1);
  }

  private static Optional<FileLock> tryLock(FileChannel channel) throws IOException {
    try {
      return Optional.ofNullable(channel.tryLock());
    } catch (OverlappingFileLockException e) {
      // This process holds the lock already.
      return Optional.empty();
    }
  }

  // The pid alone proves nothing, because it may have been reused after a reboot.
  private static OptionalLong parseLiveDaemonPid(String text, String mainClass) {
    String number = text.strip();
    if (!number.matches("\\d{1,10}")) {
      return OptionalLong.empty();
    }
    long pid = Long.parseLong(number);
    // In a restarted container, the old pid is likely to be this process or one of its threads.
    boolean live = !Files.exists(Path.of("/proc/self/task/" + pid)) && isDaemon(pid, mainClass);
    return live ? OptionalLong.of(pid) : OptionalLong.empty();
  }

  /** Returns whether the process is a heartbeat daemon; false for a zombie. */
  public static boolean isDaemon(long pid, String mainClass) {
    List<String> arguments = readCommandLine(pid);
    return !arguments.isEmpty() && isDaemon(arguments, mainClass);
  }

  private static List<String> readCommandLine(long pid) {
    try {
      byte[] bytes = Files.readAllBytes(Path.of("/proc", Long.toString(pid), "cmdline"));
      return Arrays.asList(new String(bytes, StandardCharsets.ISO_8859_1).split("\0"));
    } catch (IOException e) {
      return List.of();
    }
  }

  /** Returns whether the process is a Heartbeat 3 daemon rather than heartbeat4j. */
  public static boolean isHeartbeat3(long pid, String mainClass) {
    return isDaemon(pid, mainClass) && !readCommandLine(pid).contains(mainClass);
  }

  // Heartbeat 3 appears as its path, and later as "heartbeat: master control process".
  static boolean isDaemon(List<String> commandLine, String mainClass) {
    String first = commandLine.getFirst();
    String program = first.substring(first.lastIndexOf('/') + 1);
    return program.equals("heartbeat")
        || first.startsWith("heartbeat:")
        || commandLine.contains(mainClass);
  }

  @Override
  public void close() throws IOException {
    // Remove it while it is locked, so that a starting daemon cannot lose its new file.
    Files.deleteIfExists(file);
    channel.close();
  }
}
