package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.OwnershipReport.Handover;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import java.util.Optional;

/** Decides which nodes are allowed and able to take a bundle now, without ranking them. */
public record Eligibility(Electorate electorate, AdminRules admin, WatchdogGuard watchdog) {
  /** Follows the name of a node. */
  public static final String FAILS_REQUIRED_CHECK = "fails a required health check";

  /** Follows the name of a node. */
  public static final String IS_OUTDATED = "is outdated; run ha apply";

  /** Whether the node is allowed and able to take the group now. */
  public boolean isEligible(Moment now, NodeName node, ClaimState claim) {
    return claim.mayBeOwnedBy(node) && ineligibilityReason(now, node, claim).isEmpty();
  }

  /**
   * Why an allowed owner cannot take the bundle, as a phrase that follows its name, such as "is
   * dead".
   */
  public Optional<String> ineligibilityReason(Moment now, NodeName node, ClaimState claim) {
    if (watchdog.lacksWatchdog(electorate.findPeer(node))) {
      return Optional.of("has no armed watchdog");
    }
    Optional<String> notReadyReason =
        node.equals(electorate.self())
            ? notReadyReason(electorate.isWillingToOwnGroups(), electorate.hasQuorum(now))
            : notReadyReason(electorate.peer(node));
    if (notReadyReason.isPresent()) {
      return notReadyReason;
    }
    return electorate.stanceOf(now, node, claim) == Stance.UNFIT
        ? Optional.of("recently failed to start it")
        : exclusionReason(now, node, claim).or(() -> storageObstacle(node, claim));
  }

  /** A planned move must not stop storage that its target could not start. */
  private Optional<String> storageObstacle(NodeName node, ClaimState claim) {
    return Optional.of(node)
        .filter(it -> claim.stance() == Stance.OWNING && !it.equals(electorate.self()))
        .flatMap(it -> StorageGuarantee.findUnawarePeer(electorate, claim, it))
        .map(
            ("could not start the storage until %1$s receives its heartbeats;"
                    + " if %1$s is off, run \"ha fence-confirm %1$s\"")
                ::formatted);
  }

  /** Why the peer would not take a group, as a phrase that follows its name, such as "is dead". */
  public static Optional<String> notReadyReason(PeerOwnershipState member) {
    Optional<OwnershipReport> report = member.ownershipReport();
    return report.isPresent()
        ? notReadyReason(report.get().ready(), report.get().quorate())
        : Optional.of(noContactReason(member));
  }

  private static Optional<String> notReadyReason(boolean ready, boolean quorate) {
    return ready && quorate
        ? Optional.empty()
        : Optional.of(ready ? "has no quorum" : "is starting or stopping");
  }

  private static String noContactReason(PeerOwnershipState member) {
    if (member.peer().isDead() || member.isConfirmedOff()) {
      return "is dead";
    }
    if (member.hasShutDown()) {
      return "has shut down";
    }
    if (!member.peer().isAlive()) {
      return "has sent no heartbeat yet";
    }
    return member.usesLegacyProtocol()
        ? "has not reported its resources"
        : "receives no heartbeats from this node";
  }

  /**
   * Why a member change, a required check or an operator's setting forbids the node to take the
   * bundle, as a phrase such as "is in standby".
   */
  public Optional<String> exclusionReason(Moment now, NodeName node, ClaimState claim) {
    if (electorate.memberChange().blocksStarts()) {
      return Optional.of("waits for a change of the cluster settings");
    }
    return isBarred(now, node, claim)
        ? Optional.of(electorate.isOutdatedFor(node, claim) ? IS_OUTDATED : FAILS_REQUIRED_CHECK)
        : admin.exclusionReason(node, claim);
  }

  /**
   * Whether a failing required check puts the node in standby for the bundle. Like standby, this is
   * postponed by maintenance, and does not apply with a peer that uses Heartbeat 3's protocol.
   *
   * <p>If only some groups of the bundle depend on the check, and no node can run them all, the
   * node may own the bundle in order to run the others.
   */
  boolean isBarred(Moment now, NodeName node, ClaimState claim) {
    if (!electorate.failsRequiredCheck(node, claim)
        || electorate.hasLegacyPeer()
        || admin.isPinnedByMaintenance(claim)) {
      return false;
    }
    return claim.bundle().allGroupsMatch(electorate.penaltyOf(node)::isBarredFrom)
        || claim.bundle().order().stream().anyMatch(it -> canRunAllGroups(now, it, claim));
  }

  private boolean canRunAllGroups(Moment now, NodeName node, ClaimState claim) {
    boolean undecided =
        electorate.findPeer(node).filter(it -> it.peer().healthReport().undecided()).isPresent();
    return !undecided
        && !electorate.failsRequiredCheck(node, claim)
        && isEligible(now, node, claim);
  }

  /**
   * The only peer if it is ready, ignoring recent start failures, which a manual move overrides.
   */
  public Optional<NodeName> onlyPeerIfReady(Moment now, ClaimState claim) {
    return electorate
        .onlyPeer()
        .filter(PeerOwnershipState::isReadyToOwnGroups)
        .map(PeerOwnershipState::name)
        .filter(node -> claim.mayBeOwnedBy(node) && exclusionReason(now, node, claim).isEmpty());
  }

  /** Whether the target of the handover will take the group. */
  public boolean canTargetAcceptHandover(Moment now, Handover handover, ClaimState claim) {
    return isEligible(now, handover.to(), claim)
        || (handover.manual() && onlyPeerIfReady(now, claim).equals(Optional.of(handover.to())));
  }

  /** Whether the node is in standby, has shut down, or hands the bundle over as it shuts down. */
  public boolean isWithdrawnByOperator(NodeName node, ClaimState claim, boolean handsOver) {
    Optional<PeerOwnershipState> peer = electorate.findPeer(node);
    boolean stopping =
        peer.flatMap(PeerOwnershipState::ownershipReport).filter(it -> !it.ready()).isPresent();
    return admin.exclusionReason(node, claim).isPresent()
        || peer.filter(PeerOwnershipState::hasShutDown).isPresent()
        || (handsOver && stopping && !watchdog.lacksWatchdog(peer));
  }

  /** Whether any peer could take the bundle now. */
  public boolean isAnyPeerEligible(Moment now, ClaimState claim) {
    return claim.bundle().order().stream()
        .anyMatch(node ->
            !node.equals(electorate.self()) && ineligibilityReason(now, node, claim).isEmpty());
  }
}
