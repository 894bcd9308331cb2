package heartbeat4j.protocol.assessment;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.HealthPenalty;
import heartbeat4j.protocol.model.message.ServiceReport;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.GroupCondition;
import heartbeat4j.protocol.model.status.Status.GroupState;
import heartbeat4j.protocol.ownership.OwnershipView;
import heartbeat4j.protocol.resources.admin.Administration;
import heartbeat4j.protocol.resources.admin.Restrictions;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Infers the service report of a peer that sends none, or one for another haresources. What such a
 * peer owns is assumed to run, unless it reports a transition.
 */
final class InferredReports {
  private final Map<GroupName, List<NodeName>> owners;
  private final List<Administration.Transition> transitions;
  private final Restrictions restrictions;

  InferredReports(OwnershipView ownership, Administration admin) {
    this.owners = ownership.ownersByGroup();
    this.transitions = admin.transitions();
    this.restrictions = admin.currentRestrictions();
  }

  ServiceReport inferFor(Peer peer, ReportLayout layout) {
    Map<GroupName, GroupState> states = new TreeMap<>();
    for (Administration.Transition transition : transitions) {
      if (transition.node().equals(peer.name())) {
        states.put(transition.group(), transition.state());
      }
    }
    List<GroupCondition> groups = new ArrayList<>();
    for (Group line : layout.groups()) {
      GroupName name = line.name();
      boolean runs =
          owners.getOrDefault(name, List.of()).contains(peer.name())
              && !GroupAssessment.isDisabled(name, restrictions);
      groups.add(
          inferGroupCondition(
              peer,
              name,
              states.getOrDefault(name, runs ? GroupState.RUNNING : GroupState.STOPPED)));
    }
    return new ServiceReport(
        layout.linesChecksum(),
        peer.serviceReport().map(ServiceReport::checks).orElse(layout.checksChecksum()),
        groups,
        List.of(),
        peer.serviceReport().flatMap(ServiceReport::problem),
        List.of(),
        Collections.emptySortedSet());
  }

  private GroupCondition inferGroupCondition(Peer peer, GroupName group, GroupState state) {
    return switch (state) {
      case RUNNING -> GroupCondition.RUNNING;
      case STARTING -> GroupCondition.STARTING;
      case STOPPING -> GroupCondition.STOPPING;
      case BLOCKED -> GroupCondition.BLOCKED;
      case FAILED -> GroupCondition.FAILED;
      case STOPPED, UNKNOWN -> takeoverReadiness(peer, group);
    };
  }

  private GroupCondition takeoverReadiness(Peer peer, GroupName group) {
    if (restrictions.standby().contains(peer.name())) {
      return GroupCondition.STANDBY;
    }
    if (peer.healthReport().penalty().penaltyFor(group) == HealthPenalty.UNHEALTHY) {
      return GroupCondition.UNHEALTHY;
    }
    return peer.state().equals(Peer.ACTIVE) ? GroupCondition.READY : GroupCondition.INELIGIBLE;
  }
}
