package heartbeat4j.live.resources;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.AcceptanceRow;
import heartbeat4j.live.lab.Heartbeat3Log;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Pairs;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.RowCluster;
import heartbeat4j.live.lab.Safety;
import org.junit.jupiter.params.ParameterizedTest;

/**
 * A stop script fails twice, fails always for a stopped resource, and fails always for a running
 * one.
 */
@LabTest
class StopFailureIT {
  @ParameterizedTest
  @Pairs
  void stopIsTriedAgainAndNothingRunsTwice(Pair pair) {
    RowCluster.run(
        () -> RowCluster.build(pair, "off", "env STOPRETRYMAX=2"),
        rows -> {
          rows.coldStart();
          failsTwice(rows);
          failsThoughItDoesNotRun(rows);
          failsForEver(rows);
        });
  }

  private static void failsTwice(RowCluster rows) {
    rows.mark();
    rows.primary.setBehavior("p2", "stop", "times", "2");
    rows.primary.setBehavior("p2", "stop", "exit", "1");
    rows.primary.command("hb_standby", "all").mustSucceed();
    rows.awaitMoves(
        "p", "primary p2 stop", "primary p1 stop", "secondary p1 start", "secondary p2 start");
    rows.awaitRscStatus("none", "all");
    assertEquals(3, rows.calls("primary p2 stop"));
    assertEquals("on", rows.primary.power());
    rows.recordPass(AcceptanceRow.STOP_FAILS_TWICE);
    rows.primary.clearBehavior("p2", "stop", "times");
    rows.primary.clearBehavior("p2", "stop", "exit");
    failBack(rows);
  }

  private static void failBack(RowCluster rows) {
    rows.secondary.command("hb_standby", "foreign").mustSucceed();
    rows.awaitRscStatus("local", "local");
  }

  private static void failsThoughItDoesNotRun(RowCluster rows) {
    rows.mark();
    rows.primary.run("rm", "/run/svc-p2").mustSucceed();
    rows.primary.setBehavior("p2", "stop", "exit", "1");
    rows.primary.command("hb_standby", "all").mustSucceed();
    rows.awaitRuns(rows.secondary, "p1", "p2");
    rows.awaitRscStatus("none", "all");
    assertEquals(3, rows.calls("primary p2 stop"));
    assertEquals("on", rows.primary.power());
    rows.recordPass(AcceptanceRow.STOP_FAILS_FOR_STOPPED_RESOURCE);
    rows.primary.clearBehavior("p2", "stop", "exit");
    failBack(rows);
  }

  /**
   * Heartbeat 3 reboots the host. heartbeat4j keeps the group and logs that, and the peer does not
   * start it.
   */
  private static void failsForEver(RowCluster rows) {
    rows.mark();
    rows.primary.setBehavior("p2", "stop", "exit", "1");
    rows.primary.command("hb_standby", "all").mustSucceed();
    if (rows.primary.program() == Program.HEARTBEAT4J) {
      rows.awaitLog(rows.primary, "Resource STOP failure");
      rows.await(
          "primary keeps it",
          () -> rows.primary.log("ha-log").contains("a resource failed to stop"));
      assertEquals("on", rows.primary.power());
      assertTrue(rows.primary.serves("p1") && rows.primary.serves("p2"));
      rows.awaitRscStatus("local", "local");
      Safety.check(() -> assertEquals(0, rows.calls("secondary p1 start")));
    } else {
      rows.await("primary is off", () -> rows.primary.power().equals("off"));
      rows.awaitRuns(rows.secondary, "p1", "p2");
    }
    Heartbeat3Log.assertClean(
        rows.lab, Heartbeat3Log.Tolerated.SCRIPT, Heartbeat3Log.Tolerated.CANCELLED);
    rows.record(
        AcceptanceRow.STOP_FAILS_FOR_RUNNING_RESOURCE,
        rows.primary,
        "the group stays and is reported; no reboot of all the others");
  }
}
