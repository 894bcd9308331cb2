package heartbeat4j.linux.database.server;

import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.replication.model.DatabaseState;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Times a durable write on the disks of the data and of the log, in the background. A disk stalls
 * while that write is outstanding and the device completes no other. Without a block device, as on
 * NFS or btrfs, the server's own progress stands in for the device's.
 */
public final class DiskProbe {
  public static final Duration HANG_TIME = DatabaseState.DISK_HANG_TIME;
  private static final Duration INTERVAL = Duration.ofSeconds(4);

  private static final List<String> DIRECTORIES = List.of("global", "pg_wal/archive_status");

  private final Path statistics;
  private volatile Optional<PostgresqlCluster> cluster = Optional.empty();
  private volatile Object serverProgress = "";

  /** The directory of the outstanding write, and its device number once that is known. */
  private volatile Optional<Path> directory = Optional.empty();

  private volatile long device;
  private Optional<Thread> worker = Optional.empty();
  private long startedAt = System.nanoTime() - INTERVAL.toNanos();
  private long progressAt;
  private Optional<Object> progress = Optional.empty();

  /** The file has the format of /proc/diskstats. */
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
      worker = cluster.flatMap(it -> Threads.tryStart("database disks", () -> write(it)));
    }
  }

  /** It changes only the time of a directory, which no backup, restore or inspection minds. */
  private void write(PostgresqlCluster current) {
    device = 0;
    try {
      for (String name : DIRECTORIES) {
        Path path = current.dataDirectory().resolve(name);
        directory = Optional.of(path);
        long previous = device;
        device = 0;
        device = (Long) Files.getAttribute(path, "unix:dev");
        if (device != previous) {
          current.files().touch(path);
        }
      }
    } catch (IOException _) {
      // A disk that fails a write does not hang, and the server exits at its own next write.
    } finally {
      directory = Optional.empty();
    }
  }

  /** Makes the same writes on the caller's thread, which thus hangs as long as a disk does. */
  public void awaitWrites() {
    try {
      for (String name : DIRECTORIES) {
        PostgresqlCluster current = cluster.orElseThrow(IOException::new);
        current.files().touch(current.dataDirectory().resolve(name));
      }
    } catch (IOException _) {
      // The other checks report data that is missing or cannot be written.
    }
  }

  public synchronized boolean hasStalledFor(Duration time) {
    if (directory.isEmpty()) {
      return false;
    }
    Object current = countWrites().orElse(serverProgress);
    if (progress.filter(it -> !it.equals(current)).isPresent()) {
      progressAt = System.nanoTime();
    }
    progress = Optional.of(current);
    return System.nanoTime() - progressAt >= time.toNanos();
  }

  /** A line has the major and minor number, and the written sectors in its tenth field. */
  private Optional<Object> countWrites() {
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
        .formatted(directory.map(Path::getParent).orElse(Path.of("its disk")));
  }
}
