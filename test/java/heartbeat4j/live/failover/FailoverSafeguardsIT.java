package heartbeat4j.live.failover;

import heartbeat4j.live.lab.ArpWatch;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Fault;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.SvcLog;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The tie-breaker, the local health score and flap damping, which each restrain failover. */
@LabTest
@Order(2)
class FailoverSafeguardsIT {
  private static final String TIEBREAKER = "tiebreaker ping " + Lab.ROUTER;

  private static boolean shows(LabHost host, String text) {
    return host.command("ha", "status", "--verbose").text().contains(text);
  }

  private static boolean runsNothing(Cluster cluster) {
    return cluster.lab.hosts().stream().noneMatch(host -> host.serves("p") || host.serves("s"));
  }

  @Test
  void aNodeThatReachesNeitherItsPeerNorTheTieBreakerRunsNothing() {
    try (Cluster cluster = Cluster.running(Pair.BOTH_HEARTBEAT4J, "off", TIEBREAKER)) {
      anIsolatedOwnerStopsBeforeTheTakeover(cluster);
      restorePrimary(cluster);
      bothNodesStopUntilTheTieBreakerAnswers(cluster);
    }
  }

  /** Repeats the request, which is refused until the primary has rejoined and is healthy. */
  private static void restorePrimary(Cluster cluster) {
    cluster.lab.await(
        "the primary has taken its group back",
        () ->
            cluster.primary.command("hb_takeover", "local").exit() == 0
                && cluster.primary.serves("p"));
    cluster.awaitOwner("p", cluster.primary);
    cluster.awaitRscStatus("local", "local");
  }

  private static void anIsolatedOwnerStopsBeforeTheTakeover(Cluster cluster) {
    try (ArpWatch watch = ArpWatch.start(cluster.lab, Cluster.FLOATING)) {
      watch.awaitOwners("primary");
      cluster.lab.await(
          "the tie-breaker answers", () -> shows(cluster.primary, "1 of 1 tie-breakers reachable"));

      cluster.primary.cut("eth0", "both");

      cluster.awaitOwner("p", cluster.secondary);
      cluster.primary.heal("eth0");
      cluster.awaitRscStatus("none", "all");
      watch.awaitOwners("secondary");
      watch.assertNeverOnTwoHosts();
      SvcLog.of(cluster.lab).assertNeverOnTwoHosts();
    }
  }

  private static void bothNodesStopUntilTheTieBreakerAnswers(Cluster cluster) {
    int logged = cluster.secondary.log("ha-log").length();
    answerPings(cluster, false);
    cluster.primary.cut("eth0", "both");
    cluster.lab.await("both have stopped", () -> runsNothing(cluster));
    cluster.lab.await(
        "the secondary logs why it takes nothing",
        () ->
            cluster
                .secondary
                .log("ha-log")
                .substring(logged)
                .contains("Takeover from primary is delayed"));

    answerPings(cluster, true);

    cluster.awaitOwner("p", cluster.secondary);
    cluster.awaitOwner("s", cluster.secondary);
    SvcLog.of(cluster.lab).assertNeverOnTwoHosts();
  }

  private static void answerPings(Cluster cluster, boolean answer) {
    cluster
        .lab
        .client()
        .run("sysctl", "-q", "-w", "net.ipv4.icmp_echo_ignore_all=" + (answer ? 0 : 1))
        .mustSucceed();
  }

  @Test
  @Tag("long")
  void localFaultsAreReportedUntilTheNodeHasRecovered() {
    try (Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 2).startAndAwaitGroups()) {
      aStalledEventLoopDegradesLocalHealthForAWhile(cluster);
      aMissingCarrierIsReportedWhileItLasts(cluster);
    }
  }

  private static void aStalledEventLoopDegradesLocalHealthForAWhile(Cluster cluster) {
    for (int i = 0; i < 2; i++) {
      Fault.STALL.inject(cluster.primary);
      cluster.primary.run("sleep", "1");
      Fault.STALL.repair(cluster.primary);
      cluster.primary.run("sleep", "1");
    }

    cluster.lab.await(
        "the log reports the stalls",
        () -> cluster.primary.log("ha-log").contains("(level 2 of 4): event loop"));
    cluster.lab.await(
        "status reports the stalls", () -> shows(cluster.primary, " of 4): event loop"));
    cluster.awaitRscStatus("local", "local");
    cluster.lab.await(
        "the node has recovered",
        () -> cluster.primary.log("ha-log").contains("local health is back to normal"));
  }

  private static void aMissingCarrierIsReportedWhileItLasts(Cluster cluster) {
    cluster.primary.run("ip", "link", "set", "eth1", "down").mustSucceed();
    cluster.lab.await(
        "status reports the link", () -> shows(cluster.primary, "eth1 has no carrier"));

    cluster.primary.run("ip", "link", "set", "eth1", "up").mustSucceed();

    cluster.lab.await("the report is gone", () -> !shows(cluster.primary, "eth1 has no carrier"));
  }

  @Test
  @Tag("long")
  void failbackOfAFlappingGroupIsDeferred() {
    try (Cluster cluster = Cluster.running(Pair.BOTH_HEARTBEAT4J, "on", "flap_damping 3 60")) {
      powerCyclePrimary(cluster);
      cluster.awaitRscStatus("local", "local");

      powerCyclePrimary(cluster);

      cluster.lab.await("it is held", () -> shows(cluster.secondary, "3 moves in 1 min"));
      cluster.awaitOwner("p", cluster.secondary);
      // Polling for the owner starts no process, and the hold lasts a minute.
      cluster.awaitOwner("p", cluster.primary);
      cluster.awaitRscStatus("local", "local");
    }
  }

  private static void powerCyclePrimary(Cluster cluster) {
    cluster.primary.powerCut();
    cluster.awaitOwner("p", cluster.secondary);
    cluster.primary.powerOn();
    cluster.primary.startDaemon();
  }
}
