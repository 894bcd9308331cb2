package heartbeat4j.protocol.node;

import static heartbeat4j.protocol.model.Notice.Level.INFO;

import heartbeat4j.protocol.membership.Membership;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.model.step.Wait;
import heartbeat4j.protocol.ownership.OwnershipStatus;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Logs once what a decision is waiting for, if the wait exceeds a second: immediately if its length
 * is certain, otherwise after that second.
 */
final class Waits {
  private static final Duration LOG_THRESHOLD = Duration.ofSeconds(1);

  private final Outbox outbox;
  private final Map<String, Moment> beganAt = new TreeMap<>();
  private final Map<String, Wait> logged = new TreeMap<>();

  Waits(Outbox outbox) {
    this.outbox = outbox;
  }

  /** The current waits. Nothing is decided until every peer has sent a heartbeat or is dead. */
  static List<Wait> currentWaits(Membership membership, OwnershipStatus ownership) {
    if (membership.isCommunicationUp()) {
      return ownership.acquisitionWaits();
    }
    return membership.peers().stream()
        .filter(
            peer -> !peer.hasBeenSeen() && !peer.isDead() && !ownership.areHeartbeatsSuspended())
        .map(peer -> startupWait(membership, peer))
        .limit(1)
        .toList();
  }

  private static Wait startupWait(Membership membership, Peer peer) {
    String what = "Groups are not acquired";
    if (peer.awaitReason().isPresent()) {
      return Wait.atMostUntil(Moment.NEVER, what, peer.awaitReason().get().describe(peer.name()));
    }
    return Wait.atMostUntil(
        peer.lastHeartbeatAt().plus(membership.failureTimeoutFor(peer)),
        what,
        peer.name() + " has sent no heartbeat so far and will be declared dead");
  }

  /** Takes all current waits; called at the end of each step. */
  void trackAndLogLongWaits(Moment now, List<Wait> currentWaits) {
    if (currentWaits.isEmpty() && beganAt.isEmpty()) {
      return;
    }
    List<String> keys = currentWaits.stream().map(Waits::keyOf).toList();
    beganAt.keySet().retainAll(keys);
    logged.keySet().retainAll(keys);
    for (Wait wait : currentWaits) {
      String key = keyOf(wait);
      beganAt.putIfAbsent(key, now);
      if (logged.containsKey(key) || isLongEnoughToLog(now, wait)) {
        if (logged.put(key, wait) == null) {
          outbox.logDecision(INFO, wait.what() + " yet.", wait.describe(now));
        }
      }
    }
  }

  private static String keyOf(Wait wait) {
    return wait.what() + wait.cause();
  }

  private boolean isLongEnoughToLog(Moment now, Wait wait) {
    return wait.certain()
        ? !now.plus(LOG_THRESHOLD).hasReached(wait.until())
        : now.hasReached(beganAt.get(keyOf(wait)).plus(LOG_THRESHOLD));
  }

  /** The logged waits that still apply. */
  List<Wait> loggedWaits() {
    return List.copyOf(logged.values());
  }
}
