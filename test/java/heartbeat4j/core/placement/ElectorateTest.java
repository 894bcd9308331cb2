package heartbeat4j.core.placement;

import static heartbeat4j.core.Fixture.ALICE;
import static heartbeat4j.core.Fixture.BOB;
import static heartbeat4j.core.Fixture.CAROL;
import static heartbeat4j.core.Fixture.MAIL;
import static heartbeat4j.core.Fixture.seconds;
import static heartbeat4j.core.voting.Chamber.word;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.core.Fixture;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.message.ConfigDigest;
import heartbeat4j.core.message.HealthPenalty;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.policy.GroupMoves;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.voting.Chamber;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Where a group belongs by what the others say, and the reason that operators read. */
class ElectorateTest {
    private Chamber chamber = new Chamber(Fixture.three(Fixture.GROUPS));

    private String verdict() {
        return chamber.ranking
                .verdict(chamber.now, chamber.candidacies.get(MAIL).claim(), _ -> Optional.empty())
                .map(it -> it.node() + ": " + it.because())
                .orElse("nobody");
    }

    @Test
    void withoutQuorumAGroupBelongsNowhere() {
        assertEquals("nobody", verdict());
    }

    @Test
    void theReasonIsWhatSpeaksAgainstItsOwnNode() {
        chamber.says(CAROL, word(MAIL, Stance.OWNING, CAROL));
        chamber.says(BOB, HealthPenalty.UNHEALTHY);
        assertEquals("carol: preferred node bob is unhealthy", verdict());

        chamber.says(BOB, word(MAIL, Stance.UNFIT, CAROL));
        assertEquals("carol: preferred node bob recently failed to start it", verdict());

        chamber.pass(seconds(5));
        chamber.says(CAROL, word(MAIL, Stance.OWNING, CAROL));
        assertEquals("carol: preferred node bob is dead", verdict());

        chamber.says(BOB);
        assertEquals("bob: auto_failback on: preferred node bob is available again", verdict());
    }

    @Test
    void ofTwoOwnersThePreferredOneKeepsItUnlessItIsUnfit() {
        chamber.says(CAROL, word(MAIL, Stance.OWNING, CAROL));
        chamber.says(BOB, 50, word(MAIL, Stance.OWNING, BOB));
        assertTrue(verdict().startsWith("bob: it has more than one owner"), this::verdict);

        chamber.says(BOB, HealthPenalty.UNHEALTHY, word(MAIL, Stance.OWNING, BOB));
        assertTrue(verdict().startsWith("carol: it has more than one owner"), this::verdict);
    }

    @Test
    void groupsAreSpreadUnlessANodeWouldNotKnowHow() {
        List<Group> groups =
                Stream.of("a", "b", "c", "d").map(it -> Fixture.group(ALICE, it)).toList();
        chamber = new Chamber(Fixture.three(groups).with(GroupMoves.ALONE));
        chamber.says(BOB);
        chamber.says(CAROL);
        assertEquals(List.of(BOB, CAROL, BOB, CAROL), heirs());

        chamber.files = ConfigDigest.NONE;
        chamber.says(CAROL);

        assertEquals(List.of(BOB, BOB, BOB, BOB), heirs());
    }

    private List<NodeName> heirs() {
        return chamber.candidacies.values().stream()
                .map(it -> chamber.ranking.bestOther(chamber.now, it.claim()).orElseThrow())
                .toList();
    }
}
