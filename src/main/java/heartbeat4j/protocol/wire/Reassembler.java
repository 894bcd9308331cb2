package heartbeat4j.protocol.wire;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Message;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * Decodes verified packets and joins {@link Segment}s, which may arrive in any order, repeatedly
 * and over different links. The result passes the replay filter like any other message.
 */
public final class Reassembler {
  /** More than a cluster has nodes; beyond it the sender seen first is forgotten. */
  static final int SENDERS_MAX = 128;

  /** Heartbeats buffered for one sender; beyond it the one begun first is dropped. */
  static final int BUFFERS_MAX = 4;

  private static final Comparator<Segment.Id> SEND_ORDER =
      Comparator.comparingLong(Segment.Id::generation).thenComparingLong(Segment.Id::sequence);

  private final SequencedMap<NodeName, Map<Segment.Id, Buffer>> senders = new LinkedHashMap<>();
  private final CachingDecoder decoder;

  /** Takes the function that replaces the {@link EncryptedFields} of a message. */
  public Reassembler(UnaryOperator<List<Field>> decryption) {
    this.decoder = new CachingDecoder(decryption);
  }

  /**
   * Returns the message in a packet body. For a segment that is the heartbeat which it completes,
   * or else the segment itself, which is addressed to no node.
   */
  public Decoded<Message> decode(byte[] body) {
    Decoded<Message> decoded = decoder.decode(body);
    if (decoded instanceof Decoded.Accepted<Message>(Message message)
        && Segment.TYPE.equals(message.body())) {
      return PacketCodec.decode(body)
          .flatMap(packet -> Segment.read(packet.fields()))
          .flatMap(it -> getOrCreateBuffer(it.id()).add(it).orElse(decoded));
    }
    return decoded;
  }

  private Buffer getOrCreateBuffer(Segment.Id id) {
    Map<Segment.Id, Buffer> buffers =
        senders.computeIfAbsent(id.source(), _ -> new LinkedHashMap<>());
    if (senders.size() > SENDERS_MAX) {
      senders.pollFirstEntry();
    }
    Buffer buffer = buffers.computeIfAbsent(id, _ -> new Buffer());
    if (buffers.size() > BUFFERS_MAX) {
      // Replayed and retransmitted segments must not displace the current heartbeat.
      Segment.Id newest = Collections.max(buffers.keySet(), SEND_ORDER);
      buffers.keySet().stream()
          .filter(each -> !each.equals(newest))
          .findFirst()
          .ifPresent(buffers::remove);
    }
    return buffer;
  }

  /** The segments of one heartbeat, and then the heartbeat. */
  private final class Buffer {
    private final SortedMap<Integer, Octets> parts = new TreeMap<>();
    private Optional<Decoded<Message>> complete = Optional.empty();

    Optional<Decoded<Message>> add(Segment segment) {
      int count = segment.id().count();
      if (complete.isPresent()) {
        // Return the heartbeat again for each further copy of its last segment, because a
        // duplicate shows that the link on which it arrived works.
        return segment.index() == count - 1 ? complete : Optional.empty();
      }
      parts.put(segment.index(), segment.data());
      if (parts.size() == count) {
        complete = Optional.of(joinAndDecode());
        parts.clear();
      }
      return complete;
    }

    private Decoded<Message> joinAndDecode() {
      ByteBuilder joined = new ByteBuilder(parts.size() * Segment.PAYLOAD_BYTES_MAX);
      parts.values().forEach(part -> joined.add(part.bytes()));
      return Compression.ZLIB.inflate(joined.toByteArray()).flatMap(decoder::decode);
    }
  }
}
