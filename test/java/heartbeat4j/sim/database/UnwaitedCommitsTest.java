package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.MILLISECOND;
import static heartbeat4j.sim.world.Time.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.sim.checks.Exemptions;
import heartbeat4j.sim.database.RulesCluster.Host;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the primary alice gives up its replica bob for commits that do not wait, and when not. */
class UnwaitedCommitsTest {
  private SimulatedDatabase database;
  private Host alice;
  private Host bob;

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void replicaThatWasAwayIsNotPromoted(boolean alone) {
    startCluster(1, alone);
    database.setUnwaitedShare(1);
    bob.powerCut();
    database.runFor(DatabaseLiveness.UNCONFIRMED_MAX);
    alice.powerCut();

    bob.start();
    startPrimary(bob);

    assertFalse(server(bob).isRunningAsPrimary());
  }

  @Test
  void replicaThatKeepsUpStaysNamedAndTakesOver() {
    startCluster(1, true);
    long version = database.record().version();
    database.setUnwaitedShare(1);
    long start = database.now();
    database.runFor(60 * SECOND);
    assertEquals(version, database.record().version());

    alice.powerCut();
    database.ledger().requireUnwaitedCommitsOnReplica(start, database.now() - SECOND);
    startPrimary(bob);

    assertTrue(server(bob).isRunningAsPrimary());
  }

  @Test
  void replicaThatIsAbsentWhileNothingCommitsStaysNamed() {
    startCluster(1, true);
    database.setUnwaitedShare(1);
    database.runFor(5 * SECOND);
    database.pauseClientsUntil(Long.MAX_VALUE);
    database.runFor(3 * SECOND);

    bob.powerCut();
    server(alice).checkpoint(() -> {});
    server(alice).writeWithoutCommit(5000);
    database.runFor(30 * SECOND);
    alice.crashDaemon();
    alice.start();
    database.runFor(30 * SECOND);

    assertEquals(Optional.of(bob.name), database.record().replica());
  }

  @Test
  void replicaStaysNamedWithAloneNoIfAllCommitsWait() {
    for (int seed = 0; seed < 40; seed++) {
      startCluster(seed, false);
      database.runFor(seed * 37L * MILLISECOND);

      if (seed % 2 == 0) {
        server(bob).crash();
      }
      bob.powerCut();
      database.runFor(20 * SECOND);

      assertEquals(Optional.of(bob.name), database.record().replica(), "seed " + seed);
    }
  }

  private void startCluster(int seed, boolean alone) {
    List<NodeName> names = RulesCluster.HOSTS;
    RulesCluster cluster =
        new RulesCluster(
            new Random(seed),
            new SimulatedDatabase.Options(alone, Duration.ofSeconds(30), true),
            new RulesCluster.Layout(names.subList(0, 3), names.subList(0, 2)),
            new Exemptions(),
            World.NO_TRANSCRIPT);
    database = cluster.database();
    alice = cluster.hosts().get(0);
    bob = cluster.hosts().get(1);
    cluster.hosts().forEach(Host::start);
    startPrimary(alice);
    assertEquals(Optional.of(bob.name), database.record().replica());
  }

  private void startPrimary(Host host) {
    host.member().orElseThrow().submit(new ReplicationRequest.Start(), 5 * SECOND);
    database.runFor(8 * SECOND);
  }

  private SimulatedServer server(Host host) {
    return database.server(host.name);
  }
}
