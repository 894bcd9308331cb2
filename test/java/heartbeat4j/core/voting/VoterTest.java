package heartbeat4j.core.voting;

import static heartbeat4j.core.Fixture.BOB;
import static heartbeat4j.core.Fixture.CAROL;
import static heartbeat4j.core.Fixture.MAIL;
import static heartbeat4j.core.Fixture.millis;
import static heartbeat4j.core.voting.Chamber.word;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.core.Fixture;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.message.OwnershipReport.Stance;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Optional;

/** A node has one vote for a group, and nobody gets it while another one may rely on it. */
class VoterTest {
    private final Chamber chamber = new Chamber(Fixture.three(Fixture.GROUPS));

    private Optional<NodeName> vote() {
        chamber.voter.settle(
                chamber.now,
                List.of(MAIL),
                chamber.voter.mayChoose(chamber.now),
                chamber.candidacies);
        return chamber.voter.vote(MAIL);
    }

    @Test
    void ofTwoWhoAskTheOneThatHaresourcesPrefersGetsIt() {
        chamber.says(CAROL, word(MAIL, Stance.ASKING, CAROL));
        chamber.says(BOB, word(MAIL, Stance.ASKING, BOB));

        assertEquals(Optional.of(BOB), vote());
    }

    @Test
    void itStaysWithANodeUntilThatHasStoppedTheGroup() {
        chamber.says(CAROL, word(MAIL, Stance.OWNING, CAROL));
        chamber.says(BOB, word(MAIL, Stance.ASKING, BOB));
        assertEquals(Optional.of(CAROL), vote());

        chamber.says(CAROL, word(MAIL, Stance.RELEASING, CAROL));
        assertEquals(Optional.of(CAROL), vote());

        chamber.says(CAROL);
        assertEquals(Optional.of(BOB), vote());
    }

    @Test
    void aDeadOwnerKeepsItForAllOfItsPatience() {
        chamber.says(BOB, word(MAIL, Stance.OWNING, BOB));
        vote();
        chamber.pass(millis(7999));
        chamber.says(CAROL, word(MAIL, Stance.ASKING, CAROL));
        assertEquals(Optional.of(BOB), vote());

        chamber.pass(millis(1));

        assertEquals(Optional.of(CAROL), vote());
    }

    @Test
    void aNewLifeVotesOnlyForOwnersUntilAllHaveTold() {
        chamber.says(BOB, word(MAIL, Stance.ASKING, BOB));
        assertEquals(Optional.empty(), vote());

        chamber.says(BOB, word(MAIL, Stance.OWNING, BOB));
        assertEquals(Optional.of(BOB), vote());
    }

    @Test
    void whereItRunsAlreadyComesBeforeWhereItIsPreferred() {
        chamber.says(BOB, word(MAIL, Stance.ASKING, BOB));
        chamber.says(CAROL, word(MAIL, Stance.FOUND, CAROL));

        assertEquals(Optional.of(CAROL), vote());
    }
}
