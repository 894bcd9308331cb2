package heartbeat4j.linux.database.server;

import heartbeat4j.linux.database.cluster.ConnectionStrings;
import heartbeat4j.linux.database.cluster.ReplicaNames;
import heartbeat4j.linux.database.cluster.ReplicationMembers;
import heartbeat4j.linux.database.cluster.WalDirectory;
import heartbeat4j.linux.database.settings.ManagedSettings;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.LogPosition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.stream.Stream;

/**
 * The answer of a running server to one inspection.
 *
 * @param offset a replica's replay position, or the end of the last record that a primary has
 *     inserted, flushed or not
 * @param flushed read after all other values; a replica has it on the timeline that it replays
 * @param receiverStarted a replica has read its local log to the end, and has asked for more
 * @param streamingFrom the address from which a replica receives the log, or empty
 * @param oldestWaiting the lowest transaction number among the waiting commits, or 0
 * @param awaitsFlush a process of a primary writes or flushes the log, or waits for another to
 * @param snapshot which transactions had ended before the offset was read, as a pg_snapshot
 * @param limitsIfPaused {@link ManagedSettings#RUNNING_LIMITS} while the replay is paused
 * @param senders the replication connections, newest first
 */
public record ServerSample(
    boolean inRecovery,
    long offset,
    LogPosition flushed,
    String systemId,
    long segmentBytes,
    long pageBytes,
    boolean receiverStarted,
    String streamingFrom,
    int waitingCommits,
    long oldestWaiting,
    boolean awaitsFlush,
    String snapshot,
    Settings settings,
    List<Long> limitsIfPaused,
    List<Sender> senders) {

  /** Planning these statements costs more than running them. */
  static final String PROLOGUE =
      """
      PREPARE server AS SELECT 'server', recovery,
        CASE WHEN recovery THEN pg_last_wal_replay_lsn() ELSE pg_current_wal_insert_lsn() END,
        concat_ws(' ', pg_size_bytes(current_setting('wal_segment_size')),
          current_setting('wal_block_size')),
        pg_last_wal_receive_lsn() IS NOT NULL,
        receiver.sender_host, receiver.sender_port,
        waiting.count,
        pg_current_snapshot(), current_setting('fsync'),
        translate(current_setting('synchronous_standby_names'), E'\\t\\n\\r', '   '),
        translate(current_setting('primary_conninfo'), E'\\t\\n\\r', '   '),
        CASE WHEN NOT recovery THEN '' WHEN pg_is_wal_replay_paused() THEN %s END,
        waiting.oldest, current_setting('recovery_target_timeline'), pg_conf_load_time(),
        waiting.flushing > 0
        FROM pg_is_in_recovery() recovery
        CROSS JOIN LATERAL (SELECT count(*) FILTER (WHERE wait_event = 'SyncRep'),
          coalesce(min(backend_xid::text::bigint) FILTER (WHERE wait_event = 'SyncRep'), 0) oldest,
          count(*) FILTER (WHERE lower(wait_event) IN
            ('walwrite', 'walsync', 'walinsert', 'walbufmapping')) flushing
          FROM pg_stat_get_activity(NULL) WHERE NOT recovery) waiting
        LEFT JOIN pg_stat_get_wal_receiver() receiver ON receiver.status = 'streaming';
      PREPARE senders AS SELECT 'sender', a.application_name,
        pg_get_userbyid(a.usesysid) = '%s', host(a.client_addr),
        s.state = 'streaming', s.sync_priority > 0, s.sent_lsn, s.flush_lsn, s.replay_lsn,
        (extract(epoch FROM s.replay_lag) * 1000)::bigint
        FROM pg_stat_get_wal_senders() s, pg_stat_get_activity(s.pid) a
        WHERE s.pid <> pg_backend_pid() ORDER BY a.backend_start DESC;
      """
          .formatted(ManagedSettings.RUNNING_LIMITS, ConnectionStrings.ROLE);

  /** IDENTIFY_SYSTEM comes last, so that a promoted server never has its former timeline. */
  static final String QUERY = "EXECUTE server \\; EXECUTE senders; IDENTIFY_SYSTEM;";

  /** The values that are in force, and the time of the last reload. */
  public record Settings(
      boolean fsync, String standbyNames, String conninfo, String timeline, String loadTime) {}

  /** One row of pg_stat_replication. */
  record Sender(
      String name,
      boolean ownRole,
      String client,
      boolean streaming,
      boolean synchronous,
      long sent,
      long flushed,
      long replayed,
      OptionalLong lagMillis) {}

  public static ServerSample parse(List<List<String>> rows) throws IOException {
    try {
      List<String> server = rows.getFirst();
      List<String> system = rows.getLast();
      boolean inRecovery = server.get(1).equals("t");
      long offset = WalDirectory.parseOffset(server.get(2));
      String[] sizes = server.get(3).split(" ", 2);
      long segmentBytes = Long.parseLong(sizes[0]);
      long pageBytes = Long.parseLong(sizes[1]);
      return new ServerSample(
          inRecovery,
          inRecovery ? offset : WalDirectory.endOfPreviousRecord(offset, segmentBytes, pageBytes),
          new LogPosition(Long.parseLong(system.get(1)), WalDirectory.parseOffset(system.get(2))),
          system.get(0),
          segmentBytes,
          pageBytes,
          server.get(4).equals("t"),
          server.get(5).isEmpty() ? "" : ConnectionStrings.address(server.get(5), server.get(6)),
          Integer.parseInt(server.get(7)),
          Long.parseLong(server.get(13)),
          server.get(16).equals("t"),
          server.get(8),
          new Settings(
              server.get(9).equals("on"),
              server.get(10),
              server.get(11),
              server.get(14),
              server.get(15)),
          Stream.of(server.get(12).split(" "))
              .filter(it -> !it.isEmpty())
              .map(Long::valueOf)
              .toList(),
          rows.subList(1, rows.size() - 1).stream().map(ServerSample::parseSender).toList());
    } catch (IndexOutOfBoundsException | IllegalArgumentException | NoSuchElementException e) {
      // The rows are not quoted, because a foreign primary_conninfo may contain a password.
      throw new IOException("psql gave an unexpected answer", e);
    }
  }

  private static Sender parseSender(List<String> row) {
    return new Sender(
        row.get(1),
        row.get(2).equals("t"),
        row.get(3),
        row.get(4).equals("t"),
        row.get(5).equals("t"),
        WalDirectory.parseOffset(row.get(6)),
        WalDirectory.parseOffset(row.get(7)),
        WalDirectory.parseOffset(row.get(8)),
        row.get(9).isEmpty() ? OptionalLong.empty() : OptionalLong.of(Long.parseLong(row.get(9))));
  }

  public DatabaseState.Primary toPrimary(ReplicationMembers members, long lastCommit) {
    List<DatabaseState.Session> sessions = new ArrayList<>();
    List<String> hazards = new ArrayList<>();
    if (!settings.fsync) {
      hazards.add("fsync is off");
    }
    if (!sendersNamed(ReplicaNames.BLOCKED).isEmpty()) {
      hazards.add("a replication client uses the name \"" + ReplicaNames.BLOCKED + "\"");
    }
    for (NodeName node : members.dataNodes()) {
      List<Sender> named = sendersNamed(ReplicaNames.applicationName(node));
      findHazard(node, named).ifPresent(hazards::add);
      named.stream()
          .filter(it -> it.ownRole && !node.equals(members.self()))
          .findFirst()
          .map(it ->
              new DatabaseState.Session(
                  node,
                  it.streaming,
                  it.synchronous,
                  it.sent,
                  it.flushed,
                  it.replayed,
                  it.lagMillis))
          .ifPresent(sessions::add);
    }
    return new DatabaseState.Primary(
        ReplicaNames.parse(settings.standbyNames, members.dataNodes()),
        waitingCommits,
        oldestWaiting,
        lastCommit,
        sessions,
        hazards.stream().findFirst());
  }

  /** Whether a primary sends its log to anything but a data node. */
  boolean hasOutsideReaders() {
    return !inRecovery && senders.stream().anyMatch(it -> !it.ownRole && it.sent > 0);
  }

  /** The server ignores the case when it matches synchronous_standby_names. */
  private List<Sender> sendersNamed(String name) {
    return senders.stream().filter(it -> it.name.equalsIgnoreCase(name)).toList();
  }

  private static Optional<String> findHazard(NodeName node, List<Sender> named) {
    for (Sender sender : named) {
      if (!sender.ownRole) {
        return Optional.of(
            "a replication client of another role at %s uses the name %s"
                .formatted(describeClient(sender), node));
      }
      if (!sender.client.equals(named.getFirst().client)) {
        return Optional.of(
            "replication clients at %s and %s both use the name %s"
                .formatted(describeClient(named.getFirst()), describeClient(sender), node));
      }
    }
    return Optional.empty();
  }

  private static String describeClient(Sender sender) {
    return sender.client.isEmpty() ? "the local socket" : sender.client;
  }
}
