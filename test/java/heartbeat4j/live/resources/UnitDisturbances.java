package heartbeat4j.live.resources;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceStatus;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.StatusText;

/** Checks that only evidence about a unit of a real systemd makes its status or its stop fail. */
final class UnitDisturbances {
  /** One unit per line: its name, then its lines, separated by "|". */
  private static final String UNITS =
      """
      reloads.service|DAEMON|ExecReload=/bin/sleep infinity
      drains.service|DAEMON|ExecReload=AWAIT(reloaded)|ExecStop=/bin/touch /run/was-drained
      restarts.service|DAEMON|ExecStartPre=AWAIT(may-start)|ExecStop=AWAIT(may-stop)
      crashes.service|DAEMON|Restart=always|RestartSec=1d
      plain.service|DAEMON
      vendor.service|[Service]|Type=oneshot|RemainAfterExit=yes|ExecStart=/bin/true
      """
          .replace("DAEMON", "[Service]|ExecStart=/bin/sleep infinity")
          .replaceAll(
              "AWAIT\\(([\\w-]+)\\)", "/bin/sh -c 'until [ -e /run/$1 ]; do sleep 0.1; done'");

  private static final String MONITOR = "OCF_RESKEY_CRM_meta_interval=5000 ";
  private static final String SOCKET = "/run/systemd/private";

  private final Lab lab;
  private final LabHost host;

  UnitDisturbances(Lab lab, LabHost host) {
    this.lab = lab;
    this.host = host;
  }

  void check() {
    UnitResults.writeUnits(host, UNITS);
    aReloadIsHealthyAndMayBeInterrupted();
    aStopLetsAReloadEndSoThatExecStopRuns();
    aRestartByOthersIsUnknownForALimitedTime();
    aCrashIsFoundWhileAPackageMayStopItsUnit();
    anAbsentSystemdIsAwaited();
    aFullDiskChangesNoResult();
    aScriptOnRhelIsJudgedByItsUnit();
    onlyAnActiveUnitStandsInForAMissingScript();
  }

  private void aReloadIsHealthyAndMayBeInterrupted() {
    host.write("init.d/reloads", "rwxr-xr-x", SystemdResourcesIT.REDIRECTING_SCRIPT);
    succeed("systemctl start reloads && systemctl reload --no-block reloads");
    awaitState("reloads", "reloading");

    assertEquals(
        "running: " + StatusText.CONFIRMED_BY_SYSTEMD,
        succeed("$0 --init /etc/init.d/reloads status").line());
    succeed("$0 --init /etc/init.d/reloads stop");
    assertEquals(ResourceStatus.STOPPED, monitor("--init /etc/init.d/reloads"));
  }

  private void aStopLetsAReloadEndSoThatExecStopRuns() {
    succeed("systemctl start drains && systemctl reload --no-block drains");
    awaitState("drains", "reloading");

    succeed("{ sleep 1; touch /run/reloaded; } & $0 drains.service stop");

    succeed("test -e /run/was-drained");
  }

  private void aRestartByOthersIsUnknownForALimitedTime() {
    succeed("touch /run/may-start && systemctl start restarts && rm /run/may-start");
    succeed("systemctl restart --no-block restarts");
    awaitState("restarts", "deactivating");
    assertTrue(StatusText.reportsRestartByOthers(result(MONITOR + "$0 restarts.service status")));
    succeed("touch /run/may-stop");
    awaitState("restarts", "activating");

    assertEquals(ResourceStatus.UNKNOWN, monitor("restarts.service"));
    assertEquals(ResourceStatus.FAILED, statusOf("$0 restarts.service status"));
    succeed("touch -d '10 minutes ago' /run/heartbeat-units/restarts.service.restart");
    assertEquals(ResourceStatus.FAILED, monitor("restarts.service"));
    succeed("$0 restarts.service stop");
  }

  private void aCrashIsFoundWhileAPackageMayStopItsUnit() {
    succeed("systemctl start crashes && systemctl kill --signal=KILL crashes");
    awaitState("crashes", "activating");
    // The lock is on a file system that only this command sees.
    String installing =
        "unshare -m sh -c 'mount -t tmpfs tmpfs /var/lib && mkdir /var/lib/dpkg &&"
            + " flock /var/lib/dpkg/lock-frontend env "
            + MONITOR
            + "$0 %s status' $0";

    assertEquals(ResourceStatus.FAILED, statusOf(installing.formatted("crashes.service")));
    assertEquals(ResourceStatus.UNKNOWN, statusOf(installing.formatted("plain.service")));
    assertEquals(ResourceStatus.STOPPED, monitor("plain.service"));
    succeed("$0 crashes.service stop");
  }

  private void anAbsentSystemdIsAwaited() {
    String leave = "mv %1$s %1$s.away".formatted(SOCKET);
    String comeBack = "{ sleep 1; mv %1$s.away %1$s; } & ".formatted(SOCKET);
    succeed("systemctl start reloads && " + leave);

    assertEquals(ResourceStatus.UNKNOWN, monitor("reloads.service"));
    assertEquals(ResourceStatus.UNKNOWN, monitor("--init /etc/init.d/reloads"));
    succeed(comeBack + "$0 --init /etc/init.d/reloads stop");
    awaitState("reloads", "inactive");

    succeed("mkdir /run/hung && echo 'touch /run/hung/called; sleep 1d' >/run/hung/systemctl");
    succeed("chmod +x /run/hung/systemctl");
    ScriptResult killed =
        result(
            "PATH=/run/hung:$PATH setsid $0 plain.service status 2>/dev/null &"
                + " until [ -e /run/hung/called ]; do sleep 0.1; done; kill -TERM -$!; wait $!");
    ScriptResult timedOut = new ScriptResult(137, true, killed.output(), "");
    assertEquals(
        ResourceStatus.UNKNOWN,
        ResourceStatus.of(Resource.parse("plain"), timedOut),
        killed::output);
  }

  /** In this mode, a newer bash also writes here-documents to files. */
  private void aFullDiskChangesNoResult() {
    succeed("mkdir /run/full && mount -t tmpfs -o size=4k tmpfs /run/full");
    succeed("head -c 4096 /dev/zero >/run/full/log");
    String bash = "BASH_COMPAT=44 TMPDIR=/run/full bash ";
    assertFalse(result(bash + "-c 'cat <<<text'").succeeded());

    succeed(bash + "$0 plain.service start");
    succeed(bash + "$0 plain.service status >/run/full/output");
    succeed(bash + "$0 plain.service stop");
    assertEquals(3, result(bash + "$0 plain.service status >/run/full/output").exitCode());

    succeed("mkdir -p /run/ocf/resource.d/heartbeat");
    String agent = "/run/ocf/resource.d/heartbeat/talks";
    succeed("printf '#!/bin/bash\\ncat <<<text\\n' >%1$s && chmod +x %1$s".formatted(agent));
    String ocf = Program.HOME.toAbsolutePath() + "/etc/ha.d/resource.d/OCF";
    succeed("OCF_ROOT=/run/ocf " + bash + ocf + " --parameters talks one stop");
  }

  private void aScriptOnRhelIsJudgedByItsUnit() {
    host.write(
        "init.d/functions",
        "rw-r--r--",
        """
        systemctl_redirect() { systemctl "$2" "${1##*/}"; }
        [ -n "$SYSTEMCTL_SKIP_REDIRECT" ] || { systemctl_redirect "$0" "$1"; exit; }
        """);
    host.write(
        "init.d/vendor",
        "rwxr-xr-x",
        "#!/bin/sh\n. /etc/init.d/functions\n[ -e /run/vendor.pid ] || exit 3\n");

    succeed("touch /run/vendor.pid && $0 --init /etc/init.d/vendor start");
    succeed("test -e /run/systemd/system/vendor.service.d/50-heartbeat.conf");
    assertEquals(ResourceStatus.RUNNING, monitor("--init /etc/init.d/vendor"));
    succeed("rm /run/vendor.pid");
    assertEquals(ResourceStatus.FAILED, monitor("--init /etc/init.d/vendor"));
    succeed("$0 --init /etc/init.d/vendor stop");
    assertEquals(ResourceStatus.STOPPED, monitor("--init /etc/init.d/vendor"));

    assertEquals(ResourceStatus.STOPPED, statusOf("$0 --init /etc/init.d/vendor status"));
    succeed("touch /run/vendor.pid");
    assertEquals(ResourceStatus.RUNNING, statusOf("$0 --init /etc/init.d/vendor status"));
    succeed("rm /run/vendor.pid");
  }

  private void onlyAnActiveUnitStandsInForAMissingScript() {
    assertEquals(ResourceStatus.UNKNOWN, monitor("--if-active plain.service"));
    assertFalse(result("$0 --if-active plain.service stop").succeeded());

    succeed("systemctl start plain && $0 --if-active plain.service stop");
  }

  private ResourceStatus monitor(String arguments) {
    return statusOf(MONITOR + "$0 " + arguments + " status");
  }

  private ResourceStatus statusOf(String code) {
    return ResourceStatus.of(Resource.parse("unit"), result(code));
  }

  private ScriptResult result(String code) {
    Shell.Output output = run(code);
    return new ScriptResult(output.exit(), false, output.text(), "");
  }

  private Shell.Output succeed(String code) {
    Shell.Output output = run(code);
    assertEquals(0, output.exit(), code + ": " + output.text());
    return output;
  }

  /** Runs shell code in which $0 is the adapter. */
  private Shell.Output run(String code) {
    return host.run("sh", "-c", code, UnitResults.SCRIPT);
  }

  private void awaitState(String unit, String state) {
    lab.await(
        unit + " is " + state, () -> host.run("systemctl", "is-active", unit).line().equals(state));
  }
}
