package heartbeat4j.config.syntax;

import heartbeat4j.config.model.ConfigText;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses times, booleans and numbers by the rules of Heartbeat's C functions. */
public final class ValueParser {
  /** Longer times are rejected, so that sums of times cannot overflow. */
  static final long MILLIS_MAX = 3650L * 24 * 3600 * 1000;

  private static final String NUMBER = "0123456789.";

  /** The time units of heartbeat4j's own directives. */
  public static final String UNITS = "ms|s|secs?|seconds?|m|mins?|minutes?|h|hours?|d|days?";

  private static final Pattern DURATION =
      Pattern.compile("([0-9]{1,9}(?:\\.[0-9]{1,9})?)(|" + UNITS + ")");

  private ValueParser() {}

  /** Parses a time by Heartbeat's rules, in milliseconds; empty if invalid or too long. */
  public static OptionalLong parseMillis(String text) {
    String number = leadingNumber(text);
    String unit = ConfigText.lowerCase(text.substring(number.length()));
    double millisPerUnit;
    if (unit.isEmpty()) {
      millisPerUnit = 1000;
    } else if (unit.startsWith("ms")) {
      millisPerUnit = 1;
    } else if (unit.startsWith("us")) {
      millisPerUnit = 0.001;
    } else {
      return OptionalLong.empty();
    }
    if (number.isEmpty()) {
      return OptionalLong.empty();
    }
    double millis = parseDecimal(number) * millisPerUnit;
    return millis <= MILLIS_MAX
        ? OptionalLong.of((long) Math.floor(millis + 0.5))
        : OptionalLong.empty();
  }

  /** Parses a time with units: {@code 500ms}, {@code 5}, {@code 5s}, {@code 1.5m}, {@code 1h}. */
  public static Optional<Duration> parseDuration(String text) {
    Matcher matcher = DURATION.matcher(text);
    if (!matcher.matches()) {
      return Optional.empty();
    }
    String unit = matcher.group(2);
    long millis =
        switch (unit.isEmpty() ? 's' : unit.charAt(0)) {
          case 'm' -> unit.equals("ms") ? 1 : 60_000;
          case 'h' -> 3_600_000;
          case 'd' -> 86_400_000;
          default -> 1000;
        };
    return Optional.of(
        Duration.ofMillis(Math.round(Double.parseDouble(matcher.group(1)) * millis)));
  }

  /** A time in seconds, minutes, hours or days as milliseconds; any other text unchanged. */
  public static String inHeartbeatUnits(String text) {
    return parseMillis(text).isPresent()
        ? text
        : parseDuration(ConfigText.lowerCase(text)).map(it -> it.toMillis() + "ms").orElse(text);
  }

  /** Formats a time in ha.cf syntax: {@code 500ms}, {@code 90s}, {@code 2m}, {@code 24h}. */
  public static String formatDuration(Duration time) {
    long millis = time.toMillis();
    return millis % 1000 != 0
        ? millis + "ms"
        : millis % 60_000 != 0 || millis == 0
            ? millis / 1000 + "s"
            : millis % 3_600_000 != 0 ? millis / 60_000 + "m" : time.toHours() + "h";
  }

  private static String leadingNumber(String text) {
    String tail = ConfigText.withoutLeading(NUMBER, text);
    return text.substring(0, text.length() - tail.length());
  }

  /** "1.2.3" is 1.2, "5." is 5, "." is 0. */
  private static double parseDecimal(String digitsAndDots) {
    int first = digitsAndDots.indexOf('.');
    int second = first < 0 ? -1 : digitsAndDots.indexOf('.', first + 1);
    String number = second < 0 ? digitsAndDots : digitsAndDots.substring(0, second);
    return number.equals(".") ? 0 : Double.parseDouble(number);
  }

  public static Optional<Boolean> parseBoolean(String text) {
    return switch (ConfigText.lowerCase(text)) {
      case "true", "on", "yes", "y", "1" -> Optional.of(true);
      case "false", "off", "no", "n", "0" -> Optional.of(false);
      default -> Optional.empty();
    };
  }

  /** A leading decimal integer as C's {@code int}: it wraps, and trailing text is ignored. */
  public record Int(int value, String tail, boolean present) {
    public boolean isPlainNumber() {
      return present && tail.isEmpty();
    }
  }

  public static Int parseInt(String text) {
    int start = !text.isEmpty() && "+-".indexOf(text.charAt(0)) >= 0 ? 1 : 0;
    int end = start;
    long value = 0;
    while (end < text.length() && text.charAt(end) >= '0' && text.charAt(end) <= '9') {
      int digit = text.charAt(end) - '0';
      value = value > (Long.MAX_VALUE - digit) / 10 ? Long.MAX_VALUE : value * 10 + digit;
      end++;
    }
    if (end == start) {
      return new Int(0, text, false);
    }
    boolean negative = text.charAt(0) == '-';
    return new Int((int) (negative ? -value : value), text.substring(end), true);
  }
}
