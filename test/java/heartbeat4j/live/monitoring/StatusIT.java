package heartbeat4j.live.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import heartbeat4j.daemon.control.status.StatusSchema;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Shell;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Follows {@code ha status} in all its formats through a failover. */
@LabTest
class StatusIT {
  private static final String WEB = Cluster.FLOATING + "/24/eth0";

  @Test
  void statusReportsAFailoverAFailedServiceAndAStoppedDaemon() {
    String monitor = "monitor Svc::p interval=200ms fall=1 restart=0";
    try (Cluster cluster = Cluster.running(Pair.BOTH_HEARTBEAT4J, "off", monitor)) {
      LabHost survivor = cluster.secondary;
      cluster.lab.await(
          "all is well",
          () ->
              status(survivor)
                  .text()
                  .startsWith("OK: 2 of 2 nodes online, 2 of 2 groups started\n"));
      assertRow(screen(survivor, 0), WEB, "running", "primary");
      assertNagios(survivor, 0, "OK - 2 of 2 nodes online");
      assertEquals("ok", json(survivor).get("verdict").getAsString());

      cluster.primary.powerCut();
      cluster.awaitAll(survivor);
      cluster.lab.await(
          "a check has confirmed the start",
          () -> status(survivor).text().contains("2 of 2 groups started"));

      assertFailedOver(survivor);
      assertFailedServiceIsReported(cluster.lab, survivor);

      survivor.pause();
      assertNagios(survivor, 2, "CRITICAL - the daemon did not respond within 5 s");
      survivor.kill();
      cluster.lab.await("the daemon is gone", () -> !survivor.daemonRuns());
      assertNagios(survivor, 2, "CRITICAL - heartbeat is not running");
    }
  }

  private static void assertFailedOver(LabHost host) {
    String screen = screen(host, 6);
    assertTrue(screen.startsWith("WARNING: 1 of 2 nodes online, 2 of 2 groups started"), screen);
    assertTrue(
        screen.contains("\n  node primary is dead") && screen.contains("next: check the power"),
        screen);
    assertRow(screen, WEB, "running", "secondary");
    assertNagios(host, 1, "WARNING - node primary is dead | nodes_online=1;;;0;2 ");

    JsonObject json = json(host);
    JsonObject problem = json.getAsJsonArray("problems").get(0).getAsJsonObject();
    assertEquals("node_dead", problem.get("code").getAsString());
    assertEquals("primary", problem.get("subject").getAsString());
    assertTrue(age(json, 0) < age(json, 1), "only the group that moved is young: " + json);

    Shell.Output group = status(host, "Svc::p");
    assertEquals(6, group.exit(), group::text);
    assertTrue(group.text().contains("no node ready to take over"), group::text);
    assertTrue(
        group.text().startsWith("WARNING: group " + WEB + " is running on secondary, age "),
        group::text);
    assertTrue(status(host, "--verbose").text().contains("holds all groups, settled"));
  }

  private static void assertFailedServiceIsReported(Lab lab, LabHost host) {
    host.setBehavior("p", "status", "exit", "3");
    lab.await(
        "the monitor fails",
        () -> json(host).toString().contains("\"monitor_failed\",\"severity\":\"critical"));

    assertTrue(screen(host, 6).contains("ha clear " + WEB));
    assertNagios(host, 2, "CRITICAL - Svc: not running on secondary; a monitor of group " + WEB);
    String explained = host.command("ha", "explain", "Svc::p").text();
    assertTrue(
        explained.contains("running: Svc::p is not running: exit code 3; no other node"),
        explained);
  }

  private static Shell.Output status(LabHost host, String... options) {
    return host.command(
        "ha", Stream.concat(Stream.of("status"), Stream.of(options)).toArray(String[]::new));
  }

  private static String screen(LabHost host, int exitCode) {
    Shell.Output status = status(host);
    assertEquals(exitCode, status.exit(), status::text);
    assertTrue(status.text().lines().count() <= 24, status::text);
    assertFalse(status.text().lines().anyMatch(line -> line.length() > 80), status::text);
    return status.text();
  }

  private static void assertRow(String screen, String group, String state, String node) {
    String row =
        "%s +%s +%s +\\d+ (s|min) +198.51.100.100 Svc::p"
            .formatted(Pattern.quote(group), state, node);
    assertTrue(screen.lines().anyMatch(line -> line.matches(row)), screen);
  }

  private static void assertNagios(LabHost host, int exitCode, String start) {
    Shell.Output check = status(host, "--nagios");
    assertEquals(exitCode, check.exit(), check::text);
    assertEquals(1, check.text().lines().count(), check::text);
    assertTrue(check.text().startsWith("HEARTBEAT " + start), check::text);
  }

  private static JsonObject json(LabHost host) {
    String text = status(host, "--json").line();
    StatusSchema.assertValid(text);
    return JsonParser.parseString(text).getAsJsonObject();
  }

  private static long age(JsonObject status, int group) {
    return status
        .getAsJsonArray("groups")
        .get(group)
        .getAsJsonObject()
        .get("ageMillis")
        .getAsLong();
  }
}
