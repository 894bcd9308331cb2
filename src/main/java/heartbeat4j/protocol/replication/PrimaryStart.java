package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DatabaseState.Activity;
import heartbeat4j.protocol.replication.model.DatabaseState.Data;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.Requirement;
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

  private static final String NO_MAJORITY = "no majority has confirmed the record";

  private final ReplicationContext context;
  private final LocalServer server;
  private final Moment begunAt;
  private Optional<Proposal> proposal = Optional.empty();
  private Moment warnAt = Moment.NEVER;
  private Moment giveUpAt = Moment.NEVER;

  /** The result of this task's last proposal. */
  private Optional<ReplicationRecord> confirmed = Optional.empty();

  /** Each operation is run once, so that a server that exits again fails the start. */
  private final List<LocalServer.Call> calls = new ArrayList<>();

  PrimaryStart(Moment now, ReplicationContext context) {
    this.context = context;
    this.server = context.server();
    this.begunAt = now;
    server.invalidate();
  }

  @Override
  public Optional<Ending> advance(Moment now) {
    Optional<String> failure = calls.stream().flatMap(it -> it.failure().stream()).findFirst();
    if (failure.isPresent()) {
      return Ending.failed(failure.get());
    }
    if (awaitsMajority(now)) {
      return context.isDue(now, giveUpAt) ? Ending.failed(NO_MAJORITY) : Optional.empty();
    }
    if (server.isBusy()) {
      return Optional.empty();
    }
    Duration poll = Durations.longer(POLL_MIN, Durations.divide(now.since(begunAt), 20));
    server.inspectEvery(
        server.failure().isPresent() ? POLL_MAX : Durations.shorter(poll, POLL_MAX));
    return server.current().flatMap(observed -> decide(now, observed));
  }

  private boolean awaitsMajority(Moment now) {
    if (proposal.isEmpty()) {
      return false;
    }
    confirmed = proposal.get().result();
    if (confirmed.isPresent()) {
      proposal = Optional.empty();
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
      return Ending.failed("this node may not become primary: " + objection.get());
    }
    boolean verified = observed.showsPositionFor(context.self(), record.orElseThrow());
    return isReplica
        ? promote(now, observed, verified)
        : startPrimary(now, observed.state(), verified);
  }

  private Optional<Ending> promote(Moment now, ServerInspection observed, boolean verified) {
    if (!observed.state().isRunning()) {
      return startServer();
    }
    if (observed.state().activity() != Activity.READY || !verified) {
      return Optional.empty();
    }
    if (confirmed.filter(this::namesOnlyThisNode).isEmpty()) {
      propose(now, base -> claim(base, observed));
    } else if (!runOnce(new DriverOperation.Require(requirement()))
        && runOnce(new DriverOperation.Promote())) {
      context.log(Notice.Level.INFO, "promoting the replica", "it has every acknowledged commit");
    }
    return Optional.empty();
  }

  private ReplicationRecord claim(ReplicationRecord base, ServerInspection observed) {
    boolean permitted =
        observed.findObjection(context.self(), base).isEmpty()
            && observed.state().logEnd().hasReached(base.position());
    return permitted && !namesOnlyThisNode(base)
        ? base.withPrimary(context.self(), observed.state().address(), context.wallSeconds())
        : base;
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
    if (runOnce(new DriverOperation.Require(requirement())) || !verified) {
      return Optional.empty();
    }
    if (!state.isRunning()) {
      return startServer();
    }
    return state.activity() == Activity.READY ? Ending.succeeded("") : Optional.empty();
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

  private Optional<Ending> startServer() {
    return runOnce(new DriverOperation.Start())
        ? Optional.empty()
        : Ending.failed("the server has exited; see its log");
  }

  /** Whether the operation had not been run before. */
  private boolean runOnce(DriverOperation operation) {
    if (calls.stream().anyMatch(it -> it.operation().equals(operation))) {
      return false;
    }
    calls.add(server.run(operation));
    return true;
  }

  private void propose(Moment now, RecordChange change) {
    proposal = Optional.of(context.register().propose(change));
    warnAt = now.plus(MAJORITY_WARNING);
    giveUpAt = now.plus(MAJORITY_TIMEOUT);
  }
}
