package heartbeat4j.daemon.control;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Splits a byte stream into lines. A line of more than {@code bytesMax} bytes is an overflow, after
 * which no more input is accepted.
 */
public final class LineBuffer {
  private final int bytesMax;
  private final Charset charset;
  private final ByteArrayOutputStream partial = new ByteArrayOutputStream();
  private final Deque<String> lines = new ArrayDeque<>();
  private boolean overflowed;

  LineBuffer(int bytesMax) {
    this(bytesMax, StandardCharsets.UTF_8);
  }

  public LineBuffer(int bytesMax, Charset charset) {
    this.bytesMax = bytesMax;
    this.charset = charset;
  }

  /** Adds input. The caller must bound its size and drain the lines before adding more. */
  public void add(ByteBuffer bytes) {
    while (bytes.hasRemaining() && !overflowed) {
      byte next = bytes.get();
      if (next == '\n') {
        lines.add(partial.toString(charset));
        partial.reset();
      } else if (partial.size() == bytesMax) {
        overflowed = true;
      } else {
        partial.write(next);
      }
    }
  }

  /** The next whole line without its newline; null when there is none. */
  public String pollLine() {
    return lines.poll();
  }

  /** Removes and returns the incomplete last line. */
  public String takePartialLine() {
    String rest = partial.toString(charset);
    partial.reset();
    return rest;
  }

  public boolean hasOverflowed() {
    return overflowed;
  }
}
