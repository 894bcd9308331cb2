package heartbeat4j.tools.migrate.syntax;

import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.config.model.ConfigText;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses the values of statements as keepalived does. It stops if a value is missing, which is an
 * error here too. It only logs an invalid value, which gets a remark here.
 */
public final class StatementValues {
  private static final Pattern LEADING_NUMBER = Pattern.compile("\\s*([+-]?\\d+)");

  /** keepalived counts time in microseconds. */
  private static final int DECIMAL_PLACES = 6;

  private static final String IGNORED = "ignored";

  private final Problems problems;
  private final Remarks remarks;

  public StatementValues(Problems problems, Remarks remarks) {
    this.problems = problems;
    this.remarks = remarks;
  }

  /** Returns the first value, or reports that it is missing. */
  public Optional<Word> requireFirst(Statement line, String expected) {
    Optional<Word> word = line.value(0);
    if (word.isEmpty()) {
      refuse(line, expected, "nothing");
    }
    return word;
  }

  /** Reports an error with which keepalived does not start. */
  public void refuse(Statement line, String expected, String found) {
    problems
        .at(line.place())
        .error(
            "expected %s after %s, found %s", expected, ConfigText.quoted(line.keyword()), found);
  }

  /** Returns the first value of a line that keepalived ignores if it has none. */
  public Optional<String> firstOrIgnore(Statement line) {
    if (line.valueCount() == 0) {
      remarks.reportIgnored(line, "the value is missing");
    }
    return line.value(0).map(Word::text);
  }

  /** Parses the first value. As for most numbers, text after the digits is ignored. */
  public Optional<Integer> parseNumber(Statement line, int min, int max) {
    return requireFirst(line, "a number")
        .flatMap(word -> parseNumber(line, word.text(), min, max, IGNORED));
  }

  /**
   * Parses a number within a line, and ignores any text after its digits.
   *
   * @param otherwise what keepalived does if the number is out of range
   */
  public Optional<Integer> parseNumber(
      Statement line, String text, int min, int max, String otherwise) {
    long number = leadingNumber(text);
    if (number < min || number > max) {
      reportInvalidNumber(line, min, max, otherwise);
      return Optional.empty();
    }
    if (!LEADING_NUMBER.matcher(text).matches()) {
      reportMisread(line, text, Long.toString(number));
    }
    return Optional.of((int) number);
  }

  /** Parses the first value of a keyword that accepts no text after the digits. */
  public Optional<Integer> parseExactNumber(Statement line, int min, int max) {
    return parseExactNumber(line, min, max, IGNORED);
  }

  public Optional<Integer> parseExactNumber(Statement line, int min, int max, String otherwise) {
    Optional<String> text = requireFirst(line, "a number").map(Word::text);
    if (text.isPresent() && !LEADING_NUMBER.matcher(text.get()).matches()) {
      reportInvalidNumber(line, min, max, otherwise);
      return Optional.empty();
    }
    return text.flatMap(it -> parseNumber(line, it, min, max, otherwise));
  }

  /** Returns what strtol(3) does: the number at the start of the text, or 0. */
  public static long leadingNumber(String text) {
    Matcher number = LEADING_NUMBER.matcher(text);
    return number.lookingAt() ? (long) Double.parseDouble(number.group(1)) : 0;
  }

  private void reportInvalidNumber(Statement line, int min, int max, String otherwise) {
    String range =
        max == Integer.MAX_VALUE ? "of at least " + min : "from %d to %d".formatted(min, max);
    remarks.reportTolerated(
        line, "%s: not a number %s; %s, as in keepalived", line.printable(), range, otherwise);
  }

  private void reportMisread(Statement line, String text, String meaning) {
    remarks.reportTolerated(
        line.place(),
        "%s: %s is read as %s, as in keepalived",
        line.printable(),
        ConfigText.quoted(text),
        meaning);
  }

  /** Parses seconds, possibly with a fraction, and returns milliseconds. */
  public Optional<Long> parseSecondsAsMillis(Statement line, long microsMin, long microsMax) {
    Optional<String> text = requireFirst(line, "a time in seconds").map(Word::text);
    if (text.isEmpty()) {
      return Optional.empty();
    }
    long micros = parseMicros(text.get());
    if (text.get().startsWith("-") || micros < microsMin || micros > microsMax) {
      remarks.reportIgnored(
          line,
          "it is not a number of seconds from %s to %s"
              .formatted(formatMicros(microsMin), formatMicros(microsMax)));
      return Optional.empty();
    }
    if (!text.get().matches("\\d+\\.?\\d*|\\.\\d+")) {
      reportMisread(line, text.get(), formatMicros(micros) + " seconds");
    }
    return Optional.of((micros + 500) / 1000);
  }

  /** keepalived moves the decimal point in the text, so "5s" means five microseconds. */
  private static long parseMicros(String text) {
    String[] parts = text.split("\\.", 2);
    String fraction = (parts.length > 1 ? parts[1] : "") + "0".repeat(DECIMAL_PLACES);
    return leadingNumber(parts[0] + fraction.substring(0, DECIMAL_PLACES));
  }

  private static String formatMicros(long micros) {
    return String.format(Locale.ROOT, "%.6f", micros / 1e6).replaceFirst("\\.?0*$", "");
  }

  /** Parses an address, and ignores a prefix length or range after it. */
  public Optional<IpAddress> parseAddress(Statement line, Word word) {
    Optional<IpAddress> address = IpAddress.parse(ConfigText.beforeAnyOf("/-", word.text()));
    if (address.isEmpty()) {
      remarks.reportIgnored(line, ConfigText.quoted(word.text()) + " is not an IP address");
    }
    return address;
  }

  /** Parses a port, without which keepalived ignores the line and its block. */
  public Optional<String> parsePort(Statement line, String text) {
    return parseNumber(line, text, text.matches("0*") ? 0 : 1, 65_535, IGNORED)
        .map(String::valueOf);
  }

  /** Parses a boolean; a keyword without a value means true. */
  public Optional<Boolean> parseFlag(Statement line) {
    String text = line.value(0).map(Word::text).orElse("on");
    if (text.matches("on|true|yes|off|false|no")) {
      return Optional.of(text.matches("on|true|yes"));
    }
    remarks.reportIgnored(line, "the value is not on, off, true, false, yes or no");
    return Optional.empty();
  }
}
