package heartbeat4j.protocol.resources;

import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.ChangeReport;
import heartbeat4j.protocol.model.message.ChangeSummary;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ResourceKey;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.LoadedChange;
import heartbeat4j.protocol.model.step.NewerChange;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.safety.resourcechange.ChangeComparison;
import heartbeat4j.protocol.safety.resourcechange.ConfigChecksums;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Supplier;

/**
 * Finds out which nodes have missed a change that {@code ha apply} has made. The identifiers of the
 * changes show which of two configurations is newer, and their contents show whether that matters.
 * Each node evaluates only itself, stores the result and reports it.
 *
 * <pre>
 * current  --a peer has a change that this node lacks, and other files--&gt; outdated
 * current, outdated --a peer has a later change, and the same files--&gt; caught up
 * caught up --a peer has a still later change, and other files--&gt; outdated
 * outdated --that peer no longer has the change--&gt; current
 * any state --this node takes part in a change--&gt; current
 * </pre>
 */
public final class MissedChanges {
  /** The command reloads one node after the other, and waits so long for a busy one. */
  private static final Duration ROLLOUT_TIME = Duration.ofMinutes(2);

  /**
   * The relevant part of a peer's last heartbeat.
   *
   * @param comparesFiles false for Heartbeat 3, which has no use for a summary
   */
  private record Heartbeat(
      Generation generation, Optional<ChangeReport> report, boolean comparesFiles) {
    Optional<String> id() {
      return report.map(ChangeReport::id);
    }
  }

  /**
   * An outdated node offers to take a whole line, so it is given none that has gained a resource.
   * If it takes such a group because the owner has failed, it reports the first resource instead.
   *
   * <p>Where the resource sets of a pair move as a whole, the preferred node is part of the offer.
   * The outdated node would otherwise be given a set in which its own file does not have the line.
   */
  private record LineChecksums(
      GroupName group, String ofResources, String withPreferredNode, String ofFirstResource) {
    static LineChecksums of(Group line) {
      List<ResourceKey> keys = line.resources().stream().map(Resource::key).toList();
      return new LineChecksums(
          line.name(),
          ConfigChecksums.checksum(keys.toString()),
          ConfigChecksums.checksum(line.preferredNode() + " " + keys),
          ConfigChecksums.checksum(keys.getFirst().toString()));
    }

    String ofLine(Policy policy) {
      return policy.movesWholeResourceSets() ? withPreferredNode : ofResources;
    }
  }

  private final CurrentPolicy policy;
  private final NodeName self;
  private final List<Peer> peers;
  private final ResourceTable resources;
  private final Outbox outbox;
  private final Map<NodeName, Heartbeat> heartbeats = new TreeMap<>();

  /** The last summary of each peer, as long as that peer has not reported another change. */
  private final Map<NodeName, ChangeSummary> summaries = new TreeMap<>();

  /** The checksums of each line of haresources; filled when they are first needed. */
  private final List<LineChecksums> lines = new ArrayList<>();

  /** The redefined groups that run here. They stay, and are barred once they have been given up. */
  private final SortedSet<GroupName> running = new TreeSet<>();

  private Optional<LoadedChange> loaded = Optional.empty();
  private Optional<NewerChange> newer = Optional.empty();
  private Optional<ChangeSummary> ownSummary = Optional.empty();
  private SortedSet<GroupName> redefined = new TreeSet<>();
  private Moment rolloutEnd = Moment.LONG_AGO;
  private OutdatedNodes outdated = OutdatedNodes.NONE;

  public MissedChanges(
      CurrentPolicy policy, List<Peer> peers, ResourceTable resources, Outbox outbox) {
    this.self = policy.get().self();
    this.policy = policy;
    this.peers = peers;
    this.resources = resources;
    this.outbox = outbox;
  }

  /** Restores what an earlier generation has learnt; call before the first step. */
  public void restore(Optional<NewerChange> stored) {
    newer = stored;
    stored
        .filter(it -> !it.caughtUp() && policy.get().nodes().contains(it.peer()))
        .ifPresent(it -> summaries.put(it.peer(), it.summary()));
  }

  public void onPolicyChanged() {
    lines.clear();
  }

  public void onFilesLoaded(LoadedChange files) {
    loaded = Optional.of(files);
    if (newer.filter(it -> !it.base().equals(recordedId())).isPresent()) {
      summaries.clear();
      store(Optional.empty());
    }
    compareWithPeers();
  }

  /** Records a member's message if it is its newest heartbeat. */
  public void onMessage(Moment now, Peer peer, Message message) {
    if (!(message.body() instanceof Body.Status status)
        || message.header().sequence() != peer.lastHeartbeatSequence()) {
      return;
    }
    Heartbeat current =
        new Heartbeat(peer.generation(), status.change(), !status.files().sums().isEmpty());
    Heartbeat previous = heartbeats.put(peer.name(), current);
    Optional<ChangeSummary> before = Optional.ofNullable(summaries.get(peer.name()));
    Optional<ChangeSummary> after =
        current
            .report()
            .flatMap(it -> it.summary().or(() -> before.filter(old -> old.id().equals(it.id()))));
    if (!after.equals(before)) {
      boolean reloaded =
          previous != null
              && previous.generation().equals(current.generation())
              && !previous.id().equals(current.id());
      if (reloaded && missedChange().isEmpty()) {
        rolloutEnd = now.plus(ROLLOUT_TIME);
      }
      summaries.compute(peer.name(), (_, _) -> after.orElse(null));
      compareWithPeers();
    }
  }

  // ---- this node's state ----

  private void compareWithPeers() {
    if (loaded.isEmpty()) {
      return;
    }
    ChangeComparison comparison = new ChangeComparison(loaded.get());
    store(findNewestLackedChange(comparison).or(this::caughtUpChange));
    // Of two changes that were each made without the other's node, neither is known to be right.
    redefined =
        missedChange()
            .map(NewerChange::summary)
            .filter(it -> it.supersedes(recordedId()))
            .map(comparison::findRedefinedGroups)
            .orElseGet(TreeSet::new);
    ownSummary =
        caughtUpChange()
            .map(NewerChange::summary)
            .map(it -> comparison.summarize(it.id(), it.earlier(), it.files().keySet()))
            .or(() ->
                applied().map(it -> comparison.summarize(it.id(), it.earlier(), it.copied())));
  }

  private Optional<NewerChange> findNewestLackedChange(ChangeComparison comparison) {
    String base = recordedId();
    return summaries.entrySet().stream()
        .filter(it -> lacks(it.getValue()))
        .filter(it -> summaries.values().stream().noneMatch(s -> s.supersedes(it.getValue().id())))
        .map(it ->
            new NewerChange(base, it.getKey(), it.getValue(), comparison.matches(it.getValue())))
        .filter(it -> it.summary().supersedes(base) || !it.caughtUp())
        .min(
            Comparator.comparing((NewerChange it) -> !it.summary().supersedes(base))
                .thenComparing(it -> !it.caughtUp()));
  }

  /** A node without a record may be new, so it lacks only a change that was meant for it. */
  private boolean lacks(ChangeSummary change) {
    String id = change.id();
    boolean known =
        applied().filter(it -> it.id().equals(id) || it.earlier().contains(id)).isPresent()
            || caughtUpChange()
                .map(NewerChange::summary)
                .filter(it -> it.id().equals(id) || it.supersedes(id))
                .isPresent();
    return !known && (applied().isPresent() || change.supersedes(recordedId()));
  }

  private void store(Optional<NewerChange> changed) {
    if (changed.equals(newer)) {
      return;
    }
    Optional<NewerChange> missedBefore = missedChange();
    newer = changed;
    outbox.add(new Action.StoreNewerChange(changed));
    if (missedBefore.isEmpty() && missedChange().isPresent()) {
      boolean rollingOut = !outbox.now().hasReached(rolloutEnd);
      outbox.logDecision(
          rollingOut ? INFO : WARN,
          "Node %s is outdated%s."
              .formatted(self, rollingOut ? " until it reloads" : "; run ha apply"),
          "it lacks a change that was applied on " + changed.orElseThrow().peer());
    } else if (missedBefore.isPresent() && missedChange().isEmpty()) {
      outbox.log(INFO, "Node %s is no longer outdated.".formatted(self));
    }
  }

  private Optional<LoadedChange.Applied> applied() {
    return loaded.flatMap(LoadedChange::applied);
  }

  private String recordedId() {
    return applied()
        .map(LoadedChange.Applied::id)
        .orElseGet(() -> ChangeComparison.noChangeId(self));
  }

  private Optional<NewerChange> missedChange() {
    return newer.filter(it -> !it.caughtUp());
  }

  private Optional<NewerChange> caughtUpChange() {
    return newer.filter(NewerChange::caughtUp);
  }

  // ---- consequences ----

  /**
   * Determines the outdated nodes, and the groups that they may not take.
   *
   * @param owned the groups that this node owns
   */
  public OutdatedNodes evaluate(Moment now, Supplier<Collection<GroupName>> owned) {
    SortedMap<NodeName, OutdatedNodes.Entry> nodes = new TreeMap<>();
    running.retainAll(redefined);
    missedChange()
        .ifPresent(
            it -> nodes.put(self, new OutdatedNodes.Entry(it.peer(), barredHere(now, owned))));
    for (Peer peer : peers) {
      Heartbeat last = heartbeats.get(peer.name());
      if (last != null && peer.isAlive()) {
        last.report()
            .flatMap(ChangeReport::outdated)
            .ifPresent(it -> nodes.put(peer.name(), toEntry(it)));
      }
    }
    outdated = nodes.isEmpty() ? OutdatedNodes.NONE : new OutdatedNodes(nodes);
    return outdated;
  }

  /** A node whose reload is about to follow keeps its stopped groups too, so that none moves. */
  private SortedSet<GroupName> barredHere(Moment now, Supplier<Collection<GroupName>> owned) {
    for (GroupName group : redefined) {
      if (resources.runsWholeLine(group) || resources.hasStartedAllSinceAcquired(group)) {
        running.add(group);
      } else if (!resources.mayHoldResourcesOf(group)) {
        running.remove(group);
      }
    }
    SortedSet<GroupName> barred = new TreeSet<>(redefined);
    barred.removeAll(running);
    if (!now.hasReached(rolloutEnd)) {
      barred.removeAll(new TreeSet<>(owned.get()));
    }
    return barred;
  }

  private OutdatedNodes.Entry toEntry(ChangeReport.Outdated report) {
    SortedSet<GroupName> barred = new TreeSet<>();
    if (!report.runnable().contains(ChangeSummary.MANY)) {
      lineChecksums().stream()
          .filter(it -> !report.runnable().contains(it.ofLine(policy.get())))
          .filter(it -> !report.runnable().contains(it.ofFirstResource()))
          .forEach(it -> barred.add(it.group()));
      // The outdated node refuses a set because of a line that this node's file no longer has in
      // it.
      setsWithoutAnyOf(barred).stream()
          .filter(it -> !report.runnable().contains(checksumOfSet(it)))
          .forEach(it -> barred.addAll(groupsPreferring(it)));
    }
    return new OutdatedNodes.Entry(report.newer(), barred);
  }

  /** The preferred nodes of the resource sets; none unless those move as a whole. */
  private List<NodeName> setsWithoutAnyOf(Collection<GroupName> groups) {
    return policy.get().movesWholeResourceSets()
        ? policy.get().nodes().stream()
            .filter(it -> groupsPreferring(it).stream().noneMatch(groups::contains))
            .toList()
        : List.of();
  }

  private List<GroupName> groupsPreferring(NodeName node) {
    return policy.get().groups().stream()
        .filter(it -> it.preferredNode().equals(node))
        .map(Group::name)
        .toList();
  }

  private static String checksumOfSet(NodeName preferred) {
    return ConfigChecksums.checksum("resource set of " + preferred);
  }

  private List<LineChecksums> lineChecksums() {
    if (lines.isEmpty()) {
      policy.get().groups().forEach(it -> lines.add(LineChecksums.of(it)));
    }
    return lines;
  }

  /** The result of the last {@link #evaluate}. */
  public OutdatedNodes outdatedNodes() {
    return outdated;
  }

  // ---- heartbeats ----

  public Optional<ChangeReport> buildReport() {
    if (ownSummary.isEmpty() && !outdated.contains(self)) {
      return Optional.empty();
    }
    String id = ownSummary.map(ChangeSummary::id).orElseGet(this::recordedId);
    return Optional.of(
        new ChangeReport(
            id,
            ownSummary.filter(_ -> mayAnyMemberLack(id)),
            Optional.ofNullable(outdated.nodes().get(self))
                .map(it -> new ChangeReport.Outdated(it.newer(), runnableGroups(it)))));
  }

  private boolean mayAnyMemberLack(String id) {
    return policy.get().peers().stream()
        .map(heartbeats::get)
        .anyMatch(it -> it == null || (it.comparesFiles() && !it.id().equals(Optional.of(id))));
  }

  private SortedSet<String> runnableGroups(OutdatedNodes.Entry own) {
    SortedSet<String> runnable = new TreeSet<>();
    for (LineChecksums line : lineChecksums()) {
      if (!own.barred().contains(line.group())) {
        runnable.add(
            resources.isWanted(line.group()) ? line.ofFirstResource() : line.ofLine(policy.get()));
      }
    }
    setsWithoutAnyOf(own.barred()).forEach(it -> runnable.add(checksumOfSet(it)));
    return runnable.size() > ChangeSummary.ENTRIES_MAX
        ? new TreeSet<>(List.of(ChangeSummary.MANY))
        : runnable;
  }
}
