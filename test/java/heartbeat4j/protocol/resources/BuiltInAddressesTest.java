package heartbeat4j.protocol.resources;

import static heartbeat4j.protocol.model.Fixture.ALICE;
import static heartbeat4j.protocol.model.Fixture.START;
import static heartbeat4j.protocol.model.Fixture.seconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.resource.BuiltInAddresses;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.Status.GroupState;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Outbox;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests that adjacent addresses that the daemon manages itself start and stop in one batch. */
class BuiltInAddressesTest {
  private static final BuiltInAddresses BUILT_IN =
      new BuiltInAddresses(List.of("IPaddr"), List.of());

  private final Outbox outbox = new Outbox();
  private final ResourceRecords records = new ResourceRecords(Fixture.LIMITS, outbox);
  private final TreeSet<String> running = new TreeSet<>();
  private final TreeSet<String> failing = new TreeSet<>();

  /** The start and stop calls, with one entry for each batch of concurrent calls. */
  private final List<String> batches = new ArrayList<>();

  private final List<String> lines = new ArrayList<>();
  private long jobs;
  private Moment now = START;
  private final GroupRunner runner =
      new GroupRunner(
          Fixture.group(ALICE, "10.0.0.1", "10.0.0.2", "web", "10.0.0.3", "10.0.0.4"),
          false,
          records,
          outbox,
          () -> new JobId(++jobs),
          outbox::add,
          BUILT_IN::includes);

  private void driveTo(TargetState target) {
    runner.setTarget(target);
    runner.evaluate(now);
    List<Action> actions = outbox.drainActions();
    while (!actions.isEmpty()) {
      lines.addAll(Fixture.logLines(actions));
      List<Action.RunScript> runs = Fixture.scriptRuns(actions);
      if (!runs.isEmpty() && runs.getFirst().verb() != Verb.STATUS) {
        batches.add(
            runs.getFirst().verb().word()
                + " "
                + runs.stream().map(run -> run.resource().text()).toList());
      }
      // The jobs of a batch may finish in any order.
      runs.reversed()
          .forEach(run -> runner.onJobFinished(now, run.job(), Optional.of(result(run))));
      runner.evaluate(now);
      actions = outbox.drainActions();
    }
  }

  private ScriptResult result(Action.RunScript run) {
    String name = run.resource().text();
    if (run.verb() == Verb.STATUS) {
      return new ScriptResult(0, false, running.contains(name) ? "running" : "stopped", "");
    }
    if (failing.contains(run.verb().word() + " " + name)) {
      return new ScriptResult(1, false, "", "refused");
    }
    if (run.verb() == Verb.START) {
      running.add(name);
    } else {
      running.remove(name);
    }
    return new ScriptResult(0, false, "", "");
  }

  @Test
  void adjacentAddressesStartAndStopInOneBatchAndScriptsWait() {
    driveTo(TargetState.WANTED);
    driveTo(TargetState.UNWANTED);

    assertEquals(GroupState.STOPPED, runner.state());
    assertEquals(
        List.of(
            "start [10.0.0.1, 10.0.0.2]",
            "start [web]",
            "start [10.0.0.3, 10.0.0.4]",
            "stop [10.0.0.4, 10.0.0.3]",
            "stop [web]",
            "stop [10.0.0.2, 10.0.0.1]"),
        batches);
  }

  @Test
  void runningAddressIsNotStartedAgain() {
    running.add("10.0.0.1");
    driveTo(TargetState.WANTED);
    assertEquals("start [10.0.0.2]", batches.getFirst());
  }

  @Test
  void failedBatchReportsTheLeftmostAddressAndStopsTheGroup() {
    failing.addAll(List.of("start 10.0.0.3", "start 10.0.0.4"));

    driveTo(TargetState.WANTED);

    assertEquals(GroupState.FAILED, runner.state());
    assertEquals(
        List.of("Giving up resources due to failure of 10.0.0.3"),
        lines.stream().filter(line -> line.startsWith("Giving up")).toList());
    assertEquals(new TreeSet<>(), running);
  }

  @Test
  void onlyTheFailedStopOfABatchIsRetried() {
    driveTo(TargetState.WANTED);
    failing.add("stop 10.0.0.3");
    driveTo(TargetState.UNWANTED);
    assertEquals("stop [10.0.0.4, 10.0.0.3]", batches.getLast());

    now = now.plus(seconds(1));
    driveTo(TargetState.UNWANTED);
    assertEquals("stop [10.0.0.3]", batches.getLast());
    assertTrue(running.contains("web"), "it waits for the addresses to its right");

    failing.clear();
    now = now.plus(seconds(1));
    driveTo(TargetState.UNWANTED);
    assertEquals(GroupState.STOPPED, runner.state());
  }

  @Test
  void addressThatFailsToStopBlocksTheGroup() {
    driveTo(TargetState.WANTED);
    failing.add("stop 10.0.0.4");
    for (int i = 0; i <= Fixture.LIMITS.stopRetries(); i++) {
      driveTo(TargetState.UNWANTED);
      now = now.plus(seconds(1));
    }

    assertEquals(GroupState.BLOCKED, runner.state());
    assertEquals("10.0.0.4 failed to stop", runner.reason());
    assertTrue(running.contains("web"));
  }
}
