package heartbeat4j.linux.database.cluster;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;

import heartbeat4j.linux.DurableFile;
import heartbeat4j.linux.FileUser;
import heartbeat4j.linux.HelperProcess;
import heartbeat4j.protocol.model.ShellWords;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/**
 * A configured cluster: its files, and the means to act as its owner.
 *
 * @param dataDirectory without symbolic links; it need not exist
 */
public record PostgresqlCluster(
    PostgresqlInstance instance, PostgresqlConfig config, Path dataDirectory, FileUser owner) {
  public static final String PUBLIC_MODE = "rw-r--r--";
  public static final String PRIVATE_MODE = "rw-------";

  /** The control file begins with the system identifier, two version numbers and the state. */
  private static final int CONTROL_STATE_OFFSET = 16;

  private static final int CONTROL_HEADER_BYTES = CONTROL_STATE_OFFSET + Integer.BYTES;

  /** DB_SHUTDOWNED_IN_RECOVERY and DB_IN_ARCHIVE_RECOVERY. */
  private static final Set<Integer> REPLICA_STATES = Set.of(2, 5);

  /** DB_SHUTDOWNED and DB_SHUTDOWNED_IN_RECOVERY. */
  private static final Set<Integer> SHUT_DOWN_STATES = Set.of(1, 2);

  /** Tells the driver's recovery.signal from an operator's, if a power failure leaves it behind. */
  private static final String NEW_TIMELINE_SIGNAL = "# heartbeat begins a new timeline.\n";

  /** It ends a rewind or copy whose source hangs; their duration has no limit otherwise. */
  private static final Duration IDLE_MAX = Duration.ofMinutes(10);

  /**
   * Runs a command with the environment that pg_ctlcluster gives the server, but with English
   * messages. The owner reads the file, because its variables may be secret or harmful to root.
   */
  private static final String SERVER_ENVIRONMENT =
      """
      my ($version, $name, $data, $language) = splice @ARGV, 0, 4;
      %ENV = (read_cluster_conf_file($version, $name, 'environment'), PGDATA => $data);
      $ENV{LANG} = delete $ENV{LC_ALL} || $ENV{LANG} || $language || 'C';
      $ENV{LC_MESSAGES} = 'C';
      $ENV{PATH} .= ':/usr/bin:/bin' if exists $ENV{PATH};
      exec { $ARGV[0] } @ARGV or die "$ARGV[0]: $!\\n";
      """;

  /** The same for a named layout, whose file "environment" is a shell script. */
  private static final String NAMED_ENVIRONMENT =
      """
      unset LC_ALL; PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:$PATH
      [ ! -e environment ] || . ./environment
      PGDATA=$1 LANG=${LC_ALL:-${LANG:-${2:-C}}} LC_MESSAGES=C PATH=$PATH:/usr/bin:/bin
      unset LC_ALL; shift 2; exec "$@"
      """;

  private static final Map<Path, Object> WRITE_LOCKS = new ConcurrentHashMap<>();

  private static final int NOBODY = 65534;
  private static final Duration SHOW_TIMEOUT = Duration.ofSeconds(20);

  /** Empty if PostgreSQL is not installed, or the cluster has no configuration. */
  public static Optional<PostgresqlCluster> load(PostgresqlInstance unresolved) throws IOException {
    PostgresqlInstance instance = unresolved.resolve();
    if (!instance.isInstalled() || !PathStamp.exists(instance.configFile())) {
      return Optional.empty();
    }
    FileUser reader =
        findOwner(instance.configDirectory(), instance.configFile(), Path.of("/var/lib/postgresql"))
            .orElseGet(() -> FileUser.of(NOBODY, NOBODY));
    PostgresqlCluster cluster = load(instance, reader);
    return Optional.of(cluster.owner.equals(reader) ? cluster : load(instance, cluster.owner));
  }

  /** The owner is known only from the configuration, so the reader is a guess at first. */
  private static PostgresqlCluster load(PostgresqlInstance instance, FileUser reader)
      throws IOException {
    PostgresqlConfig config = readConfig(instance, reader);
    Path data =
        config
            .value("data_directory")
            .map(Path::of)
            .filter(it -> it.isAbsolute() && it.getNameCount() > 0)
            .orElseThrow(() -> new IOException(instance.configFile() + " has no data_directory"));
    // Root may own an empty directory that the operator has created, or an unused mount point.
    FileUser owner =
        findOwner(data, instance.configFile())
            .orElseThrow(() ->
                new IOException(
                    "cluster " + instance + " belongs to root, which PostgreSQL refuses"));
    // Otherwise the configuration's owner could choose as whom the programs run.
    List<Object> configOwners =
        List.of(
            Files.getAttribute(instance.configFile(), "unix:uid"),
            Files.getAttribute(instance.configDirectory(), "unix:uid"));
    if (!configOwners.contains(0) && !configOwners.contains(owner.userId())) {
      throw new IOException(data + " and " + instance.configFile() + " have different owners");
    }
    return new PostgresqlCluster(
        instance, config, PathStamp.exists(data) ? data.toRealPath() : data, owner);
  }

  /** The owner of the first path that exists and is not root's. */
  public static Optional<FileUser> findOwner(Path... paths) throws IOException {
    for (Path path : paths) {
      if (PathStamp.exists(path)) {
        Map<String, Object> ids = Files.readAttributes(path, "unix:uid,gid");
        if (!ids.get("uid").equals(0)) {
          return Optional.of(FileUser.of((Integer) ids.get("uid"), (Integer) ids.get("gid")));
        }
      }
    }
    return Optional.empty();
  }

  private static PostgresqlConfig readConfig(PostgresqlInstance instance, FileUser reader)
      throws IOException {
    return PostgresqlConfig.read(
        instance.configFile(), new OwnerFiles(reader, instance::isInConfigDirectory));
  }

  /** The present configuration, which may differ from {@link #config}. */
  public PostgresqlConfig readConfig() throws IOException {
    return readConfig(instance, owner);
  }

  public static PostgresqlCluster require(PostgresqlInstance instance) throws IOException {
    Optional<PostgresqlCluster> cluster = load(instance);
    if (cluster.isEmpty()) {
      throw new IOException(describeAbsence(instance));
    }
    return cluster.get();
  }

  public static String describeAbsence(PostgresqlInstance unresolved) throws IOException {
    PostgresqlInstance instance = unresolved.resolve();
    if (!instance.isForDebian()) {
      return "cluster %1$s is not installed; run ha replica init postgresql::%1$s"
          .formatted(instance);
    }
    return instance.isInstalled()
        ? "cluster %s does not exist; run pg_createcluster %d %s"
            .formatted(instance, instance.version(), instance.name())
        : "PostgreSQL %d is not installed".formatted(instance.version());
  }

  /** This cluster with its present configuration. */
  public PostgresqlCluster reloaded() throws IOException {
    return require(instance);
  }

  public int port() throws IOException {
    return (int) config.number("port", 5432);
  }

  public Path rulesFile() {
    return instance.configDirectory().resolve(config.value("hba_file").orElse("pg_hba.conf"));
  }

  public Path controlFile() {
    return dataDirectory.resolve("global/pg_control");
  }

  public Path walDirectory() {
    return dataDirectory.resolve("pg_wal");
  }

  public Path slotDirectory() {
    return dataDirectory.resolve("pg_replslot");
  }

  public Path standbySignal() {
    return dataDirectory.resolve("standby.signal");
  }

  public Path recoverySignal() {
    return dataDirectory.resolve("recovery.signal");
  }

  /** It exists from a rewind or copy until the server first starts. */
  public Path backupLabel() {
    return dataDirectory.resolve("backup_label");
  }

  /** It is outside the data directory, in which pg_rewind removes unknown files. */
  public Path rewindMarker() {
    return sibling(".rewinding");
  }

  public Path sibling(String suffix) {
    return dataDirectory.resolveSibling(dataDirectory.getFileName() + suffix);
  }

  public Path parentDirectory() {
    return Objects.requireNonNull(dataDirectory.getParent());
  }

  /** The role of the data, without a test of whether its files are intact. */
  public Data data() throws IOException {
    if (!PathStamp.exists(controlFile())) {
      return isEmpty() ? Data.NONE : Data.DAMAGED;
    }
    // A rewind creates the signal before it removes the marker, and removes the signal only while
    // the marker exists. The second test covers a rewind that begins during this method.
    if (PathStamp.exists(rewindMarker())) {
      return Data.DAMAGED;
    }
    if (PathStamp.exists(recoverySignal()) && hasUnfinishedNewTimeline()) {
      return isInRecovery() ? Data.REPLICA : Data.PRIMARY;
    }
    if (PathStamp.exists(standbySignal())) {
      return roleInRecovery();
    }
    Data role = isInRecovery() ? roleInRecovery() : Data.PRIMARY;
    boolean restoring = PathStamp.exists(recoverySignal()) || PathStamp.exists(backupLabel());
    Data data = restoring ? Data.RESTORING : role;
    return PathStamp.exists(rewindMarker()) ? Data.DAMAGED : data;
  }

  /** As a replica, a backup with a recovery target would be replayed beyond that target. */
  private Data roleInRecovery() throws IOException {
    boolean restoring =
        config.findRecoveryTarget().isPresent() && new DataIdentity(this).isReplaced();
    return restoring ? Data.RESTORING : Data.REPLICA;
  }

  /**
   * A promotion removes standby.signal before it begins the new timeline. After a crash in between,
   * the server would continue its former primary's timeline, so the control file decides.
   */
  private boolean isInRecovery() throws IOException {
    return hasControlState(REPLICA_STATES);
  }

  /** Whether the checkpoint of a shutdown is complete. */
  public boolean isShutDown() throws IOException {
    return hasControlState(SHUT_DOWN_STATES);
  }

  private boolean hasControlState(Set<Integer> states) throws IOException {
    ByteBuffer header = readControlHeader();
    return header.remaining() == CONTROL_HEADER_BYTES
        && states.contains(header.getInt(CONTROL_STATE_OFFSET));
  }

  /** Root may own the empty directory. */
  private boolean isEmpty() throws IOException {
    return files().list(dataDirectory, dataDirectory::equals).stream()
        .allMatch(it -> it.endsWith("lost+found"));
  }

  /** The first field of the control file in every version; empty without that file. */
  public String systemId() throws IOException {
    ByteBuffer header = readControlHeader();
    return header.remaining() < Long.BYTES ? "" : Long.toUnsignedString(header.getLong());
  }

  private ByteBuffer readControlHeader() throws IOException {
    try {
      return ByteBuffer.wrap(files().readPart(controlFile(), 0, CONTROL_HEADER_BYTES))
          .order(ByteOrder.nativeOrder());
    } catch (AccessDeniedException _) {
      // The data counts as damaged, because pg_controldata is refused as well.
      return ByteBuffer.allocate(0);
    }
  }

  /** One of PostgreSQL's programs, run as the owner. */
  public HelperProcess program(String name, String... arguments) {
    List<String> command = new ArrayList<>();
    command.add(instance.programDirectory().resolve(name).toString());
    command.addAll(List.of(arguments));
    return name.equals("postgres") ? asServer(command) : asOwner(command);
  }

  /** The command with which an operator opens a session as the superuser, without its port. */
  public String psqlCommand() {
    if (instance.layout().isEmpty()) {
      return "runuser -u postgres -- psql";
    }
    String host =
        config
            .value("unix_socket_directories")
            .map(it -> " -h " + ShellWords.quoteArgument(it.split(",", 2)[0].strip()))
            .orElse("");
    return instance.asOwner(instance.programDirectory() + "/psql -d postgres" + host);
  }

  /** The value for -D. Without hba_file and ident_file, the server takes those files from there. */
  public Path startDirectory() {
    return instance.layout().isPresent() ? instance.configDirectory() : dataDirectory;
  }

  /** Where an operator finds the server's latest messages. */
  public Path logPlace() {
    boolean collects =
        config.find("logging_collector").isPresent() && !config.isOff("logging_collector");
    return collects && instance.layout().isPresent()
        ? dataDirectory.resolve(config.value("log_directory").orElse("log"))
        : instance.logFile();
  }

  /** For everything that runs the server's program or a command of the operator's. */
  public HelperProcess asServer(List<String> command) {
    List<String> words = new ArrayList<>();
    if (instance.layout().isPresent()) {
      words.addAll(List.of("sh", "-ac", NAMED_ENVIRONMENT, "sh"));
    } else {
      words.add("PG_CLUSTER_CONF_ROOT=" + instance.configRoot());
      words.addAll(List.of("perl", "-MPgCommon", "-e", SERVER_ENVIRONMENT, "--"));
      words.addAll(List.of("" + instance.version(), instance.name()));
    }
    words.add(dataDirectory.toString());
    words.add(config.value("lc_messages").orElse(""));
    words.addAll(command);
    return asOwner(words);
  }

  /**
   * Lets the server's program read the configuration, as it does at a start, and print one value.
   */
  public HelperProcess.Result showSetting(String name) throws IOException {
    config.requireComplete();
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
  public HelperProcess asOwner(List<String> command) {
    List<String> words = new ArrayList<>();
    words.addAll(
        List.of(
            "setpriv", "--reuid=" + owner.userId(), "--regid=" + owner.groupId(), "--init-groups"));
    // A named layout is checked before it has that directory.
    boolean early = instance.layout().isPresent() && Files.notExists(instance.configDirectory());
    words.addAll(List.of("env", "-i", "-C", early ? "/" : instance.configDirectory().toString()));
    words.addAll(List.of("LC_ALL=C", "PATH=/usr/bin:/bin"));
    words.addAll(command);
    return HelperProcess.of(words).withIdleLimit(IDLE_MAX);
  }

  /** The only way to the contents of the cluster's files and directories. */
  public OwnerFiles files() {
    return new OwnerFiles(owner, it -> instance.isInConfigDirectory(it) || isNextToOwnData(it));
  }

  /**
   * Whether this is the data directory or a {@link #sibling}. The owner chooses that path, so it
   * counts only if the owner has the directory, or the copy that is about to replace it.
   */
  private boolean isNextToOwnData(Path realPath) throws IOException {
    String name = String.valueOf(dataDirectory.getFileName());
    return (realPath.getFileName() + ".").startsWith(name + ".")
        && (owns(realPath.resolveSibling(name))
            || owns(realPath.resolveSibling(name + ".copying")));
  }

  /** Each cluster has its own, because a thread may hold it for as long as a disk hangs. */
  public Object writeLock() {
    return WRITE_LOCKS.computeIfAbsent(instance.configDirectory(), _ -> new Object());
  }

  /** Replaces a file atomically and durably. Each character stands for one byte. */
  public void write(Path file, String content, String mode) throws IOException {
    replace(file, content, mode);
    files().sync(Objects.requireNonNull(file.getParent()));
  }

  /** As {@link #write} for a file with other writers. Returns false if it is already right. */
  public boolean update(Path file, String former, String content, String mode) throws IOException {
    if (content.equals(former)) {
      return false;
    }
    Path temporary = file.resolveSibling("." + file.getFileName() + "." + System.nanoTime());
    try {
      files().create(temporary, content, mode);
      if (!List.of(former, content).contains(read(file).orElse(""))) {
        throw new IOException(file + " has been changed meanwhile; try again");
      }
      files().rename(temporary, file);
    } finally {
      files().delete(temporary);
    }
    files().sync(Objects.requireNonNull(file.getParent()));
    return true;
  }

  /** As {@link #write}, but a power failure may undo it. */
  public void replace(Path file, String content, String mode) throws IOException {
    if (!read(preparedPath(file)).equals(Optional.of(content))) {
      prepareWrite(file, content, mode);
    }
    files().rename(preparedPath(file), file);
  }

  /** Does the part of a write that needs free space. A later write of that content only renames. */
  public void prepareWrite(Path file, String content, String mode) throws IOException {
    Path temporary = DurableFile.temporaryPath(file);
    files().delete(temporary);
    files().create(temporary, content, mode);
    files().rename(temporary, preparedPath(file));
  }

  /** Only a complete and flushed file gets this name. */
  public static Path preparedPath(Path file) {
    return file.resolveSibling("." + file.getFileName() + ".prepared");
  }

  /** The counterpart of {@link #write}; empty if the file does not exist. */
  public Optional<String> read(Path file) throws IOException {
    return files().read(file);
  }

  /** False if the path does not exist. */
  public boolean owns(Path path) throws IOException {
    return PathStamp.exists(path)
        && Files.getAttribute(path, "unix:uid", NOFOLLOW_LINKS).equals(owner.userId());
  }

  public void createStandbySignal() throws IOException {
    if (!PathStamp.exists(standbySignal())) {
      write(standbySignal(), "", PRIVATE_MODE);
    }
  }

  public void createNewTimelineSignal() throws IOException {
    write(recoverySignal(), NEW_TIMELINE_SIGNAL, PRIVATE_MODE);
  }

  public boolean hasUnfinishedNewTimeline() throws IOException {
    return read(recoverySignal()).filter(NEW_TIMELINE_SIGNAL::equals).isPresent();
  }

  public void createRewindMarker() throws IOException {
    files()
        .create(
            rewindMarker(),
            "The data is unusable, because pg_rewind has not finished.\n",
            PUBLIC_MODE);
    files().sync(parentDirectory());
  }

  public void removeRewindMarker() throws IOException {
    files().delete(rewindMarker());
    files().sync(parentDirectory());
  }
}
