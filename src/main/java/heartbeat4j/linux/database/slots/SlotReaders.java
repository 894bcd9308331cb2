package heartbeat4j.linux.database.slots;

import heartbeat4j.linux.database.cluster.ConnectionStrings;
import heartbeat4j.linux.database.cluster.ReplicaNames;
import heartbeat4j.linux.database.cluster.SlotFile;
import heartbeat4j.linux.database.cluster.SlotFile.State;
import heartbeat4j.linux.database.cluster.WalDirectory;
import heartbeat4j.linux.database.slots.ServerSlots.Slot;
import heartbeat4j.protocol.model.OutsideReader;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.LogPosition;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SequencedMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Observes the slots of a primary, and the outside replicas and subscribers that read its log.
 *
 * <p>A physical sender ships all log that the primary has flushed, and no setting holds it back
 * until the synchronous replica has that log. A failover can thus discard what a reader already
 * has. The former primary knows that only if its daemon has survived, so the new one also reports
 * each reader that does not arrive on its timeline.
 */
final class SlotReaders {
  /** Beyond this, the position that was updated longest ago is forgotten. */
  private static final int POSITIONS_MAX = 256;

  /** The readers that are furthest behind come first. */
  private static final String QUERY =
      """
      SELECT slot_name, concat_ws(' at ', nullif(application_name, ''), host(client_addr)),
        slot_type = 'logical', coalesce(active, true),
        CASE WHEN wal_status IS DISTINCT FROM 'lost' THEN pg_current_wal_lsn()
          - coalesce(confirmed_flush_lsn, replay_lsn, write_lsn, restart_lsn) END AS behind,
        sent_lsn, greatest(write_lsn, flush_lsn), NOT temporary, application_name
      FROM (SELECT * FROM pg_replication_slots WHERE slot_name !~ '^%s$') slots
      FULL JOIN (SELECT * FROM pg_stat_replication
        WHERE usename <> '%s' AND state IN ('catchup', 'streaming')) senders ON pid = active_pid
      WHERE pid IS NOT NULL OR NOT temporary ORDER BY behind DESC NULLS LAST, 1, 2;
      """
          .formatted(ReplicaNames.SLOT_PATTERN, ConnectionStrings.ROLE);

  private final Consumer<SlotEvent> events;

  /** What each reader has received from this server, by the name of its slot or its own. */
  private final SequencedMap<String, LogPosition> received = new LinkedHashMap<>();

  SlotReaders(Consumer<SlotEvent> events) {
    this.events = events;
  }

  List<OutsideReader> observe(
      SlotFile file, SlotSession session, ServerSlots local, DatabaseState state)
      throws IOException {
    List<LogPosition> forks = state.origin().forks();
    long fork = forks.isEmpty() ? 0 : forks.getLast().offset();
    List<OutsideReader> readers = new ArrayList<>();
    Set<String> following = new HashSet<>();
    for (List<String> row : session.query(QUERY)) {
      String behind = row.get(4);
      readers.add(
          new OutsideReader(
              row.get(0),
              row.get(1),
              row.get(2).equals("t"),
              row.get(3).equals("t"),
              behind.isEmpty()
                  ? OptionalLong.empty()
                  : OptionalLong.of(Math.max(0, Long.parseLong(behind)))));
      // A sender of an earlier timeline stops at the fork.
      if (WalDirectory.parseOffset(row.get(5)) > fork) {
        following.add(row.get(0));
        remember(
            row.get(7).equals("t") ? row.get(0) : row.get(8),
            new LogPosition(state.logEnd().timeline(), WalDirectory.parseOffset(row.get(6))));
      }
    }
    store(file, local, following);
    return readers;
  }

  private synchronized void remember(String reader, LogPosition position) {
    received.putLast(reader, position);
    if (received.size() > POSITIONS_MAX) {
      received.pollFirstEntry();
    }
  }

  /** The states of a replica are in the file only until the first call after its promotion. */
  private void store(SlotFile file, ServerSlots local, Set<String> following) throws IOException {
    Map<String, State> known = file.read();
    List<String> lost = new ArrayList<>();
    known.forEach((name, state) -> {
      Slot slot = local.slots().get(name);
      if (state != State.ORIGINAL && state != State.AWAITED && (slot == null || slot.invalid())) {
        lost.add(name);
      } else if (state == State.INCOMPLETE) {
        lost.add(name + " (the start of its log)");
      }
    });
    Map<String, State> states = new TreeMap<>();
    for (Slot slot : local.slots().values()) {
      boolean awaited =
          known.getOrDefault(slot.name(), State.ORIGINAL) != State.ORIGINAL
              && !slot.logical()
              && slot.position() > 0
              && !following.contains(slot.name());
      states.put(slot.name(), awaited ? State.AWAITED : State.ORIGINAL);
    }
    file.write(states);
    if (!lost.isEmpty()) {
      events.accept(new SlotEvent(SlotEvent.Kind.LOST, String.join(", ", lost)));
    }
  }

  /** Once this server is on a later timeline, it can tell who has received more than that keeps. */
  synchronized void reportDiscardedLog(DatabaseState state) {
    List<String> ahead = new ArrayList<>();
    for (var reader : new LinkedHashMap<>(received).entrySet()) {
      if (reader.getValue().timeline() < state.logEnd().timeline()) {
        received.remove(reader.getKey());
        if (!state.contains(reader.getValue())) {
          ahead.add(reader.getKey());
        }
      }
    }
    if (!ahead.isEmpty()) {
      events.accept(new SlotEvent(SlotEvent.Kind.READER_AHEAD, String.join(", ", ahead)));
    }
  }
}
