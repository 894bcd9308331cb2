package heartbeat4j.protocol.safety.resourcechange;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.message.ConfigDigest;
import heartbeat4j.protocol.model.message.ConfigDigest.Held;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Resource;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Mutual exclusion for single resources while haresources changes. Votes are cast for group names,
 * which protect a resource only if every node has it in the same group. The nodes therefore also
 * list the resources that they run and want, and a start waits until the peers have acknowledged
 * that list. The rules H1 to H9 are those of the protocol page; H6 is in {@code ReportRelay}.
 */
public final class ResourceExclusion {
  private final ConfigConsistency consistency;
  private final Replacements replacements;

  /** For each listed resource, the heartbeat since which it has been listed without a gap. */
  private final Map<String, Long> listedSince = new LinkedHashMap<>();

  /** The same for the resources that are listed as running. */
  private final Map<String, Long> runningSince = new LinkedHashMap<>();

  /** The resources that reloads have reassigned from the peer of a pair to this node. */
  private final Set<String> formerlyForeign = new TreeSet<>();

  private long lastSequence;

  /** The last heartbeat before the last reload; 0 if this generation has not reloaded. */
  private long sequenceAtReload;

  public ResourceExclusion(ConfigConsistency consistency) {
    this.consistency = consistency;
    this.replacements = new Replacements(consistency.policy().groups());
  }

  public ConfigConsistency consistency() {
    return consistency;
  }

  /** Applies a reload, here and to {@link #consistency}. */
  public void onPolicyChanged(Policy previous) {
    Policy changed = consistency.policy();
    if (changed.nodes().size() <= 2) {
      formerlyForeign.addAll(resourceSet(previous, /* local= */ false));
      formerlyForeign.retainAll(resourceSet(changed, /* local= */ true));
    }
    sequenceAtReload = lastSequence;
    consistency.onPolicyChanged();
    replacements.setLines(changed.groups());
  }

  private SortedSet<String> resourceSet(Policy policy, boolean local) {
    return checksumsOf(
        policy.groups().stream()
            .filter(group -> group.preferredNode().equals(policy.self()) == local)
            .flatMap(group -> group.resources().stream())
            .toList());
  }

  // ---- this node's lists ----

  /** Rule H1: lists every resource that the votes for its group may not protect. */
  public ConfigDigest buildHeartbeatDigest(LocalResources resources) {
    if (resources.isRegrouping()) {
      return buildDigestWithResources(resources);
    }
    replacements.forgetRemovedResources();
    if (consistency.anyLivePeerMatches(consistency::hasDifferentHaresources)) {
      return buildDigestWithResources(resources);
    }
    List<Resource> inherited = resources.inheritedResources();
    return inherited.isEmpty() ? consistency.ownFiles() : buildDigest(inherited, List.of());
  }

  /** The digest for a receiver that may know the resources under other group names. */
  public ConfigDigest buildDigestWithResources(LocalResources resources) {
    return buildDigest(resources.possiblyRunningResources(), resources.wantedResources());
  }

  private ConfigDigest buildDigest(List<Resource> running, List<Resource> wanted) {
    SortedSet<String> lines = new TreeSet<>(consistency.lineChecksums().values());
    Held held =
        new Held(
            checksumsOf(running),
            checksumsOf(wanted),
            lines,
            new TreeSet<>(consistency.nameChecksums()),
            replacements.describe(running, wanted));
    return new ConfigDigest(consistency.ownFiles().sums(), Optional.of(held));
  }

  private SortedSet<String> checksumsOf(List<Resource> resources) {
    SortedSet<String> checksums = new TreeSet<>();
    resources.forEach(resource -> checksums.addAll(consistency.checksumsOf(resource)));
    return checksums;
  }

  /** Records that a heartbeat with this digest was sent. */
  public void onHeartbeatSent(ConfigDigest files, long sequence) {
    lastSequence = sequence;
    SortedSet<String> listed = new TreeSet<>();
    files.held().ifPresent(held -> listed.addAll(held.runs()));
    recordListing(runningSince, listed, sequence);
    files.held().ifPresent(held -> listed.addAll(held.wants()));
    recordListing(listedSince, listed, sequence);
  }

  private static void recordListing(Map<String, Long> since, Set<String> listed, long sequence) {
    since.keySet().retainAll(listed);
    listed.forEach(checksum -> since.putIfAbsent(checksum, sequence));
  }

  // ---- starts ----

  /**
   * Why the resource must not be started here now, as a clause.
   *
   * @param repair the resource has run here since its group was acquired, so it replaces nothing
   */
  public Optional<String> startObstacle(Resource resource, boolean repair) {
    for (Peer peer : consistency.livePeers()) {
      Optional<Obstacle> obstacle = Optional.empty();
      for (String checksum : consistency.checksumsOf(resource)) {
        obstacle = obstacle.or(() -> findObstacle(peer, checksum));
      }
      if (obstacle.filter(Obstacle::isCopyOnPeer).isPresent() && runsPerNode(peer, resource)) {
        obstacle = Optional.empty();
      }
      if (obstacle.isEmpty() && !repair) {
        obstacle = Obstacle.MAY_REPLACE.when(mayReplaceResourceOf(peer, resource));
      }
      if (obstacle.isPresent()) {
        return obstacle.map(it -> it.format.formatted(peer.name()));
      }
    }
    return Optional.empty();
  }

  private Optional<Obstacle> findObstacle(Peer peer, String checksum) {
    if (consistency.lacksChecksums(peer)) {
      return Obstacle.FORMERLY_FOREIGN.when(formerlyForeign.contains(checksum));
    }
    ConfigConsistency.PeerFiles last = consistency.lastHeartbeatOf(peer);
    if (last.files().sums().isEmpty() || consistency.hasOneWayLink(peer)) {
      // The peer cannot answer, so rule H6 applies instead.
      return Optional.empty();
    }
    if (sequenceAtReload > 0 && last.acknowledged() <= sequenceAtReload) {
      return Optional.of(Obstacle.RELOAD_UNACKNOWLEDGED);
    }
    if (!consistency.hasDifferentHaresources(peer)) {
      return Obstacle.NOT_YET_STOPPED.when(last.mayRun(checksum));
    }
    if (last.files().held().isEmpty()
        || last.acknowledged() < listedSince.getOrDefault(checksum, Long.MAX_VALUE)) {
      return Optional.of(Obstacle.START_UNACKNOWLEDGED);
    }
    return Obstacle.CLAIMED.when(claimsOf(peer, checksum).test(checksum));
  }

  /**
   * Selects the peer's resources that take precedence over the local one with this checksum: those
   * that the peer may run and, if it has the lower name, those that it wants. A peer that knows the
   * local one to be running starts nothing in its place, so its wishes no longer count.
   */
  private Predicate<String> claimsOf(Peer peer, String checksum) {
    ConfigConsistency.PeerFiles last = consistency.lastHeartbeatOf(peer);
    boolean wishesCount =
        peer.name().compareTo(consistency.policy().self()) < 0
            && last.acknowledged() < runningSince.getOrDefault(checksum, Long.MAX_VALUE);
    return other -> last.mayRun(other) || (wishesCount && last.mayWant(other));
  }

  private boolean runsPerNode(Peer peer, Resource resource) {
    return consistency
        .filesOf(peer)
        .held()
        .filter(held -> replacements.runsPerNodeInBothFiles(resource, held.dependencies()))
        .isPresent();
  }

  private boolean mayReplaceResourceOf(Peer peer, Resource resource) {
    if (consistency.hasOneWayLink(peer)) {
      return false;
    }
    return consistency
        .filesOf(peer)
        .held()
        .filter(held ->
            replacements.mayReplaceAny(
                resource,
                held.dependencies(),
                claimsOf(peer, consistency.checksumsOf(resource).getLast())))
        .isPresent();
  }

  /** Rule H9 on this node: whether the resource has to wait for the stop of a removed one. */
  public boolean mayReplace(Resource resource, Resource removed) {
    return replacements.mayReplace(resource, removed);
  }

  /**
   * Rule H8: the resource is meant for one node, and a live peer lists it as running. Unlike {@link
   * #startObstacle}, this also pauses a group whose start began while the peer was dead.
   */
  public boolean isActiveOnPeer(Resource resource) {
    List<String> checksums = consistency.checksumsOf(resource);
    return consistency.anyLivePeerMatches(
            peer -> checksums.stream().anyMatch(consistency.lastHeartbeatOf(peer)::mayRun))
        && consistency.isSingleNodeResource(resource);
  }

  /** The rule by which a live peer holds back a start. */
  private enum Obstacle {
    /** Rule H2: the peer's last heartbeat may predate a start under the former file. */
    RELOAD_UNACKNOWLEDGED("%s has not yet acknowledged the changed haresources"),

    /** Rule H3: the files match, but the peer still has the resource from its former one. */
    NOT_YET_STOPPED("%s must stop it first"),

    /** Rule H4: the files differ, and the peer may not know that this node wants it. */
    START_UNACKNOWLEDGED("%s has a different haresources and has not yet acknowledged the start"),

    /** Rule H5: the files differ, and the peer runs it, or wants it and has the lower name. */
    CLAIMED("%s claims it under a different haresources"),

    /** Rule H7: the peer lists nothing, and may still have the former file. */
    FORMERLY_FOREIGN("it belonged to %s before the reload; restart heartbeat there"),

    /** Rule H9: the peer has a service or disk that may be the same one under another name. */
    MAY_REPLACE("it may replace a service or disk that %s must stop first");

    private final String format;

    Obstacle(String format) {
      this.format = format;
    }

    boolean isCopyOnPeer() {
      return this == NOT_YET_STOPPED || this == CLAIMED;
    }

    Optional<Obstacle> when(boolean applies) {
      return applies ? Optional.of(this) : Optional.empty();
    }
  }
}
