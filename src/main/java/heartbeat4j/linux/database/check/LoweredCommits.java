package heartbeat4j.linux.database.check;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.ShellWords;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Finds the stored values of synchronous_commit with which a commit does not await the replica. */
final class LoweredCommits {
  static final String ROW = "lowered";

  static final String WAITING_VALUES = "('on', 'true', 'yes', '1', 'remote_apply')";

  /** Further statements are left for the next warning, so that the command fits into a report. */
  private static final int STATEMENTS_LENGTH_MAX = 160;

  /**
   * Each row has a value with its scope, and the statement that removes it. The server's value
   * comes from the files if a role or database overrides it for the connection. A replica leaves
   * the catalog to its primary. The SET clause of a function ends before the commit.
   */
  static final String QUERY =
      """
      WITH server AS (SELECT setting, sourcefile, NULL::int AS seqno FROM pg_settings
          WHERE name = 'synchronous_commit' AND source !~ 'user|database|global'
          UNION ALL SELECT setting, sourcefile, seqno FROM pg_file_settings
          WHERE lower(name) = 'synchronous_commit' ORDER BY seqno DESC LIMIT 1),
      stored(value, scope, target) AS (
        SELECT setting, 'the server' || coalesce(' in ' || sourcefile, ''),
          CASE WHEN sourcefile LIKE '%/postgresql.auto.conf' THEN 'SYSTEM' END FROM server
        UNION ALL SELECT split_part(item, '=', 2),
          coalesce('role ' || rolname, 'all roles') || coalesce(' in database ' || datname, ''),
          'ROLE ' || coalesce(quote_ident(rolname), 'ALL')
            || coalesce(' IN DATABASE ' || quote_ident(datname), '')
        FROM pg_db_role_setting CROSS JOIN unnest(setconfig) item
        LEFT JOIN pg_roles r ON r.oid = setrole LEFT JOIN pg_database d ON d.oid = setdatabase
        WHERE item LIKE 'synchronous_commit=%' AND rolcanlogin IS NOT false
          AND NOT pg_is_in_recovery())
      SELECT 'lowered', translate(value || ' for ' || scope, E'\\t\\n\\r', '   '),
        CASE WHEN target !~ '[[:cntrl:]]' THEN 'ALTER ' || target || ' RESET synchronous_commit' END
      FROM stored WHERE lower(value) NOT IN WAITING ORDER BY 2;
      """
          .replace("WAITING", WAITING_VALUES);

  private LoweredCommits() {}

  static Optional<UnmetCondition> describe(List<List<String>> rows, NodeName self, String psql) {
    if (rows.isEmpty()) {
      return Optional.empty();
    }
    String cause = rows.stream().map(it -> it.get(1)).collect(Collectors.joining(", "));
    StringBuilder statements = new StringBuilder();
    for (List<String> row : rows) {
      String option = row.getLast().isEmpty() ? "" : " -c " + ShellWords.quote(row.getLast());
      if (statements.isEmpty() || statements.length() + option.length() <= STATEMENTS_LENGTH_MAX) {
        statements.append(option);
      }
    }
    // The reload also makes the checks run again.
    String command = psql + statements + " -c 'SELECT pg_reload_conf()'";
    return Optional.of(
        new UnmetCondition(
            UnmetCondition.Kind.COMMITS_DO_NOT_WAIT,
            "synchronous_commit is " + cause,
            HostChecks.runOn(self, command)
                .precededBy(statements.isEmpty() ? "remove that setting, then " : "")));
  }
}
