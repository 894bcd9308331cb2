package heartbeat4j.core.node;

import static heartbeat4j.core.Fixture.ALICE;
import static heartbeat4j.core.Fixture.BOB;
import static heartbeat4j.core.Fixture.seconds;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.CountedCalls;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

import java.util.function.IntUnaryOperator;

/** A step looks at each group, and at each resource, so many times, however many there are. */
@Tag("slow")
class ManyGroupsTest {
    /** So many times as many. */
    private static final int MORE = 8;

    /** Once for each group would be 8, a search for each a little more, each pair of groups 64. */
    private static final int COST_MAX = 12;

    /** In a pair. */
    public static final class OfTwo implements IntUnaryOperator {
        @Override
        public int applyAsInt(int groups) {
            return play(new Crowd(groups, 2, ALICE, BOB), ALICE, BOB);
        }
    }

    /** In a cluster that votes. */
    public static final class OfThree implements IntUnaryOperator {
        @Override
        public int applyAsInt(int groups) {
            NodeName carol = NodeName.of("carol");
            return play(new Crowd(groups, 2, ALICE, BOB, carol), ALICE, BOB, carol);
        }
    }

    /** In a pair with one group for each node. */
    public static final class OfLongLines implements IntUnaryOperator {
        @Override
        public int applyAsInt(int resources) {
            return play(new Crowd(2, resources, ALICE, BOB), ALICE, BOB);
        }
    }

    /** A cold start, a node that is unfit for everything, and a death. */
    private static int play(Crowd crowd, NodeName... nodes) {
        for (NodeName node : nodes) {
            crowd.check(node, true);
        }
        crowd.run(seconds(10)).check(BOB, false).run(seconds(10));
        assertEquals(0, crowd.running(BOB));
        crowd.check(BOB, true).run(seconds(5)).kill(ALICE).run(seconds(10));
        assertTrue(crowd.running(BOB) > 0);
        return crowd.steps();
    }

    private static void requireFairCost(Class<? extends IntUnaryOperator> play, int few) {
        CountedCalls core = new CountedCalls(Moment.class.getPackageName());

        long least = core.perStep(play, few);
        long most = core.perStep(play, few * MORE);

        assertTrue(
                most < least * COST_MAX,
                "a step makes %d calls with %d, and %d with %d"
                        .formatted(least, few, most, few * MORE));
    }

    @Test
    void aStepOfAPairLooksAtEachGroupAFewTimes() {
        requireFairCost(OfTwo.class, 25);
    }

    @Test
    void aStepAmongThreeNodesLooksAtEachGroupAFewTimes() {
        requireFairCost(OfThree.class, 12);
    }

    @Test
    void aStepLooksAtEachResourceOfALongGroupAFewTimes() {
        requireFairCost(OfLongLines.class, 50);
    }
}
