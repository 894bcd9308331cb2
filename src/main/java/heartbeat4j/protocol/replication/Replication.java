package heartbeat4j.protocol.replication;

import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.replication.model.DatabaseState;
import heartbeat4j.protocol.replication.model.DriverOperation;
import heartbeat4j.protocol.replication.model.ReplicationAction;
import heartbeat4j.protocol.replication.model.ReplicationEvent;
import heartbeat4j.protocol.replication.model.ReplicationMessage;
import heartbeat4j.protocol.replication.model.ReplicationRecord;
import heartbeat4j.protocol.replication.model.ReplicationRequest;
import heartbeat4j.protocol.replication.model.ReplicationRequest.Result;
import heartbeat4j.protocol.replication.model.ReplicationSettings;
import heartbeat4j.protocol.replication.model.ReplicationView;
import heartbeat4j.protocol.replication.model.StoredCopy;
import heartbeat4j.protocol.replication.model.UnmetCondition;
import heartbeat4j.protocol.replication.register.Register;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongSupplier;

/**
 * One member's replication rules for one database. Besides storing the record, a data node does one
 * of three things at a time: it carries out a request, supervises its running primary, or keeps its
 * server a replica.
 */
public final class Replication {
  /** How long a copy may lag behind a change before the status calls it incomplete. */
  private static final Duration INCOMPLETE_DELAY = Duration.ofSeconds(3);

  private static final Duration DISTRUST_RETRY = Duration.ofSeconds(5);

  private record Active(long id, ReplicationRequest request, RequestTask task) {}

  private record DelayedStop(long id, ReplicationRequest.Stop request) {}

  private final ReplicationContext context;
  private final EligibilityCheck eligibility;
  private final StatusCalls statusCalls;
  private final MoveCheck moveCheck;
  private final TimelineStart timelineStart;
  private final ForcedAcceptance forcedAcceptance;
  private final LogRetention retention;
  private final OwnReport report;
  private final StopDelay stopDelay;
  private final UpstreamGuard upstreamGuard;
  private final ReplicaProgress progress = new ReplicaProgress();
  private final SortedMap<NodeName, Moment> incompleteSince = new TreeMap<>();
  private Moment distrustAt = Moment.LONG_AGO;
  private Optional<Active> active = Optional.empty();
  private Optional<DelayedStop> delayedStop = Optional.empty();
  private Optional<PrimarySupervisor> supervisor = Optional.empty();
  private Optional<ReplicaKeeper> keeper = Optional.empty();

  /** A copy continues after its request has been cancelled; this suppresses its reply. */
  private boolean cancelled;

  /**
   * Creates the rules when the daemon starts, or when haresources gains the database.
   *
   * @param stored the copy on disk, or a blank one with a random identifier
   * @param proposer a random number that differs for each instance of this class
   * @param wallSeconds Unix time, which is displayed, and orders the records forced by operators
   */
  public Replication(
      Moment now,
      ReplicationSettings settings,
      StoredCopy stored,
      long proposer,
      LongSupplier wallSeconds) {
    context = new ReplicationContext(settings, stored, proposer, wallSeconds);
    eligibility = new EligibilityCheck(now, context);
    statusCalls = new StatusCalls(now, context);
    retention = new LogRetention(context);
    timelineStart = new TimelineStart(context);
    forcedAcceptance = new ForcedAcceptance(context, timelineStart);
    report = new OwnReport(context, eligibility, retention, timelineStart);
    moveCheck = new MoveCheck(context, eligibility, report, proposer);
    stopDelay = new StopDelay(context);
    upstreamGuard = new UpstreamGuard(context);
  }

  public List<ReplicationAction> step(Moment now, ReplicationEvent event) {
    context.beginStep();
    handle(now, event);
    context.peers().expire(now);
    advanceRegister(now);
    timelineStart.advance(now);
    advanceDelayedStop(now);
    forcedAcceptance.advance(now);
    advanceRequest(now);
    rememberOutdatedData(now);
    advanceRole(now);
    statusCalls.advance(now);
    advanceRegister(now);
    trackIncompleteMembers(now);
    if (usesServer()) {
      context.server().inspectIfDue(now, this::createExpectation);
    }
    if (context.settings().keepsData() && !isAcceptingLoss()) {
      eligibility.update(now, isStarting(), progress.keepsUp());
      retention.advance(now);
    }
    report.update(now, supervisor, keeper);
    moveCheck.advance(now);
    progress.update(now, context, report.latest().orElseThrow());
    return context.takeActions();
  }

  private void handle(Moment now, ReplicationEvent event) {
    switch (event) {
      case ReplicationEvent.TimePassed _ -> {}
      case ReplicationEvent.RecordRetired _ -> context.setRetired();
      case ReplicationEvent.SettingsChanged(ReplicationSettings settings) ->
          context.setSettings(settings);
      case ReplicationEvent.DeadMembersChanged(List<NodeName> members) ->
          context.peers().setDeadMembers(members);
      case ReplicationEvent.AvoidedMembersChanged members ->
          context.peers().setAvoidedMembers(members);
      case ReplicationEvent.CommonReplicaChanged(Optional<NodeName> node) ->
          context.peers().setCommonReplica(node);
      case ReplicationEvent.MessageArrived(NodeName sender, ReplicationMessage message) ->
          onMessage(now, sender, message);
      case ReplicationEvent.StoreFinished(boolean durable) ->
          context.register().onStoreFinished(now, durable);
      case ReplicationEvent.Inspected(DatabaseState state) -> onInspected(state);
      case ReplicationEvent.InspectionFailed(String reason) ->
          context.server().onInspectionFailed(reason);
      case ReplicationEvent.Rechecked(long id) -> moveCheck.onRechecked(id);
      case ReplicationEvent.OperationFinished(long id, DriverOperation.Outcome outcome) ->
          context.server().onOperationFinished(id, outcome);
      case ReplicationEvent.Requested(long id, ReplicationRequest request) ->
          onRequested(now, id, request);
      case ReplicationEvent.Cancelled(long id) -> onCancelled(id);
    }
  }

  private void onInspected(DatabaseState state) {
    context.server().onInspected(state);
    // An unfinished promotion may have created the history file of a new timeline.
    if (state.data() != DatabaseState.Data.REPLICA
        || state.readiness().has(UnmetCondition.Kind.PROMOTION_UNFINISHED)) {
      context.setClaim(Optional.empty());
    }
  }

  private void onMessage(Moment now, NodeName sender, ReplicationMessage message) {
    if (sender.equals(context.self()) || !context.settings().members().contains(sender)) {
      return;
    }
    context.register().onMessage(now, sender, message);
    moveCheck.onMessage(sender, message);
    if (message instanceof ReplicationMessage.Report received) {
      if (!context.peers().isReporting(sender)) {
        // A member that has just started needs the floor before it starts a primary.
        report.sendEarly();
      }
      context.peers().record(now, sender, received);
    } else if (message instanceof ReplicationMessage.MoveTarget(NodeName node)) {
      context.peers().setMoveTarget(now, node);
    } else if (message instanceof ReplicationMessage.Prepare) {
      report.sendEarly();
    }
  }

  private void onRequested(Moment now, long id, ReplicationRequest request) {
    boolean isStatus = request instanceof ReplicationRequest.Status;
    boolean isStop = request instanceof ReplicationRequest.Stop;
    if (request instanceof ReplicationRequest.CheckReplica(Optional<NodeName> target)) {
      moveCheck.add(now, id, target);
    } else if (!usesServer() && !isStop) {
      // A witness may still have to stop the primary that it, or its previous daemon, has started.
      reply(id, isStatus ? Result.NOT_RUNNING : Result.FAILED, "this node keeps no replica");
    } else if (isStatus) {
      statusCalls.add(id);
    } else if (context.server().isReplacingData()) {
      reply(id, isStop ? Result.SUCCEEDED : Result.FAILED, "this node's data is being replaced");
    } else if (request instanceof ReplicationRequest.AcceptLoss loss
        && forcedAcceptance.isNeededFor(loss)) {
      forcedAcceptance.begin(id, loss);
    } else if ((active.isPresent() || delayedStop.isPresent())
        && !isStop
        && !(request instanceof ReplicationRequest.Start)) {
      reply(id, Result.FAILED, "another operation on the database is in progress");
    } else if (request instanceof ReplicationRequest.Stop stop
        && delayedStop.isEmpty()
        && active.isEmpty()
        && stopDelay.appliesTo(now, stop)) {
      context.log(
          Notice.Level.INFO, "the stop waits for a replica", "no other node could take over yet");
      delayedStop = Optional.of(new DelayedStop(id, stop));
    } else {
      begin(now, id, request);
    }
  }

  private void begin(Moment now, long id, ReplicationRequest request) {
    boolean isCopy = request instanceof ReplicationRequest.Copy;
    if (isCopy && supervisor.isPresent()) {
      reply(id, Result.FAILED, "this node runs the primary");
      return;
    }
    active.ifPresent(_ -> endRequest(Result.FAILED, "a start or stop has interrupted it"));
    delayedStop.ifPresent(it -> reply(it.id(), Result.FAILED, "another request has replaced it"));
    delayedStop = Optional.empty();
    dropRole();
    RequestTask task =
        switch (request) {
          case ReplicationRequest.Start _ -> new PrimaryStart(now, context);
          case ReplicationRequest.Stop _ -> new PrimaryStop(context);
          case ReplicationRequest.Copy _ -> new ReplicaCopy(context);
          case ReplicationRequest.AcceptLoss accepted ->
              new LossAcceptance(context, timelineStart, accepted);
          case ReplicationRequest.Status _, ReplicationRequest.CheckReplica _ ->
              throw new IllegalArgumentException("not a task");
        };
    active = Optional.of(new Active(id, request, task));
    cancelled = false;
  }

  private void onCancelled(long id) {
    statusCalls.cancel(id);
    moveCheck.cancel(id);
    delayedStop = delayedStop.filter(it -> it.id() != id);
    forcedAcceptance.cancel(id);
    if (active.filter(it -> it.id() == id).isPresent()) {
      cancelled = true;
      if (!(active.get().request() instanceof ReplicationRequest.Copy)) {
        endRequest(Result.FAILED, "");
      }
    }
  }

  private void endRequest(Result result, String text) {
    if (!cancelled) {
      reply(active.orElseThrow().id(), result, text);
    }
    active = Optional.empty();
    context.register().abandonProposal();
  }

  private void reply(long id, Result result, String text) {
    context.add(new ReplicationAction.Reply(id, result, text));
  }

  private void advanceRegister(Moment now) {
    Register register = context.register();
    Optional<ReplicationRecord> before = register.chosen();
    register.advance(now);
    register
        .chosen()
        .filter(it -> !before.equals(Optional.of(it)))
        .ifPresent(record -> {
          context.peers().raiseFloor(record.lineage().number(), record.position());
          context.server().inspectAgain();
        });
  }

  private void trackIncompleteMembers(Moment now) {
    SortedSet<NodeName> incomplete = context.register().incompleteMembers();
    incompleteSince.keySet().retainAll(incomplete);
    incomplete.forEach(member -> incompleteSince.putIfAbsent(member, now));
  }

  private void advanceDelayedStop(Moment now) {
    Optional<DelayedStop> due = delayedStop.filter(it -> !stopDelay.appliesTo(now, it.request()));
    if (due.isPresent()) {
      delayedStop = Optional.empty();
      onRequested(now, due.get().id(), new ReplicationRequest.Stop());
    }
  }

  private void advanceRequest(Moment now) {
    Optional<RequestTask.Ending> ending = active.flatMap(it -> it.task().advance(now));
    if (isStarting() && ending.filter(it -> it.result() == Result.SUCCEEDED).isPresent()) {
      stopDelay.onPrimaryStarted(now);
    }
    ending.ifPresent(it -> endRequest(it.result(), it.text()));
  }

  /** A result of the group's check would bring a start or a stop, which interrupts the request. */
  private boolean isAcceptingLoss() {
    boolean requested =
        active.filter(it -> it.request() instanceof ReplicationRequest.AcceptLoss).isPresent();
    return timelineStart.isPending() || (requested && eligibility.isEligible().isEmpty());
  }

  private boolean isStarting() {
    return active.filter(it -> it.request() instanceof ReplicationRequest.Start).isPresent();
  }

  /** An older directory that is started by hand writes its own log, and soon passes the floor. */
  private void rememberOutdatedData(Moment now) {
    Optional<ServerInspection> outdated =
        context
            .server()
            .current()
            .filter(it -> it.state().data() == DatabaseState.Data.PRIMARY)
            .filter(it -> !it.state().origin().replaced() && context.isRestored(it))
            .filter(it -> !it.state().contains(it.expected().floor()));
    if (active.isEmpty() && outdated.isPresent() && context.isDue(now, distrustAt)) {
      distrustAt = now.plus(DISTRUST_RETRY);
      LocalServer.Call _ = context.server().run(new DriverOperation.Trust(false));
    }
  }

  private void advanceRole(Moment now) {
    Optional<ServerInspection> observed = context.server().latest();
    Optional<ReplicationRecord> record = context.register().chosen();
    if (active.isPresent() || observed.isEmpty()) {
      return;
    }
    if (isLegitimatePrimary(observed.get())) {
      if (supervisor.isEmpty() && context.server().current().isPresent()) {
        dropRole();
        supervisor = Optional.of(new PrimarySupervisor(context));
      }
      supervisor.ifPresent(it -> it.advance(now));
    } else if (record.isEmpty()
        || upstreamGuard.advance(now, record.get())
        || context.settings().suspended()
        || !(context.settings().keepsData() || hasClaim(record.get()))) {
      dropRole();
    } else {
      if (keeper.isEmpty()) {
        dropRole();
        keeper = Optional.of(new ReplicaKeeper(context));
      }
      keeper.get().advance(now, record.get());
    }
  }

  /** A node that has become a witness must still withdraw it, or no node could be primary. */
  private boolean hasClaim(ReplicationRecord record) {
    return context.claim().filter(it -> it.isInForce(context.self(), record)).isPresent();
  }

  private boolean isLegitimatePrimary(ServerInspection observed) {
    return observed.state().isRunningAsPrimary()
        && !context.isForeign(observed)
        && context
            .register()
            .chosen()
            .flatMap(it -> observed.findObjection(context.self(), it))
            .isEmpty();
  }

  private void dropRole() {
    if (supervisor.isPresent() || keeper.isPresent()) {
      context.register().abandonProposal();
    }
    supervisor = Optional.empty();
    keeper = Optional.empty();
  }

  /** A witness has no server, unless it has been a data node or has been asked to stop one. */
  private boolean usesServer() {
    return context.settings().keepsData()
        || active.isPresent()
        || context.server().latest().isPresent();
  }

  private ServerInspection.Expectation createExpectation() {
    Optional<ReplicationRecord> record = context.register().chosen();
    PeerReports peers = context.peers();
    return record
        .map(it ->
            new ServerInspection.Expectation(record, peers.floorOf(it), peers.positionsIn(it)))
        .orElse(ServerInspection.Expectation.NONE);
  }

  /** When {@link ReplicationEvent.TimePassed} is due; it changes with each step. */
  public Moment wakeAt() {
    Moment inspection = usesServer() ? context.server().wakeAt() : Moment.NEVER;
    return Moment.earlier(
        Moment.earlier(context.wakeAt(), report.wakeAt()),
        Moment.earlier(context.register().wakeAt(), inspection));
  }

  public ReplicationView view(Moment now) {
    SortedMap<NodeName, ReplicationMessage.Report> reports = context.peers().all();
    report.latest().ifPresent(it -> reports.put(context.self(), it));
    SortedSet<NodeName> incomplete = new TreeSet<>(incompleteSince.keySet());
    incomplete.removeIf(it -> !now.hasReached(incompleteSince.get(it).plus(INCOMPLETE_DELAY)));
    Register register = context.register();
    return new ReplicationView(
        context.settings(),
        register.bestKnown(),
        register.chosen().isPresent(),
        reports,
        incomplete,
        progress.keepsUp() && !context.peers().isInStandby(context.self()));
  }
}
