package heartbeat4j.core.voting;

import static heartbeat4j.core.Fixture.ALICE;
import static heartbeat4j.core.Fixture.BOB;
import static heartbeat4j.core.Fixture.CAROL;
import static heartbeat4j.core.Fixture.MAIL;
import static heartbeat4j.core.Fixture.WEB;
import static heartbeat4j.core.Fixture.millis;
import static heartbeat4j.core.Fixture.seconds;
import static heartbeat4j.core.voting.Chamber.word;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.core.Fixture;
import heartbeat4j.core.message.HealthPenalty;
import heartbeat4j.core.message.OwnershipReport;
import heartbeat4j.core.message.OwnershipReport.Stance;
import heartbeat4j.core.resource.GroupName;

import org.junit.jupiter.api.Test;

import java.util.Optional;

/** When a node asks for a group, owns it, and lets it go. */
class CandidacyTest {
    private final Chamber chamber = new Chamber(Fixture.three(Fixture.GROUPS));

    private Stance settle(GroupName group) {
        Candidacy candidacy = chamber.candidacies.get(group);
        candidacy.settle(chamber.now, true, false);
        return candidacy.stance();
    }

    private void own() {
        chamber.says(BOB);
        assertEquals(Stance.ASKING, settle(WEB));
        chamber.says(BOB, word(WEB, Stance.IDLE, ALICE));
        assertEquals(Stance.OWNING, settle(WEB));
    }

    @Test
    void withoutQuorumNothingIsAskedFor() {
        assertEquals(Stance.IDLE, settle(WEB));
    }

    @Test
    void aVoteFromBeforeTheQuestionDoesNotCount() {
        chamber.says(BOB, word(WEB, Stance.IDLE, ALICE));
        settle(WEB);

        assertEquals(Stance.ASKING, settle(WEB));
    }

    @Test
    void anOwnerThatIsNotHeardLetsGoBeforeHalfOfItsPatience() {
        own();
        chamber.pass(millis(3874));
        assertEquals(Stance.OWNING, settle(WEB));

        chamber.pass(millis(1));

        assertEquals(Stance.RELEASING, settle(WEB));
    }

    @Test
    void aNodeThatComesBeforeHasOnePatienceToTakeIt() {
        chamber.says(BOB);
        assertEquals(Stance.IDLE, settle(MAIL));

        chamber.pass(seconds(8));
        chamber.says(BOB);

        assertEquals(Stance.ASKING, settle(MAIL));
    }

    @Test
    void thatTimeBeginsWhenThisNodeTakesPart() {
        chamber.electorate.updateSelf(false, HealthPenalty.NONE);
        settle(MAIL);
        chamber.pass(seconds(9));

        chamber.says(BOB);

        assertEquals(Stance.IDLE, settle(MAIL));
    }

    @Test
    void whatAnotherNodeStillStopsIsNotAskedFor() {
        chamber.says(BOB, word(WEB, Stance.RELEASING, BOB));

        assertEquals(Stance.IDLE, settle(WEB));
    }

    @Test
    void whoLeavesNamesTheFittestOfTheOthers() {
        own();
        chamber.says(BOB, 20, word(WEB, Stance.IDLE, ALICE));
        chamber.says(CAROL);
        chamber.electorate.updateSelf(false, HealthPenalty.NONE);

        chamber.candidacies.get(WEB).settle(chamber.now, true, true);

        assertEquals(
                Optional.of(CAROL),
                chamber.candidacies.get(WEB).claim().handover().map(OwnershipReport.Handover::to));
    }
}
