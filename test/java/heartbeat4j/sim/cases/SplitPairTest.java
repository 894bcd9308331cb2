package heartbeat4j.sim.cases;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.protocol.model.AdminSetting.Kind;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.model.status.StatusProblems;
import heartbeat4j.protocol.model.step.Event.OperatorCommand;
import heartbeat4j.sim.faults.Cuts;
import heartbeat4j.sim.members.AbstractEditedClusterTest;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.Verdicts;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests a fenced pair whose nodes have lost contact. */
class SplitPairTest extends AbstractEditedClusterTest {
  @ParameterizedTest
  @CsvSource({"alice bob, alice bob", "alice bob, bob alice", "bob alice, alice bob"})
  void oneNodeReliesOnCrossedAbstentionsInAnyOrderOfTheMembers(String onAlice, String onBob) {
    start("alice bob fence", DISK);
    load(onAlice + " fence", "alice");
    load(onBob + " fence", "bob");
    World world = cluster.world();
    world.fences().orElseThrow().makeUnreachable(Long.MAX_VALUE);
    cluster.machine("alice").submitCommand(new OperatorCommand.Standby(Holdings.ALL));
    split();
    assertEquals(List.of(), hosts(DISK));

    world.network().heal();
    for (int link = 0; link < world.linkCount(); link++) {
      world.network().lag(index("alice"), index("bob"), link, 40 * Time.SECOND, Long.MAX_VALUE);
      world.network().lag(index("bob"), index("alice"), link, 40 * Time.SECOND, Long.MAX_VALUE);
    }
    cluster.run(70);

    assertEquals(List.of("alice"), hosts(DISK));
  }

  @Test
  void statusAdvisesToEndMaintenanceOnlyWhenThatIsAccepted() {
    start("alice bob fence", DISK);
    cluster
        .machine("alice")
        .submitCommand(
            new OperatorCommand.Administer(
                Kind.MAINTENANCE, "", true, Optional.empty(), "root", 0));
    cluster.run(5);

    split();

    for (String node : List.of("alice", "bob")) {
      for (Code code : List.of(Code.GROUP_UNMANAGED, Code.FENCING_PENDING)) {
        StatusProblem problem = problem(node, code);
        assertTrue(problem.nextStep().contains("ha fence-confirm"), problem::toString);
        assertFalse(problem.nextStep().contains("--off"), problem::toString);
        assertEquals(problem.nextStep(), problem.redacted(_ -> "label").nextStep());
      }
    }
    confirmAliceOff("bob");
    assertTrue(problem("bob", Code.GROUP_UNMANAGED).nextStep().contains("ha maintenance --off"));
  }

  private void split() {
    Cuts.partition(
        cluster.world(), List.of(cluster.machine("alice")), List.of(cluster.machine("bob")));
    cluster.run(40);
  }

  private int index(String node) {
    return cluster.machine(node).index();
  }

  private StatusProblem problem(String node, Code code) {
    return StatusProblems.of(Verdicts.document(cluster.machine(node)).orElseThrow()).list().stream()
        .filter(it -> it.code() == code)
        .findFirst()
        .orElseThrow();
  }
}
