package heartbeat4j.daemon.runtime;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.Outcome;
import heartbeat4j.protocol.model.Moment;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class SystemdNotifierTest {
  private static final long PID = 7;
  private static final Moment START = new Moment(0);
  private static final Map<String, String> WATCHDOG_ENVIRONMENT =
      Map.of(
          "NOTIFY_SOCKET", "/run/systemd/notify",
          "WATCHDOG_USEC", "30000000",
          "WATCHDOG_PID", "7");

  private final List<String> sent = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private Outcome sendResult = new Outcome.Done();

  private SystemdNotifier notifier(Map<String, String> environment) {
    return SystemdNotifier.of(
        environment,
        PID,
        message -> {
          sent.add(message);
          return sendResult;
        });
  }

  private void runLoop(SystemdNotifier systemd, int fromSecond, int toSecond) {
    for (int second = fromSecond; second < toSecond; second++) {
      systemd.pingWatchdog(START.plus(Duration.ofSeconds(second)), warnings::add);
    }
  }

  @Test
  void watchdogIsPingedThreeTimesPerTimeout() {
    runLoop(notifier(WATCHDOG_ENVIRONMENT), 0, 30);

    assertEquals(List.of("WATCHDOG=1", "WATCHDOG=1", "WATCHDOG=1"), sent);
  }

  @Test
  void timeoutIsDeadtimeClampedBetweenTwoSecondsAndTheUnitsValue() {
    SystemdNotifier systemd = notifier(WATCHDOG_ENVIRONMENT);

    systemd.limitWatchdogToDeadtime(Duration.ofSeconds(60));
    assertEquals(List.of(), sent);
    systemd.limitWatchdogToDeadtime(Duration.ofSeconds(10));
    systemd.limitWatchdogToDeadtime(Duration.ofSeconds(10));
    systemd.limitWatchdogToDeadtime(Duration.ofMillis(400));

    assertEquals(List.of("WATCHDOG_USEC=10000000", "WATCHDOG_USEC=2000000"), sent);
  }

  @Test
  void armedWatchdogDeviceExpiresBeforeSystemdKillsTheDaemon() {
    SystemdNotifier systemd = notifier(WATCHDOG_ENVIRONMENT);
    systemd.limitWatchdogToDeadtime(Duration.ofSeconds(30));

    systemd.setWatchdogDeviceTimeout(Duration.ofSeconds(28));
    systemd.limitWatchdogToDeadtime(Duration.ofSeconds(20));
    systemd.setWatchdogDeviceTimeout(Duration.ZERO);

    assertEquals(List.of("WATCHDOG_USEC=84000000", "WATCHDOG_USEC=20000000"), sent);
  }

  @Test
  void deviceThatIsOpenedDuringTheStartDoesNotShortenTheUnitsTimeout() {
    notifier(WATCHDOG_ENVIRONMENT).setWatchdogDeviceTimeout(Duration.ofSeconds(1));

    assertEquals(List.of(), sent);
  }

  @Test
  void shorterTimeoutAppliesFromTheNextIteration() {
    SystemdNotifier systemd = notifier(WATCHDOG_ENVIRONMENT);
    runLoop(systemd, 0, 1);
    systemd.limitWatchdogToDeadtime(Duration.ofSeconds(3));
    sent.clear();

    runLoop(systemd, 1, 4);

    assertEquals(3, sent.size());
  }

  @Test
  void nothingIsSentWithoutASystemdWatchdog() {
    for (Map<String, String> environment :
        List.of(
            Map.<String, String>of(),
            Map.of("WATCHDOG_USEC", "30000000", "WATCHDOG_PID", "8"),
            Map.of("WATCHDOG_USEC", "0"),
            Map.of("WATCHDOG_USEC", "soon"))) {
      SystemdNotifier systemd = notifier(environment);
      systemd.limitWatchdogToDeadtime(Duration.ofSeconds(1));
      runLoop(systemd, 0, 100);
    }

    assertEquals(List.of(), sent);
  }

  @Test
  void failedPingIsRetriedEachIterationAndLoggedOnce() {
    sendResult = new Outcome.Failed("its queue is full");
    SystemdNotifier systemd = notifier(WATCHDOG_ENVIRONMENT);
    runLoop(systemd, 0, 3);
    sendResult = new Outcome.Done();
    runLoop(systemd, 3, 10);

    assertEquals(4, sent.size());
    assertEquals(List.of("its queue is full"), warnings);
  }

  @Test
  void systemdIsDetectedByNotifySocket() {
    assertTrue(notifier(WATCHDOG_ENVIRONMENT).isRunningUnderSystemd());
    assertFalse(notifier(Map.of("NOTIFY_SOCKET", "")).isRunningUnderSystemd());
  }

  @Test
  void theStopTimeoutIsExtendedOnlyForRaisedScriptLimits() {
    SystemdNotifier systemd = notifier(WATCHDOG_ENVIRONMENT);

    systemd.extendStopTimeout(Duration.ZERO);
    systemd.extendStopTimeout(Duration.ofMinutes(55));

    assertEquals(List.of("EXTEND_TIMEOUT_USEC=3600000000"), sent);
  }
}
