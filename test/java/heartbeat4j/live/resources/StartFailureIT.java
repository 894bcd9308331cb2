package heartbeat4j.live.resources;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.live.lab.AcceptanceRow;
import heartbeat4j.live.lab.Heartbeat3Log;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.Pair;
import heartbeat4j.live.lab.Pairs;
import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.RowCluster;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;

/** The start of a resource fails: its group is stopped again, whatever runs on the other node. */
@LabTest
public class StartFailureIT {
  private static final String GIVING_UP = "Giving up resources due to failure of Svc::p2";

  @ParameterizedTest
  @Pairs
  void groupThatCannotStartOnItsPreferredNodeIsStoppedAgain(Pair pair) {
    RowCluster.run(
        () -> RowCluster.build(pair, "off"),
        rows -> {
          rows.primary.setBehavior("p2", "start", "exit", "1");
          rows.start();
          awaitGivenUp(rows, rows.primary);
          rows.awaitMoves("s", "secondary s1 start");
          if (rows.primary.program() == Program.HEARTBEAT4J) {
            rows.await("p2 runs", () -> rows.secondary.serves("p2"));
            rows.awaitRscStatus("none", "all");
          } else {
            rows.awaitRscStatus("local", "local");
            assertEquals(2, rows.moves("p").size(), rows.lab::diagnostics);
          }
          rows.assertClean(Heartbeat3Log.Tolerated.SCRIPT);
          rows.record(
              AcceptanceRow.START_FAILS_AT_COLD_START,
              rows.primary,
              "the group moves to the other node");
        });
  }

  /** The last step of {@code LinkLossIT}, which leaves each group on its preferred node. */
  public static void failedTakeoverLeavesTheOtherGroupAlone(RowCluster rows) {
    long position = Heartbeat3Log.position(rows.lab);
    rows.secondary.setBehavior("p2", "start", "exit", "1");
    rows.mark();
    rows.primary.powerCut();
    awaitGivenUp(rows, rows.secondary);
    assertEquals(List.of(), rows.moves("s"), rows.lab::diagnostics);
    Heartbeat3Log.assertCleanAfter(position, rows.lab, Heartbeat3Log.Tolerated.SCRIPT);
    rows.recordPass(AcceptanceRow.START_FAILS_AT_TAKEOVER);
  }

  private static void awaitGivenUp(RowCluster rows, LabHost host) {
    String name = host.name();
    rows.await(
        "p1 was started and stopped on " + name, () -> rows.moves("p").contains(name + " p1 stop"));
    assertEquals(List.of(name + " p1 start", name + " p1 stop"), rows.moves("p").subList(0, 2));
    rows.awaitLog(host, GIVING_UP);
  }
}
