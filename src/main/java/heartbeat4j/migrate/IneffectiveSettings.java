package heartbeat4j.migrate;

import heartbeat4j.migrate.keepalived.TrackReference;
import heartbeat4j.migrate.keepalived.VrrpInstance;
import heartbeat4j.migrate.syntax.Remarks;

import java.util.Optional;

/** Reports weights and failback settings that never had their apparent effect in keepalived. */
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
        String newBehaviour = "; now any healthier node takes over";
        if (group.syncGroup().filter(sync -> !sync.weighted).isPresent()) {
            remarks.reportDifferent(
                    track.place(),
                    "%s: %sweights are ignored in a sync group%s",
                    subject,
                    ignored,
                    newBehaviour);
        } else if (instance.effectivePriority() == VrrpInstance.PRIORITY_OWNER) {
            remarks.reportDifferent(
                    track.place(),
                    "%s: %spriority 255 is never lowered (it is the default with state MASTER)%s",
                    subject,
                    ignored,
                    newBehaviour);
        } else if (instance.nopreempt.isPresent() && !instance.master) {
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

    static void checkNopreempt(Remarks remarks, VrrpInstance instance) {
        instance.nopreempt
                .filter(_ -> instance.master)
                .ifPresent(
                        place ->
                                remarks.reportDifferent(
                                        place,
                                        "nopreempt: keepalived ignores it with state MASTER, so"
                                                + " the virtual IP failed back; now it does not."
                                                + " Set auto_failback on for the old behaviour"));
    }
}
