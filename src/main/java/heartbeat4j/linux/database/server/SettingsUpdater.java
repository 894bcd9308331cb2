package heartbeat4j.linux.database.server;

import heartbeat4j.linux.Libc;
import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.cluster.DiskLayout;
import heartbeat4j.linux.database.cluster.PathStamp;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.linux.database.settings.AccessFile;
import heartbeat4j.linux.database.settings.DerivedFiles;
import heartbeat4j.linux.database.settings.KeepSize;
import heartbeat4j.linux.database.settings.RecoveryCommands;
import heartbeat4j.linux.threads.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Keeps the {@link DerivedFiles} and the {@link KeepSize} up to date, in the background. */
public final class SettingsUpdater {
  private static final Duration INTERVAL = Duration.ofSeconds(3);

  /** A longer checkpoint continues in the server. */
  private static final Duration CHECKPOINT_MAX = Duration.ofSeconds(10);

  private final ServerControl control;
  private Optional<Thread> worker = Optional.empty();
  private volatile long endedAt = System.nanoTime() - INTERVAL.toNanos();

  /** The size that the rules want, and the one that the last update has used; 0 if none. */
  private volatile long wanted;

  private volatile long applied;

  /** The files at the start of the last run, and at the last successful derivation. */
  private List<Object> seen = List.of();

  private volatile List<Object> derivedFrom = List.of();
  private volatile List<PathStamp> ruleFiles = List.of();

  private final Map<ClusterProcesses.Entry, Long> unwrappedSince = new HashMap<>();

  public SettingsUpdater(ServerControl control) {
    this.control = control;
  }

  public void setRaised(boolean raised) {
    wanted = raised ? KeepSize.RAISED : KeepSize.USUAL;
  }

  /** Whether the files show the result of an attempt to raise the size. */
  public boolean isRaised() {
    return applied == KeepSize.RAISED;
  }

  public void startIfDue(PostgresqlCluster cluster, boolean running) throws IOException {
    long size = running ? wanted : 0;
    List<Object> files = List.of(cluster.config().assignments(), PathStamp.of(cluster.rulesFile()));
    boolean changed = !files.equals(seen) || (size > 0 && size != applied);
    if ((changed || System.nanoTime() - endedAt >= INTERVAL.toNanos())
        && worker.filter(it -> !Threads.hasEnded(it)).isEmpty()) {
      seen = files;
      worker = Threads.tryStart("database settings", () -> run(cluster, files, size));
    }
  }

  private void run(PostgresqlCluster cluster, List<Object> files, long size) {
    try {
      List<Object> inputs = List.of(files, PathStamp.of(cluster.controlFile()));
      if (!inputs.equals(derivedFrom) || !PathStamp.areCurrent(ruleFiles)) {
        List<PathStamp> rules = new AccessFile(cluster.files(), cluster.rulesFile()).findFiles();
        // A reload also applies the edits that the operator has not reloaded, so it needs a reason.
        if (new DerivedFiles(cluster.reloaded()).update()) {
          control.reload(cluster);
        }
        ruleFiles = rules;
      }
      derivedFrom = inputs;
      endUnwrappedCommands(cluster);
    } catch (IOException _) {
      // The next run tries again, and the checks report settings that cannot be written.
    }
    try {
      if (size > 0) {
        update(cluster, size);
        new DiskLayout(cluster).recordLogParent();
      }
    } catch (IOException _) {
      // As above.
    } finally {
      applied = size > 0 ? size : applied;
      endedAt = System.nanoTime();
    }
  }

  /** A replica exits when its restore_command is killed, and the rules start it again. */
  private void endUnwrappedCommands(PostgresqlCluster cluster) throws IOException {
    Optional<Postmaster> server = control.findLastSeen();
    List<ClusterProcesses.Entry> commands =
        server.isPresent() ? new RecoveryCommands(cluster).findUnwrapped(server.get()) : List.of();
    unwrappedSince.keySet().retainAll(commands);
    for (ClusterProcesses.Entry command : commands) {
      long since = unwrappedSince.computeIfAbsent(command, _ -> System.nanoTime());
      if (System.nanoTime() - since >= INTERVAL.toNanos()) {
        List<ProcessHandle> helpers =
            ProcessHandle.of(command.pid()).stream().flatMap(ProcessHandle::descendants).toList();
        command.signal(Libc.SIGKILL);
        helpers.forEach(ProcessHandle::destroyForcibly);
      }
    }
  }

  private void update(PostgresqlCluster cluster, long wantedSize) throws IOException {
    KeepSize setting = new KeepSize(cluster);
    long size = setting.fit(wantedSize);
    boolean lower = size < setting.configured();
    try {
      if (!setting.store(size)) {
        return;
      }
    } catch (IOException e) {
      // The settings may be on the disk that the log is filling. This deletes the file.
      if (!lower || !setting.isCrowded()) {
        throw e;
      }
      setting.store(0);
    }
    control.reload(cluster);
    if (lower && setting.isCrowded()) {
      // Only a checkpoint frees the space, and the next regular one may come too late.
      control.checkpoint(cluster, CHECKPOINT_MAX);
    }
  }
}
