package heartbeat4j.protocol.safety.fencing;

import static heartbeat4j.protocol.model.Fixture.BOB;
import static heartbeat4j.protocol.model.Fixture.OUR_GENERATION;
import static heartbeat4j.protocol.model.Fixture.START;
import static heartbeat4j.protocol.model.Fixture.seconds;
import static heartbeat4j.protocol.model.Fixture.sentBodies;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.CommandResult;
import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.FenceDevice;
import heartbeat4j.protocol.model.policy.FenceRules;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.policy.StopFailure;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.FenceId;
import heartbeat4j.protocol.model.step.FenceResult;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.safety.voting.VotingFixture;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Tests when a dead node is fenced, and what counts as a confirmation. */
class FencesTest {
  private static final Optional<FenceDevice> DEVICE =
      Optional.of(new FenceDevice("null", seconds(60), Duration.ZERO));
  private static final FenceResult SUCCESS = new FenceResult(FenceResult.Verdict.OK, "");
  private static final FenceResult FAILURE = new FenceResult(FenceResult.Verdict.BAD, "no answer");

  private final VotingFixture fixture = new VotingFixture(policy(DEVICE));
  private final Outbox outbox = fixture.outbox;
  private boolean mayHold = true;
  private final Fences fences =
      new Fences(
          fixture.policy,
          fixture.voting,
          _ -> 1,
          fixture.stallDetector.localHealth(),
          fixture.transmitter,
          outbox,
          START);

  private void reloadWith(Optional<FenceDevice> device) {
    Policy changed = policy(device);
    fixture.policy.replace(changed, changed.moves());
    fences.onPolicyChanged();
  }

  private static Policy policy(Optional<FenceDevice> device) {
    return Fixture.policy(
        List.of(Fixture.ALICE, BOB),
        Fixture.GROUPS,
        Failback.ON,
        new AddressLease.Off(),
        new FenceRules(device, StopFailure.BLOCK));
  }

  private void killPeer() {
    Stance stance = mayHold ? Stance.ASKING : Stance.IDLE;
    fixture.receiveReport(BOB, VotingFixture.entry(new GroupName("@bob"), stance, BOB));
    fixture.advance(seconds(5));
    outbox.drainActions();
    fences.beginStep(fixture.stallDetector);
    fences.onPeerDied(fixture.peer(BOB));
    fences.evaluate(fixture.now, true);
  }

  private void configureFenceDelay() {
    fences.onDeadtimeAdvertised(fixture.now, seconds(5));
    reloadWith(Optional.of(new FenceDevice("null", seconds(60), seconds(5))));
  }

  private void receiveHeartbeat() {
    fixture.receiveReport(BOB);
    fences.evaluate(fixture.now, false);
  }

  private void stall() {
    fixture.stallDetector.expectWakeAt(fixture.now);
    fixture.advance(seconds(4));
    fixture.stallDetector.detectStall(fixture.now, policy(DEVICE));
    fences.beginStep(fixture.stallDetector);
  }

  private boolean isFencePending() {
    return fixture.peer(BOB).awaitsFence();
  }

  private static FenceId attempt(long number) {
    return new FenceId(OUR_GENERATION, number);
  }

  private static Action.Fence fence(long number) {
    return new Action.Fence(
        attempt(number), BOB, "it is dead and may still run something", seconds(60));
  }

  private static Body.FenceReport report(String result) {
    return new Body.FenceReport("bob", result);
  }

  private List<Action> evaluate() {
    outbox.drainActions();
    fences.evaluate(fixture.now, false);
    return outbox.drainActions();
  }

  private List<Action> finish(long number, FenceResult result) {
    outbox.drainActions();
    fences.onAttemptEnded(fixture.now, attempt(number), result);
    return outbox.drainActions();
  }

  @Test
  void nodeThatHeldNothingIsNotFenced() {
    mayHold = false;
    fences.recordHeldGroups(fixture.now, List.of(Fixture.WEB, Fixture.MAIL), true);

    killPeer();

    assertEquals(List.of(report("unneeded")), sentBodies(outbox.drainActions()));
    assertFalse(isFencePending());
    assertEquals(List.of(), evaluate());
  }

  @Test
  void missingDeviceIsLoggedAndDoesNotBlockTheTakeover() {
    reloadWith(Optional.empty());

    killPeer();

    List<Action> actions = outbox.drainActions();
    assertEquals(List.of(report("n_stnth")), sentBodies(actions));
    assertTrue(Fixture.logLines(actions).contains("No STONITH device configured."));
    assertFalse(isFencePending());
  }

  @Test
  void fenceStaysPendingUntilTheDeviceSucceeds() {
    killPeer();

    assertEquals(List.of(fence(1)), evaluate());
    assertTrue(isFencePending());
    assertEquals(List.of(report("OK")), sentBodies(finish(1, SUCCESS)));
    assertFalse(isFencePending());
  }

  @Test
  void failedFenceIsReportedAndRetriedAfterFiveSeconds() {
    killPeer();
    evaluate();

    assertEquals(List.of(report("bad")), sentBodies(finish(1, FAILURE)));

    fixture.now = fixture.now.plus(seconds(5));
    assertEquals(fixture.now, fences.wakeAt());
    assertEquals(List.of(fence(2)), evaluate());
    Status.Fence view = fences.pendingFenceViews(fixture.now).getFirst();
    assertEquals(2, view.attempt());
    assertEquals("no answer", view.lastFailure());
  }

  @Test
  void returningNodeCancelsTheAttemptAndItsResultIsIgnored() {
    killPeer();
    evaluate();

    receiveHeartbeat();

    assertTrue(outbox.drainActions().contains(new Action.CancelFence(attempt(1))));
    killPeer();
    assertEquals(List.of(), evaluate(), "the first attempt has not ended yet");
    assertEquals(List.of(), sentBodies(finish(1, SUCCESS)));
    assertTrue(isFencePending());
    assertEquals(List.of(fence(2)), evaluate());
  }

  @Test
  void resultFromAPreviousGenerationIsIgnored() {
    killPeer();
    evaluate();

    fences.onAttemptEnded(fixture.now, new FenceId(new Generation(99), 1), SUCCESS);

    assertTrue(isFencePending());
  }

  @Test
  void operatorMayConfirmOnlyAPendingFence() {
    assertFalse(fences.confirmOffByOperator(BOB).isAccepted());
    killPeer();
    evaluate();
    assertFalse(fences.confirmOffByOperator(Fixture.ALICE).isAccepted());

    assertEquals(CommandResult.accepted(), fences.confirmOffByOperator(BOB));

    List<Action> actions = outbox.drainActions();
    assertEquals(List.of(report("OK")), sentBodies(actions));
    assertTrue(actions.contains(new Action.CancelFence(attempt(1))));
    assertFalse(isFencePending());
  }

  @Test
  void removingTheDeviceEndsThePendingFence() {
    killPeer();
    evaluate();

    reloadWith(Optional.empty());
    fences.evaluate(fixture.now, false);

    assertEquals(List.of(report("n_stnth")), sentBodies(outbox.drainActions()));
    assertFalse(isFencePending());
  }

  @Test
  void thePausesBetweenAttemptsDoubleUpToAMinute() {
    List<Duration> pauses = LongStream.range(0, 7).mapToObj(Fence::retryDelayAfter).toList();

    assertEquals(
        List.of(
            seconds(5),
            seconds(10),
            seconds(20),
            seconds(40),
            seconds(60),
            seconds(60),
            seconds(60)),
        pauses);
    assertEquals(seconds(60), Fence.retryDelayAfter(Long.MAX_VALUE));
  }

  @Test
  void nodeWithFewerGroupsLetsThePeerFenceFirst() {
    configureFenceDelay();
    killPeer();

    assertEquals(List.of(), evaluate());
    assertTrue(isFencePending());
    assertEquals(Optional.of(seconds(5)), fences.pendingFenceViews(fixture.now).getFirst().next());
    assertTrue(
        fences
            .pendingFenceViews(fixture.now)
            .getFirst()
            .waitsFor()
            .contains("the peer may fence first"));
    fixture.now = fixture.now.plus(seconds(5));
    assertEquals(fixture.now, fences.wakeAt());
    assertEquals(List.of(fence(1)), evaluate());
    assertEquals(Optional.empty(), fences.pendingFenceViews(fixture.now).getFirst().next());
  }

  @Test
  void peerThatReturnsWithinTheDelayIsNotFenced() {
    configureFenceDelay();
    killPeer();
    evaluate();

    receiveHeartbeat();

    fixture.now = fixture.now.plus(seconds(60));
    assertEquals(List.of(), evaluate());
    assertEquals(Moment.NEVER, fences.wakeAt());
  }

  @Test
  void localStallPostponesFencing() {
    killPeer();
    stall();

    assertEquals(List.of(), evaluate());
    assertEquals(fixture.now.plus(seconds(5)), fences.wakeAt());
    assertTrue(
        fences.pendingFenceViews(fixture.now).getFirst().waitsFor().contains("this node stalled"));
    // A second stall restarts the wait.
    stall();
    assertEquals(List.of(), evaluate());
    fixture.now = fixture.now.plus(seconds(5));
    assertEquals(List.of(fence(1)), evaluate());
  }
}
