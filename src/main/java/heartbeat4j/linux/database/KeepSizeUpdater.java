package heartbeat4j.linux.database;

import heartbeat4j.linux.threads.Threads;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** Adapts a running server's {@link KeepSize} to the rules and to its disk, in the background. */
final class KeepSizeUpdater {
  private static final Duration INTERVAL = Duration.ofSeconds(3);

  /** A longer checkpoint continues in the server. */
  private static final Duration CHECKPOINT_MAX = Duration.ofSeconds(10);

  private final ServerControl control;
  private Optional<Thread> worker = Optional.empty();
  private volatile long endedAt = System.nanoTime() - INTERVAL.toNanos();

  /** The size that the rules want, and the one that the last update has used; 0 if none. */
  private volatile long wanted;

  private volatile long applied;

  KeepSizeUpdater(ServerControl control) {
    this.control = control;
  }

  void setRaised(boolean raised) {
    wanted = raised ? KeepSize.RAISED : KeepSize.USUAL;
  }

  /** Whether the files show the result of an attempt to raise the size. */
  boolean isRaised() {
    return applied == KeepSize.RAISED;
  }

  void startIfDue(PostgresqlCluster cluster) {
    long size = wanted;
    if (size > 0
        && (size != applied || System.nanoTime() - endedAt >= INTERVAL.toNanos())
        && worker.filter(it -> !Threads.hasEnded(it)).isEmpty()) {
      worker = Threads.tryStart("database log", () -> run(cluster, size));
    }
  }

  private void run(PostgresqlCluster cluster, long size) {
    try {
      update(cluster, size);
      new DiskLayout(cluster).recordLogParent();
    } catch (IOException _) {
      // The next update tries again, and the checks report settings that cannot be written.
    } finally {
      applied = size;
      endedAt = System.nanoTime();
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
      // The settings may be on the disk that the log is filling.
      if (!lower || !setting.isCrowded()) {
        throw e;
      }
      setting.remove();
    }
    control.reload(cluster);
    if (lower && setting.isCrowded()) {
      // Only a checkpoint frees the space, and the next regular one may come too late.
      control.checkpoint(cluster, CHECKPOINT_MAX);
    }
  }
}
