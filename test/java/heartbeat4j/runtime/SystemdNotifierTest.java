package heartbeat4j.runtime;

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

class SystemdNotifierTest {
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

    private SystemdNotifier supervisor(Map<String, String> environment) {
        return SystemdNotifier.of(
                environment,
                PID,
                word -> {
                    told.add(word);
                    return answer;
                });
    }

    private void turn(SystemdNotifier systemd, int fromSecond, int toSecond) {
        for (int second = fromSecond; second < toSecond; second++) {
            systemd.pingWatchdog(START.plus(Duration.ofSeconds(second)), complaints::add);
        }
    }

    @Test
    void loopThatTurnsSaysSoThreeTimesWithinTheLimit() {
        turn(supervisor(WATCHED), 0, 30);

        assertEquals(List.of("WATCHDOG=1", "WATCHDOG=1", "WATCHDOG=1"), told);
    }

    @Test
    void limitIsDeadtimeButNeitherLongerThanTheUnitsNorTwoSeconds() {
        SystemdNotifier systemd = supervisor(WATCHED);

        systemd.limit(Duration.ofSeconds(60));
        assertEquals(List.of(), told);
        systemd.limit(Duration.ofSeconds(10));
        systemd.limit(Duration.ofSeconds(10));
        systemd.limit(Duration.ofMillis(400));

        assertEquals(List.of("WATCHDOG_USEC=10000000", "WATCHDOG_USEC=2000000"), told);
    }

    @Test
    void armedWatchdogDeviceExpiresBeforeSystemdKillsTheDaemon() {
        SystemdNotifier systemd = supervisor(WATCHED);
        systemd.limit(Duration.ofSeconds(30));

        systemd.outlast(Duration.ofSeconds(28));
        systemd.limit(Duration.ofSeconds(20));
        systemd.outlast(Duration.ZERO);

        assertEquals(List.of("WATCHDOG_USEC=84000000", "WATCHDOG_USEC=20000000"), told);
    }

    @Test
    void shorterLimitIsKeptFromTheNextTurnOn() {
        SystemdNotifier systemd = supervisor(WATCHED);
        turn(systemd, 0, 1);
        systemd.limit(Duration.ofSeconds(3));
        told.clear();

        turn(systemd, 1, 4);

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
            SystemdNotifier systemd = supervisor(environment);
            systemd.limit(Duration.ofSeconds(1));
            turn(systemd, 0, 100);
        }

        assertEquals(List.of(), told);
    }

    @Test
    void wordThatIsNotHeardIsSaidAgainInTheNextTurnAndComplainedOfOnce() {
        answer = new Outcome.Failed("its queue is full");
        SystemdNotifier systemd = supervisor(WATCHED);
        turn(systemd, 0, 3);
        answer = new Outcome.Done();
        turn(systemd, 3, 10);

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
        SystemdNotifier systemd = supervisor(WATCHED);

        systemd.extendStop(Duration.ZERO);
        systemd.extendStop(Duration.ofMinutes(55));

        assertEquals(List.of("EXTEND_TIMEOUT_USEC=3600000000"), told);
    }
}
