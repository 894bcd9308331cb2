package heartbeat4j.linux.database;

import heartbeat4j.linux.Libc;
import heartbeat4j.linux.database.LimitedCalls.Limit;
import heartbeat4j.linux.database.check.HostChecks;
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
import heartbeat4j.linux.database.server.DiskProbe;
import heartbeat4j.linux.database.server.ReservedConnection;
import heartbeat4j.linux.database.server.ServerControl;
import heartbeat4j.linux.database.server.ServerMonitor;
import heartbeat4j.linux.database.server.SettingsUpdater;
import heartbeat4j.linux.database.settings.ManagedSettings;
import heartbeat4j.linux.database.settings.RecoveryCommands;
import heartbeat4j.linux.database.settings.ReplicaTimeline;
import heartbeat4j.linux.database.slots.SlotEvent;
import heartbeat4j.linux.database.slots.SlotKeeper;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.DriverOperation.Outcome;
import heartbeat4j.protocol.replication.model.LogPosition;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeoutException;

/** Operates a PostgreSQL cluster. */
final class PostgresqlDriver implements DatabaseDriver {
  /** A longer checkpoint fails the operation, and continues in the server. */
  private static final Duration CHECKPOINT_MAX = Duration.ofMinutes(10);

  /** It may have to read the log of a stopped server. */
  private static final Limit INSPECTION_LIMIT = Limit.ofSeconds(45);

  /** The duration depends on the size of the data, and an abandoned rewind leaves it damaged. */
  private static final Limit TRANSFER_LIMIT =
      new Limit(Duration.ofDays(365), Duration.ofMinutes(10));

  private final PostgresqlInstance instance;
  private final DiskProbe disk = new DiskProbe(DiskProbe.STATISTICS);
  private final LimitedCalls inspections = new LimitedCalls("database inspector", disk);
  private final LimitedCalls operations = new LimitedCalls("database operator", disk);
  private final LimitedCalls checkpoints = new LimitedCalls("database checkpointer", disk);
  private final LimitedCalls kills = new LimitedCalls("database kill", disk);
  private final ServerControl control = new ServerControl();
  private final ServerMonitor monitor = new ServerMonitor();
  private final SlotKeeper slots = new SlotKeeper();
  private final ServerInspector inspector;
  private final ReservedConnection reserved = new ReservedConnection(monitor);
  private final BacklogArchiver archiver = new BacklogArchiver();
  private final SettingsUpdater updater = new SettingsUpdater(control);

  /** The server that has last been asked to promote itself. Only operations use it. */
  private Optional<ClusterProcesses.Entry> promoted = Optional.empty();

  private volatile Optional<DatabaseState> lastState = Optional.empty();

  /** Set at an inspection's limit; cleared by one that ends, and by each operation. */
  private volatile boolean inspectionAbandoned;

  /** A rewind or a copy. */
  private interface Transfer {
    Outcome run() throws IOException;
  }

  PostgresqlDriver(PostgresqlInstance instance) {
    this.instance = instance;
    inspector = new ServerInspector(instance, control, monitor, disk, slots);
  }

  @Override
  public DatabaseState inspect(ReplicationMembers members) throws IOException {
    DatabaseState state;
    try {
      // Each further attempt could leave another program stuck in the kernel.
      state =
          inspectionAbandoned && disk.hasStalledFor(DiskProbe.HANG_TIME)
              ? describeSilence(disk.describeStall())
              : inspections.call(INSPECTION_LIMIT, () -> inspectNow(members));
    } catch (TimeoutException e) {
      inspectionAbandoned = true;
      state = describeSilence("the inspection was given up: " + e.getMessage());
    }
    if (state.isRunning()) {
      disk.startIfDue();
    }
    return disk.hasStalledFor(DiskProbe.HANG_TIME)
        ? state.withHangingDisk(HostChecks.describeHangingDisk(disk, members.self()))
        : state;
  }

  private DatabaseState inspectNow(ReplicationMembers members) throws IOException {
    DatabaseState state = inspector.inspect(members, updater.isRaised());
    disk.recordProgress(state);
    lastState = Optional.of(state);
    Optional<PostgresqlCluster> inspected = inspector.cluster();
    if (inspected.isPresent()) {
      reserved.update(inspected.get(), state, members);
      archiver.startIfDue(inspected.get());
      if (state.data().isUsable() && operations.isIdle()) {
        boolean running = state.isRunning() && !state.logEnd().equals(LogPosition.NONE);
        updater.startIfDue(inspected.get(), running);
      } else if (operations.isIdle()) {
        new RecoveryCommands(inspected.get()).remove();
      }
    }
    inspectionAbandoned = false;
    return state;
  }

  /** Without its files, all that is known of a server is whether its process still exists. */
  private DatabaseState describeSilence(String reason) throws IOException {
    if (control.findLastSeen().isEmpty()) {
      throw new IOException(reason);
    }
    return lastState.orElseThrow(() -> new IOException(reason)).asUnresponsive();
  }

  @Override
  public void recheck(Runnable whenDone) {
    // A disk that has only just begun to hang is not reported yet.
    inspector.recheck(() -> {
      disk.awaitWrites();
      slots.runPass();
      whenDone.run();
    });
  }

  @Override
  public List<SlotEvent> takeSlotEvents() {
    return slots.takeEvents();
  }

  @Override
  public void keepLog(boolean more) {
    updater.setRaised(more);
  }

  @Override
  public Outcome run(DriverOperation operation, ReplicationMembers members) {
    boolean stop = operation instanceof DriverOperation.Stop;
    if (stop && disk.hasStalledFor(DiskProbe.HANG_TIME)) {
      return run(new DriverOperation.Kill(), members);
    }
    LimitedCalls calls =
        switch (operation) {
          case DriverOperation.Checkpoint _ -> checkpoints;
          case DriverOperation.Kill _ -> kills;
          default -> operations;
        };
    try {
      if (operation instanceof DriverOperation.Kill) {
        control.killLastSeen();
      }
      return calls.call(limitOf(operation), () -> attempt(operation, members.self()));
    } catch (TimeoutException e) {
      // A kill needs the files only to find processes that no inspection has seen.
      if (operation instanceof DriverOperation.Kill && control.hasSearched()) {
        return Outcome.DONE;
      }
      return stop ? run(new DriverOperation.Kill(), members) : new Outcome.Failed(e.getMessage());
    } catch (IOException e) {
      return new Outcome.Failed(ProgramErrors.describe(e));
    } finally {
      inspectionAbandoned = false;
    }
  }

  /** Each limit exceeds those of the operation's own steps, which give more precise reasons. */
  private static Limit limitOf(DriverOperation operation) {
    return switch (operation) {
      case DriverOperation.Kill _ -> Limit.ofSeconds(5);
      // A stop, or the return of a planned move, may wait for one of these small writes.
      case DriverOperation.PreparePromotion _,
          DriverOperation.Require _,
          DriverOperation.Promote _,
          DriverOperation.Detach _,
          DriverOperation.Trust _ ->
          Limit.ofSeconds(15);
      case DriverOperation.Start _, DriverOperation.Stop _, DriverOperation.Compare _ ->
          Limit.ofSeconds(180);
      case DriverOperation.Checkpoint _ -> Limit.ofSeconds(CHECKPOINT_MAX.toSeconds() + 10);
      // It may have to copy the backlog of the archive, and continues that at the next attempt.
      case DriverOperation.Follow _ -> Limit.ofSeconds(600);
      case DriverOperation.Rewind _, DriverOperation.Copy _, DriverOperation.BeginTimeline _ ->
          TRANSFER_LIMIT;
    };
  }

  private Outcome attempt(DriverOperation operation, NodeName self) throws IOException {
    Optional<PostgresqlCluster> cluster = PostgresqlCluster.load(instance);
    if (cluster.isPresent()) {
      disk.watch(cluster.get());
      return perform(operation, cluster.get(), self);
    }
    boolean ending =
        operation instanceof DriverOperation.Stop || operation instanceof DriverOperation.Kill;
    return ending && control.findLastSeen().isEmpty()
        ? Outcome.DONE
        : new Outcome.Failed(PostgresqlCluster.describeAbsence(instance));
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
      case DriverOperation.PreparePromotion prepare -> {
        // The preparation's own writes do not reach a separate disk of the log.
        if (Files.isSymbolicLink(cluster.walDirectory())) {
          disk.awaitWrites();
        }
        promotionOf(cluster).prepare(prepare.requirement(), monitor);
      }
      case DriverOperation.Start _ -> control.start(cluster);
      case DriverOperation.Stop _ -> {
        // Before the shutdown, this delays no client.
        new DataIdentity(cluster).renew(/* tokenDeleted= */ false);
        control.stop(cluster);
      }
      case DriverOperation.Kill _ -> control.kill(cluster);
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
    new ManagedSettings(cluster).removeRecoveryTargets();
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
    slots.close();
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
