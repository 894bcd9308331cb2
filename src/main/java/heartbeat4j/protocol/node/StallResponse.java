package heartbeat4j.protocol.node;

import static heartbeat4j.protocol.model.Notice.Level.ERROR;
import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.membership.LocalHealth;
import heartbeat4j.protocol.membership.StallDetector;
import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.ownership.LeaveCommands;

/** Responds to this node's own stalls: it reports them, and rejoins after a long one. */
record StallResponse(StallDetector stallDetector, LeaveCommands ownership, Outbox outbox) {
  /**
   * Called first in every step.
   *
   * @param hasPeers another node, also one that is being removed, may have taken over
   */
  void warnOrRejoin(StallDetector.Lateness lateness, boolean hasPeers) {
    switch (lateness) {
      case PUNCTUAL -> {}
      case STALLED ->
          outbox.log(
              WARN,
              "This node was stalled (%s late): processing the backlog first."
                  .formatted(Formats.roundedDuration(stallDetector.lastStallDuration())));
      case PAST_DEADTIME -> {
        if (hasPeers) {
          outbox.log(ERROR, "No local heartbeat. Forcing restart.");
          ownership.releaseAndRejoin("this node was stalled for longer than deadtime");
        }
      }
    }
  }

  /** Updates the local health score, and logs a change of it. */
  void updateHealth(Moment now, Policy policy) {
    LocalHealth health = stallDetector.localHealth();
    health.decayScore(now, policy.timing());
    health
        .pollScoreChangeMessage(now, policy.timing())
        .ifPresent(text -> outbox.log(health.score() == 0 ? INFO : WARN, text + "."));
  }
}
