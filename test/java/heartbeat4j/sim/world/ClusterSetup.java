package heartbeat4j.sim.world;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.sim.world.NodeProgram.Kind;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/**
 * The composition of a simulated cluster: each machine's program and auto_failback setting.
 *
 * @param witnesses how many of the last machines only vote
 * @param quorum whether, with more than two nodes, only a majority may own groups
 * @param moves which groups move together
 */
public record ClusterSetup(
    List<Kind> kinds, List<Failback> failbacks, int witnesses, boolean quorum, GroupMoves moves) {
  private static final List<String> NAMES =
      List.of(
          "alice", "bob", "carol", "dave", "erin", "frank", "grace", "heidi", "ivan", "judy",
          "karl", "lena", "mike", "nina", "otto", "paula");

  /** A pair of heartbeat4j nodes. */
  public static ClusterSetup heartbeat4jOnly(Failback failback) {
    return heartbeat4jOnly(failback, 2, 0);
  }

  public static ClusterSetup heartbeat4jOnly(Failback failback, int machines, int witnesses) {
    return new ClusterSetup(
        Collections.nCopies(machines, Kind.HEARTBEAT4J),
        Collections.nCopies(machines, failback),
        witnesses,
        true,
        GroupMoves.TOGETHER);
  }

  /**
   * A pair of heartbeat4j and Heartbeat 3. Their auto_failback settings sometimes differ, but both
   * or neither are legacy: otherwise even two Heartbeat 3 nodes lose groups.
   */
  public static ClusterSetup mixed(Random random, boolean firstIsHeartbeat3) {
    Failback[] values = Failback.values();
    Failback first = values[random.nextInt(values.length)];
    Failback drawn = random.nextInt(5) == 0 ? values[random.nextInt(values.length)] : first;
    boolean alike = (first == Failback.LEGACY) == (drawn == Failback.LEGACY);
    Failback second = alike ? drawn : first;
    List<Kind> kinds =
        firstIsHeartbeat3
            ? List.of(Kind.HEARTBEAT3, Kind.HEARTBEAT4J)
            : List.of(Kind.HEARTBEAT4J, Kind.HEARTBEAT3);
    return new ClusterSetup(kinds, List.of(first, second), 0, true, GroupMoves.TOGETHER);
  }

  /** As with {@code quorum off}. */
  public ClusterSetup withoutQuorum() {
    return new ClusterSetup(kinds, failbacks, witnesses, false, moves);
  }

  /** A copy with another rule for which groups move together. */
  public ClusterSetup with(GroupMoves other) {
    return new ClusterSetup(kinds, failbacks, witnesses, quorum, other);
  }

  public boolean hasHeartbeat3() {
    return kinds.contains(Kind.HEARTBEAT3);
  }

  /** Whether there are more than two nodes, so that ownership is decided by votes. */
  public boolean isMultiNode() {
    return size() > 2;
  }

  public boolean requiresMajority() {
    return isMultiNode() && quorum;
  }

  public int size() {
    return kinds.size();
  }

  /** The node names of a cluster of that size. */
  public static List<String> nodeNames(int machines) {
    return NAMES.subList(0, machines);
  }

  public List<NodeName> names() {
    return NAMES.subList(0, size()).stream().map(NodeName::of).toList();
  }

  /** Whether the machine is a witness, which votes but never owns a group. */
  public boolean isWitness(int index) {
    return index >= size() - witnesses;
  }
}
