package heartbeat4j.live.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.ProductText;
import heartbeat4j.live.failover.ThreeNodesIT;
import heartbeat4j.live.lab.HeartbeatArrival;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.SvcLog;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Follows the manual's procedures for changing the members and an address, with real daemons. */
@LabTest
class MembersIT {
  private static final String PAIR = "node alpha beta\n";
  private static final String ADDRESS = "198.51.100.100";
  private static final String NEW_HOST_ADDRESS = "198.51.100.50";

  @Test
  void pairChangesAnAddressGainsAWitnessAndDropsItWhenItIsDead() {
    try (Lab lab =
        ThreeNodesIT.build("node alpha beta", "off", "alpha " + ADDRESS + "/24/eth0 Svc::a\n")) {
      LabHost alpha = lab.host("alpha");
      LabHost beta = lab.host("beta");
      LabHost gamma = lab.host("gamma");
      for (LabHost host : lab.hosts()) {
        edit(host, "bcast eth0\n", ucast(alpha.address()) + ucast(beta.address()));
      }
      alpha.startDaemon();
      beta.startDaemon();
      ThreeNodesIT.awaitOwner(lab, "a", "alpha");
      awaitStatus(lab, beta, "OK: 2 of 2 nodes online, 1 of 1 group started");

      changeAddress(lab, alpha, beta);

      String withWitness = PAIR + "witness gamma\n" + ucast(gamma.address());
      gamma.write("ha.d/ha.cf", "rw-r--r--", beta.read("ha.d/ha.cf"));
      edit(gamma, PAIR, withWitness);
      gamma.startDaemon();
      edit(beta, PAIR, withWitness);
      reload(lab, beta);
      awaitStatus(lab, beta, "alpha has \"node alpha beta\"");
      awaitStatus(lab, beta, "1 of 1 group started");
      edit(alpha, PAIR, withWitness);
      reload(lab, alpha);
      awaitStatus(lab, alpha, "OK: 3 of 3 nodes online, 1 of 1 group started");

      gamma.powerCut();
      for (LabHost host : new LabHost[] {beta, alpha}) {
        edit(host, withWitness, PAIR);
        reload(lab, host);
      }
      awaitStatus(lab, beta, "OK: 2 of 2 nodes online, 1 of 1 group started");

      assertTrue(alpha.serves("a") && alpha.holds(ADDRESS));
      assertEquals(-1, alpha.log("ha-log").indexOf(ProductText.GROUP_RELEASING.text()));
      SvcLog.of(lab).assertNotStarted("beta", "a");
      assertTrue(beta.command("ha", "accept-members").text().contains("remembers no other"));
      alpha.powerCut();
      ThreeNodesIT.awaitOwner(lab, "a", "beta");
    }
  }

  /** The owner's address is the primary one in the subnet of its virtual IP. */
  private static void changeAddress(Lab lab, LabHost owner, LabHost peer) {
    String oldLine = ucast(owner.address());
    for (LabHost host : List.of(peer, owner)) {
      edit(host, oldLine, oldLine + ucast(NEW_HOST_ADDRESS));
      reload(lab, host);
    }

    owner.run("ip", "addr", "add", NEW_HOST_ADDRESS + "/24", "dev", "eth0").mustSucceed();
    owner.run("ip", "addr", "del", owner.address() + "/24", "dev", "eth0").mustSucceed();
    HeartbeatArrival.await(lab, owner, peer);

    for (LabHost host : List.of(owner, peer)) {
      edit(host, oldLine, "");
      reload(lab, host);
    }
    HeartbeatArrival.await(lab, owner, peer);
    assertTrue(owner.holds(ADDRESS));
  }

  private static String ucast(String address) {
    return "ucast eth0 " + address + "\n";
  }

  private static void edit(LabHost host, String before, String after) {
    assertTrue(host.read("ha.d/ha.cf").contains(before), before);
    host.write("ha.d/ha.cf", "rw-r--r--", host.read("ha.d/ha.cf").replace(before, after));
  }

  /** A reload of the nodes is refused while a group is being probed. */
  private static void reload(Lab lab, LabHost host) {
    lab.await(host.name() + " reloads", () -> host.command("ha", "reload").exit() == 0);
  }

  private static void awaitStatus(Lab lab, LabHost host, String text) {
    lab.await(
        host.name() + " reports " + text, () -> host.command("ha", "status").text().contains(text));
  }
}
