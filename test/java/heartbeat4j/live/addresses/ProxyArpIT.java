package heartbeat4j.live.addresses;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import heartbeat4j.linux.address.AddressProbe;
import heartbeat4j.linux.address.AddressResource;
import heartbeat4j.linux.address.ConflictSearch;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabNetwork;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.protocol.model.resource.Resource;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Networks that answer ARP on behalf of hosts. */
@LabTest
class ProxyArpIT {
  private static final String PRIMARY_MAC = "02:00:00:00:00:01";
  private static final String FABRIC_MAC = "02:00:5e:00:53:42";

  /**
   * A cache answers broadcasts for the virtual IP, a fabric answers unicasts too, and a router
   * answers for the whole subnet, but only frames that are addressed to it.
   */
  private static final String PROXY =
      """
      import os, socket, sys, time
      kind, vip = sys.argv[1], socket.inet_aton(sys.argv[2])
      mac = bytes.fromhex(sys.argv[3].replace(":", ""))
      link = socket.socket(socket.AF_PACKET, socket.SOCK_RAW, socket.htons(0x806))
      link.bind(("br0", 0))
      link.settimeout(300)
      print(os.getpid(), "ready", flush=True)
      end = time.monotonic() + 300
      while time.monotonic() < end:
          frame = link.recv(128)
          to, target = frame[:6], frame[38:42]
          broadcast = to == bytes([255] * 6)
          answers = {"cache": broadcast and target == vip, "fabric": target == vip,
                     "router": broadcast or to == mac}[kind]
          if answers and frame[21] == 1 and frame[28:32] == bytes(4):
              header = frame[6:12] + link.getsockname()[4] + frame[12:21] + bytes([2])
              link.send(header + mac + target + frame[22:32])
      """;

  @BeforeEach
  void needPython() {
    LabCondition.need(Path.of("/usr/bin/python3").toFile().canExecute(), "install python3");
  }

  @Test
  void eachKindOfProxyIsRecognizedAndHidesNoOwner() {
    try (Lab lab = Lab.up(Pair.BOTH_HEARTBEAT4J, 1, "alice", "bob")) {
      for (String kind : List.of("cache", "fabric", "router")) {
        proxyIsRecognizedAndDoesNotHideAnOwner(lab, kind);
      }
      ownerWhoseMacAFabricUsesIsFoundByPing(lab);
    }
  }

  private static void proxyIsRecognizedAndDoesNotHideAnOwner(Lab lab, String kind) {
    LabHost alice = lab.host("alice");
    LabHost bob = lab.host("bob");
    String pid = startProxy(lab, kind, FABRIC_MAC);
    assertEquals(ConflictSearch.Origin.PROXY, probe(alice).origin(), kind);

    bob.run("ip", "addr", "add", Cluster.FLOATING + "/24", "dev", "eth0").mustSucceed();

    ConflictSearch.Finding found = probe(alice);
    assertEquals(ConflictSearch.Origin.HOST, found.origin(), kind);
    assertEquals(new AddressProbe.Answer.Taken(new LabNetwork(bob).mac()), found.answer(), kind);

    lab.client().run("kill", "-KILL", pid).mustSucceed();
    bob.run("ip", "addr", "del", Cluster.FLOATING + "/24", "dev", "eth0").mustSucceed();
    alice.run("ip", "neigh", "flush", "dev", "eth0").mustSucceed();
  }

  private static void ownerWhoseMacAFabricUsesIsFoundByPing(Lab lab) {
    LabHost bob = lab.host("bob");
    startProxy(lab, "fabric", new LabNetwork(bob).mac().toString());
    bob.run("ip", "addr", "add", Cluster.FLOATING + "/24", "dev", "eth0").mustSucceed();

    assertEquals(ConflictSearch.Origin.PROXY_FOR_LIVE_HOST, probe(lab.host("alice")).origin());
  }

  @Test
  void addressFailsOverAlthoughACacheAnswersForItsDeadOwner() {
    try (Cluster cluster = Cluster.running(Pair.BOTH_HEARTBEAT4J, "off")) {
      startProxy(cluster.lab, "cache", PRIMARY_MAC);

      cluster.primary.kill();

      cluster.lab.await("it has failed over", () -> cluster.secondary.holds(Cluster.FLOATING));
      assertFalse(cluster.primary.holds(Cluster.FLOATING), cluster.lab::diagnostics);
    }
  }

  /** Returns the proxy's pid on the client. */
  private static String startProxy(Lab lab, String kind, String mac) {
    LabHost client = lab.client();
    String log = "proxy-" + kind + "-" + mac;
    client.run("ip", "link", "set", "br0", "promisc", "on").mustSucceed();
    client.runInBackground(log, "python3", "-c", PROXY, kind, Cluster.FLOATING, mac);
    lab.await("the proxy listens", () -> client.log(log).contains(" ready"));
    return client.log(log).split(" ", -1)[0];
  }

  private static ConflictSearch.Finding probe(LabHost from) {
    AddressResource vip = AddressResource.of(Resource.parse(Cluster.FLOATING)).orElseThrow();
    return from.inNetwork(
            () -> ConflictSearch.find(List.of(vip), Duration.ofMillis(1200), List.of()))
        .get(vip);
  }
}
