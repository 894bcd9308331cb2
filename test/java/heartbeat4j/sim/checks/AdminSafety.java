package heartbeat4j.sim.checks;

import static heartbeat4j.sim.checks.Exemption.ADDRESS_IN_MAINTENANCE;
import static heartbeat4j.sim.checks.Exemption.EARLIER_VERSION;
import static heartbeat4j.sim.checks.Exemption.SETTING_POSTPONED;
import static heartbeat4j.sim.checks.Exemption.STANDBY_WITH_HELD_DISK;
import static heartbeat4j.sim.checks.Verifier.require;

import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.AdminSetting.Kind;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.sim.world.AdminDisk;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Checks that a node starts nothing against an administrative setting that it has stored. A start
 * is decided at the preceding status call, so only older settings count. Settings do not apply if a
 * peer may use the Heartbeat 3 protocol.
 */
public final class AdminSafety {
  private final World world;
  private final Map<String, Long> lastLaunch = new TreeMap<>();
  private final Set<String> startedByHand = new TreeSet<>();
  private final Set<String> probedSinceManualStart = new TreeSet<>();
  private long launches;
  private Runnable beforeLaunch = () -> {};

  AdminSafety(World world) {
    this.world = world;
  }

  /** How many scripts have been launched on all machines. */
  public long launches() {
    return launches;
  }

  /** Lets a simulated operator act before any script is launched. */
  public void beforeLaunch(Runnable operator) {
    beforeLaunch = operator;
  }

  public void onStartedByHand(Machine machine, ResourceSlot slot) {
    startedByHand.add(key(machine, slot));
    probedSinceManualStart.remove(key(machine, slot));
  }

  /** An unknown status counts as a probe only once maintenance has been turned off. */
  public void onStatusCall(Machine machine, GroupName group, ResourceSlot slot, boolean unknown) {
    if (!wasStartedByHand(machine, slot)) {
      return;
    }
    boolean inMaintenance =
        wasInMaintenance(machine, group, world.now()) || machine.admin().isInMaintenance(slot);
    if (!(unknown && inMaintenance)) {
      probedSinceManualStart.add(key(machine, slot));
    }
  }

  public boolean wasStartedByHand(Machine machine, ResourceSlot slot) {
    return startedByHand.contains(key(machine, slot));
  }

  /** Whether an operator has started the resource, and maintenance has not ended there since. */
  public boolean isUnknownToDaemon(Machine machine, ResourceSlot slot) {
    return wasStartedByHand(machine, slot) && !machine.admin().read().unprobed().isEmpty();
  }

  void onScriptLaunched(Machine machine, GroupName group, ResourceSlot slot, Verb verb) {
    beforeLaunch.run();
    launches++;
    if (verb == Verb.START || (verb == Verb.STOP && !isPrecautionaryStop(machine, slot))) {
      startedByHand.remove(key(machine, slot));
    }
    String key = Acquisitions.key(machine, group);
    if (verb == Verb.STATUS) {
      lastLaunch.put(key, world.now());
    }
    if (verb != Verb.START || machine.admin().activeSettings().isEmpty()) {
      return;
    }
    long decided = lastLaunch.getOrDefault(key, 0L);
    AdminDisk disk = machine.admin();
    String target = target(machine, group);
    boolean postponed =
        isAnyUnmanaged(machine, TiedLines.sharingResourcesOrNode(machine.groups(), slot.line()));
    // Maintenance cancels a waiting start, but a withdrawn address is restored without a status.
    boolean isAddress = slot.resource().script().equals("IPaddr");
    boolean maintenance = wasInMaintenance(machine, group, isAddress ? decided : world.now());
    boolean disabled = disk.wasActiveBefore(Kind.DISABLED, target, decided);
    boolean standby = disk.wasActiveBefore(Kind.STANDBY, machine.name().text(), decided);
    boolean held =
        TiedLines.sharingResourcesOrNode(machine.groups(), slot.line()).stream()
            .anyMatch(it -> machine.heldDisks().contains(it.name()));
    Verifier verifier = world.verifier();
    require(
        !(maintenance || disabled || standby)
            || verifier.excuse(SETTING_POSTPONED, postponed && !maintenance && !disabled)
            || verifier.excuse(STANDBY_WITH_HELD_DISK, held && !maintenance && !disabled)
            || verifier.excuse(ADDRESS_IN_MAINTENANCE, postponed && slot.isAddress())
            || verifier.excuse(EARLIER_VERSION, world.mayUseHeartbeat3Protocol()),
        "%s starts %s at %s s against %s",
        machine.name(),
        slot.resource(),
        Time.text(world.now()),
        disk.activeSettings());
  }

  /** One unknown status makes the daemon stop the whole line, without having found the resource. */
  private boolean isPrecautionaryStop(Machine machine, ResourceSlot slot) {
    return machine.scripts().hasUnknownStatus(slot.line())
        && !probedSinceManualStart.contains(key(machine, slot));
  }

  private static boolean wasInMaintenance(Machine machine, GroupName group, long time) {
    AdminDisk disk = machine.admin();
    return disk.wasActiveBefore(Kind.MAINTENANCE, AdminSetting.CLUSTER, time)
        || disk.wasActiveBefore(Kind.MAINTENANCE, target(machine, group), time);
  }

  private static String key(Machine machine, ResourceSlot slot) {
    return machine.name() + " " + slot.id();
  }

  private static String target(Machine machine, GroupName group) {
    String first = Resource.parse(group.text()).key().what();
    long lines =
        machine.groups().stream().filter(it -> new ResourceSlot(it, 0).id().equals(first)).count();
    return lines > 1 ? "=" + group : first;
  }

  /** Whether the machine has the line disabled, or an earlier one with some of its resources. */
  boolean isDisabled(Machine machine, Group line) {
    return machine.admin().isDisabled(line)
        || machine.groups().stream()
            .filter(it -> machine.admin().isDisabled(it) && !world.groups().contains(it))
            .anyMatch(it -> TiedLines.shareResource(it, line));
  }

  /**
   * Whether one of the lines is in maintenance, or has yet to be probed after it, according to the
   * machine's disk and the heartbeats that it has received.
   */
  boolean isAnyUnmanaged(Machine machine, List<Group> lines) {
    Set<String> targets = new TreeSet<>(machine.admin().read().unprobed());
    for (Body.Status heartbeat : world.verifier().heartbeats().receivedBy(machine)) {
      heartbeat.admin().ifPresent(it -> targets.addAll(it.unprobedOwned()));
      heartbeat.admin().ifPresent(it -> targets.addAll(it.unprobedOthers()));
    }
    return lines.stream().anyMatch(it -> machine.admin().isAmongMaintenanceTargets(it, targets));
  }
}
