package heartbeat4j.sim.faults;

import heartbeat4j.protocol.model.AdminSetting.Kind;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.AdminView;
import heartbeat4j.protocol.model.status.SettingKind;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.sim.world.EngineProgram;
import heartbeat4j.sim.world.Haresources;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.Row;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * An operator who, amid all other faults, puts a group or the cluster into maintenance, moves
 * services and disks by hand, and regroups the lines of haresources. {@code GuaranteeCheck} fails
 * the run if the cluster then starts a second copy.
 *
 * <p>The operator follows the manual: a resource is moved only while every node has it in
 * maintenance, and a manual copy is stopped again where it would be neither probed nor fenced, or
 * would be probed without the resources to its left.
 */
final class ManualMoves {
  /** A resource that the operator has started, until its host has probed it. */
  private record Copy(Machine host, ResourceSlot slot) {}

  private final World world;
  private final Random random;
  private final HostChaos reloads;
  private final Haresources editor;
  private final List<Copy> copies = new ArrayList<>();

  /** Set by the first command to end the current maintenance, cleared when all have probed. */
  private boolean ending;

  private boolean healed;

  ManualMoves(World world, long seed, HostChaos reloads) {
    this.world = world;
    this.random = new Random(seed * 0x9E3779B97F4A7C15L + 144);
    this.reloads = reloads;
    this.editor = new Haresources(random, world.clusterSetup());
  }

  void begin() {
    long mean = world.timing().deadtime().toNanos() / (1 + random.nextInt(4));
    world.scheduler().repeatRandomly(random, mean, () -> !healed, this::act);
    world.verifier().admin().beforeLaunch(this::stopUnprotectedCopies);
  }

  /** The caller ends the maintenance. */
  void heal() {
    healed = true;
    ending = true;
  }

  private void act() {
    stopUnprotectedCopies();
    if (world.machines().stream().allMatch(ManualMoves::hasProbed)) {
      ending = false;
      String group = any(world.groups()).name().text();
      command(any(world.machines()), random.nextInt(4) == 0 ? "" : group, true);
      return;
    }
    int choice = random.nextInt(10);
    if (choice < (copies.isEmpty() ? 2 : 6)) {
      regroup();
    } else if (choice < 9 && !ending) {
      move();
    } else {
      end();
    }
  }

  /** Most edits concern a resource that was moved. Some nodes reload at once, the rest later. */
  private void regroup() {
    Resource resource =
        copies.isEmpty() || random.nextInt(4) == 0
            ? any(any(world.groups()).resources())
            : any(copies).slot().resource();
    for (int i = random.nextInt(world.machines().size()); i >= 0; i--) {
      reloads.reloadOne(file -> editor.regroup(file, resource));
    }
  }

  private void end() {
    ending = true;
    Machine machine = any(world.machines());
    List<AdminView.Setting> settings =
        admin(machine).stream()
            .flatMap(it -> it.settings().stream())
            .filter(it -> it.kind().is(SettingKind.MAINTENANCE))
            .toList();
    if (!settings.isEmpty()) {
      command(machine, any(settings).target().orElse(""), false);
    }
  }

  private void command(Machine machine, String target, boolean on) {
    world.trace(machine.name(), "OPERATOR MAINTENANCE %s %s".formatted(target, on));
    machine.submitCommand(
        new Event.OperatorCommand.Administer(
            Kind.MAINTENANCE, target, on, Optional.empty(), "root", world.wallSeconds()));
  }

  /** Moves a resource, after those to its left, to any host that may run its line. */
  private void move() {
    List<Predicate<ResourceSlot>> rules =
        world.machines().stream().map(this::inMaintenanceOn).toList();
    List<ResourceSlot> movable =
        world.groups().stream()
            .flatMap(ManualMoves::slots)
            .filter(it -> !it.isAddress() && rules.stream().allMatch(rule -> rule.test(it)))
            .toList();
    if (movable.isEmpty()) {
      return;
    }
    ResourceSlot slot = any(movable);
    Machine host = any(world.eligibleOwners(slot.line()));
    List<ResourceSlot> missing = stoppedDependencies(host, slot);
    if (host.isResponsive() && movable.containsAll(missing)) {
      missing.forEach(it -> move(it, host));
      move(slot, host);
    }
  }

  /** The services and disks to the left of the resource that do not run on the host. */
  private static List<ResourceSlot> stoppedDependencies(Machine host, ResourceSlot slot) {
    return lines(host, slot.resource()).stream()
        .flatMap(line -> slots(line).takeWhile(it -> !it.id().equals(slot.id())))
        .filter(it -> !it.isAddress() && !host.scripts().runs(it))
        .toList();
  }

  private void move(ResourceSlot slot, Machine host) {
    world.trace(host.name(), "OPERATOR moves %s here".formatted(slot.resource()));
    world.machines().forEach(it -> stop(it, slot));
    host.scripts().startByHand(slot);
    copies.add(new Copy(host, slot));
  }

  /** The resources that the node shows in maintenance; a stopped daemon must have stored it. */
  private Predicate<ResourceSlot> inMaintenanceOn(Machine machine) {
    if (machine.isSuspended()
        || machine.admin().activeSettings().stream()
            .noneMatch(it -> it.kind() == Kind.MAINTENANCE)) {
      return _ -> false;
    }
    if (!machine.daemonRuns()) {
      return _ -> true;
    }
    List<String> unmanaged =
        admin(machine).filter(it -> !it.probing()).map(AdminView::unmanaged).orElse(List.of());
    return slot -> {
      List<String> names =
          lines(machine, slot.resource()).stream().map(it -> it.name().text()).toList();
      boolean starting = machine.scripts().active().contains(slot) && !machine.scripts().runs(slot);
      return !starting && !names.isEmpty() && unmanaged.containsAll(names);
    };
  }

  private static Stream<ResourceSlot> slots(Group line) {
    return IntStream.range(0, line.resources().size()).mapToObj(i -> new ResourceSlot(line, i));
  }

  private void stopUnprotectedCopies() {
    for (Copy copy : List.copyOf(copies)) {
      Machine host = copy.host();
      if (hasProbed(host)) {
        copies.remove(copy);
      } else if (lines(host, copy.slot().resource()).isEmpty()
          || (ending && (mayEscapeProbe(host) || hasBootedUnnoticed(host)))
          || (ending && !stoppedDependencies(host, copy.slot()).isEmpty())) {
        copies.remove(copy);
        if (!isManagedAgain(copy) && !hasLeftMaintenanceOnItsOwner(copy)) {
          world.trace(host.name(), "OPERATOR stops " + copy.slot().resource());
          stop(host, copy.slot());
        }
      }
    }
  }

  /** Whether the copy's group has left maintenance and runs there, while other groups have not. */
  private static boolean isManagedAgain(Copy copy) {
    Machine host = copy.host();
    return lines(host, copy.slot().resource()).stream()
        .map(Group::name)
        .filter(
            group -> admin(host).filter(it -> !it.unmanaged().contains(group.text())).isPresent())
        .anyMatch(host.scripts()::runsAll);
  }

  /** The owner may have probed the copy already, and would not notice a manual stop. */
  private static boolean hasLeftMaintenanceOnItsOwner(Copy copy) {
    Machine host = copy.host();
    List<GroupName> names = lines(host, copy.slot().resource()).stream().map(Group::name).toList();
    return host.admin().activeSettings().stream().noneMatch(it -> it.kind() == Kind.MAINTENANCE)
        && host.status().stream()
            .flatMap(it -> it.groups().stream())
            .filter(it -> it.claimed() && names.contains(it.name()))
            .anyMatch(it -> host.scripts().runsAll(it.name()));
  }

  /** Whether maintenance may end although this host is neither probed nor fenced. */
  private boolean mayEscapeProbe(Machine host) {
    boolean fences = Row.of(world) == Row.FENCING;
    return world.others(host).stream()
        .flatMap(it -> it.program().stream())
        .flatMap(it ->
            it instanceof EngineProgram ours ? ours.engine().peers().stream() : Stream.empty())
        .filter(it -> it.name().equals(host.name()))
        .anyMatch(it -> it.hasShutDownCleanly() || (!fences && !it.isAlive()));
  }

  /** Whether a node that can start resources has had no sign of the host since it was fenced. */
  private boolean hasBootedUnnoticed(Machine host) {
    return world.others(host).stream()
        .filter(it -> world.verifier().reception().isSilentSinceFenced(it, host))
        .flatMap(it -> it.status().stream())
        .anyMatch(it -> it.quorum().map(Status.Quorate::present).orElse(true));
  }

  /** To the daemon, this is the same as a crash of the service. */
  private void stop(Machine machine, ResourceSlot slot) {
    world.allLines().stream()
        .flatMap(line -> slots(world.group(line.name())))
        .filter(it -> it.id().equals(slot.id()))
        .forEach(it -> machine.scripts().crash(it.group(), it.index(), false));
    machine.scripts().removeWithoutScript(slot);
  }

  private static boolean hasProbed(Machine machine) {
    return machine.admin().read().unprobed().isEmpty();
  }

  private static List<Group> lines(Machine machine, Resource resource) {
    return machine.groups().stream()
        .filter(line -> line.resources().stream().anyMatch(resource::isSameAs))
        .toList();
  }

  private static Optional<AdminView> admin(Machine machine) {
    return machine.status().map(it -> it.admin());
  }

  private <T> T any(List<T> choice) {
    return choice.get(random.nextInt(choice.size()));
  }
}
