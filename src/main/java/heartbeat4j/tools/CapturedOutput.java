package heartbeat4j.tools;

import heartbeat4j.tools.common.ExitCode;
import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.PrintWriter;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/** Captures a command's output lines in order, for the process that prints them later. */
final class CapturedOutput {
  private final Queue<String> lines = new ConcurrentLinkedQueue<>();
  private final Lines outLines = new Lines("1");
  private final Lines errLines = new Lines("2");
  final PrintStream out = new PrintStream(outLines, true, StandardCharsets.UTF_8);
  final PrintStream err = new PrintStream(errLines, true, StandardCharsets.UTF_8);

  /** An auto-flushing writer: lines keep their order only if each is flushed before the next. */
  static PrintWriter autoFlushingWriter(PrintStream stream) {
    return new PrintWriter(stream, true, StandardCharsets.UTF_8);
  }

  /** Returns the exit code, then the lines, each prefixed with its stream number (1 or 2). */
  List<String> closeAndCollect(ExitCode code) {
    outLines.close();
    errLines.close();
    List<String> all = new ArrayList<>();
    all.add(Integer.toString(code.number()));
    all.addAll(lines);
    return all;
  }

  /** Collects the lines of standard output or standard error. */
  private final class Lines extends OutputStream {
    private final String prefix;
    private final ByteArrayOutputStream line = new ByteArrayOutputStream();

    private Lines(String prefix) {
      this.prefix = prefix;
    }

    @Override
    public void write(int next) {
      if (next != '\n') {
        line.write(next);
        return;
      }
      lines.add(prefix + line.toString(StandardCharsets.UTF_8));
      line.reset();
    }

    /** Terminates an incomplete last line. */
    @Override
    public void close() {
      if (line.size() > 0) {
        write('\n');
      }
    }
  }
}
