package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.MILLISECOND;
import static heartbeat4j.sim.world.Time.SECOND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.DefaultPolicy;
import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.replication.model.Requirement;
import heartbeat4j.protocol.wire.auth.Method;
import heartbeat4j.sim.members.EditedCluster;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.Faults;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.SimulatedScripts;
import heartbeat4j.sim.world.Verdicts;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Tests the conditions for a takeover, and the ways back from a move that fails. Each cluster
 * begins with the primary on alice, and its group has an application after the database.
 */
class TakeoverReadinessTest {
  private static final long FOR_EVER = Long.MAX_VALUE / 2;
  private static final String APPLICATION = "shop";

  /** The default one, with the timeout that the daemon gives it. */
  private static final Monitor PATIENT_MONITOR =
      new Monitor(
          ReplicatedGroup.NAME,
          Optional.empty(),
          Duration.ofSeconds(5),
          Duration.ofSeconds(15),
          2,
          1,
          1);

  private World world;
  private SimulatedDatabase database;
  private Machine alice;
  private Machine bob;
  private Machine carol;

  private void startCluster(int witnesses) {
    startCluster(witnesses, ReplicatedGroup.MONITOR);
  }

  private void startCluster(int witnesses, Monitor monitor) {
    world =
        new World(
            new Random(1),
            Faults.NONE,
            EditedCluster.TIMING,
            ClusterSetup.heartbeat4jOnly(Failback.OFF, 3, witnesses),
            List.of(
                World.group(
                    "alice", ReplicatedGroup.NAME.text(), SimulatedDatabase.RESOURCE, APPLICATION)),
            Sabotage.NONE,
            Method.SHA1,
            World.NO_TRANSCRIPT);
    database =
        ReplicatedGroup.install(
                world,
                new Random(2),
                new SimulatedDatabase.Options(true, EditedCluster.TIMING.deadtime(), true))
            .database();
    alice = world.machines().get(0);
    bob = world.machines().get(1);
    carol = world.machines().get(2);
    world.setLimits(DefaultPolicy.POLICY.limits());
    world.checks().monitor(List.of(monitor));
    world.machines().forEach(Machine::start);
    awaitProtection();
  }

  @Test
  void moveToAReplicaWithAnUnmetConditionStopsNothing() {
    startCluster(1);
    host(bob).libraryMissingUntil = FOR_EVER;
    run(3);
    long incarnation = server(alice).incarnation();

    moveTo(bob);
    run(10);

    assertEquals(incarnation, server(alice).incarnation());
    assertServes(alice);
    assertEquals(
        List.of(ReplicatedGroup.NAME.text()), Verdicts.subjectsOf(carol, "database_check_failed"));
  }

  @Test
  void thatReplicaStillTakesOverAfterAPowerCut() {
    startCluster(1);
    host(bob).libraryMissingUntil = FOR_EVER;
    run(3);

    alice.powerCut();
    run(8);

    assertServes(bob);
  }

  @Test
  void thatReplicaAlsoTakesOverFromAnUnhealthyNode() {
    startCluster(1);
    host(bob).libraryMissingUntil = FOR_EVER;
    run(3);

    alice.scripts().crash(ReplicatedGroup.NAME, 2, /* forGood= */ true);
    run(40);

    assertServes(bob);
  }

  @Test
  void databaseThatWorksOnNeitherNodeDoesNotPreventAMove() {
    startCluster(1);
    host(alice).libraryMissingUntil = FOR_EVER;
    host(bob).libraryMissingUntil = FOR_EVER;
    run(3);

    moveTo(bob);
    run(5);

    assertServes(bob);
  }

  @Test
  void replicaThatCannotWriteItsSettingsTakesOverAsSoonAsItCan() {
    startCluster(1);
    host(bob).settingsUnwritableUntil = world.now() + 20 * SECOND;
    host(bob).unwritableIsReported = true;
    run(3);

    alice.powerCut();
    run(15);
    assertEquals(alice.name(), database.record().primary());
    run(6);

    assertServes(bob);
  }

  @Test
  void writeThatFailsUnforeseenLeavesTheRecordUnchanged() {
    startCluster(1);
    host(bob).settingsUnwritableUntil = FOR_EVER;

    moveTo(bob);
    run(10);

    assertServes(alice);
    assertEquals(0, database.ledger().takeovers());
  }

  @Test
  void failedPromotionReturnsTheRecordToTheFormerPrimary() {
    startCluster(1);
    host(bob).promotionFailsUntil = FOR_EVER;

    moveTo(bob);
    run(10);

    assertServes(alice);
    assertEquals(2, database.ledger().takeovers());
    assertEquals(Optional.of(bob.name()), database.record().replica());
  }

  @Test
  void newDaemonCanOnlyRepeatThePromotion() {
    startCluster(1);
    host(bob).promotionFailsUntil = world.now() + 30 * SECOND;
    moveTo(bob);
    assertTrue(
        world
            .scheduler()
            .await(() -> database.record().primary().equals(bob.name()), MILLISECOND, 10 * SECOND));

    bob.powerCut();
    bob.start();
    run(25);
    assertFalse(server(alice).isRunningAsPrimary());
    run(70);

    assertServes(bob);
  }

  @Test
  void groupReturnsIfItsApplicationDoesNotStartOnTheNewPrimary() {
    startCluster(1);
    bob.scripts()
        .injectFailure(APPLICATION, Verb.START, new SimulatedScripts.InjectedFailure(1000, false));

    moveTo(bob);
    run(15);

    assertServes(alice);
    assertEquals(0, database.ledger().rewinds());
  }

  @Test
  void promotionEndsAQueryThatHoldsItUp() {
    startCluster(1);
    server(bob).holdReplayUntil(FOR_EVER);
    run(15);

    alice.powerCut();
    run(10);

    assertServes(bob);
  }

  @Test
  void promotionNeedsNoSession() {
    startCluster(1);
    host(bob).sessionsRefusedUntil = FOR_EVER;
    run(3);

    alice.powerCut();
    run(8);

    assertServes(bob);
  }

  @Test
  void recoveryWithoutProgressEndsInATakeover() {
    startCluster(1);
    host(alice).recoveryHangsUntil = FOR_EVER;

    server(alice).crash();
    run(80);

    assertServes(bob);
  }

  @Test
  void recoveryThatNobodyHasRequestedFailsTooWithoutProgress() {
    startCluster(1);
    host(alice).recoveryHangsUntil = FOR_EVER;

    server(alice).crash();
    server(alice).startByHand();
    run(65);

    assertServes(bob);
  }

  @Test
  void replicaTakesOverFromProcessesThatCannotBeKilled() {
    startCluster(1, PATIENT_MONITOR);

    server(alice).hangDiskUntil(world.now() + 60 * SECOND);
    run(35);
    assertServes(bob);
    run(25);

    awaitProtection();
    assertEquals(1, database.ledger().rewinds());
  }

  @Test
  void primaryThatDoesNotRespondIsReplacedInsteadOfRestarted() {
    startCluster(1, PATIENT_MONITOR);

    server(alice).hangUntil(FOR_EVER);
    run(37);

    assertServes(bob);
  }

  @Test
  void diskThatStallsForLessThanTheStallTimeEndsNoSession() {
    startCluster(1, PATIENT_MONITOR);
    long incarnation = server(alice).incarnation();

    server(alice).hangDiskUntil(world.now() + 29 * SECOND);
    run(40);

    assertServes(alice);
    assertEquals(incarnation, server(alice).incarnation());
  }

  @Test
  void hangingPrimaryWithoutAReadyReplicaIsRestarted() {
    startCluster(1, PATIENT_MONITOR);
    host(bob).settingsUnwritableUntil = FOR_EVER;
    host(bob).unwritableIsReported = true;

    server(alice).hangUntil(FOR_EVER);
    run(45);

    assertServes(alice);
  }

  @Test
  void moveToAReplicaWhoseDiskHangsReturns() {
    startCluster(1);
    server(bob).hangDiskUntil(FOR_EVER);

    moveTo(bob);
    run(20);

    assertServes(alice);
    assertEquals(0, database.ledger().takeovers());
  }

  @Test
  void moveReturnsIfTheDiskOfItsTargetHangsAfterTheClaim() {
    startCluster(1);
    moveTo(bob);
    assertTrue(
        world
            .scheduler()
            .await(() -> database.record().primary().equals(bob.name()), MILLISECOND, 10 * SECOND));

    server(bob).hangDiskUntil(FOR_EVER);
    run(20);

    assertServes(alice);
  }

  @Test
  void startThatAHangingDiskHasFailedLeavesNoWarningOnceTheDiskWorks() {
    startCluster(1);
    server(bob).hangDiskUntil(world.now() + 20 * SECOND);

    moveTo(bob);
    run(25);
    awaitProtection();

    assertServes(alice);
    assertEquals(List.of(), Verdicts.subjectsOf(carol, "standby_failed"));
  }

  @Test
  void startThatHasFailedForACauseThatNoCheckSeesLeavesAWarning() {
    startCluster(1);
    host(bob).promotionFailsUntil = world.now() + 20 * SECOND;

    moveTo(bob);
    run(25);
    awaitProtection();

    assertEquals(
        List.of(ReplicatedGroup.NAME.text()), Verdicts.subjectsOf(carol, "standby_failed"));
  }

  @Test
  void moveToAReplicaWhoseProcessesHangReturns() {
    startCluster(1);
    server(bob).hangUntil(FOR_EVER);

    moveTo(bob);
    run(25);

    assertServes(alice);
  }

  @Test
  void longRecoveryThatMakesProgressMayFinish() {
    startCluster(1);
    host(alice).recoveryNanos = 200 * SECOND;

    server(alice).crash();
    run(215);

    assertServes(alice);
    assertEquals(0, database.ledger().takeovers());
  }

  @Test
  void replicaWhoseProgramIsReplacedRestartsOnceItsPackageIsComplete() {
    startCluster(1);
    long incarnation = server(bob).incarnation();
    host(bob).programReplaced = true;
    host(bob).packageChangingUntil = world.now() + 10 * SECOND;
    run(9);
    assertEquals(incarnation, server(bob).incarnation());

    awaitProtection();

    assertEquals(incarnation + 1, server(bob).incarnation());
  }

  @Test
  void upgradeOfThePrimaryEndsInAFailoverWithoutAWarning() {
    startCluster(1);

    server(alice).upgradeUntil(world.now() + 20 * SECOND);
    run(8);
    assertServes(bob);
    run(12);

    awaitProtection();
    world.verifier().verdicts().requireNoAlarm();
  }

  @Test
  void synchronousReplicaInStandbyGivesWayToTheThirdNode() {
    startCluster(0);
    assertEquals(Optional.of(bob.name()), database.record().replica());

    alice.submitCommand(
        new Event.OperatorCommand.Administer(
            AdminSetting.Kind.STANDBY, "bob", true, Optional.empty(), "root", 0));
    run(5);
    alice.powerCut();
    run(10);

    assertServes(carol);
  }

  @Test
  void synchronousReplicaWithAnUnmetConditionGivesWayToTheThirdNode() {
    startCluster(0);

    host(bob).libraryMissingUntil = FOR_EVER;
    run(5);

    assertEquals(Optional.of(carol.name()), database.record().replica());
  }

  @Test
  void replicaWhoseReplayIsHeldUpIsNotRequiredAgain() {
    startCluster(1);
    server(bob).holdReplayUntil(FOR_EVER);
    run(12);

    server(bob).blockPortUntil(world.now() + 8 * SECOND);
    run(30);

    assertTrue(server(bob).inspect().streaming());
    assertEquals(Requirement.NOBODY, server(alice).loadedSetting().requirement());
  }

  private void moveTo(Machine target) {
    world.recordManualMove();
    alice.submitCommand(
        new Event.OperatorCommand.Move(ReplicatedGroup.NAME, target.name(), Duration.ZERO, ""));
  }

  private void awaitProtection() {
    List<NodeName> members = world.clusterSetup().names();
    new DatabaseLiveness(
            database,
            members,
            members.subList(0, 3 - world.clusterSetup().witnesses()),
            30 * SECOND)
        .awaitProtection();
  }

  private void assertServes(Machine primary) {
    long commits = database.commits();
    run(2);
    assertTrue(
        primary.scripts().runsAll(ReplicatedGroup.NAME),
        "the group does not run on " + primary.name());
    assertTrue(database.commits() > commits, "no commit succeeds");
  }

  private SimulatedServer server(Machine machine) {
    return database.server(machine.name());
  }

  private HostConditions host(Machine machine) {
    return server(machine).host();
  }

  private void run(int seconds) {
    database.runFor(seconds * SECOND);
  }
}
