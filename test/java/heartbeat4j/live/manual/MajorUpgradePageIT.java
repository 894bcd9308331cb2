package heartbeat4j.live.manual;

import static heartbeat4j.live.replication.DatabaseLab.CONFIG_DIRECTORY;
import static heartbeat4j.live.replication.DatabaseLab.VIP;
import static heartbeat4j.live.replication.DatabaseLab.localSql;
import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.ManualPage;
import heartbeat4j.live.replication.DatabaseLab;
import heartbeat4j.live.replication.DatabaseLab.Carol;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Follows the manual's upgrade from PostgreSQL 15 to 17, and its way back. */
@LabTest
@Tag("services")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class MajorUpgradePageIT {
  private static final Path PAGE = Path.of("src/site/markdown/postgresql-operations.md");
  private static final Path NEW_VERSION = Path.of("target/postgresql/17").toAbsolutePath();

  private static final String MOUNT =
      """
      for directory in /usr/lib/postgresql /usr/share/postgresql; do
        mount -t overlay -o "lowerdir=$0$directory:$directory" overlay "$directory"
      done
      """;

  /** As the installation of the package does. */
  private static final String NEW_CLUSTER = "pg_createcluster 17 main --start -- --no-sync";

  /** Debian 12's pgBackRest predates PostgreSQL 17. This lets it archive WAL, but not back up. */
  private static final String OLD_PGBACKREST =
      "printf '[main]\\npg-version-force=15\\n' >/etc/pgbackrest/conf.d/version.conf";

  private static final String STOP = "1. Stop both servers";

  private static final String ROWS =
      "select count(*), md5(string_agg(id || note, ',' order by id)) from orders";

  private static final String SETTINGS =
      "select current_setting('work_mem'), current_setting('temp_buffers')";

  private ManualPage page;
  private DatabaseLab hosts;

  @BeforeEach
  void startCluster() throws IOException {
    LabCondition.need(
        Files.isDirectory(NEW_VERSION),
        NEW_VERSION + " is missing; run test/lab/postgresql.sh fetch 17");
    page = ManualPage.read(PAGE);
    hosts = DatabaseLab.replicated(Carol.WITNESS);
    hosts.runAtEachBoot(it -> it.run("sh", "-ec", MOUNT, NEW_VERSION.toString()).mustSucceed());
  }

  @AfterEach
  void stopCluster() {
    if (hosts != null) {
      hosts.close();
    }
  }

  @Test
  void upgradeAndItsWayBackKeepTheRowsAndTheSettings() throws IOException {
    query("create table orders as select 42 as id, 'the first' as note");
    ConnectionPool.add(page, hosts);
    query("insert into orders select n, md5(n::text) from generate_series(100, 10000) n");
    sh(hosts.alice, "echo 'work_mem = 7MB' >" + CONFIG_DIRECTORY + "/conf.d/shop.conf");
    localSql(hosts.alice, "alter system set temp_buffers = '9MB'");
    sh(hosts.alice, "ha replica apply --yes");
    addSecondGroup();
    setUpBackups();
    String rowsBefore = query(ROWS);

    upgradePrimary();
    follow("The way back");
    assertServes(15, rowsBefore);
    assertBacksUp(hosts.bob);
    hosts.dataNodes().forEach(it -> sh(it, "pg_dropcluster 17 main"));
    moveToAlice();

    upgradePrimary();
    follow("4. Replicate it again");
    assertServes(17, rowsBefore);
    BackupShare.archiveAll(hosts, hosts.alice);

    query("insert into orders values (0, 'after the upgrade')");
    String rowsAfter = query(ROWS);
    failOver(hosts.alice);
    assertServes(17, rowsAfter);
    moveToAlice();

    sh(hosts.alice, page.subsection(STOP).blocks("sh alice").replace("15", "17"));
    follow("The way back");
    assertServes(15, rowsBefore);
    assertBacksUp(hosts.bob);
    failOver(hosts.bob);
    assertServes(15, rowsBefore);
  }

  private void addSecondGroup() {
    sh(hosts.alice, "echo 'bob 198.51.100.101/24/eth0' >>/etc/ha.d/haresources; ha apply --yes");
  }

  private void setUpBackups() throws IOException {
    ManualPage backups = ManualPage.read(PAGE.resolveSibling("postgresql-backups.md"));
    BackupShare.mount(hosts);
    hosts.runAtEachBoot(it -> sh(it, OLD_PGBACKREST));
    Guide.follow(backups.subsection("With pgBackRest"), hosts);
    Guide.follow(backups.subsection("Start archiving"), hosts);
    hosts.awaitOk();
    assertBacksUp(hosts.alice);
  }

  private static void assertBacksUp(LabHost primary) {
    sh(primary, "runuser -u postgres -- sh -e /etc/postgresql/backup.sh");
  }

  private void upgradePrimary() {
    hosts.dataNodes().forEach(it -> sh(it, NEW_CLUSTER));
    follow(STOP);
    follow("2. Upgrade the primary");
    follow("3. Upgrade the WAL archive");
    assertTrue(hosts.alice.holds(VIP), "the virtual IP stays");
  }

  private void moveToAlice() {
    sh(hosts.bob, "ha move --wait " + VIP + " alice");
    hosts.awaitOk();
  }

  private void failOver(LabHost primary) {
    primary.powerCut();
    hosts.await(
        "the replica takes over", () -> hosts.sql(VIP, "select txid_current()").exit() == 0);
    hosts.powerOn(primary);
  }

  private void assertServes(int version, String rows) {
    hosts.awaitOk();
    assertEquals("" + version, query("select current_setting('server_version_num')::int / 10000"));
    assertEquals(rows, query(ROWS));
    assertEquals("7MB|9MB", query(SETTINGS));
    String resources = sh(hosts.alice, "grep primary:: /etc/ha.d/haresources");
    assertTrue(resources.endsWith("::" + version + "/main pgbouncer"), resources);
    String pool = "postgresql://shop:change-me@" + ConnectionPool.ADDRESS + "/shop";
    assertEquals(rows, hosts.lab.client().run("psql", "-XAtc", ROWS, pool).line());
  }

  private String query(String statement) {
    return hosts.sql(VIP, statement).mustSucceed().line();
  }

  private void follow(String heading) {
    Guide.follow(page.subsection(heading), hosts);
  }
}
