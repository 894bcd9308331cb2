package heartbeat4j.live.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Heartbeat3Log;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.PowerSwitch;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.Sandbox;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code ha history} through a planned move, a hung disk, a crash and a failover with fencing. */
@LabTest
@Order(2)
class HistoryIT {
  private static final String GROUP = Cluster.FLOATING + "/24/eth0";
  private static final String FILE = "/var/lib/heartbeat/history";

  @Test
  void movesAndFailoversAreTimelinesThatOutliveTheDaemons() {
    Cluster built = Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 1, PowerSwitch.LINE);
    PowerSwitch.install(built.lab);
    try (Cluster cluster = built.startAndAwaitGroups();
        PowerSwitch power = PowerSwitch.of(cluster.lab)) {
      plannedMove(cluster);
      LabHost primary = cluster.primary;
      LabHost secondary = cluster.secondary;

      secondary.kill();
      cluster.awaitAll(primary);

      assertEquals(List.of("secondary"), power.fencedHosts());
      String[] failover = {
        "primary +\\+0 ms  last heartbeat from secondary",
        "ms  node secondary declared dead",
        "ms  fencing secondary",
        "ms  node secondary fenced",
        "ms  acquiring group " + GROUP + " from secondary \\(node failure\\)",
        "ms  started " + GROUP,
        "ms  announced " + GROUP,
        "=> takeover of .* \\(detect \\d+, fence \\d+(, wait \\d+)?, start \\d+[,)]"
      };
      String text = awaitHistory(primary, Cluster.FLOATING, failover);
      assertTrue(text.contains("Missing: secondary: it is down or unreachable"), text);
      assertFalse(text.contains("Svc::s"), text);

      // The killed daemon's events are read from its file and served to the peer.
      secondary.powerOn();
      secondary.startDaemon();
      awaitHistory(
          primary,
          "secondary",
          "secondary .*started Svc::p",
          "primary .*node secondary fenced",
          "secondary .*daemon started");

      cluster.awaitRscStatus("all", "none");
      primary.command("ha", "restart").mustSucceed();
      cluster.awaitRscStatus("all", "none");
      awaitOutput(primary, List.of("explain", Cluster.FLOATING), failover);

      secondary.endDaemon();
      cluster.lab.await("secondary has stopped", () -> !secondary.daemonRuns());
      primary.kill();
      text = awaitHistory(primary, Cluster.FLOATING, failover);
      assertTrue(text.contains("Missing: all other nodes"), text);
    }
  }

  private static void plannedMove(Cluster cluster) {
    LabHost primary = cluster.primary;
    String standby = primary.program().command("hb_standby");
    awaitGroupsRunning(primary);
    primary.run("env", "SUDO_USER=carol", standby, "all").mustSucceed();
    cluster.awaitRscStatus("none", "all");

    for (LabHost reader : cluster.lab.hosts()) {
      awaitHistory(
          reader,
          "primary",
          "primary +carol \\(sudo\\) ran hb_standby all",
          "primary +\\+0 ms  releasing group " + GROUP + " to secondary \\(operator\\)",
          "primary .* ms  stopped Svc::p",
          "primary .* ms  stopped " + GROUP,
          "secondary .* ms  acquiring group " + GROUP,
          "secondary .* ms  started Svc::p",
          "=> takeover of .* from primary to secondary took \\d+ ms"
              + " \\(stop \\d+(, wait \\d+)?, start");
    }
    awaitOutput(primary, List.of("history", "--json"), "group_released[^}]*duration_ms\":0");
    awaitGroupsRunning(primary);
  }

  /** Until then, the next failover would continue the previous outage. */
  private static void awaitGroupsRunning(LabHost observer) {
    awaitOutput(observer, List.of("status"), "2 of 2 groups started");
  }

  /** Opening a FIFO blocks as a hung disk does. */
  @Test
  @Tag("long")
  void aHungDiskDelaysNeitherMovesNorRestartNorShutdown(@TempDir Path directory) {
    try (Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 1)) {
      LabHost primary = cluster.primary;
      primary.run("mkfifo", FILE).mustSucceed();
      cluster.startAndAwaitGroups();

      primary.command("ha", "restart").mustSucceed();
      cluster.awaitRscStatus("local", "local");
      primary.command("hb_takeover", "all").mustSucceed();
      cluster.awaitRscStatus("all", "none");
      assertOnlyRootSeesFreeText(cluster, directory);

      awaitHistory(
          cluster.secondary,
          "primary",
          "primary .*group Svc::s is running",
          "Incomplete: primary: .*the disk does not respond");
      primary.command("heartbeat", "-k").mustSucceed();
      cluster.awaitAll(cluster.secondary);
    }
  }

  @Test
  @Tag("long")
  void aNearlyFullDiskIsLeftToTheStateFilesAndWrittenOnceItHasRoom() {
    try (Sandbox sandbox = new Sandbox()) {
      Path disk = sandbox.mount("lib", "size=5m");
      sandbox.run("fallocate", "-l", "4m", disk + "/filler").mustSucceed();
      sandbox.start();

      sandbox.awaitLog("less than 4 MiB is free");
      String text = sandbox.command("ha", "history").text();
      assertTrue(text.contains("daemon started") && text.contains("in memory only"), text);
      assertEquals("", sandbox.read("lib/history"));

      sandbox.run("rm", disk + "/filler").mustSucceed();
      Await.until(
          "the events are written",
          () -> sandbox.read("ha-log"),
          () -> sandbox.read("lib/history").contains("daemon_started"));
    }
  }

  private static void assertOnlyRootSeesFreeText(Cluster cluster, Path directory) {
    String detail = "handed over to this node";
    String ha = Program.publicCopy(directory) + "/bin/ha";
    String[] asNobody = {
      "setpriv", "--reuid=65534", "--regid=65534", "--clear-groups", ha, "history"
    };
    awaitHistory(cluster.primary, "primary", detail, "started Svc::s");

    String text = cluster.primary.run(asNobody).text();

    assertTrue(text.contains("started Svc::s"), text);
    assertFalse(text.contains(detail), text);
  }

  @Test
  @Tag("long")
  void aHeartbeat3PeerIsNamedAsMissingAndItsFailureIsATimeline() {
    LabCondition.need(Pair.HEARTBEAT4J_PRIMARY);
    try (Cluster cluster = Cluster.running(Pair.HEARTBEAT4J_PRIMARY, "off")) {
      awaitHistory(cluster.primary, "secondary", "Missing: secondary: it runs version 3 or older");
      Heartbeat3Log.assertClean(cluster.secondary);

      cluster.secondary.powerCut();
      cluster.awaitAll(cluster.primary);

      awaitHistory(
          cluster.primary,
          "Svc::s",
          "\\+0 ms  last heartbeat from secondary",
          "=> takeover of Svc::s from secondary to primary took");
    }
  }

  /** Waits until lines that match these patterns appear in this order. */
  private static String awaitHistory(LabHost host, String name, String... patterns) {
    return awaitOutput(host, List.of("history", "--since", "1h", name), patterns);
  }

  private static String awaitOutput(LabHost host, List<String> arguments, String... patterns) {
    List<String> outputs = new ArrayList<>(List.of(""));
    String pattern = "(?s:.*)" + String.join("(?s:.*)", patterns) + "(?s:.*)";
    Await.until(
        "ha " + arguments + " on " + host.name() + " shows " + List.of(patterns),
        outputs::getLast,
        () -> {
          outputs.add(host.command("ha", arguments.toArray(String[]::new)).text());
          return outputs.getLast().matches(pattern);
        });
    return outputs.getLast();
  }
}
