package heartbeat4j.live.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.lab.SvcLog;
import java.util.List;
import org.junit.jupiter.api.Test;

/** In a pair, a command or health check moves one group; shared resources tie lines together. */
@LabTest
class GroupsMoveIT {
  private static final String MOVED = "198.51.100.101/24/eth0";
  private static final String GROUPS =
      Cluster.RESOURCES.replace("secondary", "secondary 198.51.100.102/24/eth0")
          + "primary "
          + MOVED
          + " Svc::q\n";
  private static final String CHECK =
      "track_script check interval=1s timeout=10s fall=1 rise=1 groups=queue /etc/ha.d/check";

  private static Cluster cluster(String... lines) {
    Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "on", 1, lines);
    for (LabHost host : cluster.lab.hosts()) {
      host.write("ha.d/haresources", "rw-r--r--", GROUPS);
      host.write("ha.d/check", "rwxr-xr-x", "#!/bin/sh\n! test -e /etc/ha.d/broken\n");
    }
    cluster.startAndAwaitGroups();
    cluster.awaitOwner("q", cluster.primary);
    return cluster;
  }

  @Test
  void aCommandAndAHealthCheckMoveOneGroup() {
    try (Cluster cluster = cluster(CHECK, "group_name queue Svc::q")) {
      assertPrints(cluster.secondary, "move --wait queue secondary", "queue: running on secondary");
      assertPrints(cluster.secondary, "history queue", "ran ha move queue secondary");
      cluster.awaitOwner("q", cluster.secondary);
      assertEquals(List.of("primary"), cluster.owners("p"), cluster.lab::diagnostics);

      cluster.secondary.command("ha", "move", MOVED, "primary").mustSucceed();
      cluster.awaitOwner("q", cluster.primary);
      cluster.primary.write("ha.d/broken", "rw-r--r--", "");
      cluster.awaitOwner("q", cluster.secondary);
      cluster.awaitRscStatus("local", "all");
      assertEquals(List.of("primary"), cluster.owners("p"), cluster.lab::diagnostics);

      String explanation = cluster.secondary.command("ha", "explain", MOVED).text();
      assertTrue(
          explanation.contains("wanted on     secondary: preferred node primary is unhealthy"),
          explanation);

      cluster.primary.run("rm", "/etc/ha.d/broken").mustSucceed();
      cluster.awaitOwner("q", cluster.primary);
      cluster.awaitRscStatus("local", "local");
    }
  }

  private static void assertPrints(LabHost host, String arguments, String expected) {
    String text = host.command("ha", arguments.split(" ")).mustSucceed().text();
    assertTrue(text.contains(expected), text);
  }

  @Test
  void deadServiceMovesASharedDiskWithBothItsLines() {
    try (Cluster cluster =
        Cluster.build(
            Pair.BOTH_HEARTBEAT4J, "off", 1, "monitor Svc::q interval=1s fall=1 restart=0")) {
      start(
          cluster,
          "primary %s/24/eth0 Svc::disk Svc::p\nprimary %s Svc::disk Svc::q\n"
              .formatted(Cluster.FLOATING, MOVED));
      awaitServices(cluster, cluster.primary);

      cluster.primary.run("/etc/ha.d/resource.d/Svc", "q", "stop").mustSucceed();

      awaitServices(cluster, cluster.secondary);
      SvcLog calls = SvcLog.of(cluster.lab);
      calls.assertNeverOnTwoHosts();
      assertEquals(1, calls.count("primary", "disk", "stop"));
      assertEquals(1, calls.count("secondary", "disk", "start"));
    }
  }

  @Test
  void addressInLinesOfBothNodesIsOnOneNodeWithoutProbes() {
    try (Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 1, "address_probe off")) {
      start(
          cluster,
          "primary %1$s/24/eth0 Svc::p\nsecondary IPaddr2::%1$s Svc::q\n"
              .formatted(Cluster.FLOATING));
      awaitServices(cluster, cluster.primary);
      cluster.assertAddressOn(cluster.primary);

      cluster.primary.command("hb_standby", "all").mustSucceed();

      awaitServices(cluster, cluster.secondary);
      cluster.assertAddressOn(cluster.secondary);
    }
  }

  private static void start(Cluster cluster, String haresources) {
    for (LabHost host : List.of(cluster.primary, cluster.secondary)) {
      host.write("ha.d/haresources", "rw-r--r--", haresources);
      host.startDaemon();
    }
  }

  private static void awaitServices(Cluster cluster, LabHost owner) {
    cluster.awaitOwner("p", owner);
    cluster.awaitOwner("q", owner);
  }

  @Test
  void groupsMoveTogetherRefusesToMoveOne() {
    try (Cluster cluster = cluster("groups_move together")) {
      Shell.Output refused = cluster.primary.command("ha", "move", MOVED, "secondary");

      assertEquals(1, refused.exit(), refused::text);
      assertTrue(refused.text().contains("the groups of a node move together"), refused::text);
      cluster.primary.command("hb_standby", "all").mustSucceed();
      cluster.awaitRscStatus("none", "all");
      cluster.awaitOwner("p", cluster.secondary);
      cluster.awaitOwner("q", cluster.secondary);
    }
  }
}
