package heartbeat4j.config.hacf;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.model.AddressRules;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.Heartbeat3Notes;
import heartbeat4j.config.syntax.ValueParser;
import heartbeat4j.config.syntax.ValueParser.Int;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.policy.Failback;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Parses one value of a directive that takes a list; for scalars the last value wins. */
final class ValueDirectives {
  private static final List<String> BAUDS =
      List.of("9600", "19200", "38400", "57600", "115200", "230400", "460800");
  static final List<String> FACILITIES =
      List.of(
          "auth",
          "authpriv",
          "cron",
          "daemon",
          "ftp",
          "kern",
          "lpr",
          "mail",
          "news",
          "security",
          "syslog",
          "user",
          "uucp",
          "local0",
          "local1",
          "local2",
          "local3",
          "local4",
          "local5",
          "local6",
          "local7",
          "none");
  private static final List<String> MANAGER_ON =
      List.of("respawn", "manual", "minimal", "valgrind", "ccm-only");

  private final ConfigDraft draft;
  private final ListMedia media;

  ValueDirectives(ConfigDraft draft) {
    this.draft = draft;
    this.media = new ListMedia(draft);
  }

  void parseValue(Place place, Directive directive, String value) {
    switch (directive) {
      case DEADTIME, DEADPING, INITDEAD, FENCE_DELAY -> parseTime(place, directive, value, 0);
      case ADDRESS_PROBE ->
          parseTimeOrOff(place, directive, value, 1, AddressRules.PROBE_MAX.toMillis());
      case ANNOUNCE_REFRESH ->
          parseTimeOrOff(
              place, directive, value, AddressRules.REFRESH_MIN.toMillis(), Long.MAX_VALUE);
      case ON_STOP_FAILURE ->
          checkOneOf(place, directive, value, List.of("reboot", "fence-me", "block"));
      case SELF_FENCE -> checkOneOf(place, directive, value, List.of("watchdog", "off"));
      case DUAL_STACK -> checkOneOf(place, directive, value, List.of("all", "any"));
      case GROUPS_MOVE -> checkOneOf(place, directive, value, List.of("together", "alone"));
      case ADDRESS_CONFLICT -> checkOneOf(place, directive, value, List.of("refuse", "take"));
      case HOPFUDGE, DEBUG -> parseNumber(place, directive, value, 0, 255);
      case RTPRIO -> parseNumber(place, directive, value, 1, 99);
      case COMPRESSION_THRESHOLD, MAX_REXMIT_DELAY, MEMRESERVE ->
          parseNumber(place, directive, value, 1, Integer.MAX_VALUE);
      case CRMD_SPAWNS_PENGINE -> parseSpawnsPengine(place, directive, value);
      case LOGFACILITY -> checkOneOf(place, directive, value, FACILITIES);
      case HBGENMETHOD -> checkOneOf(place, directive, value, List.of("file", "time"));
      case UUIDFROM -> checkOneOf(place, directive, value, List.of("file", "nodename"));
      case MSGFMT -> checkOneOf(place, directive, value, List.of("classic", "netstring"));
      case COMPRESSION -> checkOneOf(place, directive, value, List.of("zlib", "bz2"));
      case CLUSTER, QUORUM_SERVER, CRM_DAEMON_DIR -> {}
      case LOGFILE, DEBUGFILE -> checkLogFile(place, directive, value);
      case COREROOT -> checkAbsolutePath(place, directive, value);
      case AUTOJOIN -> checkAutojoin(place, value);
      case UDPPORT -> parseUdpport(place, value);
      case ADDRESS_LEASE -> parseAddressLease(place, value);
      case METRICS -> MetricsDirectiveParser.parse(draft, place, value);
      case BAUD -> parseBaud(place, value);
      case WATCHDOG -> checkSingleWatchdog(place);
      case AUTO_FAILBACK -> parseAutoFailback(place, value);
      case NICE_FAILBACK -> parseNiceFailback(place, value);
      case PACEMAKER -> checkResourceManager(place, value);
      case QUORUM -> checkOneOf(place, directive, value, List.of("on", "off"));
      case WITNESS -> parseWitness(place, value);
      case NODE -> parseNode(place, value);
      case ENV -> parseEnv(place, value);
      case BCAST, SERIAL, PING, PING6 -> media.parseValue(place, directive, value);
      default -> parseBySyntax(place, directive, value);
    }
  }

  /** A boolean or a positive time needs no rule of its own. */
  private void parseBySyntax(Place place, Directive directive, String value) {
    switch (directive.syntax()) {
      case BOOLEAN -> parseBoolean(place, directive, value);
      case TIME -> parseTime(place, directive, value, 1);
      case TEXT, NUMBER, LIST, LINE ->
          throw new IllegalStateException("directive " + directive + " has no rule");
    }
  }

  private void parseTime(Place place, Directive directive, String value, long min) {
    OptionalLong millis = ValueParser.parseMillis(ValueParser.inHeartbeatUnits(value));
    if (millis.isEmpty()) {
      place.error(
          "%s %s is not a time; write 500ms, 2, 10s or 5m, without spaces",
          directive, ConfigText.quoted(value));
    } else if (millis.getAsLong() < min) {
      place.error("%s %s is less than a millisecond", directive, ConfigText.quoted(value));
    } else {
      draft.scalars.setMillis(directive, millis.getAsLong());
      if (ValueParser.parseMillis(value).isEmpty()) {
        Heartbeat3Notes.add(place, "the unit of " + value);
      }
    }
  }

  private void parseTimeOrOff(Place place, Directive directive, String value, long min, long max) {
    if (value.equals("off")) {
      draft.scalars.clearDuration(directive);
      return;
    }
    parseTime(place, directive, value, 1);
    Optional<Long> millis = draft.scalars.millis(directive);
    if (millis.isPresent() && (millis.get() < min || millis.get() > max)) {
      String bound = millis.get() < min ? "less than " + min : "more than " + max;
      place.error("%s %s is %s ms; write another time, or off", directive, value, bound);
      draft.scalars.clearDuration(directive);
    }
  }

  private void parseNumber(Place place, Directive directive, String value, int min, int max) {
    Int number = ValueParser.parseInt(value);
    if (number.value() < min || number.value() > max) {
      String range = max == Integer.MAX_VALUE ? "at least " + min : min + " to " + max;
      place.error("%s %s is not a number (%s)", directive, ConfigText.quoted(value), range);
      return;
    }
    if (!number.isPlainNumber()) {
      place.warn(
          "%s %s is read as %d; write a plain number",
          directive, ConfigText.quoted(value), number.value());
    }
    draft.scalars.setNumber(directive, number.value());
  }

  private void parseAddressLease(Place place, String value) {
    int seconds = value.matches("\\d{1,4}") ? Integer.parseInt(value) : 0;
    if (value.equals("auto")) {
      draft.lease = new AddressLease.Auto();
    } else if (value.equals("off")) {
      draft.lease = new AddressLease.Off();
    } else if (seconds > 0 && seconds <= AddressLease.SECONDS_MAX) {
      draft.lease = new AddressLease.Fixed(seconds);
    } else {
      place.error(
          "address_lease %s: write auto, off or whole seconds (1 to %d)",
          ConfigText.quoted(value), AddressLease.SECONDS_MAX);
    }
  }

  private void parseBoolean(Place place, Directive directive, String value) {
    Optional<Boolean> bool = ValueParser.parseBoolean(value);
    if (bool.isEmpty()) {
      place.error("%s %s: write on or off", directive, ConfigText.quoted(value));
    } else {
      draft.scalars.setBool(directive, bool.get());
    }
    if (directive == Directive.TRADITIONAL_COMPRESSION && bool.orElse(false)) {
      place.warn(
          "traditional_compression slows down every message; remove it and use"
              + " \"compression zlib\"");
    }
  }

  private void checkOneOf(Place place, Directive directive, String value, List<String> known) {
    if (!known.contains(value)) {
      place.error(
          "%s %s is not known%s",
          directive,
          ConfigText.quoted(value),
          ConfigText.closestMatch(value, known)
              .map(suggestion -> ", did you mean \"" + suggestion + "\"?")
              .orElse("; write one of " + String.join(", ", known)));
    }
  }

  private static void checkLogFile(Place place, Directive directive, String value) {
    if (!value.startsWith("/")) {
      place.warn("%s %s is not a full path", directive, ConfigText.quoted(value));
    }
  }

  private static void checkAbsolutePath(Place place, Directive directive, String value) {
    if (!value.startsWith("/")) {
      place.error("%s %s is not a full path", directive, ConfigText.quoted(value));
    }
  }

  private static void checkAutojoin(Place place, String value) {
    switch (ConfigText.lowerCase(value)) {
      case "none" -> {}
      case "other", "any" ->
          place.error("autojoin needs a resource manager; list all members with node");
      default -> place.error("autojoin %s: only none is supported", ConfigText.quoted(value));
    }
  }

  private void parseUdpport(Place place, String value) {
    Int port = ValueParser.parseInt(value);
    if (port.value() <= 0 || port.value() > 65535) {
      place.error("udpport %s is not a port (1 to 65535)", ConfigText.quoted(value));
      return;
    }
    if (!port.isPlainNumber()) {
      place.warn("udpport %s is read as %d", ConfigText.quoted(value), port.value());
    }
    draft
        .hostFacts
        .serviceOnPort(port.value())
        .filter(service -> !service.equals("ha-cluster"))
        .ifPresent(s -> place.warn("udpport %d is assigned to the service %s", port.value(), s));
    List<String> earlierMedia =
        draft.portOfType.keySet().stream().map(Directive::keyword).sorted().toList();
    if (!earlierMedia.isEmpty() && port.value() != draft.udpport()) {
      place.warn(
          "udpport must precede the media; %s keep the port of their first line",
          String.join(", ", earlierMedia));
    }
    draft.scalars.setNumber(Directive.UDPPORT, port.value());
  }

  private void parseBaud(Place place, String value) {
    Int number = ValueParser.parseInt(value);
    if (draft.isSet(Directive.BAUD)) {
      place.error("baud occurs twice; keep one of the lines");
    }
    if (!BAUDS.contains("" + number.value())) {
      place.error("baud %s is not one of %s", ConfigText.quoted(value), String.join(", ", BAUDS));
    }
    draft.scalars.setNumber(Directive.BAUD, number.value());
  }

  private void checkSingleWatchdog(Place place) {
    if (draft.isSet(Directive.WATCHDOG)) {
      place.error("watchdog occurs twice; keep one of the lines");
    }
  }

  private void parseAutoFailback(Place place, String value) {
    Optional<Boolean> bool = ValueParser.parseBoolean(value);
    if (ConfigText.lowerCase(value).equals("legacy")) {
      draft.failback = Failback.LEGACY;
      draft.failbackChosen = false;
    } else if (bool.isEmpty()) {
      place.error(
          "auto_failback %s: write on, off, legacy, or for example after 60s",
          ConfigText.quoted(value));
    } else {
      draft.failback = bool.get() ? Failback.ON : Failback.OFF;
      draft.failbackChosen = true;
    }
  }

  /** As in Heartbeat 3, the value is ignored and the effect depends on auto_failback. */
  private void parseNiceFailback(Place place, String value) {
    if (ValueParser.parseBoolean(value).isEmpty()) {
      place.error("nice_failback %s: remove the line, use auto_failback", ConfigText.quoted(value));
      return;
    }
    draft.failback = draft.failbackChosen ? Failback.OFF : Failback.LEGACY;
    place.warn(
        "nice_failback is obsolete and means auto_failback %s here; write auto_failback on"
            + " or off instead",
        draft.failback == Failback.OFF ? "off" : "legacy");
  }

  private void checkResourceManager(Place place, String value) {
    if (draft.isSet(Directive.PACEMAKER)) {
      place.error("crm or pacemaker occurs twice; keep \"crm off\" once");
      return;
    }
    Optional<Boolean> bool = ValueParser.parseBoolean(value);
    boolean on = bool.orElse(MANAGER_ON.contains(ConfigText.lowerCase(value)));
    if (on) {
      place.error(
          "this file is for a cluster managed by Pacemaker, which ignores haresources;"
              + " heartbeat4j manages haresources clusters. Remove the line to use"
              + " haresources");
    } else if (bool.isEmpty()) {
      place.error("crm or pacemaker %s: only off is supported", ConfigText.quoted(value));
    }
  }

  private void parseSpawnsPengine(Place place, Directive directive, String value) {
    parseBoolean(place, directive, value);
    if (draft.isSet(Directive.PACEMAKER)) {
      place.error("%s must precede crm or pacemaker; it has no effect, so remove it", directive);
    }
  }

  private void parseNode(Place place, String value) {
    String name = ConfigText.lowerCase(value);
    if (name.equals("=")) {
      place.warn("\"=\" is not a node name and is ignored; write \"node NAME\"");
    } else if (!NodeName.isValid(name)) {
      place.error(
          "node %s: a name has at most %d characters and no equals sign",
          ConfigText.quoted(value), NodeName.LENGTH_MAX);
    } else if (draft.countNodeAgainstLimit(place)) {
      addNode(place, new NodeName(name));
    }
  }

  private void addNode(Place place, NodeName node) {
    if (!draft.nodes.add(node)) {
      place.warn("node %s is listed twice", ConfigText.quoted(node.text()));
    } else if (!node.text().matches("[a-z0-9_.\\-\\x80-\\xff]+")) {
      place.warn(
          "node %s: unusual characters; compare it with \"uname -n\". ha.cf supports"
              + " neither quoting nor line continuation",
          ConfigText.quoted(node.text()));
    }
  }

  private void parseWitness(Place place, String value) {
    String name = ConfigText.lowerCase(value);
    boolean valid = NodeName.isValid(name);
    if (!valid || !draft.hasNode(new NodeName(name))) {
      parseNode(place, value);
    }
    if (valid) {
      draft.witnesses.add(new NodeName(name));
    }
  }

  private void parseEnv(Place place, String value) {
    int equals = value.indexOf('=');
    if (equals < 0) {
      place.warn(
          "env: an argument without an equals sign is ignored; write NAME=VALUE"
              + " without spaces or commas");
      return;
    }
    if (equals == 0) {
      place.error("env needs a name before the equals sign");
      return;
    }
    draft.env.put(value.substring(0, equals), value.substring(equals + 1));
  }
}
