package heartbeat4j.live.bench;

import heartbeat4j.live.lab.Await;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.replication.DatabaseLab;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/** Applies faults to one {@link ManagedDatabase} under load, and verifies the acknowledged rows. */
final class DatabaseOutages {
  private static final Duration LOAD_BEFORE_FAULT = Duration.ofSeconds(4);

  /** A measurement ends with this many rows after the fault, which take about two seconds. */
  private static final int ROWS_AFTER_FAULT = 300;

  /** What happens to the cluster. */
  enum Fault {
    PRIMARY_CUT("Power cut of the primary"),
    SWITCHOVER("Switchover"),
    REPLICA_CUT("Power cut of the replica");

    final String title;

    Fault(String title) {
      this.title = title;
    }
  }

  private final String name;
  private final ManagedDatabase cluster;
  private final DatabaseLab hosts;
  private final Map<Fault, Measurements> seconds = new EnumMap<>(Fault.class);
  private final List<Long> acknowledged = new ArrayList<>();

  DatabaseOutages(String name, ManagedDatabase cluster) {
    this.name = name;
    this.cluster = cluster;
    this.hosts = cluster.hosts();
  }

  /** Returns while the cluster is still recovering. */
  void measure(Fault fault) throws InterruptedException {
    LabHost primary = cluster.awaitPrimary();
    LabHost replica = cluster.otherNode(primary);
    try (CommitLoad load = CommitLoad.start(hosts.lab.client(), cluster.addresses())) {
      awaitRows(load, 1);
      Thread.sleep(LOAD_BEFORE_FAULT);
      long begin = System.nanoTime();
      switch (fault) {
        case PRIMARY_CUT -> primary.powerCut();
        case SWITCHOVER -> cluster.switchOver(primary, replica);
        case REPLICA_CUT -> replica.powerCut();
      }
      awaitRows(load, ROWS_AFTER_FAULT);
      record(fault, begin, load.longestGap(begin));
      acknowledged.addAll(load.rows());
    }
    verifyRows(fault == Fault.REPLICA_CUT ? primary : replica);
    hosts.dataNodes().stream().filter(it -> it.power().equals("off")).forEach(cluster::powerOn);
  }

  private void awaitRows(CommitLoad load, int more) {
    int wanted = load.count() + more;
    Await.until(name + " acknowledges rows", hosts::diagnostics, () -> load.count() >= wanted);
  }

  /** The times of day lead to the lines in the logs. */
  private void record(Fault fault, long beginNanos, CommitLoad.Gap gap) {
    seconds(fault).add(gap.length().toNanos() / 1e9);
    System.err.printf(
        "%s, %s at %s: no row for %d ms, from %s to %s%n",
        name,
        fault.title,
        timeOfDay(beginNanos),
        gap.length().toMillis(),
        timeOfDay(gap.beginNanos()),
        timeOfDay(gap.endNanos()));
  }

  private static LocalTime timeOfDay(long nanos) {
    return LocalTime.now(ZoneOffset.UTC)
        .plusNanos(nanos - System.nanoTime())
        .truncatedTo(ChronoUnit.MILLIS);
  }

  /** Fails unless the host is the primary, and has every row that was acknowledged in this run. */
  void verifyRows(LabHost primary) {
    Shell.Output answer =
        cluster.sql(primary, "SELECT id FROM written WHERE NOT pg_is_in_recovery()").mustSucceed();
    Set<Long> stored = answer.text().lines().map(Long::valueOf).collect(Collectors.toSet());
    long missing = acknowledged.stream().filter(it -> !stored.contains(it)).count();
    if (missing > 0) {
      throw new AssertionError(
          "%s: %s is not the primary, or lacks %d of %d acknowledged rows"
              .formatted(name, primary.name(), missing, acknowledged.size()));
    }
  }

  ManagedDatabase cluster() {
    return cluster;
  }

  Measurements seconds(Fault fault) {
    return seconds.computeIfAbsent(fault, _ -> new Measurements());
  }

  int acknowledgedRows() {
    return acknowledged.size();
  }
}
