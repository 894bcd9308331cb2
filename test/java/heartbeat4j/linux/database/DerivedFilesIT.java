package heartbeat4j.linux.database;

import static heartbeat4j.linux.database.PostgresqlNode.shell;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.database.cluster.PathStamp;
import heartbeat4j.linux.database.cluster.PostgresqlConfig;
import heartbeat4j.linux.database.cluster.ReplicationMembers;
import heartbeat4j.linux.database.cluster.SourceServer;
import heartbeat4j.linux.database.settings.AccessRules;
import heartbeat4j.linux.database.settings.DerivedFiles;
import heartbeat4j.linux.database.settings.KeepSize;
import heartbeat4j.linux.database.settings.ManagedSettings;
import heartbeat4j.linux.database.settings.SharedFiles;
import heartbeat4j.linux.database.setup.SettingsChange;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import heartbeat4j.protocol.replication.model.UnmetCondition.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** The managed files follow the operator's, on real servers. */
class DerivedFilesIT extends ServerPair {
  @Test
  void defaultGivesWayToAnyValueAndReturns() throws IOException {
    Files.writeString(alice.instance.configFile(), "wal_receiver_timeout = 41s\n", APPEND);
    alice.configure("wal_sender_timeout = 40s\n");
    alice.sql("ALTER SYSTEM SET wal_retrieve_retry_interval = '2s'");
    awaitSetting(alice, "wal_sender_timeout", "40s");
    writeManagedFiles(alice);
    reload(alice);

    awaitSetting(alice, "wal_receiver_timeout", "41s");
    awaitSetting(alice, "wal_retrieve_retry_interval", "2s");
    assertEquals("", note(alice, Kind.SETTING_OVERRIDDEN));

    alice.configure("");
    awaitSetting(alice, "wal_sender_timeout", "6s");
  }

  @Test
  void neededValueOutranksEveryFileWithANoteUntilTheOperatorsWorks() throws IOException {
    Path later = Files.writeString(file(alice, "zzz.conf"), "wal_level = minimal\n");
    alice.configure("wal_sender_timeout = 0\nmax_wal_senders = 0\n");
    alice.sql("ALTER SYSTEM SET wal_log_hints = off");
    awaitTrue("ours is last", () -> !alice.cluster().config().isOff("wal_log_hints"));
    alice.sql("ALTER SYSTEM SET work_mem = '5MB'");
    restart(alice);

    assertEquals("replica", alice.sql("SHOW wal_level"));
    assertEquals("on", alice.sql("SHOW wal_log_hints"));
    assertEquals("6s", alice.sql("SHOW wal_sender_timeout"));
    String note = note(alice, Kind.SETTING_OVERRIDDEN);
    assertContains("wal_level in " + later, note);
    assertContains("wal_log_hints in " + autoFile(alice), note);
    assertContains("max_wal_senders in " + file(alice, "test.conf"), note);
    assertContains("wal_log_hints = 'off'", Files.readString(autoFile(alice)));

    Files.writeString(later, "wal_level = logical\n");
    alice.configure("");
    alice.sql("ALTER SYSTEM RESET wal_log_hints");
    restart(alice);
    assertEquals("logical", alice.sql("SHOW wal_level"));
    assertEquals("", note(alice, Kind.SETTING_OVERRIDDEN));
  }

  @Test
  void filesThatAreRightAreNeitherWrittenNorReloaded() throws IOException {
    Files.writeString(file(alice, "zzz.conf"), "hot_standby = off\nwal_keep_size = 1\n");
    writeManagedFiles(alice);
    alice.configure("work_mem = 7MB\n");
    List<PathStamp> stamps = new ArrayList<>(alice.cluster().config().stamps());
    stamps.add(PathStamp.of(alice.cluster().rulesFile()));

    writeManagedFiles(alice);

    assertFalse(new DerivedFiles(alice.cluster()).update());
    assertTrue(PathStamp.areCurrent(stamps));
    assertEquals("4MB", alice.sql("SHOW work_mem"));
  }

  /** The daemon's sessions override work_mem, and pg_settings omits custom settings. */
  @Test
  void removedFileNeedsAReloadWhateverItHasSet() throws IOException {
    SettingsChange change = new SettingsChange(alice.instance, alice.members);
    writeManagedFiles(alice);
    Path memory = Files.writeString(file(alice, "memory.conf"), "work_mem = 7MB\n");
    reload(alice);
    awaitTrue("it is loaded", () -> !change.needsReload(false));

    Files.delete(memory);
    assertTrue(change.needsReload(false));

    Path custom = Files.writeString(file(alice, "app.conf"), "app.mode = 1\n");
    change.reload();
    awaitTrue("it is loaded", () -> !change.needsReload(false));

    Files.delete(custom);
    assertTrue(change.needsReload(false));

    change.reload();
    awaitTrue("it is unloaded", () -> !change.needsReload(false));
  }

  @Test
  void limitsFollowThePrimaryAndOutlastAPromotionUntilTheOperatorRaisesThem() throws IOException {
    alice.configure("max_wal_senders = 12\n");
    restart(alice);
    bob.configure("max_wal_senders = 2\n");
    bob.copyAndFollow(alice);
    bob.sql("ALTER SYSTEM SET max_connections = 50");
    awaitTrue("the limit is kept", () -> limit(bob, "max_connections") == 100);
    assertEquals("12", bob.sql("SHOW max_wal_senders"));

    alice.configure("max_connections = 70\nmax_wal_senders = 12\n");
    restart(alice);
    awaitTrue("the limit falls", () -> limit(bob, "max_connections") == 70);
    String pending = "SELECT string_agg(name, ' ') FROM pg_settings WHERE pending_restart";
    awaitTrue("it is reloaded", () -> bob.sql(pending).equals("max_connections"));

    alice.done(new DriverOperation.Stop());
    bob.promote();
    restart(bob);
    assertEquals("70", bob.sql("SHOW max_connections"));
    assertContains(
        "max_connections is 70 instead of 50 in " + autoFile(bob), note(bob, Kind.LIMIT_INHERITED));

    bob.configure("max_wal_senders = 13\n");
    awaitTrue("it gives way", () -> limit(bob, "max_wal_senders") == 13);
    assertEquals(70, limit(bob, "max_connections"));
    new SettingsChange(
            bob.instance, new ReplicationMembers(NodeName.of("bob"), List.of(), Optional.empty()))
        .dropInheritedLimits();
    writeManagedFiles(bob);
    assertEquals(50, limit(bob, "max_connections"));
    assertFalse(Files.exists(file(bob, ManagedSettings.LIMITS)));
  }

  @Test
  void laterRejectionWithoutTlsAppliesToTheReplicationRole() throws IOException {
    Path key = directory.resolve("tls.pem");
    shell(
        ("openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=alice"
                + " -keyout %1$s -out %1$s.crt && chown postgres %1$s && chmod 600 %1$s")
            .formatted(key));
    String address = alice.inspect().address();
    bob.copyAndFollow(alice);

    Path users = Files.writeString(file(alice, "users"), "shop\n");
    String rule = "hostnossl all \\\n @conf.d/users all reject\n";
    Files.writeString(alice.cluster().rulesFile(), rule, APPEND);
    alice.configure("wal_sender_timeout = 40s\n");
    awaitSetting(alice, "wal_sender_timeout", "40s");
    assertTrue(connects(address));
    Files.writeString(users, "all\n", APPEND);
    awaitTrue("the role is rejected", () -> !connects(address));

    alice.configure("ssl = on\nssl_key_file = '%1$s'\nssl_cert_file = '%1$s.crt'\n".formatted(key));
    reload(alice);
    restart(bob);
    bob.await(DatabaseState::streaming);
  }

  @Test
  void filesOfTheFormerReleaseAreMigratedWithoutARestart() throws IOException {
    alice.configure("wal_sender_timeout = 40s\n");
    Files.delete(file(alice, KeepSize.FILE));
    Files.writeString(
        file(alice, ManagedSettings.GENERAL),
        ManagedSettings.HEADER
            + """
            wal_keep_size = '1GB'
            wal_log_hints = 'on'
            hot_standby = 'on'
            wal_retrieve_retry_interval = '200ms'
            wal_sender_timeout = '16000ms'
            wal_receiver_timeout = '16000ms'
            """);
    String started = alice.sql("SELECT pg_postmaster_start_time()");

    awaitSetting(alice, "wal_sender_timeout", "40s");

    assertEquals("16s", alice.sql("SHOW wal_receiver_timeout"));
    assertTrue(Files.exists(file(alice, KeepSize.FILE)));
    assertEquals("0", alice.sql("SELECT count(*) FROM pg_settings WHERE pending_restart"));
    assertEquals(started, alice.sql("SELECT pg_postmaster_start_time()"));
  }

  @Test
  void readOnlyFilesPreventNoStartAndAreUpdatedLater() throws IOException {
    alice.configure("wal_sender_timeout = 40s\n");
    Path config = alice.instance.configDirectory();
    shell("mount --bind -o ro " + config + " " + config);
    try {
      assertThrows(IOException.class, () -> writeManagedFiles(alice));
      restart(alice);
      assertContains("wal_sender_timeout", note(alice, Kind.SETTING_OVERRIDDEN));
    } finally {
      shell("umount --lazy " + config);
    }

    awaitSetting(alice, "wal_sender_timeout", "40s");
  }

  @Test
  void listOfAddressesThatBeginsWithLoopbackGetsANote() throws IOException {
    alice.configure("listen_addresses = '%s,192.0.2.1'\n".formatted(PostgresqlNode.HOST));

    assertContains("test.conf", note(alice, Kind.ADDRESSES_LIMITED));
  }

  /** PostgreSQL 16 and later accept the directive. This server never reloads it. */
  @Test
  void backupInAnIncludedDirectoryOfRulesIsNotShared() throws IOException {
    Files.writeString(alice.cluster().rulesFile(), "include_dir rules.d\n", APPEND);
    SharedFiles shared = new SharedFiles(alice.cluster());

    for (String text : List.of("# first\n", "# second\n")) {
      shared.write("rules.d/a.conf", Optional.of(new SharedFiles.ConfigFile(text, "rw-r-----")));
    }

    assertEquals(
        List.of("rules.d/a.conf"),
        shared.read().keySet().stream().filter(it -> it.startsWith("rules.d/")).toList());
  }

  private boolean connects(String address) {
    try {
      return !SourceServer.query(bob.cluster(), address, "SELECT 1").isEmpty();
    } catch (IOException e) {
      assertContains("pg_hba.conf rejects", e.getMessage());
      return false;
    }
  }

  private void awaitSetting(PostgresqlNode node, String name, String value) throws IOException {
    awaitTrue(name + " is " + value, () -> node.sql("SHOW " + name).equals(value));
  }

  private static void restart(PostgresqlNode node) throws IOException {
    node.done(new DriverOperation.Stop());
    node.done(new DriverOperation.Start());
    node.await(Activity.READY);
  }

  private static void writeManagedFiles(PostgresqlNode node) throws IOException {
    List<String> addresses = AccessRules.addressesIn(Files.readString(node.cluster().rulesFile()));
    node.setup.writeManagedFiles(addresses, Duration.ofSeconds(6));
  }

  private static long limit(PostgresqlNode node, String name) throws IOException {
    return node.cluster().config().number(name, 0);
  }

  private static String note(PostgresqlNode node, Kind kind) throws IOException {
    return node.inspect().readiness().unmet().stream()
        .filter(it -> it.kind() == kind)
        .map(UnmetCondition::cause)
        .findFirst()
        .orElse("");
  }

  private static Path file(PostgresqlNode node, String name) {
    return node.instance.configDirectory().resolve("conf.d").resolve(name);
  }

  private static Path autoFile(PostgresqlNode node) {
    return node.data.resolve(PostgresqlConfig.AUTO_FILE);
  }
}
