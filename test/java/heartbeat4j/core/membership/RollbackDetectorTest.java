package heartbeat4j.core.membership;

import static heartbeat4j.core.Fixture.ALICE;
import static heartbeat4j.core.Fixture.BOB;
import static heartbeat4j.core.Fixture.CAROL;
import static heartbeat4j.core.Fixture.OURS;
import static heartbeat4j.core.Fixture.START;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.core.Fixture;
import heartbeat4j.core.Generation;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.NodeUuid;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.message.OwnershipReport;
import heartbeat4j.core.message.ReceptionReport;
import heartbeat4j.core.node.Node;
import heartbeat4j.core.policy.Failback;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.Event;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** When bob's heartbeats make alice, who has generation 100, rejoin with a higher one. */
class RollbackDetectorTest {
    private static final long CLOCK = 1_800_000_000L;
    private static final Body.Status OF_HEARTBEAT_3 = Fixture.status("active");

    private final Node node =
            new Node(
                    START,
                    Fixture.policy(Failback.OFF),
                    Fixture.OUR_UUID,
                    OURS,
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
    void onlyNumbersThatWereNotSentYetProveARollback(long generation, long beat, boolean proves) {
        arrive(1, CLOCK, hasSeen(ALICE, generation, beat));

        assertEquals(proves, rejoins());
        assertEquals(proves ? generation : 0, node.generationFloor().number());
    }

    @Test
    void recordedHeartbeatAndOneAboutAnotherNodeProveNothing() {
        arrive(9, CLOCK, hasSeen(CAROL, 103, 1));
        arrive(5, CLOCK, hasSeen(ALICE, 103, 1));

        assertFalse(rejoins());
    }

    @Test
    void nodeThatHeartbeat3IgnoresRejoinsAboveThePeersClock() {
        node.daemonStartedAt(START, CLOCK);

        hearForAWhile(CLOCK, OF_HEARTBEAT_3);

        assertTrue(rejoins());
        assertTrue(node.generationFloor().number() > CLOCK);
    }

    @Test
    void heartbeatsRecordedBeforeTheStartOnlyCauseAWarning() {
        node.daemonStartedAt(START, CLOCK);

        hearForAWhile(CLOCK - 1000, OF_HEARTBEAT_3);

        assertFalse(rejoins());
        assertTrue(actions.toString().contains("write its curgen to"));
    }

    @Test
    void peerThatHasRespondedOnceRaisesNoSuspicion() {
        node.daemonStartedAt(START, CLOCK);
        arrive(0, CLOCK, new Body.Ack(1));

        hearForAWhile(CLOCK, OF_HEARTBEAT_3);

        assertFalse(rejoins());
    }

    @Test
    void peerThatWouldReportARollbackRaisesNoSuspicion() {
        node.daemonStartedAt(START, CLOCK);

        hearForAWhile(CLOCK, OF_HEARTBEAT_3.with(new ReceptionReport(List.of()), Optional.empty()));

        assertFalse(rejoins());
    }

    private static Body.Status hasSeen(NodeName of, long generation, long beat) {
        var last = new OwnershipReport.Echo(of, new Generation(generation), beat);
        return Fixture.status("active").with(new ReceptionReport(List.of(last)), Optional.empty());
    }

    private void hearForAWhile(long clock, Body.Status status) {
        for (int beat = 1; beat < 30 && !rejoins(); beat++) {
            now = now.plus(Fixture.TIMING.keepalive());
            step(new Event.TimePassed());
            arrive(beat, clock + beat, status);
        }
    }

    private void arrive(long sequence, long sentAt, Body body) {
        var header =
                new Message.Header(
                        BOB,
                        Fixture.THEIR_UUID,
                        sequence,
                        Fixture.THEIRS,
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
        Fixture.runs(next).forEach(job -> step(Fixture.ended(job)));
    }

    private boolean rejoins() {
        return actions.stream().anyMatch(Action.Rejoin.class::isInstance);
    }
}
