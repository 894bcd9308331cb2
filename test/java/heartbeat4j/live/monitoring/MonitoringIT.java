package heartbeat4j.live.monitoring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import heartbeat4j.ProductText;
import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.ManualPage;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Shell;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The metrics listener of real daemons, read by curl and by Prometheus. */
@LabTest
class MonitoringIT {
  private static final int PORT = 9694;
  private static final String LOCAL = "http://127.0.0.1:" + PORT;
  private static final String OWNER = "/owner/" + Cluster.FLOATING;
  private static final String PASSWORD = "hunter2";

  /** Prints its arguments, and records the descriptors that it has inherited. */
  private static final String DATABASE =
      """
      #!/bin/sh
      echo "connecting with $1" >&2
      case $2 in
      start) touch /run/db; ls -l /proc/$$/fd >/var/log/descriptors ;;
      stop) rm -f /run/db ;;
      status) [ -e /run/db ] && echo running || { echo stopped; exit 3; } ;;
      esac
      """;

  private static final String RESOURCES =
      """
      primary %s/24/eth0 Svc::p director
      secondary Db::%s Svc::s
      """
          .formatted(Cluster.FLOATING, PASSWORD);

  private static final String BALANCER =
      """
      virtual = %s:80
          real = 198.51.100.254:80 masq
          checktype = on
      """
          .formatted(Cluster.FLOATING);

  /** The status code; 0 without a response. */
  private static int code(LabHost host, String url, String... options) {
    String curl = "curl -gsm30 -o /dev/null -w '%{http_code}' " + String.join(" ", options);
    return Integer.parseInt(host.run("sh", "-c", curl + " \"$0\"", url).line());
  }

  private static void awaitCode(Lab lab, LabHost host, String url, int expected) {
    lab.await(url + " on " + host.name() + " is " + expected, () -> code(host, url) == expected);
  }

  @Test
  void alertRulesHoldForLongOutagesMixedPairsAndTargetLabels() {
    LabCondition.need("promtool", "prometheus");
    String cases = "test/resources/prometheus-alerts-test.yml";

    Shell.run(List.of("promtool", "test", "rules", cases)).mustSucceed();
  }

  @Test
  void samplesOfTheManualAreValidAndUseTheTestedPortAndPath(@TempDir Path directory)
      throws IOException {
    LabCondition.need("promtool", "prometheus");
    ManualPage page = ManualPage.read(Path.of("src/site/markdown/monitoring.md"));
    String job = page.blocks("yaml prometheus.yml");
    Path file = Files.writeString(directory.resolve("prometheus.yml"), job);
    Files.copy(LabPrometheus.RULES, directory.resolve(LabPrometheus.RULES.getFileName()));

    Shell.run(List.of("promtool", "check", "config", file.toString())).mustSucceed();

    assertTrue(job.contains(":" + PORT), job);
    String proxy = page.blocks("text haproxy.cfg");
    assertTrue(proxy.contains("GET " + OWNER + "\n") && proxy.contains("port " + PORT), proxy);
  }

  @Test
  void prometheusFillsTheDashboardAndAlertsOnAFailover() throws IOException {
    LabCondition.need("prometheus", "prometheus");
    try (Cluster cluster =
        Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 1, "metrics 0.0.0.0:" + PORT, "monitor Db")) {
      Lab lab = cluster.lab;
      for (LabHost host : lab.hosts()) {
        host.write("ha.d/haresources", "rw-r--r--", RESOURCES);
        host.write("ha.d/resource.d/Db", "rwxr-xr-x", DATABASE);
        host.write("ha.d/ldirectord.cf", "rw-r--r--", BALANCER);
      }
      cluster.startAndAwaitGroups();
      LabPrometheus prometheus = new LabPrometheus(lab, cluster.secondary, PORT);
      assertOwnerChecks(cluster);
      for (String query : dashboardQueries()) {
        lab.await("data for " + query, () -> !prometheus.query(query).isEmpty());
      }
      assertValidAndWithoutPassword(cluster.secondary);
      assertEquals(List.of(), prometheus.query("ALERTS{alertstate='firing'}"));

      cluster.primary.pause();

      awaitCode(lab, cluster.secondary, LOCAL + OWNER, 200);
      for (String alert :
          List.of(
              "alertname='HeartbeatNodeDead',node='primary'",
              "alertname='HeartbeatFailover',node='secondary',group='%s'"
                  .formatted(Cluster.FLOATING))) {
        String query = "ALERTS{alertstate='firing'," + alert + "}";
        lab.await(query, () -> !prometheus.query(query).isEmpty());
      }
      for (String query :
          List.of(
              "heartbeat_takeovers_total{reason='node_failure'} == 1",
              "heartbeat_takeover_duration_seconds_sum{phase='detect'} > 0")) {
        lab.await(query, () -> !prometheus.query(query).isEmpty());
      }
      assertEquals(200, code(cluster.secondary, LOCAL + "/health"));
      assertEquals("HTTP/1.1 503", firstAnswerAfterResume(cluster.primary));
    }
  }

  private static void assertOwnerChecks(Cluster cluster) {
    awaitCode(cluster.lab, cluster.primary, LOCAL + OWNER, 200);
    awaitCode(cluster.lab, cluster.secondary, LOCAL + "/owner/Db", 200);
    assertEquals(503, code(cluster.secondary, LOCAL + OWNER));
    assertEquals(200, code(cluster.primary, LOCAL + OWNER, "--head"));
    assertEquals(200, code(cluster.primary, LOCAL + OWNER, "--http1.0", "-X", "OPTIONS"));
    assertEquals(404, code(cluster.secondary, LOCAL + "/owner/Db::" + PASSWORD));
    String descriptors = cluster.secondary.log("descriptors");
    assertTrue(descriptors.contains(" 0 -> ") && !descriptors.contains("socket"), descriptors);
  }

  private static List<String> dashboardQueries() throws IOException {
    String dashboard = Files.readString(LabPrometheus.FILES.resolve("grafana-dashboard.json"));
    JsonElement panels = JsonParser.parseString(dashboard).getAsJsonObject().get("panels");
    List<String> queries =
        panels.getAsJsonArray().asList().stream()
            .map(panel -> panel.getAsJsonObject().getAsJsonArray("targets"))
            .flatMap(targets -> targets.asList().stream())
            .map(target -> target.getAsJsonObject().get("expr").getAsString())
            .map(it -> it.replace("$job", LabPrometheus.JOB))
            .map(it -> it.replace("$__rate_interval", "1m"))
            .toList();
    assertFalse(queries.isEmpty());
    return queries;
  }

  private static void assertValidAndWithoutPassword(LabHost host) throws IOException {
    host.run("promtool", "check", "rules", LabPrometheus.RULES.toString()).mustSucceed();
    String metrics = host.run("curl", "-sf", LOCAL + "/metrics").mustSucceed().text();
    host.write("lib/scraped", "rw-r--r--", metrics);
    host.run("sh", "-c", "promtool check metrics </var/lib/heartbeat/scraped").mustSucceed();
    assertTrue(metrics.contains("heartbeat_check_up{check=\"Db\",group=\"Db\"} 1"), metrics);
    assertFalse(metrics.contains(PASSWORD), metrics);
    // This cluster has no database; EndpointsTest checks those names.
    List<String> unknown =
        Pattern.compile("heartbeat_(?!database_)\\w+")
            .matcher(Files.readString(LabPrometheus.RULES))
            .results()
            .map(MatchResult::group)
            .filter(name -> !metrics.matches("(?s).*\n" + name + "[{ ].*"))
            .toList();
    assertEquals(List.of(), unknown);
  }

  /** The request waits in the kernel, so it competes with the daemon's first timer. */
  private static String firstAnswerAfterResume(LabHost paused) throws IOException {
    try (Socket socket =
        paused.inNetwork(() -> new Socket(InetAddress.ofLiteral("127.0.0.1"), PORT))) {
      socket.setSoTimeout((int) Await.GENEROUS.toMillis());
      String request = "GET " + OWNER + " HTTP/1.0\r\n\r\n";
      socket.getOutputStream().write(request.getBytes(StandardCharsets.US_ASCII));
      paused.resume();
      return new String(socket.getInputStream().readNBytes(12), StandardCharsets.US_ASCII);
    }
  }

  @Test
  void listenerFollowsReloadsAndSurvivesABusyPortAndARestart() throws IOException {
    try (Cluster cluster =
        Cluster.build(Pair.BOTH_HEARTBEAT4J, "off", 1, "initdead 120", "deadtime 10")) {
      Lab lab = cluster.lab;
      LabHost host = cluster.primary;
      logLoadedClasses(host);
      cluster.startAndAwaitGroups();
      host.command("ha", "status").mustSucceed();
      assertTrue(host.log("classes").contains(" heartbeat4j.daemon.MetricsService "));
      assertEquals(List.of(), listenerClasses(host));
      String base = host.read("ha.d/ha.cf");
      try (ServerSocket occupant = host.inNetwork(() -> new ServerSocket(PORT))) {
        reload(host, base + "metrics 127.0.0.1:" + occupant.getLocalPort() + "\n");
        lab.await(
            "the busy port is reported",
            () -> host.command("ha", "status").text().contains("already in use"));
        assertEquals(6, host.command("ha", "status").exit());
      }
      awaitCode(lab, host, LOCAL + OWNER, 200);
      assertFalse(listenerClasses(host).isEmpty());

      host.command("ha", "maintenance").mustSucceed();
      assertEquals(200, code(host, LOCAL + OWNER));
      host.command("ha", "restart", "--within", "90").mustSucceed();
      awaitCode(lab, host, LOCAL + OWNER, 200);

      String moved = "http://[::1]:9695/health";
      reload(host, base + "metrics [::1]:9695\n");
      awaitCode(lab, host, moved, 200);
      assertEquals(0, code(host, LOCAL + "/health"));

      reload(host, base);
      awaitCode(lab, host, moved, 0);
      String row = ProductText.METRICS_LISTENER.text();
      lab.await(
          "the status omits the listener",
          () -> !host.command("ha", "status", "--json").text().contains(row));
    }
  }

  /** Has the daemon started by a JVM that writes the classes it loads to the log "classes". */
  private static void logLoadedClasses(LabHost host) {
    String java =
        """
        #!/bin/sh
        _JAVA_OPTIONS=-Xlog:class+load:file=/var/log/classes exec %s/bin/java "$@"
        """;
    host.write("lib/java/release", "rw-r--r--", "JAVA_VERSION=\"25\"\n");
    host.write("lib/java/bin/java", "rwxr-xr-x", java.formatted(System.getProperty("java.home")));
    host.setDaemon(
        List.of("env", "JAVA_HOME=/var/lib/heartbeat/java", host.program().daemon(), "-f"));
  }

  /**
   * Of HttpCore only the implementation counts: the AOT cache always holds the few API types that
   * verifying the load balancer's HttpProbe loads.
   */
  private static List<String> listenerClasses(LabHost host) {
    return Pattern.compile(
            "] (heartbeat4j\\.daemon\\.monitoring|io\\.prometheus"
                + "|org\\.apache\\.hc\\S*\\.(impl|message|config|net|util))\\S+")
        .matcher(host.log("classes"))
        .results()
        .map(MatchResult::group)
        .toList();
  }

  private static void reload(LabHost host, String configuration) {
    host.write("ha.d/ha.cf", "rw-r--r--", configuration);
    host.command("ha", "reload").mustSucceed();
  }
}
