package heartbeat4j.live.daemon;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.ProductText;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.lab.SvcLog;
import heartbeat4j.live.links.SilentHostIT;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A running cluster applies changed files without a restart or a failover. */
@LabTest
class ReloadIT {
  private static final String NOTIFY = "notify groups=Svc::p /etc/ha.d/record ";
  private static final String THREE_GROUPS = Cluster.RESOURCES + "primary Svc::third\n";

  @Test
  void notificationsResourcesLinksAndKeysAreChangedInARunningCluster() {
    try (Cluster cluster = Cluster.build("off", 2, NOTIFY + "old")) {
      String script = "#!/bin/sh\necho $1 $4 >>/var/log/notified\n";
      cluster.lab.hosts().forEach(host -> host.write("ha.d/record", "rwxr-xr-x", script));
      cluster.startAndAwaitGroups();

      onlyAnAddedNotifyCommandGetsTheCurrentRole(cluster, cluster.primary, "MASTER");
      onlyAnAddedNotifyCommandGetsTheCurrentRole(cluster, cluster.secondary, "BACKUP");
      anAddedResourceStartsAndARemovedOneStops(cluster);
      anAddressThatCannotStartDoesNotReplaceAWorkingOne(cluster.primary);
      anAddedGroupStarts(cluster);
      changedLinksAreUsedAtOnce(cluster);
      keysAreRotatedWithoutAGap(cluster);
      aReassignedGroupMovesOnceBothNodesHaveReloaded(cluster);
      aNodeWithADifferentKeyIsDeclaredDeadAndTheKeyIsBlamed(cluster);
    }
  }

  private static void onlyAnAddedNotifyCommandGetsTheCurrentRole(
      Cluster cluster, LabHost host, String role) {
    cluster.lab.await("the old command has run", () -> notifications(host).contains("old " + role));
    int before = notifications(host).size();

    host.write("ha.d/ha.cf", "rw-r--r--", host.read("ha.d/ha.cf") + NOTIFY + "new\n");
    reload(host);

    cluster.lab.await("the new command has run", () -> notifications(host).contains("new " + role));
    assertEquals(List.of("new " + role), notifications(host).stream().skip(before).toList());
  }

  private static List<String> notifications(LabHost host) {
    return host.log("notified").lines().toList();
  }

  private static void anAddedResourceStartsAndARemovedOneStops(Cluster cluster) {
    writeResources(cluster, Cluster.RESOURCES.replace("Svc::p", "Svc::more Svc::p"));
    reloadAll(cluster);
    cluster.awaitOwner("more", cluster.primary);
    cluster.awaitRscStatus("local", "local");
    cluster.lab.await(
        "the start of more has ended",
        () -> SvcLog.of(cluster.lab).completedCalls().contains("primary more start"));
    List<String> afterAddition = SvcLog.of(cluster.lab).completedCalls();
    assertEquals(1, SvcLog.of(cluster.lab).count("primary", "p", "start"));
    assertEquals(0, SvcLog.of(cluster.lab).count("primary", "p", "stop"));

    writeResources(cluster, Cluster.RESOURCES);
    reloadAll(cluster);
    cluster.lab.await(
        "p has started again",
        () -> callsAfter(cluster, afterAddition).contains("primary p start"));
    cluster.awaitRscStatus("local", "local");

    assertEquals(
        List.of("primary p stop", "primary more stop", "primary p start"),
        callsAfter(cluster, afterAddition));
    SvcLog.of(cluster.lab).assertNeverOnTwoHosts();
  }

  private static List<String> callsAfter(Cluster cluster, List<String> earlier) {
    return SvcLog.of(cluster.lab).completedCalls().stream().skip(earlier.size()).toList();
  }

  private static void anAddressThatCannotStartDoesNotReplaceAWorkingOne(LabHost host) {
    String working = Cluster.FLOATING + "/24/eth0";
    host.run("ip", "route", "del", "default").mustSucceed();
    for (String wrong : List.of(Cluster.FLOATING + "/24/eth7", "203.0.113.77")) {
      host.write("ha.d/haresources", "rw-r--r--", Cluster.RESOURCES.replace(working, wrong));

      Shell.Output refused = host.command("ha", "reload");

      assertEquals(1, refused.exit(), refused::text);
      assertTrue(refused.text().contains("haresources:1: the working address"), refused::text);
    }
    assertTrue(host.run("ip", "-o", "addr").text().contains(Cluster.FLOATING));
    String status = host.command("ha", "status", "--json").text();
    assertTrue(status.contains("configuration_invalid"), status);
  }

  private static void anAddedGroupStarts(Cluster cluster) {
    long starts = SvcLog.of(cluster.lab).count("primary", "p", "start");
    for (LabHost host : cluster.lab.hosts()) {
      host.write("ha.d/haresources", "rw-r--r--", THREE_GROUPS);
      reload(host);
    }

    cluster.awaitOwner("third", cluster.primary);
    assertEquals(starts, SvcLog.of(cluster.lab).count("primary", "p", "start"));
    assertTrue(cluster.secondary.serves("s"));
    cluster.awaitRscStatus("local", "local");
  }

  /** Replaces both links by eth1, and leaves all groups on the secondary. */
  private static void changedLinksAreUsedAtOnce(Cluster cluster) {
    for (LabHost host : cluster.lab.hosts()) {
      String config = host.read("ha.d/ha.cf").replace("bcast eth0 eth1", "bcast eth1");
      host.write("ha.d/ha.cf", "rw-r--r--", config);
      reload(host);
    }

    cluster.lab.hosts().forEach(host -> host.silence("eth0"));

    // The switchover can only be negotiated over eth1.
    cluster.primary.command("hb_standby", "all").mustSucceed();
    cluster.awaitRscStatus("none", "all");
    assertNobodyDied(cluster);
    cluster.lab.hosts().forEach(host -> host.heal("eth0"));
  }

  /** The usual procedure: add the new key on both nodes, sign with it, remove the old one. */
  private static void keysAreRotatedWithoutAGap(Cluster cluster) {
    String old = "1 sha1 not-a-secret\n";
    String fresh = "2 sha1 a-fresh-secret\n";

    for (String keys :
        List.of("auth 1\n" + old + fresh, "auth 2\n" + old + fresh, "auth 2\n" + fresh)) {
      for (LabHost host : cluster.lab.hosts()) {
        host.write("ha.d/authkeys", "rw-------", keys);
        reload(host);
      }
    }

    // A node that rejected its peer's packets would declare it dead instead of negotiating.
    cluster.secondary.command("hb_standby", "foreign").mustSucceed();
    cluster.awaitOwner("p", cluster.primary);
    cluster.awaitRscStatus("local", "local");
    assertNobodyDied(cluster);
    SvcLog.of(cluster.lab).assertNeverOnTwoHosts();
  }

  private static void aReassignedGroupMovesOnceBothNodesHaveReloaded(Cluster cluster) {
    writeResources(cluster, THREE_GROUPS.replace("primary", "secondary"));

    reload(cluster.secondary);
    // The warning needs the primary's lines, which it sends only once it has seen the mismatch.
    cluster.lab.await(
        "the secondary reports that haresources differs",
        () -> {
          String status = cluster.secondary.command("ha", "status", "--verbose").text();
          return status.contains("haresources differs from that of primary");
        });
    assertTrue(cluster.primary.serves("p"));
    reload(cluster.primary);

    cluster.awaitOwner("p", cluster.secondary);
    cluster.awaitRscStatus("local", "local");
    SvcLog.of(cluster.lab).assertNeverOnTwoHosts();
  }

  private static void aNodeWithADifferentKeyIsDeclaredDeadAndTheKeyIsBlamed(Cluster cluster) {
    assertNobodyDied(cluster);
    cluster.primary.write("ha.d/authkeys", "rw-------", "auth 2\n2 sha1 other-secret\n");
    String refusal = cluster.primary.command("ha", "reload").text();
    assertTrue(refusal.contains("replace the key with ha key rotate"), refusal);
    assertNobodyDied(cluster);

    // Without a live peer, the daemon cannot know which keys that peer has.
    cluster.primary.silence("eth1");
    cluster.lab.await(
        "primary declares secondary dead",
        () -> cluster.primary.log("ha-log").contains("node secondary: is dead"));
    reload(cluster.primary);
    cluster.primary.heal("eth1");

    cluster.lab.await(
        "secondary declares primary dead",
        () -> cluster.secondary.log("ha-log").contains("node primary: is dead"));
    for (LabHost host : cluster.lab.hosts()) {
      SilentHostIT.awaitReported(cluster, host, "its packets are signed with a different key");
    }
  }

  private static void assertNobodyDied(Cluster cluster) {
    for (LabHost host : cluster.lab.hosts()) {
      assertFalse(
          host.log("ha-log").contains(ProductText.NODE_DEAD.with("ary")), cluster.lab::diagnostics);
    }
  }

  private static void reload(LabHost host) {
    host.command("heartbeat", "-r").mustSucceed();
  }

  private static void reloadAll(Cluster cluster) {
    cluster.lab.hosts().forEach(ReloadIT::reload);
  }

  private static void writeResources(Cluster cluster, String text) {
    cluster.lab.hosts().forEach(host -> host.write("ha.d/haresources", "rw-r--r--", text));
  }
}
