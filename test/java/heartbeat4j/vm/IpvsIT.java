package heartbeat4j.vm;

import static heartbeat4j.vm.DirectorCluster.DIRECT;
import static heartbeat4j.vm.DirectorCluster.DIRECT6;
import static heartbeat4j.vm.DirectorCluster.NAT;
import static heartbeat4j.vm.DirectorCluster.awaitActive;
import static heartbeat4j.vm.DirectorCluster.awaitLines;
import static heartbeat4j.vm.DirectorCluster.awaitServers;
import static heartbeat4j.vm.DirectorCluster.direct;
import static heartbeat4j.vm.DirectorCluster.file;
import static heartbeat4j.vm.DirectorCluster.nat;
import static heartbeat4j.vm.DirectorCluster.service;
import static heartbeat4j.vm.DirectorCluster.setHealthy;
import static heartbeat4j.vm.DirectorCluster.table;
import static heartbeat4j.vm.DirectorCluster.write;
import static heartbeat4j.vm.Traffic.countByServer;
import static heartbeat4j.vm.Traffic.hold;
import static heartbeat4j.vm.Traffic.serversByClient;
import static heartbeat4j.vm.Traffic.tally;
import static heartbeat4j.vm.VmLab.ALICE;
import static heartbeat4j.vm.VmLab.BOB;
import static heartbeat4j.vm.VmLab.await;
import static heartbeat4j.vm.VmLab.control;
import static heartbeat4j.vm.VmLab.run;
import static heartbeat4j.vm.VmLab.succeeds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/**
 * The IPVS data plane with a real kernel and real traffic. The tests share one pair of directors,
 * of which alice is active until the last two tests.
 */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 15, unit = TimeUnit.MINUTES)
class IpvsIT {
  private static final Map<String, Long> EVEN = Map.of("w1", 4L, "w2", 4L);

  private static final String ONLY_THE_GUARD = "table inet heartbeat4j_forward";

  /** Another program's service, with a real server and port that the file uses too. */
  private static final String FOREIGN =
      """
      -A -t 198.51.100.100:7009 -s rr
      -a -t 198.51.100.100:7009 -r 203.0.113.7:7000 -m -w 1
      """;

  @BeforeAll
  @Timeout(value = 30, unit = TimeUnit.MINUTES)
  static void install() {
    DirectorCluster.install(file("auto", nat(7000)), 2);
  }

  @AfterAll
  static void powerOff() {
    if (!Boolean.getBoolean("vm.keep")) {
      control("down");
    }
  }

  @AfterEach
  void healServers() throws IOException {
    setHealthy("w1", true);
    setHealthy("w2", true);
  }

  /** Loads services, and waits until both nodes have exactly their servers. */
  private static void loadServices(int servers, String... services) {
    write(file("ipvs"));
    awaitServers(0);
    write(file("ipvs", services));
    awaitServers(servers);
  }

  private static long countLines(String host, String regex) {
    return table(host).lines().filter(it -> it.matches(regex)).count();
  }

  private static String natServer(int port, int host, int weight) {
    return "-a -t %s:%d -r 203.0.113.%d:%d -m -w %d".formatted(NAT, port, host, port, weight);
  }

  @Test
  @Order(1)
  void autoLoadsIpvsAndForwardsByNatWithoutTheNftablesDataPlane() throws IOException {
    awaitServers(2);
    assertEquals(EVEN, countByServer(NAT, 7000, 8));
    assertEquals(ONLY_THE_GUARD, run(ALICE, "nft list tables").strip());

    setHealthy("w1", false);
    awaitServers(1);

    assertEquals(Map.of("w2", 8L), countByServer(NAT, 7000, 8));
  }

  @Test
  @Order(2)
  void directRoutingServesIpv4Ipv6AndFirewallMarks() {
    String ipv6 =
        """
        virtual6=[2001:db8::101]:7000
            real6=[2001:db8::7] gate
            real6=[2001:db8::8] gate
            checktype=connect
        """;
    loadServices(
        6, direct(7000), ipv6, service("7", List.of("198.51.100.7 gate", "198.51.100.8 gate")));
    run(
        ALICE,
        """
        nft add table ip lab
        nft 'add chain ip lab mark7 { type filter hook prerouting priority 0; }'
        nft 'add rule ip lab mark7 tcp dport 7001 meta mark set 7'
        """);

    assertEquals(EVEN, countByServer(DIRECT, 7000, 8));
    assertEquals(EVEN, countByServer(DIRECT, 7001, 8));
    String answers = run("client", "python3 %s ask %s 7000 8".formatted(Traffic.SCRIPT, DIRECT6));
    assertEquals(EVEN, tally(List.of(answers.split(" "))));
    run(ALICE, "nft delete table ip lab");
  }

  @Test
  @Order(3)
  void standbyThatIsARealServerDeliversGateAndTunnelPacketsLocally() {
    run(
        BOB,
        """
        modprobe ipip
        ip link set tunl0 up
        sysctl -qw net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.tunl0.rp_filter=0
        sysctl -qw net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2
        ip address add 198.51.100.101/32 dev lo
        """);
    try {
      List<String> both = List.of("198.51.100.5 gate", "198.51.100.6 gate");
      write(
          file(
              "ipvs",
              service(DIRECT + ":7002", both),
              service(DIRECT + ":7003", List.of("198.51.100.7 gate", "203.0.113.6 ipip")),
              service(DIRECT + ":7004", both, "scheduler=sh", "persistent=60")));
      // While a reload is applied, the table also has the servers of the previous test.
      String ready = "-a -t [0-9.]+:700[234] .* -w 1\\b.*";
      await("alice has six servers", () -> countLines(ALICE, ready) == 6);
      await("bob has its three local servers", () -> countLines(BOB, ready) == 3);
      awaitLines(BOB, "-a -t 198.51.100.101:7004 -r 198.51.100.5:7004 -g -w 0");

      assertEquals(Map.of(ALICE, 4L, BOB, 4L), countByServer(DIRECT, 7002, 8));
      assertEquals(Map.of("w1", 4L, BOB, 4L), countByServer(DIRECT, 7003, 8));
      assertEquals(Set.of(ALICE, BOB), Set.copyOf(serversByClient(DIRECT, 7004, false).values()));
      assertTrue(Long.parseLong(run(BOB, "cat /sys/class/net/tunl0/statistics/rx_packets")) > 0);
      String sentBack = "ipvsadm -Ln --stats --exact | awk '/-> 198.51.100.[57]:/ { print $4 }'";
      assertEquals(List.of("0", "0", "0"), run(BOB, sentBack).lines().toList());
    } finally {
      run(BOB, "ip address del 198.51.100.101/32 dev lo; ip link set tunl0 down");
    }
  }

  @Test
  @Order(4)
  void openConnectionsCountUnderDirectRouting() throws IOException {
    List<String> limited = List.of("198.51.100.7 gate 1 u:10", "198.51.100.8 gate");
    loadServices(4, direct(7005, "scheduler=wlc"), service(DIRECT + ":7006", limited));
    run(ALICE, "ha director drain 198.51.100.8");
    awaitLines(ALICE, "-a -t 198.51.100.101:7006 -r 198.51.100.8:7006 -g -w 0");

    try (Traffic.Held least = hold("tcp", DIRECT, 7005, 10);
        Traffic.Held full = hold("tcp", DIRECT, 7006, 10)) {
      assertEquals(Map.of("w1", 10L), tally(least.servers()));
      assertEquals(Map.of("w1", 10L), tally(full.servers()));
      run(ALICE, "ha director ready 198.51.100.8");
      awaitServers(4);

      assertEquals(Map.of("w2", 8L), countByServer(DIRECT, 7005, 8));
      assertEquals(Map.of("w2", 8L), countByServer(DIRECT, 7006, 8));
      await("w1 is shown as full", () -> succeeds(ALICE, "ha director | grep '7006 .* full'"));
    }
  }

  @Test
  @Order(5)
  void largeRepliesPassASmallMtu() {
    loadServices(4, nat(7000), direct(7000));
    run("client", "for n in 28 29; do ip route replace 192.0.2.$n dev eth3 mtu lock 1300; done");

    assertEquals("200000", Traffic.run("download " + NAT + " 7000 192.0.2.28"));
    assertEquals("200000", Traffic.run("download " + DIRECT + " 7000 192.0.2.29"));
  }

  @Test
  @Order(6)
  void passiveFtpWorksWithNatAndDirectRouting() {
    loadServices(4, nat(21), direct(21, "persistent=600"));
    await("the helper is loaded", () -> succeeds(ALICE, "test -e /sys/module/ip_vs_ftp"));

    List<String> nat = List.of(Traffic.run("ftp " + NAT), Traffic.run("ftp " + NAT));

    assertEquals(Map.of("w1", 1L, "w2", 1L), tally(nat));
    assertTrue(nat.contains(Traffic.run("ftp " + DIRECT)));
  }

  @Test
  @Order(7)
  void udpFlowLeavesARemovedServerAndTheFallback() throws IOException {
    List<String> w1 = List.of("203.0.113.7 masq");
    loadServices(
        2,
        service(NAT + ":5000", w1, "protocol=udp", "fallback=203.0.113.8 masq"),
        service(NAT + ":7007", w1, "fallback=127.0.0.1"));

    try (Traffic.Held flow = hold("udp", NAT, 5000, 1)) {
      assertEquals(List.of("w1"), flow.servers());
      setHealthy("w1", false);
      await("the flow goes to the fallback", () -> flow.servers().equals(List.of("w2")));
      awaitLines(ALICE, "-a -t 198.51.100.100:7007 -r 127.0.0.1:7007 -g -w 1");
      assertEquals(Map.of(ALICE, 2L), countByServer(NAT, 7007, 2));

      setHealthy("w1", true);
      await("the flow is back at w1", () -> flow.servers().equals(List.of("w1")));
    }
  }

  @Test
  @Order(8)
  void failedQuiescentServerKeepsItsConnectionsAndLosesItsPersistentClients() throws IOException {
    loadServices(2, nat(7001, "persistent=600", "quiescent=yes"));

    try (Traffic.Held open = hold("tcp", NAT, 7001, 1)) {
      String server = open.servers().getFirst();
      boolean first = server.equals("w1");
      setHealthy(server, false);
      awaitLines(ALICE, natServer(7001, first ? 7 : 8, 0));

      assertEquals(Map.of(first ? "w2" : "w1", 4L), countByServer(NAT, 7001, 4));
      assertEquals(List.of(server), open.servers());
    }
  }

  @Test
  @Order(9)
  void clearedAndAlteredStateIsRestored() {
    loadServices(2, nat(7000));
    String state =
        "ipvsadm -Sn; ipvsadm -L --daemon; sysctl net.ipv4.ip_forward"
            + " net.ipv4.vs.expire_nodest_conn";
    String before = run(ALICE, state);

    for (String damage :
        List.of(
            "ipvsadm -C",
            "ipvsadm -e -t 198.51.100.100:7000 -r 203.0.113.7:7000 -g -w 9",
            "ipvsadm -a -t 198.51.100.100:7000 -r 203.0.113.9:7000 -m",
            "ipvsadm --stop-daemon master",
            "sysctl net.ipv4.ip_forward=0 net.ipv4.vs.expire_nodest_conn=0")) {
      run(ALICE, damage);
      await("restored after " + damage, () -> run(ALICE, state).equals(before));
    }

    assertEquals(EVEN, countByServer(NAT, 7000, 8));
    run(ALICE, "journalctl -t heartbeat | grep 'changed by another program'");
  }

  @Test
  @Order(10)
  void anotherProgramsServiceWorksWithBothDataPlanes() throws IOException {
    loadServices(2, nat(7000));
    run(ALICE, "ipvsadm -R <<END\n" + FOREIGN + "END");
    try (Traffic.Held foreign = hold("tcp", NAT, 7009, 2)) {
      assertEquals(List.of("w1", "w1"), foreign.servers());
      assertEquals(EVEN, countByServer(NAT, 7000, 8));

      write(file("nftables", nat(7000)));
      await("only the other service is left", () -> table(ALICE).strip().equals(FOREIGN.strip()));
      await("nftables forwards", () -> countByServer(NAT, 7000, 8).equals(EVEN));
      assertEquals(List.of("w1", "w1"), foreign.servers());
      assertEquals(Map.of("w1", 4L), countByServer(NAT, 7009, 4));

      write(file("ipvs", nat(7000)));
      awaitLines(ALICE, natServer(7000, 7, 1), natServer(7000, 8, 1));
      assertEquals(ONLY_THE_GUARD, run(ALICE, "nft list tables").strip());
      assertEquals(EVEN, countByServer(NAT, 7000, 8));
      assertEquals(List.of("w1", "w1"), foreign.servers());
    } finally {
      run(ALICE, "ipvsadm -D -t 198.51.100.100:7009");
    }
  }

  @Test
  @Order(11)
  void kernelGetsTheSameServicesAsFromLdirectord() throws IOException {
    String list = "ipvsadm -Sn; ipvsadm -Ln --thresholds | awk '/->/ { print $2, $3, $4 }'";
    write(Files.readString(Path.of("test/resources/ipvs-comparison.cf")));
    run(
        BOB,
        """
        ip netns add original
        ip -n original link set lo up
        systemd-run -q --same-dir -u original ip netns exec original sh -c \\
            'exec ldirectord -d /etc/ha.d/ldirectord.cf start >original.log 2>&1'
        """);
    try {
      // One round logs this line at most 14 times.
      String twoRounds = "[ $(grep -c 'Checking on:' original.log) -gt 28 ]";
      await("ldirectord has checked all servers", () -> succeeds(BOB, twoRounds));
      String expected = run(BOB, "ip netns exec original sh <<'END'\n" + list + "\nEND");
      awaitLines(ALICE, "-A -f 7 -6 -s wrr");

      assertEquals(8, expected.lines().filter(line -> line.startsWith("-A")).count(), expected);
      assertEquals(expected, run(ALICE, list));
    } finally {
      run(BOB, "systemctl stop original; ip netns delete original");
    }
  }

  @Test
  @Order(12)
  void restartKeepsConnectionsAndPersistenceAndDropsARemovedService() throws IOException {
    String[] staying = {nat(7002, "persistent=600"), nat(7000), direct(7000)};
    loadServices(8, String.join("", staying), nat(7003));
    write(file("ipvs", String.join("", staying), nat(7004)).replace("autoreload=yes\n", ""));
    awaitLines(ALICE, natServer(7004, 7, 1));
    awaitLines(BOB, natServer(7004, 7, 1));
    Map<String, String> assignments = serversByClient(NAT, 7002, false);
    assertEquals(Set.of("w1", "w2"), Set.copyOf(assignments.values()));

    try (Traffic.Held nat = hold("tcp", NAT, 7000, 8);
        Traffic.Held direct = hold("tcp", DIRECT, 7000, 8)) {
      assertEquals(List.of(EVEN, EVEN), List.of(tally(nat.servers()), tally(direct.servers())));
      write(file("ipvs", staying));
      run(ALICE, "ha restart --within 3m");
      run(BOB, "heartbeat -r");
      awaitServers(6);
      awaitActive(ALICE);

      assertEquals(List.of(EVEN, EVEN), List.of(tally(nat.servers()), tally(direct.servers())));
      assertEquals(assignments, serversByClient(NAT, 7002, true));
      assertFalse(table(ALICE).contains(":7004"));
    }
  }

  @Test
  @Order(13)
  void powerOffTakeoverKeepsConnectionsAndPersistence() throws IOException {
    loadServices(
        8, nat(7003, "persistent=600"), direct(7003, "persistent=600"), nat(7008), direct(7008));
    Map<String, String> natAssignments = serversByClient(NAT, 7003, false);
    Map<String, String> directAssignments = serversByClient(DIRECT, 7003, false);
    assertEquals(Set.of("w1", "w2"), Set.copyOf(natAssignments.values()));
    assertEquals(Set.of("w1", "w2"), Set.copyOf(directAssignments.values()));

    try (Traffic.Held nat = hold("tcp", NAT, 7008, 8);
        Traffic.Held direct = hold("tcp", DIRECT, 7008, 8)) {
      assertEquals(List.of(EVEN, EVEN), List.of(tally(nat.servers()), tally(direct.servers())));
      await(
          "bob knows the connections",
          () -> succeeds(BOB, "[ $(ipvsadm -Lnc | grep -c 'ESTABLISHED.*:7008') = 16 ]"));
      control("off", ALICE);
      awaitActive(BOB);

      assertEquals(List.of(EVEN, EVEN), List.of(tally(nat.servers()), tally(direct.servers())));
      assertEquals(natAssignments, serversByClient(NAT, 7003, true));
      assertEquals(directAssignments, serversByClient(DIRECT, 7003, true));
    }
  }

  @Test
  @Order(14)
  void stopRemovesServicesAndSyncDaemonsAndRestoresSysctls() {
    run(BOB, "systemctl stop heartbeat");

    assertEquals("", run(BOB, "ipvsadm -Sn; ipvsadm -L --daemon; nft list tables"));
    String sysctls = "cd /proc/sys/net/ipv4; echo $(cat ip_forward vs/expire_* vs/sync_threshold)";
    assertEquals("0 0 0 3 50", run(BOB, sysctls));
  }
}
