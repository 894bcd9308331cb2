package heartbeat4j.linux.link;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.function.LongSupplier;

/**
 * The packets that wait for a serial line, which may be too slow for all of them. New messages take
 * turns with background traffic, so that retransmissions cannot displace heartbeats.
 */
public final class SerialQueue {
  /** Determines a packet's place in the queue. */
  public enum Kind {
    /** Replaces a heartbeat that is still waiting, and takes its place. */
    HEARTBEAT,
    /** The first transmission of another numbered message. */
    MESSAGE,
    /** A retransmission, or an unnumbered message such as an acknowledgement. */
    BACKGROUND
  }

  /** For each of the two lanes; further packets, except a heartbeat, are dropped and counted. */
  static final int PACKETS_MAX = 128;

  @SuppressWarnings("ArrayRecordComponent") // handed on to the device, never compared
  record Entry(Kind kind, byte[] body, long expiresNanos) {}

  private final SequencedMap<Object, Entry> foreground = new LinkedHashMap<>();
  private final SequencedMap<Object, Entry> background = new LinkedHashMap<>();
  private final LongSupplier clock;
  private final Runnable onDropped;
  private boolean backgroundsTurn;
  private boolean finished;

  SerialQueue(LongSupplier clock, Runnable onDropped) {
    this.clock = clock;
    this.onDropped = onDropped;
  }

  /** An identical packet that is still waiting is sent only once. */
  synchronized void add(Kind kind, byte[] body, Duration waitMax) {
    Entry entry = new Entry(kind, body, clock.getAsLong() + waitMax.toNanos());
    Map<Object, Entry> lane = kind == Kind.BACKGROUND ? background : foreground;
    boolean full = kind != Kind.HEARTBEAT && lane.size() >= PACKETS_MAX;
    if (full || lane.put(kind == Kind.HEARTBEAT ? kind : ByteBuffer.wrap(body), entry) != null) {
      onDropped.run();
    }
    notifyAll();
  }

  /** Waits for a packet that has not expired; empty if there is none after {@link #beginDrain}. */
  synchronized Optional<Entry> take() throws InterruptedException {
    while (!finished || !foreground.isEmpty()) {
      if (foreground.isEmpty() && background.isEmpty()) {
        wait();
        continue;
      }
      boolean fromBackground = foreground.isEmpty() || (backgroundsTurn && !background.isEmpty());
      Entry next = (fromBackground ? background : foreground).pollFirstEntry().getValue();
      if (clock.getAsLong() <= next.expiresNanos()) {
        backgroundsTurn = !fromBackground;
        return Optional.of(next);
      }
      onDropped.run();
    }
    return Optional.empty();
  }

  /** Leaves the line to the last messages, such as the shutdown notice. */
  synchronized void beginDrain() {
    finished = true;
    background.clear();
    notifyAll();
  }
}
