package heartbeat4j.live.bench;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.replication.DatabaseLab;
import java.util.regex.Pattern;

/** Counts the false alarms of a cluster under pgbench, with checkpoints and backups. */
final class DatabaseCalm {
  private static final int MINUTES = 30;
  private static final int MINUTES_PER_BACKUP = 10;

  /** Each minute is a run of its own, because a failover ends pgbench. */
  private static final String MINUTE =
      """
      export PATH=/usr/lib/postgresql/%s/bin:$PATH PGHOST=%s PGUSER=postgres
      (sleep 20; psql -Xqc CHECKPOINT) &
      timeout 90 pgbench -n -c8 -j2 -M prepared -T60 postgres
      """
          .formatted(DatabaseLab.VERSION, DatabaseLab.VIP);

  private static final String BACKUP =
      """
      cd /var/lib/postgresql
      runuser -u postgres -- pg_basebackup --checkpoint=fast --format=tar --gzip -D backup &&
          echo complete backup >>/var/log/backups
      rm -rf backup
      """;

  private static final Pattern DEATH = Pattern.compile("node \\S+: is dead");
  private static final Pattern TRANSACTIONS = Pattern.compile("actually processed: (\\d+)");

  private final ManagedDatabase cluster;
  private final DatabaseLab hosts;

  DatabaseCalm(ManagedDatabase cluster) {
    this.cluster = cluster;
    this.hosts = cluster.hosts();
  }

  void measure(String title) {
    long timeline = readTimeline();
    long deaths = countDeaths();
    long transactions = 0;
    int interrupted = 0;
    for (int minute = 0; minute < MINUTES; minute++) {
      LabHost primary = cluster.awaitPrimary();
      if (minute % MINUTES_PER_BACKUP == 1) {
        primary.runInBackground("backup", "sh", "-c", BACKUP);
      }
      Shell.Output run = hosts.lab.client().run("sh", "-c", MINUTE);
      interrupted += run.exit() == 0 ? 0 : 1;
      transactions +=
          TRANSACTIONS
              .matcher(run.text())
              .results()
              .mapToLong(it -> Long.parseLong(it.group(1)))
              .sum();
    }
    System.out.printf("%n| %d minutes of pgbench | %s |%n| --- | ---: |%n", MINUTES, title);
    printRow("Transactions", transactions);
    printRow("Complete backups", countLines("backups", Pattern.compile("complete backup")));
    printRow("Failovers", readTimeline() - timeline);
    printRow("Nodes declared dead", countDeaths() - deaths);
    printRow("Minutes in which a client was disconnected", interrupted);
  }

  /** Each promotion begins a timeline, with which the name of a log file begins. */
  private long readTimeline() {
    String query = "SELECT left(pg_walfile_name(pg_current_wal_lsn()), 8)";
    return Long.parseLong(cluster.sql(cluster.awaitPrimary(), query).mustSucceed().line(), 16);
  }

  private long countDeaths() {
    return countLines("ha-log", DEATH);
  }

  private long countLines(String log, Pattern pattern) {
    return hosts.lab.hosts().stream()
        .mapToLong(it -> pattern.matcher(it.log(log)).results().count())
        .sum();
  }

  private static void printRow(String title, long value) {
    System.out.printf("| %s | %d |%n", title, value);
  }
}
