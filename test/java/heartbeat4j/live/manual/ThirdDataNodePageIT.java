package heartbeat4j.live.manual;

import static heartbeat4j.live.replication.DatabaseLab.VIP;
import static heartbeat4j.live.replication.DatabaseLab.localSql;
import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.ManualPage;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.replication.DatabaseLab;
import heartbeat4j.live.replication.RowClient;
import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Follows the manual from a witness to a third data node, and on to a delayed replica. */
@LabTest
@Tag("services")
class ThirdDataNodePageIT {
  private static final Path PAGE = Path.of("src/site/markdown/postgresql-operations.md");
  private static final String START_TIME = "select pg_postmaster_start_time()";
  private static final String TABLE = "select to_regclass('recent')";

  @Test
  @Timeout(value = 20, unit = TimeUnit.MINUTES)
  void witnessBecomesADataNodeAndThenADelayedReplica() throws IOException {
    ManualPage page = ManualPage.read(PAGE);
    try (DatabaseLab hosts = DatabaseLab.replicated(DatabaseLab.Carol.WITNESS);
        RowClient client = RowClient.start(hosts)) {
      String started = localSql(hosts.alice, START_TIME);
      sh(hosts.carol, "umount /usr/lib/postgresql; install -d -o postgres /etc/postgresql");
      DatabaseLab.reinstallPostgresql(hosts.carol);

      Guide.follow(page.section("Turn the witness into a data node"), hosts);

      hosts.awaitOk();
      assertEquals(started, localSql(hosts.alice, START_TIME));
      moveTo(hosts, hosts.carol);
      moveTo(hosts, hosts.alice);

      Guide.follow(page.section("Add a read-only or delayed replica"), hosts);

      awaitDelay(hosts);
      localSql(hosts.alice, "create table recent ()");
      String views = sh(hosts.carol, "ha explain; ha status -v");
      assertTrue(views.contains("ha.cf makes it a read-only replica"), views);
      Shell.Output refusal = hosts.alice.command("ha", "move", VIP, "carol");
      assertTrue(refusal.exit() != 0 && refusal.text().contains("read-only"), refusal::text);

      hosts.alice.powerCut();
      client.awaitCommit(hosts.bob.address());
      hosts.powerOn(hosts.alice);
      awaitDelay(hosts);
      sh(hosts.carol, "pg_ctlcluster %s main stop".formatted(DatabaseLab.VERSION));
      awaitDelay(hosts);
      assertEquals("", localSql(hosts.carol, TABLE));

      sh(hosts.bob, "pg_conftool %s main set max_connections 120".formatted(DatabaseLab.VERSION));
      sh(hosts.bob, "ha replica apply --restart --yes");
      awaitDelay(hosts);
      assertEquals("", localSql(hosts.carol, TABLE));

      String file = DatabaseLab.CONFIG_DIRECTORY + "/conf.d/local.conf";
      sh(hosts.carol, "rm %s; pg_ctlcluster %s main reload".formatted(file, DatabaseLab.VERSION));
      localSql(hosts.bob, "create table latest ()");
      hosts.await(
          "carol has caught up",
          () -> !localSql(hosts.carol, "select to_regclass('latest')").isEmpty());
      client.assertNoneMissing();
    }
  }

  private static void moveTo(DatabaseLab hosts, LabHost target) {
    sh(hosts.alice, "ha move --wait " + VIP + " " + target.name());
    hosts.awaitOk();
  }

  /** Waits until the replay is older than any lag that the cluster would report. */
  private static void awaitDelay(DatabaseLab hosts) {
    String query =
        "select now() - greatest(pg_last_xact_replay_timestamp(), pg_postmaster_start_time())"
            + " > '25 s'";
    hosts.await(
        "carol's replay is delayed",
        () ->
            hosts
                .carol
                .run("runuser", "-u", "postgres", "--", "psql", "-XAtc", query)
                .text()
                .strip()
                .endsWith("t"));
    hosts.awaitOk();
  }
}
