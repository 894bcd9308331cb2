package heartbeat4j.linux.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.FileUser;
import heartbeat4j.linux.database.cluster.ConnectionStrings;
import heartbeat4j.linux.database.cluster.ControlData;
import heartbeat4j.linux.database.cluster.OwnerFiles;
import heartbeat4j.linux.database.cluster.PathStamp;
import heartbeat4j.linux.database.cluster.PostgresqlConfig;
import heartbeat4j.linux.database.cluster.PostgresqlInstance;
import heartbeat4j.linux.database.cluster.ReplicaNames;
import heartbeat4j.linux.database.cluster.ReplicationMembers;
import heartbeat4j.linux.database.cluster.SourceServer;
import heartbeat4j.linux.database.cluster.TimelineHistory;
import heartbeat4j.linux.database.cluster.WalDirectory;
import heartbeat4j.linux.database.server.ServerSample;
import heartbeat4j.linux.database.settings.AccessFile;
import heartbeat4j.linux.database.settings.AccessRules;
import heartbeat4j.linux.database.settings.DerivedFiles;
import heartbeat4j.linux.database.setup.PostgresqlSetup;
import heartbeat4j.linux.database.setup.SetupSurvey;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DriverOperation.Outcome;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.Requirement;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files and the output of PostgreSQL that the driver reads and writes. */
class PostgresqlFormatsTest {
  private static final NodeName ALICE = new NodeName("alice");
  private static final NodeName BOB = new NodeName("bob");
  private static final PostgresqlInstance INSTANCE = PostgresqlInstance.parse("15/main");
  private static final TimelineHistory FIRST = TimelineHistory.parse("");

  @TempDir Path directory;

  @Test
  void managedBlockIsFoundInAFileWithWindowsLineEnds() throws IOException {
    List<String> nodes = List.of("192.0.2.1");
    String rules = withManagedBlock("local all all peer\n", nodes, false);

    String converted = withManagedBlock(rules.replace("\n", "\r\n"), nodes, false);

    assertEquals(rules, converted.replace("\r", ""));
  }

  @Test
  void operatorsValueInCapitalsIsNotTakenForAManagedOne() {
    Path auto = Path.of("/data", PostgresqlConfig.AUTO_FILE);

    assertTrue(new PostgresqlConfig.Assignment("hot_standby", "oN", auto).isMarked());
    assertFalse(new PostgresqlConfig.Assignment("hot_standby", "ON", auto).isMarked());
    assertFalse(new PostgresqlConfig.Assignment("hot_standby_feedback", "ON", auto).isMarked());
    assertFalse(new PostgresqlConfig.Assignment("max_wal_size", "+512MB", auto).isMarked());
  }

  @Test
  void lastAssignmentWinsAcrossIncludesAndAlterSystem() throws IOException {
    Files.createDirectories(directory.resolve("conf.d"));
    Files.writeString(directory.resolve("conf.d/b.conf"), "Port 5434 # comment\nfsync=off\n");
    Files.writeString(directory.resolve("conf.d/a.conf"), "port = 5433\n");
    Files.writeString(directory.resolve("conf.d/c.conf.new"), "port = 1\n");
    Files.writeString(directory.resolve("postgresql.auto.conf"), "fsync = 'on'\n");

    PostgresqlConfig config =
        config("data_directory = '" + directory + "'\n#port = 2\ninclude_dir 'conf.d'\n");

    assertEquals(5434, config.number("port", 0));
    assertFalse(config.isOff("fsync"));
    assertTrue(PathStamp.areCurrent(config.stamps()));
    Files.delete(directory.resolve("postgresql.auto.conf"));
    assertFalse(PathStamp.areCurrent(config.stamps()));
  }

  @Test
  void escapesAreReadAsTheServerReadsThem() throws IOException {
    assertEquals(
        Optional.of("a\tb\n'' \\ $ s \u00e4"),
        config("x = 'a\\tb\\n\\''' \\\\ $ \\s \\303\\244'\n").value("x"));
  }

  @Test
  void quotedValueSurvivesWritingAndReading() throws IOException {
    String value = "a 'b' \\c # d $1";

    assertEquals(Optional.of(value), config(PostgresqlConfig.formatLine("x", value)).value("x"));
  }

  @Test
  void defaultsGiveWayToEveryValueThatWorks() throws IOException {
    assertEquals(
        "{listen_addresses=*, wal_log_hints=on, hot_standby=on, wal_retrieve_retry_interval=200ms,"
            + " wal_sender_timeout=6000ms, wal_receiver_timeout=6000ms}",
        defaults("wal_keep_size = 512").toString());
    assertEquals(
        Map.of(),
        defaults(
            """
            listen_addresses = 'localhost, 192.0.2.1'
            wal_level = logical
            wal_log_hints = true
            hot_standby = 1
            wal_retrieve_retry_interval = 5s
            wal_sender_timeout = 60s
            wal_receiver_timeout = 0.5min
            """));
  }

  @Test
  void valuesThatDefeatReplicationAreReplaced() throws IOException {
    for (String line :
        List.of(
            "listen_addresses = ''",
            "listen_addresses = 'localhost, ::1'",
            "listen_addresses = 'localhost,192.0.2.77'",
            "wal_level = Minimal",
            "max_wal_senders = 0",
            "wal_log_hints = no",
            "hot_standby = off",
            "wal_sender_timeout = 0",
            "wal_receiver_timeout = '0 s'")) {
      assertTrue(defaults(line).containsKey(line.split(" ", 2)[0]), line);
    }
    for (String value : List.of("0.0.0.0", "*", "db.example", "2001:db8::1")) {
      assertFalse(defaults("listen_addresses = '" + value + "'").containsKey("listen_addresses"));
    }
  }

  private Map<String, String> defaults(String text) throws IOException {
    return DerivedFiles.findDefaults(config(text), List.of("192.0.2.1"), Duration.ofSeconds(6));
  }

  private PostgresqlConfig config(String text) throws IOException {
    Path file = Files.writeString(directory.resolve("postgresql.conf"), text);
    return PostgresqlConfig.read(file, new OwnerFiles(FileUser.of(0, 0), OwnerFiles.Places.NONE));
  }

  @Test
  void accessRulesComeFirstAndReplaceTheirPredecessors() throws IOException {
    String old = withManagedBlock("local all all peer\n", List.of("192.0.2.9"), true);

    assertEquals(
        """
        # BEGIN heartbeat; changes in this block are overwritten.
        host replication,postgres heartbeat_replication 192.0.2.1/32 scram-sha-256
        host replication,postgres heartbeat_replication 2001:db8::1/128 scram-sha-256
        host replication,all heartbeat_replication all reject
        local replication,all heartbeat_replication reject
        # END heartbeat
        local all all peer
        """,
        withManagedBlock(old, List.of("192.0.2.1", "2001:db8::1"), true));
    assertThrows(IOException.class, () -> withManagedBlock("", List.of("all"), true));
  }

  @Test
  void blockStaysBehindTheRulesThatTheOperatorHasPutFirst() throws IOException {
    List<String> nodes = List.of("192.0.2.1", "2001:db8::1");
    String rules = "host all all 192.0.2.7/32 reject\n" + withManagedBlock("", nodes, true);

    assertEquals(nodes, AccessRules.addressesIn(rules));
    assertEquals(rules, withManagedBlock(rules, nodes, true));
  }

  @Test
  void blockRejectsConnectionsWithoutTlsWhereTheOperatorDoes() throws IOException {
    String tlsOnly = "host all all 127.0.0.1/32 md5\nhostssl shop shop all md5\n";

    assertEquals(List.of("all"), rejectedWithoutTls("hostnossl all all all reject # x", false));
    assertEquals(
        List.of("10.0.0.0 255.0.0.0", "::/0"),
        rejectedWithoutTls(
            "hostnossl replication all 10.0.0.0 255.0.0.0 reject\n hostnossl\tall all ::/0 reject",
            true));
    assertEquals(List.of("all"), rejectedWithoutTls(tlsOnly, true));
    assertEquals(
        List.of("all"), rejectedWithoutTls(withManagedBlock(tlsOnly, List.of(), true), false));
    assertEquals(List.of(), rejectedWithoutTls(tlsOnly, false));
    for (String rules :
        List.of(
            "host all all all reject",
            "#hostnossl all all all reject\n# hostssl all all all md5",
            "hostnossl shop all all reject\nhostnossl all shop all reject",
            tlsOnly + "host replication all samenet md5")) {
      assertEquals(List.of(), rejectedWithoutTls(rules, true), rules);
    }
  }

  @Test
  void everySpellingOfARejectionWithoutTlsIsRepeated() throws IOException {
    Files.createDirectories(directory.resolve("rules.d/lists"));
    Files.writeString(directory.resolve("rules.d/a.conf"), "hostnossl all @lists/outer all reject");
    Files.writeString(directory.resolve("rules.d/lists/outer"), "shop # all\n@\"in ner\" @outer");
    Files.writeString(directory.resolve("rules.d/lists/in ner"), "x, heartbeat_replication\n");
    Files.writeString(directory.resolve("more"), "include_dir rules.d\n");

    for (String rules :
        List.of(
            "hostnossl all all \\\n  all \\\r\n re\\\nject",
            "hostnossl shop, replication  \"a #b\",  all all reject#",
            "\"hostnossl\" \"postgres\" \"heartbeat\"_replication all \"reject\"",
            "hostnossl all +heartbeat_replication all reject",
            "hostnossl /^post \"/^heart.{1,20}$\" all reject",
            "hostnossl all @rules.d/lists/outer all reject",
            "include_if_exists absent\ninclude \"more\"")) {
      assertEquals(List.of("all"), rejectedWithoutTls(rules, false), rules);
    }
    for (String rules :
        List.of(
            "hostnossl all +staff all reject",
            "hostnossl all /^[[:lower:]_]+$ all reject",
            "host\\\nssl shop shop all md5\nhostgssenc all all all gss",
            "hostssl replication all all md5\nhost all all all md5")) {
      assertEquals(List.of("all"), rejectedWithoutTls(rules, true), rules);
      assertEquals(List.of(), rejectedWithoutTls(rules, false), rules);
    }
    for (String rules :
        List.of(
            "# continued \\\nhostnossl all all all reject",
            "hostnossl all \"all\",\"@rules.d/lists/outer\",/^shop all reject")) {
      assertEquals(List.of(), rejectedWithoutTls(rules, true), rules);
    }
  }

  @Test
  void allFilesThatTheRulesNameAreFound() throws IOException {
    Files.writeString(
        directory.resolve("pg_hba.conf"),
        "host @a,@b \\\n @c all md5 # @comment\ninclude pg_hba.conf\nhost \"@name\" all all md5\n");
    Files.writeString(directory.resolve("b"), "shop\n@nested");

    assertEquals(
        List.of("pg_hba.conf", "a", "b", "nested", "c"),
        accessFile().findFiles().stream().map(it -> "" + it.path().getFileName()).toList());
  }

  private AccessFile accessFile() {
    return new AccessFile(
        new OwnerFiles(FileUser.of(0, 0), OwnerFiles.Places.NONE),
        directory.resolve("pg_hba.conf"));
  }

  private String withManagedBlock(String rules, List<String> addresses, boolean ssl)
      throws IOException {
    return AccessRules.withManagedBlock(accessFile(), rules, addresses, ssl);
  }

  private List<String> rejectedWithoutTls(String rules, boolean ssl) throws IOException {
    return Pattern.compile("hostnossl replication,postgres heartbeat_replication (.*) reject")
        .matcher(withManagedBlock(rules, List.of("192.0.2.1"), ssl))
        .results()
        .map(it -> it.group(1))
        .toList();
  }

  @Test
  void everyNodeHasItsOwnApplicationNameOfAtMost63Characters() {
    List<NodeName> nodes =
        List.of("a.b-c", "x".repeat(98) + "1", "x".repeat(98) + "2", "*", "a\"b", "any").stream()
            .map(NodeName::new)
            .toList();

    for (NodeName node : nodes) {
      Requirement requirement = new Requirement.Replica(node);
      assertTrue(ReplicaNames.applicationName(node).matches("[a-z0-9._~-]{1,63}"), node.text());
      assertEquals(requirement, ReplicaNames.parse(ReplicaNames.format(requirement), nodes));
    }
    assertEquals(new Requirement.Foreign("ANY 1 (a)"), ReplicaNames.parse("ANY 1 (a)", nodes));
  }

  @Test
  void upstreamIsRecognisedOnlyWithThisNodesName() throws IOException {
    for (String address : List.of("192.0.2.1:5432", "[2001:db8::1]:5433")) {
      String value = ConnectionStrings.upstream(INSTANCE, address, BOB);

      assertEquals(address, ConnectionStrings.addressOf(value, INSTANCE, BOB));
      assertEquals("", ConnectionStrings.addressOf(value, INSTANCE, ALICE));
    }
    assertThrows(IOException.class, () -> ConnectionStrings.upstream(INSTANCE, "a b=c:1", BOB));
  }

  @Test
  void controlFileWithAWrongChecksumIsUnreadable() {
    String fields = "Database system identifier:  7\nDatabase cluster state:      shut down\n";

    assertTrue(ControlData.parse(fields).orElseThrow().wasShutDownCleanly());
    assertEquals(Optional.empty(), ControlData.parse("WARNING: Calculated CRC\n" + fields));
  }

  @Test
  void insertPositionIsRoundedDownPastAPageHeaderOnly() {
    long segment = 1 << 24;

    assertEquals(segment, WalDirectory.endOfPreviousRecord(segment + 40, segment, 8192));
    assertEquals(8192, WalDirectory.endOfPreviousRecord(8192 + 24, segment, 8192));
    assertEquals(8192 + 24, WalDirectory.endOfPreviousRecord(8192 + 24, segment, 16384));
    assertEquals(8192 + 40, WalDirectory.endOfPreviousRecord(8192 + 40, segment, 8192));
    assertEquals(0x2_FF00_0000L, WalDirectory.startOf("0000000100000002000000FF", segment));
    assertEquals(0x2_FF00_0028L, WalDirectory.parseOffset("2/FF000028"));
  }

  @Test
  void logUpToTheForkCanFollowAndLogBeyondItHasDiverged() {
    String text = "1\t0/3000\tno target\n\n3\t0/5000\treason\n";
    SourceServer source = new SourceServer("a:1", "7", at(4, 0x6000), 4, 0x2000, text);

    assertEquals(Outcome.DONE, source.compare(at(1, 0x3000)));
    assertEquals(Outcome.DONE, source.compare(at(4, 0x6000)));
    assertEquals(new Outcome.Diverged(), source.compare(at(1, 0x3008)));
    assertInstanceOf(Outcome.NeedsCopy.class, source.compare(at(1, 0x1000)));
  }

  @Test
  void onlyALogThatAFailoverCanLeaveBehindIsTheClustersOwn() {
    String text = "1\t0/3000\tno target\n\n3\t0/5000\treason\n";
    TimelineHistory history = TimelineHistory.parse(text);
    SourceServer source = new SourceServer("a:1", "7", at(4, 0x6000), 4, 0x2000, text);
    TimelineHistory other = TimelineHistory.parse("1\t0/2800\treason\n");

    for (Optional<String> own :
        List.of(
            source.findForeignHistory(at(1, 0x3000), FIRST, true),
            source.findForeignHistory(at(1, 0x3008), FIRST, true),
            source.findForeignHistory(at(1, 0x2800), FIRST, false),
            source.findForeignHistory(at(4, 0x6000), history, false))) {
      assertEquals(Optional.empty(), own);
    }
    for (Optional<String> foreign :
        List.of(
            source.findForeignHistory(at(1, 0x2800), FIRST, true),
            source.findForeignHistory(at(2, 0x2900), other, true),
            source.findForeignHistory(at(5, 0x2900), other, true),
            source.findForeignHistory(at(3, 0x4000), other, false),
            source.findForeignHistory(at(4, 0x6008), history, false),
            source.findForeignHistory(at(4, 0x5800), history, true))) {
      assertTrue(foreign.isPresent());
    }
  }

  private static LogPosition at(long timeline, long offset) {
    return new LogPosition(timeline, offset);
  }

  @Test
  void newestSessionFromOneAddressCountsAndTheOwnNameDoesNot() throws IOException {
    DatabaseState.Primary primary =
        primary(
            "bob|t|192.0.2.2|f|t|0/30|0/20|",
            "bob|t|192.0.2.2|t|t|0/10|0/10|0/10",
            "alice|t|192.0.2.1|t|f|0/10|0/10|0/10",
            "backup|f|192.0.2.9|t|f|0/10|0/10|0/10");

    assertEquals(
        new DatabaseState.Primary(
            new Requirement.Replica(BOB),
            3,
            731,
            0,
            List.of(
                new DatabaseState.Session(BOB, false, true, 0x30, 0x20, 0, OptionalLong.empty())),
            Optional.empty()),
        primary);
  }

  @Test
  void anotherClientWithANodesNameIsAHazard() throws IOException {
    String bob = "bob|t|192.0.2.2|t|t|||";

    for (String other :
        List.of(
            "BOB|t|192.0.2.3|t|t|||",
            "bob|f|192.0.2.2|t|t|||",
            ReplicaNames.BLOCKED + "|t|192.0.2.2|t|f|||")) {
      assertNotEquals(Optional.empty(), primary(bob, other).hazard(), other);
    }
  }

  private static DatabaseState.Primary primary(String... senders) throws IOException {
    List<String> lines =
        new ArrayList<>(
            List.of(
                "server|f|0/40|16777216 8192|f|||3|731:731:|on|\"bob\"|||731|latest|2027-01-04"
                    + " 10:00:00+00|f"));
    for (String sender : senders) {
      lines.add("sender|" + sender + "|");
    }
    lines.add("7|1|0/40|postgres");
    return ServerSample.parse(lines.stream().map(it -> List.of(it.split("\\|", -1))).toList())
        .toPrimary(new ReplicationMembers(ALICE, List.of(ALICE, BOB), Optional.empty()), 0);
  }

  @Test
  void onlyAVersionBeyondTheTestedOnesGetsAWarning() {
    assertEquals(Optional.empty(), PostgresqlSetup.of("18/main").describeUntestedVersion());
    assertTrue(
        PostgresqlSetup.of("19/main")
            .describeUntestedVersion()
            .orElseThrow()
            .contains("not with 19"));
  }

  @Test
  void releaseThatMaySkipTheWaitForItsReplicaIsAnObstacle() {
    for (String release : List.of("15.12 (Debian 15.12-0+deb12u2)", "16.8", "17.4")) {
      assertTrue(SetupSurvey.findOutdatedRelease("postgres (PostgreSQL) " + release).isPresent());
    }
    for (String release : List.of("15.13", "16.9", "17.10", "18.0", "19beta1")) {
      assertEquals(
          Optional.empty(), SetupSurvey.findOutdatedRelease("postgres (PostgreSQL) " + release));
    }
  }

  @Test
  void missingInstallationHasNoData() throws IOException {
    try (DatabaseDriver driver = DatabaseDriver.forPostgresql("999/main")) {
      DatabaseState state =
          driver.inspect(new ReplicationMembers(ALICE, List.of(ALICE), Optional.empty()));

      assertEquals(DatabaseState.Data.NONE, state.data());
      assertFalse(state.isRunning());
    }
  }
}
