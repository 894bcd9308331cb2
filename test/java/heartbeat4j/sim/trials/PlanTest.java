package heartbeat4j.sim.trials;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.ownership.ClusterSnapshot;
import heartbeat4j.protocol.ownership.ClusterSnapshot.Member;
import heartbeat4j.protocol.plan.NoPlanException;
import heartbeat4j.sim.trials.PlanTrial.Result;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/**
 * Compares the plans of {@code ha plan} with what the simulator then does. {@code -Dplan.seeds}
 * sets the number of seeds, and {@code -Dplan.seed} replays one with its transcript.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class PlanTest {
  private static final int SEEDS = Integer.getInteger("plan.seeds", 108);

  /** Plans are also requested during transitions, which must be refused. */
  private static final int NO_PLAN_PERCENT_MAX = 12;

  private static final int NOT_REPRODUCED_PERCENT_MAX = 2;

  @Test
  void simulatedOutcomeMatchesThePlan() {
    Long replay = Long.getLong("plan.seed");
    if (replay != null) {
      PlanTrial trial = new PlanTrial(replay, Boolean.getBoolean("plan.requiredChecks"));
      Result result = trial.run(UnaryOperator.identity());
      trial.transcript().forEach(System.out::println);
      assertEquals(
          Optional.empty(),
          result.difference().or(() -> result.noPlan().map(Throwable::getMessage)));
      return;
    }
    List<Result> results =
        LongStream.range(0, SEEDS)
            .mapToObj(seed ->
                new PlanTrial(seed, /* requiredChecks= */ false).run(UnaryOperator.identity()))
            .toList();

    List<NoPlanException> refusals = results.stream().flatMap(it -> it.noPlan().stream()).toList();
    long notReproduced = refusals.stream().filter(NoPlanException::hasModelFailed).count();
    Map<String, Integer> features = new TreeMap<>();
    results.forEach(result -> result.features().forEach(it -> features.merge(it, 1, Integer::sum)));
    System.out.printf(
        "%d seeds, %d without a plan, %d of them not reproduced; %s%n",
        SEEDS, refusals.size(), notReproduced, features);
    assertEquals("", failures(results, ""));
    assertTrue(100 * refusals.size() <= NO_PLAN_PERCENT_MAX * SEEDS, refusals::toString);
    assertTrue(
        100 * notReproduced <= NOT_REPRODUCED_PERCENT_MAX * (long) SEEDS, refusals::toString);
    List<String> missing =
        Stream.of(
                "KILL MOVES",
                "KILL NOWHERE",
                "STANDBY MOVES",
                "STANDBY NOWHERE",
                "RELOAD MOVES",
                "RELOAD STARTS",
                "RELOAD REMOVED",
                "fencing",
                "quorum loss",
                "maintenance",
                "standby",
                "disabled",
                "node OFF",
                "node SILENT",
                "penalty",
                "failed start",
                "manual move")
            .filter(it -> !features.containsKey(it))
            .toList();
    assertEquals(List.of(), missing);
  }

  @Test
  void planAccountsForRequiredChecks() {
    List<Result> results =
        LongStream.range(0, SEEDS / 9)
            .mapToObj(it -> new PlanTrial(1_000_000_000 + it, /* requiredChecks= */ true))
            .map(it -> it.run(UnaryOperator.identity()))
            .toList();

    assertEquals("", failures(results, " -Dplan.requiredChecks=true"));
    assertTrue(
        results.stream()
            .anyMatch(it -> it.noPlan().isEmpty() && it.features().contains("penalty")));
  }

  private static String failures(List<Result> results, String options) {
    return results.stream().flatMap(it -> failure(it, options)).collect(Collectors.joining("\n"));
  }

  private static Stream<String> failure(Result result, String options) {
    String replay = "; replay: mvn test -Dtest=PlanTest -Dplan.seed=" + result.seed() + options;
    return result.difference().map(it -> "seed " + result.seed() + ": " + it + replay).stream();
  }

  @Test
  void aPlannerThatIgnoresHealthIsCaught() {
    assertCaught(
        it -> new Member(it.name(), it.presence(), it.fenceDevice(), HealthPenalty.NONE, false));
  }

  @Test
  void aPlannerThatIgnoresThePeersFenceDevicesIsCaught() {
    assertCaught(
        it -> new Member(it.name(), it.presence(), false, it.penalty(), it.checksPending()));
  }

  private static void assertCaught(UnaryOperator<Member> sabotage) {
    UnaryOperator<ClusterSnapshot> falsify =
        it ->
            new ClusterSnapshot(
                it.policy(),
                it.members().stream().map(sabotage).toList(),
                it.claims(),
                it.settings(),
                it.tiebreakersReached(),
                it.pingsBalanced(),
                it.obstacles());

    assertTrue(
        LongStream.range(0, 300)
            .anyMatch(seed ->
                new PlanTrial(seed, /* requiredChecks= */ false)
                    .run(falsify)
                    .difference()
                    .isPresent()));
  }
}
