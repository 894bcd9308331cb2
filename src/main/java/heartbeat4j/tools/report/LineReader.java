package heartbeat4j.tools.report;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartbeat4j.config.secrets.Masker;
import java.io.IOException;
import java.io.InputStream;
import java.util.Optional;

/** Reads the lines of a log in bounded memory, even if a crash has left it without line ends. */
final class LineReader {
  private static final int LINE_BYTES_MAX = 16_384;

  private final InputStream input;
  private final long bytesMax;
  private final byte[] buffer = new byte[65_536];
  private final byte[] line = new byte[LINE_BYTES_MAX];
  private int position;
  private int available;
  private long bytesRead;

  /** The input appears to end once more than {@code bytesMax} have been read. */
  LineReader(InputStream input, long bytesMax) {
    this.input = input;
    this.bytesMax = bytesMax;
  }

  /** The next line without NUL bytes, or empty at the end. */
  Optional<String> next() throws IOException {
    int length = 0;
    String suffix = "";
    while (position < available || fill()) {
      byte next = buffer[position++];
      if (next == '\n') {
        return Optional.of(new String(line, 0, length, ISO_8859_1) + suffix);
      } else if (length == line.length) {
        suffix = Masker.CUT_OFF;
      } else if (next != 0) {
        line[length++] = next;
      }
    }
    return length == 0 || isOverLimit()
        ? Optional.empty()
        : Optional.of(new String(line, 0, length, ISO_8859_1) + suffix);
  }

  private boolean fill() throws IOException {
    position = 0;
    available = isOverLimit() ? 0 : Math.max(0, input.read(buffer));
    bytesRead += available;
    return available > 0;
  }

  boolean isOverLimit() {
    return bytesRead > bytesMax;
  }
}
