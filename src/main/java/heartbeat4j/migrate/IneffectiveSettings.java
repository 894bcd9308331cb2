package heartbeat4j.migrate;

import heartbeat4j.migrate.keepalived.KeepalivedConfig;
import heartbeat4j.migrate.keepalived.TrackReference;
import heartbeat4j.migrate.keepalived.VrrpInstance;
import heartbeat4j.migrate.syntax.Remarks;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reports weights that never had their apparent effect in keepalived. */
final class IneffectiveSettings {
    private IneffectiveSettings() {}

    /** In keepalived, a weight causes a failover only if it reverses the order of priorities. */
    static void checkWeight(
            Remarks remarks,
            ImportedGroup group,
            VrrpInstance instance,
            TrackReference track,
            int weight) {
        if (weight == 0) {
            return;
        }
        String subject = "%s %s weight %d".formatted(track.kind().keyword(), track.name(), weight);
        Optional<Integer> priorityGap = group.ranking().priorityGap();
        String ignored = "this never caused a failover in keepalived, because ";
        String newBehaviour =
                "; now any healthier node takes over. To prevent that, remove the check from ha.cf";
        if (group.syncGroup().filter(sync -> !sync.weighted).isPresent()) {
            remarks.reportDifferent(
                    track.place(),
                    "%s: keepalived ignores most weights in a sync group%s",
                    subject,
                    newBehaviour);
        } else if (instance.effectivePriority() == VrrpInstance.PRIORITY_OWNER) {
            remarks.reportDifferent(
                    track.place(),
                    "%s: %spriority 255 is never lowered (it is the default with state MASTER)%s",
                    subject,
                    ignored,
                    newBehaviour);
        } else if (group.nopreempt()) {
            remarks.reportDifferent(
                    track.place(),
                    "%s: %snopreempt prevents a takeover from a node with lower priority%s",
                    subject,
                    ignored,
                    newBehaviour);
        } else if (priorityGap.isPresent() && Math.abs(weight) <= priorityGap.get()) {
            remarks.reportDifferent(
                    track.place(),
                    "%s: %sthe priorities differ by %d%s",
                    subject,
                    ignored,
                    priorityGap.get(),
                    newBehaviour);
        } else if (priorityGap.isEmpty()) {
            remarks.reportDifferent(
                    track.place(),
                    "%s: keepalived fails over only if the weight drops the priority below the"
                            + " peer's; now any healthier node takes over",
                    subject);
        }
    }

    /** Reports weights that each outweigh the priority gap, but not in every combination. */
    static void checkCombinedWeights(
            Remarks remarks, ImportedGroup group, List<KeepalivedConfig> hosts) {
        List<Priority> priorities =
                group.ranking().nodes().stream()
                        .flatMap(node -> hosts.stream().filter(host -> host.node.equals(node)))
                        .flatMap(host -> Priority.of(group, host).stream())
                        .toList();
        int gap = group.ranking().priorityGap().orElse(0);
        boolean reportedSingly =
                group.nopreempt()
                        || priorities.stream()
                                .flatMap(it -> it.penalties().stream())
                                .anyMatch(penalty -> 0 < penalty && penalty <= gap);
        for (int i = 0; i < priorities.size() && !reportedSingly; i++) {
            Priority preferred = priorities.get(i);
            if (priorities.stream().skip(i + 1L).anyMatch(preferred::canRankDifferently)) {
                remarks.reportDifferent(
                        group.firstInstance().place,
                        "%s: the node whose failing checks have the lowest total"
                                + " weight now runs the group; for some combinations,"
                                + " keepalived's priorities chose another node. Review the"
                                + " weights in ha.cf",
                        group.keepalivedName());
            }
        }
    }

    /** A host's priority while all checks pass, and each total that failing checks can subtract. */
    private record Priority(int healthy, Set<Integer> penalties) {
        static Optional<Priority> of(ImportedGroup group, KeepalivedConfig host) {
            Set<Integer> sums = new HashSet<>(Set.of(0));
            List<VrrpInstance> instances = ImportedGroups.instancesOn(group.members(), host);
            for (VrrpInstance instance : instances) {
                for (int weight : host.weightsOf(instance)) {
                    List.copyOf(sums).forEach(sum -> sums.add(sum + Math.abs(weight)));
                }
            }
            return instances.stream()
                    .findFirst()
                    .map(first -> new Priority(host.healthyPriorityOf(first), sums));
        }

        boolean canRankDifferently(Priority lower) {
            for (int own : penalties) {
                for (int other : lower.penalties) {
                    int lead = after(own) - lower.after(other);
                    if (own + other > 0 && (own > other ? lead >= 0 : lead <= 0)) {
                        return true;
                    }
                }
            }
            return false;
        }

        private int after(int penalty) {
            return Math.clamp((long) healthy - penalty, 1, VrrpInstance.PRIORITY_OWNER - 1);
        }
    }
}
