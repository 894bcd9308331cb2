package heartbeat4j.sim.members;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.SkippedTests;
import heartbeat4j.sim.Campaign;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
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
  private static final int FIXED = 120;
  private static final int SABOTAGED_MAX = 600;

  @Test
  @Tag(SkippedTests.ON_REQUEST)
  @EnabledIfSystemProperty(named = "sim.seed", matches = "\\d+")
  void oneSeedIsReplayedWithItsTranscript() {
    assertEquals(
        Optional.empty(),
        MemberSimulation.run(Long.getLong("sim.seed"), Sabotage.NONE, System.out::println));
  }

  @Test
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void fixedSeedsPass() {
    assertEquals(List.of(), failures(0, FIXED));
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS) // as long as was asked for
  @Tag(SkippedTests.ON_REQUEST)
  @EnabledIfSystemProperty(named = "sim.count", matches = "\\d+")
  void newSeedsPass() {
    long first = Long.getLong("sim.first", System.currentTimeMillis());
    assertEquals(List.of(), failures(first, Long.getLong("sim.count")));
  }

  /** The search begins with the seed that last found the sabotage, and wraps around. */
  @ParameterizedTest
  @CsvSource({"MEMBER_LIST_IS_FORGOTTEN, 325", "WITNESS_IS_NOT_FENCED, 96"})
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void sabotageViolatesSafety(Sabotage sabotage, long first) {
    OptionalLong seed =
        LongStream.range(0, SABOTAGED_MAX)
            .map(it -> (first + it) % SABOTAGED_MAX)
            .filter(it -> violatesSafety(it, sabotage))
            .findFirst();

    assertTrue(seed.isPresent(), sabotage + " was not found");
    System.out.printf("%s is found by seed %d%n", sabotage, seed.getAsLong());
    assertEquals(List.of(), failures(seed.getAsLong(), 1));
  }

  private static boolean violatesSafety(long seed, Sabotage sabotage) {
    return MemberSimulation.run(seed, sabotage, World.NO_TRANSCRIPT)
        .filter(failure -> !failure.contains(MemberSimulation.NOT_ALIVE))
        .isPresent();
  }

  private static List<String> failures(long first, long count) {
    return Campaign.runAll(
            LongStream.range(first, first + count),
            seed -> MemberSimulation.run(seed, Sabotage.NONE, World.NO_TRANSCRIPT))
        .stream()
        .flatMap(Optional::stream)
        .toList();
  }
}
