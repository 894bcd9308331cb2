package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.sim.checks.Exemptions;
import heartbeat4j.sim.database.RulesCluster.Host;
import heartbeat4j.sim.database.RulesCluster.Layout;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests a node that becomes a witness while its server runs. */
class FormerDataNodeTest {
  @Test
  void newDaemonOfAWitnessStopsThePrimaryThatTheLastOneHasLeft() {
    List<NodeName> members = RulesCluster.HOSTS.subList(0, 3);
    RulesCluster cluster =
        new RulesCluster(
            new Random(1),
            new SimulatedDatabase.Options(true, Duration.ofSeconds(3), true),
            new Layout(members, members),
            new Exemptions(),
            World.NO_TRANSCRIPT);
    Host alice = cluster.hosts().getFirst();
    SimulatedServer server = cluster.database().server(alice.name);
    cluster.hosts().forEach(Host::start);
    alice.member().orElseThrow().submit(new ReplicationRequest.Start(), 5 * SECOND);
    cluster.database().runFor(5 * SECOND);
    alice.crashDaemon();
    alice.configure(new Layout(members, members.subList(1, 3)), /* inMaintenance= */ false);
    alice.start();
    assertTrue(server.isRunningAsPrimary());
    List<ReplicationRequest.Result> results = new ArrayList<>();

    alice
        .member()
        .orElseThrow()
        .submit(new ReplicationRequest.Stop(), 5 * SECOND, it -> results.add(it.result()));
    cluster.database().runFor(5 * SECOND);

    assertEquals(List.of(ReplicationRequest.Result.SUCCEEDED), results);
    assertFalse(server.isRunningAsPrimary());
  }
}
