package heartbeat4j.linux.log;

import heartbeat4j.protocol.model.Notice.Level;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Appends to a log file, and reopens it by name after logrotate has moved it. While writing fails,
 * as on a full disk, lines are dropped and counted, and the file is retried.
 */
final class FileSink implements Sink {
  /** The minimum interval between rotation checks, and between retries after a failure. */
  private static final long CHECK_MILLIS = 1_000;

  private final Path path;
  private final LogIdentity identity;
  private final Predicate<LogLine> filter;
  private final InstantSource clock;
  private FileChannel file;
  private Object fileKey;
  private Instant nextCheck = Instant.MIN;
  private long lost;
  private long lostSinceFailure;
  private boolean failing;
  private boolean midLine;

  FileSink(Path path, LogIdentity identity, Predicate<LogLine> filter, InstantSource clock) {
    this.path = path;
    this.identity = identity;
    this.filter = filter;
    this.clock = clock;
  }

  @Override
  public String name() {
    return "The log file " + path;
  }

  @Override
  public Optional<LogLine> write(List<LogLine> lines) {
    List<LogLine> accepted = lines.stream().filter(filter).toList();
    if (accepted.isEmpty()) {
      return Optional.empty();
    }
    Instant now = clock.instant();
    boolean check = isReopenCheckDue(now);
    if (file == null && !check) {
      return recordLostLines(accepted.size());
    }
    try {
      if (check) {
        openOrReopen();
        nextCheck = now.plusMillis(CHECK_MILLIS);
      }
      append(accepted, now);
      failing = false;
      return Optional.empty();
    } catch (IOException e) {
      nextCheck = now.plusMillis(CHECK_MILLIS);
      close();
      recordLostLines(accepted.size());
      return failing ? Optional.empty() : Optional.of(recordFirstFailure(e, now));
    }
  }

  // Also due if the wall clock was set back.
  private boolean isReopenCheckDue(Instant now) {
    return !now.isBefore(nextCheck) || now.plusMillis(CHECK_MILLIS).isBefore(nextCheck);
  }

  private void openOrReopen() throws IOException {
    if (file != null && !Objects.equals(fileKey, fileKeyAtPath())) {
      close();
    }
    if (file == null) {
      // The log contains script output. An existing file keeps its mode.
      file =
          FileChannel.open(
              path,
              Set.of(
                  StandardOpenOption.CREATE, StandardOpenOption.WRITE, StandardOpenOption.APPEND),
              PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-r-----")));
      fileKey = fileKeyAtPath();
    }
  }

  private Object fileKeyAtPath() throws IOException {
    try {
      return Files.readAttributes(path, BasicFileAttributes.class).fileKey();
    } catch (NoSuchFileException _) {
      return null;
    }
  }

  private void append(List<LogLine> lines, Instant now) throws IOException {
    String text =
        lines.stream().map(l -> l.formatForFile(identity) + "\n").collect(Collectors.joining());
    if (lostSinceFailure > 0) {
      String note = lostSinceFailure + " log lines before this one could not be written";
      text = LogLine.of(now, Level.WARN, note).formatForFile(identity) + "\n" + text;
    }
    // A disk that filled up cut a line off in the middle.
    text = midLine ? "\n" + text : text;
    ByteBuffer bytes = ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    while (bytes.hasRemaining()) {
      midLine |= file.write(bytes) > 0;
    }
    midLine = false;
    lostSinceFailure = 0;
  }

  private Optional<LogLine> recordLostLines(int lines) {
    lost += lines;
    lostSinceFailure += lines;
    return Optional.empty();
  }

  private LogLine recordFirstFailure(IOException problem, Instant now) {
    failing = true;
    String reason =
        problem instanceof FileSystemException fileError && fileError.getReason() != null
            ? fileError.getReason()
            : problem instanceof NoSuchFileException
                ? "No such directory"
                : "" + problem.getMessage();
    return LogLine.of(
        now,
        Level.ERROR,
        "Cannot write the log file " + path + ": " + reason + "; trying again every second");
  }

  @Override
  public long lostLines() {
    return lost;
  }

  @Override
  public void close() {
    FileChannel old = file;
    file = null;
    if (old != null) {
      try {
        old.close();
      } catch (IOException _) {
        // The lines are written, and there is nowhere to report the error.
      }
    }
  }
}
