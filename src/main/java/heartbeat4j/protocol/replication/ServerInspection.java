package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * An inspection's result, with what was known when it was requested. Positions are compared only
 * with that knowledge, because the log of a busy database is soon beyond any inspection.
 *
 * @param number inspections are numbered as they are requested
 */
record ServerInspection(
    long number, Moment requestedAt, Expectation expected, DatabaseState state) {
  static final String REPLACED = "its data directory is not the one that the cluster has used";

  /**
   * What the local data had to contain when an inspection was requested.
   *
   * @param record absent if none was known to be on a majority
   * @param others the positions of the other nodes
   */
  record Expectation(
      Optional<ReplicationRecord> record, LogPosition floor, List<LogPosition> others) {
    static final Expectation NONE = new Expectation(Optional.empty(), LogPosition.NONE, List.of());
  }

  /** Whether the data is that of another database, which the rules never touch on their own. */
  boolean isForeignTo(ReplicationRecord record) {
    return !state.systemId().isEmpty() && !state.systemId().equals(record.lineage().systemId());
  }

  /** Why the data can be neither primary nor replica; absent if it belongs to the lineage. */
  Optional<String> findDefect(NodeName self, ReplicationRecord record) {
    if (state.data() == Data.NONE) {
      return Optional.of("its data directory is missing or empty");
    }
    if (state.readiness().has(UnmetCondition.Kind.LOG_MISSING) && state.data() == Data.DAMAGED) {
      return Optional.of("the directory with its log is missing");
    }
    if (state.data() == Data.DAMAGED) {
      return Optional.of("its data is damaged, for example by an interrupted rewind");
    }
    if (isForeignTo(record)) {
      return Optional.of("its data directory holds another database");
    }
    if (state.data() == Data.RESTORING) {
      return Optional.of("its data is a restored backup whose recovery has not ended");
    }
    // Replica data may follow the primary: that discards nothing, and brings it up to date.
    if (state.data() == Data.PRIMARY && state.origin().replaced()) {
      return Optional.of(REPLACED);
    }
    return record.lineage().nodes().contains(self)
        ? Optional.empty()
        : Optional.of("its data was not copied from the present database");
  }

  /** Why this node may not be primary. Without an objection, see {@link #showsPositionFor}. */
  Optional<String> findObjection(NodeName self, ReplicationRecord record) {
    Optional<String> defect = findDefect(self, record);
    if (defect.isPresent()) {
      return defect;
    }
    if (!record.names(self)) {
      return Optional.of(
          record
              .replica()
              .map(it -> "only %s and %s have all commits".formatted(record.primary(), it))
              .orElse("only %s has all commits".formatted(record.primary())));
    }
    if (state.data() == Data.PRIMARY && !record.primary().equals(self)) {
      return Optional.of("its data is a primary's, but the primary is " + record.primary());
    }
    return findForeignHistory(self, record)
        .or(() -> Optional.of(REPLACED).filter(_ -> state.origin().replaced()));
  }

  /** Why the log of a named node is not the one that the cluster has written. */
  Optional<String> findForeignHistory(NodeName self, ReplicationRecord record) {
    Optional<LogPosition> missing = findMissingPosition(self, record);
    if (missing.isPresent()) {
      return Optional.of(
          state.logEnd().hasReached(missing.get())
              ? "its data is outdated: its timeline forks off before " + missing.get()
              : "its data is outdated: its log ends at %s, before %s"
                  .formatted(state.logEnd(), missing.get()));
    }
    // A promotion removes the replica from the record, and the next one enters with its position.
    long timeline = state.logEnd().timeline();
    boolean unexpected =
        state.data() == Data.PRIMARY
            && record.replica().isPresent()
            && expected.record().equals(Optional.of(record))
            && timeline > expected.floor().timeline();
    return unexpected
        ? Optional.of("its log is on timeline %d, which no failover has begun".formatted(timeline))
        : Optional.empty();
  }

  /** A position that this node must have, and lacks. */
  Optional<LogPosition> findMissingPosition(NodeName self, ReplicationRecord record) {
    if (!showsPositionFor(self, record)) {
      return Optional.empty();
    }
    Stream<LogPosition> replicated =
        expected.others().stream().filter(it -> hasComeFrom(self, it, record));
    return Stream.concat(Stream.of(expected.floor()), replicated)
        .filter(it -> !state.contains(it))
        .max(Comparator.naturalOrder());
  }

  /**
   * Whether another node has got that position from this one: it is on a primary's own timeline, or
   * on a later one, which a restored directory would use a second time or discard. A later timeline
   * never stops a running primary, because it may stem from a replica that was promoted by hand.
   */
  private boolean hasComeFrom(NodeName self, LogPosition position, ReplicationRecord record) {
    long timeline = state.logEnd().timeline();
    return position.timeline() > timeline
        ? record.primary().equals(self) && !state.isRunningAsPrimary()
        : position.timeline() == timeline && state.data() == Data.PRIMARY;
  }

  /** Whether this inspection can tell if the data is outdated. */
  boolean showsPositionFor(NodeName self, ReplicationRecord record) {
    return !state.logEnd().equals(LogPosition.NONE)
        && expected
            .record()
            .filter(it -> it.names(self) && it.lineage().number() == record.lineage().number())
            .isPresent();
  }
}
