package heartbeat4j.protocol.model;

import java.util.regex.Pattern;

/**
 * Recognises the passwords that their context labels, such as in the options of a mount or in a
 * URL. The arguments of a resource are part of its name, so they reach the log and the status.
 */
public final class Passwords {
  /** A name such as "ipmi_password" or "api-key", but not "password_script" or "token_port". */
  private static final String LABEL =
      "(?=[\\w-]*?(?:(?<!by|com)pass(?!ive|no|ed|es|thr)|secret|token|community"
          + "|(?:pwd?|psk|key)\\d?(?![\\w-])))[\\w-]++"
          + "(?<!script|command|file|path|dir|url|port|timeout|length|encryption)";

  /** These names are as often given to something else, such as the path of a file. */
  private static final String DOUBTFUL_LABEL =
      "(?!passive$|authkeys$|apiauth$|.*(?:script|file|path|port)$)"
          + "(?:.*(?:pass|key|secret|token).*|.*(?:auth|credentials?|cookie|signature)|sig|pin)";

  /** JSON may spell the sign as an escape. */
  private static final String EQUALS = "(?:=|\\\\u003d)";

  /** The command or variable from which a script takes a password. */
  private static final String SUBSTITUTION = "\"?\\$[({]";

  /** It ends with its argument of the resource, or with its string of a JSON text. */
  private static final String VALUE =
      "(?:(?<=[= ])\"(?![,:}\\]])[^\"]++\"|'[^'\"]++'|\\\\.|\"(?=\\w)|(?!::)[^\\s\"\\\\])++";

  /** The first group is the label, or the user of a CIFS login. A key in a file has a path. */
  private static final Pattern LABELLED =
      Pattern.compile(
          ("(?i)((?<![\\w-])%2$s(?!(?<=key)%1$s/[a-z]{3,4}/) *+%1$s *+"
                  + "|user(?:name)?%1$s[\\w./@\\\\-]++%%)(?!%3$s)%4$s")
              .formatted(EQUALS, LABEL, SUBSTITUTION, VALUE));

  /** A number that does not end at the "@" is the port, as in http://host:80?to=root@host. */
  private static final Pattern URL_LOGIN =
      Pattern.compile("(://[^\\s/:@\"\\[]*+:)(?!:|\\d{1,5}[,;:?#\\\\])[^\\s/\"]+(?=@)");

  private static final Pattern NAME = Pattern.compile("(?i)" + LABEL);
  private static final Pattern POSSIBLE_NAME = Pattern.compile("(?i)" + DOUBTFUL_LABEL);

  private Passwords() {}

  /** Whether an option or variable of that name holds a password. */
  public static boolean isLabel(String name) {
    return NAME.matcher(name).matches();
  }

  /** As {@link #isLabel}, for a text in which too much masking does no harm. */
  public static boolean mayBeLabel(String name) {
    return isLabel(name) || POSSIBLE_NAME.matcher(name).matches();
  }

  public static boolean occurIn(String text) {
    return (text.indexOf('@') >= 0 && URL_LOGIN.matcher(text).find())
        || ((text.indexOf('=') >= 0 || text.contains("\\u003d")) && LABELLED.matcher(text).find());
  }

  /** As {@link #occurIn}, but it skips the comment lines, which may have examples. */
  public static boolean occurInFile(String text) {
    return text.lines().filter(it -> !it.strip().startsWith("#")).anyMatch(Passwords::occurIn);
  }

  /** The text, which may be JSON, with asterisks in place of each password. */
  public static String mask(String text) {
    return occurIn(text)
        ? LABELLED.matcher(URL_LOGIN.matcher(text).replaceAll("$1***")).replaceAll("$1***")
        : text;
  }
}
