package heartbeat4j.protocol.node;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.GroupPlacement;
import heartbeat4j.protocol.model.status.Status.GroupState;
import heartbeat4j.protocol.resources.admin.Administration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Combines the owners of the groups with the states that the nodes report. */
final class GroupPlacements {
  private GroupPlacements() {}

  static List<GroupPlacement> of(
      Map<GroupName, List<NodeName>> owners, Administration admin, List<Peer> peers) {
    Map<GroupName, Map<NodeName, GroupState>> transitions = new LinkedHashMap<>();
    for (Administration.Transition it : admin.transitions()) {
      transitions
          .computeIfAbsent(it.group(), _ -> new LinkedHashMap<>())
          .put(it.node(), it.state());
    }
    Set<GroupName> disabled = admin.disabledGroups();
    List<NodeName> dead = peers.stream().filter(Peer::isDead).map(Peer::name).toList();
    List<GroupPlacement> placements = new ArrayList<>(owners.size());
    owners.forEach((group, nodes) -> {
      Map<NodeName, GroupState> reported = transitions.getOrDefault(group, Collections.emptyMap());
      GroupState wanted = disabled.contains(group) ? GroupState.STOPPED : GroupState.RUNNING;
      List<GroupState> states = new ArrayList<>();
      for (NodeName node : nodes) {
        states.add(dead.contains(node) ? GroupState.UNKNOWN : reported.getOrDefault(node, wanted));
      }
      if (nodes.isEmpty()) {
        states.addAll(reported.values());
      }
      placements.add(new GroupPlacement(group, nodes, states, disabled.contains(group)));
    });
    return placements;
  }
}
