package heartbeat4j.protocol.wire;

import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** Parses the fields of a message in the classic, line-based format. */
final class ClassicReader extends FieldReader {
  private static final int PREFIX_BYTES = 3;

  ClassicReader(byte[] bytes) {
    super(bytes);
  }

  @Override
  List<Field> readMessage(int from, int to, int depth) {
    if (depth > Limits.DEPTH_MAX) {
      return fail("structs nested deeper than " + Limits.DEPTH_MAX);
    }
    byte lineEnd = ClassicDelimiters.lineEnd(depth);
    if (!isMarker('>', from, to, lineEnd)) {
      return fail("a classic message must begin with >>>");
    }
    List<Field> fields = new ArrayList<>();
    int offset = from + Encoding.MARK_BYTES;
    while (!hasFailed() && !isMarker('<', offset, to, lineEnd)) {
      int end = indexOf(lineEnd, offset, to);
      if (end == to) {
        return fail("the closing <<< is missing");
      }
      if (end > offset && countFieldAgainstLimit()) {
        fields.add(readField(offset, end, depth));
      }
      offset = end + 1;
    }
    // A NUL may follow the packet and is ignored; nothing may follow a struct.
    boolean closed = depth == 0 || offset + Encoding.MARK_BYTES == to;
    return hasFailed() || closed ? fields : fail("bytes after the closing <<< of a struct");
  }

  private boolean isMarker(char sign, int offset, int to, byte lineEnd) {
    return to - offset >= Encoding.MARK_BYTES
        && bytes[offset] == sign
        && bytes[offset + 1] == sign
        && bytes[offset + 2] == sign
        && bytes[offset + 3] == lineEnd;
  }

  private Field readField(int from, int to, int depth) {
    boolean typed = bytes[from] == '(';
    int equals = indexOf((byte) '=', from, to);
    int nameStart = typed ? from + PREFIX_BYTES : from;
    if (equals == to || equals <= nameStart || (typed && bytes[from + 2] != ')')) {
      fail("a line at byte " + from + " is not of the form (type)name=value");
      return Field.text("?", "");
    }
    String name = readName(nameStart, equals);
    char digit = typed ? (char) bytes[from + 1] : '0';
    if (typed && digit == '0') {
      fail("field " + name + ": type 0 must not have a prefix");
    }
    return new Field(name, readValue(digit, name, equals + 1, to, depth));
  }

  private Field.Value readValue(char digit, String name, int from, int to, int depth) {
    return switch (digit) {
      case '0' -> readClassicText(name, from, to, depth);
      case '1' -> new Field.Binary(readBase64(name, from, to));
      case '2' -> new Field.Struct(readMessage(from, to, depth + 1));
      case '3' -> {
        readClassicText(name, from, to, depth);
        yield readList(name, from, to);
      }
      case '4' -> new Field.Compressed(readBase64(name, from, to));
      default -> {
        fail("field " + name + ": no such type");
        yield new Field.Text("");
      }
    };
  }

  private Field.Text readClassicText(String name, int from, int to, int depth) {
    String text = readText(name, from, to).text();
    if (depth > 0 && text.chars().anyMatch(ClassicDelimiters::isReserved)) {
      fail("field " + name + ": text contains a reserved delimiter byte");
    }
    return new Field.Text(text.replace((char) ClassicDelimiters.TEXT_NEWLINE, '\n'));
  }

  private Octets readBase64(String name, int from, int to) {
    byte[] text = Octets.of(bytes, from, to).bytes();
    // Heartbeat 3 also rejects base64 without padding.
    if (text.length % 4 == 0) {
      try {
        return Octets.of(Base64.getDecoder().decode(text));
      } catch (IllegalArgumentException e) {
        fail("field " + name + ": malformed base64: " + e.getMessage());
      }
    }
    fail("field " + name + ": malformed base64");
    return Octets.of(new byte[0]);
  }
}
