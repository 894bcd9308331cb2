package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.DATABASE;
import static heartbeat4j.live.replication.DatabaseLab.DATA_DIRECTORY;
import static heartbeat4j.live.replication.DatabaseLab.VERSION;
import static heartbeat4j.live.replication.DatabaseLab.VIP;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.Shell;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Restores a backup as an administrator who forgets steps, and checks that nothing is discarded
 * without a command that says so. It needs a cluster whose status is OK, and leaves it so.
 */
final class RestoreDrill {
  private static final String BACKUP = "/var/lib/postgresql/restore-drill";

  /** A rewind would delete this file, and a copy moves it aside with its directory. */
  private static final String MARK = "restored-by-the-drill";

  /** What precedes the restore, and what follows it. */
  enum Preparation {
    DISABLE("ha disable --wait " + VIP, "ha enable " + VIP),
    MAINTENANCE("ha maintenance " + VIP, "ha maintenance --off " + VIP),
    STOP_HEARTBEAT("systemctl stop heartbeat", "systemctl start heartbeat"),
    FORGOTTEN("true", "true");

    private final String before;
    private final String after;

    Preparation(String before, String after) {
      this.before = before;
      this.after = after;
    }
  }

  /** How the administrator lets PostgreSQL recover the backup. */
  enum Recovery {
    NEW_TIMELINE,
    /** Without recovery.signal, the server continues the backup's timeline. */
    SIGNAL_FORGOTTEN,
    START_FORGOTTEN
  }

  /** The command with which the administrator finally follows the status. */
  enum Decision {
    KEEP,
    DISCARD
  }

  record Plan(boolean onPrimary, Preparation preparation, Recovery recovery, Decision decision) {
    static Plan draw(Random random) {
      boolean onPrimary = random.nextInt(3) > 0;
      Preparation preparation = pick(random, Preparation.values());
      Recovery recovery = pick(random, Recovery.values());
      // The specification: "use ha disable --wait before you restore".
      boolean unguarded =
          onPrimary
              && preparation == Preparation.FORGOTTEN
              && recovery == Recovery.SIGNAL_FORGOTTEN;
      return unguarded
          ? draw(random)
          : new Plan(onPrimary, preparation, recovery, pick(random, Decision.values()));
    }

    private static <T> T pick(Random random, T[] values) {
      return values[random.nextInt(values.length)];
    }
  }

  private final DatabaseLab cluster;
  private final RowClient client;
  private final Consumer<String> journal;

  RestoreDrill(DatabaseLab cluster, RowClient client, Consumer<String> journal) {
    this.cluster = cluster;
    this.client = client;
    this.journal = journal;
  }

  void run(Plan plan) throws InterruptedException {
    LabHost host =
        cluster.dataNodes().stream()
            .filter(it -> it.holds(VIP) == plan.onPrimary())
            .findFirst()
            .orElseThrow();
    List<LabHost> others = cluster.dataNodes().stream().filter(it -> !it.equals(host)).toList();
    journal.accept("restore on %s: %s".formatted(host.name(), plan));
    List<RowClient.Row> beforeBackup = client.acknowledged();
    takeBackup(host);
    client.awaitCommit();

    restore(host, plan);

    requireNothingDiscarded(host);
    if (plan.decision() == Decision.KEEP) {
      keep(host, plan, others, beforeBackup);
    } else {
      run(host, "ha replica copy --yes; ls %s.before-*/%s".formatted(DATA_DIRECTORY, MARK));
    }
    cluster.awaitOk();
    client.assertNoneMissing();
    for (LabHost node : cluster.dataNodes()) {
      run(node, "rm -rf %1$s.before-* %1$s.former %1$s/%2$s".formatted(DATA_DIRECTORY, MARK));
    }
  }

  /** A backup of the primary also omits the files that are no part of the database. */
  private void takeBackup(LabHost host) {
    String source =
        "host=%s user=heartbeat_replication passfile=%s/heartbeat.pgpass"
            .formatted(primary().address(), DatabaseLab.CONFIG_DIRECTORY);
    run(
        host,
        "runuser -u postgres -- pg_basebackup -N -c fast -d '%s' -D %s".formatted(source, BACKUP));
    run(host, "runuser -u postgres -- touch %s/%s".formatted(BACKUP, MARK));
  }

  private LabHost primary() {
    return cluster.dataNodes().stream().filter(it -> it.holds(VIP)).findFirst().orElseThrow();
  }

  private void restore(LabHost host, Plan plan) throws InterruptedException {
    run(host, plan.preparation().before);
    if (plan.recovery() != Recovery.SIGNAL_FORGOTTEN) {
      run(host, "runuser -u postgres -- touch %s/recovery.signal".formatted(BACKUP));
    }
    // The directories are swapped first, because the cluster might start a stopped server again.
    run(
        host,
        """
        pid=$(head -n 1 %1$s/postmaster.pid 2>/dev/null) || true
        mv %1$s %1$s.former; mv %2$s %1$s
        if [ -n "$pid" ] && kill -QUIT "$pid"; then timeout 30 tail --pid "$pid" -f /dev/null; fi
        systemctl stop %3$s; systemctl reset-failed %3$s || true
        """
            .formatted(DATA_DIRECTORY, BACKUP, DatabaseLab.UNIT));
    if (plan.preparation() == Preparation.MAINTENANCE) {
      // The specification gives the replicas two seconds to disconnect.
      Thread.sleep(SharedDatabaseLab.REACTION_TIME);
    }
    if (plan.recovery() != Recovery.START_FORGOTTEN) {
      recover(host);
    }
    run(host, plan.preparation().after);
  }

  /** The cluster may stop the server as soon as it is a primary, which fails the command. */
  private void recover(LabHost host) {
    run(
        host,
        "pg_ctlcluster %s main start -- -o '-c restore_command=false' || true".formatted(VERSION));
    String ended = "! test -e %1$s/recovery.signal && ! test -e %1$s/backup_label";
    cluster.await(
        "the recovery has ended",
        () -> host.run("sh", "-c", ended.formatted(DATA_DIRECTORY)).exit() == 0);
  }

  /** Another node serves with every row, and the restored directory stays as it is. */
  private void requireNothingDiscarded(LabHost host) throws InterruptedException {
    client.assertNoneMissing();
    assertFalse(host.holds(VIP), "the restored node serves");
    String keep = "run ha replica accept-loss %s on %s".formatted(DATABASE, host.name());
    String discard = "run ha replica copy %s on %s".formatted(DATABASE, host.name());
    cluster.await(
        "the status names both commands",
        () -> {
          String status = host.command("ha", "status").text().replaceAll("\\s+", " ");
          return status.contains(keep) && status.contains(discard);
        });
    Thread.sleep(SharedDatabaseLab.REACTION_TIME);
    run(host, "test -e %1$s/%2$s; test ! -e %1$s/standby.signal".formatted(DATA_DIRECTORY, MARK));
  }

  private void keep(LabHost host, Plan plan, List<LabHost> others, List<RowClient.Row> beforeBackup)
      throws InterruptedException {
    if (plan.recovery() == Recovery.START_FORGOTTEN) {
      Shell.Output refusal = host.command("ha", "replica", "accept-loss", "--yes");
      assertTrue(refusal.exit() == 1 && refusal.text().contains("recovery"), refusal::text);
      recover(host);
      cluster.await(
          "the cluster has stopped the restored server",
          () -> host.run("test", "-e", DATA_DIRECTORY + "/postmaster.pid").exit() != 0);
    }
    List<Long> rewinds = countRewinds(others);

    run(host, "ha replica accept-loss --yes");

    cluster.await("the restored node serves", () -> host.holds(VIP));
    List<RowClient.Row> lost = client.missing();
    assertFalse(lost.isEmpty(), "the restore has been undone");
    assertEquals(List.of(), lost.stream().filter(Set.copyOf(beforeBackup)::contains).toList());
    client.forget(lost);
    Thread.sleep(SharedDatabaseLab.REACTION_TIME);
    assertEquals(rewinds, countRewinds(others));
    for (LabHost other : others) {
      run(other, "ha replica copy --yes; ls %s.before-*/PG_VERSION".formatted(DATA_DIRECTORY));
    }
  }

  private static List<Long> countRewinds(List<LabHost> hosts) {
    return hosts.stream()
        .map(it -> SharedDatabaseLab.countInLog(it, SharedDatabaseLab.REWIND_BEGINS))
        .toList();
  }

  private void run(LabHost host, String script) {
    Shell.Output output = host.run("sh", "-ec", "cd /; " + script);
    String text = "%s# %s\n%s".formatted(host.name(), script.strip(), output.text());
    journal.accept(text.strip());
    assertEquals(0, output.exit(), () -> text + "\n" + cluster.diagnostics());
  }
}
