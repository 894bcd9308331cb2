package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.ConfigDigest;
import heartbeat4j.protocol.model.message.Connectivity;
import heartbeat4j.protocol.model.message.Connectivity.Holder;
import heartbeat4j.protocol.model.message.Connectivity.Report;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.OwnershipReport.Echo;
import heartbeat4j.protocol.model.message.OwnershipReport.Entry;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.resource.GroupName;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The content of a peer's last report, whether it was received or relayed. {@link
 * PeerOwnershipState} decides how far it can be trusted.
 */
public final class PeerReport {
  /** In place of the haresources checksum of a peer that has not sent one. */
  private static final String NO_CHECKSUM = "-";

  private final Peer peer;

  /** For each node that the report acknowledges, when that acknowledgement last advanced. */
  private final Map<NodeName, Moment> echoAdvancedAt = new TreeMap<>();

  private Optional<OwnershipReport> received = Optional.empty();

  /** Present while it is newer than {@link #received}. */
  private Optional<Report> relayed = Optional.empty();

  private long sequence;
  private Map<GroupName, Entry> entries = new LinkedHashMap<>();

  /** The stances other than idle. They are few, and are looked up for every group and peer. */
  private final Map<GroupName, Stance> stances = new LinkedHashMap<>();

  private List<Entry> handovers = List.of();
  private List<GroupName> ownedBundles = List.of();
  private String haresourcesChecksum = NO_CHECKSUM;

  PeerReport(Peer peer) {
    this.peer = peer;
  }

  // ---- input; each method that returns groups returns those whose entries have changed ----

  void discard() {
    received = Optional.empty();
    relayed = Optional.empty();
    setEntries(List.of());
  }

  void beginGeneration() {
    sequence = 0;
  }

  boolean isOlderThan(long otherSequence) {
    return sequence < otherSequence;
  }

  boolean isOlderThan(Report other) {
    return peer.isNewerHeartbeat(other.generation(), other.beat())
        && relayed.map(it -> other.isNewerThan(it.generation(), it.beat())).orElse(true);
  }

  Collection<GroupName> apply(long newSequence, OwnershipReport incoming, List<NodeName> nodes) {
    boolean unchanged =
        relayed.isEmpty()
            && received.filter(it -> it.entries().equals(incoming.entries())).isPresent();
    for (Echo echo : incoming.echoes()) {
      if (nodes.contains(echo.node()) && findEcho(echo.node()).filter(echo::equals).isEmpty()) {
        echoAdvancedAt.put(echo.node(), peer.lastHeartbeatAt());
      }
    }
    sequence = newSequence;
    received = Optional.of(incoming);
    relayed = Optional.empty();
    return unchanged ? List.of() : setEntries(incoming.entries());
  }

  Collection<GroupName> applyRelayed(Report incoming) {
    relayed = Optional.of(incoming);
    haresourcesChecksum = incoming.haresources();
    return setEntries(incoming.claims());
  }

  void applyTranslated(OwnershipReport incoming) {
    received = Optional.of(incoming);
    setEntries(incoming.entries());
  }

  private Collection<GroupName> setEntries(List<Entry> incoming) {
    Map<GroupName, Entry> before = entries;
    entries = LinkedHashMap.newLinkedHashMap(incoming.size());
    stances.clear();
    for (Entry entry : incoming) {
      if (entries.putIfAbsent(entry.group(), entry) == null && entry.stance() != Stance.IDLE) {
        stances.put(entry.group(), entry.stance());
      }
    }
    handovers = entries.values().stream().filter(it -> it.handover().isPresent()).toList();
    ownedBundles = bundlesWith(Stance.OWNING::equals);
    return OwnershipReport.changedGroups(before, entries);
  }

  /**
   * Records the configuration of the peer's newest heartbeat.
   *
   * @param readable this node could tell which groups the heartbeat reports on
   */
  public void applyConfigDigest(ConfigDigest digest, boolean readable) {
    boolean reloading = digest.held().filter(held -> !held.runs().isEmpty()).isPresent();
    haresourcesChecksum =
        reloading || !readable
            ? Holder.UNDEFINED
            : digest.sums().getOrDefault(ConfigDigest.GROUPS, NO_CHECKSUM);
  }

  /**
   * For a peer that still probes its resources. Whatever its file, it may run those of an earlier
   * one; the file of its last report takes precedence.
   */
  public void markConfigUndefinedIfUnknown() {
    if (haresourcesChecksum.equals(NO_CHECKSUM)) {
      haresourcesChecksum = Holder.UNDEFINED;
    }
  }

  /** Clears the peer's recent start failure, because the peer requests the group itself. */
  public void clearStartFailure(GroupName group) {
    Entry last = entries.get(group);
    if (last != null && last.stance() == Stance.UNFIT) {
      entries.put(group, new Entry(group, Stance.IDLE, last.vote(), last.handover()));
      stances.remove(group);
    }
  }

  // ---- groups ----

  Map<GroupName, Entry> entries() {
    return entries;
  }

  Stance stance(GroupName group) {
    return stances.isEmpty() ? Stance.IDLE : stances.getOrDefault(group, Stance.IDLE);
  }

  /** The entries that hand a bundle over. */
  public List<Entry> handovers() {
    return handovers;
  }

  List<GroupName> ownedBundles() {
    return ownedBundles;
  }

  /** The bundles that the peer runs or is stopping. */
  public List<GroupName> heldBundles() {
    return bundlesWith(Stance::mayBeRunning);
  }

  private List<GroupName> bundlesWith(Predicate<Stance> stance) {
    return stances.keySet().stream().filter(it -> stance.test(stances.get(it))).toList();
  }

  /** Whether the peer waits for votes in order to start or adopt a group. */
  public boolean requestsVotes() {
    return stances.containsValue(Stance.ASKING) || stances.containsValue(Stance.FOUND);
  }

  boolean claimsAnyGroup() {
    return haresourcesChecksum.equals(Holder.UNDEFINED)
        || entries.values().stream().anyMatch(entry -> entry.stance().holdsVotes());
  }

  /** See {@link Holder#haresources}. */
  String haresourcesChecksum() {
    return haresourcesChecksum;
  }

  /**
   * Whether the peer may run resources that the haresources with this checksum assigns to other
   * groups. A restart voids its report, but stops none of its resources.
   */
  boolean mayHoldUnderOtherConfig(String checksum) {
    boolean same = haresourcesChecksum.equals(checksum) && !checksum.equals(Holder.UNDEFINED);
    return !same
        && !haresourcesChecksum.equals(NO_CHECKSUM)
        && !checksum.equals(NO_CHECKSUM)
        && (claimsAnyGroup() || (received.isEmpty() && relayed.isEmpty()));
  }

  /** The peer's claims, for nodes that do not receive its heartbeats. */
  Report toRelay() {
    if (relayed.isPresent()) {
      return relayed.get();
    }
    List<Entry> claims =
        entries.values().stream()
            .filter(it -> it.stance().holdsVotes())
            .map(it -> new Entry(it.group(), it.stance(), Optional.empty(), Optional.empty()))
            .toList();
    return new Report(peer.name(), peer.generation(), sequence, haresourcesChecksum, claims);
  }

  // ---- connectivity ----

  /** The last report from the peer itself, even one that does not acknowledge this node. */
  public Optional<OwnershipReport> received() {
    return received;
  }

  /** Earlier releases do not send it. */
  Optional<Connectivity> connectivity() {
    return received.flatMap(OwnershipReport::connectivity);
  }

  /** When the peer last reported a new heartbeat of the node; empty if it receives none. */
  public Optional<Moment> lastReceptionOf(NodeName node) {
    return findEcho(node).map(_ -> echoAdvancedAt.get(node));
  }

  private Optional<Echo> findEcho(NodeName node) {
    return received.flatMap(it -> it.findEcho(node));
  }
}
