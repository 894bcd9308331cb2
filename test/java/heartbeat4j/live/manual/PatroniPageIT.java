package heartbeat4j.live.manual;

import static heartbeat4j.live.replication.DatabaseLab.CONFIG_DIRECTORY;
import static heartbeat4j.live.replication.DatabaseLab.localSql;
import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.bench.PatroniDatabase;
import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.ManualPage;
import heartbeat4j.live.replication.DatabaseLab;
import heartbeat4j.live.replication.DatabaseLab.Carol;
import heartbeat4j.live.replication.RowClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Follows the migration from Debian's Patroni while a client writes, and then fails over. */
@LabTest
@Tag("services")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class PatroniPageIT {
  private static final Path PAGE = Path.of("src/site/markdown/migrate-from-patroni.md");
  private static final Path UNIT = Path.of("/lib/systemd/system/patroni.service");
  private static final String STOP = "3. Stop Patroni";
  private static final String ADOPT = "4. Adopt the servers";
  private static final String CONTROLS = "Patroni still controls the server, as ";
  private static final String INODE = "stat -c %i " + DatabaseLab.DATA_DIRECTORY + "/PG_VERSION";

  @Test
  void migrationCopiesNothingAndLosesNoRow() throws IOException {
    LabCondition.need(
        Files.exists(UNIT) && Files.exists(Path.of("/usr/bin/etcd")),
        "Patroni is missing; apt-get install patroni python3-etcd etcd-server");
    ManualPage page = ManualPage.read(PAGE);
    try (DatabaseLab hosts = DatabaseLab.withPackages(Carol.WITNESS)) {
      startPatroni(hosts, Files.readString(UNIT));
      String inode = sh(hosts.bob, INODE);
      Guide.follow(page.before(STOP), hosts);
      try (RowClient client = RowClient.start(hosts)) {
        sh(hosts.alice, "systemctl stop patroni");
        String refusal = hosts.alice.run("ha", "replica", "init", DatabaseLab.DATABASE).text();
        assertTrue(refusal.contains("alice: " + CONTROLS + "patroni.service is enabled"), refusal);
        assertTrue(refusal.contains("bob: " + CONTROLS + "its process"), refusal);
        long start = System.nanoTime();

        Guide.follow(page.section(STOP), hosts);
        // Guide repeats a command until its output matches, but these steps are printed only once.
        for (ManualPage.Step step : page.section(ADOPT).steps()) {
          String output = sh(hosts.alice, step.command());
          System.out.println(output);
          assertTrue(step.matchesOutput(output), output);
          assertFalse(output.contains("warning") || output.contains("Note"), output);
        }
        Guide.follow(page.after(ADOPT), hosts);

        System.out.println("longest time without a commit: " + client.longestGapSince(start));
        assertEquals(inode, sh(hosts.bob, INODE));
        for (LabHost host : hosts.dataNodes()) {
          assertEquals("0", localSql(host, "select count(*) from pg_replication_slots"));
          sh(host, "systemctl is-active " + DatabaseLab.UNIT);
        }
        hosts.alice.powerCut();
        client.assertNoneMissing();
        hosts.powerOn(hosts.alice);
        hosts.awaitOk();
        client.assertNoneMissing();
      }
    }
  }

  /** Both nodes have been the primary, as in a cluster that has been in use. */
  private static void startPatroni(DatabaseLab hosts, String unit) {
    sh(hosts.alice, "runuser -u postgres -- psql -c 'create role shop login'");
    localSql(hosts.alice, "create database shop owner shop");
    for (LabHost host : hosts.dataNodes()) {
      sh(host, "systemctl stop " + DatabaseLab.UNIT);
      sh(host, "echo 'host shop shop samenet trust' >>" + CONFIG_DIRECTORY + "/pg_hba.conf");
      host.write("etc/systemd/system/patroni.service", "rw-r--r--", unit);
    }
    PatroniDatabase patroni =
        new PatroniDatabase(
            hosts,
            host -> sh(host, "sed -i /wal_/d /etc/patroni/*.yml; systemctl enable --now patroni"));
    hosts.await("bob is synchronous", patroni::isReady);
    switchOver(hosts, patroni, hosts.alice, hosts.bob);
    switchOver(hosts, patroni, hosts.bob, hosts.alice);
  }

  private static void switchOver(
      DatabaseLab hosts, PatroniDatabase patroni, LabHost from, LabHost to) {
    patroni.switchOver(from, to);
    hosts.await(
        from.name() + " is synchronous",
        () ->
            patroni.isReady()
                && localSql(to, "select sync_state from pg_stat_replication").equals("sync"));
  }
}
