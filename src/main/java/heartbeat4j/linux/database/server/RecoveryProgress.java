package heartbeat4j.linux.database.server;

import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.cluster.Postmaster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Measures the work of a server that does not answer, by the CPU time of the processes that replay
 * the log and write checkpoints. A hanging disk or a stopped process uses none.
 */
public final class RecoveryProgress {
  /** No sample is taken during an ordinary start or promotion, which ends sooner. */
  private static final Duration INTERVAL = Duration.ofSeconds(2);

  private Optional<ClusterProcesses.Entry> replayer = Optional.empty();
  private List<ClusterProcesses.Entry> workers = List.of();
  private long sampledAt = System.nanoTime();
  private long ticks;

  /** How many samples in a row have had the present value. */
  private int equalSamples;

  /** Called while the server is stopped, or shows its progress otherwise. */
  public void reset() {
    sampledAt = System.nanoTime();
    equalSamples = 0;
  }

  public void sample(Postmaster postmaster) throws IOException {
    if (System.nanoTime() - sampledAt < INTERVAL.toNanos()) {
      return;
    }
    sampledAt = System.nanoTime();
    if (replayer.isEmpty() || !replayer.get().isAlive()) {
      replayer =
          ClusterProcesses.childrenOf(postmaster, ClusterProcesses.STARTUP).stream().findFirst();
      workers =
          new ArrayList<>(ClusterProcesses.childrenOf(postmaster, ClusterProcesses.CHECKPOINTER));
      replayer.ifPresent(workers::add);
    }
    long before = ticks;
    ticks = ClusterProcesses.cpuTicksOf(workers);
    equalSamples = ticks == before ? equalSamples + 1 : 1;
  }

  public long ticks() {
    return ticks;
  }

  /** Whether the replay has begun, and has had nothing to do between the last two samples. */
  public boolean isIdle() {
    return equalSamples > 1 && replayer.isPresent();
  }
}
