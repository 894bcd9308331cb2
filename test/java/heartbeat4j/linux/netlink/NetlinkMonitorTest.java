package heartbeat4j.linux.netlink;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotNull;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class NetlinkMonitorTest {
  /** A generous timeout; the monitor retries after one second. */
  private static final int SECONDS_MAX = 60;

  @Test
  void listenerExceptionDoesNotStopTheMonitor() throws Exception {
    BlockingQueue<NetworkEvent> events = new LinkedBlockingQueue<>();
    AtomicBoolean failOnce = new AtomicBoolean(true);
    NetlinkMonitor monitor =
        NetlinkMonitor.start(event -> {
          events.add(event);
          if (failOnce.getAndSet(false)) {
            throw new IllegalStateException("a mistake");
          }
        });
    try (monitor) {
      assertNotNull(events.poll(SECONDS_MAX, TimeUnit.SECONDS));

      NetworkEvent next = events.poll(SECONDS_MAX, TimeUnit.SECONDS);

      assertEquals(
          "cannot handle a network event: java.lang.IllegalStateException: a mistake",
          assertInstanceOf(NetworkEvent.Resync.class, next).reason());
    }
  }
}
