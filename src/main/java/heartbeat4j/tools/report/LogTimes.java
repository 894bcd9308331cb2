package heartbeat4j.tools.report;

import heartbeat4j.linux.HelperProcess;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalDate;
import java.time.MonthDay;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.ZonedDateTime;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Reads the time of a log line in the formats of the daemon, syslog and Heartbeat's scripts. */
final class LogTimes {
  private static final String MONTHS = "Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec";
  private static final Pattern WITHOUT_YEAR =
      Pattern.compile("(" + MONTHS + ") +(\\d\\d?) (\\d\\d):(\\d\\d):(\\d\\d)");
  private static final Pattern WITH_YEAR =
      Pattern.compile(
          "(?:\\S+\\s+)??(\\d{4})[-/](\\d\\d)[-/](\\d\\d)[T_ ](\\d\\d):(\\d\\d):(\\d\\d)"
              + "(?:\\.\\d+)?(Z|[+-]\\d\\d:?\\d\\d)?");

  private static final Duration DATE_TIMEOUT = Duration.ofSeconds(10);

  private LogTimes() {}

  /**
   * The zone in which to read times that name none. With TZ set, the daemon may use either that
   * zone or the host's. The more westerly one makes a line look newer, so none is dropped.
   */
  static ZoneId zoneOfLogs() {
    if (System.getenv("TZ") == null) {
      return ZoneId.systemDefault();
    }
    // The JVM cannot name the host's zone while TZ is set.
    Optional<String> hostOffset =
        HelperProcess.of("env", "-u", "TZ", "date", "+%z").query(DATE_TIMEOUT);
    return westernmost(ZoneId.systemDefault(), hostOffset.orElse(""), Instant.now());
  }

  /** Ignores an offset that does not have the form +0900. */
  static ZoneId westernmost(ZoneId zone, String offsetText, Instant now) {
    try {
      ZoneOffset offset = ZoneOffset.of(offsetText.strip());
      return offset.getTotalSeconds() < zone.getRules().getOffset(now).getTotalSeconds()
          ? offset
          : zone;
    } catch (DateTimeException _) {
      return zone;
    }
  }

  /**
   * Empty if the line has no time.
   *
   * @param modified when the file was last written, which supplies a missing year and zone
   */
  static Optional<Instant> parse(String line, ZonedDateTime modified) {
    try {
      Matcher match = WITHOUT_YEAR.matcher(line);
      if (match.lookingAt()) {
        int month = MONTHS.indexOf(match.group(1)) / "Jan|".length() + 1;
        // The margin allows for a clock that was set back.
        LocalDate latest = modified.toLocalDate().plusDays(2);
        boolean earlier = MonthDay.of(month, number(match, 2)).isAfter(MonthDay.from(latest));
        int year = latest.getYear() - (earlier ? 1 : 0);
        return Optional.of(toInstant(year, month, match, 2, modified.getZone()));
      }
      match = WITH_YEAR.matcher(line);
      if (match.lookingAt()) {
        ZoneId zone = match.group(7) == null ? modified.getZone() : ZoneOffset.of(match.group(7));
        return Optional.of(toInstant(number(match, 1), number(match, 2), match, 3, zone));
      }
      return Optional.empty();
    } catch (DateTimeException _) {
      return Optional.empty();
    }
  }

  /** An hour that occurs twice counts as the later one, so that no recent line is dropped. */
  private static Instant toInstant(int year, int month, Matcher match, int dayGroup, ZoneId zone) {
    return LocalDate.of(year, month, number(match, dayGroup))
        .atTime(
            number(match, dayGroup + 1), number(match, dayGroup + 2), number(match, dayGroup + 3))
        .atZone(zone)
        .withLaterOffsetAtOverlap()
        .toInstant();
  }

  private static int number(Matcher match, int group) {
    return Integer.parseInt(match.group(group));
  }
}
