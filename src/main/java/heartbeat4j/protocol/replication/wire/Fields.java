package heartbeat4j.protocol.replication.wire;

import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.replication.wire.Words.MalformedException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** The named values of one message or stored copy. An empty value is left out. */
final class Fields {
  private final String prefix;
  private final List<Message.Text> texts;

  /** The prefix is part of each name in {@code texts}. */
  Fields(String prefix, List<Message.Text> texts) {
    this.prefix = prefix;
    this.texts = new ArrayList<>(texts);
  }

  void add(String name, String... words) {
    String value = String.join(" ", words);
    if (!value.isEmpty()) {
      texts.add(new Message.Text(prefix + name, value));
    }
  }

  boolean has(String name) {
    return find(name).isPresent();
  }

  Words words(String name) {
    return new Words(find(name).orElse(""));
  }

  /** The only word of that field, which may be empty. */
  String text(String name) throws MalformedException {
    return has(name) ? words(name).text() : "";
  }

  private Optional<String> find(String name) {
    return Message.findFieldValue(texts, prefix + name);
  }

  List<Message.Text> texts() {
    return List.copyOf(texts);
  }
}
