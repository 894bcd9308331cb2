package heartbeat4j.linux.netlink;

import static heartbeat4j.linux.NativeCallException.ENOBUFS;

import heartbeat4j.linux.NativeCallException;
import heartbeat4j.linux.netlink.NetlinkAnswer.Success;
import heartbeat4j.linux.threads.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Reports interface and address changes from netlink, on its own thread. Events that are lost
 * because the consumer is too slow are replaced by one {@link NetworkEvent.Resync}.
 */
public final class NetlinkMonitor implements AutoCloseable {
  private static final int GROUPS =
      NetlinkSocket.GROUP_INTERFACES
          | NetlinkSocket.GROUP_IPV4_ADDRESSES
          | NetlinkSocket.GROUP_IPV6_ADDRESSES;

  /** Holds a few thousand unread events. */
  private static final int BUFFER_BYTES = 1 << 21;

  /** The thread exits within this time after {@link #close}. */
  private static final Duration WAIT = Duration.ofSeconds(10);

  /** The pause after a failure. */
  private static final Duration RETRY = Duration.ofSeconds(1);

  private final Consumer<NetworkEvent> consumer;
  private final int bufferBytes;
  private final Netlink netlink;
  private NetlinkSocket socket;
  private NetworkStateTracker tracker;
  private volatile boolean closed;

  private NetlinkMonitor(Consumer<NetworkEvent> consumer, int bufferBytes) throws IOException {
    this.consumer = consumer;
    this.bufferBytes = bufferBytes;
    this.netlink = Netlink.open();
    try {
      this.socket = NetlinkSocket.open(GROUPS, bufferBytes, WAIT);
    } catch (IOException e) {
      netlink.close();
      throw e;
    }
  }

  /**
   * Starts a monitor in the calling thread's network namespace.
   *
   * @param consumer called on the monitor's thread
   */
  public static NetlinkMonitor start(Consumer<NetworkEvent> consumer) throws IOException {
    return start(consumer, BUFFER_BYTES);
  }

  static NetlinkMonitor start(Consumer<NetworkEvent> consumer, int bufferBytes) throws IOException {
    NetlinkMonitor monitor = new NetlinkMonitor(consumer, bufferBytes);
    Threads.start("network monitor", monitor::run);
    return monitor;
  }

  private void run() {
    try (netlink) {
      Threads.restarting(this::monitorUntilClosed).run();
    } finally {
      socket.close();
    }
  }

  private void monitorUntilClosed() {
    Optional<String> resyncReason = Optional.of("network monitoring started");
    while (!closed) {
      resyncReason = resyncAndReadEvents(resyncReason);
    }
  }

  /**
   * Handles one batch of events and survives runtime exceptions, because a terminated monitor would
   * never report a lost address.
   *
   * @param resyncReason the reason to read the full state first, if there is one
   * @return that reason for the next call
   */
  private Optional<String> resyncAndReadEvents(Optional<String> resyncReason) {
    try {
      resyncReason.ifPresent(this::resync);
      readEvents();
      return Optional.empty();
    } catch (RuntimeException e) {
      sleepBeforeRetry();
      return Optional.of("cannot handle a network event: " + e);
    }
  }

  private void readEvents() {
    try {
      for (NetlinkMessage message : socket.receive()) {
        tracker.applyAndDeriveEvents(message).forEach(this::deliver);
      }
    } catch (NativeCallException e) {
      String reason =
          e.errno() == ENOBUFS
              ? "network events were lost: the netlink buffer overflowed"
              : "cannot read network events: " + e.getMessage();
      reopenSocket();
      resync(reason);
    }
  }

  /** Discards queued events, which may be older than the snapshot that follows. */
  private void reopenSocket() {
    try {
      NetlinkSocket fresh = NetlinkSocket.open(GROUPS, bufferBytes, WAIT);
      socket.close();
      socket = fresh;
    } catch (NativeCallException _) {
      // The old socket stays in use; the snapshot covers the events lost before it.
      sleepBeforeRetry();
    }
  }

  private void resync(String reason) {
    while (!closed) {
      if (netlink.listInterfaces() instanceof Success<List<InterfaceState>>(var interfaces)
          && netlink.listAddresses() instanceof Success<List<InterfaceAddress>>(var addresses)) {
        tracker = new NetworkStateTracker(interfaces, addresses);
        deliver(new NetworkEvent.Resync(reason, interfaces, addresses));
        return;
      }
      sleepBeforeRetry();
    }
  }

  private synchronized void deliver(NetworkEvent event) {
    if (!closed) {
      consumer.accept(event);
    }
  }

  private static void sleepBeforeRetry() {
    try {
      Thread.sleep(RETRY);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Returns after the last call of the consumer. */
  @Override
  public synchronized void close() {
    closed = true;
  }
}
