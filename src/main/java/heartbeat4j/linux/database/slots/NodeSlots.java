package heartbeat4j.linux.database.slots;

import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.ReplicaNames;
import heartbeat4j.linux.database.cluster.ReplicationMembers;
import heartbeat4j.linux.database.settings.KeepSize;
import heartbeat4j.linux.database.settings.ManagedSettings;
import heartbeat4j.linux.database.slots.ServerSlots.Slot;
import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;

/**
 * Maintains the slots through which the data nodes stream, which PostgreSQL demands for its
 * failover slots. Replicas have them too, so that they exist at a promotion.
 */
record NodeSlots(PostgresqlCluster cluster, SlotSession session, ReplicationMembers members) {
  private static final String DROP = "SELECT pg_drop_replication_slot('%s');";
  private static final String CREATE = "SELECT pg_create_physical_replication_slot('%s');";

  void update(ServerSlots local, long logEnd) throws IOException {
    Set<String> wanted = findWanted();
    String awaited = cluster.config().value(ManagedSettings.STANDBY_SLOTS).orElse("");
    for (Slot slot : local.nodeSlots().values()) {
      if (slot.active()) {
        continue;
      }
      // wal_keep_size keeps the log for an absent node, within the limits of the disk. Only the
      // synchronous replica keeps its slot for a while, which protects the rows that it needs.
      boolean kept = slot.name().equals(awaited) && logEnd - slot.position() < KeepSize.USUAL << 20;
      if (!wanted.contains(slot.name())) {
        session.query(DROP.formatted(slot.name()));
      } else if (slot.invalid() || (!kept && (slot.position() > 0 || slot.holdsRows()))) {
        session.query(DROP.formatted(slot.name()) + CREATE.formatted(slot.name()));
      }
    }
    wanted.removeAll(local.nodeSlots().keySet());
    for (String name : wanted) {
      session.query(CREATE.formatted(name));
    }
  }

  /** An early release of 17 rejects a setting that names a slot which does not exist. */
  private Set<String> findWanted() {
    Set<String> wanted = new TreeSet<>();
    if (cluster.config().synchronizesSlots()) {
      wanted.add(ReplicaNames.slotName(ReplicaNames.BLOCKED));
      members.dataNodes().stream()
          .filter(it -> !it.equals(members.self()))
          .forEach(it -> wanted.add(ReplicaNames.slotName(it)));
    }
    return wanted;
  }
}
