package heartbeat4j.linux.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.database.cluster.ReplicaNames;
import heartbeat4j.linux.database.cluster.ReplicationMembers;
import heartbeat4j.linux.database.cluster.SlotFile;
import heartbeat4j.linux.database.slots.SlotEvent;
import heartbeat4j.protocol.model.OutsideReader;
import heartbeat4j.protocol.replication.model.DriverOperation.Checkpoint;
import heartbeat4j.protocol.replication.model.DriverOperation.Detach;
import heartbeat4j.protocol.replication.model.DriverOperation.Require;
import heartbeat4j.protocol.replication.model.DriverOperation.Rewind;
import heartbeat4j.protocol.replication.model.DriverOperation.Start;
import heartbeat4j.protocol.replication.model.DriverOperation.Stop;
import heartbeat4j.protocol.replication.model.Requirement;
import heartbeat4j.protocol.replication.model.UnmetCondition.Kind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The drivers of real servers keep their replication slots alike. */
class SlotsIT extends ServerPair {
  private static final String NAMES =
      "SELECT string_agg(slot_name, ' ' ORDER BY slot_name) FROM pg_replication_slots";
  private static final String POSITION =
      "SELECT restart_lsn FROM pg_replication_slots WHERE slot_name = '%s'";
  private static final String FAILOVER_SLOTS = "wal_level = logical\nsync_replication_slots = on\n";

  private final List<Process> readers = new ArrayList<>();

  @AfterEach
  void stopReaders() {
    readers.forEach(HelperProcess::kill);
  }

  @Test
  void copyAdvancesWithItsOriginalAndGoesWithIt() throws IOException {
    replicate();
    bob.sql("SELECT pg_create_physical_replication_slot('local', true)");
    alice.sql("SELECT pg_create_physical_replication_slot('site', true)");
    alice.sql("SELECT pg_create_physical_replication_slot('unused')");
    awaitAnswer(bob, NAMES, "local site unused");
    String local = bob.sql(POSITION.formatted("local"));

    writeSegments(alice, 3);
    awaitAnswer(bob, POSITION.formatted("site"), advance(alice, "site"));
    assertEquals("", bob.sql(POSITION.formatted("unused")));

    alice.sql("SELECT pg_drop_replication_slot(slot_name) FROM pg_replication_slots");
    awaitAnswer(bob, NAMES, "local");
    assertEquals(local, bob.sql(POSITION.formatted("local")));
    awaitTrue("the files are gone", () -> !hasSlotFile(alice) && !hasSlotFile(bob));
  }

  @Test
  void administratorsSlotWithTheNameOfAnOriginalIsLeftAlone() throws IOException {
    replicate();
    bob.sql("SELECT pg_create_physical_replication_slot('barman', true)");
    String position = bob.sql(POSITION.formatted("barman"));
    alice.sql("SELECT pg_create_physical_replication_slot('barman', true)");
    writeSegments(alice, 2);
    advance(alice, "barman");
    recheck(bob);

    alice.sql("SELECT pg_drop_replication_slot('barman')");
    recheck(bob);

    assertEquals(position, bob.sql(POSITION.formatted("barman")));
  }

  @Test
  void replicaKeepsItsCopiesWhileThePrimaryIsAway() throws IOException {
    replicate();
    alice.sql("SELECT pg_create_physical_replication_slot('site', true)");
    awaitAnswer(bob, NAMES, "site");

    alice.crash();
    bob.await(it -> !it.streaming());
    recheck(bob);

    assertEquals("site", bob.sql(NAMES));
  }

  @Test
  void formerPrimaryKeepsPhysicalSlotsAsCopiesAndDropsTheLostOnes() throws IOException {
    restartWith("wal_level = logical\n");
    replicate();
    alice.sql("SELECT pg_create_physical_replication_slot('site', true)");
    alice.sql("SELECT pg_create_logical_replication_slot('feed', 'pgoutput')");
    awaitMissing(bob, "feed");
    awaitAnswer(bob, NAMES, "site");
    awaitTrue("both are known", () -> new SlotFile(alice.cluster()).read().size() == 2);

    switchOver(alice, bob);

    awaitEvent(bob, new SlotEvent(SlotEvent.Kind.LOST, "feed"));
    awaitAnswer(alice, NAMES, "site");
    writeSegments(bob, 2);
    awaitAnswer(alice, POSITION.formatted("site"), advance(bob, "site"));
    bob.sql("SELECT pg_drop_replication_slot('site')");
    awaitAnswer(alice, NAMES, "");
    assertEquals(List.of(), bob.driver.takeSlotEvents());
  }

  @Test
  void checkBeforeAMoveFindsASlotThatThePrimaryHasNotReported() throws IOException {
    bob.copyAndFollow(alice);
    alice.sql("SELECT pg_create_physical_replication_slot('site', true)");

    recheck(bob);

    assertEquals("site", bob.sql(NAMES));
  }

  @Test
  void copyThatBeginsAfterItsOriginalIsMissingUntilTheReaderHasAdvanced() throws IOException {
    alice.sql("SELECT pg_create_physical_replication_slot('site', true)");
    writeSegments(alice, 3);
    replicate();

    awaitMissing(bob, "site");
    assertTrue(bob.inspect().readiness().has(Kind.SLOT_NOT_COPIED));

    advance(alice, "site");
    awaitMissing(bob);
  }

  @Test
  void replicaWithoutRoomForACopySaysSo() throws IOException {
    bob.configure("max_replication_slots = 0\n");
    replicate();
    alice.sql("SELECT pg_create_physical_replication_slot('site', true)");

    awaitMissing(bob, "site");
    bob.await(it -> it.readiness().has(Kind.SLOTS_NOT_MAINTAINED));
  }

  @Test
  void readerThatHasDiscardedLogIsReportedByBothNodes() throws IOException {
    replicate();
    alice.sql("SELECT pg_create_physical_replication_slot('site', true)");
    Path archive = directory.resolve("received");
    PostgresqlNode.shell("install -d -o postgres " + archive);
    Path rules = alice.cluster().rulesFile();
    Files.writeString(rules, Files.readString(rules) + "local replication postgres peer\n");
    reload(alice);
    readers.add(
        alice
            .client("pg_receivewal", "--synchronous", "-Ssite", "-D" + archive)
            .withoutOutput()
            .start());
    awaitAnswer(bob, NAMES, "site");
    bob.done(new Detach());
    bob.await(it -> !it.streaming());
    writeSegments(alice, 2);
    awaitAnswer(alice, "SELECT restart_lsn = pg_current_wal_lsn() FROM pg_replication_slots", "t");
    recheck(alice);
    OutsideReader reader = alice.inspect().readiness().slots().readers().getFirst();
    assertEquals(List.of("site", "pg_receivewal"), List.of(reader.slot(), reader.client()));

    alice.crash();
    bob.promote();
    rewind(alice, bob);

    awaitEvent(alice, new SlotEvent(SlotEvent.Kind.READER_AHEAD, "site"));
    awaitAnswer(alice, NAMES, "site");
    bob.await(it -> it.readiness().has(Kind.SLOT_NOT_FOLLOWED));
    bob.sql("SELECT pg_drop_replication_slot('site')");
    bob.await(it -> !it.readiness().has(Kind.SLOT_NOT_FOLLOWED));
  }

  @Test
  void failoverSlotSurvivesASwitchoverAndARewind() throws IOException {
    enableFailoverSlots();
    alice.sql("SELECT pg_create_logical_replication_slot('feed', 'pgoutput', false, false, true)");
    awaitSynchronized(alice, bob);
    assertFalse(alice.inspect().readiness().has(Kind.SLOT_ON_PRIMARY));

    switchOver(alice, bob);
    awaitSynchronized(bob, alice);
    bob.crash();
    alice.promote();
    rewind(bob, alice);

    awaitSynchronized(alice, bob);
    assertEquals(List.of(), alice.driver.takeSlotEvents());
    assertEquals(List.of(), bob.driver.takeSlotEvents());
  }

  @Test
  void subscribersWaitForTheSameReplicaAsCommits() throws IOException {
    enableFailoverSlots();
    String slot = ReplicaNames.slotName(bob.name);

    alice.done(new Require(new Requirement.Replica(bob.name)));
    awaitAnswer(alice, "SHOW synchronized_standby_slots", slot);
    bob.done(new Stop());
    alice.done(new Require(Requirement.NOBODY));

    awaitAnswer(alice, "SHOW synchronized_standby_slots", "");
    awaitAnswer(alice, POSITION.formatted(slot), "");
  }

  @Test
  void replicaStreamsWithoutASlotOnceThePrimaryOffersNone() throws IOException {
    enableFailoverSlots();

    alice.configure("wal_level = logical\n");
    bob.done(new Stop());
    awaitAnswer(alice, NAMES, "");
    bob.done(new Start());

    // PostgreSQL also reports "streaming" just before the primary refuses the missing slot.
    awaitTrue(
        "it streams without a slot",
        () -> bob.inspect().streaming() && bob.sql("SHOW primary_slot_name").isEmpty());
    assertTrue(alice.cluster().config().find("synchronized_standby_slots").isEmpty());
  }

  /** On servers that replicate already, as {@code ha replica apply} does. */
  private void enableFailoverSlots() throws IOException {
    assumeTrue(PostgresqlNode.VERSION >= 17, "failover slots need PostgreSQL 17");
    restartWith("wal_level = logical\n");
    replicate();
    alice.done(new Require(Requirement.NOBODY));
    alice.configure(FAILOVER_SLOTS);
    bob.configure(FAILOVER_SLOTS);
    awaitAnswer(alice, NAMES + " WHERE active", ReplicaNames.slotName(bob.name));
    awaitAnswer(bob, "SHOW hot_standby_feedback", "on");
  }

  /** PostgreSQL keeps a copy only once the original has passed the position of its creation. */
  private void awaitSynchronized(PostgresqlNode primary, PostgresqlNode replica)
      throws IOException {
    awaitTrue(
        "the copy is persistent",
        () -> {
          primary.sql("SELECT pg_current_xact_id(), pg_log_standby_snapshot()");
          advance(primary, "feed");
          return replica.sql(NAMES + " WHERE synced AND NOT temporary").equals("feed");
        });
    recheck(replica);
    awaitMissing(replica);
  }

  private void restartWith(String settings) throws IOException {
    alice.configure(settings);
    bob.configure(settings);
    alice.done(new Stop());
    alice.done(new Start());
    alice.await(it -> it.primary().isPresent());
  }

  /** In a cluster, the primary's reports tell a replica that there are slots. */
  private void replicate() throws IOException {
    for (PostgresqlNode node : List.of(alice, bob)) {
      ReplicationMembers it = node.members;
      node.members =
          new ReplicationMembers(
              it.self(), it.dataNodes(), it.host(), Map.of(), /* primaryHasSlots= */ true);
    }
    bob.copyAndFollow(alice);
  }

  private static void switchOver(PostgresqlNode from, PostgresqlNode to) throws IOException {
    from.done(new Stop());
    to.promote();
    from.follow(to);
  }

  private static void rewind(PostgresqlNode former, PostgresqlNode primary) throws IOException {
    primary.done(new Checkpoint());
    former.done(new Rewind(primary.source()));
    former.forgetPositions();
    former.follow(primary);
  }

  private void recheck(PostgresqlNode node) throws IOException {
    AtomicBoolean done = new AtomicBoolean();
    node.driver.recheck(() -> done.set(true));
    awaitTrue("the checks have ended", done::get);
  }

  private static void writeSegments(PostgresqlNode primary, int count) throws IOException {
    for (int i = 0; i < count; i++) {
      primary.sql("INSERT INTO rows VALUES (1); SELECT pg_switch_wal()");
    }
    primary.sql("INSERT INTO rows VALUES (1)");
  }

  private static String advance(PostgresqlNode primary, String slot) throws IOException {
    return primary.sql(
        "SELECT end_lsn FROM pg_replication_slot_advance('%s', pg_current_wal_flush_lsn())"
            .formatted(slot));
  }

  private static boolean hasSlotFile(PostgresqlNode node) throws IOException {
    return new SlotFile(node.cluster()).exists();
  }

  private void awaitAnswer(PostgresqlNode node, String query, String answer) throws IOException {
    awaitTrue(query + " gives " + answer, () -> node.sql(query).equals(answer));
  }

  private void awaitMissing(PostgresqlNode replica, String... slots) throws IOException {
    awaitTrue(
        "it lacks " + List.of(slots),
        () -> replica.inspect().readiness().slots().missing().equals(List.of(slots)));
  }

  private void awaitEvent(PostgresqlNode node, SlotEvent event) throws IOException {
    awaitTrue(event.toString(), () -> node.driver.takeSlotEvents().contains(event));
  }
}
