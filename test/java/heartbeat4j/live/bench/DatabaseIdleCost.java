package heartbeat4j.live.bench;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.replication.DatabaseLab;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Compares the CPU time of two idle clusters, of which only one has a replicated database. They run
 * at the same time, because a daemon needs less with every minute in which its JVM compiles code.
 */
final class DatabaseIdleCost implements AutoCloseable {
  private static final Duration AGE_MIN = Duration.ofMinutes(3);
  private static final Duration IDLE_TIME = Duration.ofSeconds(30);
  private static final List<String> ROLES = List.of("Primary", "Replica", "Witness");

  /** Prints the unit's microseconds, then the nanoseconds of the backend of its session, if any. */
  private static final String CPU_TIME =
      """
      sed -n 's/^usage_usec //p' /sys/fs/cgroup/system.slice/heartbeat.service/cpu.stat
      for pid in $(pgrep -f '^postgres: .*walsender postgres .*[[]local'); do
          cut -d' ' -f1 /proc/$pid/schedstat
      done
      """;

  private final DatabaseLab with = DatabaseLab.withPackages(DatabaseLab.Carol.WITNESS);
  private final DatabaseLab without = DatabaseLab.withPackages(DatabaseLab.Carol.WITNESS);
  private final long startedNanos;

  /** The CPU time of a daemon, its child processes and the backend of its session, until then. */
  private record Reading(long busyNanos, long atNanos) {
    double percentSince(Reading earlier) {
      return 100.0 * (busyNanos - earlier.busyNanos) / (atNanos - earlier.atNanos);
    }
  }

  DatabaseIdleCost() {
    Heartbeat4jDatabase.startWithoutDatabase(without);
    Heartbeat4jDatabase.startWithoutDatabase(with);
    Heartbeat4jDatabase.addDatabase(with);
    startedNanos = System.nanoTime();
  }

  void measure() throws InterruptedException {
    Thread.sleep(AGE_MIN.minusNanos(System.nanoTime() - startedNanos));
    IdleMachine.await();
    List<Reading> before = readAll();
    Thread.sleep(IDLE_TIME);
    List<Reading> after = readAll();
    with.awaitOk();
    double[] percent =
        IntStream.range(0, before.size())
            .mapToDouble(i -> after.get(i).percentSince(before.get(i)))
            .toArray();
    System.out.printf(
        "%n| Idle, percent of one CPU | With the database | Only the address | Additional |%n");
    System.out.println("| --- | ---: | ---: | ---: |");
    for (int i = 0; i < ROLES.size(); i++) {
      double base = percent[ROLES.size() + i];
      System.out.printf(
          Locale.ROOT,
          "| %s | %.2f | %.2f | %.2f |%n",
          ROLES.get(i),
          percent[i],
          base,
          percent[i] - base);
    }
  }

  private List<Reading> readAll() {
    return Stream.of(with, without).flatMap(it -> it.lab.hosts().stream()).map(this::read).toList();
  }

  private Reading read(LabHost host) {
    List<Long> times = DatabaseLab.sh(host, CPU_TIME).lines().map(Long::valueOf).toList();
    boolean hasSession = with.dataNodes().contains(host);
    if (times.size() != (hasSession ? 2 : 1)) {
      throw new AssertionError("unexpected CPU times on " + host.name() + ": " + times);
    }
    long backendNanos = hasSession ? times.getLast() : 0;
    return new Reading(times.getFirst() * 1000 + backendNanos, System.nanoTime());
  }

  @Override
  public void close() {
    with.close();
    without.close();
  }
}
