package heartbeat4j.protocol.resources;

import static heartbeat4j.protocol.model.Fixture.ALICE;
import static heartbeat4j.protocol.model.Fixture.START;
import static heartbeat4j.protocol.model.Fixture.seconds;
import static heartbeat4j.protocol.model.Invariants.check;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.policy.ResourceTimeout;
import heartbeat4j.protocol.model.policy.ScriptLimits;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.GroupCondition;
import heartbeat4j.protocol.model.status.Status.GroupState;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Outbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class GroupRunnerTest {
  private final Outbox outbox = new Outbox();
  private final ResourceRecords records = new ResourceRecords(Fixture.LIMITS, outbox);
  private final List<String> calls = new ArrayList<>();
  private final List<Action> allActions = new ArrayList<>();
  private final TreeSet<String> running = new TreeSet<>();
  private final TreeSet<String> failing = new TreeSet<>();
  private final Map<String, Integer> exitCodes = new TreeMap<>();
  private long jobs;
  private Moment now = START;
  private GroupRunner runner = runner(false);

  private GroupRunner runner(boolean leftRunning) {
    return new GroupRunner(
        Fixture.group(ALICE, "ip", "web"),
        leftRunning,
        records,
        outbox,
        () -> new JobId(++jobs),
        outbox::add,
        _ -> false);
  }

  /**
   * Sets the target state and completes scripts until the runner is idle. Time does not advance.
   */
  private void driveTo(TargetState target) {
    runner.setTarget(target);
    runner.evaluate(now);
    List<Action> actions = outbox.drainActions();
    while (!actions.isEmpty()) {
      allActions.addAll(actions);
      for (Action.RunScript run : Fixture.scriptRuns(actions)) {
        assertTrue(runner.onJobFinished(now, run.job(), Optional.of(result(run))));
      }
      runner.evaluate(now);
      actions = outbox.drainActions();
    }
  }

  private void reload(Group line, ScriptLimits limits) {
    records.setLines(List.of(line), limits);
    runner.applyReloadedLine(line, List.of());
  }

  private ScriptResult result(Action.RunScript run) {
    String name = run.resource().text();
    String call = run.verb().word() + " " + name;
    if (exitCodes.containsKey(call)) {
      return new ScriptResult(exitCodes.get(call), false, "", "");
    }
    if (run.verb() == Verb.STATUS) {
      return new ScriptResult(0, false, running.contains(name) ? "running" : "stopped", "");
    }
    calls.add(call);
    if (failing.contains(call)) {
      return new ScriptResult(1, false, "", "no such device");
    }
    if (run.verb() == Verb.START) {
      running.add(name);
    } else {
      running.remove(name);
    }
    return new ScriptResult(0, false, "", "");
  }

  @Test
  void startsLeftToRightAndStopsRightToLeft() {
    driveTo(TargetState.WANTED);
    assertEquals(GroupState.RUNNING, runner.state());
    driveTo(TargetState.UNWANTED);

    assertEquals(GroupState.STOPPED, runner.state());
    assertEquals(List.of("start ip", "start web", "stop web", "stop ip"), calls);
  }

  @Test
  void runningSharedResourceDoesNotMakeTheGroupCountAsActive() {
    Group other = Fixture.group(ALICE, "mail", "ip");
    records.setLines(List.of(runner.group(), other), Fixture.LIMITS);
    running.add("ip");
    exitCodes.putAll(Map.of("stop web", 127, "status web", 127));

    releaseWithAllRetries();

    assertEquals(GroupState.STOPPED, runner.state());
  }

  @Test
  void storageWhoseProbeStopAndStatusFailIsNotReleased() {
    reload(Fixture.group(ALICE, "drbddisk::r0"), Fixture.LIMITS);
    exitCodes.putAll(Map.of("stop drbddisk::r0", 255, "status drbddisk::r0", 255));

    releaseWithAllRetries();

    assertEquals(GroupState.BLOCKED, runner.state());
  }

  private void releaseWithAllRetries() {
    for (int i = 0; i <= Fixture.LIMITS.stopRetries(); i++) {
      driveTo(TargetState.UNWANTED);
      now = now.plus(Fixture.LIMITS.stopRetryDelay());
    }
  }

  @Test
  void runningResourceIsNotStartedAgain() {
    running.add("ip");
    driveTo(TargetState.WANTED);
    assertEquals(List.of("start web"), calls);
  }

  @Test
  void retryFailedStartSkipsTheRetryDelay() {
    failing.add("start ip");
    driveTo(TargetState.WANTED);
    assertEquals(GroupState.FAILED, runner.state());
    failing.clear();
    driveTo(TargetState.WANTED);
    assertEquals(GroupState.FAILED, runner.state(), "it waits");

    runner.retryFailedStart("its network card is there");
    driveTo(TargetState.WANTED);

    assertEquals(GroupState.RUNNING, runner.state());
  }

  @Test
  void lostAddressIsRestoredWithoutRestartingOtherResources() {
    driveTo(TargetState.WANTED);
    running.remove("ip");
    calls.clear();
    runner.onAddressLost("192.0.2.10", "somebody removed it", false);
    assertFalse(runner.hasNoPendingWork());
    driveTo(TargetState.WANTED);
    assertEquals(List.of("start ip"), calls);
    assertTrue(runner.hasNoPendingWork());
  }

  @Test
  void lostAddressIsNotRestoredWhileOwnershipIsUndecided() {
    driveTo(TargetState.WANTED);
    running.remove("ip");
    calls.clear();
    runner.onAddressLost("192.0.2.10", "nobody refreshed it", true);
    driveTo(TargetState.UNDECIDED);
    assertEquals(List.of(), calls);
    driveTo(TargetState.WANTED);
    assertEquals(List.of("start ip"), calls);
  }

  @Test
  void addressLostDuringTheStartIsProbedAgain() {
    runner.evaluate(now);
    finish(0, "");
    runner.setTarget(TargetState.WANTED);
    runner.evaluate(now);
    finish(0, "");
    finish(0, "");
    runner.onAddressLost("192.0.2.10", "somebody removed it", false);
    finish(0, "");
    Action.RunScript next = Fixture.scriptRuns(outbox.drainActions()).getLast();
    assertEquals("ip", next.resource().text());
    assertEquals(Verb.STATUS, next.verb());
  }

  @Test
  void startedGroupMayStillRunAfterAddressLossWithUndecidedOwnership() {
    runner.evaluate(now);
    finish(0, "");
    runner.setTarget(TargetState.WANTED);
    runner.evaluate(now);
    finish(0, "");
    finish(0, "");
    finish(0, "");
    runner.onAddressLost("192.0.2.10", "nobody refreshed it", true);
    finish(0, "");
    runner.setTarget(TargetState.UNDECIDED);
    finish(0, "");
    assertTrue(runner.mayBeRunning());
    assertEquals(List.of(), outbox.drainActions());
  }

  @Test
  void anAbortedStartIsStoppedOnceItHasEndedAndIsNoFailure() {
    driveTo(TargetState.UNWANTED);
    runner.setTarget(TargetState.WANTED);
    runner.evaluate(now);
    finish(0, "running");
    finish(3, "stopped");
    JobId start = Fixture.scriptRuns(outbox.drainActions()).getLast().job();

    runner.setTarget(TargetState.UNWANTED);
    runner.abortRunningScript("quorum is lost");
    runner.abortRunningScript("quorum is lost");
    driveTo(TargetState.UNWANTED);
    assertEquals(1, allActions.stream().filter(new Action.AbortScript(start)::equals).count());
    assertEquals(List.of(), calls);

    runner.onJobFinished(now, start, Optional.of(new ScriptResult(137, false, "", "")));
    driveTo(TargetState.UNDECIDED);
    assertEquals(List.of("stop web", "stop ip"), calls);
    assertEquals(GroupState.STOPPED, runner.state());
  }

  @Test
  void aStopIsNeverAborted() {
    driveTo(TargetState.WANTED);
    runner.setTarget(TargetState.UNWANTED);
    runner.evaluate(now);
    outbox.drainActions();

    runner.abortRunningScript("quorum is lost");

    assertEquals(List.of(), outbox.drainActions());
  }

  private void finish(int exitCode, String output) {
    Action.RunScript run = Fixture.scriptRuns(outbox.drainActions()).getLast();
    assertTrue(
        runner.onJobFinished(
            now, run.job(), Optional.of(new ScriptResult(exitCode, false, output, ""))));
  }

  @Test
  void nothingIsStartedOrStoppedWhileUndecided() {
    running.add("ip");
    driveTo(TargetState.UNDECIDED);
    assertEquals(List.of(), calls);
    assertEquals(GroupState.RUNNING, runner.state());
    assertTrue(runner.mayBeRunning());
  }

  @Test
  void markerOfThePreviousDaemonOverridesAStoppedStatus() {
    runner = runner(true);
    driveTo(TargetState.UNDECIDED);
    assertTrue(runner.mayBeRunning());

    driveTo(TargetState.UNWANTED);
    assertEquals(List.of("stop web", "stop ip"), calls);
    assertTrue(allActions.contains(new Action.GroupReleased(new GroupName("ip"))));
  }

  @Test
  void groupMayBeRunningAfterAStatusTimeout() {
    runner.evaluate(now);
    Action.RunScript probe = Fixture.scriptRuns(outbox.drainActions()).getFirst();
    runner.onJobFinished(now, probe.job(), Optional.of(new ScriptResult(0, true, "", "")));
    assertTrue(runner.mayBeRunning());
  }

  @Test
  void nothingStartsIfTheTargetBecomesUndecidedDuringTheStatusCall() {
    driveTo(TargetState.UNWANTED);
    runner.setTarget(TargetState.WANTED);
    runner.evaluate(now);
    Action.RunScript check = Fixture.scriptRuns(outbox.drainActions()).getFirst();
    runner.setTarget(TargetState.UNDECIDED);
    runner.onJobFinished(now, check.job(), Optional.of(new ScriptResult(0, false, "", "")));

    assertEquals(GroupState.STOPPED, runner.state());
    assertFalse(runner.hasNoPendingWork(), "it is still to be decided");
  }

  @Test
  void aFailedStartStopsTheWholeGroup() {
    failing.add("start web");
    driveTo(TargetState.WANTED);

    assertEquals(GroupState.FAILED, runner.state());
    assertEquals(List.of("start ip", "start web", "stop web", "stop ip"), calls);
    assertTrue(
        Fixture.logLines(allActions).contains("Giving up resources due to failure of web"),
        () -> Fixture.logLines(allActions).toString());
    assertFalse(runner.mayBeRunning());
  }

  @Test
  void aFailedStartIsTriedAgainAfterAMinute() {
    failing.add("start web");
    driveTo(TargetState.WANTED);
    failing.clear();
    assertEquals(now.plus(GroupRunner.RETRY), runner.wakeAt());

    now = runner.wakeAt();
    driveTo(TargetState.WANTED);
    assertEquals(GroupState.RUNNING, runner.state());
  }

  @Test
  void clearingFailuresRetriesAFailedStartImmediately() {
    failing.add("start web");
    driveTo(TargetState.WANTED);
    failing.clear();
    driveTo(TargetState.WANTED);
    assertEquals(GroupState.FAILED, runner.state());

    runner.clearFailures();
    driveTo(TargetState.WANTED);
    assertEquals(GroupState.RUNNING, runner.state());
  }

  @Test
  void aFailedStopIsRetriedEachSecondAndThenBlocksTheGroup() {
    driveTo(TargetState.WANTED);
    failing.add("stop web");
    for (int i = 0; i <= Fixture.LIMITS.stopRetries(); i++) {
      driveTo(TargetState.UNWANTED);
      now = now.plus(seconds(1));
    }
    assertEquals(GroupState.BLOCKED, runner.state());
    assertTrue(runner.mayBeRunning(), "it must not start elsewhere");
    assertEquals(
        1 + Fixture.LIMITS.stopRetries(), calls.stream().filter("stop web"::equals).count());
  }

  @Test
  void failedStopOfAStoppedResourceDoesNotBlockTheGroup() {
    driveTo(TargetState.WANTED);
    failing.add("stop web");
    running.remove("web");
    for (int i = 0; i <= Fixture.LIMITS.stopRetries(); i++) {
      driveTo(TargetState.UNWANTED);
      now = now.plus(seconds(1));
    }
    assertEquals(GroupState.STOPPED, runner.state());
  }

  @Test
  void aBlockedGroupIsTriedAgainAfterAMinute() {
    aFailedStopIsRetriedEachSecondAndThenBlocksTheGroup();
    failing.clear();
    driveTo(TargetState.UNWANTED);
    assertEquals(GroupState.BLOCKED, runner.state());

    now = now.plus(GroupRunner.RETRY);
    driveTo(TargetState.UNWANTED);
    assertEquals(GroupState.STOPPED, runner.state());
  }

  private void driveThroughStopRetries(TargetState target) {
    for (int i = 0; i <= Fixture.LIMITS.stopRetries(); i++) {
      driveTo(target);
      now = now.plus(seconds(1));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "0,BLOCKED",
    "1,STOPPED",
    "2,STOPPED",
    "3,STOPPED",
    "4,BLOCKED",
    "127,BLOCKED",
    "255,BLOCKED"
  })
  void failedStopReleasesTheGroupOnlyIfTheStatusIsStopped(int status, GroupState expected) {
    driveTo(TargetState.WANTED);
    exitCodes.putAll(Map.of("stop web", 127, "status web", status));
    driveThroughStopRetries(TargetState.UNWANTED);
    assertEquals(expected, runner.state());
  }

  @ParameterizedTest
  @CsvSource({"1,1,true", "127,1,true", "5,5,false", "127,127,false"})
  void failedStartAndStopKeepTheGroupHeldUnlessTheScriptIsUnusable(
      int start, int stop, boolean held) {
    exitCodes.putAll(Map.of("start web", start, "stop web", stop, "status web", 4));
    driveThroughStopRetries(TargetState.WANTED);
    assertEquals(held, runner.mayBeRunning());
  }

  @Test
  void failedStopOfANeverStartedResourceDoesNotBlockTheGroup() {
    exitCodes.putAll(Map.of("start ip", 1, "stop web", 1, "status web", 4));
    driveThroughStopRetries(TargetState.WANTED);
    assertEquals(GroupState.FAILED, runner.state());
  }

  @ParameterizedTest
  @CsvSource({"4,false", "127,false", "255,true"})
  void groupNotRecordedAsHeldMayBeRunningIfItsStatusCallFails(int status, boolean active) {
    exitCodes.put("status ip", status);
    driveTo(TargetState.UNDECIDED);
    assertEquals(active, runner.mayBeRunning());
  }

  @Test
  void adoptedResourceIsNotStartedUntilItsStatusIsKnown() {
    runner = runner(true);
    running.add("web");
    exitCodes.put("status ip", 4);
    driveTo(TargetState.WANTED);
    assertEquals(List.of(), calls);
    assertEquals(1, Collections.frequency(Fixture.logLines(allActions), "Status of ip is unknown"));
    assertEquals(now.plus(GroupRunner.RECHECK), runner.wakeAt());

    exitCodes.clear();
    now = runner.wakeAt();
    driveTo(TargetState.WANTED);
    assertEquals(List.of("start ip"), calls);
    assertEquals(Moment.NEVER, runner.wakeAt());
  }

  @Test
  void adoptedGroupIsUnconfirmedUntilEveryStatusIsKnown() {
    runner = runner(true);
    running.addAll(List.of("ip", "web"));
    exitCodes.put("status ip", 4);
    driveTo(TargetState.WANTED);
    var resources = runner.group().resources();
    assertEquals(GroupCondition.UNCONFIRMED, runner.inspect().condition(now, resources));

    exitCodes.clear();
    now = runner.wakeAt();
    driveTo(TargetState.WANTED);

    assertEquals(GroupCondition.RUNNING, runner.inspect().condition(now, resources));
  }

  @Test
  void resourceWithUnknownStatusIsStartedBeforeAStoppedDependent() {
    runner = runner(true);
    exitCodes.put("status ip", 4);
    driveTo(TargetState.WANTED);
    assertEquals(List.of("start ip", "start web"), calls);
  }

  @Test
  void nothingIsAddedOnTopOfAResourceWhoseUnknownStatusHasTurnedOutToBeStopped() {
    Duration interval = Fixture.seconds(5);
    runner = runner(true);
    Group line = runner.group();
    List<Monitor> monitors =
        List.of(new Monitor(line.name(), Optional.empty(), interval, interval, 3, 1, 1));
    runner.applyReloadedLine(line, monitors);
    running.add("ip");
    exitCodes.put("status web", 4);
    driveTo(TargetState.WANTED);
    exitCodes.clear();
    now = now.plus(interval);
    driveTo(TargetState.WANTED);
    assertEquals(List.of(), calls);

    runner.applyReloadedLine(Fixture.group(ALICE, "ip", "web", "mail"), monitors);
    driveTo(TargetState.WANTED);

    assertEquals(List.of("start web", "start mail"), calls);
  }

  @ParameterizedTest
  @CsvSource({"nothing", "start route"})
  void dependentResourceIsRestartedAfterAnAddressChange(String failingCall) {
    reload(Fixture.group(ALICE, "ip", "192.0.2.10/24", "route", "web"), Fixture.LIMITS);
    driveTo(TargetState.WANTED);
    calls.clear();
    running.remove("route");
    failing.add(failingCall);

    reload(Fixture.group(ALICE, "ip", "192.0.2.10/25", "route", "web"), Fixture.LIMITS);
    driveTo(TargetState.WANTED);

    assertEquals(List.of("stop 192.0.2.10/24", "start 192.0.2.10/25", "start route"), calls);
  }

  @Test
  void dependentResourceThatDidNotRestartIsRetried() {
    dependentResourceIsRestartedAfterAnAddressChange("start route");
    calls.clear();
    failing.clear();
    assertEquals(now.plus(GroupRunner.RETRY), runner.wakeAt());

    now = now.plus(GroupRunner.RETRY);
    driveTo(TargetState.WANTED);

    assertEquals(List.of("start route"), calls);
    assertEquals(Moment.NEVER, runner.wakeAt());
  }

  @Test
  void reacquiredGroupIsRecordedAsHeldAgain() {
    driveTo(TargetState.WANTED);
    driveTo(TargetState.UNWANTED);
    allActions.clear();
    driveTo(TargetState.WANTED);
    assertTrue(allActions.contains(new Action.GroupHeld(runner.group())));
  }

  @Test
  void groupFoundRunningIsRecordedAsHeld() {
    running.add("ip");
    driveTo(TargetState.UNDECIDED);
    assertTrue(allActions.contains(new Action.GroupHeld(runner.group())));
  }

  @Test
  void scriptResultOfAnotherGroupIsIgnored() {
    assertFalse(
        runner.onJobFinished(now, new JobId(77), Optional.of(new ScriptResult(0, false, "", ""))));
  }

  private static ScriptLimits webTimeouts(int start, int stop) {
    ScriptLimits defaults = Fixture.LIMITS;
    Resource web = Resource.parse("web");
    return new ScriptLimits(
        defaults.start(),
        defaults.stop(),
        defaults.status(),
        defaults.stopRetries(),
        defaults.stopRetryDelay(),
        List.of(
            new ResourceTimeout(web, Verb.START, Fixture.seconds(start)),
            new ResourceTimeout(web, Verb.STOP, Fixture.seconds(stop))));
  }

  private List<String> callsWithTimeouts() {
    return Fixture.scriptRuns(allActions).stream()
        .filter(run -> run.verb() != Verb.STATUS)
        .map(run -> run.verb().word() + " " + run.resource() + " " + run.limit().toSeconds())
        .toList();
  }

  @Test
  void eachCallHasTheTimeoutOfItsResourceAsOfTheLastReload() {
    reload(Fixture.group(ALICE, "ip", "web"), webTimeouts(600, 90));
    driveTo(TargetState.WANTED);
    reload(Fixture.group(ALICE, "ip", "web"), webTimeouts(600, 7));
    driveTo(TargetState.UNWANTED);
    reload(Fixture.group(ALICE, "ip", "web"), Fixture.LIMITS);
    driveTo(TargetState.WANTED);

    assertEquals(
        List.of(
            "start ip 20",
            "start web 600",
            "stop web 7",
            "stop ip 20",
            "start ip 20",
            "start web 20"),
        callsWithTimeouts());
  }

  @Test
  void aResourceThatAReloadRemovesIsStoppedWithItsFormerTimeout() {
    reload(Fixture.group(ALICE, "ip", "web"), webTimeouts(600, 90));
    driveTo(TargetState.WANTED);

    reload(Fixture.group(ALICE, "ip"), Fixture.LIMITS);
    driveTo(TargetState.WANTED);

    assertEquals("stop web 90", callsWithTimeouts().getLast());
  }
}
