package heartbeat4j.tools.common;

import heartbeat4j.daemon.control.ControlRequest;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.ZonedDateTime;
import java.time.format.DateTimeParseException;
import java.util.OptionalLong;

/** Parses the value of {@code --since}: a duration, or a local time or date in the past. */
public final class SinceOption {
  public static final String FORMS = "30m, 2h, 10:30 or \"2026-12-28 10:30\"";

  private SinceOption() {}

  /** The length of the period in seconds, rounded up; empty if the text names no past time. */
  public static OptionalLong parseSeconds(String text, ZonedDateTime now) {
    OptionalLong duration = OperatorRequest.parseSeconds(text);
    if (duration.isPresent()) {
      return duration;
    }
    try {
      long seconds = now.toEpochSecond() - parseStart(text, now).toEpochSecond() + 1;
      return seconds > 0
          ? OptionalLong.of(Math.min(seconds, ControlRequest.Move.SECONDS_MAX))
          : OptionalLong.empty();
    } catch (DateTimeParseException _) {
      return OptionalLong.empty();
    }
  }

  private static ZonedDateTime parseStart(String text, ZonedDateTime now) {
    String iso = text.replaceFirst("(?<=^| )(?=\\d:)", "0").replace(' ', 'T');
    if (!iso.contains(":")) {
      return LocalDate.parse(iso).atStartOfDay(now.getZone());
    }
    if (iso.contains("T")) {
      return LocalDateTime.parse(iso).atZone(now.getZone());
    }
    // Shortly after midnight, 23:50 means yesterday.
    ZonedDateTime today = now.toLocalDate().atTime(LocalTime.parse(iso)).atZone(now.getZone());
    return today.isAfter(now) ? today.minusDays(1) : today;
  }

  public static String describeInvalid(String text) {
    return "\"%s\" is neither a duration nor a past time; use a form like %s"
        .formatted(text, FORMS);
  }
}
