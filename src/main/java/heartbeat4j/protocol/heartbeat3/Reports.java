package heartbeat4j.protocol.heartbeat3;

import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.resources.ResourceTable;
import heartbeat4j.protocol.safety.voting.Phase;
import java.time.Duration;
import java.util.Optional;

/** Reports this node's resources to a legacy peer, in each heartbeat and on each change. */
final class Reports {
  /**
   * The last report is repeated after this delay, because Heartbeat 3 treats the report that
   * arrives last as the newest.
   */
  static final Duration REPEAT_AFTER = Duration.ofSeconds(1);

  private final Transmitter transmitter;
  private final ResourceTable resources;
  private final LegacyPeerState peerState;
  private Optional<Body.ResourceReport> lastReport = Optional.empty();
  private boolean wasIdle = true;
  private boolean wasAcknowledged;
  private Moment repeatAt = Moment.NEVER;
  private long reportCount;
  private long previousReportCount;

  Reports(Transmitter transmitter, ResourceTable resources, LegacyPeerState peerState) {
    this.transmitter = transmitter;
    this.resources = resources;
    this.peerState = peerState;
  }

  /** Forces another report, even if nothing has changed. */
  void forceNextReport() {
    lastReport = Optional.empty();
  }

  /** A report was retransmitted on request, and may arrive after newer ones. */
  void scheduleRepeat(Moment now) {
    repeatAt = now.plus(REPEAT_AFTER);
  }

  /** Whether the last report said that this node is stable. */
  boolean hasReportedStable() {
    return lastReport.flatMap(Body.ResourceReport::stable).orElse(false);
  }

  /**
   * Reports changes. Heartbeat 3 sends no reports during a handover, and reports stable after it.
   * Until such a peer has reported its resources, any report would be taken as a claim to them.
   */
  void reportChanges(Moment now, Holdings ownHoldings, Phase phase, boolean idle) {
    if (idle && !wasIdle) {
      forceNextReport();
    }
    wasIdle = idle;
    boolean early =
        phase instanceof Phase.Starting
            && (!peerState.hasValidReport() || peerState.mayReportBeOutdated());
    if (!isPeerHeartbeat3()) {
      sendHoldingsReport(ownHoldings, phase, idle, "");
      repeatAt = Moment.NEVER;
    } else if (idle && !early) {
      reportToHeartbeat3(now, ownHoldings, phase);
    } else if (now.hasReached(repeatAt)) {
      scheduleRepeat(now);
    }
  }

  private void reportToHeartbeat3(Moment now, Holdings ownHoldings, Phase phase) {
    // The peer never requests messages from before the first heartbeat that it received.
    boolean acknowledged = peerState.peer().acknowledgedSequence() > 0;
    if (acknowledged && !wasAcknowledged) {
      scheduleRepeat(now);
    }
    wasAcknowledged = acknowledged;
    boolean repeatDue = now.hasReached(repeatAt);
    if (repeatDue) {
      forceNextReport();
      repeatAt = Moment.NEVER;
    }
    sendHoldingsReport(ownHoldings, phase, /* idle= */ true, "");
    if (reportCount != previousReportCount && !repeatDue) {
      scheduleRepeat(now);
    }
    previousReportCount = reportCount;
  }

  /** Reports the holdings, unless they are unchanged and {@code info} is empty. */
  void sendHoldingsReport(Holdings ownHoldings, Phase phase, boolean idle, String info) {
    Holdings reported =
        info.isEmpty() && isPeerHeartbeat3()
            ? holdingsForHeartbeat3(ownHoldings, phase)
            : ownHoldings;
    boolean stable = phase.isStable() && idle;
    boolean alreadyReported =
        lastReport
            .filter(r -> r.holdings() == reported && r.stable().equals(Optional.of(stable)))
            .isPresent();
    Optional<Body.Claim> claim = buildClaim(ownHoldings, phase, idle);
    if (claim.isEmpty() || (alreadyReported && info.isEmpty())) {
      return;
    }
    Body.ResourceReport report =
        new Body.ResourceReport(reported, /* full= */ true, Optional.of(stable), info, claim);
    lastReport = Optional.of(report);
    reportCount++;
    transmitter.send(report);
  }

  private boolean isPeerHeartbeat3() {
    return peerState.isHeartbeat3();
  }

  /**
   * Heartbeat 3 acts on the report immediately, so groups that are still stopping are reported as
   * held, unless the peer already holds them.
   */
  private Holdings holdingsForHeartbeat3(Holdings ownHoldings, Phase phase) {
    return phase instanceof Phase.Starting
        ? ownHoldings.plus(resources.heldSets()).minus(peerState.holdings().fromOtherViewpoint())
        : ownHoldings.plus(resources.heldSets());
  }

  /**
   * What this node holds or may still be running. Empty until the resources have been probed; never
   * empty on an active node, which would be mistaken for Heartbeat 3.
   */
  Optional<Body.Claim> buildClaim(Holdings ownHoldings, Phase phase, boolean idle) {
    if (!phase.joined() && !resources.isInitialProbeDone()) {
      return Optional.empty();
    }
    return Optional.of(
        peerState
            .peer()
            .buildOwnClaim(ownHoldings.plus(resources.heldSets()), phase.isStable() && idle));
  }

  /** Valid only while {@link #reportChanges} is being called. */
  Moment wakeAt() {
    return repeatAt;
  }
}
