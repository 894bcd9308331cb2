package heartbeat4j.sim.cases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.sim.checks.Verifier;
import heartbeat4j.sim.checks.Violation;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.scenarios.Scenario;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests faults of an owner under {@code self_fence watchdog}. alice owns a disk, bob is the standby
 * and carol the witness. The feed window is 4 s, the timeout 8 s and the takeover wait 22.25 s.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class SelfFenceTest {
  private static final String START = "start alice; start bob; start carol; run 6s; ";
  private static final String STUCK = "hang disk on alice stop 99; ";
  private static final String RESET_EVENT = "RESET";
  private static final String REBOOT_EVENT = "REBOOT";
  private static final String RESET = "alice: " + RESET_EVENT;
  private static final String TAKEOVER = "bob: info: Acquiring resource group";

  private static String play(String commands, Sabotage sabotage) {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "witness carol", "self_fence watchdog", "auto_failback off", "group alice disk"));
    List.of((commands + "; status").split("; ")).forEach(each -> lines.add("> " + each));
    return String.join("\n", Scenario.play(lines, sabotage));
  }

  private static String play(String commands) {
    return play(commands, Sabotage.NONE);
  }

  private static void assertOrder(String transcript, String first, String second) {
    int at = transcript.indexOf(first);
    Verifier.require(
        at >= 0 && at < transcript.indexOf(second),
        "\"%s\" must precede \"%s\":%n%s",
        first,
        second,
        transcript);
  }

  private static String diskCall(String node, Verb verb) {
    return node + ": " + verb.word() + " disk";
  }

  private static void assertRunsOn(String node, String transcript) {
    List<String> running =
        transcript
            .lines()
            .filter(line -> line.endsWith("runs [disk]"))
            .map(line -> line.substring(0, line.indexOf(':')).strip())
            .toList();
    assertEquals(List.of(node), running, transcript);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "isolate alice",
        "pause alice",
        "crash alice",
        // Killed just before the device expires, which feeds it.
        "isolate alice; run 3s; pause alice; run 5.5s; crash alice",
        "isolate alice; pause alice; run 6s; resume alice",
        // The last feed takes effect just before the device expires, and the kill comes as late.
        "isolate alice; run 2s; watchdog alice late 6; run 2s; pause alice; run 12s; crash alice",
        // A long timeout is set late, after a reload has revoked it.
        "run 0.5s; watchdog alice late 6; watchdog alice deadtime 40; run 3s;"
            + " watchdog alice deadtime 8; run 2.5s; pause alice",
        "shutdown alice; run 30s; isolate alice",
        "restart alice 8",
        "restart alice 8; run 7s; isolate alice; start alice",
        "restart alice 8; run 3s; cut bob>alice; cut carol>alice; start alice",
        "cut bob>alice; cut carol>alice",
        "isolate alice; run 2s; watchdog alice off",
        "isolate alice; run 1s; watchdog alice deadtime 60",
        "watchdog alice deadtime 40; run 5s; pause alice",
        "watchdog alice off; run 5s; watchdog alice on; run 5s; isolate alice",
        "reload alice with alice lv disk; run 5s; isolate alice"
      })
  void ownerThatCannotStopIsResetBeforeTheTakeover(String fault) {
    String transcript = play(START + STUCK + fault + "; run 140s");

    assertOrder(transcript, RESET, TAKEOVER);
  }

  @Test
  void feedingTheWatchdogWithoutVotesIsAViolation() {
    String commands = START + STUCK + "isolate alice; run 60s";

    assertThrows(
        Violation.class,
        () -> assertOrder(play(commands, Sabotage.WATCHDOG_IS_FED_WITHOUT_VOTES), RESET, TAKEOVER));
  }

  @Test
  void failingStopEndsInAReset() {
    assertOrder(
        play(START + "fail disk on alice stop 99; isolate alice; run 40s"), RESET, TAKEOVER);
  }

  @Test
  void crashLoopDoesNotPostponeTheReset() {
    String loop = "crash alice; start alice; run 3s; ".repeat(12);

    assertOrder(play(START + STUCK + "isolate alice; " + loop + "run 1s"), RESET, TAKEOVER);
  }

  @Test
  void shorterDeadtimeIsNotAdvertisedWhileTheDeviceKeepsTheLongerTimeout() {
    String reload = "watchdog alice timeout 40; watchdog alice deadtime 5; run 5s; ";

    assertOrder(
        play("watchdog alice deadtime 40; " + START + reload + "pause alice; run 140s"),
        RESET,
        TAKEOVER);
  }

  /** Only carol still receives alice's heartbeats, and then forgets her vote. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "kill carol; watchdog carol forget",
        "watchdog alice deadtime 40; run 5s; kill carol",
        "kill carol; watchdog carol forget; watchdog carol off"
      })
  void ownerIsResetBeforeTheTakeoverEvenIfAVoterRestarts(String restart) {
    String hang = "; isolate alice; start carol; pause alice; run 6.5s; crash alice; run 140s";

    assertOrder(play(START + "cut alice bob; run 40s; " + restart + hang), RESET, TAKEOVER);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "isolate alice",
        "shutdown alice",
        "watchdog alice broken",
        "watchdog alice refuse 6",
        "watchdog alice lost; watchdog alice late 45",
        "watchdog alice lost; watchdog alice late 999",
        "isolate alice; pause alice; run 6s; resume alice"
      })
  void ownerThatStopsInTimeIsNotReset(String fault) {
    String transcript = play(START + fault + "; run 60s");

    assertFalse(transcript.contains(RESET_EVENT) || transcript.contains(REBOOT_EVENT), transcript);
    assertRunsOn("bob", transcript);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "isolate bob",
        "restart bob 8",
        "crash alice; run 2s; start alice",
        "restart alice 8; run 7s; start alice",
        "kill bob; run 30s; restart alice 8; run 5s; start alice",
        "watchdog alice deadtime 40; run 9s; watchdog alice deadtime 5",
        "watchdog alice off; run 9s; watchdog alice on",
        "watchdog alice timeout 8; restart alice 8",
        "watchdog bob broken; kill carol",
        "watchdog alice refuse 1",
        "watchdog alice refuse 4",
        "watchdog alice late 6",
        "watchdog alice lost; watchdog alice late 7",
        "watchdog alice late 3; restart alice 8; run 7s; start alice",
        "watchdog alice lost; watchdog alice late 999; run 2s; watchdog alice off"
      })
  void ownerWithAMajorityKeepsRunning(String event) {
    String transcript = play(START + event + "; run 90s");

    assertFalse(
        transcript.contains(RESET_EVENT) || transcript.contains(diskCall("alice", Verb.STOP)),
        transcript);
    assertRunsOn("alice", transcript);
  }

  @Test
  void slowStopWithAMajorityCausesNoReset() {
    String transcript = play(START + "hang disk on alice stop 2; shutdown alice; run 90s");

    assertFalse(transcript.contains(RESET_EVENT), transcript);
    assertRunsOn("bob", transcript);
  }

  @ParameterizedTest
  @ValueSource(strings = {"broken", "timeout 60"})
  void nodeWithoutAUsableWatchdogVotesButOwnsNoGroup(String device) {
    String transcript =
        play(
            "watchdog alice "
                + device
                + "; "
                + START
                + "kill carol; run 90s; reason disk on alice");

    assertFalse(transcript.contains(diskCall("alice", Verb.START)), transcript);
    assertTrue(transcript.contains(diskCall("bob", Verb.START)), transcript);
    assertTrue(transcript.contains("this node has no armed watchdog"), transcript);
    assertRunsOn("bob", transcript);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "watchdog alice broken",
        "watchdog alice lost; watchdog alice late 45",
        "run 2s; watchdog alice lost; watchdog alice refuse 99",
        // This feed starts a new timer, which would expire after the takeover.
        "run 2s; watchdog alice lost; watchdog alice late 15",
        "watchdog alice pipe; run 2s; watchdog alice late 45"
      })
  void daemonRebootsAnOwnerWhoseWatchdogHasFailed(String fault) {
    String transcript = play(START + STUCK + "isolate alice; " + fault + "; run 40s");

    assertOrder(transcript, "alice: " + REBOOT_EVENT, TAKEOVER);
  }

  @Test
  void standbyAcquiresNothingWhileItsFeedIsBlocked() {
    String blocked = "watchdog bob lost; watchdog bob late 30; run 2s; ";

    String transcript = play(START + blocked + "shutdown alice; run 20s; status; run 30s");

    assertOrder(transcript, "> status", TAKEOVER);
    assertRunsOn("bob", transcript);
  }

  @ParameterizedTest
  @ValueSource(strings = {"off", "broken"})
  void silentOwnerWithoutAWatchdogIsAwaitedUntilAnOperatorConfirms(String state) {
    String fault = "watchdog alice " + state + "; run 5s; pause alice; run 90s; ";

    String transcript = play(START + STUCK + fault + "kill alice; confirm bob alice; run 20s");

    assertOrder(transcript, "ha fence-confirm alice", "> confirm");
    assertOrder(transcript, "> confirm", TAKEOVER);
  }
}
