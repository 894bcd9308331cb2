package heartbeat4j.daemon.history;

import static heartbeat4j.protocol.model.step.OwnershipReason.FAILED_START;
import static heartbeat4j.protocol.model.step.OwnershipReason.HANDOVER;
import static heartbeat4j.protocol.model.step.OwnershipReason.HEALTH;
import static heartbeat4j.protocol.model.step.OwnershipReason.NODE_FAILURE;
import static heartbeat4j.protocol.model.step.OwnershipReason.OPERATOR;
import static heartbeat4j.protocol.model.step.OwnershipReason.UNOWNED;
import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.GroupPlacement;
import heartbeat4j.protocol.model.status.Status.GroupState;
import heartbeat4j.protocol.model.step.OwnershipReason;
import heartbeat4j.protocol.model.step.StateChange;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class FailoverDurationTest {
  private static final GroupName WEB = new GroupName("web");

  private final Map<String, GroupOutages> nodes =
      Map.of("a", new GroupOutages(), "b", new GroupOutages(), "c", new GroupOutages());
  private final List<TimedEvent> events = new ArrayList<>();
  private long millis;
  private boolean disabled;

  @Test
  void moveBackAfterAHangingStartIsTimedFromTheFirstRelease() {
    switchOverToAHangingStart();
    release("b", FAILED_START);
    start("a", "b", UNOWNED);

    assertDuration(300_150, EventKind.OUTAGE_BEGAN);
    assertEquals("b failed_start", last(events).from() + " " + last(events).reason());
  }

  @Test
  void moveBackAfterASuccessfulStartIsTimedFromTheLatestRelease() {
    switchOverToAHangingStart();
    stay("b", GroupState.RUNNING, 9000);
    release("b", OPERATOR);
    stay("b", GroupState.STOPPING, 7000);
    start("a", "b", OPERATOR);

    assertDuration(7100, EventKind.GROUP_RELEASED);
  }

  @Test
  void nodeFailureIsTimedFromTheLastHeartbeat() {
    stay("a", GroupState.RUNNING, 9000);
    die("a", "b");
    start("b", "a", NODE_FAILURE);

    assertDuration(3100, EventKind.LAST_HEARTBEAT);
  }

  @Test
  void nodeFailureDuringAStartIsTimedFromTheOriginalOutage() {
    switchOverToAHangingStart();
    die("b", "a");
    start("a", "b", NODE_FAILURE);

    assertDuration(300_150, EventKind.OUTAGE_BEGAN);
  }

  @Test
  void nodeFailureDirectlyAfterAPlannedMoveIsTimedFromTheLastHeartbeat() {
    stay("a", GroupState.RUNNING, 9000);
    release("a", OPERATOR);
    stay("a", GroupState.STOPPING, 1500);
    acquire("b", "a", OPERATOR);
    stay("b", GroupState.STARTING, 5600);
    die("b", "a");
    stay("b", GroupState.UNKNOWN, 1000);
    start("a", "b", NODE_FAILURE);

    assertDuration(4100, EventKind.LAST_HEARTBEAT);
    assertEquals("{DETECT=3000, WAIT=1000, START=100}", "" + last(events).partDurations());
  }

  @Test
  void stopOfAnUnhealthyGroupIsNotReportedAsAWait() {
    stay("a", GroupState.RUNNING, 9000);
    release("a", OwnershipReason.HEALTH);
    stay("a", GroupState.STOPPING, 1000);
    record("a", HistoryEvent.of(EventKind.RESOURCE_STOP).withGroup("web"));
    stay("a", GroupState.STOPPED, 10);
    start("b", "a", OwnershipReason.HEALTH);

    assertEquals("{STOP=1000, WAIT=10, START=100}", "" + last(events).partDurations());
  }

  @Test
  void takeoverByAThirdNodeIsTimedFromTheFirstOwnersLastHeartbeat() {
    stay("a", GroupState.RUNNING, 9000);
    die("a", "b");
    acquire("b", "a", NODE_FAILURE);
    stay("b", GroupState.STARTING, 5000);
    release("b", FAILED_START);
    start("c", "b", UNOWNED);

    assertDuration(8100, EventKind.OUTAGE_BEGAN);
  }

  @Test
  void durationIncludesAFailedRestartBeforeTheMove() {
    stay("a", GroupState.RUNNING, 9000);
    stay("a", GroupState.STARTING, 20_000);
    release("a", HEALTH);
    start("b", "a", HANDOVER);

    assertDuration(20_100, EventKind.OUTAGE_BEGAN);
  }

  @Test
  void durationExcludesTheTimeTheGroupWasDisabled() {
    stay("a", GroupState.RUNNING, 9000);
    disabled = true;
    stay("a", GroupState.STOPPED, 900_000);
    disabled = false;
    start("b", "a", UNOWNED);

    assertDuration(100, EventKind.GROUP_ACQUIRED);
  }

  @Test
  void failoverWithoutAStoredDurationIsTimedFromItsFirstStep() {
    switchOverToAHangingStart();
    release("b", FAILED_START);
    start("a", "b", UNOWNED);

    long none = HistoryEvent.NO_DURATION;
    events.replaceAll(it -> new TimedEvent(it.node(), it.millis(), it.event().withMillis(none)));

    assertDuration(100, EventKind.GROUP_RELEASED);
  }

  /** The page and the metrics have only the new owner's events, and must give the same figure. */
  private void assertDuration(long expected, EventKind firstStep) {
    Failover merged = last(events);
    Failover local = last(events.stream().filter(it -> it.node().equals(merged.to())).toList());
    assertEquals(Failover.Result.OK, merged.result());
    assertEquals(firstStep, merged.steps().getFirst().event().kind());
    assertEquals(expected, merged.durationMillis());
    assertEquals(expected, local.durationMillis());
    for (Failover failover : List.of(merged, local)) {
      assertEquals(expected, failover.partDurations().values().stream().mapToLong(it -> it).sum());
    }
  }

  private static Failover last(List<TimedEvent> events) {
    return FailoverAssembler.assemble(events).getLast();
  }

  private void switchOverToAHangingStart() {
    stay("a", GroupState.RUNNING, 9000);
    release("a", OPERATOR);
    stay("a", GroupState.STOPPING, 50);
    acquire("b", "a", OPERATOR);
    stay("b", GroupState.STARTING, 300_000);
  }

  private void stay(String owner, GroupState state, long duration) {
    var seen = new GroupPlacement(WEB, List.of(NodeName.of(owner)), List.of(state), disabled);
    nodes.values().forEach(it -> it.recordPlacements(at(millis), List.of(seen)));
    millis += duration;
  }

  private void die(String node, String observer) {
    nodes.values().forEach(it -> it.onNodeDied(NodeName.of(node), at(millis - 3000)));
    record(observer, HistoryEvent.of(EventKind.NODE_DEAD).withPeer(node).withMillis(3000));
  }

  private void start(String node, String from, OwnershipReason reason) {
    acquire(node, from, reason);
    stay(node, GroupState.STARTING, 100);
    record(node, HistoryEvent.of(EventKind.GROUP_RUNNING).withGroup("web"));
  }

  private void acquire(String node, String from, OwnershipReason reason) {
    changeOwner(node, Optional.of(from), reason);
  }

  private void release(String node, OwnershipReason reason) {
    changeOwner(node, Optional.empty(), reason);
  }

  private void changeOwner(String node, Optional<String> from, OwnershipReason reason) {
    var change =
        new StateChange.OwnerChanged(
            List.of(WEB), from.isPresent(), from.map(NodeName::of), reason, List.of(), "");
    EventKind kind = from.isPresent() ? EventKind.GROUP_ACQUIRED : EventKind.GROUP_RELEASED;
    record(
        node,
        HistoryEvent.of(kind)
            .withGroup("web")
            .withPeer(from.orElse(""))
            .withReason(reason.code())
            .withMillis(nodes.get(node).recordOwnerChange(at(millis), WEB, change)));
  }

  private void record(String node, HistoryEvent event) {
    events.add(new TimedEvent(node, millis, event));
  }

  private static Moment at(long millis) {
    return new Moment(millis * 1_000_000);
  }
}
