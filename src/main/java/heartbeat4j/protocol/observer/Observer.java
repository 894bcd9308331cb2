package heartbeat4j.protocol.observer;

import static heartbeat4j.protocol.model.Invariants.check;
import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.membership.StallDetector;
import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Outbox;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Passively follows a two-node cluster: it tracks the nodes' announcements, determines where
 * heartbeat4j would run each group, and logs the differences. Like {@code Node}, it is a function
 * of time and input; it has no way to send.
 */
public final class Observer {
  /** A shutdown within this time after a partition has healed is attributed to the partition. */
  private static final Duration HEALING = Duration.ofSeconds(10);

  private final Policy policy;
  private final Outbox outbox = new Outbox();
  private final Map<NodeName, ObservedPeer> nodes = new TreeMap<>();
  private final ObservedHandover handover = new ObservedHandover();
  private final Expectations expectations;
  private final List<ObservedResourceSet> resourceSets = new ArrayList<>();
  private final TreeSet<NodeName> owedFailbacks = new TreeSet<>();
  private final TreeSet<NodeName> warnedOfDeadtime = new TreeSet<>();
  private final StallDetector stallDetector;
  private Moment healedAt = Moment.NEVER;
  private Moment recheckAt;
  private boolean allSilent;
  private Moment wake;

  /** Starts observing the policy's two nodes, one of which may be this machine. */
  public Observer(Moment now, Policy policy) {
    check(policy.nodes().size() == 2, "not two nodes: %s", policy.nodes());
    this.policy = policy;
    this.expectations = new Expectations(policy.failback(), handover);
    this.stallDetector = new StallDetector(now);
    this.recheckAt = now;
    for (NodeName name : policy.nodes()) {
      nodes.put(name, new ObservedPeer(name, now, policy.timing().deadtime()));
      List<GroupName> groups =
          policy.groups().stream()
              .filter(group -> group.preferredNode().equals(name))
              .map(Group::name)
              .toList();
      if (!groups.isEmpty()) {
        resourceSets.add(new ObservedResourceSet(name, groups, outbox));
      }
    }
    wake = computeNextWake();
    stallDetector.expectWakeAt(wake);
  }

  /** Processes a correctly signed message. */
  public List<Notice> onMessage(Moment now, Message message, LinkName link) {
    beginStep(now);
    ObservedPeer node = nodes.get(message.header().source());
    if (node != null) {
      processMessage(now, node, message, link);
    }
    return endStep(now);
  }

  /** Call at {@link #wakeAt}, when no received message is queued. */
  public List<Notice> onTimePassed(Moment now) {
    beginStep(now);
    detectFailures(now);
    handover.onTimePassed(now).ifPresent(this::onHandoverEnded);
    return endStep(now);
  }

  public Moment wakeAt() {
    return wake;
  }

  private void beginStep(Moment now) {
    outbox.beginStep(now);
    if (stallDetector.detectStall(now, policy) != StallDetector.Lateness.PUNCTUAL) {
      outbox.log(
          WARN,
          "The observer was stalled (%s late): processing the backlog first."
              .formatted(Formats.roundedDuration(stallDetector.lastStallDuration())));
    }
  }

  private List<Notice> endStep(Moment now) {
    compareOwnersWithExpected(now);
    wake = computeNextWake();
    stallDetector.expectWakeAt(wake);
    List<Notice> notices = new ArrayList<>();
    for (Action action : outbox.drainActions()) {
      if (action instanceof Action.Announce(Notice notice)) {
        notices.add(notice);
      }
    }
    return notices;
  }

  private Moment computeNextWake() {
    Moment next = handover.wakeAt();
    for (ObservedPeer node : nodes.values()) {
      next = Moment.earlier(next, Moment.later(node.failureDeadline(), detectionResumesAt()));
    }
    for (ObservedResourceSet resourceSet : resourceSets) {
      next = Moment.earlier(next, resourceSet.wakeAt());
    }
    return next;
  }

  // ---- received messages ----

  private void processMessage(Moment now, ObservedPeer node, Message message, LinkName link) {
    ObservedPeer.Presence presenceBefore = node.presence();
    String stateBefore = node.stateText();
    ObservedPeer.Significance significance = node.receive(now, message, link, retransmitDelay());
    switch (significance) {
      case NOTHING -> {
        return;
      }
      case NEWS -> {}
      case NEW_GENERATION -> {
        handover.abort(now).ifPresent(this::onHandoverEnded);
        if (presenceBefore != ObservedPeer.Presence.UNHEARD) {
          outbox.logDecision(
              INFO,
              "Heartbeat restart on node " + node.name(),
              "its generation is " + node.peer().generation(),
              "Node %s has restarted".formatted(node.name()));
        }
      }
      case RETURNED -> onNodeReturned(now, node);
    }
    if (allSilent) {
      allSilent = false;
      if (significance == ObservedPeer.Significance.NEWS) {
        healedAt = now;
      }
      outbox.logDecision(INFO, "Heartbeats are received again.", "one arrived from " + node.name());
    }
    dispatchByType(now, node, message);
    if (!node.stateText().equals(stateBefore)) {
      outbox.logDecision(
          INFO,
          "Status update for node %s: status %s".formatted(node.name(), node.stateText()),
          "",
          "Node %s is %s".formatted(node.name(), node.stateText()));
    }
  }

  private Duration retransmitDelay() {
    return policy.timing().retransmitDelay();
  }

  private void onNodeReturned(Moment now, ObservedPeer node) {
    healedAt = now;
    outbox.logDecision(
        WARN,
        "Cluster node %s returning after partition.".formatted(node.name()),
        "it has not restarted; heartbeat4j would keep each group running on its preferred"
            + " node and stop it only on the other node",
        "Node %s is in contact again".formatted(node.name()));
  }

  private void dispatchByType(Moment now, ObservedPeer node, Message message) {
    long sequence = message.header().sequence();
    switch (message.body()) {
      case Body.Status status -> warnIfDeadtimeDiffers(node, status.deadtimeMillis());
      case Body.Starting _ -> node.onStarting();
      case Body.ResourceReport report -> onResourceReport(now, node, sequence, report);
      case Body.AskResources request -> onHandoverMessage(now, node, request);
      case Body.TakeoverRequest(String scope) ->
          outbox.logDecision(
              INFO,
              "%s requests groups [%s]".formatted(node.name(), scope),
              "hb_takeover was run there");
      case Body.ShutdownDone _ -> {
        handover.abort(now).ifPresent(this::onHandoverEnded);
        node.onShutdownDone(now);
        recordExpectedFailback(node);
      }
      case Body.Ack _,
          Body.Retransmit _,
          Body.CannotRetransmit _,
          Body.PingStatus _,
          Body.RequestNodes _,
          Body.ReplyNodes _,
          Body.MoveRequest _,
          Body.FenceReport _,
          Body.GroupRequest _,
          Body.GroupRequestAnswer _,
          Body.ClientQuery _,
          Body.ClientAnswer _,
          Body.ClearRequest _,
          Body.CommandAnswer _,
          Body.Custom _,
          Body.Unreadable _ -> {}
    }
  }

  /** Warns of a differing deadtime, with which the nodes would disagree about who is dead. */
  private void warnIfDeadtimeDiffers(ObservedPeer node, OptionalLong announced) {
    long configuredMillis = policy.timing().deadtime().toMillis();
    // Heartbeat 3 adds two seconds during its first five seconds.
    boolean same =
        announced.isEmpty()
            || announced.getAsLong() == configuredMillis
            || announced.getAsLong() == configuredMillis + 2_000;
    if (!same && warnedOfDeadtime.add(node.name())) {
      outbox.logDecision(
          WARN,
          "%s advertises a deadtime of %s; ha.cf here has %s"
              .formatted(
                  node.name(),
                  Formats.seconds(Duration.ofMillis(announced.getAsLong())),
                  Formats.seconds(policy.timing().deadtime())),
          "the configurations differ; ha.cf should be the same on all nodes");
    }
  }

  private void onResourceReport(
      Moment now, ObservedPeer node, long sequence, Body.ResourceReport report) {
    Optional<Holdings> before = node.holdings();
    boolean live = node.isLive();
    node.onResourceReport(now, sequence, report);
    if (live && !node.isLive()) {
      onNodeStopping(now, node, before);
    } else if (!node.holdings().equals(before) && node.holdings().isPresent()) {
      outbox.logDecision(
          INFO,
          "%s announces that it holds [%s]".formatted(node.name(), node.holdings().get().word()),
          report.info().isEmpty() ? "" : report.info());
    }
    if (node.isStable()) {
      handover.onNodeStable(now, node.name(), nodes.size()).ifPresent(this::onHandoverEnded);
    }
  }

  private void onNodeStopping(Moment now, ObservedPeer node, Optional<Holdings> held) {
    handover.abort(now).ifPresent(this::onHandoverEnded);
    boolean healing = !healedAt.equals(Moment.NEVER) && !now.hasReached(healedAt.plus(HEALING));
    if (healing) {
      outbox.logDecision(
          WARN,
          "Difference: %s stops all its groups after the partition".formatted(node.name()),
          "heartbeat4j would have kept [local] running there");
    } else {
      outbox.logDecision(
          INFO,
          "%s stops its groups [%s]"
              .formatted(node.name(), held.map(Holdings::word).orElse("unknown")),
          "it is shutting down");
    }
  }

  private void onHandoverMessage(Moment now, ObservedPeer node, Body.AskResources request) {
    boolean begins = request.step() == Body.AskResources.Step.ME && handover.isIdle();
    handover.onMessage(now, node.name(), request).ifPresent(this::onHandoverEnded);
    if (!begins) {
      return;
    }
    ObservedPeer other = nodeOtherThan(node.name());
    if (other.isDeadOrShutDown()) {
      outbox.logDecision(
          WARN,
          "Difference: %s waits for %s to answer its handover request"
              .formatted(node.name(), other.name()),
          "%s is %s; heartbeat4j refuses such a request at once"
              .formatted(other.name(), other.stateText()));
    } else {
      outbox.logDecision(
          INFO,
          "%s wants to go standby [%s]".formatted(node.name(), request.scope().word()),
          "an operator, ipfail or auto_failback requested it",
          node.name() + " hands over " + request.scope().describeFor(node.name()));
    }
  }

  private void onHandoverEnded(ObservedHandover.Ended ended) {
    String description = "%s handing over [%s]".formatted(ended.releaser(), ended.scope().word());
    String took = Formats.roundedDuration(ended.duration());
    switch (ended.outcome()) {
      case COMPLETED -> {
        nodes.keySet().stream()
            .filter(n -> ObservedHandover.includesGroupsOf(ended.releaser(), ended.scope(), n))
            .forEach(owedFailbacks::remove);
        outbox.logDecision(INFO, "Completed: " + description, "it took " + took);
      }
      case UNANSWERED ->
          outbox.logDecision(
              INFO, "Timed out: " + description, "the other node did not answer for " + took);
      case ABORTED -> outbox.logDecision(INFO, "Aborted: " + description, "it had lasted " + took);
    }
  }

  // ---- failure detection ----

  private void detectFailures(Moment now) {
    List<ObservedPeer> silent =
        nodes.values().stream().filter(node -> now.hasReached(node.failureDeadline())).toList();
    if (silent.isEmpty() || !now.hasReached(detectionResumesAt())) {
      return;
    }
    if (nodes.values().stream().anyMatch(node -> node.wasRecentlySeen(now))) {
      silent.forEach(node -> declareDead(now, node));
    } else if (nodes.values().stream().allMatch(n -> n.isDeadOrShutDown() || silent.contains(n))) {
      suspendComparison(now);
    } else {
      // The other node is overdue as well, so the fault may be local.
      recheckAt = now.plus(policy.timing().keepalive());
    }
  }

  private Moment detectionResumesAt() {
    return Moment.later(stallDetector.detectionResumesAt(), recheckAt);
  }

  private void declareDead(Moment now, ObservedPeer node) {
    handover.abort(now).ifPresent(this::onHandoverEnded);
    boolean received = node.peer().hasBeenSeen();
    outbox.logDecision(
        WARN,
        "node %s: is dead".formatted(node.name()),
        "no heartbeat for " + Formats.roundedDuration(now.since(node.peer().lastHeartbeatAt())),
        "Node %s is dead".formatted(node.name()));
    node.markDead(now);
    if (received) {
      recordExpectedFailback(node);
    }
  }

  /** A cut local cable looks like the death of all nodes, so no conclusion is drawn. */
  private void suspendComparison(Moment now) {
    if (!allSilent) {
      allSilent = true;
      outbox.logDecision(
          WARN,
          "No heartbeats are received: comparison is suspended.",
          "all nodes are silent at once; check the cable, the link in ha.cf, and that"
              + " a node is running");
    }
    handover.abort(now).ifPresent(this::onHandoverEnded);
    nodes.values().forEach(node -> node.resetAfterSilence(now));
  }

  /** Notes that the peer takes this node's groups only because of its absence. */
  private void recordExpectedFailback(ObservedPeer absent) {
    boolean heldBefore =
        nodeOtherThan(absent.name()).holdings().map(Holdings::includesForeign).orElse(false);
    if (!heldBefore) {
      owedFailbacks.add(absent.name());
    }
  }

  // ---- comparison ----

  private void compareOwnersWithExpected(Moment now) {
    for (ObservedResourceSet resourceSet : resourceSets) {
      ObservedPeer preferred = nodes.get(resourceSet.preferred());
      ObservedPeer other = nodeOtherThan(resourceSet.preferred());
      List<NodeName> holders = new ArrayList<>();
      if (preferred.holdings().map(Holdings::includesLocal).orElse(false)) {
        holders.add(preferred.name());
        owedFailbacks.remove(preferred.name());
      }
      if (other.holdings().map(Holdings::includesForeign).orElse(false)) {
        holders.add(other.name());
      }
      boolean owed = owedFailbacks.contains(preferred.name());
      Expected expected = expectations.expectedOwner(now, resourceSet, preferred, other, owed);
      boolean known =
          expected.owner().map(owner -> nodes.get(owner).holdings().isPresent()).orElse(false);
      resourceSet.compareAndLogDifference(now, expected, holders, known);
    }
  }

  private ObservedPeer nodeOtherThan(NodeName name) {
    return nodes.values().stream()
        .filter(node -> !node.name().equals(name))
        .findFirst()
        .orElseThrow();
  }

  public Observation observation(Moment now) {
    return ObserverSnapshot.of(
        now, policy, nodes, resourceSets, handover.describe(), outbox.recentDecisions());
  }
}
