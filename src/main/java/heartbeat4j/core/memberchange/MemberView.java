package heartbeat4j.core.memberchange;

import heartbeat4j.core.Durations;
import heartbeat4j.core.Generation;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.groups.ConfigChecksums;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.MemberReport.Stage;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.policy.Protection;
import heartbeat4j.core.step.MemberState.Activity;
import heartbeat4j.core.step.MemberState.PeerRecord;

import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks the settings of the present and former members, and records in the {@link MemberLedger}
 * which of them may run groups. It reads heartbeats itself, because the membership table drops
 * those of a node that ha.cf no longer lists.
 */
final class MemberView {
    private final MemberLedger ledger;
    private final Transmitter transmitter;
    private final Moment startedAt;
    private final Map<NodeName, MemberHeartbeat> newest = new TreeMap<>();

    /** The part of {@link #newest} that has not expired. */
    private final Map<NodeName, MemberHeartbeat> live = new TreeMap<>();

    /** When this node sent the newest heartbeat that each peer answered by listing it. */
    private final Map<NodeName, Moment> backedAt = new TreeMap<>();

    /** The live nodes that have other settings or report a difference; usually none. */
    private final SortedSet<NodeName> unsettled = new TreeSet<>();

    private final UnlistedOwners unlisted = new UnlistedOwners();
    private Policy policy;
    private Moment listeningSince;

    MemberView(Moment now, Policy policy, MemberLedger ledger, Transmitter transmitter) {
        this.startedAt = now;
        this.listeningSince = now;
        this.policy = policy;
        this.ledger = ledger;
        this.transmitter = transmitter;
    }

    /** Call after the ledger's settings have changed. */
    void setPolicy(Policy changed) {
        policy = changed;
        newest.keySet().removeIf(node -> !ledger.concerns(node));
        live.keySet().retainAll(newest.keySet());
        backedAt.keySet().retainAll(newest.keySet());
        unsettled.clear();
        live.values().forEach(this::classify);
    }

    // ---- input ----

    void received(Moment now, Message message) {
        Message.Header header = message.header();
        NodeName sender = header.source();
        MemberHeartbeat last = newest.get(sender);
        if (header.sequence() == 0 || sender.equals(policy.self())) {
            return;
        }
        if (message.body() instanceof Body.Status status
                && (last == null || last.precedes(header.generation(), header.sequence()))) {
            boolean continues = last != null && last.generation().equals(header.generation());
            Moment since = continues ? last.receivedSince() : now;
            MemberHeartbeat beat =
                    new MemberHeartbeat(
                            sender, header.generation(), header.sequence(), now, since, status);
            if (ledger.concerns(sender)) {
                read(beat);
            } else {
                readUnlisted(beat);
            }
        } else if (message.body() instanceof Body.ShutdownDone) {
            learnStopped(sender, header.generation());
        }
    }

    private void read(MemberHeartbeat beat) {
        newest.put(beat.sender(), beat);
        live.put(beat.sender(), beat);
        classify(beat);
        recordOmission(beat);
        recordActivity(beat);
        if (beat.unaccounted().contains(policy.self())) {
            backedAt.merge(beat.sender(), acknowledgedAt(beat), Moment::later);
        }
        beat.report().ifPresent(report -> report.stopped().forEach(this::learnStopped));
    }

    /** M6. A sender that does not list this node either may belong to another cluster. */
    private void readUnlisted(MemberHeartbeat beat) {
        boolean ended =
                ledger.stoppedGeneration(beat.sender())
                        .filter(it -> it.compareTo(beat.generation()) >= 0)
                        .isPresent();
        if (!ended && beat.report().isPresent() && !beat.omits(policy.self())) {
            unlisted.received(beat, beat.receivedAt().plus(voteTimeout()));
        }
    }

    /** M7. Other nodes in ha.cf mean a new generation, so an older one proves nothing. */
    private void recordOmission(MemberHeartbeat beat) {
        if (beat.omits(policy.self())) {
            if (beat.generation().compareTo(ledger.peer(beat.sender()).generation()) >= 0) {
                ledger.addOmittingPeer(beat.sender());
            }
        } else if (ledger.omittingPeers().contains(beat.sender()) && isCurrent(beat)) {
            ledger.removeOmittingPeer(beat.sender());
        }
    }

    private void classify(MemberHeartbeat beat) {
        if (beat.stage() != Stage.SETTLED || differs(beat)) {
            unsettled.add(beat.sender());
        } else {
            unsettled.remove(beat.sender());
        }
    }

    /** A heartbeat that may be delayed or replayed can only make the record more cautious. */
    private void recordActivity(MemberHeartbeat beat) {
        boolean idleWitness = !ledger.configured().mayOwn(beat.sender()) && !beat.mayHoldGroups();
        Activity seen = idleWitness ? Activity.IDLE : Activity.ACTIVE;
        if (beat.stage().isChanging() || differs(beat)) {
            seen = beat.mayHoldGroups() ? Activity.FOREIGN : Activity.IDLE;
        }
        PeerRecord known = ledger.peer(beat.sender());
        PeerRecord reported = new PeerRecord(seen, beat.generation(), beat.isGuarded());
        // Heartbeats follow a shutdown notice, and may be in flight when a node is powered off.
        boolean ended =
                known.activity() == Activity.STOPPED
                        && known.generation().equals(beat.generation());
        if (reported.equals(known) || (ended && !(seen.mayRunGroups() && beat.mayHoldGroups()))) {
            return;
        }
        if (isCurrent(beat)) {
            ledger.record(beat.sender(), reported);
        } else {
            boolean cautious = seen == Activity.FOREIGN || !known.activity().mayRunGroups();
            ledger.record(
                    beat.sender(),
                    new PeerRecord(
                            cautious ? seen : known.activity(),
                            newer(known.generation(), beat.generation()),
                            known.guarded() || beat.isGuarded()));
        }
    }

    /** As for votes: it acknowledges this generation, or has reported for a vote timeout. */
    boolean isCurrent(MemberHeartbeat beat) {
        return beat.acknowledges(policy.self(), transmitter.generation())
                || (beat.receivedAt().reached(beat.receivedSince().plus(voteTimeout()))
                        && !(beat.canAcknowledge()
                                && isSuperseded(beat.sender(), beat.generation())));
    }

    /**
     * Whether a later generation of the node is on record. A node that was restored from a backup
     * corrects the record with its first current heartbeat.
     */
    boolean isSuperseded(NodeName node, Generation generation) {
        return generation.compareTo(ledger.peer(node).generation()) < 0;
    }

    /** Whether the heartbeats that preceded this message of a member may be a recording. */
    boolean mayBeReplayed(Message.Header header) {
        MemberHeartbeat beat = newest.get(header.source());
        if (beat == null
                || ledger.isRemoved(beat.sender())
                || !beat.generation().equals(header.generation())) {
            // The membership table does not pass such a message to the ownership rules.
            return false;
        }
        return beat.canAcknowledge()
                ? !isCurrent(beat)
                : isSuperseded(beat.sender(), beat.generation());
    }

    private void learnStopped(NodeName node, Generation generation) {
        if (ledger.concerns(node) && ledger.isRemoved(node)) {
            recordStopped(node, generation);
        }
    }

    /** Records that this generation of the node has ended, unless a newer one is known. */
    void recordStopped(NodeName node, Generation generation) {
        PeerRecord known = ledger.peer(node);
        if (generation.compareTo(known.generation()) >= 0) {
            ledger.record(node, new PeerRecord(Activity.STOPPED, generation, known.guarded()));
        }
    }

    static Generation newer(Generation one, Generation other) {
        return one.compareTo(other) > 0 ? one : other;
    }

    // ---- silence ----

    /** Forgets the heartbeats that have expired; silence counts from this node's last stall. */
    void expire(Moment now, Moment stallFreeSince) {
        listeningSince = stallFreeSince;
        live.values().removeIf(beat -> now.reached(expiresAt(beat)));
        unsettled.retainAll(live.keySet());
        unlisted.expire(now);
    }

    /** A vote that came with the heartbeat stays valid after its sender has stopped. */
    private Moment expiresAt(MemberHeartbeat beat) {
        if (ledger.peer(beat.sender()).activity() == Activity.STOPPED) {
            boolean votes = ledger.configured().quorum() && !ledger.isRemoved(beat.sender());
            return votes ? beat.receivedAt().plus(policy.tiebreakHold()) : beat.receivedAt();
        }
        return Moment.later(beat.receivedAt(), listeningSince)
                .plus(Durations.longer(voteTimeout(), beat.silenceMax()));
    }

    /** Whether the node has been silent for its vote timeout, or for initdead since the start. */
    boolean hasTimedOut(Moment now, NodeName node) {
        return !live.containsKey(node)
                && (newest.containsKey(node) || now.reached(initialWaitEnd()));
    }

    /** Whether a heartbeat of every live peer should have arrived since this generation began. */
    boolean hasListened(Moment now) {
        return now.reached(startedAt.plus(policy.timing().keepalives(2)));
    }

    private Moment initialWaitEnd() {
        return Moment.later(
                startedAt.plus(policy.timing().initdead()), listeningSince.plus(voteTimeout()));
    }

    /** The same in a pair, whose peer may already be one of three. */
    private Duration voteTimeout() {
        return policy.tiebreakWait();
    }

    /** The next time after now at which silence changes something. */
    Moment wakeAt(Moment now) {
        Moment wake = now.reached(initialWaitEnd()) ? Moment.NEVER : initialWaitEnd();
        for (MemberHeartbeat beat : live.values()) {
            wake = Moment.earlier(wake, expiresAt(beat));
        }
        return Moment.earlier(wake, unlisted.wakeAt());
    }

    // ---- queries ----

    Collection<MemberHeartbeat> live() {
        return live.values();
    }

    Optional<MemberHeartbeat> live(NodeName node) {
        return Optional.ofNullable(live.get(node));
    }

    /** The nodes that report running groups although their removal is complete. */
    Set<NodeName> unlistedOwners() {
        return unlisted.nodes();
    }

    /** Whether a live member has other settings or reports a difference. */
    boolean hasUnsettledMember() {
        return !unsettled.isEmpty() && unsettled.stream().anyMatch(node -> !ledger.isRemoved(node));
    }

    /** Whether the sender has another member list, or a protection that this node has dropped. */
    boolean differs(MemberHeartbeat beat) {
        return hasOtherList(beat) || (ledger.isChanging() && keptProtection(beat).isPresent());
    }

    /**
     * An earlier release sends only a checksum, which also covers the order of the nodes. A
     * mismatch may therefore be harmless, and counts only while this node changes its list.
     */
    boolean hasOtherList(MemberHeartbeat beat) {
        if (beat.report().isPresent()) {
            return ledger.isRemoved(beat.sender())
                    || !beat.report().get().members().equals(ledger.configured());
        }
        return ledger.isRemoved(beat.sender())
                || (ledger.isChanging()
                        && !ledger.formerLists().isEmpty()
                        && !ConfigChecksums.haveSameMembers(policy, beat.status().files()));
    }

    /** A protection that the sender's groups rely on, and that this node no longer has. */
    Optional<Protection> keptProtection(MemberHeartbeat beat) {
        return ledger.droppedProtections().stream()
                .filter(it -> beat.has(it) && ledger.configured().mayOwn(beat.sender()))
                .findFirst();
    }

    /** The newest heartbeat of this generation that the sender has received, or 0. */
    long acknowledged(MemberHeartbeat beat) {
        return beat.acknowledged(policy.self(), transmitter.generation());
    }

    /** When this node sent the newest heartbeat that the sender has received. */
    Moment acknowledgedAt(MemberHeartbeat beat) {
        Moment sentAt = transmitter.beatAt(acknowledged(beat));
        return sentAt.equals(Moment.NEVER) ? Moment.LONG_AGO : sentAt;
    }

    /** Since when the peer has promised to allow no start until this node is accounted for. */
    Moment backedAt(NodeName peer) {
        return backedAt.getOrDefault(peer, Moment.LONG_AGO);
    }

    /** The newest promise of any member. */
    Moment lastBackedAt() {
        Moment last = Moment.LONG_AGO;
        for (Map.Entry<NodeName, Moment> backing : backedAt.entrySet()) {
            last =
                    ledger.isRemoved(backing.getKey())
                            ? last
                            : Moment.later(last, backing.getValue());
        }
        return last;
    }
}
