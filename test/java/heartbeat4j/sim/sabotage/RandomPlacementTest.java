package heartbeat4j.sim.sabotage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.sim.Campaign;
import heartbeat4j.sim.Simulation;
import heartbeat4j.sim.Topology;
import heartbeat4j.sim.world.Row;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Shows that no mistake in placement starts a resource twice. Only the first phase of each seed is
 * run, with all its checks, because a cluster with such a placement never comes to rest.
 */
@Tag("slow")
class RandomPlacementTest {
  private static final long FIRST = Long.getLong("sim.first", 0);
  private static final long COUNT = Long.getLong("sim.count", 12);

  private final AtomicLong releases = new AtomicLong();

  @ParameterizedTest
  @EnumSource(Row.class)
  void guaranteesHoldUnderRandomPlacement(Row row) {
    List<String> failures =
        Campaign.runAll(LongStream.range(FIRST, FIRST + COUNT), number -> run(row, number)).stream()
            .flatMap(Optional::stream)
            .toList();

    assertEquals(List.of(), failures);
    assertTrue(COUNT == 1 || releases.get() > 0, "no owner has followed the random advice");
    System.out.printf("%s: %d seeds, %d random releases%n", row, COUNT, releases.get());
  }

  private Optional<String> run(Row row, long number) {
    long seed = Topology.seed(row, number);
    Random random = new Random(seed);
    try {
      Simulation.runFaultPhase(
          seed,
          (claim, context) ->
              new RandomPlacement(claim, context, random, releases::incrementAndGet),
          COUNT == 1 ? System.out::println : World.NO_TRANSCRIPT);
      return Optional.empty();
    } catch (RuntimeException e) {
      return Optional.of(
          "%s; replay: mvn test -Dtest=RandomPlacementTest -Dsim.first=%d -Dsim.count=1"
              .formatted(e, number));
    }
  }
}
