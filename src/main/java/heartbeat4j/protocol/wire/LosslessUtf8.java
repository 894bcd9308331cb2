package heartbeat4j.protocol.wire;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;

/** Converts between bytes and text without loss, even if the bytes are not valid UTF-8. */
final class LosslessUtf8 {
  private static final int ESCAPE = 0xDC00;

  private LosslessUtf8() {}

  static String decode(byte[] bytes, int from, int to) {
    String text = new String(bytes, from, to - from, StandardCharsets.UTF_8);
    // U+FFFD marks invalid input, unless the input contained that character.
    if (text.indexOf('\uFFFD') < 0) {
      return text;
    }
    try {
      return StandardCharsets.UTF_8
          .newDecoder()
          .decode(ByteBuffer.wrap(bytes, from, to - from))
          .toString();
    } catch (CharacterCodingException e) {
      return decodeEscaped(bytes, from, to);
    }
  }

  private static String decodeEscaped(byte[] bytes, int from, int to) {
    StringBuilder text = new StringBuilder(to - from);
    for (int i = from; i < to; i++) {
      text.append((char) (bytes[i] < 0 ? ESCAPE | (bytes[i] & 0xff) : bytes[i]));
    }
    return text.toString();
  }

  /** The text must have passed {@link #isEncodable}. */
  static byte[] encode(String text) {
    byte[] ascii = new byte[text.length()];
    for (int i = 0; i < ascii.length; i++) {
      char c = text.charAt(i);
      if (c >= 0x80) {
        return encodeNonAscii(text);
      }
      ascii[i] = (byte) c;
    }
    return ascii;
  }

  private static byte[] encodeNonAscii(String text) {
    if (!containsEscape(text)) {
      return text.getBytes(StandardCharsets.UTF_8);
    }
    ByteBuilder bytes = new ByteBuilder(text.length());
    text.codePoints()
        .forEach(c -> {
          if (isEscape(c)) {
            bytes.add((byte) c);
          } else {
            bytes.add(Character.toString(c).getBytes(StandardCharsets.UTF_8));
          }
        });
    return bytes.toByteArray();
  }

  private static boolean containsEscape(String text) {
    for (int i = 0; i < text.length(); i++) {
      // Only a low surrogate without a preceding high surrogate is an escape.
      if (isEscape(text.charAt(i)) && (i == 0 || !Character.isHighSurrogate(text.charAt(i - 1)))) {
        return true;
      }
    }
    return false;
  }

  /** False if the text has an unpaired surrogate that is not an escaped byte. */
  static boolean isEncodable(String text) {
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (!Character.isSurrogate(c)) {
        continue;
      }
      if (Character.isHighSurrogate(c)
          && i + 1 < text.length()
          && Character.isLowSurrogate(text.charAt(i + 1))) {
        i++;
      } else if (!isEscape(c)) {
        return false;
      }
    }
    return true;
  }

  private static boolean isEscape(int c) {
    return c >= (ESCAPE | 0x80) && c <= (ESCAPE | 0xff);
  }
}
