package heartbeat4j.tools.agent;

import heartbeat4j.protocol.replication.model.LogPosition;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * A node's groups and its replication records. A database is named by its resource in haresources.
 */
public interface NodeReplication {
  /** What the node's files on disk define. */
  record Layout(List<Line> lines, boolean needsMajority, long deadtimeMillis) {
    /** The timeout also applies to backups and subscribers, which a short one would abort. */
    private static final long CONNECTION_TIMEOUT_MILLIS_MIN = 6_000;

    /** After this time, PostgreSQL closes a silent replication connection. */
    public long connectionTimeoutMillis() {
      return Math.max(2 * deadtimeMillis, CONNECTION_TIMEOUT_MILLIS_MIN);
    }
  }

  /**
   * A line of haresources.
   *
   * @param owners the nodes that may run it, beginning with the preferred one
   */
  record Line(String group, Optional<String> label, List<String> resources, List<String> owners) {}

  /**
   * The node's copy of a record.
   *
   * @param unused no daemon has worked with it since {@link #createRecord}
   * @param votes this copy is one of the voters, and they are not changing
   */
  record Stored(
      long version,
      boolean unused,
      String primary,
      Optional<String> replica,
      List<String> voters,
      boolean votes) {}

  /**
   * The first record of a database.
   *
   * @param dataNodes the primary, and the nodes that have a copy of its data
   * @param voters the identifier of each member's copy
   */
  record Initial(
      String primary,
      String address,
      String systemId,
      LogPosition position,
      List<String> dataNodes,
      Map<String, Long> voters,
      long wallMillis) {}

  Layout layout();

  Optional<Stored> readRecord(String database);

  /** Replaces any earlier record. It refuses if the node's haresources has the database. */
  void createRecord(String database, Initial initial);

  /** For a node whose daemon is not running, and cannot do it; since version 4.5.0. */
  void retireRecord(String database);
}
