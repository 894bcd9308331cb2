package heartbeat4j.migrate.keepalived;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.diagnostics.Problems;
import heartbeat4j.migrate.syntax.Remarks;
import heartbeat4j.migrate.syntax.Statement;
import heartbeat4j.migrate.syntax.StatementValues;
import heartbeat4j.migrate.syntax.Word;

import java.util.Iterator;
import java.util.List;
import java.util.Optional;

/** Reads a vrrp_instance or a vrrp_sync_group. */
final class VrrpInstanceReader {
    private static final int WEIGHT_MAX = 254;

    private final VrrpInstance instance;
    private final GlobalDefs globals;
    private final StatementValues values;
    private final Problems problems;
    private final Remarks remarks;

    /** Whether the block has a unicast_peer list anywhere. */
    private boolean unicast;

    VrrpInstanceReader(
            VrrpInstance instance,
            GlobalDefs globals,
            StatementValues values,
            Problems problems,
            Remarks remarks) {
        this.instance = instance;
        this.globals = globals;
        this.values = values;
        this.problems = problems;
        this.remarks = remarks;
    }

    void read(Statement block) {
        remarks.repeated(block.inside(), "state|notify.*");
        unicast = block.inside().stream().anyMatch(l -> l.title().startsWith("unicast_peer"));
        // The instance's interface is the default for its virtual IPs, so read it first.
        block.inside().stream()
                .filter(line -> line.keyword().equals("interface"))
                .forEach(line -> device(line));
        for (Statement line : block.inside()) {
            if (line.hasBlock()) {
                list(block.keyword(), line);
            } else {
                setting(block.keyword(), line);
            }
        }
    }

    private void device(Statement line) {
        values.first(line, "an interface").ifPresent(word -> instance.device = word.text());
    }

    private void setting(String table, Statement line) {
        switch (line.keyword()) {
            case "interface", "preempt" -> {}
            case "state" -> state(line);
            case "virtual_router_id" ->
                    values.number(line, 1, 255).ifPresent(n -> instance.router = n);
            case "priority" ->
                    instance.priority = values.number(line, 1, VrrpInstance.PRIORITY_OWNER);
            case "advert_int" ->
                    values.seconds(line, 0.01, 255)
                            .ifPresent(
                                    n -> {
                                        instance.advertMillis = n;
                                        instance.advertPlace = Optional.of(line.place());
                                    });
            case "version" -> values.number(line, 2, 3).ifPresent(n -> instance.version = n);
            case "down_timer_adverts" ->
                    values.number(line, 1, 100).ifPresent(n -> instance.downAdverts = n);
            case "mcast_src_ip", "unicast_src_ip" -> source(line);
            case "mcast_dst_ip" ->
                    remarks.different(
                            line.place(),
                            "mcast_dst_ip: heartbeats use a different multicast group");
            case "nopreempt" -> instance.nopreempt = Optional.of(line.place());
            case "preempt_delay" -> {
                instance.preemptDelayMillis = values.seconds(line, 1000);
                instance.delayPlace = Optional.of(line.place());
            }
            case "dont_track_primary", "dont_track_interface" ->
                    instance.tracksOwnInterface = false;
            case "sync_group_tracking_weight" -> instance.weighted = true;
            case "smtp_alert" -> instance.mail = Optional.of(values.flag(line));
            case "notify", "notify_master", "notify_backup", "notify_fault", "notify_stop" ->
                    notification(line);
            default -> remarks.unused(table, line);
        }
    }

    private void source(Statement line) {
        instance.source = values.first(line, "an address").flatMap(values::withoutPrefix);
        instance.unicast |= line.keyword().startsWith("unicast");
        if (!instance.unicast && !unicast) {
            remarks.different(
                    line.place(),
                    "mcast_src_ip: multicast heartbeats are sent from the interface's own address");
        }
    }

    private void state(Statement line) {
        String word = values.first(line, "MASTER or BACKUP").map(Word::text).orElse("");
        if (word.equals("BACKUP") && instance.master) {
            remarks.leftOut(
                    line.place(), "state BACKUP: ignored after state MASTER, as in keepalived");
            return;
        }
        if (!word.matches("MASTER|BACKUP|")) {
            remarks.different(
                    line.place(),
                    "state %s: treated as BACKUP, as in keepalived",
                    ConfigText.visible(word));
        }
        instance.master = word.equals("MASTER");
        instance.backup = !instance.master;
    }

    private void notification(Statement line) {
        values.first(line, "a command");
        if (instance.notifications.stream()
                .anyMatch(notification -> notification.keyword().equals(line.keyword()))) {
            remarks.leftOut(
                    line, "%s: only the first such command runs, as in keepalived", line.title());
            return;
        }
        Optional<String> user = values.user(line, 1, remarks).or(() -> globals.user);
        CommandConverter.of(line, remarks)
                .ifPresent(
                        command ->
                                instance.notifications.add(
                                        new NotifyCommand(
                                                line.place(), line.keyword(), command, user)));
    }

    private void list(String table, Statement block) {
        List<Statement> lines = block.inside();
        switch (block.keyword()) {
            case "virtual_ipaddress", "virtual_ipaddress_excluded" ->
                    lines.forEach(
                            line ->
                                    VirtualAddress.read(line, instance.device, problems, remarks)
                                            .ifPresent(instance.addresses::add));
            case "unicast_peer" -> {
                instance.unicast = true;
                lines.forEach(this::peer);
            }
            case "group" -> instance.members.addAll(block.listed());
            case "virtual_routes" -> instance.routes.addAll(lines);
            case "virtual_rules" -> instance.rules.addAll(lines);
            case "track_script" -> lines.forEach(line -> track(TrackedItem.Kind.SCRIPT, line));
            case "track_process" -> lines.forEach(line -> track(TrackedItem.Kind.PROCESS, line));
            case "track_file" -> lines.forEach(line -> track(TrackedItem.Kind.FILE, line));
            case "track_interface" ->
                    lines.forEach(line -> track(TrackedItem.Kind.INTERFACE, line));
            default -> remarks.unused(table, block);
        }
    }

    /** Reads a peer's address and its optional TTL limits. */
    private void peer(Statement line) {
        for (Iterator<Word> words = line.used().iterator(); words.hasNext(); ) {
            Word word = words.next();
            if (word.text().matches("min_ttl|max_ttl") && words.hasNext()) {
                words.next();
                remarks.leftOut(
                        word.place(),
                        "%s: not needed, because heartbeats are authenticated",
                        word.text());
            } else {
                values.withoutPrefix(word).ifPresent(instance.peers::add);
            }
        }
    }

    private void track(TrackedItem.Kind kind, Statement line) {
        Optional<Word> option = line.value(0);
        Optional<Integer> weight = Optional.empty();
        if (option.isPresent() && option.get().text().equals("weight")) {
            Optional<Word> number = line.value(1);
            if (number.isEmpty()) {
                problems.at(option.get().place())
                        .error("expected a number after \"weight\", found nothing");
            }
            weight = number.flatMap(word -> values.number(word, -WEIGHT_MAX, WEIGHT_MAX));
        } else if (option.isPresent()) {
            problems.at(option.get().place())
                    .error(
                            "expected \"weight\" or the end of the line, found %s",
                            ConfigText.quoted(option.get().text()));
        }
        boolean reverse = line.value(2).map(Word::text).filter("reverse"::equals).isPresent();
        Word name = line.used().getFirst();
        instance.tracks.add(new TrackReference(name.place(), kind, name.text(), weight, reverse));
    }
}
