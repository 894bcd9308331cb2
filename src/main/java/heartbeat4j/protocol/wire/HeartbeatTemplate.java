package heartbeat4j.protocol.wire;

import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.message.OwnershipReport;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * The encoded form of a heartbeat, with gaps for the few fields that differ in its {@linkplain
 * Message#repeats repetitions}. It gives the same results as {@link MessageCodec} and {@link
 * PacketCodec}, without encoding or parsing the other fields again.
 */
public final class HeartbeatTemplate {
  /** The fields that may differ between repetitions. */
  private enum Gap {
    BEAT("h4j_beat"),
    ECHOES("h4j_echo"),
    SEQUENCE("seq"),
    SENT_AT("ts"),
    LOAD("ld"),
    INNER_SIGNATURE(PacketCodec.AUTH);

    private final String field;

    Gap(String field) {
      this.field = field;
    }
  }

  /**
   * The constant fields in front of a gap.
   *
   * @param netstring preceded by the start marker in the first part
   * @param classicLines for the inner signature
   * @param gapPrefix the type and the name of the gap's field
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Part(byte[] netstring, byte[] classicLines, Gap gap, byte[] gapPrefix) {}

  private final Message original;
  private final Body.Status status;
  private final List<Part> parts = new ArrayList<>();
  private final byte[] lastNetstring;

  private HeartbeatTemplate(Message original, Body.Status status, List<Field> fields) {
    this.original = original;
    this.status = status;
    // Of several fields with one name, the decoder reads the first.
    List<Gap> unseen = new ArrayList<>(List.of(Gap.values()));
    if (status.claim().isEmpty()) {
      unseen.remove(Gap.BEAT);
    }
    List<Field> constant = new ArrayList<>();
    for (Field field : fields) {
      Optional<Gap> gap = unseen.stream().filter(it -> it.field.equals(field.name())).findFirst();
      if (gap.isPresent() && unseen.remove(gap.get()) && field.value() instanceof Field.Text) {
        byte[] prefix = LosslessUtf8.encode("(0)" + field.name() + "=");
        parts.add(
            new Part(
                encodeNetstrings(constant).toByteArray(),
                FieldWriter.encodeClassicLines(constant),
                gap.get(),
                prefix));
        constant.clear();
      } else {
        constant.add(field);
      }
    }
    lastNetstring =
        encodeNetstrings(constant).addAscii(Encoding.NETSTRING.endMarker()).toByteArray();
  }

  private ByteBuilder encodeNetstrings(List<Field> fields) {
    ByteBuilder bytes = new ByteBuilder(0);
    bytes.addAscii(parts.isEmpty() ? Encoding.NETSTRING.startMarker() : "");
    fields.forEach(field -> FieldWriter.addNetstring(bytes, field));
    return bytes;
  }

  /**
   * The template of a heartbeat of this program; empty for other messages.
   *
   * @param fields the fields that were decoded to the message
   */
  static Optional<HeartbeatTemplate> of(Message message, List<Field> fields) {
    return message.body() instanceof Body.Status status
            && status.ownership().isPresent()
            && PacketCodec.fitsClassicFormat(fields)
        ? Optional.of(new HeartbeatTemplate(message, status, fields))
        : Optional.empty();
  }

  /** The template for encoding the repetitions of a heartbeat that is sent as these fields. */
  public static Optional<HeartbeatTemplate> of(
      Message message, List<Field> sent, EncodingOptions options) {
    List<Field> fields = new ArrayList<>(sent);
    if (options.innerSignature()) {
      fields.add(Field.text(PacketCodec.AUTH, ""));
    }
    return of(message, fields);
  }

  /**
   * Encodes a repetition of the heartbeat; empty if it needs {@link PacketCodec#encode}.
   *
   * @param options those with which the template was created
   */
  public Optional<byte[]> encode(
      Message message, EncodingOptions options, Function<byte[], String> sign) {
    ByteBuilder netstring = new ByteBuilder(Segment.PAYLOAD_BYTES_MAX);
    ByteBuilder lines = new ByteBuilder(Segment.PAYLOAD_BYTES_MAX);
    for (Part part : parts) {
      netstring.add(part.netstring());
      lines.add(part.classicLines());
      String text = textOf(part.gap(), message, () -> sign.apply(lines.toByteArray()));
      if (!isPrintableAscii(text)) {
        return Optional.empty();
      }
      netstring.addAscii(Integer.toString(part.gapPrefix().length + text.length())).add(':');
      netstring.add(part.gapPrefix()).addAscii(text).add(',');
      lines.addAscii(part.gap().field).add('=').addAscii(text).add('\n');
    }
    byte[] body = netstring.add(lastNetstring).toByteArray();
    return PacketCodec.mayNeedCompression(body, options) || body.length > PacketCodec.BODY_BYTES_MAX
        ? Optional.empty()
        : Optional.of(body);
  }

  /** The inner signature is the last field, so it covers all lines that precede it. */
  private static String textOf(Gap gap, Message message, Supplier<String> innerSignature) {
    Body.Status heartbeat = (Body.Status) message.body();
    return switch (gap) {
      case BEAT -> Long.toHexString(heartbeat.claim().orElseThrow().acknowledged());
      case ECHOES -> OwnershipFields.formatEchoes(heartbeat.ownership().orElseThrow().echoes());
      case SEQUENCE -> Long.toHexString(message.header().sequence());
      case SENT_AT -> Long.toHexString(message.header().sentAt());
      case LOAD -> message.header().load();
      case INNER_SIGNATURE -> innerSignature.get();
    };
  }

  private static boolean isPrintableAscii(String text) {
    for (int i = 0; i < text.length(); i++) {
      if (text.charAt(i) < ' ' || text.charAt(i) > '~') {
        return false;
      }
    }
    return true;
  }

  /** Decodes a packet body that differs from the template only in its gaps; otherwise empty. */
  Optional<Message> decode(byte[] body) {
    Map<Gap, String> texts = new EnumMap<>(Gap.class);
    int at = 0;
    for (Part part : parts) {
      Netstrings item = new Netstrings(body, at + part.netstring().length, body.length);
      if (!hasBytesAt(body, at, body.length, part.netstring())
          || !item.tryAdvance()
          || !hasBytesAt(body, item.contentStart(), item.contentEnd(), part.gapPrefix())) {
        return Optional.empty();
      }
      int start = item.contentStart() + part.gapPrefix().length;
      String text = new String(body, start, item.contentEnd() - start, StandardCharsets.ISO_8859_1);
      texts.put(part.gap(), text);
      at = item.position();
    }
    // Only now, because each packet is tried against the templates of all senders.
    for (String text : texts.values()) {
      if (!isPrintableAscii(text)) {
        return Optional.empty();
      }
    }
    return Arrays.equals(body, at, body.length, lastNetstring, 0, lastNetstring.length)
        ? toMessage(texts)
        : Optional.empty();
  }

  private static boolean hasBytesAt(byte[] bytes, int from, int limit, byte[] expected) {
    int to = from + expected.length;
    return to <= limit && Arrays.equals(bytes, from, to, expected, 0, expected.length);
  }

  private Optional<Message> toMessage(Map<Gap, String> texts) {
    OptionalLong beat = Numbers.parse(texts.getOrDefault(Gap.BEAT, "0"), 16);
    Optional<List<OwnershipReport.Echo>> echoes =
        OwnershipFields.parseEchoes(texts.get(Gap.ECHOES));
    long sequence = Numbers.parse(texts.get(Gap.SEQUENCE), 16).orElse(0);
    long sentAt = Numbers.parse(texts.get(Gap.SENT_AT), 16).orElse(0);
    if (beat.isEmpty() || echoes.isEmpty() || sequence == 0 || sentAt == 0) {
      return Optional.empty();
    }
    return Optional.of(
        new Message(
            original.header().withStamp(sequence, sentAt, texts.getOrDefault(Gap.LOAD, "")),
            status.withAcknowledgements(echoes.get(), beat.getAsLong()),
            original.extra()));
  }
}
