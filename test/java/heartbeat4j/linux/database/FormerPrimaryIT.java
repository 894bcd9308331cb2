package heartbeat4j.linux.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.linux.database.data.ArchiveBacklog;
import heartbeat4j.linux.database.server.RecoveryProgress;
import heartbeat4j.linux.database.server.ServerControl;
import heartbeat4j.linux.database.settings.ReplicaTimeline;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.DriverOperation.Outcome;
import heartbeat4j.protocol.replication.model.Requirement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.LongPredicate;
import org.junit.jupiter.api.Test;

/**
 * A real server returns as a replica despite what is in its way, and leaves no gap in the archive.
 */
class FormerPrimaryIT extends ServerPair {
  @Test
  void rewindKeepsReadOnlyFilesAndMakesOthersWritable() throws IOException {
    failOverWithDivergence();
    PostgresqlNode.shell(
        "cd "
            + alice.data
            + " && chmod 400 postgresql.auto.conf global/pg_filenode.map"
            + " && echo own >note && chown root: base/1/PG_VERSION");
    PostgresqlNode.shell("cd %s && echo other >note && chmod 600 note".formatted(bob.data));

    assertContains(
        "base/1/PG_VERSION must be writable",
        alice.failure(new DriverOperation.Rewind(bob.source())));
    PostgresqlNode.shell("chown postgres: %s/base/1/PG_VERSION".formatted(alice.data));
    assertContains("note", alice.failure(new DriverOperation.Rewind(bob.source())));
    assertEquals(Data.PRIMARY, alice.inspect().data());
    PostgresqlNode.shell("chmod 644 %s/note".formatted(bob.data));

    rewindAndFollow();

    assertEquals("own\n", Files.readString(alice.data.resolve("note")));
    assertEquals(
        "r--------",
        PosixFilePermissions.toString(
            Files.getPosixFilePermissions(alice.data.resolve("postgresql.auto.conf"))));
  }

  @Test
  void rewindSucceedsAlthoughTheClientsHaveAllConnections() throws IOException {
    alice.sql("CREATE ROLE shop LOGIN");
    alice.sql("ALTER SYSTEM SET max_connections = 7");
    alice.done(new DriverOperation.Stop());
    alice.done(new DriverOperation.Start());
    alice.await(Activity.READY);
    failOverWithDivergence();
    Files.writeString(
        bob.instance.configDirectory().resolve("pg_hba.conf"),
        "host all shop all trust\n",
        StandardOpenOption.APPEND);
    reload(bob);
    awaitTrue(
        "a connection is reserved",
        () ->
            bob.sql("SELECT count(*) FROM pg_stat_activity WHERE application_name ~ 'reserved'")
                .equals("1"));
    String shop = "host=127.0.82.1 user=shop dbname=postgres";
    for (int i = 0; i < 3; i++) {
      startSleepingSession(bob, "SELECT pg_sleep(600)", "-d", shop);
    }
    assertContains(
        "reserved", bob.client("psql", "-Xc", "", "-d", shop).run(PostgresqlNode.TIMEOUT).errors());

    assertEquals(new Outcome.Diverged(), alice.run(new DriverOperation.Compare(bob.source())));
    rewindAndFollow();
  }

  @Test
  void replicasIgnoreAForeignTimelineInTheArchive() throws IOException {
    Path archive = createArchive();
    for (PostgresqlNode node : List.of(alice, bob)) {
      node.configure("restore_command = 'cp %s/%%f %%p'\n".formatted(archive));
    }
    bob.copyAndFollow(alice);
    bob.done(new DriverOperation.Stop());
    // The first forks before the replica's checkpoint, and the second after it.
    Files.writeString(archive.resolve("00000002.history"), "1\t0/100100\tno recovery target\n");
    Files.writeString(
        archive.resolve("00000003.history"),
        "1\t%s\tno recovery target\n".formatted(alice.sql("SELECT pg_current_wal_lsn()")));
    alice.sql("INSERT INTO rows VALUES (1)");

    bob.follow(alice);
    alice.done(new DriverOperation.Stop());
    bob.promote();
    bob.done(new DriverOperation.Require(Requirement.NOBODY));
    assertEquals(Optional.empty(), bob.cluster().config().value(ReplicaTimeline.SETTING));
    Files.writeString(archive.resolve("00000005.history"), "1\t0/100100\tno recovery target\n");

    // It is started before it knows the new timeline, as a third node is.
    String address = bob.inspect().address();
    alice.done(new DriverOperation.Follow(address));
    alice.await(Activity.READY);
    alice.done(new DriverOperation.Compare(bob.source()));
    assertEquals("", alice.inspect().upstream());
    alice.follow(bob);

    assertEquals(4, alice.inspect().secured().timeline());
    assertEquals("1", alice.sql("SELECT id FROM rows"));
  }

  @Test
  void hangingArchiverDelaysNoStopAndLeavesNoGap() throws IOException {
    Path archive = createArchive();
    String command =
        "if [ -e %1$s/down ]; then sleep 900; fi; test ! -e %1$s/%%f && cp %%p %1$s/%%f"
            .formatted(archive);
    for (PostgresqlNode node : List.of(alice, bob)) {
      node.configure("archive_mode = on\narchive_command = '%s'\n".formatted(command));
    }
    alice.done(new DriverOperation.Stop());
    alice.done(new DriverOperation.Start());
    alice.await(Activity.READY);
    bob.copyAndFollow(alice);
    Files.createFile(archive.resolve("down"));
    List<String> segments = new ArrayList<>();
    for (int i = 0; i < 3; i++) {
      alice.sql("INSERT INTO rows VALUES (1)");
      segments.add(alice.sql("SELECT pg_walfile_name(pg_switch_wal())"));
    }
    awaitUnarchivedFiles(alice, it -> it >= segments.size());
    awaitUnarchivedFiles(bob, it -> it == 0);
    ClusterProcesses.Entry postmaster = Postmaster.find(alice.cluster()).orElseThrow().process();

    alice.done(new DriverOperation.Stop());

    assertTrue(postmaster.isAlive(), "the stop has waited for the archiver, or has ended it");
    assertEquals(Activity.STOPPED, alice.inspect().activity());
    assertEquals(alice.inspect().logEnd(), bob.inspect().logEnd());
    bob.promote();
    alice.follow(bob);
    assertFalse(postmaster.isAlive());
    awaitUnarchivedFiles(alice, it -> it >= segments.size());

    Files.delete(archive.resolve("down"));

    awaitTrue("the backlog is archived", () -> !new ArchiveBacklog(alice.cluster()).exists());
    for (String segment : segments) {
      assertEquals(
          -1,
          Files.mismatch(archive.resolve(segment), bob.cluster().walDirectory().resolve(segment)));
    }
    awaitUnarchivedFiles(alice, it -> it == 0);
  }

  private static void awaitUnarchivedFiles(PostgresqlNode node, LongPredicate expected)
      throws IOException {
    node.driver.recheck(() -> {});
    node.await(it -> it.readiness().unarchivedFiles().stream().anyMatch(expected));
  }

  /** A server that still listens would leave clients without an answer when its address moves. */
  @Test
  void stopGivesASlowArchiverItsTimeSoThatTheServerExits() throws IOException {
    alice.configure("archive_mode = on\narchive_command = 'sleep 0.5'\n");
    alice.done(new DriverOperation.Stop());
    alice.done(new DriverOperation.Start());
    alice.await(Activity.READY);
    alice.sql("INSERT INTO rows VALUES (1)");
    ClusterProcesses.Entry postmaster = Postmaster.find(alice.cluster()).orElseThrow().process();
    long begin = System.nanoTime();

    alice.done(new DriverOperation.Stop());

    boolean limitReached = System.nanoTime() - begin >= ServerControl.ARCHIVER_WAIT_MAX.toNanos();
    assertTrue(limitReached || !postmaster.isAlive(), "the stop has not waited for the archiver");
  }

  @Test
  void progressOfARecoveryIsTheWorkOfItsProcess() throws IOException {
    bob.copyAndFollow(alice);
    bob.sql("SELECT pg_wal_replay_pause()");
    alice.sql("INSERT INTO rows SELECT generate_series(1, 300000)");
    RecoveryProgress progress = new RecoveryProgress();

    awaitTrue(
        "the replay is idle",
        () -> {
          progress.sample(Postmaster.find(bob.cluster()).orElseThrow());
          return progress.isIdle();
        });
    long before = progress.ticks();
    bob.sql("SELECT pg_wal_replay_resume()");

    awaitTrue(
        "the replay has worked",
        () -> {
          progress.sample(Postmaster.find(bob.cluster()).orElseThrow());
          return progress.ticks() > before;
        });
  }

  private Path createArchive() throws IOException {
    Path archive = directory.resolve("archive");
    PostgresqlNode.shell("install -d -o postgres " + archive);
    return archive;
  }

  /** Afterwards, bob is the primary, and alice is stopped with a row that bob lacks. */
  private void failOverWithDivergence() throws IOException {
    alice.done(new DriverOperation.Require(Requirement.NOBODY));
    bob.copyAndFollow(alice);
    bob.done(new DriverOperation.Stop());
    alice.sql("INSERT INTO rows VALUES (1)");
    alice.crash();
    bob.done(new DriverOperation.Start());
    bob.await(Activity.READY);
    bob.promote();
    bob.done(new DriverOperation.Checkpoint());
  }

  private void rewindAndFollow() throws IOException {
    alice.done(new DriverOperation.Rewind(bob.source()));
    alice.forgetPositions();
    alice.follow(bob);
    assertEquals("0", alice.sql("SELECT count(*) FROM rows"));
  }
}
