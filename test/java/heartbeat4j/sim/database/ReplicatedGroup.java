package heartbeat4j.sim.database;

import heartbeat4j.config.model.DatabaseResource;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.HealthRules;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.protocol.replication.model.ReplicationRequest.Result;
import heartbeat4j.protocol.replication.model.ReplicationSettings;
import heartbeat4j.sim.checks.Exemption;
import heartbeat4j.sim.world.ClusterFile;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.SimulatedScheduler;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Random;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** A {@link SimulatedDatabase} as the resource of a group in a cluster of complete nodes. */
public final class ReplicatedGroup implements Surroundings {
  public static final Resource RESOURCE = Resource.parse(SimulatedDatabase.RESOURCE);
  private static final String ADDRESS = "192.0.2.50";
  public static final GroupName NAME = new GroupName(ADDRESS);

  /** The check that the configuration generates on each data node. */
  public static final Check CHECK =
      new Check(
          DatabaseResource.of(RESOURCE).orElseThrow().checkName(),
          1,
          1,
          OptionalInt.empty(),
          List.of(NAME),
          /* required= */ true);

  /** Restarts a crashed server twice, and then moves the group. */
  public static final Monitor MONITOR =
      new Monitor(NAME, Optional.empty(), Duration.ofSeconds(2), Duration.ofSeconds(2), 2, 1, 2);

  private final World world;
  private final SimulatedDatabase database;

  private ReplicatedGroup(World world, Random random, SimulatedDatabase.Options options) {
    this.world = world;
    this.database =
        new SimulatedDatabase(
            this, random, options, world.verifier().exemptions(), world.clusterSetup().names());
  }

  /** Sets the database up before any daemon starts; haresources must have its {@link #line}. */
  public static ReplicatedGroup install(
      World world, Random random, SimulatedDatabase.Options options) {
    ReplicatedGroup group = new ReplicatedGroup(world, random, options);
    Machine primary = world.machine(world.group(NAME).preferredNode());
    ReplicationSettings settings = group.settingsOf(primary, primary.file(), false);
    group.database.initialize(settings.members(), settings.dataNodes(), primary.name());
    world.setDatabase(group);
    return group;
  }

  public static Group line(NodeName preferred) {
    return World.group(preferred.text(), ADDRESS, SimulatedDatabase.RESOURCE);
  }

  public static boolean isIn(Group line) {
    return line.resources().contains(RESOURCE);
  }

  public SimulatedDatabase database() {
    return database;
  }

  /** Prepares a move to the target as the daemon does for that command, and reports the result. */
  public void prepareMove(Machine asked, NodeName target, Consumer<Result> whenDone) {
    database
        .member(asked.name())
        .ifPresent(member ->
            member.submit(
                new ReplicationRequest.CheckReplica(Optional.of(target)),
                30 * Time.SECOND,
                reply -> database.schedule(0, () -> whenDone.accept(reply.result()))));
  }

  /** The machine's health rules with the generated check. */
  public HealthRules addCheck(Machine machine, HealthRules rules) {
    if (!settingsOf(machine, machine.file(), false).keepsData()) {
      return rules;
    }
    return new HealthRules(
        Stream.concat(rules.checks().stream(), Stream.of(CHECK)).toList(),
        rules.monitors(),
        rules.preemptDelay(),
        rules.failbackHours());
  }

  ReplicationSettings settingsOf(Machine machine, Optional<ClusterFile> file, boolean suspended) {
    List<NodeName> all = world.clusterSetup().names();
    return database.settings(
        machine.name(),
        file.map(ClusterFile::nodes).orElse(all),
        file.map(ClusterFile::owners)
            .orElse(all.subList(0, all.size() - world.clusterSetup().witnesses())),
        suspended);
  }

  /**
   * Why the specification lets the database run nowhere, judged by what the disks hold.
   *
   * @param present the machines that run a daemon and reach each other
   * @param owners those of them that could otherwise take the group
   */
  public Optional<Exemption> findObstacle(List<Machine> present, List<Machine> owners) {
    if (owners.stream().noneMatch(it -> database.hasAllCommits(it.name()))) {
      return Optional.of(Exemption.COMMITS_ON_ABSENT_NODE);
    }
    // Only the named node can return the record to the former primary.
    NodeName named = database.record().primary();
    boolean reachable = present.stream().anyMatch(it -> it.name().equals(named));
    if (owners.stream()
        .map(Machine::name)
        .noneMatch(it -> database.mayBePrimary(it) && (reachable || database.record().names(it)))) {
      return Optional.of(Exemption.COPY_NOT_KNOWN_COMPLETE);
    }
    return Optional.of(Exemption.RECORD_WITHOUT_MAJORITY)
        .filter(_ -> !database.isMajority(present.stream().map(Machine::name).toList()));
  }

  @Override
  public SimulatedScheduler scheduler() {
    return world.scheduler();
  }

  @Override
  public boolean isAwake(NodeName host) {
    return !world.machine(host).isSuspended();
  }

  @Override
  public boolean reaches(NodeName from, NodeName to) {
    return world.network().reachesOnFirstLink(indexOf(from), indexOf(to));
  }

  @Override
  public long lagNanos(NodeName from, NodeName to) {
    return world.network().lagOnFirstLink(indexOf(from), indexOf(to));
  }

  private int indexOf(NodeName host) {
    return world.machine(host).index();
  }

  @Override
  public boolean isCalm() {
    return world.network().isFaultless()
        && world.machines().stream().allMatch(Machine::isResponsive);
  }

  @Override
  public void trace(Object who, String what) {
    world.trace(who, what);
  }

  @Override
  public void onRoleChanged(NodeName host) {
    Group line = world.group(NAME);
    world
        .machine(host)
        .scripts()
        .onPrimaryChanged(new ResourceSlot(line, line.resources().indexOf(RESOURCE)));
  }
}
