package heartbeat4j.daemon.clients;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.history.EventKind;
import heartbeat4j.daemon.history.HistoryEvent;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.address.AddressResource;
import heartbeat4j.linux.netlink.AddressText;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.VersionFloor;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.message.Body;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.GroupPlacement;
import heartbeat4j.protocol.model.status.HelperStatus;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Role;
import heartbeat4j.protocol.model.step.StateChange;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Derives from the groups' roles whose connections this node lists, prompts and resets. It is
 * called on the event loop's thread, and leaves all system calls to other threads.
 */
public final class ClientRecovery implements AutoCloseable {
  private static final Body.Custom MESSAGE = new Body.Custom("NS_h4j_clients");
  private static final String FIELD = "list";

  /** The marker and the first field of a netstring packet with that message. */
  private static final byte[] PACKET_START =
      "###\n19:(0)t=NS_h4j_clients,".getBytes(StandardCharsets.US_ASCII);

  private final DaemonContext context;
  private final Consumer<HistoryEvent> history;
  private final ListCopies copies = new ListCopies();
  private final ListPublisher publisher = new ListPublisher(this::sendAndWait, copies);
  private final ClientPrompter prompter;

  /** The addresses of each group that runs here. */
  private final Map<GroupName, Set<InetAddress>> running = new HashMap<>();

  /** The addresses of each group that has run here, until it runs somewhere again. */
  private final Map<GroupName, Set<InetAddress>> stopped = new HashMap<>();

  /** The groups whose last release has named their next owner. */
  private final Set<GroupName> handedOver = new HashSet<>();

  /**
   * Creates the threads.
   *
   * @param history is called on any thread
   */
  public ClientRecovery(DaemonContext context, Consumer<HistoryEvent> history) {
    this.context = context;
    this.history = history;
    this.prompter = new ClientPrompter(copies, context.prioritizedThreads("clients"), context::log);
    publisher.start();
  }

  /** Follows a reload that adds addresses to a running group, or removes some. */
  public void onConfigurationChanged() {
    copies.removeIf(address -> !context.isVirtualIp(address));
    Set<InetAddress> before = runningAddresses();
    running.replaceAll((group, _) -> addressesOf(group));
    running.forEach((group, addresses) ->
        addresses.stream().filter(it -> !before.contains(it)).forEach(it -> serve(group, it)));
    forgetUnlessRunning(before);
  }

  public void onRoleChanged(Action.NotifyRole change) {
    GroupName group = change.group();
    if (change.role() == Role.MASTER && context.options().manageResources()) {
      running.put(group, addressesOf(group));
      stopped.remove(group);
      running.get(group).forEach(it -> serve(group, it));
    } else if (running.containsKey(group)) {
      stopped.put(group, running.remove(group));
      forgetUnlessRunning(stopped.get(group));
    }
  }

  private void serve(GroupName group, InetAddress address) {
    publisher.add(address);
    prompter.prompt(address, count -> recordPrompts(group, address, count));
  }

  /** Groups can share an address. */
  private void forgetUnlessRunning(Set<InetAddress> addresses) {
    Set<InetAddress> unused = new HashSet<>(addresses);
    unused.removeAll(runningAddresses());
    unused.forEach(publisher::remove);
    unused.forEach(prompter::cancel);
  }

  private Set<InetAddress> runningAddresses() {
    return running.values().stream().flatMap(Set::stream).collect(Collectors.toSet());
  }

  private Set<InetAddress> addressesOf(GroupName name) {
    return context.configuration().groups().stream()
        .filter(group -> group.name().equals(name))
        .flatMap(group -> group.resources().stream())
        .flatMap(resource -> AddressResource.of(resource).stream())
        .map(AddressResource::address)
        .collect(Collectors.toUnmodifiableSet());
  }

  private void recordPrompts(GroupName group, InetAddress address, int count) {
    HistoryEvent event =
        HistoryEvent.of(EventKind.CLIENTS_PROMPTED)
            .withGroup(group.text())
            .withSubject(AddressText.of(address))
            .withOutcome(Integer.toString(count));
    history.accept(event);
    context.log(Notice.Level.INFO, "Tickle ACKs have " + event.describe());
  }

  /** May be called on any thread. */
  public void onAnnounced(Resource address) {
    AddressResource.of(address).map(AddressResource::address).ifPresent(prompter::onAnnounced);
  }

  /** Notes the groups that this node begins to release. */
  public void onStep(List<StateChange> changes) {
    for (StateChange change : changes) {
      if (change instanceof StateChange.OwnerChanged it) {
        onOwnerChanged(it);
      }
    }
  }

  private void onOwnerChanged(StateChange.OwnerChanged change) {
    Set<InetAddress> addresses = new HashSet<>();
    change.groups().forEach(group -> addresses.addAll(running.getOrDefault(group, Set.of())));
    change.groups().forEach(handedOver::remove);
    if (change.acquired()) {
      // A group that is acquired again before it has stopped gets no new role.
      addresses.forEach(publisher::add);
    } else {
      publisher.beginRelease(addresses);
      change.peer().ifPresent(_ -> handedOver.addAll(change.groups()));
    }
  }

  /** Resets only when another node runs the group: if it returns here, its connections survive. */
  public void observePlacements(List<GroupPlacement> placements) {
    Set<InetAddress> moved = new HashSet<>();
    for (GroupPlacement placement : placements) {
      if (stopped.containsKey(placement.group())
          && placement.states().equals(List.of(Status.GroupState.RUNNING))
          && placement.owners().size() == 1
          && !placement.owners().contains(context.configuration().self())) {
        moved.addAll(stopped.remove(placement.group()));
      }
    }
    if (!moved.isEmpty()) {
      prompter.scheduleReset(moved);
    }
  }

  /** Whether an unverified packet claims to be a list message; for choosing its queue only. */
  public static boolean looksLikeListPacket(byte[] packet) {
    int length = PACKET_START.length;
    return packet.length >= length && Arrays.equals(packet, 0, length, PACKET_START, 0, length);
  }

  /** Handles an authenticated message from a cluster node. */
  public void onOutOfBandMessage(Message message) {
    Configuration configuration = context.configuration();
    if (message.body().equals(MESSAGE) && !configuration.quorum().isWitness(configuration.self())) {
      Message.findFieldValue(message.extra(), FIELD)
          .flatMap(ListMessage::decode)
          .filter(it -> context.isVirtualIp(it.address()))
          .ifPresent(this::onListMessage);
    }
  }

  private void onListMessage(ListMessage message) {
    if (message.kind() == ListMessage.Kind.REQUEST) {
      publisher.onRequest(message);
    } else {
      copies
          .update(message)
          .ifPresent(it -> context.eventLoop().postWithoutBlocking(engine -> send(engine, it)));
    }
  }

  private void sendAndWait(ListMessage message) {
    Semaphore sent = new Semaphore(0);
    context
        .eventLoop()
        .post(engine -> {
          send(engine, message);
          sent.release();
        });
    sent.acquireUninterruptibly();
  }

  private void send(Engine engine, ListMessage message) {
    if (engine.peers().stream().anyMatch(this::keepsCopies)) {
      engine.sendOutOfBandByUdp(MESSAGE, List.of(new Message.Text(FIELD, message.encode())));
    }
  }

  private boolean keepsCopies(Peer peer) {
    return peer.isAlive()
        && VersionFloor.promptsClients(peer.version())
        && !context.configuration().quorum().isWitness(peer.name());
  }

  /** A row only while some connections are not listed. That needs no action, and is no problem. */
  public Optional<StatusDocument.Helper> statusRow() {
    return publisher
        .gap()
        .map(reason ->
            StatusDocument.Helper.healthy(
                "connection list",
                HelperStatus.INCOMPLETE,
                reason + "; a failover would not prompt their clients"));
  }

  /** A daemon that shuts down may not see its groups run again, so it relies on their handover. */
  @Override
  public void close() {
    publisher.close();
    stopped.keySet().retainAll(handedOver);
    stopped.values().forEach(prompter::scheduleReset);
    prompter.close();
  }
}
