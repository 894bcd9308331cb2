package heartbeat4j.config.secrets;

import heartbeat4j.config.model.AgentAdapter;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.protocol.model.Passwords;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognises secrets by their context, so that it also finds those that no file has any more. */
enum SecretPatterns {
  /** In a configuration file, a quotation mark can be part of a value. */
  CONFIGURATION(Span.SHELL_WORD, "\\S++"),

  /** In a log or in JSON, a quotation mark ends a value unless it also began it. */
  OUTPUT(
      "\"(?![,}\\]]|; )(?:[^\"\\\\]|\\\\.)*+\"|'[^'\"]*+'|\\\\\"[^\"]*\\\\\"|"
          + "(?:[^\\s\"\\\\]|\\\\.|(?<=\\w)\"(?=\\w))++",
      "(?:[^\\s\"\\\\]|\\\\[^\"]|\"(?=[\\w=]))++");

  /** Fewer names count before a colon or a space than before "=", because sentences have them. */
  private static final String LABEL = "(?:password|passwd|passphrase|secret|token|api[_-]?key)";

  private static final List<String> LABEL_HINTS =
      List.of("pass", "secret", "token", "key", "auth", "cookie", "bearer");
  private static final Pattern ASSIGNED_NAME = Pattern.compile("(?<![\\w-])([\\w-]++) *+= *+");
  private static final Pattern HEADER =
      Pattern.compile(
          "(?i)(?:(?:authorization|cookie): *+(?:basic |bearer )?|\\bbearer "
              + "|(?-i:\\bAUTH ))"
              + "([^\"'\\\\]++)");
  private static final Pattern CIFS_LOGIN =
      Pattern.compile("user(?:name)?=[\\w./@-]++%([^\\s,\"]++)");
  private static final Pattern URL_LOGIN = Pattern.compile("://((?:[^\\s\"]|\"(?=\\w)){1,512})@");
  private static final Pattern SCRIPT_CALL =
      Pattern.compile("/(?:resource|init)\\.d/([\\w.@-]++) ([^\":]+?) (?:start|stop|status)\\b");
  private static final Pattern ARGUMENT = Pattern.compile("(?:::)*+((?:(?!::)\\S)++)");

  /** A replicated database, also with a misspelt driver or instance. */
  private static final Pattern DATABASE =
      Pattern.compile("primary::(?:postgresql(?:::[\\w./-]+)?|\\w+::\\d{1,3}/[\\w.-]+)");

  /** Resources whose arguments have a known meaning, besides those of {@link AgentAdapter}. */
  private static final Pattern KNOWN_SCRIPT =
      Pattern.compile(
          "IP(?:addr2?|v6addr|route)|SendArp|Delay|MailTo|OCF|floatip"
              + "|l?directord?|drbddisk|Conntrackd");

  private final Pattern value;
  private final Pattern labelledValue;
  private final Pattern resource;

  SecretPatterns(String value, String arguments) {
    this.value = Pattern.compile(value, Pattern.DOTALL);
    this.labelledValue =
        Pattern.compile(
            "(?is)(?:(?<!/)%s\\\\?[\"']?: *+|--[a-z-]{0,20}%s ++)(%s)"
                .formatted(LABEL, LABEL, value));
    // One colon may be missing after the script; a letter above "f" rules out an IPv6 address.
    this.resource =
        Pattern.compile(
            "(?<![\\w:.@+-])([\\w.@+-]++)(?::(?=\\w*[g-zG-Z])\\w++)?::(" + arguments + ")");
  }

  static boolean isSecretName(String name) {
    return Passwords.mayBeLabel(ConfigText.lowerCase(name).replace("ocf_reskey_", ""));
  }

  /** Values after a name such as "password", in an HTTP header, or in the login of a URL. */
  List<Span> findSecrets(Span text) {
    List<Span> found = new ArrayList<>();
    // Most log lines need none of the expressions, which are slow.
    String lower = text.text().toLowerCase(Locale.ROOT);
    if (lower.contains("=")) {
      found.addAll(findAssignedSecrets(text));
      found.addAll(text.findAll(CIFS_LOGIN));
    }
    if (LABEL_HINTS.stream().anyMatch(lower::contains)) {
      text.findAll(labelledValue).forEach(it -> found.add(it.unquoted()));
      found.addAll(text.findAll(HEADER));
    }
    if (lower.contains("://")) {
      text.findAll(URL_LOGIN)
          .forEach(it -> found.add(it.from(it.start() + it.text().indexOf(':') + 1)));
    }
    return found;
  }

  private List<Span> findAssignedSecrets(Span text) {
    List<Span> found = new ArrayList<>();
    Matcher name = text.matcher(ASSIGNED_NAME);
    while (name.find()) {
      Matcher assigned = text.from(name.end()).matcher(value);
      if (isSecretName(name.group(1)) && assigned.lookingAt()) {
        found.add(text.group(assigned, 0).unquoted());
      }
    }
    return found;
  }

  /** The arguments of unknown scripts, in {@code Script::a::b} or in a logged call. */
  List<Span> findResourceArguments(Span text) {
    List<Span> found = new ArrayList<>();
    if (text.line().contains("::")) {
      addArguments(text, resource, found);
    }
    if (this == OUTPUT && text.line().contains(".d/")) {
      addArguments(text, SCRIPT_CALL, found);
    }
    return found;
  }

  private void addArguments(Span text, Pattern call, List<Span> found) {
    String punctuation = this == OUTPUT ? ",.:;)]" : "\\";
    Matcher match = text.matcher(call);
    while (match.find()) {
      String script = match.group(1);
      if (!KNOWN_SCRIPT.matcher(script).matches()
          && AgentAdapter.named(script).isEmpty()
          && !DATABASE.matcher(ConfigText.withoutTrailing(punctuation, match.group())).matches()
          && !PublicWords.isAddress(
              ConfigText.withoutTrailing(
                  punctuation, ConfigText.beforeAnyOf("%]", match.group())))) {
        found.addAll(text.group(match, 2).withoutTrailing(punctuation).findAll(ARGUMENT));
      }
    }
  }
}
