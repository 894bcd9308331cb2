package heartbeat4j.core.ownership;

import heartbeat4j.core.Moment;
import heartbeat4j.core.message.HealthPenalty;
import heartbeat4j.core.policy.Timing;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.step.Event;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.TreeSet;

/**
 * Tracks which groups must be evaluated again in a step. Among many nodes hundreds of heartbeats
 * come in a second, and nearly all say what the one before has said: then only those groups are
 * looked at of which something is new, or that are under way.
 */
final class DirtyGroups {
    /**
     * What concerns every group: when it changes, all are judged.
     *
     * @param chooses this node may give its votes to whom it likes
     */
    record Circumstances(
            Phase phase,
            boolean willing,
            boolean quorate,
            boolean chooses,
            HealthPenalty own,
            List<PeerOwnershipState.Standing> members) {}

    private final TreeSet<GroupName> news = new TreeSet<>();
    private Circumstances last =
            new Circumstances(new Phase.Init(), false, false, false, HealthPenalty.NONE, List.of());
    private boolean all = true;
    private Moment allAgain = Moment.LONG_AGO;

    /** Something happened on this node itself: an operator wants something. */
    void all() {
        all = true;
    }

    /** What comes all the time counts only where it changes the circumstances, or is named. */
    void happened(Event event) {
        all |=
                !(event instanceof Event.MessageArrived
                        || event instanceof Event.TimePassed
                        || event instanceof Event.PingAnswered
                        || event instanceof Event.CheckAnswered
                        || event instanceof Event.AddressInterfaces
                        || event instanceof Event.ScriptEnds);
    }

    /** Something is new of these groups. */
    void of(Collection<GroupName> groups) {
        news.addAll(groups);
    }

    /** Whether all are judged in this step. */
    boolean begin(Moment now, Circumstances circumstances, Timing timing) {
        // Once for each heartbeat of this node, whatever seems to be new: a rule that was left out
        // above is late by that at most.
        boolean every = all || now.reached(allAgain) || !circumstances.equals(last);
        if (every) {
            last = circumstances;
            allAgain = now.plus(timing.keepalive());
            all = false;
        }
        return every;
    }

    /** Those of which something is new; they are asked for once. */
    List<GroupName> news() {
        List<GroupName> groups = new ArrayList<>(news);
        news.clear();
        return groups;
    }
}
