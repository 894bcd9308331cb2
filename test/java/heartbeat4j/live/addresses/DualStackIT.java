package heartbeat4j.live.addresses;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A group with an IPv4 and an IPv6 address, one of which another host has. */
@LabTest
@Tag("long")
class DualStackIT {
  private static final String MISSING = "missing";
  private static final String V4 = Cluster.FLOATING;
  private static final String V6 = "2001:db8::100";

  private Cluster cluster;

  @BeforeEach
  void build() {
    // The monitor must not try to repair the address that the group runs without.
    String monitor = "monitor IPv6addr::" + V6 + "/64/eth0 interval=1";
    cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 1, "dual_stack any", monitor);
    cluster.lab.client().run("sysctl", "-w", "net.ipv6.conf.br0.dad_transmits=0");
    for (LabHost host : cluster.lab.hosts()) {
      host.addIpv6();
      String line = "primary IPv6addr::%s/64/eth0 %s/24/eth0 Svc::p\nsecondary Svc::s\n";
      host.write("ha.d/haresources", "rw-r--r--", line.formatted(V6, V4));
    }
  }

  @AfterEach
  void remove() {
    cluster.close();
  }

  /** The client plays a host outside the cluster. */
  private void changeConflictingAddress(String verb, String address) {
    String prefix = address.equals(V6) ? "/64" : "/24";
    cluster.lab.client().run("ip", "addr", verb, address + prefix, "dev", "br0").mustSucceed();
  }

  private String ha(String... arguments) {
    return cluster.primary.command("ha", arguments).text();
  }

  private boolean has(String address) {
    return cluster.primary.run("ip", "addr").text().contains(" " + address + "/");
  }

  @Test
  void theGroupStartsWithoutItsIpv4Address() {
    changeConflictingAddress("add", V4);
    cluster.startAndAwaitGroups();

    theMissingAddressIsAddedWithoutARestart(V4, 0);
  }

  @Test
  void theGroupNeedsOneAddressAndStartsWithoutItsIpv6Address() {
    withoutBothAddressesTheGroupDoesNotStart();

    int logged = cluster.primary.log("ha-log").length();
    changeConflictingAddress("del", V4);
    cluster.primary.command("hb_takeover", "local").mustSucceed();
    cluster.awaitOwner("p", cluster.primary);
    cluster.awaitRscStatus("local", "local");

    theMissingAddressIsAddedWithoutARestart(V6, logged);
  }

  /** Reads the log from the offset {@code logged}. */
  private void theMissingAddressIsAddedWithoutARestart(String taken, int logged) {
    assertTrue(has(taken.equals(V4) ? V6 : V4), cluster.lab::diagnostics);
    assertFalse(has(taken), cluster.lab::diagnostics);
    String line = " continues without its address " + taken;
    cluster.lab.await(line, () -> cluster.primary.log("ha-log").indexOf(line, logged) >= 0);
    String status = ha("status");
    assertTrue(status.contains("address " + taken + ": its group runs without"), status);
    String explained = ha("explain");
    assertTrue(explained.contains("address " + taken + " " + MISSING), explained);

    changeConflictingAddress("del", taken);

    cluster.lab.await("it has both", () -> has(V4) && has(V6));
    cluster.lab.await(
        "nothing is missing",
        () -> !cluster.primary.command("ha", "status", "--verbose").text().contains(MISSING));
    assertEquals(1, startsOfP(), cluster.lab::diagnostics);
    assertTrue(cluster.primary.serves("p"));
  }

  private long startsOfP() {
    String log = cluster.primary.log("svc.log");
    return log.lines().filter(line -> line.contains(" p start begin")).count();
  }

  private void withoutBothAddressesTheGroupDoesNotStart() {
    changeConflictingAddress("add", V4);
    changeConflictingAddress("add", V6);
    cluster.primary.startDaemon();
    cluster.secondary.startDaemon();

    // The group is offered to the peer, which finds the same conflicts.
    cluster.lab.await(
        "the group has failed on both nodes",
        () ->
            cluster
                .secondary
                .command("ha", "status", "--verbose")
                .text()
                .contains("failed: the start"));
    // Polled second, because each call starts a JVM.
    cluster.lab.await(
        "ha explain shows the failure",
        () -> cluster.secondary.command("ha", "explain").text().contains("failed: the start"));
    assertFalse(has(V4) || has(V6), cluster.lab::diagnostics);
    assertEquals(List.of(), cluster.owners("p"), cluster.lab::diagnostics);
  }
}
