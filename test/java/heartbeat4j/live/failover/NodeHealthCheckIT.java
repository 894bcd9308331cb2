package heartbeat4j.live.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Sandbox;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Health checks in ha.cf decide where groups run, and notify commands report each change. */
@LabTest
class NodeHealthCheckIT {
  private static final String GROUP = Cluster.FLOATING + "/24/eth0";
  private static final String CHECK =
      "track_script web interval=1s timeout=2s fall=2 rise=2 /etc/ha.d/check web";
  private static final String CHECK_SCRIPT =
      "#!/bin/sh\nexec curl -fsS -o /dev/null http://127.0.0.1:8080\n";
  private static final String NOTIFY_SCRIPT =
      "#!/bin/sh\necho \"$* from $HA_OLD_ROLE, beside $HA_PEER\" >>/var/log/notified\n";

  private static void serve(LabHost host) {
    String server = "python3 -m http.server -b 127.0.0.1 -d /etc/ha.d 8080";
    host.runInBackground("web.log", "sh", "-c", "echo $$ >/run/web.pid; exec " + server);
  }

  private static JsonObject check(LabHost host, String name) {
    return check(host.command("ha", "status", "--json").text(), name);
  }

  private static JsonObject check(String json, String name) {
    JsonObject status = JsonParser.parseString(json).getAsJsonObject();
    for (JsonElement check : status.getAsJsonArray("checks")) {
      if (check.getAsJsonObject().get("name").getAsString().equals(name)) {
        return check.getAsJsonObject();
      }
    }
    throw new AssertionError(name + " is not checked: " + status);
  }

  private static void awaitCheck(Cluster cluster, String name, boolean good, String text) {
    cluster.lab.await(
        "check %s of primary is %s: %s".formatted(name, good ? "good" : "bad", text),
        () -> {
          JsonObject check = check(cluster.primary, name);
          return check.has("good")
              && check.get("good").getAsBoolean() == good
              && check.get("words").getAsString().contains(text);
        });
  }

  private static void awaitNotified(Cluster cluster, LabHost host, String last) {
    Await.until(
        host.name() + "'s last notification is " + last + "...",
        () -> host.log("notified") + "\n" + cluster.lab.diagnostics(),
        () -> host.log("notified").lines().reduce("", (_, line) -> line).startsWith(last));
  }

  @Test
  void theGroupsOfAServerThatDiesMoveAndComeBackWithIt() {
    LabCondition.need("python3", "python3");
    String notify = "notify groups=" + GROUP + " /etc/ha.d/notify all";
    try (Cluster cluster = Cluster.build(Pair.BOTH_HEARTBEAT4J, "on", 1, CHECK, notify)) {
      for (LabHost host : cluster.lab.hosts()) {
        host.write("ha.d/check", "rwxr-xr-x", CHECK_SCRIPT);
        host.write("ha.d/notify", "rwxr-xr-x", NOTIFY_SCRIPT);
        serve(host);
      }
      cluster.startAndAwaitGroups();
      awaitCheck(cluster, "web", true, "");
      String call = "all INSTANCE " + GROUP + " %s from %s, beside %s";
      // The previous role depends on the order in which the nodes joined.
      awaitNotified(cluster, cluster.primary, "all INSTANCE " + GROUP + " MASTER 100 from ");

      cluster.primary.run("sh", "-c", "kill $(cat /run/web.pid)").mustSucceed();

      awaitCheck(cluster, "web", false, "exit code 7: curl: (7) Failed to connect");
      cluster.awaitRscStatus("none", "all");
      awaitNotified(cluster, cluster.secondary, call.formatted("MASTER 99", "BACKUP", "primary"));
      awaitNotified(cluster, cluster.primary, call.formatted("FAULT 100", "MASTER", "secondary"));

      serve(cluster.primary);

      awaitCheck(cluster, "web", true, "");
      cluster.awaitRscStatus("local", "local");
      awaitNotified(cluster, cluster.secondary, call.formatted("BACKUP 99", "MASTER", "primary"));
      // STOP would replace a notification that is still queued.
      awaitNotified(cluster, cluster.primary, "all INSTANCE " + GROUP + " MASTER 100 from ");
      cluster.primary.command("heartbeat", "-k").mustSucceed();
      assertEquals(
          call.formatted("STOP 100", "MASTER", "secondary"),
          cluster.primary.log("notified").lines().toList().getLast());
    }
  }

  @Test
  @Tag("long")
  void implicitAndConfiguredInterfaceChecksFollowTheLinks() {
    try (Cluster cluster =
        Cluster.build(Pair.BOTH_HEARTBEAT4J, "on", 2, "track_interface eth1")
            .startAndAwaitGroups()) {
      aPulledCableMovesTheAddressToThePeer(cluster);
      aTrackedInterfaceIsReportedInEveryState(cluster);
    }
  }

  @Test
  @Tag("long")
  void aPulledCableMovesTheAddressToAHeartbeat3Peer() {
    try (Cluster cluster = Cluster.build(Pair.HEARTBEAT4J_PRIMARY, "on", 2).startAndAwaitGroups()) {
      aPulledCableMovesTheAddressToThePeer(cluster);
    }
  }

  private static void aTrackedInterfaceIsReportedInEveryState(Cluster cluster) {
    awaitCheck(cluster, "eth1", true, "eth1 has carrier");

    cluster.primary.run("ip", "link", "set", "eth1", "down").mustSucceed();
    awaitCheck(cluster, "eth1", false, "eth1 is set down");

    cluster.primary.run("ip", "link", "set", "eth1", "name", "wan0").mustSucceed();
    awaitCheck(cluster, "eth1", false, "interface eth1 does not exist");

    cluster.primary.run("ip", "link", "set", "wan0", "name", "eth1").mustSucceed();
    cluster.primary.run("ip", "link", "set", "eth1", "up").mustSucceed();
    awaitCheck(cluster, "eth1", true, "eth1 has carrier");

    cluster.primary.cut("eth1", "both");
    awaitCheck(cluster, "eth1", false, "eth1 has no carrier");

    cluster.primary.removeInterface("eth1");
    awaitCheck(cluster, "eth1", false, "interface eth1 does not exist");
  }

  private static void aPulledCableMovesTheAddressToThePeer(Cluster cluster) {
    cluster.primary.cut("eth0", "both");

    cluster.awaitRscStatus("none", "all");
    cluster.awaitOwner("p", cluster.secondary);
    cluster.assertAddressOn(cluster.secondary);

    cluster.primary.heal("eth0");

    cluster.awaitRscStatus("local", "local");
    cluster.assertAddressOn(cluster.primary);
  }

  @Test
  void aReloadAddsAHealthCheckAndShutdownEndsRunningOnes() {
    try (Sandbox sandbox = new Sandbox()) {
      String pid = sandbox.directory.resolve("pid").toString();
      sandbox.write("hang", "rwxr-xr-x", "#!/bin/sh\necho $$ >" + pid + "\nexec sleep 1000\n");
      String hangs = "track_script hang timeout=10m " + sandbox.directory.resolve("hang") + "\n";
      String flag = "track_file " + sandbox.directory.resolve("flag") + "\n";
      sandbox.write("etc/ha.cf", "rw-r--r--", sandbox.haCf() + hangs);
      sandbox.start();
      Await.until("it runs", () -> sandbox.read("ha-log"), () -> !sandbox.read("pid").isEmpty());
      String first = sandbox.read("pid").strip();

      sandbox.write("flag", "rw-r--r--", "disk is full\n");
      sandbox.write("etc/ha.cf", "rw-r--r--", sandbox.haCf() + hangs + flag);
      sandbox.heartbeat("-r").mustSucceed();

      sandbox.awaitLog("check " + sandbox.directory.resolve("flag") + " is failing");
      String status = sandbox.command("ha", "status", "--json").text();
      assertFalse(check(status, "hang").has("good"), status);
      assertEquals(first, sandbox.read("pid").strip());
      assertEquals(0, sandbox.run("kill", "-0", first).exit());

      sandbox.heartbeat("-k").mustSucceed();

      Await.until(
          "it has ended",
          () -> sandbox.read("ha-log"),
          () -> sandbox.run("kill", "-0", first).exit() != 0);
    }
  }
}
