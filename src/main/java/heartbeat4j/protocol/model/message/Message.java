package heartbeat4j.protocol.model.message;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * A cluster message: its sender, its body, and any extra text fields.
 *
 * @param extra text fields beyond those that header and body stand for, in their order
 */
public record Message(Header header, Body body, List<Text> extra) {
  public Message {
    extra = List.copyOf(extra);
  }

  /**
   * Whether this is the same heartbeat as that one, apart from its sequence number, its time, the
   * load and the heartbeats that it acknowledges.
   */
  public boolean repeats(Message earlier) {
    return body instanceof Body.Status status
        && earlier.body instanceof Body.Status earlierStatus
        && header.differsOnlyInStamp(earlier.header)
        && status.repeats(earlierStatus)
        && extra.equals(earlier.extra);
  }

  /** The last value of that name, as a shell sees the fields of a message. */
  public static Optional<String> findFieldValue(List<Text> texts, String name) {
    for (Text field : texts.reversed()) {
      if (field.name().equals(name)) {
        return Optional.of(field.value());
      }
    }
    return Optional.empty();
  }

  /** A field of a message whose value is text. */
  public record Text(String name, String value) {}

  /**
   * The fields that every message carries.
   *
   * @param sequence from 1 within one generation; 0 for the types that have none ("NS_...")
   * @param sentAt Unix seconds; stamped when the message leaves
   * @param load first line of /proc/loadavg, informational; may be empty
   * @param destination absent for a message to all nodes
   * @param destinationUuid takes precedence over the name if known
   */
  public record Header(
      NodeName source,
      NodeUuid uuid,
      long sequence,
      Generation generation,
      long sentAt,
      String load,
      int ttl,
      Optional<NodeName> destination,
      NodeUuid destinationUuid) {
    /** A copy with other values for the fields that differ in each message of a sender. */
    public Header withStamp(long otherSequence, long otherSentAt, String otherLoad) {
      return new Header(
          source,
          uuid,
          otherSequence,
          generation,
          otherSentAt,
          otherLoad,
          ttl,
          destination,
          destinationUuid);
    }

    private boolean differsOnlyInStamp(Header other) {
      return Objects.equals(source, other.source)
          && Objects.equals(uuid, other.uuid)
          && Objects.equals(generation, other.generation)
          && load.isEmpty() == other.load.isEmpty()
          && ttl == other.ttl
          && destination.equals(other.destination)
          && Objects.equals(destinationUuid, other.destinationUuid);
    }
  }
}
