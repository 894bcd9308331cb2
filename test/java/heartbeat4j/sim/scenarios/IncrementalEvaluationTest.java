package heartbeat4j.sim.scenarios;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.placement.BundlePlacement;
import heartbeat4j.protocol.placement.PlacementContext;
import heartbeat4j.protocol.placement.PlacementFactory;
import heartbeat4j.protocol.safety.voting.ClaimState;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Plays each scenario with all groups evaluated in every step. {@link ScenarioTest} requires the
 * same transcripts with incremental evaluation, so a difference shows an input that marks no group.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class IncrementalEvaluationTest {
  private static final class FullEvaluation implements PlacementFactory {
    @Override
    public BundlePlacement create(ClaimState claim, PlacementContext context) {
      return STANDARD.create(claim, context);
    }

    @Override
    public boolean allowsIncrementalEvaluation() {
      return false;
    }
  }

  @ParameterizedTest
  @MethodSource("heartbeat4j.sim.scenarios.ScenarioFiles#selectedNames")
  void fullEvaluationGivesTheRecordedTranscript(String name) throws IOException {
    List<String> expected = ScenarioFiles.read(name);

    List<String> actual = Scenario.play(expected, new FullEvaluation());

    assertEquals(String.join("\n", expected), String.join("\n", actual), name);
  }
}
