package heartbeat4j.linux.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.database.cluster.ProgramErrors;
import heartbeat4j.linux.database.cluster.ReplicaNames;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.Requirement;
import heartbeat4j.protocol.replication.model.ServerReadiness;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The checks of a real replica, and its promotion despite what they find. */
class ReadinessChecksIT extends ServerPair {
  @BeforeEach
  void createReplica() throws IOException {
    bob.copyAndFollow(alice);
    awaitReady(bob);
  }

  /** No file changes, so only the request can begin these checks before their interval. */
  @Test
  void requestedChecksSeeWhatHasJustHappened() throws IOException {
    alice.sql(
        "CREATE FUNCTION absent() RETURNS int AS 'SELECT 1' LANGUAGE sql;"
            + " UPDATE pg_proc SET prolang = 13, probin = '$libdir/absent'"
            + " WHERE proname = 'absent'");
    bob.catchUp(alice);
    AtomicBoolean done = new AtomicBoolean();

    bob.driver.recheck(() -> done.set(true));

    awaitTrue("the checks have ended", done::get);
    assertTrue(bob.inspect().readiness().has(UnmetCondition.Kind.DATABASE_UNUSABLE));
  }

  @Test
  void errorsInTheSettingsAreToldApartByTheirEffect() throws IOException {
    bob.configure("work_mem = 8MB\nlog_min_duration_statment = 1s\n");
    assertContains("test.conf line 2", awaitUnmet(bob, UnmetCondition.Kind.RELOAD_IGNORED).cause());
    assertContains(
        "ignores every reload",
        bob.failure(new DriverOperation.PreparePromotion(Requirement.NOBODY)));

    bob.configure("shared_buffers = 4gb\n");
    assertContains(
        "shared_buffers", awaitUnmet(bob, UnmetCondition.Kind.RESTART_WOULD_FAIL).cause());
    bob.done(new DriverOperation.PreparePromotion(Requirement.NOBODY));

    bob.configure("shared_preload_libraries = 'auto_explain, absent'\n");
    awaitTrue(
        "the library is named",
        () -> bob.inspect().readiness().unmet().toString().contains("names absent"));

    bob.configure("shared_buffers = 7TB\n");
    awaitTrue(
        "the size is named",
        () -> bob.inspect().readiness().unmet().toString().contains("7TB exceeds the memory"));

    // A setting that only needs a restart is no error.
    bob.configure("shared_buffers = 20MB\n");
    awaitTrue(
        "only the restart is pending",
        () ->
            bob.inspect().readiness().unmet().stream()
                .map(it -> it.kind() + " " + it.cause())
                .toList()
                .equals(List.of("RESTART_PENDING shared_buffers")));
    assertEquals(Optional.of(true), bob.inspect().readiness().isRestartPending());
    alice.await(it -> it.readiness().isRestartPending().equals(Optional.of(false)));

    Files.writeString(rulesOf(bob), "host all all 10.0.0.0/8 md55\n", StandardOpenOption.APPEND);
    assertContains("md55", awaitUnmet(bob, UnmetCondition.Kind.RESTART_WOULD_FAIL).cause());
  }

  @Test
  void settingsThatChangeHowSqlIsReadOrPrintedAffectNoCheck() throws IOException {
    alice.sql("CREATE DATABASE latin ENCODING LATIN2 LOCALE 'C' TEMPLATE template0");
    String settings =
        """
        shared_preload_libraries = auto_explain
        standard_conforming_strings = off
        backslash_quote = off
        array_nulls = off
        transform_null_equals = on
        quote_all_identifiers = on
        bytea_output = escape
        client_encoding = SJIS
        DateStyle = German
        temp_file_limit = 0
        work_mem = 64kB
        lock_timeout = 1
        """;
    Files.writeString(
        rulesOf(bob),
        "host shop shop 192.0.2.0/24 md5\n".repeat(20_000),
        StandardOpenOption.APPEND);
    bob.configure("shared_preload_libraries = auto_explain\n");
    bob.done(new DriverOperation.Stop());
    bob.follow(alice);
    awaitReady(bob);
    Long rules = bob.inspect().readiness().checksums().get(ServerReadiness.Aspect.RULES);
    alice.sql("ALTER ROLE heartbeat_replication SET search_path = public, pg_catalog");
    alice.sql("CREATE FUNCTION public.pg_is_in_recovery() RETURNS bool RETURN true");

    bob.configure(settings);
    bob.done(new DriverOperation.Stop());
    bob.follow(alice);

    awaitReady(bob);
    assertEquals(rules, bob.inspect().readiness().checksums().get(ServerReadiness.Aspect.RULES));
    bob.done(new DriverOperation.Compare(alice.source()));
    bob.promote();
  }

  @Test
  void librariesAndExtensionsAreSearchedForInTheServersPaths() throws IOException {
    Path own = Files.createDirectories(directory.resolve("own/extension")).getParent();
    String libdir = alice.sql("SELECT setting FROM pg_config WHERE name = 'PKGLIBDIR'");
    Path library = Files.copy(Path.of(libdir, "auto_explain.so"), own.resolve("own.so"));
    boolean hasControlPath = bob.instance.version() >= 18;
    alice.sql(
        """
        CREATE FUNCTION f() RETURNS language_handler LANGUAGE c
          AS '$libdir/plpgsql', 'plpgsql_call_handler';
        UPDATE pg_proc SET probin = '%sown' WHERE proname = 'f'
        """
            .formatted(hasControlPath ? "$libdir/" : ""));
    assertContains("own", awaitCatalogFaults(1));
    String paths = "dynamic_library_path = '$libdir:%s'\n".formatted(own);
    if (hasControlPath) {
      alice.sql("UPDATE pg_extension SET extname = 'own'");
      awaitCatalogFaults(2);
      Files.createFile(own.resolve("extension/own.control"));
      paths += "extension_control_path = '%s:$system'\n".formatted(own);
    }

    bob.configure(paths + "shared_preload_libraries = own\n");
    bob.done(new DriverOperation.Stop());
    bob.follow(alice);
    awaitReady(bob);

    Files.delete(library);
    assertContains("own", awaitCatalogFaults(1));
    assertContains("names own", awaitUnmet(bob, UnmetCondition.Kind.RESTART_WOULD_FAIL).cause());
  }

  @Test
  void fileThatOverridesTheRequirementPreventsThePromotion() throws IOException {
    Files.writeString(
        bob.instance.configFile(), "synchronous_standby_names = '*'\n", StandardOpenOption.APPEND);

    assertContains(
        "postgresql.conf overrides",
        awaitUnmet(bob, UnmetCondition.Kind.SETTINGS_NOT_APPLICABLE).cause());
    assertContains(
        "postgresql.conf overrides",
        bob.failure(new DriverOperation.PreparePromotion(Requirement.NOBODY)));
  }

  @Test
  void preparedPromotionChangesNothingUntilItIsRequested() throws IOException {
    bob.done(new DriverOperation.PreparePromotion(Requirement.NOBODY));
    reload(bob);

    assertEquals("t", bob.sql("SELECT pg_is_in_recovery()"));
    assertEquals(
        '"' + ReplicaNames.BLOCKED + '"',
        bob.cluster().config().value("synchronous_standby_names").orElseThrow());
    bob.promote();
    bob.sql("INSERT INTO rows VALUES (1)");
  }

  @Test
  void replicaThatRefusesNewSessionsSaysSoAndIsPromoted() throws IOException {
    Files.writeString(rulesOf(bob), Files.readString(rulesOf(bob)).replace("peer", "md5"));
    reload(bob);
    assertContains("password", awaitUnmet(bob, UnmetCondition.Kind.NO_SESSION).cause());

    alice.done(new DriverOperation.Stop());
    bob.crash();
    bob.done(new DriverOperation.Start());
    assertEquals(alice.inspect().logEnd(), bob.await(Activity.INACCESSIBLE).logEnd());
    bob.done(new DriverOperation.PreparePromotion(Requirement.NOBODY));
    bob.done(new DriverOperation.Promote());

    bob.await(it -> it.data() == Data.PRIMARY && it.logEnd().timeline() == 2);
  }

  @Test
  void replicaThatStartsWithinManySavepointsIsPromoted() throws IOException {
    startSleepingSession(
        alice,
        """
        DO 'BEGIN FOR i IN 1..100 LOOP BEGIN INSERT INTO rows VALUES (i);
          EXCEPTION WHEN unique_violation THEN NULL; END; END LOOP; PERFORM pg_sleep(600); END'
        """);
    alice.sql("CHECKPOINT");
    bob.catchUp(alice);
    bob.sql("CHECKPOINT");
    alice.crash();
    LogPosition end = bob.crash().logEnd();

    bob.done(new DriverOperation.Start());

    DatabaseState waiting = bob.await(it -> it.logEnd().equals(end));
    assertEquals(Activity.BUSY, waiting.activity());
    assertContains("many savepoints", waiting.readiness().toString());
    bob.done(new DriverOperation.PreparePromotion(Requirement.NOBODY));
    bob.promote();
  }

  @Test
  void warningAtTheBeginningOfEachSessionIsNoFault() throws IOException {
    alice.sql(
        """
        DO $$ BEGIN EXECUTE (SELECT
          format('UPDATE pg_database SET datlocprovider = %L, encoding = 6,
          %I = %L, datcollversion = 1.1 WHERE datname = %L', 'i', attname, 'en-US', 'postgres')
          FROM pg_attribute WHERE attrelid = 'pg_database'::regclass AND attname ~ 'locale');
        END $$
        """);
    bob.catchUp(alice);

    bob.done(new DriverOperation.Stop());
    bob.follow(alice);

    assertContains(
        "collation version mismatch",
        bob.client("psql", "-Xc", "").run(PostgresqlNode.TIMEOUT).errors());
    awaitReady(bob);
    bob.promote();
  }

  @Test
  void missingLibraryAndLocaleAreNamedWithTheirDatabases() throws IOException {
    String name = "it's \"a\" db=1";
    alice.sql("CREATE DATABASE \"" + name.replace("\"", "\"\"") + "\"");
    alice.sql("CREATE DATABASE german");
    alice.sql("CREATE DATABASE sorted");
    // The catalogs are edited, because both servers run on one host.
    sqlIn(
        "postgresql:///it's%20%22a%22%20db%3D1",
        """
        CREATE FUNCTION f() RETURNS language_handler LANGUAGE c
          AS '$libdir/plpgsql', 'plpgsql_call_handler';
        UPDATE pg_proc SET probin = '$libdir/absent' WHERE proname = 'f'
        """);
    sqlIn(
        "sorted",
        """
        CREATE COLLATION own (locale = 'C'); CREATE TABLE t (name text COLLATE own);
        UPDATE pg_collation SET collcollate = 'yy_YY', collctype = 'yy_YY' WHERE collname = 'own'
        """);
    alice.sql("UPDATE pg_database SET datcollate = 'xx_XX' WHERE datname = 'german'");
    // The checks keep their own role.
    alice.sql("ALTER DATABASE template1 SET role = pg_read_all_stats");

    assertEquals(
        "database " + name + " needs the library $libdir/absent; and 2 more",
        awaitCatalogFaults(3));

    alice.sql("DROP DATABASE \"" + name.replace("\"", "\"\"") + "\"");
    assertTrue(awaitCatalogFaults(2).matches("database german: .*xx_XX.*"));
    alice.sql("DROP DATABASE german");
    assertTrue(awaitCatalogFaults(1).matches("database sorted: .*yy_YY.*"));
  }

  @Test
  void faultOfBothNodesIsNotTheReplicasOwnWhateverTheErrorSays() throws IOException {
    alice.sql("CREATE DATABASE sorted");
    sqlIn(
        "sorted",
        """
        CREATE COLLATION own (locale = 'C'); CREATE TABLE t (name text COLLATE own);
        UPDATE pg_collation SET collcollate = 'yy_YY', collctype = 'yy_YY' WHERE collname = 'own'
        """);
    reload(alice);
    ServerReadiness primary =
        alice.await(it -> !it.readiness().catalogFaults().isEmpty()).readiness();

    // The error for the same collation now has another text, as with another lc_messages.
    sqlIn(
        "sorted",
        """
        UPDATE pg_collation SET collcollate = 'zz_ZZ', collctype = 'zz_ZZ' WHERE collname = 'own'
        """);
    assertContains("zz_ZZ", awaitCatalogFaults(1));
    assertFalse(bob.inspect().readiness().lacksMoreThan(primary));

    alice.sql("CREATE DATABASE german");
    alice.sql("UPDATE pg_database SET datcollate = 'xx_XX' WHERE datname = 'german'");
    awaitCatalogFaults(2);
    assertTrue(bob.inspect().readiness().lacksMoreThan(primary));
  }

  private String awaitCatalogFaults(int count) throws IOException {
    bob.catchUp(alice);
    reload(bob);
    bob.await(it -> it.readiness().catalogFaults().size() == count);
    return awaitUnmet(bob, UnmetCondition.Kind.DATABASE_UNUSABLE).cause();
  }

  @Test
  void queryThatHoldsUpTheReplayIsNamedAndEndedByThePromotion() throws IOException {
    bob.configure("max_standby_streaming_delay = -1\n");
    reload(bob);
    alice.sql("INSERT INTO rows VALUES (1)");
    bob.catchUp(alice);
    startSleepingSession(bob, "SELECT pg_sleep(600) FROM rows");
    String pid = bob.sql("SELECT pid FROM pg_stat_activity WHERE wait_event = 'PgSleep'");

    alice.sql("ALTER TABLE rows ADD price int");

    assertContains(
        "pg_terminate_backend(" + pid + ")",
        awaitUnmet(bob, UnmetCondition.Kind.REPLAY_STALLED).remedy().text());
    alice.crash();
    bob.done(new DriverOperation.Promote());
    assertEquals(Data.REPLICA, bob.inspect().data());
    bob.promote();
    assertEquals("1|", bob.sql("SELECT * FROM rows"));
  }

  @Test
  void pausedReplayIsNamed() throws IOException {
    bob.sql("SELECT pg_wal_replay_pause()");

    alice.sql("INSERT INTO rows VALUES (1)");

    assertContains(
        "pg_wal_replay_resume()",
        awaitUnmet(bob, UnmetCondition.Kind.REPLAY_STALLED).remedy().text());
    alice.await(
        it -> it.primary().orElseThrow().sessions().getFirst().lagMillis().orElse(0) >= 5000);
    bob.sql("SELECT pg_wal_replay_resume()");
    // Nothing is left to replay on an idle primary, so the status shows no lag.
    alice.await(
        it -> it.primary().orElseThrow().sessions().getFirst().replayed() == it.logEnd().offset());
    awaitReady(bob);
  }

  @Test
  void accessRulesAreComparedWithoutTheirLayout() throws IOException {
    // Two servers on one address cannot have the same port.
    List<ServerReadiness.Aspect> port =
        List.of(ServerReadiness.Aspect.LISTENER, ServerReadiness.Aspect.SETTINGS);
    awaitReady(alice);
    assertEquals(port, differences());

    Files.writeString(
        rulesOf(alice), "host shop shop 192.0.2.0/24 md5\n", StandardOpenOption.APPEND);
    awaitTrue("the rules differ", () -> differences().contains(ServerReadiness.Aspect.RULES));

    Files.writeString(
        rulesOf(bob),
        "# Shop\nhost\tshop shop  192.0.2.0 255.255.255.0 md5\n",
        StandardOpenOption.APPEND);
    awaitTrue("the rules are the same", () -> differences().equals(port));

    bob.configure("default_transaction_read_only = on\n");
    awaitTrue(
        "the settings differ",
        () -> differences().contains(ServerReadiness.Aspect.SESSION_SETTINGS));
  }

  private List<ServerReadiness.Aspect> differences() throws IOException {
    return bob.inspect().readiness().differencesFrom(alice.inspect().readiness());
  }

  private void sqlIn(String database, String statements) throws IOException {
    ProgramErrors.outputOf(
        "psql",
        alice.client("psql", "-X", "-d", database, "-c", statements).run(PostgresqlNode.TIMEOUT));
  }

  private static Path rulesOf(PostgresqlNode node) {
    return node.instance.configDirectory().resolve("pg_hba.conf");
  }

  private static void awaitReady(PostgresqlNode node) throws IOException {
    node.await(it -> it.activity() == Activity.READY && it.readiness().unmet().isEmpty());
  }

  private static UnmetCondition awaitUnmet(PostgresqlNode node, UnmetCondition.Kind kind)
      throws IOException {
    return node.await(it -> it.readiness().has(kind)).readiness().unmet().stream()
        .filter(it -> it.kind() == kind)
        .findFirst()
        .orElseThrow();
  }
}
