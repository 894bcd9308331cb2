package heartbeat4j.live.addresses;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** The neighbours' cache entries for an address that has moved, and the daemon's report on them. */
@LabTest
class AnnouncementIT {
  private static final String V6 = "2001:db8::100";
  private static final List<String> BOTH = List.of(Cluster.FLOATING, V6);
  private static final String UNUSED_MAC = "02:00:00:00:00:99";

  /** This many polls take about a second. */
  private static final int POLLS = 8;

  private static Cluster cluster;
  private static LabHost client;

  @BeforeAll
  static void startCluster() {
    cluster =
        Cluster.build(
            Pair.BOTH_HEARTBEAT4J,
            "off",
            1,
            "ping 198.51.100.254",
            "ping6 2001:db8::fe",
            "announce_refresh 1",
            "track_interface off");
    client = cluster.lab.client();
    client.run("ip", "addr", "add", "2001:db8::fe/64", "dev", "br0", "nodad").mustSucceed();
    for (LabHost host : cluster.lab.hosts()) {
      host.addIpv6();
      host.write(
          "ha.d/haresources",
          "rw-r--r--",
          "primary %s/24/eth0 IPv6addr::%s/64/eth0 Svc::p\nsecondary Svc::s\n"
              .formatted(Cluster.FLOATING, V6));
    }
    cluster.startAndAwaitGroups();
  }

  @AfterAll
  static void removeCluster() {
    if (cluster != null) {
      cluster.close();
    }
  }

  @Test
  void neighboursLearnWhereAnAddressIsAndThatIsShown() {
    theNeighboursConfirmationIsShown();
    aNeighbourWithAWrongEntryIsCorrected();
    aNeighbourThatSendsElsewhereIsShown();
    theAddressIsAnnouncedWhenTheCableIsBack();
    theClientFindsTheNewOwnerAndThatIsProved();
  }

  private static String status(LabHost host) {
    return host.command("ha", "status", "--verbose").text();
  }

  /** The line of {@code ha status} about an address; empty without one. */
  private static String line(LabHost host, String address) {
    return status(host).lines().filter(l -> l.startsWith(address + " ")).findFirst().orElse("");
  }

  private static void awaitLine(LabHost host, String address, String regex) {
    Await.until(
        host.name() + " says of " + address + ": " + regex,
        () -> status(host) + cluster.lab.diagnostics(),
        () -> line(host, address).matches(regex));
  }

  private static String cachedMac(String address) {
    String[] fields = client.run("ip", "neigh", "show", address).line().split(" ", -1);
    for (int i = 0; i + 1 < fields.length; i++) {
      if (fields[i].equals("lladdr")) {
        return fields[i + 1];
      }
    }
    return "";
  }

  private static void theNeighboursConfirmationIsShown() {
    awaitLine(
        cluster.primary,
        Cluster.FLOATING,
        ".* eth0 +confirmed +announced \\d+x, confirmed by 198\\.51\\.100\\.254.*"
            + " after \\d+ ms");
    awaitLine(
        cluster.primary,
        V6,
        ".* eth0 +confirmed +announced \\d+x, confirmed by 2001:db8:.*:fe.* after \\d+ ms");
    assertEquals("", line(cluster.secondary, Cluster.FLOATING));
  }

  private static void setWrongEntry(String address, String state) {
    client
        .run("ip", "neigh", "replace", address, "lladdr", UNUSED_MAC, "dev", "br0", "nud", state)
        .mustSucceed();
  }

  private static void awaitCachedMac(String address, String mac) {
    cluster.lab.await(
        "the client finds " + address + " at " + mac, () -> cachedMac(address).equals(mac));
  }

  private static void aNeighbourWithAWrongEntryIsCorrected() {
    for (String address : BOTH) {
      setWrongEntry(address, "reachable");
      awaitCachedMac(address, "02:00:00:00:00:01");
    }
  }

  private static void aNeighbourThatSendsElsewhereIsShown() {
    for (String address : BOTH) {
      setWrongEntry(address, "permanent");
      awaitLine(cluster.primary, address, ".* not confirmed +announced .* sends to another host");
      assertTrue(status(cluster.primary).contains("  address " + address + ": announced "));

      client.run("ip", "neigh", "del", address, "dev", "br0").mustSucceed();
      awaitLine(cluster.primary, address, ".* confirmed +announced .*, confirmed by .*");
    }
  }

  private static void theAddressIsAnnouncedWhenTheCableIsBack() {
    setAnnounceRefresh("off");
    cluster.primary.cut("eth0", "both");
    setWrongEntry(Cluster.FLOATING, "reachable");
    cluster.primary.heal("eth0");

    awaitCachedMac(Cluster.FLOATING, "02:00:00:00:00:01");
  }

  /** Reloads, and waits until the announcements of before have come to their end. */
  private static void setAnnounceRefresh(String interval) {
    LabHost host = cluster.primary;
    String config = host.read("ha.d/ha.cf").replaceFirst("announce_refresh .*", "");
    host.write("ha.d/ha.cf", "rw-r--r--", config + "announce_refresh " + interval + "\n");
    host.command("heartbeat", "-r").mustSucceed();
    List<String> seen = new ArrayList<>();
    cluster.lab.await(
        "nothing is announced any more",
        () -> {
          seen.add(line(host, Cluster.FLOATING).replaceFirst(".*(announced \\d+x).*", "$1"));
          int last = seen.size();
          return last > POLLS && seen.subList(last - POLLS, last).stream().distinct().count() == 1;
        });
  }

  private static void theClientFindsTheNewOwnerAndThatIsProved() {
    BOTH.forEach(address -> client.run("ping", "-c", "1", address).mustSucceed());
    cluster.primary.powerCut();

    for (String address : BOTH) {
      awaitCachedMac(address, "02:00:00:00:00:02");
      awaitLine(cluster.secondary, address, ".* confirmed +announced .*, confirmed by .*");
    }
    String json = cluster.secondary.command("ha", "status", "--json").text();
    assertTrue(json.contains("\"state\":\"confirmed\""), json);
  }
}
