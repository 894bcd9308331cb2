package heartbeat4j.config.syntax;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;

/**
 * Normalises text saved by Windows and classic Mac OS programs into plain lines. As in all
 * configuration files, characters stand for single bytes.
 */
public final class PlainText {
  private static final String BOM_UTF_8 = "\u00ef\u00bb\u00bf";
  private static final String BOM_UTF_16LE = "\u00ff\u00fe";
  private static final String BOM_UTF_16BE = "\u00fe\u00ff";

  private PlainText() {}

  /**
   * Removes a byte order mark, converts UTF-16 to UTF-8, and converts CR-only line ends to
   * newlines. Plain text is returned unchanged.
   */
  public static String normalize(String bytes) {
    String text = decode(bytes);
    return text.indexOf('\n') < 0 ? text.replace('\r', '\n') : text;
  }

  private static String decode(String bytes) {
    if (bytes.startsWith(BOM_UTF_8)) {
      return bytes.substring(BOM_UTF_8.length());
    } else if (bytes.startsWith(BOM_UTF_16LE)) {
      return decode(bytes.substring(2), StandardCharsets.UTF_16LE);
    } else if (bytes.startsWith(BOM_UTF_16BE)) {
      return decode(bytes.substring(2), StandardCharsets.UTF_16BE);
    } else if (looksLikeUtf16(bytes, 0)) {
      return decode(bytes, StandardCharsets.UTF_16LE);
    } else if (looksLikeUtf16(bytes, 1)) {
      return decode(bytes, StandardCharsets.UTF_16BE);
    }
    return bytes;
  }

  /** Detects UTF-16 without a byte order mark: every other one of the first four bytes is 0. */
  private static boolean looksLikeUtf16(String bytes, int lowByteIndex) {
    return bytes.length() >= 4
        && bytes.charAt(lowByteIndex) != 0
        && bytes.charAt(lowByteIndex + 2) != 0
        && bytes.charAt(1 - lowByteIndex) == 0
        && bytes.charAt(3 - lowByteIndex) == 0;
  }

  private static String decode(String bytes, Charset charset) {
    String text = new String(bytes.getBytes(StandardCharsets.ISO_8859_1), charset);
    return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
  }
}
