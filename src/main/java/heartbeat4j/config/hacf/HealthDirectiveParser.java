package heartbeat4j.config.hacf;

import heartbeat4j.config.hacf.HealthDraft.Monitored;
import heartbeat4j.config.hacf.HealthDraft.NotifyLine;
import heartbeat4j.config.hacf.HealthDraft.Tracked;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.Probe;
import heartbeat4j.core.CheckName;
import heartbeat4j.core.policy.Check;
import heartbeat4j.core.step.Role;
import heartbeat4j.diagnostics.Problems.Place;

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
    private static final Duration SCRIPT_INTERVAL = Duration.ofSeconds(2);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(1);
    private static final Duration NOTIFY_TIMEOUT = Duration.ofSeconds(60);

    /** One slow response, or a service that is restarting, must not cause a failover. */
    private static final int FALL = 2;

    private static final String OFF = "off";

    private static final int RESTARTS = 1;
    private static final int QUORUM_MAX = 10_000;

    private final ConfigDraft draft;

    HealthDirectiveParser(ConfigDraft draft) {
        this.draft = draft;
    }

    void apply(Place place, Directive directive, String rest) {
        switch (directive) {
            case MONITOR -> monitor(place, rest);
            case TRACK_SCRIPT -> script(place, rest);
            case TRACK_INTERFACE -> interfaces(place, rest);
            case TRACK_PROCESS -> process(place, rest);
            case TRACK_FILE -> file(place, rest);
            case NOTIFY -> notifyCommand(place, directive, Optional.empty(), rest);
            case NOTIFY_MASTER -> notifyCommand(place, directive, Optional.of(Role.MASTER), rest);
            case NOTIFY_BACKUP -> notifyCommand(place, directive, Optional.of(Role.BACKUP), rest);
            case NOTIFY_FAULT -> notifyCommand(place, directive, Optional.of(Role.FAULT), rest);
            case NOTIFY_STOP -> notifyCommand(place, directive, Optional.of(Role.STOP), rest);
            default -> throw new IllegalStateException("directive " + directive + " has no rule");
        }
    }

    private void monitor(Place place, String rest) {
        List<String> keys = List.of("interval", "timeout", "fall", "rise", "restart", "grace");
        DirectiveOptions settings = DirectiveOptions.among(place, "monitor", rest, keys);
        Optional<String> target =
                onlyArgument(settings, "a group or resource of haresources, as \"monitor httpd\"");
        Duration interval = interval(settings, MONITOR_INTERVAL);
        Duration timeout = settings.time("timeout", MONITOR_TIMEOUT, TIMEOUT_MIN, TIME_MAX);
        int fall = threshold(settings, "fall", FALL);
        settings.checkTimeout(interval, timeout, fall);
        int rise = threshold(settings, "rise", 1);
        int restarts = settings.number("restart", RESTARTS, 0, Check.STREAK_MAX);
        Duration grace = settings.time("grace", Duration.ZERO, Duration.ZERO, GRACE_MAX);
        if (settings.valid()) {
            draft.health.monitored.add(
                    new Monitored(
                            place,
                            target.orElseThrow(),
                            interval,
                            timeout,
                            fall,
                            rise,
                            restarts,
                            grace));
        }
    }

    private static Duration interval(DirectiveOptions settings, Duration usual) {
        return settings.time("interval", usual, INTERVAL_MIN, TIME_MAX);
    }

    private static int threshold(DirectiveOptions settings, String key, int usual) {
        return settings.number(key, usual, 1, Check.STREAK_MAX);
    }

    /** The line's name argument; reports an error unless there is exactly one. */
    private static Optional<String> onlyArgument(DirectiveOptions settings, String what) {
        List<String> words = settings.words();
        if (words.isEmpty() && settings.valid()) {
            settings.error("name %s", what);
        } else if (words.size() > 1) {
            settings.error(
                    "unexpected argument %s; expected one name, and options such as interval=5s",
                    ConfigText.quoted(words.get(1)));
        }
        return words.stream().findFirst();
    }

    private void script(Place place, String rest) {
        String first = ConfigText.firstWord(rest);
        String name = DirectiveOptions.unquoted(first);
        String subject = ("track_script " + ConfigText.visible(name)).strip();
        List<String> keys =
                List.of("interval", "timeout", "fall", "rise", "weight", "user", "groups");
        DirectiveOptions settings =
                DirectiveOptions.before(place, subject, rest.substring(first.length()), keys);
        if (name.isEmpty() || name.contains("=") || name.startsWith("/")) {
            settings.error(
                    "write \"track_script NAME COMMAND\", as \"track_script chk_nginx pidof"
                            + " nginx\"");
            return;
        }
        if (CommandValidator.isProgram(draft.hostFacts, name)
                && settings.rest().matches("[\\w-].*")
                && !CommandValidator.isProgram(
                        draft.hostFacts, ConfigText.firstWord(settings.rest()))) {
            settings.error(
                    "the first word is the name of the check; write \"track_script NAME %s\"",
                    ConfigText.visible(rest));
            return;
        }
        Duration interval = interval(settings, SCRIPT_INTERVAL);
        Duration timeout = settings.time("timeout", interval, TIMEOUT_MIN, TIME_MAX);
        settings.checkTimeout(interval, timeout, threshold(settings, "fall", FALL));
        String user = settings.text("user", "root");
        Optional<String> command = CommandValidator.of(draft.hostFacts, settings, user);
        if (command.isPresent()) {
            track(
                    place,
                    settings,
                    name,
                    new Probe.Script(command.get(), user, interval, timeout),
                    FALL);
        }
    }

    private void track(
            Place place, DirectiveOptions settings, String name, Probe probe, int usualFall) {
        int fall = threshold(settings, "fall", usualFall);
        int rise = threshold(settings, "rise", 1);
        var weight = settings.weight(Check.WEIGHT_MAX);
        if (!CheckName.isValid(name)) {
            settings.error(
                    "%s is not a valid check name; use 1 to 64 ASCII letters, digits or"
                            + " punctuation marks",
                    ConfigText.quoted(name));
        }
        if (settings.valid()) {
            draft.health.tracked.add(
                    new Tracked(
                            place,
                            probe,
                            new CheckName(name),
                            fall,
                            rise,
                            weight,
                            settings.groups()));
        }
    }

    private void interfaces(Place place, String rest) {
        DirectiveOptions settings =
                DirectiveOptions.among(place, "track_interface", rest, List.of("weight", "groups"));
        List<String> names = ConfigText.values(String.join(",", settings.words()));
        if (names.isEmpty() && settings.valid()) {
            settings.error("name an interface, as \"track_interface eth1\"");
        }
        if (names.contains(OFF)) {
            trackingOff(place, rest);
            return;
        }
        for (String name : names) {
            if (InterfaceValidator.validateName(place, Directive.TRACK_INTERFACE, name)) {
                track(place, settings, name, new Probe.Interface(name), 1);
            }
        }
    }

    private void trackingOff(Place place, String rest) {
        if (rest.strip().equals(OFF)) {
            draft.health.addressInterfaces = false;
        } else {
            place.error(
                    "track_interface: \"off\" must be the only argument; it disables tracking of"
                            + " virtual IP interfaces and does not affect other lines");
        }
    }

    private void process(Place place, String rest) {
        List<String> keys = List.of("quorum", "interval", "fall", "rise", "weight", "groups");
        DirectiveOptions settings = DirectiveOptions.among(place, "track_process", rest, keys);
        Optional<String> word = onlyArgument(settings, "a program, as \"track_process nginx\"");
        String name = word.map(w -> w.substring(w.lastIndexOf('/') + 1)).orElse("");
        if (name.contains(",")) {
            settings.error(
                    "only one program per line; write %s alone", ConfigText.untilFirst(",", name));
        }
        int quorum = settings.number("quorum", 1, 1, QUORUM_MAX);
        Duration interval = interval(settings, POLL_INTERVAL);
        if (settings.valid()) {
            track(place, settings, name, new Probe.Program(name, quorum, interval), FALL);
        }
    }

    private void file(Place place, String rest) {
        List<String> keys = List.of("interval", "weight", "groups");
        DirectiveOptions settings = DirectiveOptions.among(place, "track_file", rest, keys);
        String path = onlyArgument(settings, "a file, as \"track_file /run/unhealthy\"").orElse("");
        Duration interval = interval(settings, POLL_INTERVAL);
        if (settings.valid() && !path.startsWith("/")) {
            settings.error("%s is not a full path", ConfigText.quoted(path));
        }
        if (settings.valid()) {
            track(place, settings, path, new Probe.File(path, interval), 1);
        }
    }

    private void notifyCommand(Place place, Directive directive, Optional<Role> role, String rest) {
        DirectiveOptions settings =
                DirectiveOptions.before(
                        place, directive.keyword(), rest, List.of("groups", "user", "timeout"));
        Duration timeout = settings.time("timeout", NOTIFY_TIMEOUT, TIMEOUT_MIN, TIME_MAX);
        String user = settings.text("user", "root");
        Optional<String> command = CommandValidator.of(draft.hostFacts, settings, user);
        List<String> words = ConfigText.words(settings.rest());
        if (command.isPresent()
                && words.size() == 2
                && draft.hostFacts.userExists(DirectiveOptions.unquoted(words.get(1)))) {
            settings.note(
                    "%s is an argument of the command; to run as that user, put user=%s before"
                            + " the command",
                    ConfigText.quoted(words.get(1)), ConfigText.visible(words.get(1)));
        }
        if (settings.valid() && command.isPresent()) {
            draft.health.notifies.add(
                    new NotifyLine(place, role, settings.groups(), command.get(), user, timeout));
        }
    }
}
