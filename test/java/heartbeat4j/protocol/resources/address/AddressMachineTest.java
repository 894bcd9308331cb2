package heartbeat4j.protocol.resources.address;

import static heartbeat4j.protocol.model.Fixture.ALICE;
import static heartbeat4j.protocol.model.Fixture.BOB;
import static heartbeat4j.protocol.model.Fixture.ETH0;
import static heartbeat4j.protocol.model.Fixture.START;
import static heartbeat4j.protocol.model.Fixture.THEIR_GENERATION;
import static heartbeat4j.protocol.model.Fixture.millis;
import static heartbeat4j.protocol.model.Fixture.seconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.PeerEndpoints;
import heartbeat4j.protocol.membership.PreviousGeneration;
import heartbeat4j.protocol.model.Fixture;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.AddressReport;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.AddressLease;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.FenceRules;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.node.Node;
import heartbeat4j.protocol.resources.address.ProbeResult.Evidence;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The address state machine of alice, with a real node's membership table. */
class AddressMachineTest implements ClusterView {
  private static final String FIRST = "192.0.2.10";
  private static final String SECOND = "192.0.2.11";
  private static final String V6 = "IPv6addr::2001:db8::10";
  private static final Group GROUP = Fixture.group(BOB, "disk", FIRST, SECOND, V6);
  private static final Policy POLICY =
      Fixture.policy(
          List.of(ALICE, BOB),
          List.of(GROUP),
          Failback.OFF,
          new AddressLease.Auto(),
          FenceRules.NONE);
  private static final Optional<Duration> PROBE = Optional.of(millis(200));
  private static final String BOBS_MAC = "02:00:5e:00:53:01";
  private static final String OTHER_MAC = "02:00:5e:00:53:99";
  private static final String BOBS_IP = "198.51.100.6";
  private static final ProbeResult FREE = new ProbeResult.Free();

  private final FakeHost host = new FakeHost();
  private final Node node =
      new Node(
          START,
          POLICY,
          Fixture.OUR_UUID,
          Fixture.OUR_GENERATION,
          List.of(),
          PreviousGeneration.NONE);
  private final AddressMachine machine =
      new AddressMachine(host, this, POLICY, new AddressPolicy(PROBE, false, false));
  private final List<AddressAction> actions = new ArrayList<>();
  private final List<AddressEvent.Probed> probes = new ArrayList<>();
  private final Map<String, ProbeResult> network = new TreeMap<>();
  private Moment now = START;
  private boolean wanted = true;
  private boolean onHold;
  private boolean kernelRenews = true;
  private long jobs;

  @Test
  void addressesOfAGroupAreProbedAndAddedInOneBatch() {
    start(FIRST, SECOND);
    assertEquals(List.of(), addedAddresses());

    advance(millis(200));

    assertEquals(1, actionsOfType(AddressAction.Probe.class).size());
    assertEquals(1, actionsOfType(AddressAction.Add.class).size());
    assertEquals(List.of(FIRST, SECOND), addedAddresses());
  }

  @Test
  void addressIsNotAddedWhileThePeerIsStillStoppingTheGroup() {
    receiveHeartbeat(THEIR_GENERATION, 1, 20, BOBS_MAC);
    network.put(FIRST, reply(BOBS_MAC));
    start(FIRST);
    onHold = true;

    advance(seconds(4));
    assertEquals(List.of(), addedAddresses());

    network.clear();
    advance(seconds(1));
    assertEquals(List.of(), addedAddresses());

    onHold = false;
    evaluate();
    advance(seconds(1));
    assertEquals(List.of(FIRST), addedAddresses());
  }

  @Test
  void expectedTakeoverDoesNotWaitForAProbe() {
    machine.expectTakeover(List.of(GROUP.name()), now.plus(seconds(2)));
    evaluate();
    advance(seconds(2));

    start(FIRST);

    assertEquals(List.of(FIRST), addedAddresses());
  }

  @Test
  void handoverProbesDuringTheStatusQuery() {
    machine.expectHandover(now, List.of(GROUP.name()));
    submit(Verb.STATUS, FIRST);
    advance(millis(20));

    start(FIRST);

    assertEquals(List.of(FIRST), addedAddresses());
  }

  @Test
  void statusQuerySendsNoProbeUnlessAHandedOverGroupMayStart() {
    submit(Verb.STATUS, FIRST);
    machine.expectHandover(now, List.of(GROUP.name()));
    onHold = true;
    submit(Verb.STATUS, FIRST);
    onHold = false;
    wanted = false;
    submit(Verb.STATUS, FIRST);

    assertEquals(List.of(), actionsOfType(AddressAction.Probe.class));
  }

  @Test
  void freeAddressIsProbedAgainAfterWaitingForAnotherAddress() {
    killBob(20, BOBS_MAC);
    network.put(SECOND, reply(BOBS_MAC));
    start(FIRST, SECOND);
    advance(seconds(3));

    network.clear();
    network.put(FIRST, reply(OTHER_MAC));
    advance(seconds(1));

    assertRefused("is used by " + OTHER_MAC);
    assertRefused("it depends on " + FIRST);
  }

  @ParameterizedTest
  @CsvSource({"200, 1", "199, 9"})
  void replayedHeartbeatDoesNotShortenTheWaitForALease(long generation, long sequence) {
    receiveHeartbeat(THEIR_GENERATION, 1, 0, BOBS_MAC);
    killBob(20, BOBS_MAC);
    network.put(FIRST, reply(BOBS_MAC));
    start(FIRST);

    receiveHeartbeat(new Generation(generation), sequence, 0, OTHER_MAC);
    advance(seconds(15));
    assertEquals(List.of(), addedAddresses());
    assertEquals("", failures());

    advance(seconds(5));
    assertRefused("the peer is probably running");
  }

  @ParameterizedTest
  @ValueSource(strings = {FIRST, "disk"})
  void groupGivenUpDuringTheStatusHookIsNotStarted(String resource) {
    host.hookStarted = Optional.of(now);
    start(resource);
    advance(seconds(10));

    wanted = false;
    endHook();

    assertRefused("released meanwhile");
  }

  @ParameterizedTest
  @ValueSource(strings = {FIRST, "disk"})
  void conflictThatAppearsDuringTheStatusHookIsFound(String resource) {
    killBob(5, BOBS_MAC);
    host.hookStarted = Optional.of(now);
    start(resource);
    advance(seconds(10));

    network.put(FIRST, reply(OTHER_MAC));
    endHook();

    assertRefused("is used by " + OTHER_MAC);
  }

  @Test
  void statusHookDelaysAStartForThirtySecondsAtMost() {
    host.hookStarted = Optional.of(now);
    start(FIRST);
    advance(seconds(29));
    assertEquals(List.of(), addedAddresses());

    advance(seconds(2));

    assertEquals(List.of(FIRST), addedAddresses());
    assertLogged("rc.d/status is still running after 30 s");
  }

  @Test
  void probeResultFromBeforeAStallIsDiscarded() {
    killBob(5, BOBS_MAC);
    start(FIRST);
    now = now.plus(seconds(3));
    network.put(FIRST, reply(OTHER_MAC));

    advance(seconds(1));

    assertRefused("is used by " + OTHER_MAC);
  }

  @Test
  void hostThatReadsEveryProbeResultLateStillStartsTheAddress() {
    start(FIRST);
    stallRepeatedly(2, millis(1500));
    assertEquals(List.of(), addedAddresses());

    stallRepeatedly(1, millis(1500));

    assertEquals(List.of(FIRST), addedAddresses());
    assertLogged("check the load of this host");
  }

  @Test
  void probeResultOlderThanDeadtimeNeverPermitsAStart() {
    start(FIRST);

    stallRepeatedly(10, POLICY.timing().deadtime().plus(PROBE.orElseThrow()));

    assertEquals(List.of(), addedAddresses());
  }

  @Test
  void addressIsProbedAgainAfterItsAddMissedTheDeadline() {
    killBob(5, BOBS_MAC);
    start(FIRST);
    advance(millis(200));
    actions.clear();
    network.put(FIRST, reply(OTHER_MAC));

    endJob(AddressMachine.TOO_LATE);
    advance(seconds(1));

    assertRefused("is used by " + OTHER_MAC);
  }

  @Test
  void abortedStartEndsOnceAndAddsNothing() {
    start(FIRST);

    machine.abortJob(new JobId(jobs));
    evaluate();
    advance(seconds(1));

    assertRefused("released meanwhile");
    assertEquals(1, actionsOfType(AddressAction.Report.class).size());
  }

  @Test
  void conflictPossiblyFromADeadPeerWithoutALeaseIsIgnoredAfterTwoSeconds() {
    killBob(0);
    network.put(FIRST, reply(OTHER_MAC));
    start(FIRST);
    advance(seconds(2));
    assertEquals(List.of(), addedAddresses());

    advance(seconds(1));

    assertEquals(List.of(FIRST), addedAddresses());
    assertLogged("possibly bob, which is dead");
  }

  @Test
  void conflictIsNotAttributedToAPeerThatShutDownCleanly() {
    receiveHeartbeat(THEIR_GENERATION, 1, 0);
    node.step(
        now,
        new Event.MessageArrived(
            Fixture.fromBob(THEIR_GENERATION, 2, new Body.ShutdownDone()), ETH0));
    advance(seconds(5));
    network.put(FIRST, reply(OTHER_MAC));

    start(FIRST);
    advance(seconds(1));

    assertRefused("is used by " + OTHER_MAC + " on eth0; not acquiring it");
  }

  @Test
  void peerThatAdvertisesNoMacIsIdentifiedByItsSourceAddress() {
    receiveHeartbeat(THEIR_GENERATION, 1, 0);
    network.put(
        FIRST, new ProbeResult.Conflict(Evidence.REPLY, BOBS_MAC, "eth0", Optional.of(BOBS_IP)));

    start(FIRST);
    advance(seconds(1));

    assertEquals(List.of(BOBS_IP), actionsOfType(AddressAction.Probe.class).getFirst().sources());
    assertLogged(BOBS_MAC + ", bob on eth0; waiting up to");
  }

  @Test
  void addressOfANeverSeenPeerIsRetriedOnceItIsFree() {
    network.put(FIRST, reply(BOBS_MAC));
    start(FIRST);
    sendHeartbeats(3, 5);
    assertRefused("no heartbeat was ever received");
    assertTrue(machine.isBlockedByUnseenPeer(GROUP.name()));
    assertEquals(List.of(), reports(Event.StartUnblocked.class));

    network.clear();
    sendHeartbeats(1, 5);

    assertEquals(1, reports(Event.StartUnblocked.class).size());
  }

  @Test
  void replyOfAProxyDelaysTheTakeoverOnlyUntilTheLeaseHasExpired() {
    killBob(20, BOBS_MAC);
    network.put(FIRST, new ProbeResult.Proxied(BOBS_MAC, "eth0"));
    start(FIRST);
    advance(seconds(18));
    assertEquals(List.of(), addedAddresses());

    advance(seconds(1));

    assertEquals(List.of(FIRST), addedAddresses());
  }

  @Test
  void silentPeerThatAnswersPingBehindAProxyKeepsItsAddress() {
    killBob(5, BOBS_MAC);
    network.put(
        FIRST, new ProbeResult.Conflict(Evidence.PING, OTHER_MAC, "eth0", Optional.empty()));

    start(FIRST);
    advance(seconds(3));

    assertRefused("the peer is probably running");
  }

  @Test
  void dualStackGroupSkipsOneFamilyUntilItIsFree() {
    machine.reconfigure(this, POLICY, new AddressPolicy(PROBE, false, true));
    network.put("2001:db8::10", reply(OTHER_MAC));
    start(V6, FIRST);
    sendHeartbeats(15, 5);
    assertEquals(List.of(FIRST), addedAddresses());
    assertEquals(List.of(), reports(Event.AddressLost.class));

    network.clear();
    sendHeartbeats(10, 5);

    assertEquals("2001:db8::10", reports(Event.AddressLost.class).getFirst().address());
  }

  @ParameterizedTest
  @CsvSource({"3, 30", "10, 10", "60, 6"})
  void leaseIsRenewedAfterAThirdOfItOrFiveSeconds(int lease, int renewals) {
    acquireAddress(lease);

    sendHeartbeats(30, lease);

    assertEquals(renewals, actionsOfType(AddressAction.Renew.class).size());
  }

  @Test
  void addressThatAQueryHasFoundIsStillRenewedAfterItsStartFails() {
    start(FIRST);
    JobId start = new JobId(jobs);
    sendHeartbeats(1, 6);
    submit(Verb.STATUS, FIRST);
    machine.onJobEnded(
        now, new Event.ScriptFinished(new JobId(jobs), new ScriptResult(0, false, "running", "")));
    machine.onJobEnded(now, new Event.ScriptFinished(start, new ScriptResult(1, false, "", "")));
    drain();
    actions.clear();

    sendHeartbeats(6, 6);

    assertFalse(actionsOfType(AddressAction.Renew.class).isEmpty());
  }

  @Test
  void unconfirmedRenewalIsRepeatedWithEachHeartbeat() {
    acquireAddress(60);
    kernelRenews = false;

    sendHeartbeats(4, 60);

    assertEquals(4, actionsOfType(AddressAction.Renew.class).size());
  }

  @Test
  void shorterLeaseTakesEffectWithTheNextHeartbeat() {
    acquireAddress(60);
    sendHeartbeats(1, 60);

    sendHeartbeats(1, 30);

    assertEquals(OptionalInt.of(30), actionsOfType(AddressAction.Renew.class).getLast().seconds());
  }

  @Test
  void nothingIsRenewedWithoutHeartbeatsOrAfterADrop() {
    acquireAddress(5);

    advance(seconds(10));
    machine.removeLeasedAddresses();
    sendHeartbeats(10, 5);

    assertEquals(1, actionsOfType(AddressAction.Drop.class).size());
    assertEquals(List.of(), actionsOfType(AddressAction.Renew.class));
  }

  @Override
  public List<Peer> peers() {
    return node.peers();
  }

  @Override
  public boolean isStartCancelledForMaintenance(GroupName group) {
    return false;
  }

  @Override
  public boolean isStartOnHold(GroupName group) {
    return onHold;
  }

  @Override
  public boolean wantsGroup(GroupName group) {
    return wanted;
  }

  @Override
  public List<Status.GroupView> groups() {
    return node.groups();
  }

  private static ProbeResult reply(String mac) {
    return new ProbeResult.Conflict(Evidence.REPLY, mac, "eth0", Optional.empty());
  }

  /** A lease of 0 stands for none. */
  private void receiveHeartbeat(Generation generation, long sequence, int lease, String... macs) {
    OptionalInt seconds = lease == 0 ? OptionalInt.empty() : OptionalInt.of(lease);
    Message message =
        new Message(
            Fixture.header(BOB, generation, sequence, Optional.empty()),
            Fixture.status(Peer.ACTIVE).withAddresses(new AddressReport(seconds, true)),
            PeerEndpoints.macAddressFields(List.of(macs)));
    node.step(now, new Event.MessageArrived(message, ETH0, Optional.of(BOBS_IP)));
  }

  private void killBob(int lease, String... macs) {
    receiveHeartbeat(THEIR_GENERATION, 2, lease, macs);
    advance(Fixture.TIMING.deadtime());
  }

  private void start(String... resources) {
    submit(Verb.START, resources);
  }

  private void submit(Verb verb, String... resources) {
    for (String resource : resources) {
      machine.submitJob(
          now,
          new Action.RunScript(
              new JobId(++jobs), GROUP.name(), Resource.parse(resource), verb, seconds(20)));
    }
    evaluate();
  }

  private void acquireAddress(int lease) {
    start(FIRST);
    sendHeartbeats(1, lease);
    endJob(0);
  }

  private void endJob(int exitCode) {
    machine.onJobEnded(
        now, new Event.ScriptFinished(new JobId(jobs), new ScriptResult(exitCode, false, "", "")));
    drain();
  }

  private void endHook() {
    host.hookStarted = Optional.empty();
    machine.handle(now, new AddressEvent.StatusHookEnded());
    advance(seconds(1));
  }

  private void sendHeartbeats(int times, int lease) {
    for (int i = 0; i < times; i++) {
      machine.onHeartbeatSent(now, OptionalInt.of(lease));
      evaluate();
      advance(Fixture.TIMING.keepalive());
    }
  }

  /** Advances time in steps of 10 ms, and evaluates the state machine only at its wake-up times. */
  private void stallRepeatedly(int times, Duration stall) {
    for (int i = 0; i < times; i++) {
      now = now.plus(stall);
      machine.handle(now, probes.removeFirst());
      evaluate();
    }
  }

  private void advance(Duration time) {
    for (Moment end = now.plus(time); !now.hasReached(end); ) {
      now = now.plus(millis(10));
      if (now.hasReached(node.wakeAt())) {
        node.step(now, new Event.TimePassed());
      }
      while (!probes.isEmpty() && now.hasReached(probes.getFirst().at())) {
        machine.handle(now, probes.removeFirst());
        drain();
      }
      if (now.hasReached(machine.wakeAt())) {
        evaluate();
      }
    }
  }

  private void evaluate() {
    machine.evaluate(now);
    drain();
  }

  private void drain() {
    for (AddressAction action : machine.drainActions()) {
      actions.add(action);
      if (action instanceof AddressAction.Probe probe) {
        List<ProbeResult> results =
            probe.vips().stream().map(it -> network.getOrDefault(it.address(), FREE)).toList();
        probes.add(new AddressEvent.Probed(probe, now.plus(probe.time()), results));
      } else if (action instanceof AddressAction.Renew renew && kernelRenews) {
        machine.handle(now, new AddressEvent.Renewed(now, renew.held(), List.of(), Map.of()));
      }
    }
  }

  private <T> List<T> actionsOfType(Class<T> kind) {
    return actions.stream().filter(kind::isInstance).map(kind::cast).toList();
  }

  private <T> List<T> reports(Class<T> kind) {
    return actionsOfType(AddressAction.Report.class).stream()
        .map(AddressAction.Report::event)
        .filter(kind::isInstance)
        .map(kind::cast)
        .toList();
  }

  private List<String> addedAddresses() {
    return actionsOfType(AddressAction.Add.class).stream()
        .flatMap(it -> it.jobs().stream())
        .map(it -> it.resource().text())
        .toList();
  }

  private String failures() {
    return reports(Event.ScriptsFinished.class).stream()
        .flatMap(it -> it.all().stream())
        .map(it -> it.result().errorLine())
        .collect(Collectors.joining("\n"));
  }

  private void assertRefused(String reason) {
    assertEquals(List.of(), addedAddresses());
    assertEquals(List.of(), actionsOfType(AddressAction.Run.class));
    assertTrue(failures().contains(reason), actions::toString);
  }

  private void assertLogged(String text) {
    assertTrue(
        actionsOfType(AddressAction.Log.class).stream()
            .anyMatch(it -> it.notice().line().contains(text)),
        actions::toString);
  }
}
