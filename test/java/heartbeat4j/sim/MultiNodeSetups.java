package heartbeat4j.sim;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;

/** Generates the setup and the groups of clusters with more than two machines. */
public final class MultiNodeSetups {
  private static final String[][] GROUPS = {
    {"192.0.2.10", "web", "log"}, {"mail"}, {"floatip::a"}, {"db", "192.0.2.11"}, {"dns"}
  };

  private MultiNodeSetups() {}

  static ClusterSetup drawSetup(Random random, Topology topology) {
    Failback failback = random.nextBoolean() ? Failback.ON : Failback.OFF;
    ClusterSetup clusterSetup =
        ClusterSetup.heartbeat4jOnly(failback, topology.machines(), topology.witnesses());
    return topology.quorum() ? clusterSetup : clusterSetup.withoutQuorum();
  }

  /** Preferred nodes differ, so that a death spreads the groups. */
  public static List<Group> groups(Random random, ClusterSetup clusterSetup) {
    List<Group> groups = new ArrayList<>();
    int owners = clusterSetup.size() - clusterSetup.witnesses();
    List<NodeName> names = clusterSetup.names().subList(0, owners);
    int count = 1 + random.nextInt(GROUPS.length);
    for (int i = 0; i < count; i++) {
      groups.add(World.group(order(random, names), GROUPS[i]));
    }
    return groups;
  }

  /** A line's node list: one node, which the rest follow in ring order, or several shuffled. */
  private static String order(Random random, List<NodeName> names) {
    List<String> order = new ArrayList<>(names.stream().map(NodeName::text).toList());
    Collections.shuffle(order, random);
    int size = random.nextInt(3) == 0 ? 1 + random.nextInt(order.size()) : 1;
    return String.join(",", order.subList(0, size));
  }
}
