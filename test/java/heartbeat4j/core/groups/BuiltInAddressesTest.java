package heartbeat4j.core.groups;

import static heartbeat4j.core.Fixture.ALICE;
import static heartbeat4j.core.Fixture.START;
import static heartbeat4j.core.Fixture.seconds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.core.Fixture;
import heartbeat4j.core.Moment;
import heartbeat4j.core.resource.BuiltInAddresses;
import heartbeat4j.core.resource.JobId;
import heartbeat4j.core.resource.ScriptResult;
import heartbeat4j.core.resource.Verb;
import heartbeat4j.core.status.Status.GroupState;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Outbox;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/** Addresses that the daemon adds by itself have their turn together. */
class BuiltInAddressesTest {
    private static final BuiltInAddresses BUILT_IN =
            new BuiltInAddresses(List.of("IPaddr"), List.of());

    private final Outbox outbox = new Outbox();
    private final TreeSet<String> running = new TreeSet<>();
    private final TreeSet<String> failing = new TreeSet<>();

    /** What was run at the same time, without questions. */
    private final List<String> turns = new ArrayList<>();

    private final List<String> lines = new ArrayList<>();
    private long jobs;
    private Moment now = START;
    private final GroupRunner runner =
            new GroupRunner(
                    Fixture.group(ALICE, "10.0.0.1", "10.0.0.2", "web", "10.0.0.3", "10.0.0.4"),
                    false,
                    Fixture.LIMITS,
                    outbox,
                    () -> new JobId(++jobs),
                    outbox::add,
                    BUILT_IN::includes);

    private void work(TargetState wish) {
        runner.target(wish);
        runner.settle(now);
        List<Action> actions = outbox.drain();
        while (!actions.isEmpty()) {
            lines.addAll(Fixture.lines(actions));
            List<Action.RunScript> runs = Fixture.runs(actions);
            if (!runs.isEmpty() && runs.getFirst().verb() != Verb.STATUS) {
                turns.add(
                        runs.getFirst().verb().word()
                                + " "
                                + runs.stream().map(run -> run.resource().text()).toList());
            }
            // They end in any order.
            runs.reversed().forEach(run -> runner.finished(now, run.job(), result(run)));
            runner.settle(now);
            actions = outbox.drain();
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
    void thoseSideBySideStartAndStopTogetherAndScriptsWaitForThem() {
        work(TargetState.WANTED);
        work(TargetState.UNWANTED);

        assertEquals(GroupState.STOPPED, runner.state());
        assertEquals(
                List.of(
                        "start [10.0.0.1, 10.0.0.2]",
                        "start [web]",
                        "start [10.0.0.3, 10.0.0.4]",
                        "stop [10.0.0.4, 10.0.0.3]",
                        "stop [web]",
                        "stop [10.0.0.2, 10.0.0.1]"),
                turns);
    }

    @Test
    void whatRunsAlreadyIsNotStarted() {
        running.add("10.0.0.1");
        work(TargetState.WANTED);
        assertEquals("start [10.0.0.2]", turns.getFirst());
    }

    @Test
    void whenSomeCannotBeAddedTheLeftmostIsNamedAndTheWholeGroupStops() {
        failing.addAll(List.of("start 10.0.0.3", "start 10.0.0.4"));

        work(TargetState.WANTED);

        assertEquals(GroupState.FAILED, runner.state());
        assertEquals(
                List.of("Giving up resources due to failure of 10.0.0.3"),
                lines.stream().filter(line -> line.startsWith("Giving up")).toList());
        assertEquals(new TreeSet<>(), running);
    }

    @Test
    void onlyAStopThatFailsIsTriedAgain() {
        work(TargetState.WANTED);
        failing.add("stop 10.0.0.3");
        work(TargetState.UNWANTED);
        assertEquals("stop [10.0.0.4, 10.0.0.3]", turns.getLast());

        now = now.plus(seconds(1));
        work(TargetState.UNWANTED);
        assertEquals("stop [10.0.0.3]", turns.getLast());
        assertTrue(running.contains("web"), "it waits for the addresses to its right");

        failing.clear();
        now = now.plus(seconds(1));
        work(TargetState.UNWANTED);
        assertEquals(GroupState.STOPPED, runner.state());
    }

    @Test
    void oneThatDoesNotStopBlocksTheGroup() {
        work(TargetState.WANTED);
        failing.add("stop 10.0.0.4");
        for (int i = 0; i <= Fixture.LIMITS.stopRetries(); i++) {
            work(TargetState.UNWANTED);
            now = now.plus(seconds(1));
        }

        assertEquals(GroupState.BLOCKED, runner.state());
        assertEquals("10.0.0.4 failed to stop", runner.reason());
        assertTrue(running.contains("web"));
    }
}
