package heartbeat4j.live.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import heartbeat4j.ProductText;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.lab.SvcLog;
import heartbeat4j.protocol.model.ScriptText;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Maintenance mode, standby and disabled groups with real daemons. */
@LabTest
class MaintenanceIT {
  private static final String MONITORS =
      "monitor Svc::p interval=200ms fall=1 restart=1\nmonitor Svc::s interval=200ms";

  private static String ha(LabHost host, String... arguments) {
    return host.command("ha", arguments).mustSucceed().text();
  }

  private static JsonArray settings(LabHost host) {
    return JsonParser.parseString(host.command("ha", "status", "--json").text())
        .getAsJsonObject()
        .getAsJsonObject("admin")
        .getAsJsonArray("settings");
  }

  /** Waits until the other group has been checked so often that this one would have been too. */
  private static void awaitHealthChecks(Cluster cluster) {
    long before = SvcLog.of(cluster.lab).count("secondary", "s", "status");
    cluster.lab.await(
        "ten health checks of the managed group",
        () -> SvcLog.of(cluster.lab).count("secondary", "s", "status") >= before + 10);
  }

  @Test
  void maintenanceStandbyAndDisabledGroupsSurviveRestarts() {
    try (Cluster cluster = Cluster.running("on", MONITORS)) {
      aServiceInMaintenanceIsLeftAloneAcrossARestartAndThenRepaired(cluster);
      cluster.awaitRscStatus("local", "local");
      standbyAndADisabledGroupSurviveAPowerCutOfBothNodes(cluster);
    }
  }

  @Test
  @Tag("long")
  void manualMovesAreAdoptedAndAwaited(@TempDir Path directory) {
    try (Cluster cluster = Cluster.running("off")) {
      aServiceThatWasMovedByHandIsAdoptedWhenMaintenanceEnds(cluster);

      cluster.secondary.command("hb_takeover", "local").mustSucceed();
      cluster.awaitOwner("s", cluster.secondary);
      cluster.awaitRscStatus("local", "local");
      maintenanceFollowsAServiceIntoAnotherLine(cluster);
      waitExitsWithTheResultOfAMove(cluster);
      onlyRootSeesWhyTheStartFailed(cluster, directory);
    }
  }

  private static void aServiceInMaintenanceIsLeftAloneAcrossARestartAndThenRepaired(
      Cluster cluster) {
    LabHost primary = cluster.primary;
    ha(cluster.secondary, "maintenance", "Svc::p", "--for", "2h", "--wait");
    List<String> before = SvcLog.of(cluster.lab).completedCalls();

    primary.run("rm", "/run/svc-p").mustSucceed();
    awaitHealthChecks(cluster);
    ha(primary, "restart");
    cluster.awaitRscStatus("local", "local");
    awaitHealthChecks(cluster);

    assertEquals(before, SvcLog.of(cluster.lab).completedCalls(), cluster.lab::diagnostics);
    cluster.assertAddressOn(primary);
    JsonObject setting = settings(primary).get(0).getAsJsonObject();
    assertEquals("maintenance", setting.get("kind").getAsString());
    assertEquals("secondary", setting.get("node").getAsString());
    assertTrue(setting.get("leftMillis").getAsLong() > 3_600_000, setting::toString);
    Shell.Output move = primary.command("hb_standby");
    assertEquals(1, move.exit(), move.text());
    assertTrue(move.text().contains("during maintenance"), move.text());

    ha(primary, "maintenance", "--off", Cluster.FLOATING, "--wait");

    assertTrue(primary.serves("p"), cluster.lab::diagnostics);
    assertEquals(0, settings(cluster.secondary).size());
  }

  private static void aServiceThatWasMovedByHandIsAdoptedWhenMaintenanceEnds(Cluster cluster) {
    ha(cluster.primary, "maintenance");
    cluster.secondary.run("rm", "/run/svc-s").mustSucceed();
    cluster.primary.run("touch", "/run/svc-s").mustSucceed();

    ha(cluster.secondary, "maintenance", "--off", "--wait");

    cluster.awaitRscStatus("all", "none");
    assertEquals(1, SvcLog.of(cluster.lab).count("secondary", "s", "start"));
    assertEquals(0, SvcLog.of(cluster.lab).count("primary", "s", "stop"));
    assertTrue(cluster.primary.serves("s"));
  }

  private static void maintenanceFollowsAServiceIntoAnotherLine(Cluster cluster) {
    LabHost primary = cluster.primary;
    String file = primary.read("ha.d/haresources");
    ha(primary, "maintenance", "Svc::s");
    long starts = SvcLog.of(cluster.lab).count("primary", "s", "start");

    reload(
        cluster,
        file.lines().filter(it -> it.contains("Svc::p")).findFirst().orElseThrow() + " Svc::s\n");

    String target = settings(primary).get(0).getAsJsonObject().get("target").getAsString();
    assertTrue(target.contains(Cluster.FLOATING), target);
    reload(cluster, file);
    assertEquals(2, settings(primary).size());
    ha(primary, "maintenance", "--off", "Svc::p");
    assertEquals(1, settings(primary).size());
    ha(primary, "maintenance", "--off", "Svc::s", "--wait");
    cluster.awaitOwner("s", cluster.secondary);
    cluster.awaitRscStatus("local", "local");
    assertEquals(starts, SvcLog.of(cluster.lab).count("primary", "s", "start"));
  }

  private static void reload(Cluster cluster, String haresources) {
    for (LabHost host : cluster.lab.hosts()) {
      host.write("ha.d/haresources", "rw-r--r--", haresources);
      ha(host, "reload");
    }
  }

  private static void standbyAndADisabledGroupSurviveAPowerCutOfBothNodes(Cluster cluster) {
    long startsOfP = SvcLog.of(cluster.lab).count("primary", "p", "start");
    LabHost primary = cluster.primary;
    LabHost secondary = cluster.secondary;
    String steps = ha(secondary, "standby", "primary", "--wait");
    assertTrue(steps.contains("/24/eth0: running on secondary"), steps);
    assertTrue(secondary.serves("p"));
    ha(primary, "disable", "Svc::s", "--wait");
    assertFalse(secondary.serves("s"));

    for (LabHost host : cluster.lab.hosts()) {
      cluster.lab.await(
          "the settings are stored", () -> host.read("lib/admin_state").contains("disabled"));
    }
    cluster.lab.hosts().forEach(LabHost::powerCut);
    cluster.lab.hosts().forEach(LabHost::powerOn);
    cluster.lab.hosts().forEach(LabHost::startDaemon);
    cluster.awaitOwner("p", secondary);
    cluster.awaitRscStatus("none", "all");

    assertEquals(startsOfP, SvcLog.of(cluster.lab).count("primary", "p", "start"));
    assertEquals(1, SvcLog.of(cluster.lab).count("secondary", "s", "start"));
    String status = primary.command("ha", "status").text();
    assertTrue(status.contains("Node primary is in standby: set by "), status);
    assertFalse(status.contains(ProductText.GROUP_RUNS_NOWHERE.text()), status);

    ha(primary, "online", "--wait");
    ha(primary, "enable", "Svc::s", "--wait");
    assertTrue(secondary.serves("s"));
    cluster.awaitOwner("p", primary);

    ha(primary, "disable", "--all", "--wait");
    assertFalse(primary.serves("p") || secondary.serves("s"));
    ha(secondary, "enable", "--all", "--wait");
    assertTrue(primary.serves("p") && secondary.serves("s"));
  }

  private static void waitExitsWithTheResultOfAMove(Cluster cluster) {
    ha(cluster.secondary, "move", "Svc::p", "secondary", "--wait");
    assertTrue(cluster.secondary.serves("p"));
    cluster.primary.command("hb_takeover", "--wait", "local").mustSucceed();
    assertTrue(cluster.primary.serves("p"));

    cluster.secondary.setBehavior("p", "start", "exit", "1");
    cluster.secondary.setBehavior("p", "start", "errors", "bad port\n\033[2Jgave up early");
    Shell.Output failed = cluster.primary.command("hb_standby", "--wait");

    assertEquals(1, failed.exit(), failed.text());
    assertTrue(failed.text().contains("is running on primary"), failed.text());
  }

  private static void onlyRootSeesWhyTheStartFailed(Cluster cluster, Path directory) {
    LabHost host = cluster.secondary;
    cluster.lab.await(
        "the cause is logged",
        () -> host.log("ha-log").contains("Output from start of Svc::p: bad port\n"));
    String explained = ha(host, "explain", "Svc::p");
    assertTrue(explained.contains("output:\n    bad port\n    gave up early\n"), explained);
    assertTrue(host.command("ha", "status", "--json").text().contains("(gave up early)"));
    String all = explained + host.log("ha-log") + host.log("ha-debug");
    assertFalse(all.contains("[2J") || ScriptText.isMarked(all), all);
    assertEquals("", host.run("find", "/var/log/ha-log", "-perm", "/o=r").text());

    String asNobody =
        "setpriv --reuid=65534 --regid=65534 --clear-groups "
            + Program.publicCopy(directory)
            + "/bin/ha ";
    for (String query : List.of("explain", "status --json")) {
      String text = host.run("sh", "-c", asNobody + query).text();
      assertFalse(text.contains("bad port") || text.contains("gave up early"), text);
      assertTrue(text.contains(query.equals("explain") ? "Svc::p" : "visible to root"), text);
    }
  }
}
