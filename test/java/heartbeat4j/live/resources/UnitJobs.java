package heartbeat4j.live.resources;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;

/**
 * Checks that no job of a resource waits for the stop of heartbeat.service. A unit of that name
 * stands in for the daemon, and stops only when the test lets it.
 */
final class UnitJobs {
  /** One unit per line: its name, then its lines, separated by "|". */
  private static final String UNITS =
      """
      heartbeat.service|DAEMON|ExecStop=AWAIT(released)|[Unit]|Requires=base.service
      base.service|DAEMON|[Unit]|Before=heartbeat.service
      web.socket|[Socket]|ListenStream=/run/web.socket
      web.service|DAEMON|ExecStop=AWAIT(drained)
      early.service|DAEMON|[Unit]|After=heartbeat.service
      later.service|DAEMON|[Unit]|After=early.service|Wants=early.service
      """
          .replace("DAEMON", "[Service]|ExecStart=/bin/sleep infinity")
          .replaceAll("AWAIT\\((\\w+)\\)", "/bin/sh -c 'until [ -e /run/$1 ]; do sleep 0.1; done'");

  private final Lab lab;
  private final LabHost host;

  UnitJobs(Lab lab, LabHost host) {
    this.lab = lab;
    this.host = host;
  }

  /** Replaces heartbeat.service, so the shipped unit must be installed afterwards. */
  void check() {
    UnitResults.writeUnits(host, UNITS);
    host.run("systemctl", "daemon-reload").mustSucceed();
    host.run("systemctl", "start", "heartbeat").mustSucceed();
    host.run(UnitResults.SCRIPT, "web.socket", "start").mustSucceed();
    host.run(UnitResults.SCRIPT, "web.service", "start").mustSucceed();

    aStopInProgressEndsAlthoughTheDaemonsStopArrives();
    aUnitAfterTheDaemonStartsAndClosesNoCycle();
    host.run(UnitResults.SCRIPT, "base.service", "stop").mustSucceed();

    assertEquals("deactivating", state("heartbeat"));
    host.run("touch", "/run/released").mustSucceed();
    host.run("systemctl", "stop", "heartbeat", "early", "later").mustSucceed();
  }

  private void aStopInProgressEndsAlthoughTheDaemonsStopArrives() {
    host.runInBackground(
        "web-stop", "sh", "-c", "$0 web.service stop; echo exit $?", UnitResults.SCRIPT);
    lab.await("the service stops", () -> state("web").equals("deactivating"));

    host.run("systemctl", "stop", "--no-block", "heartbeat").mustSucceed();
    host.run("touch", "/run/drained").mustSucceed();

    lab.await("the stop has succeeded", () -> host.log("web-stop").contains("exit 0"));
    assertEquals("inactive", state("web.socket"));
  }

  private void aUnitAfterTheDaemonStartsAndClosesNoCycle() {
    host.run(UnitResults.SCRIPT, "later.service", "start").mustSucceed();

    String before = host.run("systemctl", "show", "-p", "Before", "later").line();
    assertEquals("Before=shutdown.target", before);
  }

  private String state(String unit) {
    return host.run("systemctl", "is-active", unit).text().strip();
  }
}
