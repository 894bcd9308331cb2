package heartbeat4j.core.heartbeat3;

import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.Outbox;
import heartbeat4j.core.Policy;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.membership.LocalHealth;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.ownership.Electorate;
import heartbeat4j.core.ownership.Fences;
import heartbeat4j.core.ownership.PeerVoice;

/** Tells the rules for fencing what the other node has said in Heartbeat's words; they decide. */
final class SideFence {
    private final PeerSides other;
    private final Electorate electorate;
    private final PeerVoice member;
    private final ResourceTable resources;
    private final Fences fences;

    /** As it was when it died: its words are forgotten then. */
    private boolean mayHold = true;

    SideFence(
            Policy policy,
            PeerSides other,
            Electorate electorate,
            ResourceTable resources,
            LocalHealth health,
            Transmitter transmitter,
            Outbox outbox,
            Moment now) {
        this.other = other;
        this.electorate = electorate;
        this.member = electorate.onlyPeer().orElseThrow();
        this.resources = resources;
        this.fences =
                new Fences(policy, electorate, _ -> stakes(), health, transmitter, outbox, now);
    }

    private Fences.Stakes stakes() {
        return new Fences.Stakes(
                other, mayHold, () -> resources.names(other.holdings().swapped()).size());
    }

    Fences fences() {
        return fences;
    }

    void setPolicy(Policy changed) {
        electorate.setPolicy(changed);
        fences.setPolicy(changed);
    }

    /**
     * The other node has died.
     *
     * @param open it may have taken something since it told what it holds
     */
    void died(Moment now, boolean open) {
        mayHold = open || other.mayHold();
        fences.died(member);
        // Whose turn it is goes by its last words; the attempt begins later.
        fences.settle(now, true);
    }

    /** It lives: nothing that was found out about its death holds any longer. */
    void heard() {
        mayHold = true;
        member.beginLife();
    }

    /** See {@link Fences#settle}; a node that leaves resets nobody. */
    void settle(Moment now, boolean leaving, boolean undecided) {
        if (other.gone() && !member.off()) {
            member.leave();
        }
        electorate.lookAtSelf(!leaving);
        fences.settle(now, undecided);
    }

    /** This node says in its heartbeats from now on that it holds that. */
    void tells(Moment now, Holdings holdings) {
        // What this node did not hold at a death is in mayHold.
        fences.holds(now, resources.names(holdings), true);
    }

    /** A dead node's groups must not be taken yet. */
    boolean pending() {
        return member.awaitsFence();
    }

    /** The dead node runs nothing: it was reset, or it had told that it holds nothing. */
    boolean certain() {
        return member.left() || fences.certain(member);
    }

    /** It was heard until it was reset: it is as good as left. */
    boolean endedLife() {
        return member.off() && other.peer().alive() && !other.gone();
    }
}
