package heartbeat4j.linux.log;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.PrintStream;
import java.util.List;
import java.util.Optional;

/** Prints all lines to a stream, which is standard error. */
final class StreamSink implements Sink {
  private final PrintStream stream;
  private final LogIdentity identity;

  StreamSink(PrintStream stream, LogIdentity identity) {
    this.stream = stream;
    this.identity = identity;
  }

  @Override
  public String name() {
    return "Standard error";
  }

  @Override
  public Optional<LogLine> write(List<LogLine> lines) {
    // As in the files; the stream's own charset is ASCII under LC_ALL=C.
    lines.forEach(line -> stream.writeBytes((line.formatForFile(identity) + "\n").getBytes(UTF_8)));
    stream.flush();
    return Optional.empty();
  }

  @Override
  public long lostLines() {
    return 0;
  }

  @Override
  public void close() {
    stream.flush();
  }
}
