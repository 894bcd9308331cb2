package heartbeat4j.protocol.replication.status;

import static heartbeat4j.protocol.replication.status.DatabaseFixture.ALICE;
import static heartbeat4j.protocol.replication.status.DatabaseFixture.BOB;
import static heartbeat4j.protocol.replication.status.DatabaseFixture.NAME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.replication.model.ServerCondition;
import heartbeat4j.protocol.replication.model.UnmetCondition.Kind;
import java.util.List;
import org.junit.jupiter.api.Test;

/** How the status words the two ways on from restored data. */
class RestoreFaultsTest {
  private static final String KEEP = "to keep it and give up all later commits, ";
  private static final String ACCEPT = "run ha replica accept-loss " + NAME + " on ";
  private static final String COPY = "run ha replica copy " + NAME + " on ";

  private final DatabaseFixture cluster = new DatabaseFixture();

  @Test
  void restoredReplicaNamesBothCommands() {
    restore(BOB);

    assertEquals(KEEP + ACCEPT + "bob; to discard it, " + COPY + "bob", nextStep());
    DatabaseStatus database = cluster.document().databases().getFirst();
    assertEquals("the data on bob has been restored or replaced", database.summary());
    assertTrue(database.findMember("bob").orElseThrow().state().is(DatabaseStatus.State.RESTORED));
  }

  @Test
  void copyToARestoredPrimaryWaitsForTheTakeover() {
    restore(ALICE);

    assertTrue(nextStep().endsWith("wait until bob is the primary, and then " + COPY + "alice"));
  }

  @Test
  void disabledGroupIsNotToBeEnabledDuringARestore() {
    cluster.unowned().editor().set("admin.disabled", "['192.0.2.10']");
    restore(ALICE);

    assertEquals(
        List.of(Code.DATA_RESTORED),
        cluster.document().problems().stream().map(StatusProblem::code).toList());
  }

  @Test
  void unfinishedRecoveryComesBeforeTheAcceptance() {
    restore(BOB);
    cluster.unmet(BOB, Kind.RESTORE_UNFINISHED, "", "finish its recovery");

    assertTrue(nextStep().startsWith(KEEP + "finish its recovery, and then " + ACCEPT));
  }

  @Test
  void outageOfARestoredLonePrimaryNamesItsCause() {
    restore(ALICE);
    cluster.withoutReplica().unowned();

    StatusProblem outage = cluster.document().problems().getFirst();

    assertEquals(Code.GROUP_NOT_RUNNING, outage.code());
    assertTrue(outage.text().contains("the data on alice has been restored"), outage::text);
    assertTrue(outage.nextStep().contains("put the former data directory back"), outage::nextStep);
  }

  @Test
  void nobodyWaitsForAReplicaWithoutData() {
    restore(ALICE);
    cluster.emptied(BOB).unowned();

    assertTrue(nextStep().contains("put the former data directory back"), this::nextStep);
  }

  @Test
  void outageNamesTheDeadPrimaryBeforeAnyLoss() {
    restore(BOB);
    cluster.dead(ALICE).unowned();

    StatusProblem outage = cluster.document().problems().getFirst();

    assertTrue(outage.nextStep().startsWith("start alice, or "), outage::nextStep);
  }

  private void restore(NodeName node) {
    cluster.report(node, ServerCondition.NEEDS_COPY, "").unmet(node, Kind.RESTORED, "", "");
  }

  private String nextStep() {
    return cluster.document().problems().stream()
        .filter(it -> it.code() == Code.DATA_RESTORED)
        .findFirst()
        .orElseThrow()
        .nextStep();
  }
}
