package heartbeat4j.sim.cases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.sim.scenarios.Scenario;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** When the standby bob outdates its DRBD disk, and when it may take the group of alice. */
class DrbdTest {
  private static final String RUNNING =
      """
      auth crc
      stonith 1
      auto_failback off
      group alice 192.0.2.10 drbddisk::r0 db
      > start alice
      > start bob
      > run 20s
      > drbd alice 192.0.2.10 Primary/Secondary UpToDate/UpToDate
      > drbd bob 192.0.2.10 Secondary/Primary UpToDate/UpToDate
      """;
  private static final String DISCONNECT =
      "> drbd bob 192.0.2.10 Secondary/Unknown UpToDate/DUnknown";

  /** Plays the commands, and checks how often bob has decided to outdate its disk. */
  private static List<String> play(int outdatings, String commands) {
    List<String> script = (RUNNING + commands.replace("DISCONNECT", DISCONNECT)).lines().toList();
    List<String> transcript = Scenario.play(script);
    assertEquals(
        outdatings,
        transcript.stream().filter(it -> it.contains("Outdating DRBD resource r0")).count(),
        () -> String.join("\n", transcript));
    return transcript;
  }

  /** Without a further sample, the daemon cannot tell that the outdating has worked. */
  @ParameterizedTest
  @ValueSource(strings = {"> drbd bob", "DISCONNECT"})
  void diskThatHasMissedWritesIsPromotedOnlyByTheOperator(String sample) {
    List<String> transcript =
        play(
            1,
            """
            DISCONNECT
            > run 3s
            %s
            > kill alice
            > run 60s
            > verdict
            > assert hosts db alice, none
            > drbd bob 192.0.2.10 Primary/Unknown UpToDate/Outdated
            > run 10s
            > assert hosts db alice, none, bob
            """
                .formatted(sample));

    assertTrue(transcript.stream().anyMatch(it -> it.contains("drbdadm primary --force r0")));
  }

  @Test
  void powerCutOfThePrimaryFailsOver() {
    play(0, "> kill alice\nDISCONNECT\n> run 20s\n> assert hosts db alice, none, bob");
  }

  @Test
  void heartbeatsThatArriveAfterThePowerCutProveNothing() {
    play(
        0,
        """
        > lag alice>bob 3
        > run 4s
        > kill alice
        DISCONNECT
        > run 30s
        > assert hosts db alice, none, bob
        """);
  }

  @Test
  void cleanShutdownLeavesTheDiskUpToDateAlthoughHeartbeatsFollow() {
    play(
        0,
        """
        > ha bob standby bob on
        > ha alice standby alice on
        > run 5s
        DISCONNECT
        > run 5s
        > shutdown alice
        > ha bob standby bob off
        > run 10s
        > assert hosts db alice, none, bob
        """);
  }

  @Test
  void disconnectionDuringASlowStopOutdates() {
    play(
        1,
        """
        > slow db on alice stop 8
        > shutdown alice
        > run 2s
        DISCONNECT
        > run 30s
        > assert hosts db alice, none
        """);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "> move 192.0.2.10 bob on alice",
        "> move 192.0.2.10 bob on bob",
        "> ha alice standby alice on",
        "> ha bob standby alice on",
        "> standby alice all",
        "> takeover bob all"
      })
  void plannedMoveToADisconnectedDiskStopsNothing(String move) {
    play(1, "DISCONNECT\n> run 3s\n%s\n> run 30s\n> assert hosts db alice".formatted(move));
  }

  @ParameterizedTest
  @ValueSource(strings = {"down", "Secondary/Primary Inconsistent/UpToDate"})
  void moveWaitsUntilTheDiskIsUpToDate(String state) {
    play(
        state.equals("down") ? 1 : 0,
        """
        > drbd bob 192.0.2.10 %s
        > run 3s
        > move 192.0.2.10 bob on alice
        > run 10s
        > assert hosts db alice
        > drbd bob 192.0.2.10 Secondary/Primary UpToDate/UpToDate
        > run 3s
        > move 192.0.2.10 bob on alice
        > run 10s
        > assert hosts db alice, none, bob
        """
            .formatted(state));
  }

  @Test
  void onlyCopyIsNotOutdatedForAPrimaryWithoutADisk() {
    play(
        0,
        """
        > drbd alice 192.0.2.10 Primary/Secondary Diskless/UpToDate
        > drbd bob 192.0.2.10 Secondary/Primary UpToDate/Diskless
        > run 3s
        DISCONNECT
        > run 10s
        > assert hosts db alice
        """);
  }

  @Test
  void failedStartOfThePeerProvesNothing() {
    play(
        0,
        """
        > ha alice disabled 192.0.2.10 on
        > run 5s
        DISCONNECT
        > slow drbddisk::r0 on alice start 4
        > fail drbddisk::r0 on alice start 9
        > ha alice disabled 192.0.2.10 off
        > run 30s
        > assert hosts db alice, none, bob
        """);
  }

  @Test
  void nodeThatRejoinsIsStillBarred() {
    play(
        1,
        """
        DISCONNECT
        > run 3s
        > drbd bob
        > fence fail 99
        > pause bob
        > run 8s
        > resume bob
        > run 20s
        > kill alice
        > run 10s
        > confirm bob alice
        > run 10s
        > assert hosts db alice, none
        """);
  }

  @Test
  void unknownStateBarsNothing() {
    play(
        0,
        """
        > drbd bob 192.0.2.10 Secondary/Primary Inconsistent/UpToDate
        > run 3s
        > drbd bob unknown
        > kill alice
        > run 20s
        > assert hosts db alice, none, bob
        """);
  }

  @Test
  void runningGroupIsNeverStopped() {
    play(
        0,
        """
        > drbd alice 192.0.2.10 Secondary/Unknown Outdated/DUnknown
        > run 20s
        > assert hosts db alice
        """);
  }
}
