package heartbeat4j.tools.migrate.syntax;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Splits lines as keepalived does. It has two rules: ordinary lines know only double quotation
 * marks, whereas commands also have single ones and backslash escapes.
 */
public final class Lexer {
  private static final Pattern WORD = Pattern.compile("\\G\\s*+(\"([^\"]*+)\"|[^\\s\"]++)");
  private static final Pattern ESCAPE =
      Pattern.compile("(?s)\\\\(?:x(\\p{XDigit}++)|c(.)|([0-7]{1,3})|(.))");
  private static final String ESCAPE_LETTERS = "abEfnrtv";
  private static final String ESCAPED = "\u0007\b\u001b\f\n\r\t\u000b";

  private Lexer() {}

  /**
   * Removes the comment and the white space around the text. A backslash at the end of the comment
   * stays, because it still continues a definition.
   */
  static SourceLine withoutComment(SourceLine line) {
    StringBuilder text = new StringBuilder(line.text());
    boolean quoted = false;
    boolean continued = false;
    int comment = Integer.MAX_VALUE;
    for (int i = 0; i < text.length(); i++) {
      char c = text.charAt(i);
      if (c == '"' && i < comment) {
        quoted = !quoted;
      } else if (c == '\\' && i + 1 == text.length()) {
        continued = true;
      } else if (c == '\\' && !quoted && isCommentMark(text.charAt(i + 1))) {
        text.deleteCharAt(i);
      } else if (c == '\\') {
        i++;
      } else if (!quoted && isCommentMark(c)) {
        comment = Math.min(comment, i);
      }
    }
    String code = text.substring(0, Math.min(comment, text.length() - (continued ? 1 : 0)));
    return new SourceLine(
            line.file(),
            line.number(),
            line.column(),
            code.stripTrailing() + (continued ? "\\" : ""),
            line.changed())
        .suffixFrom(0);
  }

  private static boolean isCommentMark(char c) {
    return c == '#' || c == '!';
  }

  static long countWords(String text) {
    return WORD.matcher(text).results().count();
  }

  /** Returns the words of a line, up to a quotation mark that is not closed. */
  static List<Word> words(SourceLine line, Remarks remarks) {
    List<Word> words = new ArrayList<>();
    Matcher word = WORD.matcher(line.text());
    int end = 0;
    while (word.find()) {
      String text = word.group(2) == null ? word.group(1) : word.group(2);
      words.add(new Word(text, line.positionAt(word.start(1))));
      end = word.end();
    }
    if (end < line.text().length() && splitCommand(line.text()).isEmpty()) {
      remarks.reportTolerated(
          line.place(),
          "a quotation mark is not closed, so the rest of the line is ignored, as in"
              + " keepalived");
    }
    return words;
  }

  /** Splits a command; empty if a quotation mark is not closed or a backslash ends the text. */
  public static Optional<List<String>> splitCommand(String text) {
    List<String> words = new ArrayList<>();
    StringBuilder word = new StringBuilder();
    Matcher escape = ESCAPE.matcher(text);
    boolean inWord = false;
    char quote = 0;
    for (int i = 0; i <= text.length(); i++) {
      char c = i < text.length() ? text.charAt(i) : ' ';
      if (quote == 0 && Character.isWhitespace(c)) {
        if (inWord) {
          // A C string ends at its first zero byte.
          words.add(word.toString().split("\0", -1)[0]);
        }
        word.setLength(0);
        inWord = false;
        continue;
      }
      inWord = true;
      if (c == '\\') {
        if (!escape.region(i, text.length()).lookingAt()) {
          return Optional.empty();
        }
        word.append(unescape(escape));
        i = escape.end() - 1;
      } else if (quote == 0 ? c == '"' || c == '\'' : c == quote) {
        quote = quote == 0 ? c : 0;
      } else {
        word.append(c);
      }
    }
    return quote == 0 ? Optional.of(words) : Optional.empty();
  }

  private static char unescape(Matcher escape) {
    String hex = escape.group(1);
    if (hex != null) {
      return (char) Integer.parseInt(hex.substring(Math.max(0, hex.length() - 2)), 16);
    } else if (escape.group(2) != null) {
      return (char) (escape.group(2).charAt(0) & 0x1f);
    } else if (escape.group(3) != null) {
      return (char) (Integer.parseInt(escape.group(3), 8) & 0xff);
    }
    int known = ESCAPE_LETTERS.indexOf(escape.group(4));
    return known < 0 ? escape.group(4).charAt(0) : ESCAPED.charAt(known);
  }
}
