package heartbeat4j.live.links;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import heartbeat4j.ProductText;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Heartbeats over a pair of pseudo-terminals. */
@LabTest
@Order(2)
@Tag("long")
class SerialLinkIT {
  @Test
  void aMixedPairMovesGroupsOverASerialLineAlone() throws IOException {
    try (Cluster cluster = Cluster.build(Pair.HEARTBEAT4J_PRIMARY, "off", 1)) {
      moveOverSerialLine(cluster);
    }
  }

  private static void moveOverSerialLine(Cluster cluster) throws IOException {
    Process cable = connect(cluster);
    try {
      // Heartbeat 3 derives the name of its lock file from a path below /dev.
      cluster.secondary.run("mkdir", "-p", "/run/lock").mustSucceed();
      for (LabHost host : cluster.lab.hosts()) {
        configure(host, "serial " + device(cluster, host).toRealPath());
      }
      cluster.startAndAwaitGroups();

      cluster.primary.endDaemon();

      cluster.awaitOwner("p", cluster.secondary);
      cluster.lab.await(
          "the shutdown notice arrives",
          () -> cluster.secondary.log("ha-log").contains("Received shutdown notice"));
    } finally {
      cluster.lab.hosts().forEach(LabHost::powerCut);
      cable.getOutputStream().close();
    }
  }

  @Test
  void aLateDeviceCarriesTheClusterAndItsBacklogRevivesNoNode() throws IOException {
    try (Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 2)) {
      cluster
          .lab
          .hosts()
          .forEach(host -> configure(host, "bcast eth1\nserial " + device(cluster, host)));
      cluster.startAndAwaitGroups();
      Process cable = connect(cluster);
      try {
        awaitLinks(cluster, ".tty up.");
        cluster.primary.silence("eth1");
        awaitLinks(cluster, ":eth1 dead.");
        cluster.primary.command("hb_standby", "all").mustSucceed();
        cluster.awaitOwner("p", cluster.secondary);

        releaseBacklogOfDeadNode(cluster);
      } finally {
        cable.getOutputStream().close();
      }
    }
  }

  private static void releaseBacklogOfDeadNode(Cluster cluster) throws IOException {
    LabHost survivor = cluster.secondary;
    cluster.primary.heal("eth1");
    Path hold = Files.createFile(Path.of(device(cluster, cluster.primary) + ".hold"));
    awaitLinks(cluster, ".tty dead.");
    assertEquals("active", survivor.statusOf(cluster.primary));
    // The last heartbeats are only in the backlog.
    cluster.primary.cut("eth1", "out");
    cluster.primary.run("sleep", "1");
    cluster.primary.powerCut();
    cluster.lab.await("primary is dead", () -> survivor.statusOf(cluster.primary).equals("dead"));
    // Older than the limit, however long the power cut took.
    survivor.run("sleep", "4");
    int before = survivor.log("ha-log").length();

    Files.delete(hold);

    cluster.lab.await(
        "the backlog is dropped", () -> survivor.log("ha-log").contains("delayed on the line"));
    assertFalse(
        survivor.log("ha-log").substring(before).contains(ProductText.NODE_RETURNING.text()),
        cluster.lab::diagnostics);
  }

  private static void configure(LabHost host, String links) {
    String config = Cluster.config("off", "baud 115200\n" + links);
    host.writeHaCf(config.replace("deadtime 3", "deadtime 6").replace("200ms", "500ms"));
  }

  private static Path device(Cluster cluster, LabHost host) {
    return cluster.lab.directory().resolve(host.name() + ".tty");
  }

  private static Process connect(Cluster cluster) throws IOException {
    Path last = device(cluster, cluster.secondary);
    Process cable =
        new ProcessBuilder(
                "python3",
                Lab.DIRECTORY.resolve("null-modem.py").toString(),
                device(cluster, cluster.primary).toString(),
                last.toString())
            .start();
    cluster.lab.await("the devices exist", () -> Files.exists(last));
    return cable;
  }

  private static void awaitLinks(Cluster cluster, String text) {
    cluster.lab.await(
        "both nodes log " + text,
        () -> cluster.lab.hosts().stream().allMatch(it -> it.log("ha-log").contains(text)));
  }
}
