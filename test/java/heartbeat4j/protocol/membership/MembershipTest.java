package heartbeat4j.protocol.membership;

import static heartbeat4j.protocol.model.Fixture.BOB;
import static heartbeat4j.protocol.model.Fixture.ETH0;
import static heartbeat4j.protocol.model.Fixture.ETH1;
import static heartbeat4j.protocol.model.Fixture.OUR_GENERATION;
import static heartbeat4j.protocol.model.Fixture.OUR_UUID;
import static heartbeat4j.protocol.model.Fixture.START;
import static heartbeat4j.protocol.model.Fixture.THEIR_GENERATION;
import static heartbeat4j.protocol.model.Fixture.after;
import static heartbeat4j.protocol.model.Fixture.fromBob;
import static heartbeat4j.protocol.model.Fixture.millis;
import static heartbeat4j.protocol.model.Fixture.seconds;
import static heartbeat4j.protocol.model.Fixture.status;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.membership.Membership.Arrival;
import heartbeat4j.protocol.membership.Membership.PeerChange;
import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Outbox;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class MembershipTest {
  private final CurrentPolicy policy = new CurrentPolicy(Fixture.policy(Failback.ON));
  private final Outbox outbox = new Outbox();
  private final Transmitter transmitter = new Transmitter(policy, OUR_UUID, OUR_GENERATION, outbox);
  private final Membership membership =
      new Membership(policy, transmitter, outbox, START, seconds(10), new TreeMap<>());
  private final StallDetector stallDetector = new StallDetector(START);
  private final Peer bob = membership.peers().iterator().next();

  private PeerChange receive(Moment now, Generation generation, long sequence, Body body) {
    return assertInstanceOf(
            Arrival.Accepted.class,
            membership.receive(now, fromBob(generation, sequence, body), ETH0))
        .change();
  }

  private void assertIgnored(Moment now, Message message) {
    assertInstanceOf(Arrival.Ignored.class, membership.receive(now, message, ETH0));
  }

  private void activatePeer() {
    receive(START, THEIR_GENERATION, 1, status("active"));
    membership.updateCommunicationUp();
    assertTrue(membership.isCommunicationUp());
  }

  @Test
  void communicationIsUpOnceEveryNodeHasSentAHeartbeat() {
    membership.updateCommunicationUp();
    assertFalse(membership.isCommunicationUp());
    assertEquals(PeerChange.FIRST_SEEN, receive(START, THEIR_GENERATION, 1, status("init")));
    assertEquals("init", bob.state());
    membership.updateCommunicationUp();
    assertTrue(membership.isCommunicationUp());
    receive(START, THEIR_GENERATION, 2, status("active"));
    assertEquals("active", bob.state());
  }

  @Test
  void nodeNeverSeenIsDeadAfterInitdead() {
    assertEquals(List.of(), membership.detectFailures(after(millis(9999)), stallDetector));
    assertEquals(List.of(bob), membership.detectFailures(after(seconds(10)), stallDetector));
    membership.updateCommunicationUp();
    assertTrue(membership.isCommunicationUp());
  }

  @Test
  void aNodeSilentForExactlyDeadtimeIsDead() {
    activatePeer();
    assertEquals(List.of(), membership.detectFailures(after(millis(4999)), stallDetector));
    assertEquals(List.of(bob), membership.detectFailures(after(seconds(5)), stallDetector));
    assertTrue(bob.isDead());
    assertEquals(List.of(), membership.detectFailures(after(seconds(6)), stallDetector), "once");
  }

  /** Returns the "dead" status messages passed to rc.d/status since the last call. */
  private List<Message> drainDeathNotifications() {
    return outbox.drainActions().stream()
        .filter(Action.RunHandler.class::isInstance)
        .map(action -> ((Action.RunHandler) action).message())
        .filter(m -> m.body() instanceof Body.Status status && isDead(status.state()))
        .toList();
  }

  private static boolean isDead(String state) {
    return state.equals("dead");
  }

  @Test
  void cleanShutdownRunsTheStatusHookImmediatelyAndOnlyOnce() {
    activatePeer();

    receive(START, THEIR_GENERATION, 2, new Body.ShutdownDone());
    assertEquals(1, drainDeathNotifications().size());
    assertEquals("active", bob.state());
    receive(after(seconds(1)), THEIR_GENERATION, 3, status("active"));
    assertEquals(List.of(bob), membership.detectFailures(after(seconds(6)), stallDetector));

    assertEquals(List.of(), drainDeathNotifications());
  }

  @Test
  void statusHookRunsAgainWhenARestartedNodeDies() {
    activatePeer();
    receive(START, THEIR_GENERATION, 2, new Body.ShutdownDone());
    receive(START, new Generation(201), 1, status("active"));
    assertEquals(1, drainDeathNotifications().size());

    membership.detectFailures(after(seconds(5)), stallDetector);

    assertEquals(1, drainDeathNotifications().size());
  }

  @Test
  void peerIsTimedOutByItsAdvertisedDeadtime() {
    activatePeer();
    receive(
        START,
        THEIR_GENERATION,
        2,
        new Body.Status("active", OptionalLong.of(30_000), true, Optional.empty()));
    assertEquals(List.of(), membership.detectFailures(after(seconds(29)), stallDetector));
    assertEquals(after(seconds(30)), bob.lastHeartbeatAt().plus(bob.deadtime()));
  }

  @Test
  void localStallSuspendsFailureDetectionForOneKeepalive() {
    activatePeer();
    stallDetector.expectWakeAt(START);
    stallDetector.detectStall(after(seconds(4)), Fixture.policy(Failback.ON));
    stallDetector.detectStall(after(seconds(4)), Fixture.policy(Failback.ON));
    assertEquals(List.of(), membership.detectFailures(after(millis(4999)), stallDetector));
    stallDetector.expectWakeAt(after(millis(3800)));
    stallDetector.detectStall(after(millis(5500)), Fixture.policy(Failback.ON));
    assertEquals(List.of(), membership.detectFailures(after(millis(6400)), stallDetector));
    assertEquals(List.of(bob), membership.detectFailures(after(millis(6500)), stallDetector));
  }

  @Test
  void onlyHeartbeatsKeepAPeerAlive() {
    activatePeer();
    receive(after(seconds(4)), THEIR_GENERATION, 2, new Body.Starting());
    assertEquals(List.of(bob), membership.detectFailures(after(seconds(5)), stallDetector));
  }

  @Test
  void aHigherGenerationIsARestart() {
    activatePeer();
    assertEquals(PeerChange.RESTARTED, receive(START, new Generation(201), 1, status("init")));
  }

  @Test
  void aLowerGenerationIsAReplay() {
    activatePeer();
    assertIgnored(START, fromBob(new Generation(199), 50, status("active")));
    assertTrue(
        Fixture.logLines(outbox.drainActions()).getLast().contains("attempted replay attack"));
  }

  @Test
  void messageBeforeTheFirstHeartbeatOfAGenerationIsIgnored() {
    assertIgnored(START, fromBob(THEIR_GENERATION, 1, new Body.ShutdownDone()));
  }

  @Test
  void duplicateOnASecondLinkIsIgnoredButMarksTheLinkUp() {
    activatePeer();
    assertInstanceOf(
        Arrival.Ignored.class,
        membership.receive(START, fromBob(THEIR_GENERATION, 1, status("active")), ETH1));
    assertTrue(bob.links().get(ETH1).isUp());
  }

  @Test
  void deadPeerWithTheSameGenerationCountsAsReturned() {
    activatePeer();
    assertEquals(List.of(bob), membership.detectFailures(after(seconds(5)), stallDetector));
    assertEquals(
        PeerChange.RETURNED, receive(after(seconds(9)), THEIR_GENERATION, 20, status("active")));
    assertEquals("active", bob.state());
  }

  @Test
  void reorderedHeartbeatDoesNotRevertTheState() {
    receive(START, THEIR_GENERATION, 1, status("init"));
    receive(START, THEIR_GENERATION, 3, status("active"));
    receive(START, THEIR_GENERATION, 2, status("up"));
    assertEquals("active", bob.state());
  }

  @Test
  void silentLinkIsDeclaredDeadWhileThePeerStaysAlive() {
    activatePeer();
    membership.receive(START, fromBob(THEIR_GENERATION, 2, status("active")), ETH1);
    receive(after(seconds(4)), THEIR_GENERATION, 3, status("active"));
    assertEquals(List.of(), membership.detectFailures(after(seconds(5)), stallDetector));
    assertTrue(bob.links().get(ETH0).isUp());
    assertFalse(bob.links().get(ETH1).isUp());
  }

  @Test
  void everyTenthMessageIsAcknowledged() {
    for (long sequence = 1; sequence <= 20; sequence++) {
      receive(START, THEIR_GENERATION, sequence, status("active"));
    }
    assertEquals(
        List.of(new Body.Ack(10), new Body.Ack(20)), Fixture.sentBodies(outbox.drainActions()));
  }

  /** Heartbeat 3 retains unacknowledged messages, and with packet loss there is always a gap. */
  @Test
  void messagesAreAcknowledgedUpToTheFirstGap() {
    for (long sequence = 1; sequence <= 30; sequence++) {
      if (sequence != 16) {
        receive(START, THEIR_GENERATION, sequence, status("active"));
      }
    }
    assertEquals(
        List.of(new Body.Ack(10), new Body.Ack(15)), Fixture.sentBodies(outbox.drainActions()));

    receive(START, THEIR_GENERATION, 16, status("active"));
    for (long sequence = 31; sequence <= 40; sequence++) {
      receive(START, THEIR_GENERATION, sequence, status("active"));
    }
    assertEquals(List.of(new Body.Ack(40)), Fixture.sentBodies(outbox.drainActions()));
  }

  @Test
  void abandonedSequenceNumbersAreAcknowledged() {
    receive(START, THEIR_GENERATION, 1, status("active"));
    receive(START, THEIR_GENERATION, 19, status("active"));
    for (long lost = 2; lost < 19; lost++) {
      bob.receiveWindow().stopRequesting(lost);
    }

    receive(START, THEIR_GENERATION, 20, status("active"));

    assertEquals(List.of(new Body.Ack(20)), Fixture.sentBodies(outbox.drainActions()));
  }

  @Test
  void unreadableMessageLeavesNoSequenceGap() {
    activatePeer();
    receive(START, THEIR_GENERATION, 2, new Body.Unreadable("resource", "rsc_hold is missing"));
    receive(START, THEIR_GENERATION, 3, status("active"));

    assertTrue(bob.receiveWindow().hasNoGaps());
  }

  @Test
  void retransmissionOfMissingMessagesIsRequested() {
    activatePeer();
    receive(START, THEIR_GENERATION, 4, status("active"));
    var _ = outbox.drainActions();
    membership.requestRetransmissions(after(millis(250)));
    assertEquals(
        List.of(new Body.Retransmit(2, 2), new Body.Retransmit(3, 3)),
        Fixture.sentBodies(outbox.drainActions()));
  }

  @Test
  void unknownNodesAreLoggedUpToALimit() {
    for (int i = 0; i < 40; i++) {
      NodeName name = NodeName.of("stranger" + i);
      assertIgnored(
          START,
          new Message(
              Fixture.header(name, THEIR_GENERATION, 1, Optional.empty()),
              status("up"),
              List.of()));
    }
    assertEquals(16, Fixture.logLines(outbox.drainActions()).size());
  }

  @Test
  void messageForAnotherNodeIsAcceptedButNotDeliveredLocally() {
    activatePeer();
    Message other =
        new Message(
            Fixture.header(BOB, THEIR_GENERATION, 2, Optional.of(NodeName.of("carol"))),
            new Body.Starting(),
            List.of());
    assertFalse(
        assertInstanceOf(Arrival.Accepted.class, membership.receive(START, other, ETH0)).toUs());
    assertTrue(bob.receiveWindow().hasNoGaps());
  }

  @Test
  void ourOwnPacketIsIgnored() {
    assertIgnored(
        START,
        new Message(
            Fixture.header(Fixture.ALICE, OUR_GENERATION, 1, Optional.empty()),
            status("up"),
            List.of()));
  }
}
