package heartbeat4j.linux.database.server;

import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.replication.model.DatabaseState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;

/**
 * Times a durable write on the disks of the data and of the log, in the background. A disk stalls
 * while that write is outstanding and the device completes no other. Without a block device, as on
 * NFS or btrfs, the server's own progress stands in for the device's.
 */
public final class DiskProbe {
  public static final Duration HANG_TIME = DatabaseState.DISK_HANG_TIME;
  public static final Path STATISTICS = Path.of("/proc/diskstats");
  private static final Duration INTERVAL = Duration.ofSeconds(4);

  private static final List<String> DIRECTORIES = List.of("global", "pg_wal/archive_status");

  private final Path statistics;
  private volatile Optional<PostgresqlCluster> cluster = Optional.empty();
  private volatile Object serverProgress = "";

  private volatile Optional<Write> outstanding = Optional.empty();
  private Optional<Thread> worker = Optional.empty();
  private long startedAt = System.nanoTime() - INTERVAL.toNanos();
  private long progressAt;
  private Optional<Object> progress = Optional.empty();

  /** The number of the device is 0 until it is known. */
  private record Write(Path directory, long device) {}

  /** The file has the format of {@link #STATISTICS}. */
  public DiskProbe(Path statistics) {
    this.statistics = statistics;
  }

  public void watch(PostgresqlCluster current) {
    cluster = Optional.of(current);
  }

  public void recordProgress(DatabaseState state) {
    serverProgress = List.of(state.logEnd(), state.progress());
  }

  public synchronized void startIfDue() {
    if (System.nanoTime() - startedAt >= INTERVAL.toNanos()
        && worker.filter(it -> !Threads.hasEnded(it)).isEmpty()) {
      startedAt = System.nanoTime();
      progressAt = startedAt;
      progress = Optional.empty();
      Runnable work = () -> write(it -> outstanding = it);
      worker = cluster.flatMap(_ -> Threads.tryStart("database disks", work));
    }
  }

  /** Makes the same writes on the caller's thread, which thus hangs as long as a disk does. */
  public void awaitWrites() {
    write(_ -> {});
  }

  /** It changes only the time of a directory, which no backup, restore or inspection minds. */
  private void write(Consumer<Optional<Write>> report) {
    try {
      PostgresqlCluster current = cluster.orElseThrow(IOException::new);
      Set<Long> devices = new HashSet<>();
      for (String name : DIRECTORIES) {
        Path path = current.dataDirectory().resolve(name);
        report.accept(Optional.of(new Write(path, 0)));
        long device = (Long) Files.getAttribute(path, "unix:dev");
        if (devices.add(device)) {
          report.accept(Optional.of(new Write(path, device)));
          current.files().touch(path);
        }
      }
    } catch (IOException _) {
      // A disk that fails a write does not hang, and the server exits at its own next write.
    } finally {
      report.accept(Optional.empty());
    }
  }

  public synchronized boolean hasStalledFor(Duration time) {
    Optional<Write> write = outstanding;
    if (write.isEmpty()) {
      return false;
    }
    Object current = countWrites(write.get().device).orElse(serverProgress);
    if (progress.filter(it -> !it.equals(current)).isPresent()) {
      progressAt = System.nanoTime();
    }
    progress = Optional.of(current);
    return System.nanoTime() - progressAt >= time.toNanos();
  }

  /** A line has the major and minor number, and the written sectors in its tenth field. */
  private Optional<Object> countWrites(long device) {
    String major = Long.toString((device >> 8) & 0xfff);
    String minor = Long.toString((device & 0xff) | ((device >> 12) & 0xfff00));
    try {
      for (String line : Files.readAllLines(statistics)) {
        String[] fields = line.strip().split(" +", 11);
        if (fields[0].equals(major) && fields[1].equals(minor) && !fields[9].equals("0")) {
          return Optional.of(fields[9]);
        }
      }
    } catch (IOException _) {
      // Some containers hide the file.
    }
    return Optional.empty();
  }

  public String describeStall() {
    return "a write to %s does not return"
        .formatted(outstanding.map(it -> it.directory.getParent()).orElse(Path.of("its disk")));
  }
}
