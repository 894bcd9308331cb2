package heartbeat4j.daemon.engine;

import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.PreviousGeneration;
import heartbeat4j.protocol.membership.VersionFloor;
import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.CommandResult;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.NodeUuid;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.ClientEvent;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.policy.Check;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.BuiltInAddresses;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.status.GroupPlacement;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event;
import heartbeat4j.protocol.model.step.FenceId;
import heartbeat4j.protocol.model.step.FenceResult;
import heartbeat4j.protocol.model.step.HostEvidence;
import heartbeat4j.protocol.model.step.LoadedChange;
import heartbeat4j.protocol.model.step.RequestId;
import heartbeat4j.protocol.node.Node;
import heartbeat4j.protocol.ownership.ClusterSnapshot;
import heartbeat4j.protocol.ownership.RestartRules;
import heartbeat4j.protocol.replication.wire.ReplicationCodec;
import heartbeat4j.protocol.resources.address.AddressAction;
import heartbeat4j.protocol.resources.address.AddressEvent;
import heartbeat4j.protocol.resources.address.AddressMachine;
import heartbeat4j.protocol.resources.address.AddressStatus;
import heartbeat4j.protocol.resources.address.Vip;
import heartbeat4j.protocol.wire.Encoded;
import heartbeat4j.protocol.wire.EncryptedFields;
import heartbeat4j.protocol.wire.Field;
import heartbeat4j.protocol.wire.MessageCodec;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.Consumer;

/**
 * Verifies and decodes packets, steps the core, and performs the resulting actions through {@link
 * Effects}; it has no thread, clock or socket of its own. Give it {@link #onTimePassed} only when
 * no other input is waiting.
 */
public final class Engine implements EventLoop.Driven {
  /** Replaces a message that cannot be sent; receivers ignore it. */
  private static final Body UNSENT = new Body.Custom("h4j_unsent");

  /** The destination of out-of-band messages, which every other program therefore ignores. */
  private static final Optional<NodeName> NO_NODE = Optional.of(new NodeName("*"));

  private final Effects effects;
  private final SignedMessageCodec codec;
  private final AddressMachine addresses;
  private final UnlistedSenders unlistedSenders = new UnlistedSenders();
  private EngineConfig config;
  private RetransmitBuffer retransmitBuffer = new RetransmitBuffer();
  private Node node;
  private List<Check> interfaceChecks = List.of();
  private BuiltInAddresses builtIn = BuiltInAddresses.NONE;
  private Optional<LoadedChange> loadedChange = Optional.empty();
  private Message lastUnstamped;
  private Message lastStamped;
  private boolean ended;

  /** Stored by {@link #prepareNodeListChange}, for the reload that follows it. */
  private Optional<Generation> preparedGeneration = Optional.empty();

  private Engine(EngineConfig config, Effects effects, Node node) {
    this.config = config;
    this.effects = effects;
    this.codec = new SignedMessageCodec(config.keyring(), config.encodingOptions());
    this.node = node;
    this.addresses =
        new AddressMachine(effects.addressEffects(), node, config.policy(), config.addresses());
  }

  /**
   * Creates the engine with the daemon's first generation.
   *
   * @param generation already stored durably
   * @param leftRunning the groups that a previous daemon marked as possibly running
   */
  public static Engine create(
      Moment now,
      EngineConfig config,
      Generation generation,
      List<Group> leftRunning,
      Effects effects) {
    Node node =
        new Node(
            now,
            config.policy(),
            config.uuid(),
            generation,
            leftRunning,
            PreviousGeneration.ofStoredTakeoverWait(effects.storedTakeoverWait()),
            config.placement());
    node.onDaemonStarted(now, effects.wallSeconds());
    node.restorePersistentState(
        now, effects.storedPeerGenerations(), effects.storedAdminState(), effects.storedMembers());
    node.restoreNewerChange(effects.storedNewerChange());
    effects
        .takeRestartState()
        .filter(it -> !now.hasReached(it.until()))
        .ifPresent(node::resumeAfterPlannedRestart);
    return new Engine(config, effects, node);
  }

  public void onPacket(Moment now, byte[] packet, LinkName link, String sender) {
    onPacket(now, packet, link, sender, _ -> {});
  }

  /**
   * Handles a packet for a caller that diagnoses rejected packets.
   *
   * @param resultListener receives the decoding result before the core does
   */
  public void onPacket(
      Moment now,
      byte[] packet,
      LinkName link,
      String sender,
      Consumer<SignedMessageCodec.Result> resultListener) {
    SignedMessageCodec.Result decoded = codec.verifyAndDecodePacket(packet);
    resultListener.accept(decoded);
    onDecodedPacket(now, packet, decoded, link, sender);
  }

  /** Handles a packet that has been verified with this engine's keys, and decoded. */
  public void onDecodedPacket(
      Moment now, byte[] packet, SignedMessageCodec.Result decoded, LinkName link, String sender) {
    switch (decoded) {
      case SignedMessageCodec.Result.Accepted(Message message) -> {
        if (message.body() instanceof Body.Unreadable(String type, String reason)) {
          effects.onPacketDropped(link, DropReason.UNUSABLE, "message [" + type + "]: " + reason);
        }

        unlistedSenders.onMessage(config.policy(), message, link, sender);
        if (isSequencedOrForThisNode(message)) {
          step(now, new Event.MessageArrived(message, link, Optional.of(sender)));
        } else if (isOutOfBand(message.header())) {
          effects.onOutOfBandMessage(message);
        }
      }
      case SignedMessageCodec.Result.Dropped(DropReason reason, String text) -> {
        effects.onPacketDropped(link, reason, text);
        if (reason == DropReason.BAD_SIGNATURE) {
          unlistedSenders.onBadSignature(packet, link, sender);
          node.findUnseenPeerAt(sender)
              .ifPresent(it -> onHostSeen(now, it, HostEvidence.OTHER_KEY, ""));
        }
      }
    }
  }

  /**
   * Filters out unnumbered messages for other nodes. In a large cluster most packets are such
   * acknowledgements, and without a sequence number they do not even reveal a lost packet.
   */
  private boolean isSequencedOrForThisNode(Message message) {
    Message.Header header = message.header();
    return header.sequence() != 0
        || header.destination().map(config.policy().self()::equals).orElse(true);
  }

  private boolean isOutOfBand(Message.Header header) {
    return header.destination().equals(NO_NODE)
        && config.policy().peers().contains(header.source());
  }

  /**
   * Sends a signed message that bypasses the core on every node: it has no sequence number, is
   * never retransmitted and does not count as a sign of life.
   *
   * @param type must begin with {@code NS_}
   */
  public void sendOutOfBand(Moment now, Body.Custom type, List<Message.Text> fields) {
    if (!ended && !node.areHeartbeatsSuspended()) {
      send(now, outOfBandMessage(type, fields));
    }
  }

  /** Like {@link #sendOutOfBand}, for data that is too large for a serial link. */
  public void sendOutOfBandByUdp(Body.Custom type, List<Message.Text> fields) {
    if (!ended
        && !node.areHeartbeatsSuspended()
        && codec.encodeBody(ensureTimestamped(outOfBandMessage(type, fields)))
            instanceof Encoded.Body(byte[] body)) {
      effects.transmit(codec.signPacket(body));
    }
  }

  private Message outOfBandMessage(Body.Custom type, List<Message.Text> fields) {
    Message.Header header =
        new Message.Header(
            config.policy().self(),
            node.uuid(),
            0,
            node.generation(),
            0,
            "",
            config.policy().packetTtl(),
            NO_NODE,
            NodeUuid.UNKNOWN);
    return new Message(header, type, fields);
  }

  public EngineConfig config() {
    return config;
  }

  /** The membership table; not to be kept or read on other threads. */
  public List<Peer> peers() {
    return node.peers();
  }

  public List<NodeName> deadPeers() {
    return node.peers().stream().filter(Peer::isDead).map(Peer::name).toList();
  }

  /** Handles a ping node's echo reply, which carries the status sent in that node's name. */
  public void onPingReply(Moment now, NodeName node, byte[] packet) {
    switch (codec.verifyAndDecodePacket(packet)) {
      case SignedMessageCodec.Result.Accepted(Message message)
          when message.body() instanceof Body.PingStatus
              && message.header().source().equals(node) ->
          step(now, new Event.PingReplied(node, message.extra()));
      case SignedMessageCodec.Result.Accepted _ ->
          effects.onPacketDropped(
              pingLinkName(node), DropReason.UNUSABLE, "not a ping status of " + node);
      case SignedMessageCodec.Result.Dropped(DropReason reason, String text) ->
          effects.onPacketDropped(pingLinkName(node), reason, text);
    }
  }

  private static LinkName pingLinkName(NodeName pingNode) {
    return new LinkName(pingNode.text());
  }

  @Override
  public void onTimePassed(Moment now) {
    step(now, new Event.TimePassed());
  }

  public void onScriptFinished(Moment now, JobId job, ScriptResult result) {
    onScriptsFinished(now, List.of(new Event.ScriptFinished(job, result)));
  }

  /** Reports several results at once. */
  public void onScriptsFinished(Moment now, List<Event.ScriptFinished> all) {
    if (!ended) {
      all.forEach(end -> addresses.onJobEnded(now, end));
      performAddressActions(now);
    }
  }

  public void onAddressEvent(Moment now, AddressEvent event) {
    if (!ended) {
      addresses.handle(now, event);
      performAddressActions(now);
    }
  }

  /** See {@link Event.AddressScanPending}. */
  public void setAddressScanPending(Moment now, boolean pending) {
    step(now, new Event.AddressScanPending(pending));
  }

  /** The interface of a heartbeat link has lost or regained its carrier. */
  public void onCarrierChanged(Moment now, LinkName link, boolean present) {
    step(now, new Event.CarrierChanged(link, present));
  }

  /** Reports a probe result for the host of a silent peer. */
  public void onHostSeen(Moment now, NodeName node, HostEvidence evidence, String detail) {
    step(now, new Event.HostSeen(node, evidence, detail));
  }

  /** Sets the implicit health checks of the interfaces that carry virtual IPs. */
  public void setInterfaceChecks(Moment now, List<Check> checks) {
    interfaceChecks = checks;
    step(now, new Event.AddressInterfaces(checks));
  }

  /** Starts the encryption if the files need it; call before the engine uses their policy. */
  public void protectPasswordsOf(LoadedChange files) {
    if (files.hasPasswords()) {
      codec.protectPasswords();
    }
  }

  /** Reports the files that the daemon has read; call first, and after each {@link #reload}. */
  public void setLoadedChange(Moment now, LoadedChange change) {
    loadedChange = Optional.of(change);
    step(now, new Event.ChangeLoaded(change));
  }

  /** Sets which address scripts the built-in implementation replaces. */
  public void setBuiltInAddresses(Moment now, BuiltInAddresses addresses) {
    builtIn = addresses;
    step(now, new Event.AddressesBuiltIn(addresses));
  }

  /** Reports the result of a health check. */
  public void onCheckFinished(Moment now, Event.CheckFinished result) {
    step(now, result);
  }

  public void onCheckNotRun(Moment now, CheckName name, String detail) {
    step(now, new Event.CheckNotRun(name, detail));
  }

  public void onChecksReplaced(Moment now, Event.ChecksReplaced replaced) {
    step(now, replaced);
  }

  /** See {@link Event.BuiltInCheck}. */
  public void onBuiltInCheck(Moment now, Event.BuiltInCheck result) {
    step(now, result);
  }

  public void onHostExamined(Moment now, Event.HostExamined result) {
    step(now, result);
  }

  public void onDrbdSampled(Moment now, Event.DrbdSampled sample) {
    step(now, sample);
  }

  /** The failback window has opened or closed. */
  public void setFailbackWindowOpen(Moment now, boolean open) {
    step(now, new Event.FailbackWindow(open));
  }

  public void onFenceFinished(Moment now, FenceId attempt, FenceResult result) {
    step(now, new Event.FenceFinished(attempt, result));
  }

  public void setLinksUnresolved(Moment now, boolean unresolved) {
    step(now, new Event.LinksUnresolved(unresolved));
  }

  public void onPeerReportedOff(Moment now, NodeName node) {
    step(now, new Event.PeerReportedOff(node));
  }

  public void onWatchdogReport(Moment now, Event.WatchdogReport report) {
    step(now, report);
  }

  public void onOperatorCommand(Moment now, RequestId request, Event.OperatorCommand command) {
    step(now, new Event.CommandReceived(request, command));
  }

  /** Requests a restart that leaves resources running; the reply precedes the exit. */
  public void requestRestart(Moment now, RequestId request, int seconds) {
    step(now, new Event.RestartRequested(request, seconds));
  }

  public void withdrawRestart(Moment now, RequestId request) {
    step(now, new Event.RestartWithdrawn(request));
  }

  public RestartRules restartRules() {
    return node.restartRules();
  }

  public void onScriptMessage(Moment now, List<Message.Text> texts) {
    if (Message.findFieldValue(texts, "t").equals(Optional.of(ReplicationCodec.TYPE))) {
      String line = "message [%s] ignored: only the daemon may send this message type";
      effects.log(new Notice(Notice.Level.WARN, line.formatted(ReplicationCodec.TYPE), ""));
    } else {
      step(now, new Event.ScriptMessage(texts));
    }
  }

  public void requestShutdown(Moment now, String reason) {
    step(now, new Event.ShutdownRequested(reason));
  }

  /** Reports the named client programs that are now signed on. */
  public void onClientsChanged(Moment now, List<String> names) {
    step(now, new Event.ClientsChanged(names));
  }

  /** Queries a client's status on a peer; the reply goes to the local client {@code asker}. */
  public void queryClientStatus(Moment now, NodeName node, String client, String asker) {
    step(now, new Event.ClientQueried(node, client, asker));
  }

  /** Why a {@link #reload} would stop a resource for a start that is not possible now. */
  public Optional<String> findReloadObstacle(Policy changed, Moment requestedAt) {
    return node.findReloadObstacle(changed, requestedAt);
  }

  /** Must precede a {@link #reload} with other nodes. */
  public CommandResult prepareNodeListChange(Moment now, Policy changed) {
    if (changed.nodes().equals(config.policy().nodes())) {
      return CommandResult.accepted();
    }
    step(now, new Event.NodeListChanging());
    if (ended) {
      return CommandResult.accepted();
    }
    Optional<CommandResult> refusal = node.nodeListChangeRefusal(changed);
    if (refusal.isPresent()) {
      return refusal.get();
    }
    preparedGeneration = effects.allocateNextGeneration(node.generationFloor());
    return preparedGeneration.isPresent()
        ? CommandResult.accepted()
        : CommandResult.refused(
            "the node list changed, and the next generation cannot be stored; see the log");
  }

  /** Applies a reloaded configuration. With other nodes, a new generation adopts the groups. */
  public void reload(Moment now, EngineConfig changed) {
    config = changed;
    codec.reconfigure(changed.keyring(), changed.encodingOptions());
    if (preparedGeneration.isPresent()) {
      Node previous =
          switchToNewGeneration(
              now, preparedGeneration.get(), node.advertisedState().equals(Peer.ACTIVE));
      preparedGeneration = Optional.empty();
      node.adoptGroupsFrom(now, previous);
      effects.log(
          new Notice(Notice.Level.INFO, "Configuration reloaded.", "the node list has changed"));
      startNode(now);
      return;
    }
    addresses.reconfigure(node, config.policy(), config.addresses());
    step(now, new Event.PolicyChanged(changed.policy()));
  }

  @Override
  public Moment wakeAt() {
    return ended ? Moment.NEVER : Moment.earlier(node.wakeAt(), addresses.wakeAt());
  }

  /** Unknown until a message from that node has been received. */
  public NodeUuid uuidOf(NodeName name) {
    return node.uuidOf(name);
  }

  public int weightOf(NodeName name) {
    return node.weightOf(name);
  }

  public String siteOf(NodeName name) {
    return node.siteOf(name);
  }

  /** Client programs should wait before they send more. */
  public boolean hasAckBacklog() {
    return node.hasAckBacklog();
  }

  /** See {@link AddressMachine#isBlockedByUnseenPeer}. */
  public boolean isBlockedByUnseenPeer(GroupName group) {
    return addresses.isBlockedByUnseenPeer(group);
  }

  public Status status(Moment now) {
    return node.status(now);
  }

  /** See {@link Node#lastMemberChangeAt}. */
  public Moment lastMemberChangeAt(Moment now) {
    return node.lastMemberChangeAt(now);
  }

  /** See {@link Node#isSteady}. */
  public boolean isSteady() {
    return node.isSteady();
  }

  public List<GroupPlacement> groupPlacements() {
    return node.groupPlacements();
  }

  /** See {@link Node#clusterSnapshot}. */
  public Optional<ClusterSnapshot> clusterSnapshot(Moment now) {
    return node.clusterSnapshot(now);
  }

  public Generation generation() {
    return node.generation();
  }

  /** See {@link Node#isEnabledAndManaged}. */
  public boolean isEnabledAndManaged(GroupName group, Resource resource) {
    return node.isEnabledAndManaged(group, resource);
  }

  public Set<NodeName> standbyNodes() {
    return node.standbyNodes();
  }

  /** See {@link Node#unhealthyNodes}. */
  public List<NodeName> unhealthyNodes(GroupName group) {
    return node.unhealthyNodes(group);
  }

  /** See {@link Node#failsConfiguredRequiredCheck}. */
  public boolean failsConfiguredRequiredCheck(GroupName group) {
    return node.failsConfiguredRequiredCheck(group);
  }

  /** Whether this node is stopping the group, or would, so that another node can have it. */
  public boolean isGivingUp(GroupName group, Resource resource) {
    return !node.wantsGroup(group) && node.isEnabledAndManaged(group, resource);
  }

  /** See {@link Node#owns}. */
  public boolean owns(GroupName group) {
    return node.owns(group);
  }

  /** Whether the resource belongs to a line that may be active on this node. */
  public boolean mayBeActive(Resource resource) {
    return node.possiblyActiveGroups().stream()
        .anyMatch(line -> line.resources().stream().anyMatch(resource::isSameAs));
  }

  public List<Vip> managedAddresses() {
    return addresses.managedVips();
  }

  public Optional<AddressStatus> addressStatus(Vip vip) {
    return addresses.status(vip);
  }

  /** See {@link Node#watchdogUnarmedReason}. */
  public Optional<String> watchdogUnarmedReason() {
    return node.watchdogUnarmedReason();
  }

  /** A sentence that states whether that node would be fenced automatically now. */
  public String explainFenceDecision(Moment now, NodeName name) {
    return node.explainFenceDecision(now, name);
  }

  /** Whether heartbeats are suspended while this node stops groups that peers took over. */
  @Override
  public boolean areHeartbeatsSuspended() {
    return node.areHeartbeatsSuspended();
  }

  /** The signed messages that this generation has ignored, counted by reason. */
  public SortedMap<String, Long> ignoredMessageCounts() {
    return node.ignoredMessageCounts();
  }

  @Override
  public boolean hasEnded() {
    return ended;
  }

  private void step(Moment now, Event event) {
    if (ended) {
      return;
    }
    List<Action> actions = node.step(now, event);
    effects.onStep(now, event, node.lastStepChanges(), actions);
    for (Action action : actions) {
      performAction(now, action);
    }
    if (!ended) {
      addresses.evaluate(now);
      performAddressActions(now);
    }
  }

  private void performAddressActions(Moment now) {
    for (AddressAction action : addresses.drainActions()) {
      switch (action) {
        case AddressAction.Run(Action.RunScript job) -> effects.runScript(job);
        case AddressAction.Abort(JobId job) -> effects.abortScript(job);
        case AddressAction.Command command -> effects.addressEffects().execute(command);
        case AddressAction.Log(Notice notice) -> effects.log(notice);
        case AddressAction.Report(Event event) -> step(now, event);
      }
    }
  }

  private void performAction(Moment now, Action action) {
    switch (action) {
      case Action.Send(Message message) -> send(now, message);
      case Action.Ping(Message message) -> ping(message);
      case Action.Resend(long sequence) ->
          retransmitBuffer.get(sequence).ifPresent(packet -> transmit(packet, false));
      case Action.RunScript job -> addresses.submitJob(now, job);
      case Action.AbortScript(JobId job) -> addresses.abortJob(job);
      case Action.GroupHeld held -> {
        effects.perform(held);
        addresses.onGroupHeld(held.line());
      }
      case Action.GroupReleased released -> {
        effects.perform(released);
        addresses.onGroupReleased(released.group());
      }
      case Action.PrepareTakeover takeover -> {
        effects.perform(takeover);
        addresses.expectTakeover(takeover.groups(), takeover.from());
      }
      case Action.AwaitHandOver handover -> {
        effects.perform(handover);
        addresses.expectHandover(now, handover.groups());
      }
      case Action.HostAction other -> effects.perform(other);
      case Action.DropAddresses _ -> addresses.removeLeasedAddresses();
      case Action.RunHandler(String type, Message message) ->
          runHandler(type, MessageCodec.textFields(ensureTimestamped(message)));
      case Action.NotifyLink(NodeName node, LinkName link, boolean up) ->
          notifyLinkChange(ClientNotifications.linkStatusFields(node, link, up));
      case Action.NotifyClients(ClientEvent clientEvent) -> notifyClients(clientEvent);
      case Action.Announce(Notice notice) -> effects.log(notice);
      case Action.Rejoin(boolean joined, String reason) -> rejoin(now, joined, reason);
      case Action.LeaveRunning(Moment until) -> {
        markEnded();
        addresses.extendLeasesForRestart(until);
        performAddressActions(now);
        effects.storeRestartState(node.captureRestartState(now, until));
        effects.exitLeavingResourcesRunning(until);
      }
      case Action.Exit(String reason) -> exit(reason);
    }
  }

  private void runHandler(String type, List<Message.Text> fields) {
    effects.runHandler(type, fields, node.advertisedState());
  }

  private void notifyLinkChange(List<Message.Text> texts) {
    runHandler("ifstat", texts);
    effects.notifyClients(() -> ClientNotifications.toFields(texts), true);
  }

  private void markEnded() {
    ended = true;
    if (node.mustKeepWatchdogArmed()) {
      effects.keepWatchdogArmed();
    }
  }

  private void exit(String reason) {
    markEnded();
    effects.exit(reason);
  }

  private void send(Moment now, Message message) {
    Message stamped = ensureTimestamped(message);
    // An older peer discards the heartbeats until one of its own has arrived. It sends the same
    // names and checksums unencrypted, so this node then reveals nothing more.
    codec.setEncrypting(
        codec.hasPasswords()
            && !unlistedSenders.needsPlainAnswer()
            && node.peers().stream().noneMatch(it -> VersionFloor.cannotDecrypt(it.version())));
    switch (codec.encodeBody(stamped)) {
      case Encoded.Refused(String reason) -> {
        effects.log(new Notice(Notice.Level.ERROR, "message not sent: " + reason, ""));
        sendPlaceholder(now, stamped);
      }
      case Encoded.Body(byte[] body) -> {
        sendEncoded(now, stamped, body);
        echoToClients(stamped);
      }
    }
  }

  /** Local clients receive this node's messages as they do those of a peer. */
  private void echoToClients(Message message) {
    Message.Header header = message.header();
    boolean toUs = header.destination().map(header.source()::equals).orElse(true);
    if (toUs && message.body().isSequenced()) {
      boolean changed = !(message.body() instanceof Body.Status);
      notifyClients(new ClientEvent.Received(message, changed));
    }
  }

  private void notifyClients(ClientEvent clientEvent) {
    switch (clientEvent) {
      case ClientEvent.Received(Message message, boolean changed) ->
          effects.notifyClients(() -> fieldsForClients(ensureTimestamped(message)), changed);
      case ClientEvent.NodeDied(NodeName deadNode, String kind) ->
          effects.notifyClients(
              () -> ClientNotifications.nodeDeadFields(deadNode, kind, effects.wallSeconds()),
              true);
    }
  }

  /** Client programs need not run as root. */
  private List<Field> fieldsForClients(Message message) {
    List<Field> fields = MessageCodec.encode(message);
    return codec.hasPasswords() ? EncryptedFields.publicFields(message.body(), fields) : fields;
  }

  /**
   * Sends a placeholder under the refused message's sequence number. Peers would otherwise request
   * its retransmission, Heartbeat 3 peers indefinitely.
   */
  private void sendPlaceholder(Moment now, Message refused) {
    if (refused.body().isSequenced()
        && codec.encodeBody(new Message(refused.header(), UNSENT, List.of()))
            instanceof Encoded.Body(byte[] body)) {
      sendEncoded(now, refused, body);
    }
  }

  private void sendEncoded(Moment now, Message message, byte[] body) {
    var packet =
        new RetransmitBuffer.Sent(message.header(), message.body() instanceof Body.Status, body);
    if (message.body().isSequenced()) {
      retransmitBuffer.add(packet);
    }
    transmit(packet, true);
    if (message.body() instanceof Body.Status) {
      effects.onHeartbeatSent(node.addressLeaseSeconds());
      addresses.onHeartbeatSent(now, node.addressLeaseSeconds());
      effects.observePeers(node.peers());
    }
  }

  private void transmit(RetransmitBuffer.Sent packet, boolean first) {
    if (packet.heartbeat()) {
      List<byte[]> datagrams =
          codec.heartbeatDatagrams(
              packet.header(), packet.body(), node.allPeersAcceptSegments(), first);
      datagrams.forEach(effects::transmit);
      if (first) {
        unlistedSenders.answer(datagrams, effects);
      }
    } else {
      effects.transmit(codec.signPacket(packet.body()));
    }
    boolean background = !first || packet.header().sequence() == 0;
    effects.transmitSerial(packet.body(), packet.heartbeat(), background);
  }

  private void ping(Message message) {
    switch (codec.encodePing(ensureTimestamped(message))) {
      case Encoded.Refused(String reason) ->
          effects.log(new Notice(Notice.Level.ERROR, "ping not sent: " + reason, ""));
      case Encoded.Body(byte[] body) ->
          effects.ping(message.header().source(), codec.signPacket(body));
    }
  }

  /** Adds time and load, using the same values for the sent message and for local hooks. */
  private Message ensureTimestamped(Message message) {
    if (message.header().sentAt() != 0) {
      return message;
    }
    long sequence = message.header().sequence();
    if (sequence == 0
        || lastUnstamped == null
        || sequence != lastUnstamped.header().sequence()
        || !message.equals(lastUnstamped)) {
      lastUnstamped = message;
      lastStamped = withTimeAndHostFields(message);
    }
    return lastStamped;
  }

  private Message withTimeAndHostFields(Message message) {
    Message.Header header = message.header();
    // A local message, which is never sent, has no load field.
    String load = header.ttl() > 0 ? effects.loadAverage() : "";
    List<Message.Text> extra = new ArrayList<>(message.extra());
    if (message.body() instanceof Body.Status) {
      extra.addAll(effects.extraHeartbeatFields());
    }
    return new Message(
        header.withStamp(header.sequence(), effects.wallSeconds(), load), message.body(), extra);
  }

  /** Starts a new generation after releasing all groups; it learns ownership from the peers. */
  private void rejoin(Moment now, boolean joined, String reason) {
    Optional<Generation> generation = effects.allocateNextGeneration(node.generationFloor());
    if (generation.isEmpty()) {
      node.abandonRejoin().forEach(action -> performAction(now, action));
      exit(reason + ", and the next generation cannot be stored");
      return;
    }
    switchToNewGeneration(now, generation.get(), joined);
    node.onRejoined(now);
    startNode(now);
  }

  /** Returns the node of the previous generation. */
  private Node switchToNewGeneration(Moment now, Generation generation, boolean joined) {
    Node previous = node;
    List<Group> active = node.possiblyActiveGroups();
    retransmitBuffer = new RetransmitBuffer();
    PreviousGeneration former = node.asPreviousGeneration(joined);
    node =
        new Node(
            now, config.policy(), config.uuid(), generation, active, former, config.placement());
    node.continueFrom(previous);
    node.restorePersistentState(
        now, effects.storedPeerGenerations(), effects.storedAdminState(), effects.storedMembers());
    node.restoreNewerChange(effects.storedNewerChange());
    addresses.reconfigure(node, config.policy(), config.addresses());
    return previous;
  }

  private void startNode(Moment now) {
    loadedChange.ifPresent(it -> setLoadedChange(now, it));
    setInterfaceChecks(now, interfaceChecks);
    setBuiltInAddresses(now, builtIn);
    onTimePassed(now);
  }
}
