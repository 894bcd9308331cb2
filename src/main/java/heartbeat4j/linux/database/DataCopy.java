package heartbeat4j.linux.database;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.DriverOperation.Outcome;
import heartbeat4j.protocol.replication.model.DriverOperation.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Optional;

/** Replaces the data by a copy of a source, and keeps the former data under another name. */
final class DataCopy {
  private static final long MEBIBYTE = 1 << 20;

  /** A copy needs a tenth more than the databases, and this much for its log. */
  private static final long RESERVE_BYTES = 64 * MEBIBYTE;

  private static final String SIZE_QUERY =
      "SELECT pg_tablespace_size('pg_default') + pg_tablespace_size('pg_global'),"
          + " (SELECT count(*) FROM pg_tablespace WHERE spcname !~ '^pg_')";

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

  private final PostgresqlCluster cluster;
  private final ServerControl control;

  /** The unfinished copy; it is the only directory that the driver ever deletes. */
  private final Path staging;

  DataCopy(PostgresqlCluster cluster, ServerControl control) {
    this.cluster = cluster;
    this.control = control;
    staging = cluster.sibling(".copying");
  }

  /** Says why the data directory cannot be replaced by renaming it. */
  static Optional<String> findObstacle(PostgresqlCluster cluster) throws IOException {
    if (Files.isSymbolicLink(cluster.walDirectory())) {
      return Optional.of(
          cluster.walDirectory() + " is a symbolic link, which a copy cannot reproduce");
    }
    // The owner chooses the path, so root replaces only what that user could have changed.
    Path parent = cluster.parentDirectory();
    if (!cluster.owns(cluster.dataDirectory())
        && !cluster.owns(PathStamp.exists(parent) ? parent : parent.resolve("..").normalize())) {
      return Optional.of(
          cluster.dataDirectory() + " must belong to the server's user; create it, and run chown");
    }
    String escaped = cluster.dataDirectory().toString().replace(" ", "\\040");
    return Files.readAllLines(Path.of("/proc/self/mountinfo"), ISO_8859_1).stream()
        .filter(line -> line.split(" ", 6)[4].equals(escaped))
        .findAny()
        .map(
            _ ->
                cluster.dataDirectory()
                    + " is a mount point, so a copy cannot replace it; use a subdirectory of it");
  }

  Outcome copy(Source source, NodeName self) throws IOException {
    Optional<String> obstacle = findObstacle(cluster);
    if (obstacle.isPresent()) {
      return new Outcome.Failed(obstacle.get());
    }
    if (!PathStamp.exists(cluster.instance().passwordFile())) {
      return new Outcome.Failed(
          "this node has not been set up; run ha replica init postgresql::" + cluster.instance());
    }
    control.removeLeftovers(cluster);
    SourceServer.verify(cluster, source);
    removeStaging();
    createParent();
    requireSpace(source);
    try {
      fetch(source);
      // The server may have been started by hand in the meantime.
      control.removeLeftovers(cluster);
    } catch (IOException e) {
      discardStaging(e);
      throw e;
    }
    Optional<Path> former = swap();
    new DataIdentity(cluster).trust();
    cluster.removeRewindMarker();
    new ManagedSettings(cluster).follow(source.address(), self);
    new ReplicaTimeline(cluster.reloaded()).clear();
    return new Outcome.Done(former.map(it -> "the former data is kept in " + it).orElse(""));
  }

  private void createParent() throws IOException {
    if (!PathStamp.exists(cluster.parentDirectory())) {
      List<String> command = List.of("mkdir", "-m755", cluster.parentDirectory().toString());
      ProgramErrors.outputOf("mkdir", cluster.asOwner(command).run(DataRewind.UNLIMITED));
    }
  }

  private void requireSpace(Source source) throws IOException {
    List<String> row = SourceServer.query(cluster, source.address(), SIZE_QUERY).getFirst();
    if (!row.get(1).equals("0")) {
      throw new IOException(
          "the server at " + source.address() + " has tablespaces, which cannot be copied");
    }
    long needed = neededBytes(Long.parseLong(row.get(0)));
    long free = Files.getFileStore(cluster.parentDirectory()).getUsableSpace();
    if (free < needed) {
      throw new IOException(
          "the copy needs %d MiB in %s, but only %d MiB are free"
              .formatted(needed / MEBIBYTE, cluster.parentDirectory(), free / MEBIBYTE));
    }
  }

  static long neededBytes(long dataBytes) {
    return dataBytes + dataBytes / 10 + RESERVE_BYTES;
  }

  private void fetch(Source source) throws IOException {
    cluster.files().createDirectory(staging, "rwx------");
    ProgramErrors.outputOf(
        "pg_basebackup",
        cluster
            .program(
                "pg_basebackup",
                "--no-password",
                "--checkpoint=fast",
                "--wal-method=stream",
                "--no-manifest",
                "--pgdata=" + staging,
                "--dbname=" + ConnectionStrings.source(cluster.instance(), source.address()))
            .run(DataRewind.UNLIMITED));
    if (ControlData.read(cluster, staging)
        .filter(it -> it.systemId().equals(source.systemId()))
        .isEmpty()) {
      throw new IOException("the copy does not have the system identifier " + source.systemId());
    }
    cluster.write(staging.resolve("standby.signal"), "", PostgresqlCluster.PRIVATE_MODE);
  }

  /** A power failure between the two renames leaves no data directory, and loses nothing. */
  private Optional<Path> swap() throws IOException {
    Path data = cluster.dataDirectory();
    Optional<Path> former = Optional.empty();
    // A rename replaces an empty directory.
    if (cluster.data() != Data.NONE || PathStamp.exists(data.resolve("lost+found"))) {
      former = Optional.of(unusedName());
      cluster.files().rename(data, former.get());
    }
    try {
      cluster.files().rename(staging, data);
    } catch (IOException e) {
      if (former.isPresent()) {
        cluster.files().rename(former.get(), data);
      }
      throw e;
    }
    cluster.files().sync(cluster.parentDirectory());
    return former;
  }

  private Path unusedName() throws IOException {
    String suffix = ".before-" + TIME.format(Instant.now());
    Path path = cluster.sibling(suffix);
    for (int number = 2; PathStamp.exists(path); number++) {
      path = cluster.sibling(suffix + "-" + number);
    }
    return path;
  }

  private void discardStaging(IOException failure) {
    try {
      // The child of pg_basebackup that streams the log survives its killed parent.
      ClusterProcesses.killTransfers(cluster);
      removeStaging();
    } catch (IOException e) {
      // The next copy removes it.
      failure.addSuppressed(e);
    }
  }

  private void removeStaging() throws IOException {
    if (Files.isDirectory(staging, LinkOption.NOFOLLOW_LINKS)) {
      List<String> command =
          List.of("find", staging.toString(), "-xdev", "-mindepth", "1", "-delete");
      ProgramErrors.outputOf("find", cluster.asOwner(command).run(DataRewind.UNLIMITED));
      cluster.files().delete(staging);
    }
  }
}
