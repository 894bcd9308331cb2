package heartbeat4j.migrate;

import heartbeat4j.core.Formats;
import heartbeat4j.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.migrate.keepalived.TimeFormat;
import heartbeat4j.migrate.keepalived.VrrpInstance;
import heartbeat4j.migrate.syntax.Remarks;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Writes auto_failback and preempt_delay, which keepalived sets for each instance and host. */
final class FailbackDirectiveWriter {
    private final List<KeepalivedConfig> hosts;
    private final List<ImportedGroup> groups;
    private final Remarks remarks;

    private FailbackDirectiveWriter(
            List<KeepalivedConfig> hosts, List<ImportedGroup> groups, Remarks remarks) {
        this.hosts = hosts;
        this.groups = groups;
        this.remarks = remarks;
    }

    static List<String> of(
            List<KeepalivedConfig> hosts, List<ImportedGroup> groups, Remarks remarks) {
        return new FailbackDirectiveWriter(hosts, groups, remarks).lines();
    }

    private List<String> lines() {
        List<VrrpInstance> deciding = groups.stream().flatMap(this::decidingInstances).toList();
        hosts.stream()
                .flatMap(host -> host.instances.stream())
                .forEach(instance -> reportIgnoredSettings(instance, deciding.contains(instance)));
        return deciding.stream().allMatch(VrrpInstance::preempts)
                ? withFailback(deciding)
                : withoutFailback(deciding);
    }

    /** A group never fails back to its last node, so that node's settings do not count. */
    private Stream<VrrpInstance> decidingInstances(ImportedGroup group) {
        boolean ranked = group.ranking().priorityGap().orElse(0) > 0;
        return hosts.stream()
                .filter(host -> !ranked || !host.node.equals(group.ranking().nodes().getLast()))
                .flatMap(host -> ImportedGroups.instancesOn(group.members(), host).stream());
    }

    private void reportIgnoredSettings(VrrpInstance instance, boolean deciding) {
        String lowest = "does not affect failback on the host with the lowest priority";
        if (instance.nopreempt.isPresent() && (instance.master || !deciding)) {
            remarks.note(
                    instance.nopreempt.get(),
                    "nopreempt: %s, as in keepalived",
                    instance.master ? "has no effect with state MASTER" : lowest);
        }
        if (instance.delayPlace.isPresent() && (!instance.preempts() || !deciding)) {
            remarks.note(
                    instance.delayPlace.get(),
                    "preempt_delay: %s, as in keepalived",
                    deciding ? "has no effect with nopreempt" : lowest);
        }
    }

    private List<String> withoutFailback(List<VrrpInstance> deciding) {
        for (VrrpInstance instance : deciding) {
            if (instance.preempts()) {
                remarks.reportDifferent(
                        instance.place,
                        "%s has no nopreempt, but other instances do; auto_failback"
                                + " is global, so it no longer fails back",
                        instance.name);
                instance.delayPlace.ifPresent(
                        place ->
                                remarks.reportOmitted(
                                        place,
                                        "preempt_delay: has no effect with auto_failback off"));
            }
        }
        return List.of("# No automatic failback, as with nopreempt.", "auto_failback off");
    }

    private List<String> withFailback(List<VrrpInstance> deciding) {
        for (ImportedGroup group : groups) {
            if (group.ranking().priorityGap().equals(Optional.of(0))) {
                remarks.reportDifferent(
                        group.firstInstance().place,
                        "%s has equal priorities, so keepalived did not fail it back;"
                                + " it now prefers %s. Set auto_failback off if no group should"
                                + " fail back",
                        group.keepalivedName(),
                        group.ranking().nodes().getFirst());
            }
        }
        long delay =
                deciding.stream().mapToLong(it -> it.preemptDelayMillis.orElse(0L)).max().orElse(0);
        for (VrrpInstance instance : deciding) {
            if (instance.preemptDelayMillis.orElse(0L) != delay) {
                remarks.reportDifferent(
                        instance.delayPlace.orElse(instance.place),
                        "preempt_delay: all groups use the longest delay, %s",
                        Formats.secondsWithoutUnit(delay));
            }
        }
        List<String> lines =
                new ArrayList<>(
                        List.of("# A group fails back to its preferred node.", "auto_failback on"));
        if (delay > 0) {
            lines.add("preempt_delay " + TimeFormat.withUnit(delay));
        }
        return lines;
    }
}
