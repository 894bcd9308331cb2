package heartbeat4j.protocol.safety.resourcechange;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Acknowledgement;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.ConfigDigest;
import heartbeat4j.protocol.model.message.ConfigDigest.Held;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Compares this node's files with the checksums and resource lists in its peers' heartbeats. */
public final class ConfigConsistency {
  /**
   * The relevant part of a peer's last heartbeat.
   *
   * @param acknowledged the newest heartbeat of this generation that the peer has received, or 0
   */
  record PeerFiles(
      Generation generation,
      ConfigDigest files,
      long acknowledged,
      Optional<OwnershipReport> report) {
    static final PeerFiles NONE =
        new PeerFiles(Generation.UNKNOWN, ConfigDigest.NONE, 0, Optional.empty());

    boolean mayRun(String checksum) {
      return files.held().filter(it -> Held.mayContain(it.runs(), checksum)).isPresent();
    }

    boolean mayWant(String checksum) {
      return files.held().filter(it -> Held.mayContain(it.wants(), checksum)).isPresent();
    }
  }

  private final CurrentPolicy policy;
  private final Collection<Peer> peers;

  private final Map<NodeName, PeerFiles> lastHeartbeats = new LinkedHashMap<>();

  /** The heartbeats whose checksums all equal this node's; cached, as every step needs it. */
  private final Map<NodeName, Generation> identical = new LinkedHashMap<>();

  private final Map<NodeName, Generation> generationsAtReload = new TreeMap<>();
  private final Map<GroupName, String> lineChecksums = new LinkedHashMap<>();
  private final Map<GroupName, String> nameChecksums = new LinkedHashMap<>();
  private final Map<String, List<String>> checksumCache = new LinkedHashMap<>();
  private List<Peer> members = List.of();
  private ConfigDigest ownFiles;

  public ConfigConsistency(CurrentPolicy policy, Collection<Peer> peers) {
    this.peers = peers;

    this.policy = policy;
    computeChecksums();
  }

  void onPolicyChanged() {
    generationsAtReload.clear();
    peers.forEach(peer -> generationsAtReload.put(peer.name(), peer.generation()));
    checksumCache.clear();
    computeChecksums();
    lastHeartbeats.forEach(this::compareChecksums);
  }

  private void computeChecksums() {
    Policy configured = policy.configured();
    members = peers.stream().filter(peer -> configured.nodes().contains(peer.name())).toList();
    ownFiles = new ConfigDigest(ConfigChecksums.of(configured), Optional.empty());
    lineChecksums.clear();
    nameChecksums.clear();
    for (Group line : configured.groups()) {
      lineChecksums.put(line.name(), ConfigChecksums.lineChecksum(configured, line));
      nameChecksums.put(line.name(), ConfigChecksums.nameChecksum(configured, line));
    }
  }

  /** Records a message if it is the peer's newest heartbeat. */
  public void onMessage(Peer peer, Message message, Acknowledgement acknowledgement) {
    if (message.body() instanceof Body.Status status
        && message.header().sequence() == peer.lastHeartbeatSequence()) {
      long acknowledged = acknowledgement.asPeer().orElse(0);
      PeerFiles last =
          new PeerFiles(peer.generation(), status.files(), acknowledged, status.ownership());
      lastHeartbeats.put(peer.name(), last);
      compareChecksums(peer.name(), last);
    }
  }

  private void compareChecksums(NodeName node, PeerFiles last) {
    identical.remove(node);
    if (last.files().sums().equals(ownFiles.sums())) {
      identical.put(node, last.generation());
    }
  }

  // ---- this node's files ----

  Policy policy() {
    return policy.configured();
  }

  /** This node's checksums, without a list of resources. */
  public ConfigDigest ownFiles() {
    return ownFiles;
  }

  /** The checksum of this node's haresources. */
  public String haresourcesChecksum() {
    return ownFiles.sums().get(ConfigDigest.GROUPS);
  }

  /** The checksum of each line of this node's haresources. */
  public Map<GroupName, String> lineChecksums() {
    return lineChecksums;
  }

  /** The checksum of each group's name in the votes. */
  Collection<String> nameChecksums() {
    return nameChecksums.values();
  }

  /**
   * Storage has a second checksum of its device alone, so that the same disk is recognised even
   * with different mount options.
   */
  List<String> checksumsOf(Resource resource) {
    return checksumCache.computeIfAbsent(
        resource.key().what(),
        what -> {
          ResourceIdentity identity = ResourceIdentity.of(resource);
          boolean storage = identity.kind() == ResourceIdentity.Kind.STORAGE;
          return Stream.of(what, storage ? identity.name() : what)
              .distinct()
              .map(ConfigChecksums::checksum)
              .toList();
        });
  }

  /** A service or disk in lines that prefer different nodes runs on each of them on purpose. */
  boolean isSingleNodeResource(Resource resource) {
    return switch (ResourceIdentity.of(resource).kind()) {
      case ADDRESS -> true;
      case STATELESS -> false;
      case STORAGE, SERVICE ->
          policy.configured().groups().stream()
                  .filter(it -> it.resources().stream().anyMatch(resource::isSameAs))
                  .map(Group::preferredNode)
                  .distinct()
                  .count()
              <= 1;
    };
  }

  // ---- one peer ----

  /** {@link PeerFiles#NONE} before the first heartbeat of the peer's generation. */
  PeerFiles lastHeartbeatOf(Peer peer) {
    PeerFiles last = lastHeartbeats.getOrDefault(peer.name(), PeerFiles.NONE);
    return last.generation().equals(peer.generation()) ? last : PeerFiles.NONE;
  }

  /** The checksums and lists in the peer's last heartbeat; empty if it has sent none. */
  public ConfigDigest filesOf(Peer peer) {
    return lastHeartbeatOf(peer).files();
  }

  /** Whether the peer's last heartbeat has a report, readable or not, that omits this node. */
  public boolean hasOneWayLink(Peer peer) {
    PeerFiles last = lastHeartbeatOf(peer);
    return last.acknowledged() == 0 && last.report().isPresent();
  }

  /** Whether all checksums in the peer's last heartbeat equal those of this node. */
  public boolean hasIdenticalFiles(Peer peer) {
    return peer.generation().equals(identical.get(peer.name()));
  }

  /** Whether the peer's last heartbeat reports a different haresources. */
  public boolean hasDifferentHaresources(Peer peer) {
    return !hasIdenticalFiles(peer)
        && !filesOf(peer).sums().isEmpty()
        && !haresourcesChecksum().equals(filesOf(peer).sums().get(ConfigDigest.GROUPS));
  }

  /** Whether the peer has reported that its haresources has no group of that name. */
  public boolean lacksGroup(Peer peer, GroupName group) {
    return hasDifferentHaresources(peer)
        && nameChecksums.containsKey(group)
        && filesOf(peer)
            .held()
            .filter(held -> !Held.mayContain(held.groups(), nameChecksums.get(group)))
            .isPresent();
  }

  /** Whether the peer's haresources may lack the group's line as this node has it. */
  public boolean mayLackLine(Peer peer, GroupName group) {
    return hasDifferentHaresources(peer)
        && lineChecksums.containsKey(group)
        && filesOf(peer)
            .held()
            .filter(it -> it.lines().contains(lineChecksums.get(group)))
            .isEmpty();
  }

  /** Whether the peer's haresources differs and it has not yet listed its resources. */
  public boolean isResourceListPending(Peer peer) {
    return hasDifferentHaresources(peer) && filesOf(peer).held().isEmpty();
  }

  /** Whether the peer advertises no checksums and has not restarted since the last reload. */
  boolean lacksChecksums(Peer peer) {
    return peer.generation().equals(generationsAtReload.get(peer.name()))
        && filesOf(peer).sums().isEmpty();
  }

  /** The peer's mode of moving groups; absent before the first heartbeat of its generation. */
  public Optional<GroupMoves> groupMovesOf(Peer peer) {
    return Optional.of(lastHeartbeatOf(peer))
        .filter(last -> !last.equals(PeerFiles.NONE))
        .map(last -> ConfigChecksums.groupMovesIn(last.files()));
  }

  /** Selects the resources that are meant for one node and that the peer runs and keeps. */
  public List<Resource> resourcesAlsoActiveOn(Peer peer, List<Resource> resources) {
    Optional<Held> held = filesOf(peer).held();
    return resources.stream()
        .filter(it -> held.isPresent() && runsAndWants(held.get(), it))
        .filter(this::isSingleNodeResource)
        .toList();
  }

  /** Whether the peer's last heartbeat lists one of them as running, in whichever line. */
  public boolean listsAsRunning(Peer peer, List<Resource> resources) {
    PeerFiles last = lastHeartbeatOf(peer);
    return last.files().held().isPresent()
        && resources.stream().flatMap(it -> checksumsOf(it).stream()).anyMatch(last::mayRun);
  }

  /** A resource that is only being probed or stopped is not wanted. */
  private boolean runsAndWants(Held held, Resource resource) {
    return checksumsOf(resource).stream()
        .anyMatch(it -> held.runs().contains(it) && held.wants().contains(it));
  }

  // ---- all live peers ----

  /** The members that are neither dead nor shutting down. */
  public List<Peer> livePeers() {
    return members.stream().filter(ConfigConsistency::isLive).toList();
  }

  /** A loop, because this runs several times in each step. */
  boolean anyLivePeerMatches(Predicate<Peer> filter) {
    for (Peer peer : members) {
      if (isLive(peer) && filter.test(peer)) {
        return true;
      }
    }
    return false;
  }

  private static boolean isLive(Peer peer) {
    return !peer.isDead() && !peer.isShuttingDown();
  }

  /** Whether any live peer advertises no checksums and has not restarted since the reload. */
  public boolean anyPeerLacksChecksums() {
    return anyLivePeerMatches(this::lacksChecksums);
  }

  /** Whether all live peers have read the same haresources. */
  public boolean isHaresourcesAgreed() {
    return !anyLivePeerMatches(peer -> hasDifferentHaresources(peer) || lacksChecksums(peer));
  }

  /** Whether all nodes have read and applied the same haresources, so that no start must wait. */
  public boolean isAppliedEverywhere() {
    return isHaresourcesAgreed() && !anyLivePeerMatches(it -> filesOf(it).held().isPresent());
  }

  /** Whether there are live peers, and all are heartbeat4j nodes with identical checksums. */
  public boolean isIdenticalOnAllPeers() {
    return ownFiles.sums().containsKey(ConfigDigest.MOVES)
        && anyLivePeerMatches(_ -> true)
        && !anyLivePeerMatches(peer -> !hasIdenticalFiles(peer));
  }

  /** Whether a live peer with another haresources runs and keeps a resource of this line. */
  public boolean isKeptByPeer(Group line) {
    return anyLivePeerMatches(peer ->
        hasDifferentHaresources(peer) && !resourcesAlsoActiveOn(peer, line.resources()).isEmpty());
  }

  /** Whether a live peer reports that it may run the group. */
  public boolean mayBeRunningOnPeer(GroupName group) {
    return anyLivePeerMatches(peer ->
        lastHeartbeatOf(peer)
            .report()
            .flatMap(report -> report.findEntry(group))
            .filter(entry -> entry.stance().mayBeRunning())
            .isPresent());
  }

  /**
   * The live peers that run this line's resources under another group name. This happens while one
   * node is configured as a pair and the other for more nodes.
   */
  public List<NodeName> peersRunningUnderAnotherName(Group line) {
    return livePeers().stream()
        .filter(peer -> ConfigChecksums.differInClusterSize(ownFiles, filesOf(peer)))
        .filter(peer -> !resourcesAlsoActiveOn(peer, line.resources()).isEmpty())
        .map(Peer::name)
        .toList();
  }
}
