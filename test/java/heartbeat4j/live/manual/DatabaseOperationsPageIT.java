package heartbeat4j.live.manual;

import static heartbeat4j.live.replication.DatabaseLab.DATA_DIRECTORY;
import static heartbeat4j.live.replication.DatabaseLab.UNIT;
import static heartbeat4j.live.replication.DatabaseLab.VIP;
import static heartbeat4j.live.replication.DatabaseLab.localSql;
import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.ManualPage;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.live.replication.DatabaseLab;
import heartbeat4j.live.replication.DatabaseLab.Carol;
import heartbeat4j.live.replication.ServerPackages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Follows the sections of "Operate a replicated database" one after the other on one cluster. */
@LabTest
@Tag("services")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Execution(ExecutionMode.SAME_THREAD)
@Timeout(value = 20, unit = TimeUnit.MINUTES)
class DatabaseOperationsPageIT {
  private static final Path PAGE = Path.of("src/site/markdown/postgresql-operations.md");
  private static final String START_TIME = "select pg_postmaster_start_time()";
  private static final String POOL =
      "postgresql://shop:change-me@" + ConnectionPool.ADDRESS + "/shop";
  private static final String POOL_PID = "systemctl show --value -p MainPID pgbouncer";

  /** The hosts share the machine's root directory, so the volume is at another path. */
  private static final String LOG_VOLUME = "/var/lib/postgresql/wal";

  private ManualPage page;
  private DatabaseLab hosts;

  @BeforeAll
  void startCluster() throws IOException {
    page = ManualPage.read(PAGE);
    hosts = DatabaseLab.replicated(Carol.WITNESS, "metrics 0.0.0.0:9694");
    hosts.sql(VIP, "create table orders as select 42 as id").mustSucceed();
  }

  @BeforeEach
  void makeAliceThePrimary() {
    hosts.awaitOk();
    moveTo(hosts.alice);
  }

  @AfterAll
  void stopCluster() {
    if (hosts != null) {
      hosts.close();
    }
  }

  @Test
  @Order(1)
  void settingThatNeedsARestartTakesOneEditAndOneCommand() {
    // Guide repeats a command until its output matches, but these steps are printed only once.
    for (ManualPage.Step step : page.section("Change a setting").steps()) {
      String output = sh(hosts.alice, step.command());
      assertTrue(step.answer().isEmpty() || step.matchesOutput(output), output);
    }

    hosts.awaitOk();
    hosts.dataNodes().forEach(it -> assertEquals("200", localSql(it, "show max_connections")));
    assertFalse(hosts.bob.log("ha-log").contains("Acquiring resource group"), "the group moved");
  }

  @Test
  @Order(2)
  void readersReachTheReplicaAndOtherwiseThePrimary() {
    ManualPage readers = page.section("Send reads to the replica");
    String query = readers.steps().getFirst().command();
    follow(readers);

    hosts.alice.powerCut();
    awaitCommit(VIP);
    assertEquals(hosts.bob.address(), sh(hosts.lab.client(), query));

    hosts.powerOn(hosts.alice);
    hosts.awaitOk();
    assertEquals(hosts.alice.address(), sh(hosts.lab.client(), query));
  }

  @Test
  @Order(3)
  void proxySendsReadersToAReplicaThatKeepsUpAndOtherwiseToThePrimary() throws IOException {
    LabCondition.need("haproxy", "haproxy");
    Path file = hosts.lab.directory().resolve("haproxy.cfg");
    Files.writeString(file, page.blocks("text haproxy.cfg") + "\n");
    hosts.lab.client().runInBackground("haproxy", "haproxy", "-f", file.toString());
    awaitRoutes(hosts.alice, hosts.bob);

    localSql(hosts.bob, "select pg_wal_replay_pause()");
    localSql(hosts.alice, "create table unreplayed ()");
    awaitRoutes(hosts.alice, hosts.alice);
    localSql(hosts.bob, "select pg_wal_replay_resume()");
    awaitRoutes(hosts.alice, hosts.bob);
    hosts.awaitOk();

    hosts.alice.powerCut();
    awaitRoutes(hosts.bob, hosts.bob);
    hosts.powerOn(hosts.alice);
    awaitRoutes(hosts.bob, hosts.alice);
  }

  /** Two connections in a row show that the proxy no longer alternates between the nodes. */
  private void awaitRoutes(LabHost writers, LabHost readers) {
    List<String> wanted =
        Stream.of(writers, writers, readers, readers).map(LabHost::address).toList();
    hosts.await(
        "the proxy leads to " + wanted,
        () ->
            Stream.of(5432, 5432, 5433, 5433)
                .map(port -> query("127.0.0.1:" + port, "select inet_server_addr()").line())
                .toList()
                .equals(wanted));
  }

  @Test
  @Order(4)
  void minorReleaseIsInstalledOnOneNodeAtATime() {
    ServerPackages.prepare(hosts);
    String script = page.section("Install a minor release").blocks("sh bob");
    List<String> aroundApt = List.of(script.split("\napt install .*\n"));

    for (LabHost host : List.of(hosts.bob, hosts.alice)) {
      String started = localSql(host, START_TIME);
      sh(host, aroundApt.get(0));
      String versions = ServerPackages.installOtherVersion(host);
      sh(host, aroundApt.get(1));

      hosts.awaitOk();
      assertNotEquals(started, localSql(host, START_TIME));
      String running = localSql(host, "show server_version");
      assertTrue(running.contains(versions.replaceFirst(".* to ", "")), running + ", " + versions);
    }
    assertTrue(hosts.bob.holds(VIP));
    assertRowIsOn(hosts.alice);
  }

  @Test
  @Order(5)
  void logMovesToItsOwnVolumeOnOneNodeAtATime() {
    String script = page.section("Put the WAL on its own volume").blocks("sh bob");

    for (LabHost host : List.of(hosts.bob, hosts.alice)) {
      sh(host, "install -d -o postgres -g postgres " + LOG_VOLUME);
      sh(host, script.replace(" /wal/", " " + LOG_VOLUME + "/"));

      hosts.awaitOk();
      assertEquals(LOG_VOLUME + "/main", sh(host, "readlink " + DATA_DIRECTORY + "/pg_wal"));
      assertRowIsOn(host);
    }
  }

  @Test
  @Order(6)
  void reinstalledNodeBecomesTheReplicaAgain() {
    String started = localSql(hosts.alice, START_TIME);
    sh(hosts.bob, "systemctl stop heartbeat; systemctl stop " + UNIT);
    sh(hosts.bob, "rm -r /var/lib/heartbeat/* /etc/ha.d/ha* /etc/ha.d/authkeys");
    DatabaseLab.reinstallPostgresql(hosts.bob);
    sh(hosts.bob, "install -d -o postgres -g postgres " + LOG_VOLUME);

    follow(page.section("Add or replace a node"));

    hosts.awaitOk();
    assertEquals(started, localSql(hosts.alice, START_TIME));
    moveTo(hosts.bob);
    assertRowIsOn(hosts.bob);
  }

  @Test
  @Order(7)
  void poolFollowsThePrimaryAndIsRestartedWithoutIt() throws IOException {
    String started = localSql(hosts.alice, START_TIME);
    ConnectionPool.add(page, hosts);
    assertPoolSoonRepeatsARefusedLogin();

    String hungPool = sh(hosts.alice, POOL_PID);
    sh(hosts.alice, "kill -STOP " + hungPool);
    hosts.await("the pool is restarted", () -> !sh(hosts.alice, POOL_PID).equals(hungPool));
    awaitCommit(ConnectionPool.ADDRESS);
    assertEquals(started, localSql(hosts.alice, START_TIME));

    hosts.lab.client().runInBackground("sleeper", "psql", POOL, "-c", "select pg_sleep(3600)");
    String sleepers = "select count(*) from pg_stat_activity where wait_event = 'PgSleep'";
    hosts.await("a transaction is open", () -> localSql(hosts.alice, sleepers).equals("1"));
    sh(hosts.alice, "ha move --wait " + VIP + " bob");
    assertEquals("success", sh(hosts.alice, "systemctl show --value -p Result pgbouncer"));
    awaitCommit(ConnectionPool.ADDRESS);
    hosts.awaitOk();

    hosts.bob.powerCut();
    awaitCommit(ConnectionPool.ADDRESS);
    hosts.powerOn(hosts.bob);
    hosts.awaitOk();
    assertEquals("0", sh(hosts.bob, POOL_PID));
  }

  @Test
  @Order(8)
  void endOfReplicationLeavesASingleServer() {
    follow(page.section("End replication"));

    assertFalse(hosts.alice.read("ha.d/haresources").contains("primary"));
    assertEquals("42\n43", hosts.sql(hosts.alice.address(), "table orders").line());
  }

  /** A restarting server refuses logins too, but only for a moment that a test cannot hold. */
  private void assertPoolSoonRepeatsARefusedLogin() {
    localSql(hosts.alice, "alter role shop nologin");
    localSql(
        hosts.alice,
        "select pg_terminate_backend(pid, 60000) from pg_stat_activity where usename = 'shop'");
    hosts.lab.client().runInBackground("refused", "psql", POOL, "-c", "select 1");
    String refusal = "grep 'not permitted to log in' /var/log/postgresql/*.log";
    hosts.await(
        "the server refuses the pool", () -> hosts.alice.run("sh", "-c", refusal).exit() == 0);
    localSql(hosts.alice, "alter role shop login");

    // PgBouncer's default pause of 15 s outlasts these attempts.
    String attempts =
        "for i in 1 2 3 4; do timeout 2 psql -Xc 'select 1' $0 && exit; sleep 1; done; exit 1";
    hosts.lab.client().run("sh", "-c", attempts, POOL).mustSucceed();
  }

  private void moveTo(LabHost host) {
    if (!host.holds(VIP)) {
      sh(host, "ha move --wait " + VIP + " " + host.name());
      hosts.awaitOk();
    }
  }

  private void awaitCommit(String server) {
    hosts.await(server + " commits", () -> query(server, "select txid_current()").exit() == 0);
  }

  private Shell.Output query(String server, String statement) {
    String database = "postgresql://shop:change-me@" + server + "/shop";
    return hosts.lab.client().run("timeout", "10", "psql", "-XqAtc", statement, database);
  }

  private void assertRowIsOn(LabHost host) {
    assertEquals("42", hosts.sql(host.address(), "table orders").line());
  }

  private void follow(ManualPage section) {
    Guide.follow(section, hosts);
  }
}
