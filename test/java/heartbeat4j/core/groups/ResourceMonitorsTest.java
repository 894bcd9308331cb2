package heartbeat4j.core.groups;

import static heartbeat4j.core.Fixture.ALICE;
import static heartbeat4j.core.Fixture.START;
import static heartbeat4j.core.Fixture.seconds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.core.Fixture;
import heartbeat4j.core.Moment;
import heartbeat4j.core.policy.Monitor;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.resource.JobId;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.core.resource.ScriptResult;
import heartbeat4j.core.resource.Verb;
import heartbeat4j.core.status.Status.GroupState;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Outbox;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;

/** A group of an address, a web server and its log, whose web server is monitored. */
class ResourceMonitorsTest {
    private static final GroupName GROUP = new GroupName("ip");
    private static final Group RESOURCES = Fixture.group(ALICE, "ip", "web", "log");

    private final Outbox outbox = new Outbox();
    private final List<String> calls = new ArrayList<>();
    private final TreeSet<String> running = new TreeSet<>();
    private final TreeSet<String> dying = new TreeSet<>();
    private boolean hangs;
    private boolean unknown;
    private long jobs;
    private Moment now = START;
    private final GroupRunner runner =
            new GroupRunner(
                    RESOURCES,
                    false,
                    Fixture.LIMITS,
                    outbox,
                    () -> new JobId(++jobs),
                    outbox::add,
                    _ -> false);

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
        runner.redefine(RESOURCES, Fixture.LIMITS, List.of(web));
    }

    private void pass(TargetState wish, Duration time) {
        Moment end = now.plus(time);
        do {
            work(wish);
            Moment next = Moment.earlier(runner.wakeAt(), end);
            assertTrue(next.equals(end) || !now.reached(next), "it does not come to rest");
            now = next;
        } while (!now.equals(end));
        work(wish);
    }

    private void work(TargetState wish) {
        runner.target(wish);
        runner.settle(now);
        for (List<Action> actions = outbox.drain(); !actions.isEmpty(); actions = outbox.drain()) {
            for (Action.RunScript run : Fixture.runs(actions)) {
                assertTrue(runner.finished(now, run.job(), result(run)));
            }
            runner.settle(now);
        }
    }

    private ScriptResult result(Action.RunScript run) {
        String name = run.resource().text();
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
        if (monitored && unknown) {
            return new ScriptResult(4, false, "", "HTTP 500");
        }
        boolean runs = running.contains(name);
        if (run.verb() == Verb.STATUS) {
            String text = runs ? "running" : name + " is stopped";
            return new ScriptResult(runs ? 0 : 3, monitored && hangs, text, "");
        }
        return new ScriptResult(0, false, "", "");
    }

    private void start() {
        pass(TargetState.WANTED, Duration.ZERO);
        calls.clear();
    }

    @Test
    void statusIsAskedAfterEachIntervalWhileTheGroupIsWantedHere() {
        monitor(2, 1, 1);
        start();
        pass(TargetState.WANTED, seconds(11));
        assertEquals(List.of("status web", "status web"), calls);

        pass(TargetState.UNDECIDED, seconds(20));
        assertEquals(2, calls.size());
    }

    @Test
    void anUnknownStatusIsReportedAndStopsNothing() {
        monitor(1, 1, 0);
        start();
        unknown = true;
        pass(TargetState.WANTED, seconds(15));

        assertEquals(List.of("status web", "status web", "status web"), calls);
        assertEquals(Optional.empty(), runner.services().unhealthy());
        assertEquals(
                "status: unknown, Return code 4 (HTTP 500)",
                runner.inspect().view().resources().get(1).lastRun());
    }

    @Test
    void aDeadServiceIsStartedAgainInPlaceAndTheAddressIsNotTouched() {
        monitor(2, 1, 1);
        start();
        running.remove("web");
        pass(TargetState.WANTED, seconds(10));
        assertEquals(
                List.of(
                        "status web",
                        "status web",
                        "stop log",
                        "stop web",
                        "start web",
                        "start log"),
                calls);
        assertTrue(runner.whole());
        assertEquals(Optional.empty(), runner.services().unhealthy());
    }

    @Test
    void oneBadAnswerBetweenGoodOnesIsForgiven() {
        monitor(2, 1, 1);
        start();
        for (int i = 0; i < 3; i++) {
            running.remove("web");
            pass(TargetState.WANTED, seconds(5));
            running.add("web");
            pass(TargetState.WANTED, seconds(5));
        }
        assertEquals(6, calls.size());
    }

    @Test
    void theNodeIsUnfitWhenTheRestartsAreUsedUp() {
        monitor(2, 1, 1);
        start();
        dying.add("web");
        pass(TargetState.WANTED, seconds(20));

        assertEquals(
                Optional.of("web is not running: web is stopped (exit code 3), 2 times in a row"),
                runner.services().unhealthy());
        assertEquals(1, calls.stream().filter("start web"::equals).count());
        assertEquals(GroupState.RUNNING, runner.state(), "it stays while no better node is there");
    }

    @Test
    void anUnfitNodeThatKeepsTheGroupTriesAgainEachMinute() {
        monitor(1, 1, 0);
        start();
        dying.add("web");
        pass(TargetState.WANTED, seconds(5));
        assertEquals(0, calls.stream().filter("start web"::equals).count());
        pass(TargetState.WANTED, seconds(130));
        assertEquals(2, calls.stream().filter("start web"::equals).count());
    }

    @Test
    void theNodeIsFitAgainAfterSoManyGoodAnswers() {
        anUnfitNodeThatKeepsTheGroupTriesAgainEachMinute();
        dying.clear();
        monitor(1, 1, 0);
        pass(TargetState.WANTED, seconds(65));
        assertEquals(Optional.empty(), runner.services().unhealthy());
    }

    @Test
    void aHangingStatusIsABadAnswer() {
        monitor(2, 1, 0);
        start();
        hangs = true;
        pass(TargetState.WANTED, seconds(10));
        assertEquals(
                Optional.of(
                        "web does not respond: its status call timed out after 3 s,"
                                + " 2 times in a row"),
                runner.services().unhealthy());
    }

    @Test
    void whatFailedHereIsForgottenFiveMinutesAfterTheGroupHasLeft() {
        theNodeIsUnfitWhenTheRestartsAreUsedUp();
        pass(TargetState.UNWANTED, seconds(299));
        assertTrue(runner.services().unhealthy().isPresent());
        assertEquals(now.plus(seconds(1)), runner.wakeAt());

        pass(TargetState.UNWANTED, seconds(1));
        assertFalse(runner.services().unhealthy().isPresent());
    }

    @Test
    void anOperatorClearsWhatFailedHere() {
        theNodeIsUnfitWhenTheRestartsAreUsedUp();
        pass(TargetState.UNWANTED, seconds(1));
        runner.clear();
        assertEquals(Optional.empty(), runner.services().unhealthy());
    }

    @Test
    void restartsAreCountedAnewAfterFiveGoodMinutes() {
        monitor(1, 1, 1);
        start();
        for (int i = 0; i < 3; i++) {
            running.remove("web");
            pass(TargetState.WANTED, seconds(5));
            assertEquals(Optional.empty(), runner.services().unhealthy());
            pass(TargetState.WANTED, seconds(305));
        }
    }

    @Test
    void aStopWaitsForTheStatusThatRuns() {
        monitor(2, 1, 1);
        start();
        now = now.plus(seconds(5));
        runner.settle(now);
        Action.RunScript status = Fixture.runs(outbox.drain()).getFirst();
        assertEquals(seconds(3), status.limit());

        runner.target(TargetState.UNWANTED);
        runner.settle(now);
        assertEquals(List.of(), Fixture.runs(outbox.drain()));
        runner.finished(now, status.job(), result(status));
        pass(TargetState.UNWANTED, Duration.ZERO);
        assertEquals(GroupState.STOPPED, runner.state());
    }

    @Test
    void aGroupsMonitorAsksAllOfItFromLeftToRight() {
        Monitor all = new Monitor(GROUP, Optional.empty(), seconds(5), seconds(3), 2, 1, 1);
        runner.redefine(RESOURCES, Fixture.LIMITS, List.of(all));
        start();
        pass(TargetState.WANTED, seconds(5));
        assertEquals(List.of("status ip", "status web", "status log"), calls);
    }

    @Test
    void aMonitorThatAReloadTakesAwayCountsNoMore() {
        theNodeIsUnfitWhenTheRestartsAreUsedUp();
        runner.redefine(RESOURCES, Fixture.LIMITS, List.of());
        calls.clear();
        pass(TargetState.WANTED, seconds(100));
        assertEquals(List.of(), calls);
        assertEquals(Optional.empty(), runner.services().unhealthy());
    }

    @Test
    void aMonitoredServiceThatAReloadAddsIsWatchedToo() {
        runner.redefine(Fixture.group(ALICE, "ip"), Fixture.LIMITS, List.of());
        start();
        monitor(2, 1, 1);
        start();
        running.remove("web");

        pass(TargetState.WANTED, seconds(10));

        assertTrue(calls.contains("start web"), calls.toString());
    }

    /** Checked every 5 s; two failures restart it, once. */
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
                        seconds(graceSeconds));
        runner.redefine(RESOURCES, Fixture.LIMITS, List.of(web));
    }

    private long restarts() {
        return calls.stream().filter("start web"::equals).count();
    }

    @Test
    void failuresCountOnlyAfterTheGracePeriod() {
        monitorWithGrace(60);
        start();
        hangs = true;

        pass(TargetState.WANTED, seconds(59));
        var view = runner.services().views(now).getFirst();
        assertEquals(Optional.empty(), view.good());
        assertTrue(view.words().startsWith("in its start grace period: "), view.words());
        pass(TargetState.WANTED, seconds(5));
        assertEquals(0, restarts());

        pass(TargetState.WANTED, seconds(1));
        assertEquals(1, restarts());
    }

    @Test
    void theFirstSuccessfulCheckEndsTheGracePeriod() {
        monitorWithGrace(600);
        start();
        pass(TargetState.WANTED, seconds(5));

        running.remove("web");
        pass(TargetState.WANTED, seconds(10));

        assertEquals(1, restarts());
    }

    @Test
    void anUnknownStatusDoesNotEndTheGracePeriod() {
        monitorWithGrace(600);
        start();
        unknown = true;
        pass(TargetState.WANTED, seconds(5));

        unknown = false;
        hangs = true;
        pass(TargetState.WANTED, seconds(60));

        assertEquals(0, restarts());
    }

    @Test
    void aResourceThatWasFoundRunningHasNoGracePeriod() {
        monitorWithGrace(600);
        running.add("web");
        start();

        running.remove("web");
        pass(TargetState.WANTED, seconds(10));

        assertEquals(1, restarts());
    }

    @Test
    void aReloadChangesARunningGracePeriodWithoutRestartingIt() {
        monitorWithGrace(30);
        start();
        hangs = true;
        pass(TargetState.WANTED, seconds(20));

        monitorWithGrace(60);

        pass(TargetState.WANTED, seconds(44));
        assertEquals(0, restarts());
        pass(TargetState.WANTED, seconds(1));
        assertEquals(1, restarts());
    }

    @Test
    void aRestartHasItsOwnGracePeriodAndIsNotForgottenDuringIt() {
        monitorWithGrace(600);
        start();
        pass(TargetState.WANTED, seconds(5));
        hangs = true;
        pass(TargetState.WANTED, MonitoredService.FAILURE_EXPIRY.plusSeconds(60));
        assertEquals(Optional.empty(), runner.services().unhealthy());
        hangs = false;
        pass(TargetState.WANTED, seconds(5));

        running.remove("web");
        pass(TargetState.WANTED, seconds(10));

        assertEquals(1, restarts());
        assertTrue(runner.services().unhealthy().isPresent());
    }
}
