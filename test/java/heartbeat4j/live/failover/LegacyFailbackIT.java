package heartbeat4j.live.failover;

import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.AcceptanceRow;
import heartbeat4j.live.lab.Heartbeat3Log;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Pairs;
import heartbeat4j.live.lab.RowCluster;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * With auto_failback legacy there is no negotiation: a returning node requests its groups one by
 * one.
 */
@LabTest
class LegacyFailbackIT {
  @ParameterizedTest
  @Pairs
  void groupFailsOverAndFailsBack(Pair pair) {
    RowCluster.run(
        () -> RowCluster.build(pair, "legacy"),
        rows -> {
          rows.mark();
          rows.start();
          rows.awaitMoves("p", "primary p1 start", "primary p2 start");
          rows.awaitMoves("s", "secondary s1 start");
          dieAndReturn(rows, rows.primary, "p1", "p2");
          dieAndReturn(rows, rows.secondary, "s1");
          Heartbeat3Log.assertClean(rows.lab);
          rows.lab.hosts().forEach(LegacyFailbackIT::assertDeprecationLogged);
        });
  }

  private static void assertDeprecationLogged(LabHost host) {
    String log = host.log("ha-log");
    assertTrue(
        log.contains("WARN: Deprecated 'legacy' auto_failback option selected."),
        () -> host.name() + ": " + log);
  }

  private static void dieAndReturn(RowCluster rows, LabHost host, String... services) {
    LabHost other = rows.other(host);
    host.powerCut();
    rows.awaitRuns(other, services);
    host.powerOn();
    rows.recordPowerCut(host);
    rows.mark();
    host.startDaemon();
    rows.awaitRuns(host, services);
    rows.await("home", () -> rows.runsOnce("p1") && rows.runsOnce("p2") && rows.runsOnce("s1"));
    rows.assertMoved(2 * services.length);
    rows.assertStopsBeforeStarts();
    rows.record(AcceptanceRow.FAILBACK_LEGACY, rows.elapsedRemark());
  }
}
