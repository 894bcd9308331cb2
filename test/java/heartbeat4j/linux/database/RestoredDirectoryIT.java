package heartbeat4j.linux.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.database.cluster.ConnectionStrings;
import heartbeat4j.linux.database.cluster.ProgramErrors;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.DriverOperation.Outcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how the driver recognises a restored directory, and how it begins a timeline for one. */
@Tag("routine")
class RestoredDirectoryIT extends ServerPair {
  @Test
  void copyOfTheStoppedDirectoryIsOutdatedByTheNextStart() throws IOException {
    alice.done(new DriverOperation.Stop());
    PostgresqlNode.shell("cp -a %1$s %1$s.cold".formatted(alice.data));
    start(alice);
    alice.done(new DriverOperation.Stop());

    swapWith(".cold");
    assertTrue(alice.inspect().origin().replaced());

    swapWith(".cold");
    assertFalse(alice.inspect().origin().replaced());
  }

  @Test
  void backupIsNotStartedAndStaysReplacedAfterItsRecovery() throws IOException {
    String source =
        "--dbname=" + ConnectionStrings.source(alice.instance, alice.inspect().address());
    ProgramErrors.outputOf(
        "pg_basebackup",
        alice
            .cluster()
            .program("pg_basebackup", source, "-Ncfast", "-D", alice.data + ".backup")
            .run(PostgresqlNode.TIMEOUT));
    alice.done(new DriverOperation.Stop());

    swapWith(".backup");

    assertEquals(Data.RESTORING, alice.inspect().data());
    assertContains("being restored", alice.failure(new DriverOperation.Start()));
    String config = "--config_file=" + alice.instance.configFile();
    ProgramErrors.outputOf(
        "postgres",
        alice
            .cluster()
            .program("postgres", "--single", "-D", alice.data.toString(), config, "template1")
            .run(PostgresqlNode.TIMEOUT));
    assertEquals(Data.PRIMARY, alice.inspect().data());
    assertTrue(alice.inspect().origin().replaced());

    alice.done(new DriverOperation.BeginTimeline(0));
    assertFalse(alice.inspect().origin().replaced());
  }

  @Test
  void acceptedDataKeepsNoRecoveryTargetForItsBaseBackups() throws IOException {
    alice.done(new DriverOperation.Stop());
    Files.writeString(
        alice.data.resolve("postgresql.auto.conf"),
        """
        recovery_target_time = '2027-01-04 09:30:00+00'
        recovery_target_timeline = 'current'
        work_mem = '5MB'
        """);

    alice.done(new DriverOperation.BeginTimeline(0));

    String settings = Files.readString(alice.data.resolve("postgresql.auto.conf"));
    assertEquals("work_mem = '5MB'\n", settings);
  }

  @Test
  void replacedReplicaWithARecoveryTargetIsNeitherFollowedNorReplayed() throws IOException {
    bob.copyAndFollow(alice);
    bob.done(new DriverOperation.Stop());

    Files.delete(bob.data.resolve("pgsql_tmp.heartbeat"));
    Files.writeString(
        bob.data.resolve("postgresql.auto.conf"),
        "recovery_target_name = 'good'\nrecovery_target_action = shutdown\n");

    DatabaseState state = bob.inspect();
    assertEquals(Data.RESTORING, state.data());
    assertContains("recovery_target_action to promote", state.readiness().toString());
    String address = alice.inspect().address();
    assertContains("being restored", bob.failure(new DriverOperation.Follow(address)));
    assertContains("being restored", bob.failure(new DriverOperation.BeginTimeline(0)));
  }

  @Test
  void replicaThatIsPromotedByHandIsNotRewound() throws IOException {
    bob.copyAndFollow(alice);
    bob.promote();
    bob.done(new DriverOperation.Stop());

    assertInstanceOf(
        Outcome.ForeignHistory.class, bob.run(new DriverOperation.Rewind(alice.source())));

    assertEquals(2, bob.inspect().logEnd().timeline());
  }

  @Test
  void newTimelineFollowsThoseOfTheClusterAndTheArchiveAndReadsNoLogFromIt() throws IOException {
    Path archive = Files.createDirectory(directory.resolve("archive"));
    Files.writeString(archive.resolve("00000004.history"), "1\t0/100100\tno recovery target\n");
    alice.configure(
        "restore_command = 'case %%f in *.history) cp ''%s''/%%f %%p;; *) exit 200;; esac'\n"
                .formatted(archive)
            + "recovery_target_name = 'left by a restore'\n");
    alice.sql("INSERT INTO rows VALUES (1)");
    DatabaseState before = alice.crash();

    alice.done(new DriverOperation.BeginTimeline(3));

    DatabaseState after = alice.inspect();
    assertEquals(5, after.logEnd().timeline());
    assertTrue(after.contains(before.logEnd()), after::toString);
    start(alice);
    assertEquals("1", alice.sql("SELECT count(*) FROM rows"));
  }

  @Test
  void replicaBecomesAStoppedPrimaryWithAllItsLog() throws IOException {
    bob.copyAndFollow(alice);
    alice.sql("INSERT INTO rows VALUES (1)");
    bob.catchUp(alice);

    bob.done(new DriverOperation.BeginTimeline(2));

    DatabaseState state = bob.inspect();
    assertEquals(List.of(Data.PRIMARY, Activity.STOPPED), List.of(state.data(), state.activity()));
    assertEquals(3, state.logEnd().timeline());
    start(bob);
    assertEquals("1", bob.sql("SELECT count(*) FROM rows"));
  }

  @Test
  void signalOfAnInterruptedNewTimelineIsNoRestore() throws IOException {
    Path kept = alice.data.resolve("kept.signal");
    alice.configure("restore_command = 'cp recovery.signal kept.signal; exit 200'\n");
    alice.failure(new DriverOperation.BeginTimeline(0));

    Files.move(kept, alice.data.resolve("recovery.signal"));
    alice.configure("restore_command = ''\n");

    assertTrue(alice.inspect().data().isUsable());
    start(alice);
    assertFalse(Files.exists(alice.data.resolve("recovery.signal")));
  }

  private static void start(PostgresqlNode node) throws IOException {
    node.done(new DriverOperation.Start());
    node.await(Activity.READY);
  }

  private void swapWith(String suffix) throws IOException {
    PostgresqlNode.shell(
        "mv %1$s %1$s.x; mv %1$s%2$s %1$s; mv %1$s.x %1$s%2$s".formatted(alice.data, suffix));
    alice.forgetPositions();
  }
}
