package heartbeat4j.config.syntax;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.diagnostics.Problems.Place;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Detects typographic spaces, quotation marks and dashes pasted from web pages and word processors.
 */
public final class Typography {
    /** As bytes. */
    private static final Pattern CHARACTERS =
            Pattern.compile(
                    "\u00c2\u00a0|\u00e2\u0080[\u0093\u0094\u0098-\u009e]|\u00e2\u0088\u0092");

    private Typography() {}

    /** Warns of the first one. */
    public static void warn(Place place, String line) {
        Matcher found = CHARACTERS.matcher(line);
        if (!found.find()) {
            return;
        }
        if (found.group().endsWith("\u00a0")) {
            place.warn("a blank of this line is a non-breaking one, as on web pages; type it anew");
        } else {
            place.warn(
                    "%s comes from a text program; type the plain character",
                    ConfigText.quoted(found.group()));
        }
    }
}
