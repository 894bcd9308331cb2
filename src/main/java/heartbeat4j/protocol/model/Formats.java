package heartbeat4j.protocol.model;

import java.time.Duration;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats values for log lines and status output. */
public final class Formats {
  private Formats() {}

  /** {@code 1.25 s}; truncated to milliseconds. */
  public static String seconds(Duration duration) {
    return secondsWithoutUnit(duration.toMillis()) + " s";
  }

  /** {@code 1.25} for 1250 ms, without trailing zeros. */
  public static String secondsWithoutUnit(long millis) {
    if (millis % 1000 == 0) {
      return Long.toString(millis / 1000);
    }
    // Called often, so it avoids a Formatter.
    String text = Long.toString(millis % 1000 + 1000);
    int end = text.length();
    while (text.charAt(end - 1) == '0') {
      end--;
    }
    return millis / 1000 + "." + text.substring(1, end);
  }

  /** {@code 1.250 s}, always with three decimals. */
  public static String secondsWithMillis(long millis) {
    return String.format(Locale.ROOT, "%.3f s", millis / 1000.0);
  }

  /** {@code 1.3 s}, in tenths of a second; {@code 15 ms} below one tenth. */
  public static String roundedDuration(Duration duration) {
    long millis = duration.toMillis();
    if (0 < millis && millis < 100) {
      return millis + " ms";
    }
    return String.format(Locale.ROOT, "%.1f s", millis / 1000.0);
  }

  /** {@code 20 s ago}; empty within the same second. */
  public static String timeAgo(Duration duration) {
    long seconds = duration.toSeconds();
    if (seconds == 0) {
      return "";
    }
    return seconds < 120 ? seconds + " s ago" : seconds / 60 + " min ago";
  }

  /** {@code 5 min} or {@code 42 s}: as operators write it in ha.cf. */
  public static String minutesOrSeconds(Duration duration) {
    long seconds = duration.toSeconds();
    return seconds >= 60 && seconds % 60 == 0 ? seconds / 60 + " min" : seconds(duration);
  }

  /** Joins clauses with semicolons, omitting empty and repeated ones. */
  public static String joinClauses(String... clauses) {
    return Stream.of(clauses)
        .filter(it -> !it.isEmpty())
        .distinct()
        .collect(Collectors.joining("; "));
  }
}
