package heartbeat4j.linux.database.setup;

import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.cluster.ConnectionStrings;
import heartbeat4j.linux.database.cluster.DiskLayout;
import heartbeat4j.linux.database.cluster.PathStamp;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PostgresqlConfig;
import heartbeat4j.linux.database.cluster.PostgresqlInstance;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.linux.database.cluster.ProgramErrors;
import heartbeat4j.linux.database.cluster.PsqlSession;
import heartbeat4j.linux.database.server.ServerControl;
import heartbeat4j.linux.database.settings.DerivedFiles;
import heartbeat4j.linux.database.settings.ListenAddresses;
import heartbeat4j.linux.database.settings.ManagedSettings;
import heartbeat4j.protocol.model.resource.PostgresqlName;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Collects the {@link PostgresqlSetup.Facts} of a cluster, without changing anything. */
public final class SetupSurvey {
  private static final Duration TIMEOUT = Duration.ofMinutes(2);

  private static final String RESTART_QUERY =
      """
      SELECT current_setting('listen_addresses'),
        current_setting('wal_level') = 'minimal'
        OR current_setting('max_wal_senders')::int < %d
        OR NOT (current_setting('wal_log_hints')::bool OR current_setting('data_checksums')::bool)
        OR EXISTS (SELECT FROM pg_settings
          WHERE source = 'command line' OR (pending_restart AND pg_is_in_recovery()))
      """
          .formatted(DerivedFiles.SENDERS_MIN);

  private static final String OPTIONS_QUERY =
      """
      SELECT name, setting FROM pg_settings
      WHERE name = 'config_file' OR (source = 'command line' AND name <> 'listen_addresses')
      """;

  private static final String SESSION_REMEDY =
      "; the server's user needs a local session, so check unix_socket_directories, and that"
          + " pg_hba.conf has a rule such as: local all postgres peer";

  private static final Pattern RELEASE =
      Pattern.compile("\\(PostgreSQL\\) ([0-9]+)\\.([0-9]{1,4})");

  /** In earlier releases, commits do not wait until the checkpointer has read the settings. */
  private static final Map<String, Integer> MINOR_VERSIONS_MIN = Map.of("15", 13, "16", 9, "17", 5);

  private final PostgresqlCluster cluster;
  private final PostgresqlConfig config;
  private final ServerControl control;
  private final ManagedSettings settings;

  SetupSurvey(PostgresqlCluster cluster, ServerControl control) {
    this.cluster = cluster;
    this.control = control;
    config = cluster.config();
    settings = new ManagedSettings(cluster);
  }

  static PostgresqlSetup.Facts withoutCluster(PostgresqlInstance instance) {
    return new PostgresqlSetup.Facts(
        instance.isInstalled(),
        false,
        instance.version(),
        false,
        Data.NONE,
        "",
        "",
        0,
        0,
        0,
        false,
        false,
        false,
        List.of(),
        List.of(),
        "");
  }

  PostgresqlSetup.Facts facts() throws IOException {
    Optional<Postmaster> postmaster = control.find(cluster);
    boolean supported = cluster.instance().version() >= PostgresqlName.VERSION_MIN;
    String archiveMode = config.value("archive_mode").orElse("off");
    return new PostgresqlSetup.Facts(
        true,
        true,
        cluster.instance().version(),
        postmaster.isPresent(),
        cluster.data(),
        cluster.systemId(),
        cluster.dataDirectory().toString(),
        new DiskLayout(cluster).sizeOf(cluster.dataDirectory()),
        freeBytes(),
        postmaster.map(Postmaster::port).orElse(cluster.port()),
        supported && postmaster.filter(Postmaster::ready).isPresent() && needsRestart(),
        config.value("archive_mode").isPresent()
            && !config.isOff("archive_mode")
            && !archiveMode.equalsIgnoreCase("always"),
        PathStamp.exists(cluster.instance().passwordFile()),
        new OtherManagers(cluster).find(),
        findObstacles(),
        new DiskLayout(cluster).logParent().map(Path::toString).orElse(""));
  }

  boolean needsRestart() throws IOException {
    for (List<String> row : query(cluster, RESTART_QUERY)) {
      if (ListenAddresses.parse(row.get(0)).isLocalOnly() || row.get(1).equals("t")) {
        return true;
      }
    }
    return runsOutsideItsUnit();
  }

  /** systemd could then neither reload nor restart it, nor stop it cleanly at a shutdown. */
  private boolean runsOutsideItsUnit() throws IOException {
    Optional<Postmaster> postmaster = control.find(cluster);
    return isDebians()
        && cluster.instance().usesSystemd()
        && postmaster.isPresent()
        && !ClusterProcesses.Entry.read(postmaster.get().process().pid(), "cgroup")
            .contains("/" + cluster.instance().unit());
  }

  private boolean isDebians() {
    return cluster.instance().layout().isEmpty();
  }

  /** Returns no rows unless the server accepts sessions. */
  static List<List<String>> query(PostgresqlCluster cluster, String sql) throws IOException {
    Optional<Postmaster> postmaster = Postmaster.find(cluster).filter(Postmaster::ready);
    try {
      return postmaster.isEmpty()
          ? List.of()
          : PsqlSession.runOnce(cluster, ConnectionStrings.local(postmaster.get()), sql, TIMEOUT);
    } catch (IOException e) {
      throw new IOException(e.getMessage() + SESSION_REMEDY, e);
    }
  }

  private long freeBytes() throws IOException {
    Path directory = cluster.parentDirectory();
    while (!PathStamp.exists(directory)) {
      directory = directory.resolve("..").normalize();
    }
    return Files.getFileStore(directory).getUsableSpace();
  }

  /** The cluster starts the server only with its files. They may widen listen_addresses. */
  private List<String> findLostOptions() throws IOException {
    List<String> lost = new ArrayList<>();
    Path own = cluster.instance().configFile();
    for (List<String> option : query(cluster, OPTIONS_QUERY)) {
      String name = option.get(0);
      String value = option.get(1);
      if (name.equals("config_file")) {
        // In a named layout, the file in the data directory includes the cluster's.
        Path former = isDebians() ? own : cluster.dataDirectory().resolve("postgresql.conf");
        if (!Files.isSameFile(Path.of(value), own) && !Files.isSameFile(Path.of(value), former)) {
          lost.add(
              "its server runs with %s; move those settings to %s, and restart it with that file"
                  .formatted(value, own));
        }
      } else if (config.find(name).equals(config.operators().find(name))
          && !cluster.showSetting(name).output().strip().equals(value)) {
        lost.add(
            "its server has %s = '%s' only from its command line; also set that in %s"
                .formatted(name, value, config.find(name).map(it -> it.file()).orElse(own)));
      }
    }
    return lost;
  }

  private List<String> findObstacles() throws IOException {
    List<String> obstacles = findLostOptions();
    String version =
        ProgramErrors.outputOf("postgres", cluster.program("postgres", "-V").run(TIMEOUT));
    findOutdatedRelease(version).ifPresent(obstacles::add);
    new DiskLayout(cluster).findObstacleToCopy().ifPresent(obstacles::add);
    if (hasTablespaces()) {
      obstacles.add("the cluster has tablespaces, which cannot be copied");
    }
    if (!config.includes(settings.directory())) {
      obstacles.add(settings.describeMissingInclude());
    }
    for (String name : List.of("fsync", "full_page_writes", "synchronous_commit")) {
      config
          .find(name)
          .filter(it -> config.isOff(name) || it.value().matches("(?i)local|remote_write"))
          .ifPresent(it -> obstacles.add(name + " is " + it.value() + " in " + it.file()));
    }
    config
        .find("listen_addresses")
        .filter(it -> it.file().endsWith(PostgresqlConfig.AUTO_FILE))
        .filter(it -> !ListenAddresses.parse(it.value()).limitingEntries().isEmpty())
        .ifPresent(_ ->
            obstacles.add(
                "ALTER SYSTEM has set listen_addresses to this host's addresses, which a copy"
                    + " would inherit; set it to '*'"));
    if (isDebians()
        && cluster.instance().usesSystemd()
        && cluster.instance().name().contains("-")) {
      obstacles.add("Debian's systemd unit cannot start a cluster with a dash in its name");
    }
    return obstacles;
  }

  /** Examines the output of {@code postgres -V}. */
  public static Optional<String> findOutdatedRelease(String version) {
    Matcher release = RELEASE.matcher(version);
    if (!release.find()) {
      return Optional.empty();
    }
    int minorMin = MINOR_VERSIONS_MIN.getOrDefault(release.group(1), 0);
    return Integer.parseInt(release.group(2)) >= minorMin
        ? Optional.empty()
        : Optional.of(
            ("PostgreSQL %1$s.%2$s can acknowledge a commit without its replica just after a start;"
                    + " install %1$s.%3$d or newer")
                .formatted(release.group(1), release.group(2), minorMin));
  }

  private boolean hasTablespaces() throws IOException {
    return !cluster.files().list(cluster.dataDirectory().resolve("pg_tblspc")).isEmpty();
  }
}
