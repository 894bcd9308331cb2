package heartbeat4j.live.resources;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.daemon.SystemdIT;
import heartbeat4j.live.lab.Cluster;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Program;
import heartbeat4j.protocol.model.resource.StatusText;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;

/** Units of a real systemd as resources. */
@LabTest
@Order(2)
class SystemdResourcesIT {
  private static final String UNITS = "/etc/systemd/system/";

  /** Each logs its start and the end of its stop. */
  private static final String SERVICE =
      """
      [Service]
      ExecStartPre=/bin/sh -c 'echo start %%N >>/var/log/units'
      ExecStart=/bin/sleep infinity
      ExecStop=/bin/sh -c 'sleep %d; echo stop %%N >>/var/log/units'
      """;

  static final String REDIRECTING_SCRIPT = "#!/bin/sh\n. /lib/lsb/init-functions\n";

  private static final String AGENT =
      """
      #!/bin/sh
      echo $1 ${OCF_RESKEY_CRM_meta_interval:-0} >>/var/log/intervals
      case $1 in
      start) touch /run/agent ;;
      stop) rm -f /run/agent ;;
      status) [ -e /run/agent ] || exit 3; echo running ;;
      esac
      """;

  @Test
  void unitsAreMonitoredAndAlwaysStopFromRightToLeft() {
    try (Cluster cluster =
        Cluster.withSystemd("off", "monitor app interval=500ms", "monitor agent interval=700ms")) {
      new UnitJobs(cluster.lab, cluster.primary).check();
      cluster.lab.hosts().forEach(SystemdResourcesIT::install);
      aUnitIsStoppedOnlyWhenItsMembersAre(cluster.secondary);
      aTimerRunsItsJobOnlyWhileItIsStarted(cluster, cluster.secondary);
      new UnitResults(cluster.lab, cluster.secondary).check();
      cluster.secondary.remove("log/units");

      cluster.lab.hosts().forEach(SystemdResourcesIT::startDaemon);
      awaitActive(cluster, cluster.primary);
      assertEquals(List.of("db@main", "cache", "app"), events(cluster.primary, "start"));

      onlyAMonitorPassesItsInterval(cluster);
      aMonitorRestartsAUnitThatWasKilled(cluster);
      cluster.primary.remove("log/units");
      stoppingTheDaemonAloneMovesItsUnits(cluster);

      startDaemon(cluster.primary);
      cluster.lab.await(
          "primary has rejoined",
          () ->
              cluster.secondary.statusOf(cluster.primary).equals("active")
                  && cluster.primary.rscStatus().matches("none|foreign"));
      atShutdownUnitsStopFromRightToLeft(cluster);
      haCheckFindsATriggerOfAnotherName(cluster.primary);
    }
  }

  private static void install(LabHost host) {
    // systemd's own order contradicts that of haresources.
    writeUnit(host, "db@.service", SERVICE.formatted(0) + "[Unit]\nAfter=cache.service\n");
    writeUnit(host, "cache.service", SERVICE.formatted(1));
    writeUnit(host, "app.service", SERVICE.formatted(2));
    writeUnit(host, "storage.service", SERVICE.formatted(0));
    writeUnit(host, "resource-agents-deps.target", "[Unit]\nAfter=storage.service\n");
    writeUnit(host, "all.target", "[Unit]\nWants=member.service\n");
    writeUnit(
        host,
        "member.service",
        SERVICE.formatted(1) + "[Unit]\nPartOf=all.target\nBefore=all.target\n");
    host.write("ha.d/resource.d/agent", "rwxr-xr-x", AGENT);
    host.write("init.d/cache", "rwxr-xr-x", REDIRECTING_SCRIPT);
    host.write("ha.d/haresources", "rw-r--r--", "primary agent db@main.service cache app\n");
    SystemdIT.install(host);
  }

  private static void startDaemon(LabHost host) {
    host.run("systemctl", "start", "heartbeat").mustSucceed();
  }

  private static void aUnitIsStoppedOnlyWhenItsMembersAre(LabHost host) {
    String script = Program.HOME.toAbsolutePath() + "/share/heartbeat/systemd-resource";

    host.run(script, "all.target", "start").mustSucceed();
    assertEquals(
        "running: " + StatusText.CONFIRMED_BY_SYSTEMD,
        host.run(script, "all.target", "status").line());
    host.run(script, "all.target", "stop").mustSucceed();

    assertEquals(List.of("member"), events(host, "stop"));
    assertEquals(3, host.run(script, "all.target", "status").exit());
    assertEquals(0, host.run(script, "missing.service", "stop").exit());
    assertEquals(1, host.run(script, "missing.service", "start").exit());
  }

  private static void aTimerRunsItsJobOnlyWhileItIsStarted(Cluster cluster, LabHost host) {
    String script = Program.HOME.toAbsolutePath() + "/share/heartbeat/systemd-resource";
    writeUnit(host, "report.timer", "[Timer]\nOnCalendar=*:*:*\nAccuracySec=1ms\n");
    writeUnit(host, "report.service", "[Service]\nExecStart=/bin/sh -c 'echo ran >/var/log/job'\n");
    assertEquals(3, host.run(script, "report.timer", "status").exit());

    host.run(script, "report.timer", "start").mustSucceed();

    cluster.lab.await("the job runs", () -> host.log("job").contains("ran"));
    host.run(script, "report.timer", "status").mustSucceed();
    host.run(script, "report.timer", "stop").mustSucceed();
    assertEquals("inactive", host.run("systemctl", "is-active", "report.timer").line());
  }

  private static void onlyAMonitorPassesItsInterval(Cluster cluster) {
    LabHost host = cluster.primary;

    cluster.lab.await("the monitor runs", () -> host.log("intervals").contains("status 700"));

    assertEquals(
        List.of("status 0", "start 0", "status 700"),
        host.log("intervals").lines().distinct().toList());
  }

  private static void aMonitorRestartsAUnitThatWasKilled(Cluster cluster) {
    LabHost host = cluster.primary;
    awaitStartsVerified(cluster, host);

    host.run("systemctl", "kill", "--signal=KILL", "app").mustSucceed();

    cluster.lab.await("app starts again", () -> events(host, "start").size() == 4);
    assertEquals(List.of("db@main", "cache", "app", "app"), events(host, "start"));
    awaitActive(cluster, host);
    String findings = host.command("ha", "check").text();
    assertTrue(findings.contains("0 errors, 0 warnings"), findings);
  }

  /** A unit that dies before that has failed to start. */
  private static void awaitStartsVerified(Cluster cluster, LabHost host) {
    cluster.lab.await(
        "no start is in progress",
        () -> host.run("pgrep", "-f", "systemd-resource.* start$").exit() == 1);
  }

  private static void stoppingTheDaemonAloneMovesItsUnits(Cluster cluster) {
    cluster.primary.run("systemctl", "stop", "heartbeat").mustSucceed();

    awaitActive(cluster, cluster.secondary);
    assertEquals(List.of("app", "cache", "db@main"), events(cluster.primary, "stop"));
  }

  private static void atShutdownUnitsStopFromRightToLeft(Cluster cluster) {
    assertEquals(List.of(), events(cluster.secondary, "stop"));

    cluster.secondary.run("systemctl", "start", "storage").mustSucceed();

    // As at shutdown: one transaction stops every service.
    cluster.secondary.run("systemctl", "--no-block", "start", "shutdown.target").mustSucceed();

    awaitActive(cluster, cluster.primary);
    cluster.lab.await(
        "the storage stops", () -> events(cluster.secondary, "stop").contains("storage"));
    assertEquals(List.of("app", "cache", "db@main", "storage"), events(cluster.secondary, "stop"));
  }

  private static void haCheckFindsATriggerOfAnotherName(LabHost host) {
    writeUnit(host, "nightly.timer", "[Timer]\nOnActiveSec=1d\nUnit=app.service\n");
    host.run("systemctl", "add-wants", "multi-user.target", "nightly.timer").mustSucceed();

    String findings = host.command("ha", "check").text();

    assertTrue(findings.contains("multi-user.target > nightly.timer > app.service"), findings);
  }

  static void writeUnit(LabHost host, String name, String text) {
    host.run("sh", "-c", "printf %s \"$1\" >\"$0\"", UNITS + name, text).mustSucceed();
  }

  private static void awaitActive(Cluster cluster, LabHost host) {
    cluster.lab.await(
        "all units are active on " + host.name(),
        () ->
            host.run("systemctl", "is-active", "db@main", "cache", "app")
                .text()
                .lines()
                .toList()
                .equals(List.of("active", "active", "active")));
  }

  private static List<String> events(LabHost host, String verb) {
    return host.log("units")
        .lines()
        .filter(line -> line.startsWith(verb + " "))
        .map(line -> line.substring(verb.length() + 1))
        .toList();
  }
}
