package heartbeat4j.daemon;

import static heartbeat4j.protocol.replication.status.DatabaseFixture.NAME;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import heartbeat4j.daemon.control.ControlAnswer;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlRequest.CopyResult;
import heartbeat4j.daemon.control.ResourceScope;
import heartbeat4j.daemon.history.HistoryEvent;
import heartbeat4j.daemon.replication.ReplicationManager.Reply;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.protocol.replication.model.ReplicationRequest.Result;
import heartbeat4j.protocol.replication.model.ServerCondition;
import heartbeat4j.protocol.replication.model.SlotStatus;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import heartbeat4j.protocol.replication.status.DatabaseFixture;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

class ReplicaRequestsTest {
  private final List<ReplicationRequest> submitted = new ArrayList<>();
  private final List<Consumer<Reply>> replies = new ArrayList<>();
  private final List<Runnable> timers = new ArrayList<>();
  private final List<ControlAnswer> answers = new ArrayList<>();
  private boolean cancelled;
  private final ReplicaRequests requests =
      new ReplicaRequests(
          (_, request, whenDone) -> {
            submitted.add(request);
            replies.add(whenDone);
            return () -> cancelled = true;
          },
          (_, task) -> timers.add(task));

  @Test
  void copyHasNoTimeLimitAndIsNotStartedTwice() {
    requests.beginCopy(NAME, answers::add);
    requests.beginCopy(NAME, answers::add);

    assertEquals(List.of(new ReplicationRequest.Copy()), submitted);
    assertEquals(List.of(), timers);
    assertEquals(ControlAnswer.Ok.of(CopyResult.RUNNING), requests.copyResult(NAME));
  }

  @Test
  void resultOfACopyIsKeptForTheCommand() {
    requests.beginCopy(NAME, answers::add);

    replies.getFirst().accept(new Reply(Result.SUCCEEDED, "kept as main.old"));

    assertEquals(
        ControlAnswer.Ok.of(CopyResult.DONE, "kept as main.old"), requests.copyResult(NAME));
  }

  @Test
  void failedCopyIsReportedInOneLineAndCanBeRepeated() {
    requests.beginCopy(NAME, answers::add);

    replies.getFirst().accept(new Reply(Result.FAILED, "no space\nleft"));
    requests.beginCopy(NAME, answers::add);

    assertEquals(List.of(new ControlAnswer.Failed("no space left")), answers);
    assertEquals(2, submitted.size());
  }

  @Test
  void newDaemonKnowsNoCopy() {
    assertInstanceOf(ControlAnswer.Failed.class, requests.copyResult(NAME));
  }

  @Test
  void acceptLossPassesTheVersionAndTheAnswer() {
    requests.acceptLoss(
        new ControlRequest.AcceptLoss(NAME, 7), /* quorumOff= */ true, answers::add);

    replies.getFirst().accept(new Reply(Result.SUCCEEDED, ""));

    assertEquals(List.of(new ReplicationRequest.AcceptLoss(7, /* quorumOff= */ true)), submitted);
    assertEquals(List.of(ControlAnswer.Ok.of()), answers);
  }

  @Test
  void unansweredAcceptLossIsCancelledSoThatItDoesNotTakeEffectLater() {
    requests.acceptLoss(
        new ControlRequest.AcceptLoss(NAME, 7), /* quorumOff= */ false, answers::add);

    timers.getFirst().run();

    assertTrue(cancelled);
    assertInstanceOf(ControlAnswer.Failed.class, answers.getFirst());
  }

  @Test
  void refusedMoveSaysWhyTheTargetCannotBecomePrimary() {
    StatusDocument status = new DatabaseFixture().withThirdDataNode().document();
    ControlAnswer refusal = new ControlAnswer.Refused("no");

    assertEquals(
        new ControlAnswer.Refused(
            "no; carol may lack commits, so it cannot become primary"
                + " (primary::postgresql::15/main: every commit is on alice and bob)"),
        ReplicaRequests.refusalExplainer(status, moveTo("Carol")).apply(refusal));
    assertEquals(refusal, ReplicaRequests.refusalExplainer(status, moveTo("bob")).apply(refusal));
  }

  private static ControlRequest.Move moveTo(String node) {
    return new ControlRequest.Move("primary", node, 0, "");
  }

  @Test
  void bothCommandsArePrivilegedAndEnterTheHistoryOfTheirGroup() {
    List<Group> groups = List.of(new DatabaseFixture().document().groups().getFirst().toGroup());
    ControlRequest copy = new ControlRequest.CopyDatabase(NAME);
    ControlRequest loss = new ControlRequest.AcceptLoss(NAME, 7);

    HistoryEvent copied = CommandEvents.of(copy, groups).orElseThrow();
    HistoryEvent lost = CommandEvents.of(loss, groups).orElseThrow();

    assertFalse(copy.isReadOnly() || loss.isReadOnly());
    assertEquals(
        List.of("ha replica copy", "192.0.2.10", "ha replica accept-loss", "192.0.2.10"),
        List.of(copied.subject(), copied.group(), lost.subject(), lost.group()));
    assertEquals(Optional.empty(), CommandEvents.of(new CopyResult(NAME), groups));
  }

  @Test
  void onlyRequestsThatMayMoveTheDatabaseWaitForItsReplica() {
    StatusDocument onAlice = new DatabaseFixture().seenBy(DatabaseFixture.ALICE).document();
    StatusDocument onBob = new DatabaseFixture().seenBy(DatabaseFixture.BOB).document();
    List<ControlRequest.MayMove> all =
        List.of(
            moveTo("Bob"),
            moveTo("alice"),
            new ControlRequest.Administer("standby", true, 0, "root", ""),
            new ControlRequest.Administer("standby", true, 0, "root", "alice"),
            new ControlRequest.Administer("standby", false, 0, "root", "alice"),
            new ControlRequest.Administer("maintenance", true, 0, "root", ""),
            new ControlRequest.Standby(ResourceScope.ALL),
            new ControlRequest.Takeover(ResourceScope.ALL));

    assertEquals(List.of(1, 0, 1, 1, 0, 0, 1, 0), countMoved(onAlice, all));
    assertEquals(List.of(1, 0, 0, 1, 0, 0, 0, 1), countMoved(onBob, all));
  }

  @Test
  void moveThatWouldLoseASlotIsRefusedUnlessItIsForcedOrThePrimaryHasFailed() {
    DatabaseFixture cluster =
        new DatabaseFixture()
            .slots(DatabaseFixture.BOB, new SlotStatus(List.of(), 0, List.of("feed")));
    String refusal =
        "a move of "
            + NAME
            + " to bob would lose replication slots (feed); see ha replica, or give them up with ";

    assertEquals(refusal + "--force", slotRefusal(cluster, "move primary bob 0"));
    assertEquals(refusal + "--force", slotRefusal(cluster, "set standby on 0 root alice"));
    assertEquals(refusal + "ha move --force", slotRefusal(cluster, "takeover all"));
    assertEquals("", slotRefusal(cluster, "force-move primary bob 0"));
    assertEquals("", slotRefusal(cluster, "force-set standby on 0 root alice"));
    assertEquals("", slotRefusal(cluster, "set standby on 0 root bob"));
    assertEquals("", slotRefusal(new DatabaseFixture(), "move primary bob 0"));
    cluster.report(DatabaseFixture.ALICE, ServerCondition.UNRESPONSIVE, "");
    assertEquals("", slotRefusal(cluster, "move primary bob 0"));
  }

  private static String slotRefusal(DatabaseFixture cluster, String line) {
    ControlRequest request = ((ControlRequest.Parsed.Valid) ControlRequest.parse(line)).request();
    assertEquals(line, request.toLine());
    return ReplicaRequests.findSlotRefusal(
            cluster.document(), List.of(cluster.view()), (ControlRequest.MayMove) request)
        .orElse("");
  }

  private static List<Integer> countMoved(StatusDocument status, List<ControlRequest.MayMove> all) {
    return all.stream().map(it -> ReplicaRequests.findMovedDatabases(status, it).size()).toList();
  }

  @Test
  void moveGoesOnAfterTheChecksOfAllDatabases() {
    ControlAnswer begun = ControlAnswer.Ok.of();
    requests.checkReplicas(
        List.of("one", "other"), Optional.empty(), answers::add, () -> answers.add(begun));

    replies.getFirst().accept(new Reply(Result.SUCCEEDED, ""));
    assertEquals(List.of(), answers);
    replies.getLast().accept(new Reply(Result.SUCCEEDED, ""));

    assertEquals(List.of(begun), answers);
  }

  @Test
  void moveIsRefusedIfTheChecksOfOneDatabaseDoNotEnd() {
    requests.checkReplicas(
        List.of("one", "other"), Optional.empty(), answers::add, () -> fail("the move goes on"));

    replies.getFirst().accept(new Reply(Result.FAILED, "too slow"));
    replies.getLast().accept(new Reply(Result.SUCCEEDED, ""));

    assertEquals(List.of(new ControlAnswer.Refused("too slow")), answers);
  }

  @Test
  void standbyOfThePrimaryIsRefusedWhileAnOnlineReplicaCannotTakeOver() {
    DatabaseFixture cluster = new DatabaseFixture().seenBy(DatabaseFixture.ALICE);
    assertEquals(Optional.empty(), ReplicaRequests.findStandbyRefusal(cluster.document(), "alice"));

    cluster
        .unmet(DatabaseFixture.BOB, UnmetCondition.Kind.DISK_FULL, "", "free space")
        .ineligible(DatabaseFixture.BOB);

    assertTrue(
        ReplicaRequests.findStandbyRefusal(cluster.document(), "alice")
            .orElseThrow()
            .contains("almost full"));
    assertEquals(Optional.empty(), ReplicaRequests.findStandbyRefusal(cluster.document(), "bob"));
    assertEquals(
        Optional.empty(),
        ReplicaRequests.findStandbyRefusal(cluster.dead(DatabaseFixture.BOB).document(), "alice"));
  }
}
