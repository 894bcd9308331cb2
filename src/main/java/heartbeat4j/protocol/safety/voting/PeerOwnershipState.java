package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Acknowledgement;
import heartbeat4j.protocol.model.message.AdminReport;
import heartbeat4j.protocol.model.message.Connectivity;
import heartbeat4j.protocol.model.message.Connectivity.Report;
import heartbeat4j.protocol.model.message.FencingState;
import heartbeat4j.protocol.model.message.HealthReport;
import heartbeat4j.protocol.model.message.OwnershipReport;
import heartbeat4j.protocol.model.message.OwnershipReport.Echo;
import heartbeat4j.protocol.model.message.OwnershipReport.Stance;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.VoteLease;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.safety.voting.PeerState.Acknowledging;
import heartbeat4j.protocol.safety.voting.PeerState.Off;
import heartbeat4j.protocol.safety.voting.PeerState.OneWay;
import heartbeat4j.protocol.safety.voting.PeerState.ShutDown;
import heartbeat4j.protocol.safety.voting.PeerState.Unverified;
import java.time.Duration;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Decides what a peer may be running, and when it is gone. It passes each event to the peer's
 * {@link PeerState}, {@link PeerReport} and {@link PeerVotes}.
 */
public final class PeerOwnershipState implements OnlyPeer {
  /** What the fencing rules have derived for the peer in this step. */
  public enum Fencing {
    /** No node can fence the peer. */
    UNAVAILABLE,
    AVAILABLE,

    /** The peer is dead, and blocks takeover until it is off. */
    AWAITED
  }

  /** The part of the peer's state that affects all groups, for change detection. */
  public record Summary(
      boolean alive,
      PeerState state,
      Fencing fencing,
      boolean ready,
      boolean gone,
      boolean oneWayLink,
      boolean awaitsTiebreak,
      boolean abstains,
      boolean heartbeat3,
      Duration voteTimeout,
      Map<NodeName, Generation> echoed,
      HealthReport healthReport) {}

  private final CurrentPolicy policy;
  private final Peer peer;
  private final PeerReport report;
  private final PeerVotes votes = new PeerVotes();
  private final Abstentions abstentions;
  private PeerState state = new Unverified();
  private Fencing fencing = Fencing.UNAVAILABLE;
  private Optional<OnlyPeer> legacyPeer = Optional.empty();
  private Moment reportingSince = Moment.NEVER;
  private Generation storedOrRelayedGeneration = Generation.UNKNOWN;
  private Optional<Echo> storedRequest = Optional.empty();
  private Duration voteTimeout;

  /** The last generation of each third node that the peer has echoed; replaced when it changes. */
  private Map<NodeName, Generation> echoed = new TreeMap<>();

  /** Set by a rejoin: the peer had shut down or was confirmed off before. */
  private boolean offBeforeRejoin;

  /** Set by the first report of any generation of the peer, and never cleared. */
  private boolean hasEverReported;

  /** Set by an active heartbeat without a report; cleared by a report or a new generation. */
  private boolean heartbeat3;

  /** Derived in each step: it is dead, but the tie-breaker does not allow a takeover yet. */
  private boolean awaitsTiebreak;

  /** Derived by {@link #updateAbstention}: a group can be taken without its vote. */
  private boolean abstains;

  /** Derived by {@link #updateAbstention}; see {@link #blocksElections()}. */
  private boolean blocksElections;

  /** See {@link #mustBeProbedOrFenced()}. */
  private boolean mustBeProbedOrFenced;

  PeerOwnershipState(Peer peer, CurrentPolicy policy, Duration voteTimeout) {
    this.peer = peer;
    this.report = new PeerReport(peer);
    this.abstentions = new Abstentions(policy.get().self(), peer.name());
    this.policy = policy;
    this.voteTimeout = voteTimeout;
  }

  // ---- the safety conditions ----

  /** Whether the peer may be running the group. */
  public boolean mayBeRunning(Moment now, GroupName group) {
    return switch (state) {
      case Off _ -> false;
      // Fencing is awaited only if another node knows of a later generation.
      case ShutDown _ -> awaitsFence();
      case OneWay _, Acknowledging _ -> mayRunAccordingToReport(now, group);
      case Unverified _ -> mayRunAnything(now) || mayRunAccordingToReport(now, group);
    };
  }

  private boolean mayRunAccordingToReport(Moment now, GroupName group) {
    if (!policy.get().requiresMajority() && peer.isDead() && !isGone(now)) {
      // It needs no votes, so it may have taken anything since its last report.
      return true;
    }
    Stance stance = stance(now, group);
    return awaitsFence() ? stance.holdsVotes() : stance.mayBeRunning();
  }

  /** For a peer without a current report. */
  private boolean mayRunAnything(Moment now) {
    return peer.isAlive() || mustBeFenced() || isUnreportedSinceRestart(now);
  }

  /** A restart voids the peer's report, but stops none of its resources. */
  boolean isUnreportedSinceRestart(Moment now) {
    return state instanceof Unverified
        && hasEverReported
        && report.received().isEmpty()
        && !isGone(now);
  }

  /** Whether the peer can be assumed to run nothing, regardless of any votes. */
  public boolean isGone(Moment now) {
    return switch (state) {
      case ShutDown _, Off _ -> true;
      case Unverified _, OneWay _, Acknowledging _ -> peer.isDead() && now.hasReached(goneAt());
    };
  }

  /** When {@link #isGone} becomes true by silence alone. */
  public Moment goneAt() {
    return state.hasEnded() || mustBeFenced() || awaitsTiebreak
        ? Moment.NEVER
        : peer.lastHeartbeatAt().plus(voteTimeout());
  }

  /** For a generation that has not ended: its silence releases nothing. */
  private boolean mustBeFenced() {
    return awaitsFence() || (isFenceable() && peer.isDead() && mayHoldResources());
  }

  @Override
  public boolean mayHoldResources() {
    return !state.isReportCurrent()
        || report.claimsAnyGroup()
        || mustBeProbedOrFenced
        || peer.adminReport().filter(AdminReport::hasUnprobedTargets).isPresent();
  }

  /**
   * Whether an operator may have started resources on the peer during maintenance, and a node can
   * fence it. Its last report may predate the maintenance, and a relayed one omits the probes.
   */
  boolean mustBeProbedOrFenced() {
    return mustBeProbedOrFenced;
  }

  /**
   * Requires a probe of a peer that may be up. The requirement outlasts the evidence for that,
   * because it is part of {@link #mayHoldResources}.
   */
  void requireProbe(boolean reachableElsewhere) {
    mustBeProbedOrFenced =
        fencing != Fencing.UNAVAILABLE
            && !state.hasEnded()
            && !usesLegacyProtocol()
            && (peer.isAlive() || reachableElsewhere || awaitsFence() || mayHoldResources());
  }

  void clearProbeRequirement() {
    mustBeProbedOrFenced = false;
  }

  /**
   * Whether any resource may be active on the peer, under any haresources. Heartbeat 3 never
   * reports its file, so a legacy peer counts only while it is dead.
   */
  boolean hasUnknownResources(Moment now) {
    return (usesLegacyProtocol() ? peer.isDead() : state instanceof Unverified && !heartbeat3)
        && !isGone(now);
  }

  /** The peer's reported stance, valid until it is gone, even if it does not receive this node. */
  public Stance stance(Moment now, GroupName group) {
    Stance reported = report.stance(group);
    return reported == Stance.IDLE || isGone(now) ? Stance.IDLE : reported;
  }

  /** The silence after which the peer has stopped its groups and its virtual IPs may be probed. */
  public Duration voteTimeout() {
    // If ownership does not depend on vote leases, it is enough that the peer is dead.
    boolean usesVoteTimeout = VoteLease.isEnforced(policy.get()) || !peer.wasSeenByAnyGeneration();
    return Durations.longer(
        peer.addressExpiryDelay(policy.get()).orElse(Duration.ZERO),
        usesVoteTimeout ? voteTimeout : peer.deadtime());
  }

  /** Whether taking a group requires this peer's vote when no majority decides. */
  boolean isVoteRequired() {
    return isLiveMember() && !abstains;
  }

  /**
   * A peer that receives nothing from this node cannot vote. Its vote is not needed while it
   * reports that it cannot take anything itself. That report expires after the peer's deadtime,
   * even if degraded local health keeps the peer alive for longer.
   *
   * <p>After a silence, this node may have sent the same report, and each node would take the group
   * without the other's vote. With a fence device, {@link Abstentions} rules that out. Without one,
   * this node takes over from a silent peer after a timeout anyway, so it only waits until its own
   * report has expired.
   *
   * @param tiebreakerReached whether this node reaches the tie-breaker, or none is configured
   */
  void updateAbstention(Moment now, Generation ownGeneration, boolean tiebreakerReached) {
    Optional<Generation> toFence = generationAwaitingFence();
    if (toFence.equals(Optional.of(ownGeneration))) {
      abstentions.onGenerationNamed();
    }
    boolean reported =
        tiebreakerReached
            && !usesLegacyProtocol()
            && isLiveMember()
            && !peer.isSilentFor(now, peer.deadtime())
            && hasOneWayLink(now)
            && (lacksTiebreaker() || toFence.isPresent());
    abstains = reported && mayRelyOnAbstention();
    blocksElections =
        reported
            && !abstains
            && policy.get().fenceDevice().isPresent()
            && lacksTiebreaker()
            && peer.hasOneWayLinkFor(now, peer.deadtime());
  }

  /** The generation of this node that the peer must fence before it takes anything. */
  private Optional<Generation> generationAwaitingFence() {
    for (FencingState.Silent entry : peer.fencingState().silent()) {
      if (entry.node().equals(policy.get().self()) && !entry.off()) {
        return Optional.of(entry.generation());
      }
    }
    return Optional.empty();
  }

  private boolean lacksTiebreaker() {
    return report.received().filter(it -> !it.quorate()).isPresent();
  }

  private boolean mayRelyOnAbstention() {
    if (policy.get().fenceDevice().isPresent()) {
      return abstentions.mayRelyOnPeer(
          report.connectivity().filter(Connectivity::yielding).isPresent());
    }
    return (lacksTiebreaker() || abstentions.peerPostdatesStart())
        && peer.hasBeenReceivedFor(policy.get().timing().deadtime());
  }

  /** See {@link Abstentions#onOwnAbstention}. */
  void recordOwnAbstention(long sequence) {
    abstentions.onOwnAbstention(sequence);
  }

  /**
   * Whether only fencing the peer lets this node take a group. The peer receives nothing and starts
   * no fencing of its own, because it reaches no tie-breaker, and its abstention may be outdated.
   */
  public boolean blocksElections() {
    return blocksElections;
  }

  /** See {@link Abstentions#peerPostdatesStart()}. */
  public boolean postdatesThisGeneration() {
    return abstentions.peerPostdatesStart();
  }

  // ---- reports ----

  /** Applies a report unless a newer one is known; returns the groups that it changes. */
  public Collection<GroupName> applyReport(
      long sequence,
      OwnershipReport incoming,
      Acknowledgement acknowledgement,
      Transmitter transmitter) {
    if (state.hasEnded() || !report.isOlderThan(sequence)) {
      return List.of();
    }
    Collection<GroupName> changedGroups = report.apply(sequence, incoming, policy.get().nodes());
    heartbeat3 = false;
    hasEverReported = true;
    voteTimeout = incoming.voteTimeout();
    incoming.echoes().forEach(this::recordEcho);
    boolean acknowledgesUs = acknowledgement.asPeer().isPresent();
    boolean verified = recordAndVerifyReport(peer.lastHeartbeatAt(), peer.generation(), sequence);
    state = state.afterReport(acknowledgesUs, verified);
    peer.setReceivesOurHeartbeats(peer.lastHeartbeatAt(), acknowledgesUs);
    acknowledgement.asPeer().ifPresent(abstentions::onAcknowledged);
    acknowledgement
        .asPeer()
        .ifPresentOrElse(
            it -> votes.record(report.entries(), it, transmitter.heartbeatSentAt(it)),
            votes::onUnacknowledgedReport);
    peer.setAcknowledgesLate(
        acknowledgesUs
            && peer.lastHeartbeatAt().hasReached(votes.acknowledgedAt().plus(peer.deadtime())));
    return changedGroups;
  }

  private void recordEcho(Echo echo) {
    if (!echo.node().equals(policy.get().self()) && !hasEchoed(echo.node(), echo.generation())) {
      echoed = new TreeMap<>(echoed);
      echoed.put(echo.node(), echo.generation());
    }
  }

  boolean hasEchoed(NodeName node, Generation generation) {
    return generation.equals(echoed.get(node));
  }

  /** Applies a translated report; the entries of a dead peer remain. */
  public void applyReport(Moment now, LegacyPeerReport incoming) {
    if (isConfirmedOff() || !peer.isAlive()) {
      return;
    }
    state = state.afterLegacyReport(incoming);
    voteTimeout = peer.healthReport().tiebreakWait().orElse(VoteLease.timeoutOf(policy.get()));
    report.applyTranslated(
        new OwnershipReport(
            incoming.ready(), /* quorate= */ true, voteTimeout, List.of(), incoming.entries()));
    votes.recordTranslated(
        now, incoming.acknowledgesUs() ? report.entries() : Collections.emptyMap());
  }

  /** Accepts a newer report of this peer from another node; returns the groups it changes. */
  Collection<GroupName> applyRelayedReport(Moment now, Report incoming) {
    Generation known = generationOffOr(newestKnownGeneration());
    boolean ended = state.hasEnded() && incoming.generation().compareTo(known) <= 0;
    if (!isFenceable() || !peer.isDead() || ended || !report.isOlderThan(incoming)) {
      return List.of();
    }
    onRestartedElsewhere();
    state =
        state.afterIndirectReport(
            recordAndVerifyReport(now, incoming.generation(), incoming.beat()));
    if (state.isReportCurrent() || incoming.generation().compareTo(storedOrRelayedGeneration) > 0) {
      storedOrRelayedGeneration = incoming.generation();
    }
    return report.applyRelayed(incoming);
  }

  /**
   * Records the arrival of a report; returns true once the peer has been reporting for a vote
   * timeout. The first heartbeat that this generation receives may be a delayed one, so a report
   * that does not acknowledge this node counts only after that period.
   *
   * <p>Delayed heartbeats can arrive for longer than that. A report never counts if it precedes a
   * request for which an earlier daemon may have voted, because it would release that vote.
   */
  private boolean recordAndVerifyReport(Moment receivedAt, Generation generation, long beat) {
    reportingSince = Moment.earlier(reportingSince, receivedAt);
    return hasReportedFor(receivedAt, voteTimeout()) && !precedesStoredRequest(generation, beat);
  }

  private boolean precedesStoredRequest(Generation generation, long beat) {
    if (storedRequest.isEmpty()) {
      return false;
    }
    int order = generation.compareTo(storedRequest.get().generation());
    return order < 0 || (order == 0 && beat < storedRequest.get().beat());
  }

  /** Restores the peer's last request for votes that a previous daemon on this host received. */
  public void restoreRequest(Echo heartbeat) {
    storedRequest = Optional.of(heartbeat);
  }

  /** Whether the peer's present generation has been reporting for at least that long. */
  boolean hasReportedFor(Moment now, Duration time) {
    return !reportingSince.equals(Moment.NEVER) && now.hasReached(reportingSince.plus(time));
  }

  /** Discounts the reports so far, because a recording can play for any length of time. */
  public void restartReportingPeriod() {
    reportingSince = Moment.NEVER;
  }

  /** For a peer without a report: records that it holds nothing. */
  public void assumeIdle() {
    state = state.afterIndirectReport(/* verified= */ true);
  }

  /** For a peer without a report: sets its vote timeout. */
  public void assumeVoteTimeout(Duration timeout) {
    voteTimeout = timeout;
  }

  public void markHeartbeat3() {
    heartbeat3 = true;
  }

  // ---- generations ----

  /** Starts a new peer generation: its earlier reports are void, but votes for it remain. */
  public void beginGeneration() {
    discardReport(new Unverified());
    report.beginGeneration();
    votes.beginGeneration();
    heartbeat3 = false;
  }

  public void recordShutdown() {
    discardReport(state.afterShutdownNotice());
  }

  /** Records that all generations up to this one have ended. */
  public void confirmOff(Generation generation, OffEvidence evidence) {
    discardReport(state.afterConfirmedOff(generation, evidence));
    peer.stopAwaiting();
    if (evidence == OffEvidence.FENCED || evidence == OffEvidence.OPERATOR) {
      abstentions.onPeerPoweredOff();
    }
    if (awaitsFence()) {
      fencing = Fencing.AVAILABLE;
    }
  }

  private void discardReport(PeerState next) {
    state = next;
    report.discard();
    abstains = false;
    blocksElections = false;
    restartReportingPeriod();
  }

  /**
   * Discards the confirmation that the peer is off, because its heartbeats have resumed or a newer
   * generation is known.
   */
  public void clearConfirmedOff() {
    state = state.withoutConfirmation();
  }

  /** Other nodes receive a newer generation, so the peer's fencing or shutdown is obsolete. */
  public void onRestartedElsewhere() {
    if (state.hasEnded()) {
      state = new Unverified();
    }
  }

  /** Takes over from the state of the same peer in this process's previous generation. */
  public void continueFrom(PeerOwnershipState previous) {
    offBeforeRejoin =
        previous.state.hasEnded() || (previous.offBeforeRejoin && !previous.peer.hasBeenSeen());
  }

  /** Such a peer may have booted, but cannot have started exclusive storage without this node. */
  boolean isOffSinceBeforeRejoin() {
    return offBeforeRejoin && peer.isDead() && !peer.hasBeenSeen();
  }

  /** Restores the peer's generation as a previous daemon on this host stored it. */
  public void restoreGeneration(Generation stored) {
    storedOrRelayedGeneration = stored;
  }

  /** The peer's newest known generation. */
  public Generation newestKnownGeneration() {
    return storedOrRelayedGeneration.compareTo(peer.generation()) > 0
        ? storedOrRelayedGeneration
        : peer.generation();
  }

  /** The newest generation that is confirmed off, or the given one without a confirmation. */
  public Generation generationOffOr(Generation otherwise) {
    return state instanceof Off off ? off.upTo() : otherwise;
  }

  // ---- input from other rules ----

  /**
   * Marks the peer as using Heartbeat 3's protocol. Its claims then arrive as a {@link
   * LegacyPeerReport}, and {@link #asOnlyPeer} returns the given state.
   */
  public void setLegacyPeer(OnlyPeer legacyState) {
    legacyPeer = Optional.of(legacyState);
  }

  public void setFencing(Fencing derived) {
    fencing = derived;
  }

  /** Sets whether the peer blocks takeover because this node may be the isolated one. */
  public void setAwaitsTiebreak(boolean undecided) {
    awaitsTiebreak = undecided;
  }

  // ---- queries ----

  @Override
  public Peer peer() {
    return peer;
  }

  public PeerState state() {
    return state;
  }

  public PeerReport report() {
    return report;
  }

  public PeerVotes votes() {
    return votes;
  }

  public boolean usesLegacyProtocol() {
    return legacyPeer.isPresent();
  }

  public OnlyPeer asOnlyPeer() {
    return legacyPeer.orElse(this);
  }

  public Summary summaryForChangeDetection(Moment now) {
    return new Summary(
        peer.isAlive(),
        state,
        fencing,
        isReadyToOwnGroups(),
        isGone(now),
        hasOneWayLink(now),
        awaitsTiebreak,
        abstains,
        heartbeat3,
        voteTimeout,
        echoed,
        peer.healthReport());
  }

  /** Whether the peer is alive and its report acknowledges this generation of this node. */
  public boolean hasTwoWayContact() {
    return state instanceof Acknowledging && peer.isAlive();
  }

  /**
   * Whether the peer has reported receiving no heartbeats from this node for too long to be a
   * network delay.
   */
  boolean hasOneWayLink(Moment now) {
    return state.isReportCurrent()
        && peer.hasOneWayLinkFor(
            now, policy.get().timing().keepaliveIntervals(Peer.RECONNECT_BEATS));
  }

  /** Whether the peer is alive, and has neither shut down nor been fenced. */
  public boolean isLiveMember() {
    return peer.isAlive() && !state.hasEnded();
  }

  /** Whether the peer is dead and will be {@link #isGone} once its vote timeout has passed. */
  public boolean isAwaitingVoteTimeout(Moment now) {
    return peer.isDead() && !goneAt().equals(Moment.NEVER) && !isGone(now);
  }

  @Override
  public boolean hasShutDown() {
    return state.hasShutDown();
  }

  /** Whether the peer was confirmed off, and has sent no heartbeat since. */
  public boolean isConfirmedOff() {
    return state instanceof Off;
  }

  public boolean awaitsFence() {
    return fencing == Fencing.AWAITED;
  }

  /**
   * Whether a majority is required and some node can fence this peer. If so, silence alone does not
   * release the peer's groups.
   */
  boolean isFenceable() {
    return fencing != Fencing.UNAVAILABLE && policy.get().requiresMajority();
  }

  /** Whether the peer requests fencing because one of its resources failed to stop. */
  public boolean requestsFencing() {
    return peer.isAlive() && peer.fencingState().requestsFencing();
  }

  public boolean hasEverReported() {
    return hasEverReported;
  }

  @Override
  public boolean hasReportedToThisGeneration() {
    return state instanceof Acknowledging;
  }

  @Override
  public boolean hasAcknowledgedSince(Moment moment) {
    return votes.acknowledgedAt().hasReached(moment);
  }

  @Override
  public Moment lastContactAt() {
    return votes.acknowledgedAt();
  }

  @Override
  public boolean isHeartbeat4j() {
    return !heartbeat3;
  }

  /** Whether the peer is active but sends no ownership report, as Heartbeat 3 does. */
  @Override
  public boolean isHeartbeat3() {
    return heartbeat3;
  }

  // ---- the parts of the report that count only during two-way contact ----

  public Optional<OwnershipReport> ownershipReport() {
    return hasTwoWayContact() ? report.received() : Optional.empty();
  }

  /** Whether the peer receives heartbeats from this node, but none from the given node. */
  public boolean missesHeartbeatsOf(NodeName node) {
    return ownershipReport()
        .filter(it -> it.echoes().size() < policy.get().nodes().size() - 1)
        .filter(it -> it.findEcho(node).isEmpty())
        .isPresent();
  }

  /** This peer's fencing entry for a node that it does not reach. */
  public Optional<FencingState.Silent> fencingEntryFor(NodeName node) {
    return peer.fencingState().silent().stream()
        .filter(it -> hasTwoWayContact() && it.node().equals(node))
        .findFirst();
  }

  public Optional<NodeName> reportedVote(GroupName group) {
    return entryIfInContact(group).flatMap(OwnershipReport.Entry::vote);
  }

  public Optional<OwnershipReport.Handover> reportedHandover(GroupName group) {
    return entryIfInContact(group).flatMap(OwnershipReport.Entry::handover);
  }

  private Optional<OwnershipReport.Entry> entryIfInContact(GroupName group) {
    return hasTwoWayContact() ? Optional.ofNullable(report.entries().get(group)) : Optional.empty();
  }

  /** Whether the peer reports that it takes groups and has quorum. */
  public boolean isReadyToOwnGroups() {
    return ownershipReport().filter(it -> it.ready() && it.quorate()).isPresent();
  }
}
