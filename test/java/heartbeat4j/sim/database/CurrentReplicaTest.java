package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.ReplicationEvent;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.sim.checks.Exemptions;
import heartbeat4j.sim.database.RulesCluster.Host;
import heartbeat4j.sim.database.RulesCluster.Layout;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests which members offer their server to readers. There are three data nodes and a witness. */
class CurrentReplicaTest {
  private final List<NodeName> members = RulesCluster.HOSTS.subList(0, 4);
  private final NodeName alice = members.get(0);
  private final NodeName bob = members.get(1);
  private final NodeName carol = members.get(2);
  private final RulesCluster cluster =
      new RulesCluster(
          new Random(1),
          new SimulatedDatabase.Options(true, Duration.ofSeconds(3), true),
          new Layout(members, members.subList(0, 3)),
          new Exemptions(),
          World.NO_TRANSCRIPT);
  private final SimulatedDatabase database = cluster.database();

  @BeforeEach
  void startThePrimary() {
    cluster.hosts().forEach(Host::start);
    database.member(alice).orElseThrow().submit(new ReplicationRequest.Start(), 5 * SECOND);
    database.runFor(10 * SECOND);
  }

  @Test
  void bothReplicasAreCurrentUnderLoadAndWhenIdle() {
    assertCurrentFor(30, bob, carol);

    database.pauseClientsUntil(after(60));

    assertCurrentFor(60, bob, carol);
  }

  @Test
  void shortDelaysChangeNothing() {
    for (int i = 0; i < 5; i++) {
      database.server(carol).host().receiverHeldUntil = after(6);
      assertCurrentFor(9, bob, carol);
      database.server(carol).holdReplayUntil(after(6));
      assertCurrentFor(9, bob, carol);
    }
  }

  @Test
  void replicaThatReceivesNothingIsNotCurrentUntilItHasCaughtUp() {
    database.server(carol).host().receiverHeldUntil = after(30);
    database.runFor(13 * SECOND);
    assertCurrentFor(16, bob);

    database.runFor(8 * SECOND);

    assertCurrentFor(10, bob, carol);
  }

  @Test
  void replicaThatReplaysNothingIsNotCurrentUntilItHasCaughtUp() {
    database.server(carol).holdReplayUntil(after(30));
    database.runFor(13 * SECOND);
    assertCurrentFor(16, bob);

    database.runFor(8 * SECOND);

    assertCurrentFor(10, bob, carol);
  }

  @Test
  void noReplicaIsCurrentWithoutReportsOfThePrimary() {
    cluster.host(alice).crashDaemon();
    database.runFor(5 * SECOND);

    assertCurrentFor(10);
  }

  @Test
  void replicaThatIsCutOffIsNotCurrentEvenIfNothingIsWritten() {
    database.pauseClientsUntil(after(60));
    members.forEach(it -> cluster.host(it).cutUntil.put(carol, after(60)));
    database.runFor(5 * SECOND);

    assertCurrentFor(10, bob);
  }

  @Test
  void standbyDrainsTheReaders() {
    database
        .member(carol)
        .orElseThrow()
        .setAvoidedMembers(
            new ReplicationEvent.AvoidedMembersChanged(
                Set.of(carol), List.of(), /* givingUp= */ false, /* barred= */ false));

    assertCurrentFor(5, bob);
  }

  private long after(int seconds) {
    return database.now() + seconds * SECOND;
  }

  private void assertCurrentFor(int seconds, NodeName... expected) {
    for (int i = 0; i < 4 * seconds; i++) {
      assertEquals(List.of(expected), members.stream().filter(this::isCurrent).toList());
      database.runFor(SECOND / 4);
    }
  }

  private boolean isCurrent(NodeName node) {
    return database.member(node).filter(it -> it.view().currentReplica()).isPresent();
  }
}
