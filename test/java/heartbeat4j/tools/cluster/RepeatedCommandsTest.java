package heartbeat4j.tools.cluster;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import heartbeat4j.tools.cluster.ConfigDistribution.Mode;
import heartbeat4j.tools.cluster.InProcessCluster.Host;
import heartbeat4j.tools.remote.NodeException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** How the cluster-wide commands tell a script whether they have changed anything. */
class RepeatedCommandsTest {
  private static final String LINE = "bob 198.51.100.101/24/lan7";

  @TempDir Path root;
  private InProcessCluster cluster;
  private Host alice;

  @BeforeEach
  void createPair() {
    cluster = new InProcessCluster(root);
    alice = cluster.host("alice");
    cluster.run("alice", InProcessCluster.init("alice", "bob"));
  }

  @Test
  void secondApplyHasNothingToDoAndKeepsTheUndo() {
    String before = alice.read("haresources");
    alice.append("haresources", LINE);

    assertOnlyFirstRunChanges(apply());

    cluster.run("alice", apply(Mode.UNDO));
    assertEquals(before, alice.read("haresources"));
  }

  @Test
  void sameEditOnAllNodesIsAChangeUntilItIsLoaded() {
    cluster.running().forEach(it -> it.append("haresources", LINE));

    assertEquals(List.of("reload alice", "reload bob"), changesOf(report(apply(Mode.DRY_RUN))));
    assertOnlyFirstRunChanges(apply());
    assertFalse(report(apply()).get("changed").getAsBoolean());
  }

  @Test
  void initAcceptsItsClusterAfterAnAddition() {
    alice.append("haresources", LINE);
    cluster.run("alice", apply());

    assertNothingToDo(InProcessCluster.init("alice", "bob"));
  }

  @Test
  void secondAdditionAndRemovalHaveNothingToDo() {
    assertOnlyFirstRunChanges(it -> new NodeAddition(it, "carol", true, false).run());
    assertOnlyFirstRunChanges(it -> new NodeRemoval(it, "carol", false).run());
  }

  @Test
  void reportListsTheChangesWithoutSecrets() {
    alice.append("ha.cf", "track_script db \"/bin/true --password=hunter22\"");

    JsonObject report = report(apply(Mode.DRY_RUN, Mode.FORCE));

    assertTrue(report.get("changed").getAsBoolean());
    assertTrue(changesOf(report).contains("file bob"), report::toString);
    assertTrue(report.toString().contains("+ track_script db"), report::toString);
    assertFalse(report.toString().contains("hunter22"), report::toString);
  }

  @Test
  void failureCountsAsAChangeOnlyAfterTheFirstStep() {
    Optional<NodeException> failure = Optional.of(new NodeException("bob: no space"));
    List<Boolean> changed = new ArrayList<>();
    for (boolean begun : List.of(false, true)) {
      CommandReport report = new CommandReport();
      report.add("bob", CommandReport.Kind.FILE, "ha.cf changes");
      report.begun = begun;
      JsonObject json = JsonParser.parseString(report.toJson(false, failure)).getAsJsonObject();
      assertEquals("refused", json.getAsJsonObject("error").get("code").getAsString());
      changed.add(json.get("changed").getAsBoolean());
    }

    assertEquals(List.of(false, true), changed);
  }

  private static Consumer<Coordinator> apply(Mode... modes) {
    return it -> new ConfigDistribution(it, modes).run();
  }

  private JsonObject report(Consumer<Coordinator> command) {
    List<String> json = new ArrayList<>();
    cluster.run(
        "alice", command.andThen(it -> json.add(it.report.toJson(false, Optional.empty()))));
    return JsonParser.parseString(json.getFirst()).getAsJsonObject();
  }

  private static List<String> changesOf(JsonObject report) {
    return report.getAsJsonArray("changes").asList().stream()
        .map(it -> it.getAsJsonObject())
        .map(it -> it.get("code").getAsString() + " " + it.get("node").getAsString())
        .toList();
  }

  private void assertOnlyFirstRunChanges(Consumer<Coordinator> command) {
    String output = outputOf(command);
    assertFalse(output.contains("Nothing to do"), output);
    assertNothingToDo(command);
  }

  private void assertNothingToDo(Consumer<Coordinator> command) {
    List<?> before = cluster.hosts.values().stream().map(Host::onDisk).toList();
    cluster.confirmation =
        () -> {
          throw new AssertionError("it has asked: " + cluster.output);
        };

    String output = outputOf(command);

    assertTrue(output.contains("\nNothing to do: "), output);
    assertFalse(output.matches("(?s).*: (reloaded|started|wrote).*"), output);
    assertEquals(before, cluster.hosts.values().stream().map(Host::onDisk).toList());
    cluster.confirmation = () -> {};
  }

  private String outputOf(Consumer<Coordinator> command) {
    cluster.output.getBuffer().setLength(0);
    cluster.run("alice", command);
    return cluster.output.toString();
  }
}
