package heartbeat4j.core.ownership;

import static heartbeat4j.core.Fixture.ALICE;
import static heartbeat4j.core.Fixture.BOB;
import static heartbeat4j.core.Fixture.CAROL;
import static heartbeat4j.core.Fixture.THEIRS;
import static heartbeat4j.core.Fixture.seconds;
import static heartbeat4j.core.voting.Chamber.word;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.core.Fixture;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.message.Body;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.message.OwnershipReport;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.policy.GroupMoves;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.wire.Decoded;
import heartbeat4j.wire.Field;
import heartbeat4j.wire.MessageCodec;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;

/** Heartbeats say the same of many groups in few words, to those who have the same list. */
class ReportCompactorTest {
    private static Policy policy(String name, int groups) {
        return Fixture.three(
                        IntStream.range(0, groups)
                                .mapToObj(i -> Fixture.group(i % 2 == 0 ? ALICE : BOB, name + i))
                                .toList())
                .with(GroupMoves.ALONE);
    }

    private static Body.Status beat(List<OwnershipReport.Entry> words) {
        return Fixture.status(Peer.ACTIVE)
                .withOwnership(new OwnershipReport(true, true, seconds(8), List.of(), words));
    }

    private static Body.Status atHome(Policy policy) {
        return beat(
                policy.groups().stream()
                        .map(it -> word(it.name(), Stance.IDLE, it.preferred()))
                        .toList());
    }

    private static Message overTheWire(Body.Status beat) {
        return ((Decoded.Accepted<Message>)
                        MessageCodec.decode(MessageCodec.encode(Fixture.fromBob(THEIRS, 1, beat))))
                .value();
    }

    @Test
    void aThousandGroupsAtHomeTakeOneRunForEachNode() {
        Policy policy = policy("web", 1000);

        Body.Status beat = new ReportCompactor(policy).encode(atHome(policy));

        assertTrue(
                MessageCodec.encode(Fixture.fromBob(THEIRS, 1, beat))
                        .contains(Field.text("h4j_short", "1f4 idle alice - - 1f4 idle bob - - ")));
        assertEquals(List.of(), beat.ownership().orElseThrow().entries());
    }

    @Test
    void whateverIsSaidArrivesInWhateverOrderTheLinesStand() {
        Policy policy = policy("web", 40);
        ReportCompactor sender = new ReportCompactor(policy);
        ReportCompactor receiver =
                new ReportCompactor(
                        Fixture.three(policy.groups().reversed()).with(GroupMoves.ALONE));
        Random random = new Random(1);
        for (int i = 0; i < 100; i++) {
            List<OwnershipReport.Entry> words =
                    policy.groups().stream()
                            .filter(_ -> random.nextInt(4) > 0)
                            .map(
                                    it ->
                                            new OwnershipReport.Entry(
                                                    it.name(),
                                                    Stance.values()[
                                                            random.nextInt(Stance.values().length)],
                                                    Optional.of(BOB),
                                                    Optional.of(
                                                                    new OwnershipReport.Handover(
                                                                            CAROL,
                                                                            true,
                                                                            seconds(3)))
                                                            .filter(_ -> random.nextBoolean())))
                            .toList();

            Message heard = receiver.decode(overTheWire(sender.encode(beat(words))));

            assertEquals(
                    Set.copyOf(words),
                    Set.copyOf(((Body.Status) heard.body()).ownership().orElseThrow().entries()));
        }
    }

    @Test
    void itIsNotReadByAnotherListOfTheSameLength() {
        Policy policy = policy("web", 20);
        Message message = overTheWire(new ReportCompactor(policy).encode(atHome(policy)));

        assertEquals(message, new ReportCompactor(policy("mail", 20)).decode(message));
    }

    @Test
    void aWordOnAGroupThatIsNotInTheListIsNotLost() {
        Body.Status beat = atHome(policy("web", 21));

        assertEquals(beat, new ReportCompactor(policy("web", 20)).encode(beat));
    }
}
