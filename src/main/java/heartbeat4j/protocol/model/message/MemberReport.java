package heartbeat4j.protocol.model.message;

import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.MemberList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What a heartbeat reports about the sender's member list and a change of it. The collections are
 * empty while all nodes agree.
 *
 * @param unaccounted the nodes that may run groups under other settings; the sender has stored
 *     them, and allows no start until each is accounted for
 * @param echoes the newest heartbeat received from each node
 * @param stopped the newest generation of each removed node that has shut down or is confirmed off
 */
public record MemberReport(
    MemberList members,
    Stage stage,
    SortedSet<NodeName> unaccounted,
    List<OwnershipReport.Echo> echoes,
    SortedMap<NodeName, Generation> stopped) {
  /** How far the sender has come with the settings in its ha.cf. */
  public enum Stage {
    /** They are in force, and the sender knows of no difference. */
    SETTLED,
    /** They are in force, but the sender allows no start because of another node. */
    HOLDING,
    /** They are new, and the sender could still return to the former ones by itself. */
    PROPOSED,
    /** They are new, and the sender has stored that they may come into force. */
    ACCEPTED;

    public boolean isChanging() {
      return this == PROPOSED || this == ACCEPTED;
    }
  }

  public MemberReport {
    unaccounted = Collections.unmodifiableSortedSet(new TreeSet<>(unaccounted));
    echoes = List.copyOf(echoes);
    stopped = Collections.unmodifiableSortedMap(new TreeMap<>(stopped));
  }

  /** The report of a node that knows of no difference. */
  public static MemberReport settled(MemberList members) {
    return new MemberReport(members, Stage.SETTLED, new TreeSet<>(), List.of(), new TreeMap<>());
  }

  /** Whether the sender's ha.cf does not list the node. */
  public boolean omitsMember(NodeName node) {
    return !members.nodes().contains(node);
  }

  /** Whether both differ at most in the sequence numbers that they acknowledge. */
  public boolean hasSameState(MemberReport other) {
    return stage == other.stage
        && members.equals(other.members)
        && unaccounted.equals(other.unaccounted)
        && stopped.equals(other.stopped)
        && (echoes.equals(other.echoes) || echoedGenerations().equals(other.echoedGenerations()));
  }

  private List<Generation> echoedGenerations() {
    return echoes.stream().map(OwnershipReport.Echo::generation).toList();
  }
}
