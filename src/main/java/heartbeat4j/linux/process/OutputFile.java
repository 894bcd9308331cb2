package heartbeat4j.linux.process;

import heartbeat4j.protocol.model.ScriptText;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/**
 * Captures one output stream of a script in a file. A pipe would not work, because a service
 * launched by a start script often keeps its output open: the runner would either wait forever or
 * close the pipe and kill the service with SIGPIPE.
 */
final class OutputFile {
  /** The amount kept for the result; older output is only in the debug log. */
  static final int TAIL_BYTES_MAX = 4096;

  /** At this size the file is truncated after copying; writers continue at its start. */
  static final long FILE_BYTES_MAX = 1 << 20;

  /** The beginning is kept too, because the first error is often the cause of the others. */
  private static final int HEAD_BYTES_MAX = 2048;

  /** An excerpt has this many lines from each end; those in between are omitted. */
  private static final int END_LINES_MAX = 20;

  /** Longer lines are truncated. */
  private static final int LINE_CHARS_MAX = 500;

  private static final String OMISSION = "[output omitted]";

  private static final int COPY_BYTES = 64 * 1024;

  private final Path file;
  private final Optional<Path> debugLog;

  /** Open during the run, so that a shortage of descriptors cannot hide the script's output. */
  private Optional<FileChannel> openChannel = Optional.empty();

  private long copied;
  private long bytesWritten;
  private byte[] head = new byte[0];
  private byte[] tail = new byte[0];

  OutputFile(Path file, Optional<Path> debugLog) {
    this.file = file;
    this.debugLog = debugLog;
  }

  Path file() {
    return file;
  }

  void create() throws IOException {
    Files.deleteIfExists(file);
    Files.createFile(file);
    openChannel = Optional.of(open());
  }

  private FileChannel open() throws IOException {
    return FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE);
  }

  /** Ends the run; the file stays. */
  void close() {
    try {
      if (openChannel.isPresent()) {
        openChannel.get().close();
      }
    } catch (IOException _) {
      // Nothing was written through this channel.
    }
    openChannel = Optional.empty();
  }

  /** Copies the output written since the last call, and keeps the file small. */
  void copyNewOutput() {
    try {
      if (openChannel.isPresent()) {
        copyNewOutput(openChannel.get());
        return;
      }
      try (FileChannel channel = open()) {
        copyNewOutput(channel);
      }
    } catch (IOException e) {
      // The output is only informative; the exit code is still reported.
      tail = ("(output lost: " + e + ")").getBytes(StandardCharsets.UTF_8);
    }
  }

  private void copyNewOutput(FileChannel channel) throws IOException {
    // Copy only the newest FILE_BYTES_MAX: a script may write faster than this copies.
    long skipped = Math.max(0, channel.size() - FILE_BYTES_MAX - copied);
    copied += skipped;
    bytesWritten += skipped;
    // Avoid the allocation: hundreds of scripts are polled, and most have no new output.
    int bufferBytes = (int) Math.min(COPY_BYTES, channel.size() - copied);
    if (bufferBytes <= 0) {
      return;
    }
    ByteBuffer buffer = ByteBuffer.allocate(bufferBytes);
    for (long taken = 0; taken < FILE_BYTES_MAX; ) {
      int count = channel.read(buffer.clear(), copied);
      if (count <= 0) {
        break;
      }
      recordOutput(Arrays.copyOf(buffer.array(), count));
      copied += count;
      taken += count;
    }
    captureHeadIfNeeded(channel);
    // Output written since the read is lost; this affects only megabytes of output.
    if (channel.size() >= FILE_BYTES_MAX) {
      channel.truncate(0);
      copied = 0;
    }
  }

  private void captureHeadIfNeeded(FileChannel channel) throws IOException {
    if (head.length == 0 && bytesWritten > TAIL_BYTES_MAX) {
      ByteBuffer buffer = ByteBuffer.allocate(HEAD_BYTES_MAX);
      head = Arrays.copyOf(buffer.array(), Math.max(0, channel.read(buffer, 0)));
    }
  }

  private void recordOutput(byte[] newBytes) {
    bytesWritten += newBytes.length;
    debugLog.ifPresent(log -> DebugLogWriter.append(log, decodePlainText(newBytes)));
    byte[] both = Arrays.copyOf(tail, tail.length + newBytes.length);
    System.arraycopy(newBytes, 0, both, tail.length, newBytes.length);
    tail = Arrays.copyOfRange(both, Math.max(0, both.length - TAIL_BYTES_MAX), both.length);
  }

  String tail() {
    return new String(tail, StandardCharsets.UTF_8);
  }

  /** The last line, {@linkplain ScriptText#mark marked} for use in messages. */
  String lastLine() {
    return lastLineOf(tail());
  }

  static String lastLineOf(String text) {
    String line = ScriptText.lastLine(ScriptText.stripTerminalControls(text));
    return ScriptText.mark(ScriptText.truncate(line, LINE_CHARS_MAX));
  }

  /** The first and the last lines that are not blank. */
  List<String> excerpt() {
    long beforeTail = Math.max(0, bytesWritten - tail.length);
    if (beforeTail > head.length) {
      // The lines that border on the gap are incomplete.
      List<String> first = nonBlankLines(head);
      List<String> last = nonBlankLines(tail);
      return headAndTail(
          first.size() > 1 ? first.subList(0, first.size() - 1) : first,
          last.size() > 1 ? last.subList(1, last.size()) : last);
    }
    byte[] whole = Arrays.copyOf(head, (int) beforeTail + tail.length);
    System.arraycopy(tail, 0, whole, (int) beforeTail, tail.length);
    List<String> all = nonBlankLines(whole);
    return all.size() <= 2 * END_LINES_MAX ? all : headAndTail(all, all);
  }

  private static List<String> headAndTail(List<String> first, List<String> last) {
    List<String> lines = new ArrayList<>(first.subList(0, Math.min(first.size(), END_LINES_MAX)));
    lines.add(OMISSION);
    lines.addAll(last.subList(Math.max(0, last.size() - END_LINES_MAX), last.size()));
    return lines;
  }

  private static List<String> nonBlankLines(byte[] bytes) {
    return decodePlainText(bytes)
        .lines()
        .filter(line -> !line.isBlank())
        .map(line -> ScriptText.truncate(line.stripTrailing(), LINE_CHARS_MAX))
        .toList();
  }

  private static String decodePlainText(byte[] bytes) {
    return ScriptText.stripTerminalControls(new String(bytes, StandardCharsets.UTF_8));
  }

  boolean hasNewOutput() {
    return file.toFile().length() != copied;
  }

  /** Copies and then truncates the file, for a service that still writes to it. */
  void copyAndTruncate() {
    copyNewOutput();
    try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
      channel.truncate(0);
      copied = 0;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void delete() {
    try {
      Files.deleteIfExists(file);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
