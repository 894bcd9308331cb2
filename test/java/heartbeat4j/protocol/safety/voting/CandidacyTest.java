package heartbeat4j.protocol.safety.voting;

import static heartbeat4j.protocol.model.Fixture.ALICE;
import static heartbeat4j.protocol.model.Fixture.BOB;
import static heartbeat4j.protocol.model.Fixture.CAROL;
import static heartbeat4j.protocol.model.Fixture.MAIL;
import static heartbeat4j.protocol.model.Fixture.WEB;
import static heartbeat4j.protocol.model.Fixture.millis;
import static heartbeat4j.protocol.model.Fixture.seconds;
import static heartbeat4j.protocol.safety.voting.VotingFixture.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.resource.GroupName;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests when a node requests votes for a group, owns it and releases it. */
class CandidacyTest {
  private final VotingFixture fixture = new VotingFixture(Fixture.threeNodePolicy(Fixture.GROUPS));

  private Stance evaluate(GroupName group) {
    Candidacy candidacy = fixture.candidacies.get(group);
    candidacy.evaluate(fixture.now, true, false);
    return candidacy.stance();
  }

  private void acquireWeb() {
    fixture.receiveReport(BOB);
    assertEquals(Stance.ASKING, evaluate(WEB));
    fixture.receiveReport(BOB, entry(WEB, Stance.IDLE, ALICE));
    assertEquals(Stance.OWNING, evaluate(WEB));
  }

  @Test
  void noVotesAreRequestedWithoutQuorum() {
    assertEquals(Stance.IDLE, evaluate(WEB));
  }

  @Test
  void voteFromBeforeTheRequestDoesNotCount() {
    fixture.receiveReport(BOB, entry(WEB, Stance.IDLE, ALICE));
    evaluate(WEB);

    assertEquals(Stance.ASKING, evaluate(WEB));
  }

  @Test
  void unacknowledgedOwnerReleasesBeforeHalfOfTheVoteTimeout() {
    acquireWeb();
    fixture.advance(millis(3874));
    assertEquals(Stance.OWNING, evaluate(WEB));

    fixture.advance(millis(1));

    assertEquals(Stance.RELEASING, evaluate(WEB));
  }

  @Test
  void preferredNodeHasOneVoteTimeoutToClaimTheGroup() {
    fixture.receiveReport(BOB);
    assertEquals(Stance.IDLE, evaluate(MAIL));

    fixture.advance(seconds(8));
    fixture.receiveReport(BOB);

    assertEquals(Stance.ASKING, evaluate(MAIL));
  }

  @Test
  void waitForThePreferredNodeStartsWhenThisNodeIsReady() {
    fixture.electorate.updateLocalView(false, HealthPenalty.NONE);
    evaluate(MAIL);
    fixture.advance(seconds(9));

    fixture.receiveReport(BOB);

    assertEquals(Stance.IDLE, evaluate(MAIL));
  }

  @Test
  void noVotesAreRequestedWhileAPeerIsReleasingTheGroup() {
    fixture.receiveReport(BOB, entry(WEB, Stance.RELEASING, BOB));

    assertEquals(Stance.IDLE, evaluate(WEB));
  }

  @Test
  void leavingOwnerHandsOverToTheHealthiestPeer() {
    acquireWeb();
    fixture.receiveReport(BOB, 20, entry(WEB, Stance.IDLE, ALICE));
    fixture.receiveReport(CAROL);
    fixture.electorate.updateLocalView(false, HealthPenalty.NONE);

    fixture.candidacies.get(WEB).evaluate(fixture.now, true, true);

    assertEquals(
        Optional.of(CAROL),
        fixture.candidacies.get(WEB).claim().handover().map(OwnershipReport.Handover::to));
  }
}
