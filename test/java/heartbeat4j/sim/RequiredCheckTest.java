package heartbeat4j.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.LongStream;

/** Runs seeds of each kind of cluster with required checks added to their faults. */
@Tag("slow")
class RequiredCheckTest {
    private static final long FIRST = Long.getLong("sim.first", 1);
    private static final long COUNT = Long.getLong("sim.count", 4);

    @ParameterizedTest
    @ValueSource(
            longs = {
                0,
                ClusterSetup.MIXED_FROM,
                ClusterSetup.RELEASE_SWITCH_FROM,
                Topology.SEEDS_FROM,
                AdminChaos.SEEDS_FROM
            })
    void groupsRunOnlyWhereTheirRequiredChecksPass(long range) {
        List<String> failures =
                Campaign.runAll(LongStream.range(FIRST, FIRST + COUNT), it -> run(range, it))
                        .stream()
                        .flatMap(Optional::stream)
                        .toList();

        assertEquals(List.of(), failures);
    }

    @Test
    void startWithoutARequiredCheckIsDetected() {
        RequiredCheckTrial trial =
                new RequiredCheckTrial(1, /* enforced= */ false, World.NO_TRANSCRIPT);

        String message = assertThrows(Violation.class, trial::run).getMessage();

        assertTrue(message.contains("without its required check"), message);
    }

    private static Optional<String> run(long range, long number) {
        Consumer<String> transcript = COUNT == 1 ? System.out::println : World.NO_TRANSCRIPT;
        try {
            new RequiredCheckTrial(range + number, /* enforced= */ true, transcript).run();
            return Optional.empty();
        } catch (RuntimeException e) {
            return Optional.of(
                    "%s; replay: mvn test -Dtest=RequiredCheckTest -Dsim.first=%d -Dsim.count=1"
                            .formatted("seed " + (range + number) + ": " + e, number));
        }
    }
}
