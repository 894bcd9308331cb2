package heartbeat4j.live.replication;

import static heartbeat4j.live.replication.DatabaseLab.VIP;
import static heartbeat4j.live.replication.DatabaseLab.localSql;
import static heartbeat4j.live.replication.DatabaseLab.sh;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.live.lab.LabCondition;
import heartbeat4j.live.lab.LabHost;
import heartbeat4j.live.lab.LabTest;
import heartbeat4j.live.lab.WireTap;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Applications with the default settings of their drivers, in a long query during a move. */
@LabTest
@Order(2)
@Tag("long")
class DatabaseClientsIT {
  private static final Path JDBC = Path.of("/usr/share/java/postgresql.jar");
  private static final Path PSYCOPG = Path.of("/usr/lib/python3/dist-packages/psycopg2");
  private static final List<String> LOGS = List.of("psycopg.log", "jdbc.log");

  // Each program repeats its connection, but neither a failed write nor the query.
  private static final String PYTHON_PROGRAM =
      """
      import psycopg2, sys, time
      def connect():
          for attempt in range(600):
              try: return psycopg2.connect(host=sys.argv[1], user="shop", dbname="shop").cursor()
              except psycopg2.OperationalError: time.sleep(0.1)
      for move in range(2):
          try: connect().execute("select pg_sleep(3600)")
          except psycopg2.OperationalError: print("interrupted", flush=True)
      connect().execute("create temporary table written ()")
      print("written")
      """;

  private static final String JAVA_PROGRAM =
      """
      void main(String[] address) throws Exception {
        for (int move = 0; move < 2; move++) {
          try {
            connect(address[0]).execute("select pg_sleep(3600)");
          } catch (java.sql.SQLException e) {
            IO.println("interrupted");
          }
        }
        connect(address[0]).execute("create temporary table written ()");
        IO.println("written");
      }
      java.sql.Statement connect(String address) throws InterruptedException {
        for (int attempt = 0; attempt < 600; attempt++) {
          try {
            String url = "jdbc:postgresql://" + address + "/shop?user=shop";
            return java.sql.DriverManager.getConnection(url).createStatement();
          } catch (java.sql.SQLException e) {
            Thread.sleep(100);
          }
        }
        throw new IllegalStateException("no connection");
      }
      """;

  @Test
  void psycopgAndJdbcRecoverFromASwitchoverAndAPowerCut() throws IOException {
    LabCondition.need(Files.exists(JDBC), "apt-get install libpostgresql-jdbc-java");
    LabCondition.need(Files.exists(PSYCOPG), "apt-get install python3-psycopg2");
    try (DatabaseLab cluster = DatabaseLab.replicated(DatabaseLab.Carol.WITNESS)) {
      WireTap tap = WireTap.open(cluster.lab);
      LabHost client = cluster.lab.client();
      Path source = Files.writeString(cluster.lab.directory().resolve("Client.java"), JAVA_PROGRAM);
      String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
      client.runInBackground(LOGS.get(0), "/usr/bin/python3", "-c", PYTHON_PROGRAM, VIP);
      client.runInBackground(LOGS.get(1), java, "-cp", JDBC.toString(), source.toString(), VIP);
      awaitQueries(cluster, cluster.alice);

      sh(cluster.alice, "ha move --wait " + VIP + " bob");

      awaitQueries(cluster, cluster.bob);
      cluster.awaitOk();
      tap.awaitConnectionLists(cluster.lab, cluster.bob);

      cluster.bob.powerCut();

      for (String log : LOGS) {
        cluster.await(log + " shows a write", () -> client.log(log).contains("written"));
        assertEquals("interrupted\ninterrupted\nwritten", client.log(log).strip());
      }
    }
  }

  private static void awaitQueries(DatabaseLab cluster, LabHost primary) {
    String count = "select count(*) from pg_stat_activity where wait_event = 'PgSleep'";
    cluster.await("both queries run", () -> localSql(primary, count).equals("2"));
  }
}
