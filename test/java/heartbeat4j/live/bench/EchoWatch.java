package heartbeat4j.live.bench;

import heartbeat4j.linux.Ip;
import heartbeat4j.linux.Libc;
import heartbeat4j.linux.packet.EchoQuerier;
import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.Lab;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.locks.LockSupport;

/**
 * A client at the switch that pings each virtual IP continuously. It records which host replied
 * last, and the outage when the address moved to another host.
 */
final class EchoWatch implements AutoCloseable {
  /** The time-to-live that hosts.sh gives the first host; each further host has one more. */
  private static final int TIME_TO_LIVE_OF_FIRST = 65;

  private final Duration interval;
  private final Map<InetAddress, Seen> seen = new LinkedHashMap<>();
  private final List<Thread> threads = new ArrayList<>();
  private volatile boolean closing;
  private volatile Throwable failure;

  /** The state of one address, guarded by the watch's monitor. */
  private static final class Seen {
    private int host = -1;
    private long last;
    private long movedAt;
    private long gap;
  }

  private EchoWatch(Duration interval) {
    this.interval = interval;
  }

  static EchoWatch start(Lab lab, List<String> addresses, Duration interval) {
    EchoWatch watch = new EchoWatch(interval);
    addresses.forEach(address -> watch.seen.put(Ip.of(address), new Seen()));
    EchoQuerier pinger = lab.client().inNetwork(EchoQuerier::open);
    watch.begin("asks", () -> watch.sendRequests(pinger));
    watch.begin("hears", () -> watch.receiveReplies(pinger));
    return watch;
  }

  private interface Work {
    void run() throws IOException;
  }

  private void begin(String name, Work work) {
    Runnable guarded =
        () -> {
          // A real client has a CPU of its own, and does not wait for a daemon.
          Libc.prioritizeCurrentThread();
          try {
            work.run();
          } catch (IOException | RuntimeException e) {
            failure = e;
          }
        };
    threads.add(Thread.ofPlatform().name("client " + name).daemon().start(guarded));
  }

  /** Spreads the echo requests over the interval, like those of many clients. */
  private void sendRequests(EchoQuerier pinger) {
    List<InetAddress> addresses = List.copyOf(seen.keySet());
    long next = System.nanoTime();
    for (int i = 0; !closing; i++) {
      pinger.sendRequest(addresses.get(i % addresses.size()));
      next += interval.toNanos() / addresses.size();
      LockSupport.parkNanos(next - System.nanoTime());
    }
  }

  private void receiveReplies(EchoQuerier pinger) throws IOException {
    try (pinger) {
      while (!closing) {
        pinger
            .receive()
            .ifPresent(answer ->
                recordReply(answer.address(), answer.timeToLive() - TIME_TO_LIVE_OF_FIRST));
      }
    }
  }

  private synchronized void recordReply(InetAddress address, int host) {
    Seen one = seen.get(address);
    long now = System.nanoTime();
    if (host != one.host) {
      // The address may have moved back and forth.
      one.gap = one.host < 0 ? 0 : Math.max(one.gap, now - one.last);
      one.movedAt = now;
    }
    one.host = host;
    one.last = now;
  }

  /** Discards the outages so far, but not the last replies, from which the next one counts. */
  synchronized void resetGaps() {
    seen.values().forEach(one -> one.gap = 0);
  }

  /** Whether all addresses are answered by that host of the lab, counted from 0. */
  synchronized boolean areAllAnsweredBy(int host) {
    assertNotFailed();
    long old = System.nanoTime() - 10 * interval.toNanos();
    return seen.values().stream().allMatch(one -> one.host == host && one.last - old > 0);
  }

  /** The longest outage of any address during a move. */
  synchronized Duration longestGap() {
    return Duration.ofNanos(seen.values().stream().mapToLong(one -> one.gap).max().orElse(0));
  }

  /** The time of the latest move of any address. */
  synchronized long movedAt() {
    return seen.values().stream().mapToLong(one -> one.movedAt).max().orElse(0);
  }

  /** A watch that has failed must not be mistaken for one that is still waiting. */
  private void assertNotFailed() {
    if (failure != null) {
      throw new AssertionError("the client has failed", failure);
    }
  }

  @Override
  public void close() {
    closing = true;
    for (Thread thread : threads) {
      try {
        thread.join(Await.GENEROUS);
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
