package heartbeat4j.sim.database;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.replication.model.ReplicationAction;
import heartbeat4j.protocol.replication.model.ReplicationMessage;

/** What the replication rules need from the daemon process in which they run. */
public interface DaemonHost {
  Moment now();

  /** Runs the task in the daemon: late if that stalls, and never if it ends. */
  void schedule(long delayNanos, Runnable task);

  void broadcast(ReplicationMessage message);

  void reportEligibility(ReplicationAction.ReportEligibility result);

  boolean isStateDirectoryWritable();

  /** Called after each action of the rules; returns false if the daemon has just been ended. */
  default boolean survives(ReplicationAction action) {
    return true;
  }
}
