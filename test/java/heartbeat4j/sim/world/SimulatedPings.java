package heartbeat4j.sim.world;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.PingNodes;
import heartbeat4j.sim.sabotage.Sabotage;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Simulated ping nodes, whose reachability is set separately for each machine. */
public final class SimulatedPings {
  private static final long ROUND_TRIP = Time.MILLISECOND;

  private final World world;
  private final List<NodeName> names;
  private final boolean ipfail;
  private final Set<String> unplugged = new TreeSet<>();
  private final Map<String, Long> lastReplyAt = new TreeMap<>();

  SimulatedPings(World world, List<NodeName> names, boolean ipfail) {
    this.world = world;
    this.names = List.copyOf(names);
    this.ipfail = ipfail;
  }

  public List<NodeName> names() {
    return names;
  }

  /** The ping settings that the daemons get. */
  PingNodes policy(Duration deadping) {
    List<PingNodes.PingNode> nodes = new ArrayList<>();
    for (NodeName name : names) {
      nodes.add(new PingNodes.PingNode(name, PingNodes.HOST, 2));
    }
    return new PingNodes(nodes, deadping, ipfail);
  }

  /** Sends an echo request; only the daemon process that sent it gets the reply. */
  void ping(Machine machine, NodeName node, byte[] packet) {
    boolean unreachable = unplugged.contains(path(machine, node));
    boolean faked = world.sabotage() == Sabotage.ISOLATED_OWNER_STAYS;
    if (unreachable && !faked) {
      return;
    }
    if (!unreachable) {
      lastReplyAt.put(path(machine, node), world.now());
    }
    long processId = machine.processId();
    world
        .scheduler()
        .schedule(
            ROUND_TRIP,
            () -> {
              if (machine.processId() == processId) {
                machine.input(e -> e.onPingReply(machine.moment(), node, packet));
              }
            });
  }

  /** When the machine last pinged the node successfully. */
  public long lastReplyAt(Machine machine, NodeName node) {
    return lastReplyAt.getOrDefault(path(machine, node), Long.MIN_VALUE);
  }

  public void unplug(Machine machine, NodeName node) {
    if (unplugged.add(path(machine, node))) {
      world.trace(machine.name(), "UNPLUGGED from " + node);
    }
  }

  public void plug(Machine machine, NodeName node) {
    if (unplugged.remove(path(machine, node))) {
      world.trace(machine.name(), "PLUGGED to " + node);
    }
  }

  /** Whether every machine reaches every ping node. */
  public boolean areAllReachable() {
    return unplugged.isEmpty();
  }

  public void unplugAll(Machine machine) {
    names.forEach(node -> unplug(machine, node));
  }

  public void heal() {
    world.machines().forEach(machine -> names.forEach(node -> plug(machine, node)));
  }

  private static String path(Machine machine, NodeName node) {
    return machine.name() + " " + node;
  }
}
