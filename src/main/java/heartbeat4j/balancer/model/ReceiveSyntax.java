package heartbeat4j.balancer.model;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Translates a Perl regular expression into one that Java reads in the same way. */
final class ReceiveSyntax {
  /** Matches exactly one character. */
  private static final String ATOM =
      "(?:[^\\\\()\\[\\]|*+?{}^$]|\\\\[sSdDwWhntrf\\p{Punct}]|\\\\x\\p{XDigit}{2}"
          + "|\\[\\^?+(?:[^\\\\\\[\\]]|\\\\[^Qc])++])";

  /**
   * Matches the constructs that may need translation, and also escapes and quantifiers, so that
   * their characters are not mistaken for such constructs.
   */
  private static final Pattern TOKEN =
      Pattern.compile(
          "(?s)\\\\Q.*?(?:\\\\E|\\z)|\\\\[pPxN]\\{[^}]*}|\\\\.|\\{\\d+(?:,\\d*)?}"
              + "|\\[:(?<negated>\\^?)(?<posix>alnum|alpha|ascii|blank|cntrl|digit"
              + "|graph|lower|print|punct|space|upper|word|xdigit):]"
              + "|\\(\\?P<|[\\[\\]{(&]");

  /** A repeated choice of single characters, as {@code (.|\n)*}. */
  private static final Pattern CHOICE =
      Pattern.compile(
          "(?<open>\\((?:\\?:)?)(?<atoms>%s(?:\\|%s)++)\\)(?=[*+]|\\{\\d)".formatted(ATOM, ATOM));

  private static final Pattern BACK_REFERENCE = Pattern.compile("\\\\[1-9k]");

  /** Matches the flag x, with which a space in the expression does not match a character. */
  private static final Pattern FREE_SPACING = Pattern.compile("\\(\\?[a-zA-Z]*x");

  private final String source;
  private final boolean perl;
  private final StringBuilder java = new StringBuilder();

  /** Where the members of the open character class begin; negative outside a class. */
  private int classStart = -1;

  private ReceiveSyntax(String source, boolean perl) {
    this.source = source;
    this.perl = perl;
  }

  /**
   * Translates an expression.
   *
   * @param perl classes do not nest, and the result is for {@link Pattern#UNIX_LINES}
   */
  static String translate(String source, boolean perl) {
    return new ReceiveSyntax(source, perl).translate();
  }

  private String translate() {
    Matcher token = TOKEN.matcher(source);
    int at = 0;
    while (token.find(at)) {
      java.append(source, at, token.start());
      Matcher choice = CHOICE.matcher(source).region(token.start(), source.length());
      if (classStart < 0 && choice.lookingAt() && !FREE_SPACING.matcher(source).find()) {
        java.append(toIterativeForm(choice));
        at = choice.end();
      } else {
        java.append(classStart < 0 ? translateOutsideClass(token) : translateInsideClass(token));
        at = token.end();
      }
    }
    return java.append(source, at, source.length()).toString();
  }

  /** Java recurses for each repetition of a choice, but loops over a group of fixed length. */
  private String toIterativeForm(Matcher choice) {
    String atoms = choice.group("atoms");
    boolean any = List.of(".|\\n", "\\n|.", ".|\\s", "\\s|.", "\\s|\\S", "\\S|\\s").contains(atoms);
    if (perl && any && !BACK_REFERENCE.matcher(source).find()) {
      return "[\\s\\S]";
    }
    return choice.group("open") + "(?=" + atoms + ")[\\s\\S])";
  }

  private String translateOutsideClass(Matcher token) {
    String text = token.group();
    if (text.equals("[")) {
      classStart = token.end() + (source.startsWith("^", token.end()) ? 1 : 0);
    }
    return switch (text) {
      case "{" -> "\\{";
      case "(?P<" -> "(?<";
      case "\\K" -> "";
      default -> text.startsWith("\\Q") && !text.endsWith("\\E") ? text + "\\E" : text;
    };
  }

  private String translateInsideClass(Matcher token) {
    String text = token.group();
    if (token.group("posix") != null) {
      return posixClass(token.group("posix"), !token.group("negated").isEmpty());
    }
    if (text.equals("]") && token.start() > classStart) {
      classStart = -1;
    }
    return perl && (text.equals("[") || text.equals("&")) ? "\\" + text : text;
  }

  private static String posixClass(String name, boolean negated) {
    String prefix = negated ? "\\P" : "\\p";
    return switch (name) {
      case "word" -> negated ? "\\W" : "\\w";
      case "ascii" -> prefix + "{ASCII}";
      case "xdigit" -> prefix + "{XDigit}";
      default -> prefix + "{" + Character.toUpperCase(name.charAt(0)) + name.substring(1) + "}";
    };
  }
}
