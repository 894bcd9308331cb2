package heartbeat4j.protocol.heartbeat3;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.message.Acknowledgement;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.ownership.PeerAcknowledgements;
import heartbeat4j.protocol.safety.voting.OnlyPeer;
import java.time.Duration;
import java.util.Optional;

/**
 * The resource sets that a legacy peer has reported to this generation of this node. All holdings
 * here are from the peer's viewpoint: its local groups are this node's foreign groups.
 */
final class LegacyPeerState implements OnlyPeer {
  private final Peer peer;
  private Holdings holdings = Holdings.NONE;
  private boolean reportReceived;
  private boolean stable;
  private boolean gone;
  private boolean sendsClaims;
  private boolean seenWithoutClaim;
  private boolean negotiated;
  private boolean restartExpected;
  private boolean releasing;
  private boolean failingBack;
  private boolean miscounts;
  private boolean leaving;
  private boolean seenStarting;
  private long sequenceAtQuery;
  private long reportSequence;
  private long firstReportSequence = Long.MAX_VALUE;
  private long lastStepSequence;

  private Holdings oneWayHoldings = Holdings.NONE;
  private Moment acknowledgedSentAt = Moment.NEVER;
  private Moment lastContactAt = Moment.LONG_AGO;
  private long acknowledgedSequence;

  LegacyPeerState(Peer peer) {
    this.peer = peer;
  }

  @Override
  public Peer peer() {
    return peer;
  }

  Holdings holdings() {
    return holdings;
  }

  /**
   * The time of the last two-way contact, by the peer's acknowledgements: a report to an earlier
   * generation may be an old copy. Heartbeat 3 sends none, so its last heartbeat counts.
   */
  @Override
  public Moment lastContactAt() {
    return isHeartbeat3() ? peer.lastHeartbeatAt() : lastContactAt;
  }

  /** Whether the peer has reported to this generation; nothing may be concluded before that. */
  boolean hasValidReport() {
    return reportReceived && !restartExpected;
  }

  /** Whether the peer is in no handover, as far as is known. */
  boolean isStable() {
    return stable;
  }

  /** Whether the peer has released everything and takes nothing more in its generation. */
  boolean hasLeftCluster() {
    return gone;
  }

  /** Whether the peer is dead or has shut down. */
  boolean isDeadOrShutDown() {
    return gone || peer.isDead();
  }

  @Override
  public boolean hasShutDown() {
    return gone;
  }

  @Override
  public boolean hasReportedToThisGeneration() {
    return hasValidReport();
  }

  @Override
  public boolean isHeartbeat4j() {
    return sendsClaims;
  }

  /** Whether the peer runs heartbeat4j, which repeats its holdings in each heartbeat. */
  boolean sendsClaims() {
    return sendsClaims;
  }

  /** Whether the peer runs Heartbeat 3 and needs that protocol's reports. */
  @Override
  public boolean isHeartbeat3() {
    return seenWithoutClaim && !sendsClaims;
  }

  /** Whether a Heartbeat 3 peer has sent a report or a query; in legacy mode it never does. */
  boolean hasSentReportOrQuery() {
    return negotiated;
  }

  /**
   * Whether the peer's report matches what it runs. An unstable Heartbeat 3 that was active before
   * this generation may be stopping: it reports no resources before it stops any.
   */
  boolean isReportReliable() {
    return sendsClaims || stable || seenStarting;
  }

  /** Heartbeat 3 reports a change only once, and that report may be among the missing messages. */
  boolean mayReportBeOutdated() {
    return isHeartbeat3() && peer.receiveWindow().hasGapAfter(reportSequence);
  }

  /** If its mach_down ends during a failback, Heartbeat 3 counts the returned groups as its own. */
  boolean claimsReturnedGroups() {
    return miscounts && holdings.includesForeign();
  }

  /** Whether a Heartbeat 3 peer is shutting down but has not finished. */
  boolean isShuttingDown() {
    return leaving;
  }

  /** Whether a Heartbeat 3 peer has released the groups of a handover, or is about to. */
  boolean isReleasing() {
    return releasing;
  }

  /** Whether the peer may be about to release everything and restart. */
  boolean isRestartExpected() {
    return restartExpected;
  }

  /** While the peer is expected to restart, its reports do not count. */
  void setRestartExpected(boolean expected) {
    restartExpected = expected;
  }

  @Override
  public boolean mayHoldResources() {
    return !gone && !(reportReceived && stable && holdings == Holdings.NONE);
  }

  /** The peer has died during a handover, so its holdings are unknown. */
  void markUnstable() {
    stable = false;
  }

  /** Whether the peer can take part in a handover. */
  boolean isReadyForHandover() {
    return !isDeadOrShutDown() && hasValidReport() && stable;
  }

  /**
   * Whether the peer was ready when it sent this message. A later report, unstable because of that
   * very message, may have arrived first.
   */
  boolean wasReadyAt(long sequence) {
    return !isDeadOrShutDown() && hasValidReport() && (sequence > reportSequence) == stable;
  }

  /**
   * Whether the peer has acknowledged a heartbeat younger than deadtime, and so has not declared
   * this node dead. Heartbeat 3 does not report this and is trusted.
   */
  boolean hasAcknowledgedRecently(Moment now, Duration deadtime) {
    Duration margin = Duration.ofNanos(deadtime.toNanos() / 16);
    return !sendsClaims
        || (!acknowledgedSentAt.equals(Moment.NEVER)
            && !now.hasReached(acknowledgedSentAt.plus(deadtime.minus(margin))));
  }

  PeerAcknowledgements acknowledgements() {
    Optional<NodeName> heartbeat3Peer = isHeartbeat3() ? Optional.of(name()) : Optional.empty();
    return new PeerAcknowledgements(reportReceived ? acknowledgedSequence : 0, heartbeat3Peer);
  }

  /** Heartbeat 3 does not report this and is trusted. */
  @Override
  public boolean hasAcknowledgedSince(Moment moment) {
    return !sendsClaims
        || (!acknowledgedSentAt.equals(Moment.NEVER) && acknowledgedSentAt.hasReached(moment));
  }

  /** Whether the peer has reported since that message that it is stable and holds these sets. */
  boolean hasReportedHoldingAfter(long sequence, Holdings scope) {
    return sendsClaims
        && reportReceived
        && stable
        && reportSequence > sequence
        && holdings.plus(scope) == holdings;
  }

  /** The sequence number of the peer's last report. */
  long reportSequence() {
    return reportSequence;
  }

  /** Records a query; earlier reports of a Heartbeat 3 peer may be obsolete. */
  void onQuerySent() {
    sequenceAtQuery = peer.receiveWindow().highestSequence();
  }

  /** Discards all reports after the peer has restarted or returned. */
  void reset() {
    holdings = Holdings.NONE;
    reportReceived = false;
    stable = false;
    gone = false;
    negotiated = false;
    restartExpected = false;
    releasing = false;
    failingBack = false;
    miscounts = false;
    leaving = false;
    seenStarting = false;
    sequenceAtQuery = 0;
    reportSequence = 0;
    firstReportSequence = Long.MAX_VALUE;
    lastStepSequence = 0;
    acknowledgedSentAt = Moment.NEVER;
    acknowledgedSequence = 0;
    oneWayHoldings = Holdings.NONE;
  }

  /** A claim counts only for the generation that it acknowledges; older claims are ignored. */
  void onClaim(
      Moment now,
      long sequence,
      Body.Claim claim,
      Acknowledgement acknowledgement,
      Transmitter transmitter) {
    sendsClaims = true;
    seenWithoutClaim = false;
    boolean forThisGeneration = acknowledgement.asPeer().isPresent();
    if (forThisGeneration) {
      firstReportSequence = Math.min(firstReportSequence, sequence);
    }
    if (sequence <= reportSequence || gone) {
      return;
    }
    reportSequence = sequence;
    peer.setReceivesOurHeartbeats(now, forThisGeneration);
    if (!forThisGeneration) {

      oneWayHoldings = claim.holdings();
      reportReceived = false;
      stable = false;
      return;
    }
    oneWayHoldings = Holdings.NONE;
    acknowledgedSequence = acknowledgement.asPeer().getAsLong();
    acknowledgedSentAt = transmitter.heartbeatSentAt(acknowledgedSequence);
    if (!acknowledgedSentAt.equals(Moment.NEVER)) {
      lastContactAt = Moment.later(lastContactAt, acknowledgedSentAt);
    }
    reportReceived = true;
    stable = claim.stable();
    holdings = claim.holdings();
  }

  /**
   * Applies a Heartbeat 3 report. The peer reports reduced holdings before it stops anything, so in
   * a handover or shutdown they count only once it reports completion.
   */
  void onResourceReport(long sequence, Body.ResourceReport report) {
    if (sequence <= reportSequence || gone) {
      return;
    }
    negotiated = true;
    seenWithoutClaim = true;
    // A partial report from a takeover script says nothing about the other resources.
    if (!reportReceived && (sequence <= sequenceAtQuery || !report.full())) {
      return;
    }
    reportSequence = sequence;
    firstReportSequence = Math.min(firstReportSequence, sequence);
    reportReceived = true;
    stable = report.stable().orElse(stable);
    if (report.full()) {
      releasing = report.info().equals("standby");
      leaving = report.info().equals("shutdown");
      if (releasing) {
        failingBack = !report.holdings().includesForeign();
        miscounts &= !failingBack;
      }
      boolean stillStopping = releasing || leaving;
      holdings = stillStopping ? holdings.plus(report.holdings()) : report.holdings();
    } else if (report.holdings() == Holdings.NONE) {
      holdings = Holdings.NONE;
    } else {
      miscounts |= failingBack;
      holdings = holdings.plus(report.holdings());
    }
  }

  /** The peer is active and sends no claim, so it runs Heartbeat 3, whatever it ran before. */
  void markHeartbeat3() {
    sendsClaims = false;
    seenWithoutClaim = true;
  }

  /** Whether the message was addressed to this generation, and not to an earlier one. */
  boolean isForThisGeneration(long sequence) {
    return reportReceived && sequence >= firstReportSequence;
  }

  /**
   * Whether to accept a handover step: it is for this generation, and no later step was accepted.
   * Delayed copies from an earlier exchange would otherwise match a later one.
   */
  boolean acceptsHandoverStep(long sequence) {
    return isForThisGeneration(sequence) && sequence > lastStepSequence;
  }

  /** Records that the step was accepted. */
  void recordHandoverStep(long sequence) {
    lastStepSequence = Math.max(lastStepSequence, sequence);
  }

  /** The peer has queried this node's holdings, so it is starting. */
  void onStarting(long sequence) {
    boolean overtaken = seenWithoutClaim && sequence <= reportSequence;
    stable = stable && overtaken;
    negotiated |= seenWithoutClaim;
    seenStarting = true;
  }

  void recordReleased(long sequence, Holdings scope) {
    reportSequence = Math.max(reportSequence, sequence);
    holdings = holdings.minus(scope);
    releasing = false;
    failingBack = false;
  }

  void recordTaken(long sequence, Holdings scope) {
    reportSequence = Math.max(reportSequence, sequence);
    holdings = holdings.plus(scope);
  }

  void markLeftCluster() {
    gone = true;
    stable = false;
    reportReceived = true;
    holdings = Holdings.NONE;
  }

  /**
   * The sets that the peer holds while it has received no heartbeats for the given time. It has
   * then declared this node dead, and only this node can end the dual ownership.
   */
  Holdings setsTakenOverOneWayLink(Moment now, Duration timeout) {
    return peer.hasOneWayLinkFor(now, timeout) ? oneWayHoldings : Holdings.NONE;
  }
}
