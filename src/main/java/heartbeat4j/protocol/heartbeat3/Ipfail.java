package heartbeat4j.protocol.heartbeat3;

import static heartbeat4j.protocol.model.Notice.Level.INFO;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.protocol.membership.ClientPrograms;
import heartbeat4j.protocol.membership.Membership;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.PingMonitor;
import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.ownership.MoveCommands;
import heartbeat4j.protocol.placement.MoveReason;
import heartbeat4j.protocol.placement.PingLimits;
import heartbeat4j.protocol.safety.voting.OnlyPeer;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Moves groups to the node that reaches more ping nodes; compatible with Heartbeat's ipfail
 * program. The two nodes exchange their counts on each change. The node with the lower count
 * releases everything once, after a delay in which the peer may lose the same ping nodes. An
 * operator command during the delay cancels the move.
 *
 * <pre>
 * count changed, or the other joined --num_ping_nodes--> the other compares and answers:
 *   it has more: you_are_dead   --> give up all after 2 x keepalive
 *   it has as many: abort_giveup --> give up nothing
 *   it has fewer: it gives up all after 2 x keepalive
 * </pre>
 */
public final class Ipfail {
  /** A scheduled handover; it waits until both nodes are ready. */
  private record ScheduledHandover(Holdings scope, Moment dueAt, String reason) {}

  /** How long a Heartbeat 3 peer may take to respond. */
  private static final Duration ANSWER_TIME = Duration.ofSeconds(1);

  /** How late a Heartbeat 3 peer may report that it lost the same ping nodes. */
  private static final Duration HEARTBEAT3_DELAY_MIN = Duration.ofSeconds(3);

  /** The delay before a failed handover is retried. */
  private static final Duration RETRY = Duration.ofSeconds(10);

  private final CurrentPolicy policy;
  private final Transmitter transmitter;
  private final Outbox outbox;
  private final PingMonitor pings;
  private final MoveCommands ownership;
  private final Optional<Peer> onlyPeer;
  private Moment now = new Moment(0);

  /**
   * Whether ipfail has signed on. Set in the first step in which ipfail is enabled and the node is
   * active; cleared when the daemon stops or a reload disables ipfail.
   */
  private boolean signedOn;

  private int ownCount;
  private Moment ownCountRoseAt = new Moment(0);
  private Moment failbackFrom = Moment.NEVER;

  /**
   * Whether the peer has to be sent this node's count. Set on signing on, when the count changes,
   * and when the peer's count is reset or contradicts its verdict; cleared when the count is sent
   * or the peer's ipfail signs off.
   */
  private boolean resendCount;

  private long lastSequence;
  private PingBalance balance = PingBalance.UNKNOWN;

  /**
   * Whether the counts are equal only because this node lost ping nodes, which prevents failback.
   * Set when this node's lead ends without a rise of the peer's count; cleared when that count
   * rises, when either ipfail signs off, and when the peer signs on, dies or returns.
   */
  private boolean balancedByOwnLoss;

  private int ownCountWhenHigher;
  private OptionalInt peerCount = OptionalInt.empty();
  private Optional<ScheduledHandover> scheduledHandover = Optional.empty();
  private Optional<ScheduledHandover> attemptedHandover = Optional.empty();

  public Ipfail(
      CurrentPolicy policy,
      Transmitter transmitter,
      Outbox outbox,
      PingMonitor pings,
      MoveCommands ownership) {
    this.policy = policy;
    this.transmitter = transmitter;
    this.outbox = outbox;
    this.pings = pings;
    this.ownership = ownership;
    this.onlyPeer = ownership.onlyPeer().map(OnlyPeer::peer);
  }

  /** A reload can enable or disable ipfail. */
  public void onPolicyChanged() {
    if (signedOn && !policy.get().pings().ipfail()) {
      signOff();
    }
  }

  /** Answers whether a client program is connected; the built-in ipfail counts as one. */
  public Body.ClientAnswer answerClientQuery(Body.ClientQuery query, ClientPrograms clients) {
    return signedOn && query.client().equals(IpfailMessage.CLIENT)
        ? new Body.ClientAnswer(query.client(), query.asker(), "online")
        : clients.answerClientQuery(query);
  }

  // ---- events ----

  /** Discards the peer's count after it started, died or returned. */
  public void resetPeerState() {
    lastSequence = 0;
    discardPeerCount();
  }

  private void discardPeerCount() {
    balancedByOwnLoss = false;
    balance = PingBalance.UNKNOWN;
    peerCount = OptionalInt.empty();
    failbackFrom = Moment.NEVER;
    resendCount = true;
    cancelHandover();
  }

  public void onPeerGenerationChanged(Membership.PeerChange change) {
    if (change != Membership.PeerChange.NONE) {
      resetPeerState();
    }
  }

  /** Cancels any scheduled handover, for example on an operator command. */
  public void cancelHandover() {
    scheduledHandover = Optional.empty();
    attemptedHandover = Optional.empty();
  }

  /** Treats the messages of hb_standby and hb_takeover as operator commands. */
  public void onScriptCommand(String type) {
    if (type.equals("ask_resources") || type.equals("hb_takeover")) {
      cancelHandover();
    }
  }

  public void onMessage(Moment moment, Message message) {
    now = moment;
    NodeName source = message.header().source();
    if (!signedOn || onlyPeer.filter(peer -> peer.name().equals(source)).isEmpty()) {
      return;
    }
    if (message.body() instanceof Body.AskResources(Holdings scope, Body.AskResources.Step step)
        && scope == Holdings.ALL
        && step == Body.AskResources.Step.ME) {
      onPeerReleasesAll(message);
    }
    Optional<IpfailMessage> ipfailMessage = IpfailMessage.of(message);
    long sequence = message.header().sequence();
    // A reordered message carries an obsolete count.
    if (ipfailMessage.isPresent() && sequence > lastSequence) {
      lastSequence = sequence;
      handleIpfailMessage(ipfailMessage.get());
    }
  }

  /** The peer releases everything, on an operator command or because its count is lower. */
  private void onPeerReleasesAll(Message message) {
    cancelHandover();
    if (isFromIpfail(message)) {
      peerCount = OptionalInt.empty();
      recordOwnCountIsHigher();
    }
  }

  /** Whether Heartbeat's ipfail program sent the message. */
  public static boolean isFromIpfail(Message message) {
    return message.extra().stream()
        .anyMatch(
            text -> text.name().equals("from_id") && text.value().equals(IpfailMessage.CLIENT));
  }

  private void handleIpfailMessage(IpfailMessage ipfailMessage) {
    switch (ipfailMessage) {
      case IpfailMessage.Joined _ -> {
        discardPeerCount();
        startWaitForPeerCount();
      }
      case IpfailMessage.Left _ -> {
        discardPeerCount();
        resendCount = false;
      }
      case IpfailMessage.PingCount(int reportedCount) -> onPeerCount(reportedCount);
      case IpfailMessage.YouAreDead _ -> onPeerReachesMore();
      case IpfailMessage.AbortGiveUp _ -> {
        // The peer's count equals this node's. If its last reported count was lower, the
        // count has risen and the message that says so has not arrived yet.
        boolean rose = peerCount.orElse(ownCount) < ownCount;
        peerCount = OptionalInt.of(ownCount);
        onCountsEqual(rose);
      }
    }
  }

  /** Unless the peer has reported a higher count, it may be answering an obsolete count. */
  private void onPeerReachesMore() {
    if (peerCount.isPresent() && peerCount.getAsInt() <= ownCount) {
      peerCount = OptionalInt.empty();
      resendCount = true;
      return;
    }
    balance = PingBalance.WE_REACH_FEWER;
    scheduleHandover(Holdings.ALL, describeCounts());
  }

  private void onPeerCount(int reportedCount) {
    boolean rose = reportedCount > peerCount.orElse(-1);
    balancedByOwnLoss &= !rose;
    peerCount = OptionalInt.of(reportedCount);
    if (ownCount > reportedCount) {
      recordOwnCountIsHigher();
      // Cancel a pending failback too: the peer is no longer the better node.
      cancelHandover();
      send(new IpfailMessage.YouAreDead());
      outbox.logDecision(
          INFO,
          "Telling other node that we have more visible ping nodes.",
          describeCounts(),
          "This node reaches more ping nodes than its peer");
    } else if (ownCount < reportedCount) {
      balance = PingBalance.WE_REACH_FEWER;
      scheduleHandover(Holdings.ALL, describeCounts());
    } else {
      send(new IpfailMessage.AbortGiveUp());
      onCountsEqual(rose);
    }
  }

  private void recordOwnCountIsHigher() {
    balance = PingBalance.WE_REACH_MORE;
    ownCountWhenHigher = ownCount;
  }

  private void onCountsEqual(boolean reportedRise) {
    boolean wasMore = balance == PingBalance.WE_REACH_MORE;
    // If the count here has not fallen, the peer's has risen, even if that message was lost.
    boolean peerCountRose = reportedRise || (wasMore && ownCount >= ownCountWhenHigher);
    balancedByOwnLoss = (balancedByOwnLoss || wasMore) && !peerCountRose;
    if (balance != PingBalance.SAME) {
      outbox.logDecision(
          INFO,
          "Ping node count is balanced.",
          describeCounts(),
          "Both nodes reach the same number of ping nodes");
    }
    balance = PingBalance.SAME;
    scheduledHandover = scheduledHandover.filter(due -> due.scope() != Holdings.ALL);
    attemptedHandover = attemptedHandover.filter(failed -> failed.scope() != Holdings.ALL);
    if (wasMore && peerCountRose && policy.get().failback() == Failback.ON) {
      scheduleHandover(Holdings.FOREIGN, "auto_failback: " + describeCounts());
    }
  }

  private void scheduleHandover(Holdings scope, String reason) {
    Duration delay = handoverDelay();
    // If a ping node has just recovered here, the peer may have compared the old count, so wait
    // for its answer to the new one.
    Moment dueAt = Moment.later(now.plus(delay), ownCountRoseAt.plus(delay.plus(ANSWER_TIME)));
    if (scope == Holdings.ALL && scheduledHandover.isEmpty() && attemptedHandover.isEmpty()) {
      outbox.logDecision(
          WARN,
          "Giving up because we have less visible ping nodes.",
          reason,
          "Handing over all groups to the peer, which reaches more ping nodes");
    }
    scheduledHandover = Optional.of(new ScheduledHandover(scope, dueAt, reason));
  }

  private Duration handoverDelay() {
    Duration usual = policy.get().timing().keepaliveIntervals(2);
    boolean peerIsHeartbeat4j = ownership.onlyPeer().map(OnlyPeer::isHeartbeat4j).orElse(true);
    return peerIsHeartbeat4j ? usual : Durations.longer(usual, HEARTBEAT3_DELAY_MIN);
  }

  // ---- evaluation ----

  /** Sends a changed count, and starts a handover that is due. */
  public void evaluate(Moment moment) {
    now = moment;
    if (ownership.isLeaving()) {
      if (!ownership.phase().isRejoining()) {
        signOff();
      }
      return;
    }
    if (!policy.get().pings().ipfail() || !ownership.hasJoined()) {
      return;
    }
    if (!signedOn) {
      signedOn = true;
      ownCount = pings.reachableCount();
      resendCount = true;
      startWaitForPeerCount();
      broadcast(new IpfailMessage.Joined());
    }
    if (pings.reachableCount() != ownCount) {
      ownCountRoseAt = pings.reachableCount() > ownCount ? now : ownCountRoseAt;
      ownCount = pings.reachableCount();
      resendCount = true;
    }
    sendPingCountIfPending();
    if (attemptedHandover.isPresent() && ownership.isHandoverIdle()) {
      scheduledHandover =
          isAttemptedScopeStillHeld() ? attemptedHandover.map(this::retryOf) : scheduledHandover;
      attemptedHandover = Optional.empty();
    }
    scheduledHandover.filter(due -> now.hasReached(due.dueAt())).ifPresent(this::tryHandover);
  }

  private boolean isAttemptedScopeStillHeld() {
    return !ownership.ownHoldings().isDisjointFrom(attemptedHandover.get().scope());
  }

  private ScheduledHandover retryOf(ScheduledHandover failed) {
    return new ScheduledHandover(failed.scope(), now.plus(RETRY), failed.reason());
  }

  private void tryHandover(ScheduledHandover due) {
    if (ownership.ownHoldings().isDisjointFrom(due.scope())) {
      // Keep a handover of all groups pending: groups that fail back here must return.
      scheduledHandover = scheduledHandover.filter(kept -> kept.scope() == Holdings.ALL);
    } else if (isHandoverDeferred(due)) {
      // Retried in each step until nothing holds it back.
      return;
    } else if (ownership.beginHandover(due.scope(), moveReason(due), due.reason()).isAccepted()) {
      attemptedHandover = scheduledHandover;
      scheduledHandover = Optional.empty();
    }
  }

  private boolean isHandoverDeferred(ScheduledHandover due) {
    return ownership.isHandoverIdle() && ownership.moveDeferralReason(due.scope()).isPresent();
  }

  private static MoveReason moveReason(ScheduledHandover due) {
    return due.scope() == Holdings.ALL ? MoveReason.PING_NODES : MoveReason.FAILBACK;
  }

  private void sendPingCountIfPending() {
    if (resendCount && onlyPeer.map(Ipfail::isPeerActive).orElse(false)) {
      resendCount = false;
      send(new IpfailMessage.PingCount(ownCount));
    }
  }

  private static boolean isPeerActive(Peer peer) {
    return peer.isAlive() && peer.state().equals(Peer.ACTIVE);
  }

  private void send(IpfailMessage ipfailMessage) {
    transmitter.sendTo(onlyPeer.get(), ipfailMessage.body(), ipfailMessage.fields());
  }

  /** Sends the message to all nodes and to the local handlers. */
  private void broadcast(IpfailMessage ipfailMessage) {
    Message sent =
        transmitter.sendWithExtraFields(
            ipfailMessage.body(), Optional.empty(), NodeUuid.UNKNOWN, ipfailMessage.fields());
    outbox.add(new Action.RunHandler("hbapi-clstat", sent));
  }

  /** Signs off when the daemon stops or ipfail is removed from ha.cf. */
  void signOff() {
    if (signedOn) {
      signedOn = false;
      broadcast(new IpfailMessage.Left());
      resetPeerState();
    }
  }

  private void startWaitForPeerCount() {
    failbackFrom = now.plus(handoverDelay()).plus(Durations.multiply(ANSWER_TIME, 2));
  }

  /**
   * Begins to wait for the count of a peer that has appeared; returns the moves that are allowed.
   */
  public PingLimits updatePingLimits(Moment moment) {
    now = moment;
    if (signedOn
        && failbackFrom.equals(Moment.NEVER)
        && onlyPeer.map(Ipfail::isPeerActive).orElse(false)) {
      startWaitForPeerCount();
    }
    return new PingLimits(mayFailBack(), mayHandOver());
  }

  /**
   * No failback to a node that reaches fewer ping nodes or has had no time to report its count, nor
   * when the counts are equal only because this node lost ping nodes too.
   */
  private boolean mayFailBack() {
    boolean fewer = balancedByOwnLoss || peerCount.orElse(ownCount) < ownCount;
    return mayHandOver() && !(signedOn && balance == PingBalance.SAME && fewer);
  }

  /** No group moves to a node that reaches fewer ping nodes, however healthy it is. */
  private boolean mayHandOver() {
    if (!signedOn) {
      return true;
    }
    return switch (balance) {
      case WE_REACH_MORE -> false;
      case SAME, WE_REACH_FEWER -> true;
      case UNKNOWN -> now.hasReached(failbackFrom);
    };
  }

  /** Whether the ping nodes hold back no move and cause none. */
  public boolean arePingCountsBalanced() {
    boolean alone = onlyPeer.filter(Ipfail::isPeerActive).isEmpty();
    return !signedOn || alone || (balance == PingBalance.SAME && !balancedByOwnLoss);
  }

  /** The ping node counts for status output; empty without ping nodes. */
  public String describePingStatus() {
    if (pings.pingNodeCount() == 0) {
      return "";
    }
    return signedOn ? describeCounts() : describeOwnCount();
  }

  private String describeCounts() {
    return describeOwnCount() + "; " + describePeerCount();
  }

  private String describeOwnCount() {
    return "%d of %d ping nodes reachable from this node"
        .formatted(pings.reachableCount(), pings.pingNodeCount());
  }

  private String describePeerCount() {
    String name = onlyPeer.map(peer -> peer.name().text()).orElse("no peer");
    if (peerCount.isPresent()) {
      return "%s reaches %d".formatted(name, peerCount.getAsInt());
    }
    return name + balance.peerDescription();
  }

  public Moment wakeAt() {
    // A handover that is already due waits for an event, not for a timer.
    Moment wake =
        scheduledHandover
            .map(ScheduledHandover::dueAt)
            .filter(this::isInFuture)
            .orElse(Moment.NEVER);
    return signedOn && isInFuture(failbackFrom) ? Moment.earlier(wake, failbackFrom) : wake;
  }

  private boolean isInFuture(Moment moment) {
    return !now.hasReached(moment);
  }
}
