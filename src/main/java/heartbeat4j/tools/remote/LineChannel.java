package heartbeat4j.tools.remote;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartbeat4j.linux.threads.Threads;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Exchanges lines with another process. Both ends send empty lines while they are idle, so that a
 * node releases its lock even if the operator's host loses power and never closes the connection.
 */
final class LineChannel implements AutoCloseable {
  private static final Duration KEEPALIVE = Duration.ofSeconds(5);

  /** After this silence, the other end counts as lost. */
  private static final Duration SILENCE_MAX = Duration.ofSeconds(60);

  /** When this many lines are unread, the reader blocks. */
  private static final int LINES_MAX = 1000;

  private final BlockingQueue<Optional<String>> lines = new ArrayBlockingQueue<>(LINES_MAX);
  private final PrintWriter out;
  private final Thread keepalive = Threads.unstarted("keepalive", this::sendKeepalives);

  LineChannel(InputStream in, OutputStream out) {
    this.out = new PrintWriter(out, true, UTF_8);
    Threads.start("line reader", () -> readLines(in));
  }

  void startKeepalive() {
    Threads.start(keepalive);
  }

  /** A failure shows in the next {@link #receive}. */
  void send(String line) {
    out.println(line);
  }

  /** The next line; empty if the other end has closed the connection or is silent. */
  Optional<String> receive() {
    return receiveWithin(SILENCE_MAX);
  }

  Optional<String> receiveWithin(Duration silenceMax) {
    try {
      Optional<String> line;
      do {
        line =
            Objects.requireNonNullElse(
                lines.poll(silenceMax.toMillis(), TimeUnit.MILLISECONDS), Optional.empty());
      } while (line.filter(String::isBlank).isPresent());
      return line;
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  private void readLines(InputStream in) {
    BufferedReader reader = new BufferedReader(new InputStreamReader(in, UTF_8));
    try {
      Optional<String> line;
      do {
        line = readLine(reader);
        lines.put(line);
      } while (line.isPresent());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private static Optional<String> readLine(BufferedReader reader) {
    try {
      return Optional.ofNullable(reader.readLine());
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private void sendKeepalives() {
    try {
      while (!out.checkError()) {
        Thread.sleep(KEEPALIVE);
        send("");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  @Override
  public void close() {
    keepalive.interrupt();
    out.close();
  }
}
