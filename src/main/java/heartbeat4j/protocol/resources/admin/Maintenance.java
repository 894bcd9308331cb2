package heartbeat4j.protocol.resources.admin;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.AdminReport;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.resources.ResourceTable;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * Keeps groups unmanaged from the start of their maintenance until every node has probed them: an
 * operator may have stopped, started or moved anything meanwhile. Owners probe first and release
 * what is gone, so that a node which then finds the group can keep it.
 *
 * <pre>
 * ON --switched off--> ENDED --> PROBING_OWNED --> AWAITING_OWNERS --> PROBING_OTHERS --> managed
 * </pre>
 */
final class Maintenance {
  private enum Stage {
    ON,
    ENDED,
    PROBING_OWNED,
    AWAITING_OWNERS,
    PROBING_OTHERS;

    boolean isOwnerProbePending() {
      return compareTo(AWAITING_OWNERS) < 0;
    }
  }

  /**
   * A peer that may still run resources.
   *
   * @param behind it must report the same settings as this node, and has not done so
   */
  record PeerReport(
      NodeName node, List<String> unprobedOwned, List<String> unprobedOthers, boolean behind) {}

  private final ResourceTable resources;
  private final SortedMap<String, Stage> stages = new TreeMap<>();
  private SettingScopes scopes;

  Maintenance(SettingScopes scopes, ResourceTable resources) {
    this.scopes = scopes;
    this.resources = resources;
  }

  void setScopes(SettingScopes changed) {
    scopes = changed;
    restartProbes();
  }

  void switchOn(String id) {
    stages.put(id, Stage.ON);
    restartProbes();
  }

  /**
   * Switches maintenance off, even for a target whose maintenance this node has missed. With too
   * many targets to report, all groups are probed instead.
   */
  void switchOff(String id) {
    if (stages.containsKey(id) || stages.size() < AdminReport.ENTRIES_MAX / 4) {
      stages.put(id, Stage.ENDED);
    } else {
      stages.putIfAbsent(GroupTargets.CLUSTER_ID, Stage.ENDED);
    }
    restartProbes();
  }

  /** A probe can lead to a stop, so none continues for a group that is in maintenance again. */
  void restartProbes() {
    stages.replaceAll((_, stage) -> stage == Stage.ON ? stage : Stage.ENDED);
    resources.cancelProbes();
  }

  boolean hasNoTargets() {
    return stages.isEmpty();
  }

  /** The resources of a setting that is no longer stored are unknown, so all groups are probed. */
  void probeAllIfSettingDropped() {
    if (stages
        .keySet()
        .removeIf(id ->
            !id.equals(GroupTargets.CLUSTER_ID) && scopes.store().findMaintenance(id).isEmpty())) {
      stages.putIfAbsent(GroupTargets.CLUSTER_ID, Stage.ENDED);
      restartProbes();
    }
  }

  void advanceProbeStages(List<PeerReport> peers) {
    for (String id : List.copyOf(stages.keySet())) {
      if (stages.get(id) != Stage.ON) {
        advanceProbeStage(id, peers);
      }
    }
  }

  private void advanceProbeStage(String id, List<PeerReport> peers) {
    SortedSet<GroupName> groups = scopes.affectedGroups(List.of(id));
    groups.removeAll(scopes.affectedGroups(targetIdsInStage(it -> it == Stage.ON)));
    // A resource that changed its group between two probes would be missed by both.
    if (stages.get(id) == Stage.ENDED
        && resources.isInitialProbeDone()
        && groups.stream().noneMatch(resources::hasIncomingResources)) {
      groups.stream().filter(resources::mayHoldResourcesOf).forEach(resources::requestProbe);
      stages.put(id, Stage.PROBING_OWNED);
    }
    if (stages.get(id) == Stage.PROBING_OWNED && areProbed(groups)) {
      // Not further in this step: an owner first releases what it no longer runs.
      stages.put(id, Stage.AWAITING_OWNERS);
    } else if (stages.get(id) == Stage.AWAITING_OWNERS && !awaitsOwnerProbes(id, peers)) {
      groups.stream()
          .filter(it -> !resources.mayHoldResourcesOf(it))
          .forEach(resources::requestProbe);
      stages.put(id, Stage.PROBING_OTHERS);
    }
    if (stages.get(id) == Stage.PROBING_OTHERS && areProbed(groups)) {
      stages.remove(id);
    }
  }

  private boolean areProbed(Collection<GroupName> groups) {
    return groups.stream().noneMatch(resources::isProbing);
  }

  private static boolean awaitsOwnerProbes(String id, List<PeerReport> peers) {
    return peers.stream().anyMatch(it -> it.behind() || it.unprobedOwned().contains(id));
  }

  /** Whether another step would advance a stage, whatever its event. */
  boolean canAdvanceProbeStage(List<PeerReport> peers) {
    return targetIdsInStage(it -> it == Stage.AWAITING_OWNERS).stream()
        .anyMatch(id -> !awaitsOwnerProbes(id, peers));
  }

  List<String> targetsAwaitingOwnerProbe() {
    return targetIdsInStage(Stage::isOwnerProbePending);
  }

  List<String> targetsAwaitingNonOwnerProbe() {
    return targetIdsInStage(it -> !it.isOwnerProbePending());
  }

  List<String> unprobedTargets() {
    return List.copyOf(stages.keySet());
  }

  /** The targets that this node or a peer has yet to probe. */
  SortedSet<String> unprobedTargets(List<PeerReport> peers) {
    SortedSet<String> ids = new TreeSet<>(stages.keySet());
    for (PeerReport peer : peers) {
      ids.addAll(peer.unprobedOwned());
      ids.addAll(peer.unprobedOthers());
    }
    return ids;
  }

  /** The nodes whose probes are missing for targets that are no longer in maintenance. */
  SortedSet<NodeName> nodesYetToProbe(NodeName self, List<PeerReport> peers) {
    Set<String> on = new TreeSet<>(targetIdsInStage(it -> it == Stage.ON));
    boolean ending = on.size() < stages.size();
    SortedSet<NodeName> nodes = new TreeSet<>();
    for (PeerReport peer : peers) {
      if ((ending && peer.behind())
          || !on.containsAll(peer.unprobedOwned())
          || !on.containsAll(peer.unprobedOthers())) {
        nodes.add(peer.node());
      }
    }
    if (ending && nodes.isEmpty()) {
      nodes.add(self);
    }
    return nodes;
  }

  private List<String> targetIdsInStage(Predicate<Stage> filter) {
    return stages.entrySet().stream()
        .filter(it -> filter.test(it.getValue()))
        .map(Map.Entry::getKey)
        .toList();
  }
}
