package heartbeat4j.sim.members;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.StopFailure;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.status.MemberObstacle;
import heartbeat4j.protocol.model.step.MemberState;
import heartbeat4j.protocol.wire.auth.Key;
import heartbeat4j.protocol.wire.auth.Keyring;
import heartbeat4j.protocol.wire.auth.Method;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.ClusterFile;
import heartbeat4j.sim.world.ClusterSetup;
import heartbeat4j.sim.world.Faults;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Row;
import heartbeat4j.sim.world.SimulatedFences;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/** Five simulated hosts, each with an ha.cf of its own, and what an operator sees of them. */
public final class EditedCluster {
  public static final Timing TIMING =
      new Timing(
          Duration.ofSeconds(1),
          Duration.ofMillis(2500),
          Duration.ofSeconds(5),
          Duration.ofSeconds(15),
          Duration.ofMillis(250));

  private final World world;
  private List<Group> lines;

  /** No daemon runs yet. The machines are alice to erin, and frank if the first file lists him. */
  public EditedCluster(
      Random random,
      Faults faults,
      ClusterFile first,
      List<Group> lines,
      Sabotage sabotage,
      Consumer<String> transcript) {
    this.lines = lines;
    int machines = first.nodes().contains(NodeName.of("frank")) ? 6 : 5;
    this.world =
        new World(
            random,
            faults,
            TIMING,
            ClusterSetup.heartbeat4jOnly(Failback.OFF, machines, 0),
            first.adapt(lines),
            sabotage,
            Method.CRC,
            transcript);
    world.installFences(
        new SimulatedFences.Quality(2 * Time.SECOND, 0, 0, Duration.ZERO, StopFailure.BLOCK),
        random);
    world.setRow(first.row());
    machines(first).forEach(it -> it.edit(first, lines));
  }

  public World world() {
    return world;
  }

  public Machine machine(String name) {
    return world.machine(NodeName.of(name));
  }

  public List<Machine> machines(ClusterFile file) {
    return file.nodes().stream().map(world::machine).toList();
  }

  /** From now on, the weaker of the two guarantees is checked. */
  public void edit(Machine machine, ClusterFile file) {
    world.trace(machine.name(), "EDITS " + file);
    Row row = Row.of(world);
    world.setRow(file.row().compareTo(row) > 0 ? file.row() : row);
    machine.edit(file, lines);
  }

  /** In the files of later edits, the lines of a member prefer its successor. */
  void renameOwner(NodeName member, NodeName successor) {
    lines =
        lines.stream()
            .map(it ->
                it.preferredNode().equals(member)
                    ? new Group(it.name(), successor, it.resources())
                    : it)
            .toList();
  }

  /** Replaces key 1 by key 2 on the members, in the three steps of {@code ha key rotate}. */
  void rotateKey(ClusterFile file) {
    Key former = Key.of(1, Method.CRC, new byte[0]);
    Key next = Key.of(2, Method.CRC, new byte[0]);
    for (Keyring step :
        List.of(
            Keyring.of(1, List.of(former, next)),
            Keyring.of(2, List.of(former, next)),
            Keyring.of(2, List.of(next)))) {
      for (Machine machine : machines(file)) {
        world.trace(machine.name(), "LOADS " + step);
        machine.reloadKeys(step);
      }
      run(1);
    }
  }

  /** Boots the machine with another ha.cf and no stored members; the checked row stays. */
  void reinstall(Machine machine, ClusterFile file) {
    world.trace(machine.name(), "IS REINSTALLED with " + file);
    machine.powerCut();
    machine.storeMembers(MemberState.NONE);
    machine.edit(file, lines);
    machine.start();
  }

  public void run(long seconds) {
    world.scheduler().runUntil(world.now() + seconds * Time.SECOND);
  }

  /** Returns whether the condition has come true within that time. */
  public boolean await(long seconds, BooleanSupplier condition) {
    for (long i = 0; i < seconds && !condition.getAsBoolean(); i++) {
      run(1);
    }
    return condition.getAsBoolean();
  }

  static List<MemberObstacle> obstacles(Machine machine) {
    return machine.status().map(it -> it.condition().memberObstacles()).orElse(List.of());
  }

  /** The hosts on which any resource of the line really runs. */
  public List<Machine> hosts(Group line) {
    return world.machines().stream().filter(it -> it.scripts().runsAny(line.name())).toList();
  }

  /** Empty if all members have loaded the file, see no obstacle, and run each line once. */
  Optional<String> unmetCondition(ClusterFile file) {
    for (Machine machine : machines(file)) {
      if (!machine.daemonRuns()
          || !machine.loadedFile().equals(Optional.of(file))
          || !obstacles(machine).isEmpty()) {
        return Optional.of(machine.name() + " has not settled: " + obstacles(machine));
      }
    }
    for (Group line : lines) {
      List<Machine> hosts = hosts(line);
      if (hosts.size() != 1
          || !hosts.getFirst().scripts().runsAll(line.name())
          || !file.owners().contains(hosts.getFirst().name())) {
        return Optional.of(line.name() + " runs on " + hosts.stream().map(Machine::name).toList());
      }
    }
    return Optional.empty();
  }
}
