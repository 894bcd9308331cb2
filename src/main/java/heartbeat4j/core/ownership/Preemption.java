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
 * Judges whether a group that runs here would be better off elsewhere: where less speaks against
 * the node, or at home. What forces it away is not judged here.
 */
final class Preemption {
    /** A node to which the group is to go. */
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

    /** The group has come here or gone from here, whoever wanted it. */
    void moved(Moment now) {
        damping.moved(now, electorate.flaps());
    }

    /** It runs here from now on; it may have been handed over. */
    void begin(Moment now, Optional<Handing> given) {
        arrives = given.isPresent();
        boolean ordered = given.filter(Handing::moved).isPresent();
        stay.begin(now, ordered, given.map(Handing::left).orElse(Duration.ZERO));
        borne = ordered ? lead(now) : 0;
    }

    /** A hand-over has failed at a stop: the group is restarted here before the next attempt. */
    void stopFailed(Moment now) {
        retryAt = now.plus(GroupRunner.RETRY);
    }

    /** It does not run here any more. */
    void end() {
        stay.end();
        keptFor = "";
        home = Optional.empty();
        homeWellSince = Moment.NEVER;
    }

    /** Its line of haresources names the other one of two nodes now. */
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

    /** Why that owner keeps it although its own node could have it. */
    Optional<String> whyAway(NodeName owner) {
        boolean here = owner.equals(electorate.self());
        if (here && stay.ordered()) {
            return Optional.of("an operator has moved it there");
        }
        return here && electorate.failsBack()
                ? Optional.of(keptFor).filter(why -> !why.isEmpty())
                : Optional.of(Placement.stays(electorate.failback(), owner));
    }

    /** For operators: that it moves too often; may be empty. */
    String heldWords(Moment now) {
        return damping.words(now, electorate.flaps());
    }

    /** So many points better is the fittest of the others. */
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
     * What another node hands over goes nowhere else before it runs here: that one waits for it.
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
        // Away from a node that is unfit is the one move that is needed.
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

    /** Nobody needs this move: it waits while the group moves too often, or gets no better. */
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
                                ? "its time here is over"
                                : "auto_failback: %s is back".formatted(to)));
    }

    private Optional<String> notYet(Moment now, NodeName to) {
        return electorate.homecoming().held(now, to, homeWellSince);
    }

    /** It would go to another node if that were sure of itself, or heard just now. */
    boolean undecided() {
        return !keptFor.isEmpty();
    }

    /** Why it does not go to that node now, whatever else speaks for that. */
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

    /** For operators: why it stays here; may be empty. */
    String words(Moment now) {
        String held = damping.words(now, electorate.flaps());
        String against = electorate.against(candidacy);
        String why = held.isEmpty() ? keptFor : held;
        if (against.isEmpty() || !why.isEmpty()) {
            return against.isEmpty() ? why : against + "; " + why;
        }
        return against
                + (lead(now) > 0 ? "; an operator wants it here" : "; no other node is better");
    }
}
