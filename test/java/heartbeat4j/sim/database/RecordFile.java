package heartbeat4j.sim.database;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.StoredCopy;
import java.util.Optional;

/** One member's copy of the record on its disk, which can hang and can be lost. */
final class RecordFile {
  private final SimulatedDatabase database;
  private final NodeName node;
  private Optional<StoredCopy> copy = Optional.empty();

  /** The write that is under way. If the daemon ends, it may or may not have taken effect. */
  private Optional<StoredCopy> pending = Optional.empty();

  private long hungUntil;
  private boolean retired;

  RecordFile(SimulatedDatabase database, NodeName node) {
    this.database = database;
    this.node = node;
  }

  StoredCopy read() {
    return copy.orElseGet(() -> StoredCopy.blank(database.random().nextLong()));
  }

  Optional<StoredCopy> content() {
    return copy;
  }

  void beginWrite(StoredCopy changed) {
    pending = Optional.of(changed);
  }

  /** Ends the write that is under way, if any. */
  void endWrite(boolean takesEffect) {
    pending.filter(_ -> takesEffect).ifPresent(this::write);
    pending = Optional.empty();
  }

  void write(StoredCopy changed) {
    copy = Optional.of(changed);
    database.ledger().onStored(node, changed);
  }

  /** The member is reinstalled. */
  void wipe() {
    pending = Optional.empty();
    copy =
        copy.filter(_ -> database.sabotage() == ReplicationSabotage.COPY_ID_SURVIVES_WIPE)
            .map(it -> StoredCopy.blank(it.id()));
  }

  /** The database is removed from the member's haresources. */
  void retire() {
    wipe();
    retired = true;
    if (database.servers().stream().allMatch(it -> database.file(it.name()).copy.isEmpty())) {
      database.ledger().onLastCopyRetired();
    }
  }

  boolean isRetired() {
    return retired;
  }

  boolean isHung() {
    return database.now() < hungUntil;
  }

  void hangUntil(long time) {
    hungUntil = time;
  }
}
