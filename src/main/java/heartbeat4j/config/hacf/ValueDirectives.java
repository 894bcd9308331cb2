package heartbeat4j.config.hacf;

import heartbeat4j.config.model.AddressRules;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.Heartbeat3Notes;
import heartbeat4j.config.syntax.ValueParser;
import heartbeat4j.config.syntax.ValueParser.Int;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.policy.AddressLease;
import heartbeat4j.core.policy.Failback;
import heartbeat4j.diagnostics.Problems.Place;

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

    void apply(Place place, Directive directive, String value) {
        switch (directive) {
            case DEADTIME, DEADPING, INITDEAD, FENCE_DELAY -> time(place, directive, value, 0);
            case KEEPALIVE, WARNTIME, CONN_LOGD_TIME, SCRIPT_TIMEOUT ->
                    time(place, directive, value, 1);
            case ADDRESS_PROBE ->
                    timeOrOff(place, directive, value, 1, AddressRules.PROBE_MAX.toMillis());
            case ANNOUNCE_REFRESH ->
                    timeOrOff(
                            place,
                            directive,
                            value,
                            AddressRules.REFRESH_MIN.toMillis(),
                            Long.MAX_VALUE);
            case ON_STOP_FAILURE ->
                    oneOf(place, directive, value, List.of("reboot", "fence-me", "block"));
            case SELF_FENCE -> oneOf(place, directive, value, List.of("watchdog", "off"));
            case DUAL_STACK -> oneOf(place, directive, value, List.of("all", "any"));
            case GROUPS_MOVE -> oneOf(place, directive, value, List.of("together", "alone"));
            case ADDRESS_CONFLICT -> oneOf(place, directive, value, List.of("refuse", "take"));
            case HOPFUDGE, DEBUG -> number(place, directive, value, 0, 255);
            case RTPRIO -> number(place, directive, value, 1, 99);
            case COMPRESSION_THRESHOLD, MAX_REXMIT_DELAY, MEMRESERVE ->
                    number(place, directive, value, 1, Integer.MAX_VALUE);
            case REALTIME, USE_LOGD, LOG_BADPACK, SYSLOGMSGFMT, COREDUMPS ->
                    bool(place, directive, value);
            case USE_APPHBD, TRADITIONAL_COMPRESSION -> bool(place, directive, value);
            case RECORD_CONFIG_CHANGES, RECORD_PENGINE_INPUTS, ENABLE_CONFIG_WRITES ->
                    bool(place, directive, value);
            case CRMD_SPAWNS_PENGINE -> spawnsPengine(place, directive, value);
            case LOGFACILITY -> oneOf(place, directive, value, FACILITIES);
            case HBGENMETHOD -> oneOf(place, directive, value, List.of("file", "time"));
            case UUIDFROM -> oneOf(place, directive, value, List.of("file", "nodename"));
            case MSGFMT -> oneOf(place, directive, value, List.of("classic", "netstring"));
            case COMPRESSION -> oneOf(place, directive, value, List.of("zlib", "bz2"));
            case CLUSTER, QUORUM_SERVER, CRM_DAEMON_DIR -> {}
            case LOGFILE, DEBUGFILE -> logFile(place, directive, value);
            case COREROOT -> absolute(place, directive, value);
            case AUTOJOIN -> autojoin(place, value);
            case UDPPORT -> udpport(place, value);
            case ADDRESS_LEASE -> addressLease(place, value);
            case METRICS -> MetricsDirectiveParser.parse(draft, place, value);
            case BAUD -> baud(place, value);
            case WATCHDOG -> watchdog(place);
            case AUTO_FAILBACK -> autoFailback(place, value);
            case NICE_FAILBACK -> niceFailback(place, value);
            case PACEMAKER -> resourceManager(place, value);
            case QUORUM -> oneOf(place, directive, value, List.of("on", "off"));
            case WITNESS -> witness(place, value);
            case NODE -> node(place, value);
            case ENV -> env(place, value);
            case BCAST, SERIAL, PING, PING6 -> media.apply(place, directive, value);
            default -> throw new IllegalStateException("directive " + directive + " has no rule");
        }
    }

    private void time(Place place, Directive directive, String value, long least) {
        OptionalLong millis = ValueParser.millis(ValueParser.inHeartbeatUnits(value));
        if (millis.isEmpty()) {
            place.error(
                    "%s %s is not a time; write 500ms, 2, 10s or 5m, without spaces",
                    directive, ConfigText.quoted(value));
        } else if (millis.getAsLong() < least) {
            place.error("%s %s is less than a millisecond", directive, ConfigText.quoted(value));
        } else {
            draft.scalars.setMillis(directive, millis.getAsLong());
            if (ValueParser.millis(value).isEmpty()) {
                Heartbeat3Notes.add(place, "the unit of " + value);
            }
        }
    }

    private void timeOrOff(Place place, Directive directive, String value, long least, long most) {
        if (value.equals("off")) {
            draft.scalars.clearDuration(directive);
            return;
        }
        time(place, directive, value, 1);
        Optional<Long> millis = draft.scalars.millis(directive);
        if (millis.isPresent() && (millis.get() < least || millis.get() > most)) {
            String bound = millis.get() < least ? "less than " + least : "more than " + most;
            place.error("%s %s is %s ms; write another time, or off", directive, value, bound);
            draft.scalars.clearDuration(directive);
        }
    }

    private void number(Place place, Directive directive, String value, int least, int most) {
        Int number = ValueParser.integer(value);
        if (number.value() < least || number.value() > most) {
            String range = most == Integer.MAX_VALUE ? "at least " + least : least + " to " + most;
            place.error("%s %s is not a number (%s)", directive, ConfigText.quoted(value), range);
            return;
        }
        if (!number.clean()) {
            place.warn(
                    "%s %s is read as %d; write a plain number",
                    directive, ConfigText.quoted(value), number.value());
        }
        draft.scalars.setNumber(directive, number.value());
    }

    private void addressLease(Place place, String value) {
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

    private void bool(Place place, Directive directive, String value) {
        Optional<Boolean> bool = ValueParser.bool(value);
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

    private void oneOf(Place place, Directive directive, String value, List<String> known) {
        if (!known.contains(value)) {
            place.error(
                    "%s %s is not known%s",
                    directive,
                    ConfigText.quoted(value),
                    ConfigText.nearest(value, known)
                            .map(near -> ", did you mean \"" + near + "\"?")
                            .orElse("; write one of " + String.join(", ", known)));
        }
    }

    private static void logFile(Place place, Directive directive, String value) {
        if (!value.startsWith("/")) {
            place.warn("%s %s is not a full path", directive, ConfigText.quoted(value));
        }
    }

    private static void absolute(Place place, Directive directive, String value) {
        if (!value.startsWith("/")) {
            place.error("%s %s is not a full path", directive, ConfigText.quoted(value));
        }
    }

    private static void autojoin(Place place, String value) {
        switch (ConfigText.lowerCase(value)) {
            case "none" -> {}
            case "other", "any" ->
                    place.error("autojoin needs a resource manager; list all members with node");
            default -> place.error("autojoin %s: only none is supported", ConfigText.quoted(value));
        }
    }

    private void udpport(Place place, String value) {
        Int port = ValueParser.integer(value);
        if (port.value() <= 0 || port.value() > 65535) {
            place.error("udpport %s is not a port (1 to 65535)", ConfigText.quoted(value));
            return;
        }
        if (!port.clean()) {
            place.warn("udpport %s is read as %d", ConfigText.quoted(value), port.value());
        }
        draft.hostFacts
                .serviceOf(port.value())
                .filter(service -> !service.equals("ha-cluster"))
                .ifPresent(
                        s ->
                                place.warn(
                                        "udpport %d is assigned to the service %s",
                                        port.value(), s));
        List<String> before =
                draft.portOfType.keySet().stream().map(Directive::keyword).sorted().toList();
        if (!before.isEmpty() && port.value() != draft.udpport()) {
            place.warn(
                    "udpport must precede the media; %s keep the port of their first line",
                    String.join(", ", before));
        }
        draft.scalars.setNumber(Directive.UDPPORT, port.value());
    }

    private void baud(Place place, String value) {
        Int number = ValueParser.integer(value);
        if (draft.occurred(Directive.BAUD)) {
            place.error("baud occurs twice; keep one of the lines");
        }
        if (!BAUDS.contains("" + number.value())) {
            place.error(
                    "baud %s is not one of %s", ConfigText.quoted(value), String.join(", ", BAUDS));
        }
        draft.scalars.setNumber(Directive.BAUD, number.value());
    }

    private void watchdog(Place place) {
        if (draft.occurred(Directive.WATCHDOG)) {
            place.error("watchdog occurs twice; keep one of the lines");
        }
    }

    private void autoFailback(Place place, String value) {
        Optional<Boolean> bool = ValueParser.bool(value);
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
    private void niceFailback(Place place, String value) {
        if (ValueParser.bool(value).isEmpty()) {
            place.error(
                    "nice_failback %s: remove the line, use auto_failback",
                    ConfigText.quoted(value));
            return;
        }
        draft.failback = draft.failbackChosen ? Failback.OFF : Failback.LEGACY;
        place.warn(
                "nice_failback is obsolete and means auto_failback %s here; write auto_failback on"
                        + " or off instead",
                draft.failback == Failback.OFF ? "off" : "legacy");
    }

    private void resourceManager(Place place, String value) {
        if (draft.occurred(Directive.PACEMAKER)) {
            place.error("crm or pacemaker occurs twice; keep \"crm off\" once");
            return;
        }
        Optional<Boolean> bool = ValueParser.bool(value);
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

    private void spawnsPengine(Place place, Directive directive, String value) {
        bool(place, directive, value);
        if (draft.occurred(Directive.PACEMAKER)) {
            place.error(
                    "%s must precede crm or pacemaker; it has no effect, so remove it", directive);
        }
    }

    private void node(Place place, String value) {
        String name = ConfigText.lowerCase(value);
        if (name.equals("=")) {
            place.warn("\"=\" is not a node name and is ignored; write \"node NAME\"");
        } else if (!NodeName.isValid(name)) {
            place.error(
                    "node %s: a name has at most %d characters and no equals sign",
                    ConfigText.quoted(value), NodeName.LENGTH_MAX);
        } else if (draft.countNode(place)) {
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

    private void witness(Place place, String value) {
        String name = ConfigText.lowerCase(value);
        boolean valid = NodeName.isValid(name);
        if (!valid || !draft.knows(new NodeName(name))) {
            node(place, value);
        }
        if (valid) {
            draft.witnesses.add(new NodeName(name));
        }
    }

    private void env(Place place, String value) {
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
