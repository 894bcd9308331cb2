package heartbeat4j.sim.database;

import static heartbeat4j.sim.world.Time.MILLISECOND;
import static heartbeat4j.sim.world.Time.SECOND;

import heartbeat4j.protocol.model.AdminSetting.Kind;
import heartbeat4j.protocol.model.status.Status.GroupState;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.Optional;
import java.util.Random;

/**
 * The restarts of {@code ha replica apply --restart}: a maintenance that expires, a stop and a
 * start of one server, and the end of that maintenance. The command may be killed before each step.
 */
public final class PlannedRestarts {
  static final Duration MAINTENANCE = Duration.ofSeconds(20);

  private final World world;
  private final SimulatedDatabase database;
  private final Random random;
  private boolean healed;

  public PlannedRestarts(World world, SimulatedDatabase database, Random random) {
    this.world = world;
    this.database = database;
    this.random = random;
  }

  /** In one of three runs, the operator restarts a named server from time to time. */
  public void begin() {
    if (random.nextInt(3) == 0) {
      world.scheduler().repeatRandomly(random, 30 * SECOND, () -> !healed, this::restartAny);
    }
  }

  public void heal() {
    healed = true;
  }

  private void restartAny() {
    var record = database.record();
    record
        .replica()
        .map(it -> random.nextBoolean() ? it : record.primary())
        .ifPresent(it -> restart(world.machine(it), random.nextInt(1, 8)));
  }

  /** Performs at most this many of the four steps. */
  void restart(Machine machine, int steps) {
    SimulatedServer server = database.server(machine.name());
    // The command waits until the group runs.
    if (!machine.isResponsive() || hasGroupState(machine, GroupState.STARTING)) {
      return;
    }
    world.trace(machine.name(), "OPERATOR runs ha replica apply --restart, steps: " + steps);
    setMaintenance(machine, true);
    database.schedule(
        2 * world.timing().keepalive().toNanos(),
        () -> {
          if (steps > 1 && isInMaintenance(machine) && server.isRunning()) {
            server.shutDown();
            startOnceStopped(machine, steps, 100);
          }
        });
  }

  private static boolean hasGroupState(Machine machine, GroupState state) {
    return machine.status().stream()
        .flatMap(it -> it.groups().stream())
        .anyMatch(it -> it.name().equals(ReplicatedGroup.NAME) && it.state() == state);
  }

  private void startOnceStopped(Machine machine, int steps, int pollsLeft) {
    SimulatedServer server = database.server(machine.name());
    if (steps < 3 || pollsLeft == 0 || !machine.isResponsive()) {
      return;
    }
    if (server.isRunning()) {
      database.schedule(100 * MILLISECOND, () -> startOnceStopped(machine, steps, pollsLeft - 1));
      return;
    }
    if (server.directory().data != Data.PRIMARY || hasGroupState(machine, GroupState.RUNNING)) {
      server.startByHand();
    }
    if (steps > 3) {
      database.schedule(SECOND, () -> setMaintenance(machine, false));
    }
  }

  private boolean isInMaintenance(Machine machine) {
    return database
        .member(machine.name())
        .filter(it -> it.view().settings().suspended())
        .isPresent();
  }

  private void setMaintenance(Machine machine, boolean on) {
    machine.submitCommand(
        new Event.OperatorCommand.Administer(
            Kind.MAINTENANCE,
            ReplicatedGroup.NAME.text(),
            on,
            Optional.of(MAINTENANCE).filter(_ -> on),
            "root",
            world.wallSeconds()));
  }
}
