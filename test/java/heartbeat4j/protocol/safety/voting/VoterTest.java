package heartbeat4j.protocol.safety.voting;

import static heartbeat4j.protocol.model.Fixture.BOB;
import static heartbeat4j.protocol.model.Fixture.CAROL;
import static heartbeat4j.protocol.model.Fixture.MAIL;
import static heartbeat4j.protocol.model.Fixture.millis;
import static heartbeat4j.protocol.safety.voting.VotingFixture.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that a node's one vote for a group does not move while its holder may rely on it. */
class VoterTest {
  private final VotingFixture fixture = new VotingFixture(Fixture.threeNodePolicy(Fixture.GROUPS));

  private Optional<NodeName> vote() {
    fixture.voter.updateVotes(
        fixture.now,
        List.of(MAIL),
        fixture.voter.isFreeOfEarlierVotes(fixture.now),
        fixture.candidacies);
    return fixture.voter.currentVote(MAIL);
  }

  @Test
  void preferredOfTwoCandidatesGetsTheVote() {
    fixture.receiveReport(CAROL, entry(MAIL, Stance.ASKING, CAROL));
    fixture.receiveReport(BOB, entry(MAIL, Stance.ASKING, BOB));

    assertEquals(Optional.of(BOB), vote());
  }

  @Test
  void voteStaysWithTheOwnerUntilItHasStoppedTheGroup() {
    fixture.receiveReport(CAROL, entry(MAIL, Stance.OWNING, CAROL));
    fixture.receiveReport(BOB, entry(MAIL, Stance.ASKING, BOB));
    assertEquals(Optional.of(CAROL), vote());

    fixture.receiveReport(CAROL, entry(MAIL, Stance.RELEASING, CAROL));
    assertEquals(Optional.of(CAROL), vote());

    fixture.receiveReport(CAROL);
    assertEquals(Optional.of(BOB), vote());
  }

  @Test
  void deadOwnerKeepsTheVoteForTheFullVoteTimeout() {
    fixture.receiveReport(BOB, entry(MAIL, Stance.OWNING, BOB));
    vote();
    fixture.advance(millis(7999));
    fixture.receiveReport(CAROL, entry(MAIL, Stance.ASKING, CAROL));
    assertEquals(Optional.of(BOB), vote());

    fixture.advance(millis(1));

    assertEquals(Optional.of(CAROL), vote());
  }

  @Test
  void restartedNodeVotesOnlyForOwnersUntilAllPeersHaveReported() {
    fixture.receiveReport(BOB, entry(MAIL, Stance.ASKING, BOB));
    assertEquals(Optional.empty(), vote());

    fixture.receiveReport(BOB, entry(MAIL, Stance.OWNING, BOB));
    assertEquals(Optional.of(BOB), vote());
  }

  @Test
  void nodeAlreadyRunningTheGroupWinsOverThePreferredNode() {
    fixture.receiveReport(BOB, entry(MAIL, Stance.ASKING, BOB));
    fixture.receiveReport(CAROL, entry(MAIL, Stance.FOUND, CAROL));

    assertEquals(Optional.of(CAROL), vote());
  }
}
