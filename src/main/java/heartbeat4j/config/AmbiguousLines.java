package heartbeat4j.config;

import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.syntax.Typography;
import heartbeat4j.protocol.model.Utf8Text;
import java.util.regex.Pattern;

/**
 * Warns about the physical lines of ha.cf, haresources and authkeys that do not mean what they seem
 * to. It runs after the parsers, and independently of them, so that it misses no continued line and
 * no line of another host.
 */
final class AmbiguousLines {
  private static final Pattern OPEN_QUOTATION =
      Pattern.compile("(?s)(?:\"[^\"]*+\"|'[^']*+'|[^\"'])*+[\"'].*");

  /** Its parameters are positional, so a password can begin with "#". */
  private static final Pattern STONITH_PASSWORD =
      Pattern.compile("\\s*stonith_host\\s[^#]*+#[^\\s#]");

  /** In authkeys, "#" starts a comment only as the first or the fourth word. */
  private static final Pattern KEY_LINE = Pattern.compile("\\s*(?!#)(?:\\S++\\s*+){0,3}");

  /** In a file with mixed line ends, a comment can swallow what seems to be the next line. */
  private static final Pattern TEXT_AFTER_RETURN = Pattern.compile("\\r[ \\t]*+[^\\s#]");

  /** A non-ASCII space has its own warning. */
  private static final Pattern SPACE_AT_END = Pattern.compile("[\\s\\p{Z}]\\z");

  private AmbiguousLines() {}

  /** Checks ha.cf or haresources. */
  static void check(Problems problems, String file, String text) {
    String[] lines = text.split("\n");
    for (int i = 0; i < lines.length; i++) {
      Place place = problems.at(file, i + 1);
      String code = ConfigText.beforeAnyOf("#", lines[i]);
      Typography.describeOddCharacter(code).ifPresent(it -> place.warn("%s", it));
      if (TEXT_AFTER_RETURN.matcher(lines[i]).find(code.length())) {
        place.warn("text after a carriage return is ignored; end lines with a newline");
      }
      if (code.length() < lines[i].length() && !code.isBlank()) {
        checkCommentSign(place, lines[i], code);
      }
    }
  }

  private static void checkCommentSign(Place place, String line, String code) {
    if (place.isCommentSignReported()) {
      return;
    }
    if (!SPACE_AT_END.matcher(Utf8Text.decode(code)).find()) {
      place.warn(
          "# starts a comment even inside a word, so the rest of the line is ignored; put a space"
              + " before a comment, and use a value without # (in a URL, write %%23)");
    } else if (OPEN_QUOTATION.matcher(code).matches()) {
      place.warn(
          "# starts a comment even inside quotation marks, so the rest of the line is ignored;"
              + " use a value without #");
    } else if (STONITH_PASSWORD.matcher(line).lookingAt()) {
      place.warn(
          "the word that begins with # is a comment, not a parameter; put a space after the # of"
              + " a comment, and use a password without #");
    }
  }

  /** A key may have any visible character. */
  static void checkAuthkeys(Problems problems, String file, String text) {
    String[] lines = text.split("\n");
    for (int i = 0; i < lines.length; i++) {
      Place place = problems.at(file, i + 1);
      var code = KEY_LINE.matcher(lines[i]);
      if (!lines[i].stripLeading().startsWith("#") && code.lookingAt()) {
        Typography.describeInvisibleCharacter(code.group()).ifPresent(it -> place.warn("%s", it));
      }
    }
  }
}
