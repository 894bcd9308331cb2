package heartbeat4j.live.failover;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.AcceptanceRow;
import heartbeat4j.live.lab.Heartbeat3Log;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Pairs;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.RowCluster;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.lab.SvcLog;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.params.ParameterizedTest;

/** A series of planned moves, requested on either node, with every pair of programs. */
@LabTest
@Order(1)
class PlannedMovesIT {
  @ParameterizedTest
  @Pairs
  void onlyTheRequestedGroupsMove(Pair pair) {
    RowCluster.run(() -> RowCluster.build(pair, "off"), PlannedMovesIT::scenario);
  }

  private static void scenario(RowCluster rows) {
    coldStart(rows);
    standbyLocalAndBack(rows);
    standbyAll(rows);
    takeovers(rows);
    bothAtOnce(rows);
    secondRequestWaits(rows);
    stopWaitsForTheHandOver(rows);
    gracefulStops(rows);
    SvcLog.of(rows.lab).assertNeverOnTwoHosts();
    releaserDies(rows);
    Heartbeat3Log.assertClean(rows.lab);
  }

  private static void coldStart(RowCluster rows) {
    rows.coldStart();
    rows.record(AcceptanceRow.COLD_START_OF_BOTH, rows.elapsedRemark());
    if (rows.pair != Pair.BOTH_HEARTBEAT3) {
      rows.record(
          AcceptanceRow.COLD_START_OF_BOTH, "ok, better: nobody waits ten seconds for the other");
    }
  }

  /** hb_standby local, and its reverse with both "foreign" and "failback". */
  private static void standbyLocalAndBack(RowCluster rows) {
    for (String back : new String[] {"foreign", "failback"}) {
      rows.mark();
      rows.primary.command("hb_standby", "local").mustSucceed();
      rows.awaitMoves("p", TO_SECONDARY);
      rows.awaitRscStatus("none", "all");
      rows.recordPass(AcceptanceRow.STANDBY_LOCAL);
      rows.mark();
      rows.secondary.command("hb_standby", back).mustSucceed();
      rows.awaitMoves("p", TO_PRIMARY);
      rows.awaitRscStatus("local", "local");
      rows.awaitMoves("s");
    }
    rows.recordPass(AcceptanceRow.STANDBY_FOREIGN);
  }

  static final String[] TO_SECONDARY = {
    "primary p2 stop", "primary p1 stop", "secondary p1 start", "secondary p2 start"
  };
  static final String[] TO_PRIMARY = {
    "secondary p2 stop", "secondary p1 stop", "primary p1 start", "primary p2 start"
  };

  private static void standbyAll(RowCluster rows) {
    rows.mark();
    rows.primary.command("hb_standby", "all").mustSucceed();
    rows.awaitMoves("p", TO_SECONDARY);
    rows.record(AcceptanceRow.STANDBY_ALL, rows.elapsedRemark());
    rows.awaitRscStatus("none", "all");
    rows.awaitMoves("s");
  }

  private static void takeovers(RowCluster rows) {
    rows.mark();
    rows.primary.command("hb_takeover", "all").mustSucceed();
    rows.awaitMoves("p", TO_PRIMARY);
    rows.awaitMoves("s", "secondary s1 stop", "primary s1 start");
    rows.awaitRscStatus("all", "none");
    rows.recordPass(AcceptanceRow.TAKEOVER_ALL);
    rows.mark();
    rows.secondary.command("hb_takeover", "local").mustSucceed();
    rows.awaitMoves("s", "primary s1 stop", "secondary s1 start");
    rows.awaitRscStatus("local", "local");
    rows.awaitMoves("p");
    rows.recordPass(AcceptanceRow.TAKEOVER_LOCAL);
  }

  private static void bothAtOnce(RowCluster rows) {
    rows.mark();
    Thread other = Thread.startVirtualThread(() -> rows.secondary.command("hb_standby", "all"));
    rows.primary.command("hb_standby", "all");
    rows.await("the other command is back", () -> !other.isAlive());
    rows.awaitOneOwnerEach();
    rows.recordPass(AcceptanceRow.STANDBY_ON_BOTH);
    if (rows.primary.serves("s1") && rows.secondary.serves("p1")) {
      rows.record(
          AcceptanceRow.STANDBY_ON_BOTH,
          "ok, better: both do as they are told, the groups change places");
    }
    rows.failBack();
  }

  private static void secondRequestWaits(RowCluster rows) {
    rows.mark();
    // As long as the commands of a busy machine may take to start.
    rows.primary.setBehavior("p1", "stop", "sleep", "10");
    rows.primary.command("hb_standby", "all").mustSucceed();
    rows.awaitBegin(rows.primary, "p1", "stop");

    Shell.Output again = rows.primary.command("hb_standby", "local");

    if (rows.primary.program() == Program.HEARTBEAT4J) {
      assertTrue(again.text().contains("a handover is in progress"), again::text);
      rows.record(
          AcceptanceRow.SECOND_STANDBY,
          "ok, better: hb_standby itself says that it is refused, and why");
    } else {
      rows.awaitLog(rows.primary, "Standby in progress- new request from primary ignored");
      rows.recordPass(AcceptanceRow.SECOND_STANDBY);
    }
    rows.awaitMoves("p", TO_SECONDARY);
    rows.awaitRscStatus("none", "all");
    rows.primary.command("hb_takeover", "local").mustSucceed();
    rows.awaitRscStatus("local", "local");
  }

  /** The stop of p1 still takes its time. */
  private static void stopWaitsForTheHandOver(RowCluster rows) {
    rows.mark();
    rows.primary.command("hb_standby", "all").mustSucceed();
    rows.awaitBegin(rows.primary, "p1", "stop");
    rows.primary.command("heartbeat", "-k").mustSucceed();
    rows.awaitMoves("p", TO_SECONDARY);
    rows.awaitAll(rows.secondary);
    rows.awaitMoves("s");
    rows.primary.clearBehavior("p1", "stop", "sleep");
    rows.recordPass(AcceptanceRow.SHUTDOWN_DURING_HANDOVER);
    assertFalse(rows.primary.daemonRuns());

    rows.primary.startDaemon();
    rows.awaitRscStatus("none", "all");
    rows.primary.command("hb_takeover", "local").mustSucceed();
    rows.awaitRscStatus("local", "local");
    rows.awaitMoves("s");
  }

  private static void gracefulStops(RowCluster rows) {
    rows.mark();
    rows.primary.command("heartbeat", "-k").mustSucceed();
    rows.awaitMoves("p", TO_SECONDARY);
    rows.record(AcceptanceRow.CLEAN_SHUTDOWN, rows.elapsedRemark());
    rows.awaitLog(rows.secondary, "Received shutdown notice from 'primary'.");
    rows.awaitAll(rows.secondary);
    rows.awaitMoves("s");
    rows.primary.startDaemon();
    rows.awaitRscStatus("none", "all");
    rows.primary.command("hb_takeover", "local").mustSucceed();
    rows.awaitRscStatus("local", "local");

    rows.mark();
    rows.secondary.command("heartbeat", "-k").mustSucceed();
    rows.awaitMoves("s", "secondary s1 stop", "primary s1 start");
    rows.awaitAll(rows.primary);
    rows.awaitMoves("p");
  }

  private static void releaserDies(RowCluster rows) {
    rows.secondary.startDaemon();
    rows.awaitRscStatus("all", "none");
    rows.secondary.command("hb_takeover", "local").mustSucceed();
    rows.awaitRscStatus("local", "local");
    rows.primary.setBehavior("p1", "stop", "sleep", "60");
    rows.mark();
    rows.primary.command("hb_standby", "all").mustSucceed();
    rows.awaitBegin(rows.primary, "p1", "stop");
    rows.primary.powerCut();
    rows.awaitRuns(rows.secondary, "p1", "p2", "s1");
    rows.awaitAll(rows.secondary);
    rows.awaitLog(rows.secondary, "Cancelling pending standby operation");
    rows.record(AcceptanceRow.DEATH_DURING_HANDOVER, rows.elapsedRemark());
  }
}
