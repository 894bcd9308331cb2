package heartbeat4j.live.bench;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.replication.DatabaseLab;
import java.util.Locale;
import java.util.regex.Pattern;

/** Compares pgbench's throughput under heartbeat4j with that of the same servers on their own. */
final class DatabaseThroughput {
  private static final String PGBENCH =
      "/usr/lib/postgresql/%s/bin/pgbench -h %s -U postgres -n -c8 -j2 -M prepared -T8 postgres";
  private static final Pattern TRANSACTIONS = Pattern.compile("tps = ([0-9.]+)");
  private static final int WARM_UP_RUNS = 2;

  private final Heartbeat4jDatabase cluster;
  private final DatabaseLab hosts;

  DatabaseThroughput(Heartbeat4jDatabase cluster) {
    this.cluster = cluster;
    this.hosts = cluster.hosts();
  }

  /** The order with, without, without, with cancels a steady drift of the machine. */
  void measure(int rounds) {
    Measurements managed = new Measurements();
    Measurements unmanaged = new Measurements();
    LabHost primary = cluster.awaitPrimary();
    warmUp();
    for (int round = 1; round <= rounds; round++) {
      managed.add(runPgbench("with heartbeat4j"));
      cluster.removeManager(primary, cluster.otherNode(primary));
      hosts.await("the replica is synchronous", () -> cluster.findPrimary().isPresent());
      warmUp();
      unmanaged.add(runPgbench("without a manager"));
      unmanaged.add(runPgbench("without a manager"));
      cluster.restoreManager(primary);
      primary = cluster.awaitPrimary();
      warmUp();
      managed.add(runPgbench("with heartbeat4j"));
    }
    print(
        "%n| Minimum, median, maximum of %d | heartbeat4j | No manager | Ratio of medians |",
        2 * rounds);
    print("| --- | ---: | ---: | ---: |");
    print(
        "| pgbench, transactions per second | %s | %s | %.3f |",
        managed.summary(0), unmanaged.summary(0), managed.median() / unmanaged.median());
  }

  /**
   * A restarted server has empty buffers, and a restarted daemon compiles its code and rehearses a
   * takeover. The comparison is about the time after that.
   */
  private void warmUp() {
    for (int run = 0; run < WARM_UP_RUNS; run++) {
      runPgbench("to warm up");
    }
  }

  /** Each run begins after a checkpoint, so that all write the same share of full pages. */
  private double runPgbench(String title) {
    LabHost primary = cluster.findPrimary().orElseThrow();
    cluster.sql(primary, "CHECKPOINT").mustSucceed();
    cluster.sql(cluster.otherNode(primary), "CHECKPOINT").mustSucceed();
    String output =
        DatabaseLab.sh(
            hosts.lab.client(), PGBENCH.formatted(DatabaseLab.VERSION, primary.address()));
    if (cluster.findPrimary().isEmpty()) {
      throw new AssertionError("the replica has not stayed synchronous\n" + hosts.diagnostics());
    }
    String rate = TRANSACTIONS.matcher(output).results().findFirst().orElseThrow().group(1);
    System.err.printf("pgbench %s: %s%n", title, rate);
    return Double.parseDouble(rate);
  }

  private static void print(String format, Object... values) {
    System.out.println(String.format(Locale.ROOT, format, values));
  }
}
