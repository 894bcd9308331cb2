package heartbeat4j.daemon.replication;

import heartbeat4j.config.model.DatabaseResource;
import heartbeat4j.config.model.ReplicatedDatabase;
import heartbeat4j.linux.database.DatabaseDriver;
import heartbeat4j.linux.database.cluster.ReplicationMembers;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.linux.threads.WorkerPool;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.ReplicationAction;
import heartbeat4j.protocol.replication.model.ReplicationEvent;
import heartbeat4j.protocol.replication.model.ReplicationView;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Calls one database's driver on threads of its own. Each call ends with exactly one event on the
 * event loop, even if the driver throws.
 */
final class DriverCalls {
  /** For this long, an address is not looked up again. */
  private static final Duration ADDRESS_AGE_MAX = Duration.ofSeconds(10);

  private record Lookup(ReplicatedDatabase database, Optional<String> address, Moment at) {}

  private final ReplicationHost host;
  private final NodeName self;
  private final DatabaseDriver driver;
  private final WorkerPool inspections = Threads.serial("database inspection");
  private final WorkerPool operations = Threads.serial("database operation");

  /** The rules may go on while a checkpoint runs. */
  private final WorkerPool checkpoints = Threads.serial("database checkpoint");

  private volatile Optional<Lookup> lastLookup = Optional.empty();

  DriverCalls(ReplicationHost host, NodeName self, DatabaseResource database) {
    this.host = host;
    this.self = self;
    this.driver = host.openDriver(database);
  }

  /** A takeover must not depend on a new thread. */
  void prestartThreads() {
    List.of(inspections, operations, checkpoints).forEach(WorkerPool::prestarted);
  }

  void inspect(
      ReplicatedDatabase database, ReplicationView view, Consumer<ReplicationEvent> whenDone) {
    inspections.execute(() -> {
      ReplicationEvent result = inspectNow(database, view);
      driver.takeSlotEvents().forEach(it -> host.record(database.resource().name(), it));
      host.post(() -> whenDone.accept(result));
    });
  }

  private ReplicationEvent inspectNow(ReplicatedDatabase database, ReplicationView view) {
    try {
      var members =
          new ReplicationMembers(
              self,
              database.dataNodes(),
              ownAddress(database),
              view.otherServers(),
              view.otherPrimaryHasSlots());
      return new ReplicationEvent.Inspected(driver.inspect(members));
    } catch (IOException e) {
      return new ReplicationEvent.InspectionFailed(String.valueOf(e.getMessage()));
    } catch (RuntimeException | Error e) {
      return new ReplicationEvent.InspectionFailed(describeInternalError(e));
    }
  }

  void run(
      ReplicationAction.Run run, ReplicatedDatabase database, Consumer<ReplicationEvent> whenDone) {
    WorkerPool pool =
        run.operation() instanceof DriverOperation.Checkpoint ? checkpoints : operations;
    pool.execute(() -> {
      DriverOperation.Outcome outcome = runNow(run.operation(), database);
      host.post(() -> whenDone.accept(new ReplicationEvent.OperationFinished(run.id(), outcome)));
    });
  }

  private DriverOperation.Outcome runNow(DriverOperation operation, ReplicatedDatabase database) {
    try {
      return driver.run(
          operation, new ReplicationMembers(self, database.dataNodes(), ownAddress(database)));
    } catch (RuntimeException | Error e) {
      return new DriverOperation.Outcome.Failed(describeInternalError(e));
    }
  }

  /** An inspection that is in progress may have read the configuration too early. */
  void recheck(Runnable whenDone) {
    inspections.execute(() -> driver.recheck(() -> host.post(whenDone)));
  }

  void keepLog(boolean more) {
    driver.keepLog(more);
  }

  private static String describeInternalError(Throwable error) {
    return "the database driver has failed with " + error;
  }

  private Optional<String> ownAddress(ReplicatedDatabase database) {
    Moment now = host.now();
    Optional<Lookup> last =
        lastLookup.filter(it -> it.database().equals(database) && it.address().isPresent());
    if (last.isPresent() && !now.hasReached(last.get().at().plus(ADDRESS_AGE_MAX))) {
      return last.get().address();
    }
    try {
      Optional<String> found =
          host.findOwnAddress(database.networkInterface(), database.prefersIpv6());
      lastLookup = Optional.of(new Lookup(database, found, now));
      return found;
    } catch (IOException _) {
      // A shortage of descriptors says nothing about the address.
      return last.flatMap(Lookup::address);
    }
  }

  /** Does not block; the server keeps running. */
  void closeInBackground() {
    inspections.execute(driver::close);
    shutDownThreads();
  }

  void close() {
    shutDownThreads();
    driver.close();
  }

  private void shutDownThreads() {
    List.of(inspections, operations, checkpoints).forEach(WorkerPool::shutdown);
  }
}
