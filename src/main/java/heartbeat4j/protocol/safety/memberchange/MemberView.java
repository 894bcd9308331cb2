package heartbeat4j.protocol.safety.memberchange;

import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Acknowledgement;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.MemberReport.Stage;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.Protection;
import heartbeat4j.protocol.model.policy.ProtectionLevel;
import heartbeat4j.protocol.model.step.MemberState.Activity;
import heartbeat4j.protocol.model.step.MemberState.PeerProfile;
import heartbeat4j.protocol.model.step.MemberState.PeerRecord;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Tracks the settings of the present and former members, and records in the {@link MemberLedger}
 * which of them may run groups. It reads heartbeats itself, because the membership table drops
 * those of a node that ha.cf no longer lists.
 */
final class MemberView {
  private final CurrentPolicy policy;
  private final MemberLedger ledger;
  private final Transmitter transmitter;
  private final Moment startedAt;
  private final Map<NodeName, MemberHeartbeat> newest = new TreeMap<>();

  /** The part of {@link #newest} that has not expired. */
  private final Map<NodeName, MemberHeartbeat> live = new TreeMap<>();

  /** When this node sent the newest heartbeat that each peer answered by listing it. */
  private final Map<NodeName, Moment> backedAt = new TreeMap<>();

  /** The live nodes that have other settings or report a difference; usually none. */
  private final SortedSet<NodeName> unsettled = new TreeSet<>();

  /** The nodes that have acknowledged this generation, so that their later messages are newer. */
  private final SortedSet<NodeName> everAcknowledging = new TreeSet<>();

  private final UnlistedOwners unlisted = new UnlistedOwners();
  private Moment listeningSince;

  MemberView(Moment now, CurrentPolicy policy, MemberLedger ledger, Transmitter transmitter) {
    this.startedAt = now;
    this.listeningSince = now;
    this.policy = policy;
    this.ledger = ledger;
    this.transmitter = transmitter;
  }

  /** Call after the ledger's settings have changed. */
  void onSettingsChanged() {
    newest.keySet().removeIf(node -> !ledger.tracks(node));
    live.keySet().retainAll(newest.keySet());
    backedAt.keySet().retainAll(newest.keySet());
    unsettled.clear();
    live.values().forEach(this::updateMismatchedNodes);
  }

  // ---- input ----

  void onMessage(Moment now, Message message, Acknowledgement acknowledgement) {
    Message.Header header = message.header();
    NodeName sender = header.source();
    MemberHeartbeat last = newest.get(sender);
    if (header.sequence() == 0 || sender.equals(policy.get().self())) {
      return;
    }
    if (message.body() instanceof Body.Status status
        && (last == null || last.precedes(header.generation(), header.sequence()))) {
      boolean sameGeneration = last != null && last.generation().equals(header.generation());
      Moment since = sameGeneration ? last.firstReceivedAt() : now;
      MemberHeartbeat heartbeat =
          new MemberHeartbeat(
              sender, header.generation(), header.sequence(), now, since, status, acknowledgement);
      if (ledger.tracks(sender)) {
        applyHeartbeat(heartbeat);
      } else {
        applyUnlistedHeartbeat(heartbeat);
      }
    } else if (message.body() instanceof Body.ShutdownDone) {
      recordStoppedIfRemoved(sender, header.generation());
    }
  }

  private void applyHeartbeat(MemberHeartbeat heartbeat) {
    newest.put(heartbeat.sender(), heartbeat);
    live.put(heartbeat.sender(), heartbeat);
    if (heartbeat.acknowledgement().isPresent()) {
      everAcknowledging.add(heartbeat.sender());
    }
    updateMismatchedNodes(heartbeat);
    recordWhetherListedByPeer(heartbeat);
    recordActivity(heartbeat);
    recordProtection(heartbeat);
    if (heartbeat.unaccountedNodes().contains(policy.get().self())) {
      backedAt.merge(heartbeat.sender(), acknowledgedAt(heartbeat), Moment::later);
    }
    heartbeat
        .memberReport()
        .ifPresent(report -> report.stopped().forEach(this::recordStoppedIfRemoved));
  }

  /**
   * M6: tracks a sender that this node does not list. It is ignored if it does not list this node
   * either, because it may belong to another cluster.
   */
  private void applyUnlistedHeartbeat(MemberHeartbeat heartbeat) {
    boolean ended =
        ledger
            .stoppedGeneration(heartbeat.sender())
            .filter(it -> it.compareTo(heartbeat.generation()) >= 0)
            .isPresent();
    if (ended
        || heartbeat.memberReport().isEmpty()
        || heartbeat.omitsMember(policy.get().self())
        || !unlisted.acceptIfNewest(heartbeat)) {
      return;
    }
    NodeName sender = heartbeat.sender();
    // A node that ran groups is cleared only by a report that it holds none.
    boolean running =
        ledger.isOrphaned(sender) ? heartbeat.mayHoldGroups() : heartbeat.reportsRunningGroups();
    if (running) {
      unlisted.add(sender, heartbeat.receivedAt().plus(voteTimeout()));
    } else {
      unlisted.remove(sender);
    }
    if ((running || ledger.isOrphaned(sender))
        && !isGenerationSuperseded(sender, heartbeat.generation())) {
      ledger.putPeerRecord(
          sender,
          new PeerRecord(
              running ? Activity.ORPHANED : Activity.IDLE,
              heartbeat.generation(),
              heartbeat.hasAnyFencing()));
    }
  }

  /**
   * M7: records whether the sender's ha.cf omits this node. A change of the node list begins a new
   * generation, so an omission by an older generation is ignored.
   */
  private void recordWhetherListedByPeer(MemberHeartbeat heartbeat) {
    if (heartbeat.omitsMember(policy.get().self())) {
      if (heartbeat.generation().compareTo(ledger.peerRecord(heartbeat.sender()).generation())
          >= 0) {
        ledger.addOmittingPeer(heartbeat.sender());
      }
    } else if (ledger.peersOmittingThisNode().contains(heartbeat.sender())
        && isHeartbeatCurrent(heartbeat)) {
      ledger.removeOmittingPeer(heartbeat.sender());
    }
  }

  private void updateMismatchedNodes(MemberHeartbeat heartbeat) {
    if (heartbeat.changeStage() != Stage.SETTLED || hasDifferentSettings(heartbeat)) {
      unsettled.add(heartbeat.sender());
    } else {
      unsettled.remove(heartbeat.sender());
    }
  }

  /** Rule 8: a heartbeat that may be delayed or replayed can only raise the stored level. */
  private void recordProtection(MemberHeartbeat heartbeat) {
    PeerProfile known = ledger.profile(heartbeat.sender());
    ProtectionLevel level = heartbeat.protectionLevel();
    if (level != known.protection()
        && (level.exceeds(known.protection()) || isHeartbeatCurrent(heartbeat))) {
      ledger.putProfile(heartbeat.sender(), new PeerProfile(level, known.addresses()));
    }
  }

  /** A heartbeat that may be delayed or replayed can only make the record more cautious. */
  private void recordActivity(MemberHeartbeat heartbeat) {
    boolean idleWitness =
        !ledger.configuredList().mayOwnGroups(heartbeat.sender()) && !heartbeat.mayHoldGroups();
    Activity activity = idleWitness ? Activity.IDLE : Activity.ACTIVE;
    if (heartbeat.changeStage().isChanging() || hasDifferentSettings(heartbeat)) {
      activity = heartbeat.mayHoldGroups() ? Activity.FOREIGN : Activity.IDLE;
    }
    PeerRecord known = ledger.peerRecord(heartbeat.sender());
    PeerRecord reported =
        new PeerRecord(activity, heartbeat.generation(), heartbeat.hasAnyFencing());
    // Heartbeats follow a shutdown notice, and may be in flight when a node is powered off.
    boolean ended =
        known.activity() == Activity.STOPPED && known.generation().equals(heartbeat.generation());
    if (reported.equals(known)
        || (ended && !(activity.mayRunGroups() && heartbeat.mayHoldGroups()))) {
      return;
    }
    if (isHeartbeatCurrent(heartbeat)) {
      ledger.putPeerRecord(heartbeat.sender(), reported);
    } else {
      boolean moreCautious = activity == Activity.FOREIGN || !known.activity().mayRunGroups();
      ledger.putPeerRecord(
          heartbeat.sender(),
          new PeerRecord(
              moreCautious ? activity : known.activity(),
              newerOf(known.generation(), heartbeat.generation()),
              known.guarded() || heartbeat.hasAnyFencing()));
    }
  }

  /**
   * Whether the heartbeat counts as neither delayed nor replayed: it acknowledges this generation,
   * or its sender has been reporting for a vote timeout. The latter does not suffice for a
   * superseded generation that is able to acknowledge.
   */
  boolean isHeartbeatCurrent(MemberHeartbeat heartbeat) {
    return heartbeat.acknowledgement().isPresent()
        || (heartbeat.receivedAt().hasReached(heartbeat.firstReceivedAt().plus(voteTimeout()))
            && !(heartbeat.canAcknowledge()
                && isGenerationSuperseded(heartbeat.sender(), heartbeat.generation())));
  }

  /**
   * Whether a later generation of the node is on record. A node that was restored from a backup
   * corrects the record with its first current heartbeat.
   */
  boolean isGenerationSuperseded(NodeName node, Generation generation) {
    return generation.compareTo(ledger.peerRecord(node).generation()) < 0;
  }

  /** Whether the heartbeats that preceded this message of a member may be a recording. */
  boolean mayBeReplayed(Message.Header header) {
    MemberHeartbeat heartbeat = newest.get(header.source());
    if (heartbeat == null
        || ledger.isRemoved(heartbeat.sender())
        || !heartbeat.generation().equals(header.generation())) {
      // The membership table does not pass such a message to the ownership rules.
      return false;
    }
    if (!heartbeat.canAcknowledge()) {
      return isGenerationSuperseded(heartbeat.sender(), heartbeat.generation());
    }
    // Without quorum, the sender's next daemon can fence this host and take over unrecorded.
    boolean needsAcknowledgement =
        policy.get().fenceDevice().isPresent() && !policy.get().requiresMajority();
    return !isHeartbeatCurrent(heartbeat)
        || (needsAcknowledgement && !everAcknowledging.contains(heartbeat.sender()));
  }

  private void recordStoppedIfRemoved(NodeName node, Generation generation) {
    if (ledger.isOrphaned(node) || (ledger.tracks(node) && ledger.isRemoved(node))) {
      recordStopped(node, generation);
    }
  }

  /** Records that this generation of the node has ended, unless a newer one is known. */
  void recordStopped(NodeName node, Generation generation) {
    PeerRecord known = ledger.peerRecord(node);
    if (generation.compareTo(known.generation()) >= 0) {
      ledger.putPeerRecord(node, new PeerRecord(Activity.STOPPED, generation, known.guarded()));
    }
  }

  static Generation newerOf(Generation one, Generation other) {
    return one.compareTo(other) > 0 ? one : other;
  }

  // ---- silence ----

  /** Forgets the heartbeats that have expired; silence counts from this node's last stall. */
  void expireHeartbeats(Moment now, Moment stallFreeSince) {
    listeningSince = stallFreeSince;
    live.values().removeIf(heartbeat -> now.hasReached(expiresAt(heartbeat)));
    unsettled.retainAll(live.keySet());
    unlisted.expire(now);
  }

  /** A vote that came with the heartbeat stays valid after its sender has stopped. */
  private Moment expiresAt(MemberHeartbeat heartbeat) {
    if (ledger.peerRecord(heartbeat.sender()).activity() == Activity.STOPPED) {
      boolean voteCounts =
          ledger.configuredList().quorum() && !ledger.isRemoved(heartbeat.sender());
      return voteCounts
          ? heartbeat.receivedAt().plus(policy.get().voteHoldTime())
          : heartbeat.receivedAt();
    }
    return Moment.later(heartbeat.receivedAt(), listeningSince)
        .plus(Durations.longer(voteTimeout(), heartbeat.toleratedSilence()));
  }

  /** Whether the node has been silent for its vote timeout, or for initdead since the start. */
  boolean hasTimedOut(Moment now, NodeName node) {
    return !live.containsKey(node)
        && (newest.containsKey(node) || now.hasReached(initialWaitEnd()));
  }

  /** Whether a heartbeat of every live peer should have arrived since this generation began. */
  boolean hasListenedLongEnough(Moment now) {
    return now.hasReached(startedAt.plus(policy.get().timing().keepaliveIntervals(2)));
  }

  /** When this generation has been receiving heartbeats for one vote timeout. */
  Moment firstVoteTimeoutEnd() {
    return startedAt.plus(voteTimeout());
  }

  private Moment initialWaitEnd() {
    return Moment.later(
        startedAt.plus(policy.get().timing().initdead()), listeningSince.plus(voteTimeout()));
  }

  /**
   * The vote timeout of a larger cluster. A pair uses it too, because its peer may already list
   * three nodes.
   */
  private Duration voteTimeout() {
    return policy.get().enforcedVoteTimeout();
  }

  /** The next time after now at which silence changes something. */
  Moment wakeAt(Moment now) {
    Moment wake = now.hasReached(initialWaitEnd()) ? Moment.NEVER : initialWaitEnd();
    for (MemberHeartbeat heartbeat : live.values()) {
      wake = Moment.earlier(wake, expiresAt(heartbeat));
    }
    return Moment.earlier(wake, unlisted.wakeAt());
  }

  // ---- queries ----

  Collection<MemberHeartbeat> liveHeartbeats() {
    return live.values();
  }

  Optional<MemberHeartbeat> liveHeartbeat(NodeName node) {
    return Optional.ofNullable(live.get(node));
  }

  /** The nodes that report running groups although their removal is complete. */
  Set<NodeName> unlistedOwners() {
    return unlisted.nodes();
  }

  /** Whether a live member has other settings or reports a difference. */
  boolean hasMemberWithMismatch() {
    return !unsettled.isEmpty() && unsettled.stream().anyMatch(node -> !ledger.isRemoved(node));
  }

  /** Whether the sender has another member list, or a protection that this node has dropped. */
  boolean hasDifferentSettings(MemberHeartbeat heartbeat) {
    return hasDifferentMemberList(heartbeat)
        || (ledger.isChanging() && protectionKeptOnlyByPeer(heartbeat).isPresent());
  }

  /** Heartbeat 3 reports no member list. */
  boolean hasDifferentMemberList(MemberHeartbeat heartbeat) {
    return ledger.isRemoved(heartbeat.sender())
        || heartbeat
            .memberReport()
            .filter(it -> !it.members().equals(ledger.configuredList()))
            .isPresent();
  }

  /** A protection that the sender's groups rely on, and that this node no longer has. */
  Optional<Protection> protectionKeptOnlyByPeer(MemberHeartbeat heartbeat) {
    return ledger.droppedProtections().stream()
        .filter(it ->
            heartbeat.hasProtection(it) && ledger.configuredList().mayOwnGroups(heartbeat.sender()))
        .findFirst();
  }

  /** When this node sent the newest heartbeat that the sender has received. */
  Moment acknowledgedAt(MemberHeartbeat heartbeat) {
    Moment sentAt = transmitter.heartbeatSentAt(heartbeat.acknowledgement().asMember());
    return sentAt.equals(Moment.NEVER) ? Moment.LONG_AGO : sentAt;
  }

  /** Since when the peer has promised to allow no start until this node is accounted for. */
  Moment backedAt(NodeName peer) {
    return backedAt.getOrDefault(peer, Moment.LONG_AGO);
  }

  /** The newest promise of any member. */
  Moment lastBackedAt() {
    Moment last = Moment.LONG_AGO;
    for (Map.Entry<NodeName, Moment> backing : backedAt.entrySet()) {
      last = ledger.isRemoved(backing.getKey()) ? last : Moment.later(last, backing.getValue());
    }
    return last;
  }
}
