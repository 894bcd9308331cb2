package heartbeat4j.live.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.ArpWatch;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.lab.SvcLog;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A daemon that is restarted, on purpose or not, moves nothing when the next one comes in time. */
@LabTest
class PlannedRestartIT {
  /** A busy machine may take long to start a daemon, or stall for longer than a second. */
  private static final String LONG_TIMEOUTS = "initdead 120\ndeadtime 10";

  /** Like a command that times out, but without the wait. */
  private static final String SEND_AND_LEAVE =
      "IO::Socket::UNIX->new('/run/heartbeat/control')->print(@ARGV) or die";

  private static String pid(LabHost host) {
    return host.command("heartbeat", "-s").line().replaceAll(".*\\[pid (\\d+).*", "$1");
  }

  private static void assertNothingMoved(Cluster cluster, ArpWatch watch) {
    cluster.awaitRscStatus("local", "local");
    watch.assertNeverOnTwoHosts();
    assertTrue(
        watch.all().isAnsweredOnlyBy("primary", ArpWatch.TOLERATED_GAP), watch.all()::toString);
    SvcLog log = SvcLog.of(cluster.lab);
    assertEquals(List.of(), log.completedCalls().stream().filter(l -> l.endsWith("stop")).toList());
    assertEquals(1, log.count("primary", "p", "start"));
    assertEquals(1, log.count("secondary", "s", "start"));
  }

  @Test
  void aPlannedRestartAndAQuickRecoveryFromACrashMoveNothing() {
    try (Cluster cluster = Cluster.running(Pair.BOTH_HEARTBEAT4J, "on", LONG_TIMEOUTS);
        ArpWatch watch = ArpWatch.start(cluster.lab, Cluster.FLOATING)) {
      watch.awaitOwners("primary");
      eachNodeIsRestartedAndNothingMoves(cluster, watch);
      aFullStateDirectoryPreventsARestart(cluster, watch);
      aKilledDaemonThatIsStartedWithinItsLeaseMovesNothing(cluster, watch);
      requestsOfACommandThatHasEndedAreNotCarriedOut(cluster, watch);
      aRestartOutlastsASlowPeerAndASignal(cluster, watch);
      theNextDaemonKnowsThatItsPeerHasShutDown(cluster);
    }
  }

  private static void eachNodeIsRestartedAndNothingMoves(Cluster cluster, ArpWatch watch) {
    for (LabHost host : cluster.lab.hosts()) {
      String before = pid(host);
      host.command("ha", "restart", "--within", "90").mustSucceed();
      assertNotEquals(before, pid(host));
      cluster.awaitRscStatus("local", "local");
    }

    assertNothingMoved(cluster, watch);
    // The lease that was extended for the restart is back to normal.
    String shown = address(cluster.primary);
    assertTrue(shown.matches("(?s).*valid_lft ([1-9]|10)sec.*"), shown);
  }

  private static void aFullStateDirectoryPreventsARestart(Cluster cluster, ArpWatch watch) {
    LabHost host = cluster.primary;
    String state = "/var/lib/heartbeat";
    String before = pid(host);
    host.run("mount", "-t", "tmpfs", "-o", "size=4k", "tmpfs", state).mustSucceed();
    host.run("fallocate", "-l", "4096", state + "/filler");

    Shell.Output restart = host.command("ha", "restart");
    Shell.Output stop = host.command("ha", "restart", "--stop");
    Shell.Output check = host.command("ha", "check");
    host.run("umount", "-l", state).mustSucceed();

    assertEquals(List.of(1, 1), List.of(restart.exit(), stop.exit()));
    for (Shell.Output output : List.of(restart, stop, check)) {
      assertTrue(output.text().contains("df -h " + state), output.text());
    }
    assertEquals(before, pid(host));
    assertNothingMoved(cluster, watch);
  }

  private static void requestsOfACommandThatHasEndedAreNotCarriedOut(
      Cluster cluster, ArpWatch watch) {
    LabHost host = cluster.primary;
    String before = pid(host);
    List<String> requests = List.of("standby all", "reload", "restart 30");
    host.pause();
    for (String request : requests) {
      host.run("perl", "-MIO::Socket::UNIX", "-le", SEND_AND_LEAVE, request).mustSucceed();
    }
    host.resume();
    for (String request : requests) {
      awaitLog(cluster, 0, "Request \"%s\" was not carried out".formatted(request));
    }

    signalWaitingRestart(cluster, "KILL");
    awaitLog(cluster, 0, "Restart refused: the command that requested it has ended");
    cluster.secondary.resume();

    assertEquals(before, pid(host));
    assertNothingMoved(cluster, watch);
  }

  private static void aRestartOutlastsASlowPeerAndASignal(Cluster cluster, ArpWatch watch) {
    int logged = cluster.primary.log("ha-log").length();

    signalWaitingRestart(cluster, "TERM");
    cluster.secondary.resume();

    awaitLog(cluster, logged, "Starting heartbeat");
    assertNothingMoved(cluster, watch);
  }

  /** Pauses the peer, and signals an "ha restart" that waits for its acknowledgement. */
  private static void signalWaitingRestart(Cluster cluster, String signal) {
    LabHost host = cluster.primary;
    int logged = host.log("ha-log").length();
    cluster.secondary.pause();
    String command = "echo $$ >/var/log/restart.pid; exec $0 restart --within 90";
    host.runInBackground("restart", "sh", "-c", command, host.program().command("ha"));
    awaitLog(cluster, logged, "Announcing a restart");
    host.run("kill", "-" + signal, host.log("restart.pid").strip()).mustSucceed();
  }

  private static void awaitLog(Cluster cluster, int from, String text) {
    cluster.lab.await(text, () -> cluster.primary.log("ha-log").indexOf(text, from) >= 0);
  }

  private static void theNextDaemonKnowsThatItsPeerHasShutDown(Cluster cluster) {
    LabHost host = cluster.primary;
    cluster.secondary.command("heartbeat", "-k").mustSucceed();
    cluster.awaitOwner("s", host);
    host.command("ha", "restart", "--within", "90").mustSucceed();

    cluster.lab.await("the new daemon has settled", () -> host.rscStatus().equals("all"));
    host.awaitLog("Not waiting for node secondary");
    assertEquals(0, SvcLog.of(cluster.lab).count("primary", "p", "stop"));
  }

  private static String address(LabHost host) {
    return host.run("ip", "-o", "addr", "show", "to", Cluster.FLOATING).text();
  }

  private static void aKilledDaemonThatIsStartedWithinItsLeaseMovesNothing(
      Cluster cluster, ArpWatch watch) {
    String config =
        Cluster.config("off", "bcast eth0") + "initdead 120\ndeadtime 90\naddress_lease 70\n";
    for (LabHost host : cluster.lab.hosts()) {
      host.write("ha.d/ha.cf", "rw-r--r--", config);
      host.command("heartbeat", "-r").mustSucceed();
    }
    cluster.lab.await(
        "the long lease applies",
        () -> address(cluster.primary).matches("(?s).*valid_lft (6\\d|70)sec.*"));

    cluster.primary.kill();
    cluster.primary.startDaemon();

    cluster.lab.await(
        "the new daemon has settled", () -> cluster.primary.rscStatus().equals("local"));
    assertNothingMoved(cluster, watch);
  }

  @Test
  void aDaemonThatComesTooLateIsWaitedForAndThenReplaced() {
    try (Cluster cluster = Cluster.running(Pair.BOTH_HEARTBEAT4J, "off");
        ArpWatch watch = ArpWatch.start(cluster.lab, Cluster.FLOATING)) {
      watch.awaitOwners("primary");
      cluster.primary.command("ha", "restart", "--stop", "--within", "6").mustSucceed();
      assertFalse(cluster.primary.daemonRuns());

      watch.awaitOwners("secondary");

      watch.assertNeverOnTwoHosts();
      cluster.secondary.awaitLog("the timeout is 7.6 s");
    }
  }

  @Test
  void withAHeartbeat3PeerNothingIsLeftRunningAndTheGroupsMoveFirst() {
    try (Cluster cluster = Cluster.running(Pair.HEARTBEAT4J_PRIMARY, "off")) {
      Shell.Output refused = cluster.primary.command("ha", "restart");
      assertEquals(1, refused.exit());
      assertTrue(refused.text().contains("secondary runs Heartbeat 3"), refused.text());
      cluster.awaitOwner("p", cluster.primary);

      Shell.Output stopped = cluster.primary.command("ha", "restart", "--stop");

      assertEquals(0, stopped.exit(), stopped.text());
      assertTrue(stopped.text().contains("its groups move to another node"));
      cluster.awaitOwner("p", cluster.secondary);
      SvcLog.of(cluster.lab).assertNeverOnTwoHosts();
    }
  }
}
