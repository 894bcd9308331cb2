package heartbeat4j.protocol.resources;

import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.Status.GroupState;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.model.step.Role;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;

/**
 * Notifies the operator's programs once of each change in this node's role for a group. The role is
 * derived again after every step, and does not change while a start or stop is in progress. A
 * {@link Reclaim} repeats the role MASTER.
 */
public final class RoleNotifier {
  private final CurrentPolicy policy;
  private final ResourceTable resources;
  private final Checks checks;
  private final Outbox outbox;
  private final Map<GroupName, Role> notified = new LinkedHashMap<>();

  /**
   * The groups that this process has been allowed to own, or has found running. Each ends with STOP
   * even if it has had no role yet, because a daemon that crashed may have left one.
   */
  private final Set<GroupName> involved = new LinkedHashSet<>();

  /** The groups that the present configuration allows this node to own. */
  private final Set<GroupName> ownable = new LinkedHashSet<>();

  /** Creates a notifier that has reported no role yet. */
  public RoleNotifier(CurrentPolicy policy, ResourceTable resources, Checks checks, Outbox outbox) {
    this.resources = resources;
    this.checks = checks;
    this.outbox = outbox;
    this.policy = policy;
    onPolicyChanged();
  }

  /** Continues from the previous generation of this process, so that every role is ended. */
  public void continueFrom(RoleNotifier previous) {
    notified.putAll(previous.notified);
    involved.addAll(previous.involved);
  }

  public Map<GroupName, Role> notifiedRoles() {
    return new TreeMap<>(notified);
  }

  /**
   * Ensures that the previous daemon's roles end with STOP, even for a group that has been removed
   * or that this node may no longer own.
   */
  public void inheritRoles(Map<GroupName, Role> previous) {
    Map<GroupName, Role> open = new TreeMap<>(previous);
    open.values().removeIf(Role.STOP::equals);
    involved.addAll(open.keySet());
    // A configured group gets an initial notification, even if its role is unchanged.
    policy.get().groups().forEach(group -> open.remove(group.name()));
    notified.putAll(open);
  }

  public void onPolicyChanged() {
    ownable.clear();
    policy.get().groups().stream()
        .filter(group -> policy.get().allowedOwners(group).contains(policy.get().self()))
        .forEach(group -> ownable.add(group.name()));
  }

  /**
   * Reports the roles that have changed.
   *
   * @param exiting the daemon is about to exit
   */
  public void notifyChanges(boolean exiting) {
    Function<GroupName, Optional<String>> unhealthyReasons = checks.unhealthyReasons();
    for (Group group : policy.get().groups()) {
      if (ownable.contains(group.name()) || resources.mayHoldResourcesOf(group.name())) {
        involved.add(group.name());
      }
      if (involved.contains(group.name())) {
        resources
            .findRunner(group.name())
            .ifPresent(runner -> updateRole(runner, unhealthyReasons, exiting));
      }
    }
    for (GroupName group : List.copyOf(involved)) {
      if (resources.findRunner(group).isEmpty()) {
        notifyRole(group, Role.STOP, "it was removed from haresources");
        notified.remove(group);
        involved.remove(group);
      }
    }
  }

  /** Reports STOP for every group, because the daemon exits without an orderly shutdown. */
  public void notifyExit() {
    involved.forEach(group -> notifyRole(group, Role.STOP, "the daemon is exiting"));
  }

  private void updateRole(
      GroupRunner group, Function<GroupName, Optional<String>> unhealthyReasons, boolean exiting) {
    GroupName name = group.group().name();
    if (exiting && resources.isReleased(name)) {
      notifyRole(name, Role.STOP, "the daemon is shutting down");
      return;
    }
    if (!ownable.contains(name) && group.state() == GroupState.STOPPED) {
      // A later daemon would not end the role, because it has none for this group.
      notifyRole(name, Role.STOP, "this node is not an allowed owner");
      return;
    }
    switch (group.state()) {
      case RUNNING -> {
        if (group.runsWholeLine()) {
          notifyMaster(group);
        }
      }
      case STOPPED -> {
        if (checks.awaitsRequiredResult(name) && notified.get(name) != Role.MASTER) {
          // The first result decides between BACKUP and FAULT.
          return;
        }
        Optional<String> reason = unhealthyReasons.apply(name);
        notifyRole(
            name, reason.isPresent() ? Role.FAULT : Role.BACKUP, reason.orElse(group.reason()));
      }
      case FAILED, BLOCKED -> notifyRole(name, Role.FAULT, group.reason());
      case UNKNOWN, STARTING, STOPPING -> {}
    }
  }

  private void notifyMaster(GroupRunner group) {
    GroupName name = group.group().name();
    Optional<String> repeatReason = group.reclaims().takeNotificationReason();
    if (repeatReason.isPresent() && notified.get(name) == Role.MASTER) {
      outbox.addBeforeExitOrRejoin(
          new Action.NotifyRole(name, Role.MASTER, Optional.of(Role.MASTER), repeatReason.get()));
    } else {
      notifyRole(name, Role.MASTER, group.reason());
    }
  }

  private void notifyRole(GroupName group, Role role, String reason) {
    Role before = notified.put(group, role);
    if (before != role) {
      outbox.addBeforeExitOrRejoin(
          new Action.NotifyRole(group, role, Optional.ofNullable(before), reason));
    }
  }
}
