package heartbeat4j.core.ownership;

import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.membership.Peer;

/** The other one of two nodes, for rules that hold whatever the two tell each other of groups. */
public interface OnlyPeer {
    Peer peer();

    default NodeName name() {
        return peer().name();
    }

    /** It has stopped everything in order, and will take nothing in its present life. */
    boolean left();

    /** By its last word it had heard this life of ours, and told it how it stands. */
    boolean hasTold();

    /** It may run something: it did not tell this life of ours otherwise, or was about to take. */
    boolean mayHold();

    /** It has heard a heartbeat of ours that went out at that moment or later. */
    boolean heardUsSince(Moment moment);

    /** When it and we last heard each other, by its own word. */
    Moment inTouchAt();

    /** It is active and says nothing of what only ours say: a Heartbeat 3. */
    boolean plain();

    /** It is known to be one of ours. */
    boolean ours();
}
