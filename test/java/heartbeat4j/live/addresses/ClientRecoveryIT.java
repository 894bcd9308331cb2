package heartbeat4j.live.addresses;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.WireTap;
import heartbeat4j.protocol.wire.Segment;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.ServerSocketChannel;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Clients that wait for an answer from a server on {@code ::}, while its addresses move. */
@LabTest
class ClientRecoveryIT {
  private static final String V4 = Cluster.FLOATING;
  private static final String V6 = "2001:db8::100";
  private static final String CLIENT_V6 = "2001:db8::254";
  private static final String BEHIND_ROUTER = "203.0.113.7";
  private static final int PORT = 7000;
  private static final int COUNT = 100;

  private final WaitingClients clients = new WaitingClients();
  private Cluster cluster;
  private LabHost client;
  private ServerSocketChannel listener;
  private WireTap tap;

  @BeforeEach
  void start() {
    cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 1);
    client = cluster.lab.client();
    client.run("ip", "addr", "add", CLIENT_V6 + "/64", "dev", "br0", "nodad").mustSucceed();
    client.run("ip", "addr", "add", BEHIND_ROUTER + "/32", "dev", "lo").mustSucceed();
    for (LabHost host : cluster.lab.hosts()) {
      host.addIpv6();
      String lines = "primary %s/24/eth0 IPv6addr::%s/64/eth0 Svc::p\nsecondary Svc::s\n";
      host.write("ha.d/haresources", "rw-r--r--", lines.formatted(V4, V6));
    }
    tap = WireTap.open(cluster.lab);
    cluster.startAndAwaitGroups();
    listener =
        cluster.primary.inNetwork(
            () -> ServerSocketChannel.open().bind(new InetSocketAddress("::", PORT)));
  }

  @AfterEach
  void remove() throws IOException {
    try (var _ = cluster;
        var _ = listener) {
      clients.close();
    }
  }

  @Test
  void powerCutResetsEveryClientEvenBehindFirewallsAndWithANewStandby() {
    String dropInvalid =
        "type filter hook input priority 0; meta l4proto tcp ct state invalid drop;";
    for (LabHost host : new LabHost[] {client, cluster.primary, cluster.secondary}) {
      host.run("nft", "table inet firewall { chain input { %s }; }".formatted(dropInvalid))
          .mustSucceed();
    }
    String redirect = "type nat hook prerouting priority -100; tcp dport 80 redirect to :" + PORT;
    cluster
        .primary
        .run("nft", "table ip nat { chain in { %s; }; }".formatted(redirect))
        .mustSucceed();
    cluster.secondary.endDaemon();
    connect(Lab.ROUTER, V4, PORT);
    connect(BEHIND_ROUTER, V4, PORT);
    connect(Lab.ROUTER, V4, 80);
    connect(CLIENT_V6, V6, PORT);
    cluster.lab.await("the standby has stopped", () -> !cluster.secondary.daemonRuns());
    cluster.secondary.startDaemon();
    cluster.awaitRscStatus("all", "none");
    awaitCopies();
    assertEquals(4 * COUNT, clients.waitingCount());

    cluster.primary.powerCut();

    awaitClientErrors();
    awaitHistory("prompted %d clients of %s".formatted(3 * COUNT, V4));
    awaitHistory("prompted %d clients of %s".formatted(COUNT, V6));
    assertTrue(
        tap.captured().stream().allMatch(it -> it.packet().length <= Segment.PAYLOAD_BYTES_MAX));
  }

  @Test
  void connectionsEndOnlyWhenTheirAddressRunsOnAnotherNode() {
    connect(Lab.ROUTER, V4, PORT);
    connect(CLIENT_V6, V6, PORT);
    awaitCopies();

    cluster.primary.command("ha", "reload").mustSucceed();
    cluster.primary.command("ha", "disable", "--wait", V4).mustSucceed();
    cluster.primary.command("ha", "enable", "--wait", V4).mustSucceed();
    cluster.awaitOwner("p", cluster.primary);
    cluster.primary.command("ha", "restart").mustSucceed();
    cluster.awaitRscStatus("local", "local");
    awaitCopies();

    assertEquals(2 * COUNT, clients.waitingCount(), cluster.lab::diagnostics);
    assertEquals(2 * COUNT, clients.serverSocketCount(), cluster.lab::diagnostics);

    // The periodic list may not have these yet.
    connect(Lab.ROUTER, V4, PORT);
    cluster.primary.command("ha", "move", V4, "secondary").mustSucceed();

    awaitBothEndsReset();
  }

  @Test
  void daemonThatShutsDownLeavesNoDeadSocket() {
    connect(Lab.ROUTER, V4, PORT);
    awaitCopies();

    cluster.primary.endDaemon();

    awaitBothEndsReset();
  }

  @Test
  void reloadThatGivesAnAddressToAGroupOnAnotherNodePromptsItsClients() {
    connect(CLIENT_V6, V6, PORT);
    awaitCopies();

    for (LabHost host : cluster.lab.hosts()) {
      String lines = "primary %s/24/eth0 Svc::p\nsecondary Svc::s IPv6addr::%s/64/eth0\n";
      host.write("ha.d/haresources", "rw-r--r--", lines.formatted(V4, V6));
      host.command("ha", "reload").mustSucceed();
    }

    awaitClientErrors();
  }

  private void connect(String from, String address, int port) {
    clients.connect(client, from, new InetSocketAddress(address, port), listener, COUNT);
  }

  private void awaitCopies() {
    tap.awaitConnectionLists(cluster.lab, cluster.primary);
  }

  private void awaitBothEndsReset() {
    awaitClientErrors();
    cluster.lab.await("the server has no dead socket", () -> clients.serverSocketCount() == 0);
  }

  private void awaitClientErrors() {
    Await.until(
        "each client has had an error",
        () -> client.run("ss", "-tn").text() + cluster.lab.diagnostics(),
        () -> clients.waitingCount() == 0);
  }

  private void awaitHistory(String text) {
    cluster.lab.await(text, () -> cluster.secondary.command("ha", "history").text().contains(text));
  }
}
