package heartbeat4j.protocol.membership;

import heartbeat4j.protocol.model.Moment;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Detects when all peers and ping nodes fall silent at once, which points to a fault in this node's
 * network. The silence of a single one is no evidence about this node.
 */
public final class CommonSilence {
  private static final int WATCHED_MIN = 2;

  private final Membership membership;
  private final PingMonitor pings;
  private final StallDetector stallDetector;
  private boolean noticed;

  public CommonSilence(Membership membership, PingMonitor pings, StallDetector stallDetector) {
    this.membership = membership;
    this.pings = pings;
    this.stallDetector = stallDetector;
  }

  /** Called when no input is waiting. */
  public void recordIfAllSilent(Moment now) {
    boolean silent = now.hasReached(allSilentAt());
    if (silent && !noticed) {
      stallDetector.localHealth().recordAllSilent(now);
    }
    noticed = silent;
  }

  /** When every live peer and ping node will have been silent for half of its timeout. */
  private Moment allSilentAt() {
    List<Moment> missedFrom = new ArrayList<>(pings.suspicionTimes());
    for (Peer peer : membership.peers()) {
      if (peer.isAlive()) {
        missedFrom.add(peer.becomesSuspectAt());
      }
    }
    return missedFrom.size() < WATCHED_MIN
        ? Moment.NEVER
        : Moment.later(stallDetector.detectionResumesAt(), Collections.max(missedFrom));
  }

  public Moment wakeAt() {
    return noticed ? Moment.NEVER : allSilentAt();
  }
}
