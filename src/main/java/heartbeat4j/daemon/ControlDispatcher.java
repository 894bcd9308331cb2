package heartbeat4j.daemon;

import heartbeat4j.daemon.control.BuildInfo;
import heartbeat4j.daemon.control.CommandInvocation;
import heartbeat4j.daemon.control.ControlAnswer;
import heartbeat4j.daemon.control.ControlHandler;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.DaemonEndpoint;
import heartbeat4j.daemon.control.Version;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.SocketHangup;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.RequestId;
import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/** Passes control socket requests to the event loop and returns the answers. */
final class ControlDispatcher implements ControlHandler {
  private static final Duration CLIENT_CHECK_INTERVAL = Duration.ofMillis(50);

  private final DaemonContext context;
  private final DaemonComponents components;
  private final RealEffects effects;
  private final SnapshotHandler snapshots;
  private final StatusRequests statusRequests = new StatusRequests();
  private final Executor statusWriter = Threads.serial("status").prestarted();
  private final BuildInfo build = BuildInfo.read();
  private final ReloadCommandHandler reloadHandler;
  private final ReplicaRequests replicaRequests;

  ControlDispatcher(
      DaemonContext context,
      DaemonComponents components,
      RealEffects effects,
      ConfigReloader reloader) {
    this.context = context;
    this.components = components;
    this.effects = effects;
    this.snapshots = new SnapshotHandler(context, components);
    this.reloadHandler = new ReloadCommandHandler(context, reloader);
    this.replicaRequests =
        new ReplicaRequests(
            components.replication()::submit,
            (delay, task) -> context.eventLoop().schedule(delay, _ -> task.run()));
  }

  @Override
  @SuppressWarnings("IfChainToSwitch") // A switch would need a default case.
  public void handle(ControlRequest request, SocketChannel client, Consumer<ControlAnswer> reply) {
    if (request instanceof ControlRequest.History query) {
      reply.accept(components.historyService().answerQuery(query, SocketUser.isPrivileged(client)));
    } else if (request instanceof ControlRequest.RestartCheck
        || request instanceof ControlRequest.RemovalCheck) {
      // It changes nothing, so the history does not record it.
      handle(request, reply);
    } else if (request instanceof ControlRequest.CopyDatabase copy) {
      // The answer comes at once, but the history is to record how the copy ends.
      Consumer<ControlAnswer> ending =
          components.historyService().recordCommand(copy, client, _ -> {});
      beginCopy(
          copy,
          new PendingRequest(copy, context::now, () -> SocketHangup.isClosed(client), reply),
          ending);
    } else {
      if (request instanceof ControlRequest.Standby
          || request instanceof ControlRequest.Move
          || request instanceof ControlRequest.Administer) {
        components.hostProblemRelay().awaitSearch();
      }
      ControlRequest resolved = labelTranslator().resolve(request);
      dispatch(
          resolved,
          () -> SocketHangup.isClosed(client),
          components.historyService().recordCommand(resolved, client, reply));
    }
  }

  @Override
  public void handle(ControlRequest request, Consumer<ControlAnswer> reply) {
    dispatch(labelTranslator().resolve(request), () -> false, reply);
  }

  private LabelTranslator labelTranslator() {
    return new LabelTranslator(context.configuration().labels());
  }

  /** Queries use the reply directly; every change goes through {@link PendingRequest}. */
  private void dispatch(
      ControlRequest request, BooleanSupplier clientGone, Consumer<ControlAnswer> reply) {
    PendingRequest pending = new PendingRequest(request, context::now, clientGone, reply);
    switch (request) {
      case ControlRequest.Status _ -> requestStatus(reply);
      case ControlRequest.Standby standby ->
          submitCommand(new Event.OperatorCommand.Standby(standby.scope().toHoldings()), pending);
      case ControlRequest.Takeover takeover ->
          submitCommand(new Event.OperatorCommand.Takeover(takeover.scope().keyword()), pending);
      case ControlRequest.Restart(int seconds) -> requestRestart(seconds, pending);
      case ControlRequest.RestartCheck _ -> checkRestart(reply);
      case ControlRequest.RemovalCheck _ ->
          context.eventLoop().post(engine -> reply.accept(removalCheckAnswer(engine)));
      case ControlRequest.Snapshot _ -> reply.accept(snapshots.answerRequest());
      case ControlRequest.ScriptErrors _ ->
          reply.accept(new ControlAnswer.Ok(effects.resourceExecutor().failedScriptOutput()));
      case ControlRequest.Reload _ -> reloadHandler.handle(pending);
      case ControlRequest.AcceptMembers _ ->
          submitCommand(new Event.OperatorCommand.AcceptMembers(), pending);
      case ControlRequest.ConfirmFence(String node) ->
          submitCommand(new Event.OperatorCommand.ConfirmFence(NodeName.of(node)), pending);
      case ControlRequest.Fence(String node, boolean dryRun) ->
          handleFenceRequest(NodeName.of(node), dryRun, pending);
      case ControlRequest.Move move -> submitMove(move, pending);
      case ControlRequest.Clear(String group) ->
          submitCommand(new Event.OperatorCommand.Clear(new GroupName(group)), pending);
      case ControlRequest.Administer command -> submitSetting(command, pending);
      case ControlRequest.Balancer _ -> components.director().replyWithStatus(reply);
      case ControlRequest.Weigh operatorCommand ->
          components.director().overrideWeight(operatorCommand, pending::tryBegin, pending::reply);
      case ControlRequest.CopyDatabase copy -> beginCopy(copy, pending, _ -> {});
      case ControlRequest.CopyResult(String database) ->
          context.eventLoop().post(_ -> reply.accept(replicaRequests.copyResult(database)));
      case ControlRequest.AcceptLoss loss ->
          carryOut(
              pending,
              _ ->
                  replicaRequests.acceptLoss(
                      loss, !context.configuration().policy().requiresMajority(), pending::reply));
      case ControlRequest.History query ->
          reply.accept(components.historyService().answerQuery(query, false));
      case ControlRequest.Version _ -> reply.accept(ControlAnswer.Ok.of(Version.text()));
      case ControlRequest.Build _ -> reply.accept(ControlAnswer.Ok.of(build.describe()));
      case ControlRequest.Ping _ ->
          context.eventLoop().post(_ -> reply.accept(ControlAnswer.Ok.of("pong")));
    }
  }

  @Override
  public Optional<List<String>> runCommandInProcess(
      CommandInvocation call, SocketChannel client, DaemonEndpoint endpoint) throws IOException {
    CommandCaller caller =
        new CommandCaller(ClientApiAdapter.readCredentials(client), endpoint, effects.clientApi());
    // Otherwise the command waits for the JIT compiler on a busy host, and its caller reports a
    // hung daemon. Other users must not be able to take CPU time from the host's services.
    if (caller.caller().uid() == 0) {
      context.prioritizeCurrentThread();
    }
    return context.options().commands().run(call, caller);
  }

  private Event.OperatorCommand toAdministerCommand(ControlRequest.Administer command) {
    return new Event.OperatorCommand.Administer(
        AdminSetting.Kind.parse(command.kind()).orElseThrow(),
        command.target(),
        command.on(),
        Optional.of(Duration.ofSeconds(command.seconds())).filter(Duration::isPositive),
        command.user(),
        effects.wallSeconds());
  }

  private void handleFenceRequest(NodeName node, boolean dryRun, PendingRequest pending) {
    if (dryRun) {
      context
          .eventLoop()
          .post(engine ->
              components
                  .auxiliaryServices()
                  .fencer()
                  .dryRun(node, engine.explainFenceDecision(context.now(), node), pending::reply));
    } else {
      submitCommand(new Event.OperatorCommand.Fence(node), pending);
    }
  }

  private void submitCommand(Event.OperatorCommand operatorCommand, PendingRequest pending) {
    Consumer<ControlAnswer> reply = answer -> pending.reply(labelTranslator().label(answer));
    carryOut(
        pending,
        engine ->
            engine.onOperatorCommand(
                context.now(), effects.registerReplyCallback(reply), operatorCommand));
  }

  /** The standby of a primary's node is a planned move too. */
  private void submitSetting(ControlRequest.Administer request, PendingRequest pending) {
    Event.OperatorCommand command = toAdministerCommand(request);
    Consumer<ControlAnswer> reply = answer -> pending.reply(labelTranslator().label(answer));
    boolean evacuates =
        ReplicaRequests.isStandby(request) && !context.configuration().databases().isEmpty();
    carryOut(
        pending,
        engine -> {
          Optional<String> refusal =
              evacuates
                  ? ReplicaRequests.findStandbyRefusal(
                      components.buildStatus(engine), request.target())
                  : Optional.empty();
          if (refusal.isPresent()) {
            reply.accept(new ControlAnswer.Refused(refusal.get()));
          } else {
            engine.onOperatorCommand(context.now(), effects.registerReplyCallback(reply), command);
          }
        });
  }

  /** The core refuses a stale replica for its failing check; the database's reason is added. */
  private void submitMove(ControlRequest.Move move, PendingRequest pending) {
    var command =
        new Event.OperatorCommand.Move(
            new GroupName(move.group()),
            NodeName.of(move.node()),
            Duration.ofSeconds(move.seconds()),
            move.reason());
    carryOut(
        pending,
        engine -> {
          UnaryOperator<ControlAnswer> explain =
              context.configuration().databases().isEmpty()
                  ? UnaryOperator.identity()
                  : ReplicaRequests.refusalExplainer(components.buildStatus(engine), move);
          Consumer<ControlAnswer> reply =
              answer -> pending.reply(labelTranslator().label(explain.apply(answer)));
          engine.onOperatorCommand(context.now(), effects.registerReplyCallback(reply), command);
        });
  }

  private void beginCopy(
      ControlRequest.CopyDatabase copy, PendingRequest pending, Consumer<ControlAnswer> ending) {
    carryOut(
        pending,
        _ -> {
          replicaRequests.beginCopy(copy.database(), ending);
          pending.reply(ControlAnswer.Ok.of());
        });
  }

  /** Makes the change on the event loop, unless it is too late by then. */
  private void carryOut(PendingRequest pending, Consumer<Engine> change) {
    context
        .eventLoop()
        .post(engine -> {
          if (!pending.tryBegin()) {
            return;
          }
          List<String> moved =
              pending.request() instanceof ControlRequest.MayMove move
                      && !context.configuration().databases().isEmpty()
                  ? ReplicaRequests.findMovedDatabases(components.buildStatus(engine), move)
                  : List.of();
          if (moved.isEmpty()) {
            change.accept(engine);
          } else {
            replicaRequests.checkReplicas(
                moved,
                ReplicaRequests.findTarget(pending.request(), context.configuration().self()),
                pending::reply,
                () -> continueWith(pending, change));
          }
        });
  }

  private void continueWith(PendingRequest pending, Consumer<Engine> change) {
    context
        .eventLoop()
        .postWithoutBlocking(engine -> {
          if (pending.tryContinue()) {
            ReplicaRequests.findSlotRefusal(
                    components.buildStatus(engine),
                    components.replication().views(),
                    (ControlRequest.MayMove) pending.request())
                .ifPresentOrElse(
                    it -> pending.reply(new ControlAnswer.Refused(it)),
                    () -> change.accept(engine));
          }
        });
  }

  private void requestRestart(int seconds, PendingRequest pending) {
    Optional<String> obstacle =
        hostRestartRefusal().or(() -> RestartPrecheck.configRefusalReason(context));
    if (obstacle.isPresent()) {
      pending.reply(new ControlAnswer.Refused(obstacle.get()));
      return;
    }
    carryOut(
        pending,
        engine -> {
          RequestId id = effects.registerReplyCallback(pending::reply);
          engine.requestRestart(context.now(), id, seconds);
          watchRestartClient(engine, id, pending);
        });
  }

  /** While a restart waits for the peers, its client may end, and then starts no next daemon. */
  private void watchRestartClient(Engine engine, RequestId id, PendingRequest pending) {
    if (pending.isAnswered()) {
      return;
    }
    if (pending.isClientGone()) {
      engine.withdrawRestart(context.now(), id);
    } else {
      context
          .eventLoop()
          .schedule(CLIENT_CHECK_INTERVAL, later -> watchRestartClient(later, id, pending));
    }
  }

  /** The files are examined here, so that a slow disk does not delay the event loop. */
  private void checkRestart(Consumer<ControlAnswer> reply) {
    Optional<String> hostObstacle = hostRestartRefusal();
    Optional<String> configObstacle = RestartPrecheck.configRefusalReason(context);
    context
        .eventLoop()
        .post(engine -> reply.accept(restartCheckAnswer(engine, hostObstacle, configObstacle)));
  }

  /** A process cannot end during a blocked call, so the next daemon would start too late. */
  private Optional<String> hostRestartRefusal() {
    Optional<String> blocked = components.auxiliaryServices().watchdog().blockedReason();
    return blocked
        .map(reason -> "the watchdog " + reason + "; try again when it does")
        .or(() -> RestartPrecheck.hostRefusalReason(context));
  }

  /** Changed or invalid files only require a failover first, if another node can take over. */
  private ControlAnswer restartCheckAnswer(
      Engine engine, Optional<String> hostObstacle, Optional<String> configObstacle) {
    boolean lastOwner = engine.restartRules().isLastPossibleOwner(context.now());
    Optional<String> obstacle =
        hostObstacle
            .or(() -> engine.restartRules().refusalReason(context.now()))
            .or(() -> configObstacle.filter(_ -> lastOwner));
    if (obstacle.isPresent()) {
      return new ControlAnswer.Refused(obstacle.get());
    }
    return ControlAnswer.Ok.of(lastOwner ? ControlRequest.RestartCheck.LAST_OWNER : "ok");
  }

  private ControlAnswer removalCheckAnswer(Engine engine) {
    return engine
        .restartRules()
        .removalRefusalReason(context.now())
        .<ControlAnswer>map(ControlAnswer.Refused::new)
        .orElse(ControlAnswer.Ok.of("ok"));
  }

  private void requestStatus(Consumer<ControlAnswer> reply) {
    if (statusRequests.add(reply)) {
      statusWriter.execute(() -> statusRequests.answerAll(this::statusAnswer));
    }
  }

  /** Waits for the event loop, which builds the status but does not write its JSON. */
  private ControlAnswer statusAnswer() {
    CompletableFuture<StatusDocument> status = new CompletableFuture<>();
    // This must not use post(): an interrupt would lose the event, and all later requests
    // wait for it.
    context
        .eventLoop()
        .postWithoutBlocking(engine -> status.complete(components.buildStatus(engine)));
    return ControlAnswer.Ok.of(StatusJson.write(status.join()));
  }
}
