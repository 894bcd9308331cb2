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
    String rowsBefore = query(ROWS);

    upgradePrimary();
    follow("The way back");
    assertServes(15, rowsBefore);
    hosts.dataNodes().forEach(it -> sh(it, "pg_dropcluster 17 main"));

    upgradePrimary();
    follow("3. Replicate it again");
    assertServes(17, rowsBefore);

    query("insert into orders values (0, 'after the upgrade')");
    String rowsAfter = query(ROWS);
    failOver(hosts.alice);
    assertServes(17, rowsAfter);
    sh(hosts.bob, "ha move --wait " + VIP + " alice");
    hosts.awaitOk();

    sh(hosts.alice, endOfReplication().replace("15", "17"));
    follow("The way back");
    assertServes(15, rowsBefore);
    failOver(hosts.alice);
    assertServes(15, rowsBefore);
  }

  private void upgradePrimary() {
    hosts.dataNodes().forEach(it -> sh(it, NEW_CLUSTER));
    sh(hosts.alice, endOfReplication());
    follow("2. Upgrade the primary");
    assertTrue(hosts.alice.holds(VIP), "the virtual IP stays");
  }

  private String endOfReplication() {
    return page.section("End replication").steps().getFirst().command();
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
    String resources = sh(hosts.alice, "tail -n 1 /etc/ha.d/haresources");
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
