package heartbeat4j.config.hacf;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.HealthConfig.Window;
import heartbeat4j.config.model.Heartbeat3Notes;
import heartbeat4j.config.syntax.ValueParser;
import java.time.Duration;
import java.time.LocalTime;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses {@code preempt_delay} and the time window of {@code auto_failback}. */
final class FailbackDirectiveParser {
  private static final Duration DELAY_MAX = Duration.ofHours(24);

  /** An optional "on", then "after" and "window" in any order. */
  private static final Pattern TIMES =
      Pattern.compile("(?:on )?(?:(?:after (\\S+)|window (\\S+))(?: |$)){1,2}");

  private static final Pattern SEPARATED_UNIT =
      Pattern.compile("(\\d) (" + ValueParser.UNITS + ")(?= |$)");
  private static final Pattern HOURS =
      Pattern.compile("([01]?\\d|2[0-3]):([0-5]\\d)-([01]?\\d|2[0-3]):([0-5]\\d)");

  private final ConfigDraft draft;

  FailbackDirectiveParser(ConfigDraft draft) {
    this.draft = draft;
  }

  void parsePreemptDelay(Place place, List<String> arguments) {
    String text = String.join("", arguments);
    if (text.isEmpty()) {
      place.error("preempt_delay needs a time, as \"preempt_delay 60s\"");
      return;
    }
    parseDelay(place, "preempt_delay", text)
        .ifPresent(time -> draft.health.preemptDelay = Optional.of(time));
  }

  private static Optional<Duration> parseDelay(Place place, String name, String text) {
    Optional<Duration> time =
        ValueParser.parseDuration(text).filter(t -> t.compareTo(DELAY_MAX) <= 0);
    if (time.isEmpty()) {
      place.error("%s %s is not a time up to 24h; write 90s or 5m", name, ConfigText.quoted(text));
    }
    return time;
  }

  /**
   * Consumes {@code after TIME} and {@code window HOURS}, and returns the remaining values: on, off
   * or legacy.
   */
  List<String> parseAutoFailback(Place place, List<String> arguments) {
    draft.health.failbackAfter = Optional.empty();
    draft.health.failbackWindow = Optional.empty();
    String line = ConfigText.lowerCase(String.join(" ", arguments)).replaceAll(" ?- ?", "-");
    if (!line.matches(".*\\b(after|window)\\b.*")) {
      return arguments;
    }
    Matcher matcher = TIMES.matcher(SEPARATED_UNIT.matcher(line).replaceAll("$1$2"));
    if (!matcher.matches()) {
      place.error(
          "auto_failback %s: write \"auto_failback after 60s\", \"auto_failback window"
              + " 02:00-04:00\", or both on one line",
          ConfigText.quoted(line));
      return List.of();
    }
    boolean hasDelay = matcher.group(1) != null;
    boolean hasWindow = matcher.group(2) != null;
    if (hasDelay) {
      draft.health.failbackAfter = parseDelay(place, "auto_failback after", matcher.group(1));
    }
    if (hasWindow) {
      draft.health.failbackWindow = parseWindow(place, matcher.group(2));
    }
    if (hasDelay == draft.health.failbackAfter.isPresent()
        && hasWindow == draft.health.failbackWindow.isPresent()) {
      Heartbeat3Notes.add(place, "auto_failback " + (hasDelay ? "after" : "window"));
    }
    return List.of("on");
  }

  private static Optional<Window> parseWindow(Place place, String text) {
    // 24:00 is midnight at the end of the day.
    Matcher hours = HOURS.matcher(text.replace("24:00", "00:00"));
    if (hours.matches()) {
      Window window =
          new Window(
              parseTime(hours.group(1), hours.group(2)), parseTime(hours.group(3), hours.group(4)));
      if (!window.from().equals(window.to())) {
        return Optional.of(window);
      }
    }
    place.error(
        "auto_failback window %s: expected a start and a different end time, such as"
            + " 02:00-04:00 or 22:30-05:00",
        ConfigText.quoted(text));
    return Optional.empty();
  }

  private static LocalTime parseTime(String hour, String minute) {
    return LocalTime.of(Integer.parseInt(hour), Integer.parseInt(minute));
  }
}
