package heartbeat4j.linux.database.cluster;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/**
 * A running server's main process, as postmaster.pid describes it.
 *
 * @param socketDirectory empty if it has no Unix socket yet
 * @param status such as "starting"; empty if it is unknown
 * @param version the major version
 */
public record Postmaster(
    ClusterProcesses.Entry process, int port, String socketDirectory, String status, int version) {
  /** Whether it has finished its start, and has not begun to shut down. */
  public boolean ready() {
    return status.equals("ready");
  }

  public boolean isStopping() {
    return status.equals("stopping");
  }

  public static Path pidFile(PostgresqlCluster cluster) {
    return cluster.dataDirectory().resolve("postmaster.pid");
  }

  /** Empty if the file is missing or stale, or belongs to a server in single-user mode. */
  public static Optional<Postmaster> find(PostgresqlCluster cluster) throws IOException {
    List<String> lines;
    try {
      lines = cluster.read(pidFile(cluster)).orElse("").lines().toList();
    } catch (AccessDeniedException _) {
      // No server has written it: root has copied it there.
      return Optional.empty();
    }
    long pid = number(lines, 0);
    Optional<ClusterProcesses.Entry> process =
        pid > 1 ? ClusterProcesses.Entry.of(pid) : Optional.empty();
    if (process.isEmpty()
        || process.get().killed()
        || !ClusterProcesses.SERVER_NAMES.contains(process.get().name())
        || !process.get().worksIn(cluster.dataDirectory(), true)) {
      return Optional.empty();
    }
    return Optional.of(
        new Postmaster(
            process.get(),
            number(lines, 3),
            line(lines, 4),
            line(lines, 7),
            cluster.instance().version()));
  }

  private static int number(List<String> lines, int index) {
    try {
      return Integer.parseInt(line(lines, index));
    } catch (NumberFormatException _) {
      return 0;
    }
  }

  private static String line(List<String> lines, int index) {
    return index < lines.size() ? lines.get(index).strip() : "";
  }
}
