package heartbeat4j.live.bench;

import static java.util.stream.Collectors.joining;

import heartbeat4j.live.bench.DatabaseOutages.Fault;
import heartbeat4j.live.bench.Heartbeat4jDatabase.Variant;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.replication.DatabaseLab;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Measures the outages of each {@link ManagedDatabase}, fault by fault in turn, and the costs of
 * heartbeat4j. Started by test/bench/postgresql.sh.
 */
final class PostgresqlBench {
  /** A column of the table of outages. */
  private enum Manager {
    HEARTBEAT4J("heartbeat4j"),
    HEARTBEAT4J_FAST("heartbeat4j, fast"),
    HEARTBEAT4J_ARCHIVE("heartbeat4j, slow archive"),
    HEARTBEAT4J_LARGE("heartbeat4j, fast, 10 GB"),
    PATRONI_DEFAULTS("Patroni, defaults"),
    PATRONI_FASTEST("Patroni, fastest");

    private final String title;

    Manager(String title) {
      this.title = title;
    }

    boolean isPatroni() {
      return this == PATRONI_DEFAULTS || this == PATRONI_FASTEST;
    }
  }

  /** A part of the benchmark that is not a fault. */
  private enum Cost {
    IDLE,
    THROUGHPUT,
    CALM
  }

  private static final List<Manager> DEFAULT_MANAGERS =
      List.of(
          Manager.HEARTBEAT4J,
          Manager.HEARTBEAT4J_FAST,
          Manager.PATRONI_DEFAULTS,
          Manager.PATRONI_FASTEST);

  private final Path logs;
  private final int rounds;
  private final List<Manager> managers;
  private final List<Fault> faults;
  private final List<Cost> costs;
  private final Map<Manager, DatabaseLab> labs = new EnumMap<>(Manager.class);
  private final Map<Manager, DatabaseOutages> outages = new EnumMap<>(Manager.class);
  private final Map<Manager, Heartbeat4jDatabase> ours = new EnumMap<>(Manager.class);

  private PostgresqlBench(Path logs, int rounds, List<String> words) {
    this.logs = logs;
    this.rounds = rounds;
    List<Manager> named = select(Manager.values(), words);
    managers = named.isEmpty() ? DEFAULT_MANAGERS : named;
    boolean allParts =
        select(Fault.values(), words).isEmpty() && select(Cost.values(), words).isEmpty();
    faults = allParts ? List.of(Fault.values()) : select(Fault.values(), words);
    costs = allParts ? List.of(Cost.IDLE, Cost.THROUGHPUT) : select(Cost.values(), words);
  }

  /** Arguments: the directory for the logs, the number of rounds, and the parts and clusters. */
  public static void main(String[] arguments) throws Exception {
    List<String> words = List.of(arguments).subList(2, arguments.length);
    PostgresqlBench bench =
        new PostgresqlBench(Path.of(arguments[0]), Integer.parseInt(arguments[1]), words);
    try {
      bench.run();
    } finally {
      for (Manager manager : Manager.values()) {
        bench.close(manager);
      }
    }
  }

  private static <T extends Enum<T>> List<T> select(T[] values, List<String> words) {
    return Arrays.stream(values)
        .filter(it -> words.contains(it.name().toLowerCase(Locale.ROOT).replace('_', '-')))
        .toList();
  }

  /** No other cluster runs while the costs are measured. The idle ones age during the faults. */
  private void run() throws IOException, InterruptedException {
    Optional<DatabaseIdleCost> idle =
        measures(Cost.IDLE) ? Optional.of(new DatabaseIdleCost()) : Optional.empty();
    startClusters();
    if (!faults.isEmpty()) {
      measureOutages();
      ours.keySet().forEach(this::printRatios);
    }
    for (Manager manager : managers) {
      if (!isNeededAfterFaults(manager)) {
        close(manager);
      }
    }
    if (idle.isPresent()) {
      try (DatabaseIdleCost cost = idle.get()) {
        cost.measure();
      }
    }
    if (measures(Cost.THROUGHPUT)) {
      new DatabaseThroughput(ours.get(Manager.HEARTBEAT4J)).measure(rounds);
    }
    if (costs.contains(Cost.CALM)) {
      ours.forEach((manager, cluster) -> new DatabaseCalm(cluster).measure(manager.title));
    }
  }

  private boolean measures(Cost cost) {
    return costs.contains(cost) && managers.contains(Manager.HEARTBEAT4J);
  }

  private boolean isNeededAfterFaults(Manager manager) {
    return (manager == Manager.HEARTBEAT4J && measures(Cost.THROUGHPUT))
        || (costs.contains(Cost.CALM) && !manager.isPatroni());
  }

  private void startClusters() {
    List<Manager> needed =
        managers.stream().filter(it -> !faults.isEmpty() || isNeededAfterFaults(it)).toList();
    if (needed.isEmpty()) {
      return;
    }
    try (SampleDatabase sample = new SampleDatabase()) {
      // Patroni first, because it copies its data in the background.
      for (Manager manager : needed.reversed()) {
        ManagedDatabase cluster = start(manager, build(manager, sample));
        outages.put(manager, new DatabaseOutages(manager.title, cluster));
        if (cluster instanceof Heartbeat4jDatabase own) {
          ours.put(manager, own);
        }
      }
    }
    outages.values().forEach(it -> it.cluster().awaitPrimary());
    // Otherwise the kernel would write the copies to disk during a measurement.
    labs.values().forEach(it -> DatabaseLab.sh(it.alice, "sync -f /var/lib/postgresql"));
  }

  private static ManagedDatabase start(Manager manager, DatabaseLab hosts) {
    return switch (manager) {
      case HEARTBEAT4J -> new Heartbeat4jDatabase(hosts, Variant.NONE);
      case HEARTBEAT4J_FAST -> new Heartbeat4jDatabase(hosts, Variant.FAST);
      case HEARTBEAT4J_ARCHIVE -> new Heartbeat4jDatabase(hosts, Variant.ARCHIVE);
      case HEARTBEAT4J_LARGE -> new Heartbeat4jDatabase(hosts, Variant.LARGE);
      case PATRONI_DEFAULTS -> new PatroniDatabase(hosts, PatroniDatabase.Timing.DEFAULTS);
      case PATRONI_FASTEST -> new PatroniDatabase(hosts, PatroniDatabase.Timing.FASTEST);
    };
  }

  private DatabaseLab build(Manager manager, SampleDatabase sample) {
    DatabaseLab hosts = DatabaseLab.withPackages(DatabaseLab.Carol.WITNESS);
    labs.put(manager, hosts);
    sample.install(hosts);
    return hosts;
  }

  private void measureOutages() throws InterruptedException {
    Measurements load = new Measurements();
    for (int round = 1; round <= rounds; round++) {
      for (Fault fault : faults) {
        for (DatabaseOutages cluster : outages.values()) {
          outages.values().forEach(it -> it.cluster().awaitPrimary());
          IdleMachine.await();
          cluster.measure(fault);
          load.add(ManagementFactory.getOperatingSystemMXBean().getSystemLoadAverage());
        }
      }
    }
    System.out.printf(
        "%n| Outage, s: minimum, median, maximum of %d | %s |%n| --- |%s%n",
        rounds,
        managers.stream().map(it -> it.title).collect(joining(" | ")),
        " ---: |".repeat(managers.size()));
    for (Fault fault : faults) {
      printRow(fault.title, it -> it.seconds(fault).summary(2));
    }
    printRow("Acknowledged rows, none of them lost", it -> "" + it.acknowledgedRows());
    System.out.printf("%nLoad average after the faults: %s%n", load.summary(1));
  }

  private void printRow(String title, Function<DatabaseOutages, String> cell) {
    System.out.printf(
        "| %s | %s |%n", title, outages.values().stream().map(cell).collect(joining(" | ")));
  }

  private void printRatios(Manager manager) {
    for (Fault fault : faults) {
      double median = outages.get(manager).seconds(fault).median();
      Stream<String> ratios =
          managers.stream()
              .filter(Manager::isPatroni)
              .map(it -> describeRatio(median / outages.get(it).seconds(fault).median(), it));
      Stream<String> excess =
          fault == Fault.PRIMARY_CUT
              ? Stream.of(describeExcess(median, ours.get(manager)))
              : Stream.empty();
      Stream.concat(ratios, excess)
          .forEach(
              it -> System.out.printf("%s, median of %s: %s%n", fault.title, manager.title, it));
    }
  }

  private static String describeRatio(double ratio, Manager other) {
    return String.format(Locale.ROOT, "%.3f times that of %s", ratio, other.title);
  }

  private static String describeExcess(double seconds, Heartbeat4jDatabase cluster) {
    double takeover = cluster.takeoverTime().toMillis() / 1e3;
    return String.format(
        Locale.ROOT, "the takeover time of %.2f s, %+.2f s", takeover, seconds - takeover);
  }

  /** Saves the logs of the manager's lab, if it has one, and removes the lab. */
  private void close(Manager manager) throws IOException {
    if (!labs.containsKey(manager)) {
      return;
    }
    try (DatabaseLab hosts = labs.remove(manager)) {
      Path directory = logs.resolve(manager.name().toLowerCase(Locale.ROOT));
      Files.createDirectories(directory);
      for (LabHost host : hosts.lab.hosts()) {
        Path source = hosts.lab.directory().resolve(host.name()).resolve("log");
        Shell.run(List.of("cp", "-r", source.toString(), directory + "/" + host.name()))
            .mustSucceed();
      }
    }
  }
}
