package heartbeat4j.core.fencing;

import static heartbeat4j.core.Fixture.BOB;
import static heartbeat4j.core.Fixture.OURS;
import static heartbeat4j.core.Fixture.START;
import static heartbeat4j.core.Fixture.seconds;
import static heartbeat4j.core.Fixture.sent;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.core.CommandResult;
import heartbeat4j.core.Fixture;
import heartbeat4j.core.Generation;
import heartbeat4j.core.Moment;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.policy.AddressLease;
import heartbeat4j.core.policy.Failback;
import heartbeat4j.core.policy.FenceDevice;
import heartbeat4j.core.policy.FenceRules;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.policy.StopFailure;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.status.Status;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.FenceId;
import heartbeat4j.core.step.FenceResult;
import heartbeat4j.core.step.Outbox;
import heartbeat4j.core.voting.Chamber;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.LongStream;

/** When a dead node is reset, and what counts as a confirmation. */
class FencesTest {
    private static final Optional<FenceDevice> DEVICE =
            Optional.of(new FenceDevice("null", seconds(60), Duration.ZERO));
    private static final FenceResult RESET = new FenceResult(FenceResult.Verdict.OK, "");
    private static final FenceResult BROKEN = new FenceResult(FenceResult.Verdict.BAD, "no answer");

    private final Chamber chamber = new Chamber(policy(DEVICE));
    private final Outbox outbox = chamber.outbox;
    private boolean mayHold = true;
    private final Fences fences =
            new Fences(
                    policy(DEVICE),
                    chamber.voting,
                    _ -> 1,
                    chamber.pulse.health(),
                    chamber.transmitter,
                    outbox,
                    START);

    private static Policy policy(Optional<FenceDevice> device) {
        return Fixture.policy(
                List.of(Fixture.ALICE, BOB),
                Fixture.GROUPS,
                Failback.ON,
                new AddressLease.Off(),
                new FenceRules(device, StopFailure.BLOCK));
    }

    private void dies() {
        Stance stance = mayHold ? Stance.ASKING : Stance.IDLE;
        chamber.says(BOB, Chamber.word(new GroupName("@bob"), stance, BOB));
        chamber.pass(seconds(5));
        outbox.drain();
        fences.beginStep(chamber.pulse);
        fences.died(chamber.peer(BOB));
        fences.settle(chamber.now, true);
    }

    private void delay() {
        fences.deadtimeAdvertised(chamber.now, seconds(5));
        fences.setPolicy(policy(Optional.of(new FenceDevice("null", seconds(60), seconds(5)))));
    }

    private void heard() {
        chamber.says(BOB);
        fences.settle(chamber.now, false);
    }

    private void late() {
        chamber.pulse.expect(chamber.now);
        chamber.pass(seconds(4));
        chamber.pulse.observe(chamber.now, policy(DEVICE));
        fences.beginStep(chamber.pulse);
    }

    private boolean pending() {
        return chamber.peer(BOB).awaitsFence();
    }

    private static FenceId attempt(long number) {
        return new FenceId(OURS, number);
    }

    private static Action.Fence fence(long number) {
        return new Action.Fence(
                attempt(number), BOB, "it is dead and may still run something", seconds(60));
    }

    private static Body.FenceReport report(String result) {
        return new Body.FenceReport("bob", result);
    }

    private List<Action> settle() {
        outbox.drain();
        fences.settle(chamber.now, false);
        return outbox.drain();
    }

    private List<Action> finish(long number, FenceResult result) {
        outbox.drain();
        fences.finished(chamber.now, attempt(number), result);
        return outbox.drain();
    }

    @Test
    void aNodeThatHeldNothingNeedsNoReset() {
        mayHold = false;
        fences.holds(chamber.now, List.of(Fixture.WEB, Fixture.MAIL), true);

        dies();

        assertEquals(List.of(report("unneeded")), sent(outbox.drain()));
        assertFalse(pending());
        assertEquals(List.of(), settle());
    }

    @Test
    void withoutADeviceThatIsSaidAndNothingWaits() {
        fences.setPolicy(policy(Optional.empty()));

        dies();

        List<Action> actions = outbox.drain();
        assertEquals(List.of(report("n_stnth")), sent(actions));
        assertTrue(Fixture.lines(actions).contains("No STONITH device configured."));
        assertFalse(pending());
    }

    @Test
    void theGroupsWaitForTheDevice() {
        dies();

        assertEquals(List.of(fence(1)), settle());
        assertTrue(pending());
        assertEquals(List.of(report("OK")), sent(finish(1, RESET)));
        assertFalse(pending());
    }

    @Test
    void aFailureIsAnnouncedAndTriedAgainAfterFiveSeconds() {
        dies();
        settle();

        assertEquals(List.of(report("bad")), sent(finish(1, BROKEN)));

        chamber.now = chamber.now.plus(seconds(5));
        assertEquals(chamber.now, fences.wakeAt());
        assertEquals(List.of(fence(2)), settle());
        Status.Fence view = fences.view(chamber.now).getFirst();
        assertEquals(2, view.attempt());
        assertEquals("no answer", view.lastFailure());
    }

    @Test
    void aNodeThatIsHeardAgainIsNotResetAndTheAttemptConfirmsNothing() {
        dies();
        settle();

        heard();

        assertTrue(outbox.drain().contains(new Action.CancelFence(attempt(1))));
        dies();
        assertEquals(List.of(), settle(), "the first attempt has not ended yet");
        assertEquals(List.of(), sent(finish(1, RESET)));
        assertTrue(pending());
        assertEquals(List.of(fence(2)), settle());
    }

    @Test
    void anAttemptOfAFormerLifeConfirmsNothing() {
        dies();
        settle();

        fences.finished(chamber.now, new FenceId(new Generation(99), 1), RESET);

        assertTrue(pending());
    }

    @Test
    void anOperatorMayVouchForTheNodeThatIsWaitedForOnly() {
        assertFalse(fences.confirm(BOB).isAccepted());
        dies();
        settle();
        assertFalse(fences.confirm(Fixture.ALICE).isAccepted());

        assertEquals(CommandResult.accepted(), fences.confirm(BOB));

        List<Action> actions = outbox.drain();
        assertEquals(List.of(report("OK")), sent(actions));
        assertTrue(actions.contains(new Action.CancelFence(attempt(1))));
        assertFalse(pending());
    }

    @Test
    void whoTakesTheDeviceAwayGoesOnWithoutIt() {
        dies();
        settle();

        fences.setPolicy(policy(Optional.empty()));
        fences.settle(chamber.now, false);

        assertEquals(List.of(report("n_stnth")), sent(outbox.drain()));
        assertFalse(pending());
    }

    @Test
    void thePausesBetweenAttemptsDoubleUpToAMinute() {
        List<Duration> pauses = LongStream.range(0, 7).mapToObj(Fence::pauseAfter).toList();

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
        assertEquals(seconds(60), Fence.pauseAfter(Long.MAX_VALUE));
    }

    @Test
    void whoHoldsLessLetsTheOtherGoFirst() {
        delay();
        dies();

        assertEquals(List.of(), settle());
        assertTrue(pending());
        assertEquals(Optional.of(seconds(5)), fences.view(chamber.now).getFirst().next());
        assertTrue(
                fences.view(chamber.now)
                        .getFirst()
                        .waitsFor()
                        .contains("the peer may fence first"));
        chamber.now = chamber.now.plus(seconds(5));
        assertEquals(chamber.now, fences.wakeAt());
        assertEquals(List.of(fence(1)), settle());
        assertEquals(Optional.empty(), fences.view(chamber.now).getFirst().next());
    }

    @Test
    void whoIsHeardWithinTheDelayIsNotReset() {
        delay();
        dies();
        settle();

        heard();

        chamber.now = chamber.now.plus(seconds(60));
        assertEquals(List.of(), settle());
        assertEquals(Moment.NEVER, fences.wakeAt());
    }

    @Test
    void noAttemptBeginsBeforeThisNodeWasPunctualForLongEnough() {
        dies();
        late();

        assertEquals(List.of(), settle());
        assertEquals(chamber.now.plus(seconds(5)), fences.wakeAt());
        assertTrue(fences.view(chamber.now).getFirst().waitsFor().contains("this node stalled"));
        // Late once more.
        late();
        assertEquals(List.of(), settle());
        chamber.now = chamber.now.plus(seconds(5));
        assertEquals(List.of(fence(1)), settle());
    }
}
