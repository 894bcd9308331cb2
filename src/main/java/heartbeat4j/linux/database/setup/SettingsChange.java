package heartbeat4j.linux.database.setup;

import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.database.check.SessionCheck;
import heartbeat4j.linux.database.cluster.ConnectionStrings;
import heartbeat4j.linux.database.cluster.PathStamp;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PostgresqlConfig;
import heartbeat4j.linux.database.cluster.PostgresqlConfig.Assignment;
import heartbeat4j.linux.database.cluster.PostgresqlInstance;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.linux.database.cluster.ProgramErrors;
import heartbeat4j.linux.database.cluster.PsqlSession;
import heartbeat4j.linux.database.cluster.ReplicationMembers;
import heartbeat4j.linux.database.server.ServerControl;
import heartbeat4j.linux.database.settings.ManagedSettings;
import heartbeat4j.linux.database.settings.SharedFiles;
import heartbeat4j.linux.database.settings.SharedFiles.ConfigFile;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Installs, validates and activates the operator's settings on this host, next to the daemon. The
 * message of an {@link IOException} is a clause for the operator.
 */
public final class SettingsChange {
  /**
   * To print this value, the server does the first part of a start: it also checks the settings
   * against each other, and loads its libraries and TLS files. That needs the lock of the data
   * directory, so it gets a directory of links without the lock file.
   */
  private static final String TRIAL_START =
      """
      links=$(mktemp -d) || exit
      trap 'rm -f "$links"/*; rmdir "$links"' EXIT
      for it in "$2"/*; do [ "$it" = "$2/postmaster.pid" ] || ln -s "$it" "$links" || exit; done
      "$1" -C shared_memory_size -D "$links" --data_directory="$links" --config_file="$3"
      """;

  /**
   * Files that the server has read for its last reload, then the time of that in microseconds. The
   * first query runs with the operator's search path, so it must use no function or operator.
   */
  private static final String LOAD_QUERY =
      """
      BEGIN ISOLATION LEVEL READ COMMITTED;
      SELECT DISTINCT sourcefile FROM pg_catalog.pg_settings
        WHERE sourcefile IS NOT NULL AND NOT pending_restart;
      SET search_path = pg_catalog;
      SELECT setting FROM pg_settings WHERE name ~ '^ssl_(ca|cert|crl|key)_file$'
        AND setting <> '' AND current_setting('ssl') = 'on';
      SELECT (extract(epoch FROM pg_conf_load_time()) * 1e6)::bigint;
      COMMIT;
      """;

  private static final Duration TRIAL_MAX = Duration.ofSeconds(30);

  private final PostgresqlInstance instance;
  private final ReplicationMembers members;
  private final ServerControl control = new ServerControl();
  private final Map<String, Optional<ConfigFile>> replaced = new TreeMap<>();

  /** The cluster before the first {@link #install}, because new files may not load. */
  private Optional<PostgresqlCluster> before = Optional.empty();

  public SettingsChange(PostgresqlInstance instance, ReplicationMembers members) {
    this.instance = instance;
    this.members = members;
  }

  /** The change of an instance such as {@code 15/main}; this does no input or output. */
  public static SettingsChange of(String instance, ReplicationMembers members) {
    return new SettingsChange(PostgresqlInstance.parse(instance), members);
  }

  /** The files that the data nodes share, by their names. */
  public Map<String, ConfigFile> read() throws IOException {
    return new SharedFiles(PostgresqlCluster.require(instance)).read();
  }

  public void setUnfinished(boolean unfinished) throws IOException {
    PostgresqlCluster cluster = PostgresqlCluster.require(instance);
    if (unfinished) {
      cluster.write(instance.applyMarker(), "", PostgresqlCluster.PUBLIC_MODE);
    } else if (PathStamp.exists(instance.applyMarker())) {
      cluster.files().delete(instance.applyMarker());
    }
  }

  /** An empty value removes the file. */
  public void install(Map<String, Optional<ConfigFile>> files) throws IOException {
    if (before.isEmpty()) {
      before = Optional.of(PostgresqlCluster.require(instance));
    }
    for (Map.Entry<String, Optional<ConfigFile>> file : files.entrySet()) {
      replaced.putIfAbsent(
          file.getKey(), new SharedFiles(before.get()).write(file.getKey(), file.getValue()));
    }
  }

  /** Lets a primary restart with the operator's limits instead of those that it has inherited. */
  public void dropInheritedLimits() throws IOException {
    if (PostgresqlCluster.require(instance).data() == Data.PRIMARY) {
      install(Map.of("conf.d/" + ManagedSettings.LIMITS, Optional.empty()));
    }
  }

  /** Puts back all files that this object has replaced. */
  public void undo() throws IOException {
    install(new TreeMap<>(replaced));
    replaced.clear();
  }

  public boolean acceptsSessions() throws IOException {
    return control.find(PostgresqlCluster.require(instance)).filter(Postmaster::ready).isPresent();
  }

  /**
   * Why the server would not reload or start with the present files. Only a server that accepts
   * sessions can check the access rules.
   */
  public List<String> findErrors() throws IOException {
    PostgresqlCluster cluster = PostgresqlCluster.require(instance);
    cluster.config().requireComplete();
    List<String> errors =
        new ArrayList<>(
            findCauses(
                UnmetCondition.Kind.RELOAD_IGNORED,
                UnmetCondition.Kind.RESTART_WOULD_FAIL,
                UnmetCondition.Kind.REPLICATION_REFUSED));
    new ManagedSettings(cluster)
        .findConflict(cluster.data() == Data.REPLICA)
        .ifPresent(errors::add);
    String program = cluster.instance().programDirectory().resolve("postgres").toString();
    String data = cluster.dataDirectory().toString();
    List<String> command =
        List.of("sh", "-c", TRIAL_START, "sh", program, data, instance.configFile().toString());
    HelperProcess.Result trial =
        cluster.data().isUsable()
            ? cluster.asServer(command).run(TRIAL_MAX)
            : cluster.showSetting("port");
    if (!trial.succeeded()) {
      String error = withLine(cluster, ProgramErrors.describeSettingError(trial));
      // The running server reports the same place, with less detail.
      errors.removeIf(it -> it.split(": ", 2)[0].equals(error.split(": ", 2)[0]));
      errors.add(error);
    }
    return errors;
  }

  /** The server names a setting with a wrong value, but not the place of that value. */
  private static String withLine(PostgresqlCluster cluster, String error) throws IOException {
    Optional<Assignment> named =
        Stream.of(error.toLowerCase(Locale.ROOT).replaceAll("\\S*/\\S*", "").split("\\W+"))
            .flatMap(it -> cluster.config().find(it).stream())
            .findFirst();
    if (named.isEmpty() || error.contains(" line ")) {
      return error;
    }
    Path file = named.get().file();
    int index =
        cluster
            .read(file)
            .orElse("")
            .lines()
            .map(it -> PostgresqlConfig.parseLine(it, file))
            .toList()
            .lastIndexOf(named);
    return "%s line %d: %s".formatted(file, index + 1, error);
  }

  /** Whether a file that a reload reads has changed since the running server has last read them. */
  public boolean needsReload(boolean primaryRestarts) throws IOException {
    PostgresqlCluster cluster = PostgresqlCluster.require(instance);
    Optional<Postmaster> server = control.find(cluster);
    if (server.isEmpty()) {
      return false;
    }
    if (new SharedFiles(cluster).isRecordedFileMissing()) {
      return true;
    }
    String connection = ConnectionStrings.localWithoutOverrides(server.get());
    List<List<String>> rows = PsqlSession.runOnce(cluster, connection, LOAD_QUERY, TRIAL_MAX);
    var loadedAt = FileTime.from(Long.parseLong(rows.getLast().getFirst()), TimeUnit.MICROSECONDS);
    List<Path> read =
        rows.stream()
            .limit(rows.size() - 1)
            .map(it -> cluster.dataDirectory().resolve(it.getFirst()))
            .toList();
    for (Path path :
        Stream.concat(read.stream(), new SharedFiles(cluster).findPaths().stream()).toList()) {
      if (PathStamp.of(path).attributes().get("ctime") instanceof FileTime changedAt
          ? changedAt.compareTo(loadedAt) > 0 && !isChangedByDaemon(path)
          : read.contains(path)) {
        return true;
      }
    }
    return primaryRestarts
        && cluster.data() == Data.PRIMARY
        && PathStamp.exists(instance.configDirectory().resolve("conf.d/" + ManagedSettings.LIMITS));
  }

  /** The daemon loads the files of the role itself, and prepares a promotion in their directory. */
  private static boolean isChangedByDaemon(Path path) {
    return path.endsWith(ManagedSettings.SYNCHRONOUS)
        || path.endsWith(ManagedSettings.UPSTREAM)
        || Files.isDirectory(path);
  }

  /** Returns why the cluster's own sessions are refused afterwards, if they are. */
  public List<String> reload() throws IOException {
    PostgresqlCluster cluster = PostgresqlCluster.require(instance);
    control.reload(cluster);
    new SharedFiles(cluster).recordFiles();
    return findCauses(UnmetCondition.Kind.NO_SESSION);
  }

  /** The changed settings that need a restart, as one text. */
  public Optional<String> findPendingRestart() throws IOException {
    List<UnmetCondition> found =
        findUnmet(UnmetCondition.Kind.NO_SESSION, UnmetCondition.Kind.RESTART_PENDING);
    if (!found.isEmpty() && found.getFirst().kind() == UnmetCondition.Kind.NO_SESSION) {
      throw new IOException("cannot query its settings: " + found.getFirst().cause());
    }
    return found.stream().map(UnmetCondition::cause).findFirst();
  }

  private List<String> findCauses(UnmetCondition.Kind... kinds) throws IOException {
    return findUnmet(kinds).stream().map(UnmetCondition::cause).toList();
  }

  private List<UnmetCondition> findUnmet(UnmetCondition.Kind... kinds) throws IOException {
    PostgresqlCluster cluster = PostgresqlCluster.require(instance);
    Optional<Postmaster> server = control.find(cluster).filter(Postmaster::ready);
    if (server.isEmpty()) {
      return List.of();
    }
    return new SessionCheck(cluster, server.get(), members)
        .run().unmet().stream().filter(it -> List.of(kinds).contains(it.kind())).toList();
  }

  /**
   * The group must be in maintenance. A replica may not accept sessions yet when this returns.
   *
   * @param groupRunsHere even in maintenance, a node gives up the group if it loses its majority
   */
  public void restart(BooleanSupplier groupRunsHere) throws IOException {
    PostgresqlCluster cluster = PostgresqlCluster.require(instance);
    if (control.find(cluster).isEmpty()) {
      // Only the daemon knows whether a stopped server may start.
      throw new IOException("its server has stopped; see ha status");
    }
    control.stop(cluster);
    if (cluster.data() != Data.PRIMARY) {
      control.start(cluster);
    } else if (groupRunsHere.getAsBoolean()) {
      control.startAndWait(cluster);
    } else {
      throw new IOException("it has given up the group during the restart; see ha status");
    }
  }
}
