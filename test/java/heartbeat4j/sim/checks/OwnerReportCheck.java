package heartbeat4j.sim.checks;

import static heartbeat4j.sim.checks.Exemption.LOST_HEARTBEATS;
import static heartbeat4j.sim.checks.Exemption.PAUSED_HOST;
import static heartbeat4j.sim.checks.Verifier.require;

import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.sim.world.Machine;
import heartbeat4j.sim.world.Row;
import heartbeat4j.sim.world.Time;
import heartbeat4j.sim.world.World;

/**
 * Checks that, with more than two nodes, no node's status claims a group that another node starts.
 * That holds even where nothing runs twice.
 */
final class OwnerReportCheck {
  private final World world;
  private final ActivityHistory history;

  OwnerReportCheck(World world, ActivityHistory history) {
    this.world = world;
    this.history = history;
  }

  void onStartLaunched(Machine taker, GroupName group) {
    if (!world.clusterSetup().isMultiNode()) {
      return;
    }
    for (Machine other : world.others(taker)) {
      require(
          !other.isResponsive() || !claims(other, group) || isExempt(taker, other),
          "%s starts %s at %s s while %s claims it",
          taker.name(),
          group,
          Time.text(world.now()),
          other.name());
    }
  }

  private boolean isExempt(Machine taker, Machine other) {
    long since = world.now() - MajoritySafety.voteTimeout(world.timing());
    boolean paused = history.wasFrozen(taker, since) || history.wasFrozen(other, since);
    return world.verifier().excuse(LOST_HEARTBEATS, Row.of(world) == Row.PLAIN)
        || world.verifier().excuse(PAUSED_HOST, Row.of(world) != Row.FENCING && paused);
  }

  private static boolean claims(Machine machine, GroupName group) {
    return machine.status().stream()
        .flatMap(status -> status.groups().stream())
        .anyMatch(view -> view.name().equals(group) && view.claimed());
  }
}
