package heartbeat4j.daemon.vip;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.Outcome;
import heartbeat4j.linux.address.AddressResource;
import heartbeat4j.linux.address.AddressScripts;
import heartbeat4j.linux.address.Announcer;
import heartbeat4j.linux.address.ConflictSearch;
import heartbeat4j.linux.address.ScriptLocator;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.NetworkEvent;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.membership.PeerEndpoints;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.message.Message;
import heartbeat4j.protocol.model.resource.BuiltInAddresses;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.VipStatus;
import heartbeat4j.protocol.resources.address.AddressAction;
import heartbeat4j.protocol.resources.address.AddressStatus;
import heartbeat4j.protocol.resources.address.Vip;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/**
 * The network side of virtual IPs: sends the probes and announcements that the address state
 * machine asks for. Called on the event loop's thread.
 */
public final class VipManager implements AutoCloseable {
  /** The status when the daemon may not open raw sockets and leaves announcing to the script. */
  private static final AnnouncementState.View BY_SCRIPT =
      new AnnouncementState.View("", VipStatus.HERE, "announced by its script", false);

  /** The interval for checking whether the address scripts are still unmodified. */
  private static final Duration SCRIPT_CHECK_INTERVAL = Duration.ofSeconds(1);

  /** A takeover adds hundreds of addresses within this time; their events are handled once. */
  public static final Duration ADD_BATCH_DELAY = Duration.ofMillis(200);

  private static final Duration MAC_RETRY = Duration.ofSeconds(5);

  private final DaemonContext context;
  private final AddressProber prober;
  private final AnnouncementScheduler announcements;
  private final boolean canAnnounce;
  private final AtomicBoolean macRefreshPending = new AtomicBoolean();
  private final Map<String, Optional<AddressResource>> parsedResources = new ConcurrentHashMap<>();
  private final Set<InetAddress> pendingAdditions = new HashSet<>();
  private Moment nextScriptCheck = Moment.LONG_AGO;
  private BuiltInAddresses builtIn = BuiltInAddresses.NONE;
  private volatile Moment lastHeartbeat = Moment.NEVER;
  private volatile List<Message.Text> macs = List.of();
  private volatile List<String> livePeers = List.of();
  private volatile List<AddressResource> configured = List.of();
  private volatile Configuration configuration;

  /**
   * Creates the manager.
   *
   * @param announced receives each address after its first announcement, on another thread
   */
  public VipManager(DaemonContext context, Consumer<Resource> announced) {
    this.context = context;
    this.configuration = context.configuration();
    this.prober = new AddressProber(context);
    this.announcements =
        new AnnouncementScheduler(
            new AnnouncementScheduler.Inputs(
                context::now,
                this::hasRecentHeartbeat,
                () -> configuration.addressRules().announceRefresh(),
                this::pingAndPeerAddresses,
                context::isVirtualIp,
                address -> announced.accept(address.resource()),
                context::log),
            context.prioritizedThreads("announcements"));
    this.canAnnounce = Announcer.checkPermission() instanceof Outcome.Done;
  }

  /** Whether this process may send announcements itself. */
  public boolean canAnnounce() {
    return canAnnounce;
  }

  /** Applies the configuration, at startup and after a reload. */
  public void onConfigurationChanged() {
    configuration = context.configuration();
    parsedResources.clear();
    configured =
        context.options().manageResources()
            ? configuration.groups().stream().flatMap(g -> resolve(g).stream()).toList()
            : List.of();
    nextScriptCheck = Moment.LONG_AGO;
    scheduleMacRefresh();
    configured.stream().findFirst().ifPresent(prober::warmUp);
  }

  private void scheduleMacRefresh() {
    scheduleMacRefresh(Duration.ZERO);
  }

  /** Rereads the MAC addresses after a delay; calls during the delay are coalesced. */
  private void scheduleMacRefresh(Duration delay) {
    if (!configured.isEmpty() && macRefreshPending.compareAndSet(false, true)) {
      Threads.runAfter(delay, () -> prober.execute(this::refreshMacs));
    }
  }

  private void refreshMacs() {
    macRefreshPending.set(false);
    try {
      macs = PeerEndpoints.macAddressFields(ConflictSearch.readInterfaceMacs(configured));
    } catch (IOException _) {
      scheduleMacRefresh(MAC_RETRY);
    }
  }

  /** Handles an event from {@code NetworkEventDispatcher}. */
  public void onNetworkEvent(NetworkEvent event) {
    switch (event) {
      case NetworkEvent.Resync _,
          NetworkEvent.MacChanged _,
          NetworkEvent.MasterChanged _,
          NetworkEvent.InterfaceUp _,
          NetworkEvent.InterfaceRenamed _ -> {
        scheduleMacRefresh();
        announcements.restartInitialRounds(_ -> true);
      }
      case NetworkEvent.AddressAdded(var entry) -> {
        if (pendingAdditions.isEmpty()) {
          context.eventLoop().postWithoutBlocking(_ -> handleAddedAddresses());
        }
        pendingAdditions.add(entry.address());
      }
      case NetworkEvent.AddressChanged(var before, var after) -> {
        if (before.isUsable() != after.isUsable()) {
          announcements.restartInitialRounds(a -> a.address().equals(after.address()));
        }
      }
      case NetworkEvent.AddressRemoved _,
          NetworkEvent.InterfaceAdded _,
          NetworkEvent.InterfaceDown _,
          NetworkEvent.InterfaceRemoved _ -> {}
    }
  }

  /** Handles added addresses in one batch, since a takeover adds hundreds. */
  private void handleAddedAddresses() {
    Set<InetAddress> all = Set.copyOf(pendingAdditions);
    pendingAdditions.clear();
    scheduleMacRefresh(ADD_BATCH_DELAY);
    announcements.restartInitialRounds(a -> all.contains(a.address()));
    if (all.stream().anyMatch(it -> it instanceof Inet4Address && !context.isVirtualIp(it))) {
      announcements.moveBehindHostAddresses();
    }
  }

  /** The addresses among the resources of a group. */
  List<AddressResource> resolve(Group group) {
    return group.resources().stream().flatMap(r -> resolve(r).stream()).toList();
  }

  /** Parses a resource as an address; cached, because each start queries all resources. */
  public Optional<AddressResource> resolve(Resource resource) {
    return parsedResources.computeIfAbsent(resource.text(), _ -> AddressResource.of(resource));
  }

  public AddressResource resolve(Vip vip) {
    return resolve(vip.resource()).orElseThrow();
  }

  List<AddressResource> resolve(List<Vip> vips) {
    return vips.stream().map(this::resolve).toList();
  }

  public static Vip toVip(AddressResource address) {
    return Vip.of(address.resource(), address.toString());
  }

  /** Whether an address in haresources names this interface. */
  public boolean isConfiguredInterface(InterfaceState state) {
    return configured.stream().flatMap(it -> it.interfaceName().stream()).anyMatch(state::hasName);
  }

  /** The resources of haresources that name this IP address. */
  List<AddressResource> resourcesWithAddress(InetAddress address) {
    return configured.stream().filter(it -> it.address().equals(address)).toList();
  }

  /** Reads source addresses of heartbeats; skips one whose scope has ceased to exist. */
  public static List<InetAddress> parseSourceAddresses(List<String> sources) {
    List<InetAddress> parsed = new ArrayList<>();
    for (String source : sources) {
      try {
        parsed.add(InetAddress.ofLiteral(source));
      } catch (IllegalArgumentException _) {
        // It is a serial device, or its interface is gone.
      }
    }
    return parsed;
  }

  public void startConflictProbe(AddressAction.Probe probe) {
    prober.startProbe(probe, resolve(probe.vips()));
  }

  /** The script environment, which disables the script's announcements if the daemon sends them. */
  public Map<String, String> scriptEnvironment(
      Optional<AddressResource> address, Map<String, String> baseEnvironment) {
    if (!canAnnounce || address.isEmpty()) {
      return baseEnvironment;
    }
    Map<String, String> environment = new TreeMap<>(baseEnvironment);
    environment.put(AddressResource.VARIABLE_PREFIX + "ANNOUNCE", "no");
    return environment;
  }

  /**
   * A script has added the address.
   *
   * @param callback gets why the kernel does not use it, or nothing
   */
  public void onAddedByScript(
      AddressResource address, boolean force, Consumer<Optional<String>> callback) {
    Consumer<Optional<String>> announce =
        refusal -> {
          if (refusal.isEmpty()) {
            startAnnouncing(List.of(address));
          }
          callback.accept(refusal);
        };
    if (address.address() instanceof Inet4Address) {
      announce.accept(Optional.empty());
    } else {
      prober.awaitUsableAsync(address, force, announce);
    }
  }

  /** Starts announcing the addresses; thread-safe. */
  public void startAnnouncing(List<AddressResource> addresses) {
    if (canAnnounce && !addresses.isEmpty()) {
      announcements.startAnnouncing(addresses);
    }
  }

  /** Stops announcing the addresses, then runs the callback on the event loop's thread. */
  public void stopAnnouncing(List<Resource> resources, Runnable callback) {
    List<AddressResource> addresses = resources.stream().flatMap(r -> resolve(r).stream()).toList();
    announcements.stopAnnouncing(addresses, () -> context.eventLoop().post(_ -> callback.run()));
  }

  public void updateAnnouncedAddresses(AddressAction.Announce command) {
    if (canAnnounce) {
      List<AddressResource> all = new ArrayList<>(resolve(command.active()));
      startAnnouncing(List.copyOf(all));
      all.addAll(resolve(command.unchanged()));
      announcements.retainOnly(all);
    }
  }

  // ---- heartbeats and peers ----

  /** Called after each heartbeat of this node. */
  public void onHeartbeatSent() {
    lastHeartbeat = context.now();
    announcements.onHeartbeatSent();
    if (lastHeartbeat.hasReached(nextScriptCheck)) {
      // Built-in addresses of one group start together; with one each, polling is pointless.
      boolean several = configuration.groups().stream().anyMatch(it -> resolve(it).size() > 1);
      nextScriptCheck = several ? lastHeartbeat.plus(SCRIPT_CHECK_INTERVAL) : Moment.NEVER;
      reportUnmodifiedScripts();
    }
  }

  /** Live peers are among the neighbours that confirm an announcement. */
  public void recordLivePeerAddresses(List<Peer> peers) {
    List<String> sources = new ArrayList<>();
    for (Peer peer : peers) {
      if (peer.isAlive() && !peer.hasShutDownCleanly()) {
        sources.addAll(peer.endpoints().sources());
      }
    }
    livePeers = sources;
  }

  /** Reports the unmodified scripts to the core; all others run in haresources order. */
  private void reportUnmodifiedScripts() {
    BuiltInAddresses current =
        new BuiltInAddresses(unmodifiedScripts(false), unmodifiedScripts(true));
    if (!current.equals(builtIn)) {
      builtIn = current;
      context
          .eventLoop()
          .postWithoutBlocking(engine -> engine.setBuiltInAddresses(context.now(), current));
    }
  }

  private List<String> unmodifiedScripts(boolean v6) {
    return AddressScripts.names().stream()
        .filter(_ -> canAnnounce)
        .filter(name ->
            context.scriptLocator().locate(name) instanceof ScriptLocator.Located.Found(var script)
                && AddressScripts.isAsShipped(script, v6))
        .toList();
  }

  /**
   * Whether the last heartbeat is so recent that no peer can have declared this node dead. After a
   * stall, an address that is still configured here may belong to another node.
   */
  private boolean hasRecentHeartbeat() {
    Moment last = lastHeartbeat;
    Duration half = Durations.divide(configuration.timing().deadtime(), 2);
    return !last.equals(Moment.NEVER) && !context.now().hasReached(last.plus(half));
  }

  /** The ping nodes and live peers, which may confirm an announcement; thread-safe. */
  private Collection<InetAddress> pingAndPeerAddresses() {
    Configuration current = configuration;
    Set<InetAddress> all = new LinkedHashSet<>();
    for (MediumConfig medium : current.media()) {
      switch (medium) {
        case MediumConfig.Ping ping -> ping.address().ifPresent(all::add);
        case MediumConfig.Ping6 ping -> all.add(ping.address());
        case MediumConfig.Bcast _,
            MediumConfig.Ucast _,
            MediumConfig.Mcast _,
            MediumConfig.Ucast6 _,
            MediumConfig.Mcast6 _,
            MediumConfig.Serial _,
            MediumConfig.PingGroup _ -> {}
      }
    }
    all.addAll(parseSourceAddresses(livePeers));
    return all;
  }

  /** The heartbeat fields that advertise this node's MAC addresses. */
  public List<Message.Text> macHeartbeatFields() {
    return macs;
  }

  // ---- status ----

  /** The virtual IPs that this host has or is adding, in haresources order. */
  public List<StatusDocument.Address> statusRows(Engine engine) {
    List<StatusDocument.Address> rows = new ArrayList<>();
    for (Group group : configuration.groups()) {
      for (AddressResource address : resolve(group)) {
        Optional<AddressStatus> status = engine.addressStatus(toVip(address));
        Optional<AnnouncementState.View> announced =
            status
                .flatMap(AddressStatus::skipped)
                .map(VipManager::skippedAddressStatus)
                .or(() -> announcements.statusOf(address));
        Optional<StatusDocument.Lease> lease =
            status.filter(AddressStatus::managed).map(this::leaseStatus);
        if (announced.isPresent() || lease.isPresent()) {
          AnnouncementState.View view =
              announced.orElse(canAnnounce ? AnnouncementState.STARTING : BY_SCRIPT);
          Optional<String> refused = status.flatMap(AddressStatus::renewalError);
          rows.add(
              refused
                  .map(view::withRenewalError)
                  .orElse(view)
                  .toStatusRow(address, group.name(), lease));
        }
      }
    }
    return rows;
  }

  private static AnnouncementState.View skippedAddressStatus(String reason) {
    return new AnnouncementState.View(
        "", VipStatus.MISSING, "its group runs without it: " + reason, true);
  }

  private StatusDocument.Lease leaseStatus(AddressStatus status) {
    return new StatusDocument.Lease(
        status.leaseSeconds(),
        status.renewedAt().map(at -> context.now().since(at).toMillis()),
        status.losses());
  }

  @Override
  public void close() {
    announcements.close();
    prober.close();
  }
}
