package heartbeat4j.sim.trials;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.placement.PlacementFactory;
import heartbeat4j.sim.checks.Violation;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.scenarios.Scenario;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the {@link CleanStopTrial} for each protection, with every fault and every node. */
@Tag("slow")
class CleanStopTrialTest {
  @ParameterizedTest
  @ValueSource(
      strings = {
        "group alice disk; wait_for_all on",
        "group alice disk; tiebreaker 192.0.2.251",
        "group alice disk; tiebreaker 192.0.2.251 192.0.2.252 192.0.2.253",
        "group alice disk; stonith 1; wait_for_all on",
        "group alice disk; stonith 1; tiebreaker 192.0.2.251",
        "group alice disk; witness carol; wait_for_all on",
        "group alice disk; witness carol; stonith 1",
        "group alice disk; witness carol; self_fence watchdog",
        "group alice disk; nodes alice bob carol",
        "group alice disk; nodes alice bob carol; quorum off; stonith 1",
        "group alice,bob disk; nodes alice bob carol dave"
      })
  void okMeansThatAnyOneNodeMayShutDown(String settings) {
    World healthy = start(settings);
    assertTrue(healthy.verifier().verdicts().isOkOnAnyNode());
    int faultCount = new CleanStopTrial(healthy).faults().size();
    List<String> failures = new ArrayList<>();

    for (int fault = 0; fault < faultCount; fault++) {
      for (int node = 0; node < healthy.machines().size(); node++) {
        World world = start(settings);
        CleanStopTrial trial = new CleanStopTrial(world);
        CleanStopTrial.LatentFault latent = trial.faults().get(fault);
        if (!trial.isOkDespite(latent)) {
          break;
        }
        try {
          trial.requireServiceWithout(world.machines().get(node));
        } catch (Violation e) {
          failures.add(latent.description() + ": " + e.getMessage());
        }
      }
    }

    assertEquals(List.of(), failures, settings);
  }

  private static World start(String settings) {
    Scenario scenario = new Scenario(Sabotage.NONE, PlacementFactory.STANDARD);
    scenario.playLine("auth crc");
    List.of(settings.split("; ")).forEach(scenario::playLine);
    scenario.world().machines().forEach(Machine::start);
    scenario.playLine("> run 10s");
    return scenario.world();
  }
}
