package heartbeat4j.sim.checks;

import static heartbeat4j.sim.checks.Exemption.STATUS_IN_MAINTENANCE;
import static heartbeat4j.sim.checks.Exemption.STRAY_COPY_AFTER_TIMEOUT;
import static heartbeat4j.sim.checks.Exemption.STRAY_COPY_ON_OTHER_NODE;
import static heartbeat4j.sim.checks.Verifier.require;

import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.PhysicalDisk;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.Verdicts;
import heartbeat4j.sim.world.World;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Requires a node to report storage that someone has activated on its host while the node calls the
 * group stopped. That holds with or without a monitor, at any time, and for a disabled group too.
 */
final class StrayStorageCheck {
  private static final Set<String> STORAGE_AGENTS =
      Set.of("Filesystem", "drbddisk", "LVM", "LVM-activate", "Raid1");

  private static final long CHECK_INTERVAL = 30 * Time.SECOND;
  private static final long WAIT_AFTER_TIMEOUT = 600 * Time.SECOND;

  private record Copy(int machine, long generationStartedAt, ResourceSlot slot) {}

  private final World world;

  /** Since when each copy has been noticeable without being reported. */
  private Map<Copy, Long> unreportedSince = new HashMap<>();

  StrayStorageCheck(World world) {
    this.world = world;
  }

  void sample() {
    Map<Copy, Long> unreported = new HashMap<>();
    for (Machine machine : world.machines()) {
      for (ResourceSlot slot : findUnreportedCopies(machine)) {
        Copy copy = new Copy(machine.index(), machine.generationStartedAt(), slot);
        long since = unreportedSince.getOrDefault(copy, world.now());
        unreported.put(copy, since);
        require(
            world.now() - since <= bound(),
            "%s does not report the stray copy of %s that it has had since %s s",
            machine.name(),
            slot.resource(),
            Time.text(since));
      }
    }
    unreportedSince = unreported;
  }

  private List<ResourceSlot> findUnreportedCopies(Machine machine) {
    return slotsOf(machine)
        .filter(it -> machine.scripts().runs(it))
        .filter(it -> world.verifier().admin().wasStartedByHand(machine, it))
        .filter(it -> isStorage(it.resource()))
        .filter(it -> isSettled(machine) && isCalledStopped(machine, it))
        .filter(it -> !Verdicts.subjectsOf(machine, "stray_resource").contains(it.group().text()))
        .filter(it -> !isExempt(machine, it))
        .toList();
  }

  private static boolean isStorage(Resource resource) {
    return PhysicalDisk.mountedBy(resource).isPresent()
        || STORAGE_AGENTS.contains(resource.script())
        || (resource.script().equals("OCF")
            && resource.arguments().stream().anyMatch(STORAGE_AGENTS::contains));
  }

  private static Stream<ResourceSlot> slotsOf(Machine machine) {
    return machine.groups().stream()
        .flatMap(line ->
            IntStream.range(0, line.resources().size())
                .mapToObj(index -> new ResourceSlot(line, index)));
  }

  private boolean isSettled(Machine machine) {
    return machine.isResponsive()
        && machine.status().filter(Status::settled).isPresent()
        && world.machines().stream().allMatch(it -> it.groups().equals(machine.groups()));
  }

  private boolean isExempt(Machine machine, ResourceSlot slot) {
    long since = world.now() - WAIT_AFTER_TIMEOUT - world.limits().status().toNanos();
    boolean hasHung =
        machine.groups().stream()
            .anyMatch(it -> machine.scripts().hasFailedStatusSince(it.name(), since));
    Verifier verifier = world.verifier();
    return verifier.excuse(STATUS_IN_MAINTENANCE, !machine.admin().read().unprobed().isEmpty())
        || verifier.excuse(STRAY_COPY_ON_OTHER_NODE, !mayOwn(machine, slot.line()))
        || verifier.excuse(STRAY_COPY_AFTER_TIMEOUT, hasHung)
        || verifier.excuseUnreliableStatus(slot.group());
  }

  private static boolean mayOwn(Machine machine, Group line) {
    return line.order().size() == 1 || line.order().contains(machine.name());
  }

  /** Whether the node reports each line with this storage as stopped there. */
  private static boolean isCalledStopped(Machine machine, ResourceSlot storage) {
    List<Status.GroupView> groups = machine.status().orElseThrow().groups();
    return slotsOf(machine)
        .filter(it -> it.id().equals(storage.id()) || it.hasSameDevice(storage))
        .flatMap(it -> groups.stream().filter(group -> group.name().equals(it.group())))
        .allMatch(it -> it.state() == Status.GroupState.STOPPED && !it.claimed());
  }

  /** One interval, and a call for each resource, because a node makes one at a time. */
  private long bound() {
    long interval =
        world.checks().rules().monitors().stream()
            .mapToLong(it -> it.interval().toNanos())
            .reduce(CHECK_INTERVAL, Math::max);
    long resources = world.groups().stream().mapToLong(it -> it.resources().size()).sum();
    return interval + resources * (Time.SECOND + world.limits().status().toNanos());
  }
}
