package heartbeat4j.linux.database.check;

import heartbeat4j.linux.database.cluster.DiskLayout;
import heartbeat4j.linux.database.cluster.PathStamp;
import heartbeat4j.linux.database.cluster.PostgresqlCluster;
import heartbeat4j.linux.database.cluster.Postmaster;
import heartbeat4j.linux.database.cluster.ReplicationMembers;
import heartbeat4j.linux.database.data.ArchiveBacklog;
import heartbeat4j.linux.database.server.ServerMonitor;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.ServerReadiness;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Determines this node's {@link ServerReadiness} for each inspection. Checks that need only a few
 * system calls run at once. Those that start a process run in the background, and never delay an
 * inspection: after a change of the configuration, a reload or a start, and otherwise rarely.
 */
public final class ReadinessChecks {
  private static final Duration INTERVAL = Duration.ofSeconds(30);
  private static final Duration INTERVAL_AFTER_FAILURE = Duration.ofSeconds(5);

  /**
   * A change is checked once it has lasted this long, so that no check competes with a promotion.
   */
  private static final Duration SETTLING_TIME = Duration.ofMillis(500);

  private final CatalogCheck catalogs = new CatalogCheck();
  private final ReplayCheck replay = new ReplayCheck();
  private final Subscriptions subscriptions = new Subscriptions();
  private final LoginCheck logins = new LoginCheck();

  /** What the last inspection has seen, and since when. */
  private Optional<Inputs> seen = Optional.empty();

  private long seenSince;
  private Optional<Thread> worker = Optional.empty();
  private volatile Optional<Result> latest = Optional.empty();

  /** Set before a planned move, and cleared when its checks begin. */
  private volatile Optional<Runnable> request = Optional.empty();

  /**
   * Everything whose change makes the background checks run again.
   *
   * @param server absent unless it accepts connections
   * @param loadTime of the last reload; empty without a session
   */
  private record Inputs(
      Optional<Postmaster> server,
      Activity activity,
      Data data,
      String loadTime,
      Optional<String> host,
      boolean looksWritable,
      List<PathStamp> files) {}

  private record Result(Inputs inputs, long endedAt, ServerReadiness readiness) {}

  /** Must not be called during {@link #evaluate}. */
  public void request(Runnable whenDone) {
    request = Optional.of(whenDone);
  }

  /** The session is that of the inspection, and may be used for further queries. */
  public ServerReadiness evaluate(
      PostgresqlCluster cluster,
      Optional<Postmaster> postmaster,
      DatabaseState state,
      ServerMonitor session,
      ReplicationMembers members)
      throws IOException {
    HostChecks host = new HostChecks(cluster, members.self());
    boolean answers = state.activity().acceptsConnections();
    Inputs inputs =
        new Inputs(
            answers ? postmaster : Optional.empty(),
            state.activity(),
            state.data(),
            session.loadTime(),
            members.host(),
            host.looksWritable(),
            host.watchedFiles());
    // No check competes with a start or a promotion.
    if (answers || !state.isRunning()) {
      startIfDue(inputs, cluster, state.secured(), members);
    }

    List<UnmetCondition> unmet = new ArrayList<>(host.findUnmet(postmaster, state.data()));
    replay.evaluate(cluster, state, session, members.self()).ifPresent(unmet::add);
    if (postmaster.isPresent() && state.primary().isPresent()) {
      subscriptions
          .evaluate(cluster, postmaster.get(), state.primary().get(), session)
          .ifPresent(unmet::add);
    }
    unmet.addAll(logins.findUnmet(cluster.instance(), members, state));
    if (PathStamp.exists(cluster.instance().applyMarker())) {
      unmet.add(
          new UnmetCondition(
              UnmetCondition.Kind.APPLY_UNFINISHED,
              "",
              HostChecks.adviseRestart(cluster.instance())));
    }
    // The results for a server that has ended say nothing about its successor.
    Optional<Result> result = latest.filter(it -> it.inputs.server.equals(inputs.server));
    if (result.isEmpty() && answers) {
      unmet.add(new UnmetCondition(UnmetCondition.Kind.NOT_CHECKED, "", "wait a few seconds"));
    }
    return result.map(Result::readiness).orElse(ServerReadiness.NONE).with(unmet);
  }

  private void startIfDue(
      Inputs inputs, PostgresqlCluster cluster, LogPosition position, ReplicationMembers members) {
    long now = System.nanoTime();
    if (!seen.equals(Optional.of(inputs))) {
      seen = Optional.of(inputs);
      seenSince = now;
    }
    boolean checking = worker.isPresent() && !Threads.hasEnded(worker.get());
    if (!checking && (request.isPresent() || isDue(inputs, now) || !logins.hasTriedAll(members))) {
      Optional<Runnable> whenDone = request;
      whenDone.ifPresent(_ -> catalogs.invalidateIfQuick());
      // During a shortage of threads, the next inspection tries again.
      worker =
          Threads.tryStart(
              "database checks",
              () -> {
                run(inputs, cluster, position, members);
                whenDone.ifPresent(Runnable::run);
              });
      request = request.filter(_ -> worker.isEmpty());
    }
  }

  private boolean isDue(Inputs inputs, long now) {
    Optional<Result> last = latest;
    if (last.filter(it -> it.inputs.server.equals(inputs.server)).isEmpty()) {
      return true;
    }
    boolean changed =
        !last.get().inputs.equals(inputs) && now - seenSince >= SETTLING_TIME.toNanos();
    boolean failing =
        logins.isFailing()
            || last.get().readiness.has(UnmetCondition.Kind.NO_SESSION)
            || last.get().readiness.has(UnmetCondition.Kind.NOT_CHECKED)
            || last.get().readiness.has(UnmetCondition.Kind.SETTINGS_NOT_APPLICABLE);
    return changed
        || now - last.get().endedAt >= (failing ? INTERVAL_AFTER_FAILURE : INTERVAL).toNanos();
  }

  private void run(
      Inputs inputs, PostgresqlCluster cluster, LogPosition position, ReplicationMembers members) {
    ServerReadiness readiness;
    try {
      logins.run(cluster, members);
      readiness = check(inputs, cluster, position, members);
      if (inputs.server.isPresent() && !inputs.server.equals(Postmaster.find(cluster))) {
        // A server that is shutting down refuses sessions too.
        return;
      }
    } catch (IOException | RuntimeException e) {
      // The check's own means have failed, which says nothing about the server.
      String remedy = "if it lasts, check the load and the disks of " + members.self();
      readiness =
          ServerReadiness.of(
              List.of(
                  new UnmetCondition(
                      UnmetCondition.Kind.NOT_CHECKED, String.valueOf(e.getMessage()), remedy)));
    }
    latest = Optional.of(new Result(inputs, System.nanoTime(), readiness));
  }

  private ServerReadiness check(
      Inputs inputs, PostgresqlCluster cluster, LogPosition position, ReplicationMembers members)
      throws IOException {
    List<UnmetCondition> unmet = new ArrayList<>();
    new HostChecks(cluster, members.self()).trySettings(inputs.data).ifPresent(unmet::add);
    new DiskLayout(cluster)
        .findMountInTheWay()
        .map(it ->
            new UnmetCondition(
                UnmetCondition.Kind.COPY_IMPOSSIBLE, it, DiskLayout.SUPPORTED_LAYOUT))
        .ifPresent(unmet::add);
    // The server would hang on an include such as a FIFO, which trySettings has reported.
    if (inputs.server.isEmpty() || !cluster.config().defects().isEmpty()) {
      return ServerReadiness.of(unmet);
    }
    SessionCheck.Findings findings = new SessionCheck(cluster, inputs.server.get(), members).run();
    unmet.addAll(findings.unmet());
    if (findings.databases().isEmpty()
        || latest
            .filter(it -> it.inputs.equals(inputs) && !it.readiness.checksums().isEmpty())
            .isEmpty()) {
      catalogs.invalidate();
    }
    // Only a replica must look out for new objects: the primary has needed them to create them.
    List<CatalogCheck.Cause> causes =
        catalogs.findFaults(
            cluster,
            inputs.server.get(),
            findings.databases(),
            inputs.data == Data.REPLICA ? position : LogPosition.NONE);
    if (!causes.isEmpty()) {
      unmet.add(CatalogCheck.describe(causes, cluster.instance(), members.self()));
    }
    return new ServerReadiness(
            unmet,
            findings.checksums(),
            causes.stream().map(CatalogCheck.Cause::fault).toList(),
            findings.settings())
        .withUnarchivedFiles(new ArchiveBacklog(cluster).addCountTo(findings.unarchivedFiles()));
  }
}
