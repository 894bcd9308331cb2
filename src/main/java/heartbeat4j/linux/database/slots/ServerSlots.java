package heartbeat4j.linux.database.slots;

import heartbeat4j.linux.database.cluster.ReplicaNames;
import heartbeat4j.linux.database.cluster.WalDirectory;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The persistent replication slots of a server, by their names.
 *
 * @param redo a new slot keeps the log from here on
 * @param slots those of the administrator, and their copies
 * @param nodeSlots those through which the data nodes stream
 */
record ServerSlots(
    boolean inRecovery,
    String systemId,
    long segmentBytes,
    long redo,
    Map<String, Slot> slots,
    Map<String, Slot> nodeSlots) {
  /** The columns synced and failover exist since PostgreSQL 17. */
  private static final String QUERY =
      """
      SELECT pg_is_in_recovery(), (pg_control_system()).system_identifier,
        pg_size_bytes(current_setting('wal_segment_size')), (pg_control_checkpoint()).redo_lsn;
      SELECT slot_name, slot_type = 'logical', active, restart_lsn, wal_status = 'lost',
        coalesce(s.xmin, catalog_xmin) IS NOT NULL, to_jsonb(s) ->> 'synced',
        to_jsonb(s) ->> 'failover' FROM pg_replication_slots s WHERE NOT temporary;
      """;

  /**
   * One row of pg_replication_slots.
   *
   * @param position from here on it keeps the log; 0 if it keeps none yet
   * @param invalid the server has given it up
   * @param holdsRows it keeps vacuum from removing rows
   * @param synced PostgreSQL maintains it, and a replica refuses to drop it
   */
  record Slot(
      String name,
      boolean logical,
      boolean active,
      long position,
      boolean invalid,
      boolean holdsRows,
      boolean synced,
      boolean failover) {}

  static ServerSlots read(SlotSession session) throws IOException {
    List<List<String>> rows = session.query(QUERY);
    Map<String, Slot> slots = new TreeMap<>();
    Map<String, Slot> nodeSlots = new TreeMap<>();
    for (List<String> row : rows.subList(1, rows.size())) {
      Slot slot =
          new Slot(
              row.get(0),
              row.get(1).equals("t"),
              row.get(2).equals("t"),
              WalDirectory.parseOffset(row.get(3)),
              row.get(4).equals("t"),
              row.get(5).equals("t"),
              row.get(6).equals("true"),
              row.get(7).equals("true"));
      (slot.name.matches(ReplicaNames.SLOT_PATTERN) ? nodeSlots : slots).put(slot.name, slot);
    }
    List<String> server = rows.getFirst();
    return new ServerSlots(
        server.get(0).equals("t"),
        Long.toUnsignedString(Long.parseLong(server.get(1))),
        Long.parseLong(server.get(2)),
        WalDirectory.parseOffset(server.get(3)),
        slots,
        nodeSlots);
  }

  /** Whether keeping the log from one offset on also keeps the other; it is removed by segments. */
  boolean covers(long keptFrom, long needed) {
    return keptFrom / segmentBytes <= needed / segmentBytes;
  }
}
