package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.LogPosition;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.Requirement;
import heartbeat4j.protocol.replication.model.ServerCondition;
import heartbeat4j.protocol.replication.model.ServerReadiness;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import heartbeat4j.protocol.replication.register.MemberCopies;
import heartbeat4j.protocol.replication.register.Proposal;
import heartbeat4j.protocol.replication.register.RecordChange;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Keeps a running primary's requirement and the record in step, so that commits always wait for the
 * replica that the record names:
 *
 * <ul>
 *   <li>A replica is required first, and entered in the record once it has caught up.
 *   <li>A replica is removed from the record first, and released once a majority has stored that.
 * </ul>
 *
 * <p>Nothing changes while a proposal of this node has no result, because it may have taken effect.
 * For the same reason, the supervisor begins by reading the record.
 */
final class PrimarySupervisor {
  private static final Duration BUSY_POLL = Duration.ofMillis(200);
  private static final Duration CHANGE_POLL = Duration.ofMillis(100);
  private static final Duration REQUIRE_RETRY = Duration.ofSeconds(1);

  /** How often the record's position follows the floor; each time, every member writes its copy. */
  private static final Duration POSITION_INTERVAL = Duration.ofSeconds(30);

  /** A group that has not left an unhealthy node by then stays, for example by a manual move. */
  private static final Duration HANDOVER_DELAY_MAX = Duration.ofSeconds(30);

  private final ReplicationContext context;
  private final LocalServer server;
  private final CommitWatch commits = new CommitWatch();
  private Optional<Proposal> proposal;
  private Optional<ReplicaAdmission> admission = Optional.empty();
  private Optional<LocalServer.Call> require = Optional.empty();
  private Moment requireAgainAt = Moment.LONG_AGO;
  private Moment positionDueAt = Moment.LONG_AGO;
  private Moment unhealthySince = Moment.NEVER;
  private long lastInspection;

  // Without a session: the position that the replica has last reported, and since when the log has
  // been beyond it.
  private LogPosition replicaEnd = LogPosition.NONE;
  private Moment behindSince = Moment.NEVER;

  /** The ends of the log at the last inspection, and at the one before it. */
  private long logEnd = Long.MAX_VALUE;

  private long previousLogEnd = Long.MAX_VALUE;

  PrimarySupervisor(ReplicationContext context) {
    this.context = context;
    this.server = context.server();
    context.peers().clearMoveTarget();
    this.proposal = Optional.of(context.register().propose(RecordChange.READ));
  }

  void advance(Moment now) {
    server.latest().filter(it -> it.number() > lastInspection).ifPresent(this::record);
    proposal = proposal.filter(it -> it.result().isEmpty());
    Optional<ReplicationRecord> record =
        context.register().chosen().filter(it -> it.primary().equals(context.self()));
    boolean unhealthy = context.peers().isUnhealthy(context.self());
    unhealthySince = unhealthy ? Moment.earlier(unhealthySince, now) : Moment.NEVER;
    Optional<ServerInspection> observed =
        server.current().filter(it -> it.state().activity().acceptsConnections());
    if (proposal.isEmpty() && record.isPresent() && observed.isPresent()) {
      decide(now, observed.get(), record.get());
    }
    server.inspectEvery(Durations.divide(context.settings().timeout(), 3));
    if (commits.suspectsStall() || admission.isPresent()) {
      server.inspectEvery(CHANGE_POLL);
    } else if (logEnd != previousLogEnd) {
      server.inspectEvery(BUSY_POLL);
    }
  }

  private void record(ServerInspection observed) {
    lastInspection = observed.number();
    previousLogEnd = logEnd;
    Optional<DatabaseState.Primary> primary = observed.state().primary();
    logEnd = primary.isPresent() ? observed.state().logEnd().offset() : Long.MAX_VALUE;
    long floor = observed.expected().floor().offset();
    primary.ifPresent(it -> commits.record(observed.requestedAt(), it, logEnd, floor));
  }

  private void decide(Moment now, ServerInspection observed, ReplicationRecord record) {
    if (!observed.showsPositionFor(context.self(), record)) {
      return;
    }
    DatabaseState state = observed.state();
    if (state.primary().isEmpty()) {
      decideWithoutSession(now, state, record);
      return;
    }
    behindSince = Moment.NEVER;
    if (record.replica().isPresent()) {
      keepOrDrop(now, state, record, record.replica().get());
    } else {
      findReplica(now, state, record);
    }
    if (proposal.isEmpty() && !server.isBusy()) {
      updateRecord(now, state, record);
    }
  }

  /** The files and the reports suffice to give up a replica, but not to admit one. */
  private void decideWithoutSession(Moment now, DatabaseState state, ReplicationRecord record) {
    admission = Optional.empty();
    if (record.replica().isEmpty()) {
      enforce(now, context.settings().requirementWithoutReplica(), Optional.empty());
    } else if (hasStoppedFollowing(now, state, record) && context.settings().alone()) {
      if (isNeededForTakeover(now, record.replica().get())) {
        stopIfGivingUp(record.replica().get());
      } else {
        giveUp(record.replica().get(), "it does not follow the log");
      }
    }
  }

  /** A replica that streams and passes its checks has whatever this server has sent. */
  private boolean hasStoppedFollowing(Moment now, DatabaseState state, ReplicationRecord record) {
    PeerReports peers = context.peers();
    NodeName node = record.replica().orElseThrow();
    LogPosition reported = LogPosition.later(peers.floorOf(record), peers.securedBy(node));
    if (!replicaEnd.hasReached(reported) || replicaEnd.hasReached(state.logEnd())) {
      replicaEnd = LogPosition.later(replicaEnd, reported);
      behindSince = Moment.NEVER;
    } else {
      behindSince = Moment.earlier(behindSince, now);
    }
    Duration limit = Durations.longer(context.settings().timeout(), MemberCopies.LIFETIME);
    return context.isDue(now, behindSince.plus(limit))
        && !(peers.reports(node, ServerCondition.STREAMING) && isReady(node));
  }

  private void keepOrDrop(
      Moment now, DatabaseState state, ReplicationRecord record, NodeName node) {
    DatabaseState.Primary primary = state.primary().orElseThrow();
    if (admission.isPresent()) {
      admission = Optional.empty();
      context.log(Notice.Level.INFO, node + " is the synchronous replica", "it has caught up");
    }
    boolean needed =
        primary.hazard().isEmpty() && isPermitted(record, node) && isNeededForTakeover(now, node);
    Optional<String> reason =
        findBreach(primary, node)
            .or(() -> findReasonToGiveUp(primary, record, node).filter(_ -> !needed));
    if (reason.isPresent()) {
      giveUp(node, reason.get());
      return;
    }
    if (needed && (commits.isBlocking(context.settings().timeout()) || commits.isLeftBehind())) {
      stopIfGivingUp(node);
      return;
    }
    primary
        .sessionOf(node)
        .map(it -> new LogPosition(state.logEnd().timeline(), it.replayed()))
        .filter(it -> it.offset() > 0 && state.logEnd().hasReached(it))
        .ifPresent(it -> context.peers().raiseFloor(record.lineage().number(), it));
    enforce(now, new Requirement.Replica(node), Optional.of(primary));
  }

  private void giveUp(NodeName node, String reason) {
    context.log(Notice.Level.WARN, "giving up the synchronous replica " + node, reason);
    propose(context::withoutReplica);
  }

  /** Without that replica, the group could run only on this node, which it is about to leave. */
  private boolean isNeededForTakeover(Moment now, NodeName node) {
    boolean awaitsHandover =
        context.peers().isUnhealthy(context.self())
            && !context.settings().suspended()
            && !commits.isLeftBehind()
            && !context.isDue(now, unhealthySince.plus(HANDOVER_DELAY_MAX));
    return context.peers().isFitToTakeOver(node)
        && (awaitsHandover || context.peers().isThisNodeGivingUp());
  }

  /**
   * The commit that waits may be that of a resource which stops before the database. Ending only
   * its session would show its rows to the other sessions, although the takeover discards them.
   */
  private void stopIfGivingUp(NodeName node) {
    if (context.peers().isThisNodeGivingUp()) {
      context.log(
          Notice.Level.WARN,
          "stopping the primary before its turn",
          "%s does not confirm its commits, and must stay able to take over".formatted(node));
      LocalServer.Call _ = server.run(new DriverOperation.Stop());
    }
  }

  /** Why the named replica may lack an acknowledged commit. */
  private Optional<String> findBreach(DatabaseState.Primary primary, NodeName node) {
    if (!primary.requirement().equals(new Requirement.Replica(node))) {
      return Optional.of("synchronous_standby_names has been changed");
    }
    long floor = server.latest().orElseThrow().expected().floor().offset();
    return primary
        .sessionOf(node)
        .filter(it -> 0 < it.flushed() && it.flushed() < floor)
        .map(_ -> "its data is older than what it has confirmed");
  }

  /**
   * A replica that is merely absent is kept until a commit waits for it, or completes without it.
   * It then stays eligible if the database is idle, the whole cluster shuts down, or the primary's
   * own disk hangs.
   */
  private Optional<String> findReasonToGiveUp(
      DatabaseState.Primary primary, ReplicationRecord record, NodeName node) {
    if (primary.hazard().isPresent()) {
      return primary.hazard();
    }
    if (!isPermitted(record, node)) {
      return Optional.of("it needs a copy, or may no longer run the group");
    }
    if (!primary.requirement().equals(new Requirement.Replica(node))) {
      return Optional.empty();
    }
    Optional<NodeName> other = findCandidate(primary, record, Optional.of(node));
    if (commits.isBlocking(context.settings().timeout())
        && (context.settings().alone() || other.isPresent())) {
      return Optional.of(
          "commits wait for it, and it "
              + (commits.isDisconnected() ? "is disconnected" : "makes no progress"));
    }
    if (commits.isLeftBehind()) {
      return Optional.of("it has not confirmed commits that did not wait for it");
    }
    PeerReports peers = context.peers();
    if (other
        .filter(it -> peers.isReporting(it) && isReady(it) && cannotTakeOver(node))
        .isPresent()) {
      return Optional.of("it is not ready to take over, and %s is".formatted(other.get()));
    }
    if (other.filter(it -> peers.isPreferredReplica(it) && isReady(it)).isPresent()) {
      return Optional.of(
          "%s is the target of a move, or suits all databases of the group".formatted(other.get()));
    }
    return other
        .filter(it -> commits.isDisconnected() || (peers.isReporting(it) && peers.isOffline(node)))
        .map(it -> "it is not available, and %s is streaming".formatted(it));
  }

  private boolean isReady(NodeName node) {
    return !context.peers().isInStandby(node)
        && context.peers().readinessOf(node).isReadyForMoveFrom(ownReadiness());
  }

  /** No node can take over during a change of the replica, so a passing condition causes none. */
  private boolean cannotTakeOver(NodeName node) {
    ServerReadiness readiness = context.peers().readinessOf(node);
    return context.peers().isInStandby(node)
        || readiness.has(UnmetCondition.Kind.BARRED)
        || readiness.findObstacleTo(UnmetCondition.Impact.PROMOTION).isPresent()
        || readiness.lacksMoreThan(ownReadiness());
  }

  private ServerReadiness ownReadiness() {
    return server.latest().orElseThrow().state().readiness();
  }

  private void findReplica(Moment now, DatabaseState state, ReplicationRecord record) {
    DatabaseState.Primary primary = state.primary().orElseThrow();
    Optional<NodeName> unusable =
        admission
            .map(ReplicaAdmission::node)
            .filter(it -> findReasonToGiveUp(primary, record, it).isPresent());
    if (admission.isEmpty() || unusable.isPresent()) {
      admission =
          findCandidate(primary, record, unusable).map(it -> new ReplicaAdmission(context, it));
    }
    if (admission.isEmpty()) {
      context.peers().raiseFloor(record.lineage().number(), state.secured());
      enforce(now, context.settings().requirementWithoutReplica(), Optional.of(primary));
      return;
    }
    enforce(now, new Requirement.Replica(admission.get().node()), Optional.of(primary));
    if (server.isBusy() || require.flatMap(LocalServer.Call::failure).isPresent()) {
      admission = Optional.of(new ReplicaAdmission(context, admission.get().node()));
    } else {
      admission.get().advance(now, state, record).ifPresent(this::propose);
    }
  }

  /**
   * A replica that keeps up: it has flushed what the log held at the previous inspection. One whose
   * replay is held up cannot be entered, and would stop commits that use remote_apply.
   */
  private Optional<NodeName> findCandidate(
      DatabaseState.Primary primary, ReplicationRecord record, Optional<NodeName> except) {
    List<NodeName> order = context.settings().dataNodes();
    return primary.sessions().stream()
        .filter(it -> primary.hazard().isEmpty() && it.streaming())
        .filter(it -> Math.min(it.sent(), it.flushed()) >= previousLogEnd)
        .map(DatabaseState.Session::node)
        .filter(it -> isPermitted(record, it) && !except.equals(Optional.of(it)))
        .filter(it ->
            !context.settings().alone()
                || !context.peers().readinessOf(it).has(UnmetCondition.Kind.REPLAY_STALLED))
        .min(
            Comparator.comparing((NodeName it) -> !context.peers().isReporting(it))
                .thenComparing(it -> !isReady(it))
                .thenComparing(it -> !context.peers().isPreferredReplica(it))
                .thenComparingInt(order::indexOf));
  }

  private boolean isPermitted(ReplicationRecord record, NodeName node) {
    return !node.equals(context.self())
        && context.settings().candidates().contains(node)
        && record.lineage().nodes().contains(node)
        && !context.peers().reports(node, ServerCondition.NEEDS_COPY);
  }

  /** Writes the requirement when it changes, and again while it is not in force. */
  private void enforce(Moment now, Requirement wanted, Optional<DatabaseState.Primary> primary) {
    DriverOperation operation = new DriverOperation.Require(wanted);
    boolean changed = require.filter(it -> it.operation().equals(operation)).isEmpty();
    Optional<String> failure = require.flatMap(LocalServer.Call::failure);
    boolean inForce =
        failure.isEmpty() && primary.stream().allMatch(it -> it.requirement().equals(wanted));
    if (changed || (!inForce && context.isDue(now, requireAgainAt))) {
      requireAgainAt = now.plus(REQUIRE_RETRY);
      failure.ifPresent(it -> context.log(Notice.Level.WARN, "cannot change the setting", it));
      require = Optional.of(server.run(operation));
    }
  }

  /** Keeps the record's address and position current. */
  private void updateRecord(Moment now, DatabaseState state, ReplicationRecord record) {
    LogPosition floor = context.peers().floorOf(record);
    boolean promoted = floor.timeline() > record.position().timeline();
    boolean moved = !state.address().isEmpty() && !state.address().equals(record.address());
    boolean advanced = !floor.equals(record.position()) && context.isDue(now, positionDueAt);
    if (!promoted && !moved && !advanced) {
      return;
    }
    if (promoted && !server.isCheckpointRunning()) {
      // A former primary can be rewound only once the control file shows the new timeline.
      LocalServer.Call _ = server.run(new DriverOperation.Checkpoint());
    }
    positionDueAt = now.plus(POSITION_INTERVAL);
    String address = moved ? state.address() : record.address();
    propose(base ->
        base.primary().equals(context.self())
            ? base.withAddress(address).withPosition(context.peers().floorOf(base))
            : base);
  }

  private void propose(RecordChange change) {
    proposal = Optional.of(context.register().propose(change));
  }

  boolean areCommitsOverdue() {
    return commits.hasExceeded(context.settings().timeout());
  }
}
