package heartbeat4j.protocol.assessment;

import heartbeat4j.protocol.model.status.AdminView.Transition;
import heartbeat4j.protocol.model.status.Finding;
import heartbeat4j.protocol.model.status.GroupStatus;
import heartbeat4j.protocol.model.status.GroupSummary;
import heartbeat4j.protocol.model.status.NodeStatus;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.protocol.model.status.ResourceFailure;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusDocument.GroupView;
import heartbeat4j.protocol.model.status.StatusDocument.Node;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/** Derives where each group runs, and in which state, from the reports of all nodes. */
final class GroupLocator {
  /** The states that a group can have on a node that does not own it, most important first. */
  private static final List<GroupStatus> WITHOUT_OWNER =
      List.of(GroupStatus.BLOCKED, GroupStatus.STARTING, GroupStatus.STOPPING, GroupStatus.FAILED);

  private record StateOnNodes(OpenEnum<GroupStatus> state, List<String> nodes) {
    StateOnNodes(GroupStatus state, List<String> nodes) {
      this(OpenEnum.of(state), nodes);
    }
  }

  private final StatusDocument document;
  private final Set<String> unmanaged;
  private final Set<String> partial;
  private final Set<String> notRunning;
  private final Set<String> unanswered;
  private final Set<String> failing = new TreeSet<>();
  private final Map<String, List<String>> unownedCopies = new TreeMap<>();
  private final Map<String, List<Transition>> transitionsByGroup = new TreeMap<>();

  GroupLocator(StatusDocument document) {
    this.document = document;
    this.unmanaged = new TreeSet<>(document.admin().unmanaged());
    this.partial = subjectsOf(document.findings(Finding.Kind.PARTIAL));
    this.notRunning = subjectsOf(document.findings(Finding.Kind.NOT_RUNNING));
    this.unanswered = subjectsOf(document.findings(Finding.Kind.UNANSWERED));
    for (Finding it : document.condition().findings()) {
      if (it.kind() == Finding.Kind.UNOWNED) {
        it.node()
            .ifPresent(unownedCopies.computeIfAbsent(it.subject(), _ -> new ArrayList<>())::add);
      } else if (it.failure().filter(ResourceFailure::active).isPresent()) {
        failing.add(it.subject());
      }
    }
    for (Transition it : document.admin().transitions()) {
      transitionsByGroup.computeIfAbsent(it.group(), _ -> new ArrayList<>()).add(it);
    }
  }

  private static Set<String> subjectsOf(List<Finding> findings) {
    return new TreeSet<>(findings.stream().map(Finding::subject).toList());
  }

  /** The groups of the document, each with its summary. */
  List<GroupView> locateAll() {
    return document.groups().stream().map(it -> it.withCluster(summarize(it))).toList();
  }

  private GroupSummary summarize(GroupView group) {
    List<Transition> transitions = transitionsByGroup.getOrDefault(group.name(), List.of());
    List<String> owners = owners(group);
    List<String> running = new ArrayList<>(owners);
    running.removeIf(document::isDead);
    running.removeAll(transitions.stream().map(Transition::node).toList());
    StateOnNodes cluster = clusterState(group, owners, transitions);
    boolean down =
        cluster.state().is(GroupStatus.FAILED)
            || cluster.state().is(GroupStatus.STOPPED)
            || notRunning.contains(group.name());
    return new GroupSummary(
        cluster.state(), cluster.nodes(), owners, running, localState(group, transitions), down);
  }

  private List<String> owners(GroupView group) {
    if (document.isDisabled(group)) {
      return List.of();
    }
    if (group.ownership().isPresent()) {
      // With two nodes, this node counts only if the group is actually running here.
      boolean countSelf = document.quorum().isPresent() || group.state().is(GroupStatus.RUNNING);
      return group.ownership().get().owners().stream()
          .filter(owner -> countSelf || !owner.equals(document.self()))
          .toList();
    }
    return document.nodes().stream()
        .filter(node -> !node.isPingNode() && isHoldingGroup(node, group))
        .map(Node::name)
        .toList();
  }

  private static boolean isHoldingGroup(Node node, GroupView group) {
    if (node.self()) {
      return group.state().is(GroupStatus.RUNNING);
    }
    boolean preferred = node.name().equals(group.preferred());
    return !node.state().is(NodeStatus.DEAD)
        && node.holdings()
            .flatMap(OpenEnum::constant)
            .filter(it -> preferred ? it.includesLocal() : it.includesForeign())
            .isPresent();
  }

  private StateOnNodes clusterState(
      GroupView group, List<String> owners, List<Transition> transitions) {
    if (owners.stream().anyMatch(document::isDead)) {
      return new StateOnNodes(GroupStatus.UNKNOWN, owners);
    }
    boolean isPartial = partial.contains(group.name());
    if (unmanaged.contains(group.name())) {
      return new StateOnNodes(isPartial ? GroupStatus.PARTIAL : GroupStatus.MAINTENANCE, owners);
    }
    if (owners.isEmpty()) {
      return stateWithoutOwner(group, transitions);
    }
    OpenEnum<GroupStatus> settled =
        owners.contains(document.self()) ? group.state() : OpenEnum.of(GroupStatus.RUNNING);
    OpenEnum<GroupStatus> state =
        transitions.stream()
            .filter(it -> owners.contains(it.node()))
            .map(Transition::state)
            .findFirst()
            .orElse(settled);
    return state.is(GroupStatus.RUNNING)
        ? new StateOnNodes(stateAfterStart(group.name()), owners)
        : new StateOnNodes(state, owners);
  }

  /** Successful start scripts do not show that the services work. */
  private GroupStatus stateAfterStart(String group) {
    if (partial.contains(group)) {
      return GroupStatus.PARTIAL;
    }
    if (!unanswered.contains(group)) {
      return GroupStatus.RUNNING;
    }
    return failing.contains(group) ? GroupStatus.FAILING : GroupStatus.STARTING;
  }

  private StateOnNodes stateWithoutOwner(GroupView group, List<Transition> transitions) {
    for (GroupStatus state : WITHOUT_OWNER) {
      if (group.state().is(state)) {
        return new StateOnNodes(state, List.of(document.self()));
      }
      for (Transition transition : transitions) {
        if (transition.state().is(state)) {
          return new StateOnNodes(state, List.of(transition.node()));
        }
      }
    }
    if (unownedCopies.containsKey(group.name()) && !document.isDisabled(group)) {
      return new StateOnNodes(stateAfterStart(group.name()), unownedCopies.get(group.name()));
    }
    // Before the initial probe, a group may be running here.
    GroupStatus state =
        group.state().is(GroupStatus.UNKNOWN) ? GroupStatus.UNKNOWN : GroupStatus.STOPPED;
    return new StateOnNodes(document.isDisabled(group) ? GroupStatus.DISABLED : state, List.of());
  }

  /**
   * A group that has lost a resource, or whose addresses an isolated node has removed, is reported
   * to the peers as stopped, except in maintenance. A partly started one is not running either.
   */
  private OpenEnum<GroupStatus> localState(GroupView group, List<Transition> transitions) {
    OpenEnum<GroupStatus> stopped = OpenEnum.of(GroupStatus.STOPPED);
    boolean lost =
        transitions.contains(new Transition(group.name(), document.self(), stopped))
            && !unmanaged.contains(group.name());
    boolean incomplete = lost || partial.contains(group.name());
    return incomplete && group.state().is(GroupStatus.RUNNING) ? stopped : group.state();
  }
}
