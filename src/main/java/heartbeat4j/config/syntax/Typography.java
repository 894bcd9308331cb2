package heartbeat4j.config.syntax;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.model.ConfigText;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Detects typographic spaces, quotation marks and dashes pasted from web pages and word processors.
 */
public final class Typography {
  /** The UTF-8 encodings of the characters. */
  private static final Pattern CHARACTERS =
      Pattern.compile("\u00c2\u00a0|\u00e2\u0080[\u0093\u0094\u0098-\u009e]|\u00e2\u0088\u0092");

  private Typography() {}

  /** Warns about the first such character in a line. */
  public static void warnOfTypographicCharacter(Place place, String line) {
    Matcher found = CHARACTERS.matcher(line);
    if (!found.find()) {
      return;
    }
    if (found.group().endsWith("\u00a0")) {
      place.warn("the line contains a non-breaking space; replace it with a plain space");
    } else {
      place.warn(
          "%s is a typographic character; replace it with its ASCII form",
          ConfigText.quoted(found.group()));
    }
  }
}
