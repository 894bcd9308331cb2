package heartbeat4j.live.addresses;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.ProductText;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.RowCluster;
import heartbeat4j.live.lab.Safety;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A virtual IP that another host uses when a node is about to acquire it. */
@LabTest
@Order(2)
class AddressConflictIT {
  private static final String V6 = "2001:db8::100";
  private static final String V6_RESOURCE = "IPv6addr::" + V6 + "/64/eth0";
  private static final String WAITED = "waiting up to 2 s for its release";

  private static Cluster cluster(Pair pair, String address, String... lines) {
    Cluster cluster = Cluster.build(pair, "off", 1, lines);
    String resource = address.equals(V6) ? V6_RESOURCE : address;
    for (LabHost host : cluster.lab.hosts()) {
      host.addIpv6();
      host.write(
          "ha.d/haresources",
          "rw-r--r--",
          "primary %s Svc::p\nsecondary Svc::s\n".formatted(resource));
    }
    return cluster;
  }

  /** The client plays a host outside the cluster. */
  private static void changeConflictingAddress(Cluster cluster, String verb, String address) {
    String prefix = address.equals(V6) ? "/64" : "/24";
    cluster.lab.client().run("ip", "addr", verb, address + prefix, "dev", "br0").mustSucceed();
  }

  private static String mac(LabHost host) {
    return host.run("ip", "-br", "link", "show", "br0").line().split(" +", -1)[2];
  }

  private static String log(LabHost host) {
    return host.log("ha-log");
  }

  @Test
  void aConflictingAddressIsRefusedUnlessConfiguredOtherwise() {
    try (Cluster cluster = cluster(Pair.BOTH_HEARTBEAT4J, Cluster.FLOATING)) {
      for (LabHost host : cluster.lab.hosts()) {
        String groups = host.read("ha.d/haresources") + "primary " + V6_RESOURCE + " Svc::q\n";
        host.write("ha.d/haresources", "rw-r--r--", groups);
      }
      addressesOfBothFamiliesAreNotAcquiredUntilTheyAreFree(cluster);
      addressConflictTakeAcquiresTheAddressAnyway(cluster);
    }
  }

  private static void addressesOfBothFamiliesAreNotAcquiredUntilTheyAreFree(Cluster cluster) {
    List<String> addresses = List.of(Cluster.FLOATING, V6);
    cluster.lab.client().run("sysctl", "-w", "net.ipv6.conf.br0.dad_transmits=0");
    addresses.forEach(address -> changeConflictingAddress(cluster, "add", address));
    String mac = mac(cluster.lab.client());
    cluster.lab.hosts().forEach(LabHost::startDaemon);

    for (String address : addresses) {
      String refusal = "address %s is used by %s on eth0; not acquiring it".formatted(address, mac);
      cluster.lab.await("the conflict is logged", () -> log(cluster.primary).contains(refusal));
      // The group is offered to the peer, which finds the same conflict and keeps it.
      cluster.lab.await(
          "the group of " + address + " has failed on both nodes",
          () ->
              status(cluster.secondary)
                  .lines()
                  .anyMatch(line -> line.contains(address) && line.contains("failed: the start")));
      assertTrue(status(cluster.secondary).contains(refusal), cluster.lab::diagnostics);
      assertFalse(cluster.primary.run("ip", "addr").text().contains(address));
    }
    Safety.check(() -> assertEquals(List.of(), cluster.owners("p")));
    Safety.check(() -> assertEquals(List.of(), cluster.owners("q")));

    addresses.forEach(address -> changeConflictingAddress(cluster, "del", address));
    cluster.primary.command("hb_takeover", "local").mustSucceed();
    cluster.awaitOwner("p", cluster.primary);
    cluster.awaitOwner("q", cluster.primary);
    String shown = cluster.primary.run("ip", "addr").text();
    assertTrue(addresses.stream().allMatch(shown::contains), shown);
  }

  private static String status(LabHost host) {
    return host.command("ha", "status", "--verbose").text();
  }

  private static void addressConflictTakeAcquiresTheAddressAnyway(Cluster cluster) {
    cluster.awaitRscStatus("local", "local");
    reloadWithConflictTake(cluster);
    changeConflictingAddress(cluster, "add", Cluster.FLOATING);

    cluster.primary.command("hb_standby", "all").mustSucceed();

    cluster.awaitOwner("p", cluster.secondary);
    cluster.assertAddressOn(cluster.secondary);
    String message = "; acquiring it anyway (ha.cf: address_conflict take)";
    cluster.secondary.awaitLog(message);
    cluster.lab.await(
        "the conflict is shown", () -> status(cluster.secondary).contains(" also answers for it"));
  }

  private static void reloadWithConflictTake(Cluster cluster) {
    for (LabHost host : cluster.lab.hosts()) {
      String config = host.read("ha.d/ha.cf").replace("address_conflict refuse\n", "");
      host.write("ha.d/ha.cf", "rw-r--r--", config + "address_conflict take\n");
      host.command("heartbeat", "-r").mustSucceed();
    }
  }

  /** Like third-party scripts, it leaves duplicate address detection to the kernel. */
  private static final String DAD_SCRIPT =
      """
      #!/bin/sh
      case $3 in
          start) ip -6 addr add 2001:db8::100/64 dev eth0 ;;
          stop) ip -6 addr del 2001:db8::100/64 dev eth0 2>/dev/null; exit 0 ;;
          status) [ -n "$(ip -6 addr show to 2001:db8::100)" ] && echo running || echo stopped
      esac
      """;

  @Test
  void duplicateAddressDetectionOfTheKernelCountsAsAConflict() {
    try (Cluster cluster =
        cluster(Pair.BOTH_HEARTBEAT4J, V6, "address_conflict refuse", "address_probe off")) {
      for (LabHost host : cluster.lab.hosts()) {
        host.write("ha.d/resource.d/IPv6addr", "rwxr-xr-x", DAD_SCRIPT);
      }
      cluster.lab.client().run("sysctl", "-w", "net.ipv6.conf.br0.dad_transmits=0");
      changeConflictingAddress(cluster, "add", V6);
      cluster.lab.hosts().forEach(LabHost::startDaemon);

      String found = "another host uses " + V6 + " on eth0 (duplicate address detection); ";
      cluster.lab.await(
          "the group has failed on both nodes",
          () -> status(cluster.secondary).contains(found + "not acquiring it"));
      cluster.primary.awaitLog(found + "not acquiring it");
      Safety.check(() -> assertEquals(List.of(), cluster.owners("p")));

      reloadWithConflictTake(cluster);
      cluster.primary.command("hb_takeover", "local").mustSucceed();

      cluster.awaitOwner("p", cluster.primary);
      cluster.primary.awaitLog(found + "acquiring it anyway");
      String shown = cluster.primary.run("ip", "-6", "addr").text();
      assertTrue(shown.contains(V6) && !shown.contains("dadfailed"), shown);
    }
  }

  /** The host of a killed Heartbeat 3 keeps the address and answers for it. */
  @Test
  @Tag("long")
  void aDeadHeartbeat3ThatStillAnswersIsWaitedForAndThenOverridden() {
    RowCluster.run(
        () -> RowCluster.build(Pair.HEARTBEAT3_PRIMARY, "off"),
        rows -> {
          rows.writeResources(Cluster.RESOURCES);
          rows.start();
          rows.awaitRscStatus("local", "local");
          rows.assertAddressOn(rows.primary);

          killAndLeaveTheAddress(rows.primary);

          rows.await("p runs on secondary", () -> rows.secondary.serves("p"));
          rows.secondary.awaitLog(ProductText.ADDRESS_STILL_ANSWERED.text());
          String log = log(rows.secondary);
          assertTrue(log.contains(WAITED), rows.lab::diagnostics);
          assertTrue(
              log.contains(" although 02:00:00:00:00:01") && log.contains("primary"),
              rows.lab::diagnostics);
        });
  }

  /** Removes the lease, which would otherwise expire. */
  private static void killAndLeaveTheAddress(LabHost host) {
    host.kill();
    host.run(
            "ip",
            "addr",
            "change",
            Cluster.FLOATING + "/24",
            "dev",
            "eth0",
            "valid_lft",
            "forever",
            "preferred_lft",
            "forever")
        .mustSucceed();
  }

  /** Heartbeat 3 advertises no MAC addresses, and heartbeats may use another network. */
  @ParameterizedTest
  @ValueSource(strings = {"eth0", "eth1"})
  void aLiveHeartbeat3IsRecognizedAsAMember(String link) {
    try (Cluster cluster = Cluster.build(Pair.HEARTBEAT4J_PRIMARY, "off", 2)) {
      for (LabHost host : cluster.lab.hosts()) {
        String config = host.read("ha.d/ha.cf").replace("bcast eth0 eth1", "bcast " + link);
        host.write("ha.d/ha.cf", "rw-r--r--", config);
      }
      installBundledScripts(cluster.primary);
      // The Linux default: each interface answers for all addresses of the host.
      cluster.secondary.run("sysctl", "-w", "net.ipv4.conf.all.arp_ignore=0").mustSucceed();
      cluster.startAndAwaitGroups();
      String cidr = Cluster.FLOATING + "/24";

      cluster.secondary.run("ip", "addr", "add", cidr, "dev", "eth0").mustSucceed();
      cluster.primary.run("ip", "addr", "del", cidr, "dev", "eth0").mustSucceed();

      String who = " still used by 02:00:00:00:00:02, secondary on eth0; ";
      cluster.lab.await("it is known", () -> log(cluster.primary).contains(who + WAITED));
      cluster.secondary.run("ip", "addr", "del", cidr, "dev", "eth0").mustSucceed();
      cluster.awaitOwner("p", cluster.primary);
    }
  }

  /** A mixed lab uses Heartbeat 3's scripts, whose addresses the daemon does not restore. */
  private static void installBundledScripts(LabHost host) {
    for (String script : List.of("IPaddr", "IPaddr2", "address-functions.sh")) {
      Path file = Program.HEARTBEAT4J.etc().resolve("resource.d").resolve(script);
      try {
        host.write("ha.d/resource.d/" + script, "rwxr-xr-x", Files.readString(file));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }

  @Test
  void theWaitEndsWhenADeadMemberReleasesTheAddress() {
    try (Cluster cluster = cluster(Pair.BOTH_HEARTBEAT4J, Cluster.FLOATING)) {
      cluster.startAndAwaitGroups();
      killAndLeaveTheAddress(cluster.primary);
      cluster.lab.await("secondary waits", () -> log(cluster.secondary).contains(WAITED));
      cluster
          .primary
          .run("ip", "addr", "del", Cluster.FLOATING + "/24", "dev", "eth0")
          .mustSucceed();

      cluster.lab.await("p runs on secondary", () -> cluster.secondary.serves("p"));
      assertFalse(
          log(cluster.secondary).contains(ProductText.ADDRESS_STILL_ANSWERED.text()),
          cluster.lab::diagnostics);
      assertEquals(1, count(log(cluster.secondary), WAITED));
    }
  }

  @Test
  void theWaitIsAbandonedWhenTheOwnersHeartbeatsResume() {
    try (Cluster cluster =
        Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 2, "initdead 120", "address_lease 60")) {
      for (LabHost host : cluster.lab.hosts()) {
        host.write("ha.d/ha.cf", "rw-r--r--", host.read("ha.d/ha.cf").replace("eth0 eth1", "eth1"));
      }
      cluster.startAndAwaitGroups();
      cluster.primary.silence("eth1");
      cluster.lab.await(
          "secondary waits", () -> log(cluster.secondary).contains("for its release"));
      // An owner that has noticed no gap in its peer's heartbeats would give up the group.
      cluster.primary.awaitLog("node secondary: is dead");

      cluster.primary.heal("eth1");

      cluster.lab.await(
          "it gives up", () -> log(cluster.secondary).contains("was released meanwhile"));
      cluster.awaitRscStatus("local", "local");
      assertFalse(
          log(cluster.secondary).contains(ProductText.ADDRESS_STILL_ANSWERED.text()),
          cluster.lab::diagnostics);
      cluster.assertAddressOn(cluster.primary);
    }
  }

  private static long count(String text, String part) {
    return text.lines().filter(line -> line.contains(part)).count();
  }
}
