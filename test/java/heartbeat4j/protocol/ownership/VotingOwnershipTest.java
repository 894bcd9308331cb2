package heartbeat4j.protocol.ownership;

import static heartbeat4j.protocol.model.Fixture.ETH0;
import static heartbeat4j.protocol.model.Fixture.OUR_GENERATION;
import static heartbeat4j.protocol.model.Fixture.OUR_UUID;
import static heartbeat4j.protocol.model.Fixture.START;
import static heartbeat4j.protocol.model.Fixture.THEIR_GENERATION;
import static heartbeat4j.protocol.model.Fixture.fromBob;
import static heartbeat4j.protocol.model.Fixture.logLines;
import static heartbeat4j.protocol.model.Fixture.millis;
import static heartbeat4j.protocol.model.Fixture.scriptRuns;
import static heartbeat4j.protocol.model.Fixture.status;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.PreviousGeneration;
import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.node.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class VotingOwnershipTest {
  private final List<Action> actions = new ArrayList<>();
  private final Node node =
      new Node(
          START,
          Fixture.threeNodePolicy(Fixture.GROUPS),
          OUR_UUID,
          OUR_GENERATION,
          List.of(),
          PreviousGeneration.NONE);
  private Moment now = START;

  private void step(Event event) {
    for (Action action : node.step(now, event)) {
      actions.add(action);
      if (action instanceof Action.RunScript job) {
        step(Fixture.scriptSucceeded(job));
      }
    }
  }

  @Test
  void heartbeat3PeerIsLoggedOnceAndNothingIsStarted() {
    step(new Event.TimePassed());
    for (int second = 0; second < 30; second++) {
      now = now.plus(millis(1000));
      step(
          new Event.MessageArrived(
              fromBob(THEIR_GENERATION, second + 1L, status(Peer.ACTIVE)), ETH0));
      step(new Event.TimePassed());
    }

    assertTrue(node.status(now).state().equals(Peer.ACTIVE), "joined");
    assertEquals(
        1, logLines(actions).stream().filter(l -> l.contains("bob runs Heartbeat 3")).count());
    assertEquals(
        List.of(), scriptRuns(actions).stream().filter(job -> job.verb() != Verb.STATUS).toList());
    assertEquals(Optional.of(false), node.status(now).quorum().map(Status.Quorate::present));
  }

  /** Every node receives all acknowledgements, which would dominate a large cluster's traffic. */
  @Test
  void acknowledgementsAreLessFrequentInLargerClusters() {
    for (long beat = 1; beat <= 60; beat++) {
      step(new Event.MessageArrived(fromBob(THEIR_GENERATION, beat, status(Peer.UP)), ETH0));
    }

    assertEquals(
        3, Fixture.sentBodies(actions).stream().filter(Body.Ack.class::isInstance).count());
  }

  @Test
  void backlogIsEvaluatedByTheTimerThatFollowsIt() {
    runUntilHeartbeatIsDue();

    step(new Event.MessageArrived(fromBob(THEIR_GENERATION, 1, status(Peer.UP)), ETH0));
    step(new Event.MessageArrived(fromBob(THEIR_GENERATION, 2, status(Peer.UP)), ETH0));
    assertEquals(0, countSentHeartbeats());

    step(new Event.TimePassed());
    assertEquals(1, countSentHeartbeats());
  }

  @Test
  void backlogDelaysAHeartbeatOfThreeNodesByAtMostTwoMilliseconds() {
    runUntilHeartbeatIsDue();
    now = now.plus(millis(2));

    step(new Event.MessageArrived(fromBob(THEIR_GENERATION, 1, status(Peer.UP)), ETH0));

    assertEquals(1, countSentHeartbeats());
  }

  private void runUntilHeartbeatIsDue() {
    step(new Event.TimePassed());
    now = node.wakeAt();
    actions.clear();
  }

  private long countSentHeartbeats() {
    return Fixture.sentBodies(actions).stream().filter(Body.Status.class::isInstance).count();
  }
}
