package heartbeat4j.sim.checks;

import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.wire.Decoded;
import heartbeat4j.protocol.wire.Envelope;
import heartbeat4j.protocol.wire.Reassembler;
import heartbeat4j.protocol.wire.Segment;
import heartbeat4j.sim.sabotage.Forger;
import heartbeat4j.sim.world.SimulatedNetwork;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.OptionalInt;

/** Lets the verifier count a segmented heartbeat as received only when all of it has arrived. */
public final class SegmentedHeartbeats {
  private static final byte[] START =
      "###\n19:(0)t=NS_h4j_segment,".getBytes(StandardCharsets.US_ASCII);

  private final Reassembler reassembler = new Reassembler(fields -> fields);

  /** An identifier shared by a heartbeat and all its segments; empty for other packets. */
  public static OptionalInt identity(byte[] packet) {
    if (!isSegment(packet) && !SimulatedNetwork.isHeartbeat(packet)) {
      return OptionalInt.empty();
    }
    if (!isSegment(packet) && packet.length <= Segment.PAYLOAD_BYTES_MAX) {
      return OptionalInt.of(Arrays.hashCode(packet));
    }
    Message message = Forger.read(packet).orElseThrow();
    long sequence =
        Message.findFieldValue(message.extra(), "seg_seq")
            .map(hex -> Long.parseLong(hex, 16))
            .orElse(message.header().sequence());
    return OptionalInt.of((int) (message.header().generation().number() << 20 | sequence));
  }

  public static boolean isSegment(byte[] packet) {
    return Arrays.mismatch(packet, START) == START.length;
  }

  /** Takes a heartbeat or a segment; false while other segments are missing. */
  public boolean completes(byte[] packet) {
    return !isSegment(packet)
        || (Envelope.open(packet) instanceof Envelope.Opened opened
            && reassembler.decode(opened.body())
                instanceof Decoded.Accepted<Message>(Message message)
            && message.body() instanceof Body.Status);
  }
}
