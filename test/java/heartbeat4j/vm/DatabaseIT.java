package heartbeat4j.vm;

import static heartbeat4j.vm.DatabaseCluster.awaitOwner;
import static heartbeat4j.vm.DatabaseCluster.awaitRedundancy;
import static heartbeat4j.vm.DatabaseCluster.owner;
import static heartbeat4j.vm.VmLab.ALICE;
import static heartbeat4j.vm.VmLab.BOB;
import static heartbeat4j.vm.VmLab.await;
import static heartbeat4j.vm.VmLab.bootId;
import static heartbeat4j.vm.VmLab.control;
import static heartbeat4j.vm.VmLab.peerOf;
import static heartbeat4j.vm.VmLab.run;
import static heartbeat4j.vm.VmLab.succeeds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.PreviousRelease;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * PostgreSQL on DRBD, built as the manual says, loses no acknowledged row. The tests share one
 * cluster and run in order; each checks all rows since the first.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 30, unit = TimeUnit.MINUTES)
class DatabaseIT {
  private static final boolean KEEP = Boolean.getBoolean("vm.keep");
  private static final String DAEMON = "/proc/$(tr -d ' ' </run/heartbeat.pid)";
  private static final String ROW = "| %-56s | %12s | %4s | %15s |";
  private static final int ROWS_AROUND_A_FAULT = 50;

  /** PostgreSQL keeps running on the disk after this stop. A reboot removes the drop-in. */
  private static final String BREAK_STOP_COMMAND =
      """
      mkdir -p /run/systemd/system/postgresql@15-main.service.d
      printf '%s\\n' '[Service]' ExecStop= ExecStop=/bin/false KillMode=none \\
          >/run/systemd/system/postgresql@15-main.service.d/broken-stop.conf
      systemctl daemon-reload
      """;

  private static final List<String> REPORT = new ArrayList<>();
  private static RowWriter writer;
  private static boolean damaged;

  @BeforeAll
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  static void install() throws IOException {
    DatabaseCluster.install();
    REPORT.add(ROW.formatted("Fault", "Acknowledged", "Lost", "Longest gap (s)"));
    writer = RowWriter.start();
  }

  @AfterAll
  static void report() throws IOException {
    if (writer != null) {
      writer.close();
    }
    REPORT.forEach(System.out::println);
    Files.write(VmLab.DIRECTORY.resolve("database.txt"), REPORT);
    try {
      VmLab.saveJournals();
    } finally {
      if (!KEEP) {
        control("down");
      }
    }
  }

  @BeforeEach
  void requireIntactCluster() {
    assertFalse(damaged, "the cluster has not recovered from an earlier test");
  }

  @Test
  @Order(1)
  void onlyTheDaemonIsProtectedFromTheOomKiller() {
    assertEquals("-900", run(owner(), "cat " + DAEMON + "/oom_score_adj"));
    assertEquals("0", run(owner(), "cat /proc/$(pgrep -x dopd)/oom_score_adj"));
  }

  @Test
  @Order(1)
  void daemonRunsWithAnAotCacheFromAnotherCpu() {
    String maps = run(owner(), "cat " + DAEMON + "/maps");

    assertTrue(maps.contains("heartbeat-daemon.aot"), maps);
  }

  @Test
  @Order(2)
  void switchoverLosesNoRow() {
    String owner = owner();
    assertLosesNoRow(
        "Switchover",
        List.of(),
        () -> {
          run(owner, "ha move --wait 198.51.100.100 " + peerOf(owner));
          awaitOwner(peerOf(owner));
        });
  }

  @Test
  @Order(3)
  void rebootOfTheOwnerLosesNoRow() {
    String owner = owner();
    String boot = bootId(owner);
    assertLosesNoRow(
        "Reboot of the owner",
        List.of(),
        () -> {
          run(owner, "systemd-run --no-block sh -c 'sleep 2; systemctl reboot'");
          awaitOwner(peerOf(owner));
          awaitReboot(owner, boot);
        });
  }

  @Test
  @Order(4)
  void powerCutOfTheOwnerLosesNoRow() {
    String owner = owner();
    // Its BMC finds it off already, and only powers it on.
    assertLosesNoRow(
        "Power cut of the owner",
        List.of(),
        () -> {
          control("off", owner);
          awaitOwner(peerOf(owner));
        });
  }

  @Test
  @Order(4)
  void powerCutOfTheStandbyLosesNoRow() {
    String standby = peerOf(owner());
    assertLosesNoRow("Power cut of the standby", List.of(), () -> control("off", standby));
  }

  @Test
  @Order(5)
  void pausedOwnerIsFencedAndLosesNoRow() {
    String owner = owner();
    assertLosesNoRow(
        "Owner paused, then fenced",
        List.of(owner),
        () -> {
          control("pause", owner);
          awaitOwner(peerOf(owner));
          control("resume", owner);
        });
  }

  @Test
  @Order(5)
  void ownerWhoseUnitFailsToStopIsFencedAndLosesNoRow() {
    String owner = owner();
    String boot = bootId(owner);
    assertLosesNoRow(
        "Switchover with a failing ExecStop",
        List.of(owner),
        () -> {
          run(owner, BREAK_STOP_COMMAND);
          switchOver(owner);
          awaitReboot(owner, boot);
        });
  }

  @Test
  @Order(6)
  void outdatedCopyIsNotPromoted() {
    String owner = owner();
    String standby = peerOf(owner);
    assertLosesNoRow(
        "Replication link cut, then power cut of the owner",
        List.of(),
        () -> {
          control("link", standby, "eth1", "down");
          await(
              "dopd has outdated " + standby,
              () -> succeeds(standby, "grep ds:Outdated/ /proc/drbd"));
          awaitRows();
          control("off", owner);
          awaitOwner(owner);
          control("link", standby, "eth1", "up");
        });
  }

  @Test
  @Order(7)
  void rollingUpgradeFromTheLastReleaseLosesNoRow() {
    damaged = true;
    DatabaseCluster.installRelease();
    DatabaseCluster.start();
    awaitRedundancy();
    assertLosesNoRow(
        "Upgrade from " + PreviousRelease.VERSION + ", with two switchovers",
        List.of(),
        () -> {
          upgradeInPlace(ALICE);
          switchOver(ALICE);
          upgradeInPlace(BOB);
          switchOver(BOB);
        });
  }

  /** The last test, because it leaves a configuration that needs the witness. */
  @Test
  @Order(8)
  void watchdogResetsAnOwnerWithAHungDaemon(@TempDir Path directory) throws IOException {
    damaged = true;
    DatabaseCluster.configureSelfFencing();
    try (Witness _ = new Witness(directory)) {
      DatabaseCluster.start();
      awaitRedundancy();
      String boot = bootId(ALICE);
      assertLosesNoRow(
          "Daemon of the owner hung, with self_fence watchdog",
          List.of(),
          () -> {
            run(ALICE, "kill -STOP $(cat /run/heartbeat.pid)");
            awaitOwner(BOB);
            awaitReboot(ALICE, boot);
          });
      // While the witness still votes: an owner that loses quorum may be reset.
      DatabaseCluster.stop();
    }
  }

  private static void upgradeInPlace(String owner) {
    awaitRows();
    String started = RowWriter.query("SELECT pg_postmaster_start_time()");
    String daemon = run(owner, "cat /run/heartbeat.pid");

    run(owner, "apt install ./heartbeat4j_*.deb");

    awaitRedundancy();
    VmLab.log(owner + " is upgraded");
    assertNotEquals(daemon, run(owner, "cat /run/heartbeat.pid"));
    assertEquals(started, RowWriter.query("SELECT pg_postmaster_start_time()"));
  }

  /** Without an AOT cache, an emulated daemon may reply too late for the command's exit code. */
  private static void switchOver(String owner) {
    VmLab.log("hb_standby: " + VmLab.attempt(owner, "hb_standby").line());
    awaitOwner(peerOf(owner));
  }

  /** Injects the fault under load, waits until both nodes are healthy, and checks the rows. */
  private static void assertLosesNoRow(String name, List<String> fenced, Runnable fault) {
    damaged = true;
    VmLab.log(name);
    awaitRows();
    writer.takeLongestGap();
    int rowsBefore = writer.acknowledgedCount();
    int fencedBefore = VmLab.fencedHosts().size();

    fault.run();

    awaitRows();
    List<Integer> lost = writer.lostRows();
    if (lost.isEmpty()) {
      awaitRedundancy();
      lost = writer.lostRows();
    }
    int rows = writer.acknowledgedCount() - rowsBefore;
    REPORT.add(ROW.formatted(name, rows, lost.size(), writer.takeLongestGap().toSeconds()));
    assertEquals(List.of(), lost, "acknowledged rows that are lost");
    assertEquals(fenced, VmLab.fencedHosts().stream().skip(fencedBefore).toList(), "fenced nodes");
    damaged = false;
  }

  private static void awaitRows() {
    int goal = writer.acknowledgedCount() + ROWS_AROUND_A_FAULT;
    await("the client commits rows", () -> writer.acknowledgedCount() >= goal);
  }

  private static void awaitReboot(String host, String oldBootId) {
    String rebooted = "! grep " + oldBootId + " /proc/sys/kernel/random/boot_id";
    await(host + " has rebooted", () -> succeeds(host, rebooted));
  }
}
