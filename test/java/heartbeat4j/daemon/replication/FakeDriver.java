package heartbeat4j.daemon.replication;

import heartbeat4j.linux.database.DatabaseDriver;
import heartbeat4j.linux.database.cluster.ReplicationMembers;
import heartbeat4j.linux.database.slots.SlotEvent;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.Requirement;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/** A server with a primary's data, which can be started and stopped. */
final class FakeDriver implements DatabaseDriver {
  static final String SYSTEM_ID = "73";
  static final LogPosition POSITION = new LogPosition(1, 1000);

  final List<DriverOperation> operations = new CopyOnWriteArrayList<>();
  volatile boolean running;
  volatile boolean closed;
  volatile Runnable beforeInspection = () -> {};
  volatile Runnable beforeOperation = () -> {};
  private volatile Requirement requirement = Requirement.NOBODY;

  @Override
  public DatabaseState inspect(ReplicationMembers cluster) {
    beforeInspection.run();
    boolean ready = running;
    return new DatabaseState(
        DatabaseState.Data.PRIMARY,
        ready ? DatabaseState.Activity.READY : DatabaseState.Activity.STOPPED,
        SYSTEM_ID,
        POSITION,
        POSITION,
        cluster.host().orElseThrow() + ":5432",
        "",
        /* streaming= */ false,
        Optional.of(new DatabaseState.Primary(requirement, 0, 0, 0, List.of(), Optional.empty()))
            .filter(_ -> ready));
  }

  @Override
  public DriverOperation.Outcome run(DriverOperation operation, ReplicationMembers cluster) {
    operations.add(operation);
    beforeOperation.run();
    switch (operation) {
      case DriverOperation.Start _ -> running = true;
      case DriverOperation.Stop _ -> running = false;
      case DriverOperation.Require require -> requirement = require.requirement();
      default -> {}
    }
    return DriverOperation.Outcome.DONE;
  }

  @Override
  public void recheck(Runnable whenDone) {
    whenDone.run();
  }

  @Override
  public List<SlotEvent> takeSlotEvents() {
    return List.of();
  }

  @Override
  public void keepLog(boolean more) {}

  @Override
  public void close() {
    closed = true;
  }
}
