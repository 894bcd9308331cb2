package heartbeat4j.config.hacf;

import com.google.errorprone.annotations.FormatMethod;
import com.google.errorprone.annotations.FormatString;

import heartbeat4j.config.explain.HealthExplanation;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.syntax.ValueParser;
import heartbeat4j.diagnostics.Problems.Place;

import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The {@code KEY=VALUE} options of a directive, and its remaining arguments. What is wrong is
 * reported; {@link #good()} tells in the end whether anything was.
 */
final class DirectiveOptions {
    private static final String SEPARATORS = " \t\n\r\f,";
    private static final Pattern KEY = Pattern.compile("([A-Za-z_]+)=");
    private static final Pattern UNIT_APART =
            Pattern.compile("(" + ValueParser.UNITS + ")(\\s.*)?");

    /** One or several: people mix them up, and nothing hangs on it. */
    private static final String GROUPS = "groups";

    private static final String WITHOUT_BLANK = "write %s without a blank";
    private static final List<String> TIMES =
            List.of("interval", "timeout", "grace", "start", "stop");

    private final Place place;
    private final String subject;
    private final List<String> keys;
    private final Map<String, String> values = new LinkedHashMap<>();
    private final List<String> words = new ArrayList<>();
    private String rest;
    private boolean failed;

    private DirectiveOptions(Place place, String subject, String text, List<String> keys) {
        this.place = place;
        this.subject = subject;
        this.rest = text;
        this.keys = keys;
    }

    /**
     * Settings and names in any order.
     *
     * @param subject what a message begins with: the directive, and a name where it has one
     */
    static DirectiveOptions among(Place place, String subject, String text, List<String> keys) {
        DirectiveOptions settings = new DirectiveOptions(place, subject, text, keys);
        while (settings.next()) {
            settings.words.add(settings.value(false));
        }
        return settings;
    }

    /** Settings in front of a command, which is the rest. */
    static DirectiveOptions before(Place place, String subject, String text, List<String> keys) {
        DirectiveOptions settings = new DirectiveOptions(place, subject, text, keys);
        settings.next();
        return settings;
    }

    /** Takes settings up to the next other word; false when there is none. */
    private boolean next() {
        rest = ConfigText.withoutLeading(SEPARATORS, rest);
        Matcher key = KEY.matcher(rest);
        while (key.lookingAt()) {
            rest = rest.substring(key.end());
            take(key.group(1), value(isList(key.group(1))));
            rest = ConfigText.withoutLeading(SEPARATORS, rest);
            key = KEY.matcher(rest);
        }
        refuseBlanks();
        return !rest.isEmpty();
    }

    private static boolean isList(String key) {
        return key.equals("group") || key.equals(GROUPS);
    }

    /** A list goes on behind a comma, whatever blanks stand around it. */
    private String value(boolean list) {
        char first = rest.isEmpty() ? ' ' : rest.charAt(0);
        int end = first == '"' || first == '\'' ? rest.indexOf(first, 1) : -1;
        if (end > 0) {
            String quoted = rest.substring(1, end);
            rest = rest.substring(end + 1);
            return quoted;
        }
        String value = ConfigText.firstWord(rest);
        rest = rest.substring(value.length());
        String behind = ConfigText.withoutLeading(SEPARATORS, rest);
        boolean comma = value.endsWith(",") || ConfigText.withoutLeadingWhite(rest).startsWith(",");
        if (list && comma && !behind.isEmpty() && !KEY.matcher(behind).lookingAt()) {
            rest = behind;
            return value + "," + value(true);
        }
        return ConfigText.withoutTrailing(",", value);
    }

    private void take(String written, String value) {
        String key = isList(written) && keys.contains(GROUPS) ? GROUPS : written;
        if (!keys.contains(key)) {
            String hint =
                    written.equals("script") || written.equals("command")
                            ? "; the command stands at the end of the line, without it"
                            : written.equals(written.toUpperCase(Locale.ROOT))
                                    ? "; a variable for a command is set by \"env %s=%s COMMAND\""
                                            .formatted(
                                                    ConfigText.visible(written),
                                                    ConfigText.visible(value))
                                    : ConfigText.nearest(key, keys)
                                            .map(near -> ", did you mean \"" + near + "=\"?")
                                            .orElse(
                                                    "; known are "
                                                            + String.join("=, ", keys)
                                                            + "=");
            error("there is no setting %s%s", ConfigText.quoted(written + "="), hint);
        } else if (value.isEmpty()) {
            String next = ConfigText.firstWord(ConfigText.withoutLeadingWhite(rest));
            rest = ConfigText.withoutLeadingWhite(rest).substring(next.length());
            error(
                    WITHOUT_BLANK,
                    ConfigText.quoted(written + "=" + (next.isEmpty() ? "..." : next)));
        } else if (values.put(key, value) != null) {
            error("%s= occurs twice", written);
        } else if (TIMES.contains(key) && value.matches("[0-9.]+")) {
            Matcher unit = UNIT_APART.matcher(rest.strip());
            if (unit.matches()) {
                String shown = unit.group(1).equals("ms") ? "ms" : unit.group(1).substring(0, 1);
                error(WITHOUT_BLANK, ConfigText.quoted(key + "=" + value + shown));
                rest = rest.substring(rest.indexOf(unit.group(1)) + unit.group(1).length());
            }
        }
    }

    /** {@code interval 5}, as in keepalived's file, and {@code interval = 5}. */
    private void refuseBlanks() {
        if (rest.startsWith("{")) {
            error("there are no blocks in ha.cf; write all of it on this line");
            rest = "";
        }
        List<String> next = ConfigText.words(rest);
        String key = next.isEmpty() ? "" : next.getFirst();
        boolean equals = next.size() > 1 && next.get(1).startsWith("=");
        // There is a program of that name, which does the same.
        boolean program = key.equals("timeout") && !equals;
        if (keys.contains(key) && next.size() > 1 && !program) {
            String value = next.get(1).replace("=", "");
            String shown = value.isEmpty() && next.size() > 2 ? next.get(2) : value;
            error(WITHOUT_BLANK, ConfigText.quoted(key + "=" + shown));
            rest = "";
        }
    }

    /** A word without the quotation marks around it. */
    static String unquoted(String word) {
        return word.length() > 2 && word.matches("([\"']).*\\1")
                ? word.substring(1, word.length() - 1)
                : word;
    }

    /** What is neither a setting nor part of one. */
    List<String> words() {
        return List.copyOf(words);
    }

    /** The command behind the settings. */
    String rest() {
        return rest;
    }

    boolean good() {
        return !failed;
    }

    Duration time(String key, Duration usual, Duration least, Duration most) {
        String text = values.get(key);
        if (text == null) {
            return usual;
        }
        Optional<Duration> time = ValueParser.duration(ConfigText.lowerCase(text));
        if (time.isEmpty()) {
            error("%s=%s is not a time; write 500ms, 5s or 2m", key, ConfigText.visible(text));
        } else if (time.get().compareTo(least) < 0 || time.get().compareTo(most) > 0) {
            error(
                    "%s=%s is out of bounds; %s to %s are possible",
                    key,
                    ConfigText.visible(text),
                    ValueParser.written(least),
                    ValueParser.written(most));
        } else {
            return time.get();
        }
        return usual;
    }

    /** Absent when the line does not set it. */
    Optional<Duration> time(String key, Duration least, Duration most) {
        return Optional.of(key).filter(values::containsKey).map(_ -> time(key, least, least, most));
    }

    /** Warns of a timeout that makes a check that hangs the last to be noticed. */
    void judgeTimeout(Duration interval, Duration timeout, int fall) {
        Duration usual = interval.multipliedBy(fall);
        if (values.containsKey("timeout") && timeout.compareTo(usual) > 0) {
            warn(
                    "timeout %s is longer than interval x fall (%s): a check that hangs is noticed"
                            + " later than one that fails",
                    ValueParser.written(timeout), ValueParser.written(usual));
        }
    }

    int number(String key, int usual, int least, int most) {
        String text = values.get(key);
        if (text == null) {
            return usual;
        }
        int number = text.matches("[+-]?[0-9]{1,6}") ? Integer.parseInt(text) : Integer.MIN_VALUE;
        if (number < least || number > most) {
            error(
                    "%s=%s: write a number from %d to %d",
                    key, ConfigText.visible(text), least, most);
            return usual;
        }
        return number;
    }

    /** Points by which a node is worse; absent: unfit, which keepalived writes as 0 too. */
    OptionalInt weight(int most) {
        int weight = number("weight", 0, -most, most);
        if (weight > 0) {
            place.note(
                    "%s: weight=%d counts as weight=%d: this node is %s worse while that is bad",
                    subject, weight, -weight, HealthExplanation.points(weight));
        }
        return weight == 0 ? OptionalInt.empty() : OptionalInt.of(Math.abs(weight));
    }

    String text(String key, String usual) {
        return values.getOrDefault(key, usual);
    }

    List<String> groups() {
        return ConfigText.values(values.getOrDefault(GROUPS, ""));
    }

    /** One of this line's settings, wherever it stands. */
    boolean isSetting(String word) {
        Matcher key = KEY.matcher(word);
        return key.lookingAt() && keys.contains(isList(key.group(1)) ? GROUPS : key.group(1));
    }

    @FormatMethod
    void note(@FormatString String format, Object... arguments) {
        place.note("%s: %s", subject, String.format(format, arguments));
    }

    @FormatMethod
    void warn(@FormatString String format, Object... arguments) {
        place.warn("%s: %s", subject, String.format(format, arguments));
    }

    @FormatMethod
    void error(@FormatString String format, Object... arguments) {
        place.error("%s: %s", subject, String.format(format, arguments));
        failed = true;
    }
}
