package heartbeat4j.protocol.ownership;

import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.resources.ResourceTable;
import heartbeat4j.protocol.safety.voting.Candidacy;
import heartbeat4j.protocol.safety.voting.Electorate;
import heartbeat4j.protocol.safety.voting.Eligibility;
import heartbeat4j.protocol.safety.voting.PeerOwnershipState;
import heartbeat4j.protocol.safety.voting.PeerState;
import heartbeat4j.protocol.safety.voting.Phase;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Presents the ownership state in Heartbeat's terms, for its commands, log monitors and peers:
 * local and foreign resource sets, held or in transition. Every cluster needs this, whatever its
 * peers run.
 */
public final class ResourceSets {
  private final Electorate electorate;
  private final Collection<Candidacy> candidacies;
  private final ResourceTable resources;
  private final Outbox outbox;

  /** The peer was gone in the previous step, so its loss has been logged. */
  private boolean peerWasGone;

  /** From the peer's latest claim: none of its groups is in transition. */
  private boolean peerStable;

  private Holdings loggedOutgoing = Holdings.NONE;
  private Holdings loggedIncoming = Holdings.NONE;

  ResourceSets(
      Electorate electorate,
      Collection<Candidacy> candidacies,
      ResourceTable resources,
      Outbox outbox) {
    this.electorate = electorate;
    this.candidacies = candidacies;
    this.resources = resources;
    this.outbox = outbox;
  }

  /**
   * The candidacies with a group in these resource sets, which are named from this node's
   * viewpoint.
   */
  public List<Candidacy> candidaciesIn(Holdings scope) {
    return candidacies.stream().filter(each -> !resourceSetOf(each).isDisjointFrom(scope)).toList();
  }

  public Holdings resourceSetOf(Candidacy candidacy) {
    List<Group> lines = candidacy.bundle().groups();
    if (lines.size() > 1 && !electorate.hasLegacyPeer()) {
      // An address may tie lines of different nodes together.
      Predicate<Group> local = line -> line.preferredNode().equals(electorate.self());
      return Holdings.of(lines.stream().anyMatch(local), !lines.stream().allMatch(local));
    }
    return candidacy.bundle().preferredNode().equals(electorate.self())
        ? Holdings.LOCAL
        : Holdings.FOREIGN;
  }

  public Holdings setsMatching(Predicate<Candidacy> filter) {
    Holdings sets = Holdings.NONE;
    for (Candidacy candidacy : candidacies) {
      if (resourceSetOf(candidacy).minus(sets) != Holdings.NONE && filter.test(candidacy)) {
        sets = sets.plus(resourceSetOf(candidacy));
      }
    }
    return sets;
  }

  Holdings ownHoldings(Phase phase) {
    if (!phase.isStable() || electorate.peers().size() > 1) {
      return phase.joined() ? resources.heldSets() : Holdings.NONE;
    }
    return electorate.peers().isEmpty()
        ? Holdings.ALL
        : setsMatching(each -> each.stance().mayBeRunning());
  }

  /** The sets that the only peer holds, from its viewpoint. */
  Optional<Holdings> holdingsOf(Moment now, Peer peer) {
    return electorate
        .onlyPeer()
        .filter(other -> other.peer() == peer && other.hasTwoWayContact())
        .map(other ->
            setsMatching(each -> other.stance(now, each.name()).mayBeRunning())
                .fromOtherViewpoint());
  }

  /**
   * Lines of a pair that fail over together may depend on each other, so none starts here while the
   * peer is still stopping another line of the same node.
   */
  Predicate<GroupName> linkedGroupStartFilter(Moment now, GroupMoves moves) {
    if (moves != GroupMoves.LINKED || electorate.onlyPeer().isEmpty()) {
      return _ -> true;
    }
    Holdings stopping =
        setsMatching(each -> onlyPeer().stance(now, each.name()) == Stance.RELEASING);
    return group ->
        resources.mayHoldResourcesOf(group) || !resources.isInResourceSets(group, stopping);
  }

  /** The claim for a legacy peer, which takes no part of a set that is partly active here. */
  Optional<Body.Claim> buildClaim(boolean stable) {
    return electorate.onlyPeer().map(other -> other.peer().buildOwnClaim(claimedSets(), stable));
  }

  private Holdings claimedSets() {
    return setsMatching(each -> each.stance().mayBeRunning() && !each.isWithdrawableAfterFailure())
        .plus(resources.heldSets());
  }

  /** Applies the only peer's latest claim. */
  void onPeerClaim(Body.Claim claim) {
    if (claim.stable() && !peerStable) {
      outbox.log(INFO, "remote resource transition completed.");
    }
    peerStable = claim.stable();
  }

  /** A pair is in transition while either node is, or while a dead peer is awaited. */
  boolean isPeerSettled(Moment now) {
    return electorate
        .onlyPeer()
        .map(other -> other.isGone(now) || (other.isReadyToOwnGroups() && peerStable))
        .orElse(true);
  }

  public PeerOwnershipState onlyPeer() {
    return electorate.onlyPeer().orElseThrow();
  }

  // ---- Heartbeat's log lines, which monitors match ----

  /** Logs the loss of the peer; called before the groups are evaluated. */
  void logPeerLoss(Moment now, PeerOwnershipState other) {
    if (!other.isLiveMember() && loggedOutgoing.plus(loggedIncoming) != Holdings.NONE) {
      outbox.logDecision(
          INFO,
          "Cancelling pending standby operation",
          other.name() + " " + Eligibility.notReadyReason(other).orElseThrow(),
          "The handover is cancelled");
      loggedOutgoing = Holdings.NONE;
      loggedIncoming = Holdings.NONE;
    }
    if (other.isGone(now)
        && !peerWasGone
        && setsMatching(each -> !each.stance().mayBeRunning()) != Holdings.NONE) {
      outbox.logDecision(
          WARN,
          "Resources being acquired from %s.".formatted(other.name()),
          other.hasShutDown()
              ? "it has shut down cleanly"
              : other.state() instanceof PeerState.Off off
                  ? "it " + off.evidence().describe()
                  : "no heartbeats are received from it",
          "Taking over from " + other.name());
    }
    peerWasGone = other.isGone(now);
  }

  /** Logs handovers, after the evaluation; scopes are from the releasing node's viewpoint. */
  void logHandover(PeerOwnershipState other, BooleanSupplier settled) {
    Holdings outgoing = setsMatching(each -> each.claim().handover().isPresent());
    if (outgoing.minus(loggedOutgoing) != Holdings.NONE) {
      logStandby(electorate.self(), outgoing);
    }
    loggedOutgoing = outgoing;
    Holdings incoming =
        other.isReadyToOwnGroups()
            ? setsMatching(each -> other.reportedHandover(each.name()).isPresent())
            : Holdings.NONE;
    if (incoming.minus(loggedIncoming) != Holdings.NONE) {
      loggedIncoming = loggedIncoming.plus(incoming);
      logStandby(other.name(), loggedIncoming.fromOtherViewpoint());
    } else if (loggedIncoming != Holdings.NONE
        && incoming == Holdings.NONE
        && settled.getAsBoolean()) {
      boolean taken =
          loggedIncoming.minus(setsMatching(each -> each.stance().mayBeRunning())) == Holdings.NONE;
      outbox.log(
          taken ? INFO : WARN,
          taken
              ? "Standby resource acquisition done [%s]."
                  .formatted(loggedIncoming.fromOtherViewpoint().word())
              : "Standby request cancelled.");
      loggedIncoming = Holdings.NONE;
    }
  }

  private void logStandby(NodeName releasingNode, Holdings scope) {
    outbox.log(INFO, "%s wants to go standby [%s]".formatted(releasingNode, scope.word()));
  }
}
