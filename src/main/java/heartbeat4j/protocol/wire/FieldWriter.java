package heartbeat4j.protocol.wire;

import java.util.Base64;
import java.util.List;

/** Serialises fields that {@link FieldValidator} has validated; equal fields give equal bytes. */
final class FieldWriter {
  private static final int FIELD_BYTES_ESTIMATE = 40;

  private FieldWriter() {}

  static byte[] encodeNetstring(List<Field> fields) {
    ByteBuilder bytes = new ByteBuilder(fields.size() * FIELD_BYTES_ESTIMATE);
    bytes.addAscii(Encoding.NETSTRING.startMarker());
    for (Field field : fields) {
      addNetstring(bytes, field);
    }
    return bytes.addAscii(Encoding.NETSTRING.endMarker()).toByteArray();
  }

  static void addNetstring(ByteBuilder bytes, Field field) {
    byte[] name = LosslessUtf8.encode(field.name());
    byte[] value = encodeNetstringValue(field.value());
    bytes
        .addAscii(Integer.toString(name.length + value.length + 4))
        .add(':')
        .add('(')
        .add(field.value().typeDigit())
        .add(')')
        .add(name)
        .add('=')
        .add(value)
        .add(',');
  }

  private static byte[] encodeNetstringValue(Field.Value value) {
    return switch (value) {
      case Field.Text(String text) -> LosslessUtf8.encode(text);
      case Field.Binary(Octets octets) -> octets.bytes();
      case Field.Struct(List<Field> fields) -> encodeNetstring(fields);
      case Field.TextList(List<String> texts) -> encodeList(texts);
      case Field.Compressed(Octets octets) -> octets.bytes();
    };
  }

  static byte[] encodeList(List<String> texts) {
    ByteBuilder bytes = new ByteBuilder(texts.size() * FIELD_BYTES_ESTIMATE);
    for (String text : texts) {
      byte[] encoded = LosslessUtf8.encode(text);
      bytes.addAscii(Integer.toString(encoded.length)).add(':').add(encoded).add(',');
    }
    return bytes.toByteArray();
  }

  static byte[] encodeClassic(List<Field> fields) {
    return addClassicMarkers(encodeClassicLines(fields), 0);
  }

  /** The lines that a signature of the classic form covers. */
  static byte[] encodeClassicLines(List<Field> fields) {
    return encodeClassicLines(fields, 0);
  }

  /** Adds the start and end markers to the output of {@link #encodeClassicLines}. */
  static byte[] addClassicMarkers(byte[] lines, int depth) {
    byte lineEnd = ClassicDelimiters.lineEnd(depth);
    return new ByteBuilder(lines.length + 2 * Encoding.MARK_BYTES)
        .addAscii(">>>")
        .add(lineEnd)
        .add(lines)
        .addAscii("<<<")
        .add(lineEnd)
        .toByteArray();
  }

  private static byte[] encodeClassicLines(List<Field> fields, int depth) {
    ByteBuilder bytes = new ByteBuilder(fields.size() * FIELD_BYTES_ESTIMATE);
    for (Field field : fields) {
      if (!(field.value() instanceof Field.Text)) {
        bytes.add('(').add(field.value().typeDigit()).add(')');
      }
      bytes
          .add(LosslessUtf8.encode(field.name()))
          .add('=')
          .add(encodeClassicValue(field.value(), depth))
          .add(ClassicDelimiters.lineEnd(depth));
    }
    return bytes.toByteArray();
  }

  private static byte[] encodeClassicValue(Field.Value value, int depth) {
    return switch (value) {
      case Field.Text(String text) ->
          LosslessUtf8.encode(text.replace('\n', (char) ClassicDelimiters.TEXT_NEWLINE));
      case Field.Binary(Octets octets) -> Base64.getEncoder().encode(octets.bytes());
      case Field.Struct(List<Field> fields) ->
          addClassicMarkers(encodeClassicLines(fields, depth + 1), depth + 1);
      case Field.TextList(List<String> texts) -> encodeList(texts);
      case Field.Compressed(Octets octets) -> Base64.getEncoder().encode(octets.bytes());
    };
  }
}
