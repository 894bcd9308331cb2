package heartbeat4j.core.heartbeat3;

import static heartbeat4j.core.Notice.Level.INFO;

import heartbeat4j.core.Holdings;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.Body.AskResources.Step;
import heartbeat4j.core.step.Outbox;

/**
 * Ends a hand-over with a Heartbeat that was cancelled here. That knows no word for it: it would
 * wait for an hour, and neither stop nor take part in another one.
 *
 * <pre>
 * NONE --cancelled--> OPEN --it has heard all; we say done--> CLOSED --> HEARD --the next--> NONE
 * </pre>
 */
final class BrokenHandOver {
    /** A Heartbeat acknowledges every tenth message; after so many it will not any more. */
    private static final int UNACKNOWLEDGED_MAX = 50;

    /** It may wait (OPEN), was told that it is over (CLOSED), and has acknowledged that (HEARD). */
    private enum State {
        NONE,
        OPEN,
        CLOSED,
        HEARD
    }

    private final PeerSides other;
    private final Transmitter transmitter;
    private final Outbox outbox;
    private State state = State.NONE;

    /** The last message of ours that it has to hear before the next step. */
    private long said;

    BrokenHandOver(PeerSides other, Transmitter transmitter, Outbox outbox) {
        this.other = other;

        this.transmitter = transmitter;
        this.outbox = outbox;
    }

    /** No other one may begin: a word of this one that comes late would pass for one of that. */
    boolean pending() {
        return state == State.OPEN || state == State.CLOSED;
    }

    /** One of ours sees in the heartbeats that it is off. */
    void calledOff() {
        if (other.plain()) {
            enter(State.OPEN);
        }
    }

    void peerReturned() {
        enter(state);
    }

    /** It has begun a new life, or is in another hand-over: it waits for none before that. */
    void forget() {
        enter(State.NONE);
    }

    /** A word that has moved nothing here: it has agreed too late, or was stopping until now. */
    void inVain(Body.AskResources words) {
        if (words.step() == Step.OTHER || (words.step() == Step.DONE && state != State.NONE)) {
            calledOff();
        }
    }

    /** Called while this node is stable, and in no hand-over. */
    void settle() {
        boolean heard =
                other.peer().acknowledged() >= said
                        || transmitter.lastSent() - said > UNACKNOWLEDGED_MAX;
        if (heard && other.ready()) {
            switch (state) {
                case NONE, HEARD -> {}
                case OPEN -> close();
                case CLOSED -> enter(State.HEARD);
            }
        }
    }

    private void close() {
        outbox.decide(
                INFO,
                "The cancelled hand-over is ended for " + other.name(),
                "it may still wait for it");
        other.followed(other.peer().window().highest());
        // A taker fails to take "none", and then waits as a giver does: for the second word.
        transmitter.send(new Body.AskResources(Holdings.NONE, Step.DONE));
        transmitter.send(new Body.AskResources(Holdings.NONE, Step.DONE));
        enter(State.CLOSED);
    }

    private void enter(State next) {
        state = next;
        said = transmitter.lastSent();
    }
}
