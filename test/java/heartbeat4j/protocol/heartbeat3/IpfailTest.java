package heartbeat4j.protocol.heartbeat3;

import static heartbeat4j.protocol.model.Fixture.ALICE;
import static heartbeat4j.protocol.model.Fixture.BOB;
import static heartbeat4j.protocol.model.Fixture.ETH0;
import static heartbeat4j.protocol.model.Fixture.OUR_GENERATION;
import static heartbeat4j.protocol.model.Fixture.START;
import static heartbeat4j.protocol.model.Fixture.THEIR_GENERATION;
import static heartbeat4j.protocol.model.Fixture.seconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.PreviousGeneration;
import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.PingNodes;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.RequestId;
import heartbeat4j.protocol.node.Node;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests how the node reacts to the ipfail messages of a Heartbeat 3.0.6 peer. */
class IpfailTest {
  private static final NodeName ROUTER = NodeName.of("router");
  private static final PingNodes PINGS =
      new PingNodes(List.of(new PingNodes.PingNode(ROUTER, PingNodes.HOST, 2)), seconds(3), true);

  private final Node node =
      new Node(
          START, policy(), Fixture.OUR_UUID, OUR_GENERATION, List.of(), PreviousGeneration.NONE);
  private final List<Action> actions = new ArrayList<>();
  private Moment now = START;
  private long bobSequence;
  private boolean routerAnswers = true;
  private Duration sinceBeat = Duration.ZERO;

  private static Policy policy() {
    return Fixture.policy(Failback.OFF).toBuilder().pings(PINGS).build();
  }

  private void step(Event event) {
    for (Action action : node.step(now, event)) {
      actions.add(action);
      if (action instanceof Action.RunScript job) {
        step(Fixture.scriptSucceeded(job));
      }
      if (action instanceof Action.Ping && routerAnswers) {
        step(new Event.PingReplied(ROUTER, List.of()));
      }
    }
  }

  private void receiveFromBob(Body body, List<Message.Text> extra) {
    Optional<NodeName> to = Optional.of(ALICE);
    Message.Header header = Fixture.header(BOB, THEIR_GENERATION, ++bobSequence, to);
    step(new Event.MessageArrived(new Message(header, body, extra), ETH0));
  }

  private void receiveFromBob(IpfailMessage ipfailMessage) {
    receiveFromBob(ipfailMessage.body(), ipfailMessage.fields());
  }

  /** Advances time in steps of 100 ms, with one heartbeat from bob each second. */
  private void advance(Duration length) {
    for (long i = 0; i < length.toMillis() / 100; i++) {
      now = now.plus(Duration.ofMillis(100));
      sinceBeat = sinceBeat.plusMillis(100);
      if (sinceBeat.compareTo(seconds(1)) >= 0) {
        sinceBeat = Duration.ZERO;
        receiveFromBob(Fixture.status(Peer.ACTIVE), List.of());
      }
      if (now.hasReached(node.wakeAt())) {
        step(new Event.TimePassed());
      }
    }
  }

  /** Both are stable and hold their own groups, and the router answers. */
  private void startBothNodes() {
    step(new Event.TimePassed());
    receiveFromBob(Fixture.status(Peer.ACTIVE), List.of());
    advance(seconds(1));
    receiveFromBob(
        new Body.ResourceReport(Holdings.LOCAL, true, Optional.of(true), "", Optional.empty()),
        List.of());
    advance(seconds(1));
    assertEquals(Holdings.LOCAL, node.status(now).holdings());
    actions.clear();
  }

  private List<String> sentMessages() {
    return actions.stream()
        .filter(Action.Send.class::isInstance)
        .map(action -> ((Action.Send) action).message())
        .flatMap(message -> describe(message).stream())
        .toList();
  }

  private static Optional<String> describe(Message message) {
    return switch (message.body()) {
      case Body.Custom _ -> IpfailMessage.of(message).map(IpfailMessage::toString);
      case Body.AskResources request -> Optional.of(request.toString());
      default -> Optional.empty();
    };
  }

  @Test
  void nodeWithFewerPingNodesGoesStandbyAfterADelay() {
    startBothNodes();
    routerAnswers = false;
    advance(seconds(4));
    assertEquals(List.of("PingCount[count=0]"), sentMessages());

    receiveFromBob(new IpfailMessage.YouAreDead());
    advance(seconds(2));
    assertEquals(1, sentMessages().size(), "a C node may be about to say that it lost it too");
    advance(seconds(2));

    assertTrue(
        sentMessages().contains("AskResources[scope=ALL, step=ME]"), () -> "" + sentMessages());
  }

  @Test
  void standbyIsAbortedWhenThePeerAlsoLosesThePingNode() {
    startBothNodes();
    routerAnswers = false;
    advance(seconds(4));
    receiveFromBob(new IpfailMessage.YouAreDead());
    advance(seconds(1));

    receiveFromBob(new IpfailMessage.PingCount(0));
    advance(seconds(8));

    assertEquals(List.of("PingCount[count=0]", "AbortGiveUp[]"), sentMessages());
  }

  @Test
  void nodeWithMorePingNodesSendsYouAreDead() {
    startBothNodes();

    receiveFromBob(new IpfailMessage.PingCount(0));
    advance(seconds(8));

    assertEquals(List.of("YouAreDead[]"), sentMessages());
  }

  @Test
  void outOfOrderMessageIsIgnored() {
    startBothNodes();
    receiveFromBob(new IpfailMessage.PingCount(1));
    actions.clear();

    Message.Header older =
        Fixture.header(BOB, THEIR_GENERATION, bobSequence - 1, Optional.of(ALICE));
    IpfailMessage ipfailMessage = new IpfailMessage.PingCount(7);
    step(
        new Event.MessageArrived(
            new Message(older, ipfailMessage.body(), ipfailMessage.fields()), ETH0));
    advance(seconds(8));

    assertEquals(List.of(), sentMessages());
  }

  @Test
  void youAreDeadWithEqualCountsRepeatsThePingCount() {
    startBothNodes();
    receiveFromBob(new IpfailMessage.PingCount(1));
    actions.clear();

    receiveFromBob(new IpfailMessage.YouAreDead());
    advance(seconds(8));

    assertEquals(List.of("PingCount[count=1]"), sentMessages());
  }

  @Test
  void pingCountIsSentWhenThePeersIpfailJoins() {
    startBothNodes();

    receiveFromBob(new IpfailMessage.Joined());

    assertEquals(List.of("PingCount[count=1]"), sentMessages());
  }

  @Test
  void operatorCommandOverridesAnEarlierYouAreDead() {
    startBothNodes();
    routerAnswers = false;
    advance(seconds(4));
    receiveFromBob(new IpfailMessage.YouAreDead());

    step(
        new Event.CommandReceived(
            new RequestId(1), new Event.OperatorCommand.Takeover(Holdings.ALL.word())));
    advance(seconds(8));

    assertEquals(List.of("PingCount[count=0]"), sentMessages());
  }

  @Test
  void pingNodeDeathRunsTheStatusHookAndMovesNothing() {
    startBothNodes();
    routerAnswers = false;

    advance(seconds(12));

    Action.RunHandler handler =
        actions.stream()
            .filter(Action.RunHandler.class::isInstance)
            .map(Action.RunHandler.class::cast)
            .findFirst()
            .orElseThrow();
    assertEquals("status", handler.type());
    assertEquals(List.of(new Message.Text("info", "ping")), handler.message().extra());
    assertEquals(ROUTER, handler.message().header().source());
    assertEquals(Holdings.LOCAL, node.status(now).holdings());
  }

  @Test
  void messagesForOtherClientsAreNotIpfailMessages() {
    Message.Header header = Fixture.header(BOB, THEIR_GENERATION, 1, Optional.of(ALICE));
    List<Message.Text> texts =
        List.of(new Message.Text("to_id", "dopd"), new Message.Text("num_ping", "3"));

    Message message = new Message(header, new Body.Custom("num_ping_nodes"), texts);

    assertEquals(Optional.empty(), IpfailMessage.of(message));
  }
}
