package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import heartbeat4j.protocol.replication.register.Proposal;
import java.time.Duration;
import java.util.Optional;

/**
 * Keeps the local server a replica of the primary that the record names. While it does not stream,
 * this repeats a cycle: point it at the primary and start it; compare its log with the primary's;
 * rewind it if it has diverged. A former primary is stopped, and begins with the comparison.
 *
 * <p>It also restarts a replica whose program has been replaced, and withdraws an unused {@link
 * Claim}.
 */
final class ReplicaKeeper {
  /** The time that a replica gets to connect, and the shortest pause between two cycles. */
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private static final int PAUSE_DOUBLINGS_MAX = 3;

  /**
   * After a rewind that is impossible. Each attempt interrupts the admission of another replica.
   */
  private static final Duration REWIND_RETRY = Duration.ofMinutes(10);

  private static final Duration POLL = Duration.ofMillis(200);

  private final ReplicationContext context;
  private final LocalServer server;
  private Optional<LocalServer.Call> call = Optional.empty();
  private Optional<DataReplacement> rewind = Optional.empty();
  private Optional<Proposal> withdrawal = Optional.empty();
  private String address = "";
  private Moment resumeAt = Moment.LONG_AGO;
  private Moment restartAt = Moment.LONG_AGO;
  private Moment trustAt = Moment.LONG_AGO;
  private int cycles;

  /** Set by following the primary; cleared when the cycle ends. */
  private boolean followed;

  /** Set by a comparison that permits a former primary to follow; cleared like {@code followed}. */
  private boolean mayFollow;

  private String problem = "";

  /** Whether {@link #problem} is one that only a copy repairs. */
  private boolean needsCopy;

  ReplicaKeeper(ReplicationContext context) {
    this.context = context;
    this.server = context.server();
  }

  void advance(Moment now, ReplicationRecord record) {
    if (rewind.isPresent()) {
      rewind.get().advance().ifPresent(outcome -> onRewindEnded(now, outcome));
    }
    withdrawal = withdrawal.filter(it -> it.result().isEmpty());
    if (rewind.isPresent() || withdrawal.isPresent() || server.isBusy()) {
      return;
    }
    Optional<LocalServer.Call> ended = call;
    call = Optional.empty();
    ended.ifPresent(it -> onCallEnded(now, it, record));
    if (!address.equals(record.address())) {
      address = record.address();
      reset();
    }
    server.current().ifPresent(observed -> decide(now, observed, record));
  }

  private void decide(Moment now, ServerInspection observed, ReplicationRecord record) {
    DatabaseState state = observed.state();
    NodeName self = context.self();
    // A server that has lost its data continues with its open files, in a role that is unknown.
    boolean mayBePrimary = state.data() != Data.REPLICA && state.data() != Data.RESTORING;
    if (state.isRunning() && mayBePrimary && !observed.isForeignTo(record)) {
      if (context.isDue(now, resumeAt)) {
        String role = state.data() == Data.PRIMARY ? "primary" : "server";
        String reason = observed.findObjection(self, record).orElse("");
        context.log(Notice.Level.WARN, "stopping the local " + role, reason);
        run(new DriverOperation.Stop());
      }
    } else if (observed.findDefect(self, record).isPresent()) {
      // The problem says why a rewind has left the data damaged.
      if (state.data() != Data.DAMAGED) {
        reset();
      }
    } else if (record.primary().equals(self) || address.isEmpty()) {
      reset();
      context
          .claim()
          .filter(it -> it.isInForce(self, record))
          .ifPresent(it -> withdraw(now, it, observed, record));
    } else if (state.readiness().findObstacleTo(UnmetCondition.Impact.START).isPresent()) {
      reset();
    } else if (state.readiness().has(UnmetCondition.Kind.PROGRAM_REPLACED)
        && state.readiness().permitsRestart()
        && context.peers().runsAsPrimary(record.primary())) {
      restart(now, "its program has been replaced");
    } else if (state.streaming()
        && state.upstream().equals(address)
        && state.secured().timeline() >= record.position().timeline()) {
      // On an earlier timeline, it may wait for the rest of a record; a comparison ends that.
      reset();
      context.onStreaming();
      trustOnceCaughtUp(now, observed);
    } else if (context.isDue(now, resumeAt)) {
      continueCycle(now, state, record);
    } else if (cycles == 0) {
      server.inspectEvery(POLL);
    }
  }

  /** Restored replica data is as good as a copy once it has replayed what the named nodes have. */
  private void trustOnceCaughtUp(Moment now, ServerInspection observed) {
    DatabaseState state = observed.state();
    if (state.origin().replaced()
        && observed.expected().record().isPresent()
        && state.secured().hasReached(observed.expected().floor())
        && context.isDue(now, trustAt)) {
      trustAt = now.plus(PAUSE);
      run(new DriverOperation.Trust(true));
    }
  }

  private void withdraw(
      Moment now, Claim claim, ServerInspection observed, ReplicationRecord record) {
    if (observed.state().isRunning()) {
      restart(now, "its promotion has been given up");
    } else if (claim.isUnused(observed.state())
        && observed.showsPositionFor(context.self(), record)
        && observed.findObjection(context.self(), record).isEmpty()) {
      context.log(
          Notice.Level.INFO,
          "returning the record to " + claim.base().primary(),
          "this node has not been promoted");
      withdrawal =
          Optional.of(
              context.register().propose(claim.withdrawal(context.self(), context.wallSeconds())));
    }
  }

  /** The next cycle starts the server again. */
  private void restart(Moment now, String reason) {
    if (context.isDue(now, restartAt)) {
      restartAt = now.plus(PAUSE);
      context.log(Notice.Level.INFO, "restarting the replica", reason);
      reset();
      run(new DriverOperation.Stop());
    }
  }

  private void continueCycle(Moment now, DatabaseState state, ReplicationRecord record) {
    boolean isSetUp = state.isRunning() && state.upstream().equals(address);
    if (!followed && !isSetUp && (state.data() == Data.REPLICA || mayFollow)) {
      followed = true;
      if (!state.upstream().equals(address)) {
        context.log(Notice.Level.INFO, "following " + record.primary(), "it is the primary");
      }
      run(new DriverOperation.Follow(address));
    } else if (context.peers().runsAsPrimary(record.primary())) {
      run(new DriverOperation.Compare(context.sourceOf(record)));
    } else if (followed) {
      endCycle(now);
    }
  }

  private void onCallEnded(Moment now, LocalServer.Call ended, ReplicationRecord record) {
    DriverOperation.Outcome outcome = ended.outcome().orElseThrow();
    if (ended.operation() instanceof DriverOperation.Compare) {
      onCompared(now, outcome, record);
      return;
    }
    ended.failure().ifPresent(it -> setProblem(it, /* onlyCopyHelps= */ false));
    if (ended.operation() instanceof DriverOperation.Follow || ended.failure().isPresent()) {
      resumeAt = now.plus(PAUSE);
    }
  }

  private void onCompared(Moment now, DriverOperation.Outcome outcome, ReplicationRecord record) {
    boolean wasPrimary = server.latest().orElseThrow().state().data() == Data.PRIMARY;
    if (outcome instanceof DriverOperation.Outcome.Diverged && context.mayHaveRunAlone()) {
      String reason = "it has changes from a time in which haresources lacked the database";
      onCompared(now, new DriverOperation.Outcome.ForeignHistory(reason), record);
    } else if (outcome instanceof DriverOperation.Outcome.Done && wasPrimary && !mayFollow) {
      mayFollow = true;
    } else if (!(outcome instanceof DriverOperation.Outcome.Diverged)) {
      needsCopy &= !(outcome instanceof DriverOperation.Outcome.Done);
      recordFailure(outcome);
      endCycle(now);
      // With an old record, the source may be a former primary, and the local log the right one.
      if (outcome instanceof DriverOperation.Outcome.ForeignHistory
          && context.register().isChosenCurrent()
          && !record.names(context.self())) {
        run(new DriverOperation.Trust(false));
      }
    } else if (findObstacleToRewind(record).isPresent()) {
      String why = findObstacleToRewind(record).get();
      setProblem("it has changes that the primary lacks, and " + why, /* onlyCopyHelps= */ true);
      endCycle(now);
    } else {
      context.log(
          Notice.Level.INFO,
          "rewinding the local data",
          "it has unacknowledged changes that %s lacks".formatted(record.primary()));
      rewind = Optional.of(new DataReplacement(context, DriverOperation.Rewind::new));
      rewind.get().advance().ifPresent(it -> onRewindEnded(now, it));
    }
  }

  private Optional<String> findObstacleToRewind(ReplicationRecord record) {
    if (server.latest().orElseThrow().state().origin().replaced()) {
      return Optional.of(ServerInspection.REPLACED);
    }
    if (record.names(context.self())) {
      return Optional.of("the record names it");
    }
    return Optional.of("ha.cf has rewind=no").filter(_ -> !context.settings().rewind());
  }

  private void onRewindEnded(Moment now, DriverOperation.Outcome outcome) {
    rewind = Optional.empty();
    if (outcome instanceof DriverOperation.Outcome.Done) {
      reset();
    } else {
      recordFailure(outcome);
      endCycle(now);
      if (outcome instanceof DriverOperation.Outcome.NeedsCopy) {
        resumeAt = now.plus(REWIND_RETRY);
      }
    }
  }

  private void recordFailure(DriverOperation.Outcome outcome) {
    LocalServer.describeFailure(outcome)
        .ifPresent(it -> setProblem(it, !(outcome instanceof DriverOperation.Outcome.Failed)));
  }

  private void setProblem(String reason, boolean onlyCopyHelps) {
    if (needsCopy && !onlyCopyHelps) {
      return;
    }
    if (!reason.equals(problem)) {
      context.log(Notice.Level.WARN, "the local server does not stream from the primary", reason);
    }
    problem = reason;
    needsCopy = onlyCopyHelps;
  }

  private void endCycle(Moment now) {
    followed = false;
    mayFollow = false;
    resumeAt = now.plus(Durations.multiply(PAUSE, 1L << Math.min(cycles++, PAUSE_DOUBLINGS_MAX)));
  }

  private void reset() {
    followed = false;
    mayFollow = false;
    resumeAt = Moment.LONG_AGO;
    cycles = 0;
    problem = "";
    needsCopy = false;
  }

  private void run(DriverOperation operation) {
    call = Optional.of(server.run(operation));
  }

  /** Why the server does not stream, as far as that is known; may be empty. */
  String problem() {
    return problem;
  }

  boolean needsCopy() {
    return needsCopy;
  }
}
