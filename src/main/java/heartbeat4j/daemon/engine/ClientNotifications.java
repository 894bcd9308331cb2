package heartbeat4j.daemon.engine;

import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.wire.Field;
import java.util.ArrayList;
import java.util.List;

/** Builds the messages that the daemon itself sends to client API programs. */
final class ClientNotifications {
  private ClientNotifications() {}

  static List<Field> nodeDeadFields(NodeName node, String kind, long wallSeconds) {
    List<Field> fields = new ArrayList<>();
    fields.add(Field.text("t", "status"));
    fields.add(Field.text("seq", "1"));
    fields.add(Field.text("ts", Long.toHexString(wallSeconds)));
    fields.add(Field.text("src", node.text()));
    fields.add(Field.text("st", "dead"));
    if (!kind.isEmpty()) {
      fields.add(Field.text("info", kind));
    }
    return fields;
  }

  /** The fields of Heartbeat's local ifstat message, which scripts rely on. */
  static List<Message.Text> linkStatusFields(NodeName node, LinkName link, boolean up) {
    return List.of(
        new Message.Text("t", "ifstat"),
        new Message.Text("node", node.text()),
        new Message.Text("ifname", link.text()),
        new Message.Text("st", up ? "up" : "dead"));
  }

  static List<Field> toFields(List<Message.Text> texts) {
    return texts.stream().map(text -> Field.text(text.name(), text.value())).toList();
  }
}
