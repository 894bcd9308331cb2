package heartbeat4j.protocol.ownership;

import static heartbeat4j.protocol.model.Notice.Level.INFO;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.RestartState;
import heartbeat4j.protocol.membership.RestartState.AbsentPeer;
import heartbeat4j.protocol.membership.RestartState.Failure;
import heartbeat4j.protocol.membership.RestartState.Reason;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Role;
import heartbeat4j.protocol.safety.fencing.Fences;
import heartbeat4j.protocol.safety.voting.Candidacies;
import heartbeat4j.protocol.safety.voting.Candidacy;
import heartbeat4j.protocol.safety.voting.Electorate;
import heartbeat4j.protocol.safety.voting.OffEvidence;
import heartbeat4j.protocol.safety.voting.PeerOwnershipState;
import heartbeat4j.protocol.safety.voting.Voting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/**
 * Decides whether the cluster survives a planned restart of this daemon, and what the next daemon
 * inherits about absent peers, manual moves and failures.
 *
 * <p>Inheriting is as safe as losing all packets for the length of the restart. A peer that boots
 * meanwhile waits for this node for longer than the restart may take, or needs a majority without
 * it. Its first heartbeat shows a newer generation, which voids what was inherited.
 */
public final class RestartRules {
  /** The heartbeats that announce the restart when no peer is alive to acknowledge it. */
  public static final int UNACKNOWLEDGED_HEARTBEATS = 3;

  private final Policy policy;
  private final BundleTable table;
  private final Voting voting;
  private final Electorate electorate;
  private final Candidacies candidacies;
  private final CleanStops cleanStops;
  private final Fences fences;
  private final RuleContext context;

  RestartRules(Policy policy, BundleTable table, Fences fences, RuleContext context) {
    this.policy = policy;
    this.table = table;
    this.voting = table.voting();
    this.electorate = voting.electorate();
    this.candidacies = table.candidacies();
    this.cleanStops = new CleanStops(policy, table);
    this.fences = fences;
    this.context = context;
  }

  // ---- refusals ----

  /** Why a restart would stop a group or leave it unmanaged, and what to do about it. */
  public Optional<String> refusalReason(Moment now) {
    if (!context.phaseTracker().phase().isStable()) {
      return Optional.empty();
    }
    return cleanStops
        .findDependentOwner(now, policy.self())
        .map(it -> it.describeRefusalOf("restart"))
        .or(() ->
            electorate.peers().stream()
                .flatMap(it -> silentPeerObstacle(now, it).stream())
                .findFirst())
        .or(() ->
            electorate
                .memberChange()
                .findOwnerNeedingOwnVote()
                .map(RestartRules::describeUnfinishedChange));
  }

  /** Whether the restart has to wait for a script, although no group is in transition. */
  public boolean mustWaitForScript() {
    return context.resources().isAnyReclaiming();
  }

  /** Why the other nodes could not run the groups without this one, and what to do about it. */
  public Optional<String> removalRefusalReason(Moment now) {
    return cleanStops.findObstacle(now, policy.self()).map(it -> it.describeRefusalOf("command"));
  }

  /** Whether a shutdown would stop groups here, none of which another node could take. */
  public boolean isLastPossibleOwner(Moment now) {
    List<Candidacy> stopped =
        candidacies.all().stream()
            .filter(it -> holdsGroups(it) && !voting.adminRules().isPinnedByMaintenance(it.claim()))
            .toList();
    return !stopped.isEmpty()
        && stopped.stream().noneMatch(it -> cleanStops.hasSuccessor(now, it.claim()));
  }

  private static boolean holdsGroups(Candidacy candidacy) {
    return candidacy.stance().mayBeRunning() && !candidacy.bundle().isEmpty();
  }

  private static String describeUnfinishedChange(NodeName owner) {
    return ("%s would stop its groups, because it needs this node until the change"
            + " of the cluster settings is complete; \"ha status\" names the next step")
        .formatted(owner);
  }

  /**
   * Refuses the restart while a dead peer may still run resources: the next daemon would wait for
   * that peer, and meanwhile monitor no group.
   */
  private Optional<String> silentPeerObstacle(Moment now, PeerOwnershipState member) {
    if (!member.peer().isDead() || knownInactiveReason(now, member).isPresent()) {
      return Optional.empty();
    }
    boolean awaitsOperator = voting.watchdog().needsManualFenceConfirm(member);
    if (!awaitsOperator && candidacies.all().stream().noneMatch(RestartRules::holdsGroups)) {
      return Optional.empty();
    }
    String remedy;
    if (electorate.isReachableElsewhere(member)) {
      remedy = "only other nodes receive its heartbeats, so repair the link first";
    } else if (awaitsOperator || member.awaitsFence()) {
      remedy =
          "wait until it is fenced, or power it off and run: ha fence-confirm " + member.name();
    } else {
      remedy = "repeat the restart when its vote timeout has passed";
    }
    return Optional.of(
        "%s is silent and may still run resources; %s".formatted(member.name(), remedy));
  }

  // ---- inheritance ----

  /** The state for the next daemon, which is due by {@code until}. */
  public RestartState captureState(
      Moment now, Moment until, boolean clusterFormed, Map<GroupName, Role> roles) {
    // Without a live peer, "until" counts from the first announcement, but a peer that boots
    // now waits from the last one.
    boolean alone = !electorate.anyPeerMatches(PeerOwnershipState::isLiveMember);
    return new RestartState(
        alone ? until.plus(policy.timing().keepaliveIntervals(UNACKNOWLEDGED_HEARTBEATS)) : until,
        electorate.majority().isRequired(),
        clusterFormed,
        electorate.peers().stream()
            .flatMap(
                it -> knownInactiveReason(now, it).map(reason -> toAbsentPeer(it, reason)).stream())
            .toList(),
        manualMoveEndTimes(),
        failures(),
        roles);
  }

  private Map<GroupName, Moment> manualMoveEndTimes() {
    Map<GroupName, Moment> moves = new TreeMap<>();
    for (Candidacy candidacy : candidacies.all()) {
      table
          .placementOf(candidacy)
          .manualMoveEnd()
          .ifPresent(
              end -> candidacy.bundle().groupNames().forEach(group -> moves.put(group, end)));
    }
    return moves;
  }

  private List<Failure> failures() {
    List<Failure> failures = new ArrayList<>(context.resources().captureMonitorFailures());
    for (Candidacy candidacy : candidacies.all()) {
      if (candidacy.stance() == Stance.UNFIT) {
        for (GroupName group : candidacy.bundle().groupNames()) {
          failures.add(
              new Failure(group, OptionalInt.empty(), candidacy.claim().stanceEnteredAt()));
        }
      }
    }
    return failures;
  }

  private Optional<Reason> knownInactiveReason(Moment now, PeerOwnershipState member) {
    if (fences.isKnownStopped(member)) {
      return Optional.of(member.isConfirmedOff() ? Reason.OFF : Reason.SHUT_DOWN);
    }
    if (member.state().hasEnded()
        || !member.isGone(now)
        || electorate.isReachableElsewhere(member)
        || voting.watchdog().needsManualFenceConfirm(member)) {
      return Optional.empty();
    }
    // With a device, a pair does not count a peer as gone that could have acquired a group.
    boolean guarded =
        electorate.majority().isRequired()
            || (electorate.reliesOnFencing() && electorate.onlyPeer().isPresent());
    return Optional.of(
        guarded && !member.asOnlyPeer().mayHoldResources() ? Reason.IDLE : Reason.TIMED_OUT);
  }

  private static AbsentPeer toAbsentPeer(PeerOwnershipState member, Reason reason) {
    Peer peer = member.peer();
    return new AbsentPeer(
        member.name(),
        reason,
        peer.generation(),
        peer.lastHeartbeatSequence(),
        peer.lastHeartbeatAt(),
        member.voteTimeout(),
        member.generationOffOr(member.newestKnownGeneration()));
  }

  /** Applies the previous daemon's state; names that are no longer members are ignored. */
  public void restoreState(RestartState state) {
    context.phaseTracker().inheritManualMoves(state.manualMoves());
    state.failures().forEach(this::restoreFailure);
    // The peers take nothing over before then, and may be restarting their daemons too.
    electorate.majority().extendStartupGrace(state.until());
    boolean sameRules =
        electorate.majority().isRequired()
            ? state.majorityDecided()
            : !state.majorityDecided() && electorate.onlyPeer().isPresent();
    for (AbsentPeer absent : state.peers()) {
      electorate.findPeer(absent.name()).ifPresent(it -> restoreAbsentPeer(it, absent, sameRules));
    }
  }

  private void restoreFailure(Failure failure) {
    if (failure.resource().isPresent()) {
      context.resources().restoreMonitorFailure(failure);
    } else {
      context.phaseTracker().inheritFailedStart(failure.group(), failure.at());
    }
  }

  private void restoreAbsentPeer(PeerOwnershipState member, AbsentPeer absent, boolean sameRules) {
    boolean idle = absent.reason() == Reason.IDLE && sameRules;
    boolean ended = absent.reason() == Reason.SHUT_DOWN || absent.reason() == Reason.OFF;
    if (!ended && !idle && !(sameRules && policy.quorum().selfFence())) {
      // Nothing has stopped it: it may run groups behind a partition that has just healed.
      member.assumeVoteTimeout(member.peer().deadtime());
      member.peer().limitStartupWait(member.peer().deadtime());
      return;
    }
    member.peer().restoreAsDead(absent);
    if (absent.upTo().compareTo(member.newestKnownGeneration()) > 0) {
      member.restoreGeneration(absent.upTo());
    }
    member.assumeVoteTimeout(absent.voteTimeout());
    if (idle) {
      member.assumeIdle();
    }
    String reason =
        switch (absent.reason()) {
          case SHUT_DOWN -> {
            member.recordShutdown();
            yield "it had shut down cleanly";
          }
          case OFF -> {
            member.confirmOff(absent.upTo(), OffEvidence.PREVIOUS_DAEMON);
            yield "it was confirmed off";
          }
          case IDLE -> "it was dead and held no group";
          case TIMED_OUT -> "it was dead";
        };
    context
        .outbox()
        .logDecision(
            INFO,
            "Not waiting for node %s".formatted(member.name()),
            reason + " before the restart");
  }
}
