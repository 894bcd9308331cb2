package heartbeat4j.live.resources;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.ProductText;
import heartbeat4j.live.failover.ThreeNodesIT;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Safety;
import heartbeat4j.live.lab.Shell;
import org.junit.jupiter.api.Test;

/** Scripts that hang, or cannot tell whether their resource is active. */
@LabTest
class ScriptResultsIT {
  @Test
  void aHangingStartIsAbortedWhenQuorumIsLost() {
    try (Lab lab =
        ThreeNodesIT.build("node alpha beta gamma", "off", "alpha Svc::disk Svc::db\n")) {
      LabHost alpha = lab.host("alpha");
      alpha.setBehavior("db", "start", "sleep", "86400");
      lab.hosts().forEach(LabHost::startDaemon);
      lab.await("the start hangs", () -> alpha.log("svc.log").contains("db start begin"));

      alpha.silence("eth0");

      lab.await(
          "another node runs the group",
          () -> lab.hosts().stream().anyMatch(it -> it.serves("db")));
      Safety.check(() -> assertFalse(alpha.serves("disk")));
      assertTrue(alpha.log("svc.log").contains("db stop end 0"));
      assertFalse(alpha.log("ha-log").contains(ProductText.GROUP_GIVEN_UP.text()));
    }
  }

  @Test
  void anUnknownStatusNeitherStopsNorReleasesAResource() {
    try (Cluster cluster =
        Cluster.running(
            Pair.BOTH_HEARTBEAT4J,
            "off",
            "monitor Svc::p interval=200ms timeout=20s",
            "env STOPRETRYMAX=1")) {
      LabHost primary = cluster.primary;
      primary.setBehavior("p", "status", "exit", "4");
      cluster.lab.await(
          "the monitor has run five times",
          () ->
              primary.log("svc.log").lines().filter(it -> it.endsWith("p status end 4")).count()
                  >= 5);
      assertFalse(primary.log("svc.log").contains("p stop"));
      Shell.Output status = primary.command("ha", "status");
      assertEquals(6, status.exit());
      assertTrue(status.text().contains("resource Svc::p: status: unknown"), status.text());

      primary.setBehavior("p", "stop", "exit", "1");
      primary.command("hb_standby", "all").mustSucceed();

      cluster.lab.await(
          "the hand-over ends",
          () ->
              primary.log("ha-log").contains("kept on this node") || cluster.secondary.serves("p"));
      Safety.check(() -> assertFalse(cluster.secondary.serves("p")));
    }
  }
}
