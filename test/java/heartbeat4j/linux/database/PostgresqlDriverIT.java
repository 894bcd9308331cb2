package heartbeat4j.linux.database;

import static heartbeat4j.linux.database.PostgresqlNode.ALICE;
import static heartbeat4j.linux.database.PostgresqlNode.BOB;
import static heartbeat4j.linux.database.PostgresqlNode.PASSWORD;
import static heartbeat4j.linux.database.PostgresqlNode.shell;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.Libc;
import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.cluster.ConnectionStrings;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.linux.database.cluster.WalDirectory;
import heartbeat4j.linux.database.setup.PostgresqlSetup;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.DriverOperation.Checkpoint;
import heartbeat4j.protocol.replication.model.DriverOperation.Compare;
import heartbeat4j.protocol.replication.model.DriverOperation.Copy;
import heartbeat4j.protocol.replication.model.DriverOperation.Follow;
import heartbeat4j.protocol.replication.model.DriverOperation.Outcome;
import heartbeat4j.protocol.replication.model.DriverOperation.Require;
import heartbeat4j.protocol.replication.model.DriverOperation.Rewind;
import heartbeat4j.protocol.replication.model.DriverOperation.Source;
import heartbeat4j.protocol.replication.model.DriverOperation.Start;
import heartbeat4j.protocol.replication.model.DriverOperation.Stop;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.Requirement;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.Predicate;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/** The driver and the setup with two real servers on a loopback address. */
@Tag("services")
class PostgresqlDriverIT {
  private static final int SIGSTOP = 19;

  /** Holds a copy of the first new data directory, which saves the later runs of initdb. */
  @TempDir static Path shared;

  @TempDir(factory = InMemory.class)
  Path directory;

  private PostgresqlNode alice;
  private PostgresqlNode bob;

  /** On a disk, most of the time would go into fsync, whose effect these tests cannot observe. */
  static final class InMemory implements TempDirFactory {
    @Override
    public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context)
        throws IOException {
      Path memory = Path.of("/dev/shm");
      return Files.getFileStore(memory).getUsableSpace() > 4L << 30
          ? Files.createTempDirectory(memory, "postgresql")
          : Files.createTempDirectory("postgresql");
    }
  }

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
  void switchoverNeedsNoRewindAndFailoverDoes() throws IOException {
    assertEquals(Data.NONE, bob.inspect().data());
    bob.copyAndFollow(alice);
    alice.done(new Require(new Requirement.Replica(BOB)));
    awaitPrimary(alice, it -> it.sessionOf(BOB).filter(one -> one.synchronous()).isPresent());
    alice.sql("INSERT INTO rows VALUES (1)");

    alice.done(new Stop());
    assertEquals(alice.inspect().logEnd(), bob.inspect().logEnd());
    bob.promote();
    alice.done(new Compare(bob.source()));
    alice.follow(bob);
    assertEquals(2, alice.inspect().logEnd().timeline());

    alice.done(new Stop());
    bob.sql("INSERT INTO rows VALUES (2)");
    bob.crash();
    alice.done(new Start());
    alice.promote();
    assertEquals(new Outcome.Diverged(), bob.run(new Compare(alice.source())));
    alice.done(new Checkpoint());
    alice.sql("REVOKE ALL ON FUNCTION pg_stat_file(text, boolean) FROM heartbeat_replication");
    assertContains("permission denied", bob.failure(new Rewind(alice.source())));
    assertEquals(Data.PRIMARY, bob.inspect().data());
    alice.setup.preparePrimary();
    bob.done(new Rewind(alice.source()));
    bob.forgetPositions();

    assertEquals(Data.REPLICA, bob.inspect().data());
    bob.follow(alice);
    assertEquals("1", bob.sql("SELECT string_agg(id::text, ',') FROM rows"));
  }

  @Test
  void logThatEndsWithinARecordFollowsAnIdleNewTimeline() throws IOException {
    bob.copyAndFollow(alice);
    bob.done(new Stop());
    String segment =
        alice.sql(
            "SELECT pg_walfile_name(pg_logical_emit_message(true, '', repeat('x', 3000000)))");
    alice.crash();
    Files.delete(alice.cluster().walDirectory().resolve(segment));
    alice.forgetPositions();
    shell("cp -p " + alice.data + "/pg_wal/0* " + bob.data + "/pg_wal");
    bob.done(new Start());
    bob.await(Activity.READY);
    bob.promote();

    alice.done(new Compare(bob.source()));
    alice.follow(bob);

    assertEquals(2, alice.inspect().secured().timeline());
  }

  /** The rules recognise this stall by the timeline and the secured position. */
  @Test
  void replicaThatAwaitsTheRestOfARecordFromAPromotedUpstreamNeedsARestart() throws IOException {
    alice.configure("autovacuum = off\n");
    bob.copyAndFollow(alice);
    // Its periodic record would flush the last page too.
    String writer = "SELECT pid FROM pg_stat_activity WHERE backend_type = 'background writer'";
    Libc.signal(Long.parseLong(alice.sql(writer)), SIGSTOP);
    long segmentEnd = (alice.inspect().secured().offset() / (1 << 20) + 2) << 20;
    long bytes = segmentEnd - alice.inspect().secured().offset();
    // With the page headers, the record ends on the first page of a segment that bob never gets.
    String unfinished =
        "SELECT pg_logical_emit_message(true, '', repeat('x', %d)), pg_sleep(600)".formatted(bytes);
    Process client = alice.client("psql", "-Xc", unfinished).withoutOutput().start();
    try {
      bob.await(it -> it.logEnd().offset() == segmentEnd);
      alice.crash();
    } finally {
      HelperProcess.kill(client);
    }
    alice.done(new Follow("127.0.82.1:1"));
    alice.await(Activity.READY);
    alice.promote();
    bob.await(_ -> logHas(bob, "is ahead of the WAL flush position"));
    assertEquals(1, bob.inspect().secured().timeline());

    bob.done(new Stop());
    bob.follow(alice);

    assertEquals(2, bob.inspect().secured().timeline());
  }

  private static boolean logHas(PostgresqlNode node, String text) {
    try {
      return node.log().contains(text);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @Test
  void serverWhoseDirectoryIsEmptiedIsStillFoundAndStopped() throws IOException {
    alice.await(Activity.READY);
    ClusterProcesses.Entry postmaster = Postmaster.find(alice.cluster()).orElseThrow().process();

    shell("rm -r " + alice.data + "/*");

    DatabaseState state = alice.inspect();
    assertEquals(Data.NONE, state.data());
    assertTrue(state.isRunning());
    alice.done(new Stop());
    assertFalse(postmaster.canRun());
    assertEquals(List.of(), alice.runningProcesses());
  }

  @Test
  void crashedReplicaBeyondTheForkIsRewound() throws IOException {
    bob.copyAndFollow(alice);
    alice.done(new Stop());
    bob.catchUp(alice);
    Path saved = alice.data.resolveSibling("saved");
    shell("cp -a " + alice.data + " " + saved);
    alice.done(new Start());
    bob.sql("SELECT pg_wal_replay_pause()");
    alice.sql("INSERT INTO rows VALUES (1)");
    LogPosition inserted = alice.inspect().secured();
    bob.await(it -> it.logEnd().hasReached(inserted));
    bob.crash();
    alice.done(new Stop());
    shell("rm -r " + alice.data + " && mv " + saved + " " + alice.data);
    alice.forgetPositions();
    alice.done(new Follow("127.0.82.1:" + bob.port));
    alice.promote();
    alice.done(new Checkpoint());

    bob.done(new Rewind(alice.source()));

    bob.forgetPositions();
    bob.follow(alice);
    assertEquals("0", bob.sql("SELECT count(*) FROM rows"));
  }

  @Test
  void requirementReplacesOverridesAndHazardsAreReported() throws Exception {
    alice.sql("ALTER SYSTEM SET synchronous_standby_names = '*'");
    alice.sql("ALTER SYSTEM SET fsync = off");
    alice.sql("SELECT pg_reload_conf()");
    DatabaseState.Primary overridden = awaitPrimary(alice, it -> it.hazard().isPresent());
    assertEquals(new Requirement.Foreign("*"), overridden.requirement());
    assertEquals(Optional.of("fsync is off"), overridden.hazard());

    alice.sql("ALTER SYSTEM RESET fsync");
    alice.done(new Require(Requirement.BLOCKED));
    awaitPrimary(alice, it -> it.requirement().equals(Requirement.BLOCKED));
    alice.done(new Checkpoint());
    Process commit = alice.client("psql", "-c", "INSERT INTO rows VALUES (1)").start();
    awaitPrimary(alice, it -> it.waitingCommits() == 1);
    alice.done(new Require(Requirement.NOBODY));
    assertEquals(0, commit.waitFor());

    String other = "replication=database dbname=postgres application_name=ALICE.example-1";
    Process client = alice.client("psql", "-d", other).start();
    assertEquals(List.of(), awaitPrimary(alice, it -> it.hazard().isPresent()).sessions());
    HelperProcess.kill(client);

    shell("echo \"synchronous_standby_names = ''\" >> " + alice.instance.configFile());
    assertContains("remove it there", alice.failure(new Require(Requirement.BLOCKED)));
  }

  @Test
  void failuresOfTheServerAreToldFromThoseOfTheInspection() throws IOException {
    alice.inspect();
    long backend = Long.parseLong(monitorSessions("min(pid)"));
    Libc.signal(backend, SIGSTOP);
    assertEquals(Activity.UNRESPONSIVE, alice.inspect().activity());
    assertEquals("1", monitorSessions("count(*)"));
    Libc.signal(backend, ClusterProcesses.SIGCONT);
    assertEquals(Activity.READY, alice.inspect().activity());

    // A backend that cannot notice the death of its postmaster.
    Libc.signal(backend, SIGSTOP);
    alice.signalPostmaster(Libc.SIGKILL);
    assertEquals(Data.PRIMARY, alice.await(Activity.STOPPED).data());
    alice.done(new Stop());
    assertEquals(List.of(), alice.runningProcesses());
    Process reused = alice.cluster().asOwner(List.of("sleep", "60")).start();
    shell("sed -i 1s/.*/" + reused.pid() + "/ " + alice.data + "/postmaster.pid " + lockFile());
    assertEquals(Activity.STOPPED, alice.inspect().activity());
    alice.configure("shared_buffers = nonsense\n");
    assertContains("contains errors", alice.failure(new Start()));
    alice.configure("");
    alice.done(new Start());
    alice.await(Activity.READY);
    assertTrue(reused.isAlive());
    HelperProcess.kill(reused);

    alice.done(new Stop());
    Files.writeString(
        alice.instance.configDirectory().resolve("pg_hba.conf"), "local all all reject");
    alice.done(new Start());
    DatabaseState refusing = alice.await(it -> it.readiness().has(UnmetCondition.Kind.NO_SESSION));
    assertEquals(Activity.INACCESSIBLE, refusing.activity());
    assertContains("pg_hba.conf", refusing.readiness().unmet().getFirst().cause());

    alice.done(new Stop());
    assertEquals(Data.PRIMARY, alice.inspect().data());
    shell("printf damage | dd bs=1 seek=20 conv=notrunc of=" + alice.cluster().controlFile());
    assertEquals(Data.DAMAGED, alice.inspect().data());
    shell("rm -r " + alice.data + "/*");
    assertEquals(Data.NONE, alice.inspect().data());
  }

  private String monitorSessions(String column) throws IOException {
    return alice.sql("SELECT " + column + " FROM pg_stat_replication");
  }

  private String lockFile() {
    return alice.data.resolveSibling(".s.PGSQL." + alice.port + ".lock").toString();
  }

  @Test
  void copyKeepsTheFormerDataAndRaisesTheLimits() throws IOException {
    alice.done(new Stop());
    alice.configure("max_connections = 120\nmax_locks_per_transaction = 70\n");
    alice.done(new Start());
    alice.sql("ALTER SYSTEM SET primary_conninfo = 'host=127.0.82.2'");
    bob.createPrimary(shared.resolve("bob"));
    assertContains("running", bob.failure(new Copy(alice.source())));
    assertContains("primary", bob.failure(new Follow(alice.source().address())));
    bob.done(new Stop());
    assertInstanceOf(Outcome.NeedsCopy.class, bob.run(new Compare(alice.source())));
    Source source = alice.source();
    assertContains(
        "system identifier",
        bob.failure(new Copy(new Source(source.address(), "1", source.position()))));
    assertContains(
        "before",
        bob.failure(
            new Copy(new Source(source.address(), source.systemId(), new LogPosition(2, 0)))));
    Files.writeString(bob.cluster().rewindMarker(), "");
    assertEquals(Data.DAMAGED, bob.inspect().data());
    assertContains("damaged", bob.failure(new Start()));
    Path staging = bob.cluster().sibling(".copying");
    String from = "-d" + ConnectionStrings.source(bob.instance, source.address());
    Process orphan =
        bob.cluster().program("pg_basebackup", "-cfast", "-r32k", "-D" + staging, from).start();
    bob.await(_ -> Files.exists(staging.resolve("backup_label")));

    String remark = bob.done(new Copy(source));

    assertFalse(orphan.isAlive());
    Path former = Path.of(remark.substring(remark.indexOf('/')));
    assertTrue(Files.exists(former.resolve("global/pg_control")), remark);
    bob.forgetPositions();
    assertEquals(source.address(), bob.inspect().upstream());
    bob.follow(alice);
    assertEquals("120", bob.sql("SHOW max_connections"));

    bob.done(new Stop());
    alice.sql("ALTER SYSTEM SET wal_keep_size = 0");
    alice.sql("SELECT pg_reload_conf()");
    alice.sql("SELECT pg_logical_emit_message(true, '', repeat('x', 3000000))");
    alice.done(new Checkpoint());
    assertInstanceOf(Outcome.NeedsCopy.class, bob.run(new Compare(alice.source())));

    bob.done(new Start());
    bob.await(Activity.READY);
    bob.promote();
    bob.done(new Stop());
    bob.done(new Start());
    bob.await(Activity.READY);
    assertEquals("120", bob.sql("SHOW max_connections"));
  }

  @Test
  void setupIsRepeatableAndLogsNeitherPasswordNorInspections() throws IOException {
    alice.configure("log_statement = all\nlog_duration = on\nlog_replication_commands = on\n");
    Path rules = alice.instance.configDirectory().resolve("pg_hba.conf");
    String before = Files.readString(rules);
    alice.setup.prepareHost(List.of("127.0.0.1", "127.0.82.1"), Duration.ofSeconds(6), PASSWORD);
    alice.setup.preparePrimary();
    String log = alice.log();
    for (int i = 0; i < 10; i++) {
      alice.inspect();
    }

    assertEquals(log, alice.log());
    assertFalse(log.contains(PASSWORD) || log.contains("SCRAM"), log);
    assertEquals(before, Files.readString(rules));
    assertEquals(Optional.of(PASSWORD), alice.setup.readPassword());
    assertEquals(
        PosixFilePermissions.fromString("rw-------"),
        Files.getPosixFilePermissions(alice.instance.passwordFile()));
    assertEquals(
        "f|SCRAM",
        alice.sql("SELECT rolsuper, left(rolpassword, 5) FROM pg_authid WHERE oid > 16383"));
    PostgresqlSetup.Facts facts = alice.setup.facts();
    assertEquals(alice.inspect().systemId(), facts.systemId());
    assertTrue(facts.running() && !facts.restartNeeded() && facts.dataBytes() > 0, "" + facts);
    assertEquals(List.of(), facts.conflicts());
    assertEquals(List.of(), facts.obstacles());
  }

  @Test
  void logEndsExactlyAtPageAndSegmentBoundaries() throws IOException {
    alice.configure("autovacuum = off\n");
    bob.copyAndFollow(alice);
    assertLogsEndAt(writeUpTo(8192));
    assertLogsEndAt(writeUpTo(1 << 20));
    alice.sql("INSERT INTO rows VALUES (1)");
    assertLogsEndAt((WalDirectory.parseOffset(alice.sql("SELECT pg_switch_wal()")) | 0xFFFFF) + 1);
  }

  private void assertLogsEndAt(long offset) throws IOException {
    bob.await(it -> it.secured().offset() >= offset);
    alice.await(it -> it.secured().offset() >= offset);

    // The server adds records of its own, such as the periodic one of running transactions.
    long written = WalDirectory.parseOffset(alice.sql("SELECT pg_current_wal_lsn()"));
    long end = alice.crash().logEnd().offset();
    assertTrue(end >= offset && end <= written + 100, (end - offset) + " bytes");
    LogPosition replayed =
        bob.await(it -> !it.streaming() && it.secured().equals(it.logEnd())).secured();
    assertEquals(replayed, bob.crash().logEnd());

    alice.done(new Start());
    alice.await(Activity.READY);
    bob.follow(alice);
  }

  /** Ends the log exactly at a multiple of the boundary, and returns that offset. */
  private long writeUpTo(int boundary) throws IOException {
    String script =
        """
        DO $$ DECLARE at bigint := 1; rest int; BEGIN
          WHILE at % BOUNDARY <> 0 LOOP
            rest := 8192 - at % 8192;
            at := pg_logical_emit_message(false, '',
              repeat('x', CASE WHEN rest > 400 THEN rest - 55 ELSE 1000 END)) - '0/0';
          END LOOP;
          PERFORM set_config('test.at', at::text, false);
        END $$; SELECT current_setting('test.at')
        """;
    return Long.parseLong(alice.sql(script.replace("BOUNDARY", "" + boundary)));
  }

  @Test
  void crashesUnderLoadLoseNoSecuredPosition() throws IOException {
    crashRepeatedly(4, 1);
  }

  @Test
  void manyCrashesUnderLoadLoseNoSecuredPosition() throws IOException {
    crashRepeatedly(Integer.getInteger("postgresql.rounds", 40), System.nanoTime());
  }

  private void crashRepeatedly(int rounds, long seed) throws IOException {
    Random random = new Random(seed);
    bob.copyAndFollow(alice);
    PostgresqlNode primary = alice;
    PostgresqlNode replica = bob;
    for (int round = 0; round < rounds; round++) {
      Process load = startLoad(primary);
      observe(primary, replica, Duration.ofMillis(50 + random.nextInt(200)));
      if (round % 2 == 0) {
        stopAbruptly(replica, random);
        replica.done(new Start());
        observe(primary, replica, Duration.ofMillis(random.nextInt(100)));
      }
      stopAbruptly(primary, random);
      HelperProcess.kill(load);
      replica.await(Activity.READY);
      primary.expectLogToReach(replica.secured());
      primary.inspect();
      if (round % 4 < 2) {
        primary.done(new Start());
        primary.await(Activity.READY);
        replica.follow(primary);
      } else {
        failOver(primary, replica, random);
        PostgresqlNode former = primary;
        primary = replica;
        replica = former;
      }
    }
  }

  /** The records range from a few bytes to several segments. */
  private Process startLoad(PostgresqlNode primary) throws IOException {
    Path script = directory.resolve("load.sql");
    Files.writeString(
        script,
        """
        \\set bits random(1, 22)
        \\set size random(1, 1 << :bits)
        SELECT pg_logical_emit_message(:bits % 2 = 0, '', repeat('x', :size));
        INSERT INTO rows VALUES (:size);
        """);
    return primary
        .client("pgbench", "-n", "-c3", "-R150", "-T60", "-f", script.toString(), "postgres")
        .withoutOutput()
        .start();
  }

  private static void observe(PostgresqlNode primary, PostgresqlNode replica, Duration duration)
      throws IOException {
    long start = System.nanoTime();
    do {
      DatabaseState state = primary.inspect();
      state
          .primary()
          .flatMap(it -> it.sessionOf(replica.name))
          .ifPresent(it ->
              replica.expectLogToReach(new LogPosition(state.logEnd().timeline(), it.replayed())));
      replica.inspect();
      primary.expectLogToReach(replica.secured());
    } while (ClusterProcesses.pause(start, duration));
  }

  private static void stopAbruptly(PostgresqlNode node, Random random) throws IOException {
    switch (random.nextInt(3)) {
      case 0 -> node.crash();
      case 1 -> node.signalPostmaster(Libc.SIGKILL);
      default -> node.signalPostmaster(ClusterProcesses.SIGQUIT);
    }
    DatabaseState state = node.await(Activity.STOPPED);
    assertTrue(Set.of(Data.PRIMARY, Data.REPLICA).contains(state.data()), state::toString);
  }

  private static void failOver(PostgresqlNode former, PostgresqlNode replica, Random random)
      throws IOException {
    replica.promote();
    if (random.nextBoolean()) {
      stopAbruptly(replica, random);
      replica.done(new Start());
      replica.await(Activity.READY);
    }
    replica.done(new Checkpoint());
    former.done(new Rewind(replica.source()));
    former.forgetPositions();
    former.follow(replica);
  }

  private static DatabaseState.Primary awaitPrimary(
      PostgresqlNode node, Predicate<DatabaseState.Primary> condition) throws IOException {
    return node.await(it -> it.primary().filter(condition).isPresent()).primary().orElseThrow();
  }

  private static void assertContains(String expected, String text) {
    assertTrue(text.contains(expected), text);
  }
}
