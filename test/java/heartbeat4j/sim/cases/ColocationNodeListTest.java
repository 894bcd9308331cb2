package heartbeat4j.sim.cases;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.sim.scenarios.Scenario;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Lines that share a resource but list different nodes, which needs more than two nodes. */
class ColocationNodeListTest {
  @Test
  void ownerOfASharedDiskStartsOnlyGroupsWhoseNodeListNamesIt() {
    String script =
        """
        nodes alice bob carol
        groups_move linked
        group alice,bob a disk
        group alice,carol b disk
        > start alice
        > start bob
        > start carol
        > run 20s
        > kill alice
        > run 30s
        > status
        """;

    List<String> lines = Scenario.play(script.lines().toList());

    String transcript = String.join("\n", lines);
    String acquiring = "bob: info: Acquiring resource group: alice ";
    assertTrue(transcript.contains(acquiring + "a"), transcript);
    assertFalse(transcript.contains(acquiring + "b"), transcript);
    assertTrue(lines.stream().anyMatch(it -> it.matches(" +carol: .*runs \\[]")), transcript);
  }
}
