package heartbeat4j.protocol.safety.voting;

import heartbeat4j.protocol.model.Generation;

/**
 * What this node knows about the newest generation of a peer. Silence does not change the state; it
 * only makes the peer {@linkplain PeerOwnershipState#isGone gone} after a time. These are all
 * transitions; any other stops the daemon:
 *
 * <pre>
 * event                          from                               to
 * report that acknowledges us    Unverified, OneWay, Acknowledging  Acknowledging
 * other report                   Unverified                         OneWay, once it is verified
 *                                OneWay, Acknowledging              OneWay
 * relayed or inherited report    Unverified                         OneWay, once it is verified
 *                                OneWay, Acknowledging              unchanged
 * translated Heartbeat 3 report  any but Off                        any but Off
 * shutdown notice                Off                                Off, after a shutdown
 *                                any other                          ShutDown
 * confirmation that it is off    any                                Off
 * confirmation is obsolete       Off                                ShutDown or Unverified
 * new generation                 any                                Unverified
 * </pre>
 */
public sealed interface PeerState {
  /** The peer has sent no report, or only reports that may be delayed or replayed. */
  record Unverified() implements PeerState {}

  /** Its report is current, but does not acknowledge this daemon, so it carries no vote. */
  record OneWay() implements PeerState {}

  /** Its last report acknowledged this daemon. */
  record Acknowledging() implements PeerState {}

  /** It has announced that it has stopped everything. */
  record ShutDown() implements PeerState {}

  /**
   * It is confirmed off, and has sent no heartbeat since.
   *
   * @param upTo the newest generation that is known to have ended
   * @param shutDown its shutdown notice has arrived too, and outlasts the confirmation
   */
  record Off(Generation upTo, OffEvidence evidence, boolean shutDown) implements PeerState {}

  /** Whether the peer's report is known to be neither delayed nor replayed. */
  default boolean isReportCurrent() {
    return this instanceof OneWay || this instanceof Acknowledging;
  }

  /** Whether the generation has shut down or is confirmed off; its reports no longer count. */
  default boolean hasEnded() {
    return this instanceof ShutDown || this instanceof Off;
  }

  default boolean hasShutDown() {
    return this instanceof ShutDown || (this instanceof Off off && off.shutDown());
  }

  /**
   * For a report from the peer itself.
   *
   * @param verified the peer has been reporting for a vote timeout
   */
  default PeerState afterReport(boolean acknowledgesUs, boolean verified) {
    // Also for an acknowledgement, so that the report of an ended generation is rejected.
    PeerState unacknowledged =
        afterIndirectReport(verified).isReportCurrent() ? new OneWay() : this;
    return acknowledgesUs ? new Acknowledging() : unacknowledged;
  }

  /** For a report from another node, or from the previous daemon on this host. */
  default PeerState afterIndirectReport(boolean verified) {
    return switch (this) {
      case Unverified _ -> verified ? new OneWay() : this;
      case OneWay _, Acknowledging _ -> this;
      case ShutDown _, Off _ -> throw illegal("a report");
    };
  }

  /** The adapter keeps the state of such a peer itself, and repeats it in every step. */
  default PeerState afterLegacyReport(LegacyPeerReport report) {
    if (this instanceof Off) {
      throw illegal("a translated report");
    }
    if (report.entries().isEmpty()) {
      return report.shutDown() ? new ShutDown() : new Unverified();
    }
    return report.acknowledgesUs() ? new Acknowledging() : new OneWay();
  }

  default PeerState afterShutdownNotice() {
    return this instanceof Off off
        ? new Off(off.upTo(), off.evidence(), /* shutDown= */ true)
        : new ShutDown();
  }

  default PeerState afterConfirmedOff(Generation upTo, OffEvidence evidence) {
    return new Off(upTo, evidence, hasShutDown());
  }

  default PeerState withoutConfirmation() {
    return switch (this) {
      case Off off -> off.shutDown() ? new ShutDown() : new Unverified();
      case Unverified _, OneWay _, Acknowledging _, ShutDown _ -> this;
    };
  }

  private IllegalStateException illegal(String event) {
    return new IllegalStateException("%s for a peer in the state %s".formatted(event, this));
  }
}
