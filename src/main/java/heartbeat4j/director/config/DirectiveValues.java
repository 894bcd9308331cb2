package heartbeat4j.director.config;

import heartbeat4j.diagnostics.Problems;
import heartbeat4j.director.model.Endpoint;
import heartbeat4j.director.model.ForwardingMethod;
import heartbeat4j.director.model.ServiceKind;
import heartbeat4j.director.model.StatusCodes;
import heartbeat4j.director.model.SyncSettings;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Validates directive values as ldirectord does, and normalises them. */
final class DirectiveValues {
    static final List<String> CHECKTYPES =
            List.of("connect", "external", "external-perl", "negotiate", "off", "on", "ping");

    private static final Pattern FALLBACK =
            Pattern.compile(
                    "((?:\\[[0-9A-Fa-f:.]+\\]|[A-Za-z0-9._-]+)(?::[A-Za-z0-9_-]+)?)"
                            + "(?:\\s+(\\w+))?");
    private static final Pattern DIGITS = Pattern.compile("\\d+");
    private static final List<String> STATES =
            List.of("all", "none", "starting", "running", "stopping", "reloading");

    private final Problems problems;
    private final HostResolver host;

    DirectiveValues(Problems problems, HostResolver host) {
        this.problems = problems;
        this.host = host;
    }

    /** Returns the normalised value, or reports an error if it is invalid. */
    Optional<Setting> of(DirectorDirective directive, int line, String value, Section section) {
        Optional<String> read = normalise(directive, line, value, section);
        read.ifPresent(text -> surplus(directive, line, value, text));
        return read.map(text -> new Setting(line, text));
    }

    /** Warns about the parts of a value that ldirectord ignores. */
    private void surplus(DirectorDirective directive, int line, String written, String read) {
        String known = " " + plain(read) + " ";
        List<String> left =
                Arrays.stream(plain(written.replaceFirst("(?s)#.*", "")).split(" "))
                        .filter(part -> !part.isEmpty() && !known.contains(part))
                        .toList();
        if (!left.isEmpty()) {
            problems.at(line)
                    .warn(
                            "%s: ignoring \"%s\"; the value is %s",
                            directive.name(), String.join(" ", left), read);
        }
    }

    private static String plain(String text) {
        return text.toLowerCase(Locale.ROOT).replaceAll("[\\s,\"]+", " ").strip();
    }

    private Optional<String> normalise(
            DirectorDirective directive, int line, String value, Section section) {
        return switch (directive.kind()) {
            case POSITIVE -> number(directive, line, value, 1, Integer.MAX_VALUE);
            case NUMBER -> number(directive, line, value, 0, Integer.MAX_VALUE);
            case PORT -> number(directive, line, value, 1, Endpoint.PORT_MAX);
            case TRUTH -> oneOf(directive, line, value, List.of("yes", "no"));
            case QUOTED -> quoted(directive, line, value);
            case TEXT -> text(directive, line, unquoted(value));
            case SENDER -> text(directive, line, value.replaceFirst("^\"([^\"]*)\"$", "$1"));
            case REMARK -> Optional.of(value);
            case HOST_HEADER -> Optional.of(value.replaceFirst("^\"", "").replaceFirst("\".*", ""));
            case FALLBACK -> fallback(directive, line, value);
            case CHECKTYPE -> checktype(directive, line, value);
            case DATAPLANE -> oneOf(directive, line, value, DataPlaneChoice.VALUES);
            case SYNC_INTERFACE ->
                    matching(
                            directive,
                            line,
                            value,
                            "^\\w[\\w.-]{0,14}(?=\\s|$)",
                            "an interface name, yes or no");
            case SYNC_ID -> number(directive, line, value, 1, SyncSettings.ID_MAX);
            case SERVICE -> oneOf(directive, line, first("\\w+", value), ServiceKind.words());
            case SCHEDULER ->
                    matching(directive, line, value, "^[a-z]+(?=\\s|$)", "a name like wrr");
            case PROTOCOL -> protocol(directive, line, first("\\w+", value), section.mark());
            case NETMASK -> netmask(directive, line, value, section.v6);
            case METHOD -> method(directive, line, first("\\w+", value));
            case STATES -> states(directive, line, value);
            case MAIL_SERVER ->
                    matching(
                            directive,
                            line,
                            value,
                            "^[0-9A-Za-z._+-]+",
                            "a mail server's host name");
            case STATUS ->
                    StatusCodes.parse(value)
                            .map(StatusCodes::toString)
                            .or(() -> invalid(directive, line, "codes like 200-299,301", value));
        };
    }

    private Optional<String> invalid(
            DirectorDirective directive, int line, String expected, String found) {
        if (directive.secret()) {
            problems.at(line).error("%s: expected %s", directive.name(), expected);
        } else {
            problems.at(line)
                    .error("%s: expected %s, found \"%s\"", directive.name(), expected, found);
        }
        return Optional.empty();
    }

    /** Returns the first match in a value, as ldirectord extracts it, or an empty string. */
    private static String first(String pattern, String value) {
        Matcher found = Pattern.compile(pattern).matcher(value);
        return found.find() ? found.group() : "";
    }

    /** ldirectord ignores what surrounds the digits. */
    private Optional<String> number(
            DirectorDirective directive, int line, String value, int least, int most) {
        String digits = first("\\d+", value);
        if (!digits.isEmpty() && digits.length() <= 9) {
            int number = Integer.parseInt(digits);
            if (least <= number && number <= most) {
                return Optional.of("" + number);
            }
        }
        String range = most == Integer.MAX_VALUE ? "from " + least : least + " to " + most;
        return invalid(directive, line, "a number " + range, value);
    }

    private Optional<String> oneOf(
            DirectorDirective directive, int line, String value, List<String> known) {
        if (known.contains(value)) {
            return Optional.of(value);
        }
        if (known.contains(value.replaceFirst("\\s*#.*", ""))) {
            problems.at(line)
                    .error(
                            "%s: a comment after a global directive is read as part of the value;"
                                    + " move it to a line of its own",
                            directive.name());
            return Optional.empty();
        }
        problems.at(line)
                .error(
                        "%s: expected %s, found \"%s\"%s",
                        directive.name(),
                        String.join(", ", known),
                        value,
                        host.didYouMean(value, known));
        return Optional.empty();
    }

    private Optional<String> matching(
            DirectorDirective directive, int line, String value, String pattern, String expected) {
        String found = first(pattern, value);
        return found.isEmpty() ? invalid(directive, line, expected, value) : Optional.of(found);
    }

    private Optional<String> quoted(DirectorDirective directive, int line, String value) {
        int last = value.lastIndexOf('"');
        if (value.startsWith("\"") && last > 1) {
            return Optional.of(value.substring(1, last));
        }
        // ldirectord either rejects an empty global value or never uses it.
        return invalid(directive, line, "a quoted string", value);
    }

    private static String unquoted(String value) {
        int last = value.lastIndexOf('"');
        return value.startsWith("\"") && last > 0 ? value.substring(1, last) : value;
    }

    private Optional<String> text(DirectorDirective directive, int line, String value) {
        return value.isEmpty()
                ? invalid(directive, line, "a non-empty value", value)
                : Optional.of(value);
    }

    private Optional<String> fallback(DirectorDirective directive, int line, String value) {
        Matcher fallback = FALLBACK.matcher(value);
        if (!fallback.matches()) {
            return invalid(directive, line, "ADDRESS:PORT and gate, masq or ipip", value);
        }
        String forward = fallback.group(2);
        return forward == null
                ? Optional.of(fallback.group(1))
                : oneOf(directive, line, forward, ForwardingMethod.words())
                        .map(known -> fallback.group(1) + " " + known);
    }

    private Optional<String> checktype(DirectorDirective directive, int line, String value) {
        // Treat a name that contains a digit as a typo; ldirectord would use the digit.
        if (value.matches("(?s)\\d+(\\s.*)?")) {
            return number(directive, line, value, 0, Integer.MAX_VALUE);
        }
        String name = first("[\\w-]+", value);
        if (CHECKTYPES.contains(name)) {
            return Optional.of(name);
        }
        problems.at(line)
                .error(
                        "checktype: expected %s or a number of connect checks, found \"%s\"%s",
                        String.join(", ", CHECKTYPES), value, host.didYouMean(value, CHECKTYPES));
        return Optional.empty();
    }

    private Optional<String> protocol(
            DirectorDirective directive, int line, String value, boolean mark) {
        if (mark && !value.equals("fwm")) {
            return invalid(directive, line, "fwm, since the service is a firewall mark", value);
        }
        return mark ? Optional.of(value) : oneOf(directive, line, value, List.of("tcp", "udp"));
    }

    private Optional<String> method(DirectorDirective directive, int line, String value) {
        return oneOf(directive, line, value.toUpperCase(Locale.ROOT), List.of("GET", "HEAD"));
    }

    private Optional<String> netmask(
            DirectorDirective directive, int line, String value, boolean v6) {
        if (v6) {
            return DIGITS.matcher(value).matches()
                    ? number(directive, line, value, 1, 128)
                    : invalid(directive, line, "a prefix length from 1 to 128", value);
        }
        boolean quad =
                value.matches("\\d{1,3}(\\.\\d{1,3}){3}")
                        && Arrays.stream(value.split("\\."))
                                .allMatch(p -> Integer.parseInt(p) < 256);
        return quad
                ? Optional.of(value)
                : invalid(directive, line, "a mask like 255.255.255.0", value);
    }

    private Optional<String> states(DirectorDirective directive, int line, String value) {
        List<String> states = List.of(value.split("\\s*,\\s*"));
        if (states.contains("none") && states.stream().anyMatch(state -> !state.equals("none"))) {
            return invalid(directive, line, "none alone, or other states", value);
        }
        for (String state : states) {
            if (oneOf(directive, line, state, STATES).isEmpty()) {
                return Optional.empty();
            }
        }
        return Optional.of(String.join(",", states));
    }
}
