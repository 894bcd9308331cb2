package heartbeat4j.linux.database;

import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.database.cluster.ClusterProcesses;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Gives each test the primary alice, and the cluster bob without data. */
@Tag("services")
abstract class ServerPair {
  @TempDir(factory = PostgresqlDriverIT.InMemory.class)
  Path directory;

  PostgresqlNode alice;
  PostgresqlNode bob;

  private final List<Process> clients = new ArrayList<>();

  @BeforeEach
  void createPrimary() throws IOException {
    alice = new PostgresqlNode(directory, PostgresqlNode.ALICE);
    bob = new PostgresqlNode(directory, PostgresqlNode.BOB);
    alice.createPrimary(directory.resolve("template"));
  }

  @AfterEach
  void stopServers() throws IOException {
    clients.forEach(HelperProcess::kill);
    if (bob != null) {
      alice.close();
      bob.close();
    }
  }

  /** Runs the statements until the test ends, and returns once the session sleeps. */
  void startSleepingSession(PostgresqlNode node, String statements, String... options)
      throws IOException {
    String sleepers = "SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'";
    String before = node.sql(sleepers);
    List<String> arguments = new ArrayList<>(List.of(options));
    arguments.addAll(List.of("-Xc", statements));
    HelperProcess psql = node.client("psql", arguments.toArray(String[]::new)).withoutOutput();
    clients.add(psql.start());
    awaitTrue(
        "the session sleeps",
        () -> {
          // The session that counts the sleepers may have taken the last free connection.
          if (!clients.getLast().isAlive()) {
            clients.set(clients.size() - 1, psql.start());
          }
          return !node.sql(sleepers).equals(before);
        });
  }

  interface Fact {
    boolean holds() throws IOException;
  }

  /** Inspects both servers meanwhile, as their daemons would. */
  void awaitTrue(String name, Fact fact) throws IOException {
    long start = System.nanoTime();
    while (!fact.holds()) {
      assertTrue(ClusterProcesses.pause(start, Duration.ofMinutes(2)), () -> "never true: " + name);
      alice.inspect();
      bob.inspect();
    }
  }

  static void reload(PostgresqlNode node) throws IOException {
    node.signalPostmaster(ClusterProcesses.SIGHUP);
  }

  static void assertContains(String expected, String text) {
    assertTrue(text.contains(expected), text);
  }
}
