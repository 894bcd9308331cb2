package heartbeat4j.protocol.node;

import static heartbeat4j.protocol.model.Fixture.millis;
import static heartbeat4j.protocol.model.Fixture.seconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.HostEvidence;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests which events of a backlog an owner evaluates while its heartbeat is overdue; an evaluation
 * sends that heartbeat. With eleven nodes, the batching delay is 90 ms.
 */
class EvaluationBatchTest {
  private static final List<NodeName> NODES =
      IntStream.rangeClosed(1, 11).mapToObj(i -> NodeName.of("node" + i)).toList();
  private static final NodeName OWNER = NODES.getFirst();
  private static final Event PROBE_RESULT =
      new Event.HostSeen(NODES.getLast(), HostEvidence.ANSWERS, "694");

  private final InMemoryCluster cluster = new InMemoryCluster(1, 1, NODES.toArray(NodeName[]::new));
  private final Node node = cluster.node(OWNER);

  /** More than one batching delay after the owner's heartbeat was due. */
  private Moment late;

  @BeforeEach
  void letTheOwnerFallBehind() {
    NODES.forEach(it -> cluster.reportCheckResult(it, true));
    cluster.run(seconds(10));
    assertEquals(1, cluster.runningCount(OWNER));
    late = node.wakeAt().plus(millis(150));
    cluster.kill(OWNER).run(late.since(cluster.now()));
  }

  @Test
  void queuedHeartbeatsShareTheEvaluationOfTheTimer() {
    List<Event> backlog = cluster.backlog(OWNER);
    assertTrue(backlog.size() > 1);

    backlog.forEach(event -> assertFalse(sendsHeartbeat(late, event)));

    assertTrue(late.hasReached(node.wakeAt()));
    assertTrue(sendsHeartbeat(late, new Event.TimePassed()));
  }

  @Test
  void probeResultIsDeferredUnlessItShowsAnotherKey() {
    assertFalse(sendsHeartbeat(late, PROBE_RESULT));
    assertTrue(
        sendsHeartbeat(late, new Event.HostSeen(NODES.getLast(), HostEvidence.OTHER_KEY, "")));
  }

  @Test
  void backlogIsInterruptedAfterOneBatchingDelayPerFivePeers() {
    Moment due = node.wakeAt();

    assertFalse(sendsHeartbeat(due.plus(millis(179)), PROBE_RESULT));
    assertTrue(sendsHeartbeat(due.plus(millis(180)), PROBE_RESULT));
  }

  @Test
  void backlogIsInterruptedAfterAnEighthOfTheDeadtime() {
    EvaluationBatch batch = new EvaluationBatch();

    assertTrue(mayDefer(batch, millis(624)));
    assertFalse(mayDefer(batch, millis(625)));
  }

  @Test
  void timerThatStaysOverdueDoesNotEndTheBatching() {
    EvaluationBatch batch = new EvaluationBatch();

    batch.onEvaluated(late.plus(millis(625)));

    assertTrue(mayDefer(batch, millis(626)));
    assertFalse(mayDefer(batch, millis(1250)));
  }

  @Test
  void expiredVotesStopTheGroupWithoutWaitingForTheTimer() {
    // The owner receives nothing more, and a probe result precedes each of its timers.
    Moment now = late;
    while (!stopsResource(now, PROBE_RESULT)) {
      assertFalse(stopsResource(now, new Event.TimePassed()));
      assertFalse(now.hasReached(late.plus(seconds(5))));
      now = Moment.later(node.wakeAt(), now.plus(millis(1)));
    }
  }

  /** With the batching delay of a much larger cluster, and a deadtime of 5 s. */
  private boolean mayDefer(EvaluationBatch batch, Duration overdue) {
    return batch.mayDefer(
        late.plus(overdue), PROBE_RESULT, late, millis(500), cluster.policy(OWNER, NODES));
  }

  private boolean sendsHeartbeat(Moment now, Event event) {
    return node.step(now, event).stream()
        .anyMatch(
            it -> it instanceof Action.Send(Message sent) && sent.body() instanceof Body.Status);
  }

  private boolean stopsResource(Moment now, Event event) {
    return node.step(now, event).stream()
        .anyMatch(it -> it instanceof Action.RunScript run && run.verb() == Verb.STOP);
  }
}
