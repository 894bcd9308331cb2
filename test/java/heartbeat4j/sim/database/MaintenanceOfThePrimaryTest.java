package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.ReplicationMessage.Report;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.sim.checks.Exemptions;
import heartbeat4j.sim.database.DatabaseRestores.Tool;
import heartbeat4j.sim.database.RulesCluster.Host;
import heartbeat4j.sim.database.RulesCluster.Layout;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests what the replica does while an operator works on the stopped primary in maintenance. */
class MaintenanceOfThePrimaryTest {
  private final List<NodeName> members = RulesCluster.HOSTS.subList(0, 3);
  private final Layout layout = new Layout(members, members.subList(0, 2));
  private final RulesCluster cluster =
      new RulesCluster(
          new Random(1),
          new SimulatedDatabase.Options(true, Duration.ofSeconds(3), true),
          layout,
          new Exemptions(),
          World.NO_TRANSCRIPT);
  private final SimulatedDatabase database = cluster.database();
  private final SimulatedServer primary = database.server(members.get(0));
  private final SimulatedServer replica = database.server(members.get(1));

  @BeforeEach
  void stopThePrimaryInMaintenance() {
    cluster.hosts().forEach(Host::start);
    database
        .member(primary.name())
        .orElseThrow()
        .submit(new ReplicationRequest.Start(), 5 * SECOND);
    database.runFor(8 * SECOND);
    members.forEach(it -> cluster.host(it).configure(layout, /* inMaintenance= */ true));
    primary.shutDown();
    database.runFor(3 * SECOND);
  }

  @Test
  void replicaDoesNotFollowAReplacedDirectoryThatIsStartedByHand() {
    DataDirectory other = primary.directory().copy();
    other.replaced = true;
    primary.replaceDirectory(other);

    primary.startByHand();
    database.runFor(10 * SECOND);

    assertTrue(primary.isRunningAsPrimary() && replica.isRunning());
    assertFalse(replica.inspect().streaming());
  }

  @Test
  void replicaStaysDisconnectedWithoutThePrimarysDaemon() {
    cluster.host(primary.name()).crashDaemon();
    database.runFor(10 * SECOND);

    primary.startByHand();
    database.runFor(10 * SECOND);

    assertFalse(replica.inspect().streaming());
  }

  @Test
  void outdatedSnapshotStaysRefusedAfterItsLogHasPassedTheFloor() {
    WalRecord newest = primary.directory().flushed;
    DataDirectory snapshot = primary.directory().copy();
    snapshot.flushed = newest.upTo(0);
    primary.replaceDirectory(snapshot);
    database.runFor(3 * SECOND);

    snapshot.written = snapshot.flushed.append(newest.end());
    snapshot.flushed = snapshot.written;
    database.runFor(3 * SECOND);

    assertFalse(cluster.host(primary.name()).isEligible());
  }

  @Test
  void floorOnALaterTimelineDoesNotMakeAFormerPrimaryRestored() {
    SimulatedMember member = database.member(primary.name()).orElseThrow();
    Report last = member.view().reports().get(replica.name());

    // The replica has missed a change of the record, but has heard of the new primary's floor.
    member.receive(
        replica.name(),
        new Report(
            last.copyId(),
            last.accepted(),
            last.lineage(),
            new LogPosition(2, last.floor().offset()),
            last.condition(),
            last.detail(),
            last.eligible(),
            last.secured(),
            last.lags(),
            last.readiness(),
            last.keptLog(),
            last.address()));
    database.runFor(10 * SECOND);

    assertFalse(cluster.host(primary.name()).isEligible() || primary.directory().replaced);
  }

  @Test
  void restoreOnTheReplicaIsNotAcceptedWhileThePrimaryRuns() {
    primary.startByHand();
    WalRecord earlier = primary.directory().flushed.upTo(0);
    DatabaseRestores.recover(
        DatabaseRestores.restore(database, replica, earlier, Tool.OMITS_TOKEN), 0);
    database.runFor(10 * SECOND);
    long lineage = database.record().lineage().number();

    DatabaseChaos.acceptLoss(database, replica.name());
    database.runFor(10 * SECOND);

    assertEquals(lineage, database.record().lineage().number());
  }

  @Test
  void restoredReplicaOnALaterTimelineDoesNotMakeThePrimaryOutdated() {
    WalRecord earlier = primary.directory().flushed.upTo(0);
    DataDirectory restored = DatabaseRestores.restore(database, replica, earlier, Tool.OMITS_TOKEN);
    DatabaseRestores.recover(restored, 0);
    restored.data = Data.REPLICA;

    database.runFor(10 * SECOND);

    assertTrue(cluster.host(primary.name()).isEligible());
  }

  @Test
  void replicaFollowsThePrimaryOnceItIsStartedByHand() {
    Host restarted = cluster.host(replica.name());
    restarted.crashDaemon();
    restarted.start();
    database.runFor(3 * SECOND);

    primary.startByHand();
    database.runFor(10 * SECOND);

    assertTrue(replica.inspect().streaming());
    assertEquals(Optional.of(replica.name()), database.record().replica());
  }
}
