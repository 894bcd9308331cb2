package heartbeat4j.sim.cases;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.sim.scenarios.Scenario;
import heartbeat4j.sim.world.ClusterSetup;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Tests clusters that are too large for a readable scenario file, with up to sixteen nodes. */
@Execution(ExecutionMode.CONCURRENT)
@Tag("slow")
class ManyNodesTest {
  private static final List<String> NODES = ClusterSetup.nodeNames(16);

  private static final String TAKING = ": info: Taking resource group ";

  @Test
  void sixteenNodesStartAndTakeOverTheGroupsOfADeadNode() {
    List<String> scenario = new ArrayList<>(List.of("nodes " + String.join(" ", NODES)));
    for (int i = 0; i < NODES.size(); i++) {
      String next = NODES.get((i + 1) % NODES.size());
      scenario.add("group %s,%s service%d".formatted(NODES.get(i), next, i));
    }
    scenario.add("group erin,alice another");
    NODES.forEach(node -> scenario.add("> start " + node));
    scenario.add("> run 2s");
    scenario.add("> kill erin");
    scenario.add("> run 13s");

    List<String> played = Scenario.play(scenario);

    List<String> atTheStart = played.subList(0, played.indexOf("> kill erin"));
    List<String> later = played.subList(atTheStart.size(), played.size());
    assertEquals(NODES.size() + 1, lastOwners(atTheStart).size());
    assertEquals(Map.of("service4", "frank", "another", "alice"), lastOwners(later));
  }

  @Test
  void groupsWithoutANodeListAreSpreadEvenlyAndMoveOnce() {
    List<String> scenario =
        new ArrayList<>(
            List.of("nodes " + String.join(" ", ClusterSetup.nodeNames(5)), "groups_move alone"));
    IntStream.range(0, 12).forEach(i -> scenario.add("group alice service" + i));
    ClusterSetup.nodeNames(5).forEach(node -> scenario.add("> start " + node));
    scenario.addAll(List.of("> run 2s", "> kill alice", "> run 60s"));

    List<String> played = Scenario.play(scenario);

    assertEquals(
        Map.of("bob", 3L, "carol", 3L, "dave", 3L, "erin", 3L),
        lastOwners(played).values().stream()
            .collect(Collectors.groupingBy(it -> it, Collectors.counting())));
    assertEquals(24, played.stream().filter(line -> line.contains(TAKING)).count());
  }

  /** The last owner of each group that was taken. */
  private static Map<String, String> lastOwners(List<String> lines) {
    Map<String, String> owners = new TreeMap<>();
    for (String line : lines) {
      int at = line.indexOf(TAKING);
      if (at > 0) {
        String group = line.substring(at + TAKING.length()).split(" ")[0];
        owners.put(group, line.substring(0, at).strip().split(" ")[1]);
      }
    }
    return owners;
  }
}
