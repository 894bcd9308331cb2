package heartbeat4j.sim.sabotage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.SkippedTests;
import heartbeat4j.sim.Campaign;
import heartbeat4j.sim.FixedRuns;
import heartbeat4j.sim.RunGenerator;
import heartbeat4j.sim.RunSelection;
import heartbeat4j.sim.RunSpec;
import heartbeat4j.sim.Simulation;
import heartbeat4j.sim.world.Row;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Shows that no mistake in placement starts a resource twice. Only the first phase of each seed is
 * run, with all its checks, because a cluster with such a placement never comes to rest.
 */
@Tag("slow")
@Tag("long")
class RandomPlacementTest {
  private static final boolean REPLAY = System.getProperty("sim.seed") != null;

  private final AtomicLong releases = new AtomicLong();

  @Test
  @Tag(SkippedTests.ON_REQUEST)
  @EnabledIfSystemProperty(named = "sim.seed", matches = "-?\\d+")
  void oneSeedIsReplayedWithItsTranscript() {
    assertEquals(
        Optional.empty(),
        run(RunSelection.replayed(System.getProperties(), RandomPlacementTest::draw)));
  }

  @ParameterizedTest
  @EnumSource(Row.class)
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void guaranteesHoldUnderRandomPlacement(Row row) {
    List<RunSpec> runs = runs().filter(it -> it.topology().row() == row).toList();
    List<String> failures =
        Campaign.runAll(runs.stream(), this::run).stream().flatMap(Optional::stream).toList();

    assertEquals(List.of(), failures);
    assertTrue(runs.size() <= 1 || releases.get() > 0, "no owner has followed the random advice");
    System.out.printf("%s: %d seeds, %d random releases%n", row, runs.size(), releases.get());
  }

  private static Stream<RunSpec> runs() {
    List<RunSpec> fixed = FixedRuns.read("random-placement");
    if (Long.getLong("sim.first") == null && Long.getLong("sim.count") == null) {
      return fixed.stream();
    }
    RunSelection selection = RunSelection.of(System.getProperties());
    long first = Long.getLong("sim.first", System.currentTimeMillis());
    long count = Long.getLong("sim.count", fixed.size());
    return LongStream.range(first, first + count).mapToObj(seed -> draw(seed, selection));
  }

  private static RunSpec draw(long seed, RunSelection selection) {
    return RunGenerator.draw(
        seed, selection.with("trial=guarantees").without("administration,database"));
  }

  private Optional<String> run(RunSpec spec) {
    Random random = new Random(spec.seed());
    try {
      Simulation.runFaultPhase(
          spec,
          (claim, context) ->
              new RandomPlacement(claim, context, random, releases::incrementAndGet),
          REPLAY ? System.out::println : World.NO_TRANSCRIPT);
      return Optional.empty();
    } catch (RuntimeException e) {
      return Optional.of(spec.replayLine(e.toString(), "RandomPlacementTest"));
    }
  }
}
