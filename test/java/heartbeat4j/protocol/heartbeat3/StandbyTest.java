package heartbeat4j.protocol.heartbeat3;

import static heartbeat4j.protocol.model.Fixture.ALICE;
import static heartbeat4j.protocol.model.Fixture.BOB;
import static heartbeat4j.protocol.model.Fixture.OUR_GENERATION;
import static heartbeat4j.protocol.model.Fixture.OUR_UUID;
import static heartbeat4j.protocol.model.Fixture.START;
import static heartbeat4j.protocol.model.Fixture.after;
import static heartbeat4j.protocol.model.Fixture.seconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.membership.Jitter;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.Acknowledgement;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Body.AskResources;
import heartbeat4j.protocol.model.message.Body.AskResources.Step;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Outbox;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class StandbyTest {
  /** Tracks the held resource sets. The test decides when the scripts finish or fail. */
  private static final class FakeOwnershipOps implements Standby.OwnershipOps {
    private Holdings held = Holdings.LOCAL;
    private boolean scriptsDone;
    private boolean stuck;

    @Override
    public Holdings release(Holdings scope) {
      Holdings given = held.minus(held.minus(scope));
      held = held.minus(scope);
      return given;
    }

    @Override
    public void take(Holdings scope) {
      held = held.plus(scope);
    }

    @Override
    public boolean isReleased(Holdings scope) {
      return scriptsDone;
    }

    @Override
    public boolean hasFinishedAcquiring(Holdings scope) {
      return scriptsDone;
    }

    @Override
    public boolean isBlockedByFailedStop(Holdings scope) {
      return stuck;
    }

    @Override
    public void reportHoldings(String info) {}
  }

  private final Outbox outbox = new Outbox();
  private final FakeOwnershipOps groups = new FakeOwnershipOps();
  private boolean cancelled;
  private final Transmitter transmitter =
      new Transmitter(
          new CurrentPolicy(Fixture.policy(Failback.ON)), OUR_UUID, OUR_GENERATION, outbox);
  private final Standby standby = new Standby(groups, () -> cancelled = true, transmitter, outbox);
  private final LegacyPeerState bob =
      new LegacyPeerState(new Peer(BOB, START, seconds(5), new Jitter(1)));
  private long sequence = 10;

  @BeforeEach
  void receiveInitialClaim() {
    receiveClaim(Holdings.LOCAL, true);
  }

  private void receiveClaim(Holdings holdings, boolean stable) {
    bob.onClaim(
        START,
        ++sequence,
        new Body.Claim(holdings, stable, OUR_GENERATION, 1),
        new Acknowledgement(OptionalLong.of(1), 0),
        transmitter);
  }

  private List<Body> receiveStep(Holdings scope, Step step, boolean mayAgree, boolean weYield) {
    AskResources body = new AskResources(scope, step);
    Message message = Fixture.fromBob(Fixture.THEIR_GENERATION, ++sequence, body);
    standby.handlePeerStep(START, bob, message, body, mayAgree, weYield);
    return Fixture.sentBodies(outbox.drainActions());
  }

  private List<Action> evaluate(Moment now) {
    standby.advance(now, bob);
    return outbox.drainActions();
  }

  private void requestStandby() {
    standby.requestHandover(START, Holdings.ALL, ALICE, "a test", Optional.empty());
    assertEquals(
        List.of(new AskResources(Holdings.ALL, Step.ME)),
        Fixture.sentBodies(outbox.drainActions()));
  }

  @Test
  void releaserSendsDoneOnlyAfterStopping() {
    requestStandby();
    assertEquals(List.of(), receiveStep(Holdings.ALL, Step.OTHER, true, false));
    assertEquals(Holdings.NONE, groups.held);
    assertEquals(List.of(), evaluate(START));

    groups.scriptsDone = true;
    assertEquals(
        List.of(new AskResources(Holdings.ALL, Step.DONE)), Fixture.sentBodies(evaluate(START)));

    receiveStep(Holdings.ALL, Step.DONE, true, false);
    assertTrue(standby.isIdle());
    assertEquals(Holdings.ALL, bob.holdings());
  }

  @Test
  void theTakerBeginsOnlyWhenTheReleaserIsDone() {
    assertEquals(
        List.of(new AskResources(Holdings.LOCAL, Step.OTHER)),
        receiveStep(Holdings.LOCAL, Step.ME, true, false));
    assertEquals(Holdings.LOCAL, groups.held);

    receiveStep(Holdings.LOCAL, Step.DONE, true, false);
    assertEquals(Holdings.ALL, groups.held, "his local groups are our foreign ones");

    groups.scriptsDone = true;
    assertEquals(
        List.of(new AskResources(Holdings.LOCAL, Step.DONE)), Fixture.sentBodies(evaluate(START)));
    assertTrue(standby.isIdle());
  }

  @Test
  void requestDuringATransitionIsRefused() {
    assertEquals(
        List.of(new AskResources(Holdings.ALL, Step.NOT)),
        receiveStep(Holdings.ALL, Step.ME, false, false));
    assertTrue(standby.isIdle());
  }

  @Test
  void refusalCancelsTheRequestAndKeepsTheGroups() {
    requestStandby();
    receiveStep(Holdings.ALL, Step.NOT, true, false);
    assertTrue(standby.isIdle());
    assertEquals(Holdings.LOCAL, groups.held);
  }

  @Test
  void yieldingNodeAcceptsASimultaneousRequest() {
    requestStandby();
    assertEquals(
        List.of(new AskResources(Holdings.ALL, Step.OTHER)),
        receiveStep(Holdings.ALL, Step.ME, true, true));
  }

  @Test
  void nonYieldingNodeKeepsItsOwnSimultaneousRequest() {
    requestStandby();
    receiveStep(Holdings.ALL, Step.ME, true, false);
    assertEquals("asked to release all", standby.describeState());
  }

  @Test
  void aRequestWithoutAnAnswerEndsAfterTenSeconds() {
    requestStandby();
    assertEquals(List.of(), evaluate(after(seconds(9))));
    List<Action> actions = evaluate(after(seconds(10)));
    assertEquals(
        List.of("No reply to standby request.  Standby request cancelled."),
        Fixture.logLines(actions));
    assertTrue(standby.isIdle());
    assertEquals(Holdings.LOCAL, groups.held);
  }

  @Test
  void failedStopCancelsTheHandover() {
    requestStandby();
    receiveStep(Holdings.ALL, Step.OTHER, true, false);
    groups.stuck = true;
    var _ = evaluate(START);
    assertTrue(standby.isIdle());
    assertEquals(Holdings.LOCAL, groups.held, "no more than it held before");
    assertTrue(cancelled);
  }

  @Test
  void replyWithAnotherScopeIsIgnored() {
    requestStandby();
    receiveStep(Holdings.FOREIGN, Step.OTHER, true, false);
    assertEquals("asked to release all", standby.describeState());
  }

  @Test
  void nextHeartbeatCompensatesForALostDone() {
    requestStandby();
    receiveStep(Holdings.ALL, Step.OTHER, true, false);
    groups.scriptsDone = true;
    var _ = evaluate(START);

    receiveClaim(Holdings.ALL, true);
    List<Action> actions = evaluate(START);

    assertTrue(standby.isIdle());
    assertEquals(
        List.of("Other node completed standby takeover of all resources."),
        Fixture.logLines(actions));
  }

  @Test
  void stableClaimFromTheTakerCancelsAnUnfinishedHandover() {
    requestStandby();
    receiveStep(Holdings.ALL, Step.OTHER, true, false);
    receiveClaim(Holdings.LOCAL, true);
    var _ = evaluate(START);
    assertTrue(standby.isIdle());
  }

  @Test
  void acceptedHandoverTimesOutAfterTheStepLimit() {
    receiveStep(Holdings.LOCAL, Step.ME, true, false);
    assertEquals(START.plus(Standby.STEP_LIMIT), standby.wakeAt());
    var _ = evaluate(standby.wakeAt());
    assertTrue(standby.isIdle());
  }

  @Test
  void peerDeathCancelsTheHandover() {
    requestStandby();
    standby.cancel("bob is dead");
    assertTrue(standby.isIdle());
    assertEquals(Moment.NEVER, standby.wakeAt());
  }
}
