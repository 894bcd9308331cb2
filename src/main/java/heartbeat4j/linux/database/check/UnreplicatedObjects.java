package heartbeat4j.linux.database.check;

import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.ReplicaNames;
import heartbeat4j.linux.database.cluster.SlotFile;
import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.ShellWords;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import heartbeat4j.protocol.replication.model.UnmetCondition.Kind;
import java.io.IOException;
import java.util.List;

/**
 * Finds the tablespaces and slots that the cluster cannot carry over, and slots without readers.
 */
final class UnreplicatedObjects {
  static final String ROW = "unreplicated";

  /**
   * Each row has a kind, its objects, the one to remove first, and whether that is a copy. A size
   * is rounded down to a power of two, so that the report rarely changes.
   */
  private static final String QUERY =
      """
      WITH slots AS (SELECT slot_name::text AS name, active, pg_is_in_recovery()
            AND (slot_name = ANY ('{%2$s}') OR to_jsonb(s) @> '{"synced": true}') AS copied,
          slot_type = 'physical' OR (%3$b AND to_jsonb(s) @> '{"failover": true}') AS survives,
          CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END
            - restart_lsn AS bytes FROM pg_replication_slots s
          WHERE NOT temporary AND slot_name !~ '^%4$s$'),
      found(kind, name, bytes, detail, copied) AS (
        SELECT 'TABLESPACE', translate(quote_ident(spcname), E'\\t\\n\\r', '   '), 0, '', false
        FROM pg_tablespace WHERE spcname !~ '^pg_' AND NOT pg_is_in_recovery()
        UNION ALL SELECT 'SLOT_RETAINS_LOG', name, bytes,
          ' with at least ' || pg_size_pretty(2 ^ floor(log(2, bytes))), copied
        FROM slots WHERE NOT active AND bytes >= %1$d
        UNION ALL SELECT 'SLOT_ON_PRIMARY', name, 0, '', false FROM slots
        WHERE NOT pg_is_in_recovery() AND NOT survives
        UNION ALL SELECT 'SLOT_UNREAD', name, 0, '', false FROM slots WHERE pg_is_in_recovery()
          AND NOT active AND coalesce(bytes, 0) < %1$d AND NOT copied)
      SELECT 'unreplicated', kind, string_agg(name || detail, ', ' ORDER BY bytes DESC, name),
        (array_agg(name ORDER BY bytes DESC, name))[1],
        (array_agg(copied ORDER BY bytes DESC, name))[1] FROM found GROUP BY kind;
      """;

  private UnreplicatedObjects() {}

  /** An unread slot is a warning once it retains 1 GiB, or a quarter of what is still free. */
  static String query(PostgresqlCluster cluster) throws IOException {
    long free = cluster.walDirectory().toFile().getUsableSpace();
    return QUERY.formatted(
        Math.clamp(free / 4, 1, 1 << 30),
        String.join(",", new SlotFile(cluster).read().keySet()),
        cluster.config().synchronizesSlots(),
        ReplicaNames.SLOT_PATTERN);
  }

  static UnmetCondition describe(List<String> row, NodeName self, String session) {
    Kind kind = Kind.valueOf(row.get(1));
    String name = row.get(3);
    NextStep psql = HostChecks.runOn(self, session + " -c %s");
    NextStep remedy =
        switch (kind) {
          case TABLESPACE ->
              psql.withName(ShellWords.quote("DROP TABLESPACE " + name))
                  .precededBy(
                      ("move its contents, which locks them, with ALTER DATABASE or with ALTER"
                              + " TABLE (INDEX, MATERIALIZED VIEW) ALL IN TABLESPACE %s SET"
                              + " TABLESPACE pg_default; then ")
                          .formatted(name));
          case SLOT_ON_PRIMARY ->
              new NextStep(
                  "their subscribers then need a new initial copy; on PostgreSQL 17 and later,"
                      + " sync_replication_slots and the slot's option failover avoid that");
          default ->
              row.get(4).equals("t")
                  ? new NextStep(
                      "start the reader of %s, or if it has none, drop that slot on the primary"
                          .formatted(name))
                  : psql.withName("\"SELECT pg_drop_replication_slot('" + name + "')\"")
                      .precededBy("start its reader, or if it has none, ");
        };
    return new UnmetCondition(kind, row.get(2), remedy);
  }
}
