package heartbeat4j.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.ProductText;
import heartbeat4j.daemon.Daemon;
import heartbeat4j.daemon.config.HostName;
import heartbeat4j.daemon.control.ControlAnswer;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.live.lab.Await;
import heartbeat4j.tools.common.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("slow")
class HeartbeatTest {
  private static final String USAGE =
      """

      Usage: heartbeat [-dDkMrRsvWlVf] [-C Current-resource-state]
      \t-C only valid with -R
      \t-r is mutually exclusive with -R
      """;

  @TempDir private Path directory;
  private RuntimePaths paths;
  private final OutputCapture out = new OutputCapture();
  private final OutputCapture err = new OutputCapture();
  private final List<DaemonArguments> started = new ArrayList<>();
  private Process daemon;

  @BeforeEach
  void setUpPaths() {
    paths =
        RuntimePaths.of(
            Map.of(
                "HA_RUN_DIR",
                directory.toString(),
                "HA_LIB_DIR",
                directory.resolve("lib").toString()));
  }

  @AfterEach
  void killDaemon() throws InterruptedException {
    if (daemon != null) {
      daemon.destroyForcibly().waitFor();
    }
  }

  private int run(String... arguments) {
    DaemonStarter starter =
        daemonArguments -> {
          started.add(daemonArguments);
          return 6;
        };
    return new Heartbeat(paths, starter, out.stream, err.stream).run(List.of(arguments));
  }

  /** Starts a process whose command line passes the PID file's check for a daemon. */
  private long startDaemon() throws IOException {
    daemon = new ProcessBuilder("sh", "-c", "sleep 600; :", "heartbeat4j.cli.Heartbeat").start();
    Files.writeString(paths.pidFile(), "%10d\n".formatted(daemon.pid()));
    // start() can return during the exec, when the command line is still empty.
    Await.until(
        "the process has its command line",
        Duration.ofSeconds(60),
        daemon::toString,
        () -> Daemon.isAlive(daemon.pid(), "heartbeat4j.cli.Heartbeat"));
    return daemon.pid();
  }

  @Test
  void statusOfARunningDaemonNamesItsPid() throws IOException {
    long pid = startDaemon();

    assertEquals(0, run("-s"));

    String host = HostName.read();
    assertEquals(
        "heartbeat OK [pid %d et al] is running on %s [%s]...\n"
            .formatted(pid, host, host.toLowerCase(Locale.ROOT)),
        out.text());
  }

  @Test
  void statusDistinguishesAMissingFromAStalePidFile() throws IOException {
    assertEquals(3, run("-s"));
    Files.writeString(paths.pidFile(), "    999999999\n");
    assertEquals(1, run("-s"));

    assertEquals("heartbeat is stopped. No process\n".repeat(2), out.text());
  }

  @Test
  void stopEndsTheDaemonAndWaitsForIt() throws IOException {
    long pid = startDaemon();

    assertEquals(0, run("-k"));

    // The process has exited, but remains a zombie until this JVM reaps it.
    assertFalse(Daemon.isAlive(pid, "heartbeat4j.cli.Heartbeat"));
    assertEquals("", out.text() + err.text());
  }

  @Test
  void stoppingAStoppedDaemonSucceeds() {
    assertEquals(0, run("-k"));
    assertEquals("INFO: Heartbeat already stopped.\n", err.text());
  }

  @Test
  void startPassesOnTheOptionsAndTheExitCode() {
    assertEquals(6, run("-fdd", "-M", "-l", "-d"));

    assertEquals(List.of(new DaemonArguments(3, false, false, false, paths)), started);
  }

  @Test
  void startDoesNothingIfTheDaemonIsRunning() throws IOException {
    long pid = startDaemon();

    assertEquals(0, run());

    assertEquals(List.of(), started);
    assertTrue(
        err.text().endsWith("info: heartbeat: already running [pid " + pid + "].\n"), err.text());
  }

  @Test
  void reloadOptionSendsAReloadRequest() throws IOException {
    long pid = startDaemon();
    try (FakeDaemon fake = FakeDaemon.answering(paths.controlSocket(), ControlAnswer.Ok.of())) {
      assertEquals(0, run("-r"));
      assertEquals(List.of(new ControlRequest.Ping(), new ControlRequest.Reload()), fake.requests);
    }
    assertTrue(
        err.text().endsWith("info: Signalling heartbeat pid " + pid + " to reread config files\n"),
        err.text());
  }

  @Test
  void reloadOfAnInvalidConfigurationReportsNotRestarted() throws IOException {
    long pid = startDaemon();
    try (FakeDaemon _ =
        FakeDaemon.answering(paths.controlSocket(), new ControlAnswer.Refused("ha.cf:3: bad"))) {
      assertEquals(1, run("-r"));
    }
    assertTrue(err.text().contains("ERROR: ha.cf:3: bad\n"), err.text());
    assertTrue(
        err.text().endsWith("info: Config errors: Heartbeat pid " + pid + " NOT restarted\n"),
        err.text());
  }

  @Test
  void reloadWithoutAnAnswerIsNotReportedAsAConfigurationError() throws IOException {
    startDaemon();
    try (FakeDaemon _ = FakeDaemon.hung(paths.controlSocket())) {
      assertEquals(ExitCode.HUNG.number(), run("-r"));
    }
    assertTrue(err.text().contains("The reload is cancelled unless"), err.text());
    assertFalse(err.text().contains(ProductText.CONFIG_ERRORS.text()), err.text());
  }

  @Test
  void reloadWithoutDaemonAsksTheLauncherToStartOne() {
    assertEquals(ExitCode.START_WANTED.number(), run("-r"));
    assertEquals(List.of(), started);
  }

  @Test
  void manualUseOfTheRestartOptionIsRefused() throws IOException {
    assertEquals(6, run("-R"));
    assertEquals("ERROR: heartbeat is not running.\n", err.text());

    startDaemon();
    assertEquals(1, run("-R", "-C", "all"));
    assertTrue(daemon.isAlive());
  }

  @ParameterizedTest
  @ValueSource(strings = {"-C", "-h", "-x"})
  void invalidOptionIsNamedAboveTheUsage(String wrong) {
    assertEquals(2, run(wrong));
    assertTrue(err.text().startsWith("heartbeat: "), err.text());
    assertTrue(err.text().endsWith("'\n" + USAGE), err.text());
  }

  @Test
  void invalidOptionCombinationsPrintTheUsage() {
    assertEquals(2, run("-C", "all"));
    assertEquals(2, run("-r", "-R"));
    assertEquals(USAGE + USAGE, err.text());
  }

  @Test
  void versionAndDefaultsArePrinted() {
    assertEquals(0, run("-V"));
    assertTrue(out.text().endsWith("(heartbeat4j)\n"), out.text());
    assertEquals(0, run("-D"));
    assertTrue(out.text().contains("\ndeadtime                 30000ms"), out.text());
    assertEquals(List.of(), started);
  }
}
