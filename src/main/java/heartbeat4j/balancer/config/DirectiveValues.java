package heartbeat4j.balancer.config;

import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.ForwardingMethod;
import heartbeat4j.balancer.model.ServiceKind;
import heartbeat4j.balancer.model.StatusCodes;
import heartbeat4j.balancer.model.SyncSettings;
import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.protocol.model.NodeName;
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

  static final String GLOBAL_COMMENT =
      "%s: a comment after a global directive is read as part of the value; move it to a line of"
          + " its own";

  private static final Pattern FALLBACK =
      Pattern.compile(
          "((?:\\[[0-9A-Fa-f:.]+\\]|[A-Za-z0-9._-]+)(?::[A-Za-z0-9_-]+)?)" + "(?:\\s+(\\w+))?");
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
  Optional<Setting> parse(DirectorDirective directive, int line, String value, Section section) {
    Optional<String> normalised = normalise(directive, line, value, section);
    normalised.ifPresent(text -> warnAboutIgnoredParts(directive, line, value, text));
    return normalised.map(text -> new Setting(line, text));
  }

  /** Warns about the parts of a value that ldirectord ignores. */
  private void warnAboutIgnoredParts(
      DirectorDirective directive, int line, String written, String normalised) {
    String known = " " + comparableForm(normalised) + " ";
    List<String> ignored =
        Arrays.stream(comparableForm(written.replaceFirst("(?s)#.*", "")).split(" "))
            .filter(part -> !part.isEmpty() && !known.contains(part))
            .toList();
    if (!ignored.isEmpty() && directive.isSecret()) {
      problems.at(line).warn("%s: ignoring the text after the quotation marks", directive.name());
    } else if (!ignored.isEmpty()) {
      problems
          .at(line)
          .warn(
              "%s: ignoring \"%s\"; the value is %s",
              directive.name(), String.join(" ", ignored), normalised);
    }
  }

  private static String comparableForm(String text) {
    return text.toLowerCase(Locale.ROOT).replaceAll("[\\s,\"]+", " ").strip();
  }

  private Optional<String> normalise(
      DirectorDirective directive, int line, String value, Section section) {
    return switch (directive.kind()) {
      case POSITIVE -> parseNumber(directive, line, value, 1, Integer.MAX_VALUE);
      case NUMBER -> parseNumber(directive, line, value, 0, Integer.MAX_VALUE);
      case PORT -> parseNumber(directive, line, value, 1, Endpoint.PORT_MAX);
      case TRUTH -> parseChoice(directive, line, value, List.of("yes", "no"));
      case QUOTED -> parseQuoted(directive, line, value);
      case TEXT -> parseText(directive, line, unquote(value));
      case SENDER -> parseText(directive, line, value.replaceFirst("^\"([^\"]*)\"$", "$1"));
      case REMARK -> Optional.of(value);
      case HOST_HEADER -> Optional.of(value.replaceFirst("^\"", "").replaceFirst("(?s)\".*", ""));
      case FALLBACK -> parseFallback(directive, line, value);
      case CHECKTYPE -> parseChecktype(directive, line, value);
      case DATAPLANE -> parseChoice(directive, line, value, DataPlaneChoice.VALUES);
      case DIGEST -> parseDigest(directive, line, unquote(value));
      case NODES -> parseNodes(directive, line, unquote(value));
      case SYNC_INTERFACE ->
          parseMatching(
              directive, line, value, "^\\w[\\w.-]{0,14}(?=\\s|$)", "an interface name, yes or no");
      case SYNC_ID -> parseNumber(directive, line, value, 1, SyncSettings.ID_MAX);
      case SERVICE -> parseChoice(directive, line, firstMatch("\\w+", value), ServiceKind.words());
      case SCHEDULER ->
          parseMatching(directive, line, value, "^[a-z]+(?=\\s|$)", "a name like wrr");
      case PROTOCOL ->
          parseProtocol(directive, line, firstMatch("\\w+", value), section.isFirewallMark());
      case NETMASK -> parseNetmask(directive, line, value, section.v6);
      case METHOD -> parseHttpMethod(directive, line, firstMatch("\\w+", value));
      case STATES -> parseAlertStates(directive, line, value);
      case MAIL_SERVER ->
          parseMatching(directive, line, value, "^[0-9A-Za-z._+-]+", "a mail server's host name");
      case STATUS ->
          StatusCodes.parse(value)
              .map(StatusCodes::toString)
              .or(() -> reportInvalid(directive, line, "codes like 200-299,301", value));
    };
  }

  private Optional<String> reportInvalid(
      DirectorDirective directive, int line, String expected, String found) {
    if (directive.isSecret()) {
      problems.at(line).error("%s: expected %s", directive.name(), expected);
    } else {
      problems.at(line).error("%s: expected %s, found \"%s\"", directive.name(), expected, found);
    }
    return Optional.empty();
  }

  /** Returns the first match in a value, as ldirectord extracts it, or an empty string. */
  private static String firstMatch(String pattern, String value) {
    Matcher found = Pattern.compile(pattern).matcher(value);
    return found.find() ? found.group() : "";
  }

  /** ldirectord ignores what surrounds the digits. */
  private Optional<String> parseNumber(
      DirectorDirective directive, int line, String value, int min, int max) {
    String digits = firstMatch("\\d+", value);
    if (!digits.isEmpty() && digits.length() <= 9) {
      int number = Integer.parseInt(digits);
      if (min <= number && number <= max) {
        return Optional.of("" + number);
      }
    }
    String range = max == Integer.MAX_VALUE ? "from " + min : min + " to " + max;
    return reportInvalid(directive, line, "a number " + range, value);
  }

  private Optional<String> parseChoice(
      DirectorDirective directive, int line, String value, List<String> known) {
    if (known.contains(value)) {
      return Optional.of(value);
    }
    if (known.contains(value.replaceFirst("(?s)\\s*#.*", ""))) {
      problems.at(line).error(GLOBAL_COMMENT, directive.name());
      return Optional.empty();
    }
    problems
        .at(line)
        .error(
            "%s: expected %s, found \"%s\"%s",
            directive.name(), String.join(", ", known), value, host.didYouMean(value, known));
    return Optional.empty();
  }

  private Optional<String> parseMatching(
      DirectorDirective directive, int line, String value, String pattern, String expected) {
    String found = firstMatch(pattern, value);
    return found.isEmpty() ? reportInvalid(directive, line, expected, value) : Optional.of(found);
  }

  private Optional<String> parseQuoted(DirectorDirective directive, int line, String value) {
    int last = value.lastIndexOf('"');
    if (value.startsWith("\"") && last > 1) {
      return Optional.of(value.substring(1, last));
    }
    // ldirectord either rejects an empty global value or never uses it.
    return reportInvalid(directive, line, "a quoted string", value);
  }

  private static String unquote(String value) {
    int last = value.lastIndexOf('"');
    return value.startsWith("\"") && last > 0 ? value.substring(1, last) : value;
  }

  private Optional<String> parseText(DirectorDirective directive, int line, String value) {
    return value.isEmpty()
        ? reportInvalid(directive, line, "a non-empty value", value)
        : Optional.of(value);
  }

  private Optional<String> parseFallback(DirectorDirective directive, int line, String value) {
    Matcher fallback = FALLBACK.matcher(value);
    if (!fallback.matches()) {
      return reportInvalid(directive, line, "ADDRESS:PORT and gate, masq or ipip", value);
    }
    String forward = fallback.group(2);
    return forward == null
        ? Optional.of(fallback.group(1))
        : parseChoice(directive, line, forward, ForwardingMethod.words())
            .map(known -> fallback.group(1) + " " + known);
  }

  private Optional<String> parseChecktype(DirectorDirective directive, int line, String value) {
    // Treat a name that contains a digit as a typo; ldirectord would use the digit.
    if (value.matches("(?s)\\d+(\\s.*)?")) {
      return parseNumber(directive, line, value, 0, Integer.MAX_VALUE);
    }
    String name = firstMatch("[\\w-]+", value);
    if (CHECKTYPES.contains(name)) {
      return Optional.of(name);
    }
    problems
        .at(line)
        .error(
            "checktype: expected %s or a number of connect checks, found \"%s\"%s",
            String.join(", ", CHECKTYPES), value, host.didYouMean(value, CHECKTYPES));
    return Optional.empty();
  }

  private Optional<String> parseProtocol(
      DirectorDirective directive, int line, String value, boolean mark) {
    if (mark && !value.equals("fwm")) {
      return reportInvalid(directive, line, "fwm, since the service is a firewall mark", value);
    }
    return mark ? Optional.of(value) : parseChoice(directive, line, value, List.of("tcp", "udp"));
  }

  private Optional<String> parseHttpMethod(DirectorDirective directive, int line, String value) {
    return parseChoice(directive, line, value.toUpperCase(Locale.ROOT), List.of("GET", "HEAD"));
  }

  private Optional<String> parseNetmask(
      DirectorDirective directive, int line, String value, boolean v6) {
    if (v6) {
      return DIGITS.matcher(value).matches()
          ? parseNumber(directive, line, value, 1, 128)
          : reportInvalid(directive, line, "a prefix length from 1 to 128", value);
    }
    boolean dottedQuad =
        value.matches("\\d{1,3}(\\.\\d{1,3}){3}")
            && Arrays.stream(value.split("\\.")).allMatch(p -> Integer.parseInt(p) < 256);
    return dottedQuad
        ? Optional.of(value)
        : reportInvalid(directive, line, "a mask like 255.255.255.0", value);
  }

  private Optional<String> parseDigest(DirectorDirective directive, int line, String value) {
    return value.matches("\\p{XDigit}{32}")
        ? Optional.of(value.toLowerCase(Locale.ROOT))
        : reportInvalid(directive, line, "the 32 digits that md5sum prints", value);
  }

  private Optional<String> parseNodes(DirectorDirective directive, int line, String value) {
    List<String> nodes = List.of(value.toLowerCase(Locale.ROOT).split("[\\s,]+", -1));
    return nodes.stream().allMatch(NodeName::isValid)
        ? Optional.of(String.join(",", nodes))
        : reportInvalid(directive, line, "node names like alice,bob", value);
  }

  private Optional<String> parseAlertStates(DirectorDirective directive, int line, String value) {
    List<String> states = List.of(value.split("\\s*,\\s*"));
    if (states.contains("none") && states.stream().anyMatch(state -> !state.equals("none"))) {
      return reportInvalid(directive, line, "none alone, or other states", value);
    }
    for (String state : states) {
      if (parseChoice(directive, line, state, STATES).isEmpty()) {
        return Optional.empty();
      }
    }
    return Optional.of(String.join(",", states));
  }
}
