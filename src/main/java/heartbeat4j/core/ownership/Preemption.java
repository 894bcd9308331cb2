package heartbeat4j.core.ownership;

import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.groups.FlapDamping;
import heartbeat4j.core.groups.GroupRunner;
import heartbeat4j.core.message.HealthPenalty;
import heartbeat4j.core.message.OwnershipReport.Handing;

import java.time.Duration;
import java.util.Optional;

/**
 * Decides whether a group that runs here should move to a healthier node or fail back. Forced
 * releases are decided in {@link Candidacy}.
 */
final class Preemption {
    /** A decision to move the group to a node. */
    record Move(NodeName to, Motive motive, String because) {}

    private final Candidacy candidacy;
    private final Electorate electorate;

    private final Stay stay = new Stay();
    private final FlapDamping damping = new FlapDamping();
    private int borne;
    private boolean arrives;
    private Optional<NodeName> home = Optional.empty();
    private Moment homeWellSince = Moment.NEVER;
    private String keptFor = "";
    private Moment retryAt = Moment.LONG_AGO;

    Preemption(Candidacy candidacy, Electorate electorate) {
        this.candidacy = candidacy;
        this.electorate = electorate;
    }

    /** Records a move to or from this node, for flap damping. */
    void moved(Moment now) {
        damping.moved(now, electorate.flaps());
    }

    /** This node now owns the group, possibly through a handover. */
    void begin(Moment now, Optional<Handing> given) {
        arrives = given.isPresent();
        boolean ordered = given.filter(Handing::moved).isPresent();
        stay.begin(now, ordered, given.map(Handing::left).orElse(Duration.ZERO));
        borne = ordered ? lead(now) : 0;
    }

    /** A handover has failed at a stop: the group is restarted here before the next attempt. */
    void stopFailed(Moment now) {
        retryAt = now.plus(GroupRunner.RETRY);
    }

    /** This node no longer owns the group. */
    void end() {
        stay.end();
        keptFor = "";
        home = Optional.empty();
        homeWellSince = Moment.NEVER;
    }

    /** A reload has changed the group's preferred node in a pair. */
    void rehomed(NodeName to) {
        if (to.equals(electorate.self())) {
            stay.end();
        } else {
            stay.expire();
        }
    }

    boolean staysByOrder() {
        return stay.endless();
    }

    /** Why the owner keeps the group although the preferred node could take it. */
    Optional<String> whyAway(NodeName owner) {
        boolean here = owner.equals(electorate.self());
        if (here && stay.ordered()) {
            return Optional.of("moved there by an operator");
        }
        return here && electorate.failsBack()
                ? Optional.of(keptFor).filter(why -> !why.isEmpty())
                : Optional.of(Placement.stays(electorate.failback(), owner));
    }

    /** The flap damping message; may be empty. */
    String heldWords(Moment now) {
        return damping.words(now, electorate.flaps());
    }

    /** How much lower the penalty of the best other node is; 0 if it is not. */
    private int lead(Moment now) {
        if (electorate.points(electorate.self(), candidacy) == 0) {
            return 0;
        }
        return electorate
                .bestOther(now, candidacy)
                .map(other -> electorate.lead(other, candidacy))
                .filter(lead -> lead > 0)
                .orElse(0);
    }

    /**
     * Returns the move that is due. A group that was handed over must run here before it moves on,
     * because the previous owner waits for that.
     */
    Optional<Move> judge(Moment now, boolean runs) {
        arrives &= !runs;
        if (arrives) {
            return Optional.empty();
        }
        String keptBefore = keptFor;
        keptFor = "";
        int lead = lead(now);
        borne = Math.min(borne, lead);
        Optional<Move> move = lead > borne ? toTheFittest(now, lead) : home(now);
        if (keptFor.isEmpty() && move.isPresent() && !now.reached(retryAt)) {
            keptFor = "its last stop failed";
        }
        if (move.isPresent() && !keptFor.isEmpty()) {
            if (keptBefore.isEmpty()) {
                candidacy.tell(
                        "%s not handed over to %s"
                                .formatted(candidacy.bundle().are(), move.get().to()),
                        keptFor);
            }
            return Optional.empty();
        }
        return move;
    }

    private Optional<Move> toTheFittest(Moment now, int lead) {
        NodeName other = electorate.bestOther(now, candidacy).orElseThrow();
        // Leaving an unhealthy node is mandatory, so flap damping does not apply.
        String held = lead == HealthPenalty.UNFIT ? "" : damping.words(now, electorate.flaps());
        keptFor =
                held.isEmpty()
                        ? electorate
                                .unsure(now, other)
                                .or(() -> electorate.pingsAgainst(other, false))
                                .orElse("")
                        : held;
        return Optional.of(new Move(other, Motive.HEALTH, electorate.because(other, candidacy)));
    }

    /** Failback is optional: it waits while the group is flapping or the target is no better. */
    private Optional<Move> home(Moment now) {
        Optional<NodeName> before = home;
        home = electorate.bestBefore(now, candidacy);
        homeWellSince = home.isEmpty() ? Moment.NEVER : home.equals(before) ? homeWellSince : now;
        if (home.isEmpty() || stay.holds(now) || !(stay.over() || electorate.failsBack())) {
            return Optional.empty();
        }
        NodeName to = home.get();
        String held = damping.words(now, electorate.flaps());
        keptFor =
                held.isEmpty()
                        ? electorate
                                .worse(now, to)
                                .or(() -> electorate.pingsAgainst(to, true))
                                .or(() -> stay.over() ? Optional.empty() : notYet(now, to))
                                .orElse("")
                        : held;
        return Optional.of(
                new Move(
                        to,
                        Motive.FAILBACK,
                        stay.over()
                                ? "its placement on this node has expired"
                                : "auto_failback: preferred node %s is available again"
                                        .formatted(to)));
    }

    private Optional<String> notYet(Moment now, NodeName to) {
        return electorate.homecoming().held(now, to, homeWellSince);
    }

    /** Whether a move is held back, for example until the target's health is known. */
    boolean undecided() {
        return !keptFor.isEmpty();
    }

    /** Why the group does not move to the node now, whatever favours the move. */
    Optional<String> heldBack(Moment now, NodeName to) {
        return held(now)
                ? Optional.of(damping.words(now, electorate.flaps()))
                : electorate.unready(now, to, candidacy);
    }

    boolean held(Moment now) {
        return damping.held(now, electorate.flaps());
    }

    Moment wakeAt(Moment now, boolean occupied) {
        Moment wake = damping.wakeAt(now, electorate.flaps());
        if (!occupied) {
            return wake;
        }
        if (!now.reached(retryAt)) {
            wake = Moment.earlier(wake, retryAt);
        }
        Moment well = electorate.homecoming().wakeAt(now, homeWellSince);
        return Moment.earlier(Moment.earlier(wake, well), stay.wakeAt(now));
    }

    /** Why the group stays here, for status output; may be empty. */
    String words(Moment now) {
        String held = damping.words(now, electorate.flaps());
        String against = electorate.against(candidacy);
        String why = held.isEmpty() ? keptFor : held;
        if (against.isEmpty() || !why.isEmpty()) {
            return against.isEmpty() ? why : against + "; " + why;
        }
        return against
                + (lead(now) > 0
                        ? "; an operator moved it to this node"
                        : "; no other node is healthier");
    }
}
