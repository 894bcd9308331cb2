package heartbeat4j.protocol.ownership;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.HealthReport;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.OwnershipReport.Handover;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.AdminView;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.step.Wait;
import heartbeat4j.protocol.ownership.ClusterSnapshot.Claim;
import heartbeat4j.protocol.ownership.ClusterSnapshot.Member;
import heartbeat4j.protocol.ownership.ClusterSnapshot.Presence;
import heartbeat4j.protocol.resources.Checks;
import heartbeat4j.protocol.resources.admin.Administration;
import heartbeat4j.protocol.safety.voting.Candidacies;
import heartbeat4j.protocol.safety.voting.Candidacy;
import heartbeat4j.protocol.safety.voting.Electorate;
import heartbeat4j.protocol.safety.voting.Eligibility;
import heartbeat4j.protocol.safety.voting.PeerOwnershipState;
import heartbeat4j.protocol.safety.voting.Voting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/**
 * Captures a node's ownership state as a {@link ClusterSnapshot}, and restores in a model node the
 * parts that no event can set. A daemon only captures. Valid until the node's next step.
 */
public final class OwnershipState {
  /** Further obstacles are dropped: hundreds of groups may be moving. */
  private static final int OBSTACLES_MAX = 5;

  private final VotingOwnership ownership;
  private final Policy policy;
  private final BundleTable table;
  private final Voting voting;
  private final Electorate electorate;
  private final Candidacies candidacies;
  private final RuleContext context;

  OwnershipState(VotingOwnership ownership, Policy policy, BundleTable table, RuleContext context) {
    this.ownership = ownership;
    this.policy = policy;
    this.table = table;
    this.voting = table.voting();
    this.electorate = voting.electorate();
    this.candidacies = table.candidacies();
    this.context = context;
  }

  /** Changes nothing; the result is immutable, so another thread may serialize it. */
  public ClusterSnapshot captureSnapshot(Moment now, boolean pingsBalanced) {
    Set<String> obstacles = new LinkedHashSet<>();
    addLocalObstacles(now, obstacles);
    List<Member> members = new ArrayList<>();
    for (NodeName name : policy.nodes()) {
      Optional<PeerOwnershipState> peer = electorate.findPeer(name);
      members.add(peer.isEmpty() ? captureSelf(now) : capturePeer(peer.get()));
      peer.flatMap(it -> peerObstacle(now, it)).ifPresent(obstacles::add);
      if (!policy.quorum().isWitness(name) && voting.watchdog().lacksWatchdog(peer)) {
        obstacles.add(name + " has no armed watchdog");
      }
    }
    obstacles.addAll(context.mismatches().describe());
    policy.nodes().forEach(it -> electorate.outdatedNodes().describe(it).ifPresent(obstacles::add));
    List<Claim> claims = new ArrayList<>();
    for (Candidacy candidacy : candidacies.all()) {
      claims.add(captureClaim(now, candidacy, obstacles));
    }
    addPendingWorkObstacles(now, obstacles);
    Moment recently = now.plus(Durations.multiply(policy.voteHoldTime(), -1));
    return new ClusterSnapshot(
        policy,
        members,
        claims,
        context.condition().admin().settings(now),
        context.condition().tiebreaker().countReachedSince(recently),
        pingsBalanced,
        obstacles.stream().limit(OBSTACLES_MAX).toList());
  }

  private void addLocalObstacles(Moment now, Set<String> obstacles) {
    if (!ownership.phase().isStable()) {
      obstacles.add(policy.self() + " is starting or stopping");
    } else if (!electorate.hasQuorum(now)) {
      obstacles.add(
          "%s has no quorum (%s)"
              .formatted(policy.self(), electorate.majority().describeQuorum(now)));
    }
    for (Status.Fence fence : ownership.fences().pendingFenceViews(now)) {
      obstacles.add(Formats.joinClauses(fence.node() + " has yet to be fenced", fence.waitsFor()));
    }
  }

  private Member captureSelf(Moment now) {
    Checks checks = context.condition().checks();
    return new Member(
        policy.self(),
        Presence.UP,
        policy.fenceDevice().isPresent(),
        checks.penalty(),
        checks.isAnyUndecided(now));
  }

  private static Member capturePeer(PeerOwnershipState member) {
    Presence absent = member.state().hasEnded() ? Presence.OFF : Presence.SILENT;
    HealthReport health =
        member.isLiveMember() ? member.peer().healthReport() : HealthReport.HEALTHY;
    return new Member(
        member.name(),
        member.isLiveMember() ? Presence.UP : absent,
        member.peer().fencingState().hasDevice(),
        health.penalty(),
        health.undecided());
  }

  private Optional<String> peerObstacle(Moment now, PeerOwnershipState member) {
    NodeName name = member.name();
    if (!member.isLiveMember()) {
      return member.isGone(now)
          ? Optional.empty()
          : Optional.of(name + " is silent and may still be running its groups");
    }
    if (!member.peer().wasRecentlySeen(now)) {
      return Optional.of("the heartbeats of " + name + " are late");
    }
    if (member.hasTwoWayContact() && policy.quorum().isWitness(name)) {
      return connectivityObstacle(member);
    }
    return Eligibility.notReadyReason(member)
        .map(reason -> name + " " + reason)
        .or(() -> connectivityObstacle(member));
  }

  /**
   * Reports a peer that reaches other nodes than this one does, which the model of {@code ha plan}
   * cannot represent.
   */
  private Optional<String> connectivityObstacle(PeerOwnershipState member) {
    OwnershipReport report = member.ownershipReport().orElseThrow();
    for (PeerOwnershipState other : electorate.peers()) {
      boolean reaches = report.findEcho(other.name()).isPresent();
      if (!other.name().equals(member.name()) && reaches != other.peer().isAlive()) {
        return Optional.of(
            "%s and %s disagree on whether %s is alive"
                .formatted(policy.self(), member.name(), other.name()));
      }
    }
    return Optional.empty();
  }

  private Claim captureClaim(Moment now, Candidacy candidacy, Set<String> obstacles) {
    List<NodeName> owners = new ArrayList<>();
    List<NodeName> failedOn = new ArrayList<>();
    boolean moving = table.ranking().pendingHandover(candidacy.claim()).isPresent();
    for (NodeName node : policy.nodes()) {
      Stance stance = electorate.stanceOf(now, node, candidacy.claim());
      if (stance == Stance.OWNING) {
        owners.add(node);
      } else if (stance == Stance.UNFIT) {
        failedOn.add(node);
      } else {
        moving |= stance != Stance.IDLE;
      }
    }
    if (moving
        || owners.size() > 1
        || (owners.isEmpty() && isAcquisitionDue(now, candidacy, failedOn))) {
      obstacles.add("the ownership of " + candidacy.bundle() + " is changing");
    }
    return new Claim(
        candidacy.name(),
        candidacy.bundle().groupNames(),
        owners.stream().findFirst(),
        failedOn,
        table.placementOf(candidacy).preemption().isManuallyPlaced());
  }

  /** Whether a node is about to take the unowned bundle, or to retry its failed start. */
  private boolean isAcquisitionDue(Moment now, Candidacy candidacy, List<NodeName> failedOn) {
    return !failedOn.isEmpty() || table.placementOf(candidacy).wantedOwner(now).isPresent();
  }

  private void addPendingWorkObstacles(Moment now, Set<String> obstacles) {
    AdminView admin = context.condition().admin().status(now);
    for (String node : admin.ignoring()) {
      obstacles.add(node + " runs Heartbeat 3 or an earlier heartbeat4j release");
    }
    for (String node : admin.unconfirmed()) {
      obstacles.add(node + " has not confirmed the maintenance and standby settings");
    }
    for (Administration.Transition it : context.condition().admin().transitions()) {
      if (it.state() != Status.GroupState.FAILED || owns(now, it.node(), it.group())) {
        String state = it.state().name().toLowerCase(Locale.ROOT);
        obstacles.add("group %s is in state %s on %s".formatted(it.group(), state, it.node()));
      }
    }
    for (Wait wait : ownership.acquisitionWaits()) {
      obstacles.add(wait.what() + " yet: " + wait.describe(now));
    }
    if (obstacles.isEmpty() && !ownership.isSettled()) {
      obstacles.add("groups are starting or stopping");
    }
  }

  private boolean owns(Moment now, NodeName node, GroupName group) {
    return candidacies
        .find(group)
        .filter(it -> electorate.stanceOf(now, node, it.claim()) == Stance.OWNING)
        .isPresent();
  }

  /** Why each allowed owner of the group would not take it, as in "bob is dead". */
  public List<String> ineligibilityReasons(Moment now, GroupName group) {
    return candidacies.find(group).stream()
        .flatMap(it -> table.ranking().buildPlacement(now, it.claim()).candidates().stream())
        .flatMap(it ->
            it
                .ineligibilityReason()
                .or(() -> requiredCheckReason(it.node(), group))
                .map(reason -> it.node() + " " + reason)
                .stream())
        .toList();
  }

  private Optional<String> requiredCheckReason(NodeName node, GroupName group) {
    boolean outdated = electorate.outdatedNodes().bars(node, group);
    return Optional.of(outdated ? Eligibility.IS_OUTDATED : Eligibility.FAILS_REQUIRED_CHECK)
        .filter(_ -> table.voting().adminRules().mustStopForRequiredCheck(node, group));
  }

  /** For a model node: it owns the bundle through a manual move. */
  public void restoreManualMove(Moment now, GroupName bundle) {
    Handover move = new Handover(policy.self(), /* manual= */ true, Duration.ZERO);
    table
        .placementOf(candidacies.byName().get(bundle))
        .preemption()
        .onAcquired(now, Optional.of(move));
  }

  /** For a model node: the bundle, which another node owns, has just failed to start here. */
  public void restoreFailedStart(Moment now, GroupName bundle) {
    candidacies.byName().get(bundle).restoreFailedStart(now);
  }
}
