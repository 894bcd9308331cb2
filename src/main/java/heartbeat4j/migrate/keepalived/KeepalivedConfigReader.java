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
    private final Problems mistakes;
    private final Remarks notes;
    private final StatementValues values;

    private KeepalivedConfigReader(KeepalivedConfig host, Problems mistakes, Remarks notes) {
        this.host = host;
        this.mistakes = mistakes;
        this.notes = notes;
        this.values = new StatementValues(mistakes);
    }

    public static KeepalivedConfig read(
            String node, String file, List<Statement> all, Problems mistakes, Remarks notes) {
        KeepalivedConfig host = new KeepalivedConfig(node, file, all);
        KeepalivedConfigReader reader = new KeepalivedConfigReader(host, mistakes, notes);
        // global_defs supplies the instances' defaults, wherever it is in the file.
        all.stream().filter(s -> s.keyword().equals("global_defs")).forEach(reader::globals);
        all.forEach(reader::top);
        return host;
    }

    private void globals(Statement block) {
        GlobalDefs globals = host.globals;
        notes.repeated(block.inside(), "");
        for (Statement line : block.inside()) {
            switch (line.keyword()) {
                case "notification_email" -> {
                    line.listed().forEach(word -> globals.mailTo.add(word.text()));
                    globals.mailPlace = Optional.of(line.place());
                }
                case "notification_email_from" ->
                        notes.leftOut(
                                line.place(),
                                "notification_email_from: this host's mail program sets the"
                                        + " sender");
                case "smtp_alert" -> {
                    globals.mail = Optional.of(values.truth(line));
                    if (block.inside().stream()
                            .anyMatch(other -> other.title().startsWith("smtp_alert_vrrp"))) {
                        notes.leftOut(
                                line,
                                "smtp_alert: smtp_alert_vrrp overrides it for VRRP instances");
                    }
                }
                case "smtp_server" -> {
                    globals.mailServer = true;
                    notes.unused("global_defs", line);
                }
                case "smtp_alert_checker" -> mailAboutServers(line);
                case "smtp_alert_vrrp" -> globals.mailOfGroups = Optional.of(values.truth(line));
                case "script_user" -> {
                    values.first(line, "a user name");
                    globals.user = values.user(line, 0, notes);
                }
                case "default_interface" ->
                        values.first(line, "an interface")
                                .ifPresent(w -> globals.device = w.text());
                case "vrrp_version" ->
                        values.number(line, 2, 3).ifPresent(n -> globals.version = n);
                case "vrrp_down_timer_adverts" ->
                        values.number(line, 1, 100).ifPresent(n -> globals.downAdverts = n);
                default -> notes.unused("global_defs", line);
            }
        }
    }

    private void mailAboutServers(Statement line) {
        host.globals.mailOfServers = Optional.of(values.truth(line));
        notes.different(
                line.place(),
                "%s: now decides whether ldirectord.cf has an emailalert",
                line.title());
    }

    private void top(Statement block) {
        switch (block.keyword()) {
            case "global_defs" -> {}
            case "vrrp_script" -> watched(block, host.scripts, TrackedItem.Kind.SCRIPT);
            case "vrrp_track_process", "track_process" ->
                    watched(block, host.processes, TrackedItem.Kind.PROCESS);
            case "track_file", "vrrp_track_file" ->
                    watched(block, host.files, TrackedItem.Kind.FILE);
            case "vrrp_instance" -> instance(block, host.instances);
            case "vrrp_sync_group" -> instance(block, host.syncGroups);
            case "virtual_server" -> host.virtualServers.add(block);
            case "virtual_server_group" ->
                    name(block).ifPresent(word -> host.serverGroups.put(word.text(), block));
            default -> notes.unused(KnownKeywords.TOP, block);
        }
    }

    private Optional<Word> name(Statement block) {
        Optional<Word> name = values.first(block, "a name");
        if (name.isPresent() && !block.hasBlock()) {
            mistakes.at(block.place())
                    .error(
                            "expected \"{\" after %s, found the end of the line",
                            ConfigText.quoted(block.title()));
            return Optional.empty();
        }
        return name;
    }

    private void watched(Statement block, Map<String, TrackedItem> into, TrackedItem.Kind kind) {
        Optional<Word> name = name(block);
        if (name.isPresent()) {
            String text = name.get().text();
            new TrackedItemReader(host.globals, values, mistakes, notes)
                    .read(block, text, kind)
                    .ifPresentOrElse(
                            watched -> into.put(text, watched),
                            () -> host.unusable.put(kind.word() + " " + text, block.place()));
        }
    }

    private void instance(Statement block, List<VrrpInstance> into) {
        Optional<Word> name = name(block);
        if (name.isEmpty()) {
            return;
        }
        String text = name.get().text();
        if (into.stream().anyMatch(other -> other.name.equals(text))) {
            mistakes.at(name.get().place())
                    .error(
                            "expected a new name for this %s, found %s a second time",
                            block.keyword(), ConfigText.quoted(text));
            return;
        }
        VrrpInstance instance = new VrrpInstance(block.place(), text, host.globals);
        new VrrpInstanceReader(instance, host.globals, values, mistakes, notes).read(block);
        into.add(instance);
    }
}
