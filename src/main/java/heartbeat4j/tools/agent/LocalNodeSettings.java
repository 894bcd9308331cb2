package heartbeat4j.tools.agent;

import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.linux.database.settings.SharedFiles.ConfigFile;
import heartbeat4j.linux.database.setup.PostgresqlSetup;
import heartbeat4j.linux.database.setup.SettingsChange;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.tools.remote.HaCommands;
import heartbeat4j.tools.remote.NodeException;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.locks.LockSupport;

/** Changes the settings of this host's PostgreSQL clusters. */
public final class LocalNodeSettings implements NodeSettings {
  private final RuntimePaths paths;
  private final HaCommands commands;
  private final Map<String, SettingsChange> changes = new HashMap<>();

  private interface Step<T> {
    T run(SettingsChange change) throws IOException;
  }

  private interface Action {
    void run(SettingsChange change) throws IOException;
  }

  public LocalNodeSettings(RuntimePaths paths, HaCommands commands) {
    this.paths = paths;
    this.commands = commands;
  }

  private void run(String database, Action action) {
    var _ =
        perform(
            database,
            change -> {
              action.run(change);
              return change;
            });
  }

  private <T> T perform(String database, Step<T> step) {
    try {
      return step.run(
          changes.computeIfAbsent(
              LocalNodePostgresql.instanceOf(database),
              it -> SettingsChange.of(it, LocalNodePostgresql.clusterOf(paths, database))));
    } catch (IOException e) {
      throw new NodeException(String.valueOf(e.getMessage()));
    }
  }

  @Override
  public Shared readShared(String database) {
    return new Shared(
        LocalNodePostgresql.toNodeFiles(perform(database, SettingsChange::read)),
        LocalNodePostgresql.clusterOf(paths, database).host(),
        perform(database, SettingsChange::acceptsSessions));
  }

  @Override
  public List<String> findErrors(String database) {
    return perform(database, SettingsChange::findErrors);
  }

  @Override
  public void setUnfinished(String database, boolean unfinished) {
    run(database, it -> it.setUnfinished(unfinished));
  }

  @Override
  public void installShared(String database, Map<String, NodeFile> files, Managed managed) {
    Map<String, Optional<ConfigFile>> wanted = new TreeMap<>();
    files.forEach((name, file) ->
        wanted.put(
            name,
            Optional.of(new ConfigFile(file.text(), file.mode())).filter(_ -> file.exists())));
    run(database, it -> it.install(wanted));
    if (managed.primaryRestarts()) {
      run(database, SettingsChange::dropInheritedLimits);
    }
    writeManagedFiles(database, managed);
  }

  private void writeManagedFiles(String database, Managed managed) {
    PostgresqlSetup setup = PostgresqlSetup.of(LocalNodePostgresql.instanceOf(database));
    Duration timeout = Duration.ofMillis(managed.timeoutMillis());
    run(database, _ -> setup.writeManagedFiles(managed.addresses(), timeout));
  }

  @Override
  public void restoreShared(String database, Managed managed) {
    run(database, SettingsChange::undo);
    writeManagedFiles(database, managed);
  }

  @Override
  public List<String> reloadServer(String database) {
    return perform(database, SettingsChange::reload);
  }

  @Override
  public Optional<String> findPendingRestart(String database) {
    return perform(database, SettingsChange::findPendingRestart);
  }

  @Override
  public void restartServer(String database, String group) {
    RestartMaintenance maintenance = new RestartMaintenance(commands, group, System::nanoTime);
    maintenance.begin();
    try {
      CompletableFuture<Void> restart =
          CompletableFuture.runAsync(
              () -> run(database, SettingsChange::restart), Threads.threadPerTask("restart"));
      maintenance.keepUntilEndOf(timeout -> hasEnded(restart, timeout));
    } finally {
      maintenance.end(() -> LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(1)));
    }
  }

  private static boolean hasEnded(CompletableFuture<Void> restart, Duration timeout) {
    try {
      restart.get(timeout.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (TimeoutException _) {
      return false;
    } catch (ExecutionException e) {
      throw new NodeException(
          String.valueOf(e.getCause() instanceof NodeException known ? known.getMessage() : e));
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new NodeException("interrupted");
    }
  }
}
