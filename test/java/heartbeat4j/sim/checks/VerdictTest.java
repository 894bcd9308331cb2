package heartbeat4j.sim.checks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.Finding;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.model.status.StatusProblems;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.Event.OperatorCommand;
import heartbeat4j.protocol.model.step.StateChange;
import heartbeat4j.protocol.wire.auth.Method;
import heartbeat4j.sim.members.EditedCluster;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.scenarios.Scenario;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.Faults;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.SimulatedScripts;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.Verdicts;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Verdicts that scenarios cannot express, and the check of the verdicts itself. */
class VerdictTest {
  private static final Group WEB = World.group("alice", "192.0.2.10", "web");
  private static final Monitor MONITOR =
      new Monitor(
          WEB.name(), Optional.empty(), Duration.ofSeconds(5), Duration.ofSeconds(3), 2, 1, 1);

  private final World world =
      new World(
          new Random(1),
          Faults.NONE,
          EditedCluster.TIMING,
          ClusterSetup.heartbeat4jOnly(Failback.OFF).with(GroupMoves.TOGETHER),
          List.of(WEB),
          Sabotage.NONE,
          Method.CRC,
          World.NO_TRANSCRIPT);
  private final Machine alice = world.machines().getFirst();
  private final Machine bob = world.machines().getLast();

  private void start() {
    world.machines().forEach(Machine::start);
    run(20);
  }

  private void run(long seconds) {
    world.scheduler().runUntil(world.now() + seconds * Time.SECOND);
  }

  private void runUntil(BooleanSupplier reached) {
    long end = world.now() + 60 * Time.SECOND;
    while (!reached.getAsBoolean()) {
      assertTrue(world.now() < end, "the state was not reached within a minute");
      world.scheduler().runUntil(world.now() + 10 * Time.MILLISECOND);
    }
  }

  private static List<Code> codes(Machine machine) {
    return StatusProblems.of(Verdicts.document(machine).orElseThrow()).list().stream()
        .map(StatusProblem::code)
        .toList();
  }

  @Test
  void serviceThatIsBrokenEverywhereHasEachCauseNamedOnce() {
    for (Machine it : world.machines()) {
      it.scripts()
          .injectFailure("web", Verb.START, new SimulatedScripts.InjectedFailure(1000, false));
    }
    start();

    for (int i = 0; i < 60; i++) {
      run(5);
      for (Machine it : world.machines()) {
        List<StatusProblem> problems =
            StatusProblems.of(Verdicts.document(it).orElseThrow()).withoutRepetitions();
        var causes = problems.stream().flatMap(problem -> problem.failures().stream()).toList();
        assertEquals(2, causes.size(), problems::toString);
        assertTrue(problems.stream().noneMatch(problem -> problem.text().contains("in contact")));
      }
    }
  }

  @Test
  void warningAboutAFailedStandbyOutlastsAnOutageForMonitoringRules() {
    for (Machine it : world.machines()) {
      it.scripts()
          .injectFailure("web", Verb.START, new SimulatedScripts.InjectedFailure(1000, false));
    }
    start();

    run(60);

    for (Machine it : world.machines()) {
      assertTrue(codes(it).contains(Code.STANDBY_FAILED), codes(it)::toString);
    }
  }

  @Test
  void releaseOfAGroupNamesItsFailedService() {
    List<String> named = new ArrayList<>();
    alice.stepObserver =
        (_, _, changes, _) -> {
          for (StateChange change : changes) {
            if (change instanceof StateChange.OwnerChanged it) {
              named.addAll(it.failedChecks());
            }
          }
        };
    world.checks().monitor(List.of(MONITOR));
    start();

    alice.scripts().crash(WEB.name(), 1, /* forGood= */ true);
    run(60);

    assertEquals(List.of("web"), named);
  }

  /** No monitor looks for the copy, which the operator has started outside maintenance. */
  @Test
  void copyThatStaysUnnoticedAfterItsNodeHasReturnedIsAViolation() {
    String scenario =
        """
        nodes alice bob carol
        group alice web
        > start alice
        > start bob
        > start carol
        > run 600s
        > isolate carol
        > run 10s
        > by-hand web on carol
        > run 60s
        > heal
        > run 60s
        """;

    String message =
        assertThrows(Violation.class, () -> Scenario.play(scenario.lines().toList())).getMessage();

    assertTrue(message.startsWith("alice reports OK at 715"), message);
  }

  @Test
  void unnoticedCopyIsAViolationWhileAnotherGroupIsDisabled() {
    String scenario =
        """
        > start alice
        > start bob
        > run 600s
        > ha alice disabled mail on
        > by-hand web on bob
        > run 60s
        """;

    String message =
        assertThrows(Violation.class, () -> Scenario.play(scenario.lines().toList())).getMessage();

    assertTrue(message.contains("but web has not run exactly once"), message);
  }

  @Test
  void monitorOnOnlyOneNodeIsAWarningOnBoth() {
    start();
    world.checks().monitor(List.of(MONITOR));

    alice.reload(List.of(WEB));
    run(3);

    assertEquals(List.of(Code.CONFIGURATION_DIFFERS), codes(alice));
    assertEquals(List.of(Code.CONFIGURATION_DIFFERS), codes(bob));
    bob.reload(List.of(WEB));
    run(3);
    assertEquals(List.of(), codes(alice));
  }

  @Test
  void groupStaysIncompleteAfterATakeoverUntilItsMonitorPasses() {
    Duration interval = Duration.ofSeconds(20);
    world
        .checks()
        .monitor(
            List.of(
                new Monitor(WEB.name(), Optional.empty(), interval, MONITOR.timeout(), 3, 1, 0)));
    start();

    alice.scripts().removeWithoutScript(new ResourceSlot(WEB, 1));
    for (int second = 0; second < 100 && !bob.scripts().runsAll(WEB.name()); second++) {
      run(1);
    }

    assertTrue(bob.scripts().runsAll(WEB.name()));
    assertTrue(codes(bob).contains(Code.GROUP_INCOMPLETE), codes(bob)::toString);
    assertTrue(codes(alice).contains(Code.GROUP_INCOMPLETE), codes(alice)::toString);
    run(4);
    assertFalse(codes(alice).contains(Code.GROUP_INCOMPLETE), codes(alice)::toString);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void replayedHeartbeatsOfADeadOwnerDoNotEndAnOutage(boolean ownerHasCurrentRelease) {
    world.install(alice, ownerHasCurrentRelease);
    start();
    List<Runnable> recording = world.network().captureReplays(alice.index());
    alice.powerCut();
    bob.powerCut();
    bob.scripts()
        .injectFailure("web", Verb.START, new SimulatedScripts.InjectedFailure(100, false));
    bob.start();
    run(40);
    assertTrue(isOutageFound(bob));

    recording.forEach(Runnable::run);
    run(2);
    assertFalse(isOutageFound(bob), "bob has accepted the recording");
    assertTrue(codes(bob).contains(Code.GROUP_UNCONFIRMED), codes(bob)::toString);
    run(10);

    assertTrue(isOutageFound(bob));
  }

  private static boolean isOutageFound(Machine machine) {
    return !Verdicts.document(machine).orElseThrow().findings(Finding.Kind.NOT_RUNNING).isEmpty();
  }

  @Test
  void successfulStartClearsAFailedOneEvenIfItIsAbortedAfterwards() {
    alice
        .scripts()
        .injectFailure("web", Verb.START, new SimulatedScripts.InjectedFailure(1, false));
    start();
    run(120);
    assertEquals(List.of(Code.STANDBY_FAILED), codes(bob));
    alice.scripts().delay("web", Verb.START, 4 * Time.SECOND);
    alice.submitCommand(new OperatorCommand.Takeover("all"));
    run(2);

    alice.pause();
    run(20);
    assertTrue(alice.scripts().runs(new ResourceSlot(WEB, 1)));
    alice.resume();
    run(30);

    assertTrue(bob.scripts().runsAll(WEB.name()));
    assertEquals(List.of(), codes(bob));
  }

  @Test
  void removedResourceThatDoesNotStopIsReportedByBothNodes() {
    start();
    alice
        .scripts()
        .injectFailure("web", Verb.STOP, new SimulatedScripts.InjectedFailure(100, false));

    world.machines().forEach(it -> it.reload(List.of(World.group("alice", "192.0.2.10"))));
    run(40);

    assertEquals(List.of(Code.RELOAD_INCOMPLETE), codes(alice));
    assertEquals(List.of(Code.PEER_PROBLEM), codes(bob));
  }

  /** The daemon cannot notice the end of a service whose status has never reported it running. */
  @Test
  void okVerdictWhileAServiceIsDownIsAViolation() {
    ResourceSlot service = new ResourceSlot(WEB, 1);
    world.machines().forEach(Machine::start);
    runUntil(() -> alice.scripts().runs(service));

    alice.scripts().removeWithoutScript(service);

    assertThrows(Violation.class, () -> run(60));
    assertEquals(List.of(), codes(alice));
  }

  @Test
  void strayCopyThatIsStillReportedAfterTheNextCheckIsAViolation() {
    start();
    ResourceSlot copy = new ResourceSlot(WEB, 1);
    bob.scripts().startByHand(copy);
    runUntil(() -> !bob.scripts().runs(copy));
    bob.scripts().startByHand(copy);
    run(10);
    assertTrue(codes(bob).contains(Code.STRAY_RESOURCE));

    run(30);

    assertThrows(Violation.class, world.verifier().verdicts()::requireNoAlarm);
  }

  @Test
  void alarmInAHealthyClusterIsAViolation() {
    start();
    world.verifier().verdicts().requireNoAlarm();

    bob.input(it ->
        it.onHostExamined(
            bob.moment(), new Event.HostExamined(Optional.empty(), Set.of(WEB.name()), Set.of())));
    run(2);

    assertEquals(List.of(Code.NO_STANDBY), codes(alice));
    assertThrows(Violation.class, world.verifier().verdicts()::requireNoAlarm);
  }
}
