package heartbeat4j.config.haresources;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.FakeHostFacts;
import heartbeat4j.config.TestConfig;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that a node's own address is rejected as a virtual IP, while a virtual IP that a stopped
 * daemon left on the interface is accepted. This host is primary (198.51.100.5), and its peer is
 * 198.51.100.6.
 */
class OwnAddressesTest {
  private static final String NODES = "logfile /l\nauto_failback on\nnode primary secondary\n";
  private static final String BROADCAST = NODES + "bcast eth0\n";
  private static final String UNICAST =
      NODES + "ucast eth0 198.51.100.5\nucast eth0 198.51.100.6\n";

  private final FakeHostFacts host = FakeHostFacts.withAddresses();

  private List<String> errors(String haCf, String address) {
    return TestConfig.errors(TestConfig.validate(haCf, host, "primary " + address + "\n"));
  }

  private List<String> warnings(String haCf, String address) {
    assertEquals(List.of(), errors(haCf, address));
    return TestConfig.warnings(TestConfig.validate(haCf, host, "primary " + address + "\n"));
  }

  private static void assertOne(String part, List<String> texts) {
    assertEquals(1, texts.size(), texts.toString());
    assertTrue(texts.getFirst().contains(part), texts.toString());
  }

  @Test
  void addressOfThisNodesUnicastLineIsRefused() {
    assertOne("is this host's own address", errors(UNICAST, "198.51.100.5/24/eth0"));
    assertOne("is this host's own address", errors(UNICAST, "IPaddr2::198.51.100.5"));
  }

  @Test
  void nodeAddressIsRefusedUnderAnAlternativeInterfaceName() {
    host.interfaces.put("enp3s0", host.interfaces.get("eth0"));
    host.fileContents.put("/etc/network/interfaces", " address 198.51.100.5/24\n");
    String unicast = UNICAST.replace("eth0", "enp3s0");

    assertOne("is this host's own address", errors(unicast, "198.51.100.5/24/eth0"));
    assertOne("is this host's own address", errors(BROADCAST, "198.51.100.5/24/enp3s0"));
    assertOne("is another node's own address", errors(unicast, "198.51.100.6/24/eth0"));
  }

  @Test
  void addressOfTheOtherNodesUnicastLineIsRefused() {
    assertOne("is another node's own address", errors(UNICAST, "198.51.100.6/24/eth0"));
    String onlyPeer = NODES + "ucast eth0 198.51.100.6\nbcast eth1\n";
    assertOne("is another node's own address", errors(onlyPeer, "198.51.100.6"));
  }

  @Test
  void addressOfAUnicastLineIsRefusedOverIpv6Too() {
    String lines = NODES + "ucast6 eth0 fd00:cf::5\nucast6 eth0 fd00:cf::6\n";

    assertOne("is this host's own", errors(lines, "IPv6addr::fd00:cf:0:0:0:0:0:5/64/eth0"));
    assertOne("is another node's own", errors(lines, "IPv6addr::fd00:cf:0:0:0:0:0:6/64"));
  }

  @Test
  void leftoverVirtualIpCausesNoWarning() {
    host.addAddress("eth0", "198.51.100.100", 24);

    assertEquals(List.of(), warnings(UNICAST, "198.51.100.100/24/eth0"));
    assertEquals(List.of(), warnings(BROADCAST, "198.51.100.100/24/eth0"));
  }

  @Test
  void leftoverVirtualIpAloneOnItsInterfaceCausesNoWarning() {
    host.addresses.removeIf(a -> a.networkInterface().equals("eth1"));
    host.addAddress("eth1", "192.0.2.100", 24);

    assertEquals(List.of(), warnings(UNICAST, "192.0.2.100/24/eth1"));
  }

  /** This is only a warning, because the other ucast lines still reach the nodes. */
  @Test
  void heartbeatsToAFloatingAddressCauseAWarning() {
    String lines = UNICAST + "ucast eth0 198.51.100.100\n";

    assertOne("appears in the unicast line", warnings(lines, "198.51.100.100/24/eth0"));
    host.addAddress("eth0", "198.51.100.100", 24);
    assertOne("appears in the unicast line", warnings(lines, "198.51.100.100/24/eth0"));
  }

  @Test
  void staticHostAddressIsRefusedAsAVirtualIp() {
    for (String[] file :
        new String[][] {
          {"/etc/network/interfaces", "iface eth0 inet static\n  address 198.51.100.5/24"},
          {"/etc/network/interfaces.d/eth0", "\taddress 198.51.100.5\n\tnetmask 24"},
          {"/etc/netplan/1.yaml", "      addresses:\n        - \"198.51.100.5/24\"\n"},
          {"/etc/netplan/2.yaml", "   addresses: [192.0.2.7/24, 198.51.100.5/24]\n"},
          {"/etc/systemd/network/a.network", "[Network]\nAddress=198.51.100.5/24\n"},
          {"/etc/NetworkManager/system-connections/a", "address1=198.51.100.5/24,1.1.1.1"},
          {"/etc/sysconfig/network-scripts/ifcfg-eth0", "IPADDR='198.51.100.5'"},
          {"/etc/dhcpcd.conf", "static ip_address=198.51.100.5/24"}
        }) {
      host.fileContents.clear();
      host.fileContents.put(file[0], file[1]);
      assertOne(file[0] + " assigns it to eth0", errors(BROADCAST, "198.51.100.5/24/eth0"));
    }
  }

  @Test
  void virtualIpUsedAsGatewayOrNameServerCausesNoWarning() {
    host.addAddress("eth0", "198.51.100.100", 24);
    host.fileContents.put(
        "/etc/network/interfaces", " address 198.51.100.5\n gateway 198.51.100.100");
    host.fileContents.put("/etc/netplan/1.yaml", "nameservers:\n  addresses: [198.51.100.100]\n");
    host.fileContents.put("/etc/systemd/network/a.network", "Gateway=198.51.100.100\n");

    assertEquals(List.of(), warnings(BROADCAST, "198.51.100.100/24/eth0"));
  }

  /** This is only a warning: with a secondary address, the cluster works until the host reboots. */
  @Test
  void floatingAddressThatIsAlsoSetAtBootCausesAWarning() {
    host.fileContents.put("/etc/network/interfaces", "iface eth0:0\n address 198.51.100.100\n");
    assertOne("to this host at boot", warnings(BROADCAST, "198.51.100.100/24/eth0"));

    host.addAddress("eth0", "198.51.100.100", 24);
    assertOne("to this host at boot", warnings(BROADCAST, "198.51.100.100/24/eth0"));
  }

  @Test
  void virtualIpOnLoopbackCausesNoWarning() {
    host.addAddress("lo", "198.51.100.100", 32);
    host.fileContents.put("/etc/network/interfaces", "iface lo:0\n address 198.51.100.100\n");

    assertEquals(List.of(), warnings(BROADCAST, "198.51.100.100/24/eth0"));
  }

  @Test
  void virtualIpThatIsTheOnlyAddressOfALinkCausesAWarning() {
    assertOne("is the only address of eth0", warnings(BROADCAST, "198.51.100.5/24/eth0"));
  }

  @Test
  void addressThatTheHostsFileGivesToANodeCausesAWarning() {
    host.fileContents.put(
        "/etc/hosts", "127.0.0.1 localhost\n198.51.100.6\tSecondary.example secondary");

    assertOne("of node \"secondary\" in /etc/hosts", warnings(BROADCAST, "198.51.100.6"));
  }

  @Test
  void virtualIpAsPingNodeOrTiebreakerIsAWarning() {
    String expected = "its owner always reaches it";
    String ping = BROADCAST + "ping 198.51.100.100\n";
    String tiebreaker = BROADCAST + "tiebreaker ping 198.51.100.100\n";

    assertOne(expected, warnings(ping, "198.51.100.100/24/eth0"));
    assertOne(expected, warnings(tiebreaker, "198.51.100.100/24/eth0"));
  }
}
