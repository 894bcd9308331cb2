package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Check;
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
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that any of three data nodes can get the database, and that a barred one stands back. */
class ThreeDataNodesTest {
  private static final CheckName USABLE = new CheckName("usable");

  private final List<Result> results = new ArrayList<>();
  private World world;
  private SimulatedDatabase database;
  private Machine synchronous;
  private Machine asynchronous;

  private void startCluster(long seed, boolean alone, NodeName... readOnly) {
    world =
        new World(
            new Random(seed),
            Faults.NONE,
            EditedCluster.TIMING,
            ClusterSetup.heartbeat4jOnly(Failback.OFF, 3, 0),
            List.of(ReplicatedGroup.line(NodeName.of("alice"))),
            Sabotage.NONE,
            Method.SHA1,
            World.NO_TRANSCRIPT);
    var options = new SimulatedDatabase.Options(alone, EditedCluster.TIMING.deadtime(), true);
    database = ReplicatedGroup.install(world, new Random(seed + 1), options).database();
    world
        .checks()
        .add(new Check(USABLE, 1, 1, OptionalInt.empty(), List.of(), /* required= */ true));
    database.setReadOnlyNodes(List.of(readOnly));
    world.machines().forEach(Machine::start);
    awaitProtection();
    synchronous = world.machine(database.record().replica().orElseThrow());
    asynchronous = world.others(synchronous).getLast();
  }

  @Test
  void barredReplicaGivesWayToOneThatThenTakesOver() {
    startCluster(1, /* alone= */ true);

    world.checks().set(synchronous, USABLE, false);
    database.runFor(15 * SECOND);
    world.machines().getFirst().powerCut();
    database.runFor(30 * SECOND);

    assertTrue(asynchronous.scripts().runsAll(ReplicatedGroup.NAME));
  }

  @Test
  void twoBarredReplicasDoNotTakeTurns() {
    startCluster(1, /* alone= */ true);
    world.checks().set(asynchronous, USABLE, false);
    database.runFor(15 * SECOND);
    long version = database.record().version();

    world.checks().set(synchronous, USABLE, false);
    database.runFor(20 * SECOND);

    assertEquals(version, database.record().version());
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void moveFromAnyMemberReachesTheAsynchronousReplica(int member) {
    startCluster(1, /* alone= */ true);

    move(world.machines().get(member), asynchronous);
    database.runFor(15 * SECOND);

    assertEquals(List.of(Result.SUCCEEDED), results);
    assertTrue(asynchronous.scripts().runsAll(ReplicatedGroup.NAME));
  }

  @Test
  void moveToABarredReplicaChangesNothing() {
    startCluster(1, /* alone= */ true);
    world.checks().set(asynchronous, USABLE, false);
    database.runFor(15 * SECOND);
    long version = database.record().version();

    move(synchronous, asynchronous);
    database.runFor(5 * SECOND);

    assertEquals(List.of(Result.SUCCEEDED), results);
    assertEquals(version, database.record().version());
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void readOnlyNodeIsNeverNamed(boolean alone) {
    Machine readOnly = startClusterWithReadOnlyBob(alone);

    move(readOnly, readOnly);
    database.runFor(5 * SECOND);
    assertEquals(Optional.of(synchronous.name()), database.record().replica());

    synchronous.powerCut();
    database.runFor(30 * SECOND);
    assertFalse(database.record().names(readOnly.name()));
  }

  @Test
  void failoverPassesOverTheReadOnlyNode() {
    Machine readOnly = startClusterWithReadOnlyBob(/* alone= */ true);

    world.machines().getFirst().powerCut();
    database.runFor(30 * SECOND);

    assertTrue(synchronous.scripts().runsAll(ReplicatedGroup.NAME));
    assertFalse(database.record().names(readOnly.name()));
  }

  /** Without the option, bob would be the first choice. */
  private Machine startClusterWithReadOnlyBob(boolean alone) {
    startCluster(1, alone, NodeName.of("bob"));
    assertEquals(NodeName.of("bob"), asynchronous.name());
    return asynchronous;
  }

  /** The world and the database verify each step, and with it that no commit is lost. */
  @ParameterizedTest
  @MethodSource("seeds")
  @Tag("slow")
  void movesThatFaultsInterruptLeaveAProtectedDatabase(long seed) {
    Random random = new Random(seed);
    startCluster(seed, random.nextBoolean());
    for (int round = 0; round < 4; round++) {
      move(any(random), any(random));
      database.runFor(random.nextLong(2 * SECOND));
      Machine victim = any(random);
      switch (random.nextInt(4)) {
        case 0 -> victim.powerCut();
        case 1 -> victim.crashDaemon();
        case 2 -> move(victim, any(random));
        default -> world.checks().set(victim, USABLE, false);
      }
      database.runFor(random.nextLong(30 * SECOND));
      world.checks().set(victim, USABLE, true);
      if (!victim.daemonRuns()) {
        victim.start();
      }
      database.runFor(35 * SECOND);
      awaitProtection();
    }

    Machine target = any(random);
    move(any(random), target);
    database.runFor(25 * SECOND);

    assertTrue(target.scripts().runsAll(ReplicatedGroup.NAME));
  }

  /** {@code -Dsim.first} and {@code -Dsim.count} select other seeds. */
  static LongStream seeds() {
    long first = Long.getLong("sim.first", 1);
    return LongStream.range(first, first + Long.getLong("sim.count", 5));
  }

  private Machine any(Random random) {
    return world.machines().get(random.nextInt(world.machines().size()));
  }

  private void awaitProtection() {
    List<NodeName> members = world.clusterSetup().names();
    new DatabaseLiveness(database, members, members, 60 * SECOND).awaitProtection();
  }

  /** As the daemon does for a command. */
  private void move(Machine machine, Machine target) {
    var move =
        new Event.OperatorCommand.Move(ReplicatedGroup.NAME, target.name(), Duration.ZERO, "");
    world
        .database()
        .orElseThrow()
        .prepareMove(
            machine,
            target.name(),
            result -> {
              results.add(result);
              if (result == Result.SUCCEEDED) {
                world.recordManualMove();
                machine.submitCommand(move);
              }
            });
  }
}
