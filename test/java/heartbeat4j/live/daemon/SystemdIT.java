package heartbeat4j.live.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.ArpWatch;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.MockWatchdog;
import heartbeat4j.live.lab.Safety;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.lab.SvcLog;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The shipped unit, run by a real systemd on each host. */
@LabTest
@Order(1)
public class SystemdIT {
  private static final String UNIT_DIRECTORY = "/etc/systemd/system/";
  private static final String UNIT = "heartbeat.service";

  /** More than systemd's default StartLimitBurst. */
  private static final int STARTS = 6;

  /** So that only systemd reacts to a failed daemon, and not the peer. */
  private static final String LONG_TIMES = "initdead 120\ndeadtime 90\naddress_lease 70";

  /**
   * The JVM reports its crash or an OutOfMemoryError on standard output. Only systemd knows of a
   * fatal signal or an expired watchdog, and the hosts have no journal.
   */
  private static final String DIAGNOSTICS =
      """
      [Service]
      StandardOutput=append:/var/log/console
      ExecStopPost=-/bin/echo the unit has ended: $SERVICE_RESULT $EXIT_CODE $EXIT_STATUS
      """;

  /** Installs the unit, with these lines in a drop-in for its service section. */
  public static void install(LabHost host, String... lines) {
    String home = host.program().command("ha").replaceAll("/bin/ha$", "");
    String edit = "sed s,/usr/sbin/,%s/bin/, %s/share/heartbeat.service >" + UNIT_DIRECTORY + UNIT;
    host.run("sh", "-c", edit.formatted(home, home)).mustSucceed();
    String more = DIAGNOSTICS + String.join("\n", lines);
    host.run("mkdir", "-p", UNIT_DIRECTORY + UNIT + ".d").mustSucceed();
    host.run("sh", "-c", "echo \"$0\" >" + UNIT_DIRECTORY + UNIT + ".d/test.conf", more)
        .mustSucceed();
    host.run("systemctl", "daemon-reload").mustSucceed();
  }

  private static Shell.Output systemctl(LabHost host, String verb) {
    return host.run("systemctl", verb, UNIT);
  }

  private static String property(LabHost host, String name) {
    return host.run("systemctl", "show", "--value", "-p", name, UNIT).line();
  }

  private static void assertNothingMoved(Cluster cluster, ArpWatch watch) {
    cluster.awaitRscStatus("local", "local");
    watch.assertNeverOnTwoHosts();
    assertTrue(
        watch.all().isAnsweredOnlyBy("primary", ArpWatch.TOLERATED_GAP), watch.all()::toString);
    assertEquals(0, SvcLog.of(cluster.lab).count("primary", "p", "stop"));
  }

  @Test
  void manualRestartsAreNeverRefusedAndMoveNothingAndAStopMovesAll() {
    try (Cluster cluster =
        Cluster.withSystemd(
            "off", "initdead 120\ndeadtime 10", "resource_timeout Svc::p stop=1h")) {
      cluster.lab.hosts().forEach(SystemdIT::install);
      cluster.lab.hosts().forEach(host -> systemctl(host, "start").mustSucceed());
      cluster.awaitRscStatus("local", "local");
      try (ArpWatch watch = ArpWatch.start(cluster.lab, Cluster.FLOATING)) {
        watch.awaitOwners("primary");
        withinAppliesToOneOfTwoRestarts(cluster);
        for (int restarts = 2; restarts < STARTS; restarts++) {
          systemctl(cluster.primary, "restart").mustSucceed();
          cluster.awaitRscStatus("local", "local");
        }
        assertNothingMoved(cluster, watch);
      }

      systemdWaitsBeyondItsStopTimeoutForAResourceWithARaisedOne(cluster.primary);

      cluster.awaitOwner("p", cluster.secondary);
      assertEquals(1, SvcLog.of(cluster.lab).count("primary", "p", "stop"));
    }
  }

  private static void withinAppliesToOneOfTwoRestarts(Cluster cluster) {
    LabHost host = cluster.primary;
    host.command("ha", "restart", "--within", "70s").mustSucceed();
    cluster.awaitRscStatus("local", "local");
    String first = host.log("ha-log");
    systemctl(host, "restart").mustSucceed();
    cluster.awaitRscStatus("local", "local");
    String second = host.log("ha-log").substring(first.length());

    assertTrue(first.contains("it may take up to 70 s"), first);
    assertTrue(second.contains("it may take up to 30 s"), second);
  }

  private static void systemdWaitsBeyondItsStopTimeoutForAResourceWithARaisedOne(LabHost host) {
    install(host, "TimeoutStopSec=8");
    assertEquals("8s", property(host, "TimeoutStopUSec"));
    host.setBehavior("p", "stop", "sleep", "9");

    systemctl(host, "stop").mustSucceed();

    assertEquals("success", property(host, "Result"));
    assertFalse(host.serves("p"));
  }

  @Test
  void theWatchdogDeviceResetsAHungOwnerBeforeSystemdOrThePeerActs() {
    String lines = "keepalive 2\nwarntime 6\ndeadtime 10\nwatchdog " + MockWatchdog.DEVICE;
    List<Boolean> peerHadStarted = new CopyOnWriteArrayList<>();
    try (Cluster cluster = Cluster.withSystemd("off", "initdead 120", lines);
        MockWatchdog device =
            MockWatchdog.install(
                cluster.lab,
                cluster.primary,
                host -> {
                  peerHadStarted.add(cluster.secondary.log("svc.log").contains("p start"));
                  host.powerCut();
                })) {
      install(cluster.primary, "WatchdogSec=6");
      install(cluster.secondary);
      cluster.lab.hosts().forEach(host -> systemctl(host, "start").mustSucceed());
      cluster.awaitRscStatus("local", "local");
      assertTrue(device.isRunning());

      String hung = property(cluster.primary, "MainPID");
      cluster.primary.run("kill", "-STOP", hung).mustSucceed();

      cluster.awaitOwner("p", cluster.secondary);
      Safety.check(() -> assertEquals(List.of(false), peerHadStarted, cluster.lab::diagnostics));
    }
  }

  @Test
  @Tag("long")
  void systemdNeverGivesUpOnANodeThatHoldsGroups() {
    try (Cluster cluster = Cluster.withSystemd("off", LONG_TIMES)) {
      install(cluster.primary, "WatchdogSec=5");
      install(cluster.secondary);
      cluster.lab.hosts().forEach(host -> systemctl(host, "start").mustSucceed());
      cluster.awaitRscStatus("local", "local");

      aHungDaemonIsReplacedAndNothingMoves(cluster);
      failedStartsAreRepeatedUntilOneSucceeds(cluster);
    }
  }

  private static void aHungDaemonIsReplacedAndNothingMoves(Cluster cluster) {
    try (ArpWatch watch = ArpWatch.start(cluster.lab, Cluster.FLOATING)) {
      watch.awaitOwners("primary");
      String hung = property(cluster.primary, "MainPID");
      cluster.primary.run("kill", "-STOP", hung).mustSucceed();

      cluster.lab.await(
          "systemd has started another daemon",
          () ->
              property(cluster.primary, "NRestarts").equals("1")
                  && property(cluster.primary, "SubState").equals("running"));
      assertNotEquals(hung, property(cluster.primary, "MainPID"));
      assertNothingMoved(cluster, watch);
    }
  }

  private static void failedStartsAreRepeatedUntilOneSucceeds(Cluster cluster) {
    LabHost host = cluster.primary;
    String good = host.read("ha.d/ha.cf");
    host.write("ha.d/ha.cf", "rw-r--r--", good + "rubbish\n");
    // The launcher's shell exits with 2 if it cannot create a process.
    install(host, "RestartSec=100ms", "ExecStart=", "ExecStart=/bin/sh -c 'exit 2'");
    host.run("kill", "-9", property(host, "MainPID")).mustSucceed();
    cluster.lab.await(
        "systemd has repeated the start",
        () -> Integer.parseInt(property(host, "NRestarts")) > STARTS);

    install(host, "RestartSec=100ms");
    cluster.lab.await(
        "a daemon has rejected the file",
        () -> host.log("console").contains("systemd repeats the start"));
    host.write("ha.d/ha.cf", "rw-r--r--", good);

    cluster.lab.await("a daemon runs", () -> property(host, "SubState").equals("running"));
    cluster.awaitRscStatus("local", "local");
    assertEquals(0, SvcLog.of(cluster.lab).count("primary", "p", "stop"));
  }

  @Test
  @Tag("long")
  void operatorErrorsAndAManualStopAreReportedAndCauseNoRestart() {
    try (Cluster cluster = Cluster.withSystemd("off", "initdead 6")) {
      LabHost host = cluster.primary;
      install(host, "WatchdogSec=2");
      aConfigurationErrorWithoutGroupsIsFinal(host);
      aDaemonOutsideTheUnitIsReported(host);

      systemctl(host, "start").mustSucceed();
      cluster.awaitAll(host);
      theUnitIsDeactivatingWhileAManualStopStopsTheGroups(cluster.lab, host);
    }
  }

  private static void aConfigurationErrorWithoutGroupsIsFinal(LabHost host) {
    String good = host.read("ha.d/ha.cf");
    host.write("ha.d/ha.cf", "rw-r--r--", good + "rubbish\n");
    assertEquals(1, systemctl(host, "start").exit());
    assertEquals("failed", property(host, "ActiveState"));
    assertEquals("6", property(host, "ExecMainStatus"));
    assertTrue(property(host, "StatusText").startsWith("Configuration error"));
    host.write("ha.d/ha.cf", "rw-r--r--", good);
  }

  private static void aDaemonOutsideTheUnitIsReported(LabHost host) {
    host.command("heartbeat").mustSucceed();
    assertEquals(1, systemctl(host, "start").exit());
    String status = property(host, "StatusText");
    assertTrue(status.contains("already running") && status.contains("ha restart --stop"), status);
    assertEquals("0", property(host, "NRestarts"));

    host.command("ha", "restart", "--stop").mustSucceed();
  }

  private static void theUnitIsDeactivatingWhileAManualStopStopsTheGroups(Lab lab, LabHost host) {
    host.setBehavior("p", "stop", "sleep", "8");
    host.runInBackground("stop", host.program().command("heartbeat"), "-k");

    lab.await("it is deactivating", () -> property(host, "ActiveState").equals("deactivating"));
    assertTrue(host.serves("p"));
    lab.await("it has ended", () -> property(host, "ActiveState").equals("inactive"));
    assertEquals("success", property(host, "Result"));
    assertEquals("0", property(host, "NRestarts"));
  }
}
