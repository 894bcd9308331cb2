package heartbeat4j.sim.sabotage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.sim.FixedRuns;
import heartbeat4j.sim.RunGenerator;
import heartbeat4j.sim.RunSelection;
import heartbeat4j.sim.RunSpec;
import heartbeat4j.sim.Simulation;
import heartbeat4j.sim.checks.Violation;
import heartbeat4j.sim.scenarios.Scenario;
import heartbeat4j.sim.scenarios.ScenarioFiles;
import heartbeat4j.sim.world.World;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Tests that the simulator fails when a rule is broken, without which a pass would mean nothing.
 */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class SabotageTest {

  /** A long search begins with the seed that last found the sabotage. */
  private static final Map<Sabotage, Long> FIRST_SEEDS =
      Map.of(
          Sabotage.STOPS_ARE_REPORTED_EARLY, 13L,
          Sabotage.SIGNATURE_IS_NOT_CHECKED, 8L,
          Sabotage.FENCING_IS_CONFIRMED_LATE, 29L,
          Sabotage.FENCE_WITHOUT_DELAY, 12L,
          Sabotage.SHORT_STALL_IS_NOT_DETECTED, 22L,
          Sabotage.ADDRESS_PROBES_ARE_SKIPPED, 10L,
          Sabotage.VOTE_IS_GIVEN_TWICE, 2000000000000006L,
          Sabotage.OWNER_IGNORES_LOST_MAJORITY, 2000000000000007L);

  @ParameterizedTest
  @EnumSource(
      value = Sabotage.class,
      mode = EnumSource.Mode.EXCLUDE,
      names = {
        "NONE",
        "MEMBER_LIST_IS_FORGOTTEN",
        "MISSED_CHANGES_ARE_IGNORED",
        "WITNESS_IS_NOT_FENCED",
        "LEASE_IS_NOT_AWAITED",
        "RESTART_IGNORES_PEERS",
        "EXTENDED_LEASE_IS_NOT_ADVERTISED",
        "REPLAYS_ARE_RENUMBERED",
        "FENCING_IS_CONFIRMED_EARLY",
        "START_BEFORE_FENCED",
        "VOTE_IS_FREED_EARLY",
        "WATCHDOG_IS_FED_WITHOUT_VOTES",
        "VOTE_IS_FORGOTTEN_AT_RESTART",
        "EARLIER_VOTES_COUNT",
        "LOCAL_HEALTH_IS_NOT_ADVERTISED",
        "LOST_HEARTBEATS_ARE_ACKNOWLEDGED",
        "MOVES_ARE_NOT_COUNTED",
        "RESOURCES_ARE_NOT_LISTED"
      })
  void everySabotageIsDetected(Sabotage sabotage) {
    Optional<RunSpec> found =
        candidates(sabotage)
            .filter(it -> Simulation.run(it, sabotage, World.NO_TRANSCRIPT).failure().isPresent())
            .findFirst();
    assertTrue(found.isPresent(), sabotage + " was not found");
    System.out.printf("%s is found by %d %s%n", sabotage, found.get().seed(), found.get().text());
    Simulation.Report unbroken = Simulation.run(found.get(), Sabotage.NONE, World.NO_TRANSCRIPT);
    assertEquals(Optional.empty(), unbroken.failure(), unbroken::replayLine);
  }

  private static Stream<RunSpec> candidates(Sabotage sabotage) {
    boolean larger = sabotage.needsMoreThanTwoNodes();
    RunSelection selection =
        RunSelection.ALL
            .with(larger ? "trial=placement,nodes=3" : "trial=placement,nodes=2")
            .without("quorum-off");
    return FixedRuns.searchOrder(
        larger ? "more-than-two-nodes" : "pairs",
        FIRST_SEEDS.getOrDefault(sabotage, larger ? 2000000000000001L : 1L),
        seed -> RunGenerator.draw(seed, selection.without("database")));
  }

  /** These need a sequence of events that few random seeds produce. */
  @ParameterizedTest
  @CsvSource({
    "LEASE_IS_NOT_AWAITED, lease-longer-than-deadtime",
    "RESTART_IGNORES_PEERS, planned-restart-too-long",
    "EXTENDED_LEASE_IS_NOT_ADVERTISED, crash-after-planned-restart",
    "REPLAYS_ARE_RENUMBERED, replayed-shutdown",
    "FENCING_IS_CONFIRMED_EARLY, fence-delay-after-a-restart",
    "FENCING_IS_CONFIRMED_LATE, fence-delay-after-a-local-fault",
    "FENCE_WITHOUT_DELAY, fence-delay",
    "START_BEFORE_FENCED, renamed-group-waits-for-fencing",
    "VOTE_IS_FREED_EARLY, self-fence-hung-stop",
    "VOTE_IS_FORGOTTEN_AT_RESTART, voter-between-two-starts-again",
    "LOCAL_HEALTH_IS_NOT_ADVERTISED, fence-delay-after-a-stall",
    "MISSED_CHANGES_ARE_IGNORED, outdated-node-gets-no-old-volume",
    "MISSED_CHANGES_ARE_IGNORED, outdated-node-leaves-the-owner-alone",
    "MISSED_CHANGES_ARE_IGNORED, outdated-node-learns-from-the-witness",
    "RESOURCES_ARE_NOT_LISTED, disk-moves-to-another-mount-point",
    "RESOURCES_ARE_NOT_LISTED, disk-waits-while-files-differ",
    "RESOURCES_ARE_NOT_LISTED, disk-waits-for-its-former-owner",
    "RESOURCES_ARE_NOT_LISTED, disk-wanted-by-both-nodes"
  })
  void sabotageIsDetectedInAScenario(Sabotage sabotage, String name) throws IOException {
    List<String> scenario = ScenarioFiles.read(name);

    assertThrows(Violation.class, () -> Scenario.play(scenario, sabotage));
  }

  /** Nothing runs twice in these scenarios, so only the trace validation can notice the fault. */
  @ParameterizedTest
  @CsvSource({
    "EARLIER_VOTES_COUNT, vote-for-an-earlier-request, rule 2: bob wins",
    "VOTE_IS_FORGOTTEN_AT_RESTART, voter-restarts-before-a-takeover, rule 6: carol votes"
  })
  void modelNamesTheBrokenRule(Sabotage sabotage, String name, String rule) throws IOException {
    List<String> scenario = ScenarioFiles.read(name);

    String violation = Scenario.modelViolation(scenario, sabotage).orElse("no violation");

    assertTrue(violation.startsWith("model, " + rule), violation);
  }

  /** These violate no invariant, but change the scenario's transcript. */
  @ParameterizedTest
  @CsvSource({
    "MOVES_ARE_NOT_COUNTED, flapping-is-held",
    "LOST_HEARTBEATS_ARE_ACKNOWLEDGED, one-way-cut"
  })
  void sabotageChangesTheTranscript(Sabotage sabotage, String name) throws IOException {
    List<String> scenario = ScenarioFiles.read(name);

    assertNotEquals(scenario, Scenario.play(scenario, sabotage));
  }
}
