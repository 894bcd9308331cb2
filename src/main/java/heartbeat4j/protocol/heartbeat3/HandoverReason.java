package heartbeat4j.protocol.heartbeat3;

import heartbeat4j.protocol.model.message.Message;
import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/**
 * The reason for a handover, when the receiving node needs it. It is sent in an extra field of the
 * first message, which Heartbeat 3 ignores.
 */
enum HandoverReason {
  /** The sender is less healthy; its groups fail back when it recovers. */
  HEALTH("this node is healthier than the peer"),
  /** An operator moves the groups to a less healthy node, where they must stay. */
  ORDER("requested by an operator, although this node is less healthy");

  private static final String FIELD = "h4j_why";

  private final String description;

  HandoverReason(String description) {
    this.description = description;
  }

  /** The reason for the receiving node's log. */
  String description() {
    return description;
  }

  Message.Text toMessageField() {
    return new Message.Text(FIELD, wireName());
  }

  private String wireName() {
    return name().toLowerCase(Locale.ROOT);
  }

  static Optional<HandoverReason> of(Message message) {
    String value = Message.findFieldValue(message.extra(), FIELD).orElse("");
    return Arrays.stream(values()).filter(it -> it.wireName().equals(value)).findFirst();
  }
}
