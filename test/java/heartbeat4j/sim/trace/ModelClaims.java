package heartbeat4j.sim.trace;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.AdminReport;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.ConfigDigest;
import heartbeat4j.protocol.model.message.OwnershipReport.Entry;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.policy.MemberList;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.policy.Protection;
import heartbeat4j.protocol.model.resource.AddressArgument;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.step.MemberState;
import heartbeat4j.protocol.safety.resourcechange.ConfigChecksums;
import heartbeat4j.sim.checks.MajoritySafety;
import heartbeat4j.sim.world.ResourceSlot;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Checks one daemon generation's own stances against rules 2, 3 and M1. A way to own without the
 * required votes has its own precondition here, taken from {@code Transition}.
 */
final class ModelClaims {
  private final ModelView view;
  private final ModelVotes votes;
  private final ModelNode.Host host;
  private final Consumer<ModelStep> checked;
  private final List<Moment> sentAt = new ArrayList<>();

  /** The entries of the last heartbeat. */
  private Map<GroupName, Entry> entries = Map.of();

  /** For each claim, the first heartbeat that carried it. */
  private final Map<GroupName, Long> requestedFrom = new LinkedHashMap<>();

  /** The names whose acquisition was checked, until a heartbeat reports them otherwise. */
  private final Set<GroupName> acquired = new LinkedHashSet<>();

  /** Requests that are reported as releasing, while resources stop that a reload has moved in. */
  private final Set<GroupName> maskedRequests = new LinkedHashSet<>();

  /** The model's {@code lists}, and the protections that are in force. */
  private MemberState stored;

  /** For a line with reassigned resources, their former line while it awaits adoption. */
  private final Map<GroupName, Group> reassigned = new LinkedHashMap<>();

  /**
   * For each line that a reload has changed or regrouped, its present and former names in
   * heartbeats. An entry ends when this node wins the line, or has stopped its part.
   */
  private final Map<GroupName, Set<GroupName>> regrouped = new LinkedHashMap<>();

  /** The regrouped lines that a status call has found running since the last heartbeat. */
  private final Set<GroupName> foundUnreported = new LinkedHashSet<>();

  /** Whether this generation has reloaded haresources. */
  private boolean reloaded;

  ModelClaims(ModelView view, ModelVotes votes, ModelNode.Host host, Consumer<ModelStep> checked) {
    this.view = view;
    this.votes = votes;
    this.host = host;
    this.checked = checked;
    this.stored = host.storedMembers();
  }

  void onMembersStored(MemberState state) {
    stored = state;
  }

  void onHeartbeatSent(long sequence) {
    while (sentAt.size() < sequence) {
      sentAt.add(Moment.LONG_AGO);
    }
    sentAt.add(view.now());
  }

  /** An isolated node may remove an address that it has found before a heartbeat reports it. */
  void recordFoundLines() {
    if (!regrouped.isEmpty()) {
      view.policy().groups().stream()
          .filter(it -> regrouped.containsKey(it.name()) && host.wasFoundRunning(it))
          .forEach(it -> foundUnreported.add(it.name()));
    }
  }

  /** Call before the view has the new lines. */
  void onLinesChanged(List<Group> lines) {
    reloaded = true;
    recordRegroupedLines(view.policy().groups(), lines);
    for (Group former : view.policy().groups()) {
      for (Group line : lines) {
        if (!line.preferredNode().equals(former.preferredNode())
            && !Collections.disjoint(line.resources(), former.resources())) {
          reassigned.put(line.name(), former);
        }
      }
    }
  }

  private void recordRegroupedLines(List<Group> before, List<Group> after) {
    List<Group> edited =
        Stream.concat(before.stream(), after.stream())
            .filter(it -> before.contains(it) != after.contains(it))
            .toList();
    for (Group line : after) {
      if (edited.stream().anyMatch(it -> shareAResource(it, line))) {
        Set<GroupName> names = new LinkedHashSet<>(names(line));
        before.stream()
            .filter(it -> shareAResource(it, line))
            .forEach(it -> names.addAll(presentAndFormerNames(it)));
        regrouped.put(line.name(), names);
      }
    }
  }

  private static boolean shareAResource(Group one, Group other) {
    return one.resources().stream().anyMatch(it -> contains(other, it));
  }

  private static boolean contains(Group line, Resource resource) {
    return line.resources().stream().anyMatch(resource::isSameAs);
  }

  private Set<GroupName> presentAndFormerNames(Group line) {
    return regrouped.getOrDefault(line.name(), new LinkedHashSet<>(names(line)));
  }

  /** M1: a request does not survive a change of the settings. */
  void onSettingsChanged() {
    requestedFrom.keySet().removeIf(group -> stance(group) == Stance.ASKING);
  }

  void forget() {
    entries = Map.of();
    requestedFrom.clear();
    acquired.clear();
  }

  // ---- acquisitions ----

  /**
   * Checks the step in which the daemon becomes the owner of these lines.
   *
   * @param found the daemon says that they already run here
   */
  void checkAcquisition(List<GroupName> lines, boolean found) {
    List<GroupName> names =
        lines.stream()
            .map(it -> found ? lineAsReported(it) : host.line(it))
            .flatMap(it -> names(it).stream())
            .distinct()
            .toList();
    acquired.addAll(names);
    checked.accept(found ? checkAdoption(names, lines) : checkElection(names, lines));
    if (!found) {
      lines.forEach(regrouped::remove);
    }
  }

  /**
   * In a pair, a running line stays in its former bundle until the peer has reloaded too, or is
   * gone. Until then, its adoption needs the votes for that bundle.
   */
  private Group lineAsReported(GroupName name) {
    Group line = host.line(name);
    Group former = reassigned.getOrDefault(name, lineAsStarted(line));
    boolean stays =
        isReportedFound(names(former))
            && !isReportedFound(names(line))
            && !view.peers().stream().allMatch(view::isGone);
    return stays ? former : line;
  }

  /** A daemon that restarts with a changed file finds a resource under the line that started it. */
  private Group lineAsStarted(Group line) {
    return host.active().stream()
        .filter(it -> contains(line, it.resource()))
        .map(ResourceSlot::line)
        .filter(it -> !it.preferredNode().equals(line.preferredNode()))
        .findFirst()
        .orElse(line);
  }

  private boolean isReportedFound(List<GroupName> names) {
    return names.stream().anyMatch(it -> stance(it) == Stance.FOUND);
  }

  private ModelStep checkElection(List<GroupName> names, List<GroupName> lines) {
    Optional<NodeName> foreign = view.foreignPeer();
    if (foreign.isPresent()) {
      throw view.violation("M1", "wins %s while %s has other settings", lines, foreign.get());
    }
    Optional<NodeName> conflictingPeer = conflictingPeer(names);
    if (conflictingPeer.isPresent()) {
      throw view.violation("2", "wins %s while %s may run it", lines, conflictingPeer.get());
    }
    return requiredVotes(names)
        .orElseThrow(() ->
            view.violation(
                "2",
                "wins %s with the votes of only %s for its present request",
                lines,
                view.peers().stream()
                    .filter(it -> hasVoted(it, names))
                    .map(ModelPeer::name)
                    .toList()));
  }

  private ModelStep checkAdoption(List<GroupName> names, List<GroupName> lines) {
    Policy policy = view.policy();
    boolean unopposed = conflictingPeer(names).isEmpty();
    if (unopposed && requiredVotes(names).isPresent()) {
      return ModelStep.ADOPTED;
    }

    // Backing starts nothing, so it does not wait for the first report of a restarted owner.
    boolean taken =
        view.peers().stream()
            .filter(it -> it.isReportCurrent() && !view.isGone(it))
            .anyMatch(it -> names.stream().anyMatch(it::occupies));
    if (!taken && isBacked(names)) {
      return ModelStep.ADOPTED_BACKED;
    }
    if (unopposed && isReportedFound(names) && !policy.requiresMajority()) {
      return ModelStep.ADOPTED_UNOPPOSED;
    }
    if (policy.nodes().size() == 2 && isMergedOnPreferredNode(lines)) {
      return ModelStep.ADOPTED_MERGED;
    }
    throw view.violation(
        "2", "adopts %s without the required votes, and no exception applies", lines);
  }

  /**
   * Whether a reload has regrouped the lines while this node held a part of them. A line whose
   * status is unknown after a reload counts as such a part.
   */
  private boolean isMergedOnPreferredNode(List<GroupName> names) {
    List<Group> lines = names.stream().map(host::line).toList();
    boolean merged =
        names.stream().anyMatch(regrouped::containsKey)
            && lines.stream().anyMatch(this::holdsPartOf);
    return lines.stream().anyMatch(it -> it.preferredNode().equals(view.self()))
        && (merged || (reloaded && lines.stream().anyMatch(host::hasUnknownStatus)));
  }

  /** By the last heartbeat or the host, never by the reason that the daemon gives. */
  private boolean holdsPartOf(Group line) {
    return presentAndFormerNames(line).stream().anyMatch(it -> stance(it).mayBeRunning())
        || foundUnreported.contains(line.name())
        || host.wasFoundRunning(line)
        || host.active().stream().anyMatch(it -> contains(line, it.resource()));
  }

  private Optional<NodeName> conflictingPeer(List<GroupName> names) {
    return names.stream().flatMap(it -> view.conflictingPeer(it).stream()).findFirst();
  }

  /** The model's {@code ELECTED}; empty if the votes do not suffice. */
  private Optional<ModelStep> requiredVotes(List<GroupName> names) {
    boolean ownVote = names.stream().anyMatch(votes::isFree);
    if (view.policy().requiresMajority()) {
      return Optional.of(ModelStep.ELECTED_BY_MAJORITY)
          .filter(
              _ -> isMajority(it -> hasVoted(it, names), ownVote && view.unreported().isEmpty()));
    }
    List<ModelPeer> missing =
        view.peers().stream()
            .filter(it -> !hasVoted(it, names) && !view.isGone(it) && !it.isInheritedIdle())
            .toList();
    if (!ownVote || !missing.stream().allMatch(this::abstains)) {
      return Optional.empty();
    }
    return Optional.of(
        missing.isEmpty() ? ModelStep.ELECTED_BY_ALL : ModelStep.ELECTED_WITH_ABSTENTION);
  }

  private boolean isMajority(Predicate<ModelPeer> supports, boolean ownVote) {
    long count = view.peers().stream().filter(supports).count() + (ownVote ? 1 : 0);
    return 2 * count > view.policy().nodes().size();
  }

  /** The model's {@code HAS_VOTE}; the parts of a merged bundle are voted on together. */
  private boolean hasVoted(ModelPeer peer, List<GroupName> names) {
    for (GroupName name : names) {
      long beat = peer.votedSequence(name, view.self(), view.generation());
      if (beat >= requestedFrom.getOrDefault(name, Long.MAX_VALUE) && isFresh(beat)) {
        return true;
      }
    }
    return false;
  }

  /** M4: the model's {@code KEEPS_BY} for every stored list, while the settings differ. */
  private boolean isBacked(List<GroupName> names) {
    MemberList own = MemberList.of(view.policy());
    List<MemberList> lists = stored.lists().isEmpty() ? List.of(own) : stored.lists();
    boolean differs =
        !lists.equals(List.of(own))
            || !Protection.of(view.policy()).containsAll(stored.protections())
            || view.peers().stream().anyMatch(this::backs);
    return differs
        && lists.stream()
            .allMatch(list -> !list.quorum() || list.isMajority(supporters(list, names)));
  }

  private List<NodeName> supporters(MemberList list, List<GroupName> names) {
    return list.nodes().stream()
        .filter(it ->
            it.equals(view.self()) || hasVoted(view.sender(it), names) || backs(view.sender(it)))
        .toList();
  }

  private boolean backs(ModelPeer peer) {
    return isFresh(peer.backedSequence(view.self(), view.generation()));
  }

  /** A node relies on an answer for half of its vote timeout. */
  private boolean isFresh(long beat) {
    Duration half = Duration.ofNanos(MajoritySafety.voteTimeout(view.policy().timing()) / 2);
    return beat < sentAt.size() && !view.now().hasReached(sentAt.get((int) beat).plus(half));
  }

  /** A peer that receives nothing from this node cannot vote. */
  private boolean abstains(ModelPeer peer) {
    return peer.acknowledgedSequence(view.self(), view.generation()) == 0
        && !peer.hasTimedOut(view.now(), view.policy())
        && peer.isBlockedBy(view.self());
  }

  // ---- heartbeats ----

  /**
   * Checks the stances in a heartbeat.
   *
   * @param settled the heartbeat reports no change of the settings
   */
  void checkHeartbeat(long sequence, List<Entry> reported, boolean settled, Body.Status status) {
    Map<GroupName, Entry> before = entries;
    entries = new LinkedHashMap<>();
    foundUnreported.clear();
    reported.forEach(it -> entries.put(it.group(), it));
    for (Entry was : before.values()) {
      if (was.stance().mayBeRunning() && !stance(was.group()).mayBeRunning()) {
        requireStopped(was.group(), status);
        forgetRegroupingIfStopped(was.group());
      }
    }
    reassigned.values().removeIf(former -> !isReportedFound(names(former)));
    requestedFrom.keySet().removeIf(group -> !stance(group).holdsVotes());
    maskedRequests.retainAll(requestedFrom.keySet());
    for (Entry entry : reported) {
      GroupName group = entry.group();
      checkTransition(before.getOrDefault(group, Entry.idle(group)), entry, sequence);
      if (entry.stance() == Stance.ASKING && (!settled || view.foreignPeer().isPresent())) {
        throw view.violation("M1", "requests %s while the settings differ", group);
      }
    }
    acquired.clear();
  }

  private void forgetRegroupingIfStopped(GroupName stopped) {
    for (Group line : view.policy().groups()) {
      if (regrouped.containsKey(line.name())
          && regrouped.get(line.name()).contains(stopped)
          && !holdsPartOf(line)) {
        regrouped.remove(line.name());
      }
    }
  }

  private void checkTransition(Entry was, Entry entry, long sequence) {
    GroupName group = entry.group();
    Optional<NodeName> self = Optional.of(view.self());
    boolean lostOwnVote = was.vote().equals(self) && !entry.vote().equals(self);
    if (lostOwnVote && was.stance() == Stance.OWNING && entry.stance() == Stance.OWNING) {
      throw view.violation("1", "takes its vote for %s from itself while it owns it", group);
    }
    boolean wasRequesting = was.stance() == Stance.ASKING || maskedRequests.remove(group);
    if (wasRequesting
        && reloaded
        && entry.stance() == Stance.RELEASING
        && !acquired.contains(group)) {
      maskedRequests.add(group);
    }
    // The node may have been idle between two heartbeats, in which case the request is new.
    if (entry.stance() == Stance.ASKING && (lostOwnVote || !wasRequesting)) {
      requestedFrom.put(group, sequence);
    } else if (entry.stance().holdsVotes()) {
      requestedFrom.putIfAbsent(group, sequence);
    }
    if (entry.stance() == Stance.OWNING
        && was.stance() != Stance.OWNING
        && !acquired.contains(group)) {
      checkOwnershipWithoutAcquisition(group, was.stance());
    }
  }

  private void checkOwnershipWithoutAcquisition(GroupName group, Stance before) {
    Policy policy = view.policy();
    if (policy.groups().stream().noneMatch(it -> names(it).contains(group))) {
      // Each node of a pair has a bundle, even if it has no line and nothing to run.
      return;
    }
    if (before == Stance.RELEASING
        && (!policy.requiresMajority()
            || isMajority(it -> hasVoted(it, List.of(group)), true)
            || isBacked(List.of(group)))) {
      checked.accept(ModelStep.KEPT_BLOCKED);
    } else if (before == Stance.UNFIT
        && !policy.requiresMajority()
        && policy.fenceDevice().isEmpty()) {
      checked.accept(ModelStep.START_RETRIED);
    } else if (reloaded && joinsOwnedLine(group)) {
      checked.accept(ModelStep.LINE_JOINED);
    } else if ((before == Stance.ASKING || before == Stance.IDLE) && policy.nodes().size() == 2) {
      // After a reload or a restart, a reassigned line may stay in its former bundle. The
      // daemon records no acquisition of the empty bundle, but must have won it all the same.
      // If the peer abstains, the request and the win fall between two heartbeats.
      checked.accept(checkElection(List.of(group), List.of(group)));
    } else {
      throw view.violation(
          "2", "reports that it owns %s, and was %s without an election", group, before);
    }
  }

  private boolean joinsOwnedLine(GroupName group) {
    List<Group> lines = view.policy().groups();
    List<Resource> resources =
        lines.stream()
            .filter(it -> names(it).contains(group))
            .flatMap(it -> it.resources().stream())
            .toList();
    return lines.stream()
        .filter(it -> !names(it).contains(group))
        .filter(it -> names(it).stream().anyMatch(name -> stance(name) == Stance.OWNING))
        .flatMap(it -> it.resources().stream())
        .anyMatch(it -> resources.stream().anyMatch(it::isSameAs));
  }

  /**
   * A resource may stay active if another line, which the node still reports, has it too. Not in
   * the models: after a reload, the heartbeat may name the resource itself instead, and a daemon
   * cannot know what an operator has started before it has probed.
   */
  private void requireStopped(GroupName group, Body.Status status) {
    boolean unprobed = status.admin().filter(AdminReport::hasUnprobedTargets).isPresent();
    for (ResourceSlot slot : host.active()) {
      if (unprobed && host.wasStartedByHand(slot)) {
        continue;
      }
      List<GroupName> names = new ArrayList<>(names(slot.line()));
      view.policy().groups().stream()
          .filter(line -> line.resources().stream().anyMatch(slot.resource()::isSameAs))
          .forEach(line -> names.addAll(names(line)));
      if (names.contains(group)
          && names.stream().noneMatch(it -> stance(it).mayBeRunning())
          && !isAdvertised(slot, status)) {
        throw view.violation(
            "3", "reports %s as stopped while %s is active", group, slot.resource());
      }
    }
    checked.accept(unprobed ? ModelStep.STOP_REPORTED_UNPROBED : ModelStep.STOP_REPORTED);
  }

  private static boolean isAdvertised(ResourceSlot slot, Body.Status status) {
    return status
        .files()
        .held()
        .filter(it -> ConfigDigest.Held.mayContain(it.runs(), ConfigChecksums.checksum(slot.id())))
        .isPresent();
  }

  private Stance stance(GroupName group) {
    Entry entry = entries.get(group);
    return entry == null ? Stance.IDLE : entry.stance();
  }

  /** The names of a line in heartbeats; a pair uses one of two, depending on groups_move. */
  private List<GroupName> names(Group line) {
    if (view.policy().nodes().size() > 2) {
      return List.of(line.name());
    }
    Resource first =
        line.resources().stream()
            .filter(it -> AddressArgument.of(it).isPresent())
            .findFirst()
            .orElse(line.resources().getFirst());
    return List.of(new GroupName("@" + line.preferredNode()), new GroupName(first.key().what()));
  }
}
