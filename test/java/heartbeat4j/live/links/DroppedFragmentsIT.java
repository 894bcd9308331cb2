package heartbeat4j.live.links;

import static org.junit.jupiter.api.Assertions.assertFalse;

import heartbeat4j.ProductText;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Large heartbeats cross a network that drops every datagram over 1,200 bytes. */
@LabTest
@Tag("long")
class DroppedFragmentsIT {
  private static final String RULES =
      "add table inet small;"
          + " add chain inet small in { type filter hook input priority 0; };"
          + " add rule inet small in udp dport 694 meta length > 1200 drop";

  private static final String ADDED = "198.51.100.250";

  @Test
  void heartbeatsArriveWhileHaresourcesDiffer() {
    String lines =
        IntStream.range(130, 190)
            .mapToObj("primary 198.51.100.%d/24/eth0\n"::formatted)
            .collect(Collectors.joining("", Cluster.RESOURCES, ""));
    try (Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 1, "deadtime 10")) {
      for (LabHost host : cluster.lab.hosts()) {
        host.run("nft", RULES).mustSucceed();
        host.write("ha.d/haresources", "rw-r--r--", lines);
      }
      cluster.startAndAwaitGroups();

      for (LabHost host : cluster.lab.hosts()) {
        host.write("ha.d/haresources", "rw-r--r--", lines + "primary " + ADDED + "/24/eth0\n");
        host.command("heartbeat", "-r").mustSucceed();
        cluster.lab.await(
            "both nodes have received the other's differing checksum",
            () ->
                cluster.lab.hosts().stream()
                    .allMatch(it -> it.log("ha-log").contains("haresources differs")));
      }

      cluster.lab.await("the added address is up", () -> cluster.primary.holds(ADDED));
      for (LabHost host : cluster.lab.hosts()) {
        assertFalse(
            host.log("ha-log").contains(ProductText.NODE_DEAD.text()), cluster.lab::diagnostics);
      }
    }
  }
}
