package heartbeat4j.protocol.safety.fencing;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.resources.ResourceTable;
import heartbeat4j.protocol.safety.voting.ClaimState;
import heartbeat4j.protocol.safety.voting.Electorate;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The groups that this machine has acquired and not yet stopped, each with the time of the last
 * heartbeat for which a majority renewed its votes. A service that is merely found running does not
 * count: one that is enabled at boot would reset the machine in a loop.
 */
final class HeldGroups {
  private final ResourceTable resources;
  private final Map<GroupName, Moment> renewals = new LinkedHashMap<>();

  HeldGroups(ResourceTable resources) {
    this.resources = resources;
  }

  /** Adds the groups that a previous daemon or generation left running. */
  void addLeftRunning(List<Group> leftRunning) {
    leftRunning.forEach(group -> renewals.put(group.name(), Moment.LONG_AGO));
  }

  /** Adds every group that runs here. */
  void adoptRunning() {
    Moment oldest = holdsAny() ? oldestRenewal() : Moment.LONG_AGO;
    resources.groupViews().stream()
        .filter(view -> resources.mayHoldResourcesOf(view.name()))
        .forEach(view -> renewals.putIfAbsent(view.name(), oldest));
  }

  boolean holdsAny() {
    return !renewals.isEmpty();
  }

  /** Adds the groups that this node has acquired, and removes those that have stopped. */
  void syncWithClaims(Electorate electorate, Collection<ClaimState> claims) {
    boolean anyFound = claims.stream().anyMatch(each -> each.stance() == Stance.FOUND);
    if (renewals.keySet().stream().anyMatch(group -> anyFound || isStopped(group))) {
      // A reload may have moved running resources into a group of another name.
      adoptRunning();
    }
    renewals.keySet().removeIf(this::isStopped);
    for (ClaimState each : claims) {
      if (each.stance() == Stance.OWNING) {
        for (Group group : each.bundle().groups()) {
          renewals.computeIfAbsent(group.name(), _ -> majorityVotedAt(electorate, each));
        }
      }
    }
  }

  private boolean isStopped(GroupName group) {
    return resources.isReleased(group) && !resources.mayHoldResourcesOf(group);
  }

  /** Counts the votes again. */
  void updateRenewalTimes(Electorate electorate, Collection<ClaimState> claims) {
    for (ClaimState each : claims) {
      if (each.bundle().anyGroupMatches(renewals::containsKey)) {
        Moment at = majorityVotedAt(electorate, each);
        for (Group group : each.bundle().groups()) {
          renewals.computeIfPresent(group.name(), (_, old) -> Moment.later(old, at));
        }
      }
    }
  }

  /** The oldest renewal; {@link Moment#NEVER} when nothing is held. */
  Moment oldestRenewal() {
    return renewals.values().stream().reduce(Moment.NEVER, Moment::earlier);
  }

  /**
   * When the newest heartbeat was sent that a majority has answered with a vote for this node. This
   * node counts even before it has joined: it elects no other for a group that runs here.
   */
  static Moment majorityVotedAt(Electorate electorate, ClaimState claim) {
    return electorate
        .majority()
        .majoritySupportedAt(
            member -> member.votes().hasVotedFor(claim.name(), electorate.self(), 0, 0));
  }
}
