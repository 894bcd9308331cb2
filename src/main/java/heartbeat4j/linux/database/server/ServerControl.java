package heartbeat4j.linux.database.server;

import static java.nio.charset.StandardCharsets.UTF_8;

import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.Libc;
import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.cluster.ConnectionStrings;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PostgresqlInstance;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.linux.database.cluster.ProgramErrors;
import heartbeat4j.linux.database.cluster.PsqlSession;
import heartbeat4j.linux.database.settings.DerivedFiles;
import heartbeat4j.linux.database.settings.ReplicaTimeline;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Starts, reloads and stops the server. It signals and watches the process itself, because
 * pg_ctlcluster takes two seconds for a start, and pg_ctl polls only ten times a second.
 */
public final class ServerControl {
  /**
   * A start fails if no server has appeared by then. A stop may have to wait for that, and must
   * still end within the default script_timeout.
   */
  private static final Duration LAUNCH_MAX = Duration.ofMinutes(2);

  /** The wait for a primary fails if its crash recovery takes longer. */
  private static final Duration RECOVERY_MAX = Duration.ofMinutes(10);

  /** A server that is still recovering after this time counts as started. */
  private static final Duration EARLY_FAILURE_MAX = Duration.ofSeconds(3);

  /** The steps of a stop; each gives way to the next at its limit, within script_timeout. */
  private static final Duration CHECKPOINT_BEFORE_STOP_MAX = Duration.ofSeconds(30);

  private static final Duration FAST_SHUTDOWN_MAX = Duration.ofSeconds(60);

  /** A replica whose disk or processes hang still answers packets, but takes no more log. */
  private static final Duration IDLE_SENDER_MAX = Duration.ofSeconds(8);

  /** A shutdown that lasts this long may be waiting for {@link LingeringClients}. */
  private static final Duration CLIENT_CHECK_INTERVAL = Duration.ofMillis(200);

  /**
   * A server whose shutdown is complete, except for its archiver, then counts as stopped. It still
   * listens, and a client that is logging in when the virtual IP is removed never gets an answer.
   * This time must therefore suffice for a healthy archiver.
   */
  public static final Duration ARCHIVER_WAIT_MAX = Duration.ofSeconds(1);

  private static final Pattern ARCHIVER = Pattern.compile(": archiver\\b");

  /** That archiver is ended after this time, if the data is needed. */
  private static final Duration ARCHIVER_GRACE = Duration.ofSeconds(15);

  private static final Duration LEFTOVER_EXIT_MAX = Duration.ofMillis(200);

  private static final Duration UNIT_CLEANUP_MAX = Duration.ofSeconds(10);

  /** Further output of a failed start is not searched for the reason. */
  private static final int LOG_BYTES_MAX = 1 << 16;

  /** The server that was last seen, so that it is still found if its directory is replaced. */
  private volatile Optional<Postmaster> lastSeen = Optional.empty();

  /** Set once {@link #lastSeen} has been compared with the files. */
  private volatile boolean searched;

  /** The last server that has completed the checkpoint of its shutdown, and when that was seen. */
  private volatile Optional<ShutDown> shutDown = Optional.empty();

  private record ShutDown(ClusterProcesses.Entry process, long nanos) {
    Duration age() {
      return Duration.ofNanos(System.nanoTime() - nanos);
    }
  }

  /** The systemctl commands that follow a stop; the next start waits for them. */
  private volatile Optional<Process> unitCleanup = Optional.empty();

  public Optional<Postmaster> find(PostgresqlCluster cluster) throws IOException {
    Optional<Postmaster> found = Postmaster.find(cluster);
    searched = true;
    if (found.isPresent()) {
      lastSeen = found;
      return isOnlyArchiving(cluster, found.get()) ? Optional.empty() : found;
    }
    return findLastSeen();
  }

  /** A sender exits once its replica has the whole log, and nothing is written after that. */
  private boolean isOnlyArchiving(PostgresqlCluster cluster, Postmaster postmaster)
      throws IOException {
    if (!postmaster.isStopping() || !cluster.isShutDown()) {
      return false;
    }
    ShutDown known =
        shutDown
            .filter(it -> it.process.equals(postmaster.process()))
            .orElseGet(() -> new ShutDown(postmaster.process(), System.nanoTime()));
    shutDown = Optional.of(known);
    return known.age().compareTo(ARCHIVER_WAIT_MAX) >= 0
        && ClusterProcesses.childrenOf(postmaster, ClusterProcesses.SENDER).isEmpty();
  }

  public boolean hasSearched() {
    return searched;
  }

  public Optional<Postmaster> findLastSeen() throws IOException {
    Optional<Postmaster> last = lastSeen;
    return last.isPresent() && last.get().process().canRun()
        ? last.map(
            it -> new Postmaster(it.process(), it.port(), it.socketDirectory(), "", it.version()))
        : Optional.empty();
  }

  public void reload(PostgresqlCluster cluster) throws IOException {
    Optional<Postmaster> postmaster = find(cluster);
    if (postmaster.isPresent()) {
      postmaster.get().process().signal(ClusterProcesses.SIGHUP);
    }
  }

  public void start(PostgresqlCluster cluster) throws IOException {
    if (find(cluster).isPresent()) {
      return;
    }
    Data data = requireUsable(cluster);
    cluster.config().requireComplete();
    if (ServerPackage.isChanging(cluster.instance())) {
      throw new IOException(ServerPackage.describeChange(cluster.instance()));
    }
    removeLeftovers(cluster);
    try {
      new DerivedFiles(cluster).update();
    } catch (IOException _) {
      // The former files usually suffice, and the checks report a directory that is not writable.
    }
    if (data == Data.REPLICA) {
      cluster.createStandbySignal();
      new ReplicaTimeline(cluster.reloaded()).coverLocalLog();
    } else {
      new ReplicaTimeline(cluster).clear();
    }
    awaitUnitCleanup();
    PostgresqlInstance instance = cluster.instance();
    long logStart = Files.exists(instance.logFile()) ? Files.size(instance.logFile()) : 0;
    ClusterProcesses.requireNotAbandoned();
    Process launcher = launcher(cluster).withErrorsInOutput().start();
    try {
      launcher.getOutputStream().close();
      if (!awaitStart(cluster, launcher)) {
        String reason =
            launcher.isAlive()
                ? "its start command has not ended within %d s".formatted(LAUNCH_MAX.toSeconds())
                : describeFailedStart(cluster, logStart, launcher);
        cleanUpUnit(instance);
        throw new IOException("PostgreSQL did not start: " + reason);
      }
    } finally {
      // The server has a session of its own, and a job of systemd continues without its client.
      HelperProcess.kill(launcher);
    }
  }

  public void startAndWait(PostgresqlCluster cluster) throws IOException {
    start(cluster);
    long start = System.nanoTime();
    while (!find(cluster)
        .orElseThrow(() -> new IOException("the server has exited; see " + cluster.logPlace()))
        .ready()) {
      if (!ClusterProcesses.pause(start, RECOVERY_MAX)) {
        throw new IOException("the server accepts no connections; see " + cluster.logPlace());
      }
    }
  }

  public static Data requireUsable(PostgresqlCluster cluster) throws IOException {
    Data data = cluster.data();
    return switch (data) {
      case NONE -> throw new IOException(cluster.dataDirectory() + " holds no data");
      case DAMAGED -> throw new IOException(cluster.dataDirectory() + " is damaged");
      case RESTORING ->
          throw new IOException(cluster.dataDirectory() + " is a backup that is being restored");
      case PRIMARY, REPLICA -> data;
    };
  }

  /** Unlike "start", "restart" also works while systemd takes the unit for active. */
  private static HelperProcess launcher(PostgresqlCluster cluster) {
    PostgresqlInstance instance = cluster.instance();
    if (instance.usesSystemd()) {
      return HelperProcess.of("systemctl", "restart", instance.unit());
    }
    if (instance.layout().isPresent()) {
      return cluster.asServer(instance.startArguments());
    }
    return HelperProcess.of(
            "pg_ctlcluster",
            "--skip-systemctl-redirect",
            "--bindir=" + instance.programDirectory(),
            instance.toString(),
            "start")
        .withEnvironment(
            Map.of("PG_CLUSTER_CONF_ROOT", instance.configRoot().toString(), "LC_ALL", "C"));
  }

  private boolean awaitStart(PostgresqlCluster cluster, Process launcher) throws IOException {
    long start = System.nanoTime();
    do {
      boolean launching = launcher.isAlive();
      Optional<Postmaster> postmaster = find(cluster);
      if (postmaster.isEmpty() && !launching) {
        return false;
      }
      boolean late = System.nanoTime() - start > EARLY_FAILURE_MAX.toNanos();
      if (postmaster.filter(it -> it.ready() || late).isPresent()) {
        return true;
      }
    } while (ClusterProcesses.pause(start, LAUNCH_MAX));
    return false;
  }

  private static String describeFailedStart(
      PostgresqlCluster cluster, long logStart, Process launcher) throws IOException {
    // pg_ctlcluster refuses such a configuration before the server can log anything.
    HelperProcess.Result settings = cluster.showSetting("port");
    if (!settings.succeeded()) {
      return ProgramErrors.describeSettingError(settings);
    }
    Path log = cluster.instance().logFile();
    byte[] added =
        log.toFile().length() > logStart
            ? cluster.files().readPart(log, logStart, LOG_BYTES_MAX)
            : new byte[0];
    List<String> logLines = new String(added, UTF_8).lines().toList();
    InputStream output = launcher.getInputStream();
    List<String> lines = new String(output.readNBytes(output.available()), UTF_8).lines().toList();
    // A client that connects during the start is refused with a FATAL line as well.
    return ProgramErrors.firstError(
            logLines.stream().filter(it -> !it.contains("the database system is")).toList())
        .or(() -> ProgramErrors.firstError(lines))
        .or(() -> lines.stream().findFirst().filter(_ -> cluster.logPlace().equals(log)))
        .orElse("see " + cluster.logPlace());
  }

  /** Afterwards no process uses the data, and no stale lock file can prevent a start. */
  public void removeLeftovers(PostgresqlCluster cluster) throws IOException {
    if (find(cluster).isPresent()) {
      throw new IOException("the server is running");
    }
    endLeftovers(cluster);
    // A killed process still completes the write in which it is stuck.
    ClusterProcesses.kill(ClusterProcesses.ofServer(cluster));
    // A copy can replace a directory that root has filled, and that the owner cannot enter.
    if (cluster.owns(cluster.dataDirectory())) {
      cluster.files().delete(Postmaster.pidFile(cluster));
      if (cluster.hasUnfinishedNewTimeline()) {
        cluster.files().delete(cluster.recoverySignal());
      }
    }
    // The default is compiled into the server; PGDG's packages have both of these.
    String usual = "/var/run/postgresql" + (cluster.instance().layout().isPresent() ? ",/tmp" : "");
    String directories = cluster.config().value("unix_socket_directories").orElse(usual);
    for (String directory : directories.split(",", -1)) {
      Path lock = Path.of(directory.strip(), ".s.PGSQL." + cluster.port() + ".lock");
      if (lock.isAbsolute() && isOwnLock(lock, cluster)) {
        cluster.files().delete(lock);
      }
    }
  }

  /** The second line of a socket's lock file names the data directory. */
  private static boolean isOwnLock(Path lock, PostgresqlCluster cluster) throws IOException {
    Optional<String> directory = cluster.read(lock).orElse("").lines().skip(1).findFirst();
    return directory.isPresent() && directory.equals(cluster.config().value("data_directory"));
  }

  private void endLeftovers(PostgresqlCluster cluster) throws IOException {
    Optional<ShutDown> archiving = shutDown;
    if (archiving.isPresent()) {
      // The archiver then exits after its current file. The daemon cannot call a library for the
      // rest.
      Optional<Postmaster> postmaster = Postmaster.find(cluster).filter(Postmaster::isStopping);
      if (postmaster.isPresent()
          && cluster.config().value("archive_library").orElse("").isEmpty()) {
        LingeringClients.terminate(postmaster.get(), ARCHIVER);
      }
      // A command that is interrupted can leave an incomplete file in the archive.
      List<ClusterProcesses.Entry> main = List.of(archiving.get().process);
      Duration grace = ARCHIVER_GRACE.minus(archiving.get().age());
      if (!ClusterProcesses.signalAndWait(main, ClusterProcesses.SIGCONT, grace)) {
        ClusterProcesses.abort(archiving.get().process);
      }
    }

    killAll(cluster);
  }

  private static void killAll(PostgresqlCluster cluster) throws IOException {
    List<ClusterProcesses.Entry> leftovers = ClusterProcesses.ofServer(cluster);
    while (!leftovers.stream().allMatch(ClusterProcesses.Entry::killed)) {
      if (!ClusterProcesses.signalAndWait(leftovers, ClusterProcesses.SIGQUIT, LEFTOVER_EXIT_MAX)) {
        ClusterProcesses.signalAndWait(leftovers, Libc.SIGKILL, LEFTOVER_EXIT_MAX);
      }
      leftovers = ClusterProcesses.ofServer(cluster);
    }
  }

  public void stop(PostgresqlCluster cluster) throws IOException {
    Optional<Postmaster> postmaster = find(cluster);
    if (postmaster.isPresent()) {
      shutDown(cluster, postmaster.get());
      if (postmaster.get().process().canRun()) {
        // Its archiver may continue until the data is needed again.
        return;
      }
    }
    endLeftovers(cluster);
    cleanUpUnit(cluster.instance());
  }

  /** Needs no file, so it also works while every access to the disk hangs. */
  public void killLastSeen() throws IOException {
    Optional<Postmaster> last = findLastSeen();
    if (last.isPresent()) {
      ClusterProcesses.abort(last.get().process());
    }
  }

  public void kill(PostgresqlCluster cluster) throws IOException {
    find(cluster);
    killLastSeen();
    killAll(cluster);
    cleanUpUnit(cluster.instance());
  }

  private void shutDown(PostgresqlCluster cluster, Postmaster postmaster) throws IOException {
    if (postmaster.ready() && !postmaster.process().suspended()) {
      try {
        checkpoint(cluster, CHECKPOINT_BEFORE_STOP_MAX);
      } catch (IOException _) {
        // It only shortens the checkpoint of the shutdown, during which no client is served.
      }
    }
    postmaster.process().signal(ClusterProcesses.SIGINT);
    for (ClusterProcesses.Entry process : ClusterProcesses.ofServer(cluster)) {
      if (process.suspended()) {
        process.signal(ClusterProcesses.SIGCONT);
      }
    }
    postmaster.process().signal(ClusterProcesses.SIGCONT);
    if (!awaitShutdown(cluster, postmaster)) {
      ClusterProcesses.abort(postmaster.process());
    }
  }

  private boolean awaitShutdown(PostgresqlCluster cluster, Postmaster postmaster)
      throws IOException {
    long start = System.nanoTime();
    long checked = start;
    long workedAt = start;
    long ticks = 0;
    while (postmaster.process().isAlive() && find(cluster).isPresent()) {
      if (System.nanoTime() - checked > CLIENT_CHECK_INTERVAL.toNanos()) {
        LingeringClients.end(postmaster, Duration.ofNanos(System.nanoTime() - start));
        checked = System.nanoTime();
        long before = ticks;
        ticks =
            ClusterProcesses.cpuTicksOf(
                ClusterProcesses.childrenOf(postmaster, ClusterProcesses.SENDER));
        if (ticks != before || !cluster.isShutDown()) {
          workedAt = checked;
        } else if (checked - workedAt > IDLE_SENDER_MAX.toNanos()) {
          LingeringClients.terminate(postmaster, ClusterProcesses.SENDER);
        }
      }
      if (!ClusterProcesses.pause(start, FAST_SHUTDOWN_MAX)) {
        return false;
      }
    }
    return true;
  }

  /** It has a session of its own, so that inspections continue. */
  public void checkpoint(PostgresqlCluster cluster, Duration timeout) throws IOException {
    PsqlSession.runOnce(cluster, localConnection(cluster), "CHECKPOINT", timeout);
  }

  public String localConnection(PostgresqlCluster cluster) throws IOException {
    Postmaster postmaster =
        find(cluster).orElseThrow(() -> new IOException("the server is not running"));
    return ConnectionStrings.local(postmaster) + " connect_timeout=2";
  }

  /** Leaves the unit inactive, not failed. It runs in the background, to delay no switchover. */
  private void cleanUpUnit(PostgresqlInstance instance) {
    if (!instance.usesSystemd() || unitCleanup.filter(Process::isAlive).isPresent()) {
      return;
    }
    String script = "systemctl stop \"$1\"; systemctl reset-failed \"$1\"";
    try {
      unitCleanup =
          Optional.of(
              HelperProcess.of("/bin/sh", "-c", script, "sh", instance.unit())
                  .withoutOutput()
                  .start(UNIT_CLEANUP_MAX));
    } catch (IOException _) {
      // The server has stopped, and a failed unit does not prevent the next start.
    }
  }

  public void awaitUnitCleanup() throws IOException {
    long start = System.nanoTime();
    while (unitCleanup.filter(Process::isAlive).isPresent()) {
      if (!ClusterProcesses.pause(start, UNIT_CLEANUP_MAX)) {
        return;
      }
    }
  }
}
