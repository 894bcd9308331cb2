package heartbeat4j.linux.link;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import heartbeat4j.live.lab.Await;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Multicast links through a Linux bridge with snooping, on a host that drops its queries. */
@Tag("lab")
@Tag("long")
class SnoopingSwitchIT {
  private static final List<String> GROUPS = List.of("239.192.0.51", "ff12::1:2", "ff15::1:3");

  @Test
  void switchLearnsAForgottenGroupAgainWithoutAQuery() {
    assumeTrue("root".equals(System.getProperty("user.name")), "network namespaces need root");
    try (Host host = new Host("snooped");
        Host bridge = new Host("snooping")) {
      connect(host, bridge);
      Host.Probe probe =
          host.probe(
              "mcast eth0 239.192.0.51 694 1 0",
              "mcast6 eth0 ff12::1:2 695 1 0",
              "mcast6 eth0 ff15::1:3 696 1 0");
      probe.await("started");
      Runnable heartbeat = () -> probe.send("heartbeat");
      await("the switch learns the groups", bridge, heartbeat, GROUPS.size());
      await("the switch forgets the groups", bridge, () -> {}, 0);

      await("the groups are back", bridge, heartbeat, GROUPS.size());
    }
  }

  private static void connect(Host host, Host bridge) {
    // Times are in hundredths of a second.
    bridge.ip(
        "link add br0 up type bridge mcast_snooping 1 mcast_querier 1"
            + " mcast_membership_interval 300");
    host.run("nft add table inet filter");
    host.run("nft add chain inet filter input { type filter hook input priority 0; policy drop; }");
    Host.connectWithVeth(host, "198.51.100.5/24", bridge, "198.51.100.6/24", "eth0");
    bridge.ip("link set eth0 master br0");
    host.ip("addr add 2001:db8::5/64 dev eth0 nodad");
  }

  private static void await(String what, Host bridge, Runnable action, int groups) {
    Await.until(
        what,
        Duration.ofSeconds(60),
        () -> bridge.run("bridge mdb show"),
        () -> {
          action.run();
          return GROUPS.stream().filter(bridge.run("bridge mdb show")::contains).count() == groups;
        });
  }
}
