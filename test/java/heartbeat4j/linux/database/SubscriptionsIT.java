package heartbeat4j.linux.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.cluster.ProgramErrors;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.Requirement;
import heartbeat4j.protocol.replication.model.UnmetCondition.Kind;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** A real primary makes its subscriptions wait for the replica. */
class SubscriptionsIT extends ServerPair {
  private static final String VALUES =
      "SELECT string_agg(subsynccommit, ' ' ORDER BY subname) FROM pg_subscription";

  @Test
  void laterSubscriptionsOfAllDatabasesAreRaisedWhileTheReplicaStalls() throws IOException {
    alice.sql("CREATE DATABASE \"o'shop\"");
    alice.await(it -> it.primary().isPresent() && !it.readiness().has(Kind.NOT_CHECKED));
    subscribe("postgres", "a", "remote_write");
    subscribe("o'shop", "\"b's\"", "off");
    subscribe("o'shop", "c", "remote_apply");
    alice.done(new DriverOperation.Require(Requirement.BLOCKED));

    assertTrue(alice.inspect().readiness().has(Kind.COMMITS_DO_NOT_WAIT));
    alice.await(it -> !it.readiness().has(Kind.COMMITS_DO_NOT_WAIT));

    assertEquals("on on remote_apply", alice.sql(VALUES));
  }

  @Test
  void subscriptionWhoseCreationHasWaitedForTheReplicaIsRaised() throws Exception {
    alice.done(new DriverOperation.Require(Requirement.BLOCKED));
    alice.await(
        it -> it.primary().filter(p -> p.requirement().equals(Requirement.BLOCKED)).isPresent());
    alice.sql("SET synchronous_commit = local; INSERT INTO rows VALUES (1)");
    String create = "CREATE SUBSCRIPTION a CONNECTION '' PUBLICATION p WITH (connect = false)";
    Process client = alice.client("psql", "-Xc", create).withoutOutput().start();
    String waiting = " FROM pg_stat_activity WHERE wait_event = 'SyncRep'";
    for (long start = System.nanoTime(); alice.sql("SELECT pid" + waiting).isEmpty(); ) {
      assertTrue(client.isAlive() && ClusterProcesses.pause(start, PostgresqlNode.TIMEOUT));
    }
    alice.inspect();

    alice.sql("SELECT pg_cancel_backend(pid)" + waiting);
    assertTrue(client.waitFor(PostgresqlNode.TIMEOUT));

    assertTrue(alice.inspect().readiness().has(Kind.COMMITS_DO_NOT_WAIT));
    awaitTrue("the value is raised", () -> alice.sql(VALUES).equals("on"));
  }

  @Test
  void lockedCatalogDelaysOnlyTheChange() throws IOException {
    subscribe("postgres", "a", "on");
    alice.await(it -> it.primary().isPresent());
    String monitor = "SELECT min(backend_start) FROM pg_stat_replication";
    String session = alice.sql(monitor);
    alice.sql("ALTER SUBSCRIPTION a SET (synchronous_commit = off)");
    startSleepingSession(alice, "LOCK pg_subscription; SELECT pg_sleep(600)");
    alice.sql("INSERT INTO rows VALUES (1)");

    assertEquals(Activity.READY, alice.inspect().activity());
    assertEquals(Activity.READY, alice.inspect().activity());
    assertEquals(session, alice.sql(monitor));

    alice.sql("SELECT pg_cancel_backend(pid) FROM pg_stat_activity WHERE wait_event = 'PgSleep'");
    awaitTrue("the value is raised", () -> alice.sql(VALUES).equals("on"));
  }

  private void subscribe(String database, String name, String value) throws IOException {
    String statement =
        ("CREATE SUBSCRIPTION %s CONNECTION '' PUBLICATION p"
                + " WITH (connect = false, synchronous_commit = %s)")
            .formatted(name, value);
    ProgramErrors.outputOf(
        "psql", alice.client("psql", "-Xc", statement, database).run(PostgresqlNode.TIMEOUT));
  }
}
