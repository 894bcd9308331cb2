package heartbeat4j.sim.database;

import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.Requirement;
import java.util.Optional;

/** The files of one simulated server, which survive a power cut up to {@link #flushed}. */
final class DataDirectory {
  Data data;
  final String systemId;
  WalRecord written;
  WalRecord flushed;

  /** The highest timeline of which it has a history file; a promotion takes the next number. */
  long highestTimeline = 1;

  /** The log before this offset has been recycled. */
  long keptFrom;

  Requirement requirement = Requirement.BLOCKED;

  /** The value that ALTER SYSTEM has set. */
  Optional<Requirement> override = Optional.empty();

  String upstream = "";

  /** It has continued its log with the bytes of another history. No server can notice that. */
  boolean corrupt;

  /** How many losses had been accepted when its history was the valid one. Only checks read it. */
  int acceptedLosses;

  /**
   * If an operator has put it in place of the real one, the position that the record had then. It
   * is cleared once it has caught up. Only checks read it.
   */
  Optional<LogPosition> substitutedAt = Optional.empty();

  /** The driver sees that it is not the directory that the cluster has last used on its host. */
  boolean replaced;

  /** A loss has been accepted for it, but the driver has yet to trust it. Only checks read it. */
  boolean acceptanceUnfinished;

  /** An operator's recovery has begun its timeline. Only checks read it. */
  boolean recoveredByOperator;

  DataDirectory(Data data, String systemId, WalRecord log) {
    this.data = data;
    this.systemId = systemId;
    this.written = log;
    this.flushed = log;
  }

  static DataDirectory empty() {
    return new DataDirectory(Data.NONE, "", new WalRecord());
  }

  /** A snapshot of what is on the disk. */
  DataDirectory copy() {
    DataDirectory copy = new DataDirectory(data, systemId, flushed);
    copy.highestTimeline = highestTimeline;
    copy.keptFrom = keptFrom;
    copy.requirement = requirement;
    copy.override = override;
    copy.upstream = upstream;
    copy.corrupt = corrupt;
    copy.acceptedLosses = acceptedLosses;
    copy.substitutedAt = substitutedAt;
    copy.replaced = replaced;
    copy.recoveredByOperator = recoveredByOperator;
    return copy;
  }

  /** A recovery ends, and continues the log as a primary on a timeline after that one. */
  void beginTimelineAfter(long timeline) {
    highestTimeline = Math.max(highestTimeline, timeline) + 1;
    written = written.beginTimeline(highestTimeline);
    flushed = written;
    data = Data.PRIMARY;
    upstream = "";
  }

  boolean isUsable() {
    return data.isUsable();
  }

  /** Whether its log has that position, as far as numbers can show it. */
  boolean hasPosition(LogPosition position) {
    return flushed.position().hasReached(position)
        && flushed.timeline().endOf(position.timeline()).orElse(Long.MAX_VALUE)
            >= position.offset();
  }

  /** Whether the record, and all before it, would survive a power cut here. */
  boolean holds(WalRecord record) {
    return isUsable() && !corrupt && flushed.includes(record);
  }

  @Override
  public String toString() {
    return "%s%s data up to %s".formatted(corrupt ? "corrupt " : "", data, flushed);
  }
}
