package heartbeat4j.protocol.model.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** A component that {@link Policy#toBuilder} does not copy would silently return to its default. */
class PolicyTest {
  private static final NodeName ALICE = NodeName.of("alice");
  private static final NodeName BOB = NodeName.of("bob");
  private static final Duration SECOND = Duration.ofSeconds(1);

  /** Uses the constructor instead of the builder, so that a new component has to be added. */
  private static final Policy WITHOUT_DEFAULTS =
      new Policy(
          ALICE,
          List.of(ALICE, BOB),
          List.of(new LinkName("eth0")),
          List.of(new Group(new GroupName("web"), List.of(ALICE), List.of(Resource.parse("web")))),
          timingWithDeadtime(5),
          Failback.ON,
          new ScriptLimits(SECOND, SECOND, SECOND, 1, SECOND, List.of()),
          /* hopfudge= */ 2,
          new PingNodes(List.of(), SECOND, /* ipfail= */ true),
          new Quorum(/* required= */ false, List.of()),
          new FenceRules(Optional.empty(), StopFailure.REBOOT),
          new AddressLease.Auto(),
          FlapLimit.DEFAULT,
          new Tiebreaker(List.of(NodeName.of("192.0.2.251"))),
          new HealthRules(List.of(), List.of(), SECOND, Optional.empty()),
          /* probesAddresses= */ true,
          GroupMoves.ALONE);

  @Test
  void builderCopiesEveryComponent() throws ReflectiveOperationException {
    Policy defaults = Policy.builder(BOB, List.of(BOB), timingWithDeadtime(30)).build();
    for (RecordComponent component : Policy.class.getRecordComponents()) {
      assertNotEquals(
          component.getAccessor().invoke(defaults),
          component.getAccessor().invoke(WITHOUT_DEFAULTS),
          "this test needs another value than the default for " + component.getName());
    }

    Policy copy = WITHOUT_DEFAULTS.toBuilder().build();

    assertEquals(WITHOUT_DEFAULTS, copy, "see the constructor Policy.Builder(Policy)");
  }

  private static Timing timingWithDeadtime(int seconds) {
    Duration deadtime = Duration.ofSeconds(seconds);
    return new Timing(SECOND, SECOND.multipliedBy(2), deadtime, deadtime.multipliedBy(2), SECOND);
  }
}
