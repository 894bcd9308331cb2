package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.ReplicationAction;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.ServerCondition;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.time.Duration;
import java.util.Optional;

/**
 * Reports whether this node could be primary, as the result of its group's required check. That is
 * only advice for placement; {@link PrimaryStart} decides. A failing check stops the group, so only
 * evidence against this node ends a pass.
 */
final class EligibilityCheck {
  /** A check without a result keeps all groups from moving to this node, so the wait is bounded. */
  private static final Duration FIRST_RESULT_TIMEOUT = Duration.ofSeconds(10);

  /** After a switchover or a restart, an intact node has this long to be named again. */
  private static final Duration RETURN_TIME = Duration.ofSeconds(30);

  /** After a hanging primary has been killed, its replica has this long to take the group. */
  private static final Duration HANDOVER_TIME = Duration.ofSeconds(15);

  private final ReplicationContext context;
  private final Moment firstResultDueAt;
  private Moment returnDueAt;
  private Optional<ReplicationAction.ReportEligibility> reported = Optional.empty();

  EligibilityCheck(Moment now, ReplicationContext context) {
    this.context = context;
    this.firstResultDueAt = now.plus(FIRST_RESULT_TIMEOUT);
    this.returnDueAt = now.plus(RETURN_TIME);
  }

  /** A start is under way if {@code starting}. */
  void update(Moment now, boolean starting, boolean keepsUp) {
    Optional<ServerInspection> observed = context.server().latest();
    Optional<ReplicationRecord> record = context.register().chosen();
    Optional<String> objection =
        observed.flatMap(it -> record.flatMap(known -> it.findObjection(context.self(), known)));
    var unmet = observed.flatMap(it -> findUnmetCondition(it.state(), starting));
    // A second replica is never named, although all is well.
    if (isEligible().orElse(false) || (keepsUp && record.flatMap(it -> it.replica()).isPresent())) {
      returnDueAt = now.plus(RETURN_TIME);
    }
    if (objection.isPresent() && isReadOnlyReplica(record.get())) {
      report(false, "ha.cf makes it a read-only replica", /* expected= */ true);
    } else if (objection.isPresent()) {
      boolean faulty =
          unmet.isPresent()
              || observed.get().findDefect(context.self(), record.get()).isPresent()
              || context.isRestored(observed.get())
              || observed.get().state().isRunningAsPrimary();
      // The last inspection can be older than the stop of a switchover.
      returnDueAt = (faulty && context.server().current().isPresent()) ? now : returnDueAt;
      report(false, objection.get(), /* expected= */ !context.isDue(now, returnDueAt));
    } else if (unmet.isPresent()) {
      report(false, unmet.get().describe(context.self()), /* expected= */ false);
    } else if (hasFailed(now) && record.filter(this::hasReadyReplica).isPresent()) {
      report(false, "its server hangs, and the replica can take over", /* expected= */ false);
    } else if (observed.filter(it -> isSufficient(it, record)).isPresent()) {
      report(true, "", /* expected= */ false);
    } else if (reported.isEmpty() && context.isDue(now, firstResultDueAt)) {
      report(
          false,
          record.isEmpty()
              ? "no majority of the members has confirmed the record"
              : context.server().failure().orElse("the local server does not answer"),
          /* expected= */ false);
    }
  }

  private boolean isReadOnlyReplica(ReplicationRecord record) {
    return context.settings().isReadOnly(context.self()) && !record.names(context.self());
  }

  /**
   * While the primary runs on a healthy node, any move is a planned one, and a condition that would
   * merely spoil the takeover keeps the group away too. No condition stops a running primary.
   */
  private Optional<UnmetCondition> findUnmetCondition(DatabaseState state, boolean starting) {
    if (state.isRunningAsPrimary()) {
      return Optional.empty();
    }
    PeerReports peers = context.peers();
    Optional<NodeName> primary =
        context
            .register()
            .chosen()
            .map(ReplicationRecord::primary)
            .filter(it ->
                !starting
                    && peers.runsAsPrimary(it)
                    && !peers.isDead(it)
                    && !peers.isUnhealthy(it));
    if (primary.isPresent()) {
      return state.readiness().findObstacleToMoveFrom(peers.readinessOf(primary.get()));
    }
    boolean needsPromotion = state.data() == DatabaseState.Data.REPLICA;
    return state
        .readiness()
        .findObstacleTo(
            needsPromotion ? UnmetCondition.Impact.PROMOTION : UnmetCondition.Impact.START);
  }

  /** A restart would wait for whatever has made the server hang. */
  private boolean hasFailed(Moment now) {
    LocalServer server = context.server();
    return server.isUnresponsiveFor(context.settings().stallTime())
        || server.isBusyWithoutProgressFor(LocalServer.STALL_TIME)
        || !context.isDue(now, server.killedAt().plus(HANDOVER_TIME));
  }

  private boolean hasReadyReplica(ReplicationRecord record) {
    PeerReports peers = context.peers();
    return record.primary().equals(context.self())
        && context.register().isMajorityReporting()
        && record
            .replica()
            .filter(it ->
                peers.isEligible(it)
                    && !peers.isInStandby(it)
                    && !peers.reports(it, ServerCondition.UNRESPONSIVE))
            .isPresent();
  }

  /** A primary that the daemon finds running is harmless: it cannot give up its replica alone. */
  private boolean isSufficient(ServerInspection observed, Optional<ReplicationRecord> record) {
    return record.filter(it -> observed.showsPositionFor(context.self(), it)).isPresent()
        || (reported.isEmpty()
            && observed.state().isRunningAsPrimary()
            && !context.isUnmanaged()
            && !context.isForeign(observed));
  }

  private void report(boolean eligible, String reason, boolean expected) {
    var result = new ReplicationAction.ReportEligibility(eligible, reason, expected);
    if (!reported.equals(Optional.of(result))) {
      reported = Optional.of(result);
      context.add(result);
    }
  }

  Optional<Boolean> isEligible() {
    return reported.map(ReplicationAction.ReportEligibility::eligible);
  }

  /** Why this node is not eligible; otherwise empty. */
  String reason() {
    return reported.map(ReplicationAction.ReportEligibility::reason).orElse("");
  }
}
