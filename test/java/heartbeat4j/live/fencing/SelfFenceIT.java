package heartbeat4j.live.fencing;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.ProductText;
import heartbeat4j.live.failover.ThreeNodesIT;
import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.MockWatchdog;
import heartbeat4j.live.lab.Safety;
import heartbeat4j.live.lab.SvcLog;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

/** {@code self_fence watchdog} with real daemons; the devices are mocks that cut the power. */
@LabTest
class SelfFenceIT {
  private static final String MEMBERS =
      "node alpha beta\nwitness gamma\ndeadtime 6\n" + MockWatchdog.LINES;

  private final List<String> resets = new CopyOnWriteArrayList<>();

  private MockWatchdog watchdog(Lab lab, String name) {
    return MockWatchdog.install(
        lab,
        lab.host(name),
        host -> {
          long starts = SvcLog.of(lab).count("beta", "a", "start");
          resets.add("%s after %d starts on beta".formatted(name, starts));
          host.powerCut();
        });
  }

  @Test
  void ownerSurvivesAPlannedRestartAndIsResetWhenItsStopHangsWithoutQuorum() {
    try (Lab lab = ThreeNodesIT.build(MEMBERS, "off", "alpha Svc::a\n");
        MockWatchdog first = watchdog(lab, "alpha")) {
      LabHost alpha = lab.host("alpha");
      LabHost beta = lab.host("beta");
      lab.hosts().forEach(LabHost::startDaemon);
      ThreeNodesIT.awaitOwner(lab, "a", "alpha");
      lab.await(
          "beta reports that it has no device",
          () -> beta.command("ha", "status", "--verbose").text().contains("not armed"));
      assertFalse(
          lab.host("gamma").log("ha-log").contains(ProductText.WATCHDOG.text()), lab::diagnostics);

      alpha.command("ha", "restart", "--stop", "--within", "90").mustSucceed();
      assertTrue(first.isRunning(), lab::diagnostics);
      alpha.startDaemon();
      lab.await(
          "alpha owns it again",
          () -> alpha.rscStatus().equals("all") || alpha.rscStatus().equals("local"));
      assertEquals(0, SvcLog.of(lab).count("alpha", "a", "stop"), lab::diagnostics);

      try (MockWatchdog second = watchdog(lab, "beta")) {
        lab.await("beta has found its device", second::isRunning);
        alpha.setBehavior("a", "stop", "sleep", "86400");
        alpha.cut("eth0", "both");
        ThreeNodesIT.awaitOwner(lab, "a", "beta");
        Safety.check(
            () -> assertEquals(List.of("alpha after 0 starts on beta"), resets, lab::diagnostics));

        beta.endDaemon();
        lab.await("beta has disarmed its device", () -> !second.isRunning());
        assertEquals(1, resets.size(), lab::diagnostics);
      }
    }
  }
}
