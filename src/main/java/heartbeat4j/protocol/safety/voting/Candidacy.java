package heartbeat4j.protocol.safety.voting;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport.Handover;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.OwnershipReason;
import heartbeat4j.protocol.resources.ResourceTable;
import heartbeat4j.protocol.resources.TargetState;
import heartbeat4j.protocol.safety.memberchange.MemberChange;
import heartbeat4j.protocol.safety.voting.ClaimState.Cause;
import heartbeat4j.protocol.safety.voting.PlacementAdvisor.Advice;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * This node's claim on one {@link Bundle}: it requests votes, owns the groups and releases them.
 * {@link Transition} lists every change of its {@link Stance}.
 */
public final class Candidacy {
  /** How long the other nodes reserve a group for the target of a handover. */
  static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(10);

  private final ClaimState claim;
  private final Voting voting;
  private final Electorate electorate;
  private final ResourceTable resources;
  private final PlacementAdvisor placement;
  private final ClaimListener listener;
  private final StorageGuarantee storage;

  /** For each peer that has restarted, the oldest incarnation whose votes still count. */
  private final Map<NodeName, Long> minIncarnations = new TreeMap<>();

  /** The first heartbeat that carried the present request; earlier votes do not count. */
  private long requestSequence;

  /** Derived in each evaluation: a peer reports the bundle too, so nothing more may start. */
  private boolean contested;

  private Moment handoverUntil = Moment.NEVER;
  private Moment evaluateAt = Moment.LONG_AGO;

  public Candidacy(
      ClaimState claim,
      Voting voting,
      ResourceTable resources,
      PlacementAdvisor placement,
      ClaimListener listener) {
    this.claim = claim;
    this.voting = voting;
    this.electorate = voting.electorate();
    this.resources = resources;
    this.placement = placement;
    this.listener = listener;
    this.storage = new StorageGuarantee(claim, voting, resources, this::hasVotedForThisNode);
  }

  public ClaimState claim() {
    return claim;
  }

  public Bundle bundle() {
    return claim.bundle();
  }

  public GroupName name() {
    return claim.name();
  }

  public Stance stance() {
    return claim.stance();
  }

  /** The allowed owners by priority. A voter must see them all, whatever placement advises. */
  List<NodeName> ownersByPriority() {
    List<NodeName> advised = placement.ownersByPriority();
    List<NodeName> allowed = bundle().order();
    check(
        advised.size() == allowed.size() && advised.containsAll(allowed),
        "the priority %s is not an order of %s",
        advised,
        allowed);
    return advised;
  }

  void replaceBundle(Bundle changed) {
    Bundle previous = bundle();
    claim.setBundle(changed);
    placement.onBundleRedefined(previous);
  }

  /**
   * Records that a previous daemon, ownership protocol or operator left the bundle running here.
   */
  public void onFoundRunning(Moment now) {
    applyTransition(now, Transition.FIND);
  }

  /**
   * Stops the copies that something else has started here while a peer owns the bundle. The peers
   * learn of that stop like of any other, so no node takes over before it has succeeded.
   *
   * @return whether a stop has begun
   */
  public boolean stopStrayCopies(Moment now) {
    if (stance().mayBeRunning()
        || !electorate.anyPeerMatches(
            it -> it.isLiveMember() && reportsStance(now, it, Stance.OWNING))
        || voting.adminRules().isPinnedByMaintenance(claim)) {
      return false;
    }
    boolean stopping = false;
    for (Group line : bundle().groups()) {
      stopping |= resources.localServices().stopStrayCopies(line);
    }
    if (stopping) {
      onFoundRunning(now);
      releaseWithoutHandover(now, OwnershipReason.CONFLICT, "another node owns it");
    }
    return stopping;
  }

  /** Enters the stance FOUND if a changed haresources has moved running groups into this bundle. */
  void markFoundIfRegrouped(Moment now) {
    if ((stance() == Stance.IDLE || stance() == Stance.ASKING)
        && bundle().anyGroupMatches(resources::mayHoldResourcesOf)) {
      applyTransition(now, Transition.FIND, Cause.REGROUPED);
    }
  }

  private boolean isRegrouped() {
    return claim.cause() == Cause.REGROUPED;
  }

  /** Copies a failed start from the previous daemon, or from the real cluster for a plan. */
  public void restoreFailedStart(Moment failedAt) {
    setStance(failedAt, Stance.UNFIT, Cause.INHERITED);
  }

  private void applyTransition(Moment now, Transition transition) {
    applyTransition(now, transition, Cause.ORDINARY);
  }

  private void applyTransition(Moment now, Transition transition, Cause cause) {
    setStance(now, transition.apply(stance()), cause);
  }

  private void setStance(Moment now, Stance next, Cause cause) {
    Stance previous = stance();
    if (next.holdsVotes() && !previous.holdsVotes()) {
      requestSequence = electorate.nextMessageSequence();
    }
    claim.setStance(now, next, cause);
    placement.onStanceChanged(now, previous);
  }

  /** Stops what a peer owns, even while this daemon still waits for absent nodes. */
  void stopIfPeerOwnsAtStartup(Moment now) {
    if (electorate.anyPeerMatches(it -> reportsStance(now, it, Stance.OWNING))) {
      stopAtStartup(OwnershipReason.CONFLICT, "another node has taken over");
    }
  }

  /**
   * The wait for absent nodes can last initdead, but the majority takes over after one vote
   * timeout. A bundle that this daemon could not adopt therefore stops before that wait ends.
   */
  void stopIfUnsupportedAtStartup(Moment now) {
    Majority majority = electorate.majority();
    if (!majority.isStartupGraceOver(now)) {
      return;
    }
    if (majority.isFirstQuorumOverdue(now)) {
      stopAtStartup(OwnershipReason.QUORUM, majority.describeQuorum(now));
    } else if (majority.isOutvoted(now, electorate.peersVotingForOthers(name()).count())) {
      stopAtStartup(OwnershipReason.QUORUM, "no majority for this node");
    } else if (isFoundOnPreferredPeer(now)) {
      stopAtStartup(OwnershipReason.CONFLICT, "a preferred node runs it too");
    }
  }

  private boolean isFoundOnPreferredPeer(Moment now) {
    return bundle().order().stream()
        .takeWhile(it -> !it.equals(electorate.self()))
        .flatMap(it -> electorate.findPeer(it).stream())
        .anyMatch(it -> it.peer().isAlive() && reportsStance(now, it, Stance.FOUND));
  }

  private boolean reportsStance(Moment now, PeerOwnershipState member, Stance expected) {
    return member.state().isReportCurrent() && member.stance(now, name()) == expected;
  }

  private void stopAtStartup(OwnershipReason reason, String detail) {
    if (bundle().anyGroupMatches(resources::mayHoldResourcesOf)) {
      if (bundle().allGroupsMatch(resources::isWanted)) {
        listener.onReleasing(Optional.empty(), reason, detail);
      }
      bundle().groupNames().forEach(resources::requestGroupStop);
    }
  }

  // ---- votes ----

  /** Whether the peer voted for this node after it had received this node's request. */
  private boolean hasVotedForThisNode(PeerOwnershipState voter) {
    long minIncarnation = minIncarnations.getOrDefault(voter.name(), 0L);
    return stance().holdsVotes()
        && voter.votes().hasVotedFor(name(), electorate.self(), requestSequence, minIncarnation);
  }

  /**
   * A restarted voter may vote for another node once it learns that this one is only a candidate.
   * Its vote for an owner stays valid, because it learns of the owner first.
   */
  public void onVoterRestarted(PeerOwnershipState voter) {
    if (stance() != Stance.OWNING) {
      minIncarnations.put(voter.name(), voter.votes().incarnation());
    }
  }

  public long peerVoteCount() {
    return electorate.peers().stream().filter(this::hasVotedForThisNode).count();
  }

  private Moment enoughVotesUntil(boolean hasOwnVote) {
    boolean acquired = stance() == Stance.OWNING || stance() == Stance.RELEASING;
    Majority majority = electorate.majority();
    Moment electedUntil =
        acquired && !majority.isRequired()
            ? Moment.NEVER
            : majority.votesSufficeUntil(this::hasVotedForThisNode, hasOwnVote);
    return stance().mayBeRunning()
        ? majority.mayKeepRunningUntil(electedUntil, this::hasVotedForThisNode)
        : electedUntil;
  }

  // ---- evaluation ----

  /** Advances the state machine; returns true if the stance has changed. */
  boolean evaluate(Moment now, boolean hasOwnVote, boolean mustRelease) {
    Stance before = stance();
    // The report of a silent peer may precede the reload that has merged or renamed the parts.
    boolean mayRunOnPeer =
        bundle().parts().stream().anyMatch(it -> electorate.mayBeRunningOnPeer(now, it));
    if (mayRunOnPeer && stance() == Stance.IDLE && electorate.isHeldByPeer(now, name())) {
      bundle().groups().forEach(it -> resources.recordHeldByPeer(it.name()));
    }
    placement.beginEvaluation(now, mayRunOnPeer);
    contested = isAlsoReportedByPeer(now);
    endHandoverIfObsolete(now, mayRunOnPeer);
    storage.update(now, hasOwnVote, contested);
    boolean hasVotes = stance().holdsVotes() && !now.hasReached(enoughVotesUntil(hasOwnVote));
    switch (stance()) {
      case IDLE -> evaluateIdle(now, mayRunOnPeer, mustRelease);
      case ASKING -> evaluateAsking(now, mayRunOnPeer, hasVotes, mustRelease);
      case OWNING -> evaluateOwning(now, hasVotes, mustRelease);
      case FOUND -> evaluateFound(now, mayRunOnPeer, hasVotes, hasOwnVote, mustRelease);
      case RELEASING -> evaluateReleasing(now, hasVotes && !mustRelease);
      case UNFIT -> {
        if (placement.shouldRetryFailedStart(now)
            || bundle().anyGroupMatches(resources::wereFailuresCleared)) {
          applyTransition(now, Transition.RETRY);
        }
      }
    }
    if (stance() == Stance.RELEASING) {
      abortStartsIfUnprotected(now, hasOwnVote);
    }
    return stance() != before;
  }

  /** A running start may finish only while the other nodes wait for this node's stop. */
  private void abortStartsIfUnprotected(Moment now, boolean hasOwnVote) {
    if (now.hasReached(enoughVotesUntil(hasOwnVote))) {
      bundle()
          .groupNames()
          .forEach(it -> resources.abortScriptsOf(it, "no majority for this node"));
    } else if (electorate.isHeldByPeer(now, name())) {
      bundle()
          .groupNames()
          .forEach(it -> resources.abortScriptsOf(it, "another node runs the group"));
    }
  }

  /**
   * After a partition two nodes may own the bundle: nothing more is started until the other one has
   * stopped it. The peer's report suffices for this even before it is known to be current.
   */
  boolean isAlsoReportedByPeer(Moment now) {
    GroupName name = name();
    return electorate.anyPeerMatches(each -> each.stance(now, name).mayBeRunning());
  }

  /**
   * Whether no majority is required, and this node owns the bundle but runs nothing of it because
   * the start has failed. An unreachable node may still be running the bundle, so it is not claimed
   * against that node, even when its heartbeats resume.
   */
  public boolean isWithdrawableAfterFailure() {
    return mayDropUnstartedClaim() && claim.hasFailedGroup();
  }

  private boolean mayDropUnstartedClaim() {
    return stance() == Stance.OWNING
        && !electorate.majority().isRequired()
        && claim.areAllGroupsStopped();
  }

  /** Drops an unstarted bundle when a peer returns, since the peer may run it. */
  public void dropIfUnstarted(Moment now) {
    if (mayDropUnstartedClaim() && !bundle().isEmpty()) {
      applyTransition(now, Transition.DROP_UNSTARTED);
    }
  }

  /** Releases the bundle, so that nothing starts, if its votes have expired; true if so. */
  boolean releaseIfVotesExpired(Moment now, boolean hasOwnVote) {
    boolean lost = stance() == Stance.OWNING && now.hasReached(enoughVotesUntil(hasOwnVote));
    if (lost) {
      releaseForLostMajority(now);
    }
    return lost;
  }

  /**
   * Releases a bundle that this node may not keep, whatever the votes. A successor is named for
   * standby, a required check, shutdown and a failed watchdog, but not for a configuration change.
   */
  private void releaseUnconditionally(Moment now) {
    if (voting.adminRules().mustReleaseForStandby(claim)) {
      release(now, chooseHandover(now), OwnershipReason.STANDBY, "this node is in standby");
    } else if (electorate.memberChange().mustReleaseAllGroups()) {
      releaseWithoutHandover(now, OwnershipReason.CONFIGURATION, "ha.cf makes this node a witness");
    } else if (voting.eligibility().isBarred(now, electorate.self(), claim)) {
      String reason =
          electorate.isOutdatedFor(electorate.self(), claim)
              ? "this node is outdated"
              : "a required health check is failing";
      release(now, chooseHandover(now), OwnershipReason.HEALTH, reason);
    } else if (electorate.isWillingToOwnGroups()) {
      releaseWithoutHandover(now, OwnershipReason.CONFIGURATION, "haresources has changed");
    } else {
      Optional<String> unarmedReason = voting.watchdog().unarmedReason();
      var reason = unarmedReason.isPresent() ? OwnershipReason.WATCHDOG : OwnershipReason.SHUTDOWN;
      release(now, chooseHandover(now), reason, unarmedReason.orElse("this node is stopping"));
    }
  }

  private void releaseForLostMajority(Moment now) {
    releaseWithoutHandover(
        now,
        OwnershipReason.QUORUM,
        electorate.hasQuorum(now)
            ? "no majority for this node"
            : electorate.majority().describeQuorum(now));
  }

  private void endHandoverIfObsolete(Moment now, boolean mayRunOnPeer) {
    boolean done = !stance().mayBeRunning() && (mayRunOnPeer || now.hasReached(handoverUntil));
    boolean targetUnable =
        claim
            .handover()
            .filter(it -> !voting.eligibility().canTargetAcceptHandover(now, it, claim))
            .isPresent();
    if (done || targetUnable) {
      endHandover();
    }
  }

  private void endHandover() {
    claim.setHandover(Optional.empty());
    handoverUntil = Moment.NEVER;
  }

  private void evaluateIdle(Moment now, boolean mayRunOnPeer, boolean mustRelease) {
    boolean available = !mustRelease && !mayRunOnPeer;
    if (available
        && isEligible(now)
        && placement.shouldRequestVotes(now)
        && canWinElection()
        && !placement.shouldYieldToBetterNode(now)) {
      applyTransition(now, Transition.REQUEST);
    }
  }

  private boolean isEligible(Moment now) {
    return voting.eligibility().isEligible(now, electorate.self(), claim);
  }

  private boolean canWinElection() {
    return electorate.peersVotingForOthers(name()).count() <= electorate.majority().votesToSpare();
  }

  private void evaluateAsking(
      Moment now, boolean mayRunOnPeer, boolean hasVotes, boolean mustRelease) {
    if (mustRelease || !isEligible(now)) {
      applyTransition(now, Transition.WITHDRAW);
    } else if (hasVotes
        && !mayRunOnPeer
        && watchdogObstacle(now).isEmpty()
        && storage.permitsAcquisition()) {
      becomeOwner(now, Transition.WIN);
    } else if (mayRunOnPeer || placement.shouldYieldToBetterNode(now)) {
      applyTransition(now, Transition.WITHDRAW);
    } else if (now.hasReached(claim.stanceEnteredAt().plus(electorate.voteTimeout()))) {
      placement.onRequestTimedOut(now);
      applyTransition(now, Transition.WITHDRAW);
    }
  }

  public Optional<String> watchdogObstacle(Moment now) {
    return voting.watchdog().acquisitionObstacle(now, electorate, claim);
  }

  /** This node's vote for the bundle has gone to another node. */
  void onVotedForPeer(Moment now, NodeName node) {
    storage.onVotedFor(now, node);
  }

  public boolean hasUnfencedStorage() {
    return storage.applies();
  }

  /** The peer because of which the bundle's exclusive storage can neither start nor fail over. */
  public Optional<PeerOwnershipState> peerAwaitedForStorage() {
    return storage
        .findAwaitedPeer()
        .filter(_ ->
            !stance().mayBeRunning()
                || bundle().groups().stream().map(Group::name).anyMatch(storage::holdsBack))
        .or(this::findPeerBlockingMoveAfterFailure);
  }

  private Optional<PeerOwnershipState> findPeerBlockingMoveAfterFailure() {
    if (stance() != Stance.OWNING || !(claim.hasFailedGroup() || claim.hasFailedService())) {
      return Optional.empty();
    }
    return electorate.peers().stream()
        .filter(it -> it.isLiveMember() && claim.mayBeOwnedBy(it.name()))
        .flatMap(it -> StorageGuarantee.findUnawarePeer(electorate, claim, it.name()).stream())
        .map(electorate::peer)
        .findFirst();
  }

  private void evaluateOwning(Moment now, boolean hasVotes, boolean mustRelease) {
    Optional<DualOwnership.Loss> loss = voting.dualOwnership().findConflictToYield(now, claim);
    if (mustRelease) {
      releaseUnconditionally(now);
    } else if (!hasVotes) {
      releaseForLostMajority(now);
    } else if (loss.isPresent()) {
      listener.onDualOwnership(loss.get().winner());
      releaseWithoutHandover(now, OwnershipReason.CONFLICT, loss.get().reason());
    } else if (voting.adminRules().isProbedAfterMaintenance(claim) && claim.areAllGroupsStopped()) {
      releaseWithoutHandover(
          now, OwnershipReason.MAINTENANCE, "not running here after maintenance");
    } else {
      if (contested) {
        voting.dualOwnership().reclaimIfOwnedByPeer(now, claim);
      }
      applyPlacementAdvice(now, placement.adviseOwner(now));
    }
  }

  private void applyPlacementAdvice(Moment now, Advice advice) {
    switch (advice) {
      case Advice.Keep _ -> {}
      case Advice.HandOver(NodeName to, OwnershipReason reason, String detail) ->
          release(now, Optional.of(automaticHandover(to)), reason, detail);
      case Advice.LeaveToOthers _ -> {
        listener.onReleasedAfterFailedStart();
        if (claim.areAllGroupsStopped()) {
          applyTransition(now, Transition.FAIL);
        } else {
          applyTransition(now, Transition.RELEASE, Cause.FAILED_START);
        }
      }
    }
  }

  private static Handover automaticHandover(NodeName to) {
    return new Handover(to, /* manual= */ false, Duration.ZERO);
  }

  private Optional<Handover> chooseHandover(Moment now) {
    return placement.successor(now).map(Candidacy::automaticHandover);
  }

  private void becomeOwner(Moment now, Transition transition) {
    listener.onAcquiring(now, transition);
    // The target of any earlier handover from this node did not take the bundle.
    endHandover();
    applyTransition(now, transition);
  }

  private void evaluateFound(
      Moment now, boolean mayRunOnPeer, boolean hasVotes, boolean hasOwnVote, boolean mustRelease) {
    Optional<DualOwnership.Loss> loss = voting.dualOwnership().findResourceConflictToYield(claim);
    boolean backed = hasVotes && electorate.memberChange().reliesOnBacking();
    boolean mayAdopt = watchdogObstacle(now).isEmpty() && !mayBelongToSilentPeer(now);
    if (mustRelease) {
      releaseUnconditionally(now);
    } else if (!ranUnderAnotherName() && !claim.mayBeOwnedBy(electorate.self())) {
      releaseWithoutHandover(
          now, OwnershipReason.CONFIGURATION, "this node is not an allowed owner");
    } else if (isRegrouped()
        ? !electorate.hasQuorum(now) && !backed
        : electorate.majority().hasQuorumExpired(now)
            || electorate.majority().isFirstQuorumOverdue(now)) {
      // Neither a new name nor a new daemon extends the votes that the group had.
      releaseForLostMajority(now);
    } else if (loss.isPresent()) {
      releaseWithoutHandover(now, OwnershipReason.CONFLICT, loss.get().reason());
    } else if (hasVotes && !mayRunOnPeer && mayAdopt) {
      becomeOwner(now, Transition.ADOPT);
    } else if (backed && !contested && mayAdopt) {
      becomeOwner(now, Transition.ADOPT_BACKED);
    } else if (!hasVotes && electorate.isHeldByPeer(now, name())) {
      resolveFoundConflict(now, hasOwnVote);
    } else if (now.hasReached(claim.stanceEnteredAt().plus(electorate.voteTimeout()))
        && !voting
            .watchdog()
            .mayKeepWithoutOwnVote(now, claim.stanceEnteredAt(), electorate, claim)) {
      if (electorate.majority().isRequired()
          || (!hasVotes && electorate.memberChange().isChanging())) {
        releaseForLostMajority(now);
      } else if (!mayRunOnPeer && electorate.hasVoteForUnreachableNode(name())) {
        releaseWithoutHandover(now, OwnershipReason.QUORUM, "a peer votes for an unreachable node");
      } else if (!mayRunOnPeer
          && !electorate.anyPeerMatches(electorate::isReachableOnlyElsewhere)) {
        becomeOwner(now, Transition.ADOPT_UNOPPOSED);
      }
    }
  }

  /**
   * Whether a silent peer with other cluster settings may have adopted the bundle. Where no
   * majority is required, the votes cannot rule that out.
   */
  private boolean mayBelongToSilentPeer(Moment now) {
    MemberChange change = electorate.memberChange();
    return !electorate.majority().isRequired()
        && electorate.anyPeerMatches(
            it -> !it.isGone(now) && change.isSilentMismatchedOwner(it.name()));
  }

  /**
   * Whether the resources ran in another group before a reload. This is false for a new line whose
   * first status call found something running, or failed.
   */
  private boolean ranUnderAnotherName() {
    return isRegrouped() && bundle().anyGroupMatches(resources::hasInheritedResources);
  }

  /**
   * Handles a found bundle that a peer holds too. This node normally releases it; but if both nodes
   * of a pair found it, or parts of it, the preferred node keeps it.
   */
  private void resolveFoundConflict(Moment now, boolean hasOwnVote) {
    if (isRegrouped() && electorate.mayPeerHaveOtherGroups()) {
      return;
    }
    boolean preferredHere =
        electorate.onlyPeer().isPresent() && bundle().preferredNode().equals(electorate.self());
    boolean peerYields = preferredHere && hasOwnVote && electorate.ownersOf(now, claim).isEmpty();
    if (preferredHere && isRegrouped()) {
      becomeOwner(now, Transition.ADOPT_MERGED);
    } else if (!peerYields) {
      releaseWithoutHandover(now, OwnershipReason.CONFLICT, "another node has taken over");
    }
  }

  private void evaluateReleasing(Moment now, boolean mayKeep) {
    // After a reload, its resources may still run in their former group.
    if (claim.areAllGroupsStopped() && !bundle().anyGroupMatches(resources::hasIncomingResources)) {
      handoverUntil = now.plus(HANDOVER_TIMEOUT);
      applyTransition(
          now,
          claim.cause() == Cause.FAILED_START
              ? Transition.FINISH_FAILED_RELEASE
              : Transition.FINISH_RELEASE);
    } else if (mayKeep
        && claim.handover().isPresent()
        && bundle().anyGroupMatches(resources::isBlockedByFailedStop)) {
      listener.onKeptAfterFailedStop();
      claim.setHandover(Optional.empty());
      applyTransition(now, Transition.KEEP_BLOCKED);
    }
  }

  private void releaseWithoutHandover(Moment now, OwnershipReason reason, String detail) {
    release(now, Optional.empty(), reason, detail);
  }

  /** Releases the bundle, optionally naming the node that should take it. */
  public void release(Moment now, Optional<Handover> to, OwnershipReason reason, String detail) {
    if (stance() == Stance.RELEASING) {
      return;
    }
    listener.onReleasing(to, reason, detail);
    claim.setHandover(to.filter(it -> storage.mayNameSuccessor(it.to())));
    to.ifPresent(_ -> storage.onSuccessorNamed());
    handoverUntil = Moment.NEVER;
    applyTransition(
        now,
        Transition.RELEASE,
        reason == OwnershipReason.FAILED_START ? Cause.FAILED_START : Cause.ORDINARY);
  }

  /** Ignores a recent start failure because the bundle is requested here. */
  public void retryFailedStart(Moment now) {
    if (stance() == Stance.UNFIT) {
      applyTransition(now, Transition.RETRY);
    }
  }

  /**
   * The stance that this node reports to its peers.
   *
   * @param pair whether groups move as whole resource sets, into which a changed haresources may
   *     have moved a running group
   */
  Stance reportedStance(Phase phase, boolean pair) {
    if (!phase.joined() && !claim.areAllGroupsStopped()) {
      return Stance.FOUND;
    }
    if (stance() == Stance.IDLE && pair && !claim.areAllGroupsStopped()) {
      return Stance.RELEASING;
    }
    if (!stance().mayBeRunning() && bundle().anyGroupMatches(resources::mayHoldResourcesOf)) {
      // A reload has moved running resources into it; peers must never see them as stopped.
      return pair || stance() == Stance.UNFIT ? Stance.RELEASING : Stance.FOUND;
    }
    // An owner retries a failed start without a new vote, so with fencing it keeps its claim.
    boolean withdrawn =
        isWithdrawableAfterFailure()
            && !electorate.anyPeerMatches(PeerOwnershipState::isLiveMember)
            && !electorate.reliesOnFencing();
    return withdrawn ? Stance.UNFIT : stance();
  }

  /** Whether this node is to start the group: it holds the bundle, or may yet acquire it. */
  boolean expectsToRun(Moment now, GroupName group) {
    boolean mayOwn =
        switch (stance()) {
          case OWNING, FOUND -> true;
          case IDLE, ASKING -> !isOwnedByLivePeer(now) && isEligible(now);
          case RELEASING, UNFIT -> false;
        };
    return mayOwn
        && !bundle().isNodeExcludedFromGroup(electorate.self(), group)
        && bundle().groups().stream()
            .noneMatch(it -> it.name().equals(group) && voting.consistency().isKeptByPeer(it))
        && voting.adminRules().restrictTargetState(group, TargetState.WANTED) == TargetState.WANTED;
  }

  private boolean isOwnedByLivePeer(Moment now) {
    return electorate.anyPeerMatches(
        it -> it.isLiveMember() && it.stance(now, name()) == Stance.OWNING);
  }

  TargetState targetState(GroupName group, boolean mayStart) {
    boolean heldBack = storage.holdsBack(group);
    return bundle().isNodeExcludedFromGroup(electorate.self(), group)
        ? TargetState.UNWANTED
        : voting.adminRules().restrictTargetState(group, targetState(mayStart && !heldBack));
  }

  TargetState targetState(boolean mayStart) {
    return switch (stance()) {
      case OWNING -> contested || !mayStart ? TargetState.UNDECIDED : TargetState.WANTED;
      case FOUND -> TargetState.UNDECIDED;
      case IDLE, ASKING, RELEASING, UNFIT -> TargetState.UNWANTED;
    };
  }

  public boolean isSettled() {
    return switch (stance()) {
      case IDLE, OWNING, UNFIT -> claim.handover().isEmpty();
      case ASKING, FOUND, RELEASING -> false;
    };
  }

  /** Whether any peer heartbeat can change the state, even one with unchanged content. */
  public boolean needsEvaluationEachStep() {
    // Which of two owners yields also depends on whom each has declared dead.
    return !isSettled()
        || (stance() == Stance.OWNING && (contested || storage.isPending()))
        || placement.mayChangeOnAnyHeartbeat();
  }

  /** Whether the state is settled, and either this node or a peer holds the bundle. */
  public boolean isAtRest() {
    return !needsEvaluationEachStep()
        && stance() != Stance.UNFIT
        && (stance() == Stance.OWNING) != contested;
  }

  /** Schedules the next evaluation, in case no event triggers one earlier. */
  void scheduleEvaluation(Moment now, boolean hasOwnVote) {
    evaluateAt = wakeAt(now, hasOwnVote);
  }

  public Moment nextEvaluationAt() {
    return evaluateAt;
  }

  private Moment wakeAt(Moment now, boolean hasOwnVote) {
    Moment wake = stance().mayBeRunning() ? Moment.NEVER : handoverUntil;
    wake = Moment.earlier(wake, placement.wakeAt(now));
    Moment limit =
        switch (stance()) {
          case IDLE, UNFIT -> Moment.NEVER;
          case ASKING, FOUND -> voteTimeoutEnd(now);
          case OWNING -> enoughVotesUntil(hasOwnVote);
          case RELEASING ->
              now.hasReached(enoughVotesUntil(hasOwnVote))
                  ? Moment.NEVER
                  : enoughVotesUntil(hasOwnVote);
        };
    return Moment.earlier(wake, limit);
  }

  private Moment voteTimeoutEnd(Moment now) {
    Moment end = claim.stanceEnteredAt().plus(electorate.voteTimeout());
    return now.hasReached(end) ? Moment.NEVER : end;
  }
}
