package heartbeat4j.core.heartbeat3;

import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.policy.Failback;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.step.Outbox;
import heartbeat4j.core.voting.Phase;

import java.util.Collections;
import java.util.Optional;
import java.util.Set;

/**
 * Special behaviour for a peer that runs Heartbeat 3.0.6. Such a peer reports its resources only on
 * request, takes over from a node that it believes dead, and in legacy mode negotiates only single
 * groups.
 */
final class Heartbeat3Quirks {
    private final LegacyPeerState other;
    private final HoldingsQuery query;
    private final GroupRequests groups;
    private Policy policy;

    Heartbeat3Quirks(
            Policy policy,
            LegacyPeerState other,
            Transmitter transmitter,
            Reports reports,
            ResourceTable resources,
            Outbox outbox) {
        this.policy = policy;
        this.other = other;
        this.query = new HoldingsQuery(transmitter, reports);
        this.groups = new GroupRequests(transmitter, resources, outbox);
    }

    void setPolicy(Policy changed) {
        policy = changed;
    }

    private boolean legacy() {
        return policy.failback() == Failback.LEGACY;
    }

    // ---- events ----

    void forget() {
        query.forget();
        groups.forget();
    }

    void peerRestarted() {
        query.forget();
        groups.askAgain();
    }

    /** A starting Heartbeat 3 peer may have missed the earlier query. */
    void peerStarting(Phase phase) {
        if (phase instanceof Phase.Starting && !legacy() && !other.informed()) {
            query.askAgain();
        }
    }

    void returned(Moment now) {
        if (groupwise()) {
            groups.requestLocal();
        } else {
            groups.askAgain();
        }
        query.returned(now, other);
    }

    /** Heartbeat 3 reports which node it has declared dead in its fencing result. */
    void fenced(Moment now, String node) {
        if (other.isHeartbeat3() && policy.self().text().equals(node)) {
            query.takenForDead(now, other, policy.failback());
        }
    }

    void groupRequested(String key) {
        if (!other.claims() && !key.isEmpty()) {
            groups.requested(other, key);
        }
    }

    void groupAnswered(long sequence, Body.GroupRequestAnswer answer) {
        if (!answer.group().isEmpty()) {
            groups.answered(other, sequence, answer);
        }
    }

    // ---- evaluation ----

    /** Whether groups are requested individually, with no resource reports. */
    boolean groupwise() {
        boolean mute = legacy() || groups.peerHasRequested() || query.unanswered();
        return other.isHeartbeat3() && !other.negotiates() && mute;
    }

    /** Whether the peer expects this node's resource reports. */
    boolean sendsReports() {
        return !legacy() || other.claims() || other.negotiates();
    }

    /**
     * The sets that a joining node keeps. A peer that was already active will not request its local
     * groups, so they are released.
     */
    Holdings firstHoldings(Holdings found) {
        boolean before = other.peer().state().equals(Peer.ACTIVE);
        if (found.local()) {
            groups.requestLocal();
        }
        return before ? found.minus(Holdings.FOREIGN) : found;
    }

    /** The sets that this node should hold while groups are requested individually. */
    Holdings holdings(Holdings mine) {
        boolean theirs = groups.peerHasRequested() || query.undisturbed();
        Holdings kept = theirs ? mine.minus(Holdings.FOREIGN) : mine;
        if (!kept.local()) {
            groups.requestLocal();
        }
        return kept.plus(Holdings.LOCAL);
    }

    /** The local groups that the peer may still be running. */
    Set<GroupName> awaited() {
        return groupwise() ? groups.awaited() : Collections.emptySet();
    }

    boolean settled() {
        return groupwise() && groups.awaited().isEmpty() && !groups.owes() && !other.doubted();
    }

    /** Returns the reason if this node must release everything and rejoin. */
    Optional<String> settle(Moment now, Phase phase, Holdings mine) {
        if (phase.rejoins()) {
            groups.suspend();
        } else {
            groups.settle(now, other);
        }
        boolean joined =
                switch (phase) {
                    case Phase.Init _, Phase.Leaving _, Phase.Left _ -> false;
                    case Phase.Starting _, Phase.Stable _ -> true;
                };
        if (!joined) {
            query.suspend();
            return Optional.empty();
        }
        return query.settle(now, other, mine, policy.failback());
    }

    Moment wakeAt() {
        return Moment.earlier(query.wakeAt(), groups.wakeAt());
    }
}
