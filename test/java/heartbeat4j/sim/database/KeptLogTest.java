package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.MILLISECOND;
import static heartbeat4j.sim.world.Time.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.protocol.wire.auth.Method;
import heartbeat4j.sim.members.EditedCluster;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.Faults;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests when the servers of three data nodes keep more log. */
class KeptLogTest {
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
  private final Machine primary = world.machines().getFirst();
  private Machine synchronous;
  private Machine third;

  @BeforeEach
  void startCluster() {
    world.machines().forEach(Machine::start);
    awaitRest();
    synchronous = world.machine(database.record().replica().orElseThrow());
    third = world.others(synchronous).getLast();
  }

  @Test
  void allOthersKeepMoreUntilTheAbsentNodeHasReturned() {
    third.powerCut();
    await(() -> keepsMore(primary) && keepsMore(synchronous));

    third.start();

    awaitRest();
  }

  @Test
  void replicaThatTheRecordStillNamesIsAwaited() {
    database.pauseClientsUntil(world.now() + 100 * SECOND);
    database.runFor(SECOND);
    third.powerCut();
    synchronous.powerCut();

    await(() -> keepsMore(primary));

    assertTrue(database.record().names(synchronous.name()));
  }

  @Test
  void settingStaysThroughAFailoverAndARestartOfTheDaemon() {
    server(third).blockPortUntil(world.now() + 1000 * SECOND);
    await(() -> keepsMore(synchronous));

    primary.powerCut();
    assertStays(() -> keepsMore(synchronous));
    assertTrue(server(synchronous).isRunningAsPrimary());
    primary.start();
    assertStays(() -> keepsMore(synchronous));
    synchronous.restart(30);
    database.runFor(SECOND);
    synchronous.start();

    assertStays(() -> keepsMore(synchronous));
  }

  @Test
  void nodeThatNeedsACopyCountsOnlyOnceItIsCopied() {
    server(third).emptyDirectory();
    database.runFor(40 * SECOND);
    assertFalse(keepsMore(primary) || keepsMore(synchronous));

    database.member(third.name()).orElseThrow().submit(new ReplicationRequest.Copy(), 10 * SECOND);
    await(() -> server(third).directory().isUsable());
    server(third).blockPortUntil(world.now() + 20 * SECOND);

    await(() -> keepsMore(primary));
    awaitRest();
  }

  private void awaitRest() {
    List<NodeName> members = world.clusterSetup().names();
    new DatabaseLiveness(database, members, members, 60 * SECOND).awaitProtection();
    await(() -> world.machines().stream().noneMatch(this::keepsMore));
    assertEquals(primary.name(), database.record().primary());
  }

  private void await(BooleanSupplier fact) {
    assertTrue(world.scheduler().await(fact, 10 * MILLISECOND, 30 * SECOND));
  }

  private void assertStays(BooleanSupplier fact) {
    assertFalse(world.scheduler().await(() -> !fact.getAsBoolean(), 10 * MILLISECOND, 30 * SECOND));
  }

  private boolean keepsMore(Machine machine) {
    return server(machine).keepsMoreLog();
  }

  private SimulatedServer server(Machine machine) {
    return database.server(machine.name());
  }
}
