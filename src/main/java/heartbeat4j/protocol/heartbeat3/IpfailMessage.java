package heartbeat4j.protocol.heartbeat3;

import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import java.util.List;
import java.util.Optional;

/**
 * The messages of Heartbeat's ipfail protocol. The built-in ipfail uses the same messages, so it
 * interoperates with Heartbeat's program on the peer.
 */
sealed interface IpfailMessage {
  /** The client name of ipfail. */
  String CLIENT = "ipfail";

  /** A message with a higher count is ignored as invalid. */
  int COUNT_MAX = 1_000_000;

  /** The other node's ipfail has started. */
  record Joined() implements IpfailMessage {}

  /** The other node's ipfail has stopped. */
  record Left() implements IpfailMessage {}

  /** The number of ping nodes that the sender reaches. */
  record PingCount(int count) implements IpfailMessage {}

  /** A reply: the sender reaches more ping nodes than the receiver. */
  record YouAreDead() implements IpfailMessage {}

  /** A reply: the sender reaches the same number. */
  record AbortGiveUp() implements IpfailMessage {}

  static Optional<IpfailMessage> of(Message message) {
    List<Message.Text> fields = message.extra();
    if (!(message.body() instanceof Body.Custom(String type))
        || !fieldValue(fields, "to_id").equals(CLIENT)) {
      return Optional.empty();
    }
    return switch (type) {
      case "hbapi-clstat" ->
          switch (fieldValue(fields, "st")) {
            case "join" -> Optional.of(new Joined());
            case "leave" -> Optional.of(new Left());
            default -> Optional.empty();
          };
      case "num_ping_nodes" -> parseCount(fieldValue(fields, "num_ping"));
      case "you_are_dead" -> Optional.of(new YouAreDead());
      case "abort_giveup" -> Optional.of(new AbortGiveUp());
      default -> Optional.empty();
    };
  }

  private static Optional<IpfailMessage> parseCount(String digits) {
    if (!digits.matches("[0-9]{1,7}")) {
      return Optional.empty();
    }
    int number = Integer.parseInt(digits);
    return number > COUNT_MAX ? Optional.empty() : Optional.of(new PingCount(number));
  }

  private static String fieldValue(List<Message.Text> fields, String name) {
    return fields.stream()
        .filter(text -> text.name().equals(name))
        .map(Message.Text::value)
        .findFirst()
        .orElse("");
  }

  default Body.Custom body() {
    return new Body.Custom(
        switch (this) {
          case Joined _, Left _ -> "hbapi-clstat";
          case PingCount _ -> "num_ping_nodes";
          case YouAreDead _ -> "you_are_dead";
          case AbortGiveUp _ -> "abort_giveup";
        });
  }

  /** The message fields, as Heartbeat's daemon fills them in for its client. */
  default List<Message.Text> fields() {
    Message.Text from = new Message.Text("from_id", CLIENT);
    Message.Text to = new Message.Text("to_id", CLIENT);
    Message.Text generation = new Message.Text("client_gen", "0");
    return switch (this) {
      case Joined _ -> List.of(stateField("join"), from, to, infoField("signon"), generation);
      case Left _ -> List.of(stateField("leave"), from, to, infoField("signoff"), generation);
      case PingCount(int count) ->
          List.of(new Message.Text("num_ping", "" + count), from, to, generation);
      case YouAreDead _, AbortGiveUp _ -> List.of(from, to, generation);
    };
  }

  private static Message.Text stateField(String value) {
    return new Message.Text("st", value);
  }

  private static Message.Text infoField(String value) {
    return new Message.Text("info", value);
  }
}
