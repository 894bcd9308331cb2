package heartbeat4j.config.model;

import heartbeat4j.protocol.model.Utf8Text;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/**
 * Splits and formats the text of configuration files, in which each character stands for one byte.
 */
public final class ConfigText {
  /** Heartbeat reads lines with a buffer of this size; the rest counts as a new line. */
  public static final int PIECE_BYTES_MAX = 5119;

  private static final String WHITESPACE = " \t\n\r\f";
  private static final int QUOTED_CHARS_MAX = 60;

  private ConfigText() {}

  /**
   * One line as Heartbeat reads it.
   *
   * @param line number of the physical line it belongs to, from 1
   * @param text up to and including the newline, but not beyond a NUL
   * @param overflow whether this is the remainder of a physical line that is too long
   */
  public record Piece(int line, String text, boolean overflow) {}

  public static List<Piece> splitLines(String text) {
    List<Piece> pieces = new ArrayList<>();
    int line = 1;
    boolean overflow = false;
    for (int from = 0; from < text.length(); ) {
      int newline = text.indexOf('\n', from);
      int end = newline < 0 ? text.length() : newline + 1;
      end = Math.min(end, from + PIECE_BYTES_MAX);
      pieces.add(new Piece(line, beforeAnyOf("\0", text.substring(from, end)), overflow));
      overflow = text.charAt(end - 1) != '\n';
      line += overflow ? 0 : 1;
      from = end;
    }
    return pieces;
  }

  /** The part of a text before the first of these characters. */
  public static String beforeAnyOf(String characters, String text) {
    int i = 0;
    while (i < text.length() && characters.indexOf(text.charAt(i)) < 0) {
      i++;
    }
    return text.substring(0, i);
  }

  public static String withoutLeading(String characters, String text) {
    int i = 0;
    while (i < text.length() && characters.indexOf(text.charAt(i)) >= 0) {
      i++;
    }
    return text.substring(i);
  }

  public static String withoutTrailing(String characters, String text) {
    int end = text.length();
    while (end > 0 && characters.indexOf(text.charAt(end - 1)) >= 0) {
      end--;
    }
    return text.substring(0, end);
  }

  public static String withoutLeadingWhitespace(String text) {
    return withoutLeading(WHITESPACE, text);
  }

  /** The first word of a text that does not start with white space. */
  public static String firstWord(String text) {
    return beforeAnyOf(WHITESPACE, text);
  }

  public static List<String> splitWords(String text) {
    return split(WHITESPACE, text);
  }

  /** Words that may also be separated by commas. */
  public static List<String> splitValues(String text) {
    return split(WHITESPACE + ",", text);
  }

  private static List<String> split(String separators, String text) {
    List<String> words = new ArrayList<>();
    String rest = withoutLeading(separators, text);
    while (!rest.isEmpty()) {
      String word = beforeAnyOf(separators, rest);
      words.add(word);
      rest = withoutLeading(separators, rest.substring(word.length()));
    }
    return words;
  }

  /** ASCII only, as Heartbeat does: other bytes may belong to UTF-8 and stay as they are. */
  public static String lowerCase(String text) {
    StringBuilder lower = new StringBuilder(text);
    for (int i = 0; i < lower.length(); i++) {
      lower.setCharAt(i, lowerCase(lower.charAt(i)));
    }
    return lower.toString();
  }

  private static char lowerCase(char c) {
    return c >= 'A' && c <= 'Z' ? (char) (c + 'a' - 'A') : c;
  }

  /** Quotes a token for a message: truncated, decoded, and with invisible characters escaped. */
  public static String quoted(String word) {
    String truncated =
        word.length() > QUOTED_CHARS_MAX ? word.substring(0, QUOTED_CHARS_MAX) + "..." : word;
    return '"' + printable(truncated) + '"';
  }

  public static String printable(String text) {
    StringBuilder escaped = new StringBuilder();
    Utf8Text.decode(text).codePoints().forEach(c -> appendEscaped(c, escaped));
    return escaped.toString();
  }

  private static void appendEscaped(int character, StringBuilder escaped) {
    int type = Character.getType(character);
    boolean plain =
        !Character.isISOControl(character)
            && type != Character.FORMAT
            && type != Character.SURROGATE
            && type != Character.PRIVATE_USE
            && type != Character.UNASSIGNED
            && (type != Character.SPACE_SEPARATOR || character == ' ')
            && type != Character.LINE_SEPARATOR
            && type != Character.PARAGRAPH_SEPARATOR;
    if (plain) {
      escaped.appendCodePoint(character);
    } else {
      escaped.append(String.format("\\x%02x", character));
    }
  }

  /** {@code , did you mean "X"?} for a known word that differs by one or two letters. */
  public static String didYouMean(String word, Collection<String> known) {
    return closestMatch(word, known).map(n -> ", did you mean \"" + n + "\"?").orElse("");
  }

  public static Optional<String> closestMatch(String word, Collection<String> known) {
    String lower = lowerCase(word);
    int limit = lower.length() <= 3 ? 1 : 2;
    String best = null;
    int minDistance = limit + 1;
    for (String candidate : known) {
      int distance = editDistance(lower, 0, candidate, 0, minDistance - 1);
      if (distance < minDistance) {
        minDistance = distance;
        best = candidate;
      }
    }
    return Optional.ofNullable(best);
  }

  /**
   * The edit distance, with transpositions, between the suffixes at {@code i} and {@code j}; any
   * value above the limit if it exceeds that. The limit bounds the depth of the recursion.
   *
   * @param one in lower case; the case of {@code other} is ignored
   */
  private static int editDistance(String one, int i, String other, int j, int limit) {
    while (i < one.length() && j < other.length() && isSameCharacter(one, i, other, j)) {
      i++;
      j++;
    }
    int shorter = Math.min(one.length() - i, other.length() - j);
    int surplus = Math.abs((one.length() - i) - (other.length() - j));
    if (shorter == 0) {
      return surplus;
    }
    if (limit <= 0 || surplus > limit) {
      return limit + 1;
    }
    int minDistance = editDistance(one, i + 1, other, j + 1, limit - 1);
    minDistance = Math.min(minDistance, editDistance(one, i + 1, other, j, limit - 1));
    minDistance = Math.min(minDistance, editDistance(one, i, other, j + 1, limit - 1));
    if (shorter > 1
        && isSameCharacter(one, i, other, j + 1)
        && isSameCharacter(one, i + 1, other, j)) {
      minDistance = Math.min(minDistance, editDistance(one, i + 2, other, j + 2, limit - 1));
    }
    return minDistance + 1;
  }

  private static boolean isSameCharacter(String lower, int i, String other, int j) {
    return lower.charAt(i) == lowerCase(other.charAt(j));
  }

  /** A duration in seconds or, below one second, in milliseconds. */
  public static String formatDuration(long millis) {
    return isShownInMillis(millis) ? millis + " ms" : inSeconds(millis) + " s";
  }

  public static String formatDuration(Duration time) {
    return formatDuration(time.toMillis());
  }

  /** {@code 2 to 3 s}, or {@code 500 ms to 1 s}. */
  public static String formatRange(long fromMillis, long toMillis) {
    boolean seconds = !isShownInMillis(fromMillis) && !isShownInMillis(toMillis);
    return (seconds ? inSeconds(fromMillis) : formatDuration(fromMillis))
        + " to "
        + formatDuration(toMillis);
  }

  private static boolean isShownInMillis(long millis) {
    return millis < 1000 && millis % 1000 != 0;
  }

  private static String inSeconds(long millis) {
    return millis % 1000 == 0
        ? Long.toString(millis / 1000)
        : String.format(Locale.ROOT, "%.3f", millis / 1000.0);
  }
}
