package heartbeat4j.linux.database;

import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.LogPosition;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Determines the {@link DatabaseState}. It starts a process only after something has changed. */
final class ServerInspector {
  private final PostgresqlInstance instance;
  private final ServerControl control;
  private final ServerMonitor monitor;

  private Optional<PostgresqlCluster> cachedCluster = Optional.empty();
  private Optional<StoppedData> cachedData = Optional.empty();

  /** Set by the first inspection that succeeds; never cleared. */
  private boolean hasResult;

  /** The end of a stopped server's log, valid while the stamps are; empty for damaged data. */
  private record StoppedData(List<PathStamp> stamps, Optional<LogPosition> end) {}

  ServerInspector(PostgresqlInstance instance, ServerControl control, ServerMonitor monitor) {
    this.instance = instance;
    this.control = control;
    this.monitor = monitor;
  }

  synchronized DatabaseState inspect(DatabaseDriver.Cluster members) throws IOException {
    DatabaseState state = determineState(members);
    hasResult = true;
    return state;
  }

  private DatabaseState determineState(DatabaseDriver.Cluster members) throws IOException {
    if (cachedCluster.isEmpty() || !PathStamp.areCurrent(cachedCluster.get().config().stamps())) {
      cachedCluster = PostgresqlCluster.load(instance);
    }
    if (cachedCluster.isEmpty()) {
      if (control.findLastSeen().isPresent()) {
        throw new IOException(PostgresqlCluster.describeAbsence(instance));
      }
      LogPosition none = LogPosition.NONE;
      return new DatabaseState(
          Data.NONE, Activity.STOPPED, "", none, none, "", "", false, Optional.empty());
    }
    PostgresqlCluster cluster = cachedCluster.get();
    Optional<Postmaster> postmaster = control.find(cluster);
    if (postmaster.isPresent()) {
      return inspectRunning(cluster, postmaster.get(), members);
    }
    monitor.close();
    return inspectStopped(cluster, members);
  }

  private DatabaseState inspectRunning(
      PostgresqlCluster cluster, Postmaster postmaster, DatabaseDriver.Cluster members)
      throws IOException {
    ServerMonitor.Reading reading;
    if (postmaster.process().suspended()) {
      // The open session would still answer, but no client can connect.
      reading = new ServerMonitor.Reading.Unanswered(Activity.UNRESPONSIVE);
    } else if (postmaster.ready()) {
      reading = read(cluster, postmaster);
    } else {
      reading = new ServerMonitor.Reading.Unanswered(Activity.BUSY);
    }
    Data data = cluster.data();
    return switch (reading) {
      case ServerMonitor.Reading.Unanswered(Activity activity) ->
          describeFiles(cluster, members, data, activity, LogPosition.NONE);
      case ServerMonitor.Reading.Answered answer -> {
        // A promotion removes standby.signal shortly before the recovery ends.
        boolean changing =
            answer.sample().inRecovery() && !PathStamp.exists(cluster.standbySignal());
        yield changing || data == Data.DAMAGED
            ? describeFiles(cluster, members, data, Activity.BUSY, LogPosition.NONE)
            : describeAnswer(cluster, answer, address(members, postmaster.port()), members);
      }
    };
  }

  /**
   * A server that refuses the session fails the inspection, except for the first one. A new daemon
   * thereby learns that a primary runs, and does not stop it for the lack of any result.
   */
  private ServerMonitor.Reading read(PostgresqlCluster cluster, Postmaster postmaster)
      throws IOException {
    try {
      return monitor.read(cluster, postmaster);
    } catch (IOException e) {
      if (hasResult) {
        throw e;
      }
      return new ServerMonitor.Reading.Unanswered(Activity.BUSY);
    }
  }

  private DatabaseState describeAnswer(
      PostgresqlCluster cluster,
      ServerMonitor.Reading.Answered answer,
      String address,
      DatabaseDriver.Cluster members)
      throws IOException {
    ServerSample sample = answer.sample();
    boolean replica = sample.inRecovery();
    // Without an upstream, it is told to follow again, which restarts it.
    String upstream =
        replica && !new ManagedSettings(cluster).isPausedByLimit(sample)
            ? ConnectionStrings.addressOf(sample.settings().conninfo(), instance, members.self())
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
        replica ? Optional.empty() : Optional.of(sample.toPrimary(members)));
  }

  private DatabaseState inspectStopped(PostgresqlCluster cluster, DatabaseDriver.Cluster members)
      throws IOException {
    List<PathStamp> stamps =
        List.of(
            PathStamp.of(cluster.dataDirectory()),
            PathStamp.of(cluster.controlFile()),
            PathStamp.of(cluster.walDirectory()));
    Data data = cluster.data();
    if (data == Data.NONE || data == Data.DAMAGED) {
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
    return describeFiles(
        cluster,
        members,
        end.isPresent() ? data : Data.DAMAGED,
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
      DatabaseDriver.Cluster members,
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
        data == Data.REPLICA ? ConnectionStrings.addressOf(conninfo, instance, members.self()) : "",
        false,
        Optional.empty());
  }

  private static String address(DatabaseDriver.Cluster members, int port) {
    return members.host().map(it -> ConnectionStrings.address(it, String.valueOf(port))).orElse("");
  }
}
