package heartbeat4j.protocol.placement;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.safety.voting.ClaimState;
import heartbeat4j.protocol.safety.voting.Electorate;
import java.time.Duration;

/** Decides when this node may request votes for one bundle, so that better nodes go first. */
public final class RequestSchedule {
  /** How long a new group waits for the operator to reload the other node of a pair too. */
  private static final Duration MANUAL_ROLLOUT_TIME = Duration.ofMinutes(1);

  private final ClaimState claim;
  private final Ranking ranking;
  private final Electorate electorate;

  private Moment retryFrom = Moment.LONG_AGO;
  private Moment unownedSince = Moment.NEVER;

  /** Set for good once any node has held the bundle; until then, absent nodes are expected. */
  private boolean everHeld;

  /** Set for good once a peer has reported that it holds the bundle. */
  private boolean everHeldByPeer;

  RequestSchedule(ClaimState claim, Ranking ranking) {
    this.claim = claim;
    this.ranking = ranking;
    this.electorate = ranking.electorate();
  }

  /**
   * Records whether the bundle has an owner.
   *
   * @param mayRunOnPeer whether a peer may run the bundle
   */
  void trackUnownedTime(Moment now, boolean mayRunOnPeer) {
    // The wait for better nodes starts only once this node is willing to take over.
    boolean willing =
        electorate.isWillingToOwnGroups()
            && ranking.eligibility().exclusionReason(now, electorate.self(), claim).isEmpty();
    boolean held = claim.stance().mayBeRunning();
    boolean unowned = willing && !mayRunOnPeer && !held;
    unownedSince = unowned ? Moment.earlier(unownedSince, now) : Moment.NEVER;
    // Only a pair needs it later, so larger clusters skip the search.
    if (!everHeld || (!everHeldByPeer && electorate.peers().size() == 1)) {
      everHeldByPeer = electorate.isHeldByPeer(now, claim.name());
    }
    // An owner that hands the bundle over before starting it never reports that it holds it.
    everHeld = everHeld || held || everHeldByPeer || ranking.pendingHandover(claim).isPresent();
  }

  /** Delays the next request. The vote may be split, so a higher-priority node retries sooner. */
  void onRequestTimedOut(Moment now) {
    int rank = 1 + ranking.ownRank(claim);
    retryFrom = now.plus(Durations.divide(Durations.multiply(electorate.voteTimeout(), rank), 4));
  }

  /** The end of the pause after a request that has timed out. */
  Moment retryFrom() {
    return retryFrom;
  }

  /** Since when this node could take the bundle; {@link Moment#NEVER} while it cannot. */
  public Moment unownedSince() {
    return unownedSince;
  }

  /** When it is this node's turn: each better node gets one vote timeout first. */
  Moment earliestRequestAt(Moment now) {
    Moment secondTurnAt = unownedSince.plus(electorate.voteTimeout());
    if (!everHeld && !now.hasReached(secondTurnAt) && mayPreferredPeerTakeIt(now)) {
      // Returning early spares each node from ranking all groups at a cold start.
      return secondTurnAt;
    }
    int nodesAhead =
        everHeld
            ? ranking.countBetterEligibleNodes(now, claim)
            : ranking.countBetterNodesAtColdStart(now, claim);
    Moment turnAt = unownedSince.plus(Durations.multiply(electorate.voteTimeout(), nodesAhead));
    return nodesAhead > 0 && electorate.mayPeerHaveOtherGroups()
        ? postponeForOtherHaresources(turnAt)
        : turnAt;
  }

  /** This node's turn in a pair whose better node has another haresources. */
  private Moment postponeForOtherHaresources(Moment turnAt) {
    if (claim.bundle().isEmpty()) {
      // The peer may not know an empty resource set, and could never take it back.
      return Moment.NEVER;
    }
    if (!electorate.lacksBundle(electorate.peers().iterator().next().name(), claim)) {
      return turnAt;
    }
    if (everHeldByPeer) {
      // The operator has removed the group there, so it is meant to stay stopped.
      return Moment.NEVER;
    }
    return everHeld ? turnAt : turnAt.plus(MANUAL_ROLLOUT_TIME);
  }

  /** While a change is rolled out, a peer is outdated for a moment, and lacks the new groups. */
  private boolean mayPreferredPeerTakeIt(Moment now) {
    NodeName preferred = claim.bundle().preferredNode();
    return ranking.isEligibleOrJoiningPeer(now, preferred, claim)
        || (!preferred.equals(electorate.self()) && electorate.outdatedNodes().contains(preferred));
  }
}
