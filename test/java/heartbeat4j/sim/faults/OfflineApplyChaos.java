package heartbeat4j.sim.faults;

import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.sim.world.Haresources;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;

/**
 * An operator who runs {@code ha apply --skip-offline} and {@code ha apply --undo}. A node that is
 * off misses these changes, and returns with its old haresources. It gets the newest file only from
 * a later command, at the latest after the healing.
 */
public final class OfflineApplyChaos {

  private final World world;
  private final Chaos chaos;
  private final HostChaos reloads;
  private final ServiceChaos services;
  private final Random random;
  private final Haresources editor;

  /** Set by a change and cleared by its undo, of which there is only one. */
  private Optional<List<Group>> previous = Optional.empty();

  public OfflineApplyChaos(
      World world, long seed, Chaos chaos, HostChaos reloads, ServiceChaos services) {
    this.world = world;
    this.chaos = chaos;
    this.reloads = reloads;
    this.services = services;
    random = new Random(seed * 0x9E3779B97F4A7C15L + 53);
    editor = reloads.editor();
  }

  public void begin() {
    world.verifier().outdatedNodes().setEnabled(false);
    if (random.nextBoolean()) {
      world
          .scheduler()
          .repeatRandomly(random, 4 * deadtime(), () -> !reloads.isHealed(), this::act);
    }
  }

  /** Call after the last edit has reached all machines. */
  public void heal() {
    world.machines().forEach(world.changes()::recordNewestChange);
  }

  private void act() {
    switch (random.nextInt(4)) {
      case 0 -> apply("REPAIR", world.groups());
      case 1 -> {
        previous.ifPresent(file -> applyNew("UNDO", file));
        previous = Optional.empty();
      }
      default -> {
        Machine absent = world.machines().get(random.nextInt(world.machines().size()));
        world.trace(absent.name(), "POWER CUT");
        absent.powerCut();
        world.scheduler().schedule(random.nextLong(2 * deadtime()), this::change);
        world
            .scheduler()
            .schedule(random.nextLong(deadtime(), 6 * deadtime()), () -> chaos.start(absent));
      }
    }
  }

  private void change() {
    if (!reloads.isHealed()) {
      previous = Optional.of(world.groups());
      applyNew("APPLY", editor.edit(world.groups()));
    }
  }

  private void applyNew(String command, List<Group> file) {
    world.changes().beginChange();
    apply(command, file);
  }

  /** Unlike the command, it does not wait until the absent nodes are declared dead. */
  private void apply(String command, List<Group> file) {
    services.monitorNewLines(file);
    List<Machine> skipped = new ArrayList<>();
    for (Machine machine : world.machines()) {
      if (machine.daemonRuns()) {
        world.trace(
            machine.name(), command + " " + file.stream().map(Group::toHaresourcesLine).toList());
        world.changes().apply(machine, file);
      } else {
        skipped.add(machine);
      }
    }
    reloads.setOutdated(skipped);
  }

  private long deadtime() {
    return world.timing().deadtime().toNanos();
  }
}
