package heartbeat4j.live.resources;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.ArpWatch;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.SvcLog;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A service dies while its node lives. */
@LabTest
class MonitorIT {
  private static final String MONITOR = "monitor Svc::p interval=500ms fall=2 restart=1";

  private static void crashService(LabHost host, String service) {
    host.run("rm", "/run/svc-" + service).mustSucceed();
  }

  @Test
  void aFailingServiceIsRestartedOnceAndThenMovedUntilItIsCleared() {
    try (Cluster cluster = Cluster.running("on", MONITOR)) {
      theFirstFailureRestartsTheServiceInPlace(cluster);
      theSecondFailureMovesTheGroupUntilItIsCleared(cluster);
    }
  }

  private static void theFirstFailureRestartsTheServiceInPlace(Cluster cluster) {
    try (ArpWatch watch = ArpWatch.start(cluster.lab, Cluster.FLOATING)) {
      watch.awaitOwners("primary");

      crashService(cluster.primary, "p");

      cluster.awaitOwner("p", cluster.primary);
      cluster.awaitRscStatus("local", "local");
      assertEquals(2, SvcLog.of(cluster.lab).count("primary", "p", "start"));
      assertEquals(0, SvcLog.of(cluster.lab).count("secondary", "p", "start"));
      watch.awaitOwners("primary");
    }
  }

  private static void theSecondFailureMovesTheGroupUntilItIsCleared(Cluster cluster) {
    crashService(cluster.primary, "p");

    cluster.awaitOwner("p", cluster.secondary);
    cluster.assertAddressOn(cluster.secondary);
    cluster.awaitRscStatus("none", "all");
    String statusText = cluster.primary.command("ha", "status", "--verbose").text();
    assertEquals(true, statusText.contains("Svc::p"), statusText);

    var cleared = cluster.secondary.command("ha", "clear", Cluster.FLOATING + "/24/eth0");

    cleared.mustSucceed();
    assertEquals(
        List.of("primary: cleared the failed checks of Svc", "secondary: nothing to clear"),
        cleared.text().lines().toList());

    cluster.awaitOwner("p", cluster.primary);
    cluster.awaitRscStatus("local", "local");
    SvcLog.of(cluster.lab).assertNeverOnTwoHosts();
  }

  @Test
  @Tag("long")
  void aServiceThatRunsButFailsItsCommandIsRestartedAndThenMoved() {
    String line = "monitor Svc::p interval=500ms grace=0 command=\"test ! -e /run/sick -a s3cret\"";
    try (Cluster cluster = Cluster.running("on", line)) {
      cluster.primary.run("touch", "/run/sick").mustSucceed();

      cluster.awaitOwner("p", cluster.secondary);

      assertEquals(2, SvcLog.of(cluster.lab).count("primary", "p", "stop"));
      SvcLog.of(cluster.lab).assertNeverOnTwoHosts();
      String status = cluster.primary.command("ha", "status", "--verbose").text();
      assertTrue(status.matches("(?s).*\nSvc::p +status and command .*"), status);
      cluster.primary.awaitLog("Svc::p fails its command check: exit code 1");
      String log = cluster.primary.log("ha-log");
      String history = cluster.primary.command("ha", "history").text();
      assertFalse((status + log + history).contains("s3cret"), status + log + history);
    }
  }

  @Test
  void aSlowServiceGetsItsGracePeriodAndAnAgentItsOwnTimeouts() {
    String grace = "monitor Svc::p interval=100ms timeout=5s restart=0 grace=1h";
    try (Cluster cluster = Cluster.build("off", 1, grace, "resource_timeout Agent start=20m")) {
      LabHost primary = cluster.primary;
      for (LabHost host : cluster.lab.hosts()) {
        host.write(
            "ha.d/haresources", "rw-r--r--", Cluster.RESOURCES.replace("Svc::p", "Agent Svc::p"));
        host.write(
            "ha.d/resource.d/Agent",
            "rwxr-xr-x",
            """
            #!/bin/sh
            [ $1 = status ] || echo $1 $OCF_RESKEY_CRM_meta_timeout >>/var/log/timeouts
            exec /etc/ha.d/resource.d/Svc agent $1
            """);
      }
      primary.setBehavior("p", "status", "exit", "3");
      cluster.startAndAwaitGroups();
      cluster.lab.await(
          "many checks have failed",
          () -> SvcLog.of(cluster.lab).count("primary", "p", "status") > 6);
      assertEquals(0, SvcLog.of(cluster.lab).count("primary", "p", "stop"));
      String status = primary.command("ha", "status", "--verbose").text();
      assertTrue(status.contains("in its start grace period"), status);

      primary.clearBehavior("p", "status", "exit");
      cluster.lab.await("it is ready", () -> primary.log("ha-log").contains("Svc::p is ready"));
      primary.write(
          "ha.d/ha.cf", "rw-r--r--", primary.read("ha.d/ha.cf").replace("start=20m", "stop=90"));
      primary.command("ha", "reload").mustSucceed();
      crashService(primary, "p");

      cluster.awaitOwner("p", cluster.secondary);
      assertEquals(
          List.of("start 1200000", "stop 90000"), primary.log("timeouts").lines().toList());
    }
  }
}
