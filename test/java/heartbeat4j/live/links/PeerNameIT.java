package heartbeat4j.live.links;

import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The name in a ucast line is unknown at startup, then wrong, then right, then unknown again. */
@LabTest
@Tag("long")
class PeerNameIT {
  @Test
  void heartbeatsGoToTheLastAddressThatTheNameHad() {
    try (Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 1)) {
      LabHost host = cluster.primary;
      host.write("etc/nsswitch.conf", "rw-r--r--", "hosts: files\n");
      host.write("ha.d/ha.cf", "rw-r--r--", Cluster.config("off", "ucast eth0 peer.test"));
      host.startDaemon();
      cluster.lab.await(
          "the failed lookup is logged",
          () -> host.log("ha-log").contains("cannot resolve the host name"));

      for (String address : List.of(Lab.ROUTER, cluster.secondary.address())) {
        host.write("etc/hosts", "rw-r--r--", address + " peer.test\n");
        awaitPacket(cluster, "dst host " + address, 694);
      }

      host.write("etc/hosts", "rw-r--r--", "");
      host.write(
          "ha.d/ha.cf", "rw-r--r--", Cluster.config("off", "udpport 695\nucast eth0 peer.test"));
      host.command("ha", "reload").mustSucceed();
      awaitPacket(cluster, "dst host " + cluster.secondary.address(), 695);
    }
  }

  @Test
  void pairThatBootsWithoutItsNamesUsesTheStoredAddresses() {
    try (Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 1)) {
      List<LabHost> hosts = List.of(cluster.primary, cluster.secondary);
      for (LabHost host : hosts) {
        LabHost peer = host == cluster.primary ? cluster.secondary : cluster.primary;
        host.write("etc/nsswitch.conf", "rw-r--r--", "hosts: files\n");
        host.write("etc/hosts", "rw-r--r--", "");
        host.write(
            "lib/peer_profiles", "rw-------", peer.name() + " none " + peer.address() + "\n");
        host.write("ha.d/ha.cf", "rw-r--r--", Cluster.config("off", "ucast eth0 peer.test"));
      }

      cluster.startAndAwaitGroups();
    }
  }

  /** Only the link sets this type of service; the probes for a silent peer do not. */
  private static void awaitPacket(Cluster cluster, String hosts, int port) {
    String filter = hosts + " and ip[1] = 0x10 and udp dst port " + port;
    cluster.lab.await(
        "a heartbeat matches " + filter,
        () ->
            cluster.primary.run("timeout", "15", "tcpdump", "-ni", "eth0", "-c1", filter).exit()
                == 0);
  }
}
