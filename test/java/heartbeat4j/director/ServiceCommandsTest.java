package heartbeat4j.director;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.core.Moment;
import heartbeat4j.director.health.ServerHealthTracker;
import heartbeat4j.director.health.ServerHealthTrackerTest;
import heartbeat4j.director.health.ServiceEvent;
import heartbeat4j.director.model.CheckResult;
import heartbeat4j.director.model.ServerCheck;
import heartbeat4j.director.runtime.ProgramRunner;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

class ServiceCommandsTest {
    private static final Moment START = new Moment(0);
    private static final CheckResult GOOD = new CheckResult(true, "good", Duration.ZERO);
    private static final CheckResult BAD = new CheckResult(false, "bad", Duration.ZERO);

    private final ServerHealthTracker verdicts =
            new ServerHealthTracker(
                    ServerHealthTrackerTest.file(
                            """
                            virtual = 192.0.2.100:80
                                real = 198.51.100.11:80 masq
                                fallbackcommand = "/bin/sorry now"
                                quorum_down = "/bin/down"
                                omega = yes
                            """));
    private final ServerCheck look =
            verdicts.file().services().getFirst().servers().getFirst().healthCheck();

    private final BlockingQueue<String> run = new LinkedBlockingQueue<>();
    private final ServiceCommands commands =
            new ServiceCommands(
                    (line, further, _) -> {
                        run.add(line + " " + String.join(" ", further));
                        return new ProgramRunner.ProgramResult(true, "");
                    },
                    (_, _) -> {});

    private void answers(CheckResult answer) {
        verdicts.onResult(START, look, answer).stream()
                .filter(news -> news.kind() == ServiceEvent.Kind.SERVICE)
                .forEach(commands::notifyCommands);
    }

    /** Whatever a former daemon has started. */
    private void begins() throws InterruptedException {
        answers(GOOD);
        assertEquals(List.of("/bin/sorry now stop 192.0.2.100:80 tcp"), next(1));
    }

    private List<String> next(int count) throws InterruptedException {
        String[] all = new String[count];
        for (int i = 0; i < count; i++) {
            all[i] = run.poll(60, TimeUnit.SECONDS);
        }
        return java.util.Arrays.stream(all).sorted().toList();
    }

    @Test
    void commandHearsWhenTheLastServerGoesAndWhenOneIsBack() throws InterruptedException {
        begins();
        answers(BAD);
        assertEquals(List.of("/bin/down ", "/bin/sorry now start 192.0.2.100:80 tcp"), next(2));

        answers(GOOD);
        assertEquals(List.of("/bin/sorry now stop 192.0.2.100:80 tcp"), next(1));
    }

    @Test
    void serviceThatWasNeverUpStartsItsFallbackOnceAfterTheFirstResults() {
        commands.startFallbacks(verdicts.down());
        commands.close();
        assertEquals(List.of(), List.copyOf(run));

        answers(BAD);
        commands.startFallbacks(verdicts.down());
        commands.startFallbacks(verdicts.down());
        commands.close();

        assertEquals(List.of("/bin/sorry now start 192.0.2.100:80 tcp"), List.copyOf(run));
    }

    @Test
    void whatHasStartedIsStoppedBeforeTheProgramEnds() throws InterruptedException {
        begins();
        answers(BAD);
        next(2);

        commands.end(verdicts.up());
        commands.close();

        assertEquals(List.of("/bin/sorry now stop 192.0.2.100:80 tcp"), List.copyOf(run));
        assertTrue(verdicts.up().isEmpty());
    }

    @Test
    void endCountsAsALossWhereTheFileSaysSo() throws InterruptedException {
        begins();

        commands.end(verdicts.up());
        commands.close();

        assertEquals(List.of("/bin/down "), List.copyOf(run));
    }
}
