package heartbeat4j.protocol.node;

import static heartbeat4j.protocol.model.Fixture.ALICE;
import static heartbeat4j.protocol.model.Fixture.BOB;
import static heartbeat4j.protocol.model.Fixture.seconds;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.CallCountingClassLoader;
import heartbeat4j.protocol.model.NodeName;
import java.util.function.IntUnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that the cost of a step grows about linearly with the number of groups and resources. */
@Tag("slow")
class ManyGroupsTest {
  /** The size of the large configuration relative to the small one. */
  private static final int SCALE_FACTOR = 8;

  /** Linear growth gives a ratio of 8, n log n slightly more, and quadratic growth 64. */
  private static final int COST_RATIO_MAX = 12;

  /** Varies the number of groups on two nodes. */
  public static final class TwoNodeWorkload implements IntUnaryOperator {
    @Override
    public int applyAsInt(int groups) {
      return runScenario(new InMemoryCluster(groups, 2, ALICE, BOB), ALICE, BOB);
    }
  }

  /** Varies the number of groups on three nodes. */
  public static final class ThreeNodeWorkload implements IntUnaryOperator {
    @Override
    public int applyAsInt(int groups) {
      NodeName carol = NodeName.of("carol");
      return runScenario(new InMemoryCluster(groups, 2, ALICE, BOB, carol), ALICE, BOB, carol);
    }
  }

  /** Varies the number of resources in a group, on two nodes with one group each. */
  public static final class LongGroupWorkload implements IntUnaryOperator {
    @Override
    public int applyAsInt(int resources) {
      return runScenario(new InMemoryCluster(2, resources, ALICE, BOB), ALICE, BOB);
    }
  }

  /** Runs a cold start, a health check failure and a node failure; returns the number of steps. */
  private static int runScenario(InMemoryCluster cluster, NodeName... nodes) {
    for (NodeName node : nodes) {
      cluster.reportCheckResult(node, true);
    }
    cluster.run(seconds(10)).reportCheckResult(BOB, false).run(seconds(10));
    assertEquals(0, cluster.runningCount(BOB));
    cluster.reportCheckResult(BOB, true).run(seconds(5)).kill(ALICE).run(seconds(10));
    assertTrue(cluster.runningCount(BOB) > 0);
    return cluster.steps();
  }

  private static void assertLinearCost(Class<? extends IntUnaryOperator> workload, int baseSize) {
    CallCountingClassLoader counter = new CallCountingClassLoader("heartbeat4j.protocol");

    long baseCalls = counter.countCallsPerStep(workload, baseSize);
    long scaledCalls = counter.countCallsPerStep(workload, baseSize * SCALE_FACTOR);

    assertTrue(
        scaledCalls < baseCalls * COST_RATIO_MAX,
        "a step makes %d calls with %d, and %d with %d"
            .formatted(baseCalls, baseSize, scaledCalls, baseSize * SCALE_FACTOR));
  }

  @Test
  void stepCostIsLinearInGroupsWithTwoNodes() {
    assertLinearCost(TwoNodeWorkload.class, 25);
  }

  @Test
  void stepCostIsLinearInGroupsWithThreeNodes() {
    assertLinearCost(ThreeNodeWorkload.class, 12);
  }

  @Test
  void stepCostIsLinearInTheResourcesOfAGroup() {
    assertLinearCost(LongGroupWorkload.class, 50);
  }
}
