package heartbeat4j.live.links;

import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A host that is up but whose heartbeats do not arrive is reported with the likely cause. */
@LabTest
@Tag("long")
public class SilentHostIT {
  private static final String RULES =
      "add table inet closed;"
          + " add chain inet closed in { type filter hook input priority 0; };"
          + " add rule inet closed in udp dport 694 drop";

  @Test
  void closedFirewallIsSuspected() {
    try (Cluster cluster = Cluster.running("off")) {
      cluster.lab.hosts().forEach(host -> host.run("nft", RULES).mustSucceed());

      for (LabHost host : cluster.lab.hosts()) {
        awaitReported(cluster, host, "replies to ping but its heartbeats do not arrive");
        awaitReported(cluster, host, "UDP port 694");
      }
    }
  }

  /** A node that starts behind a closed firewall leaves the address to its owner. */
  @Test
  void aNodeThatNeverSentAHeartbeatKeepsItsAddress() {
    // Both nodes wait for all of initdead.
    try (Cluster cluster = Cluster.build("off", 1, "initdead 6")) {
      cluster.lab.hosts().forEach(host -> host.run("nft", RULES).mustSucceed());
      cluster.primary.startDaemon();
      cluster.lab.await("primary has the address", () -> cluster.primary.holds(Cluster.FLOATING));

      cluster.secondary.startDaemon();
      awaitReported(cluster, cluster.secondary, "possibly primary, from which no heartbeat");
      cluster.assertAddressOn(cluster.primary);

      cluster.primary.powerCut();
      cluster.lab.await("secondary has it", () -> cluster.secondary.holds(Cluster.FLOATING));
    }
  }

  /** Waits until the log and both forms of the status contain the text. */
  public static void awaitReported(Cluster cluster, LabHost host, String text) {
    cluster.lab.await(
        host.name() + " reports: " + text,
        () ->
            host.log("ha-log").contains(text)
                && host.command("ha", "status", "--verbose").text().contains(text)
                && host.command("ha", "status", "--json").text().contains(text));
  }
}
