package heartbeat4j.protocol.model.step;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport.Echo;
import heartbeat4j.protocol.model.policy.MemberList;
import heartbeat4j.protocol.model.policy.Protection;
import heartbeat4j.protocol.model.policy.ProtectionLevel;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a node keeps across reboots in order to change its member list safely.
 *
 * @param lists the member lists under which groups may be started with this node's consent: one,
 *     several during a change, and none before the node has taken part in a cluster
 * @param protections those that this node has had since its last completed change
 * @param omittingPeers without quorum, the peers whose ha.cf did not list this node when they were
 *     last heard; they would ignore its groups, also after being fenced or shut down
 * @param profiles what each peer's heartbeats have shown about it. This node has an entry while it
 *     has a tie-breaker, so that the next daemon notices its removal.
 * @param requests the newest heartbeat in which each peer has requested votes; kept with quorum and
 *     fencing, because this node may have given one
 */
public record MemberState(
    List<MemberList> lists,
    SortedSet<Protection> protections,
    SortedMap<NodeName, PeerRecord> peers,
    SortedSet<NodeName> omittingPeers,
    SortedMap<NodeName, PeerProfile> profiles,
    SortedMap<NodeName, Echo> requests) {
  public static final MemberState NONE =
      new MemberState(List.of(), new TreeSet<>(), new TreeMap<>(), new TreeSet<>());

  /** Whether a peer may run groups, as far as this node knows. */
  public enum Activity {
    /** It may, under the same settings, so that votes and fencing protect them. */
    ACTIVE,
    /** It may, and it has other settings or is changing them. */
    FOREIGN,
    /** It timed out without any fencing; it becomes foreign if this node adds a protection. */
    SILENT,
    /**
     * It may have run groups when it was last heard, after its removal from ha.cf. Like a silent
     * node, it is not waited for, but the status reports it.
     */
    ORPHANED,
    /** It has reported that it holds nothing, or was silent long enough to prove that. */
    IDLE,
    /** Its generation has shut down cleanly or is confirmed off. */
    STOPPED;

    public boolean mayRunGroups() {
      return this == ACTIVE || this == FOREIGN;
    }
  }

  /**
   * The stored knowledge about one peer.
   *
   * @param guarded it has a fence device or self-fencing, so its silence proves nothing
   */
  public record PeerRecord(Activity activity, Generation generation, boolean guarded) {
    public PeerRecord withActivity(Activity changed) {
      return new PeerRecord(changed, generation, guarded);
    }
  }

  /**
   * What a daemon must know about a peer before it has had a heartbeat from it.
   *
   * @param protection what the peer relies on when it runs groups
   * @param addresses the sources of its heartbeats
   */
  public record PeerProfile(ProtectionLevel protection, List<String> addresses) {
    public static final PeerProfile UNKNOWN = new PeerProfile(ProtectionLevel.NONE, List.of());

    public PeerProfile {
      addresses = List.copyOf(addresses);
    }
  }

  /** Without profiles and requests, as version 4.2.0 stored it. */
  public MemberState(
      List<MemberList> lists,
      SortedSet<Protection> protections,
      SortedMap<NodeName, PeerRecord> peers,
      SortedSet<NodeName> omittingPeers) {
    this(lists, protections, peers, omittingPeers, new TreeMap<>(), new TreeMap<>());
  }

  public MemberState {
    lists = List.copyOf(lists);
    protections = Collections.unmodifiableSortedSet(new TreeSet<>(protections));
    peers = Collections.unmodifiableSortedMap(new TreeMap<>(peers));
    omittingPeers = Collections.unmodifiableSortedSet(new TreeSet<>(omittingPeers));
    profiles = Collections.unmodifiableSortedMap(new TreeMap<>(profiles));
    requests = Collections.unmodifiableSortedMap(new TreeMap<>(requests));
  }
}
