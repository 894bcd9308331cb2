package heartbeat4j.migrate.keepalived;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.diagnostics.Problems;
import heartbeat4j.migrate.syntax.KnownKeywords;
import heartbeat4j.migrate.syntax.Remarks;
import heartbeat4j.migrate.syntax.Statement;
import heartbeat4j.migrate.syntax.StatementValues;
import heartbeat4j.migrate.syntax.Word;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Reads the keepalived.conf of one host. */
public final class KeepalivedConfigReader {
    private final KeepalivedConfig host;
    private final Problems problems;
    private final Remarks remarks;
    private final StatementValues values;

    private KeepalivedConfigReader(KeepalivedConfig host, Problems problems, Remarks remarks) {
        this.host = host;
        this.problems = problems;
        this.remarks = remarks;
        this.values = new StatementValues(problems);
    }

    public static KeepalivedConfig read(
            String node,
            String file,
            List<Statement> statements,
            Problems problems,
            Remarks remarks) {
        KeepalivedConfig host = new KeepalivedConfig(node, file, statements);
        KeepalivedConfigReader reader = new KeepalivedConfigReader(host, problems, remarks);
        // global_defs supplies the instances' defaults, wherever it is in the file.
        statements.stream()
                .filter(s -> s.keyword().equals("global_defs"))
                .forEach(reader::readGlobalDefs);
        statements.forEach(reader::readTopLevel);
        return host;
    }

    private void readGlobalDefs(Statement block) {
        GlobalDefs globals = host.globals;
        remarks.reportOverridden(block.children(), "");
        for (Statement line : block.children()) {
            switch (line.keyword()) {
                case "notification_email" -> {
                    line.listEntries().forEach(word -> globals.mailTo.add(word.text()));
                    globals.mailPlace = Optional.of(line.place());
                }
                case "notification_email_from" ->
                        remarks.reportOmitted(
                                line.place(),
                                "notification_email_from: this host's mail program sets the"
                                        + " sender");
                case "smtp_alert" -> {
                    globals.smtpAlert = Optional.of(values.parseFlag(line));
                    if (block.children().stream()
                            .anyMatch(
                                    other ->
                                            other.textWithoutBlock()
                                                    .startsWith("smtp_alert_vrrp"))) {
                        remarks.note(
                                line,
                                "smtp_alert: smtp_alert_vrrp overrides it for VRRP instances");
                    }
                }
                case "smtp_server" -> {
                    globals.hasSmtpServer = true;
                    remarks.reportUnhandled("global_defs", line);
                }
                case "smtp_alert_checker" -> readSmtpAlertChecker(line);
                case "smtp_alert_vrrp" ->
                        globals.smtpAlertVrrp = Optional.of(values.parseFlag(line));
                case "script_user" -> {
                    values.requireFirst(line, "a user name");
                    globals.user = values.parseUser(line, 0, remarks);
                }
                case "default_interface" ->
                        values.requireFirst(line, "an interface")
                                .ifPresent(w -> globals.device = w.text());
                case "vrrp_version" ->
                        values.parseNumber(line, 2, 3).ifPresent(n -> globals.version = n);
                case "vrrp_down_timer_adverts" ->
                        values.parseNumber(line, 1, 100).ifPresent(n -> globals.downAdverts = n);
                default -> remarks.reportUnhandled("global_defs", line);
            }
        }
    }

    private void readSmtpAlertChecker(Statement line) {
        host.globals.smtpAlertChecker = Optional.of(values.parseFlag(line));
        remarks.note(
                line.place(),
                "%s: now decides whether ldirectord.cf has an emailalert",
                line.textWithoutBlock());
    }

    private void readTopLevel(Statement block) {
        switch (block.keyword()) {
            case "global_defs" -> {}
            case "vrrp_script" -> readTrackedItem(block, host.scripts, TrackedItem.Kind.SCRIPT);
            case "vrrp_track_process", "track_process" ->
                    readTrackedItem(block, host.processes, TrackedItem.Kind.PROCESS);
            case "track_file", "vrrp_track_file" ->
                    readTrackedItem(block, host.files, TrackedItem.Kind.FILE);
            case "vrrp_instance" -> readInstance(block, host.instances);
            case "vrrp_sync_group" -> readInstance(block, host.syncGroups);
            case "virtual_server" -> host.virtualServers.add(block);
            case "virtual_server_group" ->
                    readBlockName(block)
                            .ifPresent(word -> host.serverGroups.put(word.text(), block));
            default -> remarks.reportUnhandled(KnownKeywords.TOP, block);
        }
    }

    private Optional<Word> readBlockName(Statement block) {
        Optional<Word> name = values.requireFirst(block, "a name");
        if (name.isPresent() && !block.hasBlock()) {
            problems.at(block.place())
                    .error(
                            "expected \"{\" after %s, found the end of the line",
                            ConfigText.quoted(block.textWithoutBlock()));
            return Optional.empty();
        }
        return name;
    }

    private void readTrackedItem(
            Statement block, Map<String, TrackedItem> into, TrackedItem.Kind kind) {
        Optional<Word> name = readBlockName(block);
        if (name.isPresent()) {
            String text = name.get().text();
            new TrackedItemReader(host.globals, values, problems, remarks)
                    .read(block, text, kind)
                    .ifPresentOrElse(
                            tracked -> into.put(text, tracked),
                            () -> host.unusable.put(kind.keyword() + " " + text, block.place()));
        }
    }

    private void readInstance(Statement block, List<VrrpInstance> into) {
        Optional<Word> name = readBlockName(block);
        if (name.isEmpty()) {
            return;
        }
        String text = name.get().text();
        if (into.stream().anyMatch(other -> other.name.equals(text))) {
            problems.at(name.get().place())
                    .error(
                            "expected a new name for this %s, found %s a second time",
                            block.keyword(), ConfigText.quoted(text));
            return;
        }
        VrrpInstance instance = new VrrpInstance(block.place(), text, host.globals);
        new VrrpInstanceReader(instance, host.globals, values, problems, remarks).read(block);
        into.add(instance);
    }
}
