package heartbeat4j.daemon.control.status;

import java.time.Clock;
import java.time.Instant;
import java.time.LocalDate;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.time.format.DateTimeFormatter;
import java.util.Locale;

/** Formats a past moment in local time, such as 10:12:31; the date is added unless it is today. */
public record WallTimeFormat(Clock clock) {
  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("HH:mm:ss", Locale.ROOT);

  public static WallTimeFormat local() {
    return new WallTimeFormat(Clock.system(ZoneId.systemDefault()));
  }

  public String format(long unixSeconds) {
    ZonedDateTime then = Instant.ofEpochSecond(unixSeconds).atZone(clock.getZone());
    boolean today = then.toLocalDate().equals(LocalDate.now(clock));
    return (today ? "" : then.toLocalDate() + " ") + TIME.format(then);
  }
}
