package heartbeat4j.live.bench;

import heartbeat4j.live.lab.Lab;
import heartbeat4j.live.lab.LabHost;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Measures the CPU time that TCP connections to the virtual IP cost heartbeat4j's daemons. A pair
 * of another build idles at the same time, because a daemon needs less as its JVM compiles code.
 * Started by test/bench/clients.sh.
 */
final class ConnectionCostBench {
  private static final int STEADY_CONNECTIONS = 20_000;
  private static final int NEW_PER_SECOND = 2000;

  /** A younger daemon spends more on compiling than the builds differ. */
  private static final Duration STARTUP = Duration.ofSeconds(60);

  /** The time for the first transfer of a load's connections to the standby. */
  private static final Duration SETTLING = Duration.ofSeconds(5);

  private final Lab lab = Product.HEARTBEAT4J.build(AddressPair.TIMING.settings());
  private final Lab baseline = Product.HEARTBEAT4J.build(AddressPair.TIMING.settings());

  /** Arguments: the seconds of each measurement under load, and the home of the other build. */
  public static void main(String[] arguments) throws Exception {
    ConnectionCostBench bench = new ConnectionCostBench();
    try (Lab _ = bench.lab;
        Lab _ = bench.baseline) {
      bench.start(arguments[1]);
      bench.measure(Duration.ofSeconds(Integer.parseInt(arguments[0])));
    }
  }

  private void start(String baselineHome) throws InterruptedException {
    baseline.hosts().forEach(it -> it.setDaemon(List.of(baselineHome + "/bin/heartbeat", "-f")));
    hosts().forEach(LabHost::startDaemon);
    for (Lab each : List.of(lab, baseline)) {
      new AddressPair.Daemons(Product.HEARTBEAT4J, each).awaitReady();
    }
    Thread.sleep(STARTUP);
  }

  private void measure(Duration time) throws IOException, InterruptedException {
    System.out.println(
        "| Percent of one CPU | Owner | Standby | Idle baseline: owner | Idle baseline: standby |");
    System.out.println("| --- | ---: | ---: | ---: | ---: |");
    // The kernel reports CPU time in steps of 10 ms, and the idle difference is small.
    printRow("No connections", percentages(time.multipliedBy(2)));
    try (ClientLoad load = new ClientLoad(lab, STEADY_CONNECTIONS)) {
      load.connect(AddressPair.ADDRESS, /* busy= */ 0);
      Thread.sleep(SETTLING);
      printRow(STEADY_CONNECTIONS + " steady connections", percentages(time));
    }
    try (ClientLoad _ = new ClientLoad(lab, NEW_PER_SECOND)) {
      LabProcess clients =
          new LabProcess(
              lab,
              lab.client(),
              ShortConnections.class,
              AddressPair.ADDRESS,
              ClientLoad.FIRST_PORT,
              NEW_PER_SECOND);
      clients.awaitReady();
      Thread.sleep(SETTLING);
      String cells = percentages(time);
      printRow(String.join("\n", clients.finish()) + " new connections per second", cells);
    }
  }

  private List<LabHost> hosts() {
    return Stream.of(lab, baseline).flatMap(it -> it.hosts().stream()).toList();
  }

  private String percentages(Duration time) throws InterruptedException {
    List<Reading> before = hosts().stream().map(Reading::of).toList();
    Thread.sleep(time);
    List<Reading> after = hosts().stream().map(Reading::of).toList();
    StringBuilder cells = new StringBuilder();
    for (int i = 0; i < before.size(); i++) {
      cells.append(String.format(Locale.ROOT, " %.2f |", after.get(i).percentSince(before.get(i))));
    }
    return cells.toString();
  }

  private record Reading(long busyMillis, long atNanos) {
    static Reading of(LabHost host) {
      String stat = "/proc/" + host.namespaces().daemon().orElseThrow() + "/stat";
      String line = host.run("cat", stat).mustSucceed().line();
      // The user and system time of the daemon and of its ended children, in ticks of 10 ms.
      Stream<String> times =
          Stream.of(line.substring(line.lastIndexOf(')') + 2).split(" ")).skip(11).limit(4);
      return new Reading(10 * times.mapToLong(Long::parseLong).sum(), System.nanoTime());
    }

    double percentSince(Reading earlier) {
      return 100 * 1e6 * (busyMillis - earlier.busyMillis) / (atNanos - earlier.atNanos);
    }
  }

  private static void printRow(String title, String cells) {
    System.out.println("| " + title + " |" + cells);
  }
}
