package heartbeat4j.linux.database.slots;

import heartbeat4j.linux.database.cluster.SlotFile;
import heartbeat4j.linux.database.cluster.SlotFile.State;
import heartbeat4j.linux.database.cluster.WalDirectory;
import heartbeat4j.linux.database.slots.ServerSlots.Slot;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Makes the physical slots of a replica match those of its primary, and removes the logical ones
 * that it has had as a primary. A promotion may come at any time, so each statement tests the role.
 */
record SlotCopies(SlotFile file, SlotSession session, ServerSlots primary) {
  private static final String DROP =
      "SELECT pg_drop_replication_slot('%s') WHERE pg_is_in_recovery();";
  private static final String CREATE =
      "SELECT pg_create_physical_replication_slot('%s', %b) WHERE pg_is_in_recovery();";

  /** The server refuses a position before the slot's, and stops at the end of its replay. */
  private static final String ADVANCE =
      """
      SELECT pg_replication_slot_advance(slot_name, target)
      FROM pg_replication_slots, least('%s', pg_last_wal_replay_lsn()) target
      WHERE slot_name = '%s' AND restart_lsn < target AND NOT active AND pg_is_in_recovery();
      """;

  /** The steps that free disk space come first, because the others may fail without it. */
  void update(ServerSlots before) throws IOException {
    Map<String, State> known = file.read();
    for (Slot slot : before.slots().values()) {
      if (isOwn(slot, known) && !slot.active() && !slot.synced()) {
        dropOrAdvance(slot, before);
      }
    }
    ServerSlots local = ServerSlots.read(session);
    // A copy is listed before it exists, so that a crash leaves none that is unknown.
    store(local);
    for (Slot original : primary.slots().values()) {
      if (isCopied(original) && !local.slots().containsKey(original.name())) {
        session.query(CREATE.formatted(original.name(), original.position() > 0));
        store(ServerSlots.read(session));
      }
    }
  }

  private boolean isOwn(Slot slot, Map<String, State> known) {
    State state = known.get(slot.name());
    return state == State.MISSING
        ? slot.synced() || (!slot.logical() && hasPhysicalOriginal(slot))
        : state != null;
  }

  private boolean hasPhysicalOriginal(Slot slot) {
    Slot original = primary.slots().get(slot.name());
    return original != null && isCopied(original);
  }

  private static boolean isCopied(Slot original) {
    return !original.logical() && !original.invalid();
  }

  private void dropOrAdvance(Slot slot, ServerSlots local) throws IOException {
    Slot original = primary.slots().get(slot.name());
    if (slot.logical() || !hasPhysicalOriginal(slot) || needsNewCopy(slot, original, local)) {
      session.query(DROP.formatted(slot.name()));
    } else if (slot.position() < original.position()) {
      session.query(ADVANCE.formatted(WalDirectory.formatOffset(original.position()), slot.name()));
    }
  }

  /**
   * No function makes a slot begin or cease to keep log. A former original may also hold back the
   * primary's vacuum for ever, through hot_standby_feedback; it is replaced once that costs no log.
   */
  private static boolean needsNewCopy(Slot copy, Slot original, ServerSlots local) {
    return copy.invalid()
        || (copy.position() == 0) != (original.position() == 0)
        || (copy.holdsRows() && local.covers(local.redo(), original.position()));
  }

  private void store(ServerSlots local) throws IOException {
    Map<String, State> known = file.read();
    Map<String, State> states = new TreeMap<>();
    for (Slot original : primary.slots().values()) {
      if (!original.invalid()) {
        states.put(original.name(), State.MISSING);
      }
    }
    for (Slot slot : local.slots().values()) {
      if (!slot.synced() && !isOwn(slot, known)) {
        // The administrator's own slot of that name takes the place of a copy.
        states.remove(slot.name());
      } else if (states.containsKey(slot.name())) {
        states.put(slot.name(), compare(slot, primary.slots().get(slot.name()), local));
      } else if (!slot.synced()) {
        // It has a reader, and is dropped when that has gone.
        states.put(slot.name(), State.ORIGINAL);
      }
    }
    if (local.inRecovery()) {
      file.write(states);
    }
  }

  /** The primary's slots that a promotion of this replica would lose. */
  List<Slot> findMissing(ServerSlots local) {
    return primary.slots().values().stream()
        .filter(original -> {
          Slot copy = local.slots().get(original.name());
          return !original.invalid()
              && (copy == null || compare(copy, original, local) != State.COPY);
        })
        .toList();
  }

  private static State compare(Slot copy, Slot original, ServerSlots local) {
    if (copy.logical() || original.logical()) {
      boolean ready = copy.synced() && original.failover() && !copy.invalid();
      return copy.synced() ? (ready ? State.COPY : State.MISSING) : State.ORIGINAL;
    }
    boolean complete =
        original.position() == 0
            || (copy.position() > 0 && local.covers(copy.position(), original.position()));
    return complete && !copy.invalid() ? State.COPY : State.INCOMPLETE;
  }
}
