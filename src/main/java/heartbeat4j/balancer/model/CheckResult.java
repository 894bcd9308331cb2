package heartbeat4j.balancer.model;

import java.time.Duration;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/**
 * The result of one health check of a real server.
 *
 * @param text the observed outcome, such as "HTTP 500" or "connection refused"
 * @param duration the check's duration; zero for a passive check of client connections
 * @param weight the weight that a check command has chosen for the server
 * @param failure has no meaning if the server is healthy, except for {@link #isInconclusive}
 */
public record CheckResult(
    boolean healthy, String text, Duration duration, OptionalInt weight, CheckFailure failure) {
  /** Longer text is truncated: the daemon keeps one for each of thousands of servers. */
  private static final int TEXT_CHARS_MAX = 500;

  private static final Pattern UNPRINTABLE =
      Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Cs}\\p{Zl}\\p{Zp}]");

  public CheckResult {
    text = sanitize(text);
  }

  public CheckResult(boolean healthy, String text, Duration duration) {
    this(healthy, text, duration, OptionalInt.empty(), CheckFailure.UNSPECIFIED);
  }

  /** Whether the check could not run, and so says nothing about the server. */
  public boolean isUnknown() {
    return !healthy && failure.cause() == CheckFailure.Cause.NOT_RUN;
  }

  /**
   * Whether the server has answered, but its certificate has prevented the rest of the check. Such
   * a result is healthy, because it recurs with every check: if it only kept the last state, the
   * server would never enter service after a start of the load balancer, nor return after an
   * outage.
   */
  public boolean isInconclusive() {
    return failure.cause() == CheckFailure.Cause.UNREADABLE_CERTIFICATE;
  }

  /** Returns a server's text as one short line, safe for a terminal, the log and a mail header. */
  public static String sanitize(String text) {
    if (text.length() <= TEXT_CHARS_MAX) {
      return invisiblesToSpaces(text);
    }
    return invisiblesToSpaces(text.substring(0, TEXT_CHARS_MAX - 3)) + "...";
  }

  /** Replaces control characters, C1 and bidirectional ones included, with spaces. */
  public static String invisiblesToSpaces(String text) {
    return text.chars().allMatch(c -> c >= ' ' && c <= '~')
        ? text
        : UNPRINTABLE.matcher(text).replaceAll(" ");
  }

  @Override
  public String toString() {
    return duration.isZero() ? text : text + " after " + duration.toMillis() + " ms";
  }
}
