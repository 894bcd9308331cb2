package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.protocol.replication.model.Requirement;
import heartbeat4j.protocol.replication.model.ServerCondition;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import heartbeat4j.protocol.replication.register.Proposal;
import heartbeat4j.protocol.replication.register.RecordChange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Makes this node the primary, if a majority confirms that the record names it.
 *
 * <ul>
 *   <li>A replica first changes the record to "this node, no replica", and is promoted afterwards.
 *       Every later primary has then streamed its timeline, so no timeline number is used twice.
 *       All local checks and writes precede that {@link Claim}.
 *   <li>A primary keeps the record's replica, and requires it before the server starts.
 * </ul>
 */
final class PrimaryStart implements RequestTask {
  private static final Duration POLL_MIN = Duration.ofMillis(10);
  private static final Duration POLL_MAX = Duration.ofMillis(500);
  private static final Duration MAJORITY_WARNING = Duration.ofSeconds(2);

  /**
   * A shutdown or a move lets a start finish, and the start's own timeout is long enough for a
   * recovery. The start therefore fails after this wait, and the core repeats it.
   */
  private static final Duration MAJORITY_TIMEOUT = Duration.ofSeconds(60);

  /** The time that the replay gets before the queries on the replica are ended. */
  private static final Duration PROMOTION_REPEAT = Duration.ofSeconds(1);

  /** After a failed operation, the start waits this long for an inspection to show the cause. */
  private static final Duration CAUSE_TIMEOUT = Duration.ofSeconds(1);

  private static final String NO_MAJORITY = "no majority has confirmed the record";

  private final ReplicationContext context;
  private final LocalServer server;
  private final Moment begunAt;
  private Optional<Proposal> proposal = Optional.empty();
  private Moment warnAt = Moment.NEVER;
  private Moment giveUpAt = Moment.NEVER;
  private Moment promoteAgainAt = Moment.NEVER;
  private Moment failAt = Moment.NEVER;

  /** When this task has last taken a step; the server must make progress from then on. */
  private Moment steppedAt;

  /** The result of this task's last proposal. */
  private Optional<ReplicationRecord> confirmed = Optional.empty();

  /** Each operation is run once, so that a server that exits again fails the start. */
  private final List<LocalServer.Call> calls = new ArrayList<>();

  PrimaryStart(Moment now, ReplicationContext context) {
    this.context = context;
    this.server = context.server();
    this.begunAt = now;
    this.steppedAt = now;
    server.invalidate();
  }

  @Override
  public Optional<Ending> advance(Moment now) {
    Optional<String> failure = calls.stream().flatMap(it -> it.failure().stream()).findFirst();
    if (failure.isPresent()) {
      failAt = Moment.earlier(failAt, now.plus(CAUSE_TIMEOUT));
      boolean due = isObstructed() || server.current().isPresent() || context.isDue(now, failAt);
      return due ? fail(failure.get()) : Optional.empty();
    }
    if (awaitsMajority(now)) {
      return context.isDue(now, giveUpAt) ? fail(NO_MAJORITY) : Optional.empty();
    }
    if (server.isBusy()) {
      // An operation has its own limit. A repeated request for the promotion is no progress.
      steppedAt = calls.stream().allMatch(it -> it.outcome().isPresent()) ? steppedAt : now;
      return Optional.empty();
    }
    Duration stallTime = canGoBack() ? LocalServer.PLANNED_STALL_TIME : LocalServer.STALL_TIME;
    if (context.isDue(now, Moment.later(steppedAt, server.progressAt()).plus(stallTime))) {
      if (server
          .current()
          .filter(it ->
              it.state().isRunning() && !context.isForeign(it) && it.state().data().isUsable())
          .isPresent()) {
        LocalServer.Call _ = server.kill(now);
      }
      return fail(describeStall(stallTime));
    }
    Duration poll = Durations.longer(POLL_MIN, Durations.divide(now.since(begunAt), 20));
    server.inspectEvery(
        server.failure().isPresent() ? POLL_MAX : Durations.shorter(poll, POLL_MAX));
    return server.current().flatMap(observed -> decide(now, observed));
  }

  /**
   * A failed start is reported until an operator clears it. That is needless if the required check
   * reports the cause, such as a disk that hangs, because the check also notices its end.
   */
  private Optional<Ending> fail(String reason) {
    return isObstructed()
        ? Optional.of(new Ending(ReplicationRequest.Result.NOT_RUNNING, reason))
        : Ending.failed(reason);
  }

  private boolean isObstructed() {
    return server
        .latest()
        .flatMap(it -> it.state().readiness().findObstacleTo(UnmetCondition.Impact.START))
        .isPresent();
  }

  /** A busy replica may be about to begin its timeline, after which the claim must stand. */
  private boolean canGoBack() {
    return context
            .claim()
            .map(Claim::base)
            .or(context.register()::chosen)
            .filter(it -> context.peers().reports(it.primary(), ServerCondition.STOPPED))
            .filter(it ->
                context
                    .peers()
                    .readinessOf(it.primary())
                    .findObstacleTo(UnmetCondition.Impact.START)
                    .isEmpty())
            .isPresent()
        && server
            .latest()
            .map(ServerInspection::state)
            .filter(it ->
                it.data() == Data.REPLICA
                    && it.isRunning()
                    && it.activity() != DatabaseState.Activity.BUSY)
            .isPresent();
  }

  private String describeStall(Duration time) {
    return "the server has made no progress for %d s; %s"
        .formatted(time.toSeconds(), server.failure().orElse("see its log"));
  }

  private boolean awaitsMajority(Moment now) {
    if (proposal.isEmpty()) {
      return false;
    }
    confirmed = proposal.get().result();
    if (confirmed.isPresent()) {
      proposal = Optional.empty();
      steppedAt = now;
      server.invalidate();
    } else if (context.isDue(now, warnAt)) {
      warnAt = Moment.NEVER;
      context.log(Notice.Level.WARN, "the start waits", NO_MAJORITY);
    }
    return confirmed.isEmpty();
  }

  private Optional<Ending> decide(Moment now, ServerInspection observed) {
    Optional<ReplicationRecord> record = context.register().chosen();
    Optional<String> objection = record.flatMap(it -> observed.findObjection(context.self(), it));
    boolean isReplica = observed.state().data() == Data.REPLICA;
    if (confirmed.isEmpty() && (record.isEmpty() || objection.isPresent() || !isReplica)) {
      propose(now, RecordChange.READ);
      return Optional.empty();
    }
    if (objection.isPresent()) {
      String refusal = "this node may not become primary: " + objection.get();
      return Optional.of(new Ending(ReplicationRequest.Result.NOT_RUNNING, refusal));
    }
    boolean verified = observed.showsPositionFor(context.self(), record.orElseThrow());
    return isReplica
        ? promote(now, observed, verified)
        : startPrimary(now, observed.state(), verified);
  }

  private Optional<Ending> promote(Moment now, ServerInspection observed, boolean verified) {
    DatabaseState state = observed.state();
    if (!state.isRunning()) {
      return startServer(now);
    }
    if (verified && confirmed.filter(this::namesOnlyThisNode).isPresent()) {
      requestPromotion(now);
    } else if (verified
        && !runOnce(
            now,
            new DriverOperation.PreparePromotion(context.settings().requirementWithoutReplica()))) {
      propose(now, base -> claim(base, observed));
    }
    return Optional.empty();
  }

  private void requestPromotion(Moment now) {
    if (runOnce(now, new DriverOperation.Require(requirement()))) {
      return;
    }
    if (runOnce(now, new DriverOperation.Promote())) {
      context.log(Notice.Level.INFO, "promoting the replica", "it has every acknowledged commit");
      promoteAgainAt = now.plus(PROMOTION_REPEAT);
    } else if (context.isDue(now, promoteAgainAt)) {
      // The first request stands, so a failure of this one does not fail the start.
      LocalServer.Call _ = server.run(new DriverOperation.Promote());
      promoteAgainAt = now.plus(PROMOTION_REPEAT);
    }
  }

  private ReplicationRecord claim(ReplicationRecord base, ServerInspection observed) {
    DatabaseState state = observed.state();
    boolean permitted =
        observed.findObjection(context.self(), base).isEmpty() && state.contains(base.position());
    if (!permitted || namesOnlyThisNode(base)) {
      return base;
    }
    context.setClaim(
        Optional.of(new Claim(base, state.logEnd().timeline()))
            .filter(_ -> !base.primary().equals(context.self())));
    return base.withPrimary(context.self(), state.address(), context.wallSeconds());
  }

  private boolean namesOnlyThisNode(ReplicationRecord record) {
    return record.primary().equals(context.self()) && record.replica().isEmpty();
  }

  private Optional<Ending> startPrimary(Moment now, DatabaseState state, boolean verified) {
    if (!confirmed.orElseThrow().primary().equals(context.self())) {
      // The record has changed since this task has read it.
      propose(now, RecordChange.READ);
      return Optional.empty();
    }
    if (calls.isEmpty() && runsWithoutItsReplica(state)) {
      propose(now, context::withoutReplica);
      return Optional.empty();
    }
    if (runOnce(now, new DriverOperation.Require(requirement())) || !verified) {
      return Optional.empty();
    }
    if (!state.isRunning()) {
      return startServer(now);
    }
    return state.activity().acceptsConnections() ? Ending.succeeded("") : Optional.empty();
  }

  /** Restoring the requirement would hide that the named replica may lack commits. */
  private boolean runsWithoutItsReplica(DatabaseState state) {
    return confirmed.orElseThrow().replica().isPresent()
        && state.primary().filter(it -> !it.requirement().equals(requirement())).isPresent();
  }

  private Requirement requirement() {
    return confirmed
        .orElseThrow()
        .replica()
        .<Requirement>map(Requirement.Replica::new)
        .orElse(context.settings().requirementWithoutReplica());
  }

  private Optional<Ending> startServer(Moment now) {
    return runOnce(now, new DriverOperation.Start())
        ? Optional.empty()
        : fail("the server has exited; see its log");
  }

  /** Whether the operation had not been run before. */
  private boolean runOnce(Moment now, DriverOperation operation) {
    if (calls.stream().anyMatch(it -> it.operation().equals(operation))) {
      return false;
    }
    calls.add(server.run(operation));
    steppedAt = now;
    return true;
  }

  private void propose(Moment now, RecordChange change) {
    proposal = Optional.of(context.register().propose(change));
    warnAt = now.plus(MAJORITY_WARNING);
    giveUpAt = now.plus(MAJORITY_TIMEOUT);
  }
}
