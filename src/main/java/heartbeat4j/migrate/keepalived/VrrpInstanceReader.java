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
        remarks.reportOverridden(block.children(), "state|notify.*");
        unicast =
                block.children().stream()
                        .anyMatch(l -> l.textWithoutBlock().startsWith("unicast_peer"));
        // The instance's interface is the default for its virtual IPs, so read it first.
        block.children().stream()
                .filter(line -> line.keyword().equals("interface"))
                .forEach(line -> readInterface(line));
        for (Statement line : block.children()) {
            if (line.hasBlock()) {
                readListBlock(block.keyword(), line);
            } else {
                readSetting(block.keyword(), line);
            }
        }
    }

    private void readInterface(Statement line) {
        values.requireFirst(line, "an interface").ifPresent(word -> instance.device = word.text());
    }

    private void readSetting(String blockType, Statement line) {
        switch (line.keyword()) {
            case "interface", "preempt" -> {}
            case "state" -> readState(line);
            case "virtual_router_id" ->
                    values.parseNumber(line, 1, 255).ifPresent(n -> instance.virtualRouterId = n);
            case "priority" ->
                    instance.priority = values.parseNumber(line, 1, VrrpInstance.PRIORITY_OWNER);
            case "advert_int" ->
                    values.parseSecondsAsMillis(line, 0.01, 255)
                            .ifPresent(
                                    n -> {
                                        instance.advertMillis = n;
                                        instance.advertPlace = Optional.of(line.place());
                                    });
            case "version" -> values.parseNumber(line, 2, 3).ifPresent(n -> instance.version = n);
            case "down_timer_adverts" ->
                    values.parseNumber(line, 1, 100).ifPresent(n -> instance.downAdverts = n);
            case "mcast_src_ip", "unicast_src_ip" -> readSourceAddress(line);
            case "mcast_dst_ip" ->
                    remarks.note(
                            line.place(),
                            "mcast_dst_ip: heartbeats use a different multicast group");
            case "nopreempt" -> instance.nopreempt = Optional.of(line.place());
            case "preempt_delay" -> {
                instance.preemptDelayMillis = values.parseSecondsAsMillis(line, 1000);
                instance.delayPlace = Optional.of(line.place());
            }
            case "dont_track_primary", "dont_track_interface" ->
                    instance.tracksOwnInterface = false;
            case "sync_group_tracking_weight" -> instance.weighted = true;
            case "smtp_alert" -> instance.smtpAlert = Optional.of(values.parseFlag(line));
            case "notify", "notify_master", "notify_backup", "notify_fault", "notify_stop" ->
                    readNotify(line);
            default -> remarks.reportUnhandled(blockType, line);
        }
    }

    private void readSourceAddress(Statement line) {
        instance.source =
                values.requireFirst(line, "an address").flatMap(values::parseAddressIgnoringPrefix);
        instance.unicast |= line.keyword().startsWith("unicast");
        if (!instance.unicast && !unicast) {
            remarks.note(
                    line.place(),
                    "mcast_src_ip: multicast heartbeats are sent from the interface's own address");
        }
    }

    private void readState(Statement line) {
        String word = values.requireFirst(line, "MASTER or BACKUP").map(Word::text).orElse("");
        if (word.equals("BACKUP") && instance.master) {
            remarks.note(
                    line.place(), "state BACKUP: ignored after state MASTER, as in keepalived");
            return;
        }
        if (!word.matches("MASTER|BACKUP|")) {
            remarks.note(
                    line.place(),
                    "state %s: treated as BACKUP, as in keepalived",
                    ConfigText.printable(word));
        }
        instance.master = word.equals("MASTER");
        instance.backup = !instance.master;
    }

    private void readNotify(Statement line) {
        values.requireFirst(line, "a command");
        if (instance.notifications.stream()
                .anyMatch(notification -> notification.keyword().equals(line.keyword()))) {
            remarks.note(
                    line,
                    "%s: only the first such command runs, as in keepalived",
                    line.textWithoutBlock());
            return;
        }
        Optional<String> user = values.parseUser(line, 1, remarks).or(() -> globals.user);
        CommandConverter.convertFirstValue(line, remarks)
                .ifPresent(
                        command ->
                                instance.notifications.add(
                                        new NotifyCommand(
                                                line.place(), line.keyword(), command, user)));
    }

    private void readListBlock(String blockType, Statement block) {
        List<Statement> lines = block.children();
        switch (block.keyword()) {
            case "virtual_ipaddress", "virtual_ipaddress_excluded" ->
                    lines.forEach(
                            line ->
                                    VirtualAddress.read(line, instance.device, problems, remarks)
                                            .ifPresent(instance.addresses::add));
            case "unicast_peer" -> {
                instance.unicast = true;
                lines.forEach(this::readPeer);
            }
            case "group" -> instance.members.addAll(block.listEntries());
            case "virtual_routes" ->
                    lines.forEach(
                            line ->
                                    VirtualRouteReader.readRoute(line, remarks)
                                            .ifPresent(instance.routes::add));
            case "virtual_rules" ->
                    lines.forEach(
                            line ->
                                    VirtualRouteReader.readRule(line, globals, remarks)
                                            .ifPresent(instance.routes::add));
            case "track_script" ->
                    lines.forEach(line -> readTrackReference(TrackedItem.Kind.SCRIPT, line));
            case "track_process" ->
                    lines.forEach(line -> readTrackReference(TrackedItem.Kind.PROCESS, line));
            case "track_file" ->
                    lines.forEach(line -> readTrackReference(TrackedItem.Kind.FILE, line));
            case "track_interface" ->
                    lines.forEach(line -> readTrackReference(TrackedItem.Kind.INTERFACE, line));
            default -> remarks.reportUnhandled(blockType, block);
        }
    }

    /** Reads a peer's address and its optional TTL limits. */
    private void readPeer(Statement line) {
        for (Iterator<Word> words = line.consumeAllWords().iterator(); words.hasNext(); ) {
            Word word = words.next();
            if (word.text().matches("min_ttl|max_ttl") && words.hasNext()) {
                words.next();
                remarks.note(
                        word.place(),
                        "%s: not needed, because heartbeats are authenticated",
                        word.text());
            } else {
                values.parseAddressIgnoringPrefix(word).ifPresent(instance.peers::add);
            }
        }
    }

    private void readTrackReference(TrackedItem.Kind kind, Statement line) {
        Optional<Word> option = line.value(0);
        Optional<Integer> weight = Optional.empty();
        if (option.isPresent() && option.get().text().equals("weight")) {
            Optional<Word> number = line.value(1);
            if (number.isEmpty()) {
                problems.at(option.get().place())
                        .error("expected a number after \"weight\", found nothing");
            }
            weight = number.flatMap(word -> values.parseNumber(word, -WEIGHT_MAX, WEIGHT_MAX));
        } else if (option.isPresent()) {
            problems.at(option.get().place())
                    .error(
                            "expected \"weight\" or the end of the line, found %s",
                            ConfigText.quoted(option.get().text()));
        }
        boolean reverse = line.value(2).map(Word::text).filter("reverse"::equals).isPresent();
        Word name = line.consumeAllWords().getFirst();
        instance.tracks.add(new TrackReference(name.place(), kind, name.text(), weight, reverse));
    }
}
