package heartbeat4j.sim.checks;

import static heartbeat4j.sim.checks.Exemption.KEPT_BY_OUTDATED_NODE;
import static heartbeat4j.sim.checks.Verifier.require;

import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.ResourceSlot;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks the volume that each start really uses. It fails if a machine that was skipped by a change
 * starts a removed resource or an old volume, after it has received a heartbeat from a machine that
 * has the change. A resource that it ran at that time may start again.
 */
public final class OutdatedNodeCheck {
  private final World world;

  /** For each machine that has been told about a change that it lacks, what it ran then. */
  private final Map<Integer, Set<ResourceSlot>> informed = new TreeMap<>();

  /**
   * Cleared while packets are delayed or files are edited by hand, which hides the newest state.
   */
  private boolean enabled = true;

  OutdatedNodeCheck(World world) {
    this.world = world;
  }

  public void setEnabled(boolean on) {
    enabled = on;
    informed.clear();
  }

  void onHeartbeatReceived(Machine by, Machine from) {
    if (!enabled) {
      return;
    }
    if (!world.changes().isOutdated(by)) {
      informed.remove(by.index());
    } else if (world.changes().hasNewestChangeSince(from, by.startedAt())) {
      informed.computeIfAbsent(by.index(), _ -> by.scripts().active());
    }
  }

  void onStartLaunched(Machine machine, ResourceSlot slot) {
    Resource resource = slot.resource();
    int volume = world.changes().volumeOn(machine, resource);
    Set<ResourceSlot> kept = informed.get(machine.index());
    if (kept == null || !world.changes().isOutdated(machine)) {
      return;
    }
    boolean configured =
        world.groups().stream().flatMap(it -> it.resources().stream()).anyMatch(resource::isSameAs);
    require(
        configured || world.verifier().excuse(KEPT_BY_OUTDATED_NODE, kept.contains(slot)),
        "the outdated node %s starts the removed resource %s at %s s",
        machine.name(),
        resource,
        Time.text(world.now()));
    require(
        volume == world.changes().newestVolume(resource)
            || world.verifier().excuse(KEPT_BY_OUTDATED_NODE, kept.contains(slot)),
        "the outdated node %s starts %s on the old volume %d at %s s",
        machine.name(),
        resource,
        volume,
        Time.text(world.now()));
  }
}
