package heartbeat4j.linux.database.check;

import heartbeat4j.linux.database.cluster.ConnectionStrings;

/** The queries for settings and access rules that are valid, but do not suit this node. */
final class SettingConflicts {
  /** The values that the next start would change. */
  private static final String FUTURE =
      """
      WITH future AS (SELECT name, lower(coalesce((SELECT f.setting FROM pg_file_settings f
          WHERE lower(f.name) = s.name ORDER BY seqno DESC LIMIT 1), boot_val)) AS value
        FROM pg_settings s WHERE pending_restart)
      """;

  /** Finds buffers that the kernel would not grant. A value without a unit counts pages. */
  static final String WITH_MEMORY =
      FUTURE
          + """
          SELECT 'memory', name || ' = ' || upper(value) || ' exceeds the memory of the host'
          FROM future WHERE name = 'shared_buffers' AND CASE
              WHEN value ~ '^[0-9]{1,10}$' THEN value::bigint * 8192
              WHEN value ~ '^[0-9]{1,6} *[kmgt]b$' THEN pg_size_bytes(value) END
            > (SELECT 1024 * sum(size[1]::bigint) FROM regexp_matches(
              pg_read_file('/proc/meminfo', 0, 4096, true),
              '(?:Mem|Swap)Total: *([0-9]+)', 'g') size);
          """;

  /** Lists each value with which the server would not start, because its data has too much. */
  static final String WITH_DATA =
      FUTURE
          + """
          , used (name, objects, number) AS (VALUES
            ('wal_level', 'logical replication slots', (SELECT count(*) FROM pg_replication_slots
              WHERE slot_type = 'logical' AND NOT temporary)),
            ('max_replication_slots', 'replication slots',
              (SELECT count(*) FROM pg_replication_slots WHERE NOT temporary)),
            ('max_prepared_transactions', 'prepared transactions',
              (SELECT count(*) FROM pg_prepared_xacts)))
          SELECT 'conflict', name || ' = ' || value || ' is too low for its ' || objects
          FROM future JOIN used USING (name) WHERE number > CASE
            WHEN value ~ '^[0-9]{1,9}$' THEN value::int WHEN value = 'logical' THEN number
            WHEN name = 'wal_level' THEN 0 END;
          """;

  /**
   * Finds the rule that would refuse replication from the address of the parameter, although the
   * managed block admits it. The first matching rule applies. A replica tries TLS if the server
   * offers it, and then a plain connection.
   */
  static final String WITH_REPLICATION =
      """
      WITH rules AS (SELECT r.* FROM (SELECT *, row_number() OVER () AS place
          FROM pg_hba_file_rules) r, CAST(NULLIF('%s', '') AS inet) own
        WHERE 'replication' = ANY (database) AND user_name && '{all,ROLE}'
          AND CASE WHEN netmask IS NULL THEN address IN ('all', 'samenet')
            WHEN family(netmask::inet) = family(own)
            THEN address::inet & netmask::inet = own & netmask::inet END),
      tries AS (SELECT DISTINCT ON (way) way, line_number, auth_method
        FROM unnest('{hostssl,hostnossl}'::text[]) way
        JOIN rules ON type IN (way, 'host', 'hostnogssenc')
        WHERE way = 'hostnossl' OR (SELECT setting ~* '^(on|t|y|1)' FROM pg_file_settings
          WHERE lower(name) = 'ssl' ORDER BY seqno DESC LIMIT 1)
        ORDER BY way, place)
      SELECT 'refused', line_number FROM tries
      WHERE EXISTS (SELECT FROM rules WHERE 'ROLE' = ANY (user_name) AND auth_method <> 'reject')
        AND NOT EXISTS (SELECT FROM tries
          WHERE auth_method NOT IN ('reject', 'cert', 'ident', 'gss'))
      ORDER BY way DESC LIMIT 1;
      """
          .replace("ROLE", ConnectionStrings.ROLE);

  private SettingConflicts() {}
}
