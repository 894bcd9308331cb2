package heartbeat4j.config.hacf;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;
import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.explain.HealthExplanation;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Hazard;
import heartbeat4j.config.syntax.ValueParser;
import heartbeat4j.protocol.model.Durations;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The {@code KEY=VALUE} options of a directive, and its remaining arguments. Errors are reported as
 * they are found; {@link #isValid()} returns whether there were none.
 */
final class DirectiveOptions {
  private static final String SEPARATORS = " \t\n\r\f,";
  private static final Pattern KEY = Pattern.compile("([A-Za-z_]+)=");
  private static final Pattern QUOTED_COMMAND =
      Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|'[^']*+'");
  private static final Pattern SEPARATED_UNIT =
      Pattern.compile("(" + ValueParser.UNITS + ")(\\s.*)?");

  /** {@code group=} is accepted as a synonym, because the two are easily confused. */
  private static final String GROUPS = "groups";

  /** Every directive that can be limited to groups can also be limited to nodes. */
  static final String NODES = "nodes";

  private static final String WITHOUT_SPACES = "write %s without spaces";
  private static final List<String> DURATION_KEYS =
      List.of("interval", "timeout", "grace", "start", "stop");

  /** Their values can hold passwords, so no message quotes them: messages reach the log. */
  private static final List<String> PRIVATE_KEYS =
      List.of(ApplicationCheckParser.URL, ApplicationCheckParser.COMMAND);

  private final Place place;
  private final String subject;
  private final List<String> keys;
  private final Map<String, String> values = new LinkedHashMap<>();
  private final List<String> operands = new ArrayList<>();
  private String rest;
  private boolean failed;

  /** Whether the line ends with a command; set before the options are parsed. */
  private boolean beforeCommand;

  private DirectiveOptions(Place place, String subject, String text, List<String> keys) {
    this.place = place;
    this.subject = subject;
    this.rest = text;
    this.keys =
        keys.contains(GROUPS) ? Stream.concat(keys.stream(), Stream.of(NODES)).toList() : keys;
  }

  /**
   * Parses options and names in any order.
   *
   * @param subject the prefix of messages: the directive, and its name argument if it has one
   */
  static DirectiveOptions parse(Place place, String subject, String text, List<String> keys) {
    DirectiveOptions options = new DirectiveOptions(place, subject, text, keys);
    while (options.consumeOptions()) {
      options.operands.add(options.consumeValue(false));
    }
    return options;
  }

  /** Parses the options that precede a command; {@link #remainingText()} is the command. */
  static DirectiveOptions parseBeforeCommand(
      Place place, String subject, String text, List<String> keys) {
    DirectiveOptions options = new DirectiveOptions(place, subject, text, keys);
    options.beforeCommand = true;
    options.consumeOptions();
    return options;
  }

  /** Consumes options up to the next other argument; returns false if there is none. */
  private boolean consumeOptions() {
    rest = ConfigText.withoutLeading(SEPARATORS, rest);
    Matcher key = KEY.matcher(rest);
    while (key.lookingAt()) {
      rest = rest.substring(key.end());
      String name = key.group(1);
      addOption(
          name,
          name.equals(ApplicationCheckParser.COMMAND) && keys.contains(name)
              ? consumeCommand()
              : consumeValue(isListOption(name) || name.equals(NODES)));
      rest = ConfigText.withoutLeading(SEPARATORS, rest);
      key = KEY.matcher(rest);
    }
    rejectKeepalivedSyntax();
    return !rest.isEmpty();
  }

  private static boolean isListOption(String key) {
    return key.equals("group") || key.equals(GROUPS);
  }

  /** Consumes a command with its quotation marks; further words must be options. */
  private String consumeCommand() {
    Matcher quoted = QUOTED_COMMAND.matcher(rest);
    String command = quoted.lookingAt() ? quoted.group() : ConfigText.firstWord(rest);
    rest = rest.substring(command.length());
    String next = ConfigText.firstWord(ConfigText.withoutLeading(SEPARATORS, rest));
    if (!command.isEmpty() && !next.isEmpty() && !isOption(next)) {
      error(
          "put the whole command in quotation marks, as in command=\"pg_isready -q\";"
              + " in ha.cf, # starts a comment even inside them");
      rest = "";
    }
    return command;
  }

  /** Consumes one value. A list continues after a comma, even with spaces around it. */
  private String consumeValue(boolean list) {
    char first = rest.isEmpty() ? ' ' : rest.charAt(0);
    int end = first == '"' || first == '\'' ? rest.indexOf(first, 1) : -1;
    if (end > 0) {
      String quoted = rest.substring(1, end);
      rest = rest.substring(end + 1);
      return quoted;
    }
    String value = ConfigText.firstWord(rest);
    rest = rest.substring(value.length());
    String remainder = ConfigText.withoutLeading(SEPARATORS, rest);
    boolean comma =
        value.endsWith(",") || ConfigText.withoutLeadingWhitespace(rest).startsWith(",");
    if (list && comma && !remainder.isEmpty() && !KEY.matcher(remainder).lookingAt()) {
      rest = remainder;
      return value + "," + consumeValue(true);
    }
    return ConfigText.withoutTrailing(",", value);
  }

  private void addOption(String writtenKey, String value) {
    String key = isListOption(writtenKey) && keys.contains(GROUPS) ? GROUPS : writtenKey;
    if (!keys.contains(key)) {
      error("unknown option %s%s", ConfigText.quoted(writtenKey + "="), suggestOption(writtenKey));
    } else if (value.isEmpty() && PRIVATE_KEYS.contains(key)) {
      error("%s= has no value; write it directly after the equals sign", key);
      rest = "";
    } else if (value.isEmpty()) {
      String next = ConfigText.firstWord(ConfigText.withoutLeadingWhitespace(rest));
      rest = ConfigText.withoutLeadingWhitespace(rest).substring(next.length());
      error(WITHOUT_SPACES, ConfigText.quoted(writtenKey + "=" + (next.isEmpty() ? "..." : next)));
    } else if (values.put(key, value) != null) {
      error("%s= occurs twice", writtenKey);
    } else if (DURATION_KEYS.contains(key) && value.matches("[0-9.]+")) {
      Matcher unit = SEPARATED_UNIT.matcher(rest.strip());
      if (unit.matches()) {
        String shown = unit.group(1).equals("ms") ? "ms" : unit.group(1).substring(0, 1);
        error(WITHOUT_SPACES, ConfigText.quoted(key + "=" + value + shown));
        rest = rest.substring(rest.indexOf(unit.group(1)) + unit.group(1).length());
      }
    }
  }

  /** The advice for an unknown option. It omits the value, which may be a password. */
  private String suggestOption(String writtenKey) {
    String key = ConfigText.lowerCase(writtenKey);
    boolean hasCommandOption = keys.contains(ApplicationCheckParser.COMMAND);
    boolean namesCommand = key.equals("script") || key.equals(ApplicationCheckParser.COMMAND);
    boolean variable = writtenKey.equals(key.toUpperCase(Locale.ROOT)) && !keys.contains(key);
    if (namesCommand && hasCommandOption) {
      return ", did you mean \"command=\"?";
    } else if (namesCommand && beforeCommand) {
      return "; put the command at the end of the line, without an option name";
    } else if (variable && (hasCommandOption || beforeCommand)) {
      return "; set an environment variable with %s\"env %s=... COMMAND\""
          .formatted(hasCommandOption ? "command=" : "", writtenKey);
    }
    return ConfigText.closestMatch(key, keys)
        .map(suggestion -> ", did you mean \"" + suggestion + "=\"?")
        .orElse("; valid options are " + String.join("=, ", keys) + "=");
  }

  /** Rejects keepalived's syntax {@code interval 5}, and {@code interval = 5}. */
  private void rejectKeepalivedSyntax() {
    if (rest.startsWith("{")) {
      error("ha.cf has no blocks; put all options on this line");
      rest = "";
    }
    List<String> next = ConfigText.splitWords(rest);
    String key = next.isEmpty() ? "" : next.getFirst();
    boolean equals = next.size() > 1 && next.get(1).startsWith("=");
    // "timeout 5 COMMAND" is valid: it runs the command under the program timeout(1).
    boolean program = key.equals("timeout") && !equals;
    if (key.equals("required") && keys.contains(key) && !equals) {
      error("write \"required=yes\"");
      rest = "";
    } else if (keys.contains(key) && next.size() > 1 && !program) {
      String value = next.get(1).replace("=", "");
      String shown = value.isEmpty() && next.size() > 2 ? next.get(2) : value;
      error(
          WITHOUT_SPACES,
          ConfigText.quoted(key + "=" + (PRIVATE_KEYS.contains(key) ? "..." : shown)));
      rest = "";
    }
  }

  /** Removes enclosing quotation marks. */
  static String unquote(String argument) {
    return argument.length() > 2 && argument.matches("([\"']).*\\1")
        ? argument.substring(1, argument.length() - 1)
        : argument;
  }

  /** The arguments that are not options. */
  List<String> operands() {
    return List.copyOf(operands);
  }

  /** The command that follows the options. */
  String remainingText() {
    return rest;
  }

  boolean isValid() {
    return !failed;
  }

  Duration parseDuration(String key, Duration fallback, Duration min, Duration max) {
    String text = values.get(key);
    if (text == null) {
      return fallback;
    }
    Optional<Duration> time = ValueParser.parseDuration(ConfigText.lowerCase(text));
    if (time.isEmpty()) {
      error("%s=%s is not a time; write 500ms, 5s or 2m", key, ConfigText.printable(text));
    } else if (time.get().compareTo(min) < 0 || time.get().compareTo(max) > 0) {
      error(
          "%s=%s is out of range (%s to %s)",
          key,
          ConfigText.printable(text),
          ValueParser.formatDuration(min),
          ValueParser.formatDuration(max));
    } else {
      return time.get();
    }
    return fallback;
  }

  /** Empty if the line does not set the option. */
  Optional<Duration> parseDuration(String key, Duration min, Duration max) {
    return Optional.of(key).filter(values::containsKey).map(_ -> parseDuration(key, min, min, max));
  }

  /** A hang then takes longer to detect than a failure, which is intended for a slow disk. */
  void noteIfTimeoutIsLong(Duration interval, Duration timeout, int fall) {
    Duration detectionTime = Durations.multiply(interval, fall);
    if (values.containsKey("timeout") && timeout.compareTo(detectionTime) > 0) {
      note(
          "timeout %s is longer than interval x fall (%s): a hung check is detected"
              + " later than a failed one",
          ValueParser.formatDuration(timeout), ValueParser.formatDuration(detectionTime));
    }
  }

  int parseNumber(String key, int fallback, int min, int max) {
    String text = values.get(key);
    if (text == null) {
      return fallback;
    }
    int number = text.matches("[+-]?[0-9]{1,6}") ? Integer.parseInt(text) : Integer.MIN_VALUE;
    if (number < min || number > max) {
      error("%s=%s: write a number from %d to %d", key, ConfigText.printable(text), min, max);
      return fallback;
    }
    return number;
  }

  /** False if the line does not set the option. */
  boolean parseFlag(String key) {
    String text = values.getOrDefault(key, "no");
    Optional<Boolean> flag = ValueParser.parseBoolean(text);
    if (flag.isEmpty()) {
      error("%s=%s: write yes or no", key, ConfigText.printable(text));
    }
    return flag.orElse(false);
  }

  /** The penalty of a failed check; empty (weight 0, as in keepalived) means unhealthy. */
  OptionalInt parseWeight(int max) {
    int weight = parseNumber("weight", 0, -max, max);
    if (weight > 0) {
      place.note(
          "%s: weight=%d is treated as weight=%d: this node loses %s while the check fails",
          subject, weight, -weight, HealthExplanation.formatPoints(weight));
    }
    return weight == 0 ? OptionalInt.empty() : OptionalInt.of(Math.abs(weight));
  }

  boolean has(String key) {
    return values.containsKey(key);
  }

  /** Whether the line sets no option. */
  boolean isEmpty() {
    return values.isEmpty();
  }

  String valueOrDefault(String key, String fallback) {
    return values.getOrDefault(key, fallback);
  }

  /** In lower case; empty if the line applies to all nodes. */
  List<String> nodes() {
    return nodeNames(NODES);
  }

  /** The option's comma-separated node names, in lower case. */
  List<String> nodeNames(String key) {
    return ConfigText.splitValues(ConfigText.lowerCase(values.getOrDefault(key, "")));
  }

  List<String> groups() {
    return ConfigText.splitValues(values.getOrDefault(GROUPS, ""));
  }

  /** Whether the argument has the form of one of this directive's options. */
  boolean isOption(String argument) {
    Matcher key = KEY.matcher(argument);
    return key.lookingAt() && keys.contains(isListOption(key.group(1)) ? GROUPS : key.group(1));
  }

  @FormatMethod
  void note(@FormatString String format, Object... arguments) {
    place.note("%s: %s", subject, String.format(format, arguments));
  }

  @FormatMethod
  void warn(@FormatString String format, Object... arguments) {
    place.warn("%s: %s", subject, String.format(format, arguments));
  }

  /** A starting daemon accepts the line with a warning, but a reload does not. */
  Hazard reportHazard(String text) {
    return Hazard.report(place, subject + ": " + text, _ -> false);
  }

  @FormatMethod
  void error(@FormatString String format, Object... arguments) {
    place.error("%s: %s", subject, String.format(format, arguments));
    failed = true;
  }
}
