package heartbeat4j.sim.cases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.sim.scenarios.Scenario;
import heartbeat4j.sim.world.ClusterSetup;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Which lines of haresources move together, with and without quorum. */
@ParameterizedClass
@ValueSource(ints = {2, 3})
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class ColocationTest {
  private static final String SEPARATE = "group alice a web; group alice b mail";
  private static final String CHAIN =
      "group alice a disk1; group alice b disk1 disk2; group alice c disk2; group alice d";

  private final List<String> nodes;
  private final List<String> script = new ArrayList<>();

  ColocationTest(int size) {
    nodes = List.of(String.join(" ", ClusterSetup.nodeNames(size)).split(" "));
  }

  @Test
  void deadServiceMovesAllGroupsOfItsNodeUntilItIsCleared() {
    given("linked", SEPARATE + "; monitor b 2 1 0");

    when("die mail on alice", "run 30s");
    assertRuns("", "a b");

    when("clear b on alice", "run 30s");
    assertRuns("a b", "");
  }

  @Test
  void failedStartMovesAllGroupsOfItsNodeAndTheyFailBackTogether() {
    given("linked", SEPARATE + "; monitor b 2 1 1");

    when("fail mail on alice start 1", "die mail on alice", "run 30s");
    assertRuns("", "a b");

    when("run 320s");
    assertRuns("a b", "");
  }

  @Test
  void groupsOfADeadNodeGoToOneNode() {
    given("linked", SEPARATE);

    when("kill alice", "run 30s");

    assertRuns("", "a b");
  }

  @Test
  void deadServiceMovesOnlyItsGroupWhereGroupsMoveAlone() {
    given("alone", SEPARATE + "; monitor b 2 1 0");

    when("die mail on alice", "run 30s");

    assertEquals("a", running("alice"));
  }

  @Test
  void manualMoveAlsoMovesGroupsThatShareAResourceTransitively() {
    given("linked", CHAIN);

    when("move c bob on bob", "run 30s");

    assertRuns("d", "a b c");
  }

  @Test
  void failedCheckOfOneGroupAlsoMovesGroupsThatShareAResource() {
    given("linked", CHAIN + "; check probe groups c");

    when("check probe on alice bad", "run 30s");

    assertRuns("d", "a b c");
  }

  @Test
  void groupsThatShareAResourceFailOverToTheSameNode() {
    given("alone", "group alice a disk; group alice b disk");

    when("kill alice", "run 30s");

    assertRuns("", "a b");
  }

  @Test
  void failedGroupDoesNotStopADiskSharedWithAnotherGroup() {
    given("linked", "quorum off; group alice a disk web; group alice b disk mail; monitor b 2 1 1");
    nodes.stream().skip(1).forEach(node -> when("kill " + node));

    when("run 30s", "fail mail on alice start 1", "die mail on alice", "run 20s");

    String transcript = String.join("\n", Scenario.play(script));
    assertTrue(transcript.contains("Not stopping disk with group b"), transcript);
  }

  @Test
  void sharedAddressRemovedByAFailedGroupIsRestored() {
    given(
        "linked",
        "quorum off; monitor b 2 1 1; group alice a 192.0.2.1; group alice b 192.0.2.1 db");
    nodes.stream().skip(1).forEach(node -> when("kill " + node));

    when("run 30s", "fail db on alice start 1", "die db on alice", "run 20s");

    String transcript = String.join("\n", Scenario.play(script));
    assertTrue(transcript.matches("(?s).*stopped with group b.*start 192.0.2.1.*"), transcript);
  }

  private void given(String moves, String settings) {
    script.add("nodes " + String.join(" ", nodes));
    script.add("groups_move " + moves);
    script.addAll(List.of(settings.split("; ")));
    nodes.forEach(node -> when("start " + node));
    when("run 20s");
  }

  private void when(String... commands) {
    Arrays.stream(commands).forEach(command -> script.add("> " + command));
  }

  private void assertRuns(String onAlice, String onBob) {
    assertEquals(
        List.of(onAlice, onBob),
        List.of(running("alice"), running("bob")),
        () -> String.join("\n", Scenario.play(script)));
  }

  /** The groups of which something really runs on a node. */
  private String running(String node) {
    when("status");
    String status =
        Scenario.play(script).stream()
            .filter(line -> line.matches(" +" + node + ": .*runs \\[.*"))
            .toList()
            .getLast();
    return status.replaceAll(".*\\[|].*", "");
  }
}
