package heartbeat4j.protocol.safety.memberchange;

import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.CommandResult;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Acknowledgement;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.MemberReport;
import heartbeat4j.protocol.model.message.MemberReport.Stage;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.message.OwnershipReport.Echo;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.MemberList;
import heartbeat4j.protocol.model.policy.ProtectionLevel;
import heartbeat4j.protocol.model.status.MemberObstacle;
import heartbeat4j.protocol.model.step.MemberState;
import heartbeat4j.protocol.model.step.MemberState.Activity;
import heartbeat4j.protocol.model.step.MemberState.PeerProfile;
import heartbeat4j.protocol.model.step.MemberState.PeerRecord;
import heartbeat4j.protocol.model.step.Outbox;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Keeps groups from running twice while the member list or the fencing settings differ between
 * nodes. Votes protect a group only among nodes that count the same votes, so during a difference
 * running groups continue and nothing else starts.
 *
 * <pre>
 * SETTLED --another node differs, or is unaccounted for--> HOLDING --no longer--> SETTLED
 * SETTLED, HOLDING --ha.cf has another member list--> PROPOSED --it is changed back--> SETTLED
 * SETTLED, HOLDING --ha.cf lacks a protection--> ACCEPTED
 * PROPOSED --a majority of the new list has the new list--> ACCEPTED
 * ACCEPTED --the former lists cannot start anything any more--> SETTLED
 * </pre>
 *
 * The rule names M1 to M7 are those of the manual's protocol page.
 */
public final class MemberChange {
  private final CurrentPolicy policy;
  private final MemberLedger ledger;
  private final MemberView view;
  private final Transmitter transmitter;
  private final Outbox outbox;
  private Moment now;

  /** The first heartbeat that carries the present settings. */
  private long changeSequence = 1;

  private MemberReport report;
  private List<MemberObstacle> loggedObstacles = List.of();

  /**
   * Derived by {@link #evaluate}: this node is a witness, or becomes one once its groups have
   * stopped.
   */
  private boolean evictsGroups;

  /** Set by {@link #acceptByOperator}; cleared when the change completes or ha.cf is reloaded. */
  private boolean acceptedByOperator;

  public MemberChange(Moment now, CurrentPolicy policy, Transmitter transmitter, Outbox outbox) {
    this.now = now;
    this.policy = policy;
    this.transmitter = transmitter;
    this.outbox = outbox;
    this.ledger = new MemberLedger(policy.get());
    this.view = new MemberView(now, policy, ledger, transmitter);
    this.report = MemberReport.settled(ledger.configuredList());
  }

  /** Restores what a previous daemon or generation has stored; call before the first step. */
  public void restore(MemberState state) {
    ledger.restore(state);
    ledger.applyPolicy(policy.get());
    report = buildReport();
  }

  public void onPolicyChanged() {
    changeSequence = transmitter.lastSentSequence() + 1;
    acceptedByOperator = false;
    ledger.applyPolicy(policy.get());
    view.onSettingsChanged();
  }

  /** Reads any authentic message, whether or not ha.cf lists its sender. */
  public void onMessage(Moment moment, Message message, Acknowledgement acknowledgement) {
    view.onMessage(moment, message, acknowledgement);
  }

  /**
   * Rule 5: a shutdown notice replaces fencing, so it must not be the recording of an earlier
   * generation. A rejected notice leaves a gap, and is requested again while its sender is alive.
   *
   * @return whether the message may be processed
   */
  public boolean passesShutdownReplayCheck(Message message) {
    if (message.body() instanceof Body.ShutdownDone && view.mayBeReplayed(message.header())) {
      outbox.logDecision(
          WARN,
          "Ignoring a shutdown notice from '%s'.".formatted(message.header().source()),
          "its sender has not acknowledged this daemon, so the notice may be a replay");
      return false;
    }
    return true;
  }

  // ---- evaluation ----

  /**
   * Advances the change; called before the groups are evaluated.
   *
   * @param stallFreeSince silence proves something only from then on
   * @param local this node's own state
   */
  public void evaluate(Moment moment, Moment stallFreeSince, LocalState local) {
    now = moment;
    view.expireHeartbeats(now, stallFreeSince);
    if (ledger.isChanging() || ledger.hasOwnerWithOtherSettings()) {
      markTimedOutNodesSilent();
    }
    if (!ledger.hasAcceptedConfiguredList() && mayAcceptNewList()) {
      ledger.acceptConfiguredList();
    }
    boolean agreed =
        acceptedByOperator
            || (ledger.isChanging() && local != LocalState.IN_TRANSITION && isAgreed());
    // An idle node completes the change at once, but may still own groups that are stopped.
    evictsGroups =
        (agreed || !ledger.isChanging())
            && !ledger.configuredList().mayOwnGroups(policy.get().self());
    if (agreed && (!evictsGroups || local == LocalState.IDLE)) {
      complete();
    }
    persistAndUpdateReport();
  }

  /** What {@link #evaluate} needs to know about this node. */
  public enum LocalState {
    /** It has not joined yet, or is leaving. */
    IN_TRANSITION,
    IDLE,
    HOLDING_GROUPS
  }

  /**
   * M5: stops waiting for silent nodes that have timed out. This applies only without any fencing,
   * where a timeout is all that the cluster guarantees, and without exclusive storage.
   */
  private void markTimedOutNodesSilent() {
    for (NodeName node : unaccountedNodes()) {
      if (ledger.isSilenceProofOfStop(node)
          && view.hasTimedOut(now, node)
          && !policy.get().hasUnfencedStorage()) {
        PeerRecord known = ledger.peerRecord(node);
        boolean orphaned = ledger.isRemoved(node) && known.activity() == Activity.FOREIGN;
        ledger.putPeerRecord(
            node, known.withActivity(orphaned ? Activity.ORPHANED : Activity.SILENT));
      }
    }
  }

  /**
   * M2: whether enough nodes have the new list for this node to accept it. Until then no node can
   * rely on that list, so an incorrect edit can simply be reverted.
   */
  private boolean mayAcceptNewList() {
    MemberList list = ledger.configuredList();
    if (ledger.hasNoStoredLists()) {
      return !list.quorum()
          || view.liveHeartbeats().stream()
              .anyMatch(heartbeat -> !view.hasDifferentSettings(heartbeat));
    }
    SortedSet<NodeName> withNewList =
        selfAndPeersMatching(
            heartbeat -> !view.hasDifferentSettings(heartbeat) && hasAcknowledgedChange(heartbeat));
    return list.quorum() ? list.isMajority(withNewList) : withNewList.size() > 1;
  }

  /** M3: nothing runs under the former settings, and nothing can start under them. */
  private boolean isAgreed() {
    SortedSet<NodeName> agreeing = selfAndPeersMatching(this::hasPeerAgreed);
    return view.liveHeartbeats().stream().noneMatch(this::isDifferingMember)
        && ledger.trackedNodes().stream()
            .allMatch(
                it -> agreeing.contains(it) || !ledger.peerRecord(it).activity().mayRunGroups())
        && ledger.formerLists().stream().allMatch(list -> isFormerListRetired(list, agreeing))
        && (ledger.formerLists().isEmpty() || hasMajorityOfNewList());
  }

  /** The running groups need the votes of the new list from the moment it is in force. */
  private boolean hasMajorityOfNewList() {
    MemberList list = ledger.configuredList();
    return !list.quorum()
        || list.isMajority(
            selfAndPeersMatching(heartbeat -> hasPeerAgreed(heartbeat) && heartbeat.hasJoined()));
  }

  /**
   * Whether no group can start under the former list any more. Without quorum, any single node of
   * the list could start one, so all must have agreed or be removed and silent.
   */
  private boolean isFormerListRetired(MemberList former, SortedSet<NodeName> agreeing) {
    if (former.quorum()) {
      return former.isMajority(agreeing);
    }
    return former.nodes().stream()
        .allMatch(node ->
            ledger.isRemoved(node) ? view.liveHeartbeat(node).isEmpty() : agreeing.contains(node));
  }

  /**
   * Whether the peer has accepted the same settings, and waits for no node that lacks them. The
   * peer may have voted for a node that this one considers idle.
   */
  private boolean hasPeerAgreed(MemberHeartbeat heartbeat) {
    return !view.hasDifferentSettings(heartbeat)
        && hasAcknowledgedChange(heartbeat)
        && heartbeat.changeStage() != Stage.PROPOSED
        && heartbeat.unaccountedNodes().stream().allMatch(this::hasSameSettings);
  }

  /**
   * Whether the peer has acknowledged a recent heartbeat with the present settings. This is assumed
   * for Heartbeat 3 and earlier releases, which send no member report.
   */
  private boolean hasAcknowledgedChange(MemberHeartbeat heartbeat) {
    return heartbeat.memberReport().isEmpty()
        || (heartbeat.acknowledgement().asMember() >= changeSequence
            && isWithinHoldTime(view.acknowledgedAt(heartbeat)));
  }

  private boolean isWithinHoldTime(Moment sentAt) {
    return !now.hasReached(sentAt.plus(policy.get().voteHoldTime()));
  }

  private boolean hasSameSettings(NodeName node) {
    return node.equals(policy.get().self())
        || view.liveHeartbeat(node).filter(it -> !view.hasDifferentSettings(it)).isPresent();
  }

  private boolean isDifferingMember(MemberHeartbeat heartbeat) {
    return !ledger.isRemoved(heartbeat.sender()) && view.hasDifferentSettings(heartbeat);
  }

  private SortedSet<NodeName> selfAndPeersMatching(Predicate<MemberHeartbeat> filter) {
    SortedSet<NodeName> nodes = new TreeSet<>(List.of(policy.get().self()));
    view.liveHeartbeats().stream()
        .filter(filter)
        .forEach(heartbeat -> nodes.add(heartbeat.sender()));
    return nodes;
  }

  private void complete() {
    String reason =
        acceptedByOperator
            ? "an operator has accepted them without the agreement of the other nodes"
            : "the other nodes have agreed or run nothing";
    acceptedByOperator = false;
    ledger.completeChange();
    view.onSettingsChanged();
    outbox.logDecision(
        INFO, "The changed cluster settings are in force: " + ledger.configuredList(), reason);
  }

  /** Stores what the next heartbeat promises, and prepares that heartbeat. */
  private void persistAndUpdateReport() {
    ledger.persistIfModified(outbox);
    report = buildReport();
    // Right after a reload of the nodes, every peer is still silent for this generation.
    if (view.hasListenedLongEnough(now)) {
      logObstacles();
    }
  }

  private void logObstacles() {
    List<MemberObstacle> obstacles = startObstacles();
    for (MemberObstacle obstacle : obstacles) {
      if (!loggedObstacles.contains(obstacle)) {
        String remedy =
            obstacle.kind() == MemberObstacle.Kind.NODE_UNACCOUNTED
                ? "; if it is off, run \"ha fence-confirm %s\"".formatted(obstacle.node())
                : "";
        outbox.logDecision(WARN, "No group is started", obstacle.text() + remedy);
      }
    }
    if (obstacles.isEmpty() && !loggedObstacles.isEmpty()) {
      outbox.logDecision(INFO, "Groups may be started again", "no node has other cluster settings");
    }
    loggedObstacles = obstacles;
  }

  private MemberReport buildReport() {
    if (!hasChangeOrMismatch()) {
      boolean same = report.stage() == Stage.SETTLED && report.echoes().isEmpty();
      return same && report.members().equals(ledger.configuredList())
          ? report
          : MemberReport.settled(ledger.configuredList());
    }
    SortedMap<NodeName, Generation> stopped = new TreeMap<>();
    for (MemberHeartbeat heartbeat : view.liveHeartbeats()) {
      for (NodeName node : heartbeat.unaccountedNodes()) {
        ledger.stoppedGeneration(node).ifPresent(it -> stopped.put(node, it));
      }
    }
    return new MemberReport(
        ledger.configuredList(),
        stageToReport(),
        unaccountedNodes(),
        view.liveHeartbeats().stream().map(MemberHeartbeat::toEcho).toList(),
        stopped);
  }

  /**
   * The stage that this node reports. It does not repeat a difference that only a peer reports, or
   * two nodes would block each other's starts forever.
   */
  private Stage stageToReport() {
    if (ledger.isChanging()) {
      return ledger.hasAcceptedConfiguredList() ? Stage.ACCEPTED : Stage.PROPOSED;
    }
    boolean holding =
        mayAnyNodeBypassVotes() || view.liveHeartbeats().stream().anyMatch(this::isDifferingMember);
    return holding ? Stage.HOLDING : Stage.SETTLED;
  }

  private SortedSet<NodeName> unaccountedNodes() {
    SortedSet<NodeName> nodes = ledger.trackedNodes();
    nodes.removeIf(node -> !isUnaccounted(node));
    return nodes;
  }

  // ---- what the ownership rules know ----

  /** Records that a member has shut down or is confirmed off. */
  public void onMemberStopped(NodeName node, Generation generation) {
    view.recordStopped(node, MemberView.newerOf(generation, ledger.peerRecord(node).generation()));
  }

  /** Records that the ordinary rules have released the groups of a silent member. */
  public void onMemberReleased(NodeName node) {
    PeerRecord known = ledger.peerRecord(node);
    if (known.activity() == Activity.ACTIVE && !ledger.isChanging()) {
      // M5: without fencing it has merely timed out, and may be hung.
      Activity released = ledger.isSilenceProofOfStop(node) ? Activity.SILENT : Activity.IDLE;
      ledger.putPeerRecord(node, known.withActivity(released));
    }
  }

  /** Stores the sources of a member's heartbeats once they include a new one. */
  public void recordAddresses(NodeName node, List<String> sources) {
    PeerProfile known = ledger.profile(node);
    if (!known.addresses().containsAll(sources) && !ledger.isRemoved(node)) {
      ledger.putProfile(node, new PeerProfile(known.protection(), sources));
    }
  }

  /** Adds the generations of the unaccounted nodes: fencing an earlier one proves nothing. */
  public SortedMap<NodeName, Generation> withUnaccountedGenerations(
      SortedMap<NodeName, Generation> known) {
    SortedMap<NodeName, Generation> generations = new TreeMap<>(known);
    unaccountedNodes()
        .forEach(node ->
            generations.merge(node, ledger.peerRecord(node).generation(), MemberView::newerOf));
    return generations;
  }

  // ---- operator commands ----

  /** Whether the node is not in ha.cf, but may still run groups. */
  public boolean awaitsRemovedNode(NodeName node) {
    return ledger.isOrphaned(node)
        || (ledger.tracks(node) && ledger.isRemoved(node) && isUnaccounted(node));
  }

  /** Applies an operator's confirmation that a removed node is off. */
  public CommandResult confirmRemovedNodeOff(NodeName node) {
    if (view.unlistedOwners().contains(node)
        || view.liveHeartbeat(node).filter(it -> isWithinHoldTime(it.receivedAt())).isPresent()) {
      return CommandResult.refused(
          "%s is still sending heartbeats; stop heartbeat there".formatted(node));
    }
    ManualConfirmation.log(outbox, node);
    view.recordStopped(node, ledger.peerRecord(node).generation());
    return CommandResult.accepted();
  }

  /** Discards the stored lists and stops waiting for silent nodes. */
  public CommandResult acceptByOperator() {
    if (!ledger.isChanging()
        && !ledger.hasOwnerWithOtherSettings()
        && ledger.peersOmittingThisNode().isEmpty()) {
      return new CommandResult.Unchanged(
          "this node remembers no other cluster settings than those in ha.cf");
    }
    for (NodeName node : unaccountedNodes()) {
      if (view.liveHeartbeat(node).isPresent() && !hasSameSettings(node)) {
        return CommandResult.refused(
            "%s is alive and may run groups under other settings; stop heartbeat there"
                    .formatted(node)
                + " or give it the same ha.cf");
      }
    }
    unaccountedNodes().stream()
        .filter(node -> view.liveHeartbeat(node).isEmpty())
        .forEach(node ->
            ledger.putPeerRecord(node, ledger.peerRecord(node).withActivity(Activity.IDLE)));
    List.copyOf(ledger.peersOmittingThisNode()).forEach(ledger::removeOmittingPeer);
    acceptedByOperator = true;
    return CommandResult.accepted();
  }

  /** Stores that a peer may request votes in this heartbeat, which is its newest. */
  public void recordRequest(Echo heartbeat) {
    ledger.putRequest(heartbeat);
  }

  // ---- queries ----

  /** The last heartbeat given to {@link #recordRequest}, also by an earlier daemon. */
  public Optional<Echo> lastRequestOf(NodeName node) {
    return ledger.lastRequestOf(node);
  }

  /** Whether a later generation of the peer is on record than the one that is being received. */
  public boolean isGenerationSuperseded(Peer peer) {
    return view.isGenerationSuperseded(peer.name(), peer.generation());
  }

  /** The sources of the node's heartbeats, also those that an earlier daemon has received. */
  public List<String> addressesOf(NodeName node) {
    return ledger.profile(node).addresses();
  }

  /** The protection that the node last advertised, if this node has less. */
  public Optional<ProtectionLevel> strongerProtectionOf(NodeName node) {
    return ledger.strongerProtectionOf(node);
  }

  /** Whether ha.cf differs from the settings that are in force. */
  public boolean isChanging() {
    return ledger.isChanging();
  }

  private boolean hasChangeOrMismatch() {
    return ledger.isChanging() || mayAnyNodeBypassVotes() || view.hasMemberWithMismatch();
  }

  /** M1, M6 and M7: whether some node may run groups without regard to this node's votes. */
  private boolean mayAnyNodeBypassVotes() {
    return ledger.hasOwnerWithOtherSettings()
        || !view.unlistedOwners().isEmpty()
        || listensForOrphanedNodes()
        || !ledger.peersOmittingThisNode().isEmpty();
  }

  /** Whether a live node that ha.cf does not list reports running groups. */
  public boolean isRemovedNodeRunningGroups() {
    return report.stage() != Stage.SETTLED
        && (!view.unlistedOwners().isEmpty()
            || view.liveHeartbeats().stream()
                .anyMatch(it -> ledger.isRemoved(it.sender()) && it.reportsRunningGroups()));
  }

  /**
   * M1: whether no group may start. The block lasts until the last backing (see {@link
   * #majoritySupportedAt}) has expired, because backing lets a group continue without an election.
   */
  public boolean blocksStarts() {
    return report.stage() != Stage.SETTLED
        || view.hasMemberWithMismatch()
        || isWithinHoldTime(view.lastBackedAt());
  }

  /** M6: a new generation cannot know yet whether a removed owner is still sending heartbeats. */
  private boolean listensForOrphanedNodes() {
    return !now.hasReached(view.firstVoteTimeoutEnd()) && !silentOrphanedNodes().isEmpty();
  }

  /** The removed nodes that fell silent before they had reported their groups as stopped. */
  public List<NodeName> silentOrphanedNodes() {
    List<NodeName> nodes = ledger.orphanedNodes();
    nodes.removeAll(view.unlistedOwners());
    return nodes;
  }

  /** Whether the node may run groups that neither votes nor this node's settings protect. */
  public boolean isUnaccounted(NodeName node) {
    Activity activity = ledger.peerRecord(node).activity();
    return activity == Activity.FOREIGN
        || (activity == Activity.ACTIVE && ledger.isChanging() && !hasSameSettings(node));
  }

  /** Whether that live node's ha.cf no longer lists this node, so that it ignores its claims. */
  public boolean isOmittedBy(NodeName node) {
    return view.liveHeartbeat(node).filter(it -> it.omitsMember(policy.get().self())).isPresent();
  }

  /** While starts are held, the node's newest heartbeat, unless it may be a replay. */
  public Optional<MemberHeartbeat> heartbeatWhileStartsBlocked(NodeName node) {
    return view.liveHeartbeat(node).filter(it -> blocksStarts() && view.isHeartbeatCurrent(it));
  }

  public boolean mustReleaseAllGroups() {
    return evictsGroups;
  }

  /**
   * M4: when this node sent the newest heartbeat that a majority of every list has answered with a
   * vote or with backing. A peer backs this node by listing it as unaccounted for.
   *
   * @param votedAt the same for the ordinary vote of one peer
   * @return {@link Moment#NEVER} if no list needs a majority
   */
  public Moment majoritySupportedAt(Function<NodeName, Moment> votedAt) {
    return majorityAnsweredAt(node -> Moment.later(view.backedAt(node), votedAt.apply(node)));
  }

  private Moment majorityAnsweredAt(Function<NodeName, Moment> answeredAt) {
    Moment oldest = Moment.NEVER;
    for (MemberList list : ledger.effectiveLists()) {
      if (list.quorum()) {
        List<Moment> answers =
            list.nodes().stream()
                .map(node ->
                    node.equals(policy.get().self()) ? Moment.NEVER : answeredAt.apply(node))
                .sorted(Collections.reverseOrder())
                .toList();
        oldest = Moment.earlier(oldest, answers.get(list.majoritySize() - 1));
      }
    }
    return oldest;
  }

  /**
   * Whether running groups may rely on {@link #majoritySupportedAt} instead of ordinary votes
   * alone.
   */
  public boolean reliesOnBacking() {
    return ledger.isChanging() || isWithinHoldTime(view.lastBackedAt());
  }

  /** Whether the peer is silent, and last reported groups under other or changing settings. */
  public boolean isSilentMismatchedOwner(NodeName peer) {
    return view.liveHeartbeat(peer).isEmpty()
        && ledger.peerRecord(peer).activity() == Activity.FOREIGN;
  }

  /**
   * Whether the change lets that member fence. A majority of the new list alone must not fence
   * nodes that form a majority of the former one, and only a changing node knows that list.
   */
  public boolean mayFence(NodeName node) {
    if (node.equals(policy.get().self()) && !ledger.peersOmittingThisNode().isEmpty()) {
      // M7: this node would start nothing afterwards.
      return false;
    }
    if (node.equals(policy.get().self()) && ledger.isChanging()) {
      return isWithinHoldTime(
          majorityAnsweredAt(
              peer -> view.liveHeartbeat(peer).map(view::acknowledgedAt).orElse(Moment.LONG_AGO)));
    }
    Predicate<MemberHeartbeat> changing =
        heartbeat -> heartbeat.changeStage().isChanging() && !ledger.isRemoved(heartbeat.sender());
    return !hasChangeOrMismatch()
        || view.liveHeartbeat(node).filter(changing).isPresent()
        || (!ledger.isChanging() && view.liveHeartbeats().stream().noneMatch(changing));
  }

  /** M4: a live node that would stop its groups if this node fell silent during the change. */
  public Optional<NodeName> findOwnerNeedingOwnVote() {
    if (!hasChangeOrMismatch()) {
      return Optional.empty();
    }
    List<NodeName> others = view.liveHeartbeats().stream().map(MemberHeartbeat::sender).toList();
    return view.liveHeartbeats().stream()
        .filter(MemberHeartbeat::mayHoldGroups)
        .map(MemberHeartbeat::sender)
        .filter(owner ->
            ledger.effectiveLists().stream()
                .anyMatch(
                    list -> list.quorum() && list.mayOwnGroups(owner) && !list.isMajority(others)))
        .findFirst();
  }

  /** The member report for this node's next heartbeat. */
  public MemberReport memberReport() {
    return report;
  }

  /** Why no group starts, for operators; empty while all nodes agree. */
  public List<MemberObstacle> startObstacles() {
    return hasChangeOrMismatch()
        ? new MemberObstacles(policy.get().self(), ledger, view)
            .list(unaccountedNodes(), selfAndPeersMatching(this::hasPeerAgreed))
        : List.of();
  }

  public Moment wakeAt() {
    Moment wake = hasChangeOrMismatch() ? view.wakeAt(now) : Moment.NEVER;
    if (listensForOrphanedNodes()) {
      wake = Moment.earlier(wake, view.firstVoteTimeoutEnd());
    }
    Moment backedAt = view.lastBackedAt();
    return isWithinHoldTime(backedAt)
        ? Moment.earlier(wake, backedAt.plus(policy.get().voteHoldTime()))
        : wake;
  }
}
