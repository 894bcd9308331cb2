package heartbeat4j.live.replication;

import heartbeat4j.live.lab.Lab;
import java.util.regex.Pattern;

/**
 * The table of what administrators do on one node and then forget. The scripts use the functions of
 * test/lab/administrator.sh. None breaks the application on the running primary for good.
 */
enum Mistake {
  // Access rules and network settings that differ between the nodes.
  /** The application also logs in as "billing" for as long as the rule exists. */
  NEW_ACCESS_RULE(
      Target.PRIMARY,
      "pg_hba",
      "append pg_hba.conf 'host shop billing " + Lab.ROUTER + "/32 scram-sha-256'"),
  REJECTED_APPLICATION(Target.REPLICA, "pg_hba", "prepend pg_hba.conf 'host shop shop all reject'"),
  REJECTED_REPLICATION(
      Target.REPLICA, "pg_hba", "prepend pg_hba.conf 'host replication all all reject'"),
  LOCAL_PASSWORD(
      Target.ANY, "pg_hba|password", "prepend pg_hba.conf 'local all postgres scram-sha-256'"),
  OTHER_PORT(Target.REPLICA, "\\bport\\b", "setting 'port = 5433'; restart", "revert; restart"),
  LOCAL_ADDRESS_ONLY(
      Target.REPLICA,
      "listen",
      "setting 'listen_addresses = localhost'; restart",
      "revert; restart"),
  TLS_OFF(Target.REPLICA, "ssl|TLS", "setting 'ssl = off'"),
  READ_ONLY_DEFAULT(Target.REPLICA, "read.only", "setting 'default_transaction_read_only = on'"),

  // Errors that a running server survives, but its next start does not.
  MISSPELLED_SETTING(
      Target.ANY, "statment|postgresql\\.conf", "setting 'log_min_duration_statment = 1s'"),
  INVALID_VALUE(Target.ANY, "work_mem|postgresql\\.conf", "setting 'work_mem = 64mb'"),
  UNCLOSED_QUOTE(Target.ANY, "syntax|postgresql\\.conf", "setting \"log_line_prefix = 'shop\""),
  MISSPELLED_ACCESS_RULE(
      Target.ANY, "pg_hba", "append pg_hba.conf 'host all all 192.0.2.0/24 scram-sha256'"),
  MISSPELLED_PRELOAD(
      Target.ANY,
      "preload|pg_stat_statement",
      "setting 'shared_preload_libraries = pg_stat_statement'"),
  MISSING_TLS_KEY(
      Target.ANY,
      "ssl|TLS|shop\\.key",
      "hide /etc/postgresql/shop.key",
      "unhide /etc/postgresql/shop.key; reload"),

  // Files that cannot be written.
  FULL_CONFIG_DIRECTORY(
      Target.ANY,
      "space|writ",
      """
      copy=$(mktemp -d -p /run)
      mount -t tmpfs -o size=1m tmpfs $copy
      cp -a $config/. $copy
      head -c 2M /dev/zero >$copy/ballast 2>/dev/null || true
      mount --bind $copy $config
      umount $copy
      """,
      "unmount_config"),
  READ_ONLY_CONFIG_DIRECTORY(
      Target.ANY, "read-only|writ", "mount --bind -o ro $config $config", "unmount_config"),
  READ_ONLY_AUTO_FILE(
      Target.ANY,
      "auto\\.conf",
      "chmod 400 $data/postgresql.auto.conf",
      "chmod 600 $data/postgresql.auto.conf"),

  // Missing and upgraded packages.
  MISSING_EXTENSION(
      Target.REPLICA,
      "pgcrypto",
      "hide $programs/lib/pgcrypto.so",
      "unhide $programs/lib/pgcrypto.so"),
  MISSING_LOCALE(
      Target.REPLICA,
      "locale|de_DE",
      "hide /usr/lib/locale/de_DE.utf8",
      "unhide /usr/lib/locale/de_DE.utf8"),
  /** Each new session gets a warning, as after an upgrade of glibc or ICU. */
  OLD_COLLATION_VERSION(
      Target.PRIMARY,
      "collation",
      "sql \"update pg_database set datcollversion = '2.28' where datname in ('shop',"
          + " 'postgres')\"",
      "sql_on_primary 'alter database shop refresh collation version'"
          + " 'alter database postgres refresh collation version'"),

  // A replay that falls behind.
  REPORT_HOLDS_REPLAY(
      Target.REPLICA,
      "replay|max_standby",
      """
      setting 'max_standby_streaming_delay = -1'
      hold_transaction 'select from sales'
      PGDATABASE=shop sql_on_primary 'truncate sales'
      """,
      "end_background; revert"),
  PAUSED_REPLAY(
      Target.REPLICA,
      "pause",
      "sql 'select pg_wal_replay_pause()'",
      // A restart or a promotion has resumed it if the statement fails.
      "sql 'select pg_wal_replay_resume()' || true"),
  DELAYED_REPLAY(Target.REPLICA, "replay|apply_delay", "setting 'recovery_min_apply_delay = 1h'"),
  REMOTE_APPLY(
      Target.ANY, "remote_apply|synchronous_commit", "setting 'synchronous_commit = remote_apply'"),

  // Sessions and programs that do not end.
  LONG_TRANSACTION(
      Target.PRIMARY,
      "transaction\\b",
      "hold_transaction 'insert into batch values (0)'",
      "end_background"),
  /** A replica that starts during this transaction accepts no session. */
  MANY_SAVEPOINTS(
      Target.PRIMARY,
      "transaction\\b|savepoint",
      """
      hold_transaction "do 'begin for i in 1..100 loop begin insert into batch values (i);
        exception when unique_violation then null; end; end loop; end'"
      sql checkpoint
      """,
      "end_background"),
  CONNECTION_BURST(Target.ANY, "max_connections|slots", "fill_connections 8", "end_background"),
  /** It locks the application out, so it is never drawn; the test adds it while a node returns. */
  FULL_CONNECTIONS(Target.NONE, "max_connections|slots", "fill_connections 3600", "end_background"),
  IDLE_SESSION_TIMEOUT(Target.ANY, "idle_session", "setting 'idle_session_timeout = 1s'"),
  HANGING_ARCHIVE(
      Target.PRIMARY,
      "archiv",
      "touch /run/archive-down; sql 'select pg_switch_wal()'",
      "rm -f /run/archive-down"),

  /** The administrator does not run {@code ha online} after some work. */
  FORGOTTEN_STANDBY(
      Target.ANY,
      "standby\\b|bring another node online",
      "timeout 100 ha standby --wait $(hostname)",
      "ha online $(hostname)");

  /** The role that a data node must have when the mistake is made. */
  enum Target {
    PRIMARY,
    REPLICA,
    ANY,
    NONE
  }

  final Target target;
  final String script;

  /** It also works after the script has failed halfway, and after a boot. */
  final String undoScript;

  private final Pattern cause;

  /** An edit of the configuration files. */
  Mistake(Target target, String cause, String script) {
    this(target, cause, script, "revert");
  }

  Mistake(Target target, String cause, String script, String undoScript) {
    this.target = target;
    this.cause = Pattern.compile(cause, Pattern.CASE_INSENSITIVE);
    this.script = script;
    this.undoScript = undoScript;
  }

  /** Whether this text of the status would lead an administrator to this mistake. */
  boolean isDescribedBy(String text) {
    return cause.matcher(text).find();
  }

  /** Whether the status may report it for another node than the one where it was made. */
  boolean affectsOtherNodes() {
    return target == Target.PRIMARY || this == FULL_CONNECTIONS || this == FORGOTTEN_STANDBY;
  }

  boolean editsConfiguration() {
    return undoScript.contains("revert");
  }

  boolean blocksEdits() {
    return this == FULL_CONFIG_DIRECTORY || this == READ_ONLY_CONFIG_DIRECTORY;
  }
}
