package heartbeat4j.core.fencing;

import heartbeat4j.core.Durations;
import heartbeat4j.core.Moment;
import heartbeat4j.core.membership.LocalHealth;
import heartbeat4j.core.policy.FenceDevice;
import heartbeat4j.core.voting.OnlyPeer;

import java.time.Duration;

/**
 * Computes the fencing delay that keeps two disconnected nodes from fencing each other at once.
 * Both use what they knew before they lost contact. If both have current reports, the node with
 * more groups fences immediately and the other later; ha.cf order breaks a tie. A node that lacks
 * the peer's report, or its acknowledgement, comes after that. A node that has seen signs of a
 * local fault since its last acknowledged heartbeat comes last.
 *
 * <p>A delayed node also allows for the time at which the peer declares it dead. That is later if
 * the peer has advertised poor local health, or if this node has requested a longer deadtime, as
 * before a planned restart. Unknown values are assumed to be the worst case.
 *
 * <pre>
 * both know: who holds more groups goes at once, of equals the earlier in ha.cf, the other later
 * who does not know what the other holds, or whether that one knows, goes after that
 * who has a sign since it was heard that the fault is its own goes last
 * </pre>
 */
final class FenceDelay {
    /** The rank offset for a suspected local fault; healthy nodes have ranks 0 to 3. */
    private static final int LAST = 4;

    private final boolean first;
    private final LocalHealth health;
    private Moment since;
    private Duration asked = Duration.ZERO;
    private Duration askedBefore = Duration.ZERO;
    private Moment shortenedAt = Moment.NEVER;

    /** Updated while the peer is alive: both nodes have the same haresources. */
    private boolean sameFiles = true;

    /**
     * Created once per generation.
     *
     * @param first this node precedes the peer in ha.cf
     */
    FenceDelay(boolean first, LocalHealth health, Moment now) {
        this.first = first;
        this.health = health;
        this.since = now;
    }

    /** Records that this node's heartbeats report different groups from now on. */
    void groupsChanged(Moment now) {
        since = now;
    }

    /** With different haresources, each node can count more groups for itself than for its peer. */
    void setSameFiles(boolean same) {
        sameFiles = same;
    }

    /** Records the deadtime that this node's heartbeats advertise from now on. */
    void deadtimeAdvertised(Moment now, Duration deadtime) {
        if (deadtime.compareTo(asked) < 0) {
            askedBefore = Durations.longer(askedBefore, asked);
            shortenedAt = now;
        }
        asked = deadtime;
    }

    /**
     * The delay before this node fences the peer, whose heartbeats have stopped.
     *
     * @param ours the number of groups that this node has reported
     * @param theirs the number that the peer has reported
     */
    Duration wait(FenceDevice device, OnlyPeer other, int ours, int theirs) {
        int rank = rank(other, ours, theirs);
        if (rank == 0 || device.delay().isZero()) {
            return Duration.ZERO;
        }
        return Durations.times(device.delay(), rank).plus(behind(other, rank));
    }

    /** With incomplete knowledge, both count from the latest time either could declare a death. */
    private Duration behind(OnlyPeer other, int rank) {
        Duration limit = other.peer().deadtime();
        Duration theirs = peerDeadtime(other);
        return rank == 1
                ? health.behind(limit, theirs, other.peer().health().health())
                : health.behind(limit, Durations.longer(limit, theirs), LocalHealth.WORST);
    }

    /** The deadtime that the peer may apply to this node, before its local health extends it. */
    private Duration peerDeadtime(OnlyPeer other) {
        return other.acknowledgedSince(shortenedAt) ? asked : Durations.longer(asked, askedBefore);
    }

    private int rank(OnlyPeer other, int ours, int theirs) {
        boolean known = sameFiles && other.hasReported() && other.acknowledgedSince(since);
        if (!known) {
            return first ? 2 : 3;
        }
        boolean before = ours == theirs ? first : ours > theirs;
        return (before ? 0 : 1) + (localFaultSuspected(other) ? LAST : 0);
    }

    /** Whether the peer is unaware of this node's latest sign of a local fault. */
    private boolean localFaultSuspected(OnlyPeer other) {
        return !other.acknowledgedSince(health.lastFaultAt());
    }
}
