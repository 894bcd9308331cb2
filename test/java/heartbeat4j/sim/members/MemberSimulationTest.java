package heartbeat4j.sim.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.SkippedTests;
import heartbeat4j.sim.Campaign;
import heartbeat4j.sim.FixedRuns;
import heartbeat4j.sim.RunGenerator;
import heartbeat4j.sim.RunSelection;
import heartbeat4j.sim.RunSpec;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Runs {@link MemberSimulation} with fixed seeds and, on request, new ones. */
@Tag("slow")
class MemberSimulationTest {
  @Test
  @Tag(SkippedTests.ON_REQUEST)
  @EnabledIfSystemProperty(named = "sim.seed", matches = "\\d+")
  void oneSeedIsReplayedWithItsTranscript() {
    RunSpec spec = RunSelection.replayed(System.getProperties(), RunGenerator::drawMemberChanges);

    assertEquals(Optional.empty(), MemberSimulation.run(spec, Sabotage.NONE, System.out::println));
  }

  @Test
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void fixedSeedsPass() {
    assertEquals(List.of(), failures(FixedRuns.read("members").stream()));
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS) // as long as was asked for
  @Tag(SkippedTests.ON_REQUEST)
  @EnabledIfSystemProperty(named = "sim.count", matches = "\\d+")
  void newSeedsPass() {
    long first = Long.getLong("sim.first", System.currentTimeMillis());
    RunSelection selection = RunSelection.of(System.getProperties());
    LongStream seeds = LongStream.range(first, first + Long.getLong("sim.count"));

    assertEquals(
        List.of(),
        failures(seeds.mapToObj(seed -> RunGenerator.drawMemberChanges(seed, selection))));
  }

  /** The search begins with the seed that last found the sabotage. */
  @ParameterizedTest
  @CsvSource({"MEMBER_LIST_IS_FORGOTTEN, 325", "WITNESS_IS_NOT_FENCED, 96"})
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void sabotageViolatesSafety(Sabotage sabotage, long first) {
    Optional<RunSpec> found =
        FixedRuns.searchOrder(
                "members", first, seed -> RunGenerator.drawMemberChanges(seed, RunSelection.ALL))
            .filter(it -> violatesSafety(it, sabotage))
            .findFirst();

    assertTrue(found.isPresent(), sabotage + " was not found");
    System.out.printf("%s is found by %d %s%n", sabotage, found.get().seed(), found.get().text());
    assertEquals(List.of(), failures(found.stream()));
  }

  private static boolean violatesSafety(RunSpec spec, Sabotage sabotage) {
    return MemberSimulation.run(spec, sabotage, World.NO_TRANSCRIPT)
        .filter(failure -> !failure.contains(MemberSimulation.NOT_ALIVE))
        .isPresent();
  }

  private static List<String> failures(Stream<RunSpec> runs) {
    return Campaign.runAll(
            runs, spec -> MemberSimulation.run(spec, Sabotage.NONE, World.NO_TRANSCRIPT))
        .stream()
        .flatMap(Optional::stream)
        .toList();
  }
}
