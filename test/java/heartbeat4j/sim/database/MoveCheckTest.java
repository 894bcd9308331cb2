package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.DefaultPolicy;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.replication.model.ReplicationRequest.Result;
import heartbeat4j.protocol.wire.auth.Method;
import heartbeat4j.sim.members.EditedCluster;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.Faults;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the checks of the replica bob that precede a move of the primary from alice. */
class MoveCheckTest {
  private static final long FOR_EVER = Long.MAX_VALUE / 2;

  private final List<Result> results = new ArrayList<>();
  private World world;
  private SimulatedDatabase database;
  private Machine alice;
  private Machine bob;

  @BeforeEach
  void startCluster() {
    world =
        new World(
            new Random(1),
            Faults.NONE,
            EditedCluster.TIMING,
            ClusterSetup.heartbeat4jOnly(Failback.OFF, 3, 1),
            List.of(World.group("alice", ReplicatedGroup.NAME.text(), SimulatedDatabase.RESOURCE)),
            Sabotage.NONE,
            Method.SHA1,
            World.NO_TRANSCRIPT);
    var options = new SimulatedDatabase.Options(true, EditedCluster.TIMING.deadtime(), true);
    database = ReplicatedGroup.install(world, new Random(2), options).database();
    alice = world.machines().get(0);
    bob = world.machines().get(1);
    world.setLimits(DefaultPolicy.POLICY.limits());
    world.checks().monitor(List.of(ReplicatedGroup.MONITOR));
    world.machines().forEach(Machine::start);
    var members = world.clusterSetup().names();
    new DatabaseLiveness(database, members, members.subList(0, 2), 30 * SECOND).awaitProtection();
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void moveRightAfterADefectStopsNothing(int member) {
    long incarnation = database.server(alice.name()).incarnation();
    host(bob).checkNanos = SECOND / 10;
    host(bob).libraryMissingUntil = FOR_EVER;

    checkAndMove(world.machines().get(member));
    database.runFor(5 * SECOND);

    assertEquals(List.of(Result.SUCCEEDED), results);
    assertEquals(incarnation, database.server(alice.name()).incarnation());
    assertTrue(alice.scripts().runsAll(ReplicatedGroup.NAME));
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void primaryServesUntilASlowCheckHasPassed(int member) {
    host(bob).checkNanos = 6 * SECOND;

    checkAndMove(world.machines().get(member));
    database.runFor(5 * SECOND);
    assertEquals(List.of(), results);
    database.runFor(5 * SECOND);

    assertTrue(bob.scripts().runsAll(ReplicatedGroup.NAME));
  }

  @Test
  void secondRequestDoesNotUseTheCheckThatBeganBeforeIt() {
    host(bob).checkNanos = 2 * SECOND;
    checkAndMove(alice);
    database.runFor(SECOND);

    checkAndMove(alice);
    database.runFor(3 * SECOND / 2);

    assertEquals(List.of(), results);
  }

  @Test
  void checkThatHangsFailsTheRequest() {
    host(bob).checkNanos = 3600 * SECOND;

    checkAndMove(alice);
    database.runFor(21 * SECOND);

    assertEquals(List.of(Result.FAILED), results);
  }

  @Test
  void silentReplicaDoesNotHoldTheRequest() {
    bob.powerCut();

    checkAndMove(alice);
    database.runFor(4 * SECOND);

    assertEquals(List.of(Result.SUCCEEDED), results);
  }

  /** As the daemon does for a command. */
  private void checkAndMove(Machine machine) {
    var move = new Event.OperatorCommand.Move(ReplicatedGroup.NAME, bob.name(), Duration.ZERO, "");
    world
        .database()
        .orElseThrow()
        .prepareMove(
            machine,
            bob.name(),
            result -> {
              results.add(result);
              if (result == Result.SUCCEEDED) {
                world.recordManualMove();
                machine.submitCommand(move);
              }
            });
  }

  private HostConditions host(Machine machine) {
    return database.server(machine.name()).host();
  }
}
