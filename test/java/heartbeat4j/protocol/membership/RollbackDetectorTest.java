package heartbeat4j.protocol.membership;

import static heartbeat4j.protocol.model.Fixture.ALICE;
import static heartbeat4j.protocol.model.Fixture.BOB;
import static heartbeat4j.protocol.model.Fixture.CAROL;
import static heartbeat4j.protocol.model.Fixture.OUR_GENERATION;
import static heartbeat4j.protocol.model.Fixture.START;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.ReceptionReport;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.node.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** When bob's heartbeats make alice, who has generation 100, rejoin with a higher one. */
class RollbackDetectorTest {
  private static final long CLOCK = 1_800_000_000L;
  private static final Body.Status HEARTBEAT3_STATUS = Fixture.status("active");

  private final Node node =
      new Node(
          START,
          Fixture.policy(Failback.OFF),
          Fixture.OUR_UUID,
          OUR_GENERATION,
          List.of(),
          PreviousGeneration.NONE);
  private final List<Action> actions = new ArrayList<>();
  private Moment now = START;

  @BeforeEach
  void start() {
    step(new Event.TimePassed());
  }

  @ParameterizedTest
  @CsvSource({"103,1,true", "100,500,true", "100,2,false", "99,500,false"})
  void onlyAnEchoOfAnUnsentHeartbeatProvesARollback(long generation, long beat, boolean proves) {
    receive(1, CLOCK, statusEchoing(ALICE, generation, beat));

    assertEquals(proves, hasRejoined());
    assertEquals(proves ? generation : 0, node.generationFloor().number());
  }

  @Test
  void replayedHeartbeatOrEchoOfAnotherNodeCausesNoRejoin() {
    receive(9, CLOCK, statusEchoing(CAROL, 103, 1));
    receive(5, CLOCK, statusEchoing(ALICE, 103, 1));

    assertFalse(hasRejoined());
  }

  @Test
  void nodeIgnoredByHeartbeat3RejoinsWithAGenerationAboveThePeersClock() {
    node.onDaemonStarted(START, CLOCK);

    receiveHeartbeats(CLOCK, HEARTBEAT3_STATUS);

    assertTrue(hasRejoined());
    assertTrue(node.generationFloor().number() > CLOCK);
  }

  @Test
  void heartbeatsRecordedBeforeTheStartOnlyCauseAWarning() {
    node.onDaemonStarted(START, CLOCK);

    receiveHeartbeats(CLOCK - 1000, HEARTBEAT3_STATUS);

    assertFalse(hasRejoined());
    assertTrue(actions.toString().contains("write its curgen to"));
  }

  @Test
  void heartbeat3PeerThatHasAcknowledgedOnceCausesNoRejoin() {
    node.onDaemonStarted(START, CLOCK);
    receive(0, CLOCK, new Body.Ack(1));

    receiveHeartbeats(CLOCK, HEARTBEAT3_STATUS);

    assertFalse(hasRejoined());
  }

  @Test
  void peerWithAnEmptyReceptionReportCausesNoRejoin() {
    node.onDaemonStarted(START, CLOCK);

    receiveHeartbeats(
        CLOCK,
        HEARTBEAT3_STATUS.withReceptionAndAdmin(new ReceptionReport(List.of()), Optional.empty()));

    assertFalse(hasRejoined());
  }

  private static Body.Status statusEchoing(NodeName of, long generation, long beat) {
    var last = new OwnershipReport.Echo(of, new Generation(generation), beat);
    return Fixture.status("active")
        .withReceptionAndAdmin(new ReceptionReport(List.of(last)), Optional.empty());
  }

  private void receiveHeartbeats(long clock, Body.Status status) {
    for (int beat = 1; beat < 30 && !hasRejoined(); beat++) {
      now = now.plus(Fixture.TIMING.keepalive());
      step(new Event.TimePassed());
      receive(beat, clock + beat, status);
    }
  }

  private void receive(long sequence, long sentAt, Body body) {
    var header =
        new Message.Header(
            BOB,
            Fixture.THEIR_UUID,
            sequence,
            Fixture.THEIR_GENERATION,
            sentAt,
            "",
            3,
            Optional.empty(),
            NodeUuid.UNKNOWN);
    step(new Event.MessageArrived(new Message(header, body, List.of()), Fixture.ETH0));
  }

  private void step(Event event) {
    List<Action> next = node.step(now, event);
    actions.addAll(next);
    Fixture.scriptRuns(next).forEach(job -> step(Fixture.scriptSucceeded(job)));
  }

  private boolean hasRejoined() {
    return actions.stream().anyMatch(Action.Rejoin.class::isInstance);
  }
}
