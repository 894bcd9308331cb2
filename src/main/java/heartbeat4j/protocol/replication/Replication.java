package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.replication.model.ReplicationAction;
import heartbeat4j.protocol.replication.model.ReplicationEvent;
import heartbeat4j.protocol.replication.model.ReplicationSettings;
import heartbeat4j.protocol.replication.model.ReplicationView;
import heartbeat4j.protocol.replication.model.StoredCopy;
import java.util.List;
import java.util.function.LongSupplier;

/** One member's replication rules for one database. */
public final class Replication {
  /**
   * Creates the rules when the daemon starts, or when haresources gains the database.
   *
   * @param stored the copy on disk, or a blank one with a random identifier
   * @param proposer a random number that differs for each instance of this class
   * @param wallSeconds Unix time, which is only displayed
   */
  public Replication(
      Moment now,
      ReplicationSettings settings,
      StoredCopy stored,
      long proposer,
      LongSupplier wallSeconds) {}

  public List<ReplicationAction> step(Moment now, ReplicationEvent event) {
    throw new UnsupportedOperationException();
  }

  /** When {@link ReplicationEvent.TimePassed} is due; it changes with each step. */
  public Moment wakeAt() {
    throw new UnsupportedOperationException();
  }

  public ReplicationView view(Moment now) {
    throw new UnsupportedOperationException();
  }
}
