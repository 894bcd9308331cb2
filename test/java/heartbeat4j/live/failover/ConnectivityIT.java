package heartbeat4j.live.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.live.lab.AcceptanceRow;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Heartbeat3Log;
import heartbeat4j.live.lab.Interop;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Pairs;
import heartbeat4j.live.lab.SvcLog;
import java.util.List;
import java.util.Locale;
import org.junit.jupiter.params.ParameterizedTest;

/** A node loses the network but not its peer: the groups go where the clients can reach them. */
@LabTest
class ConnectivityIT {
  private static final String ROUTER = "198.51.100.254";
  private static final String BALANCED = "Ping node count is balanced.";

  private static Cluster running(Pair pair) {
    return Cluster.build(
            pair,
            "off",
            2,
            "keepalive 500ms",
            "deadping 2",
            "ping " + ROUTER,
            "respawn hacluster /usr/libexec/heartbeat/ipfail")
        .startAndAwaitGroups();
  }

  /** One node loses its path to the router while the second link stays up. */
  @ParameterizedTest
  @Pairs
  void groupsMoveOnceToTheNodeThatReachesTheRouter(Pair pair) {
    try (Cluster cluster = running(pair)) {
      awaitRouter(cluster, cluster.primary, "ping");
      awaitRouter(cluster, cluster.secondary, "ping");
      long balancedBefore = countBalancedMessages(cluster.secondary);

      long cut = System.nanoTime();
      cluster.primary.cut("eth0", "both");

      cluster.awaitRscStatus("none", "all");
      double seconds = (System.nanoTime() - cut) / 1e9;
      awaitRouter(cluster, cluster.primary, "dead");
      assertEquals("active", status(cluster.secondary, "primary"));

      cluster.primary.heal("eth0");
      awaitRouter(cluster, cluster.primary, "ping");
      cluster.lab.await(
          "the counts are compared again",
          () -> countBalancedMessages(cluster.secondary) > balancedBefore);

      cluster.awaitRscStatus("none", "all");
      SvcLog log = SvcLog.of(cluster.lab);
      log.assertNeverOnTwoHosts();
      assertEquals(1, log.count("secondary", "p", "start"), cluster.lab::diagnostics);
      assertEquals(1, log.count("primary", "p", "start"), cluster.lab::diagnostics);
      Heartbeat3Log.assertClean(
          cluster.lab, Heartbeat3Log.Tolerated.LOSS, Heartbeat3Log.Tolerated.PING_NODE_BACK);
      Interop.record(AcceptanceRow.IPFAIL, pair, String.format(Locale.ROOT, "ok %.1f s", seconds));

      if (pair == Pair.BOTH_HEARTBEAT4J) {
        cluster.primary.command("hb_takeover", "local").mustSucceed();
        cluster.awaitRscStatus("local", "local");
        cluster.awaitOwner("p", cluster.primary);
        nothingMovesWhenBothLoseTheRouter(cluster);
      }
    }
  }

  private static void nothingMovesWhenBothLoseTheRouter(Cluster cluster) {
    awaitRouter(cluster, cluster.primary, "ping");
    awaitRouter(cluster, cluster.secondary, "ping");

    answerPings(cluster, false);
    awaitRouter(cluster, cluster.primary, "dead");
    awaitRouter(cluster, cluster.secondary, "dead");
    answerPings(cluster, true);
    awaitRouter(cluster, cluster.primary, "ping");
    awaitRouter(cluster, cluster.secondary, "ping");

    cluster.awaitRscStatus("local", "local");
    // The cold start, and the two earlier moves of p.
    assertEquals(
        List.of(
            "primary p start",
            "primary p start",
            "primary p stop",
            "secondary p start",
            "secondary p stop",
            "secondary s start"),
        SvcLog.of(cluster.lab).completedCalls().stream().sorted().toList(),
        cluster.lab::diagnostics);
  }

  private static void answerPings(Cluster cluster, boolean answer) {
    cluster
        .lab
        .client()
        .run("sysctl", "-q", "-w", "net.ipv4.icmp_echo_ignore_all=" + (answer ? 0 : 1))
        .mustSucceed();
  }

  private static void awaitRouter(Cluster cluster, LabHost host, String state) {
    cluster.lab.await(
        host.name() + " says that the router is " + state,
        () -> status(host, ROUTER).equals(state));
  }

  private static String status(LabHost host, String node) {
    return host.command("cl_status", "nodestatus", node).line();
  }

  private static long countBalancedMessages(LabHost host) {
    return host.log("ha-log").lines().filter(line -> line.contains(BALANCED)).count();
  }
}
