package heartbeat4j.linux.database;

import heartbeat4j.linux.database.check.HostChecks;
import heartbeat4j.linux.database.check.ReadinessChecks;
import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.cluster.ConnectionStrings;
import heartbeat4j.linux.database.cluster.ControlData;
import heartbeat4j.linux.database.cluster.DataIdentity;
import heartbeat4j.linux.database.cluster.PathStamp;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.PostgresqlInstance;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.linux.database.cluster.ReplicationMembers;
import heartbeat4j.linux.database.cluster.WalDirectory;
import heartbeat4j.linux.database.data.RestoreCheck;
import heartbeat4j.linux.database.server.DiskProbe;
import heartbeat4j.linux.database.server.RecoveryProgress;
import heartbeat4j.linux.database.server.ServerControl;
import heartbeat4j.linux.database.server.ServerMonitor;
import heartbeat4j.linux.database.server.ServerSample;
import heartbeat4j.linux.database.settings.KeepSize;
import heartbeat4j.linux.database.settings.ManagedSettings;
import heartbeat4j.linux.database.settings.ReplicaTimeline;
import heartbeat4j.linux.database.slots.SlotKeeper;
import heartbeat4j.protocol.replication.model.DataOrigin;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.ServerReadiness;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Determines the {@link DatabaseState}. It starts a process only after something has changed. */
final class ServerInspector {
  private final PostgresqlInstance instance;
  private final ServerControl control;
  private final ServerMonitor monitor;
  private final DiskProbe disk;
  private final SlotKeeper slots;
  private final ReadinessChecks checks = new ReadinessChecks();
  private final RestoreCheck restores = new RestoreCheck();
  private final RecoveryProgress progress = new RecoveryProgress();

  private Optional<PostgresqlCluster> cachedCluster = Optional.empty();
  private Optional<StoppedData> cachedData = Optional.empty();

  /** The end of a stopped server's log, valid while the stamps are; empty for damaged data. */
  private record StoppedData(List<PathStamp> stamps, Optional<LogPosition> end) {}

  ServerInspector(
      PostgresqlInstance instance,
      ServerControl control,
      ServerMonitor monitor,
      DiskProbe disk,
      SlotKeeper slots) {
    this.instance = instance;
    this.control = control;
    this.monitor = monitor;
    this.disk = disk;
    this.slots = slots;
  }

  synchronized DatabaseState inspect(ReplicationMembers members, boolean keepsMoreLog)
      throws IOException {
    if (cachedCluster.isEmpty() || !PathStamp.areCurrent(cachedCluster.get().config().stamps())) {
      cachedCluster = PostgresqlCluster.load(instance);
    }
    if (cachedCluster.isEmpty()) {
      if (control.findLastSeen().isPresent()) {
        throw new IOException(PostgresqlCluster.describeAbsence(instance));
      }
      LogPosition none = LogPosition.NONE;
      return new DatabaseState(
              Data.NONE, Activity.STOPPED, "", none, none, "", "", false, Optional.empty())
          .withChecks(
              ServerReadiness.of(List.of(HostChecks.describeAbsence(instance, members.self()))),
              0,
              0,
              DataOrigin.UNKNOWN);
    }
    PostgresqlCluster cluster = cachedCluster.get();
    disk.watch(cluster);
    Optional<Postmaster> postmaster = control.find(cluster);
    if (postmaster.isEmpty()) {
      monitor.close();
    }
    DatabaseState state =
        postmaster.isPresent()
            ? inspectRunning(cluster, postmaster.get(), members)
            : inspectStopped(cluster, members);
    boolean caughtUp = state.data() == Data.PRIMARY || state.secured().hasReached(state.logEnd());
    if (postmaster.isEmpty() || (state.activity() == Activity.READY && caughtUp)) {
      progress.reset();
    } else {
      progress.sample(postmaster.orElseThrow());
    }
    ServerReadiness readiness =
        state.data() == Data.RESTORING
            ? ServerReadiness.of(
                List.of(RestoreCheck.describeUnfinishedRestore(cluster, postmaster.isPresent())))
            : checks.evaluate(cluster, postmaster, state, monitor, members);
    DatabaseState checked =
        state.withChecks(
            readiness,
            progress.ticks(),
            keepsMoreLog ? new KeepSize(cluster).configured() << 20 : 0,
            restores.findOrigin(cluster, postmaster, state));
    return checked.withChecks(
        slots.update(cluster, postmaster, checked, members, monitor.hasOutsideReaders()),
        checked.progress(),
        checked.keptLogBytes(),
        checked.origin());
  }

  void recheck(Runnable whenDone) {
    checks.request(whenDone);
  }

  /** The cluster as the last inspection has loaded it. */
  synchronized Optional<PostgresqlCluster> cluster() {
    return cachedCluster;
  }

  private DatabaseState inspectRunning(
      PostgresqlCluster cluster, Postmaster postmaster, ReplicationMembers members)
      throws IOException {
    ServerMonitor.Reading reading;
    if (postmaster.process().suspended()) {
      // The open session would still answer, but no client can connect.
      reading = new ServerMonitor.Reading.Unanswered(Activity.UNRESPONSIVE);
    } else if (postmaster.ready()) {
      reading = monitor.read(cluster, postmaster);
    } else {
      reading = new ServerMonitor.Reading.Unanswered(Activity.BUSY);
    }
    Data data = cluster.data();
    return switch (reading) {
      case ServerMonitor.Reading.Unanswered(Activity activity) ->
          describeFiles(
              cluster,
              members,
              data,
              activity,
              findEndWithoutSession(cluster, postmaster, data, activity));
      case ServerMonitor.Reading.Answered answer -> {
        // A promotion removes standby.signal shortly before the recovery ends.
        boolean changing =
            answer.sample().inRecovery()
                && (data == Data.RESTORING || !PathStamp.exists(cluster.standbySignal()));
        yield changing || data == Data.DAMAGED
            ? describeFiles(cluster, members, data, Activity.BUSY, LogPosition.NONE)
            : describeAnswer(cluster, answer, address(members, postmaster.port()), members);
      }
    };
  }

  /**
   * A replica may never accept a session, for example if it has started within a transaction with
   * many savepoints. It can still be promoted, so its position is read from its files.
   */
  private LogPosition findEndWithoutSession(
      PostgresqlCluster cluster, Postmaster postmaster, Data data, Activity activity)
      throws IOException {
    boolean waitingReplica =
        activity == Activity.BUSY
            && data == Data.REPLICA
            && progress.isIdle()
            && !postmaster.isStopping();
    return waitingReplica || (activity == Activity.INACCESSIBLE && data.isUsable())
        ? new WalDirectory(cluster).findEnd().orElse(LogPosition.NONE)
        : LogPosition.NONE;
  }

  private DatabaseState describeAnswer(
      PostgresqlCluster cluster,
      ServerMonitor.Reading.Answered answer,
      String address,
      ReplicationMembers members)
      throws IOException {
    ServerSample sample = answer.sample();
    boolean replica = sample.inRecovery();
    // Without an upstream, it is told to follow again, which restarts it.
    String upstream =
        replica && !needsRestart(cluster, sample)
            ? upstreamOf(cluster, sample.settings().conninfo(), members)
            : "";
    return new DatabaseState(
        replica ? Data.REPLICA : Data.PRIMARY,
        Activity.READY,
        sample.systemId(),
        answer.logEnd(),
        answer.secured(),
        address,
        upstream,
        !upstream.isEmpty() && upstream.equals(sample.streamingFrom()),
        replica ? Optional.empty() : Optional.of(sample.toPrimary(members, answer.lastCommit())));
  }

  /** Whether a replica can follow its primary only after a restart. */
  static boolean needsRestart(PostgresqlCluster cluster, ServerSample sample) throws IOException {
    return new ManagedSettings(cluster).isPausedByLimit(sample.limitsIfPaused())
        || new ReplicaTimeline(cluster).needsRestart(sample.settings().timeline());
  }

  private DatabaseState inspectStopped(PostgresqlCluster cluster, ReplicationMembers members)
      throws IOException {
    List<PathStamp> stamps =
        List.of(
            PathStamp.of(cluster.dataDirectory()),
            PathStamp.of(cluster.controlFile()),
            PathStamp.of(cluster.walDirectory()));
    Data data = cluster.data();
    if (!data.isUsable()) {
      return describeFiles(cluster, members, data, Activity.STOPPED, LogPosition.NONE);
    }
    Optional<StoppedData> known = cachedData.filter(it -> it.stamps.equals(stamps));
    if (known.isEmpty()) {
      // The backends of a killed server may still add to the log.
      boolean settled = ClusterProcesses.ofServer(cluster).isEmpty();
      known = Optional.of(new StoppedData(stamps, findEnd(cluster)));
      if (control.find(cluster).isPresent()) {
        return describeFiles(cluster, members, cluster.data(), Activity.BUSY, LogPosition.NONE);
      }
      if (known.get().end.isEmpty() && (!settled || !PathStamp.areCurrent(stamps))) {
        throw new IOException(cluster.dataDirectory() + " has changed during its inspection");
      }
      cachedData = settled ? known : Optional.empty();
    }
    Optional<LogPosition> end = known.get().end;
    // A backup gets its log from the archive.
    boolean backup =
        PathStamp.exists(cluster.backupLabel()) && new DataIdentity(cluster).isReplaced();
    Data withoutLog = backup ? Data.RESTORING : Data.DAMAGED;
    return describeFiles(
        cluster,
        members,
        end.isPresent() ? data : withoutLog,
        Activity.STOPPED,
        end.orElse(LogPosition.NONE));
  }

  private static Optional<LogPosition> findEnd(PostgresqlCluster cluster) throws IOException {
    // A reset log ends beyond the primary's, which would then be taken for outdated.
    boolean replica = cluster.data() == Data.REPLICA;
    return ControlData.read(cluster, cluster.dataDirectory())
            .filter(it -> !replica || !it.hasMinimalLog())
            .isPresent()
        ? new WalDirectory(cluster).findEnd()
        : Optional.empty();
  }

  private DatabaseState describeFiles(
      PostgresqlCluster cluster,
      ReplicationMembers members,
      Data data,
      Activity activity,
      LogPosition end)
      throws IOException {
    String conninfo = cluster.config().value("primary_conninfo").orElse("");
    return new DatabaseState(
        data,
        activity,
        cluster.systemId(),
        end,
        end,
        address(members, cluster.port()),
        data == Data.REPLICA ? upstreamOf(cluster, conninfo, members) : "",
        false,
        Optional.empty());
  }

  private String upstreamOf(PostgresqlCluster cluster, String conninfo, ReplicationMembers members)
      throws IOException {
    boolean detached =
        conninfo.isEmpty()
            && cluster
                .config()
                .find("primary_conninfo")
                .filter(it -> it.file().endsWith(ManagedSettings.UPSTREAM))
                .isPresent();
    return detached
        ? DatabaseState.DETACHED
        : ConnectionStrings.addressOf(conninfo, instance, members.self());
  }

  private static String address(ReplicationMembers members, int port) {
    return members.host().map(it -> ConnectionStrings.address(it, String.valueOf(port))).orElse("");
  }
}
