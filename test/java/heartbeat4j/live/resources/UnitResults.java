package heartbeat4j.live.resources;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.Shell;
import java.util.List;
import java.util.stream.Stream;

/** Checks the results that the adapter reports for units of a real systemd, without a daemon. */
final class UnitResults {
  private static final int STOPPED = 3;
  private static final int FAILED = 150;
  static final String SCRIPT = Program.HOME.toAbsolutePath() + "/share/heartbeat/systemd-resource";

  /** One unit per line: its name, then its lines, separated by "|". */
  private static final String UNITS =
      """
      busy.service|ONESHOT|ExecStartPre=/bin/test ! -e /run/broken|ExecStop=/bin/false
      slow.service|ONESHOT|ExecStop=/bin/sleep infinity|TimeoutStopSec=100ms
      outer.target|[Unit]|Wants=inner.target
      inner.target|[Unit]|PartOf=outer.target|Wants=part.service
      part.service|DAEMON|ExecStop=/bin/false|[Unit]|PartOf=inner.target
      survivor.service|DAEMON|KillMode=none
      jvm.service|[Service]|ExecStart=/bin/sh -c 'trap "exit 143" TERM; >/run/jvm; sleep 1d'
      proxy.service|DAEMON|ExecStop=-/bin/sleep infinity|TimeoutStopSec=1
      skipped.service|DAEMON|[Unit]|ConditionPathExists=/nowhere
      refused.service|ONESHOT|ExecCondition=/bin/false
      absent.service|[Service]|ExecStart=/nowhere
      once.service|[Service]|Type=oneshot|ExecStart=/bin/true
      api@.socket|[Socket]|ListenStream=/run/api.socket
      api@.service|DAEMON
      shop.target|[Unit]|Wants=bound.service indirect.service spare.service shared.service
      bound.service|SLOW|[Unit]|BindsTo=shop.target
      indirect.service|SLOW|[Unit]|Requires=bound.service|RefuseManualStop=yes
      spare.service|SLOW|[Unit]|StopWhenUnneeded=yes
      shared.service|DAEMON|[Unit]|StopWhenUnneeded=yes
      other.target|[Unit]|Requires=shared.service
      client.service|DAEMON|ExecStop=/bin/false|[Unit]|Requires=other.target
      """
          .replace("ONESHOT", "[Service]|Type=oneshot|RemainAfterExit=yes|ExecStart=true")
          .replace("SLOW", "DAEMON|ExecStop=/bin/sleep 0.5")
          .replace("DAEMON", "[Service]|ExecStart=/bin/sleep infinity");

  private final Lab lab;
  private final LabHost host;

  UnitResults(Lab lab, LabHost host) {
    this.lab = lab;
    this.host = host;
  }

  static void writeUnits(LabHost host, String units) {
    for (String line : units.lines().toList()) {
      String[] parts = line.split("\\|", 2);
      SystemdResourcesIT.writeUnit(host, parts[0], parts[1].replace('|', '\n') + "\n");
    }
  }

  void check() {
    writeUnits(host, UNITS);
    aUnitThatDoesNotRunHasNotStarted();
    aFailedStopLastsUntilItIsReset();
    aMembersFailedStopBlocksButItsCrashDoesNot();
    aSurvivingMainProcessIsAFailedStop();
    ordinaryStopsSucceedAlthoughSystemdCallsThemFailed();
    aSocketAndItsServiceStopTogether();
    anInitScriptDoesNotHideAFailedStop();
    aStopIncludesAllThatSystemdStopsWithTheUnit();
    new UnitDisturbances(lab, host).check();
  }

  private void aUnitThatDoesNotRunHasNotStarted() {
    for (String unit : List.of("skipped.service", "refused.service", "absent.service")) {
      expect(1, unit, "start");
      expect(0, unit, "stop");
    }
    expect(0, "once.service", "start");
  }

  private void aFailedStopLastsUntilItIsReset() {
    systemctl("start", "slow");
    expect(1, "slow.service", "stop");

    systemctl("start", "busy");
    systemctl("stop", "busy");
    expect(FAILED, "busy.service", "status");
    host.run("touch", "/run/broken").mustSucceed();
    expect(1, "busy.service", "start");
    String message = expect(1, "busy.service", "stop");
    assertTrue(message.contains("systemctl reset-failed 'busy.service'"), message);

    systemctl("reset-failed", "busy");
    expect(0, "busy.service", "stop");
    expect(1, "busy.service", "start");
    expect(STOPPED, "busy.service", "status");
  }

  private void aMembersFailedStopBlocksButItsCrashDoesNot() {
    expect(0, "outer.target", "start");
    expect(1, "outer.target", "stop");
    host.run("systemctl", "daemon-reload").mustSucceed();
    expect(1, "outer.target", "stop");
    expect(FAILED, "outer.target", "status");

    expect(0, "outer.target", "start");
    host.run("kill", "-KILL", mainPid("part")).mustSucceed();
    lab.await("the member has failed", () -> state("part").equals("failed"));
    expect(FAILED, "outer.target", "status");
    expect(0, "outer.target", "stop");
  }

  private void aSurvivingMainProcessIsAFailedStop() {
    systemctl("start", "survivor");
    String pid = mainPid("survivor");
    expect(1, "survivor.service", "stop");
    expect(1, "survivor.service", "start");

    host.run("kill", "-KILL", pid).mustSucceed();
    lab.await("it stops", () -> host.run(SCRIPT, "survivor.service", "stop").exit() == 0);
  }

  private void ordinaryStopsSucceedAlthoughSystemdCallsThemFailed() {
    systemctl("start", "jvm");
    systemctl("start", "proxy");
    lab.await("the trap is set", () -> host.run("test", "-e", "/run/jvm").exit() == 0);
    for (String unit : List.of("jvm.service", "proxy.service")) {
      lab.await(unit + " stops", () -> host.run(SCRIPT, unit, "stop").exit() == 0);
      assertEquals("failed", state(unit));
    }
  }

  private void aSocketAndItsServiceStopTogether() {
    String socket = "api@a\\x2db.socket";
    String service = "api@a\\x2db.service";
    systemctl("start", socket);
    expect(STOPPED, service, "status");
    systemctl("start", service);

    expect(0, service, "stop");
    assertEquals("inactive", state(socket));
    expect(0, service, "start");
    assertEquals("active", state(socket));
    expect(0, socket, "stop");
    assertEquals("inactive", state(service));
  }

  private void anInitScriptDoesNotHideAFailedStop() {
    host.write("init.d/part", "rwxr-xr-x", SystemdResourcesIT.REDIRECTING_SCRIPT);

    assertEquals(0, initScript("start"));
    assertEquals(1, initScript("stop"));
    assertEquals(FAILED, initScript("status"));
    systemctl("reset-failed", "part");
    assertEquals(STOPPED, initScript("status"));
  }

  private void aStopIncludesAllThatSystemdStopsWithTheUnit() {
    systemctl("start", "shop.target");
    systemctl("start", "client");

    expect(0, "shop.target", "stop");
    assertEquals(
        List.of("inactive", "inactive", "inactive", "active"),
        Stream.of("bound", "indirect", "spare", "shared").map(this::state).toList());
    expect(STOPPED, "shop.target", "status");

    String message = expect(1, "other.target", "stop");
    assertTrue(message.contains("systemctl reset-failed 'client.service'"), message);
    // A unit that both need does not make one resource answer for the other.
    expect(STOPPED, "shop.target", "status");
    expect(FAILED, "other.target", "status");
    systemctl("reset-failed", "client");
    expect(0, "other.target", "stop");
  }

  private int initScript(String action) {
    return host.run(SCRIPT, "--init", "/etc/init.d/part", action).exit();
  }

  private String expect(int code, String unit, String action) {
    Shell.Output output = host.run(SCRIPT, unit, action);
    assertEquals(code, output.exit(), unit + " " + action + ": " + output.text());
    return output.text();
  }

  private void systemctl(String verb, String unit) {
    host.run("systemctl", verb, unit).mustSucceed();
  }

  private String state(String unit) {
    return host.run("systemctl", "is-active", unit).text().strip();
  }

  private String mainPid(String unit) {
    String pid = host.run("systemctl", "show", "--value", "-p", "MainPID", unit).line();
    assertTrue(Integer.parseInt(pid) > 1, unit + " has no main process");
    return pid;
  }
}
