package heartbeat4j.sim.trials;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.sim.Topology;
import heartbeat4j.sim.checks.Violation;
import heartbeat4j.sim.faults.AdminChaos;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.World;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs seeds of each kind of cluster with required checks added to their faults. */
@Tag("slow")
class RequiredCheckTest {
  private static final Long REPLAY = Long.getLong("sim.seed");
  private static final long FIRST = Long.getLong("sim.first", 1);
  private static final long COUNT = Long.getLong("sim.count", 1);

  static LongStream seeds() {
    if (REPLAY != null) {
      return LongStream.of(REPLAY);
    }
    return LongStream.of(
            0,
            ClusterSetup.MIXED_FROM,
            ClusterSetup.RELEASE_SWITCH_FROM,
            Topology.SEEDS_FROM,
            AdminChaos.SEEDS_FROM)
        .flatMap(range -> LongStream.range(range + FIRST, range + FIRST + COUNT));
  }

  @ParameterizedTest
  @MethodSource("seeds")
  void groupsRunOnlyWhereTheirRequiredChecksPass(long seed) {
    Consumer<String> transcript = REPLAY == null ? World.NO_TRANSCRIPT : System.out::println;
    RequiredCheckTrial trial = new RequiredCheckTrial(seed, /* enforced= */ true, transcript);

    assertDoesNotThrow(trial::run, "replay: mvn test -Dtest=RequiredCheckTest -Dsim.seed=" + seed);
  }

  @Test
  void startWithoutARequiredCheckIsDetected() {
    RequiredCheckTrial trial =
        new RequiredCheckTrial(1, /* enforced= */ false, World.NO_TRANSCRIPT);

    String message = assertThrows(Violation.class, trial::run).getMessage();

    assertTrue(message.contains("without its required check"), message);
  }
}
