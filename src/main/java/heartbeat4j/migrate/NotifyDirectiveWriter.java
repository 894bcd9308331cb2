package heartbeat4j.migrate;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.diagnostics.SourcePosition;
import heartbeat4j.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.migrate.keepalived.NotifyCommand;
import heartbeat4j.migrate.keepalived.VrrpInstance;
import heartbeat4j.migrate.syntax.Remarks;
import heartbeat4j.migrate.syntax.Statement;
import heartbeat4j.migrate.syntax.Word;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;

/** Writes the notify directives of ha.cf. */
final class NotifyDirectiveWriter {
    private static final String MAIL = "/etc/ha.d/resource.d/MailTo";

    private static final List<String> ROLES = List.of("master", "backup", "fault", "stop");

    private final KeepalivedConfig host;
    private final List<ImportedGroup> units;
    private final Remarks remarks;
    private final List<OutputLine> lines = new ArrayList<>();

    private NotifyDirectiveWriter(
            KeepalivedConfig host, List<ImportedGroup> units, Remarks remarks) {
        this.host = host;
        this.units = units;
        this.remarks = remarks;
    }

    static List<OutputLine> of(KeepalivedConfig host, List<ImportedGroup> units, Remarks remarks) {
        NotifyDirectiveWriter notify = new NotifyDirectiveWriter(host, units, remarks);
        units.forEach(notify::add);
        return notify.lines;
    }

    private void add(ImportedGroup unit) {
        Optional<VrrpInstance> sync = ImportedGroups.syncGroup(unit, host);
        sync.ifPresent(group -> add(unit, group, true));
        unit.members().stream()
                .flatMap(member -> ImportedGroups.counterpart(member, host).stream())
                .forEach(instance -> add(unit, instance, false));
        mail(unit, sync);
    }

    private void add(ImportedGroup unit, VrrpInstance instance, boolean group) {
        // keepalived runs the generic notify command last.
        instance.notifications.stream()
                .sorted(Comparator.comparing(NotifyCommand::isGeneric))
                .forEach(told -> addCommand(unit, instance, group, told));
        routes(unit, "route", instance.routes);
        routes(unit, "rule", instance.rules);
    }

    /** keepalived appends four arguments to a generic notify command. */
    private void addCommand(
            ImportedGroup unit, VrrpInstance instance, boolean group, NotifyCommand told) {
        String user = told.user().map(u -> " user=" + u).orElse("");
        if (!told.isGeneric()) {
            add(told.place(), unit, told.keyword(), user + " " + told.command());
            return;
        }
        String kind = group ? "GROUP" : "INSTANCE";
        for (String role : ROLES) {
            String state = role.toUpperCase(Locale.ROOT);
            String words =
                    "%s %s %s %d"
                            .formatted(kind, quoted(instance.name), state, VrrpInstance.PRIORITY);
            String command = told.command() + " " + words;
            add(told.place(), unit, "notify_" + role, user + " " + command);
        }
        remarks.different(
                told.place(),
                "notify: the command gets the same four arguments as in keepalived, but the last"
                        + " one, the priority, is always %d",
                VrrpInstance.PRIORITY);
    }

    private void add(SourcePosition place, ImportedGroup unit, String word, String rest) {
        String text = word + HealthDirectiveWriter.groups(List.of(unit), units) + rest;
        lines.add(new OutputLine(place, text));
    }

    private void routes(ImportedGroup unit, String kind, List<Statement> all) {
        for (Statement line : all) {
            String words =
                    line.used().stream()
                            .map(Word::text)
                            .filter(word -> !word.equals("no_track"))
                            .map(word -> word.equals("gw") ? "via" : word)
                            .collect(Collectors.joining(" "));
            if (words.contains(" or ")) {
                remarks.leftOut(
                        line.place(),
                        "%s %s: \"ip route\" does not support \"or\"; use nexthop via ADDRESS for"
                                + " each gateway",
                        kind,
                        ConfigText.visible(words));
                continue;
            }
            String put = kind.equals("route") ? "replace" : "add";
            add(line.place(), unit, "notify_master", " ip " + kind + " " + put + " " + words);
            for (String role : ROLES.subList(1, ROLES.size())) {
                add(line.place(), unit, "notify_" + role, " ip " + kind + " del " + words);
            }
            remarks.different(
                    line.place(),
                    "%s %s: now added and removed by notify commands, shortly after the virtual"
                            + " IP",
                    kind,
                    ConfigText.visible(words));
        }
    }

    private void mail(ImportedGroup unit, Optional<VrrpInstance> sync) {
        Optional<VrrpInstance> own = ImportedGroups.counterpart(unit.first(), host);
        boolean wanted =
                sync.flatMap(group -> group.mail)
                        .or(() -> own.flatMap(instance -> instance.mail))
                        .or(() -> host.globals.mailOfGroups)
                        .or(() -> host.globals.mail)
                        .orElse(false);
        if (host.globals.mailPlace.isEmpty()) {
            return;
        }
        SourcePosition place = host.globals.mailPlace.get();
        if (!wanted || !host.globals.mailServer) {
            remarks.leftOut(
                    place,
                    "notification_email: no mail is sent about %s, as in keepalived without %s",
                    unit.title(),
                    wanted ? "smtp_server" : "smtp_alert");
            return;
        }
        String to = String.join(",", host.globals.mailTo);
        String title = quoted(unit.title());
        add(place, unit, "notify_master", " " + MAIL + " " + to + " " + title + " start");
        for (String role : ROLES.subList(1, ROLES.size())) {
            add(place, unit, "notify_" + role, " " + MAIL + " " + to + " " + title + " stop");
        }
        remarks.different(
                place,
                "notification_email: notify commands now run MailTo, which sends mail when a node"
                        + " acquires or releases a group");
    }

    private static String quoted(String name) {
        return name.matches("\\S*") ? name : "'" + name + "'";
    }
}
