package heartbeat4j.linux.database.data;

import heartbeat4j.linux.HelperProcess;
import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.cluster.ConnectionStrings;
import heartbeat4j.linux.database.cluster.ControlData;
import heartbeat4j.linux.database.cluster.DataIdentity;
import heartbeat4j.linux.database.cluster.PathStamp;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.linux.database.cluster.ProgramErrors;
import heartbeat4j.linux.database.cluster.SourceServer;
import heartbeat4j.linux.database.cluster.WalDirectory;
import heartbeat4j.linux.database.server.ReservedConnection;
import heartbeat4j.linux.database.server.ServerControl;
import heartbeat4j.linux.database.server.ServerMonitor;
import heartbeat4j.linux.database.settings.DerivedFiles;
import heartbeat4j.linux.database.settings.ManagedSettings;
import heartbeat4j.linux.database.settings.ReplicaTimeline;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.DriverOperation.Outcome;
import heartbeat4j.protocol.replication.model.DriverOperation.Source;
import heartbeat4j.protocol.replication.model.LogPosition;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Compares the local data with a source, and rewinds it. */
public final class DataRewind {
  /** The duration of a rewind, a copy or a recovery depends on the size of the data. */
  static final Duration UNLIMITED = Duration.ofDays(365);

  /** A rewind fails if a replica's replay makes no visible progress for this long. */
  private static final Duration REPLAY_STALL_MAX = Duration.ofMinutes(10);

  /** With --progress, pg_rewind prints this before its first change. */
  private static final Pattern FIRST_CHANGE = Pattern.compile("need to copy");

  /** The errors of pg_rewind that a repetition cannot cure. */
  private static final Pattern PERMANENT =
      Pattern.compile(
          "could not find previous WAL record|could not read WAL record|common ancestor"
              + "|wal_log_hints");

  private static final Pattern FIRST_SEGMENT = Pattern.compile("\\(file ([0-9A-F]{24})\\)");

  /** Fails for a stray file on the source that pg_rewind could not read. */
  private static final String READ_ALL_FILES =
      "SELECT count(pg_read_binary_file(name, 0, 0, true)) FROM pg_ls_dir('.', true, false) name"
          + " WHERE NOT (pg_stat_file(name, true)).isdir";

  private final PostgresqlCluster cluster;
  private final ServerControl control;

  public DataRewind(PostgresqlCluster cluster, ServerControl control) {
    this.cluster = cluster;
    this.control = control;
  }

  public Outcome compare(Source source) throws IOException {
    Data data = cluster.data();
    WalDirectory wal = new WalDirectory(cluster);
    Optional<LogPosition> end = data.isUsable() ? wal.findEnd() : Optional.empty();
    SourceServer server = SourceServer.verify(cluster, source);
    if (end.isEmpty()) {
      return new Outcome.NeedsCopy(
          cluster.dataDirectory() + (data == Data.NONE ? " holds no data" : " is damaged"));
    }
    if (!cluster.systemId().equals(source.systemId())) {
      return new Outcome.NeedsCopy(cluster.dataDirectory() + " holds another database");
    }
    // A fresh copy has its source's control file.
    boolean ownRecords =
        !PathStamp.exists(cluster.backupLabel()) && !ControlData.require(cluster).wasReplica();
    Optional<String> foreign =
        server.findForeignHistory(end.get(), wal.history(end.get().timeline()), ownRecords);
    if (foreign.isPresent()) {
      return new Outcome.ForeignHistory(foreign.get());
    }
    Outcome outcome = server.compare(end.get());
    if (outcome instanceof Outcome.Done) {
      new ReplicaTimeline(cluster).advanceTo(server);
      if (control.find(cluster).isPresent()) {
        new IncompleteRecord(cluster).letSourceWritePast(end.get(), server);
      }
    }
    return outcome;
  }

  public Outcome rewind(Source source, NodeName self) throws IOException {
    control.removeLeftovers(cluster);
    Outcome comparison = compare(source);
    if (comparison instanceof Outcome.Done) {
      saveArchiveBacklog();
      makeReplica(source, self);
    }
    if (!(comparison instanceof Outcome.Diverged)) {
      return comparison;
    }
    if (new DataIdentity(cluster).isReplaced()) {
      return new Outcome.NeedsCopy(cluster.dataDirectory() + " has been restored or replaced");
    }
    if (PathStamp.exists(cluster.backupLabel())) {
      return new Outcome.NeedsCopy("the data has not been started since its last rewind or copy");
    }
    requireCheckpoint(source);
    HostFiles hostFiles = HostFiles.of(cluster);
    hostFiles.unlock(/* forRewind= */ true);
    SourceServer.query(cluster, source.address(), READ_ALL_FILES);
    shutDownCleanly();
    saveArchiveBacklog();
    // The recovery may have taken long.
    requireCheckpoint(source);
    return runUnderMarker(source, self, hostFiles);
  }

  private void saveArchiveBacklog() throws IOException {
    if (cluster.data() == Data.PRIMARY) {
      new ArchiveBacklog(cluster).save();
    }
  }

  /** Before that checkpoint, pg_rewind would take the source's former timeline for its present. */
  private void requireCheckpoint(Source source) throws IOException {
    SourceServer server = SourceServer.verify(cluster, source);
    if (server.checkpointTimeline() != server.flushed().timeline()) {
      throw new IOException(
          "the server at %s has not finished a checkpoint since its promotion"
              .formatted(source.address()));
    }
  }

  private void shutDownCleanly() throws IOException {
    ControlData data = ControlData.require(cluster);
    if (cluster.data() == Data.REPLICA) {
      LogPosition end = new WalDirectory(cluster).findEnd().orElse(LogPosition.NONE);
      if (!data.wasShutDownCleanly()
          || (data.wasReplica() && data.recoveryOffset() < end.offset())) {
        new DerivedFiles(cluster).update();
        cluster.createStandbySignal();
        replayLog(end);
      }
    } else if (!data.wasShutDownCleanly()) {
      ProgramErrors.outputOf(
          "crash recovery", server(List.of("--single"), List.of("template1")).run(UNLIMITED));
    }
  }

  /**
   * Runs the replica without network connections until it has replayed its log. Single-user mode is
   * not available to a replica, and pg_rewind ignores the part of a log that is not replayed.
   */
  private void replayLog(LogPosition end) throws IOException {
    List<String> options =
        List.of(
            "--listen_addresses=",
            "--primary_conninfo=",
            "--restore_command=",
            "--recovery_min_apply_delay=0",
            "--recovery_target_timeline=" + end.timeline());
    Process process = server(List.of(), options).withoutOutput().start();
    try (ServerMonitor monitor = new ServerMonitor()) {
      LogPosition replayed = LogPosition.NONE;
      long lastProgress = System.nanoTime();
      while (!replayed.hasReached(end)) {
        if (!process.isAlive() || !ClusterProcesses.pause(lastProgress, REPLAY_STALL_MAX)) {
          throw new IOException("the replica cannot replay its log up to " + end);
        }
        Optional<Postmaster> postmaster = control.find(cluster).filter(Postmaster::ready);
        if (postmaster.isPresent()
            && monitor.read(cluster, postmaster.get()) instanceof ServerMonitor.Reading.Answered it
            && !it.secured().equals(replayed)) {
          replayed = it.secured();
          lastProgress = System.nanoTime();
        }
      }
    } finally {
      try {
        control.stop(cluster);
      } finally {
        HelperProcess.kill(process);
      }
    }
  }

  /** Its checkpoints must keep the log back to the last one before the fork. */
  private HelperProcess server(List<String> mode, List<String> more) {
    List<String> words = new ArrayList<>(mode);
    words.addAll(List.of("-D", cluster.startDirectory().toString()));
    words.add("--config_file=" + cluster.instance().configFile());
    words.addAll(List.of("--wal_keep_size=1000TB", "--synchronous_standby_names="));
    words.addAll(more);
    return cluster.program("postgres", words.toArray(String[]::new));
  }

  private Outcome runUnderMarker(Source source, NodeName self, HostFiles hostFiles)
      throws IOException {
    HelperProcess rewind =
        cluster.program(
            "pg_rewind",
            "--progress",
            "--no-ensure-shutdown",
            "--target-pgdata=" + cluster.dataDirectory(),
            "--config-file=" + cluster.instance().configFile(),
            "--source-server=" + ConnectionStrings.source(cluster.instance(), source.address()));
    // A setting that cannot be stored must fail the rewind while the data is intact.
    new ManagedSettings(cluster).follow(source.address(), self);
    new ReplicaTimeline(cluster.reloaded()).clear();
    List<String> lines = new ArrayList<>();
    boolean succeeded;
    try {
      hostFiles.setAside(/* forRewind= */ true);
      SourceServer.query(cluster, source.address(), ReservedConnection.RELEASE);
      succeeded = rewind.withErrorsInOutput().forEachLine(lines::add).run(UNLIMITED).succeeded();
    } catch (IOException e) {
      hostFiles.putBack();
      // pg_rewind has not begun, unless this thread has killed it.
      if (lines.isEmpty() && !(e instanceof InterruptedIOException)) {
        cluster.removeRewindMarker();
      }
      throw e;
    }
    hostFiles.putBack();
    if (!succeeded) {
      return onFailure(lines);
    }
    Matcher first = FIRST_SEGMENT.matcher(cluster.read(cluster.backupLabel()).orElse(""));
    makeReplica(source, self);
    if (first.find() && !PathStamp.exists(cluster.walDirectory().resolve(first.group(1)))) {
      return new Outcome.NeedsCopy("the rewound data needs the removed segment " + first.group(1));
    }
    new DataIdentity(cluster).setTrusted(true);
    cluster.removeRewindMarker();
    return Outcome.DONE;
  }

  private Outcome onFailure(List<String> lines) throws IOException {
    String reason = ProgramErrors.describe("pg_rewind", lines, "it was killed");
    if (lines.stream().anyMatch(FIRST_CHANGE.asPredicate())) {
      return new Outcome.NeedsCopy(reason);
    }
    cluster.removeRewindMarker();
    return lines.stream().anyMatch(PERMANENT.asPredicate())
        ? new Outcome.NeedsCopy(reason)
        : new Outcome.Failed(reason);
  }

  /** A node without its own postgresql.auto.conf has the source's after pg_rewind. */
  private void makeReplica(Source source, NodeName self) throws IOException {
    cluster.createStandbySignal();
    new ManagedSettings(cluster).follow(source.address(), self);
  }
}
