package heartbeat4j.live.bench;

import heartbeat4j.live.lab.LabHost;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Measures how long new connections go to a dead real server. It connects to the virtual IP every
 * few milliseconds, without waiting for earlier connections.
 */
final class BalancerProbe {
  private static final long PERIOD_MILLIS = 5;

  /** The connect timeout; well below the second after which a SYN is retransmitted. */
  private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(300);

  /** The probe stops by itself after this time. */
  private static final Duration RUN_MAX = Duration.ofMinutes(1);

  private final InetSocketAddress server;
  private final Selector selector;

  /** The start times of the connections that were refused or timed out. */
  private final List<Long> lost = new ArrayList<>();

  private final Thread thread = Thread.ofPlatform().daemon().name("probe").unstarted(this::run);
  private volatile boolean stopping;

  private BalancerProbe(String address) throws IOException {
    this.server = new InetSocketAddress(address, 80);
    this.selector = Selector.open();
  }

  static BalancerProbe start(LabHost client, String address) {
    return client.inNetwork(() -> {
      BalancerProbe probe = new BalancerProbe(address);
      probe.thread.start();
      return probe;
    });
  }

  private void run() {
    long start = System.nanoTime();
    try (selector) {
      while (!stopping && System.nanoTime() - start < RUN_MAX.toNanos()) {
        SocketChannel channel = SocketChannel.open();
        channel.configureBlocking(false);
        channel.connect(server);
        channel.register(selector, SelectionKey.OP_CONNECT, System.nanoTime());
        long next = System.nanoTime() + PERIOD_MILLIS * 1_000_000;
        while (System.nanoTime() - next < 0) {
          selector.select(this::finishConnect, 1);
        }
        expireConnections();
      }
      for (SelectionKey key : selector.keys()) {
        key.channel().close();
      }
    } catch (IOException e) {
      throw new java.io.UncheckedIOException(e);
    }
  }

  private void finishConnect(SelectionKey key) {
    try (SocketChannel channel = (SocketChannel) key.channel()) {
      channel.finishConnect();
    } catch (IOException _) {
      lost.add((Long) key.attachment());
    }
  }

  private void expireConnections() throws IOException {
    for (SelectionKey key : selector.keys()) {
      long since = (Long) key.attachment();
      if (key.isValid() && System.nanoTime() - since > CONNECT_TIMEOUT.toNanos()) {
        lost.add(since);
        key.channel().close();
      }
    }
  }

  /** Stops the probe and returns the time from the first to the last failed connection. */
  Duration end() throws InterruptedException {
    Thread.sleep(CONNECT_TIMEOUT.plusMillis(200));
    stopping = true;
    thread.join();
    return lost.isEmpty()
        ? Duration.ZERO
        : Duration.ofNanos(
            lost.stream().mapToLong(Long::longValue).max().getAsLong()
                - lost.stream().mapToLong(Long::longValue).min().getAsLong());
  }
}
