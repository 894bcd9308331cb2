package heartbeat4j.live.faults;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.faults.DiskCluster.Mode;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.PowerSwitch;
import heartbeat4j.live.lab.SvcLog;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Partial failures in clusters with quorum; {@link DiskCluster} checks for a second writer. */
@LabTest
@Order(2)
class SharedDiskIT {
  private static final String DISK = "alice Writer::disk\n";
  private static final String FENCED = "deadtime 4\n" + PowerSwitch.LINE;

  @Test
  void anOwnerThatSendsButCannotReceiveIsReplaced() {
    try (DiskCluster cluster = new DiskCluster(3, FENCED, DISK)) {
      cluster.start();
      LabHost owner = cluster.writer();
      DiskCluster.setMode(owner, Mode.SLOW_STOP);

      owner.cut("eth0", "in");

      cluster.awaitTakeoverFrom(owner);
    }
  }

  @Test
  void aSlowlyStoppingOwnerThatReachesOnlyOneOfFourPeersIsNotOvertaken() {
    try (DiskCluster cluster = new DiskCluster(5, FENCED, DISK)) {
      cluster.start();
      LabHost owner = cluster.writer();
      DiskCluster.setMode(owner, Mode.SLOW_STOP);

      cluster.others(owner).subList(0, 3).forEach(peer -> owner.partitionFrom(peer, "out"));

      cluster.awaitTakeoverFrom(owner);
    }
  }

  @ParameterizedTest(name = "reload before the owner dies: {0}")
  @ValueSource(booleans = {true, false})
  @Tag("long")
  void aRenamedGroupWaitsForFencing(boolean reloadFirst) {
    String line = "alice 198.51.100.100/24/eth0 Writer::disk\n";
    try (DiskCluster cluster = new DiskCluster(3, FENCED, line)) {
      cluster.start();
      LabHost owner = cluster.writer();
      List<LabHost> peers = cluster.others(owner);
      String renamed = line.replace(".100/", ".101/");
      Runnable reload =
          () -> peers.forEach(peer -> DiskCluster.reload(peer, renamed).mustSucceed());
      peers.forEach(peer -> peer.write("ha.d/fence-fails", "rw-r--r--", ""));

      if (reloadFirst) {
        reload.run();
      }
      owner.kill();
      cluster.await("fencing fails", () -> peers.stream().anyMatch(peer -> peer.has("log/fence")));
      if (!reloadFirst) {
        reload.run();
      }
      // Longer than deadtime: a node that does not wait has started by then.
      cluster.awaitRecords(100);
      peers.forEach(peer -> peer.remove("ha.d/fence-fails"));

      cluster.awaitTakeoverFrom(owner);
      assertEquals("off", owner.power());
    }
  }

  /**
   * Each path loses bursts of three packets. The periods differ, so a burst of lost vote requests
   * is repeatedly followed by a burst of lost replies.
   */
  @Test
  @Tag("long")
  void losingThreeOfTenPacketsStopsNothing() {
    String directives = "witness carol\nkeepalive 500ms\nwarntime 3\ndeadtime 5";
    try (DiskCluster cluster = new DiskCluster(3, directives, "alice Writer::disk Svc::db\n")) {
      cluster.start();
      LabHost owner = cluster.writer();
      cluster.await("db has started", () -> !SvcLog.of(cluster.lab).completedCalls().isEmpty());
      List<String> before = SvcLog.of(cluster.lab).completedCalls();

      StringBuilder rules = new StringBuilder();
      for (LabHost peer : cluster.others(owner)) {
        rules.append(loss(cluster.lab, owner, peer, 9)).append(loss(cluster.lab, peer, owner, 11));
      }
      cluster.lab.setPacketLoss(0);
      cluster.lab.client().run("nft", rules.toString()).mustSucceed();
      cluster.awaitRecords(500);

      assertEquals(before, SvcLog.of(cluster.lab).completedCalls(), cluster.lab::diagnostics);
      assertTrue(cluster.lab.droppedPackets() >= 40, "the rules have dropped packets");
    }
  }

  /** A rule for the switch's table that {@link Lab#setPacketLoss} creates. */
  private static String loss(Lab lab, LabHost from, LabHost to, int period) {
    return """
    add rule bridge loss forward ip saddr %s oifname p%de0 udp dport 694 \
    numgen inc mod %d < 3 counter name lost drop
    """
        .formatted(from.address(), lab.hosts().indexOf(to) + 1, period);
  }
}
