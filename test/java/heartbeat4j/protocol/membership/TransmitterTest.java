package heartbeat4j.protocol.membership;

import static heartbeat4j.protocol.model.Fixture.BOB;
import static heartbeat4j.protocol.model.Fixture.OUR_GENERATION;
import static heartbeat4j.protocol.model.Fixture.OUR_UUID;
import static heartbeat4j.protocol.model.Fixture.START;
import static heartbeat4j.protocol.model.Fixture.after;
import static heartbeat4j.protocol.model.Fixture.millis;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Outbox;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class TransmitterTest {
  private final Outbox outbox = new Outbox();
  private final Transmitter transmitter =
      new Transmitter(
          new CurrentPolicy(Fixture.policy(Failback.ON)), OUR_UUID, OUR_GENERATION, outbox);
  private final Peer bob = new Peer(BOB, START, Fixture.seconds(5), new Jitter(1));

  @BeforeEach
  void sendTenMessages() {
    sendMessages(10);
  }

  private void sendMessages(int times) {
    for (int i = 0; i < times; i++) {
      transmitter.send(new Body.Starting());
    }
    var _ = outbox.drainActions();
  }

  private List<Action> retransmit(Moment now, long first, long last) {
    transmitter.retransmit(now, bob, new Body.Retransmit(first, last));
    return outbox.drainActions();
  }

  @Test
  void acknowledgementsConsumeNoSequenceNumber() {
    transmitter.send(new Body.Ack(3));
    transmitter.send(new Body.Starting());

    List<Long> numbers =
        outbox.drainActions().stream()
            .map(a -> ((Action.Send) a).message().header().sequence())
            .toList();
    assertEquals(List.of(0L, 11L), numbers);
  }

  @Test
  void requestedMessagesAreRetransmitted() {
    assertEquals(List.of(new Action.Resend(3), new Action.Resend(4)), retransmit(START, 3, 4));
  }

  @Test
  void messageIsRetransmittedAtMostOnceWithinTheDelay() {
    var _ = retransmit(START, 3, 3);
    assertEquals(List.of(), retransmit(after(millis(239)), 3, 3));
    assertEquals(List.of(new Action.Resend(3)), retransmit(after(millis(240)), 3, 3));
  }

  @Test
  void acknowledgedOrUnsentMessagesAreNotRetransmitted() {
    bob.recordAcknowledgement(5, transmitter.lastSentSequence());
    assertEquals(List.of(), retransmit(START, 5, 5));
    assertEquals(List.of(), retransmit(START, 11, 12));
    assertEquals(List.of(), retransmit(START, 9, 4));
  }

  @Test
  void retransmissionsPerRequestAreLimited() {
    sendMessages(100);
    assertEquals(Transmitter.RETRANSMIT_MAX, retransmit(START, 1, 110).size());
  }

  @Test
  void requestForAMessageNoLongerInTheHistoryIsRefused() {
    sendMessages(Transmitter.HISTORY_MAX);

    List<Action> actions = retransmit(START, 10, 11);

    assertEquals(
        List.of(new Body.CannotRetransmit(10, "seqno too low")), Fixture.sentBodies(actions));
    assertEquals(new Action.Resend(11), actions.get(1));
  }

  @Test
  void messagesFromBeforeAPeersRestartAreNotRetransmitted() {
    long before = transmitter.lastSentSequence();
    transmitter.onPeerRestarted(bob);
    sendMessages(1);

    List<Action> actions = retransmit(START, before, before + 1);

    assertEquals(
        List.of(new Body.CannotRetransmit(before, "seqno too low")), Fixture.sentBodies(actions));
    assertEquals(new Action.Resend(before + 1), actions.get(1));
  }

  @Test
  void acknowledgementOfAnUnsentNumberIsIgnored() {
    bob.recordAcknowledgement(99, transmitter.lastSentSequence());
    assertEquals(0, bob.acknowledgedSequence());
  }

  @Test
  void sendTimeIsKeptOnlyForRecentHeartbeats() {
    transmitter.sendHeartbeat(START, Fixture.status("up", Optional.empty()));
    long first = transmitter.lastSentSequence();
    assertEquals(START, transmitter.heartbeatSentAt(first));

    for (int i = 0; i < 200; i++) {
      transmitter.sendHeartbeat(after(millis(i)), Fixture.status("up", Optional.empty()));
    }
    assertEquals(Moment.NEVER, transmitter.heartbeatSentAt(first));
  }
}
