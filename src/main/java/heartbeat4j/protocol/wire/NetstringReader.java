package heartbeat4j.protocol.wire;

import java.util.ArrayList;
import java.util.List;

/** Parses the fields of a message in the netstring format. */
final class NetstringReader extends FieldReader {
  private static final int PREFIX_BYTES = 3;

  NetstringReader(byte[] bytes) {
    super(bytes);
  }

  @Override
  List<Field> readMessage(int from, int to, int depth) {
    if (depth > Limits.DEPTH_MAX) {
      return fail("structs nested deeper than " + Limits.DEPTH_MAX);
    }
    if (!Encoding.NETSTRING.hasStartMarkerAt(bytes, from, to)) {
      return fail("a netstring message must begin with ###");
    }
    List<Field> fields = new ArrayList<>();
    Netstrings items = new Netstrings(bytes, from + Encoding.MARK_BYTES, to);
    while (!hasFailed() && !Encoding.NETSTRING.hasEndMarkerAt(bytes, items.position(), to)) {
      if (!items.tryAdvance()) {
        return fail("malformed netstring at byte " + items.position());
      }
      if (countFieldAgainstLimit()) {
        fields.add(readField(items.contentStart(), items.contentEnd(), depth));
      }
    }
    int end = items.position() + Encoding.MARK_BYTES;
    // A compressed message may end in a NUL, as Heartbeat's C strings do.
    boolean closed = end == to || (depth == 0 && end == to - 1 && bytes[end] == 0);
    return hasFailed() || closed ? fields : fail("bytes after the closing %%%");
  }

  private Field readField(int from, int to, int depth) {
    int equals = indexOf((byte) '=', from, to);
    if (to - from < PREFIX_BYTES
        || bytes[from] != '('
        || bytes[from + 2] != ')'
        || equals == to
        || equals < from + PREFIX_BYTES) {
      fail("a field at byte " + from + " is not of the form (type)name=value");
      return Field.text("?", "");
    }
    String name = readName(from + PREFIX_BYTES, equals);
    return new Field(name, readValue((char) bytes[from + 1], name, equals + 1, to, depth));
  }

  private Field.Value readValue(char digit, String name, int from, int to, int depth) {
    return switch (digit) {
      case '0' -> readText(name, from, to);
      case '1' -> new Field.Binary(Octets.of(bytes, from, to));
      // 5 is a struct whose sender could not compress it.
      case '2', '5' -> new Field.Struct(readMessage(from, to, depth + 1));
      case '3' -> readList(name, from, to);
      case '4' -> new Field.Compressed(Octets.of(bytes, from, to));
      default -> {
        fail("field " + name + ": no such type");
        yield new Field.Text("");
      }
    };
  }
}
