package heartbeat4j.protocol.node;

import static heartbeat4j.protocol.model.Fixture.ETH0;
import static heartbeat4j.protocol.model.Fixture.OUR_GENERATION;
import static heartbeat4j.protocol.model.Fixture.OUR_UUID;
import static heartbeat4j.protocol.model.Fixture.START;
import static heartbeat4j.protocol.model.Fixture.THEIR_GENERATION;
import static heartbeat4j.protocol.model.Fixture.fromBob;
import static heartbeat4j.protocol.model.Fixture.seconds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.PreviousGeneration;
import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Body.AskResources;
import heartbeat4j.protocol.model.message.Body.AskResources.Step;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.RequestId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests which groups alice runs and which messages she sends when bob runs Heartbeat 3. */
class Heartbeat3InteropTest {
  private static final AskResources END_HANDOVER = new AskResources(Holdings.NONE, Step.DONE);

  private Node node = newNode(Failback.ON);
  private final List<Body> handoverMessages = new ArrayList<>();
  private final Set<String> running = new TreeSet<>();
  private Moment now = START;
  private Generation generation = THEIR_GENERATION;
  private long sequence;
  private long lastSent;
  private String reply = "";

  private static Node newNode(Failback failback) {
    return new Node(
        START,
        Fixture.policy(failback),
        OUR_UUID,
        OUR_GENERATION,
        List.of(),
        PreviousGeneration.NONE);
  }

  private void step(Event event) {
    List<Action> actions = node.step(now, event);
    Fixture.sentBodies(actions).stream()
        .filter(it -> it instanceof AskResources || it instanceof Body.GroupRequest)
        .forEach(handoverMessages::add);
    for (Action action : actions) {
      if (action instanceof Action.Send(Message message)) {
        lastSent = Math.max(lastSent, message.header().sequence());
      } else if (action instanceof Action.Reply answer) {
        reply = answer.text();
      }
    }
    for (Action.RunScript job : Fixture.scriptRuns(actions)) {
      if (job.verb() == Verb.START) {
        running.add(job.group().text());
      } else if (job.verb() == Verb.STOP) {
        running.remove(job.group().text());
      }
      step(Fixture.scriptSucceeded(job));
    }
  }

  private void receiveFromBob(Body body) {
    step(
        new Event.MessageArrived(
            fromBob(generation, body.isSequenced() ? ++sequence : 0, body), ETH0));
  }

  private void receiveReport(Holdings holdings, boolean stable, String info) {
    receiveFromBob(
        new Body.ResourceReport(holdings, true, Optional.of(stable), info, Optional.empty()));
  }

  private void advanceWithoutHeartbeats(int seconds) {
    for (int i = 0; i < seconds; i++) {
      now = now.plus(seconds(1));
      step(new Event.TimePassed());
    }
  }

  private void advanceWithHeartbeats(int seconds) {
    for (int i = 0; i < seconds; i++) {
      receiveFromBob(Fixture.status(Peer.ACTIVE));
      advanceWithoutHeartbeats(1);
    }
  }

  private void joinBobHolding(Holdings holdings) {
    step(new Event.TimePassed());
    advanceWithHeartbeats(2);
    assertEquals(Set.of(), running, "nothing before bob has told");
    receiveReport(holdings, true, "");
  }

  private void standby(Holdings scope) {
    step(new Event.CommandReceived(new RequestId(1), new Event.OperatorCommand.Standby(scope)));
  }

  /** Asserts the handover messages that were sent since the last call. */
  private void assertSent(Body... expected) {
    assertEquals(List.of(expected), handoverMessages);
    handoverMessages.clear();
  }

  @Test
  void joiningNodeAcquiresItsLocalGroups() {
    joinBobHolding(Holdings.LOCAL);
    assertEquals(Set.of("ip"), running);
  }

  @Test
  void joiningNodeDoesNotStartGroupsThatThePeerHolds() {
    joinBobHolding(Holdings.ALL);
    advanceWithHeartbeats(30);
    assertEquals(Set.of(), running);
  }

  @Test
  void unclaimedForeignGroupsAreAcquiredAfterADelayAndOfferedBack() {
    joinBobHolding(Holdings.NONE);
    advanceWithHeartbeats(9);
    assertEquals(Set.of("ip"), running);

    advanceWithHeartbeats(3);
    assertEquals(Set.of("ip", "mail"), running);
    assertSent(new AskResources(Holdings.FOREIGN, Step.ME));
  }

  @Test
  void failbackStopsNothingBeforeThePeerAgrees() {
    joinBobHolding(Holdings.LOCAL);
    advanceWithoutHeartbeats(20);
    generation = new Generation(THEIR_GENERATION.number() + 1);
    sequence = 0;
    advanceWithHeartbeats(1);
    receiveReport(Holdings.NONE, true, "");
    advanceWithHeartbeats(2);
    assertSent(new AskResources(Holdings.FOREIGN, Step.ME));
    assertEquals(Set.of("ip", "mail"), running);

    receiveFromBob(new AskResources(Holdings.FOREIGN, Step.OTHER));
    assertEquals(Set.of("ip"), running);
    assertSent(new AskResources(Holdings.FOREIGN, Step.DONE));
  }

  @Test
  void handedOverGroupsStartAfterDoneAndDoNotFailBack() {
    joinBobHolding(Holdings.LOCAL);
    receiveFromBob(new AskResources(Holdings.ALL, Step.ME));
    receiveReport(Holdings.NONE, false, "standby");
    advanceWithHeartbeats(20);
    assertEquals(Set.of("ip"), running);

    receiveFromBob(new AskResources(Holdings.ALL, Step.DONE));
    receiveReport(Holdings.NONE, true, "");
    advanceWithHeartbeats(20);
    assertEquals(Set.of("ip", "mail"), running);
    assertSent(
        new AskResources(Holdings.ALL, Step.OTHER), new AskResources(Holdings.ALL, Step.DONE));
  }

  @Test
  void aReportIsNotActedOnWhileALaterMessageIsMissing() {
    step(new Event.TimePassed());
    advanceWithHeartbeats(2);
    long first = sequence;
    sequence += 2;
    receiveFromBob(Fixture.status(Peer.ACTIVE));

    sequence = first;
    receiveReport(Holdings.LOCAL, true, "");
    assertEquals(Set.of(), running);

    receiveFromBob(Fixture.status(Peer.ACTIVE));
    assertEquals(Set.of("ip"), running);
  }

  @Test
  void legacyModeRequestsEachGroupOnceAndStartsItOnTheReply() {
    node = newNode(Failback.LEGACY);
    step(new Event.TimePassed());
    advanceWithHeartbeats(5);
    assertSent(new Body.GroupRequest("ip"));
    assertEquals(Set.of(), running);

    receiveFromBob(new Body.GroupRequestAnswer("ip", "yes", "OK"));
    assertEquals(Set.of("ip"), running);
  }

  // ---- bob's heartbeats are lost during a handover, and he keeps waiting for it ----

  private void reconnectBobHolding(Holdings holdings) {
    handoverMessages.clear();
    advanceWithHeartbeats(12);
    receiveReport(holdings, true, "");
    assertSent();
    receiveFromBob(new Body.Ack(lastSent));
  }

  @Test
  void interruptedHandoverIsEndedAtTheReleaserBeforeAnotherBegins() {
    joinBobHolding(Holdings.LOCAL);
    receiveFromBob(new AskResources(Holdings.ALL, Step.ME));
    advanceWithoutHeartbeats(8);

    reconnectBobHolding(Holdings.NONE);
    standby(Holdings.ALL);
    assertEquals("node bob is in transition", reply);
    assertSent(END_HANDOVER, END_HANDOVER);

    receiveFromBob(new Body.Ack(lastSent));
    assertSent(new AskResources(Holdings.FOREIGN, Step.ME));
  }

  @Test
  void interruptedHandoverIsEndedAtTheTakerWithAnEmptyScope() {
    joinBobHolding(Holdings.LOCAL);
    standby(Holdings.ALL);
    advanceWithoutHeartbeats(8);

    reconnectBobHolding(Holdings.LOCAL);

    assertSent(END_HANDOVER, END_HANDOVER);
    assertEquals(Set.of("ip"), running);
  }

  @Test
  void endOfHandoverIsRepeatedIfTheReleaserWasStillStopping() {
    joinBobHolding(Holdings.LOCAL);
    receiveFromBob(new AskResources(Holdings.ALL, Step.ME));
    advanceWithoutHeartbeats(8);
    reconnectBobHolding(Holdings.NONE);
    assertSent(END_HANDOVER, END_HANDOVER);

    receiveFromBob(new AskResources(Holdings.ALL, Step.DONE));
    receiveFromBob(new Body.Ack(lastSent));

    assertSent(END_HANDOVER, END_HANDOVER);
  }
}
