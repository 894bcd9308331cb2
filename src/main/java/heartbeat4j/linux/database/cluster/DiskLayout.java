package heartbeat4j.linux.database.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Where a cluster's data and log are. If pg_wal is a symbolic link, the parent of its target is the
 * <i>log parent</i>, in which each copy gets a new log directory.
 */
public record DiskLayout(PostgresqlCluster cluster) {
  /** The file in the configuration directory that names the parent of a copy's log directory. */
  public static final String LOG_PARENT_FILE = "heartbeat.waldir";

  public static final String SUPPORTED_LAYOUT =
      "keep the data in a subdirectory of one volume; for a volume of the log, make pg_wal a"
          + " symbolic link to a subdirectory of it";

  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  /** The target of a data directory's pg_wal, if that is a link. It need not exist. */
  public static Optional<Path> logOf(Path data) throws IOException {
    Path link = data.resolve("pg_wal");
    if (!Files.isSymbolicLink(link)) {
      return Optional.empty();
    }
    return Optional.of(
        PathStamp.exists(link)
            ? link.toRealPath()
            : data.resolve(Files.readSymbolicLink(link)).normalize());
  }

  /** The link decides; without one, the file that {@link #recordLogParent} or the setup wrote. */
  public Optional<Path> logParent() throws IOException {
    Optional<Path> linked = linkedLogParent();
    return linked.isPresent() ? linked : recordedLogParent();
  }

  private Optional<Path> linkedLogParent() throws IOException {
    return logOf(cluster.dataDirectory()).map(Path::getParent);
  }

  private Optional<Path> recordedLogParent() throws IOException {
    return cluster.read(logParentFile()).map(it -> Path.of(it.strip())).filter(Path::isAbsolute);
  }

  private Path logParentFile() {
    return cluster.instance().configDirectory().resolve(LOG_PARENT_FILE);
  }

  /** The link is lost when the operator deletes the data before a copy. */
  public void recordLogParent() throws IOException {
    Optional<Path> linked = linkedLogParent();
    if (linked.isEmpty()) {
      cluster.files().delete(logParentFile());
    } else if (!linked.equals(recordedLogParent())) {
      cluster.write(logParentFile(), linked.get() + "\n", PostgresqlCluster.PUBLIC_MODE);
    }
  }

  /** The target of pg_wal if it does not exist, usually because its volume is not mounted. */
  public Optional<Path> findMissingLog() throws IOException {
    return logOf(cluster.dataDirectory()).filter(Files::notExists);
  }

  /**
   * The bytes in a directory, without any pg_wal below it. The exit code is ignored, because du
   * fails for a file that the server removes meanwhile.
   */
  public long sizeOf(Path directory) throws IOException {
    List<String> command =
        List.of("env", "-C", directory.toString(), "du", "-sb", "--exclude=./pg_wal", ".");
    String output = cluster.asOwner(command).run(TIMEOUT).output();
    return output.isEmpty() ? 0 : Long.parseLong(output.split("\t", 2)[0]);
  }

  /** Says why a copy cannot replace the data by renaming it, and how to change that. */
  public Optional<String> findObstacleToCopy() throws IOException {
    Optional<String> mount = findMountInTheWay();
    if (mount.isPresent()) {
      return Optional.of(mount.get() + ", which a copy cannot replace; " + SUPPORTED_LAYOUT);
    }
    // The owner chooses the path, so root replaces only what that user could have changed.
    Path data = cluster.dataDirectory();
    Path parent = cluster.parentDirectory();
    if (!cluster.owns(data)
        && !cluster.owns(PathStamp.exists(parent) ? parent : parent.resolve("..").normalize())) {
      return Optional.of(data + " must belong to the server's user; create it, and run chown");
    }
    Optional<Path> missing = findMissingLog();
    if (missing.isPresent()) {
      return Optional.of(
          "pg_wal leads to %s, which is missing; mount its volume or, if the log is lost, create it"
              .formatted(missing.get()));
    }
    Optional<Path> logParent = logParent();
    return logParent.isPresent() ? findObstacleToLogIn(logParent.get()) : Optional.empty();
  }

  private Optional<String> findObstacleToLogIn(Path parent) throws IOException {
    if (parent.startsWith(cluster.dataDirectory())) {
      return Optional.of("pg_wal leads to a directory in " + parent + "; move it out of the data");
    }
    return cluster.asOwner(List.of("test", "-w", parent.toString())).run(TIMEOUT).succeeded()
        ? Optional.empty()
        : Optional.of(
            ("the server's user cannot create the log directory of a copy in %s; mount its volume,"
                    + " and give that directory to that user with chown")
                .formatted(parent));
  }

  /** A mount would move aside with the former data, and cover the new data after the next boot. */
  public Optional<String> findMountInTheWay() throws IOException {
    String data = escape(cluster.dataDirectory());
    Optional<String> log = logOf(cluster.dataDirectory()).map(DiskLayout::escape);
    return new String(Files.readAllBytes(Path.of("/proc/self/mountinfo")), UTF_8)
        .lines()
        .map(line -> line.split(" ", 6)[4])
        .filter(it -> (it + "/").startsWith(data + "/") || log.equals(Optional.of(it)))
        .findFirst()
        .map(it -> it + " is a mount point");
  }

  /** As the kernel writes it in the list of mounts. */
  private static String escape(Path path) {
    return path.toString().replace("\\", "\\134").replace(" ", "\\040").replace("\t", "\\011");
  }
}
