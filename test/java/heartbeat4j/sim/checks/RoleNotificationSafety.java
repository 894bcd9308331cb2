package heartbeat4j.sim.checks;

import static heartbeat4j.sim.checks.Verifier.require;

import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Role;
import heartbeat4j.sim.sabotage.Sabotage;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.NodeProgram;
import heartbeat4j.sim.world.World;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks the role notifications sent to operators' scripts: each reports a real change, or repeats
 * MASTER as {@link RepeatedMasterCheck} allows, and once the cluster has settled the last one
 * matches what runs.
 */
public final class RoleNotificationSafety {
  private final World world;
  private final RepeatedMasterCheck repeatedMasters;
  private final Map<String, Role> lastRoles = new TreeMap<>();

  RoleNotificationSafety(World world, RepeatedMasterCheck repeatedMasters) {
    this.repeatedMasters = repeatedMasters;
    this.world = world;
  }

  public void onRoleNotified(Machine machine, Action.NotifyRole notification) {
    String key = Acquisitions.key(machine, notification.group());
    if (world.sabotage() == Sabotage.RELEASE_IS_NOT_NOTIFIED
        && notification.role() == Role.BACKUP) {
      return;
    }
    Optional<Role> before = Optional.ofNullable(lastRoles.put(key, notification.role()));
    require(
        notification.before().isEmpty()
            || (notification.before().equals(before)
                && (notification.role() != before.get() || notification.role() == Role.MASTER)),
        "%s tells that it is %s for %s, having been %s, and before it told %s",
        machine.name(),
        notification.role(),
        notification.group(),
        notification.before().map(Role::name).orElse("nothing"),
        before.map(Role::name).orElse("nothing"));
    if (notification.before().equals(Optional.of(notification.role()))) {
      repeatedMasters.onRepeated(machine, notification.group());
    }
  }

  /** After a clean exit, the last notification for each group, if any, must be STOP. */
  public void onDaemonExited(Machine machine) {
    for (Group group : machine.groups()) {
      Optional<Role> last = lastRole(machine, group.name());
      require(
          last.isEmpty() || last.get() == Role.STOP,
          "%s has ended and told last that it is %s for %s",
          machine.name(),
          last,
          group.name());
    }
  }

  /** A daemon that starts as a witness has no role to end, unless it finds a group running. */
  public void onDaemonStarted(Machine machine) {
    boolean witness =
        machine
            .loadedFile()
            .map(it -> it.witnesses().contains(machine.name()))
            .orElseGet(() -> world.clusterSetup().isWitness(machine.index()));
    if (witness) {
      machine.groups().stream()
          .filter(group -> !machine.scripts().runsAny(group.name()))
          .forEach(group -> lastRoles.remove(Acquisitions.key(machine, group.name())));
    }
  }

  /** Forgets the notifications: their receivers have lost power too. */
  public void onPowerCut(Machine machine) {
    world.groups().forEach(group -> lastRoles.remove(Acquisitions.key(machine, group.name())));
  }

  public Optional<Role> lastRole(Machine machine, GroupName group) {
    return Optional.ofNullable(lastRoles.get(Acquisitions.key(machine, group)));
  }

  /** Describes a last notification that does not match what runs; empty if there is none. */
  Optional<String> findMismatch() {
    for (Machine machine : world.machines()) {
      for (Group group : world.groups()) {
        boolean master = lastRole(machine, group.name()).equals(Optional.of(Role.MASTER));
        boolean notifies =
            world.kind(machine.index()) == NodeProgram.Kind.HEARTBEAT4J && machine.daemonRuns();
        if (notifies && master != machine.scripts().runsAll(group.name())) {
          return Optional.of(
              "%s told that it is %s for %s"
                  .formatted(
                      machine.name(),
                      lastRole(machine, group.name()).map(Role::name).orElse("nothing"),
                      group.name()));
        }
      }
    }
    return Optional.empty();
  }
}
