package heartbeat4j.core.heartbeat3;

import static heartbeat4j.core.Fixture.ETH0;
import static heartbeat4j.core.Fixture.OURS;
import static heartbeat4j.core.Fixture.OUR_UUID;
import static heartbeat4j.core.Fixture.START;
import static heartbeat4j.core.Fixture.THEIRS;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.core.Body;
import heartbeat4j.core.Failback;
import heartbeat4j.core.Fixture;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.Outbox;
import heartbeat4j.core.Policy;
import heartbeat4j.core.groups.Accord;
import heartbeat4j.core.groups.ResourceTable;
import heartbeat4j.core.membership.Membership;
import heartbeat4j.core.membership.OwnPulse;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.membership.Transmitter;
import heartbeat4j.core.ownership.OwnCondition;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;

/** What alice holds and offers beside a bob that speaks of sides. */
class PairRulesTest {
    private final Outbox outbox = new Outbox();
    private final Policy policy = Fixture.policy(Failback.ON);
    private final Transmitter transmitter = new Transmitter(policy, OUR_UUID, OURS, outbox);
    private final Membership membership =
            new Membership(policy, transmitter, outbox, START, Duration.ZERO, new TreeMap<>());
    private final PeerSides bob = new PeerSides(membership.peers().getFirst());
    private final ResourceTable resources =
            new ResourceTable(
                    policy, List.of(), new Accord(policy, membership.peers(), OURS), outbox);
    private final OwnCondition condition =
            OwnCondition.of(START, policy, new OwnPulse(START).health(), resources, outbox);
    private final SideHealth sides = new SideHealth(condition, resources, bob, START);
    private final PairRules rules =
            new PairRules(
                    policy,
                    outbox,
                    resources,
                    sides,
                    new VoluntaryMoves(policy, resources, condition.health(), sides, outbox));
    private long sequence;

    private void bobHolds(Holdings holdings, boolean stable) {
        transmitter.beat(START, Fixture.status(Peer.ACTIVE));
        membership.arrived(
                START, Fixture.fromBob(THEIRS, ++sequence, Fixture.status(Peer.ACTIVE)), ETH0);
        bob.claimed(
                START,
                sequence,
                new Body.Claim(holdings, stable, OURS, transmitter.lastSent()),
                transmitter);
        sides.compare(START);
    }

    @Test
    void whoJoinsTakesItsOwnSideUnlessTheOtherHoldsIt() {
        bobHolds(Holdings.LOCAL, true);
        assertEquals(Holdings.LOCAL, rules.firstHoldings(Holdings.NONE, bob));

        bobHolds(Holdings.ALL, true);
        assertEquals(Holdings.NONE, rules.firstHoldings(Holdings.NONE, bob));
    }

    @Test
    void whereBothHoldAllEachKeepsItsOwnOnceTheOtherIsStable() {
        bobHolds(Holdings.ALL, false);
        assertEquals(Holdings.ALL, rules.holdings(START, Holdings.ALL, bob, true));

        bobHolds(Holdings.ALL, true);
        assertEquals(Holdings.LOCAL, rules.holdings(START, Holdings.ALL, bob, true));
    }

    @Test
    void onlyWhatWasTakenFromAnAbsentNodeIsOfferedBackAndPingNodesMayHoldIt() {
        bobHolds(Holdings.NONE, true);
        assertEquals(Optional.empty(), rules.offer(START, Holdings.ALL, bob));

        rules.oweFailback();
        rules.heedPings(false, true);
        assertEquals(Optional.empty(), rules.offer(START, Holdings.ALL, bob));

        rules.heedPings(true, true);
        assertEquals(
                Optional.of(Holdings.FOREIGN),
                rules.offer(START, Holdings.ALL, bob).map(PairRules.Offer::scope));
    }
}
