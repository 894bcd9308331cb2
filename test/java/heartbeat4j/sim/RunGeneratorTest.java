package heartbeat4j.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.Row;
import heartbeat4j.sim.world.World;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Properties;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests how runs are drawn, selected and replayed. It simulates none of them. */
class RunGeneratorTest {
  private static final List<RunSpec> DRAWN =
      LongStream.range(0, 20_000).mapToObj(it -> RunGenerator.draw(it, RunSelection.ALL)).toList();

  @ParameterizedTest
  @CsvSource({
    "trial=guarantees, 68.2",
    "trial=placement, 22.7",
    "trial=reloads, 9.1",
    "row=fencing, 28.8",
    "row=watchdog, 20.1",
    "nodes=5, 19.0",
    "witness, 15.0",
    "offline-apply, 68.2",
    "clean-stop, 68.2",
    "long-delays, 34.1",
    "administration, 9.7",
    "held-disks, 16.6",
    "database, 8.9",
    "ping-nodes, 7.4",
    "release-switches, 2.8",
    "moves=as-heartbeat, 2.5",
    "many-groups, 0.36",
    "planned-move, 0.24",
    "heartbeat3, 0"
  })
  void campaignHasThisPercentageOfRunsWithATerm(String term, double percent) {
    long count = DRAWN.stream().filter(it -> it.terms().contains(term)).count();

    double expected = DRAWN.size() * percent / 100;
    assertEquals(expected, (double) count, 4 * Math.sqrt(expected));
  }

  @ParameterizedTest
  @EnumSource(RunFeature.class)
  void everyFeatureCanBeRequiredAndExcluded(RunFeature feature) {
    String term = RunSpec.term(feature);
    for (long seed = 0; seed < 20; seed++) {
      assertTrue(draw(seed, feature, RunSelection.ALL.with(term)).has(feature));
      assertFalse(draw(seed, feature, RunSelection.ALL.without(term)).has(feature));
    }
  }

  private static RunSpec draw(long seed, RunFeature feature, RunSelection selection) {
    return feature.occursIn(RunSpec.Trial.MEMBERS)
        ? RunGenerator.drawMemberChanges(seed, selection)
        : RunGenerator.draw(seed, selection);
  }

  @ParameterizedTest
  @CsvSource({
    "-Dsim.row=watchdog, row=watchdog",
    "-Dsim.nodes=9, nodes=9",
    "-Dsim.heartbeat=true, heartbeat3",
    "-Dsim.sides=true, moves=as-heartbeat",
    "'-Dsim.with=monitors,witness -Dsim.row=fencing', 'row=fencing,witness,monitors'",
    "'-Dsim.without=trial=guarantees,trial=placement', trial=reloads"
  })
  void optionsSelectTheRun(String options, String terms) {
    for (long seed = 0; seed < 20; seed++) {
      RunSpec spec = replayed(options + " -Dsim.seed=" + seed);

      assertTrue(spec.terms().containsAll(RunSpec.split(terms)), spec::text);
    }
  }

  @Test
  void replayCommandDescribesTheSameRun() {
    for (RunSpec spec : DRAWN.subList(0, 500)) {
      assertEquals(spec, replayed(spec.replayLine("failure", "SimulationTest")));
    }
    RunSpec members = RunGenerator.drawMemberChanges(1, RunSelection.ALL);
    assertEquals(members, replayed(members.replayLine("failure", "MemberSimulationTest")));
  }

  @Test
  void simulatedClusterIsTheOneThatTheRunDescribes() {
    for (RunSpec spec : DRAWN.subList(0, 100)) {
      if (spec.trial() != RunSpec.Trial.RELOADS) {
        World world = new Simulation(spec, Sabotage.NONE, World.NO_TRANSCRIPT).world();

        assertEquals(spec.topology().row(), Row.of(world), spec::text);
        assertEquals(spec.topology().machines(), world.machines().size(), spec::text);
        spec.moves().ifPresent(it -> assertEquals(it, world.clusterSetup().moves(), spec::text));
      }
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          -Dsim.without=monitor | "monitor" is not one of
          -Dsim.heartbeat=true -Dsim.nodes=3 | no run of this test matches
          -Dsim.run=trial=placement,row=plain,moves=alone | needs one of [nodes=2,
          -Dsim.run=trial=members,row=plain,nodes=3 | has more terms than
          -Dsim.run=trial=members,row=plain,sha1 | sha1 does not occur in trial=members
          -Dsim.run=trial=reloads,row=watchdog,nodes=2,moves=alone | has no cluster of 2 machines
          -Dsim.run=trial=members,row=plain -Dsim.row=fencing | contradicts
          """)
  void impossibleOptionsAreRejected(String options, String reason) {
    String message =
        assertThrows(IllegalArgumentException.class, () -> replayed(options + " -Dsim.seed=1"))
            .getMessage();

    assertTrue(message.contains(reason), message);
  }

  @Test
  void everyFileOfFixedRunsIsValid() throws IOException {
    try (Stream<Path> files = Files.list(FixedRuns.DIRECTORY)) {
      for (Path file : files.toList()) {
        String name = file.getFileName().toString().replace(".txt", "");

        assertFalse(FixedRuns.read(name).isEmpty(), name);
      }
    }
  }

  private static RunSpec replayed(String command) {
    Properties options = new Properties();
    Stream.of(command.split(" "))
        .filter(it -> it.startsWith("-D"))
        .map(it -> it.substring(2).split("=", 2))
        .forEach(it -> options.setProperty(it[0], it[1]));
    return RunSelection.replayed(options, RunGenerator::draw);
  }
}
