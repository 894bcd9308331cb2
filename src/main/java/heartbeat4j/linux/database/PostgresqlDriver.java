package heartbeat4j.linux.database;

import heartbeat4j.linux.Libc;
import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.cluster.DataIdentity;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PostgresqlInstance;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.linux.database.cluster.ProgramErrors;
import heartbeat4j.linux.database.cluster.ReplicationMembers;
import heartbeat4j.linux.database.data.ArchiveBacklog;
import heartbeat4j.linux.database.data.BacklogArchiver;
import heartbeat4j.linux.database.data.DataCopy;
import heartbeat4j.linux.database.data.DataRewind;
import heartbeat4j.linux.database.data.NewTimeline;
import heartbeat4j.linux.database.server.ReservedConnection;
import heartbeat4j.linux.database.server.ServerControl;
import heartbeat4j.linux.database.server.ServerMonitor;
import heartbeat4j.linux.database.server.SettingsUpdater;
import heartbeat4j.linux.database.settings.ManagedSettings;
import heartbeat4j.linux.database.settings.ReplicaTimeline;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.DriverOperation.Outcome;
import heartbeat4j.protocol.replication.model.LogPosition;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.locks.ReentrantLock;

/** Operates a PostgreSQL cluster in Debian's layout. */
final class PostgresqlDriver implements DatabaseDriver {
  /** A longer checkpoint fails the operation, and continues in the server. */
  private static final Duration CHECKPOINT_MAX = Duration.ofMinutes(10);

  private final PostgresqlInstance instance;
  private final ServerControl control = new ServerControl();
  private final ServerMonitor monitor = new ServerMonitor();
  private final ServerInspector inspector;
  private final ReservedConnection reserved = new ReservedConnection(monitor);
  private final BacklogArchiver archiver = new BacklogArchiver();
  private final SettingsUpdater updater = new SettingsUpdater(control);

  /** The server that has last been asked to promote itself. Guarded by {@link #order}. */
  private Optional<ClusterProcesses.Entry> promoted = Optional.empty();

  /** Runs all operations except checkpoints in the order of their calls. */
  private final ReentrantLock order = new ReentrantLock(true);

  /** A rewind or a copy. */
  private interface Transfer {
    Outcome run() throws IOException;
  }

  PostgresqlDriver(PostgresqlInstance instance) {
    this.instance = instance;
    inspector = new ServerInspector(instance, control, monitor);
  }

  @Override
  public DatabaseState inspect(ReplicationMembers cluster) throws IOException {
    try {
      DatabaseState state = inspector.inspect(cluster, updater.isRaised());
      Optional<PostgresqlCluster> inspected = inspector.cluster();
      if (inspected.isPresent()) {
        reserved.update(inspected.get(), state, cluster);
        archiver.startIfDue(inspected.get());
        if (state.data().isUsable() && !order.isLocked()) {
          boolean running = state.isRunning() && !state.logEnd().equals(LogPosition.NONE);
          updater.startIfDue(inspected.get(), running);
        }
      }
      return state;
    } catch (UncheckedIOException e) {
      throw e.getCause();
    }
  }

  @Override
  public void keepLog(boolean more) {
    updater.setRaised(more);
  }

  @Override
  public Outcome run(DriverOperation operation, ReplicationMembers cluster) {
    if (operation instanceof DriverOperation.Checkpoint) {
      return attempt(operation, cluster.self());
    }
    order.lock();
    try {
      return attempt(operation, cluster.self());
    } finally {
      order.unlock();
    }
  }

  private Outcome attempt(DriverOperation operation, NodeName self) {
    try {
      Optional<PostgresqlCluster> cluster = PostgresqlCluster.load(instance);
      if (cluster.isPresent()) {
        return perform(operation, cluster.get(), self);
      }
      return operation instanceof DriverOperation.Stop && control.findLastSeen().isEmpty()
          ? Outcome.DONE
          : new Outcome.Failed(PostgresqlCluster.describeAbsence(instance));
    } catch (IOException e) {
      return new Outcome.Failed(ProgramErrors.describe(e));
    } catch (UncheckedIOException e) {
      return new Outcome.Failed(ProgramErrors.describe(e.getCause()));
    }
  }

  private Outcome perform(DriverOperation operation, PostgresqlCluster cluster, NodeName self)
      throws IOException {
    switch (operation) {
      case DriverOperation.Require require -> {
        new ManagedSettings(cluster).require(require.requirement());
        if (cluster.data() == Data.PRIMARY) {
          new ReplicaTimeline(cluster).clear();
        }
        control.reload(cluster);
      }
      case DriverOperation.PreparePromotion prepare ->
          promotionOf(cluster).prepare(prepare.requirement(), monitor);
      case DriverOperation.Start _ -> control.start(cluster);
      case DriverOperation.Stop _ -> {
        // Before the shutdown, this delays no client.
        new DataIdentity(cluster).renew(/* tokenDeleted= */ false);
        control.stop(cluster);
      }
      case DriverOperation.Promote _ -> promote(cluster);
      case DriverOperation.Checkpoint _ -> control.checkpoint(cluster, CHECKPOINT_MAX);
      case DriverOperation.Follow follow -> follow(cluster, follow.address(), self);
      case DriverOperation.Detach _ -> {
        new ManagedSettings(cluster).detach();
        control.reload(cluster);
      }
      case DriverOperation.Trust(boolean trusted) -> new DataIdentity(cluster).setTrusted(trusted);
      case DriverOperation.BeginTimeline begin -> beginTimeline(cluster, begin.lastTimeline());
      case DriverOperation.Compare compare -> {
        return new DataRewind(cluster, control).compare(compare.source());
      }
      case DriverOperation.Rewind rewind -> {
        return runAlone(
            cluster, () -> new DataRewind(cluster, control).rewind(rewind.source(), self));
      }
      case DriverOperation.Copy copy -> {
        return runAlone(cluster, () -> new DataCopy(cluster, control).copy(copy.source(), self));
      }
    }
    return Outcome.DONE;
  }

  private Promotion promotionOf(PostgresqlCluster cluster) throws IOException {
    return new Promotion(
        cluster,
        control.find(cluster).orElseThrow(() -> new IOException("the server is not running")));
  }

  private void promote(PostgresqlCluster cluster) throws IOException {
    Promotion promotion = promotionOf(cluster);
    Optional<ClusterProcesses.Entry> server = Optional.of(promotion.postmaster().process());
    if (promoted.equals(server)) {
      promotion.endQueries();
    }
    promoted = server;
    promotion.request();
  }

  private void follow(PostgresqlCluster cluster, String address, NodeName self) throws IOException {
    boolean running = control.find(cluster).isPresent();
    Data data = ServerControl.requireUsable(cluster);
    if (running && data == Data.PRIMARY) {
      throw new IOException("the server runs as a primary");
    }
    boolean stuck = running && needsRestart(cluster);
    new ManagedSettings(cluster).follow(address, self);
    if (data == Data.PRIMARY) {
      control.removeLeftovers(cluster);
      new ArchiveBacklog(cluster).save();
      cluster.createStandbySignal();
    }
    if (stuck) {
      control.stop(cluster);
    }
    control.reload(cluster);
    control.start(cluster);
  }

  private void beginTimeline(PostgresqlCluster cluster, long lastTimeline) throws IOException {
    control.stop(cluster);
    control.removeLeftovers(cluster);
    new NewTimeline(cluster).begin(lastTimeline);
    new DataIdentity(cluster).setTrusted(true);
  }

  private boolean needsRestart(PostgresqlCluster cluster) throws IOException {
    Optional<Postmaster> postmaster = control.find(cluster).filter(Postmaster::ready);
    return postmaster.isPresent()
        && monitor.read(cluster, postmaster.get()) instanceof ServerMonitor.Reading.Answered answer
        && ServerInspector.needsRestart(cluster, answer.sample());
  }

  /**
   * The lock excludes a transfer of another live process, such as {@code ha replica init}. Any
   * program that still runs without it is an orphan.
   */
  private static Outcome runAlone(PostgresqlCluster cluster, Transfer transfer) throws IOException {
    Path file = cluster.instance().configDirectory().resolve("heartbeat.lock");
    Outcome busy = new Outcome.Failed("another rewind or copy is running");
    try {
      cluster.files().create(file, "", PostgresqlCluster.PRIVATE_MODE);
    } catch (FileAlreadyExistsException _) {
      // It is never deleted.
    }
    try (FileChannel lock = cluster.files().openLock(file)) {
      if (lock.tryLock() == null) {
        return busy;
      }
      ClusterProcesses.killTransfers(cluster);
      return transfer.run();
    } catch (OverlappingFileLockException _) {
      return busy;
    }
  }

  @Override
  public void close() {
    monitor.close();
    reserved.close();
    Set<String> names = new HashSet<>(ClusterProcesses.TRANSFER_NAMES);
    names.add("psql");
    try {
      Set<Long> own = new HashSet<>();
      ProcessHandle.current().descendants().forEach(it -> own.add(it.pid()));
      for (ClusterProcesses.Entry process :
          ClusterProcesses.find(names, instance.configDirectory())) {
        if (own.contains(process.pid())) {
          process.signal(Libc.SIGKILL);
        }
      }
      control.awaitUnitCleanup();
    } catch (IOException | RuntimeException _) {
      // The JDK throws the latter if it cannot open /proc. The next transfer kills any orphan.
    }
  }
}
