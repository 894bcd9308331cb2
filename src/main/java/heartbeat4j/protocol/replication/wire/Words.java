package heartbeat4j.protocol.replication.wire;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.Ballot;
import heartbeat4j.protocol.replication.model.LogPosition;
import java.util.HexFormat;

/**
 * Reads the words of a field's value, which are separated by single spaces. Numbers are unsigned
 * and hexadecimal. Words that remain unread are ignored, so a later release can append some.
 */
final class Words {
  private static final int ESCAPE_DIGITS = 4;

  /** Ends the decoding of a message or a file; it never leaves the package. */
  static final class MalformedException extends Exception {
    private static final long serialVersionUID = 1;

    MalformedException() {
      super(null, null, false, false);
    }
  }

  private final String[] words;
  private int next;

  Words(String value) {
    this.words = value.isEmpty() ? new String[0] : value.split(" ", -1);
  }

  boolean hasNext() {
    return next < words.length;
  }

  String text() throws MalformedException {
    return unescape(word());
  }

  NodeName node() throws MalformedException {
    String name = text();
    require(NodeName.isValid(name));
    return new NodeName(name);
  }

  long number() throws MalformedException {
    return parseNumber(word());
  }

  Ballot ballot() throws MalformedException {
    return new Ballot(number(), number());
  }

  LogPosition position() throws MalformedException {
    long timeline = number();
    long offset = number();
    require(timeline >= 0 && offset >= 0);
    return new LogPosition(timeline, offset);
  }

  private String word() throws MalformedException {
    require(hasNext());
    return words[next++];
  }

  private static long parseNumber(String digits) throws MalformedException {
    require(!digits.isEmpty() && digits.length() <= 16);
    for (int i = 0; i < digits.length(); i++) {
      require(HexFormat.isHexDigit(digits.charAt(i)));
    }
    return HexFormat.fromHexDigitsToLong(digits);
  }

  static void require(boolean condition) throws MalformedException {
    if (!condition) {
      throw new MalformedException();
    }
  }

  static String of(long number) {
    return Long.toHexString(number);
  }

  static String of(Ballot ballot) {
    return of(ballot.round()) + " " + of(ballot.proposer());
  }

  static String of(LogPosition position) {
    return of(position.timeline()) + " " + of(position.offset());
  }

  static String of(NodeName node) {
    return of(node.text());
  }

  static String of(String text) {
    return escape(text, Integer.MAX_VALUE);
  }

  /**
   * Makes one word of printable ASCII: a space becomes a plus sign, and any other special character
   * a percent sign with four hexadecimal digits. The rest of a longer text is dropped.
   */
  static String escape(String text, int lengthMax) {
    StringBuilder word = new StringBuilder();
    for (int i = 0; i < text.length(); i++) {
      int length = word.length();
      char c = text.charAt(i);
      if (c == ' ') {
        word.append('+');
      } else if (c > ' ' && c <= '~' && c != '%' && c != '+') {
        word.append(c);
      } else {
        word.append('%').append(HexFormat.of().toHexDigits(c));
      }
      if (word.length() > lengthMax) {
        return word.substring(0, length);
      }
    }
    return word.toString();
  }

  static String unescape(String word) throws MalformedException {
    StringBuilder text = new StringBuilder();
    int index = 0;
    while (index < word.length()) {
      char c = word.charAt(index++);
      if (c == '%') {
        require(index + ESCAPE_DIGITS <= word.length());
        text.append((char) parseNumber(word.substring(index, index + ESCAPE_DIGITS)));
        index += ESCAPE_DIGITS;
      } else {
        text.append(c == '+' ? ' ' : c);
      }
    }
    return text.toString();
  }
}
