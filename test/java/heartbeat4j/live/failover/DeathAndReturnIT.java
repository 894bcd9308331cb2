package heartbeat4j.live.failover;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.AcceptanceRow;
import heartbeat4j.live.lab.Heartbeat3Log;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Pairs;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.RowCluster;
import heartbeat4j.live.lab.Shell;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;

/** Nodes die and come back, with every pair of programs and each way of failing back. */
@LabTest
@Tag("smoke")
@Order(2)
class DeathAndReturnIT {
  private static final Duration DEADTIME = Duration.ofSeconds(3);
  private static final Duration INITDEAD = Duration.ofSeconds(6);

  @ParameterizedTest
  @Pairs
  void withFailbackEachGroupReturnsToItsPreferredNode(Pair pair) {
    RowCluster.run(
        () -> RowCluster.build(pair, "on", "initdead " + INITDEAD.toSeconds()),
        rows -> {
          startAlone(rows);
          lateJoin(rows);
          powerCutOfPrimaryAndReturn(rows);
          standbyIsNoReasonToFailBack(rows);
          powerCutOfSecondaryAndReturn(rows);
          Heartbeat3Log.assertClean(rows.lab);
        });
  }

  private static void startAlone(RowCluster rows) {
    rows.mark();
    rows.primary.startDaemon();
    rows.awaitMoves("p", "primary p1 start", "primary p2 start");
    rows.awaitMoves("s", "primary s1 start");
    rows.assertNotBefore(INITDEAD);
    assertEquals("dead", rows.nodeStatus(rows.primary, "secondary"));
    rows.awaitAll(rows.primary);
    rows.record(AcceptanceRow.COLD_START_OF_ONE, rows.elapsedRemark());
    rows.record(
        AcceptanceRow.COLD_START_OF_ONE,
        rows.primary,
        "all at once, not in transition for ten seconds more");
  }

  private static void lateJoin(RowCluster rows) {
    rows.mark();
    rows.secondary.startDaemon();
    rows.awaitMoves("s", "primary s1 stop", "secondary s1 start");
    rows.awaitRscStatus("local", "local");
    rows.awaitMoves("p");
    rows.record(AcceptanceRow.LATE_JOIN, rows.elapsedRemark());
  }

  private static void powerCutOfPrimaryAndReturn(RowCluster rows) {
    rows.mark();
    rows.primary.powerCut();
    rows.awaitRuns(rows.secondary, "p1", "p2", "s1");
    rows.assertNotBefore(DEADTIME.minusMillis(500));
    rows.awaitAll(rows.secondary);
    rows.awaitMoves("s");

    rows.primary.powerOn();
    rows.recordPowerCut(rows.primary);
    rows.mark();
    rows.primary.startDaemon();
    rows.awaitMoves("p", PlannedMovesIT.TO_PRIMARY);
    rows.awaitRscStatus("local", "local");
    rows.awaitMoves("s");
    rows.record(AcceptanceRow.FAILBACK_ON, rows.elapsedRemark());
  }

  private static void standbyIsNoReasonToFailBack(RowCluster rows) {
    rows.mark();
    rows.primary.command("hb_standby", "all").mustSucceed();
    rows.awaitMoves("p", PlannedMovesIT.TO_SECONDARY);
    rows.awaitRscStatus("none", "all");
    rows.assertMovedAfter(Duration.ofSeconds(8), 4);
    rows.awaitRscStatus("none", "all");
    rows.recordPass(AcceptanceRow.NO_FAILBACK_AFTER_STANDBY);
    rows.secondary.command("hb_standby", "failback").mustSucceed();
    rows.awaitRscStatus("local", "local");
  }

  private static void powerCutOfSecondaryAndReturn(RowCluster rows) {
    rows.secondary.powerCut();
    rows.awaitRuns(rows.primary, "p1", "p2", "s1");
    rows.awaitAll(rows.primary);
    standbyWithoutPeer(rows);

    rows.secondary.powerOn();
    rows.recordPowerCut(rows.secondary);
    rows.mark();
    rows.secondary.startDaemon();
    rows.awaitMoves("s", "primary s1 stop", "secondary s1 start");
    rows.awaitRscStatus("local", "local");
    rows.awaitMoves("p");
  }

  private static void standbyWithoutPeer(RowCluster rows) {
    rows.mark();
    Shell.Output answer = rows.primary.command("hb_standby", "all");
    if (rows.primary.program() == Program.HEARTBEAT4J) {
      assertNotEquals(0, answer.exit());
      assertTrue(answer.text().contains("secondary is not available"), answer::text);
    } else {
      rows.awaitLog(rows.primary, "No reply to standby request");
    }
    rows.awaitAll(rows.primary);
    rows.assertMoved(0);
    rows.record(
        AcceptanceRow.STANDBY_WITHOUT_PEER,
        rows.primary,
        "hb_standby says at once that nobody is there, exit 1");
  }

  @ParameterizedTest
  @Pairs
  void withoutFailbackNothingMovesBack(Pair pair) {
    RowCluster.run(
        () -> RowCluster.build(pair, "off"),
        rows -> {
          rows.coldStart();
          killAndReturn(rows);
          if (pair.isMixed()) {
            failBackManually(rows);
            killOfSecondaryAndReturn(rows);
          }
          Heartbeat3Log.assertClean(rows.lab);
        });
  }

  private static void killAndReturn(RowCluster rows) {
    rows.mark();
    rows.primary.kill();
    rows.awaitMoves("p", "secondary p1 start", "secondary p2 start");
    rows.assertNotBefore(DEADTIME.minusMillis(500));
    rows.awaitAll(rows.secondary);
    rows.awaitMoves("s");
    rows.awaitLog(rows.secondary, "node primary: is dead");
    rows.record(AcceptanceRow.OWNER_KILLED, rows.elapsedRemark());

    rows.mark();
    rows.primary.startDaemon();
    rows.awaitRscStatus("none", "all");
    if (rows.primary.program() == Program.HEARTBEAT4J) {
      rows.await("one p1", () -> rows.runsOnce("p1") && rows.runsOnce("p2"));
      assertEquals(List.of("primary p2 stop", "primary p1 stop"), rows.moves("p"));
    } else {
      rows.assertMoved(0);
    }
    rows.record(
        AcceptanceRow.FAILBACK_OFF,
        rows.primary,
        "what a killed daemon left running is stopped on its return");
  }

  /** Heartbeat 3 never stops what a killed daemon left running, so it has nothing to start. */
  private static void failBackManually(RowCluster rows) {
    rows.mark();
    rows.primary.command("hb_takeover", "local").mustSucceed();
    rows.assertMoved(rows.primary.program() == Program.HEARTBEAT4J ? 4 : 2);
    rows.awaitRscStatus("local", "local");
  }

  private static void killOfSecondaryAndReturn(RowCluster rows) {
    rows.mark();
    rows.secondary.kill();
    rows.awaitMoves("s", "primary s1 start");
    rows.assertNotBefore(DEADTIME.minusMillis(500));
    rows.awaitAll(rows.primary);
    rows.awaitMoves("p");

    rows.secondary.startDaemon();
    rows.awaitRscStatus("all", "none");
    if (rows.secondary.program() == Program.HEARTBEAT4J) {
      rows.awaitOneOwnerEach();
    }
  }
}
