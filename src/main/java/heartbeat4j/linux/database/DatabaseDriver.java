package heartbeat4j.linux.database;

import heartbeat4j.linux.database.cluster.PostgresqlInstance;
import heartbeat4j.linux.database.cluster.ReplicationMembers;
import heartbeat4j.linux.database.slots.SlotEvent;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DriverOperation;
import java.io.IOException;
import java.util.List;

/**
 * Inspects and operates one local database server. Its methods block, each within a time limit. One
 * inspection, any checkpoints and one other operation may run at the same time.
 */
public interface DatabaseDriver extends AutoCloseable {
  /** The driver of a cluster such as {@code 15/main}; this does no input or output. */
  static DatabaseDriver forPostgresql(String instance) {
    return new PostgresqlDriver(PostgresqlInstance.parse(instance));
  }

  /**
   * Returns the present state.
   *
   * @throws IOException if the means of the inspection fail, which says nothing about the server
   */
  DatabaseState inspect(ReplicationMembers members) throws IOException;

  DriverOperation.Outcome run(DriverOperation operation, ReplicationMembers members);

  /** Does not block. The following inspections apply it in the background. */
  void keepLog(boolean more);

  /**
   * Does not block. A following inspection begins the background checks, whose thread makes the
   * call when they have ended. A request replaces one whose checks have not begun.
   */
  void recheck(Runnable whenDone);

  /** Does not block, and returns each event once. */
  List<SlotEvent> takeSlotEvents();

  /** Ends the driver's own processes and sessions; the server keeps running. */
  @Override
  void close();
}
