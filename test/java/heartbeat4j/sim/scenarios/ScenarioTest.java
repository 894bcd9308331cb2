package heartbeat4j.sim.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.policy.GroupMoves;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Plays the files under test/scenarios and compares their transcripts line by line. {@code
 * -Drewrite} records the transcripts instead; review them before committing. {@code
 * -Dscenario=NAME} selects one scenario or one directory.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
@Tag("smoke")
class ScenarioTest {
  /** Matches the settings of scenarios that are not replayed with other values of groups_move. */
  private static final String OTHER_KIND = "(nodes|witness|groups_move|auto_failback legacy).*";

  /** Scenarios that end differently under the Heartbeat 3 protocol, and why that is correct. */
  private static final Map<String, String> DIFFERENT =
      Map.of(
          "fenced-deaf-owner-retries-start",
          "beside a Heartbeat no start is retried until fencing is confirmed",
          "lost-claims",
          "fewer packets are sent, so that eight lost ones last longer",
          "standby-on-both",
          "both get what they are asked for: the groups change places");

  /** The scenarios of a pair whose outcome must not depend on groups_move. */
  static List<String> comparableScenarios() throws IOException {
    List<String> names = new ArrayList<>();
    for (String name : ScenarioFiles.selectedNames()) {
      List<String> lines = ScenarioFiles.read(name);
      boolean pair = lines.stream().noneMatch(line -> line.matches(OTHER_KIND));
      if (pair && !DIFFERENT.containsKey(name)) {
        names.add(name);
      }
    }
    return names;
  }

  /** Placement is the same with independent groups and with the Heartbeat 3 protocol. */
  @ParameterizedTest(allowZeroInvocations = true) // The selected scenario may not be comparable.
  @MethodSource("comparableScenarios")
  void placementIsTheSameForEveryGroupsMoveSetting(String name) throws IOException {
    List<String> written = ScenarioFiles.read(name);

    for (GroupMoves moves : List.of(GroupMoves.AS_HEARTBEAT, GroupMoves.ALONE)) {
      List<String> actual =
          Scenario.play(
              moves == GroupMoves.AS_HEARTBEAT ? withoutAssertions(written) : written, moves);

      assertEquals(statusLines(written), statusLines(actual), () -> String.join("\n", actual));
    }
  }

  /** The Heartbeat 3 protocol reaches the same placement, but not always by the same steps. */
  private static List<String> withoutAssertions(List<String> lines) {
    return lines.stream().filter(line -> !line.startsWith("> assert ")).toList();
  }

  /** The output of the scenario's status commands. */
  private static List<String> statusLines(List<String> lines) {
    return lines.stream().filter(line -> line.matches(" +\\S+: .*; runs \\[.*")).toList();
  }

  @ParameterizedTest
  @MethodSource("heartbeat4j.sim.scenarios.ScenarioFiles#selectedNames")
  void transcriptMatchesTheRecordedOne(String name) throws IOException {
    if (System.getProperty("rewrite") != null) {
      rewrite(ScenarioFiles.path(name));
      return;
    }
    List<String> expected = ScenarioFiles.read(name);

    List<String> actual = Scenario.play(expected);

    assertEquals(String.join("\n", expected), String.join("\n", actual), name);
  }

  /** A failed assertion or check ends the play with an exception, so the file stays as it is. */
  static void rewrite(Path file) throws IOException {
    Files.write(file, Scenario.play(Files.readAllLines(file)));
  }
}
