package heartbeat4j.protocol.ownership;

import static heartbeat4j.protocol.model.Fixture.ALICE;
import static heartbeat4j.protocol.model.Fixture.BOB;
import static heartbeat4j.protocol.model.Fixture.CAROL;
import static heartbeat4j.protocol.model.Fixture.THEIR_GENERATION;
import static heartbeat4j.protocol.model.Fixture.seconds;
import static heartbeat4j.protocol.safety.voting.VotingFixture.entry;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.wire.Decoded;
import heartbeat4j.protocol.wire.Field;
import heartbeat4j.protocol.wire.MessageCodec;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the run-length encoding of ownership reports between nodes with the same groups. */
class ReportCompactorTest {
  private static Policy policy(String name, int groups) {
    return Fixture.threeNodePolicy(
            IntStream.range(0, groups)
                .mapToObj(i -> Fixture.group(i % 2 == 0 ? ALICE : BOB, name + i))
                .toList())
        .withMoves(GroupMoves.ALONE);
  }

  private static Body.Status heartbeat(List<OwnershipReport.Entry> entries) {
    return Fixture.status(Peer.ACTIVE)
        .withOwnership(new OwnershipReport(true, true, seconds(8), List.of(), entries));
  }

  private static Body.Status votesForPreferredNodes(Policy policy) {
    return heartbeat(
        policy.groups().stream()
            .map(it -> entry(it.name(), Stance.IDLE, it.preferredNode()))
            .toList());
  }

  private static Message roundTrip(Body.Status heartbeat) {
    return ((Decoded.Accepted<Message>)
            MessageCodec.decode(
                MessageCodec.encode(Fixture.fromBob(THEIR_GENERATION, 1, heartbeat))))
        .value();
  }

  @Test
  void thousandGroupsOnPreferredNodesEncodeAsOneRunPerNode() {
    Policy policy = policy("web", 1000);

    Body.Status heartbeat = new ReportCompactor(policy).encode(votesForPreferredNodes(policy));

    assertTrue(
        MessageCodec.encode(Fixture.fromBob(THEIR_GENERATION, 1, heartbeat))
            .contains(Field.text("h4j_short", "1f4 idle alice - - 1f4 idle bob - - ")));
    assertEquals(List.of(), heartbeat.ownership().orElseThrow().entries());
  }

  @Test
  void entriesRoundTripRegardlessOfLineOrder() {
    Policy policy = policy("web", 40);
    ReportCompactor sender = new ReportCompactor(policy);
    ReportCompactor receiver =
        new ReportCompactor(
            Fixture.threeNodePolicy(policy.groups().reversed()).withMoves(GroupMoves.ALONE));
    Random random = new Random(1);
    for (int i = 0; i < 100; i++) {
      List<OwnershipReport.Entry> entries =
          policy.groups().stream()
              .filter(_ -> random.nextInt(4) > 0)
              .map(it ->
                  new OwnershipReport.Entry(
                      it.name(),
                      Stance.values()[random.nextInt(Stance.values().length)],
                      Optional.of(BOB),
                      Optional.of(new OwnershipReport.Handover(CAROL, true, seconds(3)))
                          .filter(_ -> random.nextBoolean())))
              .toList();

      Message received = receiver.decode(roundTrip(sender.encode(heartbeat(entries))));

      assertEquals(
          Set.copyOf(entries),
          Set.copyOf(((Body.Status) received.body()).ownership().orElseThrow().entries()));
    }
  }

  @Test
  void reportIsNotDecodedWithADifferentGroupList() {
    Policy policy = policy("web", 20);
    Message message = roundTrip(new ReportCompactor(policy).encode(votesForPreferredNodes(policy)));

    assertEquals(message, new ReportCompactor(policy("mail", 20)).decode(message));
  }

  @Test
  void reportWithAnUnlistedGroupIsNotCompacted() {
    Body.Status heartbeat = votesForPreferredNodes(policy("web", 21));

    assertEquals(heartbeat, new ReportCompactor(policy("web", 20)).encode(heartbeat));
  }
}
