package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import heartbeat4j.protocol.resources.Reclaim;
import heartbeat4j.protocol.safety.memberchange.MemberHeartbeat;
import heartbeat4j.protocol.safety.resourcechange.ConfigConsistency;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToIntFunction;

/**
 * Decides which node yields when two find that both own a group, or that both run one resource
 * under different haresources files. The other node then claims the outside world again.
 */
public final class DualOwnership {

  /** The node to which this node yields the group, and the reason for the log. */
  record Loss(NodeName winner, String reason) {}

  private final Electorate electorate;
  private final ConfigConsistency consistency;

  /** For each such peer, the first message that could tell it so. */
  private final SortedMap<NodeName, Long> declaredDead = new TreeMap<>();

  DualOwnership(Electorate electorate, ConfigConsistency consistency) {
    this.electorate = electorate;
    this.consistency = consistency;
  }

  /** Remembers a peer's death until it is back, knows of it, and shares nothing with this node. */
  void updateDeclaredDead(Moment now, Collection<ClaimState> claims) {
    for (PeerOwnershipState member : electorate.peers()) {
      if (member.peer().isDead()) {
        declaredDead.putIfAbsent(member.name(), electorate.nextMessageSequence());
      } else if (declaredDead.containsKey(member.name())
          && member.hasTwoWayContact()
          && (member.usesLegacyProtocol()
              || member.votes().acknowledgedSequence() >= declaredDead.get(member.name()))
          && !consistency.isResourceListPending(member.peer())
          && claims.stream().noneMatch(it -> overlapsWith(now, member, it))) {
        declaredDead.remove(member.name());
      }
    }
  }

  private boolean overlapsWith(Moment now, PeerOwnershipState member, ClaimState claim) {
    return (claim.stance() == Stance.OWNING && owns(now, member, claim))
        || !resourcesActiveOnBoth(member, claim).isEmpty();
  }

  private List<Resource> resourcesActiveOnBoth(PeerOwnershipState member, ClaimState claim) {
    return consistency.hasDifferentHaresources(member.peer())
            && (member.hasTwoWayContact() || ownerHeartbeatDuringChange(member).isPresent())
        ? consistency.resourcesAlsoActiveOn(member.peer(), claim.activeResources())
        : List.of();
  }

  List<NodeName> peersDeclaredDead() {
    return List.copyOf(declaredDead.keySet());
  }

  /**
   * For an owner that keeps the group. The stance RELEASING is no evidence: a standby reports it
   * while it probes a group that a reload has added.
   */
  void reclaimIfOwnedByPeer(Moment now, ClaimState claim) {
    for (PeerOwnershipState member : electorate.peers()) {
      Stance stance = member.stance(now, claim.name());
      if (stance == Stance.OWNING || stance == Stance.FOUND) {
        claim.requestReclaim(Reclaim.ofAll(member.name() + " has run the group too"));
      }
    }
  }

  /** Present when this node, an owner of the group, has to give it up. */
  Optional<Loss> findConflictToYield(Moment now, ClaimState claim) {
    for (PeerOwnershipState member : electorate.peers()) {
      Optional<String> reason =
          owns(now, member, claim) ? reasonToYield(now, member, claim) : Optional.empty();
      if (reason.isPresent()) {
        return Optional.of(new Loss(member.name(), member.name() + " " + reason.get()));
      }
    }
    return findResourceConflictToYield(claim);
  }

  /**
   * Finds a resource that is also active on a peer to which this node must yield. Resources are
   * compared because group names mean nothing while the haresources files differ. The peer's file
   * may run a service on both nodes on purpose, so a service counts only after a takeover, or if it
   * begins a line while the members change.
   */
  Optional<Loss> findResourceConflictToYield(ClaimState claim) {
    for (PeerOwnershipState member : electorate.peers()) {
      for (Resource resource : resourcesActiveOnBoth(member, claim)) {
        boolean service = ResourceIdentity.of(resource).kind() == ResourceIdentity.Kind.SERVICE;
        boolean conflicts =
            !service
                || (electorate.memberChange().blocksStarts()
                    && isFirstResourceOfGroup(resource, claim));
        if (peerWinsByTakeover(member)
            || (conflicts
                && (claim.isLeftByPreviousDaemon() || peerWinsDuringMemberChange(member)))) {
          return Optional.of(
              new Loss(
                  member.name(),
                  "%s is also active on %s, which has a different haresources"
                      .formatted(resource, member.name())));
        }
      }
    }
    return Optional.empty();
  }

  private static boolean isFirstResourceOfGroup(Resource resource, ClaimState claim) {
    return claim.bundle().groups().stream()
        .anyMatch(line -> line.resources().getFirst().isSameAs(resource));
  }

  /**
   * The heartbeat of a peer that owns groups during a member change. Unlike the ownership report,
   * it can be read even if the peer has another member list.
   */
  private Optional<MemberHeartbeat> ownerHeartbeatDuringChange(PeerOwnershipState member) {
    return electorate
        .memberChange()
        .heartbeatWhileStartsBlocked(member.name())
        .filter(heartbeat -> member.isLiveMember() && heartbeat.ownsWhatItRuns());
  }

  /**
   * While the members change, both owners may be backed. A node that the other does not list
   * yields; otherwise the one that took over prevails, and else the lower name.
   */
  private boolean peerWinsDuringMemberChange(PeerOwnershipState other) {
    Optional<MemberHeartbeat> heartbeat = ownerHeartbeatDuringChange(other);
    if (heartbeat.isEmpty()) {
      return false;
    }
    boolean declaredUsDead = heartbeat.get().hasDeclaredDead(electorate.self());
    boolean tied = declaredUsDead == declaredDead.containsKey(other.name());
    return heartbeat.get().omitsMember(electorate.self())
        || (tied ? other.name().compareTo(electorate.self()) < 0 : declaredUsDead);
  }

  /** If each node declared the other dead, the one with the lower name keeps the resource. */
  private boolean peerWinsByTakeover(PeerOwnershipState other) {
    return hasDeclaredUsDead(other).orElse(false)
        && (!declaredDead.containsKey(other.name())
            || other.name().compareTo(electorate.self()) < 0);
  }

  /** Whether that peer has declared this node dead; an earlier release does not report it. */
  private Optional<Boolean> hasDeclaredUsDead(PeerOwnershipState other) {
    return other.report().connectivity().map(it -> it.declaredDead().contains(electorate.self()));
  }

  private static boolean owns(Moment now, PeerOwnershipState member, ClaimState claim) {
    return member.stance(now, claim.name()) == Stance.OWNING;
  }

  private Optional<String> reasonToYield(Moment now, PeerOwnershipState other, ClaimState claim) {
    boolean declaredPeerDead = declaredDead.containsKey(other.name());
    boolean declaredUsDead = hasDeclaredUsDead(other).orElse(declaredPeerDead);
    // A paused VM sees no gap, as its clock stopped too. The other node has the newer data.
    if (declaredUsDead && !declaredPeerDead && other.hasTwoWayContact()) {
      return Optional.of(
          "declared this node dead and took over; this node was paused, or its"
              + " heartbeats were lost");
    }
    if (electorate.memberChange().isOmittedBy(other.name())) {
      return Optional.of("is also an owner, and its ha.cf no longer lists this node");
    }
    if (electorate.majority().isRequired()) {
      // Unless the members change, only one of them has its votes renewed.
      return peerWinsDuringMemberChange(other)
          ? Optional.of("is also an owner while the cluster settings change")
          : Optional.empty();
    }
    if ((declaredUsDead || !declaredPeerDead) && hasPeerPriority(other.name(), claim)) {
      return Optional.of("is also an owner and has priority");
    }
    return other.hasOneWayLink(now)
        ? Optional.of("receives no heartbeats from this node and has taken over")
        : Optional.empty();
  }

  private boolean hasPeerPriority(NodeName other, ClaimState claim) {
    List<NodeName> both =
        claim.bundle().order().stream()
            .filter(node -> node.equals(other) || node.equals(electorate.self()))
            .toList();
    return prevailingOwner(both, node -> electorate.healthPenaltyOf(node, claim))
        .equals(Optional.of(other));
  }

  /**
   * The owner that keeps a group: the first in haresources, except that unhealthy nodes come last.
   * This is not left to placement, because an overlap ends only if all owners agree.
   */
  public static <T> Optional<T> prevailingOwner(List<T> owners, ToIntFunction<T> penalty) {
    return owners.stream()
        .min(Comparator.comparing(it -> penalty.applyAsInt(it) == HealthPenalty.UNHEALTHY));
  }
}
