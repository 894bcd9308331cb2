package heartbeat4j.sim;

import heartbeat4j.Parallel;
import heartbeat4j.sim.checks.Coverage;
import heartbeat4j.sim.faults.AdminChaos;
import heartbeat4j.sim.faults.OfflineApplyChaos;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.trials.ReloadTrial;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.Row;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.LongStream;

/** Runs many seeds on all CPUs, each in a single thread, and sums up their statistics. */
public final class Campaign {
  private static final int FAILURES_MAX = 5;

  /** Seeds run between two checks of the time limit and the failure count. */
  private static final int BATCH = 64;

  /** Seeds run between two progress lines. */
  private static final long STAGE = 1_000;

  /** One feature seed in this many has three nodes: 2/3 with ping nodes, 1/3 with quorum off. */
  private static final int MULTI_NODE_EVERY = 64;

  /** In one seed of this many, operators use maintenance, standby and disabled groups. */
  private static final int ADMINISTERED_EVERY = 7;

  /** One number in this many is a {@link ReloadTrial}, except among those of the fixed seeds. */
  private static final int RELOAD_TRIAL_EVERY = 11;

  /** Shared, so that campaigns running at the same time do not overload the CPUs. */
  private static final ExecutorService CPUS =
      Executors.newFixedThreadPool(
          Runtime.getRuntime().availableProcessors(),
          Thread.ofPlatform().name("simulator-", 1).daemon().factory());

  private final OptionalInt nodes;
  private final Optional<Row> row;
  private final boolean withHeartbeat3;
  private final List<String> failures = new ArrayList<>();
  private long seeds;
  private long restarts;
  private long packets;
  private long simulated;
  private final Map<Row, Coverage> coverage = new EnumMap<>(Row.class);
  private final Map<Row, Map<Integer, Integer>> sizes = new EnumMap<>(Row.class);

  /**
   * Creates a campaign, optionally restricted to one kind of cluster.
   *
   * @param row only this row of the guarantee table; absent for all
   * @param nodes only clusters of this size; absent for all sizes
   * @param withHeartbeat3 only pairs with one Heartbeat 3.0.6
   */
  Campaign(Optional<Row> row, OptionalInt nodes, boolean withHeartbeat3) {
    this.row = row;
    this.nodes = nodes;
    this.withHeartbeat3 = withHeartbeat3;
  }

  /** Runs the seeds and returns a replay line for each that fails. */
  static List<String> failures(LongStream seeds) {
    return runAll(seeds, Campaign::run).stream()
        .filter(report -> report.failure().isPresent())
        .map(Simulation.Report::replayLine)
        .toList();
  }

  public static <T> List<T> runAll(LongStream seeds, Function<Long, T> run) {
    return Parallel.map(CPUS, seeds.boxed(), run);
  }

  private static Simulation.Report run(long seed) {
    return Simulation.run(seed, Sabotage.NONE, World.NO_TRANSCRIPT);
  }

  /** Runs seeds until the count, the time limit or a few failures; returns the failures. */
  List<String> runFrom(long first, long count, long nanos) {
    System.out.printf("simulator: seeds from %d%n", first);
    long began = System.nanoTime();
    long next = first;
    while (seeds < count && System.nanoTime() - began < nanos && failures.size() < FAILURES_MAX) {
      long stage = seeds / STAGE;
      long end = next + Math.min(BATCH, count - seeds);
      runAll(LongStream.range(next, end).map(this::seed), Campaign::run).forEach(this::add);
      next = end;
      if (seeds / STAGE > stage) {
        System.out.printf(
            "simulator: %d tried, %d failed; the rest: -Dsim.first=%d -Dsim.count=%d%n",
            seeds, failures.size(), next, count - seeds);
      }
    }
    System.out.println(summary((System.nanoTime() - began) / (double) Time.SECOND));
    coverage.forEach(
        (each, share) ->
            System.out.printf(
                "simulator: row %s, seeds by cluster size %s: %s%n", each, sizes.get(each), share));
    return failures;
  }

  /** The coverage of each row that was run. */
  Map<Row, Coverage> coverage() {
    return coverage;
  }

  /** Three of four ordinary seeds are spread evenly over the rows of the guarantee table. */
  private long seed(long number) {
    if (row.isPresent()) {
      return Topology.seed(row.get(), number);
    }
    if (withHeartbeat3) {
      return ClusterSetup.MIXED_FROM + number;
    }
    if (nodes.isPresent()) {
      return multiNodeSeed(number, nodes.getAsInt());
    }
    if (number >= ReloadTrial.SEEDS_FROM) {
      return number;
    }
    if (number >= OfflineApplyChaos.SEEDS_FROM && number % RELOAD_TRIAL_EVERY == 0) {
      return ReloadTrial.SEEDS_FROM + number;
    }
    long first = number % ADMINISTERED_EVERY == 0 ? AdminChaos.SEEDS_FROM : Topology.SEEDS_FROM;
    return number % 4 == 3 ? featureSeed(number / 4) : first + number - number / 4;
  }

  /**
   * Maps a number to a seed that exercises a particular feature. One in four has ping nodes, and
   * one in four uses the Heartbeat 3 protocol, always or at times. A few have three nodes or many
   * groups, which take much longer. Heartbeat 3 itself runs only on request: under many
   * simultaneous faults it misbehaves, and the verifier cannot always tell that from a fault of
   * heartbeat4j.
   */
  private static long featureSeed(long number) {
    if (number % MULTI_NODE_EVERY == 0) {
      return multiNodeSeed(number / MULTI_NODE_EVERY, 3);
    }
    return switch ((int) (number % 8)) {
      case 1 ->
          (number % MULTI_NODE_EVERY == 1
                  ? ClusterSetup.MANY_GROUPS_FROM
                  : ClusterSetup.EARLIER_RELEASE_FROM)
              + number;
      case 5 -> ClusterSetup.RELEASE_SWITCH_FROM + number;
      case 3, 7 -> -number;
      default -> number;
    };
  }

  private static long multiNodeSeed(long number, int nodes) {
    long baseSeed = ClusterSetup.multiNodeSeed(number, nodes);
    return switch ((int) (number % 3)) {
      case 0 -> baseSeed;
      case 1 -> ClusterSetup.withPingNodes(baseSeed);
      default -> ClusterSetup.withoutQuorum(baseSeed);
    };
  }

  private void add(Simulation.Report report) {
    seeds++;
    restarts += report.restarts();
    packets += report.packets();
    simulated += report.simulatedNanos();
    coverage.merge(report.row(), report.coverage(), Coverage::plus);
    sizes
        .computeIfAbsent(report.row(), _ -> new TreeMap<>())
        .merge(ClusterSetup.machines(report.seed()), 1, Integer::sum);
    if (report.failure().isPresent()) {
      failures.add(report.replayLine());
      // A long run reports a failure at once, so that it can be examined meanwhile.
      System.out.println("simulator: " + report.replayLine());
    }
  }

  private String summary(double seconds) {
    return String.format(
        Locale.ROOT,
        "simulator: %d seeds in %.1f s; a second: %.0f crash and restart cycles,"
            + " %.0f packets; %d simulated hours",
        seeds,
        seconds,
        restarts / seconds,
        packets / seconds,
        simulated / Time.SECOND / 3600);
  }
}
