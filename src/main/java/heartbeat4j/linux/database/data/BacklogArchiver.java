package heartbeat4j.linux.database.data;

import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Durations;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;

/** Passes an {@link ArchiveBacklog} to the archive in the background, until none is left. */
public final class BacklogArchiver {
  private static final Duration INTERVAL = Duration.ofSeconds(10);

  /** A command that hangs is tried again. The limit doubles each time, in case it is only slow. */
  private static final Duration LIMIT_MIN = Duration.ofSeconds(30);

  private static final Duration LIMIT_MAX = Duration.ofMinutes(10);

  private Optional<Thread> worker = Optional.empty();
  private volatile long endedAt = System.nanoTime() - INTERVAL.toNanos();
  private volatile Duration limit = LIMIT_MIN;

  public void startIfDue(PostgresqlCluster cluster) throws IOException {
    ArchiveBacklog backlog = new ArchiveBacklog(cluster);
    if (System.nanoTime() - endedAt >= INTERVAL.toNanos()
        && worker.filter(it -> !Threads.hasEnded(it)).isEmpty()
        && backlog.exists()) {
      worker = Threads.tryStart("database archive", () -> archive(backlog));
    }
  }

  private void archive(ArchiveBacklog backlog) {
    try {
      boolean timedOut = backlog.archive(limit) == ArchiveBacklog.Pass.TIMED_OUT;
      limit = timedOut ? Durations.shorter(limit.plus(limit), LIMIT_MAX) : LIMIT_MIN;
    } catch (IOException _) {
      // The next pass tries again, and the status reports a backlog that stays.
    } finally {
      endedAt = System.nanoTime();
    }
  }
}
