package heartbeat4j.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.SkippedTests;
import heartbeat4j.sim.checks.Coverage;
import heartbeat4j.sim.checks.Exemptions;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.trace.ModelStep;
import heartbeat4j.sim.world.Row;
import heartbeat4j.sim.world.Time;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the fault simulation with fixed seeds and, on request, new ones. */
@Order(1)
@Execution(ExecutionMode.CONCURRENT)
@Timeout(value = 30, unit = TimeUnit.MINUTES) // its methods share the CPUs
@Tag("slow")
class SimulationTest {
  /**
   * The share of the outage time that the waits may excuse in the fixed seeds of all kinds. Lower
   * it when you remove a wait.
   */
  private static final double EXCUSED_PERCENT_MAX = 73.5;

  @Test
  @Tag(SkippedTests.ON_REQUEST)
  @EnabledIfSystemProperty(named = "sim.seed", matches = "-?\\d+")
  void oneSeedIsReplayedWithItsTranscript() {
    RunSpec spec = RunSelection.replayed(System.getProperties(), RunGenerator::draw);
    Simulation.Report report = Simulation.run(spec, Sabotage.NONE, System.out::println);

    assertEquals(Optional.empty(), report.failure(), report::replayLine);
  }

  /** The sample is too small to reach every rare step; the fixed seeds of all kinds must. */
  @Test
  @Tag("smoke")
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void aSampleOfSeedsOfAllKindsPasses() {
    Campaign campaign = new Campaign();

    assertEquals(List.of(), campaign.run(FixedRuns.read("sample")));
    assertNothingExempt(campaign);
  }

  /** Each file in {@code test/seeds} says what its runs are for. */
  @ParameterizedTest
  @ValueSource(strings = {"database", "heartbeat3-peer", "past-failures", "reloads"})
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void fixedSeedsPass(String file) {
    assertEquals(List.of(), new Campaign().run(FixedRuns.read(file)));
  }

  /** The seeds of all kinds and the scenarios cover most of these subjects too, in less time. */
  @ParameterizedTest
  @ValueSource(
      strings = {
        "heartbeat3-protocol",
        "held-disks",
        "long-delays",
        "many-groups",
        "more-than-two-nodes",
        "offline-apply",
        "pairs",
        "ping-nodes",
        "planned-moves",
        "quorum-off",
        "slow-past-failures",
        "unmonitored-crashes"
      })
  @Tag("long")
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void furtherFixedSeedsPass(String file) {
    fixedSeedsPass(file);
  }

  /** Releases before 4.5.0, from which a cluster no longer upgrades directly. */
  @ParameterizedTest
  @ValueSource(strings = {"earlier-releases", "release-switches"})
  @Tag("long")
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void fixedSeedsOfFormerReleasesPass(String file) {
    fixedSeedsPass(file);
  }

  @Test
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void fixedSeedsOfAllKindsPass() {
    Campaign campaign = new Campaign();

    assertEquals(List.of(), campaign.run(FixedRuns.read("all-kinds")));
    for (Row row : Row.SAFE) {
      assertTrue(coverage(campaign, row).checked() > 0, "no owner fell silent in row " + row);
    }
    assertTrue(
        campaign.coverage().values().stream()
            .anyMatch(it -> it.modelSteps().containsKey(ModelStep.VOTE_WITHHELD)),
        "no vote was withheld");
    assertNothingExempt(campaign);
    assertExcusedAtMost(EXCUSED_PERCENT_MAX, campaign.exemptions());
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS) // as long as was asked for
  @Tag(SkippedTests.ON_REQUEST)
  @EnabledIf(value = "newSeedsRequested", disabledReason = "needs -Dsim.count or -Dsim.seconds")
  void newSeedsPass() {
    Campaign campaign = new Campaign();

    List<String> failures =
        campaign.runFrom(
            Long.getLong("sim.first", System.currentTimeMillis()),
            Long.getLong("sim.count", Long.MAX_VALUE),
            Long.getLong("sim.seconds", Integer.MAX_VALUE) * Time.SECOND,
            RunSelection.of(System.getProperties()));

    assertEquals(List.of(), failures);
    assertNothingExempt(campaign);
  }

  static boolean newSeedsRequested() {
    return Long.getLong("sim.count") != null || Long.getLong("sim.seconds") != null;
  }

  private static void assertExcusedAtMost(double percent, Exemptions exemptions) {
    List<String> shares = exemptions.describe();
    System.out.println("simulator: " + shares.getFirst());
    assertTrue(
        exemptions.excusedPercent() <= percent,
        () -> "the limit is %s %%, but %s".formatted(percent, String.join("\n", shares)));
  }

  private static void assertNothingExempt(Campaign campaign) {
    for (Row row : Row.SAFE) {
      Coverage coverage = coverage(campaign, row);
      assertEquals(0, coverage.exempt(), row + ": " + coverage);
    }
  }

  private static Coverage coverage(Campaign campaign, Row row) {
    return campaign.coverage().getOrDefault(row, Coverage.NONE);
  }
}
