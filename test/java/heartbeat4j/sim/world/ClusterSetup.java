package heartbeat4j.sim.world;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.sim.Topology;
import heartbeat4j.sim.checks.Verifier;
import heartbeat4j.sim.world.NodeProgram.Kind;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/**
 * The composition of a simulated cluster: each machine's program and auto_failback setting. The
 * static methods derive the kind of cluster from the range in which a seed lies.
 *
 * @param witnesses how many of the last machines only vote
 * @param quorum whether, with more than two nodes, only a majority may own groups
 * @param moves which groups move together
 */
public record ClusterSetup(
    List<Kind> kinds, List<Failback> failbacks, int witnesses, boolean quorum, GroupMoves moves) {
  /** Seeds from here on pair heartbeat4j with Heartbeat 3, the first node in even seeds. */
  public static final long MIXED_FROM = 1_000_000_000_000_000L;

  /** Seeds from here on have three machines or more. */
  public static final long MULTI_NODE_FROM = 2_000_000_000_000_000L;

  /** Seeds from here on also have ping nodes, and an operator who moves a group. */
  public static final long MULTI_NODE_WITH_PINGS_FROM = 3_000_000_000_000_000L;

  /** Seeds from here on are like the previous range, with {@code quorum off}. */
  public static final long QUORUM_OFF_FROM = 4_000_000_000_000_000L;

  /** Seeds from here on are pairs of earlier releases, which move whole resource sets only. */
  public static final long EARLIER_RELEASE_FROM = 5_000_000_000_000_000L;

  /** Seeds from here on are pairs whose nodes switch between this and such an earlier release. */
  public static final long RELEASE_SWITCH_FROM = 6_000_000_000_000_000L;

  /** Seeds from here on are clusters of any size with a dozen groups that move independently. */
  public static final long MANY_GROUPS_FROM = 7_000_000_000_000_000L;

  private static final List<String> NAMES =
      List.of(
          "alice", "bob", "carol", "dave", "erin", "frank", "grace", "heidi", "ivan", "judy",
          "karl", "lena", "mike", "nina", "otto", "paula");

  /** Cluster sizes, indexed by seed; the last three entries include a witness. */
  private static final int[] MULTI_NODE_SIZES = {3, 3, 5, 3, 3, 5, 3, 3, 5, 3, 3, 5, 9, 3, 3, 3};

  private static final int WITH_WITNESS_FROM = 13;

  public static boolean isMixed(long seed) {
    return seed > MIXED_FROM && seed < MULTI_NODE_FROM;
  }

  public static boolean isMultiNodeSeed(long seed) {
    if (seed >= Topology.SEEDS_FROM) {
      return machines(seed) > 2;
    }
    return hasManyGroups(seed)
        ? seed % 3 > 0
        : seed >= MULTI_NODE_FROM && seed < EARLIER_RELEASE_FROM;
  }

  public static boolean isMultiNodeSeedWithPings(long seed) {
    return seed >= MULTI_NODE_WITH_PINGS_FROM && seed < EARLIER_RELEASE_FROM;
  }

  public static boolean hasManyGroups(long seed) {
    return seed >= MANY_GROUPS_FROM && seed < Topology.SEEDS_FROM;
  }

  /** Which groups move together on the heartbeat4j nodes of this seed. */
  public static GroupMoves moves(long seed) {
    if (seed >= EARLIER_RELEASE_FROM && seed < RELEASE_SWITCH_FROM) {
      return GroupMoves.AS_HEARTBEAT;
    }
    boolean varies = !isMultiNodeSeed(seed) || seed >= Topology.SEEDS_FROM;
    boolean alone = hasManyGroups(seed) || (varies && Math.floorMod(seed, 5) < 2);
    return alone ? GroupMoves.ALONE : GroupMoves.TOGETHER;
  }

  public static boolean switchesReleases(long seed) {
    return seed >= RELEASE_SWITCH_FROM && seed < MANY_GROUPS_FROM;
  }

  /** Whether the seed's cluster has ping nodes, as about one pair in four does. */
  public static boolean hasPingNodes(long seed) {
    return seed < 0
        || isMultiNodeSeedWithPings(seed)
        || (seed >= EARLIER_RELEASE_FROM && seed < MANY_GROUPS_FROM && seed % 7 < 2);
  }

  public static boolean needsQuorum(long seed) {
    return Topology.of(seed)
        .map(Topology::quorum)
        .orElse(seed < QUORUM_OFF_FROM || hasManyGroups(seed));
  }

  /** The cluster size, which depends on the seed alone and not on random draws. */
  public static int machines(long seed) {
    return Topology.of(seed)
        .map(Topology::machines)
        .orElseGet(() -> isMultiNodeSeed(seed) ? MULTI_NODE_SIZES[kind(seed)] : 2);
  }

  public static int witnesses(long seed) {
    return Topology.of(seed)
        .map(Topology::witnesses)
        .orElseGet(() -> isMultiNodeSeed(seed) && kind(seed) >= WITH_WITNESS_FROM ? 1 : 0);
  }

  private static int kind(long seed) {
    return (int) (seed % MULTI_NODE_SIZES.length);
  }

  /** The {@code number}th seed among those with that many machines. */
  public static long multiNodeSeed(long number, int machines) {
    int[] kinds =
        IntStream.range(0, MULTI_NODE_SIZES.length)
            .filter(kind -> MULTI_NODE_SIZES[kind] == machines)
            .toArray();
    Verifier.require(kinds.length > 0, "no worlds of %d machines", machines);
    long round = MULTI_NODE_FROM / MULTI_NODE_SIZES.length + number / kinds.length;
    return round * MULTI_NODE_SIZES.length + kinds[(int) (number % kinds.length)];
  }

  /** The corresponding seed of the same cluster size with ping nodes and a planned move. */
  public static long withPingNodes(long multiNodeSeed) {
    return multiNodeSeed - MULTI_NODE_FROM + MULTI_NODE_WITH_PINGS_FROM;
  }

  /** The corresponding seed of the same cluster size with {@code quorum off}. */
  public static long withoutQuorum(long multiNodeSeed) {
    return multiNodeSeed - MULTI_NODE_FROM + QUORUM_OFF_FROM;
  }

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
