package heartbeat4j.config.syntax;

import java.time.Duration;
import java.util.OptionalLong;

/** Reads the durations of command-line options, with the units of ha.cf. */
public final class TimeText {
  private TimeText() {}

  /** Rounded up to whole seconds; empty unless the text is a duration above zero. */
  public static OptionalLong parseSeconds(String text) {
    long millis = ValueParser.parseDuration(text).map(Duration::toMillis).orElse(0L);
    return millis > 0 ? OptionalLong.of(Math.ceilDiv(millis, 1000)) : OptionalLong.empty();
  }
}
