package heartbeat4j.core.ownership;

import heartbeat4j.core.CommandResult;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.fencing.Fences;
import heartbeat4j.core.membership.Membership;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.membership.StallDetector;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.HealthReport;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.placement.MoveReason;
import heartbeat4j.core.placement.PingLimits;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.status.Status;
import heartbeat4j.core.step.Event;
import heartbeat4j.core.step.Wait;
import heartbeat4j.core.voting.OnlyPeer;
import heartbeat4j.core.voting.Phase;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Decides which groups this node owns. The desired ownership is recomputed from the current state
 * after every event, so that nothing depends on one message having arrived.
 */
public interface OwnershipProtocol {
    /**
     * Ends all exchanges with peers, because another protocol implementation takes over.
     *
     * @return whether an operator had moved foreign groups to this node
     */
    boolean retire();

    /** Adapts a changed configuration to this protocol. */
    default Policy adapt(Policy changed) {
        return changed;
    }

    /**
     * Called first in every step.
     *
     * @param stalls whether this node has stalled, in which case peer reports may be stale
     * @param event the event that this step handles
     */
    void beginStep(Moment moment, StallDetector stalls, Event event);

    void setPolicy(Policy changed);

    /** Whether the peer takes part in ownership; only the nodes in ha.cf do. */
    boolean concerns(Peer peer);

    // ---- events ----

    void peerDied(Peer peer);

    void peerGenerationChanged(Peer peer, Membership.PeerChange change);

    // ---- expected takeovers ----

    /** The groups that peers are about to hand over to this node. */
    List<GroupName> incomingGroups();

    /** The groups that this node would take over if the peer were dead. */
    List<GroupName> takeoverGroups(Peer silent);

    /**
     * The earliest time at which this node may take over from the peer.
     *
     * @param death when the peer will be declared dead
     */
    Moment takeoverAt(Peer silent, Moment death);

    void arrived(Message message);

    // ---- operator commands ----

    /** Hands groups over. The scope is from this node's viewpoint. */
    CommandResult begin(Holdings scope, MoveReason motive, String because);

    /** Why an automatic move of these groups is postponed. */
    Optional<String> holdsBack(Holdings scope);

    /** Requests groups from peers. */
    CommandResult askForTakeover(String scope);

    /** Moves one group to one node. */
    CommandResult move(Event.OperatorCommand.Move order);

    void leave(String why);

    /** Releases everything and rejoins, because peers may have taken over from this node. */
    void assumeTakenOver(String why);

    /** Sets which moves the ping nodes allow. */
    void setPingLimits(PingLimits limits);

    // ---- evaluation ----

    /** Computes which groups this node should hold, and starts the scripts to get there. */
    void settle(boolean communicationUp);

    Moment wakeAt();

    /** What prevents this node from taking the groups that it should own. */
    List<Wait> waits();

    /** Which of this node's heartbeats the live peers have acknowledged. */
    PeerAcknowledgements acknowledgements();

    // ---- queries ----

    /** How long changes are batched after a heartbeat, since every node answers each heartbeat. */
    default Duration batchDelay() {
        return Duration.ZERO;
    }

    /** When a heartbeat is due ahead of schedule, to renew votes; usually never. */
    Moment extraBeatAt(Moment lastBeat);

    /** Builds the heartbeat that reports what this node holds now. */
    Body.Status heartbeat(String state, Duration deadtime);

    /** Adds this protocol's fields to the node's health report. */
    default HealthReport healthReport(HealthReport alone) {
        return alone;
    }

    /** The state of the tie-breakers, for status output; may be empty. */
    default String tiebreakers() {
        return "";
    }

    /** Whether the only peer knows only local and foreign resource sets. */
    default boolean usesLegacyProtocol() {
        return false;
    }

    Phase phase();

    Holdings mine();

    /** No group is moving and nothing is being negotiated. */
    boolean settled();

    boolean handOverIdle();

    /** The peer, in a two-node cluster. */
    Optional<OnlyPeer> other();

    /** The resource sets that the peer reports holding, in a two-node cluster. */
    Optional<Holdings> heldBy(Peer peer);

    Fences fences();

    RestartRules restartRules();

    /** The quorum status; present only with more than two nodes. */
    default Optional<Status.Quorate> quorum() {
        return Optional.empty();
    }

    /** Adds each group's owner, its target node and the reason to the status. */
    List<Status.GroupView> explained(List<Status.GroupView> views);

    /** The owners of each group, according to the nodes' reports. */
    Map<GroupName, List<NodeName>> ownersByGroup();

    /** Absent with a peer that uses Heartbeat 3's protocol. */
    default Optional<OwnershipState> state() {
        return Optional.empty();
    }

    default boolean leaving() {
        return phase().isLeaving();
    }

    /**
     * Whether no heartbeats are sent or read. Heartbeat 3's protocol cannot report "still stopping"
     * to a peer that has taken over, and that peer would restart.
     */
    default boolean silent() {
        return phase().rejoins() && usesLegacyProtocol();
    }

    default boolean active() {
        return phase().joined();
    }
}
