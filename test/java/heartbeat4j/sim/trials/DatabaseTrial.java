package heartbeat4j.sim.trials;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.sim.checks.Exemption;
import heartbeat4j.sim.database.DatabaseChaos;
import heartbeat4j.sim.database.DatabaseLiveness;
import heartbeat4j.sim.database.DatabaseOperator;
import heartbeat4j.sim.database.PlannedRestarts;
import heartbeat4j.sim.database.ReplicatedGroup;
import heartbeat4j.sim.database.SimulatedDatabase;
import heartbeat4j.sim.faults.Chaos;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Supplier;

/**
 * The part of a run that concerns its replicated database: the setup, the faults, the operator's
 * repairs, and the checks after the healing. It has its own random generator.
 */
public final class DatabaseTrial {
  /** The specification's wait for a majority of the record. */
  private static final long MAJORITY_WAIT = 60 * Time.SECOND;

  private final World world;
  private final Chaos chaos;
  private final Random random;
  private final ReplicatedGroup group;
  private final SimulatedDatabase database;
  private final DatabaseChaos faults;
  private final PlannedRestarts restarts;
  private Supplier<List<NodeName>> members = List::of;
  private Supplier<List<NodeName>> dataNodes = List::of;

  public DatabaseTrial(World world, long seed, Chaos chaos) {
    this.world = world;
    this.chaos = chaos;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L + 102);
    var options = SimulatedDatabase.Options.draw(random, world.timing().deadtime());
    world.trace("database", options.toString());
    this.group = ReplicatedGroup.install(world, random, options);
    this.database = group.database();
    this.faults = new DatabaseChaos(database, random, this::reboot);
    this.restarts =
        new PlannedRestarts(world, database, new Random(seed * 0x9E3779B97F4A7C15L + 103));
  }

  public void begin() {
    faults.begin();
    restarts.begin();
  }

  private void reboot(NodeName node) {
    Machine machine = world.machine(node);
    world.trace(node, "POWER CUT");
    machine.powerCut();
    long down = random.nextLong(2 * world.timing().deadtime().toNanos());
    world.scheduler().schedule(down, () -> chaos.start(machine));
  }

  /**
   * Ends the faults. From now on, an operator repairs the data of the cluster that these describe.
   */
  public void heal(Supplier<List<NodeName>> finalMembers, Supplier<List<NodeName>> finalDataNodes) {
    members = finalMembers;
    dataNodes = finalDataNodes;
    faults.heal();
    restarts.heal();
    new DatabaseOperator(database, members, dataNodes).begin();
  }

  /** The same for a cluster whose members do not change. */
  public void heal() {
    List<NodeName> all = world.clusterSetup().names();
    heal(() -> all, () -> all.subList(0, all.size() - world.clusterSetup().witnesses()));
  }

  /** Why the database is not protected, if all machines are present. */
  public Optional<String> findFault(List<Machine> present) {
    return present.size() < members.get().size() ? Optional.empty() : liveness(0).findFault();
  }

  /** Without a majority of the record, the owner attempts a start from time to time, in vain. */
  public void awaitEndOfStartWithoutMajority(List<Machine> present) {
    if (group.findObstacle(present, present).orElse(null) != Exemption.RECORD_WITHOUT_MAJORITY
        || present.stream().noneMatch(it -> it.scripts().runsScriptOf(ReplicatedGroup.NAME))) {
      return;
    }
    world
        .scheduler()
        .await(
            () -> world.verifier().unmetCondition(present).isEmpty(),
            world.timing().keepalive().toNanos(),
            MAJORITY_WAIT + world.limits().stop().toNanos());
  }

  /** Moves the group of a healthy cluster, and then makes its replica fail. */
  public void verify(long bound) {
    DatabaseLiveness liveness = liveness(bound);
    liveness.awaitProtection();
    if (random.nextBoolean()) {
      liveness.verifySwitchover(this::move);
    } else {
      liveness.verifyLossOfReplica();
      liveness.verifyLossOfReplicaWithUnwaitedCommits();
    }
  }

  private void move(NodeName to) {
    world.recordManualMove();
    world
        .machine(to)
        .submitCommand(new Event.OperatorCommand.Move(ReplicatedGroup.NAME, to, Duration.ZERO, ""));
  }

  private DatabaseLiveness liveness(long bound) {
    return new DatabaseLiveness(database, members.get(), dataNodes.get(), bound);
  }
}
