package heartbeat4j.linux.database.data;

import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.cluster.ConnectionStrings;
import heartbeat4j.linux.database.cluster.ControlData;
import heartbeat4j.linux.database.cluster.DataIdentity;
import heartbeat4j.linux.database.cluster.DiskLayout;
import heartbeat4j.linux.database.cluster.PathStamp;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.ProgramErrors;
import heartbeat4j.linux.database.cluster.SourceServer;
import heartbeat4j.linux.database.server.ServerControl;
import heartbeat4j.linux.database.settings.ManagedSettings;
import heartbeat4j.linux.database.settings.ReplicaTimeline;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.ShellWords;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.DriverOperation.Outcome;
import heartbeat4j.protocol.replication.model.DriverOperation.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Replaces the data by a copy of a source, and keeps the former data under another name. */
public final class DataCopy {
  private static final long MEBIBYTE = 1 << 20;

  /** A copy needs a tenth more than the databases, and this much for its log. */
  private static final long RESERVE_BYTES = 64 * MEBIBYTE;

  private static final Duration DELETION_MAX = Duration.ofHours(1);
  private static final String FORMER = ".before-";

  private static final String SIZE_QUERY =
      "SELECT pg_tablespace_size('pg_default') + pg_tablespace_size('pg_global'),"
          + " (SELECT count(*) FROM pg_tablespace WHERE spcname !~ '^pg_')";

  private static final DateTimeFormatter TIME =
      DateTimeFormatter.ofPattern("yyyyMMdd'T'HHmmss'Z'").withZone(ZoneOffset.UTC);

  private final PostgresqlCluster cluster;
  private final ServerControl control;
  private final DiskLayout layout;

  /** The unfinished copy; it and its log are the only data that the driver ever deletes. */
  private final Path staging;

  public DataCopy(PostgresqlCluster cluster, ServerControl control) {
    this.cluster = cluster;
    this.control = control;
    layout = new DiskLayout(cluster);
    staging = cluster.sibling(".copying");
  }

  public Outcome copy(Source source, NodeName self) throws IOException {
    requireSupportedLayout();
    if (!PathStamp.exists(cluster.instance().passwordFile())) {
      return new Outcome.Failed(
          "this node has not been set up; run ha replica init postgresql::" + cluster.instance());
    }
    control.removeLeftovers(cluster);
    SourceServer.verify(cluster, source);
    removeStaging();
    createParent();
    requireSpace(source);
    HostFiles hostFiles = HostFiles.of(cluster);
    hostFiles.unlock(/* forRewind= */ false);
    try {
      fetch(source);
      // A volume may have been mounted, or the server started by hand, in the meantime.
      requireSupportedLayout();
      control.removeLeftovers(cluster);
      if (cluster.owns(cluster.dataDirectory()) && !cluster.systemId().equals(source.systemId())) {
        hostFiles.mergeSettingsInto(staging);
      }
    } catch (IOException e) {
      throw discardStaging(e);
    }
    String formerLog =
        DiskLayout.logOf(cluster.dataDirectory()).map(it -> ", and its log in " + it).orElse("");
    Optional<Path> former = swap(hostFiles);
    List<String> kept = hostFiles.putBack();
    new DataIdentity(cluster).setTrusted(true);
    cluster.removeRewindMarker();
    new ManagedSettings(cluster).follow(source.address(), self);
    new ReplicaTimeline(cluster.reloaded()).clear();
    List<String> remarks = new ArrayList<>(adoptForeignKey(kept, source).stream().toList());
    former.ifPresent(it -> remarks.add("the former data is kept in " + it + formerLog));
    return new Outcome.Done(String.join("; ", remarks));
  }

  private void requireSupportedLayout() throws IOException {
    Optional<String> obstacle = layout.findObstacleToCopy();
    if (obstacle.isPresent()) {
      throw new IOException(obstacle.get());
    }
  }

  private void createParent() throws IOException {
    if (!PathStamp.exists(cluster.parentDirectory())) {
      cluster.files().createDirectory(cluster.parentDirectory(), "rwxr-xr-x");
    }
  }

  private void requireSpace(Source source) throws IOException {
    List<String> row = SourceServer.query(cluster, source.address(), SIZE_QUERY).getFirst();
    if (!row.get(1).equals("0")) {
      throw new IOException(
          "the server at %s has tablespaces, which cannot be copied; ha status shows the remedy"
              .formatted(source.address()));
    }
    Optional<String> shortage = findShortage(neededBytes(Long.parseLong(row.get(0))));
    if (shortage.isPresent()) {
      throw new IOException(shortage.get() + describeDeletable());
    }
  }

  private Optional<String> findShortage(long dataBytes) throws IOException {
    Path logParent = layout.logParent().orElse(cluster.parentDirectory());
    return findShortage(cluster.parentDirectory(), dataBytes)
        .or(() -> findShortage(logParent, RESERVE_BYTES));
  }

  private static Optional<String> findShortage(Path directory, long needed) {
    long free = directory.toFile().getUsableSpace();
    return Optional.of(
            "the copy needs %d MiB in %s, but only %d MiB are free"
                .formatted(needed / MEBIBYTE, directory, free / MEBIBYTE))
        .filter(_ -> free < needed);
  }

  /** The rules have just confirmed that the record does not name this node. */
  private String describeDeletable() throws IOException {
    Path data = cluster.dataDirectory();
    StringBuilder paths = new StringBuilder();
    for (Path it : cluster.files().list(cluster.parentDirectory())) {
      if (it.equals(data) || it.toString().startsWith(data + FORMER)) {
        // The rest of the data directory is small, and includes this host's files.
        (it.equals(data) ? Stream.of("global", "base", "pg_wal").map(it::resolve) : Stream.of(it))
            .filter(Files::exists)
            .forEach(part -> paths.append(' ').append(ShellWords.quoteArgument(part.toString())));
        Optional<Path> log = DiskLayout.logOf(it);
        // That user could link anything, and root runs the command.
        if (log.isPresent() && cluster.owns(log.get())) {
          paths.append(' ').append(ShellWords.quoteArgument(log.get().toString()));
        }
      }
    }
    return paths.isEmpty()
        ? "; make room, and copy again"
        : "; the cluster needs none of this node's present or former data, so unless you do, delete"
            + " it and copy again; run: rm -r"
            + paths;
  }

  public static long neededBytes(long dataBytes) {
    return dataBytes + dataBytes / 10 + RESERVE_BYTES;
  }

  private void fetch(Source source) throws IOException {
    cluster.files().createDirectory(staging, "rwx------");
    List<String> options =
        new ArrayList<>(
            List.of(
                "--no-password",
                "--checkpoint=fast",
                "--wal-method=stream",
                "--no-slot",
                "--no-manifest",
                "--no-clean",
                "--pgdata=" + staging,
                "--dbname=" + ConnectionStrings.source(cluster.instance(), source.address())));
    // The former data keeps its own log, because two directories cannot be renamed at once.
    Optional<Path> logParent = layout.logParent();
    if (logParent.isPresent()) {
      String name = cluster.instance().name() + ".";
      options.add("--waldir=" + withTime(logParent.get().resolve(name)));
    }
    ProgramErrors.outputOf(
        "pg_basebackup",
        cluster.program("pg_basebackup", options.toArray(String[]::new)).run(DataRewind.UNLIMITED));
    if (logParent.isPresent()) {
      cluster.files().sync(logParent.get());
    }
    if (ControlData.read(cluster, staging)
        .filter(it -> it.systemId().equals(source.systemId()))
        .isEmpty()) {
      throw new IOException("the copy does not have the system identifier " + source.systemId());
    }
    cluster.write(staging.resolve("standby.signal"), "", PostgresqlCluster.PRIVATE_MODE);
  }

  /** A power failure between the two renames leaves no data directory, and loses nothing. */
  private Optional<Path> swap(HostFiles hostFiles) throws IOException {
    Path data = cluster.dataDirectory();
    Optional<Path> former = Optional.empty();
    hostFiles.setAside(/* forRewind= */ false);
    // A rename replaces an empty directory.
    if (cluster.data() != Data.NONE || PathStamp.exists(data.resolve("lost+found"))) {
      former = Optional.of(withTime(cluster.sibling(FORMER)));
      cluster.files().rename(data, former.get());
      hostFiles.linkInto(former.get());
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

  private Optional<String> adoptForeignKey(List<String> kept, Source source) throws IOException {
    Path data = cluster.dataDirectory();
    Path key = data.resolve(cluster.readConfig().value("ssl_key_file").orElse("server.key"));
    if (!key.startsWith(data)
        || !Files.isRegularFile(key)
        || kept.contains(data.relativize(key).getName(0).toString())) {
      return Optional.empty();
    }
    // The server accepts a key that its group can read only if it belongs to root, as no copy does.
    cluster.asOwner(List.of("chmod", "go=", key.toString())).run(DataRewind.UNLIMITED);
    return Optional.of(
        ("this node had no %s, and now has the TLS key of the server at %s; install its own key"
                + " and certificate, and reload PostgreSQL")
            .formatted(key, source.address()));
  }

  /** Returns a name that is not in use. */
  private static Path withTime(Path prefix) throws IOException {
    String name = prefix + TIME.format(Instant.now());
    Path path = Path.of(name);
    for (int number = 2; PathStamp.exists(path); number++) {
      path = Path.of(name + "-" + number);
    }
    return path;
  }

  /** Returns the failure to report. The log that arrives during a copy can fill the disk. */
  private IOException discardStaging(IOException failure) {
    try {
      boolean full = findShortage(RESERVE_BYTES).isPresent();
      // The child of pg_basebackup that streams the log survives its killed parent.
      ClusterProcesses.killTransfers(cluster);
      removeStaging();
      return full ? new IOException(failure.getMessage() + describeDeletable(), failure) : failure;
    } catch (IOException e) {
      // The next copy removes it.
      failure.addSuppressed(e);
      return failure;
    }
  }

  private void removeStaging() throws IOException {
    if (Files.isDirectory(staging, LinkOption.NOFOLLOW_LINKS)) {
      Optional<Path> log = DiskLayout.logOf(staging).filter(Files::exists);
      if (log.isPresent() && !log.equals(DiskLayout.logOf(cluster.dataDirectory()))) {
        removeTree(log.get());
      }
      removeTree(staging);
    }
  }

  private void removeTree(Path directory) throws IOException {
    List<String> command =
        List.of("find", directory.toString(), "-xdev", "-mindepth", "1", "-delete");
    ProgramErrors.outputOf("find", cluster.asOwner(command).run(DELETION_MAX));
    cluster.files().delete(directory);
  }
}
