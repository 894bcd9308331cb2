package heartbeat4j.protocol.resources;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.policy.Timing;
import heartbeat4j.protocol.model.policy.VoteLease;
import heartbeat4j.protocol.model.resource.AddressArgument;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import java.time.Duration;
import java.util.Collection;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds the groups whose virtual IPs must be removed because this node is isolated: no client can
 * reach them, no peer is reachable for a handover, and a peer may take them over.
 */
public final class Isolation {
  private final Collection<Peer> peers;
  private final Checks checks;

  public Isolation(Collection<Peer> peers, Checks checks) {
    this.peers = peers;
    this.checks = checks;
  }

  /**
   * Selects the isolated groups. There are none in Heartbeat's legacy mode, where nodes do not
   * report what they hold: a deferred start would happen when the peer is back, running the group.
   *
   * @param legacyPeer the only peer knows only local and foreign resource sets
   */
  public Predicate<GroupName> isolatedGroups(Moment now, Policy policy, boolean legacyPeer) {
    boolean reported = !legacyPeer || policy.failback() != Failback.LEGACY;
    return reported && areAllPeersSilent(now, policy.timing())
        ? unreachableGroups(policy)
        : _ -> false;
  }

  /** A line that shares an address with an unreachable one would add that address again. */
  private Predicate<GroupName> unreachableGroups(Policy policy) {
    Set<String> addresses = new TreeSet<>();
    for (Group line : policy.groups()) {
      if (checks.areAllInterfacesDown(line.name())) {
        addressesOf(line).forEach(addresses::add);
      }
    }
    Set<GroupName> sharing = new TreeSet<>();
    for (Group line : policy.groups()) {
      if (!addresses.isEmpty() && addressesOf(line).anyMatch(addresses::contains)) {
        sharing.add(line.name());
      }
    }
    return group -> checks.areAllInterfacesDown(group) || sharing.contains(group);
  }

  private static Stream<String> addressesOf(Group line) {
    return line.resources().stream()
        .filter(it -> AddressArgument.of(it).isPresent())
        .map(it -> ResourceIdentity.of(it).name());
  }

  /** Whether all peers have been silent for so long that they may be about to take over. */
  private boolean areAllPeersSilent(Moment now, Timing timing) {
    Duration hold = VoteLease.holdTimeOf(timing.deadtime());
    return !peers.isEmpty()
        && peers.stream().allMatch(peer -> now.hasReached(peer.lastHeartbeatAt().plus(hold)));
  }
}
