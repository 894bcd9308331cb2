package heartbeat4j.live.fencing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.failover.ThreeNodesIT;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.HeartbeatArrival;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.PowerSwitch;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.lab.SvcLog;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A custom script powers off hosts that are silent, or whose services do not stop. */
@LabTest
class FenceCommandIT {
  private static Cluster pair(String... lines) {
    Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 1, lines);
    PowerSwitch.install(cluster.lab);
    return cluster.startAndAwaitGroups();
  }

  /** Boots the fenced primary and gives its group back to it. */
  private static void restorePrimary(Cluster cluster, PowerSwitch power) {
    power.exclusively(cluster.primary::powerOn);
    cluster.primary.startDaemon();
    cluster.awaitRscStatus("none", "all");
    cluster.primary.command("hb_takeover", "local").mustSucceed();
    cluster.awaitOwner("p", cluster.primary);
    cluster.awaitRscStatus("local", "local");
  }

  @Test
  void aHostIsFencedWhenItIsSilentAndOnRequest() {
    try (Cluster cluster = pair(PowerSwitch.LINE);
        PowerSwitch power = PowerSwitch.of(cluster.lab)) {
      aSilentHostIsPoweredOffBeforeTheTakeover(cluster, power);
      restorePrimary(cluster, power);
      theStatusFollowsTheLatestTest(cluster);
      anOperatorPreviewsAndRequestsFencing(cluster, power);
    }
  }

  private static void aSilentHostIsPoweredOffBeforeTheTakeover(Cluster cluster, PowerSwitch power) {
    cluster.secondary.write("ha.d/fence-fails", "rw-r--r--", "");
    cluster.primary.kill();
    cluster.lab.await(
        "the script fails", () -> cluster.secondary.log("ha-log").contains("the switch is broken"));
    String status = cluster.secondary.command("ha", "status", "--verbose").text();
    assertTrue(status.contains("resetting primary"), status);
    assertTrue(status.contains("ha fence-confirm primary"), status);
    SvcLog.of(cluster.lab).assertNotStarted("secondary", "p");
    assertEquals("on", cluster.primary.power());
    aReloadDoesNotReplaceAServiceMeanwhile(cluster.secondary);

    cluster.secondary.remove("ha.d/fence-fails");
    cluster.awaitAll(cluster.secondary);

    assertEquals(List.of("primary"), power.fencedHosts());
    assertTrue(
        cluster.secondary.log("fence").contains("primary: it is dead and may still run something"));
  }

  private static void aReloadDoesNotReplaceAServiceMeanwhile(LabHost owner) {
    owner.write("ha.d/haresources", "rw-r--r--", Cluster.RESOURCES.replace("Svc::s", "Svc::new"));

    Shell.Output refused = owner.command("ha", "reload");

    assertEquals(1, refused.exit(), refused::text);
    assertTrue(refused.text().contains("primary has not been fenced"), refused::text);
    assertTrue(owner.serves("s"));
    String status = owner.command("ha", "status", "--json").text();
    assertTrue(status.contains("the reload was refused: primary has not been fenced"), status);
    owner.write("ha.d/haresources", "rw-r--r--", Cluster.RESOURCES);
  }

  @Test
  void inAPartitionedPairTheNodeWithMoreGroupsFencesItsPeer() {
    try (Cluster cluster = pair(PowerSwitch.LINE, "fence_delay 8");
        PowerSwitch power = PowerSwitch.of(cluster.lab)) {
      cluster.secondary.command("hb_takeover", "all").mustSucceed();
      cluster.awaitRscStatus("none", "all");
      // The secondary goes first only once the primary has acknowledged its new groups.
      HeartbeatArrival.await(cluster.lab, cluster.primary);
      HeartbeatArrival.await(cluster.lab, cluster.secondary);

      cluster.primary.cut("eth0", "both");
      cluster.lab.await("primary is off", () -> cluster.primary.power().equals("off"));
      cluster.awaitAll(cluster.secondary);

      assertEquals(List.of("primary"), power.fencedHosts());
      assertEquals("on", cluster.secondary.power());
    }
  }

  private static void theStatusFollowsTheLatestTest(Cluster cluster) {
    LabHost host = cluster.secondary;
    assertFalse(reportsDeviceFailure(host), "the last attempt has succeeded");
    String script = host.read("ha.d/fence");
    host.write("ha.d/fence", "rw-r--r--", script);

    Shell.Output failed = host.command("ha", "fence", "--dry-run", "primary");
    assertEquals(1, failed.exit(), failed.text());
    assertTrue(failed.text().contains("is not executable"), failed.text());
    assertTrue(reportsDeviceFailure(host));

    host.write("ha.d/fence", "rwxr-xr-x", script);
    host.command("ha", "reload").mustSucceed();
    cluster.lab.await("the reload tests the device", () -> !reportsDeviceFailure(host));
    cluster.lab.await(
        "the history shows the failed and the passed test",
        () -> {
          String history = host.command("ha", "history").text();
          return history.contains("test of the fence device failed")
              && history.contains("test of the fence device passed");
        });
  }

  private static boolean reportsDeviceFailure(LabHost host) {
    return host.command("ha", "status", "--json").text().contains(" is not operational: ");
  }

  private static void anOperatorPreviewsAndRequestsFencing(Cluster cluster, PowerSwitch power) {
    LabHost secondary = cluster.secondary;
    String dry = secondary.command("ha", "fence", "--dry-run", "primary").text();
    assertTrue(dry.contains("would run   " + PowerSwitch.PATH + " primary"), dry);
    assertTrue(dry.contains("no: it is alive"), dry);
    assertNotEquals(0, secondary.command("ha", "fence", "primary").exit());
    Shell.Output own = secondary.command("ha", "fence", "--yes", "secondary");
    assertTrue(own.text().contains("cannot fence itself"), own.text());
    assertEquals(List.of("primary"), power.fencedHosts(), "only the earlier fencing");

    secondary.command("ha", "fence", "--yes", "primary").mustSucceed();

    cluster.awaitAll(secondary);
    assertEquals(List.of("primary", "primary"), power.fencedHosts());
  }

  @Test
  void aHostWhoseServiceDoesNotStopRebootsOrRequestsFencing() {
    try (Cluster cluster = pair(PowerSwitch.LINE, "env STOPRETRYMAX=2");
        PowerSwitch power = PowerSwitch.of(cluster.lab)) {
      aStopFailureRebootsTheHostByDefault(cluster, power);

      LabHost primary = cluster.primary;
      primary.clearBehavior("p", "stop", "exit");
      primary.write(
          "ha.d/ha.cf", "rw-r--r--", primary.read("ha.d/ha.cf") + "on_stop_failure fence-me\n");
      restorePrimary(cluster, power);
      aStopFailureRequestsFencingWithFenceMe(cluster, power);
    }
  }

  private static void aStopFailureRebootsTheHostByDefault(Cluster cluster, PowerSwitch power) {
    cluster.primary.setBehavior("p", "stop", "exit", "1");
    cluster.primary.command("hb_standby", "all").mustSucceed();

    // In the lab, a reboot ends the host's first process, and the host stays off.
    cluster.lab.await("primary is off", () -> cluster.primary.power().equals("off"));
    assertTrue(cluster.primary.log("reboots").contains("failed to stop"));
    cluster.awaitAll(cluster.secondary);

    assertTrue(cluster.primary.log("ha-log").contains("Resource STOP failure. Reboot required!"));
    assertEquals(List.of("primary"), power.fencedHosts());
  }

  private static void aStopFailureRequestsFencingWithFenceMe(Cluster cluster, PowerSwitch power) {
    int logged = cluster.secondary.log("fence").length();
    cluster.primary.setBehavior("p", "stop", "exit", "1");
    cluster.primary.command("hb_standby", "all").mustSucceed();

    cluster.awaitAll(cluster.secondary);

    assertEquals(List.of("primary", "primary"), power.fencedHosts());
    String requests = cluster.secondary.log("fence").substring(logged);
    assertTrue(requests.contains("primary: it asks for it"), requests);
  }

  @Test
  void ofThreeNodesTheFirstFencesASilentHostAndTheOtherWaits() {
    try (Lab lab = ThreeNodesIT.build("node alpha beta gamma", "on", ThreeNodesIT.RESOURCES)) {
      PowerSwitch.install(lab);
      for (LabHost host : lab.hosts()) {
        host.write("ha.d/ha.cf", "rw-r--r--", host.read("ha.d/ha.cf") + PowerSwitch.LINE + "\n");
      }
      lab.hosts().forEach(LabHost::startDaemon);
      ThreeNodesIT.awaitPreferredOwners(lab);
      try (PowerSwitch power = PowerSwitch.of(lab)) {
        lab.host("alpha").write("ha.d/fence-fails", "rw-r--r--", "");
        lab.host("gamma").kill();
        lab.await(
            "the script fails",
            () -> lab.host("alpha").log("ha-log").contains("the switch is broken"));
        SvcLog.of(lab).assertNotStarted("alpha", "c");
        assertEquals("", lab.host("beta").log("fence"));

        lab.host("alpha").remove("ha.d/fence-fails");
        ThreeNodesIT.awaitOwner(lab, "c", "alpha");

        assertEquals(List.of("gamma"), power.fencedHosts());
        lab.await("beta knows", () -> lab.host("beta").log("ha-log").contains("Node gamma is off"));
      }
    }
  }
}
