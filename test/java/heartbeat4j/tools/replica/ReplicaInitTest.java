package heartbeat4j.tools.replica;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.linux.database.cluster.DiskLayout;
import heartbeat4j.linux.database.cluster.NamedLayout;
import heartbeat4j.linux.database.setup.FormerReplication;
import heartbeat4j.linux.state.ReplicationFile;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.PostgresqlName;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.protocol.replication.model.Ballot;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.StoredCopy;
import heartbeat4j.protocol.replication.model.Voters;
import heartbeat4j.tools.agent.LocalNodeReplication;
import heartbeat4j.tools.agent.NodeReplication;
import heartbeat4j.tools.cluster.ConfigDistribution;
import heartbeat4j.tools.cluster.ConfigDistribution.Mode;
import heartbeat4j.tools.cluster.Coordinator;
import heartbeat4j.tools.cluster.InProcessCluster;
import heartbeat4j.tools.cluster.InProcessCluster.Host;
import heartbeat4j.tools.cluster.MockPostgresql;
import heartbeat4j.tools.cluster.NodeAddition;
import heartbeat4j.tools.cluster.NodeRemoval;
import heartbeat4j.tools.cluster.NodeReplacement;
import heartbeat4j.tools.remote.NodeException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code ha replica init} on alice, with the witness carol; then ha apply and ha node. */
class ReplicaInitTest {
  private static final PostgresqlName DATABASE = new PostgresqlName(15, "main");
  private static final String RESOURCE = "primary::postgresql::15/main";
  private static final String GROUP = InProcessCluster.VIP + "/24/lan7";
  private static final NodeName BOB = new NodeName("bob");
  private static final Optional<String> CONSENT = Optional.of("ha replica init --copy");

  @TempDir Path root;
  private InProcessCluster cluster;
  private Host alice;
  private Host bob;
  private Host carol;

  @BeforeEach
  void startPairWithWitness() {
    startIn(root);
  }

  private void startIn(Path directory) {
    cluster = new InProcessCluster(directory);
    alice = cluster.host("alice");
    bob = cluster.host("bob");
    carol = cluster.host("carol");
    cluster.startWith(List.of("alice", "bob", "carol"));
    editEverywhere("ha.cf", "node alice bob carol", "node alice bob\nwitness carol");
    alice.postgresql.hasUserData = true;
    carol.postgresql.installed = false;
  }

  @Test
  void replicaIsCopiedBeforeAnyDaemonLoadsTheDatabase() {
    init();

    assertEquals(
        List.of(
            "prepare alice",
            "prepare bob",
            "create role on alice",
            "copy to bob",
            "reload bob",
            "reload carol",
            "reload alice"),
        cluster.events);
    for (Host host : cluster.running()) {
      assertTrue(host.loaded.get("haresources").endsWith(GROUP + " " + RESOURCE + "\n"));
      assertTrue(host.loaded.get("ha.cf").endsWith("\nmonitor " + RESOURCE + " interval=2s\n"));
    }
    assertEquals(alice.postgresql.password, bob.postgresql.password);
    assertFalse(cluster.output.toString().contains(alice.postgresql.password.orElseThrow()));
    assertPrinted("alice: RESTART PostgreSQL");
    assertPrinted("rename " + MockPostgresql.DATA_DIRECTORY);
  }

  @Test
  void existingReplicaIsAdoptedAndOnlyTheSlotsOfDataNodesAreDropped() {
    bob.postgresql.streamFrom(alice.postgresql);
    bob.postgresql.freeBytes = 0;
    bob.postgresql.former =
        new FormerReplication.Facts(
            Map.of("/a.conf", List.of("primary_conninfo")),
            false,
            Optional.of("pg2"),
            Map.of("alice", false));
    alice.postgresql.former =
        new FormerReplication.Facts(
            Map.of(), true, Optional.empty(), Map.of("pg2", true, "dr", false, "bob", true));

    init();

    assertEquals(
        List.of("create role on alice", "adopt bob", "drop pg2 on alice", "drop alice on bob"),
        cluster.events.subList(2, 6));
    assertFalse(cluster.events.contains("copy to bob"));
    assertPrinted("bob: comment out in /a.conf: primary_conninfo");
    assertPrinted("alice: drop the replicas' former slots: pg2\n");
  }

  @Test
  void replicaThatCannotBeAdoptedIsCopiedOnlyWithConsent() {
    bob.postgresql.data = Data.REPLICA;
    assertRefused("bob: it cannot be adopted, because it is a replica of a database with another");
    bob.postgresql.streamFrom(alice.postgresql);
    bob.postgresql.data = Data.PRIMARY;
    bob.postgresql.hasUserData = true;
    assertRefused("because its server runs as a primary too");
    bob.postgresql.data = Data.REPLICA;
    alice.postgresql.reasonToCopy = Optional.of("it has diverged");
    assertRefused("because it has diverged\n");
    assertRefused("under another name: ha replica init --copy");

    cluster.run(
        "alice",
        it -> new ReplicaInit(it, DATABASE, Optional.empty(), false).run(Optional.empty()));

    assertPrinted("bob: it needs a copy, because it has diverged");
    assertTrue(cluster.events.contains("copy to bob"));
  }

  @Test
  void unusedClusterOfAClonedHostIsCopiedWithoutConsent() {
    bob.postgresql.cloneFrom(alice.postgresql);
    init();
    assertTrue(cluster.events.contains("copy to bob"));

    cluster.addHost("dave").postgresql.cloneFrom(alice.postgresql);
    cluster.run("alice", it -> new NodeAddition(it, "dave", false, false).run());
    init();
    assertTrue(cluster.events.contains("daemon copies to dave"));
  }

  @Test
  void setupThatWouldLeaveCommitsWaitingIsRefused() {
    alice.postgresql.former =
        new FormerReplication.Facts(Map.of(), true, Optional.empty(), Map.of());
    assertRefused("alice: its commits wait for a replica that is not adopted");

    bob.postgresql.streamFrom(alice.postgresql);
    bob.postgresql.backlogBytes = 1L << 30;
    assertRefused("bob: it has yet to replay 1.0 GiB of log");
  }

  @Test
  void everyMemberIsAVoterOfARecordThatNamesOnlyThePrimary() {
    init();

    Map<NodeName, Long> ids = new TreeMap<>();
    cluster.running().forEach(it -> ids.put(new NodeName(it.name), copyOf(it).id()));
    ReplicationRecord expected =
        new ReplicationRecord(
            1,
            new NodeName("alice"),
            "198.51.100.5:5432",
            Optional.empty(),
            ReplicationRecord.Lineage.of(1, "198511005", List.of(new NodeName("alice"), BOB)),
            MockPostgresql.POSITION,
            Voters.of(ids),
            copyOf(alice).accepted().round() / 1000);
    for (Host host : cluster.running()) {
      assertEquals(Optional.of(expected), copyOf(host).record());
      assertEquals(copyOf(alice).accepted(), copyOf(host).accepted());
    }
    assertEquals(3, Set.copyOf(ids.values()).size());
  }

  @Test
  void untestedVersionGetsAWarning() {
    PostgresqlName newer = new PostgresqlName(19, "main");

    cluster.run("alice", it -> new ReplicaInit(it, newer, Optional.empty(), true).run(CONSENT));

    assertPrinted("warning: replication has been tested with PostgreSQL 15 to 18, but not with 19");
  }

  @Test
  void dryRunWarnsOfUserDataAndChangesNothing() {
    bob.postgresql.hasUserData = true;

    cluster.run("alice", it -> new ReplicaInit(it, DATABASE, Optional.empty(), true).run(CONSENT));

    assertPrinted("warning: bob: /var/lib/postgresql/15/main HOLDS USER DATABASES");
    assertUnchanged();
  }

  @Test
  void declinedCommandChangesNothing() {
    cluster.confirmation =
        () -> {
          throw new NodeException("declined");
        };

    assertRefused("declined");
  }

  @Test
  void clusterWithoutMajorityIsRefused() {
    editEverywhere("ha.cf", "\nwitness carol", " carol\nquorum off");
    assertRefused("remove quorum off");

    editEverywhere("ha.cf", " carol\nquorum off", "");
    assertRefused("add a witness with ha node add");
  }

  @Test
  void memberThatIsNotReadyIsRefused() {
    carol.awaitsRestart = true;
    assertRefused("carol: its daemon is not of the installed version");
    carol.version = "4.4.0 (heartbeat4j)";
    assertRefused("carol: it has version 4.4.0");
    carol.version = "4.5.0 (heartbeat4j)";
    carol.loaded = Map.of();
    assertRefused("no heartbeats from carol");
    carol.powerOff();
    assertRefused("carol: no route to host");
  }

  @Test
  void maintenanceAndUnloadedEditsAreRefused() {
    bob.append("ha.cf", "warntime 2");
    assertRefused("bob: its daemon has not loaded the latest files");
    bob.tryReload();
    cluster.events.clear();
    assertRefused("bob: its ha.cf differs from that of alice");
    cluster.groupState = GroupStatus.MAINTENANCE;
    assertRefused("in maintenance");
  }

  @Test
  void unsuitableReplicaIsRefusedWithAllCauses() {
    bob.postgresql.architecture = "aarch64";
    bob.postgresql.freeBytes = MockPostgresql.DATA_BYTES;
    assertRefused("its architecture is aarch64");
    assertRefused("needs 11.1 GiB next to /var/lib/postgresql/15/main, but only 10.0 GiB");
    bob.postgresql.conflicts = List.of("Patroni runs");
    assertRefused("bob: Patroni runs");

    bob.postgresql.configured = false;
    assertRefused("pg_createcluster 15 main");
    bob.postgresql.installed = false;
    assertRefused("apt install postgresql-15");
  }

  @Test
  void replicaGetsThePrimarysDirectoryForTheLog() {
    alice.postgresql.logParent = "/wal";
    bob.postgresql.missingPaths = List.of("/wal");
    assertRefused("bob: alice has its log in /wal, which is missing here");
    bob.postgresql.missingPaths = List.of();

    init();

    assertPrinted("bob: keep the log of that copy in a new directory in /wal");
    assertEquals("/wal\n", bob.postgresql.settings.get(DiskLayout.LOG_PARENT_FILE).text());
  }

  @Test
  void serverWithoutTheDataIsRefused() {
    alice.postgresql.hasUserData = false;
    bob.postgresql.hasUserData = true;
    assertRefused("alice: it has no user databases, but bob has");
    alice.postgresql.running = false;
    assertRefused("pg_ctlcluster 15 main start");
    alice.postgresql.data = Data.REPLICA;
    assertRefused("is a replica");
    alice.postgresql.data = Data.NONE;
    assertRefused("is empty");
  }

  @Test
  void oldPostgresqlIsRefused() {
    PostgresqlName old = new PostgresqlName(14, "main");

    assertFails(
        "PostgreSQL 15 or newer",
        () ->
            cluster.run(
                "alice", it -> new ReplicaInit(it, old, Optional.empty(), false).run(CONSENT)));
  }

  @Test
  void groupOnAnotherNodeIsRefused() {
    bob.postgresql.hasUserData = true;

    assertFails("run ha move " + GROUP + " bob", () -> cluster.run("bob", command(null)));

    assertUnchanged();
  }

  @Test
  void unitOfTheSameServerIsRefused() {
    cluster.running().forEach(it -> it.write("resource.d/postgresql", "rwxr-xr-x", "#!/bin/sh\n"));
    editEverywhere("haresources", GROUP, GROUP + " postgresql");

    assertRefused("remove that resource and its monitor");
  }

  @Test
  void chosenLineGetsTheDatabaseBeforeItsComment() {
    String first = "bob 198.51.100.101/24/lan7 # other\n\n";
    String second = "alice \\\n  " + GROUP;
    editEverywhere(
        "haresources", "alice " + GROUP, first + second + "  # shop\nbob 198.51.100.102");
    assertRefused("choose the group of the database with --group");

    cluster.run("alice", command(InProcessCluster.VIP));

    assertTrue(
        bob.read("haresources")
            .endsWith(first + second + " " + RESOURCE + "  # shop\nbob 198.51.100.102\n"),
        bob.read("haresources"));
  }

  @ParameterizedTest
  @CsvSource({
    "192.0.2.1 DB",
    "192.0.2.1 DB nginx pgbouncer",
    "192.0.2.1 SendArp::192.0.2.1/eth0 DB nginx MailTo::root",
    "192.0.2.1 drbddisk::r0 LVM::vg Filesystem::/dev/vg/a::/srv::ext4 srv-b.mount DB shop",
    "OCF::awsvip::a 192.0.2.1 floatip::b OCF::awseip::c IProute::default DB shop",
    "192.0.2.1 nginx IPv6addr::2001:db8::1/64 DB shop",
    "192.0.2.1 primary::postgresql::15/other DB shop",
    "nginx DB shop"
  })
  void databaseComesAfterAddressesAndDisksAndBeforeServices(String expected) {
    List<String> resources = List.of(expected.replace(" DB", "").split(" "));
    var line =
        new NodeReplication.Line(resources.getFirst(), Optional.empty(), resources, List.of());
    var group =
        new DatabaseGroup(new NodeReplication.Layout(List.of(line), true, 3000), line, DATABASE);

    assertEquals(
        "alice " + expected.replace("DB", RESOURCE) + " # shop\n",
        group.addTo("alice " + String.join(" ", resources) + " # shop\n"));
  }

  @Test
  void stepsShowTheNewLineAndEachServiceThatStaysToTheLeft() {
    editEverywhere("haresources", GROUP, GROUP + " nginx 198.51.100.101 shop::s3cr3t-Value");

    cluster.run("alice", it -> new ReplicaInit(it, DATABASE, Optional.empty(), true).run(CONSENT));

    assertPrinted("becomes: " + GROUP + " nginx 198.51.100.101 " + RESOURCE + " shop::***");
    assertPrinted("warning: nginx is to the left of the database");
  }

  @Test
  void packagedSettingsAreReplacedExceptForTheHostsOwn() {
    alice.postgresql.append("postgresql.conf", "listen_addresses = 'localhost,198.51.100.5'");
    alice.postgresql.append("postgresql.conf", "data_directory = '/srv/db'");
    alice.postgresql.append("pg_hba.conf", "host shop shop 192.0.2.0/24 scram-sha-256");
    alice.postgresql.append("conf.d/tuning.conf", "max_connections = 500");

    init();

    String main = bob.postgresql.read("postgresql.conf");
    assertTrue(main.contains("'localhost,198.51.100.6'") && !main.contains("/srv/db"), main);
    assertTrue(bob.postgresql.read("pg_hba.conf").contains("host shop"));
    assertEquals("max_connections = 500\n", bob.postgresql.read("conf.d/tuning.conf"));
  }

  @Test
  void accessRulesAreCopiedIfThePrimaryHasAllThatWereAdded() {
    alice.postgresql.append("pg_hba.conf", "hostnossl all all all reject");
    alice.postgresql.append("pg_hba.conf", "host shop shop 192.0.2.0/24 scram-sha-256");
    bob.postgresql.append("pg_hba.conf", "hostnossl all all all reject");

    init();

    assertTrue(bob.postgresql.read("pg_hba.conf").contains("host shop"));
  }

  @Test
  void editedSettingsAreKeptAndShownWithoutSecrets() {
    alice.postgresql.append("pg_hba.conf", "host all all all ldap ldapbindpasswd=s3cret");
    bob.postgresql.append("pg_hba.conf", "host reports all 192.0.2.9/32 md5");

    init();

    assertFalse(bob.postgresql.read("pg_hba.conf").contains("ldap"));
    assertPrinted("pg_hba.conf\n  - host reports all 192.0.2.9/32 md5\n  + host all all all ldap");
    assertFalse(cluster.output.toString().contains("s3cret"), cluster.output::toString);
  }

  @Test
  void settingsWithWhichTheReplicaCannotStartAreRefusedBeforeTheCopy() {
    alice.postgresql.append("postgresql.conf", "ssl = on\nssl_key_file = '/etc/shop.key' # ours");
    bob.postgresql.missingPaths = List.of("/etc/shop.key");
    assertRefused("bob: its PostgreSQL configuration will need /etc/shop.key");

    alice.postgresql.append("conf.d/vip.conf", "listen_addresses = '198.51.100.100'");
    assertRefused("alice: replicas cannot reach it at 198.51.100.5");
  }

  @Test
  void copyOfManyHoursShowsItsProgress() {
    bob.postgresql.copyPolls = 20_000;

    init();

    assertPrinted("bob: copied about 50 % of 10.0 GiB");
    assertEquals(99, cluster.output.toString().lines().filter(it -> it.contains(" % ")).count());
  }

  @Test
  void noRecordIsStoredIfTheGroupStopsDuringTheCopy() {
    bob.postgresql.duringCopy = () -> cluster.groupState = GroupStatus.STOPPED;

    assertFails("is stopped", this::init);

    assertFalse(Files.exists(fileOf(alice).path()));
  }

  @Test
  void commandIsCompletedByARepetitionWhereverItLosesItsConnections() {
    for (int calls = 0; ; calls++) {
      startIn(root.resolve("run" + calls));
      cluster.losing = Set.of("alice", "bob", "carol");
      cluster.callsUntilLoss = calls;
      try {
        init();
        assertTrue(calls > 10, "only " + calls + " calls");
        return;
      } catch (NodeException _) {
        cluster.losing = Set.of();
      }
      Optional<StoredCopy> listed =
          cluster.running().stream()
              .filter(it -> it.read("haresources").contains(RESOURCE))
              .findFirst()
              .map(_ -> copyOf(alice));

      init();

      listed.ifPresent(it -> assertEquals(it, copyOf(alice)));
      assertEquals(1, cluster.events.stream().filter("copy to bob"::equals).count());
      for (Host host : cluster.running()) {
        assertEquals(copyOf(alice).record(), copyOf(host).record());
        assertEquals(alice.onDisk(), host.loaded);
        assertEquals(2, host.read("haresources").split(RESOURCE).length);
        assertEquals(2, host.read("ha.cf").split("monitor " + RESOURCE).length);
      }
    }
  }

  @Test
  void nodeRefusesANewRecordForADatabaseInItsHaresources() {
    init();
    StoredCopy before = copyOf(carol);
    NodeReplication.Initial other =
        new NodeReplication.Initial(
            "bob", "", "1", MockPostgresql.POSITION, List.of("bob"), Map.of("carol", 1L), 1);

    assertFails(
        "its record must stay",
        () -> new LocalNodeReplication(carol.paths).createRecord(RESOURCE, other));

    assertEquals(before, copyOf(carol));
  }

  @Test
  void replicaThatNeverBecomesSynchronousFailsTheCommand() {
    cluster.replicates = false;

    assertFails("ha replica shows the progress", this::init);
  }

  @Test
  void repeatedCommandHasNothingToDo() {
    init();
    cluster.events.clear();

    cluster.run("carol", command(null));

    assertPrinted("Nothing to do");
    assertEquals(List.of(), cluster.events);
  }

  @Test
  void failingLoginIsRepairedWithoutACopyOrFailsTheCommand() {
    init();
    cluster.events.clear();
    alice.postgresql.refusal = Optional.of("wrong password");

    init();

    assertPrinted("alice: cannot log in to bob: wrong password");
    assertEquals(List.of("prepare alice", "prepare bob", "restore role on alice"), cluster.events);
    bob.postgresql.refusal = Optional.of("no route");
    assertFails("bob: cannot log in to alice: no route", this::init);
  }

  @Test
  void addedNodeIsSetUpWithoutANewRecord() {
    init();
    Host dave = cluster.addHost("dave");
    cluster.run("alice", it -> new NodeAddition(it, "dave", false, false).run());
    assertPrinted("To make dave a replica, run: ha replica init postgresql::15/main");
    StoredCopy before = copyOf(alice);
    cluster.events.clear();

    init();

    assertEquals(
        List.of("prepare alice", "prepare bob", "prepare dave", "daemon copies to dave"),
        cluster.events);
    assertTrue(bob.postgresql.read("pg_hba.conf").contains(dave.address));
    assertEquals(bob.postgresql.password, dave.postgresql.password);
    assertEquals(before, copyOf(alice));
  }

  @Test
  void reinstalledNodeThatHasKeptItsDataGetsTheSettingsButNoCopy() {
    alice.postgresql.append("pg_hba.conf", "host shop shop 192.0.2.0/24 scram-sha-256");
    init();
    bob.postgresql.password = Optional.empty();
    bob.postgresql.settings.remove("pg_hba.conf");
    cluster.events.clear();

    init();

    assertEquals(List.of("prepare alice", "prepare bob"), cluster.events);
    assertTrue(bob.postgresql.read("pg_hba.conf").contains("host shop"));
  }

  @Test
  void databaseThatIsAddedByHandIsRefusedEvenWithForce() {
    alice.replace("haresources", GROUP, GROUP + " " + RESOURCE);

    assertFails("has no replication record; remove it from haresources", () -> apply(Mode.FORCE));
    assertFails("alice: haresources has " + RESOURCE + ", which has not been set up", this::init);

    assertUnchanged();
  }

  @Test
  void loadedDatabaseGetsItsRecordFromTheDaemons() {
    editEverywhere("haresources", GROUP, GROUP + " " + RESOURCE);
    assertRefused("bob: its server is a primary too");
    bob.postgresql.running = false;

    init();

    assertEquals(
        List.of("prepare alice", "prepare bob", "create role on alice", "daemon copies to bob"),
        cluster.events);
    assertFalse(Files.exists(fileOf(alice).path()));
  }

  @Test
  void copyOfAMemberThatHasMissedTheRemovalIsNoSetup() throws IOException {
    init();
    assertTrue(fileOf(alice).retire() && fileOf(carol).retire());

    assertFails("bob: its PostgreSQL server is a replica", () -> cluster.run("bob", command(null)));
    init();

    assertPrinted("alice: store a new record that names it as primary");
  }

  @Test
  void undoOfTheSetupSaysHowToStartTheDatabase() {
    init();

    apply(Mode.UNDO);

    assertPrinted("warning: this STOPS " + RESOURCE);
    assertPrinted("and run on alice:\n  rm -f /etc/postgresql/15/main/conf.d/");
  }

  @Test
  void removalRetiresTheRecordOfAStoppedDaemon() {
    init();
    carol.loaded = Map.of();

    removeDatabase();

    assertFalse(Files.exists(fileOf(carol).path()));
    assertTrue(Files.exists(fileOf(carol).retiredPath()));
  }

  @Test
  void removalCannotBeUndone() {
    init();
    removeDatabase();

    assertFails("instead, run on the node with the data: ha replica init", () -> apply(Mode.UNDO));
  }

  private void removeDatabase() {
    alice.replace("haresources", " " + RESOURCE, "");
    alice.replace("ha.cf", "monitor " + RESOURCE + " interval=2s", "");
    apply();
  }

  @Test
  void recordOfAnEarlierUseIsNeverUsedAgain() {
    init();
    changeRecord(it -> it.withReplica(Optional.of(BOB), 0));
    removeDatabase();
    alice.replace("haresources", GROUP, GROUP + " " + RESOURCE);

    assertFails("has no replication record", this::apply);
    assertFails("has not been set up", this::init);

    alice.replace("haresources", " " + RESOURCE, "");
    init();
    assertEquals(Optional.empty(), copyOf(carol).record().orElseThrow().replica());
  }

  @Test
  void membersDoNotChangeWhileTheRecordIsIncomplete() {
    init();
    cluster.addHost("dave");
    cluster.recordProblems = List.of("the record is not up to date on bob");
    cluster.events.clear();

    for (Consumer<Coordinator> change :
        List.<Consumer<Coordinator>>of(
            it -> new NodeAddition(it, "dave", true, false).run(),
            it -> new NodeRemoval(it, "carol", false).run(),
            it -> new NodeReplacement(it, "carol", "dave", false).run())) {
      assertFails("not up to date on bob", () -> cluster.run("alice", change));
    }

    assertEquals(List.of(), cluster.events);
  }

  @Test
  void onlyNodeWithTheCommitsIsNotRemovedEvenWithForce() {
    init();
    cluster.addHost("dave");
    alice.powerOff();
    Executable replace =
        () -> cluster.run("bob", it -> new NodeReplacement(it, "alice", "dave", true).run());

    assertFails("only alice has the newest commits", replace);
  }

  @Test
  void replacementWaitsUntilTheNewMemberVotes() {
    init();
    Host dave = cluster.addHost("dave");
    cluster.run("alice", it -> new NodeReplacement(it, "carol", "dave", false).run());
    assertPrinted("warning: the record is still incomplete");
    assertFalse(cluster.output.toString().contains("To make dave a replica"));

    Map<NodeName, Long> ids = new TreeMap<>(Map.of(new NodeName("dave"), 4L));
    List.of(alice, bob).forEach(it -> ids.put(new NodeName(it.name), copyOf(it).id()));
    store(dave, new StoredCopy(4, Ballot.NONE, Ballot.NONE, copyOf(alice).record()));
    changeRecord(it -> it.withVoters(Voters.of(ids)));
    cluster.output.getBuffer().setLength(0);
    cluster.run("alice", it -> new NodeReplacement(it, "carol", "dave", false).run());

    assertFalse(cluster.output.toString().contains("incomplete"), cluster.output::toString);
  }

  @Test
  void layoutIsChangedFirstAndNamedOnlyOnce() {
    alice.postgresql.installed = false;
    bob.postgresql.installed = false;
    // An interrupted command has reached only alice.
    alice.postgresql.changeLayout(RESOURCE, new NamedLayout("/opt/pg/bin", "/srv/pg", List.of()));

    init();

    assertEquals(
        List.of("change layout on alice", "change layout on bob", "prepare alice"),
        cluster.events.subList(0, 3));
    assertEquals(alice.postgresql.layout, bob.postgresql.layout);
    assertEquals(Optional.empty(), carol.postgresql.layout);
  }

  @Test
  void layoutIsRefusedForANodeOfThePreviousRelease() {
    alice.postgresql.layout = Optional.of(new NamedLayout("/opt/pg/bin", "/srv/pg", List.of()));
    bob.version = "4.5.0";

    String message = String.valueOf(assertThrows(NodeException.class, this::init).getMessage());

    assertTrue(message.contains("bob: its heartbeat4j supports only Debian's layout"), message);
    assertEquals(List.of(), cluster.events);
  }

  private static Consumer<Coordinator> command(String group) {
    return it -> new ReplicaInit(it, DATABASE, Optional.ofNullable(group), false).run(CONSENT);
  }

  private void init() {
    cluster.run("alice", command(null));
  }

  private void apply(Mode... modes) {
    cluster.run("alice", it -> new ConfigDistribution(it, modes).run());
  }

  private void editEverywhere(String file, String from, String to) {
    for (Host host : cluster.running()) {
      host.replace(file, from, to);
      host.tryReload();
    }
    cluster.events.clear();
  }

  private static ReplicationFile fileOf(Host host) {
    return new ReplicationFile(host.paths.state(), RESOURCE);
  }

  private static StoredCopy copyOf(Host host) {
    try {
      return fileOf(host).read(_ -> {}).orElseThrow();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void store(Host host, StoredCopy copy) {
    try {
      fileOf(host).write(copy);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** As the daemons would. */
  private void changeRecord(UnaryOperator<ReplicationRecord> change) {
    Ballot ballot = new Ballot(Long.MAX_VALUE, 7);
    for (Host host : cluster.running()) {
      StoredCopy copy = copyOf(host);
      store(host, new StoredCopy(copy.id(), ballot, ballot, copy.record().map(change)));
    }
  }

  private void assertRefused(String cause) {
    assertFails(cause, this::init);
    assertUnchanged();
  }

  private void assertUnchanged() {
    assertEquals(List.of(), cluster.events);
    assertFalse(Files.exists(fileOf(alice).path()));
  }

  private static void assertFails(String cause, Executable command) {
    String message = assertThrows(NodeException.class, command).getMessage();
    assertTrue(message.contains(cause), message);
  }

  private void assertPrinted(String text) {
    assertTrue(cluster.output.toString().contains(text), cluster.output::toString);
  }
}
