package heartbeat4j.sim.trace;

import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.sim.checks.Coverage;
import heartbeat4j.sim.members.EditedCluster;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.scenarios.Scenario;
import heartbeat4j.sim.scenarios.ScenarioFiles;
import heartbeat4j.sim.world.ClusterFile;
import heartbeat4j.sim.world.Faults;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.World;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests that simulated daemons reach each kind of checked step, so that no check is vacuous. */
@Tag("slow")
class ModelConformanceTest {
  private static final String TRIO_RUNS =
      """
      nodes alice bob carol
      group alice 192.0.2.10 web
      > start alice
      > start bob
      > start carol
      > run 20s
      """;

  /** Withholding a vote takes a race, which {@code SimulationTest} requires of its seeds. */
  @ParameterizedTest
  @EnumSource(value = ModelStep.class, mode = EnumSource.Mode.EXCLUDE, names = "VOTE_WITHHELD")
  void simulationCoversEveryModelStep(ModelStep step) throws IOException {
    Coverage coverage = runFor(step);

    assertTrue(coverage.modelSteps().containsKey(step), coverage::toString);
  }

  /** alice's death moves the line to bob's bundle, in the same step in which he adopts it. */
  @Test
  void adoptionOfAReassignedLineIsCheckedInItsNewBundleOnceThePeerIsGone() throws IOException {
    Coverage coverage = playFile("reassigned-while-the-peer-is-absent");

    assertTrue(coverage.modelSteps().containsKey(ModelStep.ADOPTED), coverage::toString);
  }

  private static Coverage runFor(ModelStep step) throws IOException {
    return switch (step) {
      case VOTE_FOR_CANDIDATE, ELECTED_BY_MAJORITY -> play(TRIO_RUNS);
      case VOTE_FREED_BY_REPORT -> playFile("both-shut-down");
      case STOP_REPORTED, OFF_REPORTED -> play(TRIO_RUNS + "> shutdown alice\n> run 10s");
      case VOTE_FREED_BY_SILENCE -> play(TRIO_RUNS + "> kill alice\n> run 20s");
      case VOTE_FREED_BY_CONFIRMATION, ELECTED_BY_ALL -> playFile("fence-delay-after-a-restart");
      case ELECTED_WITH_ABSTENTION -> playFile("deaf-owner-tiebreaker");
      case ADOPTED -> playFile("found-on-both");
      case ADOPTED_BACKED -> addMember();
      case ADOPTED_UNOPPOSED ->
          play(
              "quorum off\n"
                  + TRIO_RUNS
                  + "> cut alice>carol\n> crash alice\n"
                  + "> start alice\n> run 30s");
      case ADOPTED_MERGED, STOP_REPORTED_UNPROBED -> playFile("maintenance-follows-a-merge");
      case KEPT_BLOCKED -> playFile("failback-stop-fails");
      case START_RETRIED -> playFile("partition-of-the-heartbeats");
      case LINE_JOINED ->
          play(
              TRIO_RUNS
                  + "> reload alice with alice 192.0.2.10 web;"
                  + " alice mail 192.0.2.10\n> run 5s");
      case VOTE_WITHHELD -> throw new IllegalArgumentException("no scenario for " + step);
    };
  }

  private static Coverage play(String scenario) {
    return Scenario.coverage(scenario.lines().toList());
  }

  private static Coverage playFile(String name) throws IOException {
    return Scenario.coverage(ScenarioFiles.read(name));
  }

  /** The owner of a pair is the first to read an ha.cf with a third node. */
  private static Coverage addMember() {
    List<NodeName> nodes = Stream.of("alice", "bob", "carol").map(NodeName::of).toList();
    ClusterFile pair = new ClusterFile(nodes.subList(0, 2), List.of(), true, true, false);
    EditedCluster cluster =
        new EditedCluster(
            new Random(1),
            Faults.NONE,
            pair,
            List.of(World.group("alice", "web")),
            Sabotage.NONE,
            World.NO_TRANSCRIPT);
    cluster.machines(pair).forEach(Machine::start);
    cluster.run(30);
    cluster.edit(cluster.machine("alice"), pair.withNodes(nodes));
    cluster.machine("alice").reloadFiles();
    cluster.run(30);
    return cluster.world().verifier().coverage();
  }
}
