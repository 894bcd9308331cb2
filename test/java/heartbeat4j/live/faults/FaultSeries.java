package heartbeat4j.live.faults;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.live.lab.Fault;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** A reproducible sequence of random faults, determined by a seed. */
record FaultSeries(long seed, int count, Set<Fault> without) {
  /** More faults than an overnight run can inject. */
  private static final int COUNT_MAX = 10_000;

  /** A fault lasts up to twice the deadtime of the test cluster. */
  private static final long MILLIS_MIN = 300;

  private static final long MILLIS_MAX = 6_000;

  FaultSeries {
    check(0 < count && count <= COUNT_MAX, "%d faults", count);
    without = Set.copyOf(without);
  }

  /**
   * The system properties faults.seed, faults.count and faults.without (such as STALL,KILL)
   * override the arguments.
   */
  static FaultSeries orElse(long seed, int count, Set<Fault> without) {
    String names = System.getProperty("faults.without");
    return new FaultSeries(
        Long.getLong("faults.seed", seed),
        Integer.getInteger("faults.count", count),
        names == null
            ? without
            : Arrays.stream(names.split(","))
                .filter(name -> !name.isEmpty())
                .map(Fault::valueOf)
                .collect(Collectors.toSet()));
  }

  /** One fault of one host. */
  record Step(int number, String host, Fault fault, Duration length) {
    @Override
    public String toString() {
      return "%d. %s, %d ms: %s".formatted(number, host, length.toMillis(), fault);
    }
  }

  /**
   * A series is a prefix of every longer one with the same seed. An excluded fault leaves a gap and
   * changes no other step.
   */
  List<Step> steps(List<String> hosts) {
    Random random = new Random(seed);
    return IntStream.rangeClosed(1, count)
        .mapToObj(n -> step(n, hosts, random))
        .filter(step -> !without.contains(step.fault()))
        .toList();
  }

  private static Step step(int number, List<String> hosts, Random random) {
    String host = hosts.get(random.nextInt(hosts.size()));
    Fault fault = Fault.values()[random.nextInt(Fault.values().length)];
    return new Step(
        number, host, fault, Duration.ofMillis(random.nextLong(MILLIS_MIN, MILLIS_MAX)));
  }

  /** The command that repeats the series up to that step. */
  String replay(Step last) {
    String left = without.stream().map(Fault::name).sorted().collect(Collectors.joining(","));
    return "replay: mvn verify -Dtest=TidyTest -Dit.test=FaultSeriesIT"
        + " -Dfaults.seed=%d -Dfaults.count=%d -Dfaults.without=%s"
            .formatted(seed, last.number(), left);
  }
}
