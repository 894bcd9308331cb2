package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.replication.model.ReplicationAction;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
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

  private final ReplicationContext context;
  private final Moment firstResultDueAt;
  private Optional<ReplicationAction.ReportEligibility> reported = Optional.empty();

  EligibilityCheck(Moment now, ReplicationContext context) {
    this.context = context;
    this.firstResultDueAt = now.plus(FIRST_RESULT_TIMEOUT);
  }

  void update(Moment now) {
    Optional<ServerInspection> observed = context.server().latest();
    Optional<ReplicationRecord> record = context.register().chosen();
    Optional<String> objection =
        observed.flatMap(it -> record.flatMap(known -> it.findObjection(context.self(), known)));
    if (objection.isPresent()) {
      report(false, objection.get());
    } else if (observed.filter(it -> isSufficient(it, record)).isPresent()) {
      report(true, "");
    } else if (reported.isEmpty() && context.isDue(now, firstResultDueAt)) {
      report(
          false,
          record.isEmpty()
              ? "no majority of the members has confirmed the record"
              : context.server().failure().orElse("the local server does not answer"));
    }
  }

  /** A primary that the daemon finds running is harmless: it cannot give up its replica alone. */
  private boolean isSufficient(ServerInspection observed, Optional<ReplicationRecord> record) {
    return record.filter(it -> observed.showsPositionFor(context.self(), it)).isPresent()
        || (reported.isEmpty()
            && observed.state().isRunningAsPrimary()
            && !context.isForeign(observed));
  }

  private void report(boolean eligible, String reason) {
    var result = new ReplicationAction.ReportEligibility(eligible, reason);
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
