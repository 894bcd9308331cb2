package heartbeat4j.core.membership;

import static heartbeat4j.core.Fixture.START;
import static heartbeat4j.core.Fixture.after;
import static heartbeat4j.core.Fixture.millis;
import static heartbeat4j.core.Fixture.seconds;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.core.Fixture;
import heartbeat4j.core.membership.StallDetector.Lateness;
import heartbeat4j.core.policy.AddressLease;
import heartbeat4j.core.policy.Failback;
import heartbeat4j.core.policy.Policy;

import org.junit.jupiter.api.Test;

import java.time.Duration;

class StallDetectorTest {
    private static final Policy POLICY = Fixture.policy(Failback.ON);

    private final StallDetector pulse = new StallDetector(START);

    @Test
    void aThirdOfDeadtimeIsPunctual() {
        pulse.expect(START);
        assertEquals(Lateness.PUNCTUAL, pulse.observe(after(millis(1666)), POLICY));
        assertEquals(START, pulse.detectFrom());
        assertEquals(0, pulse.health().score());
    }

    @Test
    void ofAShorterLeaseAThirdIsAllowed() {
        Policy leased = Fixture.policy(Failback.ON, new AddressLease.Fixed(3));

        Duration deadtime = Fixture.TIMING.deadtime();

        assertEquals(seconds(1), StallDetector.harmless(leased, deadtime));
        assertEquals(
                deadtime.dividedBy(3),
                StallDetector.harmless(
                        Fixture.policy(Failback.ON, new AddressLease.Fixed(8)), deadtime));
    }

    @Test
    void oneThatComesBeforeItsTimeIsPunctual() {
        pulse.expect(after(seconds(9)));
        assertEquals(Lateness.PUNCTUAL, pulse.observe(after(seconds(1)), POLICY));
    }

    @Test
    void moreIsAStallAndEarnsTheOthersAKeepaliveOfGrace() {
        pulse.expect(START);
        assertEquals(Lateness.STALLED, pulse.observe(after(millis(1700)), POLICY));
        assertEquals(after(millis(2700)), pulse.detectFrom());
        assertEquals(millis(1700), pulse.late());
    }

    @Test
    void deadtimeIsAway() {
        pulse.expect(START);
        assertEquals(Lateness.PAST_DEADTIME, pulse.observe(after(seconds(5)), POLICY));
    }

    @Test
    void othersCountFromTheLastHeartbeatTheyHeard() {
        pulse.beatSent(START);
        pulse.expect(after(seconds(1)));
        assertEquals(Lateness.PAST_DEADTIME, pulse.observe(after(seconds(5)), POLICY));
    }

    @Test
    void oneStallIsReportedOnce() {
        pulse.expect(START);
        pulse.observe(after(seconds(5)), POLICY);
        assertEquals(Lateness.PUNCTUAL, pulse.observe(after(seconds(6)), POLICY));
    }

    @Test
    void nodeThatDidNotListenJudgesNobodyForAWholeDeadtime() {
        pulse.observe(after(seconds(9)), POLICY, true);

        assertEquals(after(seconds(9)).plus(POLICY.timing().deadtime()), pulse.detectFrom());
    }
}
