package heartbeat4j.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;

/** Runs {@link MemberSimulation} with fixed seeds and, on request, new ones. */
@Tag("slow")
class MemberSimulationTest {
    private static final int FIXED = 120;

    @Test
    @EnabledIfSystemProperty(named = "sim.seed", matches = "\\d+")
    void oneSeedIsReplayedWithItsTranscript() {
        assertEquals(
                Optional.empty(),
                MemberSimulation.run(Long.getLong("sim.seed"), Sabotage.NONE, System.out::println));
    }

    @Test
    @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
    void fixedSeedsPass() {
        assertEquals(List.of(), failures(0, FIXED));
    }

    @Test
    @Timeout(value = 1, unit = TimeUnit.DAYS) // as long as was asked for
    @EnabledIfSystemProperty(named = "sim.count", matches = "\\d+")
    void newSeedsPass() {
        long first = Long.getLong("sim.first", System.currentTimeMillis());
        assertEquals(List.of(), failures(first, Long.getLong("sim.count")));
    }

    @Test
    @DisabledIfSystemProperty(named = "sim.seed", matches = ".+")
    void nodesThatForgetTheirMemberListStartAResourceTwice() {
        assertTrue(
                LongStream.range(0, 600)
                        .mapToObj(
                                seed ->
                                        MemberSimulation.run(
                                                seed,
                                                Sabotage.MEMBER_LIST_IS_FORGOTTEN,
                                                World.UNREAD))
                        .flatMap(Optional::stream)
                        .anyMatch(failure -> !failure.contains("not alive")));
    }

    private static List<String> failures(long first, long count) {
        return Campaign.runAll(
                        LongStream.range(first, first + count),
                        seed -> MemberSimulation.run(seed, Sabotage.NONE, World.UNREAD))
                .stream()
                .flatMap(Optional::stream)
                .toList();
    }
}
