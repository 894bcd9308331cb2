package heartbeat4j.protocol.safety.fencing;

import static heartbeat4j.protocol.model.Notice.Level.INFO;

import heartbeat4j.protocol.membership.AwaitReason;
import heartbeat4j.protocol.membership.LocalHealth;
import heartbeat4j.protocol.membership.StallDetector;
import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.CommandResult;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.FencingState;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.FenceDevice;
import heartbeat4j.protocol.model.policy.ProtectionLevel;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.MemberObstacle;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.FenceId;
import heartbeat4j.protocol.model.step.FenceResult;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.model.step.StateChange;
import heartbeat4j.protocol.model.step.Wait;
import heartbeat4j.protocol.safety.memberchange.ManualConfirmation;
import heartbeat4j.protocol.safety.memberchange.MemberChange;
import heartbeat4j.protocol.safety.voting.Electorate;
import heartbeat4j.protocol.safety.voting.OffEvidence;
import heartbeat4j.protocol.safety.voting.PeerOwnershipState;
import heartbeat4j.protocol.safety.voting.PeerOwnershipState.Fencing;
import heartbeat4j.protocol.safety.voting.PeerState;
import heartbeat4j.protocol.safety.voting.Voting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * Decides when and by which node a peer is fenced. With a fence device, a dead peer that may be
 * running resources blocks takeover until it is known to be off. The first node in ha.cf that is
 * ready and has quorum fences it; the others wait for the result in that node's heartbeats and
 * repeat it in theirs. In a pair each node could fence the other, so {@link FenceDelay} decides who
 * goes first.
 */
public final class Fences {
  private final CurrentPolicy policy;
  private final Voting voting;
  private final Electorate electorate;
  private final ToIntFunction<PeerOwnershipState> groupsHeldBy;
  private final Transmitter transmitter;
  private final Outbox outbox;
  private final Map<NodeName, Fence> fences = new TreeMap<>();
  private final Map<NodeName, Generation> fencedGenerations = new TreeMap<>();
  private final SortedMap<NodeName, Generation> storedGenerations = new TreeMap<>();
  private final Optional<FenceDelay> pairDelay;
  private List<GroupName> heldGroups = List.of();

  /** Updated together with {@link #heldGroups}: this node owns every group. */
  private boolean ownsAll;

  private Moment stallFreeSince = Moment.NEVER;
  private long attempts;

  /** Set by {@link #evaluate}: this node may be the isolated one, so it starts no attempt. */
  private boolean mayBeIsolated;

  /** Set for the rest of this generation by {@link #stopReporting}. */
  private boolean reportingStopped;

  public Fences(
      CurrentPolicy policy,
      Voting voting,
      ToIntFunction<PeerOwnershipState> groupsHeldBy,
      LocalHealth health,
      Transmitter transmitter,
      Outbox outbox,
      Moment now) {
    this.voting = voting;
    this.electorate = voting.electorate();
    boolean first = policy.get().nodes().getFirst().equals(policy.get().self());
    this.pairDelay = electorate.onlyPeer().map(_ -> new FenceDelay(first, health, now));
    this.policy = policy;
    this.groupsHeldBy = groupsHeldBy;
    this.transmitter = transmitter;
    this.outbox = outbox;
  }

  /**
   * A former daemon may have voted for these generations. A peer that was cut off meanwhile may
   * still report an earlier one as off, which then proves nothing.
   */
  public void restore(SortedMap<NodeName, Generation> generations) {
    storedGenerations.putAll(generations);
    generations.forEach(
        (node, known) -> electorate.findPeer(node).ifPresent(it -> it.restoreGeneration(known)));
    for (PeerOwnershipState member : electorate.peers()) {
      electorate.memberChange().lastRequestOf(member.name()).ifPresent(member::restoreRequest);
    }
  }

  /** Keeps what this process's previous generation knew about the peers that are off. */
  public void continueFrom(Fences previous) {
    for (PeerOwnershipState member : electorate.peers()) {
      previous.electorate.findPeer(member.name()).ifPresent(member::continueFrom);
    }
  }

  public void onPolicyChanged() {
    if (policy.get().fenceDevice().isEmpty()) {
      // Removing the device means that the operator wants to continue without fencing.
      fences.values().stream()
          .filter(it -> it.isPending() && !reportingStopped)
          .forEach(it -> FenceLog.reportMissingFenceDevice(transmitter, outbox, it.victim()));
      cancelAll();
    }
  }

  /** Handles the death of the only peer; fencing that follows reports its own result. */
  public void onPeerDied(PeerOwnershipState member) {
    if (member.isConfirmedOff()) {
      // The peer was fenced while it was alive, so its silence is expected.
      return;
    }
    if (member.hasShutDown() || isKnownToRunNothing(member)) {
      FenceLog.broadcastResult(transmitter, outbox, member.name(), "unneeded");
    } else if (policy.get().fenceDevice().isEmpty()) {
      FenceLog.reportMissingFenceDevice(transmitter, outbox, member.name());
    }
  }

  /** Cancels all fencing operations. */
  public void cancelAll() {
    fences.values().forEach(Fence::cancel);
  }

  public void beginStep(StallDetector stallDetector) {
    stallFreeSince = stallDetector.stallFreeSince();
  }

  /** Stops sending reports in this generation, even for attempts that finish later. */
  public void stopReporting() {
    reportingStopped = true;
    if (pairDelay.isPresent()) {
      // The only peer is about to take over.
      cancelAll();
    }
  }

  // ---- evaluation ----

  /**
   * Records the groups that this node reports holding from now on.
   *
   * @param all this node owns every group
   */
  public void recordHeldGroups(Moment now, List<GroupName> groups, boolean all) {
    ownsAll = all;
    if (!groups.equals(heldGroups)) {
      heldGroups = groups;
      pairDelay.ifPresent(it -> it.onGroupsChanged(now));
    }
  }

  /** Whether the peer is known to run nothing: it was fenced, or it reported so. */
  public boolean isKnownToRunNothing(PeerOwnershipState member) {
    return member.isConfirmedOff()
        || (ownsAll && !hasFenceDelay() && !member.asOnlyPeer().mayHoldResources());
  }

  /**
   * Recomputes which peers must be fenced, and starts the attempts that are due.
   *
   * @param isolated this node may be the isolated one, so it starts no attempt
   */
  public void evaluate(Moment now, boolean isolated) {
    mayBeIsolated = isolated;
    for (PeerOwnershipState member : electorate.peers()) {
      applyPeerFenceReports(member);
      if (pairDelay.isPresent() && member.peer().isAlive()) {
        pairDelay.get().setSameHaresources(electorate.hasSameHaresources());
      }
      boolean fenceable = isFenceable(member);

      boolean mayBeRunning = fenceable && !isKnownStopped(member);
      if (mayBeRunning) {
        // If the peer was off, another node has seen a newer generation of it.
        member.clearConfirmedOff();
      }
      boolean needed = mayBeRunning && needsFence(member);
      Fencing possible = fenceable ? Fencing.AVAILABLE : Fencing.UNAVAILABLE;
      member.setFencing(needed && member.peer().isDead() ? Fencing.AWAITED : possible);
      reportToMemberChange(now, member);
      boolean responsible =
          needed
              && !voting.adminRules().defersFencing()
              && member.peer().awaitReason().isEmpty()
              && (mustFenceLocally(member)
                  ? mayFence(now, policy.get().self())
                  : designatedFencer(now, member).equals(thisNode()));
      advanceFence(now, member, responsible);
      if (pairDelay.isEmpty() && (fenceable || member.peer().fencingState().hasDevice())) {
        persistPeerGeneration(member);
      }
    }
  }

  /** A later change of the members need not wait for a node that is known to run nothing. */
  private void reportToMemberChange(Moment now, PeerOwnershipState member) {
    MemberChange change = electorate.memberChange();
    if (isKnownStopped(member)) {
      change.onMemberStopped(member.name(), member.generationOffOr(member.newestKnownGeneration()));
    } else if (member.isGone(now)
        && !electorate.isReachableElsewhere(member)
        && !voting.needsManualFenceConfirm(member)) {
      change.onMemberReleased(member.name());
    }
  }

  /** The first node in ha.cf that is ready and has quorum and a fence device. */
  private Optional<NodeName> designatedFencer(Moment now, PeerOwnershipState victim) {
    return policy.get().nodes().stream()
        .filter(node -> !node.equals(victim.name()) && mayFence(now, node))
        // A node that does not receive the victim's request does not act on it.
        .filter(node ->
            !victim.requestsFencing()
                || electorate
                    .findPeer(node)
                    .filter(it -> it.missesHeartbeatsOf(victim.name()))
                    .isEmpty())
        .findFirst();
  }

  private boolean mayFence(Moment now, NodeName node) {
    if (!electorate.memberChange().mayFence(node)) {
      return false;
    }
    if (node.equals(policy.get().self())) {
      return electorate.isWillingToOwnGroups()
          && electorate.hasQuorum(now)
          && policy.get().fenceDevice().isPresent();
    }
    PeerOwnershipState member = electorate.findPeer(node).orElseThrow();
    return member.isReadyToOwnGroups()
        && member.peer().fencingState().hasDevice()
        && !member.requestsFencing();
  }

  private void persistPeerGeneration(PeerOwnershipState member) {
    Generation known = member.newestKnownGeneration();
    if (!known.equals(storedGenerations.getOrDefault(member.name(), Generation.UNKNOWN))) {
      storedGenerations.put(member.name(), known);
      outbox.addBeforeExitOrRejoin(
          new Action.StorePeerGenerations(new TreeMap<>(storedGenerations)));
    }
  }

  /**
   * A witness is fenced only while it may still run groups from before it became one. A node
   * without a device waits for the peers that have one, and for an operator if the node itself
   * relied on more protection.
   */
  private boolean isFenceable(PeerOwnershipState member) {
    return (!policy.get().quorum().isWitness(member.name()) || isUnaccounted(member))
        && (policy.get().fenceDevice().isPresent()
            || missingProtection(member).isPresent()
            || electorate.anyPeerMatches(each ->
                each != member && each.isLiveMember() && each.peer().fencingState().hasDevice()));
  }

  /**
   * Rule 8: the protection that the peer relied on, if a takeover by this node would have less. An
   * armed watchdog resets the peer within the time that it has advertised, whatever this node's
   * ha.cf contains. It does not replace the peer's fence device, because a paused VM pauses its
   * watchdog.
   */
  private Optional<ProtectionLevel> missingProtection(PeerOwnershipState member) {
    if (policy.get().quorum().isWitness(policy.get().self())) {
      return Optional.empty();
    }
    return electorate
        .memberChange()
        .strongerProtectionOf(member.name())
        .filter(it ->
            it != ProtectionLevel.SELF_FENCE || PeerWatchdogs.isSilentWithoutWatchdog(member));
  }

  private boolean isUnaccounted(PeerOwnershipState member) {
    return electorate.memberChange().isUnaccounted(member.name());
  }

  /**
   * Whether this node must fence the peer itself instead of trusting a report, because no majority
   * is required and this generation has received no heartbeat from the peer, or only ones that may
   * be older than itself. Otherwise two nodes that have restarted during a partition could each
   * trust a report that the other is off. A witness neither fences nor starts anything, so it
   * accepts the report and votes.
   */
  private boolean mustFenceLocally(PeerOwnershipState member) {
    return electorate.reliesOnFencing()
        && !(member.peer().hasBeenSeen() && member.postdatesThisGeneration())
        && !policy.get().quorum().isWitness(policy.get().self());
  }

  private Optional<NodeName> thisNode() {
    return Optional.of(policy.get().self());
  }

  /** Accepts a peer's report that the node is off, for that generation and earlier ones. */
  private void applyPeerFenceReports(PeerOwnershipState member) {
    if (electorate.hasRestartedElsewhere(member)) {
      member.onRestartedElsewhere();
      return;
    }
    if (member.isConfirmedOff()
        || mustFenceLocally(member)
        || !(member.peer().isDead() || member.requestsFencing())) {
      return;
    }
    Optional<Generation> known = generationReportedOff(member);
    if (known
        .filter(generation -> !isNewer(member.newestKnownGeneration(), generation))
        .isPresent()) {
      boolean shutDown =
          member.peer().hasShutDownCleanly() && member.peer().generation().equals(known.get());
      OffEvidence evidence = shutDown ? OffEvidence.SHUTDOWN : OffEvidence.PEER_REPORT;
      member.confirmOff(known.get(), evidence);
      outbox.logDecision(
          INFO, "Node %s is off".formatted(member.name()), "it " + evidence.describe());
      // A node that this generation has never seen may have shut down long ago.
      if (member.peer().hasBeenSeen()
          && !member.peer().hasShutDownCleanly()
          && (isFenceable(member) || policy.get().quorum().selfFence())) {
        outbox.recordStateChange(
            new StateChange.FenceConfirmed(member.name(), /* byOperator= */ false));
      }
    }
  }

  /** The newest generation of it that another node reports as fenced or shut down. */
  private Optional<Generation> generationReportedOff(PeerOwnershipState member) {
    return electorate.peers().stream()
        .flatMap(reporter -> reporter.fencingEntryFor(member.name()).stream())
        .filter(FencingState.Silent::off)
        .map(FencingState.Silent::generation)
        .max(Comparator.naturalOrder());
  }

  private static boolean isNewer(Generation one, Generation other) {
    return one.compareTo(other) > 0;
  }

  /** Whether a peer that is not known to be off must be fenced before any takeover. */
  private boolean needsFence(PeerOwnershipState member) {
    if (member.requestsFencing() || blocksTakeoverWhileAlive(member)) {
      return true;
    }
    boolean unreachable = member.peer().isDead() && !electorate.isReachableElsewhere(member);
    // Without majority voting, the peer may have taken groups since its last report, and a peer
    // that holds nothing may be about to fence this node. In a pair, a current report without
    // any heartbeat means that the previous daemon knew the peer to be idle. In a larger
    // cluster it may have been relayed, so it does not count.
    boolean inheritedIdle =
        pairDelay.isPresent() && member.state().isReportCurrent() && !member.peer().hasBeenSeen();
    boolean mayActUnnoticed =
        !electorate.majority().isRequired() && (!(ownsAll || inheritedIdle) || hasFenceDelay());
    return unreachable
        && (mayActUnnoticed
            || member.asOnlyPeer().mayHoldResources()
            || isUnaccounted(member)
            || isFenceAwaitedByPeer(member));
  }

  private boolean blocksTakeoverWhileAlive(PeerOwnershipState member) {
    return member.blocksElections() && !ownsAll;
  }

  private boolean hasFenceDelay() {
    return policy.get().fenceDevice().filter(device -> device.delay().isPositive()).isPresent();
  }

  /** Whether the peer was fenced or has shut down, and no newer generation is known. */
  public boolean isKnownStopped(PeerOwnershipState member) {
    Generation generation = member.generationOffOr(member.peer().generation());
    return member.state().hasEnded() && !isNewer(newestGeneration(member), generation);
  }

  /** The peer's newest generation, seen here or reported by another node. */
  private Generation newestGeneration(PeerOwnershipState member) {
    Stream<Generation> reported =
        electorate.peers().stream()
            .flatMap(reporter -> reporter.fencingEntryFor(member.name()).stream())
            .map(FencingState.Silent::generation);
    return Stream.concat(Stream.of(member.newestKnownGeneration()), reported)
        .max(Comparator.naturalOrder())
        .orElseThrow();
  }

  /** Whether a node waits for the peer to be fenced, whichever generation that node knows. */
  private boolean isFenceAwaitedByPeer(PeerOwnershipState member) {
    return electorate.peers().stream()
        .flatMap(reporter -> reporter.fencingEntryFor(member.name()).stream())
        .anyMatch(entry -> !entry.off());
  }

  private void advanceFence(Moment now, PeerOwnershipState member, boolean responsible) {
    Fence fence = fences.get(member.name());
    boolean pending = fence != null && fence.isPending();
    // A node that returns and asks to be fenced is fenced for that reason, without a delay.
    if (responsible
        && (!pending || (member.requestsFencing() && fence.isScheduledDueToSilence()))) {
      fence = getOrCreateFence(member.name());
      scheduleFence(now, member, fence);
      pending = true;
    } else if (!responsible && pending && !shouldContinueAttempt(member, fence)) {
      outbox.logDecision(
          INFO,
          "Fencing of node %s cancelled".formatted(member.name()),
          member.peer().isAlive()
              ? "its heartbeats are being received"
              : deferralReason().orElse("this node is no longer responsible for fencing it"));
      fence.cancel();
      pending = false;
    }
    if (pending && !mayBeIsolated && policy.get().fenceDevice().isPresent()) {
      if (!fence.isRunning()) {
        fencedGenerations.put(member.name(), newestGeneration(member));
      }
      fence.startIfDue(now, silenceConclusiveAt(member), policy.get().fenceDevice().get());
    }
  }

  /** A manual or running attempt continues even if another node becomes responsible. */
  private static boolean shouldContinueAttempt(PeerOwnershipState member, Fence fence) {
    return fence.isManual() || (fence.isRunning() && !member.peer().isAlive());
  }

  private void scheduleFence(Moment now, PeerOwnershipState member, Fence fence) {
    FenceDevice device = policy.get().fenceDevice().orElseThrow();
    if (!member.peer().isDead() && !member.requestsFencing()) {
      FenceLog.logFencing(outbox, device, member.name(), "", FenceLog.REASON_ISOLATED);
      fence.requestByVictim(now, FenceLog.REASON_ISOLATED);
      return;
    }
    if (!member.peer().isDead()) {
      FenceLog.logFencing(
          outbox,
          device,
          member.name(),
          "",
          "it requested fencing because a resource failed to stop");
      fence.requestByVictim(now, FenceLog.REASON_REQUESTED);
      return;
    }
    int peerGroupCount = groupsHeldBy.applyAsInt(member);
    Duration wait =
        pairDelay
            .map(it ->
                it.compute(now, device, member.asOnlyPeer(), heldGroups.size(), peerGroupCount))
            .orElse(Duration.ZERO);
    FenceLog.logDelayedFencing(outbox, device, member.name(), wait);
    fence.schedule(now.plus(wait), FenceLog.REASON_DEAD, FenceLog.delayReason(wait));
  }

  /** When the peer's silence is conclusive: one deadtime after this node's last stall. */
  private Moment silenceConclusiveAt(PeerOwnershipState member) {
    return stallFreeSince.plus(member.peer().deadtime());
  }

  private Fence getOrCreateFence(NodeName node) {
    return fences.computeIfAbsent(node, name -> new Fence(name, this::nextFenceId, outbox));
  }

  private FenceId nextFenceId() {
    return new FenceId(transmitter.generation(), ++attempts);
  }

  // ---- events ----

  /** Records the advertised deadtime. Only a pair needs it; larger clusters choose one fencer. */
  public void onDeadtimeAdvertised(Moment now, Duration deadtime) {
    pairDelay.ifPresent(it -> it.onDeadtimeAdvertised(now, deadtime));
  }

  /** Applies the result of a fencing attempt. */
  public void onAttemptEnded(Moment now, FenceId attempt, FenceResult result) {
    for (Fence fence : fences.values()) {
      if (fence.onAttemptEnded(now, attempt, result)) {
        broadcastResult(fence.victim(), result.verdict());
        if (fence.isConfirmed()) {
          markVictimOff(electorate.findPeer(fence.victim()).orElseThrow());
        }
      }
    }
  }

  /** A generation that began during the attempt may have survived it, so its report stays valid. */
  private void markVictimOff(PeerOwnershipState victim) {
    Generation fenced = fencedGenerations.get(victim.name());
    if (!isNewer(victim.peer().generation(), fenced)) {
      victim.confirmOff(fenced, OffEvidence.FENCED);
    }
  }

  private void broadcastResult(NodeName node, FenceResult.Verdict verdict) {
    if (!reportingStopped) {
      FenceLog.broadcastResult(transmitter, outbox, node, verdict.word());
    }
  }

  /** Applies an operator's confirmation that the node is off. */
  public CommandResult confirmOffByOperator(NodeName node) {
    Optional<PeerOwnershipState> member =
        electorate
            .findPeer(node)
            .filter(it ->
                it.awaitsFence()
                    || awaitReasonOf(it).isPresent()
                    || voting.needsManualFenceConfirm(it)
                    || (it.peer().isDead() && isUnaccounted(it)));
    if (member.isEmpty()) {
      return electorate.findPeer(node).map(PeerOwnershipState::state).orElse(null)
              instanceof PeerState.Off off
          ? new CommandResult.Unchanged(node + " " + off.evidence().describe())
          : FenceLog.noPendingFenceRefusal(node);
    }
    ManualConfirmation.log(outbox, node);
    broadcastResult(node, FenceResult.Verdict.OK);
    Optional.ofNullable(fences.get(node)).ifPresent(Fence::confirmByOperator);
    member.get().confirmOff(newestGeneration(member.get()), OffEvidence.OPERATOR);
    return CommandResult.accepted();
  }

  /** Fences a node at an operator's request, even if it is alive. */
  public CommandResult requestByOperator(Moment now, NodeName node) {
    Optional<String> refusal = FenceLog.manualFenceRefusal(policy.get(), node);
    if (refusal.isPresent()) {
      return CommandResult.refused(refusal.get());
    }
    FenceLog.logOperatorRequest(outbox, node);
    getOrCreateFence(node).requestByOperator(now);
    return CommandResult.accepted();
  }

  /** Whether the node would be fenced automatically now, with the reason. */
  public String explainDecision(Moment now, NodeName node) {
    PeerOwnershipState member = electorate.findPeer(node).orElseThrow();
    if (member.state() instanceof PeerState.Off off) {
      return "no: it %s and has sent no heartbeat since".formatted(off.evidence().describe());
    }
    if (awaitReasonOf(member).isPresent()) {
      return "no: " + awaitReasonOf(member).get().describe(node);
    }
    if (member.peer().isDead() && pairDelay.isPresent() && isKnownToRunNothing(member)) {
      return "no: it is known to run no resources";
    }
    if (member.peer().isDead() && electorate.isReachableElsewhere(member)) {
      return "no: another node still receives its heartbeats";
    }
    if (!electorate.hasQuorum(now)) {
      return "no: this node has no quorum";
    }
    if (deferralReason().isPresent()) {
      return "no: " + deferralReason().get();
    }
    Optional<NodeName> fencer = designatedFencer(now, member);
    if (!fencer.equals(thisNode())) {
      return fencer
          .map(other -> "no: %s is responsible for fencing it".formatted(other))
          .orElse("no: no node with a fence device is ready");
    }
    if (blocksTakeoverWhileAlive(member)) {
      return "yes: " + FenceLog.REASON_ISOLATED;
    }
    return member.requestsFencing()
        ? "yes: it has requested fencing"
        : FenceLog.explainDecision(
            now, member.peer(), member.hasShutDown(), silenceConclusiveAt(member));
  }

  /** The only peer, if it is silent and each node may be about to fence the other. */
  public Optional<NodeName> opponentInFenceRace() {
    return electorate
        .onlyPeer()
        .filter(it -> policy.get().fenceDevice().isPresent() && !it.usesLegacyProtocol())
        .filter(it -> it.awaitsFence() && awaitReasonOf(it).isEmpty())
        .map(PeerOwnershipState::name);
  }

  /** The attempts that are delayed because this node has stalled. */
  public List<Wait> waitsAfterLocalStall(Moment now) {
    List<Wait> waits = new ArrayList<>();
    for (Fence fence : fences.values()) {
      fence.waitAfterLocalStall(now).ifPresent(waits::add);
    }
    return waits;
  }

  public Moment wakeAt() {
    if (mayBeIsolated) {
      // An attempt may be overdue, but it waits for a reply of the tie-breaker.
      return Moment.NEVER;
    }
    Moment wake = Moment.NEVER;
    for (Fence fence : fences.values()) {
      wake = Moment.earlier(wake, fence.wakeAt());
    }
    return wake;
  }

  // ---- queries ----

  /** The fencing state of the peers that await fencing, are fenced or have shut down. */
  public List<FencingState.Silent> peerFencingStates() {
    List<FencingState.Silent> reportEntries = new ArrayList<>();
    for (PeerOwnershipState member : electorate.peers()) {
      boolean stopped = member.state().hasEnded();
      if (stopped || member.awaitsFence()) {
        Generation generation = member.generationOffOr(member.newestKnownGeneration());
        reportEntries.add(new FencingState.Silent(member.name(), generation, stopped));
      }
    }
    return reportEntries;
  }

  /**
   * Generations that a live peer has used before, according to this node's disk or to another node.
   * A peer that was restored from a backup must rejoin above them: otherwise a report that such a
   * generation is off would pass for the fencing of the present one.
   */
  public List<OwnershipReport.Echo> reusedPeerGenerations() {
    List<OwnershipReport.Echo> used = new ArrayList<>();
    for (PeerOwnershipState member : electorate.peers()) {
      if (pairDelay.isEmpty() && member.isLiveMember()) {
        Generation current = member.peer().generation();
        if (isNewer(member.newestKnownGeneration(), current)) {
          used.add(new OwnershipReport.Echo(member.name(), member.newestKnownGeneration(), 0));
        }
        generationReportedOff(member)
            .filter(off -> !isNewer(current, off))
            .ifPresent(
                off -> used.add(new OwnershipReport.Echo(member.name(), off, Long.MAX_VALUE)));
      }
    }
    return used;
  }

  /** The silent peers that block a takeover, and that no node is going to fence. */
  public List<MemberObstacle> takeoverObstacles(Moment now) {
    List<MemberObstacle> obstacles = new ArrayList<>();
    for (PeerOwnershipState member : electorate.peers()) {
      // A change of the settings reports the nodes that it waits for, with the same remedy.
      takeoverObstacle(now, member)
          .filter(
              it -> it.kind() != MemberObstacle.Kind.PROTECTION_MISSING || !isUnaccounted(member))
          .ifPresent(obstacles::add);
    }
    return obstacles;
  }

  private Optional<MemberObstacle> takeoverObstacle(Moment now, PeerOwnershipState member) {
    NodeName node = member.name();
    Optional<AwaitReason> awaited = awaitReasonOf(member);
    if (awaited.isPresent()) {
      MemberObstacle.Kind kind =
          switch (awaited.get()) {
            case OTHER_KEY -> MemberObstacle.Kind.PEER_KEY_DIFFERS;
            case LINKS_UNRESOLVED -> MemberObstacle.Kind.LINKS_UNRESOLVED;
            case WAIT_FOR_ALL -> MemberObstacle.Kind.WAITING_FOR_ALL;
          };
      return Optional.of(new MemberObstacle(kind, node, awaited.get().describe(node)));
    }
    if (!member.awaitsFence()) {
      return Optional.empty();
    }
    Optional<ProtectionLevel> missing = missingProtection(member);
    if (missing.isEmpty() || designatedFencer(now, member).isPresent()) {
      return Optional.empty();
    }
    String text = FenceLog.describeMissingProtection(node, missing.get());
    return Optional.of(new MemberObstacle(MemberObstacle.Kind.PROTECTION_MISSING, node, text));
  }

  /** Once the peer is dead, the reason matters only for as long as it prevents the fencing. */
  private static Optional<AwaitReason> awaitReasonOf(PeerOwnershipState member) {
    if (member.peer().isDead() && !member.awaitsFence()) {
      return Optional.empty();
    }
    return member.peer().awaitReason();
  }

  /** The status of all pending fencing operations. */
  public List<Status.Fence> pendingFenceViews(Moment now) {
    List<Status.Fence> views = new ArrayList<>();
    for (PeerOwnershipState member : electorate.peers()) {
      Optional<Fence> fence = Optional.ofNullable(fences.get(member.name()));
      if (fence.filter(Fence::isPending).isPresent()) {
        policy
            .get()
            .fenceDevice()
            .flatMap(device -> fence.get().pendingStatus(now, device))
            .ifPresent(views::add);
      } else if (member.awaitsFence() && takeoverObstacle(now, member).isEmpty()) {
        views.add(awaitedFenceView(now, member));
      }
    }
    return views;
  }

  private Status.Fence awaitedFenceView(Moment now, PeerOwnershipState member) {
    Optional<NodeName> fencer = designatedFencer(now, member);
    return new Status.Fence(
        member.name(),
        fencer.map(NodeName::text).orElse("nobody"),
        1,
        "",
        Optional.empty(),
        deferralReason()
            .orElse(
                fencer.isPresent()
                    ? "that node is responsible for fencing"
                    : "no node with a fence device has quorum"));
  }

  private Optional<String> deferralReason() {
    return voting.adminRules().defersFencing()
        ? Optional.of("the cluster is in maintenance")
        : Optional.empty();
  }
}
