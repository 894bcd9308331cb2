package heartbeat4j.sim.cases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.sim.members.EditedCluster;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.ClusterFile;
import heartbeat4j.sim.world.Faults;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests that a simulated daemon repeats a failed write of its member state, as a real one does. */
class StateWriteRetryTest {
  @Test
  void memberListReachesTheDiskOnceTheDirectoryIsWritableAgain() {
    List<NodeName> nodes = Stream.of("alice", "bob", "carol").map(NodeName::of).toList();
    ClusterFile before = new ClusterFile(nodes, List.of(), true, false, false);
    ClusterFile after = before.withWitnessToggled(nodes.getLast());
    EditedCluster cluster =
        new EditedCluster(
            new Random(1),
            Faults.NONE,
            before,
            List.of(World.group("alice", "web")),
            Sabotage.NONE,
            World.NO_TRANSCRIPT);
    Machine alice = cluster.machine("alice");
    cluster.machines(before).forEach(Machine::start);
    cluster.run(5);
    alice.directories().setWritable(false);
    for (Machine machine : cluster.machines(before)) {
      cluster.edit(machine, after);
      machine.reloadFiles();
    }
    cluster.run(10);
    assertEquals(List.of(before.members()), alice.members().lists());

    alice.directories().setWritable(true);
    cluster.run(3);

    assertEquals(List.of(after.members()), alice.members().lists());
  }
}
