package heartbeat4j.protocol.resources;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.Monitor;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceIdentity;
import heartbeat4j.protocol.model.status.Status.GroupState;
import heartbeat4j.protocol.safety.resourcechange.ConfigConsistency;
import heartbeat4j.protocol.safety.resourcechange.ResourceExclusion;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Reconciles the running resources with haresources after a reload, or a restart with a changed
 * file. A resource that has changed lines moves to its new group and keeps running; one that no
 * line names is stopped. If that is a service or disk, the resources to its right stay with it,
 * stop first, and then start in their new groups. A resource that a peer may run under a different
 * file is not started, nor are those to its right.
 */
final class Regrouping {
  private static final String REASSIGNED = "haresources now assigns the group to another node";

  private final CurrentPolicy policy;
  private final Map<GroupName, GroupRunner> runners;
  private final ResourceExclusion exclusion;
  private final ConfigConsistency consistency;
  private final ResourceRecords records;
  private final Map<GroupName, Group> lines = new LinkedHashMap<>();
  private final Set<GroupName> moving = new TreeSet<>();
  private final Map<GroupName, List<Monitor>> monitors = new TreeMap<>();
  private final Map<GroupName, String> heldBack = new TreeMap<>();
  private final Set<GroupName> receiving = new TreeSet<>();
  private final Set<GroupName> barred = new TreeSet<>();
  private final Set<String> leavingResources = new TreeSet<>();

  /** By line, the resource that has to stop in another group before the line starts anything. */
  private final Map<GroupName, Resource> predecessors = new TreeMap<>();

  /** The stopping resources that no line names. A new one may replace them. */
  private final List<Resource> replaced = new ArrayList<>();

  /** A resource that a reload has assigned to another line, and the group that still has it. */
  private record PendingMove(GroupName from, Resource resource) {}

  /** A resource, the group that is to adopt it, and whether that group only has to stop it. */
  private record Move(Resource resource, GroupName target, boolean stops) {}

  /** By the line to which the resources move. */
  private final Map<GroupName, List<PendingMove>> pendingMoves = new TreeMap<>();

  /** Groups with active resources that this node has not been voted the owner of. */
  private final Set<GroupName> unconfirmed = new TreeSet<>();

  private Map<GroupName, Resource> firstDisabled = new TreeMap<>();
  private boolean unfinished;
  private boolean reassignmentPending;

  /** A group is still being probed, so a resource that has left its line may be running. */
  private boolean probePending;

  private long revision;

  Regrouping(
      CurrentPolicy policy,
      Map<GroupName, GroupRunner> runners,
      ResourceExclusion exclusion,
      ResourceRecords records) {
    this.policy = policy;
    this.runners = runners;
    this.exclusion = exclusion;
    this.consistency = exclusion.consistency();
    this.records = records;
  }

  void onPolicyChanged() {
    revision++;
    lines.clear();
    policy.get().groups().forEach(group -> lines.put(group.name(), group));
    monitors.clear();
    for (Monitor monitor : policy.get().health().monitors()) {
      monitors.computeIfAbsent(monitor.group(), _ -> new ArrayList<>()).add(monitor);
    }
    regroup();
  }

  void setFirstDisabledResources(Map<GroupName, Resource> ends) {
    if (!ends.equals(firstDisabled)) {
      firstDisabled = ends;
      regroup();
    }
  }

  /** The resources of the group's line in haresources, including those that are held back. */
  List<Resource> configuredResources(GroupName group) {
    return lines.containsKey(group) ? lines.get(group).resources() : List.of();
  }

  /** Whether a resource of the group waits for the scripts of its old or new group. */
  boolean hasResourcesToMoveOut(GroupName group) {
    return moving.contains(group);
  }

  /** The lines to which haresources assigns the resources of this former line. */
  Stream<GroupName> linesWithResourcesOf(Group former) {
    return former.resources().stream().flatMap(it -> newLineOf(former, it).stream());
  }

  /** The first line that names the resource; one with the same preferred node if there is any. */
  private Optional<GroupName> newLineOf(Group former, Resource resource) {
    Collection<GroupName> candidates = records.of(resource).lines();
    return candidates.stream()
        .filter(it -> lines.get(it).preferredNode().equals(former.preferredNode()))
        .findFirst()
        .or(() -> candidates.stream().findFirst());
  }

  /** Whether no resource of the group may be started. */
  boolean isStartBarred(GroupName group) {
    return barred.contains(group);
  }

  /**
   * The groups that have yet to start a resource which a peer reports as active. Unlike {@link
   * #isStartBarred}, this also holds back a start that began while the peer was dead.
   */
  Predicate<GroupRunner> peerConflictFilter() {
    return consistency.isAppliedEverywhere()
        ? _ -> false
        : runner -> runner.anyUnstartedResourceMatches(exclusion::isActiveOnPeer);
  }

  /** Whether running resources have yet to be regrouped or stopped to match haresources. */
  boolean isInProgress() {
    return reassignmentPending || probePending || !moving.isEmpty() || !leavingResources.isEmpty();
  }

  /**
   * Whether a former line may still make the resource's status report it running. A service can
   * look like any other, but storage only like that with the same device or mount point.
   */
  boolean mayRunUnderFormerLine(Resource resource) {
    if (!isInProgress()) {
      return false;
    }
    List<ResourceIdentity> identities = ResourceIdentity.withMountPoint(resource);
    return probePending
        || !ResourceIdentity.isExclusiveStorage(resource)
        || runners.values().stream()
            .filter(GroupRunner::mayHoldResources)
            .flatMap(it -> it.group().resources().stream())
            .flatMap(it -> ResourceIdentity.withMountPoint(it).stream())
            .anyMatch(identities::contains);
  }

  /** Whether a partly disabled line still has one of its disabled resources here. */
  boolean holdsDisabledResource() {
    for (GroupName name : firstDisabled.keySet()) {
      Group line = lines.get(name);
      GroupRunner runner = runners.get(name);
      if (line != null
          && runner.mayBeRunning()
          && runner.group().resources().size() > enabledResources(line).size()) {
        return true;
      }
    }
    return false;
  }

  /** Marks a group that a peer may already own, so that no votes protect its resources here. */
  void markOwnershipUnconfirmed(GroupName group) {
    unconfirmed.add(group);
  }

  Set<GroupName> unconfirmedGroups() {
    return unconfirmed;
  }

  void confirmOwnership(Predicate<GroupName> owned) {
    unconfirmed.removeIf(
        it -> !runners.containsKey(it) || !runners.get(it).mayHoldResources() || owned.test(it));
  }

  /** Whether a resource is about to move into the group. */
  boolean hasIncomingResources(GroupName group) {
    return receiving.contains(group);
  }

  /** Whether the resource, or another form of it, is active in a group that has to give it up. */
  boolean isLeaving(Resource resource) {
    return !leavingResources.isEmpty()
        && leavingResources.contains(ResourceIdentity.of(resource).name());
  }

  /** Whether another group is running the scripts that stop a resource of this line. */
  boolean awaitsRunningStop(GroupName group) {
    return pendingMoves.getOrDefault(group, List.of()).stream()
        .map(move -> runners.get(move.from()))
        .anyMatch(from -> from != null && !from.isIdle());
  }

  /** The runner in which a resource is still active that a reload has assigned to that group. */
  Optional<GroupRunner> formerRunnerOf(GroupName group) {
    for (PendingMove move : pendingMoves.getOrDefault(group, List.of())) {
      GroupRunner runner = runners.get(move.from());
      if (runner != null && runner.inspect().mayBeActive(move.resource())) {
        return Optional.of(runner);
      }
    }
    return Optional.empty();
  }

  /** Why the group, or the rest of its line, is not started, as a sentence. */
  Optional<String> heldBackReason(GroupName group) {
    return Optional.ofNullable(heldBack.get(group))
        .or(() ->
            Optional.ofNullable(firstDisabled.get(group))
                .map("%s is disabled, so the line ends before it"::formatted));
  }

  /** Counts the changes to haresources and to the nodes of a group. */
  long revision() {
    return revision;
  }

  /** Called after every event. */
  void regroupIfNeeded() {
    if (unfinished || !consistency.isAppliedEverywhere()) {
      regroup();
    }
  }

  private void regroup() {
    moving.clear();
    receiving.clear();
    probePending = false;
    for (GroupRunner from : List.copyOf(runners.values())) {
      probePending |= from.state() == GroupState.UNKNOWN && !isWhollyInLine(from);
      boolean blocked = from.state() == GroupState.BLOCKED;
      if (hasLeavingResources(from) && !blocked && !moveResources(from)) {
        moving.add(from.group().name());
      }
    }
    updateLeavingResources();
    barred.clear();
    reassignmentPending = false;
    unfinished = isInProgress();
    for (Group group : policy.get().groups()) {
      if (!moving.contains(group.name())) {
        applyLineToRunner(runners.get(group.name()), group);
      }
    }
  }

  /** Moves resources to their new groups; returns false while one has to wait. */
  private boolean moveResources(GroupRunner from) {
    List<Resource> members = from.group().resources();
    List<Move> moves = planMoves(from);
    Set<GroupName> waiting = waitingTargets(from, moves);
    receiving.addAll(waiting);
    Set<Resource> moved = new LinkedHashSet<>();
    List<Resource> staying = new ArrayList<>();
    for (Move move : moves) {
      GroupRunner to = runners.get(move.target());
      if (to == from || waiting.contains(move.target())) {
        staying.add(move.resource());
        continue;
      }
      moved.add(move.resource());
      if (move.stops()) {
        adopt(move.resource(), from, to, GroupLine.toTheRightOf(move.resource(), members));
      } else {
        adoptWithSharedDependencies(
            members.subList(0, members.indexOf(move.resource()) + 1), from, to);
      }
    }
    staying.forEach(moved::remove);
    if (!moved.isEmpty()) {
      from.removeMovedResources(List.copyOf(moved));
    }
    return waiting.isEmpty();
  }

  /**
   * The groups that cannot adopt their resources yet. A shared service or disk stays while any move
   * waits, because the group that adopts its user must become one of its holders at that moment.
   */
  private Set<GroupName> waitingTargets(GroupRunner from, List<Move> planned) {
    List<Move> moves =
        planned.stream().filter(it -> !it.target().equals(from.group().name())).toList();
    Predicate<Move> busy = it -> !from.isIdle() || !runners.get(it.target()).isIdle();
    boolean anyBusy = moves.stream().anyMatch(busy);
    Set<GroupName> waiting = new TreeSet<>();
    for (Move move : moves) {
      Resource resource = move.resource();
      boolean shared =
          from.line().isDependency(resource) && records.of(resource).lines().size() > 1;
      if (busy.test(move) || (shared && anyBusy)) {
        waiting.add(move.target());
      }
    }
    return waiting;
  }

  /**
   * Where the members of the group belong, left to right. One that has to stop goes with every
   * service and disk to its left that keeps running, so that each of their groups stops it first.
   * The members of a group thus hold the whole stop order, and its marker passes that to the next
   * daemon.
   */
  private List<Move> planMoves(GroupRunner from) {
    GroupName present = from.group().name();
    List<Resource> members = from.group().resources();
    int kept = keptLength(from);
    Set<GroupName> groupsOfDependencies = new LinkedHashSet<>();
    List<Move> moves = new ArrayList<>();
    for (int i = 0; i < members.size(); i++) {
      Resource resource = members.get(i);
      Optional<GroupName> destination = destinationOf(present, resource);
      // A removed line releases a shared resource in order, and the other line keeps it.
      boolean released =
          kept < members.size()
              && !lines.containsKey(present)
              && from.line().isDependency(resource)
              && destination.filter(it -> holds(it, resource)).isPresent();
      boolean stops = i >= kept || destination.isEmpty() || released;
      if (stops) {
        for (GroupName target :
            groupsOfDependencies.isEmpty() ? List.of(present) : groupsOfDependencies) {
          moves.add(new Move(resource, target, /* stops= */ true));
        }
      } else {
        moves.add(new Move(resource, destination.get(), /* stops= */ false));
        if (from.line().isDependency(resource)) {
          groupsOfDependencies.add(destination.get());
        }
      }
    }
    return moves;
  }

  /**
   * Adopts the last of these resources. A service or disk to its left that the new line shares with
   * another one becomes a member of both groups.
   */
  private void adoptWithSharedDependencies(
      List<Resource> resources, GroupRunner from, GroupRunner to) {
    Group line = lines.get(to.group().name());
    Predicate<Resource> leaves =
        it -> !GroupLine.contains(line, it) && ResourceIdentity.isDependency(it);
    for (Resource resource : resources) {
      if (resource.equals(resources.getLast())
          || (!holds(line.name(), resource)
              && GroupLine.contains(line, resource)
              && from.line().isDependency(resource))) {
        adopt(resource, from, to, GroupLine.toTheRightOf(resource, line.resources()).or(leaves));
      }
    }
  }

  private void adopt(
      Resource resource, GroupRunner from, GroupRunner to, Predicate<Resource> follows) {
    to.adopt(resource, from, follows);
    markOwnershipUnconfirmed(to.group().name());
  }

  /** Whether the group may run a resource that its line no longer names. */
  private boolean hasLeavingResources(GroupRunner runner) {
    return runner.mayHoldResources() && !isWhollyInLine(runner);
  }

  private boolean isWhollyInLine(GroupRunner runner) {
    return runner.group().resources().stream().allMatch(it -> isInLine(runner.group().name(), it));
  }

  private boolean holds(GroupName group, Resource resource) {
    GroupRunner runner = runners.get(group);
    return runner.mayHoldResources() && GroupLine.contains(runner.group(), resource);
  }

  private boolean isInLine(GroupName group, Resource resource) {
    return records.of(resource).lines().contains(group);
  }

  /**
   * The number of members to the left of the first service or disk that stops here: no line names
   * it, or it goes to another node without the resources to its right.
   */
  private int keptLength(GroupRunner runner) {
    GroupName present = runner.group().name();
    List<Resource> members = runner.group().resources();
    for (int i = 0; i < members.size(); i++) {
      if (!runner.line().isDependency(members.get(i))) {
        continue;
      }
      Optional<GroupName> destination = destinationOf(present, members.get(i));
      if (destination.isEmpty()) {
        return i;
      }
      if (isOnAnotherNode(destination.get(), runner)
          && members.stream()
              .skip(i + 1L)
              .flatMap(it -> destinationOf(present, it).stream())
              .anyMatch(it -> !it.equals(destination.get()))) {
        return i;
      }
    }
    return members.size();
  }

  /** Whether a resource that goes from that runner to this line is about to leave this node. */
  private boolean isOnAnotherNode(GroupName line, GroupRunner from) {
    GroupRunner to = runners.get(line);
    GroupRunner holder = to.mayHoldResources() ? to : from;
    NodeName preferred = lines.get(line).preferredNode();
    boolean reassigned =
        !preferred.equals(holder.group().preferredNode()) && !preferred.equals(policy.get().self());
    return reassigned
        || (to.state() == GroupState.STOPPED
            && !to.isWanted()
            && consistency.mayBeRunningOnPeer(line));
  }

  /** The group whose line names the resource; the present group if it does. */
  private Optional<GroupName> destinationOf(GroupName present, Resource resource) {
    return isInLine(present, resource)
        ? Optional.of(present)
        : newLineOf(runners.get(present).group(), resource);
  }

  private void applyLineToRunner(GroupRunner runner, Group line) {
    boolean stays = keepsOldNodes(runner, line);
    List<Resource> allowed = new ArrayList<>();
    Optional<String> reason = Optional.empty();
    for (Resource resource : enabledResources(line)) {
      boolean runsHere = holds(line.name(), resource);
      if (runsHere
          && (!runner.isPartlyStarted() || startObstacle(line.name(), resource).isEmpty())) {
        allowed.add(resource);
      } else if (runsHere) {
        // The resource may run here or on a peer; that must be resolved first.
        allowed.add(resource);
        barred.add(line.name());
        unfinished = true;
      } else if (reason.isEmpty()) {
        reason =
            stays
                ? Optional.of(REASSIGNED)
                : startObstacle(line.name(), resource).or(() -> pendingStop(line.name(), resource));
        if (reason.isEmpty()) {
          allowed.add(resource);
        }
      }
    }
    reassignmentPending |= stays && runner.mayHoldResources();
    unfinished |= stays || reason.isPresent();
    reason.ifPresentOrElse(it -> heldBack.put(line.name(), it), () -> heldBack.remove(line.name()));
    if (allowed.isEmpty()) {
      barred.add(line.name());
    }
    List<NodeName> order = stays ? runner.group().order() : line.order();
    if (!order.equals(runner.group().order())) {
      revision++;
      if (runner.mayHoldResources()) {
        markOwnershipUnconfirmed(line.name());
      }
    }
    Group wanted =
        new Group(line.name(), order, allowed.isEmpty() ? enabledResources(line) : allowed);
    Resource first = line.resources().getFirst();
    if (isLeaving(first) || pendingStop(line.name(), first).isPresent()) {
      runner.distrustInitialProbe();
    }
    runner.setLineTruncated(reason.isPresent());
    runner.applyReloadedLine(wanted, monitors.getOrDefault(line.name(), List.of()));
  }

  /** The resources to the left of the first disabled one. */
  List<Resource> enabledResources(Group line) {
    Resource end = firstDisabled.get(line.name());
    int at = end == null ? -1 : line.resources().indexOf(end);
    return at > 0 ? line.resources().subList(0, at) : line.resources();
  }

  /**
   * A group whose nodes have changed keeps its old ones until all nodes have read the new file;
   * otherwise they would hand it back and forth.
   */
  private boolean keepsOldNodes(GroupRunner runner, Group line) {
    boolean changes = !runner.group().order().equals(line.order());
    boolean awaitsPeers =
        runner.mayHoldResources()
            ? !consistency.isHaresourcesAgreed()
            : consistency.anyPeerLacksChecksums();
    return changes
        && awaitsPeers
        && (policy.get().nodes().size() <= 2 || runner.mayHoldResources());
  }

  private Optional<String> startObstacle(GroupName group, Resource resource) {
    if (isLeaving(resource)) {
      return Optional.of(resource + " must first be stopped in its previous group");
    }
    boolean waits = heldBack.containsKey(group) && consistency.mayBeRunningOnPeer(group);
    boolean repair =
        holds(group, resource)
            && !runners.get(group).anyUnstartedResourceMatches(resource::isSameAs);
    return exclusion
        .startObstacle(resource, repair)
        .or(() -> waits ? Optional.of("another node must stop it first") : Optional.empty())
        .map(reason -> "%s is not started: %s".formatted(resource, reason));
  }

  /** A service or disk starts after the one that it may replace has stopped. */
  private Optional<String> pendingStop(GroupName group, Resource resource) {
    return Optional.ofNullable(predecessors.get(group))
        .or(() -> replaced.stream().filter(it -> exclusion.mayReplace(resource, it)).findFirst())
        .filter(_ -> ResourceIdentity.isDependency(resource))
        .map(it -> "%s is not started: %s must stop first".formatted(resource, it));
  }

  /** Finds the running resources that must stop because their line no longer names them. */
  private void updateLeavingResources() {
    leavingResources.clear();
    pendingMoves.clear();
    predecessors.clear();
    replaced.clear();
    for (GroupRunner runner : runners.values()) {
      runner.line().setDeparting(Optional.empty());
      if (hasLeavingResources(runner)) {
        GroupName name = runner.group().name();
        runner.group().resources().stream()
            .filter(each -> !isInLine(name, each))
            .forEach(each -> recordLeavingResource(name, each));
        recordStoppingResources(runner);
      }
    }
  }

  private void recordStoppingResources(GroupRunner runner) {
    GroupName name = runner.group().name();
    List<Resource> members = runner.group().resources();
    List<Resource> stopping = members.subList(keptLength(runner), members.size());
    runner.line().setDeparting(stopping.stream().findFirst());
    for (Resource resource : stopping) {
      Optional<GroupName> destination = destinationOf(name, resource);
      destination
          .filter(it -> !it.equals(name))
          .ifPresent(it -> predecessors.put(it, stopping.getFirst()));
      if (destination.isEmpty() && runner.stopsPromptly()) {
        replaced.add(resource);
      }
    }
  }

  private void recordLeavingResource(GroupName from, Resource resource) {
    leavingResources.add(ResourceIdentity.of(resource).name());
    destinationOf(from, resource)
        .ifPresent(to ->
            pendingMoves
                .computeIfAbsent(to, _ -> new ArrayList<>())
                .add(new PendingMove(from, resource)));
  }
}
