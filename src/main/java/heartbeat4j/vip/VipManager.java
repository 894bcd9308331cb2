package heartbeat4j.vip;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.MediumConfig;
import heartbeat4j.control.status.StatusDocument;
import heartbeat4j.control.status.VipStatus;
import heartbeat4j.core.Durations;
import heartbeat4j.core.Moment;
import heartbeat4j.core.address.AddressAction;
import heartbeat4j.core.address.AddressStatus;
import heartbeat4j.core.address.Vip;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.membership.PeerEndpoints;
import heartbeat4j.core.message.Message;
import heartbeat4j.core.resource.BuiltInAddresses;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.Resource;
import heartbeat4j.engine.Engine;
import heartbeat4j.host.Outcome;
import heartbeat4j.host.address.AddressResource;
import heartbeat4j.host.address.AddressScripts;
import heartbeat4j.host.address.Announcer;
import heartbeat4j.host.address.ConflictSearch;
import heartbeat4j.host.address.ScriptLocator;
import heartbeat4j.host.netlink.InterfaceState;
import heartbeat4j.host.netlink.NetworkEvent;
import heartbeat4j.runtime.DaemonContext;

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
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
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

    private final DaemonContext context;
    private final AddressProber prober;
    private final AnnouncementScheduler announcements;
    private final boolean announces;
    private final AtomicBoolean macRefreshPending = new AtomicBoolean();
    private final Map<String, Optional<AddressResource>> read = new ConcurrentHashMap<>();
    private final Set<InetAddress> added = new HashSet<>();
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
                                this::believedAlive,
                                () -> configuration.addressRules().announceRefresh(),
                                this::known,
                                context::isVirtualIp,
                                address -> announced.accept(address.resource()),
                                context::log));
        this.announces = Announcer.allowed() instanceof Outcome.Done;
    }

    /** Whether this process may send announcements itself. */
    public boolean announces() {
        return announces;
    }

    /** Applies the configuration, at startup and after a reload. */
    public void changed() {
        configuration = context.configuration();
        read.clear();
        configured =
                context.options().manageResources()
                        ? configuration.groups().stream().flatMap(g -> of(g).stream()).toList()
                        : List.of();
        nextScriptCheck = Moment.LONG_AGO;
        refreshMacs();
    }

    private void refreshMacs() {
        refreshMacs(Duration.ZERO);
    }

    /** Rereads the MAC addresses after a delay; calls during the delay are coalesced. */
    private void refreshMacs(Duration pause) {
        if (!configured.isEmpty() && macRefreshPending.compareAndSet(false, true)) {
            CompletableFuture.delayedExecutor(
                            pause.toNanos(), TimeUnit.NANOSECONDS, prober.threads())
                    .execute(
                            () -> {
                                macRefreshPending.set(false);
                                macs = PeerEndpoints.advertise(ConflictSearch.macs(configured));
                            });
        }
    }

    /** Handles an event from {@code NetworkEventDispatcher}. */
    public void handle(NetworkEvent event) {
        switch (event) {
            case NetworkEvent.Resync _,
                    NetworkEvent.MacChanged _,
                    NetworkEvent.MasterChanged _,
                    NetworkEvent.InterfaceUp _,
                    NetworkEvent.InterfaceRenamed _ -> {
                refreshMacs();
                announcements.restart(_ -> true);
            }
            case NetworkEvent.AddressAdded(var one) -> {
                if (added.isEmpty()) {
                    context.loop().later(_ -> handleAdded());
                }
                added.add(one.address());
            }
            case NetworkEvent.AddressChanged(var before, var after) -> {
                if (before.usable() != after.usable()) {
                    announcements.restart(a -> a.address().equals(after.address()));
                }
            }
            case NetworkEvent.AddressRemoved _,
                    NetworkEvent.InterfaceAdded _,
                    NetworkEvent.InterfaceDown _,
                    NetworkEvent.InterfaceRemoved _ -> {}
        }
    }

    /** Handles added addresses in one batch, since a takeover adds hundreds. */
    private void handleAdded() {
        Set<InetAddress> all = Set.copyOf(added);
        added.clear();
        refreshMacs(ADD_BATCH_DELAY);
        announcements.restart(a -> all.contains(a.address()));
        if (all.stream().anyMatch(it -> it instanceof Inet4Address && !context.isVirtualIp(it))) {
            announcements.putBehindOwn();
        }
    }

    /** The addresses among the resources of a group. */
    List<AddressResource> of(Group group) {
        return group.resources().stream().flatMap(r -> of(r).stream()).toList();
    }

    /** Parses a resource as an address; cached, because each start queries all resources. */
    public Optional<AddressResource> of(Resource resource) {
        return read.computeIfAbsent(resource.text(), _ -> AddressResource.of(resource));
    }

    public AddressResource of(Vip vip) {
        return of(vip.resource()).orElseThrow();
    }

    List<AddressResource> of(List<Vip> vips) {
        return vips.stream().map(this::of).toList();
    }

    public static Vip vip(AddressResource address) {
        return Vip.of(address.resource(), address.toString());
    }

    /** Whether an address in haresources names this interface. */
    public boolean names(InterfaceState state) {
        return configured.stream()
                .flatMap(it -> it.interfaceName().stream())
                .anyMatch(state::isCalled);
    }

    /** The resources of haresources that name this IP address. */
    List<AddressResource> configured(InetAddress address) {
        return configured.stream().filter(it -> it.address().equals(address)).toList();
    }

    /** Reads source addresses of heartbeats; skips one whose scope has ceased to exist. */
    public static List<InetAddress> parse(List<String> sources) {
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

    public void probe(AddressAction.Probe probe) {
        prober.probe(probe, of(probe.vips()));
    }

    /**
     * The script environment, which disables the script's announcements if the daemon sends them.
     */
    public Map<String, String> environment(
            Optional<AddressResource> address, Map<String, String> usual) {
        if (!announces || address.isEmpty()) {
            return usual;
        }
        Map<String, String> more = new TreeMap<>(usual);
        more.put(AddressResource.VARIABLES + "ANNOUNCE", "no");
        return more;
    }

    /**
     * A script has added the address.
     *
     * @param then gets why the kernel does not use it, or nothing
     */
    public void addedByScript(
            AddressResource address, boolean force, Consumer<Optional<String>> then) {
        Consumer<Optional<String>> announce =
                refusal -> {
                    if (refusal.isEmpty()) {
                        added(List.of(address));
                    }
                    then.accept(refusal);
                };
        if (address.address() instanceof Inet4Address) {
            announce.accept(Optional.empty());
        } else {
            prober.awaitUsable(address, force, announce);
        }
    }

    /** Starts announcing the addresses; thread-safe. */
    public void added(List<AddressResource> some) {
        if (announces && !some.isEmpty()) {
            announcements.begin(some);
        }
    }

    /** Stops announcing the addresses, then runs the callback on the event loop's thread. */
    public void stopping(List<Resource> resources, Runnable then) {
        List<AddressResource> addresses = resources.stream().flatMap(r -> of(r).stream()).toList();
        announcements.end(addresses, () -> context.loop().post(_ -> then.run()));
    }

    public void announce(AddressAction.Announce command) {
        if (announces) {
            List<AddressResource> all = new ArrayList<>(of(command.active()));
            added(List.copyOf(all));
            all.addAll(of(command.unchanged()));
            announcements.keep(all);
        }
    }

    // ---- heartbeats and peers ----

    /** Called after each heartbeat of this node. */
    public void heartbeatSent() {
        lastHeartbeat = context.now();
        if (lastHeartbeat.reached(nextScriptCheck)) {
            // Built-in addresses of one group start together; with one each, polling is pointless.
            boolean several = configuration.groups().stream().anyMatch(it -> of(it).size() > 1);
            nextScriptCheck = several ? lastHeartbeat.plus(SCRIPT_CHECK_INTERVAL) : Moment.NEVER;
            reportBuiltIn();
        }
    }

    /** Live peers are among the neighbours that confirm an announcement. */
    public void observePeers(List<Peer> peers) {
        List<String> sources = new ArrayList<>();
        for (Peer peer : peers) {
            if (peer.alive() && !peer.departed()) {
                sources.addAll(peer.endpoints().sources());
            }
        }
        livePeers = sources;
    }

    /** Reports the unmodified scripts to the core; all others run in haresources order. */
    private void reportBuiltIn() {
        BuiltInAddresses now = new BuiltInAddresses(shipped(false), shipped(true));
        if (!now.equals(builtIn)) {
            builtIn = now;
            context.loop().later(engine -> engine.addressesBuiltIn(context.now(), now));
        }
    }

    private List<String> shipped(boolean v6) {
        return AddressScripts.names().stream()
                .filter(_ -> announces)
                .filter(
                        name ->
                                context.scripts().locate(name)
                                                instanceof ScriptLocator.Located.Found(var script)
                                        && AddressScripts.asShipped(script, v6))
                .toList();
    }

    /**
     * Whether the last heartbeat is so recent that no peer can have declared this node dead. After
     * a stall, an address that is still configured here may belong to another node.
     */
    private boolean believedAlive() {
        Moment last = lastHeartbeat;
        Duration half = Durations.part(configuration.timing().deadtime(), 2);
        return !last.equals(Moment.NEVER) && !context.now().reached(last.plus(half));
    }

    /** The ping nodes and live peers, which may confirm an announcement; thread-safe. */
    private Collection<InetAddress> known() {
        Configuration now = configuration;
        Set<InetAddress> all = new LinkedHashSet<>();
        for (MediumConfig medium : now.media()) {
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
        all.addAll(parse(livePeers));
        return all;
    }

    /** The heartbeat fields that advertise this node's MAC addresses. */
    public List<Message.Text> heartbeatFields() {
        return macs;
    }

    // ---- status ----

    /** The virtual IPs that this host has or is adding, in haresources order. */
    public List<StatusDocument.Address> view(Engine engine) {
        List<StatusDocument.Address> rows = new ArrayList<>();
        for (Group group : configuration.groups()) {
            for (AddressResource address : of(group)) {
                Optional<AddressStatus> status = engine.addressStatus(vip(address));
                Optional<AnnouncementState.View> announced =
                        status.flatMap(AddressStatus::skipped)
                                .map(VipManager::skipped)
                                .or(() -> announcements.view(address));
                Optional<StatusDocument.Lease> lease =
                        status.filter(AddressStatus::managed).map(this::lease);
                if (announced.isPresent() || lease.isPresent()) {
                    AnnouncementState.View view =
                            announced.orElse(announces ? AnnouncementState.STARTING : BY_SCRIPT);
                    Optional<String> refused = status.flatMap(AddressStatus::renewalError);
                    rows.add(
                            refused.map(view::notRenewed)
                                    .orElse(view)
                                    .row(address, group.name(), lease));
                }
            }
        }
        return rows;
    }

    private static AnnouncementState.View skipped(String why) {
        return new AnnouncementState.View(
                "", VipStatus.MISSING, "its group runs without it: " + why, true);
    }

    private StatusDocument.Lease lease(AddressStatus status) {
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
