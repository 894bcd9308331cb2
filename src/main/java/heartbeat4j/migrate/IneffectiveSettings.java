package heartbeat4j.migrate;

import heartbeat4j.migrate.keepalived.TrackReference;
import heartbeat4j.migrate.keepalived.VrrpInstance;
import heartbeat4j.migrate.syntax.Remarks;

import java.util.Optional;

/** Reports weights and failback settings that never had their apparent effect in keepalived. */
final class IneffectiveSettings {
    private IneffectiveSettings() {}

    /** In keepalived, a weight causes a failover only if it reverses the order of priorities. */
    static void weight(
            Remarks remarks,
            ImportedGroup unit,
            VrrpInstance instance,
            TrackReference track,
            int weight) {
        if (weight == 0) {
            return;
        }
        String what = "%s %s weight %d".formatted(track.kind().keyword(), track.name(), weight);
        Optional<Integer> lead = unit.rank().lead();
        String ignored = "this never caused a failover in keepalived, because ";
        String here = "; now any healthier node takes over";
        if (unit.sync().filter(sync -> !sync.weighted).isPresent()) {
            remarks.different(
                    track.place(),
                    "%s: %sweights are ignored in a sync group%s",
                    what,
                    ignored,
                    here);
        } else if (instance.effectivePriority() == VrrpInstance.PRIORITY_OWNER) {
            remarks.different(
                    track.place(),
                    "%s: %spriority 255 is never lowered (it is the default with state MASTER)%s",
                    what,
                    ignored,
                    here);
        } else if (instance.nopreempt.isPresent() && !instance.master) {
            remarks.different(
                    track.place(),
                    "%s: %snopreempt prevents a takeover from a node with lower priority%s",
                    what,
                    ignored,
                    here);
        } else if (lead.isPresent() && Math.abs(weight) <= lead.get()) {
            remarks.different(
                    track.place(),
                    "%s: %sthe priorities differ by %d%s",
                    what,
                    ignored,
                    lead.get(),
                    here);
        } else if (lead.isEmpty()) {
            remarks.different(
                    track.place(),
                    "%s: keepalived fails over only if the weight drops the priority below the"
                            + " peer's; now any healthier node takes over",
                    what);
        }
    }

    static void nopreempt(Remarks remarks, VrrpInstance instance) {
        instance.nopreempt
                .filter(_ -> instance.master)
                .ifPresent(
                        place ->
                                remarks.different(
                                        place,
                                        "nopreempt: keepalived ignores it with state MASTER, so"
                                                + " the virtual IP failed back; now it does not."
                                                + " Set auto_failback on for the old behaviour"));
    }
}
