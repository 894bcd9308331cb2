package heartbeat4j.sim.faults;

import static heartbeat4j.sim.checks.Verifier.require;

import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.AdminSetting.Kind;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.AdminView;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.sim.RunFeature;
import heartbeat4j.sim.RunSpec;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Switches maintenance, standby and disabled groups on and off amid all other faults. When the
 * cluster has healed, one of the three is set again and must have exactly its documented effect.
 */
public final class AdminChaos {

  /** Each yields two settings, which together exceed what a node stores of ended ones. */
  private static final int SPARE_LINES = 17;

  private final World world;
  private final Random random;
  private final Chaos chaos;
  private final RunSpec spec;

  /** In half of the runs, this operator alone begins and ends maintenance. */
  private Optional<ManualMoves> manualMoves = Optional.empty();

  private boolean healed;

  public AdminChaos(World world, RunSpec spec, Chaos chaos) {
    this.world = world;
    this.random = new Random(spec.seed() * 0x9E3779B97F4A7C15L + 41);
    this.chaos = chaos;
    this.spec = spec;
  }

  public void begin(HostChaos reloads) {
    if (spec.has(RunFeature.MANUAL_MOVES) && !world.mayUseHeartbeat3Protocol()) {
      manualMoves = Optional.of(new ManualMoves(world, spec.seed(), reloads));
      manualMoves.get().begin();
    }
    long mean = (1 + random.nextInt(4)) * deadtime() / 2;
    world.scheduler().repeatRandomly(random, mean, () -> !healed, this::randomCommand);
  }

  private void randomCommand() {
    Machine machine = any(world.machines());
    List<AdminView.Setting> active =
        settings(machine).stream().filter(it -> mayChange(kindOf(it))).toList();
    if (random.nextInt(3) < active.size()) {
      end(machine, any(active));
      return;
    }
    Kind kind = any(Stream.of(Kind.values()).filter(this::mayChange).toList());
    String group = any(world.groups()).name().text();
    String target =
        switch (kind) {
          case MAINTENANCE -> random.nextBoolean() ? "" : group;
          case STANDBY -> any(world.machines()).name().text();
          case DISABLED -> group;
        };
    Duration time = Duration.ofNanos(deadtime() * (1 + random.nextInt(6)));
    command(machine, kind, target, true, Optional.of(time).filter(_ -> random.nextBoolean()));
  }

  private boolean mayChange(Kind kind) {
    return kind != Kind.MAINTENANCE || manualMoves.isEmpty();
  }

  private static List<AdminView.Setting> settings(Machine machine) {
    return machine.status().map(it -> it.admin().settings()).orElse(List.of());
  }

  private void end(Machine machine, AdminView.Setting setting) {
    command(machine, kindOf(setting), setting.target().orElse(""), false, Optional.empty());
  }

  private static Kind kindOf(AdminView.Setting setting) {
    return Kind.valueOf(setting.kind().constant().orElseThrow().name());
  }

  private void command(Machine on, Kind kind, String target, boolean set, Optional<Duration> time) {
    world.trace(on.name(), "OPERATOR %s %s %s %s".formatted(kind, target, set, time));
    on.submitCommand(
        new Event.OperatorCommand.Administer(kind, target, set, time, "root", world.wallSeconds()));
  }

  /**
   * The operator ends what any node shows, until no disk has a setting left. That must still hold
   * one heartbeat interval after the last command, because an earlier heartbeat may be in flight.
   */
  public void heal(long bound) {
    healed = true;
    manualMoves.ifPresent(ManualMoves::heal);
    await(
        bound,
        "the settings do not end",
        () -> {
          boolean noneShown = world.machines().stream().allMatch(it -> settings(it).isEmpty());
          for (Machine machine : world.machines()) {
            settings(machine).forEach(it -> end(machine, it));
          }
          return noneShown
              && world.machines().stream().allMatch(it -> it.admin().activeSettings().isEmpty());
        });
  }

  /** Checks the effect of one random setting. Begins and ends in a healthy cluster. */
  public void verifyRandomSetting(Runnable awaitLiveness, long bound) {
    if (world.mayUseHeartbeat3Protocol()) {
      return;
    }
    switch (any(List.of(Kind.values()))) {
      case MAINTENANCE -> verifyMaintenance(bound);
      case STANDBY -> verifyStandby(bound);
      case DISABLED -> verifyDisable(bound);
    }
    if (new Random(spec.seed() * 0x9E3779B97F4A7C15L + 43).nextInt(8) == 0) {
      verifyEndedSettingStaysOff(bound);
    }
    heal(bound);
    awaitLiveness.run();
  }

  /** The setting is ended while a node is down, and so are more settings than a node stores. */
  private void verifyEndedSettingStaysOff(long bound) {
    Machine absent = any(world.machines());
    List<Machine> present = world.others(absent);
    List<Group> file = world.groups();
    List<Group> longer = new ArrayList<>(file);
    String node = file.getFirst().preferredNode().text();
    IntStream.range(0, SPARE_LINES).forEach(i -> longer.add(World.group(node, "spare" + i)));
    chaos.keepOff(List.of(absent));
    world.trace(absent.name(), "POWER CUT");
    absent.powerCut();
    Machine machine = any(present);
    present.forEach(it -> it.reload(longer));
    await(
        bound,
        "the setting does not end while %s is down".formatted(absent.name()),
        () -> {
          settings(machine).forEach(it -> end(machine, it));
          return present.stream().allMatch(it -> it.admin().activeSettings().isEmpty());
        });
    for (Group spare : longer.subList(file.size(), longer.size())) {
      command(machine, Kind.DISABLED, spare.name().text(), false, Optional.empty());
      command(machine, Kind.MAINTENANCE, spare.name().text(), false, Optional.empty());
    }
    runForDeadtimes(2);
    present.forEach(it -> it.reload(file));
    chaos.keepOff(List.of());
    rebootAll();
    await(
        bound,
        "%s keeps a setting that was ended".formatted(absent.name()),
        () -> {
          for (Machine other : present) {
            List<AdminSetting.SettingKey> on = other.admin().activeSettings();
            require(on.isEmpty(), "%s brings back %s", absent.name(), on);
          }
          return absent.admin().activeSettings().isEmpty();
        });
  }

  /** The operator stops a group by hand, and may start it on another node, or a part of it. */
  private void verifyMaintenance(long bound) {
    Group group = any(world.groups());
    set(Kind.MAINTENANCE, "", bound);
    runForDeadtimes(2);
    long launches = world.verifier().admin().launches();
    for (Machine machine : world.machines()) {
      if (machine.scripts().runsAll(group.name())) {
        world.trace(machine.name(), "OPERATOR stops " + group.name());
        for (int i = group.resources().size() - 1; i >= 0; i--) {
          machine.scripts().crash(group.name(), i, false);
        }
      }
    }
    runForDeadtimes(1);
    Machine other = any(world.eligibleOwners(group));
    for (int i = 0, count = random.nextInt(group.resources().size() + 1); i < count; i++) {
      world.trace(other.name(), "OPERATOR starts " + group.resources().get(i));
      other.scripts().startByHand(new ResourceSlot(group, i));
    }
    runForDeadtimes(3);
    require(
        world.verifier().admin().launches() == launches,
        "a script ran during maintenance, before %s s",
        Time.text(world.now()));
  }

  private void verifyStandby(long bound) {
    Machine node = any(world.machines());
    set(Kind.STANDBY, node.name().text(), bound);
    BooleanSupplier moved =
        () ->
            node.scripts().active().isEmpty()
                && world.groups().stream().allMatch(it -> runsWithout(node, it));
    await(bound, "the groups do not leave " + node.name(), moved);
    rebootAll();
    await(bound, "standby of %s is lost in a reboot".formatted(node.name()), moved);
  }

  private boolean runsWithout(Machine node, Group group) {
    return world.eligibleOwners(group).stream().allMatch(it -> it == node)
        || world.others(node).stream().anyMatch(it -> it.scripts().runsAll(group.name()));
  }

  private void verifyDisable(long bound) {
    Group group = any(world.groups());
    set(Kind.DISABLED, group.name().text(), bound);
    BooleanSupplier stopped =
        () -> world.groups().stream().allMatch(it -> it.equals(group) ? isStopped(it) : runs(it));
    await(bound, "not only %s is stopped".formatted(group.name()), stopped);
    rebootAll();
    await(bound, "%s is not disabled after a reboot".formatted(group.name()), stopped);
  }

  private boolean runs(Group group) {
    return world.machines().stream().anyMatch(it -> it.scripts().runsAll(group.name()));
  }

  /** Whether the group is stopped everywhere, apart from resources that another line needs. */
  private boolean isStopped(Group group) {
    List<Resource> needed =
        world.groups().stream()
            .filter(it -> !it.equals(group))
            .flatMap(it -> it.resources().stream())
            .toList();
    return world.machines().stream()
        .flatMap(it -> it.scripts().active().stream())
        .allMatch(it -> needed.stream().anyMatch(it.resource()::isSameAs));
  }

  private void rebootAll() {
    world.trace("world", "POWER CUT");
    world.machines().forEach(Machine::powerCut);
    world.machines().forEach(chaos::start);
  }

  private void set(Kind kind, String target, long bound) {
    command(any(world.machines()), kind, target, true, Optional.empty());
    await(
        bound,
        "not all nodes store " + kind,
        () -> world.machines().stream().allMatch(it -> it.admin().activeSettings().size() == 1));
  }

  private void await(long bound, String failure, BooleanSupplier reached) {
    boolean inTime = world.scheduler().await(reached, world.timing().keepalive().toNanos(), bound);
    require(inTime, "%s, at %s s", failure, Time.text(world.now()));
  }

  private void runForDeadtimes(int deadtimes) {
    world.scheduler().runUntil(world.now() + deadtimes * deadtime());
  }

  private long deadtime() {
    return world.timing().deadtime().toNanos();
  }

  private <T> T any(List<T> choice) {
    return choice.get(random.nextInt(choice.size()));
  }
}
