package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.CONFIG_DIRECTORY;
import static heartbeat4j.live.replication.DatabaseLab.VERSION;
import static heartbeat4j.live.replication.DatabaseLab.VIP;
import static heartbeat4j.live.replication.DatabaseLab.localSql;
import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import heartbeat4j.live.lab.LabHost;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;

/** Changes PostgreSQL's settings with {@code ha replica apply}, while a client writes. */
@ResourceLock(SharedDatabaseLab.THIRD_LAB)
class SettingsIT extends SharedDatabaseLab {
  private static final String APPLY = "ha replica apply --yes";
  private static final String RESTART = APPLY + " --restart";

  SettingsIT() {
    super(DatabaseLab.Carol.WITNESS);
  }

  @Test
  @Order(1)
  void editsAndAlterSystemReachTheOtherNodeWithoutARestart() {
    List<String> started = startTimes();
    append(cluster.bob, "conf.d/local.conf", "temp_buffers = 16MB");
    append(cluster.bob, "conf.d/obsolete.conf", "lock_timeout = 1h");
    append(cluster.alice, "postgresql.conf", "include 'more/tuning.inc'");
    inConfig(cluster.alice, "mkdir more; echo 'work_mem = 12MB' >more/tuning.inc");
    append(cluster.alice, "pg_hba.conf", "host shop billing 192.0.2.0/24 scram-sha-256");
    localSql(cluster.alice, "alter system set log_min_duration_statement = '9s'");
    awaitOutput(
        cluster.carol,
        "ha replica",
        "differ in lock_timeout, log_min_duration_statement, work_mem");

    assertOutput(cluster.carol, APPLY, 1, "carol keeps no data", "alice or bob");
    assertOutput(cluster.alice, "ha replica apply </dev/null", 1, "+ work_mem = 12MB", "--yes");
    assertOutput(cluster.alice, "ha replica apply --dry-run", 0, "obsolete.conf is removed");
    assertEquals("4MB", localSql(cluster.bob, "show work_mem"));
    assertOutput(cluster.alice, APPLY, 0, "bob: reloaded", "alice: reloaded");

    assertShown("work_mem", "12MB");
    assertShown("log_min_duration_statement", "9s");
    assertShown("lock_timeout", "0");
    assertEquals("16MB", localSql(cluster.bob, "show temp_buffers"));
    inConfig(cluster.bob, "grep billing pg_hba.conf; grep 1h conf.d/obsolete.conf.previous");
    assertEquals(started, startTimes());
    awaitNoNotes();
  }

  @Test
  @Order(2)
  void badValueOrRuleChangesNoOtherNode() {
    assertRejected("postgresql.conf", "work_mem = lots", "alice:", "postgresql.conf line", "lots");
    assertRejected("postgresql.conf", "max_connections = 2", "superuser_reserved_connections");
    assertRejected("postgresql.conf", "shared_preload_libraries = absent", "absent");
    assertRejected("pg_hba.conf", "host all all 192.0.2.0/99 trust", "pg_hba.conf line");
    assertRejected("pg_ident.conf", "incomplete", "pg_ident.conf line");

    inConfig(cluster.alice, "touch /var/lib/postgresql/site.conf");
    assertRejected(
        "postgresql.conf", "include '/var/lib/postgresql/site.conf'", "bob:", "former files");
  }

  @Test
  @Order(3)
  void ruleThatLocksTheClusterOutIsTakenBackBeforeThePrimaryLoadsIt() {
    String before = activeFiles(cluster.bob);
    inConfig(
        cluster.alice,
        "cp -p pg_hba.conf saved; sed -i '/^local.*postgres/s/peer/md5/' pg_hba.conf");

    assertOutput(cluster.alice, APPLY, 1, "bob:", "local all postgres peer", "former files");

    assertEquals(before, activeFiles(cluster.bob));
    assertShown("work_mem", "12MB");
    inConfig(cluster.alice, "mv saved pg_hba.conf");
  }

  @Test
  @Order(4)
  void connectionLimitGoesUpAndDownWithoutAFailover() {
    set(cluster.alice, "max_connections", "150");
    assertOutput(
        cluster.alice, APPLY, 0, "alice: needs a restart for max_connections", "--restart");
    awaitOutput(cluster.carol, "ha replica", "bob needs a restart", "(max_connections)");
    printOutage("raising", () -> assertOutput(cluster.alice, RESTART, 0, "OK: 3 of 3"));
    assertShown("max_connections", "150");

    set(cluster.bob, "max_connections", "60");
    printOutage("lowering", () -> assertOutput(cluster.bob, RESTART, 0, "OK: 3 of 3"));
    assertShown("max_connections", "60");

    List<String> started = startTimes();
    assertOutput(cluster.alice, RESTART, 0, "the same files");
    assertEquals(started, startTimes());
    assertNoFailover();
    awaitNoNotes();
  }

  @Test
  @Order(5)
  void templatesOnBothNodesNeedOnlyTheRestart() {
    for (LabHost host : cluster.dataNodes()) {
      inConfig(host, "sed -i '/^# BEGIN heartbeat/,/^# END heartbeat/d' pg_hba.conf");
      set(host, "shared_buffers", "64MB");
    }

    assertOutput(cluster.alice, RESTART, 0, "the same files", "OK: 3 of 3");

    assertShown("shared_buffers", "64MB");
    assertNoFailover();
  }

  @Test
  @Order(6)
  void valueThatFailsOnlyAtTheStartLeavesThePrimaryRunning() {
    String started = startTimeOfServer(cluster.alice);
    String terabytesOfLocks = "huge_pages = on\nmax_pred_locks_per_transaction = 100000000";
    append(cluster.alice, "conf.d/huge.conf", terabytesOfLocks);

    assertOutput(cluster.alice, RESTART, 1, "bob: PostgreSQL did not start", "former files");

    awaitOutput(cluster.carol, "ha status", "settings from alice has not been completed");
    inConfig(cluster.alice, "rm conf.d/huge.conf");
    assertRecovers();
    assertEquals(started, startTimeOfServer(cluster.alice));
    assertOutput(cluster.alice, RESTART, 0, "OK: 3 of 3");
    assertEquals(started, startTimeOfServer(cluster.alice));
  }

  @Test
  @Order(7)
  void commandThatIsKilledWhileThePrimaryIsDownCanBeRepeated() {
    set(cluster.alice, "shared_buffers", "72MB");
    sh(
        cluster.alice,
        """
        pid=$(head -n 1 %s/postmaster.pid)
        setsid %s >/dev/null 2>&1 & command=$!
        for i in $(seq 12000); do kill -0 $pid 2>/dev/null && sleep 0.01 || break; done
        kill -KILL -$command
        """
            .formatted(DatabaseLab.DATA_DIRECTORY, RESTART));

    assertOutput(cluster.alice, RESTART, 0, "Waiting until group", "OK: 3 of 3");

    assertShown("shared_buffers", "72MB");
    assertNoFailover();
  }

  @Test
  @Order(8)
  void operatorsMaintenanceIsNotEnded() {
    List<String> started = startTimes();
    set(cluster.alice, "shared_buffers", "80MB");
    sh(cluster.alice, "ha maintenance " + VIP);

    assertOutput(cluster.alice, RESTART, 1, "must run for a restart", "nothing was changed");

    assertEquals(started, startTimes());
    assertOutput(cluster.alice, "ha maintenance --off " + VIP, 0, "leaves maintenance");
    assertOutput(cluster.alice, RESTART, 0, "OK: 3 of 3");
    assertNotEquals(started, startTimes());
  }

  @Test
  @Order(9)
  void valueThatOnlyThePrimarysDataRejectsCausesNoFailover() {
    set(cluster.alice, "wal_level", "logical");
    set(cluster.alice, "max_prepared_transactions", "5");
    assertOutput(cluster.alice, RESTART, 0, "OK: 3 of 3");
    localSql(cluster.alice, "select pg_create_logical_replication_slot('feed', 'pgoutput')");
    localSql(cluster.alice, "begin; create table held (); prepare transaction 'held'");

    assertRejected("postgresql.conf", "wal_level = replica", "too low for its logical");
    assertRejected("postgresql.conf", "max_replication_slots = 0", "too low for its replication");
    set(cluster.bob, "max_prepared_transactions", "0");
    assertOutput(cluster.bob, RESTART, 1, "alice: max_prepared_transactions = 0", "former files");

    localSql(cluster.alice, "rollback prepared 'held'");
    localSql(cluster.alice, "select pg_drop_replication_slot('feed')");
    assertOutput(cluster.bob, RESTART, 0, "OK: 3 of 3");
    assertShown("max_prepared_transactions", "0");
    assertNoFailover();
  }

  @Test
  @Order(10)
  void ruleThatRefusesTheReplicasIsNotApplied() {
    inConfig(cluster.alice, "sed -i '1i host replication all 0.0.0.0/0 reject' pg_hba.conf");

    assertOutput(cluster.alice, APPLY, 1, "pg_hba.conf line 1 refuses the replicas");

    awaitOutput(cluster.carol, "ha status", "no replica could connect to alice");
    inConfig(cluster.alice, "sed -i 1d pg_hba.conf");
  }

  @Test
  @Order(11)
  void linkStaysAndARestrictedListenerIsAnnounced() {
    for (LabHost host : cluster.dataNodes()) {
      inConfig(host, "echo 'jit = on' >~postgres/site; ln -s ~postgres/site conf.d/site.conf");
    }
    append(cluster.alice, "conf.d/site.conf", "temp_file_limit = 9GB");

    assertOutput(cluster.alice, APPLY, 0, "+ temp_file_limit");

    inConfig(cluster.bob, "test -L conf.d/site.conf; grep 9GB ~postgres/site");
    append(cluster.alice, "conf.d/z.conf", "listen_addresses = '" + cluster.alice.address() + "'");
    assertOutput(cluster.alice, "ha replica apply --dry-run", 0, "VIRTUAL IP CAN BE REFUSED");
    inConfig(cluster.alice, "rm conf.d/z.conf");
  }

  @Test
  @Order(12)
  void editThatAlterSystemOverridesIsAnnounced() {
    localSql(cluster.alice, "alter system set lock_timeout = '7min'");
    append(cluster.alice, "conf.d/z.conf", "lock_timeout = 8min");

    assertOutput(cluster.alice, APPLY, 0, "ALTER SYSTEM RESET lock_timeout");

    assertShown("lock_timeout", "7min");
  }

  private void assertRejected(String file, String line, String... texts) {
    String before = activeFiles(cluster.bob);
    inConfig(cluster.alice, "cp -p " + file + " saved");
    append(cluster.alice, file, line);

    assertOutput(cluster.alice, RESTART, 1, texts);

    assertEquals(before, activeFiles(cluster.bob));
    inConfig(cluster.alice, "mv saved " + file);
  }

  private void assertShown(String setting, String value) {
    for (LabHost host : cluster.dataNodes()) {
      assertEquals(value, localSql(host, "show " + setting), host.name());
    }
  }

  private void assertNoFailover() {
    assertEquals("1", localSql(cluster.alice, "select timeline_id from pg_control_checkpoint()"));
    assertEquals(cluster.alice, primary());
  }

  private void awaitNoNotes() {
    cluster.await("no note is left", () -> statusOn(cluster.carol).orElseThrow().notes().isEmpty());
  }

  private List<String> startTimes() {
    return cluster.dataNodes().stream().map(SharedDatabaseLab::startTimeOfServer).toList();
  }

  private static String activeFiles(LabHost host) {
    return inConfig(host, "cat postgresql.conf pg_hba.conf pg_ident.conf | sha256sum");
  }

  private static void set(LabHost host, String setting, String value) {
    sh(host, "pg_conftool %s main set %s %s".formatted(VERSION, setting, value));
  }

  private static void append(LabHost host, String file, String line) {
    inConfig(host, "echo \"%s\" >>%s".formatted(line, file));
  }

  private static String inConfig(LabHost host, String script) {
    return sh(host, "cd " + CONFIG_DIRECTORY + "; " + script);
  }
}
