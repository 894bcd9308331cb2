package heartbeat4j.daemon.engine;

import heartbeat4j.protocol.model.message.Message;
import java.util.Arrays;
import java.util.Optional;

/**
 * Keeps the packets of one generation, byte for byte, for peers that request a retransmission. When
 * it is full the oldest packet is discarded, and the core refuses requests for it.
 *
 * <p>It copies the packets into arrays that it reuses. The originals would live long enough to fill
 * the old generation of the heap, and a full garbage collection can outlast a short deadtime.
 */
final class RetransmitBuffer {
  /** As in Heartbeat. */
  static final int PACKETS_MAX = 500;

  /** Heartbeats vary a little in length. */
  private static final int SPARE_BYTES = 64;

  /**
   * An encoded message without its signature.
   *
   * @param header for the segments of a large heartbeat; the load and the destination are not kept
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Sent(Message.Header header, boolean heartbeat, byte[] body) {}

  private static final class Slot {
    private long sequence;
    private long sentAt;
    private boolean heartbeat;
    private byte[] bytes = {};
    private int length;
  }

  private final Slot[] slots = new Slot[PACKETS_MAX];

  /** Supplies the fields that are the same in all packets. */
  private Optional<Message.Header> lastHeader = Optional.empty();

  RetransmitBuffer() {
    Arrays.setAll(slots, _ -> new Slot());
  }

  void add(Sent sent) {
    lastHeader = Optional.of(sent.header());
    Slot slot = slotOf(sent.header().sequence());
    slot.sequence = sent.header().sequence();
    slot.sentAt = sent.header().sentAt();
    slot.heartbeat = sent.heartbeat();
    slot.length = sent.body().length;
    if (slot.bytes.length < slot.length || slot.bytes.length > 2 * (slot.length + SPARE_BYTES)) {
      slot.bytes = new byte[slot.length + SPARE_BYTES];
    }
    System.arraycopy(sent.body(), 0, slot.bytes, 0, slot.length);
  }

  Optional<Sent> get(long sequence) {
    Slot slot = slotOf(sequence);
    if (slot.sequence != sequence || slot.length == 0) {
      return Optional.empty();
    }
    Message.Header header = lastHeader.orElseThrow().withStamp(sequence, slot.sentAt, "");
    return Optional.of(new Sent(header, slot.heartbeat, Arrays.copyOf(slot.bytes, slot.length)));
  }

  private Slot slotOf(long sequence) {
    return slots[Math.floorMod(sequence, PACKETS_MAX)];
  }
}
