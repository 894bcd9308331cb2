package heartbeat4j.sim.trials;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.sim.FixedRuns;
import heartbeat4j.sim.RunGenerator;
import heartbeat4j.sim.RunSelection;
import heartbeat4j.sim.RunSpec;
import heartbeat4j.sim.checks.Violation;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs seeds of each kind of cluster with required checks added to their faults. */
@Tag("slow")
class RequiredCheckTest {
  private static final boolean REPLAY = System.getProperty("sim.seed") != null;

  /** Unless an option selects the runs, each new seed is run once for each of these. */
  private static final List<RunSelection> KINDS =
      List.of(
          RunSelection.ALL.with("trial=placement").without("release-switches"),
          RunSelection.ALL.with("heartbeat3"),
          RunSelection.ALL.with("release-switches"),
          RunSelection.ALL.with("trial=guarantees").without("administration"),
          RunSelection.ALL.with("administration"));

  static List<RunSpec> runs() {
    if (REPLAY) {
      return List.of(RunSelection.replayed(System.getProperties(), RequiredCheckTest::draw));
    }
    if (Long.getLong("sim.first") == null && Long.getLong("sim.count") == null) {
      return FixedRuns.read("required-checks");
    }
    RunSelection requested = RunSelection.of(System.getProperties());
    List<RunSelection> kinds = requested.equals(RunSelection.ALL) ? KINDS : List.of(requested);
    long first = Long.getLong("sim.first", System.currentTimeMillis());
    return LongStream.range(first, first + Long.getLong("sim.count", 1))
        .boxed()
        .flatMap(seed -> kinds.stream().map(kind -> draw(seed, kind)))
        .toList();
  }

  private static RunSpec draw(long seed, RunSelection selection) {
    return RunGenerator.draw(seed, selection.without("trial=reloads,database"));
  }

  @ParameterizedTest
  @MethodSource("runs")
  void groupsRunOnlyWhereTheirRequiredChecksPass(RunSpec spec) {
    Consumer<String> transcript = REPLAY ? System.out::println : World.NO_TRANSCRIPT;
    RequiredCheckTrial trial = new RequiredCheckTrial(spec, /* enforced= */ true, transcript);

    assertDoesNotThrow(trial::run, spec.replayLine("failed", "RequiredCheckTest"));
  }

  @Test
  void startWithoutARequiredCheckIsDetected() {
    RunSpec pair = FixedRuns.read("required-checks").getFirst();
    RequiredCheckTrial trial =
        new RequiredCheckTrial(pair, /* enforced= */ false, World.NO_TRANSCRIPT);

    String message = assertThrows(Violation.class, trial::run).getMessage();

    assertTrue(message.contains("without its required check"), message);
  }
}
