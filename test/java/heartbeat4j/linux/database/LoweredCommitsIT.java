package heartbeat4j.linux.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.linux.database.server.ServerMonitor;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What a real primary shows of its commits, and of the settings that keep them from waiting. */
class LoweredCommitsIT extends ServerPair {
  @Test
  void onlyACommitCounts() throws IOException {
    alice.configure("autovacuum = off\n");
    long before = lastCommit();

    alice.sql("CHECKPOINT");
    alice.sql("SELECT pg_switch_wal(), count(*) FROM rows");
    alice.sql("BEGIN; INSERT INTO rows VALUES (1); SAVEPOINT s; DELETE FROM rows; ROLLBACK");
    assertEquals(before, lastCommit());

    alice.sql("BEGIN; SET LOCAL synchronous_commit = off; INSERT INTO rows VALUES (2); COMMIT");
    assertTrue(lastCommit() > before);
  }

  @Test
  void commitOfAnOlderTransactionCounts() throws IOException {
    Process client = alice.client("psql", "-X").start();
    try {
      send(client, "BEGIN; INSERT INTO rows VALUES (1);\n");
      String open = "SELECT count(*) FROM pg_stat_activity WHERE backend_xid IS NOT NULL";
      awaitTrue("the transaction is open", () -> alice.sql(open).equals("1"));
      alice.sql("INSERT INTO rows VALUES (2)");
      long before = lastCommit();

      send(client, "COMMIT;\n");

      awaitTrue("the commit is seen", () -> lastCommit() > before);
    } finally {
      HelperProcess.kill(client);
    }
  }

  @Test
  void commitOfAutovacuumInAnIdleDatabaseDoesNotCount() throws IOException {
    alice.sql("CREATE TABLE many AS SELECT generate_series(1, 1000)");
    alice.configure("autovacuum_naptime = 3s\nlog_autovacuum_min_duration = 0\nautovacuum = off\n");
    awaitTrue("the reload has been checked", () -> findWarning().isEmpty());
    PostgresqlCluster cluster = alice.cluster();
    Postmaster postmaster = Postmaster.find(cluster).orElseThrow();
    // The driver's own session and those of its checks would count as activity.
    alice.sql("SELECT pg_terminate_backend(pid, 60000) FROM pg_stat_replication");
    try (ServerMonitor monitor = new ServerMonitor()) {
      alice.sql("ALTER SYSTEM SET autovacuum = on");
      String clients =
          "SELECT 1 FROM pg_stat_activity WHERE backend_type = 'client backend'"
              + " AND application_name <> 'heartbeat (reserved)';";
      for (int quietReadings = 0; quietReadings < 3; ) {
        read(monitor, cluster, postmaster);
        quietReadings = monitor.queryRow(clients).isEmpty() ? quietReadings + 1 : 0;
      }
      ServerMonitor.Reading.Answered before = read(monitor, cluster, postmaster);
      reload(alice);
      ServerMonitor.Reading.Answered after = before;
      long start = System.nanoTime();
      while (!alice.log().contains("automatic analyze of table \"postgres.public.many\"")
          || after.sample().snapshot().equals(before.sample().snapshot())) {
        assertTrue(ClusterProcesses.pause(start, PostgresqlNode.TIMEOUT));
        after = read(monitor, cluster, postmaster);
      }

      assertEquals(before.lastCommit(), after.lastCommit());
    }
  }

  private static ServerMonitor.Reading.Answered read(
      ServerMonitor monitor, PostgresqlCluster cluster, Postmaster postmaster) throws IOException {
    return (ServerMonitor.Reading.Answered) monitor.read(cluster, postmaster);
  }

  @Test
  void rolesAndDatabasesAreNamedAndTheRemediesRemoveTheWarning() throws IOException {
    alice.sql("CREATE DATABASE shop");
    alice.sql(
        """
        CREATE ROLE "o'Neil" LOGIN; CREATE ROLE careful LOGIN; CREATE ROLE team;
        ALTER ROLE "o'Neil" IN DATABASE shop SET synchronous_commit = 'False';
        ALTER ROLE postgres SET synchronous_commit = local;
        ALTER DATABASE shop SET synchronous_commit = remote_write;
        ALTER ROLE ALL SET synchronous_commit = off;
        ALTER ROLE careful SET synchronous_commit = 'YES';
        ALTER ROLE team SET synchronous_commit = off
        """);
    reload(alice);

    awaitCause(
        "False for role o'Neil in database shop, local for role postgres, off for all roles,"
            + " remote_write for all roles in database shop");
    assertEquals(Optional.empty(), inspectPrimary().hazard());
    followRemedies();
  }

  @Test
  void valueOfTheServerIsNotHiddenByThatOfTheSuperuser() throws IOException {
    alice.sql("ALTER ROLE postgres SET synchronous_commit = on");
    alice.sql("ALTER SYSTEM SET synchronous_commit = local");
    reload(alice);

    awaitCause("local for the server in " + alice.data.resolve("postgresql.auto.conf"));
    assertEquals(Optional.empty(), inspectPrimary().hazard());
    followRemedies();
  }

  private void awaitCause(String cause) throws IOException {
    awaitTrue("there is a warning", () -> findWarning().isPresent());
    assertEquals("synchronous_commit is " + cause, findWarning().orElseThrow().cause());
  }

  private void followRemedies() throws IOException {
    for (var warning = findWarning(); warning.isPresent(); warning = findWarning()) {
      String command = warning.get().remedy().command();
      String socket = Postmaster.find(alice.cluster()).orElseThrow().socketDirectory();
      PostgresqlNode.shell("cd / && PGHOST=" + socket + " " + command);
      var followed = warning;
      awaitTrue("the warning changes", () -> !findWarning().equals(followed));
    }
  }

  private Optional<UnmetCondition> findWarning() throws IOException {
    return alice
        .await(it -> !it.readiness().has(UnmetCondition.Kind.NOT_CHECKED))
        .readiness()
        .unmet()
        .stream()
        .filter(it -> it.kind() == UnmetCondition.Kind.COMMITS_DO_NOT_WAIT)
        .findFirst();
  }

  private static void send(Process client, String text) throws IOException {
    client.getOutputStream().write(text.getBytes(StandardCharsets.UTF_8));
    client.getOutputStream().flush();
  }

  private long lastCommit() throws IOException {
    return inspectPrimary().lastCommit();
  }

  private DatabaseState.Primary inspectPrimary() throws IOException {
    return alice.await(it -> it.primary().isPresent()).primary().orElseThrow();
  }
}
