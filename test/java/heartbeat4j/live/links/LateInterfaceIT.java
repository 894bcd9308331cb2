package heartbeat4j.live.links;

import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A network interface that appears after the daemon has started, is renamed, or joins a bridge. */
@LabTest
@Tag("long")
class LateInterfaceIT {
  private static final String SECONDS = "10";

  private static String log(LabHost host) {
    return host.log("ha-log");
  }

  private static void ip(LabHost host, String... arguments) {
    String[] command = new String[arguments.length + 1];
    command[0] = "ip";
    System.arraycopy(arguments, 0, command, 1, arguments.length);
    host.run(command).mustSucceed();
  }

  /** Heartbeats go over eth1, addresses belong to eth0. */
  @Test
  void aGroupStartsWhenTheInterfaceOfItsAddressAppears() {
    try (Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 2)) {
      for (LabHost host : cluster.lab.hosts()) {
        String config = host.read("ha.d/ha.cf").replace("bcast eth0 eth1", "bcast eth1");
        host.write("ha.d/ha.cf", "rw-r--r--", config);
        host.removeInterface("eth0");
        host.startDaemon();
      }
      String reason = "address %s has no usable interface: there is no interface eth0";
      cluster.lab.await(
          "both nodes log why the group waits",
          () ->
              cluster.lab.hosts().stream()
                  .allMatch(h -> log(h).contains(reason.formatted(Cluster.FLOATING))));
      cluster.primary.run("sleep", SECONDS);

      cluster.lab.hosts().forEach(host -> host.restoreInterface("eth0"));

      cluster.lab.await("p runs once", () -> cluster.owners("p").size() == 1);
      LabHost owner = cluster.lab.host(cluster.owners("p").getFirst());
      cluster.assertAddressOn(owner);
      owner.awaitLog("Retrying the start of group");
    }
  }

  /** The interface is absent or, like a bond, has no address or carrier; the peer's works. */
  @ParameterizedTest
  @ValueSource(strings = {"absent", "bare"})
  void aNodeJoinsWhenItsOnlyInterfaceBecomesUsable(String state) {
    try (Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 1)) {
      LabHost late = cluster.primary;
      if (state.equals("absent")) {
        late.removeInterface("eth0");
      } else {
        ip(late, "addr", "flush", "dev", "eth0");
        ip(late, "link", "set", "eth0", "down");
      }
      late.startDaemon();
      cluster.secondary.startDaemon();
      late.run("sleep", SECONDS);

      if (state.equals("absent")) {
        late.restoreInterface("eth0");
      } else {
        ip(late, "link", "set", "eth0", "up");
        ip(late, "addr", "add", late.address() + "/24", "brd", "+", "dev", "eth0");
      }

      cluster.awaitRscStatus("local", "local");
      cluster.awaitOwner("p", cluster.primary);
      cluster.assertAddressOn(cluster.primary);
    }
  }

  @Test
  void anInterfaceThatIsRenamedTakesItsAddressAlong() {
    try (Cluster cluster =
        Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 2, "track_interface off")
            .startAndAwaitGroups()) {
      // It has to be set down for that, for which the group would leave the node.
      rename(cluster.primary, "eth0", "wan0");
      cluster.lab.await(
          "the address is shown where it is",
          () -> status(cluster.primary).matches("(?s).* wan0 +(announced|confirmed).*"));
      rename(cluster.primary, "wan0", "eth0");
      cluster.lab.await(
          "and back",
          () -> status(cluster.primary).matches("(?s).* eth0 +(announced|confirmed).*"));
      rename(cluster.primary, "eth0", "wan0");

      cluster.primary.command("hb_standby", "all").mustSucceed();

      cluster.awaitOwner("p", cluster.secondary);
      cluster.assertAddressOn(cluster.secondary);
    }
  }

  @Test
  void linkAndAddressFollowTheirInterfaceIntoABridgeAndBack() {
    try (Cluster cluster =
        Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 2, "track_interface off")
            .startAndAwaitGroups()) {
      LabHost host = cluster.primary;
      ip(host, "link", "add", "br0", "up", "type", "bridge");

      ip(host, "link", "set", "eth0", "master", "br0");
      moveHostAddress(cluster, "eth0", "br0");
      host.awaitLog("virtual IPs use br0");

      ip(host, "link", "set", "eth0", "nomaster");
      moveHostAddress(cluster, "br0", "eth0");
    }
  }

  /** Leaves the virtual IP and the link for the daemon to move. */
  private static void moveHostAddress(Cluster cluster, String from, String to) {
    LabHost host = cluster.primary;
    cluster.lab.await(
        "the virtual IP is on " + to,
        () -> host.run("ip", "addr", "show", to).text().contains(Cluster.FLOATING));
    ip(host, "addr", "del", host.address() + "/24", "dev", from);
    ip(host, "addr", "add", host.address() + "/24", "brd", "+", "dev", to);
    cluster.lab.await(
        "the link listens on " + to,
        () -> host.run("ss", "-lnu").text().contains("%" + to + ":694"));
    cluster.lab.await(
        "the host reaches its router",
        () -> host.run("ping", "-c1", "-W1", Lab.ROUTER).exit() == 0);
    cluster.assertAddressOn(host);
  }

  private static String status(LabHost host) {
    return host.command("ha", "status", "--verbose").text();
  }

  private static void rename(LabHost host, String from, String to) {
    ip(host, "link", "set", from, "down");
    ip(host, "link", "set", from, "name", to);
    ip(host, "link", "set", to, "up");
  }
}
