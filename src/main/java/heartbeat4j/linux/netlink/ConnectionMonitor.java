package heartbeat4j.linux.netlink;

import heartbeat4j.linux.NativeCallException;
import heartbeat4j.linux.threads.Threads;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;

/** Reports the outcome of new TCP connections through this host, from conntrack events. */
public final class ConnectionMonitor implements AutoCloseable {
  /** The conntrack multicast groups for new, updated and destroyed entries. */
  private static final int GROUPS = 0b111;

  private static final int CHANGED = 1 << 8;
  private static final int DESTROYED = (1 << 8) | 2;
  private static final int FIXED_BYTES = 4;
  private static final int STATUS = 3;
  private static final int ANSWERED = 0b10;
  private static final int PROTOCOL = 4;
  private static final int MARK = 8;
  private static final int ID = 12;

  /** Holds about ten thousand events; further ones are lost. */
  private static final int BUFFER_BYTES = 1 << 23;

  private static final Duration WAIT = Duration.ofMillis(20);

  /** The pause after a receive error. */
  private static final Duration RETRY = Duration.ofMillis(100);

  /** Receives conntrack events. */
  @FunctionalInterface
  public interface Listener {
    /**
     * Called on the monitor's thread.
     *
     * @param answered whether a reply packet has been seen
     * @param destroyed whether the kernel has deleted the entry
     */
    void onEvent(int mark, int id, boolean answered, boolean destroyed);
  }

  private final int mark;
  private final int mask;
  private final Listener listener;
  private final Runnable onTick;
  private final NetlinkSocket socket;
  private final Thread thread;
  private volatile boolean closed;

  private ConnectionMonitor(int mark, int mask, Listener listener, Runnable onTick)
      throws IOException {
    this.mark = mark & mask;
    this.mask = mask;
    this.listener = listener;
    this.onTick = onTick;
    this.socket = NetlinkSocket.open(NetlinkSocket.NETLINK_NETFILTER, GROUPS, BUFFER_BYTES, WAIT);
    this.thread = Threads.unstarted("connections", this::run);
  }

  /**
   * Starts a monitor in the calling thread's network namespace.
   *
   * @param mark selects the connections whose mark matches in the bits of the mask
   * @param onTick called on the monitor's thread after each read, and 50 times a second when idle
   */
  public static ConnectionMonitor start(int mark, int mask, Listener listener, Runnable onTick)
      throws IOException {
    ConnectionMonitor monitor = new ConnectionMonitor(mark, mask, listener, onTick);
    Threads.start(monitor.thread);
    return monitor;
  }

  private void run() {
    try (socket) {
      Threads.restarting(this::readEvents).run();
    }
  }

  private void readEvents() {
    try {
      while (!closed) {
        try {
          socket.receive().forEach(this::dispatchConntrackEvent);
        } catch (NativeCallException _) {
          // Lost events are acceptable: later connections show the same result.
          Thread.sleep(RETRY);
        }
        onTick.run();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  private void dispatchConntrackEvent(NetlinkMessage message) {
    if (message.type() != CHANGED && message.type() != DESTROYED) {
      return;
    }
    Map<Integer, byte[]> attributes = message.attributes(FIXED_BYTES);
    int connectionMark = intAttribute(attributes, MARK);
    boolean isNew = (message.flags() & NetlinkMessage.CREATE) != 0;
    if ((connectionMark & mask) == mark && (!isNew || attributes.containsKey(PROTOCOL))) {
      listener.onEvent(
          connectionMark,
          intAttribute(attributes, ID),
          (intAttribute(attributes, STATUS) & ANSWERED) != 0,
          message.type() == DESTROYED);
    }
  }

  private static int intAttribute(Map<Integer, byte[]> attributes, int type) {
    byte[] value = attributes.get(type);
    return value == null || value.length != Integer.BYTES ? 0 : ByteBuffer.wrap(value).getInt();
  }

  /** Returns after the last call of the listener. */
  @Override
  public void close() {
    closed = true;
    try {
      thread.join();
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
