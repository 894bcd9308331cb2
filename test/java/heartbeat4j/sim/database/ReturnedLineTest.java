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
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a database that returns to haresources while its server runs without the cluster. */
class ReturnedLineTest {
  private final List<NodeName> members = RulesCluster.HOSTS.subList(0, 3);
  private final RulesCluster cluster =
      new RulesCluster(
          new Random(1),
          new SimulatedDatabase.Options(true, Duration.ofSeconds(3), true),
          new Layout(members, members.subList(0, 2)),
          new Exemptions(),
          World.NO_TRANSCRIPT);
  private final SimulatedDatabase database = cluster.database();
  private final Host alice = cluster.host(members.get(0));
  private final Host bob = cluster.host(members.get(1));

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void noServerIsPromotedOrStoppedUntilThereIsANewRecord(boolean bobMissesTheRemoval) {
    cluster.hosts().forEach(Host::start);
    request(alice, new ReplicationRequest.Start());
    assertTrue(database.record().names(bob.name));
    request(alice, new ReplicationRequest.Stop());
    cluster.hosts().forEach(Host::crashDaemon);
    members.stream()
        .filter(it -> !(bobMissesTheRemoval && it.equals(bob.name)))
        .forEach(it -> database.file(it).retire());
    database.server(alice.name).startByHand();
    database.runFor(10 * SECOND);

    cluster.hosts().forEach(Host::start);
    request(bob, new ReplicationRequest.Start());
    request(alice, new ReplicationRequest.Start());
    request(alice, new ReplicationRequest.Stop());

    assertTrue(database.server(alice.name).isRunningAsPrimary());
    assertFalse(database.server(bob.name).isRunningAsPrimary());
    assertFalse(alice.isEligible() || bob.isEligible());

    DatabaseChaos.acceptLoss(database, alice.name);
    database.runFor(10 * SECOND);
    request(alice, new ReplicationRequest.Start());
    request(bob, new ReplicationRequest.Copy());

    assertTrue(alice.isEligible() && bob.isEligible());
  }

  @Test
  void serverThatHasRunAloneWhileOnlyItsOwnLineWasGoneIsNotRewound() {
    cluster.hosts().forEach(Host::start);
    request(alice, new ReplicationRequest.Start());
    request(alice, new ReplicationRequest.Stop());
    alice.crashDaemon();
    database.file(alice.name).retire();
    request(bob, new ReplicationRequest.Start());
    database.server(alice.name).startByHand();
    database.runFor(10 * SECOND);

    alice.start();
    database.runFor(30 * SECOND);

    assertEquals(0, database.ledger().rewinds());
    assertTrue(database.server(alice.name).directory().replaced);
  }

  @Test
  void nodeHasNoCheckResultUntilItsAcceptanceHasEnded() {
    members.forEach(it -> database.file(it).retire());
    database.server(alice.name).startByHand();
    cluster.hosts().forEach(Host::start);
    database.runFor(3 * SECOND);

    DatabaseChaos.acceptLoss(database, alice.name);

    assertTrue(cluster.scheduler().await(alice::isEligible, SECOND / 1000, 10 * SECOND));
    assertEquals(2, database.server(alice.name).directory().flushed.timeline().number());
  }

  private void request(Host host, ReplicationRequest request) {
    host.member().orElseThrow().submit(request, 70 * SECOND);
    database.runFor(70 * SECOND);
  }
}
