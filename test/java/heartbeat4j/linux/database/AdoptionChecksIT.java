package heartbeat4j.linux.database;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.linux.database.setup.ReplicaLog;
import heartbeat4j.protocol.replication.model.DriverOperation;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What {@code ha replica init} finds out about servers that something else has replicated. */
class AdoptionChecksIT extends ServerPair {
  @Test
  void leftoversAreNoManagerButASessionIs() throws IOException {
    Files.writeString(alice.data.resolve("patroni.dynamic.json"), "{}");
    alice.configure("shared_preload_libraries = 'repmgr'\nprimary_conninfo = 'host=bob'\n");
    assertEquals(List.of(), alice.setup.facts().conflicts());

    startSleepingSession(
        alice, "SELECT pg_sleep(600)", "--dbname=dbname=postgres application_name=repmgr");

    assertContains(
        "repmgr still controls the server, as it has a session",
        alice.setup.facts().conflicts().toString());
  }

  @Test
  void stoppedReplicaCanBeAdoptedWhileThePrimaryHasItsLog() throws IOException {
    bob.copyAndFollow(alice);
    bob.done(new DriverOperation.Stop());
    alice.sql("INSERT INTO rows VALUES (1)");
    assertEquals(Optional.empty(), findReasonToCopy());

    alice.sql("ALTER SYSTEM SET wal_keep_size = 0");
    reload(alice);
    for (int i = 0; i < 5; i++) {
      alice.sql("INSERT INTO rows VALUES (2); SELECT pg_switch_wal(); CHECKPOINT");
    }

    assertContains("alice no longer has the log", findReasonToCopy().orElseThrow());
  }

  @Test
  void replicaOfATwinOfThePrimaryHasDiverged() throws IOException {
    bob.copyAndFollow(alice);
    alice.done(new DriverOperation.Stop());
    PostgresqlNode.shell("cp -a %1$s %1$s.twin".formatted(alice.data));
    alice.setup.preparePrimary();
    alice.sql("INSERT INTO rows VALUES (1)");
    bob.catchUp(alice);
    bob.done(new DriverOperation.Stop());
    alice.done(new DriverOperation.Stop());

    PostgresqlNode.shell("rm -r %1$s; mv %1$s.twin %1$s".formatted(alice.data));
    alice.setup.preparePrimary();
    alice.sql("INSERT INTO rows SELECT generate_series(1, 1000)");

    assertEquals(Optional.of("it has changes that alice lacks"), findReasonToCopy());
  }

  private Optional<String> findReasonToCopy() throws IOException {
    return ReplicaLog.read(bob.cluster()).orElseThrow().findReasonToCopy(alice.cluster(), "alice");
  }
}
