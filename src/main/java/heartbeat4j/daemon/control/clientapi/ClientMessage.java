package heartbeat4j.daemon.control.clientapi;

import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.wire.Decoded;
import heartbeat4j.protocol.wire.Encoded;
import heartbeat4j.protocol.wire.Encoding;
import heartbeat4j.protocol.wire.Field;
import heartbeat4j.protocol.wire.PacketCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** A client API message: fields as in a packet, but unsigned. */
public record ClientMessage(List<Field> fields) {
  static final String REQUEST = "hbapi-req";
  static final String RESPONSE = "hbapi-resp";
  static final String CLIENT_STATUS = "hbapi-clstat";

  public ClientMessage {
    fields = List.copyOf(fields);
  }

  /** Creates a message from alternating names and values. */
  static ClientMessage of(String... namesAndValues) {
    List<Field> fields = new ArrayList<>();
    for (int i = 0; i < namesAndValues.length; i += 2) {
      fields.add(Field.text(namesAndValues[i], namesAndValues[i + 1]));
    }
    return new ClientMessage(fields);
  }

  /** Accepts the classic and the netstring format, with or without the final NUL. */
  static Decoded<ClientMessage> decode(byte[] body) {
    return PacketCodec.decodeWithoutInflating(body)
        .flatMap(packet -> new Decoded.Accepted<>(new ClientMessage(packet.fields())));
  }

  /** The body of a frame; empty if a field cannot be written in this encoding. */
  Optional<byte[]> encode(Encoding encoding) {
    return switch (PacketCodec.encodeUnsigned(fields, encoding)) {
      case Encoded.Body(byte[] bytes) -> Optional.of(bytes);
      case Encoded.Refused _ -> Optional.empty();
    };
  }

  /** The first field of that name; empty if it is missing or not text. */
  public Optional<String> text(String name) {
    return field(name)
        .flatMap(value ->
            value instanceof Field.Text(String text) ? Optional.of(text) : Optional.empty());
  }

  Optional<Field.Value> field(String name) {
    return fields.stream().filter(field -> field.name().equals(name)).map(Field::value).findFirst();
  }

  String type() {
    return text("t").orElse("");
  }

  /** The name of the first field that is not text; the daemon forwards only text fields. */
  Optional<String> firstNonTextFieldName() {
    return fields.stream()
        .filter(field -> !(field.value() instanceof Field.Text))
        .map(Field::name)
        .findFirst();
  }

  List<Message.Text> textFields() {
    List<Message.Text> texts = new ArrayList<>();
    for (Field field : fields) {
      if (field.value() instanceof Field.Text(String text)) {
        texts.add(new Message.Text(field.name(), text));
      }
    }
    return texts;
  }

  /** A copy with this field at the end, replacing all fields of that name. */
  ClientMessage with(String name, String value) {
    List<Field> changed = new ArrayList<>(fields);
    changed.removeIf(field -> field.name().equals(name));
    changed.add(Field.text(name, value));
    return new ClientMessage(changed);
  }
}
