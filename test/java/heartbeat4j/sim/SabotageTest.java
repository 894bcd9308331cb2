package heartbeat4j.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.LongStream;

/**
 * Tests that the simulator fails when a rule is broken, without which a pass would mean nothing.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class SabotageTest {
    private static final int SEEDS_MAX = 600;

    /** The first seed to try for sabotages that few seeds expose; the default is 1. */
    private static final Map<Sabotage, Long> FIRST =
            Map.ofEntries(
                    Map.entry(Sabotage.LEASE_IS_NOT_AWAITED, 92L),
                    Map.entry(Sabotage.RESTART_KEEPS_WITHOUT_ASKING, 93L),
                    Map.entry(Sabotage.RESTART_FORGETS_WHAT_IT_PROMISED, 408L),
                    Map.entry(Sabotage.SIGNATURE_IS_NOT_CHECKED, 1285L),
                    Map.entry(Sabotage.REPLAYS_ARE_RENUMBERED, 380L),
                    Map.entry(Sabotage.FENCING_IS_CONFIRMED_EARLY, 59L),
                    Map.entry(Sabotage.VOTE_IS_GIVEN_TWICE, 12L),
                    Map.entry(Sabotage.VOTE_IS_FREED_EARLY, 99L),
                    Map.entry(Sabotage.STOPS_ARE_REPORTED_EARLY, 12L),
                    Map.entry(Sabotage.FENCE_WITHOUT_DELAY, 12L),
                    Map.entry(Sabotage.LATENESS_IS_NOT_NOTICED, 27L),
                    Map.entry(Sabotage.POINTS_ARE_IGNORED, 6L),
                    Map.entry(Sabotage.STOP_FAILURE_IS_IGNORED, 5L),
                    Map.entry(Sabotage.LEASE_IS_REFRESHED_IN_A_STALL, 16L),
                    Map.entry(Sabotage.ISOLATED_OWNER_STAYS, 7L),
                    Map.entry(Sabotage.OWNER_IGNORES_LOST_MAJORITY, 5L),
                    Map.entry(Sabotage.START_BEFORE_FENCED, 4L));

    @ParameterizedTest
    @EnumSource(
            value = Sabotage.class,
            mode = EnumSource.Mode.EXCLUDE,
            names = {
                "NONE",
                "MEMBER_LIST_IS_FORGOTTEN",
                "WATCHDOG_IS_FED_WITHOUT_VOTES",
                "VOTE_IS_FORGOTTEN_AT_RESTART",
                "HEALTH_IS_NOT_TOLD",
                "DEAF_NODE_SAYS_THAT_IT_HEARS",
                "MOVES_ARE_NOT_COUNTED"
            })
    void everySabotageIsDetected(Sabotage sabotage) {
        OptionalLong seed =
                seeds(sabotage)
                        .filter(
                                s ->
                                        Simulation.run(s, sabotage, World.UNREAD)
                                                .failure()
                                                .isPresent())
                        .findFirst();
        assertTrue(seed.isPresent(), sabotage + " was not found in " + SEEDS_MAX + " seeds");
        System.out.printf("%s is found by seed %d%n", sabotage, seed.getAsLong());
        Simulation.Report unbroken = Simulation.run(seed.getAsLong(), Sabotage.NONE, World.UNREAD);
        assertEquals(Optional.empty(), unbroken.failure(), unbroken::replayLine);
    }

    private static LongStream seeds(Sabotage sabotage) {
        long first = FIRST.getOrDefault(sabotage, 1L);
        LongStream numbers = LongStream.range(first, first + SEEDS_MAX);
        return sabotage.breaksTheCouncil()
                ? numbers.map(n -> ClusterSetup.COUNCIL_FROM + n)
                : numbers;
    }

    /** These need a sequence of events that a few hundred random seeds do not produce. */
    @ParameterizedTest
    @CsvSource({
        "VOTE_IS_FORGOTTEN_AT_RESTART, voter-between-two-starts-again",
        "HEALTH_IS_NOT_TOLD, fence-delay-after-a-stall"
    })
    void sabotageIsDetectedInAScenario(Sabotage sabotage, String name) throws IOException {
        List<String> story = Files.readAllLines(Path.of("test/scenarios/" + name + ".txt"));

        assertThrows(Violation.class, () -> Scenario.play(story, sabotage));
    }

    /** These violate no invariant, but change the scenario's transcript. */
    @ParameterizedTest
    @CsvSource({
        "MOVES_ARE_NOT_COUNTED, flapping-is-held",
        "DEAF_NODE_SAYS_THAT_IT_HEARS, one-way-cut"
    })
    void sabotageChangesTheTranscript(Sabotage sabotage, String name) throws IOException {
        List<String> story = Files.readAllLines(Path.of("test/scenarios/" + name + ".txt"));

        assertNotEquals(story, Scenario.play(story, sabotage));
    }
}
