package heartbeat4j.protocol.safety.memberchange;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport.Echo;
import heartbeat4j.protocol.model.policy.MemberList;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.policy.Protection;
import heartbeat4j.protocol.model.policy.ProtectionLevel;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.MemberState;
import heartbeat4j.protocol.model.step.MemberState.Activity;
import heartbeat4j.protocol.model.step.MemberState.PeerProfile;
import heartbeat4j.protocol.model.step.MemberState.PeerRecord;
import heartbeat4j.protocol.model.step.Outbox;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Maintains the stored {@link MemberState}, and compares it with the settings in ha.cf. */
final class MemberLedger {
  /** With this many lists, no further one is accepted until the change is complete. */
  private static final int LISTS_MAX = 8;

  /** Beyond this many records of removed nodes, those with the oldest generations are dropped. */
  private static final int REMOVED_MAX = 16;

  private final NodeName self;
  private final List<MemberList> lists = new ArrayList<>();
  private final SortedSet<Protection> protections = new TreeSet<>();
  private final SortedMap<NodeName, PeerRecord> peers = new TreeMap<>();
  private final SortedSet<NodeName> omittingPeers = new TreeSet<>();
  private final SortedMap<NodeName, PeerProfile> profiles = new TreeMap<>();
  private final SortedMap<NodeName, Echo> requests = new TreeMap<>();
  private ProtectionLevel configuredLevel = ProtectionLevel.NONE;
  private MemberList configured;
  private SortedSet<Protection> configuredProtections;

  /** Derived from the fields above by {@link #updateChangingFlag}, because every step needs it. */
  private boolean changing;

  /** What has been modified since the last {@link #persistIfModified}. */
  private Unstored unstored = Unstored.NOTHING;

  private enum Unstored {
    NOTHING,
    /** Routine knowledge about peers, for which no heartbeat waits. */
    KNOWLEDGE,
    /** Something that the next heartbeat promises to other nodes. */
    PROMISE
  }

  MemberLedger(Policy policy) {
    this.self = policy.self();
    applyPolicy(policy);
  }

  /**
   * Restores the stored state, unless one of its lists omits this node: such a state comes from a
   * copy of another host's disk.
   */
  void restore(MemberState state) {
    if (state.lists().stream().allMatch(list -> list.nodes().contains(self))) {
      lists.addAll(state.lists());
      protections.addAll(state.protections());
      peers.putAll(state.peers());
      omittingPeers.addAll(state.omittingPeers());
      profiles.putAll(state.profiles());
      requests.putAll(state.requests());
      updateChangingFlag();
    }
  }

  void applyPolicy(Policy policy) {
    configured = MemberList.of(policy);
    configuredProtections = Protection.of(policy);
    configuredLevel = ProtectionLevel.of(policy);
    if (policy.tiebreaker().isConfigured()) {
      putProfile(self, new PeerProfile(ProtectionLevel.TIEBREAKER, List.of()));
    } else if (profiles.remove(self) != null) {
      // Unlike fencing, a tie-breaker is removed without the agreement of the peer.
      forgetStrongerProtectionsUpTo(ProtectionLevel.TIEBREAKER);
      markModified(Unstored.KNOWLEDGE);
    }
    // A further protection makes nothing less safe, so it needs no agreement.
    if (protections.addAll(configuredProtections)) {
      markModified(Unstored.KNOWLEDGE);
    }
    updateChangingFlag();
    // M5: once fencing is configured, a timeout no longer proves that a node has stopped,
    // because it may only be hung.
    for (NodeName node : trackedNodes()) {
      Activity activity = peerRecord(node).activity();
      boolean timedOut = activity == Activity.SILENT || activity == Activity.ORPHANED;
      if (timedOut && !isSilenceProofOfStop(node)) {
        putPeerRecord(node, peerRecord(node).withActivity(Activity.FOREIGN));
      }
    }
  }

  private void updateChangingFlag() {
    changing =
        !lists.isEmpty() && (!lists.equals(List.of(configured)) || !droppedProtections().isEmpty());
  }

  // ---- the settings ----

  /** The member list in ha.cf. */
  MemberList configuredList() {
    return configured;
  }

  /** The lists under which groups may be started, here or on other nodes. */
  List<MemberList> effectiveLists() {
    return lists.isEmpty() ? List.of(configured) : Collections.unmodifiableList(lists);
  }

  /** The stored lists that differ from ha.cf. */
  List<MemberList> formerLists() {
    return lists.stream().filter(list -> !list.equals(configured)).toList();
  }

  /** The protections that were removed from ha.cf. Those of a witness protect no group. */
  SortedSet<Protection> droppedProtections() {
    SortedSet<Protection> dropped = new TreeSet<>(protections);
    dropped.removeIf(it -> configuredProtections.contains(it) || !configured.mayOwnGroups(self));
    return dropped;
  }

  /** Whether ha.cf differs from the settings that are in force. */
  boolean isChanging() {
    return changing;
  }

  /** Whether this node has never taken part in a cluster, so that it has nothing to leave. */
  boolean hasNoStoredLists() {
    return lists.isEmpty();
  }

  boolean hasAcceptedConfiguredList() {
    return lists.contains(configured);
  }

  /** Records that the list in ha.cf may come into force. */
  void acceptConfiguredList() {
    if (!hasAcceptedConfiguredList() && lists.size() < LISTS_MAX) {
      markModified(lists.isEmpty() ? Unstored.KNOWLEDGE : Unstored.PROMISE);
      lists.add(configured);
      updateChangingFlag();
    }
  }

  /** Leaves only the settings in ha.cf in force. */
  void completeChange() {
    lists.clear();
    lists.add(configured);
    if (protections.retainAll(configuredProtections)) {
      forgetStrongerProtectionsUpTo(ProtectionLevel.FENCE_DEVICE);
    }
    profiles.keySet().removeIf(this::isRemoved);
    requests.keySet().removeIf(this::isRemoved);
    omittingPeers.removeIf(node -> !mustBeListedBy(node));
    // A member that has missed the change will ask whether the removed nodes have stopped.
    peers
        .entrySet()
        .removeIf(
            it -> isRemoved(it.getKey()) && !isStopped(it.getValue()) && !isOrphaned(it.getKey()));
    peers.entrySet().stream()
        .filter(it -> isRemoved(it.getKey()))
        .sorted((a, b) -> b.getValue().generation().compareTo(a.getValue().generation()))
        .skip(REMOVED_MAX)
        .map(Map.Entry::getKey)
        .toList()
        .forEach(node -> peers.remove(node));
    markModified(Unstored.PROMISE);
    updateChangingFlag();
  }

  /**
   * An operator who removes a protection from this node wants to continue without it, also if an
   * absent peer still has it. A live peer restores its profile with its next heartbeat.
   */
  private void forgetStrongerProtectionsUpTo(ProtectionLevel limit) {
    for (NodeName node : List.copyOf(profiles.keySet())) {
      if (strongerProtectionOf(node).filter(it -> !it.exceeds(limit)).isPresent()) {
        putProfile(node, new PeerProfile(configuredLevel, profile(node).addresses()));
      }
    }
  }

  // ---- the peers ----

  Optional<Echo> lastRequestOf(NodeName node) {
    return Optional.ofNullable(requests.get(node));
  }

  void putRequest(Echo heartbeat) {
    if (!heartbeat.equals(requests.put(heartbeat.node(), heartbeat))) {
      markModified(Unstored.KNOWLEDGE);
    }
  }

  PeerProfile profile(NodeName node) {
    return profiles.getOrDefault(node, PeerProfile.UNKNOWN);
  }

  void putProfile(NodeName node, PeerProfile changed) {
    if (!changed.equals(profiles.put(node, changed))) {
      markModified(Unstored.KNOWLEDGE);
    }
  }

  /** The protection that the node relies on, if this node has less. */
  Optional<ProtectionLevel> strongerProtectionOf(NodeName node) {
    ProtectionLevel level = profile(node).protection();
    return level.exceeds(configuredLevel) ? Optional.of(level) : Optional.empty();
  }

  boolean isRemoved(NodeName node) {
    return !configured.nodes().contains(node);
  }

  /** See {@link Activity#ORPHANED}; a node that ha.cf lists again is an ordinary silent peer. */
  boolean isOrphaned(NodeName node) {
    return peerRecord(node).activity() == Activity.ORPHANED && isRemoved(node);
  }

  List<NodeName> orphanedNodes() {
    List<NodeName> nodes = new ArrayList<>(peers.keySet());
    nodes.removeIf(node -> !isOrphaned(node));
    return nodes;
  }

  /** Whether the node is a peer in ha.cf or in a stored list, or may still run groups. */
  boolean tracks(NodeName node) {
    return !node.equals(self)
        && (!isRemoved(node)
            || lists.stream().anyMatch(list -> list.nodes().contains(node))
            || peerRecord(node).activity() == Activity.FOREIGN);
  }

  /** All nodes that this ledger {@link #tracks}. */
  SortedSet<NodeName> trackedNodes() {
    SortedSet<NodeName> nodes = new TreeSet<>(configured.nodes());
    lists.forEach(list -> nodes.addAll(list.nodes()));
    nodes.addAll(peers.keySet());
    nodes.removeIf(node -> !tracks(node));
    return nodes;
  }

  /**
   * The record of the node. A node without one is assumed to be active if a stored list allows it
   * to own groups.
   */
  PeerRecord peerRecord(NodeName node) {
    PeerRecord known = peers.get(node);
    if (known != null) {
      return known;
    }
    // A node that is only being added has had no part in the cluster yet.
    boolean mayOwn =
        (formerLists().isEmpty() ? lists : formerLists())
            .stream().anyMatch(list -> list.mayOwnGroups(node));
    return new PeerRecord(
        mayOwn ? Activity.ACTIVE : Activity.IDLE, Generation.UNKNOWN, /* guarded= */ false);
  }

  void putPeerRecord(NodeName node, PeerRecord changed) {
    boolean wasIdle = !peerRecord(node).activity().mayRunGroups();
    if (!changed.equals(peers.put(node, changed))) {
      // After a power cut, a stale idle record would let a change complete while the node
      // runs groups.
      boolean returned = wasIdle && changed.activity().mayRunGroups() && !protections.isEmpty();
      boolean promised = changing || returned || changed.activity() == Activity.FOREIGN;
      markModified(promised ? Unstored.PROMISE : Unstored.KNOWLEDGE);
    }
  }

  /** See {@link MemberState#omittingPeers}. */
  SortedSet<NodeName> peersOmittingThisNode() {
    return Collections.unmodifiableSortedSet(omittingPeers);
  }

  void addOmittingPeer(NodeName node) {
    if (mustBeListedBy(node) && omittingPeers.add(node)) {
      markModified(Unstored.PROMISE);
    }
  }

  void removeOmittingPeer(NodeName node) {
    if (omittingPeers.remove(node)) {
      markModified(Unstored.KNOWLEDGE);
    }
  }

  /** With quorum, a node that was removed finds no majority; see rule M3. */
  private boolean mustBeListedBy(NodeName node) {
    return !configured.quorum() && !isRemoved(node);
  }

  boolean hasOwnerWithOtherSettings() {
    for (PeerRecord peer : peers.values()) {
      if (peer.activity() == Activity.FOREIGN) {
        return true;
      }
    }
    return false;
  }

  /** Whether silence can prove that the node runs nothing, as it does without any fencing. */
  boolean isSilenceProofOfStop(NodeName node) {
    return protections.isEmpty() && !peerRecord(node).guarded();
  }

  /** The generation of a removed node that is known to have ended. */
  Optional<Generation> stoppedGeneration(NodeName node) {
    return Optional.of(peerRecord(node))
        .filter(it -> isRemoved(node) && isStopped(it))
        .map(PeerRecord::generation);
  }

  private static boolean isStopped(PeerRecord peer) {
    return peer.activity() == Activity.STOPPED;
  }

  // ---- storing ----

  private void markModified(Unstored kind) {
    unstored = kind.compareTo(unstored) > 0 ? kind : unstored;
  }

  /** Stores any modification; call before the next heartbeat is sent. */
  void persistIfModified(Outbox outbox) {
    if (unstored != Unstored.NOTHING) {
      outbox.addBeforeExitOrRejoin(
          new Action.StoreMembers(
              new MemberState(lists, protections, peers, omittingPeers, profiles, requests),
              unstored == Unstored.PROMISE));
      unstored = Unstored.NOTHING;
    }
  }
}
