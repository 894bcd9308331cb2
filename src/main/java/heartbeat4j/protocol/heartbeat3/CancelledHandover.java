package heartbeat4j.protocol.heartbeat3;

import static heartbeat4j.protocol.model.Notice.Level.INFO;

import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Body.AskResources.Step;
import heartbeat4j.protocol.model.step.Outbox;

/**
 * Closes a handover with Heartbeat 3 that this node has cancelled. That protocol has no cancel
 * message: the peer would wait for an hour, and neither shut down nor start another handover.
 *
 * <pre>
 * NONE --cancelled--> OPEN --acked, send done--> CLOSED --acked--> ACKNOWLEDGED
 * ACKNOWLEDGED --next handover--> NONE
 * </pre>
 */
final class CancelledHandover {
  /**
   * Heartbeat 3 acknowledges every tenth message; after this many, no acknowledgement will come.
   */
  private static final int UNACKNOWLEDGED_MAX = 50;

  /** The peer may be waiting (OPEN), was sent "done" (CLOSED), or has ACKNOWLEDGED it. */
  private enum State {
    NONE,
    OPEN,
    CLOSED,
    ACKNOWLEDGED
  }

  private final LegacyPeerState peerState;
  private final Transmitter transmitter;
  private final Outbox outbox;
  private State state = State.NONE;

  /** The last message that the peer must acknowledge before the next step. */
  private long lastSequence;

  CancelledHandover(LegacyPeerState peerState, Transmitter transmitter, Outbox outbox) {
    this.peerState = peerState;

    this.transmitter = transmitter;
    this.outbox = outbox;
  }

  /** While true no handover may begin: a late message of this one would be mistaken for its own. */
  boolean isPending() {
    return state == State.OPEN || state == State.CLOSED;
  }

  /** Records a cancellation. A heartbeat4j peer sees it in the heartbeats and needs nothing. */
  void onCancelled() {
    if (peerState.isHeartbeat3()) {
      transitionTo(State.OPEN);
    }
  }

  void onPeerReturned() {
    transitionTo(state);
  }

  /** The peer has restarted or is in another handover, so it waits for no earlier one. */
  void reset() {
    transitionTo(State.NONE);
  }

  /** Handles a step that had no effect here: the peer agreed late, or has only now stopped. */
  void onStepIgnored(Body.AskResources request) {
    if (request.step() == Step.OTHER || (request.step() == Step.DONE && state != State.NONE)) {
      onCancelled();
    }
  }

  /** Called while this node is stable and no handover is in progress. */
  void advanceIfAcknowledged() {
    boolean acknowledged =
        peerState.peer().acknowledgedSequence() >= lastSequence
            || transmitter.lastSentSequence() - lastSequence > UNACKNOWLEDGED_MAX;
    if (acknowledged && peerState.isReadyForHandover()) {
      switch (state) {
        case NONE, ACKNOWLEDGED -> {}
        case OPEN -> sendClosingMessages();
        case CLOSED -> transitionTo(State.ACKNOWLEDGED);
      }
    }
  }

  private void sendClosingMessages() {
    outbox.logDecision(
        INFO,
        "Closing the cancelled handover with " + peerState.name(),
        "the peer may still be waiting for it to complete");
    peerState.recordHandoverStep(peerState.peer().receiveWindow().highestSequence());
    // "done" is sent twice. A peer that was about to take over fails to take "none" on the
    // first, and then waits for a second, as a releasing peer does.
    transmitter.send(new Body.AskResources(Holdings.NONE, Step.DONE));
    transmitter.send(new Body.AskResources(Holdings.NONE, Step.DONE));
    transitionTo(State.CLOSED);
  }

  private void transitionTo(State next) {
    state = next;
    lastSequence = transmitter.lastSentSequence();
  }
}
