package heartbeat4j.linux.database;

import static heartbeat4j.linux.database.PostgresqlNode.shell;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;

import heartbeat4j.linux.database.data.ArchiveBacklog;
import heartbeat4j.linux.database.setup.SettingsChange;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.Requirement;
import heartbeat4j.protocol.replication.model.UnmetCondition.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** How real servers, and the driver in their place, run the operator's commands. */
class OperatorCommandsIT extends ServerPair {
  private Path archive;

  /** It lasts longer than any wait of a test, and ends when the test's directory is removed. */
  private String hang;

  @BeforeEach
  void createArchive() throws IOException {
    archive = directory.resolve("archive");
    shell("install -d -o postgres " + archive);
    hang = "touch %1$s/called; while test -e %1$s; do sleep 1; done".formatted(archive);
  }

  @Test
  void hangingCommandsHoldUpNeitherTheStartNorThePromotion() throws IOException {
    Path late = bob.instance.configDirectory().resolve("conf.d/zzz.conf");
    Files.writeString(late, "recovery_end_command = ': \u00e4\\n%s'\n".formatted(hang));
    bob.configure("archive_cleanup_command = '%s'\n".formatted(hang));
    bob.copyAndFollow(alice);
    bob.sql("ALTER SYSTEM SET restore_command = '%s'".formatted(hang));
    alice.sql("INSERT INTO rows VALUES (1); CHECKPOINT");
    bob.catchUp(alice);
    bob.sql("CHECKPOINT");
    bob.done(new DriverOperation.Stop());

    bob.follow(alice);
    assertFalse(bob.inspect().readiness().has(Kind.SETTING_OVERRIDDEN));
    bob.sql("ALTER SYSTEM SET work_mem = '5MB'");
    alice.crash();
    bob.promote();

    assertEquals("1", bob.sql("SELECT id FROM rows"));
    assertContains("continuing without restore_command for 00000002.history", bob.log());
    assertContains("continuing without recovery_end_command", bob.log());
    awaitTrue("the primary has no wrapper", () -> bob.sql("SHOW restore_command").equals(hang));
  }

  @Test
  void commandThatHangsBeforeItIsWrappedIsEnded() throws IOException {
    bob.copyAndFollow(alice);
    alice.crash();
    bob.configure("restore_command = '%s'\n".formatted(hang));
    reload(bob);
    shell("until test -e %s/called; do sleep 0.1; done".formatted(archive));

    bob.await(Activity.STOPPED);

    bob.done(new DriverOperation.Start());
    bob.await(Activity.READY);
    bob.promote();
  }

  @Test
  void replicaGetsItsLogFromASlowArchive() throws IOException {
    bob.configure("restore_command = 'sleep 1; cp \"%s/%%f\" \"%%p\"'\n".formatted(archive));
    bob.copyAndFollow(alice);
    bob.done(new DriverOperation.Stop());
    for (int i = 0; i < 2; i++) {
      alice.sql("INSERT INTO rows VALUES (1)");
      String segment = alice.sql("SELECT pg_walfile_name(pg_switch_wal())");
      shell("cp -p %s/pg_wal/%s %s".formatted(alice.data, segment, archive));
    }
    alice.crash();

    bob.done(new DriverOperation.Start());

    bob.await(Activity.READY);
    awaitTrue("the rows arrive", () -> bob.sql("SELECT count(*) FROM rows").equals("2"));
  }

  @Test
  void restoreOfABackupWaitsForItsCommand() throws IOException {
    bob.configure("restore_command = 'sleep 0.2; cp %s/%%f %%p'\n".formatted(archive));
    bob.copyAndFollow(alice);
    bob.done(new DriverOperation.Stop());
    alice.sql("INSERT INTO rows VALUES (1)");
    String segment = alice.sql("SELECT pg_walfile_name(pg_switch_wal())");
    shell("cp -p %s/pg_wal/%s %s".formatted(alice.data, segment, archive));
    shell(
        "cd %s && rm heartbeat.commands && mv standby.signal recovery.signal".formatted(bob.data));

    // In newer versions, single-user mode fails as a hot standby.
    String offline = "--hot_standby=off";
    String config = "--config_file=" + bob.instance.configFile();
    String output =
        bob.cluster()
            .program("postgres", "--single", "-D", "" + bob.data, config, offline, "postgres")
            .withInput("SELECT count(*) FROM rows\n".getBytes(UTF_8))
            .withErrorsInOutput()
            .run(PostgresqlNode.TIMEOUT)
            .text();

    assertContains("count = \"1\"", output);
    bob.forgetPositions();
  }

  @Test
  void hangingPassphraseCommandHoldsUpNoReload() throws IOException {
    shell(
        ("cd %s && openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=bob"
                + " -passout pass:secret -keyout key -out crt && chown postgres key crt")
            .formatted(archive));
    bob.configure(
        """
        ssl = on
        ssl_cert_file = '%1$s/crt'
        ssl_key_file = '%1$s/key'
        ssl_passphrase_command = 'if test -e %1$s/down; then %2$s; fi; echo secret'
        ssl_passphrase_command_supports_reload = on
        """
            .formatted(archive, hang));
    bob.copyAndFollow(alice);
    Files.createFile(archive.resolve("down"));
    reload(bob);

    assertEquals("t", bob.sql("SELECT pg_is_in_recovery()"));
    awaitTrue("it is ended", () -> bob.log().contains("SSL configuration was not reloaded"));
  }

  @Test
  void commandsGetTheEnvironmentOfTheServer() throws IOException {
    Path tool = archive.resolve("store");
    Files.writeString(tool, "#!/bin/sh\nexec /bin/cp \"$@\"\n");
    shell("chmod 755 " + tool);
    Files.writeString(
        alice.instance.configDirectory().resolve("environment"),
        "PATH = '%1$s'\nArchive = '%1$s' # comment\n".formatted(archive));
    Files.writeString(archive.resolve("00000002.history"), "1\t0/100100\tno recovery target\n");
    alice.configure("archive_mode = on\narchive_command = 'exit 1'\n");
    alice.done(new DriverOperation.Stop());
    alice.done(new DriverOperation.Start());
    alice.await(Activity.READY);
    alice.sql("INSERT INTO rows VALUES (1)");
    String segment = alice.sql("SELECT pg_walfile_name(pg_switch_wal())");
    alice.crash();
    alice.configure(
        """
        archive_mode = on
        archive_command = 'store %p "${Archive:?}/%f"'
        restore_command = 'store "${Archive:?}/%f" %p'
        """);

    new ArchiveBacklog(alice.cluster()).save();
    alice.done(new DriverOperation.BeginTimeline(1));

    assertEquals(3, alice.inspect().logEnd().timeline());
    awaitTrue("the backlog is archived", () -> Files.exists(archive.resolve(segment)));
  }

  @Test
  void promotionWithAnArchiveLeavesNoRestartPending() throws IOException {
    bob.configure("restore_command = 'cp %s/%%f %%p'\n".formatted(archive));
    bob.copyAndFollow(alice);
    bob.promote();
    bob.done(new DriverOperation.Require(Requirement.NOBODY));
    String pending = "SELECT name FROM pg_settings WHERE pending_restart";
    awaitTrue("the server has reloaded", () -> !bob.sql(pending).isEmpty());

    assertEquals(
        Optional.empty(), new SettingsChange(bob.instance, bob.members).findPendingRestart());
  }

  @Test
  void restartStartsAPrimaryOnlyWhileItsNodeRunsTheGroup() throws IOException {
    SettingsChange change = new SettingsChange(alice.instance, alice.members);
    change.restart(() -> true);
    alice.await(Activity.READY);

    assertThrows(IOException.class, () -> change.restart(() -> false));

    assertEquals(Activity.STOPPED, alice.inspect().activity());
  }

  @Test
  void hangingArchiveDoesNotPreventANewTimeline() throws IOException {
    alice.configure("restore_command = '%s'\n".formatted(hang));

    alice.done(new DriverOperation.BeginTimeline(2));

    assertEquals(3, alice.inspect().logEnd().timeline());
  }
}
