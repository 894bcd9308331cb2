package heartbeat4j.config.model;

import java.util.List;
import java.util.regex.Pattern;

/** Interprets the parameter files of {@code OCF} and {@code floatip} resources. */
public final class ParameterFiles {
  private static final Pattern HARMLESS_LINE =
      Pattern.compile(
          "(?i)|#.*|(?:export +)?(?:\\w*_)?(?:timeout|interval|delay|retries|debug"
              + "|loglevel|password|passwd|token_file|release_on_stop) *=[^;]*");

  private ParameterFiles() {}

  /** The lines that may select the instance that the resource starts and stops. */
  public static List<String> instanceLines(String text) {
    return text.lines()
        .map(String::strip)
        .filter(HARMLESS_LINE.asMatchPredicate().negate())
        .toList();
  }
}
