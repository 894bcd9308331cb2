package heartbeat4j.live.heartbeat3;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Heartbeat3Log;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Pairs;
import heartbeat4j.live.lab.SvcLog;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** Heartbeat's own ipfail program as an API client of either daemon. */
@LabTest
@Tag("long")
class IpfailProgramIT {
  private static final Path PROGRAM = Path.of("/usr/libexec/heartbeat/ipfail");
  private static final String ROUTER = "198.51.100.254";

  /** The C daemon's answers take up to half a second, as other programs wait longer for them. */
  private static final String TIMEOUT_MILLIS = "5000";

  private static Cluster running(Pair pair, String... moreLines) {
    assumeTrue(Files.isExecutable(PROGRAM), PROGRAM + " is not installed");
    String[] lines = new String[moreLines.length + 4];
    lines[0] = "keepalive 500ms";
    lines[1] = "deadping 2";
    lines[2] = "ping " + ROUTER;
    lines[3] = "apiauth ipfail uid=hacluster";
    System.arraycopy(moreLines, 0, lines, 4, moreLines.length);
    return Cluster.build(pair, "off", 2, lines).startAndAwaitGroups();
  }

  private static void start(LabHost host) {
    host.runInBackground(
        "ipfail",
        "setpriv",
        "--reuid=hacluster",
        "--regid=haclient",
        "--init-groups",
        PROGRAM.toString(),
        "-d");
  }

  private static String clientStatus(LabHost observer, LabHost of) {
    return observer
        .run("/usr/bin/cl_status", "clientstatus", of.name(), "ipfail", TIMEOUT_MILLIS)
        .line();
  }

  private static void awaitOnline(Cluster cluster, LabHost observer, LabHost of) {
    cluster.lab.await(
        "%s hears that ipfail of %s is online".formatted(observer.name(), of.name()),
        () -> clientStatus(observer, of).equals("online"));
  }

  @ParameterizedTest
  @Pairs
  void theProgramsMoveTheGroupsToTheNodeThatReachesTheRouter(Pair pair) {
    try (Cluster cluster = running(pair)) {
      LabHost primary = cluster.primary;
      LabHost secondary = cluster.secondary;
      assertEquals("offline", clientStatus(primary, primary));
      start(primary);
      start(secondary);
      awaitOnline(cluster, primary, primary);
      awaitOnline(cluster, primary, secondary);
      awaitOnline(cluster, secondary, primary);
      awaitRouter(cluster, primary, "ping");
      awaitRouter(cluster, secondary, "ping");

      primary.cut("eth0", "both");

      cluster.awaitRscStatus("none", "all");
      cluster.awaitOwner("p", secondary);
      awaitRouter(cluster, primary, "dead");
      primary.heal("eth0");
      awaitRouter(cluster, primary, "ping");
      SvcLog log = SvcLog.of(cluster.lab);
      log.assertNeverOnTwoHosts();
      assertEquals(1, log.count("secondary", "p", "start"), cluster.lab::diagnostics);
      cluster.awaitRscStatus("none", "all");
      Heartbeat3Log.assertClean(
          cluster.lab, Heartbeat3Log.Tolerated.LOSS, Heartbeat3Log.Tolerated.PING_NODE_BACK);
    }
  }

  private static void awaitRouter(Cluster cluster, LabHost host, String state) {
    cluster.lab.await(
        host.name() + " says that the router is " + state,
        () -> host.run("/usr/bin/cl_status", "nodestatus", ROUTER).line().equals(state));
  }

  /** Otherwise the program and the built-in ipfail would both move groups. */
  @ParameterizedTest
  @Pairs({Pair.HEARTBEAT3_PRIMARY})
  void theProgramMayNotSignOnWhereItsWorkIsBuiltIn(Pair pair) {
    try (Cluster cluster = running(pair, "respawn hacluster " + PROGRAM)) {
      LabHost ours = cluster.secondary;
      awaitOnline(cluster, ours, ours);
      awaitOnline(cluster, cluster.primary, ours);
      awaitOnline(cluster, ours, cluster.primary);

      start(ours);

      cluster.lab.await(
          "the refusal is logged",
          () -> ours.log("ha-log").contains("ipfail is built into heartbeat"));
      assertTrue(ours.log("ha-log").contains("duplicate add request"), cluster.lab::diagnostics);
      cluster.lab.await("the program has ended", () -> ours.run("pidof", "ipfail").exit() != 0);
      assertEquals("online", clientStatus(ours, ours));
    }
  }
}
