package heartbeat4j.live.bench;

import static java.nio.charset.StandardCharsets.US_ASCII;

import heartbeat4j.live.lab.LabHost;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Requests a page at a fixed rate and records when each host served it first and last. Requests
 * overlap, so one that waits for a dead host does not delay the next.
 */
final class PageWatch implements AutoCloseable {
  /** The response header in which a server names its host. */
  static final String HOST_HEADER = "Served-By";

  private static final Duration INTERVAL = Duration.ofMillis(10);

  /** A request is dropped after this, which also bounds the number of threads. */
  private static final Duration TIMEOUT = Duration.ofMillis(200);

  private static final Pattern SUCCESS =
      Pattern.compile("(?s)HTTP/1\\.1 200 .*?" + HOST_HEADER + ": (\\w+)");

  private final InetSocketAddress server;
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final ExecutorService requests = Executors.newCachedThreadPool();
  private final Map<String, Long> firstNanos = new ConcurrentHashMap<>();
  private final Map<String, Long> lastNanos = new ConcurrentHashMap<>();

  private PageWatch(String address) {
    this.server = new InetSocketAddress(address, 80);
  }

  static PageWatch start(LabHost client, String address) {
    PageWatch watch = new PageWatch(address);
    // The executors create their threads on demand, so these inherit the client's network.
    var _ =
        client.inNetwork(() ->
            watch.timer.scheduleAtFixedRate(
                () -> watch.requests.execute(watch::request),
                0,
                INTERVAL.toNanos(),
                TimeUnit.NANOSECONDS));
    return watch;
  }

  private void request() {
    Matcher success = SUCCESS.matcher(response());
    long now = System.nanoTime();
    if (success.lookingAt()) {
      lastNanos.merge(success.group(1), now, Math::max);
      firstNanos.merge(success.group(1), now, Math::min);
    }
  }

  /** Empty if the request fails. */
  private String response() {
    try (Socket socket = new Socket()) {
      socket.connect(server, (int) TIMEOUT.toMillis());
      socket.setSoTimeout((int) TIMEOUT.toMillis());
      socket.getOutputStream().write("GET / HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
      return new String(socket.getInputStream().readAllBytes(), US_ASCII);
    } catch (IOException e) {
      return "";
    }
  }

  boolean wasServedBy(LabHost host) {
    return firstNanos.containsKey(host.name());
  }

  long firstPageNanos(LabHost host) {
    return firstNanos.get(host.name());
  }

  long lastPageNanos(LabHost host) {
    return lastNanos.get(host.name());
  }

  @Override
  public void close() {
    timer.close();
    requests.close();
  }
}
