package heartbeat4j.tools.agent;

import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.linux.database.settings.SharedFiles.ConfigFile;
import heartbeat4j.linux.database.setup.PostgresqlSetup;
import heartbeat4j.linux.database.setup.SettingsChange;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.tools.remote.HaCommands;
import heartbeat4j.tools.remote.NodeException;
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
import java.util.function.BooleanSupplier;

/** Changes the settings of this host's PostgreSQL clusters. */
public final class LocalNodeSettings implements NodeSettings {
  private final RuntimePaths paths;
  private final HaCommands commands;
  private final Map<String, SettingsChange> changes = new HashMap<>();
  private final DatabaseSteps steps = new DatabaseSteps(DatabaseSteps.LIMIT);

  public LocalNodeSettings(RuntimePaths paths, HaCommands commands) {
    this.paths = paths;
    this.commands = commands;
  }

  private SettingsChange changeOf(String database) {
    return changes.computeIfAbsent(
        LocalNodePostgresql.instanceOf(database),
        it -> SettingsChange.of(it, LocalNodePostgresql.clusterOf(paths, database)));
  }

  @Override
  public Shared readShared(String database) {
    return new Shared(
        LocalNodePostgresql.toNodeFiles(steps.call(database, changeOf(database)::read)),
        LocalNodePostgresql.clusterOf(paths, database).host(),
        steps.call(database, changeOf(database)::acceptsSessions));
  }

  @Override
  public List<String> findErrors(String database) {
    return steps.call(database, changeOf(database)::findErrors);
  }

  @Override
  public void setUnfinished(String database, boolean unfinished) {
    steps.run(database, () -> changeOf(database).setUnfinished(unfinished));
  }

  @Override
  public void installShared(String database, Map<String, NodeFile> files, Managed managed) {
    Map<String, Optional<ConfigFile>> wanted = new TreeMap<>();
    files.forEach((name, file) ->
        wanted.put(
            name,
            Optional.of(new ConfigFile(file.text(), file.mode())).filter(_ -> file.exists())));
    steps.run(database, () -> changeOf(database).install(wanted));
    if (managed.primaryRestarts()) {
      steps.run(database, changeOf(database)::dropInheritedLimits);
    }
    writeManagedFiles(database, managed);
  }

  private void writeManagedFiles(String database, Managed managed) {
    PostgresqlSetup setup = PostgresqlSetup.of(LocalNodePostgresql.instanceOf(database));
    Duration timeout = Duration.ofMillis(managed.timeoutMillis());
    steps.run(database, () -> setup.writeManagedFiles(managed.addresses(), timeout));
  }

  @Override
  public void restoreShared(String database, Managed managed) {
    steps.run(database, changeOf(database)::undo);
    writeManagedFiles(database, managed);
  }

  @Override
  public boolean needsReload(String database, boolean primaryRestarts) {
    return steps.call(database, () -> changeOf(database).needsReload(primaryRestarts));
  }

  @Override
  public List<String> reloadServer(String database) {
    return steps.call(database, changeOf(database)::reload);
  }

  @Override
  public Optional<String> findPendingRestart(String database) {
    return steps.call(database, changeOf(database)::findPendingRestart);
  }

  @Override
  public void restartServer(String database, String group) {
    RestartMaintenance maintenance = new RestartMaintenance(commands, group, System::nanoTime);
    BooleanSupplier runsHere = () -> new LocalNodeControl(paths).runsHere(group);
    maintenance.begin();
    try {
      CompletableFuture<Void> restart =
          CompletableFuture.runAsync(
              () -> steps.run(database, () -> changeOf(database).restart(runsHere)),
              Threads.threadPerTask("restart"));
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
