package heartbeat4j.protocol.wire;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.message.Message.Header;
import heartbeat4j.protocol.model.message.Message.Text;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * Converts between fields and messages. Fields are written in Heartbeat's order: the body first,
 * then the sender's header.
 */
public final class MessageCodec {
  /** The envelope and header fields; extra fields with these names are omitted. */
  private static final Set<String> HEADER =
      Set.of("t", "dest", "destuuid", "src", "srcuuid", "seq", "hg", "ts", "ld", "ttl", "auth");

  private MessageCodec() {}

  /**
   * A message from a local script, which has no header yet.
   *
   * @param destination empty for all nodes
   */
  public record Draft(Optional<NodeName> destination, Body body, List<Text> extra) {
    public Draft {
      extra = List.copyOf(extra);
    }
  }

  /**
   * Decodes a received message, ignoring unknown non-text fields. Invalid type-specific fields
   * yield {@link Body.Unreadable}, so that the sequence number still counts as received.
   */
  public static Decoded<Message> decode(List<Field> fields) {
    return decode(fields, new ParsedTexts());
  }

  static Decoded<Message> decode(List<Field> fields, ParsedTexts parseCache) {
    FieldMap map = new FieldMap(fields, parseCache);
    Body body = readBody(map.requiredNonEmptyText("t"), map);
    Header header =
        new Header(
            map.requiredNode("src"),
            map.uuidOrUnknown("srcuuid"),
            body.isSequenced() ? map.requiredPositiveHex("seq") : 0,
            new Generation(map.optionalHex("hg").orElse(0)),
            map.requiredPositiveHex("ts"),
            map.optionalText("ld").orElse(""),
            map.ttl(),
            map.optionalNode("dest"),
            map.uuidOrUnknown("destuuid"));
    map.consume("auth");
    if (!body.isSequenced()) {
      map.consume("seq");
    }
    return map.acceptUnlessFailed(() -> new Message(header, body, map.unconsumedTexts()));
  }

  private static Body readBody(String type, FieldMap map) {
    FieldMap bodyFields = map.withOwnErrors();
    if (map.has(EncryptedFields.NAME)) {
      bodyFields.recordError("it is encrypted with an unknown key");
    }
    Body body = BodyReader.read(type, bodyFields);
    return bodyFields
        .firstError()
        .<Body>map(reason -> new Body.Unreadable(type, reason))
        .orElse(body);
  }

  /** Decodes a message from a local script, which has no header yet. */
  public static Decoded<Draft> decodeWithoutHeader(List<Field> fields) {
    FieldMap map = new FieldMap(fields);
    String type = map.requiredNonEmptyText("t");
    Optional<NodeName> destination = map.optionalNode("dest");
    HEADER.forEach(map::consume);
    Body body = BodyReader.read(type, map);
    return map.acceptUnlessFailed(() -> new Draft(destination, body, map.unconsumedTexts()));
  }

  /** The fields to send; the daemon has stamped time and load into the header. */
  public static List<Field> encode(Message message) {
    Header header = message.header();
    boolean numbered = message.body().isSequenced();
    List<Field> fields = new ArrayList<>();
    BodyWriter.write(message.body(), header.destination(), fields);
    for (Text text : message.extra()) {
      if (!HEADER.contains(text.name())) {
        fields.add(Field.text(text.name(), text.value()));
      }
    }
    if (header.destination().isPresent()) {
      fields.add(Field.binary("destuuid", header.destinationUuid().bytes()));
    }
    fields.add(Field.text("src", header.source().text()));
    // Messages generated on behalf of a ping node have no UUID, generation or TTL.
    if (!header.uuid().equals(NodeUuid.UNKNOWN)) {
      fields.add(Field.binary("srcuuid", header.uuid().bytes()));
    }
    if (numbered) {
      fields.add(Field.text("seq", Long.toHexString(header.sequence())));
    }
    if (!header.generation().equals(Generation.UNKNOWN)) {
      fields.add(Field.text("hg", Long.toHexString(header.generation().number())));
    }
    fields.add(Field.text("ts", Long.toHexString(header.sentAt())));
    if (numbered && !header.load().isEmpty()) {
      fields.add(Field.text("ld", header.load()));
    }
    if (header.ttl() > 0) {
      fields.add(Field.text("ttl", Integer.toString(header.ttl())));
    }
    return List.copyOf(fields);
  }

  /** All text fields of the message in wire order; handlers receive them as HA_name. */
  public static List<Text> textFields(Message message) {
    List<Text> texts = new ArrayList<>();
    for (Field field : encode(message)) {
      if (field.value() instanceof Field.Text(String text)) {
        texts.add(new Text(field.name(), text));
      }
    }
    return List.copyOf(texts);
  }

  /** The value of field {@code t}. */
  public static String messageType(Body body) {
    return BodyWriter.messageType(body);
  }
}
