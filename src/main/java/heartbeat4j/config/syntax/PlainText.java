package heartbeat4j.config.syntax;

import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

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
   * Removes a byte order mark, converts UTF-16 that has one to UTF-8, and converts CR-only line
   * ends to newlines. Plain text is returned unchanged.
   */
  public static String normalize(String bytes) {
    String text = decode(bytes);
    return text.indexOf('\n') < 0 ? text.replace('\r', '\n') : text;
  }

  /**
   * Why normalised text cannot be read, with the remedy. A zero byte ends its line, so a file in
   * UTF-16 without a byte order mark could otherwise pass for an empty one.
   */
  public static Optional<String> findRefusal(String text) {
    if (text.chars().limit(2).noneMatch(c -> c == 0)) {
      return Optional.empty();
    }
    return Optional.of(
        "the file has a zero byte at its beginning, so it is not plain text; save it as UTF-8");
  }

  private static String decode(String bytes) {
    if (bytes.startsWith(BOM_UTF_8)) {
      return bytes.substring(BOM_UTF_8.length());
    } else if (bytes.startsWith(BOM_UTF_16LE)) {
      return decode(bytes.substring(2), StandardCharsets.UTF_16LE);
    } else if (bytes.startsWith(BOM_UTF_16BE)) {
      return decode(bytes.substring(2), StandardCharsets.UTF_16BE);
    }
    return bytes;
  }

  private static String decode(String bytes, Charset charset) {
    String text = new String(bytes.getBytes(StandardCharsets.ISO_8859_1), charset);
    return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
  }
}
