package heartbeat4j.live.addresses;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.SvcLog;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Hosts lose their own addresses and get them back after the virtual IP. */
@LabTest
@Tag("long")
class LostAddressesIT {
  private static final String UNICAST = "ucast eth0 198.51.100.5\nucast eth0 198.51.100.6";

  private static Cluster cluster(String links, String more) {
    Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 1);
    for (LabHost host : cluster.lab.hosts()) {
      String config = host.read("ha.d/ha.cf").replace("bcast eth0", links) + more;
      host.write("ha.d/ha.cf", "rw-r--r--", config);
    }
    return cluster;
  }

  private static void ip(LabHost host, String arguments) {
    host.run(("ip " + arguments).split(" ")).mustSucceed();
  }

  @ParameterizedTest
  @ValueSource(strings = {UNICAST, "mcast eth0 239.192.0.42 694 1 0"})
  void oneNodeHasTheAddressAfterANetworkOutage(String links) {
    try (Cluster cluster = cluster(links, "").startAndAwaitGroups()) {
      oneNodeHasTheAddressAfterTheSwitchReboots(cluster);
    }
  }

  @Test
  void aBroadcastClusterSurvivesANetworkRestartAndAnOutage() {
    try (Cluster cluster = cluster("bcast eth0", "").startAndAwaitGroups()) {
      aNetworkRestartOnTheOwnerLeavesItsServicesAlone(cluster);
      oneNodeHasTheAddressAfterTheSwitchReboots(cluster);
    }
  }

  /** The hosts' network service removes their addresses while there is no carrier. */
  private static void oneNodeHasTheAddressAfterTheSwitchReboots(Cluster cluster) {
    for (LabHost host : cluster.lab.hosts()) {
      host.cut("eth0", "both");
      ip(host, "addr flush dev eth0");
    }
    for (LabHost host : cluster.lab.hosts()) {
      cluster.awaitAll(host);
    }
    cluster.lab.await(
        "nobody has it",
        () -> cluster.lab.hosts().stream().noneMatch(h -> h.holds(Cluster.FLOATING)));

    for (LabHost host : cluster.lab.hosts()) {
      host.heal("eth0");
      ip(host, "addr add " + host.address() + "/24 brd + dev eth0");
    }

    cluster.lab.await(
        "one of them has it",
        () ->
            cluster.owners("p").size() == 1
                && cluster.lab.hosts().stream().filter(h -> h.holds(Cluster.FLOATING)).count()
                    == 1);
    cluster.assertAddressOn(cluster.lab.host(cluster.owners("p").getFirst()));
    cluster.lab.hosts().forEach(host -> awaitSource(cluster, host));
  }

  /** The virtual IP must not be the source, even if it was added first. */
  private static void awaitSource(Cluster cluster, LabHost host) {
    cluster.lab.await(
        host.name() + " sends from its own address",
        () ->
            host.run("ip", "-o", "route", "get", "198.51.100.254")
                .line()
                .contains(" src " + host.address() + " "));
  }

  private static void aNetworkRestartOnTheOwnerLeavesItsServicesAlone(Cluster cluster) {
    ip(cluster.primary, "addr flush dev eth0");
    cluster.lab.await("the address is back", () -> cluster.primary.holds(Cluster.FLOATING));
    cluster.awaitOwner("p", cluster.primary);
    List<String> done = SvcLog.of(cluster.lab).completedCalls();

    ip(cluster.primary, "addr add " + cluster.primary.address() + "/24 brd + dev eth0");

    awaitSource(cluster, cluster.primary);
    cluster.awaitRscStatus("local", "local");
    cluster.assertAddressOn(cluster.primary);
    assertEquals(done, SvcLog.of(cluster.lab).completedCalls());
  }

  @Test
  void anInterfaceCanBeConfiguredByItsAlternativeName() {
    try (Cluster cluster = cluster("bcast enp3s0", "track_interface enp3s0\n")) {
      for (LabHost host : cluster.lab.hosts()) {
        ip(host, "link property add dev eth0 altname enp3s0");
        String resources = host.read("ha.d/haresources").replace("/eth0", "/enp3s0:0");
        host.write("ha.d/haresources", "rw-r--r--", resources);
      }
      cluster.startAndAwaitGroups();

      cluster.assertAddressOn(cluster.primary);
      cluster.primary.command("hb_standby", "all").mustSucceed();
      cluster.awaitOwner("p", cluster.secondary);
      cluster.assertAddressOn(cluster.secondary);
      assertEquals(
          "up", cluster.primary.command("cl_status", "hblinkstatus", "secondary", "enp3s0").line());
    }
  }

  /** The kernel takes the IPv6 addresses of an interface away when it is set down. */
  @Test
  void anInterfaceThatWasSetDownStaysDown() {
    try (Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 2)) {
      String resources = "primary IPv6addr::2001:db8::100/64/eth0 Svc::p\nsecondary Svc::s\n";
      for (LabHost host : cluster.lab.hosts()) {
        host.addIpv6();
        host.write("ha.d/haresources", "rw-r--r--", resources);
      }
      cluster.startAndAwaitGroups();

      ip(cluster.primary, "link set eth0 down");

      cluster.awaitOwner("p", cluster.secondary);
      String state = cluster.primary.run("ip", "-o", "link", "show", "eth0").line();
      assertTrue(state.contains("state DOWN"), state);
      // The health check always logs this; the address only if its group is still here.
      cluster.primary.awaitLog("why: eth0 is set down");
    }
  }
}
