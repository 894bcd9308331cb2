package heartbeat4j.tools;

import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/** Captures the output of a command. */
final class OutputCapture {
  private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
  final PrintStream stream = new PrintStream(bytes, true, StandardCharsets.UTF_8);

  String text() {
    return bytes.toString(StandardCharsets.UTF_8);
  }

  /**
   * Returns the output without timestamps and host names, and with each PID replaced by "[pid]".
   */
  String withoutDates() {
    return text()
        .replaceAll("(?m)^[A-Z][a-z]{2} \\d\\d \\d\\d:\\d\\d:\\d\\d \\S+ ", "")
        .replaceAll("\\[\\d+\\]", "[pid]");
  }
}
