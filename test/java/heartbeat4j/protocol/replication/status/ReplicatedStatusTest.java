package heartbeat4j.protocol.replication.status;

import static heartbeat4j.protocol.replication.status.DatabaseFixture.ALICE;
import static heartbeat4j.protocol.replication.status.DatabaseFixture.BOB;
import static heartbeat4j.protocol.replication.status.DatabaseFixture.CAROL;
import static heartbeat4j.protocol.replication.status.DatabaseFixture.NAME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.daemon.control.status.StatusFixture;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.daemon.control.status.StatusSchema;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.model.status.StatusProblems;
import heartbeat4j.protocol.replication.model.ServerCondition;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

class ReplicatedStatusTest {
  private final DatabaseFixture cluster = new DatabaseFixture();

  @Test
  void statusWithoutADatabaseIsUnchanged() {
    StatusDocument plain = StatusFixture.healthy();

    assertSame(plain, ReplicatedStatus.addTo(plain, List.of(), _ -> ""));
    assertFalse(StatusJson.write(plain).contains("databases"));
  }

  @ParameterizedTest
  @ValueSource(strings = {"alice", "bob", "carol"})
  void healthyDatabaseHasNoProblemOnAnyMember(String self) {
    cluster.seenBy(NodeName.of(self));

    assertProblems("");
    assertTrue(cluster.document().databases().getFirst().synchronous());
  }

  @Test
  void failingCheckOfASecondReplicaIsNoProblem() {
    cluster.withThirdDataNode().seenBy(CAROL);

    assertTrue(cluster.document().checks().getFirst().isFailing());
    assertProblems("");
  }

  /** A failover is safe in exactly one combination of the two named servers' conditions. */
  @Test
  void statusIsOkOnlyWhileThePrimaryRunsAndAllReplicasStream() {
    cluster.withThirdDataNode();
    for (ServerCondition primary : ServerCondition.values()) {
      for (ServerCondition replica : ServerCondition.values()) {
        cluster.report(ALICE, primary, "").report(BOB, replica, "");
        boolean safe = primary == ServerCondition.PRIMARY && replica == ServerCondition.STREAMING;

        StatusDocument status = cluster.document();

        assertEquals(safe, status.problems().isEmpty(), primary + " and " + replica);
        assertEquals(safe, status.databases().getFirst().synchronous());
      }
    }
  }

  @ParameterizedTest
  @EnumSource(names = "STREAMING", mode = EnumSource.Mode.EXCLUDE)
  void secondReplicaThatDoesNotStreamIsAWarning(ServerCondition condition) {
    StatusDocument status = cluster.withThirdDataNode().report(CAROL, condition, "").document();

    assertEquals(StatusProblems.Verdict.WARNING, StatusProblems.of(status).verdict());
    assertTrue(status.databases().getFirst().synchronous());
  }

  @Test
  void replicaThatThePrimaryDoesNotListIsNotStreaming() {
    cluster.withoutSessions();

    assertProblems(
        """
        warning replica_not_streaming: the replica bob receives no log from a primary
          if it lasts, check the database log on bob, and its connection to 192.0.2.1:5432
        """);
  }

  @Test
  void streamingReplicaThatIsIneligibleIsNoSynchronousReplica() {
    cluster.ineligible(BOB);

    assertProblems(
        """
        warning no_synchronous_replica: the synchronous replica bob cannot become primary
          wait a few seconds; if it lasts, run ha explain on bob
        """);
  }

  @Test
  void missingReplicaReplacesTheGeneralProblemsOfItsFailingCheck() {
    cluster.withoutReplica().editor().finding("no_standby", "192.0.2.10");

    assertProblems(
        """
        warning no_synchronous_replica: there is no synchronous replica; only alice has the \
        commits since 10:12:31
          wait until a replica has caught up; until then, do not stop or reboot alice
        """);
    StatusDocument status = cluster.document();
    assertEquals(
        status.problems(),
        StatusProblems.of(status).forGroup(status, status.groups().getFirst()).list());
  }

  @Test
  void otherReasonWhyNoNodeCanTakeOverStays() {
    cluster.editor().finding("no_standby", "192.0.2.10");

    assertEquals(Code.NO_STANDBY, cluster.document().problems().getFirst().code());
  }

  @Test
  void deadReplicaOfAnIdleDatabaseDoesNotCountDespiteItsLastReport() {
    cluster.seenBy(ALICE).dead(BOB);

    assertProblems(
        """
        warning no_synchronous_replica: the synchronous replica bob is dead
          start bob
        """);
  }

  @Test
  void unprotectedPrimaryIsReportedWithItsCause() {
    cluster.report(ALICE, ServerCondition.PRIMARY_UNPROTECTED, "fsync is off");

    assertProblems(
        """
        warning no_synchronous_replica: alice may acknowledge commits that no replica has \
        (fsync is off)
          on alice, undo that setting or disconnect that client
        """);
    assertEquals(
        "the newest commits may be only on alice",
        cluster.document().databases().getFirst().summary());
  }

  @Test
  void waitingCommitsAreCriticalAndComeFirst() {
    cluster.seenBy(ALICE).report(ALICE, ServerCondition.COMMITS_WAITING, "").dead(BOB);

    assertEquals(Code.COMMITS_WAITING, cluster.document().problems().getFirst().code());
    assertEquals(StatusProblems.Verdict.CRITICAL, StatusProblems.of(cluster.document()).verdict());
  }

  @Test
  void replicaThatNeedsACopyIsGivenTheCommand() {
    cluster.withThirdDataNode().report(CAROL, ServerCondition.NEEDS_COPY, "its data is missing");

    assertProblems(
        """
        warning replica_needs_copy: the replica carol needs a full copy of the data (its data is \
        missing)
          run ha replica copy NAME on carol
        """);
  }

  @Test
  void onlineMemberWithoutReportsIsAWarning() {
    cluster.silent(CAROL);

    assertProblems(
        """
        warning record_incomplete: carol is online, but sends no replication reports
          if it lasts, run ha apply
        """);
  }

  @Test
  void memberWithAnOlderRecordIsAWarning() {
    cluster.incomplete(CAROL);

    assertProblems(
        """
        warning record_incomplete: the replication record is not up to date on carol
          wait for alice to send it; if it lasts, check the state directory and log of carol
        """);
  }

  @Test
  void primaryWithAnOlderRecordIsNotToldToWaitForItself() {
    cluster.incomplete(ALICE);

    assertProblems(
        """
        warning record_incomplete: the replication record is not up to date on alice
          check the state directory and log of alice
        """);
  }

  @Test
  void unconfirmedRecordPromisesNothing() {
    cluster.unconfirmed().dead(CAROL);

    assertProblems(
        """
        warning record_incomplete: no majority of the members has confirmed the replication record
          start carol
        """);
    assertEquals(
        "no", cluster.document().databases().getFirst().members().getLast().describeCanTakeOver());
  }

  @ParameterizedTest
  @ValueSource(strings = {"bob", "carol"})
  void outageNamesTheDeadNodeThatHasTheCommits(String self) {
    cluster.withOnlyStaleNode().seenBy(NodeName.of(self)).incomplete(CAROL);

    assertProblems(
        """
        critical group_not_running: group 192.0.2.10 runs nowhere: only alice has the commits \
        since 10:12:31, and it is dead
          start alice; to give those commits up, run ha replica accept-loss NAME on bob
        """);
  }

  @Test
  void outageNamesTheObstaclesOfBothNamedNodes() {
    cluster.dead(ALICE).unowned().report(BOB, ServerCondition.NEEDS_COPY, "its data is outdated");

    assertProblems(
        """
        critical group_not_running: group 192.0.2.10 runs nowhere: the record names alice and \
        bob, but alice is dead and bob cannot become primary (its data is outdated)
          start alice, or repair the database on bob; to give the newest commits up, run ha \
        replica accept-loss NAME on bob
        """);
  }

  @Test
  void outageSuggestsNoLossOnANodeWithoutData() {
    cluster.dead(ALICE).unowned().emptied(BOB);

    assertProblems(
        """
        critical group_not_running: group 192.0.2.10 runs nowhere: the record names alice and \
        bob, but alice is dead and bob cannot become primary (its data directory is empty)
          start alice, or repair the database on bob
        """);
  }

  @Test
  void standbyOfTheOnlyNamedNodeIsNoReasonToAcceptALoss() {
    cluster.withoutReplica().unowned().report(ALICE, ServerCondition.STOPPED, "");
    cluster
        .editor()
        .set("admin.settings", "[{kind:standby,target:alice,user:root,node:alice,setAt:0}]");

    assertProblems(
        """
        critical group_not_running: group 192.0.2.10 runs nowhere: only alice has the commits \
        since 10:12:31, and it is in standby
          run ha online alice
        """);
  }

  @Test
  void outageKeepsItsGeneralReasonWhileANamedNodeCanTakeOver() {
    cluster.dead(ALICE).unowned();

    assertProblems(
        """
        critical group_not_running: group 192.0.2.10 runs nowhere: the reason
          run ha explain 192.0.2.10
        """);
  }

  @Test
  void primaryThatDoesNotStartIsNamedAsTheOnlyNodeWithTheCommits() {
    cluster.withoutReplica().unowned().report(ALICE, ServerCondition.STOPPED, "");

    assertProblems(
        """
        critical group_not_running: group 192.0.2.10 runs nowhere: the reason
          run ha explain 192.0.2.10
        warning no_synchronous_replica: only alice has the commits since 10:12:31, and its \
        server is stopped
          if no start or takeover follows, check the database server and its log on alice
        """);
  }

  @Test
  void databaseThatWasNeverSetUpSaysSo() {
    cluster.blank(ALICE).blank(BOB).blank(CAROL).unowned();

    assertProblems(
        """
        critical group_not_running: group 192.0.2.10 runs nowhere: no member has a replication \
        record, so replication has been ended or was never set up
          on the node with the newest data, run ha replica init postgresql::15/main
        """);
  }

  @Test
  void recordOfAMemberThatHasMissedTheRemovalIsNotWaitedFor() {
    cluster.blank(ALICE).blank(CAROL).seenBy(CAROL).unowned();

    assertProblems(
        """
        critical group_not_running: group 192.0.2.10 runs nowhere: too few members have a \
        replication record, so replication has been ended or was never set up
          on the node with the newest data, run ha replica init postgresql::15/main
        """);
  }

  @Test
  void reinstalledMemberDoesNotClaimThatTheDatabaseWasNeverSetUp() {
    cluster.blank(CAROL).seenBy(CAROL);

    assertProblems(
        """
        warning record_incomplete: carol has not received the replication record
          wait until the primary sends it; on another node, run ha status
        """);
  }

  @Test
  void memberThatHasNotReadItsRecordBlamesNoPeer() {
    cluster.blank(BOB).silent(ALICE).silent(BOB).silent(CAROL);

    assertProblems(
        """
        warning record_incomplete: bob has not read its replication record yet
          if it lasts, check the state directory and log of bob
        """);
  }

  @Test
  void lostMajorityNeedsAcceptLossWithAllMembers() {
    cluster.seenBy(ALICE).blank(BOB).blank(CAROL);

    assertProblems(
        """
        warning record_incomplete: too many members have lost the replication record, so no node \
        can be promoted
          with all members up, run ha replica accept-loss NAME on the node with the newest data; \
        the last known primary is alice; if replication has been ended since, run ha replica init \
        postgresql::15/main there instead
        """);
    assertFalse(cluster.document().databases().getFirst().synchronous());
  }

  @Test
  void majorityIsNotLostWhileADeadMemberMayHaveItsCopy() {
    cluster.dead(ALICE).blank(CAROL).unconfirmed().unowned();

    assertEquals("start alice", cluster.document().problems().getFirst().nextStep());
  }

  @Test
  void disabledGroupRaisesNoAlarm() {
    cluster.withoutReplica().unowned().incomplete(CAROL);
    cluster.report(ALICE, ServerCondition.STOPPED, "").report(BOB, ServerCondition.STOPPED, "");
    cluster.editor().set("admin.disabled", "['192.0.2.10']");

    assertEquals(
        List.of(Code.ALL_GROUPS_DISABLED),
        cluster.document().problems().stream().map(it -> it.code()).toList());
  }

  @Test
  void jsonFollowsTheSchemaAndIsReadBack() {
    for (DatabaseFixture it :
        List.of(
            cluster, new DatabaseFixture().withOnlyStaleNode(), new DatabaseFixture().blank(BOB))) {
      String json = StatusJson.write(it.document());

      StatusSchema.assertValid(json);
      assertEquals(new StatusJson.Read.Valid(it.document()), StatusJson.read(json));
    }
  }

  /** Compares the problems other than dead nodes, each with its next step on a second line. */
  private void assertProblems(String expected) {
    String actual =
        cluster.document().problems().stream()
            .filter(it -> it.code() != Code.NODE_DEAD)
            .map(it ->
                "%s %s: %s\n  %s\n"
                    .formatted(it.severity().id(), it.code().id(), it.text(), it.nextStep()))
            .collect(Collectors.joining());
    assertEquals(expected, actual.replace("database " + NAME + ": ", "").replace(NAME, "NAME"));
  }
}
