package heartbeat4j.live.balancer;

import static heartbeat4j.live.balancer.BalancerLab.READABLE;
import static heartbeat4j.live.balancer.BalancerLab.VIRTUAL;
import static heartbeat4j.live.balancer.NamingServer.PORT;
import static heartbeat4j.live.balancer.NamingServer.SECOND_PORT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.ProductText;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The nftables data plane under real traffic. Servers answer with a letter: a, b, 1 and 2. */
@LabTest
@Order(1)
class NftablesIT {
  private static final String VIRTUAL6 = "2001:db8::100";
  private static final int CLIENTS = 12;
  private static final int TIMEOUT_MILLIS = 2000;

  private final List<AutoCloseable> open = new ArrayList<>();
  private Lab lab;
  private LabHost alice;
  private LabHost bob;
  private NamingServer first;
  private NamingServer second;

  @BeforeEach
  void build() {
    LabCondition.need(Pair.BOTH_HEARTBEAT4J);
    LabCondition.need("nft", "nftables");
    lab = Lab.build(Pair.BOTH_HEARTBEAT4J, 2, "alice", "bob", "web1", "web2");
    open.add(lab);
    alice = lab.host("alice");
    bob = lab.host("bob");
    first = closeAfterTest(new NamingServer(lab.host("web1"), '1'));
    second = closeAfterTest(new NamingServer(lab.host("web2"), '2'));
    shell(lab.client(), "ip route add local 198.51.100.128/27 dev lo");
  }

  @AfterEach
  void close() throws Exception {
    for (AutoCloseable each : open.reversed()) {
      each.close();
    }
  }

  private <T extends AutoCloseable> T closeAfterTest(T closeable) {
    open.add(closeable);
    return closeable;
  }

  private static String service(int port, String... directives) {
    return section("virtual = " + VIRTUAL + ":" + port, directives);
  }

  private static String section(String title, String... directives) {
    return title
        + "\n\tchecktype = connect\n\tcheckport = 7100\n\tcheckinterval = 1\n\t"
        + String.join("\n\t", directives)
        + "\n";
  }

  private void startWithNat(String services) {
    BalancerLab.routeThroughBalancers(lab.host("web1"));
    BalancerLab.routeThroughBalancers(lab.host("web2"));
    BalancerLab.start(lab, services);
    awaitActive(alice);
  }

  @Test
  @Tag("long")
  void alteredStateIsRestoredOrTheGroupMoves() throws IOException {
    startWithNat(service(PORT, "real = 192.0.2.7 masq", "real = 192.0.2.8 masq"));
    awaitServers(lab.client(), VIRTUAL, PORT, "1122");
    awaitServers(alice, VIRTUAL, PORT, "1122");

    for (String damage :
        List.of(
            "nft flush ruleset",
            "nft flush map inet heartbeat4j to4",
            "nft insert rule inet heartbeat4j server drop",
            "nft 'add table inet heartbeat4j { flags dormant; }'",
            "sysctl -qw net.ipv4.ip_forward=0")) {
      shell(alice, damage);
      awaitServers(lab.client(), VIRTUAL, PORT, "1122");
    }
    awaitLog(alice, "nftables table heartbeat4j was changed or deleted by nft (pid ");
    assertEquals(
        -1,
        bob.log("ha-log").indexOf(ProductText.NFT_TABLE_CHANGED.text()),
        "own changes do not count");

    firewallIsNamed();

    // A table with an owner cannot be changed by other processes.
    String seize = "delete table inet heartbeat4j; add table inet heartbeat4j { flags owner; }";
    alice.runInBackground("owner", "sh", "-c", "{ echo '" + seize + "'; sleep 300; } | nft -i");
    awaitActive(bob);
    awaitServers(lab.client(), VIRTUAL, PORT, "1122");
    awaitLog(alice, "check director.dataplane is failing");
    awaitStatus(alice, "load balancer: not operational");
  }

  @Test
  void onlyBalancedConnectionsAreForwardedUntilTheHostIsDeclaredARouter() {
    String note = "this host is not a router";
    shell(alice, "sysctl -qw net.ipv4.ip_forward=0; echo net.ipv4.ip_forward=0 >/etc/sysctl.conf");
    shell(lab.client(), "ip route replace 192.0.2.7 via 198.51.100.5");
    startWithNat(service(PORT, "real = 192.0.2.7 masq"));
    awaitServers(lab.client(), VIRTUAL, PORT, "1");
    assertEquals('-', queryServer(lab.client(), "192.0.2.7", PORT));
    assertTrue(alice.command("ha", "check").text().contains(note));

    shell(alice, "nft flush ruleset");
    awaitServers(lab.client(), VIRTUAL, PORT, "1");
    assertEquals('-', queryServer(lab.client(), "192.0.2.7", PORT), "after a firewall reload");

    shell(alice, "echo net.ipv4.ip_forward=1 >/etc/sysctl.conf");
    awaitServers(lab.client(), "192.0.2.7", PORT, "1");
  }

  private void firewallIsNamed() {
    String chain = "nft 'add chain ip fw %1$s { type filter hook %1$s priority 0; %2$s }'";
    shell(alice, "nft add table ip fw");
    shell(alice, chain.formatted("forward", "policy drop;"));
    shell(alice, chain.formatted("input", "ip saddr 203.0.113.9 drop;"));
    List<String> findings =
        List.of(
            "firewall chain ip fw forward drops all load-balanced traffic",
            "firewall chain ip fw input does not filter load-balanced clients");
    findings.forEach(finding -> awaitStatus(alice, finding));
    String check = alice.command("ha", "check").mustSucceed().text();
    findings.forEach(finding -> assertTrue(check.contains(finding), check));
    shell(alice, "nft delete table ip fw");
    lab.await("the problem is gone", () -> alice.command("ha", "status").exit() == 0);
  }

  @Test
  @Tag("long")
  void persistentClientsAndUdpFlowsFollowTheServers() throws IOException {
    String persistent =
        service(SECOND_PORT, "real = 192.0.2.7 masq", "real = 192.0.2.8 masq", "persistent = 600");
    String udp =
        service(PORT, "protocol = udp", "real = 192.0.2.7 masq", "fallback = 192.0.2.8 masq");
    startWithNat(udp);
    alice.command("ha", "director", "drain", "192.0.2.7").mustSucceed();
    lab.await("new flows go to the fallback", () -> queryServer(newFlow()) == '2');
    DatagramSocket flow = newFlow();
    lab.await("the flow begins at the fallback", () -> queryServer(flow) == '2');
    alice.command("ha", "director", "ready", "192.0.2.7").mustSucceed();
    lab.await("it leaves the fallback", () -> queryServer(flow) == '1');

    // The new service comes first, so a new daemon would number the services differently.
    reload(persistent + udp.replace("real = 192.0.2.7", "real = 192.0.2.8"));
    lab.await("it leaves a removed server", () -> queryServer(flow) == '2');
    awaitView(alice, "both are in", view -> count(view, "weight 1") == 3);
    String before = serversByClient(SECOND_PORT, 0);
    assertTrue(before.matches("[12]+") && before.contains("1") && before.contains("2"), before);

    restart();
    assertEquals(before, serversByClient(SECOND_PORT, 5), "after a restart");
    shell(alice, "nft flush chain inet heartbeat4j server");
    lab.await("the rules are back", () -> queryServer(lab.client(), VIRTUAL, SECOND_PORT) != '-');
    assertEquals(before, serversByClient(SECOND_PORT, 3), "after a repair");

    first.fail();
    lab.await("all move", () -> serversByClient(SECOND_PORT, 0).equals("2".repeat(CLIENTS)));
    first.recover();
    awaitView(alice, "both are in again", view -> count(view, "weight 1") == 3);
    assertEquals(
        "2".repeat(CLIENTS), serversByClient(SECOND_PORT, 0), "they stay at their new server");

    // With a stateful firewall, a flow that arrives without our rules gets a conntrack entry.
    alice.freeze();
    shell(alice, "nft flush ruleset; " + inputRule("fw", "ct state invalid drop"));
    DatagramSocket unbalanced = newFlow();
    assertEquals('-', queryServer(unbalanced));
    alice.thaw();
    lab.await("it is balanced", () -> queryServer(unbalanced) == '2');
  }

  @Test
  @Tag("long")
  void directRoutingServesFromDirectorsAndSurvivesRestartAndTakeover() throws Exception {
    startWithDirectRouting();
    awaitServers(lab.client(), VIRTUAL, PORT, "11aabb");
    awaitServers(alice, VIRTUAL, PORT, "11aabb");
    awaitServers(lab.host("web2"), VIRTUAL6, PORT, "11aabb");
    pathMtuErrorReachesTheServer();

    List<Socket> inTurn = connections(PORT);
    String served = queryServer(inTurn);
    restart();
    assertEquals(served, queryServer(inTurn), "connections outlive a restart");

    // Each node has seen a different history of this server by the time of the takeover.
    second.fail();
    awaitLog(bob, "198.51.100.8:7001 of 198.51.100.100:7001 tcp is down");
    second.recover();
    for (LabHost node : List.of(alice, bob)) {
      lab.await("all are in", () -> count(view(node), "weight 1") == 10);
    }
    lab.await("both get clients", () -> serversByClient(SECOND_PORT, 0).contains("2"));
    List<Socket> hashed = connections(SECOND_PORT);
    String hashedTo = queryServer(hashed);
    assertTrue(hashedTo.contains("2"), hashedTo);
    AtomicBoolean moved = new AtomicBoolean();
    FutureTask<Boolean> busy =
        new FutureTask<>(() -> {
          boolean same = true;
          while (same && !moved.get()) {
            same = queryServer(hashed).equals(hashedTo);
          }
          return same;
        });
    Thread.ofPlatform().daemon().start(busy);
    alice.command("hb_standby", "all").mustSucceed();
    awaitView(bob, "bob is active", view -> view.contains("active here"));
    moved.set(true);
    assertTrue(busy.get(), "busy connections are not reset during the move");
    awaitServers(lab.client(), VIRTUAL, PORT, "11aabb");
    assertEquals(hashedTo, queryServer(hashed), "hashed connections outlive a takeover");
  }

  private void startWithDirectRouting() {
    closeAfterTest(new NamingServer(alice, 'a'));
    closeAfterTest(new NamingServer(bob, 'b'));
    lab.hosts().forEach(LabHost::addIpv6);
    for (LabHost host : lab.hosts()) {
      shell(host, "sysctl -qw net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2");
      shell(host, "ip addr add " + VIRTUAL + "/32 dev lo");
      // Ends any loop before it takes the machine's CPUs.
      shell(
          host,
          rule("brake", "prerouting priority raw", "ip daddr " + VIRTUAL + " ip ttl < 60 drop"));
    }
    for (LabHost host : List.of(alice, bob, lab.host("web1"))) {
      shell(host, "ip addr add " + VIRTUAL6 + "/128 dev lo preferred_lft 0");
    }
    shell(lab.host("web2"), "ip route add " + VIRTUAL6 + " via 2001:db8::5");
    String services =
        service(PORT, "real = 198.51.100.5->198.51.100.7 gate")
            + service(SECOND_PORT, "real = 198.51.100.5->198.51.100.8 gate", "scheduler = sh")
            + section(
                "virtual6 = [" + VIRTUAL6 + "]:" + PORT,
                "real6 = [2001:db8::5] gate",
                "real6 = [2001:db8::6] gate",
                "real6 = [2001:db8::7] gate");
    BalancerLab.start(lab, services);
    awaitActive(alice);
  }

  private void pathMtuErrorReachesTheServer() {
    LabHost server = lab.host("web1");
    shell(server, inputRule("seen", "ip daddr " + VIRTUAL + " icmp code frag-needed counter"));
    shell(lab.client(), inputRule("mtu", "tcp sport 7000 reject with icmp frag-needed"));
    lab.await(
        "the server gets the error",
        () -> {
          queryServer(lab.client(), VIRTUAL, PORT);
          return !server.run("nft", "list", "table", "ip", "seen").text().contains("packets 0");
        });
    shell(lab.client(), "nft delete table ip mtu");
  }

  // --- operators -----------------------------------------------------------------------------

  private static void shell(LabHost host, String command) {
    host.run("sh", "-c", command).mustSucceed();
  }

  private static String inputRule(String table, String rule) {
    return rule(table, "input priority 0", rule);
  }

  private static String rule(String table, String hook, String rule) {
    return "nft 'table ip %s { chain in { type filter hook %s; %s; }; }'"
        .formatted(table, hook, rule);
  }

  private void reload(String services) {
    alice.write("ha.d/ldirectord.cf", READABLE, services);
    alice.command("heartbeat", "-r").mustSucceed();
  }

  /** Returns when the new daemon has rewritten the rules. */
  private void restart() {
    String marker = "add element inet heartbeat4j marks4 { 99 }";
    alice.command("ha", "restart", "--within", "60").mustSucceed();
    awaitActive(alice);
    alice.run("nft", marker).mustSucceed();
    lab.await(
        "the rules are rewritten",
        () -> !alice.run("nft", "list set inet heartbeat4j marks4").text().contains("0x"));
    awaitView(alice, "all are checked", view -> !view.contains(ProductText.SERVER_UNKNOWN.text()));
  }

  /**
   * Confirms the state with the real command. The daemon shows a verdict before the kernel has it,
   * so traffic must not follow the first poll that succeeds.
   */
  private void awaitView(LabHost host, String fact, Predicate<String> holds) {
    lab.await(
        fact, () -> holds.test(view(host)) && holds.test(host.command("ha", "director").text()));
  }

  private String view(LabHost host) {
    return BalancerLab.view(host);
  }

  private static int count(String text, String part) {
    return text.split(part, -1).length - 1;
  }

  private void awaitActive(LabHost host) {
    lab.await(host.name() + " is active", () -> view(host).contains("active here"));
  }

  private void awaitLog(LabHost host, String text) {
    lab.await("the log has " + text, () -> host.log("ha-log").contains(text));
  }

  private void awaitStatus(LabHost host, String text) {
    lab.await(
        "the status has " + text,
        () -> host.command("ha", "status", "--verbose").text().contains(text));
  }

  // --- clients -------------------------------------------------------------------------------

  /** Waits until as many connections as there are letters reach exactly these servers. */
  private void awaitServers(LabHost client, String address, int port, String sorted) {
    lab.await(
        client.name() + " reaches " + sorted + " at " + address,
        () ->
            sorted
                .chars()
                .mapToObj(_ -> "" + queryServer(client, address, port))
                .takeWhile(server -> !server.equals("-"))
                .sorted()
                .collect(Collectors.joining())
                .equals(sorted));
  }

  private static char queryServer(LabHost client, String address, int port) {
    return client.inNetwork(() -> {
      try (Socket socket = new Socket()) {
        socket.connect(new InetSocketAddress(address, port), TIMEOUT_MILLIS / 4);
        return queryServer(socket, TIMEOUT_MILLIS);
      } catch (IOException _) {
        return '-';
      }
    });
  }

  /** The server of each client; the clients connect in an order that begins at {@code from}. */
  private String serversByClient(int port, int from) {
    char[] servers = new char[CLIENTS];
    for (int i = 0; i < CLIENTS; i++) {
      int client = (from + i) % CLIENTS;
      try (Socket socket = connect(client, port)) {
        servers[client] = queryServer(socket, TIMEOUT_MILLIS);
      } catch (IOException _) {
        servers[client] = '-';
      }
    }
    return new String(servers);
  }

  private Socket connect(int client, int port) throws IOException {
    Socket socket =
        lab.client()
            .inNetwork(() -> {
              Socket bound = new Socket();
              bound.bind(new InetSocketAddress("198.51.100." + (130 + client), 0));
              return bound;
            });
    closeAfterTest(socket).connect(new InetSocketAddress(VIRTUAL, port), 5 * TIMEOUT_MILLIS);
    return socket;
  }

  private List<Socket> connections(int port) throws IOException {
    List<Socket> all = new ArrayList<>();
    for (int client = 0; client < CLIENTS; client++) {
      all.add(connect(client, port));
    }
    return all;
  }

  private static String queryServer(List<Socket> connections) throws IOException {
    StringBuilder servers = new StringBuilder();
    for (Socket socket : connections) {
      servers.append(queryServer(socket, 15 * TIMEOUT_MILLIS));
    }
    return servers.toString();
  }

  private static char queryServer(Socket socket, int timeoutMillis) throws IOException {
    socket.setSoTimeout(timeoutMillis);
    socket.getOutputStream().write('?');
    int answer = socket.getInputStream().read();
    if (answer < 0) {
      throw new IOException("the connection was closed");
    }
    return (char) answer;
  }

  private DatagramSocket newFlow() {
    return closeAfterTest(lab.client().inNetwork(DatagramSocket::new));
  }

  private static char queryServer(DatagramSocket flow) {
    try {
      DatagramPacket packet =
          new DatagramPacket(new byte[1], 1, new InetSocketAddress(VIRTUAL, PORT));
      flow.setSoTimeout(TIMEOUT_MILLIS / 8);
      flow.send(packet);
      flow.receive(packet);
      return (char) packet.getData()[0];
    } catch (IOException _) {
      return '-';
    }
  }
}
