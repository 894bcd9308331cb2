package heartbeat4j.protocol.node;

import static heartbeat4j.protocol.model.Fixture.ETH0;
import static heartbeat4j.protocol.model.Fixture.OUR_GENERATION;
import static heartbeat4j.protocol.model.Fixture.OUR_UUID;
import static heartbeat4j.protocol.model.Fixture.START;
import static heartbeat4j.protocol.model.Fixture.THEIR_GENERATION;
import static heartbeat4j.protocol.model.Fixture.fromBob;
import static heartbeat4j.protocol.model.Fixture.logLines;
import static heartbeat4j.protocol.model.Fixture.millis;
import static heartbeat4j.protocol.model.Fixture.seconds;
import static heartbeat4j.protocol.model.Fixture.status;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.PreviousGeneration;
import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.ConfigDigest;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.GroupMoves;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.RequestId;
import heartbeat4j.protocol.safety.resourcechange.ConfigChecksums;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class TwoNodesTest {
  private static final String ALONE = "Groups move independently.";
  private static final String TOGETHER = "The groups of a node move together.";
  private static final String HEARTBEAT3_MODE = "Groups move as with Heartbeat 3.";
  private static final ConfigDigest ALONE_DIGEST =
      new ConfigDigest(
          new TreeMap<>(
              Map.of(
                  ConfigDigest.GROUPS,
                  "x",
                  ConfigDigest.MOVES,
                  ConfigChecksums.checksum(GroupMoves.ALONE.name()))),
          Optional.empty());

  private final Policy policy = Fixture.policy(Failback.ON).withMoves(GroupMoves.ALONE);
  private final Node node =
      new Node(START, policy, OUR_UUID, OUR_GENERATION, List.of(), PreviousGeneration.NONE);
  private final List<Action> actions = new ArrayList<>();
  private Moment now = START;

  private void step(Event event) {
    for (Action action : node.step(now, event)) {
      actions.add(action);
      if (action instanceof Action.RunScript job) {
        step(Fixture.scriptSucceeded(job));
      }
    }
  }

  private void receiveHeartbeat(
      Generation generation, long sequence, String state, ConfigDigest digest) {
    now = now.plus(millis(10));
    Body beat = status(state).withConfigDigest(digest);
    step(new Event.MessageArrived(fromBob(generation, sequence, beat), ETH0));
    step(new Event.TimePassed());
  }

  private List<String> loggedModes() {
    return logLines(actions).stream()
        .filter(List.of(ALONE, TOGETHER, HEARTBEAT3_MODE)::contains)
        .toList();
  }

  private Optional<String> requestMove() {
    RequestId request = new RequestId(7);
    Event.OperatorCommand move =
        new Event.OperatorCommand.Move(
            new GroupName("ip"), NodeName.of("bob"), seconds(0), "a test");
    return node.step(now, new Event.CommandReceived(request, move)).stream()
        .filter(Action.Reply.class::isInstance)
        .map(action -> ((Action.Reply) action).text())
        .findFirst();
  }

  @Test
  void moveModeIsNegotiatedForEachGenerationOfThePeer() {
    step(new Event.TimePassed());
    receiveHeartbeat(THEIR_GENERATION, 1, Peer.UP, ConfigDigest.NONE);
    assertEquals(List.of(HEARTBEAT3_MODE), loggedModes());
    assertTrue(requestMove().orElseThrow().contains("move together: bob runs"), "refused");

    receiveHeartbeat(new Generation(THEIR_GENERATION.number() + 1), 1, Peer.UP, ALONE_DIGEST);
    assertEquals(List.of(HEARTBEAT3_MODE, ALONE), loggedModes());

    receiveHeartbeat(new Generation(THEIR_GENERATION.number() + 2), 1, Peer.UP, ConfigDigest.NONE);
    assertEquals(List.of(HEARTBEAT3_MODE, ALONE, HEARTBEAT3_MODE), loggedModes());
  }

  @Test
  void loneNodeSendsBothAClaimAndAnOwnershipReport() {
    for (int beat = 0; beat < 40; beat++) {
      now = now.plus(seconds(1));
      step(new Event.TimePassed());
    }

    Body.Status last =
        Fixture.sentBodies(actions).stream()
            .filter(Body.Status.class::isInstance)
            .map(Body.Status.class::cast)
            .toList()
            .getLast();
    assertEquals(Optional.of(Holdings.ALL), last.claim().map(Body.Claim::holdings));
    assertEquals(
        List.of(OwnershipReport.Stance.OWNING, OwnershipReport.Stance.OWNING),
        last.ownership().orElseThrow().entries().stream()
            .map(OwnershipReport.Entry::stance)
            .toList());
  }

  /** Both nodes join when the network switch between them comes up, but one is always first. */
  @Test
  void groupsOfAJoiningPeerAreNotAcquired() {
    step(new Event.TimePassed());
    OwnershipReport joiningReport =
        new OwnershipReport(
            false,
            true,
            seconds(10),
            List.of(new OwnershipReport.Echo(NodeName.of("alice"), OUR_GENERATION, 1)),
            List.of());
    Body.Status beat =
        new Body.Status(
                Peer.UP,
                OptionalLong.of(10_000),
                true,
                Optional.empty(),
                Optional.of(joiningReport))
            .withConfigDigest(ALONE_DIGEST);

    step(new Event.MessageArrived(fromBob(THEIR_GENERATION, 1, beat), ETH0));
    now = now.plus(millis(10));
    step(new Event.TimePassed());

    assertEquals(
        List.of(new GroupName("ip::")),
        lastSentReport().entries().stream().map(OwnershipReport.Entry::group).toList());
  }

  private OwnershipReport lastSentReport() {
    return Fixture.sentBodies(actions).stream()
        .filter(Body.Status.class::isInstance)
        .map(body -> ((Body.Status) body).ownership())
        .toList()
        .getLast()
        .orElseThrow();
  }

  @Test
  void reloadChangesTheMoveModeImmediately() {
    step(new Event.TimePassed());
    receiveHeartbeat(THEIR_GENERATION, 1, Peer.UP, ALONE_DIGEST);
    assertEquals(List.of(), loggedModes());

    step(new Event.PolicyChanged(policy.withMoves(GroupMoves.TOGETHER)));
    assertEquals(List.of(TOGETHER), loggedModes());

    step(new Event.PolicyChanged(policy));
    assertEquals(List.of(TOGETHER, ALONE), loggedModes());
  }

  @Test
  void moveModeDoesNotChangeWhileThePeerIsDead() {
    step(new Event.TimePassed());
    receiveHeartbeat(THEIR_GENERATION, 1, Peer.UP, ALONE_DIGEST);
    for (int beat = 0; beat < 6; beat++) {
      now = now.plus(seconds(1));
      step(new Event.TimePassed());
    }

    step(new Event.PolicyChanged(policy.withMoves(GroupMoves.TOGETHER)));
    assertEquals(List.of(), loggedModes());

    receiveHeartbeat(THEIR_GENERATION, 2, Peer.UP, ALONE_DIGEST);
    assertEquals(List.of(TOGETHER), loggedModes());
  }
}
