package heartbeat4j.sim.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.SkippedTests;
import heartbeat4j.sim.Campaign;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Runs {@link RulesTrial} with fixed seeds and, on request, new ones. */
@Tag("slow")
class RulesTrialTest {
  private static final int FIXED_SEEDS = 200;

  @Test
  @Tag(SkippedTests.ON_REQUEST)
  @EnabledIfSystemProperty(named = "sim.seed", matches = "\\d+")
  void oneSeedIsReplayedWithItsTranscript() {
    RulesTrial.Result result =
        RulesTrial.run(Long.getLong("sim.seed"), ReplicationSabotage.NONE, System.out::println);

    assertEquals(Optional.empty(), result.failure());
  }

  @Test
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void fixedSeedsPassAndReachTakeoversAndRewinds() {
    List<RulesTrial.Result> results = runAll(0, FIXED_SEEDS);

    assertEquals(List.of(), failures(results));
    assertTrue(results.stream().mapToLong(RulesTrial.Result::takeovers).sum() > FIXED_SEEDS);
    assertTrue(results.stream().mapToLong(RulesTrial.Result::rewinds).sum() > FIXED_SEEDS / 4);
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS) // as long as was asked for
  @Tag(SkippedTests.ON_REQUEST)
  @EnabledIfSystemProperty(named = "sim.count", matches = "\\d+")
  void newSeedsPass() {
    long first = Long.getLong("sim.first", System.currentTimeMillis());

    assertEquals(List.of(), failures(runAll(first, Long.getLong("sim.count"))));
  }

  private static List<RulesTrial.Result> runAll(long first, long count) {
    List<RulesTrial.Result> results =
        Campaign.runAll(
            LongStream.range(first, first + count).boxed(),
            it -> RulesTrial.run(it, ReplicationSabotage.NONE, World.NO_TRANSCRIPT));
    System.out.printf(
        "replication rules: %d seeds from %d, %d commits, %d takeovers, %d rewinds%n",
        count,
        first,
        results.stream().mapToLong(RulesTrial.Result::commits).sum(),
        results.stream().mapToLong(RulesTrial.Result::takeovers).sum(),
        results.stream().mapToLong(RulesTrial.Result::rewinds).sum());
    return results;
  }

  private static List<String> failures(List<RulesTrial.Result> results) {
    return results.stream()
        .filter(it -> it.failure().isPresent())
        .map(RulesTrial.Result::replayLine)
        .toList();
  }
}
