package heartbeat4j.config.syntax;

import heartbeat4j.protocol.model.Utf8Text;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Detects the characters that web pages, word processors and input methods leave in a line, and
 * that are not what they seem to be. Each result is a message with the fix.
 */
public final class Typography {
  private static final Pattern PLAIN = Pattern.compile("[ -~\\t\\f\\r]*+");

  /**
   * Separators, format and control characters, and the blanks that Unicode files under letters,
   * marks and symbols. Joiners and variation selectors are in order within other scripts and emoji.
   */
  private static final Pattern INVISIBLE =
      Pattern.compile(
          "[\\p{Z}\\p{Cf}\\p{Cc}\\u034f\\u115f\\u1160\\u2800\\u3164\\uffa0"
              + "&&[^ \\t\\f\\r\\u200c\\u200d]]"
              + "|(?<!\\P{ASCII})[\\u200c\\u200d\\p{InVariationSelectors}]");

  /** Quotation marks, dashes and full-width ASCII, unless they are part of non-ASCII text. */
  private static final Pattern LOOKALIKE =
      Pattern.compile(
          "(?<![\\p{L}&&\\P{ASCII}])"
              + "[\\p{Pi}\\p{Pf}\\p{Pd}\\u201a\\u201e\\u2212\\uff01-\\uff5e&&\\P{ASCII}]"
              + "(?![\\p{L}&&\\P{ASCII}])");

  /**
   * These bytes are no letters in ISO 8859; next to another byte above 127, they may be part of
   * one.
   */
  private static final Pattern STRAY_BYTE =
      Pattern.compile("(?<!\\P{ASCII})[\\x80-\\xa0]++(?!\\P{ASCII})");

  private Typography() {}

  /** Describes the first invisible character of a line, or else the first lookalike. */
  public static Optional<String> describeOddCharacter(String line) {
    return describeInvisibleCharacter(line).or(() -> describeLookalike(line));
  }

  /** For free text, in which typographic punctuation may be intended. */
  public static Optional<String> describeInvisibleCharacter(String line) {
    if (PLAIN.matcher(line).matches()) {
      return Optional.empty();
    }
    return Utf8Text.tryDecode(line).isPresent()
        ? find(INVISIBLE, line).map(Typography::describeInvisible)
        : describeStrayByte(line);
  }

  private static Optional<String> describeStrayByte(String line) {
    String message =
        "the line contains the byte 0x%02X, which is not UTF-8 and may be a pasted space, dash or"
            + " quotation mark; type the line again";
    return STRAY_BYTE
        .matcher(line)
        .results()
        .findFirst()
        .map(it -> message.formatted((int) it.group().charAt(0)));
  }

  private static String describeInvisible(int character) {
    if (character == 0xa0) {
      return "the line contains a non-breaking space; replace it with a plain space";
    }
    String name = Character.getName(character).toLowerCase(Locale.ROOT);
    return Character.getType(character) == Character.SPACE_SEPARATOR
        ? "the line contains U+%04X (%s); replace it with a plain space".formatted(character, name)
        : "the line contains the invisible character U+%04X (%s); remove it, or type the line again"
            .formatted(character, name);
  }

  private static Optional<String> describeLookalike(String line) {
    return find(LOOKALIKE, line)
        .map(Character::toString)
        .map(it ->
            "\"%s\" is a %s character; replace it with its ASCII form"
                .formatted(it, isFullWidth(it) ? "full-width" : "typographic"));
  }

  private static boolean isFullWidth(String character) {
    return Character.UnicodeBlock.HALFWIDTH_AND_FULLWIDTH_FORMS.equals(
        Character.UnicodeBlock.of(character.charAt(0)));
  }

  private static Optional<Integer> find(Pattern characters, String line) {
    if (PLAIN.matcher(line).matches()) {
      return Optional.empty();
    }
    Matcher found = characters.matcher(Utf8Text.decode(line));
    return found.find() ? Optional.of(found.group().codePointAt(0)) : Optional.empty();
  }
}
