package heartbeat4j.live;

import java.time.Duration;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.params.ParameterizedTest;

/** Each daemon of a mixed pair is paused in turn for longer than deadtime. */
@LabTest
@Order(2)
class PausedDaemonIT {
  /** Longer than C waits before it restarts itself. */
  private static final Duration QUIET_PERIOD = Duration.ofSeconds(5);

  @ParameterizedTest
  @Pairs({Pair.CJ, Pair.JC})
  void pausedDaemonIsReplacedAndAfterItsReturnEachGroupRunsOnce(Pair pair) {
    RowCluster.run(
        () -> RowCluster.build(pair, "off"),
        rows -> {
          rows.coldStart();
          // heartbeat4j is paused last, because it remembers a stall.
          LabHost c = pair == Pair.CJ ? rows.primary : rows.secondary;
          pauseAndResume(rows, c);
          rows.failBack();
          pauseAndResume(rows, rows.other(c));
        });
  }

  /** A resumed C daemon acquires all groups before it reads any heartbeat, and keeps them. */
  private static void pauseAndResume(RowCluster rows, LabHost paused) {
    LabHost other = rows.other(paused);
    paused.pause();
    rows.awaitRuns(other, "p1", "p2", "s1");
    rows.awaitAll(other);

    paused.resume();
    rows.awaitOneOwnerEach();
    int moves = rows.moves().size();
    rows.assertMovedAfter(QUIET_PERIOD, moves);
    rows.awaitOneOwnerEach();
    CLog.assertClean(rows.lab, CLog.Tolerated.LOSS, CLog.Tolerated.PARTITION);
  }
}
