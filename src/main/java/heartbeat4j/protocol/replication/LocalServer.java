package heartbeat4j.protocol.replication;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.ReplicationAction;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import java.time.Duration;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Schedules the inspections of the local database server, and tracks the operations on it. */
final class LocalServer {
  private static final Duration IDLE_INTERVAL = Duration.ofSeconds(1);

  /** A start or a recovery that makes no progress for this long has failed. */
  static final Duration STALL_TIME = Duration.ofSeconds(60);

  /** After a stall of this length, a stop or a planned move waits no longer for the server. */
  static final Duration PLANNED_STALL_TIME = Duration.ofSeconds(10);

  /** An operation that has been handed to the driver. */
  static final class Call {
    private final DriverOperation operation;
    private Optional<DriverOperation.Outcome> outcome = Optional.empty();

    private Call(DriverOperation operation) {
      this.operation = operation;
    }

    DriverOperation operation() {
      return operation;
    }

    Optional<DriverOperation.Outcome> outcome() {
      return outcome;
    }

    /** Why it has not succeeded; absent while it runs, and after a success. */
    Optional<String> failure() {
      return outcome.flatMap(LocalServer::describeFailure);
    }
  }

  private final Consumer<ReplicationAction> actions;
  private final SortedMap<Long, Call> calls = new TreeMap<>();
  private long lastCall;
  private Optional<ServerInspection> latest = Optional.empty();
  private Optional<String> failure = Optional.empty();
  private ServerInspection.Expectation expected = ServerInspection.Expectation.NONE;
  private Moment requestedAt = Moment.LONG_AGO;
  private Duration interval = IDLE_INTERVAL;
  private Moment progressAt = Moment.LONG_AGO;
  private Moment unresponsiveSince = Moment.NEVER;
  private Moment killedAt = Moment.LONG_AGO;

  // Inspections, by number: the last one requested, the last one ended, the last one that is wanted
  // at once, and the first one that shows the effect of all operations.
  private long requested;
  private long ended;
  private long wanted;
  private long validFrom;

  /** The last rewind or copy that has ended, and the first inspection that shows its result. */
  private Optional<DriverOperation> replacement = Optional.empty();

  private long replacementShownBy;

  LocalServer(Consumer<ReplicationAction> actions) {
    this.actions = actions;
  }

  Call run(DriverOperation operation) {
    check(!isBusy(), "%s while %s runs", operation, runningOperation());
    Call call = new Call(operation);
    calls.put(++lastCall, call);
    actions.accept(new ReplicationAction.Run(lastCall, operation));
    return call;
  }

  Call kill(Moment now) {
    killedAt = now;
    return run(new DriverOperation.Kill());
  }

  Moment killedAt() {
    return killedAt;
  }

  void onOperationFinished(long id, DriverOperation.Outcome outcome) {
    Call call = calls.remove(id);
    check(call != null, "no operation %d", id);
    call.outcome = Optional.of(outcome);
    invalidate();
    if (replacesData(call.operation)) {
      replacement = Optional.of(call.operation);
      replacementShownBy = validFrom;
    }
  }

  static Optional<String> describeFailure(DriverOperation.Outcome outcome) {
    return switch (outcome) {
      case DriverOperation.Outcome.Done _ -> Optional.empty();
      case DriverOperation.Outcome.Failed(String reason) -> Optional.of(reason);
      case DriverOperation.Outcome.NeedsCopy(String reason) -> Optional.of(reason);
      case DriverOperation.Outcome.ForeignHistory(String reason) -> Optional.of(reason);
      case DriverOperation.Outcome.Diverged _ ->
          Optional.of("it has changes that the primary lacks");
    };
  }

  /** The operation for which the next one must wait. A checkpoint can hang, and delays none. */
  Optional<DriverOperation> runningOperation() {
    return calls.values().stream()
        .map(Call::operation)
        .filter(it -> !(it instanceof DriverOperation.Checkpoint))
        .findFirst();
  }

  boolean isBusy() {
    return runningOperation().isPresent();
  }

  boolean isCheckpointRunning() {
    return calls.values().stream()
        .anyMatch(it -> it.operation() instanceof DriverOperation.Checkpoint);
  }

  /** Whether a rewind or a copy runs, which can take hours; the server is stopped meanwhile. */
  boolean isReplacingData() {
    return runningOperation().filter(LocalServer::replacesData).isPresent();
  }

  /**
   * The rewind or copy whose intermediate state, such as damaged data, {@link #latest} may show.
   */
  Optional<DriverOperation> uninspectedReplacement() {
    return runningOperation()
        .filter(LocalServer::replacesData)
        .or(() -> replacement.filter(_ -> !hasEnded(replacementShownBy)));
  }

  private static boolean replacesData(DriverOperation operation) {
    return operation instanceof DriverOperation.Rewind || operation instanceof DriverOperation.Copy;
  }

  /** Requests an inspection, and returns its number. */
  long inspectAgain() {
    wanted = requested + 1;
    return wanted;
  }

  /** Makes {@link #current} wait for a new inspection. */
  void invalidate() {
    validFrom = inspectAgain();
  }

  /** Shortens the time to the next inspection; each step of the rules must repeat this. */
  void inspectEvery(Duration shorter) {
    interval = Durations.shorter(interval, shorter);
  }

  void beginStep() {
    interval = IDLE_INTERVAL;
  }

  void inspectIfDue(Moment now, Supplier<ServerInspection.Expectation> expectation) {
    if (now.hasReached(wakeAt())) {
      requested++;
      requestedAt = now;
      expected = expectation.get();
      actions.accept(new ReplicationAction.Inspect());
    }
  }

  Moment wakeAt() {
    if (ended < requested) {
      return Moment.NEVER;
    }
    return wanted > requested ? Moment.LONG_AGO : requestedAt.plus(interval);
  }

  void onInspected(DatabaseState state) {
    ended = requested;
    failure = Optional.empty();
    if (latest.filter(it -> isAtSamePoint(it.state(), state)).isEmpty()) {
      progressAt = requestedAt;
    }
    Moment stalledAt =
        state.readiness().has(UnmetCondition.Kind.DISK_HANGS)
            ? requestedAt.minus(DatabaseState.DISK_HANG_TIME)
            : requestedAt;
    unresponsiveSince =
        state.activity() == DatabaseState.Activity.UNRESPONSIVE
            ? Moment.earlier(unresponsiveSince, stalledAt)
            : Moment.NEVER;
    latest = Optional.of(new ServerInspection(requested, requestedAt, expected, state));
  }

  private static boolean isAtSamePoint(DatabaseState before, DatabaseState after) {
    return before.isRunning() == after.isRunning()
        && before.data() == after.data()
        && before.secured().equals(after.secured())
        && before.progress() == after.progress();
  }

  /** When an inspection last showed that the server had got further. */
  Moment progressAt() {
    return progressAt;
  }

  boolean isUnresponsiveFor(Duration time) {
    return latest
        .filter(it -> it.requestedAt().hasReached(unresponsiveSince.plus(time)))
        .isPresent();
  }

  /** Whether a start, a recovery or a shutdown has made no progress for that long. */
  boolean isBusyWithoutProgressFor(Duration time) {
    return latest
        .filter(it -> it.state().activity() == DatabaseState.Activity.BUSY)
        .filter(it -> it.requestedAt().hasReached(progressAt.plus(time)))
        .isPresent();
  }

  void onInspectionFailed(String reason) {
    ended = requested;
    failure = Optional.of(reason);
  }

  boolean hasEnded(long inspection) {
    return ended >= inspection;
  }

  /** The last result, which may be older than an operation or a failed inspection. */
  Optional<ServerInspection> latest() {
    return latest;
  }

  /** The result on which to act; absent during an operation, and until it has been inspected. */
  Optional<ServerInspection> current() {
    return latest.filter(it -> it.number() >= validFrom && failure.isEmpty() && !isBusy());
  }

  /** Why the last inspection has failed. */
  Optional<String> failure() {
    return failure;
  }
}
