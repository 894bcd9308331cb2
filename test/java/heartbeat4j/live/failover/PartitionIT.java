package heartbeat4j.live.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.ProductText;
import heartbeat4j.live.lab.AcceptanceRow;
import heartbeat4j.live.lab.ClientProbe;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Heartbeat3Log;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Pairs;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.RowCluster;
import heartbeat4j.live.lab.Safety;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** Links fail and daemons stall; in the end each group has exactly one owner. */
@LabTest
@Order(2)
class PartitionIT {
  @ParameterizedTest
  @Pairs
  void afterACutCableIsHealedEachGroupRunsOnce(Pair pair) {
    RowCluster.run(
        () -> RowCluster.build(pair, "off", "deadtime 4", "warntime 2"),
        rows -> {
          rows.coldStart();
          cutForAMoment(rows);
          cutAndHeal(rows);
          Heartbeat3Log.assertClean(
              rows.lab, Heartbeat3Log.Tolerated.LOSS, Heartbeat3Log.Tolerated.PARTITION);
          if (pair == Pair.underTest()) {
            rows.failBack();
            oneWayCutAndHeal(rows);
          }
        });
  }

  /** For less than deadtime: lost packets are retransmitted, and nothing moves. */
  private static void cutForAMoment(RowCluster rows) {
    rows.mark();
    rows.primary.silence("eth0");
    rows.primary.heal("eth0");
    rows.primary.command("hb_standby", "all").mustSucceed();
    rows.awaitMoves("p", PlannedMovesIT.TO_SECONDARY);
    rows.awaitRscStatus("none", "all");
    rows.primary.command("hb_takeover", "local").mustSucceed();
    rows.awaitRscStatus("local", "local");
    rows.awaitMoves("s");
  }

  private static void cutAndHeal(RowCluster rows) {
    rows.primary.silence("eth0");
    for (LabHost host : rows.lab.hosts()) {
      rows.awaitRuns(host, "p1", "p2", "s1");
      rows.awaitLog(host, "node " + rows.other(host).name() + ": is dead");
    }
    List<String> daemons = daemonPids(rows);
    rows.mark();
    rows.primary.heal("eth0");
    rows.await("each group runs once, both agree", () -> hasOneOwnerEach(rows));
    int moves = rows.moves().size();
    rows.assertMovedAfter(Duration.ofSeconds(3), moves);
    if (rows.pair == Pair.BOTH_HEARTBEAT3) {
      rows.record(AcceptanceRow.PARTITION, rows.elapsedRemark());
      return;
    }
    assertEquals(daemons, daemonPids(rows), "ours went on, no restart");
    rows.record(
        AcceptanceRow.PARTITION,
        "ok, better: our node serves through it, nothing waits for a restart");
    rows.record(AcceptanceRow.PARTITION, rows.elapsedRemark());
    for (LabHost host : rows.lab.hosts()) {
      boolean isHeartbeat4j = host.program() == Program.HEARTBEAT4J;
      assertTrue(
          !isHeartbeat4j || rows.pair == Pair.BOTH_HEARTBEAT4J || host.rscStatus().equals("all"));
    }
  }

  /** The process of each of our daemons. */
  private static List<String> daemonPids(RowCluster rows) {
    return rows.lab.hosts().stream()
        .filter(h -> h.program() == Program.HEARTBEAT4J)
        .map(h -> h.run("cat", "/run/heartbeat.pid").line())
        .toList();
  }

  private static boolean hasOneOwnerEach(RowCluster rows) {
    return List.of("p1", "p2", "s1").stream().allMatch(rows::runsOnce)
        && List.of("local local", "none all", "all none")
            .contains(rows.primary.rscStatus() + " " + rows.secondary.rscStatus());
  }

  /** Primary still receives heartbeats, but its own are lost. */
  private static void oneWayCutAndHeal(RowCluster rows) {
    rows.primary.cut("eth0", "out");
    rows.awaitRuns(rows.secondary, "p1", "p2");

    rows.primary.heal("eth0");
    rows.await("each group runs once", () -> hasOneOwnerEach(rows));
  }

  /** Heartbeat 3 receives all packets meanwhile, and has no message to cancel a handover. */
  @Test
  void heartbeat3TakesPartInTheNextHandoverAfterACancelledOne() {
    RowCluster.run(
        () -> RowCluster.build(Pair.HEARTBEAT4J_PRIMARY, "off"),
        rows -> {
          rows.coldStart();
          cancelHandoverAndRequestAnother(rows, rows.secondary, "s1");
          rows.failBack();
          cancelHandoverAndRequestAnother(rows, rows.primary, "p1");
        });
  }

  private static void cancelHandoverAndRequestAnother(
      RowCluster rows, LabHost releaser, String slow) {
    int logged = rows.primary.log("ha-log").length();
    rows.mark();
    releaser.setBehavior(slow, "stop", "sleep", "9");
    releaser.command("hb_standby", "local").mustSucceed();
    rows.awaitBegin(releaser, slow, "stop");
    rows.secondary.partitionFrom(rows.primary, "out");
    awaitPrimaryLog(rows, logged, "Cancelling pending standby operation");
    releaser.clearBehavior(slow, "stop", "sleep");

    rows.secondary.reconnectTo(rows.primary);

    awaitPrimaryLog(rows, logged, "Closing the cancelled handover with secondary");
    rows.await("each group runs once, both agree", () -> hasOneOwnerEach(rows));
    rows.primary.command("hb_standby", "all").mustSucceed();
    rows.awaitRscStatus("none", "all");
    rows.awaitRuns(rows.secondary, "p1", "p2", "s1");
  }

  private static void awaitPrimaryLog(RowCluster rows, int offset, String text) {
    rows.await(
        "primary logs: " + text, () -> rows.primary.log("ha-log").indexOf(text, offset) >= 0);
  }

  /**
   * If an address still answers after its lease should have expired, its daemon is still running.
   */
  @Test
  void whereOnlyHeartbeatsAreLostAddressesStayWhereTheyAre() {
    String disk = "primary Svc::disk 198.51.100.101/24/eth0\n";
    try (Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 2)) {
      for (LabHost host : cluster.lab.hosts()) {
        String config = host.read("ha.d/ha.cf").replace("bcast eth0 eth1", "bcast eth1");
        host.write("ha.d/ha.cf", "rw-r--r--", config);
        host.write("ha.d/haresources", "rw-r--r--", Cluster.RESOURCES + disk);
      }
      cluster.startAndAwaitGroups();
      cluster.primary.silence("eth1");
      String left = "the peer is probably running";
      cluster.lab.await(
          "p is left to primary", () -> cluster.secondary.log("ha-log").contains(left));
      cluster.assertAddressOn(cluster.primary);
      Safety.check(() -> assertFalse(cluster.secondary.serves("p")));

      cluster.primary.heal("eth1");
      cluster.awaitRscStatus("local", "local");
      assertFalse(
          cluster
              .primary
              .log("ha-log")
              .contains(ProductText.GROUP_RELEASING_PREFIX.text() + "primary"));
      cluster.assertAddressOn(cluster.primary);

      cluster.primary.silence("eth1");
      cluster.lab.await(
          "p is left to primary again",
          () -> cluster.secondary.log("ha-log").split(left, -1).length > 2);
      assertFalse(cluster.secondary.log("ha-log").contains("Svc disk start"));
      cluster.primary.kill();
      cluster.lab.await("p runs on secondary", () -> cluster.secondary.serves("p"));
      cluster.lab.await("the disk too", () -> cluster.secondary.serves("disk"));
      cluster.assertAddressOn(cluster.secondary);
    }
  }

  @Test
  void pausedDaemonIsReplacedAndAfterItsReturnEachGroupRunsOnce() {
    try (Cluster cluster = Cluster.running("off")) {
      ClientProbe probe = ClientProbe.start(cluster.lab, Cluster.FLOATING);
      probe.awaitAnswerFrom("primary");

      cluster.primary.pause();
      cluster.lab.await("p runs on secondary", () -> cluster.secondary.serves("p"));
      probe.awaitAnswerFrom("secondary");

      cluster.primary.resume();
      cluster.lab.await(
          "each group runs on exactly one node",
          () -> cluster.owners("p").size() == 1 && cluster.owners("s").size() == 1);
      // The address is stopped after its service.
      cluster.lab.await(
          "one node has released the address",
          () -> !cluster.lab.hosts().stream().allMatch(h -> h.holds(Cluster.FLOATING)));
      String owner = cluster.owners("p").getFirst();
      cluster.assertAddressOn(cluster.lab.host(owner));
      ClientProbe.start(cluster.lab, Cluster.FLOATING).awaitAnswerFrom(owner);
    }
  }
}
