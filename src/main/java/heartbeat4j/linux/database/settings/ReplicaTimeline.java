package heartbeat4j.linux.database.settings;

import heartbeat4j.linux.database.cluster.PathStamp;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.SourceServer;
import heartbeat4j.linux.database.cluster.TimelineHistory;
import heartbeat4j.linux.database.cluster.WalDirectory;
import heartbeat4j.protocol.replication.model.LogPosition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Keeps a replica that reads an archive on the cluster's timeline. By default it would follow the
 * newest one in the archive, which may stem from a restore on another host. The timeline is then
 * set explicitly; it changes only with a restart.
 */
public record ReplicaTimeline(PostgresqlCluster cluster) {
  public static final String SETTING = "recovery_target_timeline";

  /** Before a start. A lower timeline than that of the local log would discard commits. */
  public void coverLocalLog() throws IOException {
    if (!readsArchive()) {
      clear();
      return;
    }
    long local = new WalDirectory(cluster).findEnd().orElse(LogPosition.NONE).timeline();
    long stored = stored().filter(it -> Files.exists(historyFile(it))).orElse(0L);
    new ManagedSettings(cluster)
        .setTimeline(Optional.of(Math.max(local, stored)).filter(it -> it > 0));
  }

  /** After a comparison has shown that the local log leads to the source's timeline. */
  public void advanceTo(SourceServer source) throws IOException {
    long timeline = source.flushed().timeline();
    if (readsArchive() || stored().isPresent()) {
      if (timeline > 1 && !PathStamp.exists(historyFile(timeline))) {
        cluster.write(historyFile(timeline), source.historyText(), PostgresqlCluster.PRIVATE_MODE);
      }
      new ManagedSettings(cluster).setTimeline(Optional.of(timeline));
    }
  }

  /** For new data, and on a primary, where the setting would limit a restore from a backup. */
  public void clear() throws IOException {
    if (stored().isPresent()) {
      new ManagedSettings(cluster).setTimeline(Optional.empty());
    }
  }

  /** Whether a running replica must be restarted to load the timeline. */
  public boolean needsRestart(String loadedTimeline) {
    return stored().filter(it -> !loadedTimeline.equals(it.toString())).isPresent();
  }

  Optional<Long> stored() {
    Path file = new ManagedSettings(cluster).directory().resolve(ManagedSettings.UPSTREAM);
    return cluster
        .config()
        .find(SETTING)
        .filter(it -> it.file().equals(file) && it.value().matches("[0-9]{1,10}"))
        .map(it -> Long.valueOf(it.value()));
  }

  private boolean readsArchive() {
    return !cluster.config().operators().value("restore_command").orElse("").isEmpty();
  }

  private Path historyFile(long timeline) {
    return cluster.walDirectory().resolve(TimelineHistory.fileName(timeline));
  }
}
