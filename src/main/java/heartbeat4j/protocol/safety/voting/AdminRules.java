package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Wait;
import heartbeat4j.protocol.resources.TargetState;
import heartbeat4j.protocol.resources.admin.Administration;
import heartbeat4j.protocol.resources.admin.Restrictions;
import java.util.List;
import java.util.Optional;

/**
 * Applies maintenance, standby and disabled groups to bundles. Votes, quorum and the rules that
 * stop a group to protect data work as always.
 */
public final class AdminRules {
  public static final String DISK_HELD = "its stop would not release its disk";

  private final Electorate electorate;
  private final Administration administration;
  private Restrictions restrictions = Restrictions.NONE;

  AdminRules(Electorate electorate, Administration administration) {
    this.electorate = electorate;
    this.administration = administration;
  }

  /** Updates the restrictions; returns true if they have changed. */
  public boolean updateRestrictions(Moment now, boolean leaving) {
    Restrictions before = restrictions;
    for (PeerOwnershipState member : electorate.peers()) {
      if (administration.lacksProbeOf(member.peer())) {
        member.requireProbe(electorate.isReachableElsewhere(member));
      } else {
        member.clearProbeRequirement();
      }
    }
    Restrictions current = administration.evaluate(now, peer -> factsOf(now, peer), leaving);
    // Heartbeat 3 takes over any group that this node does not run, and waits for groups that
    // this node has agreed to run, so restrictions cannot apply.
    restrictions = electorate.hasLegacyPeer() ? Restrictions.NONE : current;
    administration.applyDisabledResources(restrictions);
    return !restrictions.equals(before);
  }

  private Administration.PeerFacts factsOf(Moment now, Peer peer) {
    PeerOwnershipState member = electorate.findPeer(peer.name()).orElseThrow();
    boolean runsOnlyOwnedGroups =
        member.state().isReportCurrent()
            && member.report().heldBundles().equals(member.report().ownedBundles());
    // A witness starts nothing, and its own wait would keep the groups unmanaged on all nodes.
    boolean onWitness = electorate.policy().quorum().isWitness(electorate.self());
    return new Administration.PeerFacts(
        member.isGone(now) || (onWitness && peer.isDead()),
        member.mustBeProbedOrFenced() && !onWitness,
        runsOnlyOwnedGroups);
  }

  public Optional<Wait> maintenanceEndWait() {
    return administration.maintenanceEndWait();
  }

  /** One group in maintenance pins its whole bundle to the current node. */
  public boolean isPinnedByMaintenance(ClaimState claim) {
    return !restrictions.unmanaged().isEmpty()
        && claim.bundle().anyGroupMatches(restrictions.unmanaged()::contains);
  }

  /** Whether maintenance is ending and this node has probed the bundle's resources. */
  boolean isProbedAfterMaintenance(ClaimState claim) {
    return isPinnedByMaintenance(claim)
        && !claim.bundle().anyGroupMatches(restrictions.unprobed()::contains);
  }

  /**
   * Why the node may not take the bundle, as a phrase that follows its name, such as "is in
   * standby".
   */
  Optional<String> exclusionReason(NodeName node, ClaimState claim) {
    if (isPinnedByMaintenance(claim)) {
      return Optional.of("cannot take over during maintenance");
    }
    return restrictions.standby().contains(node) ? Optional.of("is in standby") : Optional.empty();
  }

  /** Whether standby releases the bundle now. Maintenance and a held disk postpone that. */
  boolean mustReleaseForStandby(ClaimState claim) {
    return restrictions.standby().contains(electorate.self())
        && !isPinnedByMaintenance(claim)
        && !isDiskHeld(claim);
  }

  /**
   * Whether a planned move has to wait, because the stop would not release the bundle's disk. After
   * a failure there is no service left to protect.
   */
  public boolean isDiskHeld(ClaimState claim) {
    return (claim.stance() == Stance.OWNING || claim.stance() == Stance.FOUND)
        && claim.bundle().anyGroupMatches(administration.heldGroups()::contains)
        && !claim.hasFailedService()
        && !claim.hasFailedGroup();
  }

  /** A disabled group stays stopped, although this node may own it. */
  public boolean isDisabled(GroupName group) {
    return restrictions.disabled().contains(group);
  }

  boolean isUnmanaged(GroupName group) {
    return restrictions.unmanaged().contains(group);
  }

  /** Applies the restrictions to the target state that the ownership rules set for a group. */
  TargetState restrictTargetState(GroupName group, TargetState target) {
    if (isUnmanaged(group)) {
      return target == TargetState.WANTED ? TargetState.UNMANAGED : target;
    }
    return isDisabled(group) || mustStopForRequiredCheck(group) ? TargetState.UNWANTED : target;
  }

  /** A failing required check stops the group even if this node owns it, except in maintenance. */
  public boolean mustStopForRequiredCheck(GroupName group) {
    return mustStopForRequiredCheck(electorate.self(), group);
  }

  public boolean mustStopForRequiredCheck(NodeName node, GroupName group) {
    return electorate.penaltyOf(node).isBarredFrom(group) && !isUnmanaged(group);
  }

  /** No group would be started after fencing, so it waits until maintenance is switched off. */
  public boolean defersFencing() {
    return restrictions.wholeCluster();
  }

  /** Why an operator cannot move these bundles (to the given node, if any). */
  public Optional<String> moveRefusal(List<ClaimState> moved, Optional<NodeName> to) {
    return moved.stream()
        .filter(this::isPinnedByMaintenance)
        .findFirst()
        .map(it -> it.bundle() + " cannot move during maintenance; see ha status")
        .or(() ->
            to.filter(restrictions.standby()::contains)
                .map("%1$s is in standby; run: ha online %1$s"::formatted));
  }

  /** The restriction on the group, for status output; may be empty. */
  public String describeRestriction(GroupName group, ClaimState claim) {
    if (isUnmanaged(group)) {
      return "in maintenance";
    }
    if (isDisabled(group)) {
      return "disabled";
    }
    if (isPinnedByMaintenance(claim)) {
      return "it moves with a group that is in maintenance";
    }
    if (!restrictions.standby().contains(electorate.self())) {
      return "";
    }
    return isDiskHeld(claim) ? "standby waits, as " + DISK_HELD : "this node is in standby";
  }
}
