package heartbeat4j.protocol.node;

import static heartbeat4j.protocol.model.Fixture.BOB;
import static heartbeat4j.protocol.model.Fixture.ETH0;
import static heartbeat4j.protocol.model.Fixture.OUR_GENERATION;
import static heartbeat4j.protocol.model.Fixture.OUR_UUID;
import static heartbeat4j.protocol.model.Fixture.START;
import static heartbeat4j.protocol.model.Fixture.THEIR_GENERATION;
import static heartbeat4j.protocol.model.Fixture.fromBob;
import static heartbeat4j.protocol.model.Fixture.seconds;
import static heartbeat4j.protocol.model.Fixture.status;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.membership.PreviousGeneration;
import heartbeat4j.protocol.model.CommandResult;
import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.AddressReport;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.RequestId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/**
 * A whole node from outside: takeover, pair rules, operators; the test plays bob and the scripts.
 */
class NodeTest {
  private final TreeSet<String> running = new TreeSet<>();
  private final List<Action> allActions = new ArrayList<>();
  private Moment now = START;
  private long bobSequence;
  private long lastBeat;
  private Node alice = node(Failback.ON);

  private Node node(Failback failback) {
    return new Node(
        START,
        Fixture.policy(failback),
        OUR_UUID,
        OUR_GENERATION,
        List.of(),
        PreviousGeneration.NONE);
  }

  private void step(Event event) {
    List<Action> actions = alice.step(now, event);
    allActions.addAll(actions);
    for (Action action : actions) {
      if (action instanceof Action.Send(Message message) && message.body() instanceof Body.Status) {
        lastBeat = message.header().sequence();
      }
    }
    for (Action.RunScript run : Fixture.scriptRuns(actions)) {
      step(new Event.ScriptFinished(run.job(), result(run)));
    }
  }

  private ScriptResult result(Action.RunScript run) {
    String name = run.resource().text();
    switch (run.verb()) {
      case START -> running.add(name);
      case STOP -> running.remove(name);
      case STATUS -> {}
    }
    return new ScriptResult(0, false, running.contains(name) ? "running" : "", "");
  }

  private void advance(Duration time) {
    Moment end = now.plus(time);
    while (!hasExited() && end.hasReached(alice.wakeAt())) {
      now = Moment.later(now, alice.wakeAt());
      step(new Event.TimePassed());
    }
    now = end;
  }

  /** The daemon delivers no more events to a node that has exited. */
  private boolean hasExited() {
    return allActions.stream().anyMatch(Action.Exit.class::isInstance);
  }

  private void receiveFromBob(Body body) {
    step(new Event.MessageArrived(fromBob(THEIR_GENERATION, ++bobSequence, body), ETH0));
  }

  private void receiveClaim(Holdings holdings, boolean stable) {
    receiveFromBob(
        status("active", Optional.of(new Body.Claim(holdings, stable, OUR_GENERATION, lastBeat))));
  }

  private Holdings holdings() {
    return alice.status(now).holdings();
  }

  private void startBothNodes() {
    advance(Duration.ZERO);
    receiveClaim(Holdings.LOCAL, true);
    assertEquals(Holdings.LOCAL, holdings());
    assertEquals(new TreeSet<>(List.of("ip", "web")), running);
  }

  @Test
  void loneNodeAcquiresAllGroupsAfterInitdead() {
    advance(seconds(9));
    assertTrue(running.isEmpty());
    advance(seconds(1));
    assertEquals(new TreeSet<>(List.of("ip", "mail", "web")), running);
    assertTrue(alice.status(now).settled());
  }

  /** The kernel keeps the previous lease until the renewal that follows the heartbeat. */
  @Test
  void shortenedLeaseIsAdvertisedOneHeartbeatLater() {
    configureLease(new AddressLease.Fixed(22));
    advance(seconds(1));

    allActions.clear();
    configureLease(new AddressLease.Fixed(10));
    advance(seconds(1));
    advance(seconds(1));
    advance(seconds(1));
    assertEquals(List.of(22, 10, 10), advertisedLeases());
  }

  /** Until the peer advertises that it probes, it might add an address that is still in use. */
  @Test
  void leaseEqualsDeadtimeIfThePeerProbesAddresses() {
    configureLease(new AddressLease.Auto());
    advance(seconds(1));
    allActions.clear();

    receiveFromBob(status("active").withAddresses(new AddressReport(OptionalInt.of(5), true)));
    advance(seconds(1));

    assertEquals(Set.of(5), Set.copyOf(advertisedLeases()));
  }

  @Test
  void automaticLeaseIsLongerOnlyWhileAScanIsPendingAndThePeerProbes() {
    configureLease(new AddressLease.Auto());
    step(new Event.AddressScanPending(true));
    advance(seconds(1));
    assertTrue(advertisedLeases().getLast() < 5);

    receiveFromBob(status("active").withAddresses(new AddressReport(OptionalInt.of(5), true)));
    advance(seconds(1));
    assertEquals(12, advertisedLeases().getLast());
    assertEquals(OptionalInt.of(12), alice.addressLeaseSeconds());

    step(new Event.AddressScanPending(false));
    advance(seconds(2));
    assertEquals(5, advertisedLeases().getLast());
  }

  @Test
  void pendingScanLeavesAFixedLeaseAlone() {
    configureLease(new AddressLease.Fixed(4));
    receiveFromBob(status("active").withAddresses(new AddressReport(OptionalInt.of(5), true)));

    step(new Event.AddressScanPending(true));
    advance(seconds(1));

    assertEquals(4, advertisedLeases().getLast());
  }

  private void configureLease(AddressLease lease) {
    step(new Event.PolicyChanged(Fixture.policy(Failback.ON, lease)));
  }

  private List<Integer> advertisedLeases() {
    return Fixture.sentBodies(allActions).stream()
        .filter(Body.Status.class::isInstance)
        .map(body -> ((Body.Status) body).addresses().lease().orElse(0))
        .toList();
  }

  @Test
  void twoNodesStartTheirOwnGroupsAtOnce() {
    startBothNodes();
  }

  @Test
  void nothingIsAcquiredUntilThePeerAcknowledgesUs() {
    advance(Duration.ZERO);
    Body.Claim claimWithoutEcho = new Body.Claim(Holdings.LOCAL, true, Generation.UNKNOWN, 0);
    receiveFromBob(status("active", Optional.of(claimWithoutEcho)));
    assertTrue(running.isEmpty());
  }

  @Test
  void groupsOwnedByThePeerAreNotStarted() {
    advance(Duration.ZERO);
    receiveClaim(Holdings.ALL, true);
    assertEquals(Holdings.NONE, holdings());
    assertTrue(running.isEmpty());
  }

  @Test
  void aDeadNodesGroupsAreTakenAfterDeadtime() {
    startBothNodes();
    advance(seconds(4));
    assertFalse(running.contains("mail"));
    advance(seconds(1));
    assertTrue(running.contains("mail"));
    assertEquals(Holdings.ALL, holdings());
  }

  @Test
  void groupsOfARestartingPeerAreNotTakenOver() {
    startBothNodes();
    advance(seconds(1));
    step(new Event.MessageArrived(fromBob(new Generation(201), 1, status("init")), ETH0));
    advance(seconds(3));
    assertFalse(running.contains("mail"));
  }

  @Test
  void cleanPeerShutdownCausesAnImmediateTakeover() {
    startBothNodes();
    receiveFromBob(new Body.ShutdownDone());
    assertTrue(running.contains("mail"));
  }

  @Test
  void foreignGroupsFailBackWithAutoFailbackOn() {
    aDeadNodesGroupsAreTakenAfterDeadtime();
    allActions.clear();
    receiveClaim(Holdings.NONE, true);
    assertTrue(
        Fixture.sentBodies(allActions)
            .contains(new Body.AskResources(Holdings.FOREIGN, Body.AskResources.Step.ME)));
  }

  @Test
  void foreignGroupsDoNotFailBackWithAutoFailbackOff() {
    alice = node(Failback.OFF);
    aDeadNodesGroupsAreTakenAfterDeadtime();
    receiveClaim(Holdings.NONE, true);
    advance(seconds(3));
    assertEquals(Holdings.ALL, holdings());
  }

  @Test
  void preferredNodeKeepsAGroupThatBothNodesOwn() {
    aDeadNodesGroupsAreTakenAfterDeadtime();
    receiveClaim(Holdings.ALL, true);
    assertEquals(new TreeSet<>(List.of("ip", "web")), running);
  }

  @Test
  void groupsClaimedByAPeerThatDoesNotAcknowledgeUsAreReleased() {
    startBothNodes();
    for (int i = 0; i < 4; i++) {
      Body.Claim claimWithoutEcho = new Body.Claim(Holdings.ALL, true, Generation.UNKNOWN, 0);
      receiveFromBob(status("active", Optional.of(claimWithoutEcho)));
      advance(seconds(1));
    }
    assertTrue(running.isEmpty());
  }

  @Test
  void nodeStalledPastDeadtimeReleasesSilentlyAndRejoins() {
    startBothNodes();
    allActions.clear();
    now = now.plus(seconds(60));
    step(new Event.TimePassed());

    assertTrue(running.isEmpty());
    assertEquals(List.of(), Fixture.sentBodies(allActions));
    assertTrue(
        allActions.stream().anyMatch(a -> a instanceof Action.Rejoin rejoin && rejoin.joined()));
  }

  /** After a slow start, the node must still wait initdead for its peers, not deadtime. */
  @Test
  void nodeStalledBeforeJoiningWaitsInitdeadAgain() {
    allActions.clear();
    now = now.plus(seconds(60));
    step(new Event.TimePassed());

    assertTrue(
        allActions.stream().anyMatch(a -> a instanceof Action.Rejoin rejoin && !rejoin.joined()));
  }

  @Test
  void shutdownStopsAllGroupsNotifiesThePeerAndExits() {
    startBothNodes();
    allActions.clear();
    step(new Event.ShutdownRequested("operator"));

    assertTrue(running.isEmpty());
    assertTrue(Fixture.sentBodies(allActions).contains(new Body.ShutdownDone()));
    advance(seconds(1));
    assertEquals(new Action.Exit("operator"), allActions.getLast());
  }

  @Test
  void standbyIsRefusedWithoutAnAvailablePeer() {
    advance(seconds(11));
    RequestId request = new RequestId(1);
    step(new Event.CommandReceived(request, new Event.OperatorCommand.Standby(Holdings.ALL)));
    assertTrue(
        allActions.contains(
            new Action.Reply(request, false, "node bob is not available to take over")));
  }

  @Test
  void nodeListChangeIsRefusedTemporarilyUntilTheGroupsAreProbed() {
    var policy = Fixture.policy(Failback.ON);
    var refusal = (CommandResult.Refused) alice.nodeListChangeRefusal(policy).orElseThrow();
    assertTrue(refusal.temporary());
    assertTrue(refusal.reason().endsWith("; repeat the reload afterwards"), refusal.reason());

    startBothNodes();

    assertEquals(Optional.empty(), alice.nodeListChangeRefusal(policy));
  }

  @Test
  void nodeListRequestIsAnsweredWithAllNodes() {
    startBothNodes();
    allActions.clear();
    receiveFromBob(new Body.RequestNodes());
    assertEquals(
        List.of(new Body.ReplyNodes(List.of("alice", "bob"), List.of())),
        Fixture.sentBodies(allActions));
  }

  @Test
  void scriptsMayNotSendReservedMessageTypes() {
    startBothNodes();
    allActions.clear();
    step(new Event.ScriptMessage(List.of(new Message.Text("t", "shutdone"))));
    assertEquals(List.of(), Fixture.sentBodies(allActions));
    assertEquals(
        List.of("message [shutdone] ignored: only the daemon may send this message type"),
        Fixture.logLines(allActions));
  }

  @Test
  void oneHeartbeatIsSentPerKeepalive() {
    startBothNodes();
    allActions.clear();
    advance(seconds(3));
    assertEquals(
        3, Fixture.sentBodies(allActions).stream().filter(Body.Status.class::isInstance).count());
  }

  @Test
  void statusListsThePeerAndItsHoldings() {
    startBothNodes();
    assertEquals(BOB.text(), alice.status(now).nodes().get(1).name());
    assertEquals(
        Optional.of(OpenEnum.of(Holdings.LOCAL)), alice.status(now).nodes().get(1).holdings());
  }

  private List<Action.PrepareTakeover> preparedTakeovers() {
    return allActions.stream()
        .filter(Action.PrepareTakeover.class::isInstance)
        .map(Action.PrepareTakeover.class::cast)
        .toList();
  }

  /** This happens once for each period of silence, and only for the peer's groups. */
  @Test
  void takeoverIsPreparedAfterHalfOfDeadtimeWithoutHeartbeats() {
    startBothNodes();
    Moment last = now;
    allActions.clear();
    advance(seconds(2));
    assertEquals(List.of(), preparedTakeovers());
    advance(seconds(1));
    Action.PrepareTakeover first =
        new Action.PrepareTakeover(List.of(Fixture.MAIL), last.plus(seconds(5)));
    assertEquals(List.of(first), preparedTakeovers());

    receiveClaim(Holdings.LOCAL, true);
    last = now;
    advance(seconds(10));
    Action.PrepareTakeover second =
        new Action.PrepareTakeover(List.of(Fixture.MAIL), last.plus(seconds(5)));
    assertEquals(List.of(first, second), preparedTakeovers());
    assertEquals(new TreeSet<>(List.of("ip", "mail", "web")), running);
  }
}
