package heartbeat4j.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.core.Moment;
import heartbeat4j.host.Outcome;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

class SupervisorTest {
    private static final long PID = 7;
    private static final Moment START = new Moment(0);
    private static final Map<String, String> WATCHED =
            Map.of(
                    "NOTIFY_SOCKET", "/run/systemd/notify",
                    "WATCHDOG_USEC", "30000000",
                    "WATCHDOG_PID", "7");

    private final List<String> told = new ArrayList<>();
    private final List<String> complaints = new ArrayList<>();
    private Outcome answer = new Outcome.Done();

    private Supervisor supervisor(Map<String, String> environment) {
        return Supervisor.of(
                environment,
                PID,
                word -> {
                    told.add(word);
                    return answer;
                });
    }

    private void turn(Supervisor supervisor, int fromSecond, int toSecond) {
        for (int second = fromSecond; second < toSecond; second++) {
            supervisor.turned(START.plus(Duration.ofSeconds(second)), complaints::add);
        }
    }

    @Test
    void loopThatTurnsSaysSoThreeTimesWithinTheLimit() {
        turn(supervisor(WATCHED), 0, 30);

        assertEquals(List.of("WATCHDOG=1", "WATCHDOG=1", "WATCHDOG=1"), told);
    }

    @Test
    void limitIsDeadtimeButNeitherLongerThanTheUnitsNorTwoSeconds() {
        Supervisor supervisor = supervisor(WATCHED);

        supervisor.limit(Duration.ofSeconds(60));
        assertEquals(List.of(), told);
        supervisor.limit(Duration.ofSeconds(10));
        supervisor.limit(Duration.ofSeconds(10));
        supervisor.limit(Duration.ofMillis(400));

        assertEquals(List.of("WATCHDOG_USEC=10000000", "WATCHDOG_USEC=2000000"), told);
    }

    @Test
    void armedWatchdogDeviceExpiresBeforeSystemdKillsTheDaemon() {
        Supervisor supervisor = supervisor(WATCHED);
        supervisor.limit(Duration.ofSeconds(30));

        supervisor.outlast(Duration.ofSeconds(28));
        supervisor.limit(Duration.ofSeconds(20));
        supervisor.outlast(Duration.ZERO);

        assertEquals(List.of("WATCHDOG_USEC=84000000", "WATCHDOG_USEC=20000000"), told);
    }

    @Test
    void shorterLimitIsKeptFromTheNextTurnOn() {
        Supervisor supervisor = supervisor(WATCHED);
        turn(supervisor, 0, 1);
        supervisor.limit(Duration.ofSeconds(3));
        told.clear();

        turn(supervisor, 1, 4);

        assertEquals(3, told.size());
    }

    @Test
    void nobodyIsToldWhereNobodyWatches() {
        for (Map<String, String> environment :
                List.of(
                        Map.<String, String>of(),
                        Map.of("WATCHDOG_USEC", "30000000", "WATCHDOG_PID", "8"),
                        Map.of("WATCHDOG_USEC", "0"),
                        Map.of("WATCHDOG_USEC", "soon"))) {
            Supervisor supervisor = supervisor(environment);
            supervisor.limit(Duration.ofSeconds(1));
            turn(supervisor, 0, 100);
        }

        assertEquals(List.of(), told);
    }

    @Test
    void wordThatIsNotHeardIsSaidAgainInTheNextTurnAndComplainedOfOnce() {
        answer = new Outcome.Failed("its queue is full");
        Supervisor supervisor = supervisor(WATCHED);
        turn(supervisor, 0, 3);
        answer = new Outcome.Done();
        turn(supervisor, 3, 10);

        assertEquals(4, told.size());
        assertEquals(List.of("its queue is full"), complaints);
    }

    @Test
    void aProcessThatSystemdHasNotStartedKnows() {
        assertTrue(supervisor(WATCHED).present());
        assertFalse(supervisor(Map.of("NOTIFY_SOCKET", "")).present());
    }

    @Test
    void theStopTimeoutIsExtendedOnlyForRaisedScriptLimits() {
        Supervisor supervisor = supervisor(WATCHED);

        supervisor.extendStop(Duration.ZERO);
        supervisor.extendStop(Duration.ofMinutes(55));

        assertEquals(List.of("EXTEND_TIMEOUT_USEC=3600000000"), told);
    }
}
