package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.MILLISECOND;
import static heartbeat4j.sim.world.Time.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.DefaultPolicy;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.step.Event.OperatorCommand;
import heartbeat4j.protocol.replication.model.ReplicationMessage;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.protocol.replication.model.Requirement;
import heartbeat4j.protocol.replication.model.ServerCondition;
import heartbeat4j.protocol.wire.auth.Method;
import heartbeat4j.sim.faults.Cuts;
import heartbeat4j.sim.members.EditedCluster;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.Faults;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Verdicts;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Fixed failures of a pair with a witness, without fencing. It begins with the primary on alice and
 * its replica on bob. {@link CommitLedger} fails a test as soon as a commit is at risk.
 */
class DatabaseFailureTest {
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
  private final ReplicatedGroup group =
      ReplicatedGroup.install(
          world,
          new Random(2),
          new SimulatedDatabase.Options(true, EditedCluster.TIMING.deadtime(), true));
  private final SimulatedDatabase database = group.database();

  @BeforeEach
  void startCluster() {
    world.setLimits(DefaultPolicy.POLICY.limits());
    world.checks().monitor(List.of(ReplicatedGroup.MONITOR));
    world.machines().forEach(Machine::start);
    requireProtectedOn(alice);
  }

  @Test
  void replicaTakesOverAfterAPowerCutAndTheFormerPrimaryIsRewound() {
    server(bob).blockPortUntil(world.now() + 2 * SECOND);
    server(alice).commit(100);
    run(1);
    alice.powerCut();
    run(8);
    assertTrue(commitsFlowOn(bob));

    alice.start();

    requireProtectedOn(bob);
    assertEquals(1, database.ledger().rewinds());
  }

  /** A command that is killed leaves the rest to the cluster, once its maintenance expires. */
  @ParameterizedTest
  @ValueSource(ints = {1, 2, 3, 4})
  void plannedRestartsCauseNoFailoverAfterAnyNumberOfSteps(int steps) {
    PlannedRestarts restarts = new PlannedRestarts(world, database, new Random(3));

    for (Machine machine : List.of(bob, alice)) {
      restarts.restart(machine, steps);
      run(steps < 4 ? PlannedRestarts.MAINTENANCE.toSecondsPart() + 3 : 6);
      requireProtectedOn(alice);
    }

    assertEquals(1, database.record().position().timeline());
  }

  @Test
  void startThatTheRecordForbidsIsRefusedInsteadOfFailed() {
    List<ReplicationRequest.Result> results = new ArrayList<>();
    server(bob).blockPortUntil(world.now() + 60 * SECOND);
    runUntil(() -> database.record().replica().isEmpty());

    database
        .member(bob.name())
        .orElseThrow()
        .submit(new ReplicationRequest.Start(), 5 * SECOND, it -> results.add(it.result()));
    run(2);

    assertEquals(List.of(ReplicationRequest.Result.NOT_RUNNING), results);
  }

  @Test
  void successfulRewindNeverRequestsACopy() {
    server(bob).blockPortUntil(world.now() + 2 * SECOND);
    server(alice).commit(100);
    run(1);
    alice.powerCut();
    run(8);

    alice.start();

    for (int millis = 0; millis < 8000; millis++) {
      database.runFor(SECOND / 1000);
      Optional<SimulatedMember> member = database.member(alice.name());
      assertFalse(member.filter(DatabaseFailureTest::needsCopy).isPresent());
      if (millis % 100 == 0) {
        // It causes an inspection, which finds the data damaged during the rewind.
        member.ifPresent(it -> it.submit(new ReplicationRequest.Status(), SECOND));
      }
    }
    requireProtectedOn(bob);
    assertEquals(1, database.ledger().rewinds());
  }

  private static boolean needsCopy(SimulatedMember member) {
    ReplicationMessage.Report report = member.view().reports().get(member.name());
    return report != null && report.condition() == ServerCondition.NEEDS_COPY;
  }

  @Test
  void replicaThatAwaitsTheRestOfARecordReachesTheNewTimeline() {
    database.pauseClientsUntil(world.now() + 5 * SECOND);
    run(3);
    alice.powerCut();
    run(8);

    server(alice).awaitRestOfRecord();
    alice.start();

    requireProtectedOn(bob);
  }

  @Test
  void replicaWhoseDirectoryIsEmptiedIsStopped() {
    server(bob).blockPortUntil(world.now() + 10 * SECOND);
    run(9);

    server(bob).emptyDirectory();
    run(5);

    assertFalse(server(bob).isRunning());
    requireRepairByCopy(bob, alice);
  }

  @Test
  void crashedServerRestartsInPlaceAndKeepsItsReplica() {
    long version = database.record().version();

    server(alice).crash();
    run(10);

    requireProtectedOn(alice);
    assertEquals(version, database.record().version());
  }

  @Test
  void staleReplicaWaitsForThePrimaryEvenAfterTheWitnessIsReinstalled() {
    loseReplicaAndThenPrimary();
    carol.powerCut();
    database.file(carol.name()).wipe();
    carol.start();
    run(120);
    assertFalse(server(bob).isRunningAsPrimary());

    alice.start();

    requireProtectedOn(alice);
  }

  @Test
  void startWithoutAMajorityDelaysAShutdownForAtMostAMinute() {
    takeOverWithoutAMajority();

    bob.shutdown();
    run(65);

    assertFalse(bob.daemonRuns());
    assertFalse(server(bob).isRunningAsPrimary());
  }

  @Test
  void startThatHasFailedWithoutAMajorityIsRetried() {
    takeOverWithoutAMajority();
    run(65);
    assertFalse(bob.scripts().runsAny(ReplicatedGroup.NAME));

    alice.start();
    run(60);

    assertTrue(commitsFlowOn(alice) || commitsFlowOn(bob));
  }

  /** The reinstalled witness votes for the group, but its copy of the record does not count. */
  private void takeOverWithoutAMajority() {
    alice.powerCut();
    carol.powerCut();
    database.file(carol.name()).wipe();
    carol.start();
    run(30);
    assertTrue(bob.scripts().isStarting(ReplicatedGroup.NAME));
  }

  @Test
  void formerPrimaryNeedsACopyAfterAnAcceptedLoss() {
    loseReplicaAndThenPrimary();
    assertFalse(server(bob).isRunningAsPrimary());

    DatabaseChaos.acceptLoss(database, bob.name());
    run(10);
    alice.start();
    run(20);

    assertTrue(commitsFlowOn(bob));
    requireRepairByCopy(alice, bob);
    assertEquals(0, database.ledger().rewinds());
  }

  private void loseReplicaAndThenPrimary() {
    bob.powerCut();
    run(7);
    assertTrue(commitsFlowOn(alice));
    alice.powerCut();
    bob.start();
    run(30);
  }

  @Test
  void primaryThatIsCutOffFromItsReplicaContinuesWithTheWitness() {
    Cuts.partition(world, List.of(alice), List.of(bob));
    run(7);

    assertTrue(commitsFlowOn(alice));
    assertEquals(Optional.empty(), database.record().replica());

    world.network().heal();
    requireProtectedOn(alice);
  }

  @Test
  void primaryWhoseDaemonHangsAcknowledgesNothingAfterTheTakeover() {
    alice.pause();
    run(20);

    assertTrue(server(alice).acceptsWrites());
    assertTrue(server(alice).waitedNanos() > 5 * SECOND);
    assertTrue(commitsFlowOn(bob));

    alice.resume();
    requireProtectedOn(bob);
  }

  @Test
  void replicaStartsAfterATotalPowerFailureWithoutThePrimary() {
    world.machines().forEach(Machine::powerCut);
    bob.start();
    carol.start();
    run(25);

    assertTrue(commitsFlowOn(bob));
  }

  @Test
  void overriddenSettingRemovesTheReplicaUntilItIsAdmittedAgain() {
    long version = database.record().version();

    server(alice).override(Requirement.NOBODY);
    run(3);

    requireProtectedOn(alice);
    assertEquals(version + 2, database.record().version());
    assertEquals(Optional.empty(), server(alice).directory().override);
  }

  @Test
  void replicaNeedsACopyOnceItsLogIsRecycled() {
    bob.powerCut();
    run(10);
    server(alice).recycleLog();
    bob.start();
    run(10);

    requireRepairByCopy(bob, alice);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replicaTakesOverFromAPrimaryWithAnEmptyOrForeignDirectory(boolean foreign) {
    alice.powerCut();
    substitute(alice, foreign ? DatabaseChaos.foreignDirectory() : DataDirectory.empty());
    alice.start();
    run(20);

    assertTrue(commitsFlowOn(bob));
    requireRepairByCopy(alice, bob);
  }

  @Test
  void directoryFromThreeSecondsAgoIsRecognisedWhileAnotherDaemonRuns() {
    restoreLonePrimary(3, List.of(alice));

    assertFalse(server(alice).isRunningAsPrimary());
  }

  @Test
  void directoryFromHalfAMinuteAgoIsRecognisedAfterATotalPowerFailure() {
    restoreLonePrimary(33, List.of(alice, carol));

    assertFalse(server(alice).isRunningAsPrimary());
  }

  @Test
  void youngerDirectoryIsNotRecognisedAfterATotalPowerFailure() {
    assertThrows(OutsideGuarantee.class, () -> restoreLonePrimary(3, List.of(alice, carol)));
  }

  /** The replica is off, so only the floor can reveal the age of the primary's directory. */
  private void restoreLonePrimary(int ageSeconds, List<Machine> rebooted) {
    bob.powerCut();
    run(10);
    DataDirectory backup = server(alice).directory().copy();
    run(ageSeconds);
    rebooted.forEach(Machine::powerCut);
    substitute(alice, backup);
    rebooted.forEach(Machine::start);
    run(60);
  }

  @Test
  void directoryFromBeforeAnUnrecordedPromotionIsRecognisedWhileItsReplicaReports() {
    restoreToBeforeUnrecordedPromotion(List.of(alice, bob, carol));

    assertFalse(server(bob).isRunningAsPrimary());
  }

  @Test
  void directoryFromBeforeAnUnrecordedPromotionIsNotRecognisedWithoutItsReplica() {
    restoreToBeforeUnrecordedPromotion(List.of(bob, carol));

    assertTrue(server(bob).isRunningAsPrimary());
    assertEquals(timelineOf(alice), timelineOf(bob));
  }

  /** In a switchover, alice receives bob's new timeline, but no member can store that position. */
  private void restoreToBeforeUnrecordedPromotion(List<Machine> rebooted) {
    // The backup must lack no commit, only the new timeline.
    database.pauseClientsUntil(world.now() + 20 * SECOND);
    alice.submitCommand(new OperatorCommand.Standby(Holdings.ALL));
    runUntil(() -> database.record().primary().equals(bob.name()));
    DataDirectory backup = server(bob).directory().copy();
    runUntil(server(bob)::isRunningAsPrimary);
    long repairedAt = world.now() + 10 * SECOND;
    world.machines().forEach(it -> database.file(it.name()).hangUntil(repairedAt));
    runUntil(() -> timelineOf(alice) == timelineOf(bob));
    world.machines().forEach(Machine::powerCut);
    run(10);
    substitute(bob, backup);
    rebooted.forEach(Machine::start);
    run(60);
  }

  @Test
  void operatorRecreatesARecordWhoseMajorityIsLost() {
    world.machines().forEach(Machine::powerCut);
    database.file(bob.name()).wipe();
    database.file(carol.name()).wipe();
    world.machines().forEach(Machine::start);
    run(30);
    assertFalse(server(alice).isRunningAsPrimary());

    DatabaseChaos.acceptLoss(database, alice.name());
    run(20);

    requireRepairByCopy(bob, alice);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2})
  void memberThatHasRetiredItsCopyByMistakeVotesAgain(int member) {
    Machine mistaken = world.machines().get(member);
    mistaken.powerCut();
    database.file(mistaken.name()).retire();
    run(20);
    mistaken.start();
    Machine primary = mistaken.equals(alice) ? bob : alice;
    requireProtectedOn(primary);

    primary.powerCut();
    run(20);

    assertTrue(commitsFlowOn(primary.equals(alice) ? bob : alice));
  }

  @Test
  void acceptLossFailsIfTheRecordIsNotTheOneThatWasShown() {
    bob.powerCut();
    run(10);
    alice.powerCut();
    database.file(alice.name()).wipe();
    bob.start();
    alice.start();
    List<ReplicationRequest.Result> results = new ArrayList<>();

    database
        .member(alice.name())
        .orElseThrow()
        .submit(new ReplicationRequest.AcceptLoss(0), 10 * SECOND, it -> results.add(it.result()));
    run(2);

    assertEquals(List.of(ReplicationRequest.Result.FAILED), results);
  }

  private void requireRepairByCopy(Machine replica, Machine primary) {
    assertEquals(
        List.of(ReplicatedGroup.NAME.text()), Verdicts.subjectsOf(carol, "replica_needs_copy"));
    database
        .member(replica.name())
        .orElseThrow()
        .submit(new ReplicationRequest.Copy(), 10 * SECOND);
    requireProtectedOn(primary);
  }

  private void requireProtectedOn(Machine primary) {
    List<NodeName> members = world.clusterSetup().names();
    new DatabaseLiveness(database, members, members.subList(0, 2), 30 * SECOND).awaitProtection();
    assertEquals(primary.name(), database.record().primary());
    world.verifier().verdicts().requireNoAlarm();
  }

  private boolean commitsFlowOn(Machine primary) {
    WalRecord before = database.ledger().newestCommit();
    run(2);
    WalRecord newest = database.ledger().newestCommit();
    return !newest.equals(before)
        && server(primary).isRunningAsPrimary()
        && server(primary).directory().holds(newest);
  }

  private void substitute(Machine machine, DataDirectory directory) {
    DatabaseChaos.substitute(database, server(machine), directory);
  }

  private SimulatedServer server(Machine machine) {
    return database.server(machine.name());
  }

  private long timelineOf(Machine machine) {
    return server(machine).directory().flushed.timeline().number();
  }

  private void runUntil(BooleanSupplier condition) {
    assertTrue(
        world.scheduler().await(condition, MILLISECOND, 10 * SECOND), "the state was not reached");
  }

  private void run(int seconds) {
    database.runFor(seconds * SECOND);
  }
}
