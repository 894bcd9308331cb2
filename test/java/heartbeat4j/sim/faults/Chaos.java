package heartbeat4j.sim.faults;

import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.sim.database.ReplicatedGroup;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.List;
import java.util.Random;

/**
 * Injects the basic faults (crashes, link cuts, pauses, suspends and operator commands) until the
 * cluster is healed, and restarts daemons.
 */
public final class Chaos {
  private final World world;
  private final Random random;
  private final Cuts cuts;
  private boolean healed;
  private boolean ending;
  private long restarts;
  private List<Machine> off = List.of();
  private long timedMovesEnd;

  public Chaos(World world, Random random) {
    this.world = world;
    this.random = random;
    this.cuts = new Cuts(world, random);
  }

  /** How many daemons were started. */
  public long restarts() {
    return restarts;
  }

  /** When the last time-limited move expires, if it was carried out at once. */
  public long timedMovesEnd() {
    return timedMovesEnd;
  }

  public void begin() {
    world.whenExited(machine -> startLater(machine, world.faults().downLength()));
    world.whenFenced(this::startAgain);
    // With a long initdead, a later start would miss most of the faults.
    long latest =
        2 * Math.min(world.timing().initdead().toNanos(), 3 * world.timing().deadtime().toNanos());
    for (Machine machine : world.machines()) {
      long delay = random.nextBoolean() ? 0 : random.nextLong(latest);
      world.scheduler().schedule(delay, () -> start(machine));
    }
    scheduleFault(world.faults().crashMean(), this::crashMachine);
    scheduleFault(world.faults().daemonCrashMean(), this::crashDaemon);
    scheduleFault(
        world.faults().cutMean(),
        world.clusterSetup().isMultiNode() ? this::cutMultiNode : this::cutPair);
    scheduleFault(world.faults().pauseMean(), this::pause);
    scheduleFault(world.faults().suspendMean(), this::suspend);
    scheduleFault(world.faults().operatorMean(), this::runOperatorCommand);
  }

  /** Stops injecting faults. */
  public void end() {
    healed = true;
  }

  /** From now on, a daemon that exits is restarted at once. */
  public void restartOnExit() {
    world.whenExited(this::start);
  }

  /** Stops restarting daemons. */
  public void stopRestarting() {
    ending = true;
    world.whenExited(_ -> {});
  }

  public void scheduleFault(long mean, Runnable fault) {
    if (mean == 0 || healed) {
      return;
    }
    long delay = (long) (-Math.log(1 - random.nextDouble()) * mean);
    world
        .scheduler()
        .schedule(
            delay,
            () -> {
              if (!healed) {
                fault.run();
                scheduleFault(mean, fault);
              }
            });
  }

  public Machine anyMachine() {
    return world.machines().get(random.nextInt(world.machines().size()));
  }

  private long jitter(long length) {
    return (long) (length * (0.1 + 1.8 * random.nextDouble()));
  }

  /** Keeps these machines off until the next call, even if a start was scheduled. */
  public void keepOff(List<Machine> machines) {
    off = List.copyOf(machines);
  }

  public void start(Machine machine) {
    if (!machine.daemonRuns() && !ending && !off.contains(machine)) {
      restarts++;
      machine.start();
    }
  }

  private void startLater(Machine machine, long length) {
    if (!healed) {
      world.scheduler().schedule(jitter(length), () -> start(machine));
    }
  }

  /** A fenced machine always boots again, also after healing. */
  private void startAgain(Machine machine) {
    world.scheduler().schedule(jitter(world.faults().downLength()), () -> start(machine));
  }

  private void crashMachine() {
    List<Machine> victims = random.nextInt(6) == 0 ? severalMachines() : List.of(anyMachine());
    for (Machine machine : victims) {
      world.trace(machine.name(), "POWER CUT");
      machine.powerCut();
      if (random.nextInt(10) == 0) {
        machine.loseGeneration();
      }
      startLater(machine, world.faults().downLength());
    }
  }

  private List<Machine> severalMachines() {
    return world.clusterSetup().isMultiNode()
        ? world.machines().stream().filter(_ -> random.nextBoolean()).toList()
        : world.machines();
  }

  private void crashDaemon() {
    Machine machine = anyMachine();
    world.trace(machine.name(), "DAEMON CRASH");
    machine.crashDaemon();
    startLater(machine, world.faults().downLength());
  }

  private void cutMultiNode() {
    cuts.cut(world.now() + jitter(world.faults().cutLength()));
  }

  private void cutPair() {
    int from = random.nextInt(2);
    int to = 1 - from;
    boolean oneWay = random.nextDouble() < world.faults().oneWay();
    boolean allLinks = random.nextBoolean();
    long until = world.now() + jitter(world.faults().cutLength());
    world.trace(
        "network",
        "CUT %d->%d %s %s until %s"
            .formatted(
                from,
                to,
                oneWay ? "one way" : "both ways",
                allLinks ? "all links" : "one link",
                Time.text(until)));
    for (int link = 0; link < world.linkCount(); link++) {
      if (allLinks || link == 0) {
        world.network().cut(from, to, link, until);
        if (!oneWay) {
          world.network().cut(to, from, link, until);
        }
      }
    }
  }

  private void pause() {
    Machine machine = anyMachine();
    world.trace(machine.name(), "PAUSE");
    machine.pause();
    world
        .scheduler()
        .schedule(
            jitter(world.faults().pauseLength()),
            () -> {
              world.trace(machine.name(), "RESUME");
              machine.resume();
            });
  }

  private void suspend() {
    Machine machine = anyMachine();
    world.trace(machine.name(), "SUSPEND");
    machine.suspend();
    world
        .scheduler()
        .schedule(
            jitter(world.faults().pauseLength()),
            () -> {
              world.trace(machine.name(), "WAKES UP");
              machine.wakeUp();
            });
  }

  private void runOperatorCommand() {
    Machine machine = anyMachine();
    if (world.clusterSetup().isMultiNode() && random.nextInt(3) == 0) {
      move(machine);
      return;
    }
    int choice = random.nextInt(8);
    world.trace(machine.name(), "OPERATOR " + choice);
    switch (choice) {
      case 0 -> machine.shutdown();
      case 1, 2, 3 ->
          machine.submitCommand(
              new Event.OperatorCommand.Standby(Holdings.values()[1 + random.nextInt(3)]));
      case 4 -> {
        for (Machine each : world.machines()) {
          each.submitCommand(new Event.OperatorCommand.Standby(Holdings.ALL));
        }
      }
      case 5 -> machine.submitCommand(new Event.OperatorCommand.Takeover("failback"));
      default ->
          machine.submitCommand(
              new Event.OperatorCommand.Takeover(Holdings.values()[1 + random.nextInt(3)].word()));
    }
  }

  /** Moves a group to any node, even a dead one or a witness, permanently or for a time. */
  private void move(Machine asked) {
    GroupName group = world.groups().get(random.nextInt(world.groups().size())).name();
    NodeName to = anyMachine().name();
    Duration left = Duration.ofSeconds(random.nextBoolean() ? 0 : 1 + random.nextInt(90));
    world.trace(asked.name(), "OPERATOR moves %s to %s for %s".formatted(group, to, left));
    Runnable submit =
        () -> {
          timedMovesEnd = Math.max(timedMovesEnd, world.now() + left.toNanos());
          asked.submitCommand(new Event.OperatorCommand.Move(group, to, left, "simulated"));
        };
    if (world.database().isEmpty() || !group.equals(ReplicatedGroup.NAME)) {
      submit.run();
      return;
    }
    world
        .database()
        .get()
        .prepareMove(
            asked,
            to,
            result -> {
              if (result == ReplicationRequest.Result.SUCCEEDED) {
                submit.run();
              }
            });
  }
}
