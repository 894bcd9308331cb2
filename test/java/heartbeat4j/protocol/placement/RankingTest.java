package heartbeat4j.protocol.placement;

import static heartbeat4j.protocol.model.Fixture.ALICE;
import static heartbeat4j.protocol.model.Fixture.BOB;
import static heartbeat4j.protocol.model.Fixture.CAROL;
import static heartbeat4j.protocol.model.Fixture.MAIL;
import static heartbeat4j.protocol.model.Fixture.seconds;
import static heartbeat4j.protocol.safety.voting.VotingFixture.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.ConfigDigest;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.safety.voting.VotingFixture;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests the placement that follows from the peers' reports, and the reason shown to operators. */
class RankingTest {
  private VotingFixture fixture = new VotingFixture(Fixture.threeNodePolicy(Fixture.GROUPS));

  private String verdict() {
    return fixture
        .ranking
        .chooseOwner(fixture.now, fixture.candidacies.get(MAIL).claim(), _ -> Optional.empty())
        .map(it -> it.node() + ": " + it.reason())
        .orElse("nobody");
  }

  @Test
  void noNodeIsChosenWithoutQuorum() {
    assertEquals("nobody", verdict());
  }

  @Test
  void reasonDescribesTheStateOfThePreferredNode() {
    fixture.receiveReport(CAROL, entry(MAIL, Stance.OWNING, CAROL));
    fixture.receiveReport(BOB, HealthPenalty.UNHEALTHY);
    assertEquals("carol: preferred node bob is unhealthy", verdict());

    fixture.receiveReport(BOB, entry(MAIL, Stance.UNFIT, CAROL));
    assertEquals("carol: preferred node bob recently failed to start it", verdict());

    fixture.advance(seconds(5));
    fixture.receiveReport(CAROL, entry(MAIL, Stance.OWNING, CAROL));
    assertEquals("carol: preferred node bob is dead", verdict());

    fixture.receiveReport(BOB);
    assertEquals("bob: auto_failback on: preferred node bob is available again", verdict());
  }

  @Test
  void preferredOfTwoOwnersKeepsTheGroupUnlessUnhealthy() {
    fixture.receiveReport(CAROL, entry(MAIL, Stance.OWNING, CAROL));
    fixture.receiveReport(BOB, 50, entry(MAIL, Stance.OWNING, BOB));
    assertTrue(verdict().startsWith("bob: it has more than one owner"), this::verdict);

    fixture.receiveReport(BOB, HealthPenalty.UNHEALTHY, entry(MAIL, Stance.OWNING, BOB));
    assertTrue(verdict().startsWith("carol: it has more than one owner"), this::verdict);
  }

  @Test
  void groupsAreSpreadOnlyIfAllNodesSupportIt() {
    List<Group> groups = Stream.of("a", "b", "c", "d").map(it -> Fixture.group(ALICE, it)).toList();
    fixture = new VotingFixture(Fixture.threeNodePolicy(groups).withMoves(GroupMoves.ALONE));
    fixture.receiveReport(BOB);
    fixture.receiveReport(CAROL);
    assertEquals(List.of(BOB, CAROL, BOB, CAROL), successors());

    fixture.configDigest = ConfigDigest.NONE;
    fixture.receiveReport(CAROL);

    assertEquals(List.of(BOB, BOB, BOB, BOB), successors());
  }

  private List<NodeName> successors() {
    return fixture.candidacies.values().stream()
        .map(it -> fixture.ranking.bestEligiblePeer(fixture.now, it.claim()).orElseThrow())
        .toList();
  }
}
