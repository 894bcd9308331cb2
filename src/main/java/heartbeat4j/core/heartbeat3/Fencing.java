package heartbeat4j.core.heartbeat3;

import heartbeat4j.core.Electorate;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.LocalHealth;
import heartbeat4j.core.Member;
import heartbeat4j.core.Moment;
import heartbeat4j.core.Outbox;
import heartbeat4j.core.Policy;
import heartbeat4j.core.Resets;
import heartbeat4j.core.ResourceTable;
import heartbeat4j.core.Transmitter;

/** Tells the rules for fencing what the other node has said in Heartbeat's words; they decide. */
final class Fencing {
    private final Counterpart other;
    private final Electorate electorate;
    private final Member member;
    private final ResourceTable resources;
    private final Resets resets;

    /** As it was when it died: its words are forgotten then. */
    private boolean mayHold = true;

    Fencing(
            Policy policy,
            Counterpart other,
            Electorate electorate,
            ResourceTable resources,
            LocalHealth health,
            Transmitter transmitter,
            Outbox outbox,
            Moment now) {
        this.other = other;
        this.electorate = electorate;
        this.member = electorate.onlyOther().orElseThrow();
        this.resources = resources;
        this.resets =
                new Resets(policy, electorate, _ -> stakes(), health, transmitter, outbox, now);
    }

    private Resets.Stakes stakes() {
        return new Resets.Stakes(
                other, mayHold, () -> resources.names(other.holdings().swapped()).size());
    }

    Resets resets() {
        return resets;
    }

    void setPolicy(Policy changed) {
        electorate.setPolicy(changed);
        resets.setPolicy(changed);
    }

    /**
     * The other node has died.
     *
     * @param open it may have taken something since it told what it holds
     */
    void died(Moment now, boolean open) {
        mayHold = open || other.mayHold();
        resets.died(member);
        // Whose turn it is goes by its last words; the attempt begins later.
        resets.settle(now, true);
    }

    /** It lives: nothing that was found out about its death holds any longer. */
    void heard() {
        mayHold = true;
        member.beginLife();
    }

    /** See {@link Resets#settle}; a node that leaves resets nobody. */
    void settle(Moment now, boolean leaving, boolean undecided) {
        if (other.gone() && !member.off()) {
            member.leave();
        }
        electorate.lookAtSelf(!leaving);
        resets.settle(now, undecided);
    }

    /** This node says in its heartbeats from now on that it holds that. */
    void tells(Moment now, Holdings holdings) {
        // What this node did not hold at a death is in mayHold.
        resets.holds(now, resources.names(holdings), true);
    }

    /** A dead node's groups must not be taken yet. */
    boolean pending() {
        return member.awaitsReset();
    }

    /** The dead node runs nothing: it was reset, or it had told that it holds nothing. */
    boolean certain() {
        return member.left() || resets.certain(member);
    }

    /** It was heard until it was reset: it is as good as left. */
    boolean endedLife() {
        return member.off() && other.peer().alive() && !other.gone();
    }
}
