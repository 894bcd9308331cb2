package heartbeat4j.protocol.wire;

import java.util.ArrayList;
import java.util.List;

/**
 * The base of the parsers for both formats. It limits the number of fields in a packet and records
 * the first error, which ends parsing.
 */
abstract sealed class FieldReader permits NetstringReader, ClassicReader {
  final byte[] bytes;
  private int fieldsRemaining = Limits.FIELDS_MAX;
  private String problem = "";

  FieldReader(byte[] bytes) {
    this.bytes = bytes;
  }

  Decoded<Packet> read(Encoding encoding) {
    List<Field> fields = readMessage(0, bytes.length, 0);
    return problem.isEmpty()
        ? new Decoded.Accepted<>(new Packet(encoding, fields))
        : new Decoded.Rejected<>(problem);
  }

  /** Parses the fields between two offsets; the result is meaningless after an error. */
  abstract List<Field> readMessage(int from, int to, int depth);

  final boolean hasFailed() {
    return !problem.isEmpty();
  }

  /** Records the first error and returns an empty result for the caller to return. */
  final List<Field> fail(String reason) {
    if (problem.isEmpty()) {
      problem = reason;
    }
    return List.of();
  }

  /** Counts a field; records an error and returns false if the packet has too many. */
  final boolean countFieldAgainstLimit() {
    if (--fieldsRemaining < 0) {
      fail("more than " + Limits.FIELDS_MAX + " fields");
    }
    return fieldsRemaining >= 0;
  }

  final Field.Text readText(String name, int from, int to) {
    String text = LosslessUtf8.decode(bytes, from, to);
    if (text.indexOf(0) >= 0) {
      fail("field " + name + ": text contains a NUL byte");
    }
    return new Field.Text(text);
  }

  final Field.Value readList(String name, int from, int to) {
    List<String> texts = new ArrayList<>();
    Netstrings items = new Netstrings(bytes, from, to);
    while (!hasFailed() && !items.isExhausted() && countFieldAgainstLimit()) {
      if (!items.tryAdvance() || items.contentStart() == items.contentEnd()) {
        fail("field " + name + ": malformed list");
      } else {
        texts.add(readText(name, items.contentStart(), items.contentEnd()).text());
      }
    }
    if (texts.isEmpty()) {
      fail("field " + name + ": empty list");
    }
    return new Field.TextList(texts);
  }

  /** The offset of the byte, or the end of the range if it is absent. */
  final int indexOf(byte wanted, int from, int to) {
    int at = from;
    while (at < to && bytes[at] != wanted) {
      at++;
    }
    return at;
  }

  /** Reads the name in front of the equals sign. */
  final String readName(int from, int to) {
    String name = LosslessUtf8.decode(bytes, from, to);
    if (!isValidFieldName(name)) {
      fail("malformed field name");
    }
    return name;
  }

  static boolean isValidFieldName(String name) {
    return !name.isEmpty()
        && name.charAt(0) != '('
        && name.indexOf('=') < 0
        && name.indexOf('\n') < 0
        && name.indexOf(0) < 0;
  }
}
