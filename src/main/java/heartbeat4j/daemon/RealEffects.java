package heartbeat4j.daemon;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.daemon.control.ControlAnswer;
import heartbeat4j.daemon.control.Version;
import heartbeat4j.daemon.engine.AddressEffects;
import heartbeat4j.daemon.engine.DropReason;
import heartbeat4j.daemon.engine.Effects;
import heartbeat4j.daemon.history.ClockReading;
import heartbeat4j.daemon.resource.ResourceExecutor;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.LoadAverage;
import heartbeat4j.linux.Outcome;
import heartbeat4j.linux.link.SerialQueue;
import heartbeat4j.linux.log.Log;
import heartbeat4j.linux.process.HookRunner;
import heartbeat4j.linux.state.AdminStateFile;
import heartbeat4j.linux.state.GenerationFile;
import heartbeat4j.linux.state.MembersFile;
import heartbeat4j.linux.state.NewerChangeFile;
import heartbeat4j.linux.state.PeerGenerationsFile;
import heartbeat4j.linux.state.RestartStateFile;
import heartbeat4j.linux.state.TakeoverWaitFile;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.PeerVersion;
import heartbeat4j.protocol.membership.RestartState;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.Failback;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.AdminState;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.FenceId;
import heartbeat4j.protocol.model.step.MemberState;
import heartbeat4j.protocol.model.step.NewerChange;
import heartbeat4j.protocol.model.step.RequestId;
import heartbeat4j.protocol.model.step.StateChange;
import heartbeat4j.protocol.model.step.TakeoverWaits;
import heartbeat4j.protocol.wire.Field;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Performs the engine's actions on this host; called on the event loop's thread only. */
final class RealEffects implements Effects {
  /**
   * Message types that the daemon answers itself. Heartbeat leaves them to rc.d handlers, whose
   * replies through the FIFO would be duplicates and are discarded.
   */
  private static final List<String> ANSWERED_BY_DAEMON =
      List.of("hb_takeover", "ask_resources", "ip-request", "ip-request-resp");

  private final DaemonContext context;
  private final DaemonComponents components;
  private final ClientApiAdapter clients;
  private final Map<RequestId, Consumer<ControlAnswer>> pendingReplies = new LinkedHashMap<>();
  private final RealAddressEffects addresses;
  private final ResourceExecutor resources;
  private final PeerGenerationsFile peerGenerations;
  private final AdminStateFile adminState;
  private final NewerChangeFile newerChange;
  private final MembersFile members;
  private final Message.Text version = PeerVersion.toMessageField(Version.text());
  private long lastRequest;
  private long lastGeneration;

  /** The load average, read at most once a second however frequent the heartbeats are. */
  private String load = "";

  private long loadReadAt;

  RealEffects(DaemonContext context, DaemonComponents components) {
    this.context = context;
    this.components = components;
    Path state = context.options().paths().state();
    Executor writer = Threads.serial("state-files").prestarted();
    Consumer<String> errors = reason -> context.log(Notice.Level.ERROR, reason);
    this.peerGenerations = new PeerGenerationsFile(state, writer, errors);
    this.newerChange = new NewerChangeFile(state, writer, errors);
    this.adminState = new AdminStateFile(state, writer, errors);
    this.members = new MembersFile(state, writer, errors);
    this.clients = new ClientApiAdapter(context, components::buildStatus);
    this.resources =
        new ResourceExecutor(
            context,
            components.scriptRunner(),
            components.storageGuard(),
            components.vipManager(),
            components.leases(),
            components.director(),
            components.replication(),
            components.monitorWarnings());
    this.addresses = new RealAddressEffects(context, components, resources);
  }

  ClientApiAdapter clientApi() {
    return clients;
  }

  ResourceExecutor resourceExecutor() {
    return resources;
  }

  @Override
  public void transmit(byte[] packet) {
    components.sendOnUdpLinks(packet);
    components.silentPeerDiagnosis().onPacketSent(packet);
  }

  @Override
  public void transmitToUnlisted(LinkName link, String address, byte[] packet) {
    components.sendToUnlisted(link, address, packet);
  }

  @Override
  public void transmitSerial(byte[] body, boolean heartbeat, boolean background) {
    SerialQueue.Kind kind = heartbeat ? SerialQueue.Kind.HEARTBEAT : SerialQueue.Kind.MESSAGE;
    components.serialLinks().send(background ? SerialQueue.Kind.BACKGROUND : kind, body);
  }

  @Override
  public void ping(NodeName node, byte[] packet) {
    components.pingLinks().send(node, packet);
  }

  @Override
  public void runScript(Action.RunScript job) {
    resources.run(job);
  }

  @Override
  public void abortScript(JobId job) {
    resources.abort(job);
  }

  private void warn(String text) {
    log(new Notice(Notice.Level.WARN, text, ""));
  }

  @Override
  public void perform(Action.HostAction action) {
    AuxiliaryServices services = components.auxiliaryServices();
    switch (action) {
      case Action.GroupHeld(Group line) ->
          components.groupMarkers().write(line).ifPresent(this::warn);
      case Action.GroupReleased(GroupName group) -> components.groupMarkers().remove(group);
      case Action.PrepareTakeover _, Action.AwaitHandOver _ ->
          components.director().prepareForTakeover();
      case Action.Fence attempt -> services.fencer().fence(attempt);
      case Action.CancelFence(FenceId attempt) -> services.fencer().cancel(attempt);
      case Action.FeedWatchdog feed -> services.watchdog().feedForSelfFence(feed);
      case Action.EndSelfFence _ -> services.watchdog().endSelfFence();
      case Action.StorePeerGenerations store -> peerGenerations.storeAsync(store.all());
      case Action.StoreAdminState store -> adminState.storeAsync(store.state(), wallSeconds());
      case Action.StoreNewerChange store -> newerChange.storeAsync(store.change());
      case Action.StoreTakeoverWait store -> storeTakeoverWait(store.waits());
      case Action.StoreMembers store -> storeMembers(store.state(), store.promised());
      case Action.OutdateDrbd(String resource) -> components.drbd().outdate(resource);
      case Action.Reboot(String reason) -> services.rebootAndHalt(reason);
      case Action.NotifyRole role -> {
        components.clientRecovery().onRoleChanged(role);
        components.health().notifyRole(role);
      }
      case Action.Reply reply -> replyToOperator(reply.request(), reply.accepted(), reply.text());
      case Action.Joined _ -> onJoined();
    }
  }

  @Override
  public void keepWatchdogArmed() {
    components.auxiliaryServices().watchdog().keepArmedOnExit();
  }

  @Override
  public SortedMap<NodeName, Generation> storedPeerGenerations() {
    return peerGenerations.lastStored();
  }

  @Override
  public AdminState storedAdminState() {
    return adminState.stateAt(wallSeconds());
  }

  @Override
  public Optional<NewerChange> storedNewerChange() {
    return newerChange.lastStored();
  }

  private void storeTakeoverWait(TakeoverWaits waits) {
    if (takeoverWaitFile().write(waits) instanceof Outcome.Failed(String reason)) {
      context.log(Notice.Level.ERROR, reason);
    }
  }

  @Override
  public TakeoverWaits storedTakeoverWait() {
    return takeoverWaitFile().read();
  }

  private void storeMembers(MemberState state, boolean promised) {
    if (promised) {
      members.store(state);
    } else {
      members.storeAsync(state);
    }
  }

  @Override
  public MemberState storedMembers() {
    return members.lastStoredState();
  }

  private TakeoverWaitFile takeoverWaitFile() {
    return new TakeoverWaitFile(context.options().paths().state());
  }

  @Override
  public void storeRestartState(RestartState state) {
    if (restartStateFile().write(new Generation(lastGeneration), state)
        instanceof Outcome.Failed(String reason)) {
      context.log(Notice.Level.ERROR, reason);
    }
  }

  @Override
  public Optional<RestartState> takeRestartState() {
    return restartStateFile()
        .readAndDelete(writer -> usesClockGenerations() || writer.number() + 1 == lastGeneration);
  }

  private RestartStateFile restartStateFile() {
    Path run = context.options().paths().controlSocket().toAbsolutePath().getParent();
    return new RestartStateFile(run, ClockReading.system().get().boot());
  }

  private boolean usesClockGenerations() {
    return context.configuration().daemon().generationFrom() == Configuration.Source.TIME;
  }

  @Override
  public List<Message.Text> extraHeartbeatFields() {
    List<Message.Text> fields = new ArrayList<>(components.vipManager().macHeartbeatFields());
    fields.add(version);
    fields.add(components.linkExpectations().heartbeatField());
    return fields;
  }

  @Override
  public void onHeartbeatSent(OptionalInt lease) {
    components.leases().onHeartbeatSent(context.now(), lease);
    components.vipManager().onHeartbeatSent();
    components.auxiliaryServices().watchdog().feed();
    Moment now = context.now();
    members.retryFailedWrite(now);
    adminState.retryFailedWrite(now);
    newerChange.retryFailedWrite(now);
    peerGenerations.retryFailedWrite(now);
  }

  @Override
  public AddressEffects addressEffects() {
    return addresses;
  }

  @Override
  public void observePeers(List<Peer> peers) {
    components.vipManager().recordLivePeerAddresses(peers);
    components.silentPeerDiagnosis().probeIfDue(peers);
    components.linkExpectations().observe(peers);
  }

  private void onJoined() {
    // Open the socket before starting the programs that may sign on to it.
    clients.open();
    components.auxiliaryServices().onJoined();
    components.health().onJoined();
    // All long-lived threads exist by now.
    context.prioritizeOtherThreads();
  }

  @Override
  public void runHandler(String type, List<Message.Text> fields, String ownState) {
    Map<String, String> texts = new LinkedHashMap<>();
    fields.forEach(field -> texts.put(field.name(), field.value()));
    components.director().onMessage(type, texts);
    Map<String, String> variables = new LinkedHashMap<>();
    variables.put("HA_OSTATUS", ownState);
    if (context.configuration().failback() != Failback.LEGACY) {
      variables.put("HA_NICEFAILBACK", "yes");
    }
    if (ANSWERED_BY_DAEMON.contains(type)) {
      variables.put("HA_FIFO", "/dev/null");
    }
    switch (components
        .hooks()
        .queueHook(type, () -> context.scriptEnvironment().forMessageHook(texts, variables))) {
      case HookRunner.Answer.Queued(Path _, CompletionStage<ScriptResult> ended) -> {
        if (type.equals("status") && "dead".equals(texts.get("st"))) {
          addresses.trackStatusHook(ended);
        }
      }
      case HookRunner.Answer.NoHandler() -> {}
      case HookRunner.Answer.Refused(String reason) -> warn(reason);
    }
  }

  @Override
  public void notifyClients(Supplier<List<Field>> message, boolean changed) {
    clients.publish(message, changed);
  }

  @Override
  public void onStep(Moment now, Event input, List<StateChange> changes, List<Action> actions) {
    components.historyService().recorder().onStep(now, input, changes, actions);
    components.clientRecovery().onStep(changes);
  }

  @Override
  public void onOutOfBandMessage(Message message) {
    components.historyService().onOutOfBandMessage(message);
    components.replication().onOutOfBandMessage(message);
    components.clientRecovery().onOutOfBandMessage(message);
  }

  /** Registers the callback for a request that the engine answers later. */
  RequestId registerReplyCallback(Consumer<ControlAnswer> callback) {
    RequestId request = new RequestId(++lastRequest);
    pendingReplies.put(request, callback);
    return request;
  }

  private void replyToOperator(RequestId request, boolean accepted, String text) {
    Consumer<ControlAnswer> callback = pendingReplies.remove(request);
    if (callback != null) {
      callback.accept(
          accepted ? new ControlAnswer.Ok(text.lines().toList()) : new ControlAnswer.Refused(text));
    }
  }

  @Override
  public void log(Notice notice) {
    Log.write(notice);
  }

  @Override
  public void onPacketDropped(LinkName link, DropReason reason, String text) {
    components.onPacketDropped(link, reason, text);
  }

  @Override
  public Optional<Generation> allocateNextGeneration(Generation floor) {
    if (usesClockGenerations()) {
      lastGeneration = Math.max(wallSeconds(), Math.max(lastGeneration, floor.number()) + 1);
      return Optional.of(new Generation(lastGeneration));
    }
    return switch (components.generationFile().allocateNext(wallSeconds(), floor)) {
      case GenerationFile.Next.Stored(Generation generation, Optional<String> notice) -> {
        notice.ifPresent(this::warn);
        lastGeneration = generation.number();
        yield Optional.of(generation);
      }
      case GenerationFile.Next.Failed(String reason) -> {
        log(new Notice(Notice.Level.CRIT, reason, ""));
        yield Optional.empty();
      }
    };
  }

  @Override
  public long wallSeconds() {
    return Instant.now().getEpochSecond();
  }

  @Override
  public String loadAverage() {
    long second = wallSeconds();
    if (second != loadReadAt) {
      loadReadAt = second;
      load = LoadAverage.read();
    }
    return load;
  }

  @Override
  public void exitLeavingResourcesRunning(Moment until) {
    components.auxiliaryServices().watchdog().onPlannedRestart(until);
    components.auxiliaryServices().beginShutdown();
    components.health().beginShutdown();
    components.director().keepRulesOnClose();
    log(
        new Notice(
            Notice.Level.INFO, "Heartbeat exits for a restart; resources keep running.", ""));
  }

  @Override
  public void exit(String reason) {
    log(new Notice(Notice.Level.INFO, "Heartbeat stops: " + reason, ""));
  }
}
