package heartbeat4j.live.fencing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.failover.ThreeNodesIT;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.MockWatchdog;
import heartbeat4j.live.lab.SvcLog;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** Real daemons whose watchdog refuses a feed, and then blocks after it has lost its timer. */
@LabTest
class WatchdogFaultsIT {
  private static final String MEMBERS = "node alpha beta\nwitness gamma\ndeadtime 6\n";

  private final List<String> resets = new CopyOnWriteArrayList<>();

  @Test
  void blockedDeviceEndsSelfFencingButNeitherHeartbeatsNorServices() {
    DeviceFault.assumeAvailable();
    try (Lab lab = ThreeNodesIT.build(MEMBERS + MockWatchdog.LINES, "off", "alpha Svc::a\n");
        MockWatchdog first = watchdog(lab, "alpha");
        MockWatchdog second = watchdog(lab, "beta")) {
      lab.hosts().forEach(LabHost::startDaemon);
      ThreeNodesIT.awaitOwner(lab, "a", "alpha");

      selfFencingOwnerHandsOverOnlyAfterALastingFailure(lab, first);
      ownerWithoutSelfFencingContinues(lab, second);

      assertEquals(List.of(), resets, lab::diagnostics);
    }
  }

  private MockWatchdog watchdog(Lab lab, String name) {
    return MockWatchdog.install(lab, lab.host(name), host -> resets.add(host.name()));
  }

  private static void selfFencingOwnerHandsOverOnlyAfterALastingFailure(
      Lab lab, MockWatchdog watchdog) {
    LabHost alpha = lab.host("alpha");
    try (var _ = DeviceFault.refuseWrite(lab, alpha)) {
      watchdog.awaitFeeds(lab, 2);
    }
    assertEquals(0, SvcLog.of(lab).count("alpha", "a", "stop"), lab::diagnostics);

    try (var _ = DeviceFault.blockWrites(lab, alpha)) {
      watchdog.loseTimer();
      ThreeNodesIT.awaitOwner(lab, "a", "beta");
      assertEquals(1, SvcLog.of(lab).count("alpha", "a", "stop"), lab::diagnostics);
      awaitWatchdogRow(lab, alpha, "not armed .*has not answered");
    }
    awaitWatchdogRow(lab, alpha, "armed +self_fence");
  }

  private static void ownerWithoutSelfFencingContinues(Lab lab, MockWatchdog watchdog) {
    LabHost beta = lab.host("beta");
    for (LabHost host : lab.hosts()) {
      host.writeHaCf(host.read("ha.d/ha.cf").replace("self_fence watchdog", ""));
      host.command("heartbeat", "-r").mustSucceed();
    }
    awaitWatchdogRow(lab, beta, "armed +resets this machine");

    try (var _ = DeviceFault.blockWrites(lab, beta)) {
      watchdog.loseTimer();
      awaitWatchdogRow(lab, beta, "not fed .*has not answered for ([7-9]|\\d\\d+) s");
      assertEquals("active", lab.host("alpha").statusOf(beta), lab::diagnostics);
      String restart = beta.command("ha", "restart").text();
      assertTrue(restart.contains("the watchdog has not answered"), restart);
      assertEquals(0, SvcLog.of(lab).count("beta", "a", "stop"), lab::diagnostics);

      beta.endDaemon();
      beta.awaitLog("Heartbeat stops");
    }
    lab.await("beta's daemon has ended", () -> !beta.daemonRuns());
    lab.await("beta has disarmed its device", watchdog::isDisarmed);
  }

  private static void awaitWatchdogRow(Lab lab, LabHost host, String pattern) {
    String row = " *watchdog \\S+ +" + pattern + ".*";
    lab.await(
        "the watchdog of %s is %s".formatted(host.name(), pattern),
        () ->
            host.command("ha", "status", "--verbose")
                .text()
                .lines()
                .anyMatch(it -> it.matches(row)));
  }
}
