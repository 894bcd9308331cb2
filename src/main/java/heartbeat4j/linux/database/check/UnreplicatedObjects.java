package heartbeat4j.linux.database.check;

import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.protocol.model.NextStep;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.ShellWords;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import heartbeat4j.protocol.replication.model.UnmetCondition.Kind;
import java.util.List;

/** Finds the tablespaces and replication slots of a server, which the cluster cannot carry over. */
final class UnreplicatedObjects {
  static final String ROW = "unreplicated";

  /**
   * Each row has a kind, its objects, and the one to remove first. A size is rounded down to a
   * power of two, so that the report rarely changes. PostgreSQL maintains the slots that it
   * synchronises.
   */
  private static final String QUERY =
      """
      WITH slots AS (SELECT slot_name::text AS name, active, to_jsonb(s) ->> 'synced' AS synced,
          CASE WHEN pg_is_in_recovery() THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_lsn() END
            - restart_lsn AS bytes FROM pg_replication_slots s WHERE NOT temporary),
      found(kind, name, bytes, detail) AS (
        SELECT 'TABLESPACE', translate(quote_ident(spcname), E'\\t\\n\\r', '   '), 0, ''
        FROM pg_tablespace WHERE spcname !~ '^pg_' AND NOT pg_is_in_recovery()
        UNION ALL SELECT 'SLOT_RETAINS_LOG', name, bytes,
          ' with at least ' || pg_size_pretty(2 ^ floor(log(2, bytes)))
        FROM slots WHERE NOT active AND bytes >= %1$d
        UNION ALL SELECT 'SLOT_ON_PRIMARY', name, 0, '' FROM slots WHERE NOT pg_is_in_recovery()
        UNION ALL SELECT 'SLOT_UNREAD', name, 0, '' FROM slots WHERE pg_is_in_recovery()
          AND NOT active AND coalesce(bytes, 0) < %1$d AND synced IS DISTINCT FROM 'true')
      SELECT 'unreplicated', kind, string_agg(name || detail, ', ' ORDER BY bytes DESC, name),
        (array_agg(name ORDER BY bytes DESC, name))[1] FROM found GROUP BY kind;
      """;

  private UnreplicatedObjects() {}

  /** An unread slot is a warning once it retains 1 GiB, or a quarter of what is still free. */
  static String query(PostgresqlCluster cluster) {
    long free = cluster.walDirectory().toFile().getUsableSpace();
    return QUERY.formatted(Math.clamp(free / 4, 1, 1 << 30));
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
              new NextStep("after a switchover or failover, create each slot again");
          default ->
              psql.withName("\"SELECT pg_drop_replication_slot('" + name + "')\"")
                  .precededBy("start its reader, or if it has none, ");
        };
    return new UnmetCondition(kind, row.get(2), remedy);
  }
}
