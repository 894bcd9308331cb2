package heartbeat4j.protocol.heartbeat3;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.Transmitter;
import heartbeat4j.protocol.model.Holdings;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.policy.CurrentPolicy;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.step.Outbox;
import heartbeat4j.protocol.resources.ResourceTable;
import heartbeat4j.protocol.safety.voting.Phase;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;

/**
 * Special behaviour for a peer that runs Heartbeat 3.0.6. Such a peer reports its resources only on
 * request, takes over from a node that it believes dead, and in legacy mode negotiates only single
 * groups.
 */
final class Heartbeat3Quirks {
  private final CurrentPolicy policy;
  private final LegacyPeerState peerState;
  private final HoldingsQuery query;
  private final GroupRequests groupRequests;

  Heartbeat3Quirks(
      CurrentPolicy policy,
      LegacyPeerState peerState,
      Transmitter transmitter,
      Reports reports,
      ResourceTable resources,
      Outbox outbox) {
    this.policy = policy;
    this.peerState = peerState;
    this.query = new HoldingsQuery(transmitter, reports);
    this.groupRequests = new GroupRequests(transmitter, resources, outbox);
  }

  private boolean isLegacyFailback() {
    return policy.get().failback() == Failback.LEGACY;
  }

  // ---- events ----

  void reset() {
    query.reset();
    groupRequests.reset();
  }

  void onPeerRestarted() {
    query.reset();
    groupRequests.markRequestsUnsent();
  }

  /** A starting Heartbeat 3 peer may have missed the earlier query. */
  void onPeerStarting(Phase phase) {
    if (phase instanceof Phase.Starting && !isLegacyFailback() && !peerState.hasValidReport()) {
      query.repeatQuery();
    }
  }

  void onPeerReturned(Moment now) {
    if (usesGroupRequests()) {
      groupRequests.queueLocalGroupRequests();
    } else {
      groupRequests.markRequestsUnsent();
    }
    query.onPeerReturned(now, peerState);
  }

  /** Heartbeat 3 reports which node it has declared dead in its fencing result. */
  void onFenceReport(Moment now, String node) {
    if (peerState.isHeartbeat3() && policy.get().self().text().equals(node)) {
      query.onDeclaredDeadByPeer(now, peerState, policy.get().failback());
    }
  }

  void onGroupRequest(String key) {
    if (!peerState.sendsClaims() && !key.isEmpty()) {
      groupRequests.onRequest(peerState, key);
    }
  }

  void onGroupResponse(long sequence, Body.GroupRequestAnswer answer) {
    if (!answer.group().isEmpty()) {
      groupRequests.onResponse(peerState, sequence, answer);
    }
  }

  // ---- evaluation ----

  /** Whether groups are requested individually, with no resource reports. */
  boolean usesGroupRequests() {
    boolean sendsNoReports =
        isLegacyFailback() || groupRequests.hasPeerRequested() || query.isUnanswered();
    return peerState.isHeartbeat3() && !peerState.hasSentReportOrQuery() && sendsNoReports;
  }

  /** Whether the peer expects this node's resource reports. */
  boolean peerExpectsResourceReports() {
    return !isLegacyFailback() || peerState.sendsClaims() || peerState.hasSentReportOrQuery();
  }

  /**
   * The sets that a joining node keeps. A peer that was already active will not request its local
   * groups, so they are released.
   */
  Holdings initialHoldings(Holdings found) {
    boolean peerWasActive = peerState.peer().state().equals(Peer.ACTIVE);
    if (found.includesLocal()) {
      groupRequests.queueLocalGroupRequests();
    }
    return peerWasActive ? found.minus(Holdings.FOREIGN) : found;
  }

  /** The sets that this node should hold while groups are requested individually. */
  Holdings wantedHoldings(Holdings ownHoldings) {
    boolean peerKeepsItsGroups = groupRequests.hasPeerRequested() || query.hasPeerKeptGroups();
    Holdings kept = peerKeepsItsGroups ? ownHoldings.minus(Holdings.FOREIGN) : ownHoldings;
    if (!kept.includesLocal()) {
      groupRequests.queueLocalGroupRequests();
    }
    return kept.plus(Holdings.LOCAL);
  }

  /** The local groups that the peer may still be running. */
  Set<GroupName> groupsAwaitingPeerRelease() {
    return usesGroupRequests() ? groupRequests.awaitedGroups() : Collections.emptySet();
  }

  boolean areGroupRequestsSettled() {
    return usesGroupRequests()
        && groupRequests.awaitedGroups().isEmpty()
        && !groupRequests.hasPendingResponses()
        && !peerState.isRestartExpected();
  }

  /** Returns the reason if this node must release everything and rejoin. */
  Optional<String> evaluate(Moment now, Phase phase, Holdings ownHoldings) {
    if (phase.isRejoining()) {
      groupRequests.suspend();
    } else {
      groupRequests.sendDue(now, peerState);
    }
    boolean joined =
        switch (phase) {
          case Phase.Init _, Phase.Leaving _, Phase.Left _ -> false;
          case Phase.Starting _, Phase.Stable _ -> true;
        };
    if (!joined) {
      query.suspend();
      return Optional.empty();
    }
    return query.evaluate(now, peerState, ownHoldings, policy.get().failback());
  }

  Moment wakeAt() {
    return Moment.earlier(query.wakeAt(), groupRequests.wakeAt());
  }
}
