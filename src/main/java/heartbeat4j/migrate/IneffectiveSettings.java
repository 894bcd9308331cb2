package heartbeat4j.migrate;

import heartbeat4j.migrate.keepalived.TrackReference;
import heartbeat4j.migrate.keepalived.VrrpInstance;
import heartbeat4j.migrate.syntax.Remarks;

import java.util.Optional;

/** Reports weights and failback settings that never had their apparent effect in keepalived. */
final class IneffectiveSettings {
    private IneffectiveSettings() {}

    /** A weight only moves an address when it makes the other node's priority the higher one. */
    static void weight(
            Remarks notes,
            ImportedGroup unit,
            VrrpInstance instance,
            TrackReference track,
            int weight) {
        if (weight == 0) {
            return;
        }
        String what = "%s %s weight %d".formatted(track.kind().word(), track.name(), weight);
        Optional<Integer> lead = unit.rank().lead();
        String ignored = "in keepalived this never moved the address, because ";
        String here = "; here it does: any other node that is less bad takes over";
        if (unit.sync().filter(sync -> !sync.weighted).isPresent()) {
            notes.different(
                    track.place(),
                    "%s: %sweights do not count in a sync group%s",
                    what,
                    ignored,
                    here);
        } else if (instance.effectivePriority() == VrrpInstance.PRIORITY_OWNER) {
            notes.different(
                    track.place(),
                    "%s: %snothing lowers the priority 255 (state MASTER without priority means"
                            + " 255)%s",
                    what,
                    ignored,
                    here);
        } else if (instance.nopreempt.isPresent() && !instance.master) {
            notes.different(
                    track.place(),
                    "%s: %swith nopreempt no node takes over from one of lower priority%s",
                    what,
                    ignored,
                    here);
        } else if (lead.isPresent() && Math.abs(weight) <= lead.get()) {
            notes.different(
                    track.place(),
                    "%s: %sthe priorities are %d apart%s",
                    what,
                    ignored,
                    lead.get(),
                    here);
        } else if (lead.isEmpty()) {
            notes.different(
                    track.place(),
                    "%s: keepalived moves the address only when that makes the other priority the"
                            + " higher one; here any other node that is less bad takes over",
                    what);
        }
    }

    static void nopreempt(Remarks notes, VrrpInstance instance) {
        instance.nopreempt
                .filter(_ -> instance.master)
                .ifPresent(
                        place ->
                                notes.different(
                                        place,
                                        "nopreempt: keepalived ignores it beside state MASTER, and"
                                                + " the address went back; here it stays. Write"
                                                + " auto_failback on for the old behaviour"));
    }
}
