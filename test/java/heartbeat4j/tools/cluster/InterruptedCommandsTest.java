package heartbeat4j.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.tools.remote.NodeException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Loses a node, or the command itself, at each step of each command, and then runs it again. */
@Tag("slow")
class InterruptedCommandsTest {
  @TempDir Path root;

  enum Operation {
    INIT("", "alice bob"),
    APPLY("alice bob carol", "alice bob carol"),
    ROTATE("alice bob", "alice bob"),
    ADD_WITNESS("alice bob", "alice bob carol"),
    ADD_SECOND("alice", "alice bob"),
    REMOVE("carol alice bob", "alice bob"),
    REPLACE("alice bob carol", "alice bob dave"),
    REPLACE_IN_PAIR("alice carol", "alice bob");

    final String before;
    final String after;

    Operation(String before, String after) {
      this.before = before;
      this.after = after;
    }

    void run(Coordinator coordinator) {
      switch (this) {
        case INIT -> InProcessCluster.init("alice", "bob").accept(coordinator);
        case APPLY -> new ConfigDistribution(coordinator).run();
        case ROTATE -> new KeyRotation(coordinator).run();
        case ADD_WITNESS -> new NodeAddition(coordinator, "carol", true, false).run();
        case ADD_SECOND -> new NodeAddition(coordinator, "bob", false, false).run();
        case REMOVE -> new NodeRemoval(coordinator, "carol", false).run();
        case REPLACE -> new NodeReplacement(coordinator, "carol", "dave", false).run();
        case REPLACE_IN_PAIR -> new NodeReplacement(coordinator, "carol", "bob", false).run();
      }
    }
  }

  @ParameterizedTest
  @EnumSource
  void repeatedCommandCompletesAfterALostNode(Operation operation) {
    interruptAtEachCall(operation, Set.of("bob"), "alice");
    if (operation == Operation.ADD_WITNESS || operation == Operation.REMOVE) {
      interruptAtEachCall(operation, Set.of("carol"), "alice");
    }
  }

  @ParameterizedTest
  @EnumSource
  void killedCommandCanBeRepeatedOnAnyNodeThatHasTheChange(Operation operation) {
    boolean onlyAlice =
        Set.of(Operation.APPLY, Operation.ADD_SECOND, Operation.REPLACE_IN_PAIR)
            .contains(operation);
    interruptAtEachCall(
        operation, Set.of("alice", "bob", "carol", "dave"), onlyAlice ? "alice" : "bob");
  }

  private void interruptAtEachCall(Operation operation, Set<String> lost, String repeatOn) {
    for (int calls = 0; ; calls++) {
      InProcessCluster cluster = new InProcessCluster(root.resolve(String.join("", lost) + calls));
      if (operation == Operation.REPLACE) {
        cluster.addHost("dave");
      }
      if (operation != Operation.INIT) {
        cluster.startWith(List.of(operation.before.split(" ")));
      }
      if (operation == Operation.APPLY) {
        cluster.host("alice").append("ha.cf", "# edited");
      }
      String oldKeys = cluster.host("alice").read("authkeys");
      cluster.losing = lost;
      cluster.callsUntilLoss = calls;
      try {
        cluster.run("alice", operation::run);
        assertTrue(calls > 2 && cluster.callsUntilLoss >= 0, "succeeded despite the loss");
        return;
      } catch (NodeException e) {
        assertTrue(
            lost.stream().anyMatch(it -> e.getMessage().contains(it + ": connection lost")),
            e::getMessage);
      }
      cluster.losing = Set.of();

      cluster.run(repeatOn, operation::run);

      assertComplete(operation, cluster, oldKeys);
    }
  }

  private static void assertComplete(
      Operation operation, InProcessCluster cluster, String oldKeys) {
    String output = cluster.output.toString();
    Map<String, String> files = cluster.host("alice").onDisk();
    List<String> members = List.of(operation.after.split(" "));
    assertEquals(members, cluster.running().stream().map(it -> it.name).toList(), output);
    for (InProcessCluster.Host host : cluster.running()) {
      assertEquals(files, host.onDisk(), output);
      assertEquals(files, host.loaded, output);
      assertEquals(members, host.members(), output);
      assertFalse(cluster.events.contains("stop " + host.name), output);
    }
    assertEquals(
        members.size(),
        HaCfText.of(files.get("ha.cf")).select(HaCfText.Line::isUnicast).size(),
        output);
    assertEquals(operation == Operation.APPLY, files.get("ha.cf").contains("# edited"));
    assertEquals(1, KeyFile.parse(files.get("authkeys")).orElseThrow().keys().size());
    assertEquals(
        operation != Operation.INIT && operation != Operation.ROTATE,
        files.get("authkeys").equals(oldKeys));
  }
}
