package heartbeat4j.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.SkippedTests;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.sim.checks.Coverage;
import heartbeat4j.sim.faults.DelayChaos;
import heartbeat4j.sim.faults.OfflineApplyChaos;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.trace.ModelStep;
import heartbeat4j.sim.trials.ReloadTrial;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.Row;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Runs the fault simulation with fixed seeds and, on request, new ones. */
@Order(1)
@Execution(ExecutionMode.CONCURRENT)
@Timeout(value = 30, unit = TimeUnit.MINUTES) // its methods share the CPUs
@Tag("slow")
class SimulationTest {
  private static final long ALL_KINDS_FROM = 10_000_000;
  private static final long SAMPLE_FROM = 11_000_000;

  private static final int FIXED = 100;
  private static final int FIXED_WITH_PINGS = 100;
  private static final int FIXED_MIXED = 150;
  private static final int FIXED_MULTI_NODE = 24;
  private static final int FIXED_MULTI_NODE_WITH_PINGS = 8;
  private static final int FIXED_WITHOUT_QUORUM = 12;
  private static final int FIXED_EARLIER_RELEASES = 60;
  private static final int FIXED_HEARTBEAT3_PROTOCOL = 30;
  private static final int FIXED_MANY_GROUPS = 12;
  private static final int FIXED_RELEASE_SWITCHES = 60;
  private static final int FIXED_OFFLINE_APPLY = 40;
  private static final int FIXED_DELAYS = 6;
  private static final int FIXED_RELOAD_TRIALS = 90;
  private static final int FIXED_ALL_KINDS = 300;

  private static final int SAMPLE = 64;

  @Test
  @Tag(SkippedTests.ON_REQUEST)
  @EnabledIfSystemProperty(named = "sim.seed", matches = "-?\\d+")
  void oneSeedIsReplayedWithItsTranscript() {
    long seed = Long.getLong("sim.seed");
    GroupMoves moves =
        Boolean.getBoolean("sim.sides") ? GroupMoves.AS_HEARTBEAT : ClusterSetup.moves(seed);
    Simulation.Report report = Simulation.run(seed, moves, Sabotage.NONE, System.out::println);

    assertEquals(Optional.empty(), report.failure(), report::replayLine);
  }

  /** The sample is too small to reach every rare step; the fixed seeds of all kinds must. */
  @Test
  @Tag("smoke")
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void aSampleOfSeedsOfAllKindsPasses() {
    Campaign campaign = new Campaign(Optional.empty(), OptionalInt.empty(), false);

    assertEquals(List.of(), campaign.runFrom(SAMPLE_FROM, SAMPLE, Long.MAX_VALUE));
    assertNothingExempt(campaign);
  }

  @Test
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void fixedSeedsPass() {
    assertEquals(List.of(), Campaign.failures(LongStream.rangeClosed(1, FIXED)));
  }

  /** Only these seeds mix the Heartbeat 3 protocol with reloads and VM pauses. */
  @Test
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void fixedSeedsOfPairsPassWithTheHeartbeat3Protocol() {
    LongStream pairs =
        LongStream.iterate(Topology.SEEDS_FROM, seed -> seed + 1)
            .filter(seed -> !ClusterSetup.isMultiNodeSeed(seed))
            .limit(FIXED_HEARTBEAT3_PROTOCOL);
    Function<Long, Simulation.Report> run =
        seed -> Simulation.run(seed, GroupMoves.AS_HEARTBEAT, Sabotage.NONE, World.NO_TRANSCRIPT);
    List<String> failures =
        Campaign.runAll(pairs, run).stream()
            .filter(report -> report.failure().isPresent())
            .map(report -> report.replayLine() + " -Dsim.sides=true")
            .toList();

    assertEquals(List.of(), failures);
  }

  /** These use the compact ownership report, and spread the groups of a dead node. */
  @Test
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void fixedSeedsWithManyGroupsPass() {
    LongStream seeds = LongStream.range(0, FIXED_MANY_GROUPS);

    assertEquals(
        List.of(), Campaign.failures(seeds.map(seed -> ClusterSetup.MANY_GROUPS_FROM + seed)));
  }

  @Test
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void fixedSeedsWithChangesWhileANodeIsOffPass() {
    long first = Topology.SEEDS_FROM + OfflineApplyChaos.SEEDS_FROM;

    assertEquals(
        List.of(), Campaign.failures(LongStream.range(first, first + FIXED_OFFLINE_APPLY)));
  }

  @Test
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void fixedSeedsOfFencedPairsWithLongDelaysPass() {
    LongStream pairs =
        LongStream.iterate(3_000_000_000L, number -> number + 1)
            .map(number -> Topology.seed(Row.FENCING, number))
            .filter(seed -> DelayChaos.appliesTo(seed) && !ClusterSetup.isMultiNodeSeed(seed))
            .limit(FIXED_DELAYS);

    assertEquals(List.of(), Campaign.failures(pairs));
  }

  @Test
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void fixedSeedsWithReloadsAroundALinkFailurePass() {
    long first = ReloadTrial.SEEDS_FROM;

    assertEquals(
        List.of(), Campaign.failures(LongStream.range(first, first + FIXED_RELOAD_TRIALS)));
  }

  /** Negative seeds have ping nodes. */
  @Test
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void fixedSeedsWithPingNodesPass() {
    assertEquals(List.of(), Campaign.failures(LongStream.range(-FIXED_WITH_PINGS, 0)));
  }

  /** One node is a Heartbeat 3.0.6, by turns the first and the second. */
  @Test
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void fixedSeedsWithAHeartbeat3PeerPass() {
    LongStream seeds = LongStream.rangeClosed(1, FIXED_MIXED);

    assertEquals(List.of(), Campaign.failures(seeds.map(seed -> ClusterSetup.MIXED_FROM + seed)));
  }

  /** Three nodes and more, and two with a witness. */
  @Test
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void fixedSeedsOfMoreThanTwoNodesPass() {
    LongStream seeds = LongStream.range(0, FIXED_MULTI_NODE);

    assertEquals(
        List.of(), Campaign.failures(seeds.map(seed -> ClusterSetup.MULTI_NODE_FROM + seed)));
  }

  /** These have ping nodes too, and an operator moves a group after healing. */
  @Test
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void fixedSeedsOfMoreThanTwoNodesWithPingNodesPass() {
    LongStream seeds = LongStream.range(0, FIXED_MULTI_NODE_WITH_PINGS);

    assertEquals(
        List.of(),
        Campaign.failures(seeds.map(seed -> ClusterSetup.MULTI_NODE_WITH_PINGS_FROM + seed)));
  }

  /** With {@code quorum off}, the surviving nodes run everything. */
  @Test
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void fixedSeedsWithoutQuorumPass() {
    LongStream seeds = LongStream.range(0, FIXED_WITHOUT_QUORUM);

    assertEquals(
        List.of(), Campaign.failures(seeds.map(seed -> ClusterSetup.QUORUM_OFF_FROM + seed)));
  }

  /** Pairs of earlier releases, which move whole resource sets only. */
  @Test
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void fixedSeedsOfEarlierReleasesPass() {
    LongStream seeds = LongStream.range(0, FIXED_EARLIER_RELEASES);

    assertEquals(
        List.of(), Campaign.failures(seeds.map(seed -> ClusterSetup.EARLIER_RELEASE_FROM + seed)));
  }

  /** Pairs whose nodes are upgraded from such a release and downgraded again. */
  @Test
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void fixedSeedsWithUpgradesAndDowngradesPass() {
    LongStream seeds = LongStream.range(0, FIXED_RELEASE_SWITCHES);

    assertEquals(
        List.of(), Campaign.failures(seeds.map(seed -> ClusterSetup.RELEASE_SWITCH_FROM + seed)));
  }

  @Test
  @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
  void fixedSeedsOfAllKindsPass() {
    Campaign campaign = new Campaign(Optional.empty(), OptionalInt.empty(), false);

    assertEquals(List.of(), campaign.runFrom(ALL_KINDS_FROM, FIXED_ALL_KINDS, Long.MAX_VALUE));
    for (Row row : Row.SAFE) {
      assertTrue(coverage(campaign, row).checked() > 0, "no owner fell silent in row " + row);
    }
    assertTrue(
        campaign.coverage().values().stream()
            .anyMatch(it -> it.modelSteps().containsKey(ModelStep.VOTE_WITHHELD)),
        "no vote was withheld");
    assertNothingExempt(campaign);
  }

  @Test
  @Timeout(value = 1, unit = TimeUnit.DAYS) // as long as was asked for
  @Tag(SkippedTests.ON_REQUEST)
  @EnabledIf(value = "newSeedsRequested", disabledReason = "needs -Dsim.count or -Dsim.seconds")
  void newSeedsPass() {
    Integer nodes = Integer.getInteger("sim.nodes");
    Campaign campaign =
        new Campaign(
            Optional.ofNullable(System.getProperty("sim.row"))
                .map(row -> Row.valueOf(row.toUpperCase(Locale.ROOT))),
            nodes == null ? OptionalInt.empty() : OptionalInt.of(nodes),
            Boolean.getBoolean("sim.heartbeat"));

    List<String> failures =
        campaign.runFrom(
            Long.getLong("sim.first", System.currentTimeMillis()),
            Long.getLong("sim.count", Long.MAX_VALUE),
            Long.getLong("sim.seconds", Integer.MAX_VALUE) * Time.SECOND);

    assertEquals(List.of(), failures);
    assertNothingExempt(campaign);
  }

  static boolean newSeedsRequested() {
    return Long.getLong("sim.count") != null || Long.getLong("sim.seconds") != null;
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
