package heartbeat4j.live.failover;

import heartbeat4j.live.lab.Heartbeat3Log;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Pairs;
import heartbeat4j.live.lab.RowCluster;
import java.time.Duration;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.params.ParameterizedTest;

/** Each daemon of a mixed pair is paused in turn for longer than deadtime. */
@LabTest
@Order(2)
class PausedDaemonIT {
  /** Longer than C waits before it restarts itself. */
  private static final Duration QUIET_PERIOD = Duration.ofSeconds(5);

  private static final int PAUSES_MAX = 3;
  private static final String PARTITION = "returning after partition";

  @ParameterizedTest
  @Pairs({Pair.HEARTBEAT3_PRIMARY, Pair.HEARTBEAT4J_PRIMARY})
  void pausedDaemonIsReplacedAndAfterItsReturnEachGroupRunsOnce(Pair pair) {
    RowCluster.run(
        () -> RowCluster.build(pair, "off"),
        rows -> {
          rows.coldStart();
          // heartbeat4j is paused last, because it remembers a stall.
          LabHost c = pair == Pair.HEARTBEAT3_PRIMARY ? rows.primary : rows.secondary;
          assertQuiet(rows, pauseAndResume(rows, c));
          assertQuiet(rows, pausePeerBetweenHeartbeats(rows, c));
        });
  }

  /**
   * A pause can catch heartbeat4j while it sends a heartbeat, which then arrives after the pause. C
   * takes that for the end of a partition, and restarts. Such a pause is repeated.
   */
  private static int pausePeerBetweenHeartbeats(RowCluster rows, LabHost c) {
    for (int attempt = 1; ; attempt++) {
      rows.failBack();
      long partitions = countPartitions(c);
      int moves = pauseAndResume(rows, rows.other(c));
      if (countPartitions(c) == partitions || attempt == PAUSES_MAX) {
        return moves;
      }
      rows.lab.await("C has restarted and joined", () -> hasRestarted(c));
      rows.awaitOneOwnerEach();
    }
  }

  private static long countPartitions(LabHost c) {
    return c.log("ha-log").lines().filter(it -> it.contains(PARTITION)).count();
  }

  private static boolean hasRestarted(LabHost c) {
    String log = c.log("ha-log");
    return log.lastIndexOf("Local status now set to: 'active'") > log.lastIndexOf(PARTITION);
  }

  /**
   * A resumed C daemon acquires all groups before it reads any heartbeat, and keeps them.
   *
   * @return the number of moves until each group runs once again
   */
  private static int pauseAndResume(RowCluster rows, LabHost paused) {
    LabHost other = rows.other(paused);
    paused.pause();
    rows.awaitRuns(other, "p1", "p2", "s1");
    rows.awaitAll(other);

    paused.resume();
    rows.awaitOneOwnerEach();
    return rows.moves().size();
  }

  private static void assertQuiet(RowCluster rows, int moves) {
    rows.assertMovedAfter(QUIET_PERIOD, moves);
    rows.awaitOneOwnerEach();
    Heartbeat3Log.assertClean(
        rows.lab, Heartbeat3Log.Tolerated.LOSS, Heartbeat3Log.Tolerated.PARTITION);
  }
}
