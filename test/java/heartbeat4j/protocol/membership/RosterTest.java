package heartbeat4j.protocol.membership;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.ProductText;
import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.node.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that nodes added or deleted at run time do not disturb a pair. The test plays bob. */
class RosterTest {
  private final List<Action> allActions = new ArrayList<>();
  private final Node alice =
      new Node(
          Fixture.START,
          Fixture.policy(Failback.OFF),
          Fixture.OUR_UUID,
          Fixture.OUR_GENERATION,
          List.of(),
          PreviousGeneration.NONE);
  private Moment now = Fixture.START;
  private long bobSequence;

  private List<Action> step(Event event) {
    List<Action> actions = alice.step(now, event);
    allActions.addAll(actions);
    return actions;
  }

  private List<Action> receiveFromBob(Body body, Message.Text... texts) {
    Message.Header header = Fixture.fromBob(Fixture.THEIR_GENERATION, ++bobSequence, body).header();
    Message message = new Message(header, body, List.of(texts));
    return step(new Event.MessageArrived(message, Fixture.ETH0));
  }

  private void advance(Duration time) {
    Moment end = now.plus(time);
    while (!now.hasReached(end)) {
      now = now.plus(Duration.ofMillis(500));
      receiveFromBob(Fixture.status(Peer.ACTIVE));
      step(new Event.TimePassed());
    }
  }

  private List<Action> sendScriptMessage(String type, String name, String value) {
    return step(
        new Event.ScriptMessage(
            List.of(new Message.Text("t", type), new Message.Text(name, value))));
  }

  private List<String> requestNodeList() {
    Body.ReplyNodes reply =
        Fixture.sentBodies(receiveFromBob(new Body.RequestNodes())).stream()
            .filter(Body.ReplyNodes.class::isInstance)
            .map(Body.ReplyNodes.class::cast)
            .findFirst()
            .orElseThrow();
    List<String> all = new ArrayList<>(reply.nodes());
    reply.deleted().forEach(name -> all.add("-" + name));
    return all;
  }

  @Test
  void addedNodeIsBroadcastAndItsDeathMovesNoGroup() {
    advance(Duration.ofSeconds(1));

    List<Action> actions = sendScriptMessage("addnode", "nodelist", "Carol dave");

    assertEquals(List.of(new Body.Custom("addnode")), Fixture.sentBodies(actions).subList(0, 1));
    assertEquals(List.of("alice", "bob", "carol", "dave"), requestNodeList());
    assertEquals(4, alice.status(now).nodes().size());
    Holdings before = alice.status(now).holdings();
    advance(Duration.ofSeconds(12));
    assertTrue(Fixture.logLines(allActions).contains("node carol: is dead"));
    assertFalse(
        Fixture.logLines(allActions).stream()
            .anyMatch(l -> l.contains(ProductText.RESOURCES_ACQUIRED.with("carol"))));
    assertEquals(before, alice.status(now).holdings());
  }

  @Test
  void nodeThatIsThereAlreadyIsNotAddedTwice() {
    sendScriptMessage("addnode", "nodelist", "bob");

    assertTrue(Fixture.logLines(allActions).contains("hb_add_one_node: node(bob) already exists"));
    advance(Duration.ofSeconds(1));
    assertEquals(List.of("alice", "bob"), requestNodeList());
  }

  @Test
  void liveNodeIsNotDeleted() {
    advance(Duration.ofSeconds(1));

    receiveFromBob(new Body.Custom("delnode"), new Message.Text("nodelist", "bob"));

    assertTrue(Fixture.logLines(allActions).contains("deletion failed: node bob is not dead"));
    assertEquals(List.of("alice", "bob"), requestNodeList());
  }

  @Test
  void deadNodeIsDeletedOnlyIfAllRemainingNodesAreAlive() {
    advance(Duration.ofSeconds(1));
    sendScriptMessage("addnode", "nodelist", "carol dave");
    advance(Duration.ofSeconds(12));

    sendScriptMessage("delnode", "nodelist", "carol");

    assertTrue(
        Fixture.logLines(allActions)
            .contains("deletion failed. We don't have all required nodes alive (dave is dead)"));
    sendScriptMessage("delnode", "nodelist", "carol dave");
    assertEquals(List.of("alice", "bob", "-carol", "-dave"), requestNodeList());
    assertEquals(2, alice.status(now).nodes().size());
  }

  @Test
  void weightIsStoredAndInvalidWeightOrSiteIsRejected() {
    sendScriptMessage("setweight", "node", "bob");
    step(
        new Event.ScriptMessage(
            List.of(
                new Message.Text("t", "setweight"),
                new Message.Text("node", "bob"),
                new Message.Text("weight", "50"))));
    sendScriptMessage("setsite", "node", "nobody");

    assertEquals(50, alice.weightOf(Fixture.BOB));
    assertEquals(100, alice.weightOf(Fixture.ALICE));
    assertTrue(Fixture.logLines(allActions).contains("weight \"\" of node bob is not a number"));
    assertTrue(Fixture.logLines(allActions).contains("there is no node \"nobody\" in the cluster"));
  }
}
