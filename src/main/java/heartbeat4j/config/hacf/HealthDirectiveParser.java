package heartbeat4j.config.hacf;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.hacf.HealthDraft.Monitored;
import heartbeat4j.config.hacf.HealthDraft.NotifyLine;
import heartbeat4j.config.hacf.HealthDraft.Tracked;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.Probe;
import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.step.Role;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Parses the health check and notify directives. */
final class HealthDirectiveParser {
  /** A shorter interval would start shells continuously. */
  private static final Duration INTERVAL_MIN = Duration.ofMillis(100);

  private static final Duration TIMEOUT_MIN = Duration.ofMillis(10);
  private static final Duration TIME_MAX = Duration.ofHours(1);
  private static final Duration GRACE_MAX = Duration.ofHours(24);

  private static final Duration MONITOR_INTERVAL = Duration.ofSeconds(5);
  private static final Duration MONITOR_TIMEOUT = Duration.ofSeconds(3);

  /** Many services answer only a moment after their start script has returned. */
  private static final Duration APPLICATION_GRACE = Duration.ofSeconds(15);

  private static final Duration SCRIPT_INTERVAL = Duration.ofSeconds(2);
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
  private static final Duration NOTIFY_TIMEOUT = Duration.ofSeconds(60);

  /** One slow response, or a service that is restarting, must not cause a failover. */
  private static final int FALL_DEFAULT = 2;

  private static final String OFF = "off";

  private static final int RESTARTS_DEFAULT = 1;
  private static final int QUORUM_MAX = 10_000;

  private final ConfigDraft draft;

  HealthDirectiveParser(ConfigDraft draft) {
    this.draft = draft;
  }

  void parseDirective(Place place, Directive directive, String rest) {
    switch (directive) {
      case MONITOR -> parseMonitor(place, rest);
      case TRACK_SCRIPT -> parseTrackScript(place, rest);
      case TRACK_INTERFACE -> parseTrackInterface(place, rest);
      case TRACK_PROCESS -> parseTrackProcess(place, rest);
      case TRACK_FILE -> parseTrackFile(place, rest);
      case NOTIFY -> parseNotify(place, directive, Optional.empty(), rest);
      case NOTIFY_MASTER -> parseNotify(place, directive, Optional.of(Role.MASTER), rest);
      case NOTIFY_BACKUP -> parseNotify(place, directive, Optional.of(Role.BACKUP), rest);
      case NOTIFY_FAULT -> parseNotify(place, directive, Optional.of(Role.FAULT), rest);
      case NOTIFY_STOP -> parseNotify(place, directive, Optional.of(Role.STOP), rest);
      default -> throw new IllegalStateException("directive " + directive + " has no rule");
    }
  }

  private void parseMonitor(Place place, String rest) {
    List<String> keys =
        List.of(
            "interval",
            "timeout",
            "fall",
            "rise",
            "restart",
            "grace",
            ApplicationCheckParser.URL,
            ApplicationCheckParser.COMMAND,
            ApplicationCheckParser.USER);
    DirectiveOptions options = DirectiveOptions.parse(place, "monitor", rest, keys);
    if (options.operands().stream().skip(1).anyMatch(it -> it.contains("://"))) {
      options.error("write url= before the URL, as in url=http://localhost/health");
      return;
    }
    Optional<String> target =
        requireSingleOperand(options, "a group or resource of haresources, as \"monitor httpd\"");
    Duration interval = parseInterval(options, MONITOR_INTERVAL);
    Duration timeout = options.parseDuration("timeout", MONITOR_TIMEOUT, TIMEOUT_MIN, TIME_MAX);
    int fall = parseRiseOrFall(options, "fall", FALL_DEFAULT);
    options.noteIfTimeoutIsLong(interval, timeout, fall);
    int rise = parseRiseOrFall(options, "rise", 1);
    int restarts = options.parseNumber("restart", RESTARTS_DEFAULT, 0, Check.STREAK_MAX);
    Monitor.Method method = ApplicationCheckParser.parseMethod(options);
    Duration defaultGrace = method == Monitor.Method.STATUS ? Duration.ZERO : APPLICATION_GRACE;
    Duration grace = options.parseDuration("grace", defaultGrace, Duration.ZERO, GRACE_MAX);
    if (options.isValid()) {
      draft.health.monitored.add(
          new Monitored(
              place,
              target.orElseThrow(),
              interval,
              timeout,
              fall,
              rise,
              restarts,
              grace,
              method,
              options));
    }
  }

  private static Duration parseInterval(DirectiveOptions options, Duration defaultValue) {
    return options.parseDuration("interval", defaultValue, INTERVAL_MIN, TIME_MAX);
  }

  private static int parseRiseOrFall(DirectiveOptions options, String key, int defaultValue) {
    return options.parseNumber(key, defaultValue, 1, Check.STREAK_MAX);
  }

  /** The line's name argument; reports an error unless there is exactly one. */
  private static Optional<String> requireSingleOperand(DirectiveOptions options, String expected) {
    List<String> arguments = options.operands();
    if (arguments.isEmpty() && options.isValid()) {
      options.error("name %s", expected);
    } else if (arguments.size() > 1) {
      options.error(
          "unexpected argument %s; expected one name, and options such as interval=5s",
          ConfigText.quoted(arguments.get(1)));
    }
    return arguments.stream().findFirst();
  }

  private void parseTrackScript(Place place, String rest) {
    String first = ConfigText.firstWord(rest);
    String name = DirectiveOptions.unquote(first);
    String subject = ("track_script " + ConfigText.printable(name)).strip();
    List<String> keys =
        List.of("interval", "timeout", "fall", "rise", "weight", "user", "groups", "required");
    DirectiveOptions options =
        DirectiveOptions.parseBeforeCommand(place, subject, rest.substring(first.length()), keys);
    if (name.isEmpty() || name.contains("=") || name.startsWith("/")) {
      options.error(
          "write \"track_script NAME COMMAND\", as \"track_script chk_nginx pidof nginx\"");
      return;
    }
    if (!appliesHere(place, options)) {
      return;
    }
    if (CommandValidator.isInSearchPath(draft.hostFacts, name)
        && options.remainingText().matches("[\\w-].*")
        && !CommandValidator.isInSearchPath(
            draft.hostFacts, ConfigText.firstWord(options.remainingText()))) {
      options.error(
          "the first word is the name of the check; write \"track_script NAME %s\"",
          ConfigText.printable(rest));
      return;
    }
    Duration interval = parseInterval(options, SCRIPT_INTERVAL);
    Duration timeout = options.parseDuration("timeout", interval, TIMEOUT_MIN, TIME_MAX);
    options.noteIfTimeoutIsLong(interval, timeout, parseRiseOrFall(options, "fall", FALL_DEFAULT));
    String user = options.valueOrDefault("user", "root");
    Optional<String> command = CommandValidator.parse(draft, options, user);
    if (command.isPresent()) {
      addTrackedCheck(
          place,
          options,
          name,
          new Probe.Script(command.get(), user, interval, timeout),
          FALL_DEFAULT);
    }
  }

  /** A line for other nodes is validated there, because its programs and users may differ. */
  private boolean appliesHere(Place place, DirectiveOptions options) {
    List<String> nodes = options.nodes();
    if (nodes.isEmpty()) {
      return true;
    }
    draft.health.nodeLimits.add(new HealthDraft.NodeLimit(place, nodes));
    return nodes.contains(draft.self.text());
  }

  private void addTrackedCheck(
      Place place, DirectiveOptions options, String name, Probe probe, int defaultFall) {
    int fall = parseRiseOrFall(options, "fall", defaultFall);
    int rise = parseRiseOrFall(options, "rise", 1);
    var weight = options.parseWeight(Check.WEIGHT_MAX);
    boolean required = options.parseFlag("required");
    if (required && weight.isPresent()) {
      options.error(
          "a required check stops its groups, so it cannot have a weight;"
              + " remove weight= or required=");
    }
    if (!CheckName.isValid(name)) {
      options.error(
          "%s is not a valid check name; use 1 to 64 ASCII letters, digits or"
              + " punctuation marks",
          ConfigText.quoted(name));
    }
    if (options.isValid()) {
      if (!options.nodes().isEmpty()) {
        draft.health.nodeSpecificChecks.add(new CheckName(name));
      }
      draft.health.tracked.add(
          new Tracked(
              place, probe, new CheckName(name), fall, rise, weight, options.groups(), required));
    }
  }

  private void parseTrackInterface(Place place, String rest) {
    DirectiveOptions options =
        DirectiveOptions.parse(
            place, "track_interface", rest, List.of("weight", "groups", "required"));
    List<String> names = ConfigText.splitValues(String.join(",", options.operands()));
    if (names.isEmpty() && options.isValid()) {
      options.error("name an interface, as \"track_interface eth1\"");
    }
    if (names.contains(OFF)) {
      parseTrackingOff(place, rest);
      return;
    }
    if (!appliesHere(place, options)) {
      return;
    }
    for (String name : names) {
      if (InterfaceValidator.validateName(place, Directive.TRACK_INTERFACE, name)) {
        addTrackedCheck(place, options, name, new Probe.Interface(name), 1);
      }
    }
  }

  private void parseTrackingOff(Place place, String rest) {
    if (rest.strip().equals(OFF)) {
      draft.health.trackAddressInterfaces = false;
    } else {
      place.error(
          "track_interface: \"off\" must be the only argument; it disables tracking of"
              + " virtual IP interfaces and does not affect other lines");
    }
  }

  private void parseTrackProcess(Place place, String rest) {
    List<String> keys =
        List.of("quorum", "interval", "fall", "rise", "weight", "groups", "required");
    DirectiveOptions options = DirectiveOptions.parse(place, "track_process", rest, keys);
    if (!appliesHere(place, options)) {
      return;
    }
    Optional<String> argument =
        requireSingleOperand(options, "a program, as \"track_process nginx\"");
    String name = argument.map(w -> w.substring(w.lastIndexOf('/') + 1)).orElse("");
    if (name.contains(",")) {
      options.error("only one program per line; write %s alone", ConfigText.beforeAnyOf(",", name));
    }
    int quorum = options.parseNumber("quorum", 1, 1, QUORUM_MAX);
    Duration interval = parseInterval(options, POLL_INTERVAL);
    if (options.isValid()) {
      addTrackedCheck(
          place, options, name, new Probe.Program(name, quorum, interval), FALL_DEFAULT);
    }
  }

  private void parseTrackFile(Place place, String rest) {
    List<String> keys = List.of("interval", "weight", "groups", "required");
    DirectiveOptions options = DirectiveOptions.parse(place, "track_file", rest, keys);
    if (!appliesHere(place, options)) {
      return;
    }
    String path =
        requireSingleOperand(options, "a file, as \"track_file /run/unhealthy\"").orElse("");
    Duration interval = parseInterval(options, POLL_INTERVAL);
    if (options.isValid() && !path.startsWith("/")) {
      options.error("%s is not a full path", ConfigText.quoted(path));
    }
    if (options.isValid()) {
      addTrackedCheck(place, options, path, new Probe.File(path, interval), 1);
    }
  }

  private void parseNotify(Place place, Directive directive, Optional<Role> role, String rest) {
    DirectiveOptions options =
        DirectiveOptions.parseBeforeCommand(
            place, directive.keyword(), rest, List.of("groups", "user", "timeout"));
    if (!appliesHere(place, options)) {
      return;
    }
    Duration timeout = options.parseDuration("timeout", NOTIFY_TIMEOUT, TIMEOUT_MIN, TIME_MAX);
    String user = options.valueOrDefault("user", "root");
    Optional<String> command = CommandValidator.parse(draft, options, user);
    List<String> arguments = ConfigText.splitWords(options.remainingText());
    if (command.isPresent()
        && arguments.size() == 2
        && draft.hostFacts.userExists(DirectiveOptions.unquote(arguments.get(1)))) {
      options.note(
          "%s is an argument of the command; to run as that user, put user=%s before"
              + " the command",
          ConfigText.quoted(arguments.get(1)), ConfigText.printable(arguments.get(1)));
    }
    if (options.isValid() && command.isPresent()) {
      draft.health.notifies.add(
          new NotifyLine(place, role, options.groups(), command.get(), user, timeout));
    }
  }
}
