package heartbeat4j.live.links;

import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.WireTap;
import heartbeat4j.protocol.model.message.Body;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Each node advertises its deadtime, and its peer uses that value to declare it dead. */
@LabTest
@Tag("long")
class DeadtimeIT {
  @Test
  void eachNodeTimesOutAfterItsAdvertisedDeadtime() {
    try (Cluster cluster = Cluster.build(Pair.HEARTBEAT3_PRIMARY, "off", 1)) {
      LabHost c = cluster.primary;
      LabHost java = cluster.secondary;
      c.writeHaCf(config(12));
      java.writeHaCf(config(3));
      cluster.startAndAwaitGroups();
      WireTap tap = WireTap.open(cluster.lab);
      cluster.lab.await("a beat", () -> tap.count(java, Body.Status.class) > 0);

      java.powerCut();
      cluster.lab.await("C finds us dead", () -> tap.count(c, Body.FenceReport.class) > 0);
      double silence = tap.fromLastBeatToFenceReport(java, c);
      // Its own deadtime is 12 s, ours is 3 s.
      assertTrue(silence >= 3 && silence < 12, "after " + silence + " s");

      java.powerOn();
      java.startDaemon();
      cluster.awaitRscStatus("all", "none");
      c.powerCut();
      cluster.lab.await(
          "we find C dead by its own limit",
          () -> java.log("ha-log").contains("the timeout is 12 s"));
    }
  }

  private static String config(int deadtime) {
    return """
    logfile /var/log/ha-log
    debugfile /var/log/ha-debug
    keepalive 200ms
    warntime 2
    deadtime %d
    initdead 30
    auto_failback off
    bcast eth0
    node primary secondary
    """
        .formatted(deadtime);
  }
}
