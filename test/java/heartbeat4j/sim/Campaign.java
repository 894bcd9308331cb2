package heartbeat4j.sim;

import heartbeat4j.Parallel;
import heartbeat4j.sim.checks.Coverage;
import heartbeat4j.sim.checks.Exemptions;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.Row;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.function.Function;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** Runs many seeds on all CPUs, each in a single thread, and sums up their statistics. */
public final class Campaign {
  private static final int FAILURES_MAX = 5;

  /** Seeds run between two checks of the time limit and the failure count. */
  private static final int BATCH = 64;

  /** Seeds run between two progress lines. */
  private static final long STAGE = 1_000;

  /** Shared, so that campaigns running at the same time do not overload the CPUs. */
  private static final ExecutorService CPUS =
      Executors.newFixedThreadPool(
          Runtime.getRuntime().availableProcessors(),
          Thread.ofPlatform().name("simulator-", 1).daemon().factory());

  private final List<String> failures = new ArrayList<>();
  private long seeds;
  private long restarts;
  private long packets;
  private long simulated;
  private final Exemptions exemptions = new Exemptions();
  private final Map<Row, Coverage> coverage = new EnumMap<>(Row.class);
  private final Map<Row, Map<Integer, Integer>> sizes = new EnumMap<>(Row.class);

  public static <S, T> List<T> runAll(Stream<S> runs, Function<S, T> run) {
    return Parallel.map(CPUS, runs, run);
  }

  /** Returns a replay line for each run that fails. */
  List<String> run(List<RunSpec> runs) {
    long began = System.nanoTime();
    runBatch(runs.stream());
    printSummary(began);
    return failures;
  }

  /** Runs new seeds until the count, the time limit or a few failures; returns the failures. */
  List<String> runFrom(long first, long count, long nanos, RunSelection selection) {
    System.out.printf("simulator: seeds from %d%n", first);
    long began = System.nanoTime();
    long next = first;
    while (seeds < count && System.nanoTime() - began < nanos && failures.size() < FAILURES_MAX) {
      long stage = seeds / STAGE;
      long end = next + Math.min(BATCH, count - seeds);
      runBatch(LongStream.range(next, end).mapToObj(seed -> RunGenerator.draw(seed, selection)));
      next = end;
      if (seeds / STAGE > stage) {
        System.out.printf(
            "simulator: %d tried, %d failed; the rest: -Dsim.first=%d -Dsim.count=%d%n",
            seeds, failures.size(), next, count - seeds);
      }
    }
    printSummary(began);
    exemptions.describe().forEach(line -> System.out.println("simulator: " + line));
    return failures;
  }

  private void runBatch(Stream<RunSpec> runs) {
    runAll(runs, spec -> Simulation.run(spec, Sabotage.NONE, World.NO_TRANSCRIPT))
        .forEach(this::add);
  }

  private void printSummary(long began) {
    System.out.println(summary((System.nanoTime() - began) / (double) Time.SECOND));
    coverage.forEach((each, share) ->
        System.out.printf(
            "simulator: row %s, seeds by cluster size %s: %s%n", each, sizes.get(each), share));
  }

  /** The coverage of each row that was run. */
  Map<Row, Coverage> coverage() {
    return coverage;
  }

  Exemptions exemptions() {
    return exemptions;
  }

  private void add(Simulation.Report report) {
    seeds++;
    restarts += report.restarts();
    packets += report.packets();
    simulated += report.simulatedNanos();
    exemptions.add(report.exemptions());
    coverage.merge(report.row(), report.coverage(), Coverage::plus);
    sizes
        .computeIfAbsent(report.row(), _ -> new TreeMap<>())
        .merge(report.spec().topology().machines(), 1, Integer::sum);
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
