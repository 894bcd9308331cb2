package heartbeat4j.balancer.config;

import heartbeat4j.balancer.config.DirectorDirective.Scope;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.ForwardingMethod;
import heartbeat4j.balancer.model.RealServer;
import heartbeat4j.config.diagnostics.Problems;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The parsed value of a {@code real =} directive.
 *
 * @param last the end of a range of hosts
 * @param port a number or a service's name
 * @param options the options of this real server
 * @param checkRequest the request and receive pattern of this real server
 */
record ServerLine(
    int line,
    String host,
    Optional<String> last,
    Optional<String> port,
    ForwardingMethod forward,
    OptionalInt weight,
    OptionalInt lowerThreshold,
    OptionalInt upperThreshold,
    Section options,
    Optional<CheckRequest> checkRequest) {
  private static final String HOST = "(\\[[0-9A-Fa-f:.]+\\]|[A-Za-z0-9._-]*[A-Za-z0-9_]|\\.+)";
  private static final Pattern ADDRESS =
      Pattern.compile("(?s)" + HOST + "(?:->" + HOST + ")?(?::([A-Za-z0-9_-]+))?\\s+(\\w+)(.*)");
  private static final Pattern PART =
      Pattern.compile("(?s)\\s+(?:\"(.*?)\"[, ]\\s*\"(.*?)\"(?=\\s|$)|([^\\s\"]\\S*))");

  private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

  /** A health check's request, and the pattern that the response must match. */
  record CheckRequest(String request, String receive) {}

  /** Returns the value of {@code real =} in canonical form. */
  String canonicalText() {
    StringBuilder text = new StringBuilder(host);
    last.ifPresent(end -> text.append("->").append(end));
    port.ifPresent(number -> text.append(':').append(number));
    text.append(' ').append(forward.word());
    options.directives().forEach((word, value) -> text.append(' ' + word + ':' + value.text()));
    weight.ifPresent(number -> text.append(' ').append(number));
    checkRequest.ifPresent(q -> text.append(" \"%s\", \"%s\"".formatted(q.request(), q.receive())));
    lowerThreshold.ifPresent(number -> text.append(" l:").append(number));
    upperThreshold.ifPresent(number -> text.append(" u:").append(number));
    return text.toString();
  }

  static Optional<ServerLine> parse(
      Setting setting, Section section, Problems problems, HostResolver host) {
    int line = setting.line();
    Matcher address = ADDRESS.matcher(setting.text());
    if (!address.matches() || (address.group(1).startsWith("[") && !section.v6)) {
      String form = section.v6 ? "[ADDRESS]:PORT" : "ADDRESS:PORT";
      problems
          .at(line)
          .error("expected %s and gate, masq or ipip, found \"%s\"", form, setting.text());
      return Optional.empty();
    }
    Optional<String> last = Optional.ofNullable(address.group(2));
    if (last.flatMap(end -> Endpoint.parseLiteral(end, section.v6))
        .flatMap(end ->
            Endpoint.parseLiteral(address.group(1), section.v6)
                .map(begin -> EndpointResolver.isAscendingRange(begin, end)))
        .equals(Optional.of(false))) {
      problems.at(line).error(EndpointResolver.DESCENDING_RANGE_ERROR);
      return Optional.empty();
    }
    String forward = address.group(4);
    if (!ForwardingMethod.words().contains(forward)) {
      problems
          .at(line)
          .error(
              "expected gate, masq or ipip, found \"%s\"%s",
              forward, host.didYouMean(forward, ForwardingMethod.words()));
      return Optional.empty();
    }
    Parts parts = new Parts(line, section, problems, host);
    if (!parts.parse(address.group(5))) {
      return Optional.empty();
    }
    return Optional.of(
        new ServerLine(
            line,
            address.group(1),
            last,
            Optional.ofNullable(address.group(3)),
            ForwardingMethod.parse(forward),
            parts.weight,
            parts.lowerThreshold,
            parts.upperThreshold,
            parts.options,
            parts.checkRequest));
  }

  /** The fields after the forwarding method; filled from left to right. */
  private static final class Parts {
    private final int line;
    private final Problems problems;
    private final HostResolver host;
    private final DirectiveValues values;
    private final Section options;

    private OptionalInt weight = OptionalInt.empty();
    private OptionalInt lowerThreshold = OptionalInt.empty();
    private OptionalInt upperThreshold = OptionalInt.empty();
    private Optional<CheckRequest> checkRequest = Optional.empty();

    Parts(int line, Section section, Problems problems, HostResolver host) {
      this.line = line;
      this.problems = problems;
      this.host = host;
      this.values = new DirectiveValues(problems, host);
      this.options = new Section(line, section.v6, section.title);
    }

    boolean parse(String text) {
      Matcher part = PART.matcher(text);
      boolean valid = true;
      int end = 0;
      while (valid && part.find() && part.start() == end) {
        end = part.end();
        if (part.group(3) == null) {
          checkRequest = Optional.of(new CheckRequest(part.group(1), part.group(2)));
        } else {
          valid = parseOption(part.group(3), text.substring(end));
        }
      }
      if (valid && !text.substring(end).isBlank()) {
        valid = reportUnexpected(text.substring(end).strip());
      }
      if (valid && weight.isEmpty() && !options.directives().isEmpty()) {
        problems.at(line).error("per-server options must be followed by a weight");
        return false;
      }
      return valid;
    }

    private boolean parseOption(String word, String rest) {
      String[] parts = word.split(":", 2);
      boolean number = NUMBER.matcher(parts[parts.length - 1]).matches();
      if (parts.length == 1 && number && weight.isEmpty()) {
        return setWeight(Integer.parseInt(word));
      }
      if (number && parts[0].equals("l")) {
        lowerThreshold = OptionalInt.of(Integer.parseInt(parts[1]));
        return true;
      }
      if (number && parts[0].equals("u")) {
        upperThreshold = OptionalInt.of(Integer.parseInt(parts[1]));
        return true;
      }
      DirectorDirective directive = DirectorDirective.ALL.get(parts[0]);
      if (parts.length == 2 && directive != null && directive.isAllowedIn(Scope.SERVER)) {
        Optional<Setting> value = values.parse(directive, line, parts[1], options);
        value.ifPresent(setting -> options.put(directive.name(), setting));
        return value.isPresent();
      }
      if (weight.isEmpty() && rest.matches("(?s).*\\s\\d+.*")) {
        problems
            .at(line)
            .warn(
                "ignoring \"%s\"%s",
                word, host.didYouMean(parts[0], DirectorDirective.namesAllowedIn(Scope.SERVER)));
        return true;
      }
      return reportUnexpected(word);
    }

    private boolean setWeight(int number) {
      if (number > RealServer.WEIGHT_MAX) {
        problems
            .at(line)
            .error("expected a weight up to %d, found %d", RealServer.WEIGHT_MAX, number);
        return false;
      }
      weight = OptionalInt.of(number);
      return true;
    }

    private boolean reportUnexpected(String found) {
      problems
          .at(line)
          .error(
              "expected a weight, \"REQUEST\", \"RECEIVE\", l:NUMBER or u:NUMBER,"
                  + " found \"%s\"",
              found);
      return false;
    }
  }
}
