package heartbeat4j.protocol.resources;

import static heartbeat4j.protocol.model.Fixture.ALICE;
import static heartbeat4j.protocol.model.Fixture.START;
import static heartbeat4j.protocol.model.Fixture.seconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.StatusText;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.GroupCondition;
import heartbeat4j.protocol.model.status.Status.GroupState;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Outbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** A group of an address, a web server and its log, whose web server is monitored. */
class ResourceMonitorsTest {
  private static final GroupName GROUP = new GroupName("ip");
  private static final Group RESOURCES = Fixture.group(ALICE, "ip", "web", "log");

  private final Outbox outbox = new Outbox();
  private final ResourceRecords records = new ResourceRecords(Fixture.LIMITS, outbox);
  private final List<String> calls = new ArrayList<>();
  private final TreeSet<String> running = new TreeSet<>();
  private final TreeSet<String> dying = new TreeSet<>();
  private boolean statusHangs;
  private boolean statusUnknown;
  private String unknownOutput = "";
  private int applicationExitCode;
  private long jobs;
  private Moment now = START;
  private final GroupRunner runner =
      new GroupRunner(
          RESOURCES, false, records, outbox, () -> new JobId(++jobs), outbox::add, _ -> false);

  private void monitor(int fall, int rise, int restarts) {
    Monitor web =
        new Monitor(
            GROUP,
            Optional.of(Resource.parse("web")),
            seconds(5),
            seconds(3),
            fall,
            rise,
            restarts);
    runner.applyReloadedLine(RESOURCES, List.of(web));
  }

  private void advance(TargetState target, Duration time) {
    Moment end = now.plus(time);
    do {
      driveTo(target);
      Moment next = Moment.earlier(runner.wakeAt(), end);
      assertTrue(next.equals(end) || !now.hasReached(next), "it does not come to rest");
      now = next;
    } while (!now.equals(end));
    driveTo(target);
  }

  private void driveTo(TargetState target) {
    runner.setTarget(target);
    runner.evaluate(now);
    for (List<Action> actions = outbox.drainActions();
        !actions.isEmpty();
        actions = outbox.drainActions()) {
      for (Action.RunScript run : Fixture.scriptRuns(actions)) {
        assertTrue(runner.onJobFinished(now, run.job(), Optional.of(result(run))));
      }
      runner.evaluate(now);
    }
  }

  private ScriptResult result(Action.RunScript run) {
    String name = run.resource().text();
    if (run.purpose() == Action.RunScript.Purpose.APPLICATION_CHECK) {
      calls.add("check " + name);
      return new ScriptResult(applicationExitCode, false, "stopped", "HTTP 503");
    }
    boolean monitored = run.limit().equals(seconds(3));
    if (monitored || run.verb() != Verb.STATUS) {
      calls.add(run.verb().word() + " " + name);
    }
    switch (run.verb()) {
      case START -> running.add(name);
      case STOP -> running.remove(name);
      case STATUS -> {}
    }
    running.removeAll(dying);
    if (monitored && statusUnknown) {
      return new ScriptResult(4, false, unknownOutput, "HTTP 500");
    }
    boolean runs = running.contains(name);
    if (run.verb() == Verb.STATUS) {
      String text = runs ? "running" : name + " is stopped";
      return new ScriptResult(runs ? 0 : 3, monitored && statusHangs, text, "");
    }
    return new ScriptResult(0, false, "", "");
  }

  private void start() {
    advance(TargetState.WANTED, Duration.ZERO);
    calls.clear();
  }

  /** The first regular check is due three seconds later. */
  private void startAndConfirm() {
    start();
    advance(TargetState.WANTED, seconds(2));
    calls.clear();
  }

  private GroupCondition condition() {
    return runner.inspect().condition(now, RESOURCES.resources());
  }

  private void monitorApplication(Optional<String> resource, Monitor.Method method) {
    Monitor rule =
        new Monitor(
            GROUP,
            resource.map(Resource::parse),
            seconds(5),
            seconds(3),
            1,
            1,
            1,
            Duration.ZERO,
            method);
    runner.applyReloadedLine(RESOURCES, List.of(rule));
  }

  /** In LSB, the exit code 3 and this output would mean "stopped". */
  @Test
  void serviceThatFailsItsApplicationCheckIsStoppedBeforeItIsStarted() {
    monitorApplication(Optional.of("web"), Monitor.Method.COMMAND);
    startAndConfirm();
    applicationExitCode = 3;

    advance(TargetState.WANTED, seconds(3));

    assertEquals(
        List.of("status web", "check web", "stop log", "stop web", "start web", "start log"),
        calls);
  }

  @Test
  void applicationCheckThatCannotRunIsReportedAndRestartsNothing() {
    monitorApplication(Optional.of("web"), Monitor.Method.COMMAND);
    startAndConfirm();
    applicationExitCode = ScriptResult.NOT_FOUND;

    advance(TargetState.WANTED, seconds(8));

    assertEquals(List.of("status web", "check web", "status web", "check web"), calls);
    assertTrue(runner.inspect().hasUnknownStatus());
    assertEquals(
        "status: unknown, command check: HTTP 503",
        runner.inspect().view().resources().get(1).lastRun());
    assertTrue(runner.inspect().view().resources().get(1).stateUnknown());
  }

  @Test
  void applicationCheckDecidesOnAnUnknownStatusUnlessSomeoneElseRestartsTheService() {
    monitorApplication(Optional.of("web"), Monitor.Method.URL);
    startAndConfirm();
    applicationExitCode = 1;
    statusUnknown = true;
    unknownOutput = "unknown: web.service is " + StatusText.RESTARTED_BY_OTHERS;

    advance(TargetState.WANTED, seconds(8));
    assertEquals(List.of("status web", "status web"), calls);
    assertTrue(runner.inspect().hasUnknownStatus());

    unknownOutput = "unknown: systemd does not answer";
    advance(TargetState.WANTED, seconds(5));
    assertTrue(calls.contains("stop web"), calls::toString);
  }

  @Test
  void applicationCheckOfAGroupRunsOnceInEachInterval() {
    monitorApplication(Optional.empty(), Monitor.Method.URL);
    startAndConfirm();

    advance(TargetState.WANTED, seconds(3));

    assertEquals(List.of("status ip", "check ip", "status web", "status log"), calls);
  }

  @Test
  void reloadAddsChangesAndRemovesAnApplicationCheckWithoutARestart() {
    monitor(1, 1, 1);
    startAndConfirm();

    for (Monitor.Method method :
        List.of(Monitor.Method.URL, Monitor.Method.COMMAND, Monitor.Method.STATUS)) {
      monitorApplication(Optional.of("web"), method);
      advance(TargetState.WANTED, seconds(3));
    }

    assertEquals(
        List.of("status web", "check web", "status web", "check web", "status web"), calls);
  }

  @Test
  void startIsConfirmedBeforeTheFirstRegularCheck() {
    monitor(1, 1, 1);
    start();
    assertEquals(GroupCondition.UNCONFIRMED, condition());

    advance(TargetState.WANTED, seconds(4));

    assertEquals(List.of("status web"), calls);
    assertEquals(GroupCondition.RUNNING, condition());
  }

  @Test
  void failedConfirmationCausesNoRestart() {
    monitor(1, 1, 1);
    start();
    running.remove("web");
    advance(TargetState.WANTED, seconds(4));
    assertEquals(GroupCondition.UNCONFIRMED, condition());

    running.add("web");
    advance(TargetState.WANTED, seconds(1));

    assertEquals(List.of("status web", "status web", "status web"), calls);
    assertEquals(GroupCondition.RUNNING, condition());
  }

  @Test
  void statusRunsEachIntervalWhileTheGroupIsWanted() {
    monitor(2, 1, 1);
    startAndConfirm();
    advance(TargetState.WANTED, seconds(11));
    assertEquals(List.of("status web", "status web"), calls);

    advance(TargetState.UNDECIDED, seconds(20));
    assertEquals(2, calls.size());
  }

  @Test
  void anUnknownStatusIsReportedAndStopsNothing() {
    monitor(1, 1, 0);
    startAndConfirm();
    statusUnknown = true;
    advance(TargetState.WANTED, seconds(15));

    assertEquals(List.of("status web", "status web", "status web"), calls);
    assertEquals(Optional.empty(), runner.monitors().unhealthyReason());
    assertEquals(
        "status: unknown, Return code 4 (HTTP 500)",
        runner.inspect().view().resources().get(1).lastRun());
    assertEquals(
        List.of(false, true, false),
        runner.inspect().view().resources().stream().map(it -> it.stateUnknown()).toList());
  }

  @Test
  void aDeadServiceIsStartedAgainInPlaceAndTheAddressIsNotTouched() {
    monitor(2, 1, 1);
    startAndConfirm();
    running.remove("web");
    advance(TargetState.WANTED, seconds(8));
    assertEquals(
        List.of("status web", "status web", "stop log", "stop web", "start web", "start log"),
        calls);
    assertTrue(runner.isFullyStarted());
    assertEquals(Optional.empty(), runner.monitors().unhealthyReason());
  }

  @Test
  void isolatedFailureCausesNoRestart() {
    monitor(2, 1, 1);
    startAndConfirm();
    for (int i = 0; i < 3; i++) {
      running.remove("web");
      advance(TargetState.WANTED, seconds(5));
      running.add("web");
      advance(TargetState.WANTED, seconds(5));
    }
    assertEquals(6, calls.size());
  }

  @Test
  void nodeIsUnhealthyWhenItsRestartsAreExhausted() {
    monitor(2, 1, 1);
    start();
    dying.add("web");
    advance(TargetState.WANTED, seconds(20));

    assertEquals(
        Optional.of("web is not running: web is stopped (exit code 3), 2 times in a row"),
        runner.monitors().unhealthyReason());
    assertEquals(1, calls.stream().filter("start web"::equals).count());
    assertEquals(GroupState.RUNNING, runner.state(), "it stays while no better node is there");
  }

  @Test
  void unhealthyNodeThatKeepsTheGroupRetriesEachMinute() {
    monitor(1, 1, 0);
    start();
    dying.add("web");
    advance(TargetState.WANTED, seconds(5));
    assertEquals(0, calls.stream().filter("start web"::equals).count());
    advance(TargetState.WANTED, seconds(130));
    assertEquals(2, calls.stream().filter("start web"::equals).count());
  }

  @Test
  void nodeIsHealthyAgainAfterRiseSuccessfulChecks() {
    unhealthyNodeThatKeepsTheGroupRetriesEachMinute();
    dying.clear();
    monitor(1, 1, 0);
    advance(TargetState.WANTED, seconds(65));
    assertEquals(Optional.empty(), runner.monitors().unhealthyReason());
  }

  @Test
  void statusTimeoutCountsAsAFailure() {
    monitor(2, 1, 0);
    start();
    statusHangs = true;
    advance(TargetState.WANTED, seconds(10));
    assertEquals(
        Optional.of("web does not respond: its status call timed out after 3 s, 2 times in a row"),
        runner.monitors().unhealthyReason());
  }

  @Test
  void failureExpiresFiveMinutesAfterTheGroupHasLeft() {
    nodeIsUnhealthyWhenItsRestartsAreExhausted();
    advance(TargetState.UNWANTED, seconds(299));
    assertTrue(runner.monitors().unhealthyReason().isPresent());
    assertEquals(now.plus(seconds(1)), runner.wakeAt());

    advance(TargetState.UNWANTED, seconds(1));
    assertFalse(runner.monitors().unhealthyReason().isPresent());
  }

  @Test
  void clearRemovesRecordedFailures() {
    nodeIsUnhealthyWhenItsRestartsAreExhausted();
    advance(TargetState.UNWANTED, seconds(1));
    runner.clearFailures();
    assertEquals(Optional.empty(), runner.monitors().unhealthyReason());
  }

  @Test
  void restartCountIsResetAfterFiveHealthyMinutes() {
    monitor(1, 1, 1);
    start();
    for (int i = 0; i < 3; i++) {
      running.remove("web");
      advance(TargetState.WANTED, seconds(5));
      assertEquals(Optional.empty(), runner.monitors().unhealthyReason());
      advance(TargetState.WANTED, seconds(305));
    }
  }

  @Test
  void stopWaitsForTheStatusCallInProgress() {
    monitor(2, 1, 1);
    start();
    now = now.plus(seconds(5));
    runner.evaluate(now);
    Action.RunScript status = Fixture.scriptRuns(outbox.drainActions()).getFirst();
    assertEquals(seconds(3), status.limit());

    runner.setTarget(TargetState.UNWANTED);
    runner.evaluate(now);
    assertEquals(List.of(), Fixture.scriptRuns(outbox.drainActions()));
    runner.onJobFinished(now, status.job(), Optional.of(result(status)));
    advance(TargetState.UNWANTED, Duration.ZERO);
    assertEquals(GroupState.STOPPED, runner.state());
  }

  @Test
  void groupMonitorChecksAllResourcesFromLeftToRight() {
    Monitor all = new Monitor(GROUP, Optional.empty(), seconds(5), seconds(3), 2, 1, 1);
    runner.applyReloadedLine(RESOURCES, List.of(all));
    startAndConfirm();
    advance(TargetState.WANTED, seconds(5));
    assertEquals(List.of("status ip", "status web", "status log"), calls);
  }

  @Test
  void removingAMonitorByReloadClearsItsFailure() {
    nodeIsUnhealthyWhenItsRestartsAreExhausted();
    runner.applyReloadedLine(RESOURCES, List.of());
    calls.clear();
    advance(TargetState.WANTED, seconds(100));
    assertEquals(List.of(), calls);
    assertEquals(Optional.empty(), runner.monitors().unhealthyReason());
  }

  @Test
  void serviceAddedByAReloadIsMonitored() {
    runner.applyReloadedLine(Fixture.group(ALICE, "ip"), List.of());
    start();
    monitor(2, 1, 1);
    start();
    running.remove("web");

    advance(TargetState.WANTED, seconds(10));

    assertTrue(calls.contains("start web"), calls.toString());
  }

  /**
   * Monitors the web server every 5 s. Two failures cause a restart, and one restart is allowed.
   */
  private void monitorWithGrace(int graceSeconds) {
    Monitor web =
        new Monitor(
            GROUP,
            Optional.of(Resource.parse("web")),
            seconds(5),
            seconds(3),
            2,
            1,
            1,
            seconds(graceSeconds),
            Monitor.Method.STATUS);
    runner.applyReloadedLine(RESOURCES, List.of(web));
  }

  private long restarts() {
    return calls.stream().filter("start web"::equals).count();
  }

  @Test
  void failuresCountOnlyAfterTheGracePeriod() {
    monitorWithGrace(60);
    start();
    statusHangs = true;

    advance(TargetState.WANTED, seconds(59));
    var view = runner.monitors().views(now).getFirst();
    assertEquals(Optional.empty(), view.passing());
    assertTrue(view.lastResult().startsWith("in its start grace period: "), view.lastResult());
    advance(TargetState.WANTED, seconds(5));
    assertEquals(0, restarts());

    advance(TargetState.WANTED, seconds(1));
    assertEquals(1, restarts());
  }

  @Test
  void theFirstSuccessfulCheckEndsTheGracePeriod() {
    monitorWithGrace(600);
    start();
    advance(TargetState.WANTED, seconds(5));

    running.remove("web");
    advance(TargetState.WANTED, seconds(10));

    assertEquals(1, restarts());
  }

  @Test
  void anUnknownStatusDoesNotEndTheGracePeriod() {
    monitorWithGrace(600);
    start();
    statusUnknown = true;
    advance(TargetState.WANTED, seconds(5));

    statusUnknown = false;
    statusHangs = true;
    advance(TargetState.WANTED, seconds(60));

    assertEquals(0, restarts());
  }

  @Test
  void aResourceThatWasFoundRunningHasNoGracePeriod() {
    monitorWithGrace(600);
    running.add("web");
    start();

    running.remove("web");
    advance(TargetState.WANTED, seconds(10));

    assertEquals(1, restarts());
  }

  @Test
  void aReloadChangesARunningGracePeriodWithoutRestartingIt() {
    monitorWithGrace(30);
    start();
    statusHangs = true;
    advance(TargetState.WANTED, seconds(20));

    monitorWithGrace(60);

    advance(TargetState.WANTED, seconds(44));
    assertEquals(0, restarts());
    advance(TargetState.WANTED, seconds(1));
    assertEquals(1, restarts());
  }

  @Test
  void restartCountDoesNotExpireDuringTheNewGracePeriod() {
    monitorWithGrace(600);
    start();
    advance(TargetState.WANTED, seconds(5));
    statusHangs = true;
    advance(TargetState.WANTED, MonitoredService.FAILURE_EXPIRY.plusSeconds(60));
    assertEquals(Optional.empty(), runner.monitors().unhealthyReason());
    statusHangs = false;
    advance(TargetState.WANTED, seconds(5));

    running.remove("web");
    advance(TargetState.WANTED, seconds(10));

    assertEquals(1, restarts());
    assertTrue(runner.monitors().unhealthyReason().isPresent());
  }
}
