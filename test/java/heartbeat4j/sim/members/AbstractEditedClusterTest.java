package heartbeat4j.sim.members;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.status.MemberObstacle;
import heartbeat4j.protocol.model.status.MemberObstacle.Kind;
import heartbeat4j.protocol.model.status.StatusProblem;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.model.status.StatusProblems;
import heartbeat4j.protocol.model.step.Event.OperatorCommand;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.ClusterFile;
import heartbeat4j.sim.world.Faults;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Operation;
import heartbeat4j.sim.world.Verdicts;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/** The steps that tests of an {@link EditedCluster} share. */
public abstract class AbstractEditedClusterTest {
  public static final Group DISK = World.group("alice", "disk", "web");
  static final Group MAIL = World.group("bob", "mail");

  public final List<Operation> operations = new ArrayList<>();
  public EditedCluster cluster;

  /** Reads words such as "alice bob witness:carol fence self_fence quorum_off". */
  static ClusterFile parse(String text) {
    List<String> words = List.of(text.split(" "));
    List<String> names =
        words.stream()
            .filter(
                it -> !List.of("fence", "self_fence", "quorum_off", "wait_for_all").contains(it))
            .toList();
    return new ClusterFile(
        names.stream().map(AbstractEditedClusterTest::name).toList(),
        names.stream()
            .filter(it -> it.startsWith("witness:"))
            .map(AbstractEditedClusterTest::name)
            .toList(),
        !words.contains("quorum_off"),
        words.contains("fence"),
        words.contains("self_fence"),
        words.contains("wait_for_all"));
  }

  public static NodeName name(String word) {
    return NodeName.of(word.substring(word.indexOf(':') + 1));
  }

  public void start(String text, Group... lines) {
    ClusterFile file = parse(text);
    cluster =
        new EditedCluster(
            new Random(1),
            Faults.NONE,
            file,
            List.of(lines),
            Sabotage.NONE,
            Boolean.getBoolean("sim.transcript") ? System.out::println : World.NO_TRANSCRIPT);
    cluster.machines(file).forEach(Machine::start);
    cluster.run(30);
    assertEquals(Optional.empty(), cluster.unmetCondition(file));
    operations.clear();
    cluster.world().verifier().observe(operations::add);
  }

  /** Each node gets the file and loads it, 40 s after the previous one. */
  public void load(String text, String... nodes) {
    for (String node : nodes) {
      reload(text, node);
      cluster.run(40);
    }
  }

  public void reload(String text, String node) {
    Machine machine = cluster.machine(node);
    cluster.edit(machine, parse(text));
    machine.reloadFiles();
    machine.start();
  }

  List<Kind> obstacles(String node) {
    return EditedCluster.obstacles(cluster.machine(node)).stream()
        .map(MemberObstacle::kind)
        .toList();
  }

  List<Code> problems(String node) {
    return StatusProblems.of(Verdicts.document(cluster.machine(node)).orElseThrow()).list().stream()
        .map(StatusProblem::code)
        .distinct()
        .toList();
  }

  public List<String> hosts(Group line) {
    return cluster.hosts(line).stream().map(it -> it.name().text()).toList();
  }

  static String[] members(String text) {
    return parse(text).nodes().stream().map(NodeName::text).toArray(String[]::new);
  }

  /** Bob is removed from the pair, and then starts with its old ha.cf. */
  void startRemovedNodeOfAPair() {
    start("alice bob fence", DISK);
    cluster.machine("bob").shutdown();
    cluster.run(10);
    load("alice fence", "alice");
    cluster.machine("bob").start();
    cluster.run(10);
  }

  public void confirmAliceOff(String on) {
    cluster.machine("alice").powerCut();
    cluster.machine(on).submitCommand(new OperatorCommand.ConfirmFence(name("alice")));
    cluster.run(15);
  }
}
