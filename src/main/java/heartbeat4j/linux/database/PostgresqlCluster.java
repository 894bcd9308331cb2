package heartbeat4j.linux.database;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import heartbeat4j.linux.DurableFile;
import heartbeat4j.linux.HelperProcess;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.SecureDirectoryStream;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/**
 * A configured cluster: its files, and the means to act as its owner.
 *
 * @param dataDirectory without symbolic links; it need not exist
 */
record PostgresqlCluster(
    PostgresqlInstance instance,
    PostgresqlConfig config,
    Path dataDirectory,
    int userId,
    int groupId) {
  static final String PUBLIC_MODE = "rw-r--r--";
  static final String PRIVATE_MODE = "rw-------";

  /** The control file begins with the system identifier, two version numbers and the state. */
  private static final int CONTROL_STATE_OFFSET = 16;

  private static final int CONTROL_HEADER_BYTES = CONTROL_STATE_OFFSET + Integer.BYTES;

  /** DB_SHUTDOWNED_IN_RECOVERY and DB_IN_ARCHIVE_RECOVERY. */
  private static final Set<Integer> REPLICA_STATES = Set.of(2, 5);

  /** DB_SHUTDOWNED and DB_SHUTDOWNED_IN_RECOVERY. */
  private static final Set<Integer> SHUT_DOWN_STATES = Set.of(1, 2);

  private static final Duration SHOW_TIMEOUT = Duration.ofSeconds(20);

  /** Empty if PostgreSQL is not installed, or the cluster has no configuration. */
  static Optional<PostgresqlCluster> load(PostgresqlInstance instance) throws IOException {
    if (!instance.isInstalled() || !PathStamp.exists(instance.configFile())) {
      return Optional.empty();
    }
    PostgresqlConfig config = PostgresqlConfig.read(instance.configFile());
    Path data =
        config
            .value("data_directory")
            .map(Path::of)
            .filter(it -> it.isAbsolute() && it.getNameCount() > 0)
            .orElseThrow(() -> new IOException(instance.configFile() + " has no data_directory"));
    boolean exists = PathStamp.exists(data);
    Map<String, Object> owner =
        Files.readAttributes(exists ? data : instance.configFile(), "unix:uid,gid");
    if (owner.get("uid").equals(0)) {
      // An empty directory that the operator has created, or an unused mount point.
      owner = Files.readAttributes(instance.configFile(), "unix:uid,gid");
    }
    if (owner.get("uid").equals(0)) {
      throw new IOException("cluster " + instance + " belongs to root, which PostgreSQL refuses");
    }
    // Otherwise the configuration's owner could choose as whom the programs run.
    List<Object> configOwners =
        List.of(
            Files.getAttribute(instance.configFile(), "unix:uid"),
            Files.getAttribute(instance.configDirectory(), "unix:uid"));
    if (!configOwners.contains(0) && !configOwners.contains(owner.get("uid"))) {
      throw new IOException(data + " and " + instance.configFile() + " have different owners");
    }
    return Optional.of(
        new PostgresqlCluster(
            instance,
            config,
            exists ? data.toRealPath() : data,
            (Integer) owner.get("uid"),
            (Integer) owner.get("gid")));
  }

  static PostgresqlCluster require(PostgresqlInstance instance) throws IOException {
    return load(instance).orElseThrow(() -> new IOException(describeAbsence(instance)));
  }

  static String describeAbsence(PostgresqlInstance instance) {
    return instance.isInstalled()
        ? "cluster %s does not exist; run pg_createcluster %d %s"
            .formatted(instance, instance.version(), instance.name())
        : "PostgreSQL %d is not installed".formatted(instance.version());
  }

  /** This cluster with its present configuration. */
  PostgresqlCluster reloaded() throws IOException {
    return require(instance);
  }

  int port() throws IOException {
    return (int) config.number("port", 5432);
  }

  Path controlFile() {
    return dataDirectory.resolve("global/pg_control");
  }

  Path walDirectory() {
    return dataDirectory.resolve("pg_wal");
  }

  Path standbySignal() {
    return dataDirectory.resolve("standby.signal");
  }

  /** It exists from a rewind or copy until the server first starts. */
  Path backupLabel() {
    return dataDirectory.resolve("backup_label");
  }

  /** It is outside the data directory, in which pg_rewind removes unknown files. */
  Path rewindMarker() {
    return sibling(".rewinding");
  }

  Path sibling(String suffix) {
    return dataDirectory.resolveSibling(dataDirectory.getFileName() + suffix);
  }

  Path parentDirectory() {
    return Objects.requireNonNull(dataDirectory.getParent());
  }

  /** The role of the data, without a test of whether its files are intact. */
  Data data() throws IOException {
    if (!PathStamp.exists(controlFile())) {
      return isEmpty() ? Data.NONE : Data.DAMAGED;
    }
    // A rewind creates the signal before it removes the marker, and removes the signal only while
    // the marker exists. The second test covers a rewind that begins during this method.
    if (PathStamp.exists(rewindMarker())) {
      return Data.DAMAGED;
    }
    if (PathStamp.exists(standbySignal())) {
      return Data.REPLICA;
    }
    Data data = isInRecovery() ? Data.REPLICA : Data.PRIMARY;
    return PathStamp.exists(rewindMarker()) ? Data.DAMAGED : data;
  }

  /**
   * A promotion removes standby.signal before it begins the new timeline. After a crash in between,
   * the server would continue its former primary's timeline, so the control file decides.
   */
  private boolean isInRecovery() throws IOException {
    return hasControlState(REPLICA_STATES);
  }

  /** Whether the checkpoint of a shutdown is complete. */
  boolean isShutDown() throws IOException {
    return hasControlState(SHUT_DOWN_STATES);
  }

  private boolean hasControlState(Set<Integer> states) throws IOException {
    ByteBuffer header = readControlHeader();
    return header.remaining() == CONTROL_HEADER_BYTES
        && states.contains(header.getInt(CONTROL_STATE_OFFSET));
  }

  private boolean isEmpty() throws IOException {
    try (Stream<Path> files = Files.list(dataDirectory)) {
      return files.allMatch(it -> it.endsWith("lost+found"));
    } catch (NoSuchFileException _) {
      return true;
    }
  }

  /** The first field of the control file in every version; empty without that file. */
  String systemId() throws IOException {
    ByteBuffer header = readControlHeader();
    return header.remaining() < Long.BYTES ? "" : Long.toUnsignedString(header.getLong());
  }

  private ByteBuffer readControlHeader() throws IOException {
    try (InputStream file = Files.newInputStream(controlFile())) {
      return ByteBuffer.wrap(file.readNBytes(CONTROL_HEADER_BYTES)).order(ByteOrder.nativeOrder());
    } catch (NoSuchFileException _) {
      return ByteBuffer.allocate(0);
    }
  }

  /** One of PostgreSQL's programs, run as the owner. */
  HelperProcess program(String name, String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(instance.programDirectory().resolve(name).toString());
    command.addAll(List.of(arguments));
    return asOwner(command);
  }

  /**
   * Lets the server's program read the configuration, as it does at a start, and print one value.
   */
  HelperProcess.Result showSetting(String name) throws IOException {
    return program(
            "postgres",
            "-C",
            name,
            "-D",
            dataDirectory.toString(),
            "--config_file=" + instance.configFile())
        .run(SHOW_TIMEOUT);
  }

  /** The working directory lets {@link ClusterProcesses} recognise the process. */
  HelperProcess asOwner(List<String> command) {
    List<String> words = new ArrayList<>();
    words.addAll(List.of("setpriv", "--reuid=" + userId, "--regid=" + groupId, "--init-groups"));
    words.addAll(List.of("env", "-i", "-C", instance.configDirectory().toString()));
    words.addAll(List.of("LC_ALL=C", "PATH=/usr/bin:/bin"));
    words.addAll(command);
    return HelperProcess.of(words);
  }

  /**
   * Replaces a file atomically and durably, for the owner. Each character stands for one byte. The
   * owner can write to these directories, so no symbolic link is followed.
   */
  void write(Path file, String content, String mode) throws IOException {
    replace(file, content, mode);
    sync(Objects.requireNonNull(file.getParent()));
  }

  /** As {@link #write}, but a power failure may undo it. */
  void replace(Path file, String content, String mode) throws IOException {
    Path parent = Objects.requireNonNull(file.getParent());
    try (SecureDirectoryStream<Path> directory = OwnerDirectories.open(this, parent)) {
      if (!isPrepared(file, content)) {
        prepareWrite(file, content, mode);
      }
      directory.move(parent.relativize(preparedPath(file)), directory, parent.relativize(file));
    }
  }

  private static boolean isPrepared(Path file, String content) throws IOException {
    Path prepared = preparedPath(file);
    return Files.isRegularFile(prepared, NOFOLLOW_LINKS)
        && read(prepared).equals(Optional.of(content));
  }

  /** Does the part of a write that needs free space. A later write of that content only renames. */
  void prepareWrite(Path file, String content, String mode) throws IOException {
    Path parent = Objects.requireNonNull(file.getParent());
    Path temporary = DurableFile.temporaryPath(file);
    Path temporaryName = parent.relativize(temporary);
    try (SecureDirectoryStream<Path> directory = OwnerDirectories.open(this, parent)) {
      if (Files.exists(temporary, NOFOLLOW_LINKS)) {
        directory.deleteFile(temporaryName);
      }
      try (FileChannel channel =
          (FileChannel)
              directory.newByteChannel(
                  temporaryName,
                  Set.of(StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE),
                  PosixFilePermissions.asFileAttribute(
                      PosixFilePermissions.fromString(PRIVATE_MODE)))) {
        ByteBuffer bytes = ISO_8859_1.encode(content);
        while (bytes.hasRemaining()) {
          channel.write(bytes);
        }
        giveToOwner(temporary, mode);
        channel.force(true);
      }
      directory.move(temporaryName, directory, parent.relativize(preparedPath(file)));
    }
  }

  /** Only a complete and flushed file gets this name. */
  static Path preparedPath(Path file) {
    return file.resolveSibling("." + file.getFileName() + ".prepared");
  }

  /** The counterpart of {@link #write}; empty if the file does not exist. */
  static Optional<String> read(Path file) throws IOException {
    try (InputStream input = Files.newInputStream(file, NOFOLLOW_LINKS)) {
      return Optional.of(new String(input.readAllBytes(), ISO_8859_1));
    } catch (NoSuchFileException _) {
      return Optional.empty();
    }
  }

  /** False if the path does not exist. */
  boolean owns(Path path) throws IOException {
    return PathStamp.exists(path) && Files.getAttribute(path, "unix:uid").equals(userId);
  }

  void giveToOwner(Path path, String mode) throws IOException {
    Files.getFileAttributeView(path, PosixFileAttributeView.class, NOFOLLOW_LINKS)
        .setPermissions(PosixFilePermissions.fromString(mode));
    Files.setAttribute(path, "unix:gid", groupId, NOFOLLOW_LINKS);
    Files.setAttribute(path, "unix:uid", userId, NOFOLLOW_LINKS);
  }

  void createStandbySignal() throws IOException {
    if (!PathStamp.exists(standbySignal())) {
      write(standbySignal(), "", PRIVATE_MODE);
    }
  }

  /** It belongs to root, because the directory around the data may do so too. */
  void createRewindMarker() throws IOException {
    Files.writeString(
        rewindMarker(),
        "The data is unusable, because pg_rewind has not finished.\n",
        StandardOpenOption.CREATE_NEW,
        StandardOpenOption.SYNC);
    sync(parentDirectory());
  }

  void removeRewindMarker() throws IOException {
    Files.deleteIfExists(rewindMarker());
    sync(parentDirectory());
  }

  static void sync(Path path) throws IOException {
    try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
      channel.force(true);
    }
  }
}
