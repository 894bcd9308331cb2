package heartbeat4j.sim.members;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.step.Event.OperatorCommand;
import heartbeat4j.sim.world.Machine;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The way back in "Run without a majority": the missing members boot with their former ha.cf. */
@Tag("slow")
class ReturnToQuorumTest extends AbstractEditedClusterTest {
  @ParameterizedTest
  @CsvSource({
    "alice bob witness:carol, bob carol, 0",
    "alice bob witness:carol, bob carol, 60",
    "alice bob witness:carol, carol bob, 60",
    "alice bob witness:carol self_fence, bob carol, 0",
    "alice bob witness:carol self_fence, bob carol, 60",
    "alice bob witness:carol self_fence, carol bob, 60",
    "alice bob witness:carol fence, bob carol, 0",
    "alice bob witness:carol fence, bob carol, 60",
    "alice bob witness:carol fence, carol bob, 60",
    "alice bob carol fence, bob carol, 0",
    "alice bob carol fence, bob carol, 60",
    "bob carol alice fence, carol bob, 0",
    "bob carol alice fence, carol bob, 60"
  })
  void groupsKeepRunningWhileTheOthersReturn(String normal, String order, int pauseSeconds) {
    start(normal, DISK, MAIL);
    Machine alice = cluster.machine("alice");
    cluster.machine("bob").powerCut();
    cluster.machine("carol").powerCut();
    cluster.run(40);
    alice.start();
    load(normal.replace(" self_fence", "") + " quorum_off", "alice");
    alice.submitCommand(new OperatorCommand.AcceptMembers());
    cluster.run(20);
    alice.submitCommand(new OperatorCommand.ConfirmFence(name("bob")));
    alice.submitCommand(new OperatorCommand.ConfirmFence(name("carol")));
    cluster.run(20);
    assertEquals(List.of("alice"), hosts(DISK));
    assertEquals(List.of("alice"), hosts(MAIL));
    operations.clear();

    for (String node : order.split(" ")) {
      cluster.machine(node).start();
      cluster.run(pauseSeconds);
    }
    cluster.run(60);
    load(normal, "alice");

    assertEquals(Optional.empty(), cluster.unmetCondition(parse(normal)));
    assertEquals(List.of(), operations);
  }
}
