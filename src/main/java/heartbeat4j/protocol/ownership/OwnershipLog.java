package heartbeat4j.protocol.ownership;

import static heartbeat4j.protocol.model.Notice.Level.ERROR;
import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport.Handover;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.model.step.OwnershipReason;
import heartbeat4j.protocol.model.step.StateChange;
import heartbeat4j.protocol.placement.BundlePlacement;
import heartbeat4j.protocol.safety.voting.Bundle;
import heartbeat4j.protocol.safety.voting.ClaimListener;
import heartbeat4j.protocol.safety.voting.ClaimState;
import heartbeat4j.protocol.safety.voting.Electorate;
import heartbeat4j.protocol.safety.voting.PeerOwnershipState;
import heartbeat4j.protocol.safety.voting.Transition;
import java.util.List;
import java.util.Optional;

/** Reports this node's acquisitions and releases of one bundle to the log and the history. */
final class OwnershipLog implements ClaimListener {
  private final BundlePlacement placement;
  private final ClaimState claim;
  private final Electorate electorate;
  private final Outbox outbox;

  OwnershipLog(ClaimState claim, BundlePlacement placement, Electorate electorate, Outbox outbox) {
    this.placement = placement;
    this.claim = claim;
    this.electorate = electorate;
    this.outbox = outbox;
  }

  @Override
  public void onAcquiring(Moment now, Transition transition) {
    Optional<Handover> handover = electorate.incomingHandover(claim.name());
    String detail =
        handover.isPresent()
            ? "handed over to this node" + majoritySuffix()
            : describeAcquisition(now, transition);
    logDecision("Taking " + claim.bundle(), detail);
    recordOwnerChange(
        /* acquired= */ true,
        placement.previousHolder().map(PeerOwnershipState::name),
        acquisitionReason(now, handover),
        detail);
  }

  private String describeAcquisition(Moment now, Transition transition) {
    return switch (transition) {
      case WIN -> placementReason(now) + majoritySuffix();
      case ADOPT -> "already running on this node" + majoritySuffix();
      case ADOPT_BACKED -> "already running on this node while the cluster settings change";
      case ADOPT_UNOPPOSED -> "already running on this node, and no other node claims ownership";
      case ADOPT_MERGED -> "already partly running on this node, which is the preferred node";
      case REQUEST,
          WITHDRAW,
          FIND,
          RELEASE,
          FAIL,
          DROP_UNSTARTED,
          FINISH_RELEASE,
          FINISH_FAILED_RELEASE,
          KEEP_BLOCKED,
          RETRY ->
          throw new IllegalArgumentException(transition + " acquires nothing");
    };
  }

  private String placementReason(Moment now) {
    return placement
        .wantedOwner(now)
        .filter(it -> it.node().equals(electorate.self()))
        .map(Status.Wanted::reason)
        .orElse("no higher-priority node has taken over");
  }

  private String majoritySuffix() {
    return electorate.majority().isRequired() ? "; a majority voted for this node" : "";
  }

  private OwnershipReason acquisitionReason(Moment now, Optional<Handover> handover) {
    if (claim.stance() == Stance.FOUND) {
      return OwnershipReason.ALREADY_RUNNING;
    }
    if (handover.isPresent()) {
      return handover.get().manual() ? OwnershipReason.OPERATOR : OwnershipReason.HANDOVER;
    }
    if (placement.previousHolder().isEmpty()) {
      return OwnershipReason.UNOWNED;
    }
    PeerOwnershipState owner = placement.previousHolder().get();
    if (owner.hasShutDown() || owner.peer().hasShutDownCleanly()) {
      return OwnershipReason.SHUTDOWN;
    }
    return owner.isLiveMember() && !owner.isGone(now)
        ? OwnershipReason.UNOWNED
        : OwnershipReason.NODE_FAILURE;
  }

  @Override
  public void onReleasing(Optional<Handover> to, OwnershipReason reason, String detail) {
    String target = to.map(it -> " to " + it.to()).orElse("");
    logDecision("Giving up " + claim.bundle() + target, detail);
    recordOwnerChange(/* acquired= */ false, to.map(Handover::to), reason, detail);
  }

  @Override
  public void onReleasedAfterFailedStart() {
    String failed = claim.failedGroupNames();
    Bundle bundle = claim.bundle();
    String detail = (bundle.groups().size() == 1 ? "it" : failed) + " failed to start here";
    outbox.logDecision(WARN, bundle.asSubjectAndVerb() + " left to another node", detail);
    recordOwnerChange(
        /* acquired= */ false, Optional.empty(), OwnershipReason.FAILED_START, detail);
  }

  /** A pair uses Heartbeat's text, which log monitors match. */
  @Override
  public void onDualOwnership(NodeName otherOwner) {
    Bundle bundle = claim.bundle();
    String resourceSet = bundle.preferredNode().equals(electorate.self()) ? "our" : "foreign";
    outbox.log(
        ERROR,
        electorate.onlyPeer().isPresent()
            ? "Both machines own %s resources!".formatted(resourceSet)
            : "Both %s and this node own %s".formatted(otherOwner, bundle));
  }

  @Override
  public void onKeptAfterFailedStop() {
    outbox.logDecision(
        WARN,
        claim.bundle().asSubjectAndVerb() + " kept on this node",
        "a resource failed to stop");
  }

  /** Logs the decision, unless the bundle has no groups. */
  private void logDecision(String line, String reason) {
    if (!claim.bundle().isEmpty()) {
      outbox.logDecision(INFO, line, reason);
    }
  }

  private void recordOwnerChange(
      boolean acquired, Optional<NodeName> peer, OwnershipReason reason, String detail) {
    boolean unhealthy =
        !acquired
            && (reason == OwnershipReason.HEALTH
                || (reason == OwnershipReason.FAILED_START && claim.hasFailedService()));
    List<String> failed = unhealthy ? placement.nameFailedChecks() : List.of();
    outbox.recordStateChange(
        new StateChange.OwnerChanged(
            claim.bundle().groupNames(), acquired, peer, reason, failed, detail));
  }
}
