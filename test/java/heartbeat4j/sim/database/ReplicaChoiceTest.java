package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.wire.auth.Method;
import heartbeat4j.sim.members.EditedCluster;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.Faults;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when the primary of three data nodes replaces a replica whose server keeps streaming. */
class ReplicaChoiceTest {
  private final World world =
      new World(
          new Random(1),
          Faults.NONE,
          EditedCluster.TIMING,
          ClusterSetup.heartbeat4jOnly(Failback.OFF, 3, 0),
          List.of(ReplicatedGroup.line(NodeName.of("alice"))),
          Sabotage.NONE,
          Method.SHA1,
          World.NO_TRANSCRIPT);
  private final SimulatedDatabase database =
      ReplicatedGroup.install(
              world,
              new Random(2),
              new SimulatedDatabase.Options(true, EditedCluster.TIMING.deadtime(), true))
          .database();
  private Machine synchronous;
  private Machine asynchronous;

  @BeforeEach
  void startCluster() {
    world.machines().forEach(Machine::start);
    List<NodeName> members = world.clusterSetup().names();
    new DatabaseLiveness(database, members, members, 30 * SECOND).awaitProtection();
    synchronous = world.machine(database.record().replica().orElseThrow());
    asynchronous = world.others(synchronous).getLast();
  }

  @Test
  void replicaStaysSynchronousDuringAPlannedRestartOfItsDaemon() {
    long version = database.record().version();

    synchronous.restart(30);
    database.runFor(10 * SECOND);
    assertFalse(synchronous.daemonRuns());
    synchronous.start();
    database.runFor(10 * SECOND);

    assertEquals(Optional.of(synchronous.name()), database.record().replica());
    assertEquals(version, database.record().version());
  }

  @Test
  void replicaIsReplacedIfItsDaemonDoesNotReturnFromARestart() {
    synchronous.restart(30);

    database.runFor(45 * SECOND);

    assertEquals(Optional.of(asynchronous.name()), database.record().replica());
  }

  @Test
  void replicaIsReplacedIfItsDaemonCrashes() {
    synchronous.crashDaemon();

    database.runFor(8 * SECOND);

    assertEquals(Optional.of(asynchronous.name()), database.record().replica());
  }

  @Test
  void replicaIsReplacedIfItsDaemonShutsDown() {
    synchronous.shutdown();

    database.runFor(8 * SECOND);

    assertEquals(Optional.of(asynchronous.name()), database.record().replica());
  }
}
