package heartbeat4j.core.node;

import static heartbeat4j.core.Fixture.ETH0;
import static heartbeat4j.core.Fixture.OURS;
import static heartbeat4j.core.Fixture.OUR_UUID;
import static heartbeat4j.core.Fixture.START;
import static heartbeat4j.core.Fixture.THEIRS;
import static heartbeat4j.core.Fixture.fromBob;
import static heartbeat4j.core.Fixture.seconds;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.core.Fixture;
import heartbeat4j.core.Generation;
import heartbeat4j.core.Holdings;
import heartbeat4j.core.Moment;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.membership.PreviousGeneration;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.Body.AskResources;
import heartbeat4j.core.message.Body.AskResources.Step;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.policy.Failback;
import heartbeat4j.core.resource.Verb;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Event;
import heartbeat4j.core.step.RequestId;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;

/** What alice runs and says beside a bob that speaks as Heartbeat 3 does, word by word. */
class BesideHeartbeatTest {
    private static final AskResources OVER = new AskResources(Holdings.NONE, Step.DONE);

    private Node node = alice(Failback.ON);
    private final List<Body> handOverWords = new ArrayList<>();
    private final Set<String> running = new TreeSet<>();
    private Moment now = START;
    private Generation life = THEIRS;
    private long sequence;
    private long lastSent;
    private String reply = "";

    private static Node alice(Failback failback) {
        return new Node(
                START,
                Fixture.policy(failback),
                OUR_UUID,
                OURS,
                List.of(),
                PreviousGeneration.NONE);
    }

    private void step(Event event) {
        List<Action> actions = node.step(now, event);
        Fixture.sent(actions).stream()
                .filter(it -> it instanceof AskResources || it instanceof Body.GroupRequest)
                .forEach(handOverWords::add);
        for (Action action : actions) {
            if (action instanceof Action.Send(Message message)) {
                lastSent = Math.max(lastSent, message.header().sequence());
            } else if (action instanceof Action.Reply answer) {
                reply = answer.text();
            }
        }
        for (Action.RunScript job : Fixture.runs(actions)) {
            if (job.verb() == Verb.START) {
                running.add(job.group().text());
            } else if (job.verb() == Verb.STOP) {
                running.remove(job.group().text());
            }
            step(Fixture.ended(job));
        }
    }

    private void bobSays(Body body) {
        step(new Event.MessageArrived(fromBob(life, body.numbered() ? ++sequence : 0, body), ETH0));
    }

    private void bobHolds(Holdings holdings, boolean stable, String info) {
        bobSays(
                new Body.ResourceReport(
                        holdings, true, Optional.of(stable), info, Optional.empty()));
    }

    private void silence(int seconds) {
        for (int i = 0; i < seconds; i++) {
            now = now.plus(seconds(1));
            step(new Event.TimePassed());
        }
    }

    private void beats(int seconds) {
        for (int i = 0; i < seconds; i++) {
            bobSays(Fixture.status(Peer.ACTIVE));
            silence(1);
        }
    }

    private void joinsBobWith(Holdings holdings) {
        step(new Event.TimePassed());
        beats(2);
        assertEquals(Set.of(), running, "nothing before bob has told");
        bobHolds(holdings, true, "");
    }

    private void standby(Holdings scope) {
        step(new Event.CommandReceived(new RequestId(1), new Event.OperatorCommand.Standby(scope)));
    }

    /** Since the last call. */
    private void assertSaid(Body... words) {
        assertEquals(List.of(words), handOverWords);
        handOverWords.clear();
    }

    @Test
    void whoJoinsTakesItsOwnSide() {
        joinsBobWith(Holdings.LOCAL);
        assertEquals(Set.of("ip"), running);
    }

    @Test
    void whoJoinsLeavesWhatBobHolds() {
        joinsBobWith(Holdings.ALL);
        beats(30);
        assertEquals(Set.of(), running);
    }

    @Test
    void whatBobDoesNotTakeIsTakenAfterAWhileAndOfferedToHim() {
        joinsBobWith(Holdings.NONE);
        beats(9);
        assertEquals(Set.of("ip"), running);

        beats(3);
        assertEquals(Set.of("ip", "mail"), running);
        assertSaid(new AskResources(Holdings.FOREIGN, Step.ME));
    }

    @Test
    void aFailbackStopsNothingBeforeBobAgrees() {
        joinsBobWith(Holdings.LOCAL);
        silence(20);
        life = new Generation(THEIRS.number() + 1);
        sequence = 0;
        beats(1);
        bobHolds(Holdings.NONE, true, "");
        beats(2);
        assertSaid(new AskResources(Holdings.FOREIGN, Step.ME));
        assertEquals(Set.of("ip", "mail"), running);

        bobSays(new AskResources(Holdings.FOREIGN, Step.OTHER));
        assertEquals(Set.of("ip"), running);
        assertSaid(new AskResources(Holdings.FOREIGN, Step.DONE));
    }

    @Test
    void whatBobGivesStartsWhenHeIsDoneAndStays() {
        joinsBobWith(Holdings.LOCAL);
        bobSays(new AskResources(Holdings.ALL, Step.ME));
        bobHolds(Holdings.NONE, false, "standby");
        beats(20);
        assertEquals(Set.of("ip"), running);

        bobSays(new AskResources(Holdings.ALL, Step.DONE));
        bobHolds(Holdings.NONE, true, "");
        beats(20);
        assertEquals(Set.of("ip", "mail"), running);
        assertSaid(
                new AskResources(Holdings.ALL, Step.OTHER),
                new AskResources(Holdings.ALL, Step.DONE));
    }

    @Test
    void aReportIsNotActedOnWhileALaterMessageIsMissing() {
        step(new Event.TimePassed());
        beats(2);
        long first = sequence;
        sequence += 2;
        bobSays(Fixture.status(Peer.ACTIVE));

        sequence = first;
        bobHolds(Holdings.LOCAL, true, "");
        assertEquals(Set.of(), running);

        bobSays(Fixture.status(Peer.ACTIVE));
        assertEquals(Set.of("ip"), running);
    }

    @Test
    void inLegacyModeEachGroupIsAskedForOnceAndStartsWithTheAnswer() {
        node = alice(Failback.LEGACY);
        step(new Event.TimePassed());
        beats(5);
        assertSaid(new Body.GroupRequest("ip"));
        assertEquals(Set.of(), running);

        bobSays(new Body.GroupRequestAnswer("ip", "yes", "OK"));
        assertEquals(Set.of("ip"), running);
    }

    // ---- bob is not heard in the midst of a hand-over, and goes on waiting ----

    private void bobIsBackWith(Holdings holdings) {
        handOverWords.clear();
        beats(12);
        bobHolds(holdings, true, "");
        assertSaid();
        bobSays(new Body.Ack(lastSent));
    }

    @Test
    void aGiverIsToldThatItIsOverBeforeAnythingElseBegins() {
        joinsBobWith(Holdings.LOCAL);
        bobSays(new AskResources(Holdings.ALL, Step.ME));
        silence(8);

        bobIsBackWith(Holdings.NONE);
        standby(Holdings.ALL);
        assertEquals("node bob is in transition", reply);
        assertSaid(OVER, OVER);

        bobSays(new Body.Ack(lastSent));
        assertSaid(new AskResources(Holdings.FOREIGN, Step.ME));
    }

    @Test
    void aTakerIsToldToTakeNothing() {
        joinsBobWith(Holdings.LOCAL);
        standby(Holdings.ALL);
        silence(8);

        bobIsBackWith(Holdings.LOCAL);

        assertSaid(OVER, OVER);
        assertEquals(Set.of("ip"), running);
    }

    @Test
    void aGiverThatWasStillStoppingIsToldAgain() {
        joinsBobWith(Holdings.LOCAL);
        bobSays(new AskResources(Holdings.ALL, Step.ME));
        silence(8);
        bobIsBackWith(Holdings.NONE);
        assertSaid(OVER, OVER);

        bobSays(new AskResources(Holdings.ALL, Step.DONE));
        bobSays(new Body.Ack(lastSent));

        assertSaid(OVER, OVER);
    }
}
