package heartbeat4j.protocol.model;

import java.util.regex.Pattern;

/**
 * Recognises the passwords that their context labels, such as in the options of a mount or in a
 * URL. The arguments of a resource are part of its name, so they reach the log and the status.
 */
public final class Passwords {
  /** JSON may spell the sign as an escape. */
  private static final String EQUALS = "(?:=|\\\\u003d)";

  /** It ends with its argument of the resource, or with its string of a JSON text. */
  private static final String VALUE = "(?:\\\\.|\"(?=\\w)|(?!::)[^\\s\"\\\\])++";

  /** The first group is the label. A value that begins with "$" names a variable. */
  private static final Pattern LABELLED =
      Pattern.compile(
          ("(?i)((?:passw(?:or)?d2?|passphrase|(?<![a-z])(?:pass|pwd)|secret|token) *+%1$s *+"
                  + "|user(?:name)?%1$s[\\w./@-]++%%)(?!\\$)%2$s")
              .formatted(EQUALS, VALUE));

  private static final Pattern URL_LOGIN = Pattern.compile("(://[^\\s/:@\"]*+:)[^\\s/@\"]++(?=@)");

  private Passwords() {}

  public static boolean occurIn(String text) {
    return (text.indexOf('@') >= 0 && URL_LOGIN.matcher(text).find())
        || ((text.indexOf('=') >= 0 || text.contains("\\u003d")) && LABELLED.matcher(text).find());
  }

  /** The text, which may be JSON, with asterisks in place of each password. */
  public static String mask(String text) {
    return occurIn(text)
        ? LABELLED.matcher(URL_LOGIN.matcher(text).replaceAll("$1***")).replaceAll("$1***")
        : text;
  }
}
