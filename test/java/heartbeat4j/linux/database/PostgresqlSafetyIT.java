package heartbeat4j.linux.database;

import static heartbeat4j.linux.database.PostgresqlNode.ALICE;
import static heartbeat4j.linux.database.PostgresqlNode.BOB;
import static heartbeat4j.linux.database.PostgresqlNode.TIMEOUT;
import static heartbeat4j.linux.database.PostgresqlNode.shell;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.cluster.ConnectionStrings;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.linux.database.cluster.ProgramErrors;
import heartbeat4j.linux.database.cluster.PsqlSession;
import heartbeat4j.linux.database.cluster.SourceServer;
import heartbeat4j.linux.database.cluster.TimelineHistory;
import heartbeat4j.linux.database.cluster.WalDirectory;
import heartbeat4j.linux.database.settings.ManagedSettings;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.DriverOperation.Checkpoint;
import heartbeat4j.protocol.replication.model.DriverOperation.Compare;
import heartbeat4j.protocol.replication.model.DriverOperation.Copy;
import heartbeat4j.protocol.replication.model.DriverOperation.Outcome;
import heartbeat4j.protocol.replication.model.DriverOperation.Promote;
import heartbeat4j.protocol.replication.model.DriverOperation.Require;
import heartbeat4j.protocol.replication.model.DriverOperation.Rewind;
import heartbeat4j.protocol.replication.model.DriverOperation.Start;
import heartbeat4j.protocol.replication.model.DriverOperation.Stop;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.Requirement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The driver with real servers, after ill-timed crashes and an operator's changes. */
@Tag("services")
@Tag("routine")
class PostgresqlSafetyIT {
  @TempDir static Path shared;

  @TempDir(factory = PostgresqlDriverIT.InMemory.class)
  Path directory;

  private PostgresqlNode alice;
  private PostgresqlNode bob;

  @BeforeEach
  void createPrimary() throws IOException {
    alice = new PostgresqlNode(directory, ALICE);
    bob = new PostgresqlNode(directory, BOB);
    alice.createPrimary(shared.resolve("alice"));
  }

  @AfterEach
  void stopServers() throws IOException {
    if (bob != null) {
      alice.close();
      bob.close();
    }
  }

  @Test
  void crashDuringPromotionLeavesReplicaThatGetsNewTimeline() throws IOException {
    bob.copyAndFollow(alice);
    alice.crash();
    LogPosition fork = bob.crash().logEnd();
    // The promotion has removed the signal, and has written no record yet.
    Files.delete(bob.cluster().standbySignal());

    assertEquals(Data.REPLICA, bob.inspect().data());
    bob.done(new Start());
    assertEquals(Data.REPLICA, bob.await(Activity.READY).data());
    bob.promote();

    assertEquals(fork.timeline() + 1, bob.inspect().logEnd().timeline());
    assertEquals(Data.PRIMARY, bob.crash().data());
  }

  @Test
  void crashAfterTheHistoryFileOfAPromotionStillLetsTheFormerPrimaryReturn() throws IOException {
    bob.copyAndFollow(alice);
    alice.sql("INSERT INTO rows VALUES (1)");
    bob.catchUp(alice);
    LogPosition fork = bob.crash().logEnd();
    alice.sql("INSERT INTO rows VALUES (2)");
    String offset = WalDirectory.formatOffset(fork.offset());
    String segment = alice.sql("SELECT substr(pg_walfile_name('" + offset + "'), 9)");
    alice.crash();
    Path log = bob.cluster().walDirectory();
    shell("cd %1$s && cp -a 00000001%2$s 00000002%2$s".formatted(log, segment));
    bob.cluster()
        .write(log.resolve(TimelineHistory.fileName(2)), "1\t" + offset + "\n", "rw-------");
    Files.delete(bob.cluster().standbySignal());

    assertEquals(fork, bob.inspect().logEnd());
    bob.done(new Start());
    bob.await(Activity.READY);
    bob.promote();
    bob.done(new Checkpoint());
    alice.done(new Rewind(bob.source()));
    alice.forgetPositions();
    alice.follow(bob);

    assertEquals(3, alice.inspect().logEnd().timeline());
    assertEquals("1", alice.sql("SELECT count(*) FROM rows"));
  }

  @Test
  void targetOfAnEarlierRecoveryDoesNotEndTheReplay() throws IOException {
    alice.sql("ALTER SYSTEM SET recovery_target_name = 'nightly'");
    alice.configure("recovery_target_timeline = 'current'\n");
    bob.copyAndFollow(alice);
    alice.done(new Require(new Requirement.Replica(BOB)));
    alice.sql("SELECT pg_create_restore_point('nightly')");
    alice.sql("INSERT INTO rows VALUES (1)");
    LogPosition committed = alice.crash().logEnd();
    assertEquals(committed.timeline(), bob.inspect().logEnd().timeline());

    bob.forgetPositions();
    bob.promote();

    assertEquals("1", bob.sql("SELECT count(*) FROM rows"));
    alice.follow(bob);
  }

  @Test
  void replicaWithNewRecoveryTargetIsNotPromoted() throws IOException {
    bob.copyAndFollow(alice);

    bob.configure("recovery_target_name = 'nightly'\n");

    assertTrue(bob.failure(new Promote()).contains("recovery_target_name"));
  }

  @Test
  void replicaThatHasPausedForHigherLimitIsNotSetUpUntilItRestarts() throws IOException {
    bob.copyAndFollow(alice);
    bob.configure("max_connections = 120\n");
    alice.configure("max_connections = 120\n");
    alice.done(new Stop());
    alice.done(new Start());
    alice.await(Activity.READY);
    alice.sql("INSERT INTO rows VALUES (1)");
    long start = System.nanoTime();
    while (!bob.sql("SELECT pg_is_wal_replay_paused()").equals("t")) {
      assertTrue(ClusterProcesses.pause(start, TIMEOUT), "the replay has not paused");
    }

    DatabaseState paused = bob.inspect();
    assertEquals("", paused.upstream());
    assertFalse(paused.streaming());
    bob.follow(alice);

    assertEquals("1", bob.sql("SELECT count(*) FROM rows"));
    bob.sql("SELECT pg_wal_replay_pause()");
    assertTrue(bob.inspect().streaming(), "an operator's pause is respected");
  }

  @Test
  void replicaWhoseLogWasResetIsDamagedInsteadOfAhead() throws IOException {
    bob.copyAndFollow(alice);
    bob.done(new Stop());

    ProgramErrors.outputOf(
        "pg_resetwal", bob.cluster().program("pg_resetwal", "-f", "" + bob.data).run(TIMEOUT));

    DatabaseState state = bob.inspect();
    assertEquals(LogPosition.NONE, state.secured(), "the primary has " + alice.inspect().logEnd());
    assertEquals(Data.DAMAGED, state.data());
  }

  @Test
  void newDriverFindsPrimaryThatRefusesItsSession() throws IOException {
    alice.done(new Stop());
    Files.writeString(
        alice.instance.configDirectory().resolve("pg_hba.conf"), "local all all reject");
    alice.done(new Start());

    try (DatabaseDriver driver = new PostgresqlDriver(alice.instance)) {
      assertTrue(driver.inspect(alice.members).isRunningAsPrimary());
      assertEquals(DatabaseState.Activity.INACCESSIBLE, driver.inspect(alice.members).activity());
    }
  }

  @Test
  void ownerGetsNoFileInDirectoryOfRoot() throws IOException {
    Path foreign = Files.createDirectory(directory.resolve("root"));
    Path settings = new ManagedSettings(bob.cluster()).directory();
    shell("chown root: " + settings);
    bob.done(new Require(Requirement.BLOCKED));

    shell("mv %1$s %1$s.saved && ln -s %2$s %1$s".formatted(settings, foreign));
    assertTrue(
        bob.failure(new Require(Requirement.BLOCKED)).contains("denied for the server's user"));
    shell("rm %1$s && mv %1$s.saved %1$s".formatted(settings));

    bob.configure("data_directory = '%s/data'\n".formatted(foreign));
    assertTrue(bob.failure(new Copy(alice.source())).contains("must belong"));
    bob.configure("data_directory = '%s/parent/data'\n".formatted(foreign));
    assertTrue(bob.failure(new Copy(alice.source())).contains("must belong"));
    assertEquals(List.of(), List.of(foreign.toFile().list()));

    Path rules = Files.writeString(foreign.resolve("rules"), "of root\n");
    bob.configure("hba_file = '%s'\n".formatted(rules));
    assertThrows(
        IOException.class, () -> bob.setup.prepareHost(List.of("127.0.0.1"), TIMEOUT, "password"));
    assertEquals("of root\n", Files.readString(rules));
  }

  @Test
  void dataMustBelongToAnOwnerOfTheConfiguration() throws IOException {
    shell("chown nobody " + alice.instance.configFile());
    assertEquals(Activity.READY, alice.inspect().activity());
    alice.done(new Require(Requirement.NOBODY));

    shell("mkdir %1$s && chown nobody %1$s".formatted(bob.data));
    assertTrue(bob.failure(new Copy(alice.source())).contains("different owners"));
    Files.delete(bob.data);
  }

  @Test
  void linkInTheConfigurationNeitherRevealsNorReplacesFileOfRoot() throws IOException {
    Path secret = Files.writeString(directory.resolve("secret"), "of root\n");
    shell("chmod 600 " + secret);
    Files.createSymbolicLink(bob.instance.configDirectory().resolve("conf.d/link.conf"), secret);

    assertThrows(IOException.class, bob.setup::readConfigFiles);
    bob.setup.writeConfigFile("conf.d/link.conf", "# copied\n", "rw-------");

    assertEquals("of root\n", Files.readString(secret));
    assertEquals("# copied\n", bob.setup.readConfigFiles().get("conf.d/link.conf").text());
  }

  @Test
  void dataInDirectoryOfRootIsCopiedAndRewound() throws IOException {
    shell("mkdir -p %1$s/mount/data && chown postgres: %1$s/mount/data".formatted(directory));
    bob.configure("data_directory = '%s/mount/data'\n".formatted(directory));
    bob.copyAndFollow(alice);
    alice.done(new Stop());
    bob.promote();
    alice.follow(bob);
    alice.promote();
    alice.done(new Checkpoint());
    bob.sql("CREATE TABLE diverged ()");
    bob.done(new Stop());
    assertEquals(new Outcome.Diverged(), bob.run(new Compare(alice.source())));

    bob.done(new Rewind(alice.source()));

    bob.forgetPositions();
    assertEquals(3, bob.inspect().logEnd().timeline());
    bob.follow(alice);
    bob.catchUp(alice);
    assertEquals("t", bob.sql("SELECT to_regclass('diverged') IS NULL"));
  }

  @Test
  void operatorsTimeoutsEndNoSessionOfTheDriver() throws IOException {
    alice.configure(
        "statement_timeout = 500\n"
            + (alice.instance.version() >= 17 ? "transaction_timeout = 500\n" : ""));
    alice.done(new Stop());
    alice.done(new Start());
    String address = alice.await(Activity.READY).address();
    String local = ConnectionStrings.local(Postmaster.find(alice.cluster()).orElseThrow());
    String slow = "SELECT 1 FROM pg_sleep(0.6)";

    assertEquals(List.of(List.of("1")), PsqlSession.runOnce(alice.cluster(), local, slow, TIMEOUT));
    assertEquals(List.of(List.of("1")), SourceServer.query(bob.cluster(), address, slow));
    bob.copyAndFollow(alice);
  }

  @Test
  void ownAddressInAlterSystemIsAnObstacle() throws IOException {
    alice.sql("ALTER SYSTEM SET listen_addresses = '*'");
    assertEquals(List.of(), alice.setup.facts().obstacles());

    alice.sql("ALTER SYSTEM SET listen_addresses = 'localhost, 127.0.82.1'");

    assertTrue(alice.setup.facts().obstacles().toString().contains("listen_addresses"));
  }
}
