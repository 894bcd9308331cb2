package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.DefaultPolicy;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.protocol.replication.model.ReplicationRequest.Result;
import heartbeat4j.protocol.wire.auth.Method;
import heartbeat4j.sim.database.DatabaseRestores.Tool;
import heartbeat4j.sim.members.EditedCluster;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.Faults;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Verdicts;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Restores in a pair with a witness, which begins with the primary on alice and its replica on bob.
 * {@link CommitLedger} fails a test if restored data is promoted, rewound or read as a source.
 */
class RestoreTest {
  private final World world =
      new World(
          new Random(1),
          Faults.NONE,
          EditedCluster.TIMING,
          ClusterSetup.heartbeat4jOnly(Failback.OFF, 3, 1),
          List.of(ReplicatedGroup.line(NodeName.of("alice"))),
          Sabotage.NONE,
          Method.SHA1,
          World.NO_TRANSCRIPT);
  private final Machine alice = world.machines().get(0);
  private final Machine bob = world.machines().get(1);
  private final Machine carol = world.machines().get(2);
  private final SimulatedDatabase database =
      ReplicatedGroup.install(
              world,
              new Random(2),
              new SimulatedDatabase.Options(true, EditedCluster.TIMING.deadtime(), true))
          .database();
  private WalRecord earlier;

  @BeforeEach
  void startCluster() {
    world.setLimits(DefaultPolicy.POLICY.limits());
    world.checks().monitor(List.of(ReplicatedGroup.MONITOR));
    world.machines().forEach(Machine::start);
    requireProtectedOn(alice);
    earlier = database.ledger().newestCommit();
    run(35);
  }

  @ParameterizedTest
  @EnumSource(Tool.class)
  void restoredPrimaryWaitsForTheOperatorWhileItsReplicaTakesOver(Tool tool) {
    DataDirectory restored = restoreAndRecover(alice, tool);
    WalRecord end = restored.flushed;

    run(30);

    assertTrue(server(bob).acceptsWrites());
    assertEquals(restored, server(alice).directory());
    assertEquals(end, restored.flushed);
    assertEquals(List.of(ReplicatedGroup.NAME.text()), Verdicts.subjectsOf(carol, "data_restored"));
  }

  @ParameterizedTest
  @EnumSource(Tool.class)
  void acceptedRestoreReplacesARunningPrimaryOnALaterTimeline(Tool tool) {
    restoreAndRecover(alice, tool);
    run(30);
    DataDirectory former = server(bob).directory();
    WalRecord later = database.ledger().newestCommit();

    assertEquals(Result.SUCCEEDED, acceptLoss(alice));
    run(20);

    assertTrue(server(alice).acceptsWrites());
    assertFalse(server(alice).directory().holds(later));
    assertTrue(timelineOf(alice) > timelineOf(bob));
    assertTrue(former.holds(later) && former.equals(server(bob).directory()));
    copy(bob);
    requireProtectedOn(alice);
  }

  @ParameterizedTest
  @EnumSource(Tool.class)
  void copyDiscardsARestore(Tool tool) {
    WalRecord later = database.ledger().newestCommit();
    restoreAndRecover(alice, tool);
    run(30);

    copy(alice);

    requireProtectedOn(bob);
    assertTrue(server(alice).directory().holds(later));
  }

  @ParameterizedTest
  @EnumSource(Tool.class)
  void restoreOnALonePrimaryRewindsNoReplicaThatReturns(Tool tool) {
    WalRecord later = database.ledger().newestCommit();
    bob.powerCut();
    run(10);
    restoreAndRecover(alice, tool);
    bob.start();

    run(30);

    assertFalse(server(alice).isRunning());
    assertTrue(server(bob).directory().holds(later));
  }

  @Test
  void unfinishedRestoreCannotBeAccepted() {
    DatabaseRestores.restore(database, server(alice), earlier, Tool.OMITS_TOKEN);
    run(15);

    assertEquals(Result.FAILED, acceptLoss(alice));
    assertEquals(Data.RESTORING, server(alice).directory().data);
  }

  @Test
  void olderCopyOfAFormerPrimaryDoesNotBecomeAReplica() {
    DataDirectory snapshot = server(alice).directory().copy();
    run(35);
    alice.powerCut();
    run(10);

    DatabaseChaos.substitute(database, server(alice), snapshot);
    alice.start();
    run(30);

    assertEquals(Data.PRIMARY, snapshot.data);
    assertEquals(List.of(ReplicatedGroup.NAME.text()), Verdicts.subjectsOf(carol, "data_restored"));
  }

  @Test
  void olderCopyOfAReplicaCatchesUpAndMayThenTakeOver() {
    DataDirectory snapshot = server(bob).directory().copy();
    snapshot.replaced = true;
    run(5);

    DatabaseChaos.substitute(database, server(bob), snapshot);

    requireProtectedOn(alice);
    alice.powerCut();
    run(10);
    assertTrue(server(bob).acceptsWrites());
  }

  @Test
  void acceptedLossOnAFormerPrimaryBeginsATimelineAfterTheLostOne() {
    alice.powerCut();
    run(15);
    bob.powerCut();
    alice.start();
    run(15);

    assertEquals(Result.SUCCEEDED, acceptLoss(alice));

    assertTrue(timelineOf(alice) > timelineOf(bob));
  }

  private DataDirectory restoreAndRecover(Machine machine, Tool tool) {
    DataDirectory restored = DatabaseRestores.restore(database, server(machine), earlier, tool);
    DatabaseRestores.recover(restored, 0);
    return restored;
  }

  private Result acceptLoss(Machine machine) {
    List<Result> results = new ArrayList<>();
    database
        .member(machine.name())
        .orElseThrow()
        .submit(
            new ReplicationRequest.AcceptLoss(database.record().version()),
            10 * SECOND,
            it -> results.add(it.result()));
    run(5);
    return results.getFirst();
  }

  private void copy(Machine machine) {
    database
        .member(machine.name())
        .orElseThrow()
        .submit(new ReplicationRequest.Copy(), 10 * SECOND);
  }

  private void requireProtectedOn(Machine primary) {
    List<NodeName> members = world.clusterSetup().names();
    new DatabaseLiveness(database, members, members.subList(0, 2), 30 * SECOND).awaitProtection();
    assertEquals(primary.name(), database.record().primary());
  }

  private SimulatedServer server(Machine machine) {
    return database.server(machine.name());
  }

  private long timelineOf(Machine machine) {
    return server(machine).directory().flushed.timeline().number();
  }

  private void run(int seconds) {
    database.runFor(seconds * SECOND);
  }
}
