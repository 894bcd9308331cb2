package heartbeat4j.sim.checks;

import static heartbeat4j.sim.checks.Exemption.HEARTBEAT3_STOPS_OUT_OF_ORDER;
import static heartbeat4j.sim.checks.Exemption.STOP_AFTER_FAILED_START;
import static heartbeat4j.sim.checks.Exemption.STOP_AFTER_SPLIT;
import static heartbeat4j.sim.checks.Exemption.STOP_BELOW_SHARED_RESOURCE;
import static heartbeat4j.sim.checks.Exemption.STOP_IN_PLACE;
import static heartbeat4j.sim.checks.Exemption.STOP_OF_MANUAL_COPY;
import static heartbeat4j.sim.checks.Verifier.require;

import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.NodeProgram;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.IntStream;

/**
 * Checks on one host that a resource never stops while one to its right runs. A resource is to the
 * right of those that ran to its left when it started, and of those in the line that the host has
 * recorded for its group.
 */
public final class StopOrderCheck {
  private static final Set<String> IN_PLACE =
      Set.of("IPaddr", "IPaddr2", "IPv6addr", "floatip", "MailTo", "Delay", "SendArp");

  /**
   * The last start script of a resource that did not run yet.
   *
   * @param below the resources that ran to its left
   * @param file the index in {@link #files} of the host's haresources at that time
   */
  private record Start(List<Resource> below, int file) {}

  private final World world;
  private final Machine machine;
  private final List<List<Group>> files = new ArrayList<>();
  private final Map<ResourceSlot, Start> starts = new TreeMap<>();

  public StopOrderCheck(World world, Machine machine) {
    this.world = world;
    this.machine = machine;
  }

  /** Called with the host's first haresources, and with each later one. */
  public void onFileWritten(List<Group> file) {
    files.add(file);
  }

  public void onStartedByHand(ResourceSlot slot) {
    starts.remove(slot);
  }

  void onStartLaunched(ResourceSlot slot) {
    if (!machine.scripts().runs(slot)) {
      List<Resource> below =
          IntStream.range(0, slot.index())
              .mapToObj(i -> new ResourceSlot(slot.line(), i))
              .filter(this::hasStarted)
              .map(ResourceSlot::resource)
              .toList();
      starts.put(slot, new Start(below, files.size() - 1));
    }
  }

  void onStopLaunched(GroupName group, ResourceSlot slot) {
    Resource stopping = slot.resource();
    Group recorded = machine.marks().get(group);
    starts.forEach((other, start) -> {
      Resource user = other.resource();
      boolean inLine =
          recorded != null && machine.scripts().runs(slot) && isLeftOf(stopping, user, recorded);
      boolean onTop = start.below().stream().anyMatch(stopping::isSameAs);
      require(
          !machine.scripts().runs(other)
              || !(inLine || onTop)
              || world.verifier().exemptions().excuse(findExemption(slot, user, start, inLine)),
          "%s stops %s at %s s while %s runs to its right",
          machine.name(),
          stopping,
          Time.text(world.now()),
          user);
    });
  }

  /**
   * Why the resource may stop although the user runs to its right.
   *
   * @param inLine the user is to its right in the line that the host has recorded
   */
  private Optional<Exemption> findExemption(
      ResourceSlot slot, Resource user, Start start, boolean inLine) {
    if (changesInPlace(slot.resource())) {
      return Optional.of(STOP_IN_PLACE);
    }
    if (world.kind(machine.index()) == NodeProgram.Kind.HEARTBEAT3) {
      return Optional.of(HEARTBEAT3_STOPS_OUT_OF_ORDER);
    }
    if (isShared(user, start)) {
      return Optional.of(STOP_BELOW_SHARED_RESOURCE);
    }
    if (stillDependsOn(slot.resource(), user, start)) {
      return Optional.empty();
    }
    if (!inLine) {
      return Optional.of(STOP_AFTER_SPLIT);
    }
    if (!starts.containsKey(slot)) {
      return Optional.of(STOP_OF_MANUAL_COPY);
    }
    return hasStarted(slot) ? Optional.empty() : Optional.of(STOP_AFTER_FAILED_START);
  }

  private static boolean changesInPlace(Resource resource) {
    return IN_PLACE.contains(resource.script());
  }

  private boolean hasStarted(ResourceSlot slot) {
    return machine.scripts().runs(slot) && !machine.scripts().hasFailedLastStart(slot);
  }

  /** The user was started on top of the resource, and no file has separated the two since. */
  private boolean stillDependsOn(Resource resource, Resource user, Start start) {
    return start.below().stream().anyMatch(resource::isSameAs)
        && filesSince(start).stream().noneMatch(file -> separates(file, resource, user));
  }

  /** The file names both, and has a line in which the second does not follow the first. */
  private static boolean separates(List<Group> file, Resource first, Resource second) {
    return file.stream().anyMatch(line -> indexOf(first, line) >= 0)
        && file.stream().anyMatch(it -> indexOf(second, it) >= 0 && !isLeftOf(first, second, it));
  }

  /** Several lines of a file have named it, or several groups hold it. */
  private boolean isShared(Resource user, Start start) {
    List<List<Group>> known = new ArrayList<>(filesSince(start));
    known.add(List.copyOf(machine.marks().values()));
    return known.stream()
        .anyMatch(file -> file.stream().filter(it -> indexOf(user, it) >= 0).count() > 1);
  }

  private List<List<Group>> filesSince(Start start) {
    return files.subList(start.file(), files.size());
  }

  private static boolean isLeftOf(Resource left, Resource right, Group line) {
    int index = indexOf(left, line);
    return index >= 0 && index < indexOf(right, line);
  }

  private static int indexOf(Resource resource, Group line) {
    return line.resources().stream()
        .map(it -> it.key().what())
        .toList()
        .indexOf(resource.key().what());
  }
}
