package heartbeat4j.daemon.engine;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.RestartState;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.resource.AddressArgument;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.resource.Verb;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.AdminState;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.FenceResult;
import heartbeat4j.protocol.model.step.MemberState;
import heartbeat4j.protocol.model.step.NewerChange;
import heartbeat4j.protocol.model.step.StateChange;
import heartbeat4j.protocol.model.step.TakeoverWaits;
import heartbeat4j.protocol.resources.address.AddressAction;
import heartbeat4j.protocol.resources.address.AddressEvent;
import heartbeat4j.protocol.resources.address.ProbeResult;
import heartbeat4j.protocol.resources.address.Vip;
import heartbeat4j.protocol.wire.Field;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** An engine of a {@link TakeoverRehearsal}, whose requests all succeed at once and do nothing. */
final class RehearsalHost implements Effects, AddressEffects {
  static final LinkName LINK = new LinkName("eth0");

  private static final ScriptResult DONE = new ScriptResult(0, /* timedOut= */ false, "", "");
  private static final ScriptResult STOPPED =
      new ScriptResult(3, /* timedOut= */ false, "stopped", "");

  private final Supplier<Moment> clock;
  private final BiConsumer<RehearsalHost, byte[]> network;
  private final Queue<Consumer<Engine>> events = new ArrayDeque<>();
  private final List<Resource> started = new ArrayList<>();
  private final Engine engine;

  RehearsalHost(
      EngineConfig config, Supplier<Moment> clock, BiConsumer<RehearsalHost, byte[]> network) {
    this.clock = clock;
    this.network = network;
    this.engine = Engine.create(clock.get(), config, new Generation(1), List.of(), this);
    events.add(it -> it.onTimePassed(clock.get()));
  }

  void receive(byte[] packet) {
    events.add(it -> it.onPacket(clock.get(), packet, LINK, "192.0.2.2"));
  }

  /** Handles the next event, or the timer if it is due; returns false if there is neither. */
  boolean processNextEvent() {
    if (!events.isEmpty()) {
      events.remove().accept(engine);
    } else if (clock.get().hasReached(engine.wakeAt())) {
      engine.onTimePassed(clock.get());
    } else {
      return false;
    }
    return true;
  }

  Moment wakeAt() {
    return engine.wakeAt();
  }

  boolean runsAll(List<Resource> resources) {
    return started.containsAll(resources);
  }

  @Override
  public void transmit(byte[] packet) {
    network.accept(this, packet);
  }

  @Override
  public void runScript(Action.RunScript job) {
    if (job.verb() == Verb.START) {
      started.add(job.resource());
    }
    ScriptResult result = job.verb() == Verb.STATUS ? STOPPED : DONE;
    events.add(it -> it.onScriptFinished(clock.get(), job.job(), result));
  }

  @Override
  public void perform(Action.HostAction action) {
    switch (action) {
      case Action.Fence fence -> {
        FenceResult result = new FenceResult(FenceResult.Verdict.OK, "");
        events.add(it -> it.onFenceFinished(clock.get(), fence.attempt(), result));
      }
      case Action.GroupHeld _,
          Action.GroupReleased _,
          Action.PrepareTakeover _,
          Action.AwaitHandOver _,
          Action.CancelFence _,
          Action.FeedWatchdog _,
          Action.EndSelfFence _,
          Action.StorePeerGenerations _,
          Action.StoreAdminState _,
          Action.StoreMembers _,
          Action.StoreNewerChange _,
          Action.StoreTakeoverWait _,
          Action.OutdateDrbd _,
          Action.Reboot _,
          Action.NotifyRole _,
          Action.Reply _,
          Action.Joined _ -> {}
    }
  }

  @Override
  public void execute(AddressAction.Command command) {
    switch (command) {
      case AddressAction.Probe probe -> {
        List<ProbeResult> free = Collections.nCopies(probe.vips().size(), new ProbeResult.Free());
        AddressEvent probed = new AddressEvent.Probed(probe, clock.get(), free);
        events.add(it -> it.onAddressEvent(clock.get(), probed));
      }
      case AddressAction.Query query -> query.jobs().forEach(this::runScript);
      case AddressAction.Add add -> add.jobs().forEach(this::runScript);
      case AddressAction.Remove remove -> remove.jobs().forEach(this::runScript);
      case AddressAction.Announce _,
          AddressAction.Renew _,
          AddressAction.Extend _,
          AddressAction.Drop _ -> {}
    }
  }

  @Override
  public Optional<Vip> parseVip(Resource resource) {
    return AddressArgument.of(resource).map(it -> Vip.of(resource, it.address()));
  }

  @Override
  public boolean supportsLease(Vip vip) {
    return true;
  }

  @Override
  public Optional<String> interfaceDownReason(Vip vip) {
    return Optional.empty();
  }

  @Override
  public Optional<Moment> statusHookStartedAt() {
    return Optional.empty();
  }

  @Override
  public AddressEffects addressEffects() {
    return this;
  }

  @Override
  public Optional<Generation> allocateNextGeneration(Generation floor) {
    return Optional.empty();
  }

  @Override
  public long wallSeconds() {
    return 1;
  }

  @Override
  public String loadAverage() {
    return "0";
  }

  @Override
  public void ping(NodeName node, byte[] packet) {}

  @Override
  public void onHeartbeatSent(OptionalInt lease) {}

  @Override
  public void runHandler(String type, List<Message.Text> fields, String ownState) {}

  @Override
  public void log(Notice notice) {}

  @Override
  public void onPacketDropped(LinkName link, DropReason reason, String text) {}

  @Override
  public void exitLeavingResourcesRunning(Moment until) {}

  @Override
  public void exit(String reason) {}

  @Override
  public void transmitToUnlisted(LinkName link, String address, byte[] packet) {}

  @Override
  public void transmitSerial(byte[] body, boolean heartbeat, boolean background) {}

  @Override
  public void abortScript(JobId job) {}

  @Override
  public void keepWatchdogArmed() {}

  @Override
  public SortedMap<NodeName, Generation> storedPeerGenerations() {
    return new TreeMap<>();
  }

  @Override
  public AdminState storedAdminState() {
    return AdminState.NONE;
  }

  @Override
  public Optional<NewerChange> storedNewerChange() {
    return Optional.empty();
  }

  @Override
  public TakeoverWaits storedTakeoverWait() {
    return TakeoverWaits.NONE;
  }

  @Override
  public MemberState storedMembers() {
    return MemberState.NONE;
  }

  @Override
  public void storeRestartState(RestartState state) {}

  @Override
  public Optional<RestartState> takeRestartState() {
    return Optional.empty();
  }

  @Override
  public void observePeers(List<Peer> peers) {}

  @Override
  public List<Message.Text> extraHeartbeatFields() {
    return List.of();
  }

  @Override
  public void notifyClients(Supplier<List<Field>> message, boolean changed) {}

  @Override
  public void onStep(Moment now, Event input, List<StateChange> changes, List<Action> actions) {}

  @Override
  public void onOutOfBandMessage(Message message) {}
}
