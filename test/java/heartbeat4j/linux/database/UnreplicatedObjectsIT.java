package heartbeat4j.linux.database;

import static heartbeat4j.linux.database.PostgresqlNode.shell;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.protocol.replication.model.DriverOperation.Copy;
import heartbeat4j.protocol.replication.model.DriverOperation.Start;
import heartbeat4j.protocol.replication.model.DriverOperation.Stop;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import heartbeat4j.protocol.replication.model.UnmetCondition.Kind;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;

/** Real servers report their tablespaces and slots, and the remedies remove them. */
class UnreplicatedObjectsIT extends ServerPair {
  @Test
  void tablespaceIsReportedUntilItsRemedyPermitsACopy() throws IOException {
    Path location = directory.resolve("fast");
    shell("install -d -o postgres -m 700 " + location);
    alice.sql("CREATE TABLESPACE \"Bob's\" LOCATION '%s'".formatted(location));
    alice.sql("ALTER TABLE rows SET TABLESPACE \"Bob's\"");

    UnmetCondition warning = awaitCondition(alice, Kind.TABLESPACE);
    assertEquals("\"Bob's\"", warning.cause());
    assertContains("has tablespaces", bob.failure(new Copy(alice.source())));

    alice.sql(warning.remedy().advice().replaceFirst(".*(ALTER TABLE) \\(.*?\\)(.*?);.*", "$1$2"));
    follow(alice, warning);
    bob.copyAndFollow(alice);
  }

  @Test
  void onlyLogicalSlotsOfAPrimaryAreANote() throws IOException {
    alice.configure("wal_level = logical\n");
    alice.done(new Stop());
    alice.done(new Start());
    alice.await(it -> it.primary().isPresent());
    alice.sql("SELECT pg_create_physical_replication_slot('barman', true)");
    alice.sql("SELECT pg_create_logical_replication_slot('debezium', 'pgoutput')");
    startSleepingSession(
        alice,
        "SELECT pg_create_logical_replication_slot('copy', 'pgoutput', true), pg_sleep(600)");

    UnmetCondition note = awaitCondition(alice, Kind.SLOT_ON_PRIMARY);

    assertEquals("debezium", note.cause());
    assertFalse(note.kind().isWarning());
  }

  @Test
  void unreadSlotBecomesAWarningBeforeTheDiskIsFull() throws IOException {
    Path disk = directory.resolve("disk");
    shell(
        "mkdir %1$s && mount -t tmpfs -o size=150M,uid=postgres,mode=755 none %1$s"
            .formatted(disk));
    try {
      bob.configure("data_directory = '%s/data'\n".formatted(disk));
      bob.copyAndFollow(alice);
      bob.sql("SELECT pg_create_physical_replication_slot('forgotten', true)");
      awaitCondition(bob, Kind.SLOT_UNREAD);

      for (int i = 0; i < 40; i++) {
        alice.sql("SELECT pg_logical_emit_message(false, '', ''), pg_switch_wal()");
      }
      bob.catchUp(alice);
      reload(bob);

      UnmetCondition warning = awaitCondition(bob, Kind.SLOT_RETAINS_LOG);
      assertEquals("forgotten with at least 32 MB", warning.cause());
      assertFalse(bob.inspect().readiness().has(Kind.SLOT_UNREAD));
      follow(bob, warning);
    } finally {
      bob.close();
      shell("umount -l " + disk);
    }
  }

  private static UnmetCondition awaitCondition(PostgresqlNode node, Kind kind) throws IOException {
    return node.await(it -> it.readiness().has(kind)).readiness().unmet().stream()
        .filter(it -> it.kind() == kind)
        .findFirst()
        .orElseThrow();
  }

  private static void follow(PostgresqlNode node, UnmetCondition condition) throws IOException {
    String socket = Postmaster.find(node.cluster()).orElseThrow().socketDirectory();
    shell("cd / && PGHOST=" + socket + " " + condition.remedy().command());
    node.await(it -> !it.readiness().unmet().contains(condition));
  }
}
