package heartbeat4j.live.fencing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.AcceptanceRow;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Heartbeat3Log;
import heartbeat4j.live.lab.Interop;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Pairs;
import heartbeat4j.live.lab.Safety;
import heartbeat4j.live.lab.SvcLog;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;

/** A node dies and is fenced before its groups are taken over, with cluster-glue's devices. */
@LabTest
@Tag("smoke")
class FencingIT {

  /** Logs each fencing result with its time. */
  private static final String HANDLER =
      """
      #!/bin/sh
      echo "$(date +%s.%N) $HA_node $HA_result" >>/var/log/stonith
      """;

  private static Cluster cluster(Pair pair, String... lines) {
    Cluster cluster = Cluster.build(pair, "off", 1, lines);
    for (LabHost host : cluster.lab.hosts()) {
      host.write("ha.d/rc.d/stonith", "rwxr-xr-x", HANDLER);
    }
    return cluster.startAndAwaitGroups();
  }

  private static List<String> results(LabHost host) {
    return host.log("stonith").lines().map(l -> l.substring(l.indexOf(' ') + 1)).toList();
  }

  private static double firstStart(Cluster cluster, String host) {
    return SvcLog.of(cluster.lab).lines().stream()
        .filter(l -> l.isBegin() && l.call().equals(host + " p start"))
        .mapToDouble(SvcLog.Line::at)
        .findFirst()
        .orElseThrow();
  }

  @ParameterizedTest
  @Pairs
  void deadNodeIsFencedOnlyIfItHeldResources(Pair pair) {
    try (Cluster cluster = cluster(pair, "stonith_host * null primary secondary")) {
      nodeWithoutResourcesIsNotFenced(cluster);
      cluster.primary.startDaemon();
      cluster.awaitRscStatus("none", "all");
      cluster.primary.command("hb_takeover", "local").mustSucceed();
      cluster.awaitRscStatus("local", "local");
      cluster.awaitOwner("p", cluster.primary);
      ownerIsFencedBeforeTheTakeover(cluster);
      Heartbeat3Log.assertClean(cluster.lab);
      Interop.recordPass(AcceptanceRow.FENCING, pair);
    }
  }

  private static void nodeWithoutResourcesIsNotFenced(Cluster cluster) {
    cluster.primary.command("hb_standby", "all").mustSucceed();
    cluster.awaitRscStatus("none", "all");

    cluster.primary.kill();

    cluster.lab.await("the result is announced", () -> !results(cluster.secondary).isEmpty());
    assertEquals(List.of("primary unneeded"), results(cluster.secondary));
    cluster.awaitAll(cluster.secondary);
  }

  private static void ownerIsFencedBeforeTheTakeover(Cluster cluster) {
    int logged = cluster.secondary.log("ha-log").length();
    cluster.primary.kill();
    cluster.lab.await("p runs on secondary", () -> cluster.secondary.serves("p"));
    cluster.lab.await("the result is announced", () -> results(cluster.secondary).size() > 1);

    assertEquals(List.of("primary unneeded", "primary OK"), results(cluster.secondary));
    String line = "Resetting node primary with [";
    cluster.lab.await(line, () -> cluster.secondary.log("ha-log").indexOf(line, logged) >= 0);
    cluster.awaitAll(cluster.secondary);
  }

  @ParameterizedTest
  @Pairs
  void takeoverWaitsForManualFencing(Pair pair) {
    try (Cluster cluster = cluster(pair, "stonith_host * meatware primary secondary")) {
      cluster.primary.kill();
      cluster.lab.await(
          "a person is asked",
          () -> cluster.secondary.run("test", "-p", "/run/meatware.primary").exit() == 0);
      // Long enough for a takeover that does not wait.
      for (int i = 0; i < 5; i++) {
        Safety.check(() -> assertNotEquals("all", cluster.secondary.rscStatus()));
      }
      SvcLog.of(cluster.lab).assertNotStarted("secondary", "p");
      assertEquals(List.of(), results(cluster.secondary));

      String confirmed = cluster.secondary.run("date", "+%s.%N").line();
      cluster.secondary.run("sh", "-c", "echo y | timeout 20 meatclient -c primary").mustSucceed();

      cluster.lab.await("p runs on secondary", () -> cluster.secondary.serves("p"));
      Safety.check(
          () -> assertTrue(firstStart(cluster, "secondary") > Double.parseDouble(confirmed)));
      cluster.lab.await(
          "the result is announced",
          () -> results(cluster.secondary).equals(List.of("primary OK")));
      Interop.recordPass(AcceptanceRow.FENCING, pair);
    }
  }

  @Test
  void operatorConfirmsFencingAfterTheDeviceFails() {
    try (Cluster cluster =
        cluster(Pair.HEARTBEAT3_PRIMARY, "stonith_host * external/ssh 'no such host'")) {
      cluster.primary.kill();
      cluster.lab.await(
          "the reset fails",
          () -> cluster.secondary.log("ha-log").contains("STONITH of primary failed"));
      String status = cluster.secondary.command("ha", "status").text();
      assertTrue(status.contains("ha fence-confirm primary"), status);
      SvcLog.of(cluster.lab).assertNotStarted("secondary", "p");

      cluster.secondary.command("ha", "fence-confirm", "primary").mustSucceed();

      cluster.lab.await("p runs on secondary", () -> cluster.secondary.serves("p"));
      cluster.awaitAll(cluster.secondary);
      cluster.lab.await(
          "the result is announced", () -> results(cluster.secondary).contains("primary OK"));
      assertEquals("primary OK", results(cluster.secondary).getLast());
    }
  }
}
