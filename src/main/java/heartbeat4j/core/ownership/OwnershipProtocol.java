package heartbeat4j.core.ownership;

import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.membership.Membership;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.membership.StallDetector;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.HealthReport;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.status.Status;
import heartbeat4j.core.step.Event;
import heartbeat4j.core.step.Wait;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Decides which groups this node owns. The desired ownership is recomputed from the current state
 * after every event, so that nothing depends on one message having arrived.
 */
public interface OwnershipProtocol {
    /**
     * Other rules follow: what these have begun with other nodes ends.
     *
     * @return whether groups of another node are here by an operator's order
     */
    boolean retire();

    /** A changed configuration as these rules need it. */
    default Policy adapt(Policy changed) {
        return changed;
    }

    /**
     * Comes first in every step.
     *
     * @param pulse tells whether this node was late, so that what others said may be old
     * @param event what this step is about
     */
    void beginStep(Moment moment, StallDetector pulse, Event event);

    void setPolicy(Policy changed);

    /** The rules are about the nodes of ha.cf; another one is only a member. */
    boolean concerns(Peer peer);

    // ---- what happened ----

    void peerDied(Peer peer);

    void peerChangedLife(Peer peer, Membership.LifeChange change);

    // ---- what may happen ----

    /** What other nodes are about to hand over to this one. */
    List<GroupName> coming();

    /** What this node would have to take if that one were dead. */
    List<GroupName> inheritance(Peer silent);

    /**
     * From when on it may take that.
     *
     * @param death when its silence proves it dead
     */
    Moment inherited(Peer silent, Moment death);

    void arrived(Message message);

    // ---- what operators want ----

    /** Gives groups away; returns why not, if not. The scope is from this node's viewpoint. */
    Optional<String> begin(Holdings scope, Motive motive, String because);

    /** Why these groups stay for now although they should move; nobody has ordered that. */
    Optional<String> holdsBack(Holdings scope);

    /** Asks for groups of others; returns why not, if not. */
    Optional<String> askForTakeover(String scope);

    /** Moves one group to one node; returns why not, if not. */
    Optional<String> move(Event.Order.Move order);

    void leave(String why);

    /** We were away for so long that the others have taken over: release first, ask afterwards. */
    void assumeTakenOver(String why);

    /**
     * What the ping nodes allow.
     *
     * @param home groups may go back to a returned node
     * @param away they may go to a node that is fitter
     */
    void heedPings(boolean home, boolean away);

    // ---- what follows ----

    /** Derives what this node should hold now and lets the scripts work it off. */
    void settle(boolean communicationUp);

    Moment wakeAt();

    /** What keeps this node from taking what it should have. */
    List<Wait> waits();

    /** Who of the others would hear what this node says of itself. */
    PeerAcknowledgements listeners();

    // ---- what others may know ----

    /** So long after a heartbeat news wait for more of them: all nodes answer each. */
    default Duration gathers() {
        return Duration.ZERO;
    }

    /** When a heartbeat is due ahead of schedule, to renew votes; usually never. */
    Moment extraBeatAt(Moment lastBeat);

    /** The heartbeat that tells what this node holds now. */
    Body.Status heartbeat(String state, Duration deadtime);

    /** Adds to what this node says of its fitness what these rules know of it. */
    default HealthReport fitness(HealthReport alone) {
        return alone;
    }

    /** How the tie-breakers answer, for operators; may be empty. */
    default String tiebreakers() {
        return "";
    }

    /** The only peer knows only sides. */
    default boolean bySides() {
        return false;
    }

    Phase phase();

    Holdings mine();

    /** No group is moving and nothing is being negotiated. */
    boolean settled();

    boolean handOverIdle();

    /** The other one of two nodes. */
    Optional<OnlyPeer> other();

    /** What another node holds as a whole, where two tell each other. */
    Optional<Holdings> heldBy(Peer peer);

    Fences fences();

    /** Among more than two nodes only. */
    default Optional<Status.Quorate> quorum() {
        return Optional.empty();
    }

    /** Adds who owns each group, where it belongs, and why it stays here. */
    List<Status.GroupView> explained(List<Status.GroupView> views);

    default boolean leaving() {
        return phase() instanceof Phase.Leaving || phase() instanceof Phase.Left;
    }

    /**
     * No heartbeats are sent or read. Heartbeat 3's protocol cannot say "still stopping" to a peer
     * that has taken over, and that peer would restart.
     */
    default boolean silent() {
        return phase().rejoins() && bySides();
    }

    default boolean active() {
        return phase().joined();
    }
}
