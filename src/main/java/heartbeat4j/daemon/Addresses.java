package heartbeat4j.daemon;

import heartbeat4j.config.Configuration;
import heartbeat4j.config.Medium;
import heartbeat4j.control.StatusDocument;
import heartbeat4j.core.BuiltIn;
import heartbeat4j.core.Group;
import heartbeat4j.core.Message;
import heartbeat4j.core.Moment;
import heartbeat4j.core.Resource;
import heartbeat4j.core.address.AddressAction;
import heartbeat4j.core.address.AddressStatus;
import heartbeat4j.core.address.Vip;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.membership.PeerEndpoints;
import heartbeat4j.host.AddressResource;
import heartbeat4j.host.AddressScripts;
import heartbeat4j.host.Announcer;
import heartbeat4j.host.NetworkEvent;
import heartbeat4j.host.Outcome;
import heartbeat4j.host.RivalSearch;
import heartbeat4j.host.ScriptLocator;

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
final class Addresses implements AutoCloseable {
    /** This process may not open the sockets for it. */
    private static final Announced.View BY_SCRIPT =
            new Announced.View("", "here", "its script tells the neighbours", false);

    /** Between two looks whether the scripts of addresses are still ours. */
    private static final Duration LOOK = Duration.ofSeconds(1);

    /** A takeover adds hundreds of addresses in less: what they change is looked at once. */
    static final Duration ADDED = Duration.ofMillis(200);

    private final Site site;
    private final AddressProber prober;
    private final Announcements announcements;
    private final boolean announces;
    private final AtomicBoolean looksForMacs = new AtomicBoolean();
    private final Map<String, Optional<AddressResource>> read = new ConcurrentHashMap<>();
    private final Set<InetAddress> added = new HashSet<>();
    private Moment nextLook = Moment.LONG_AGO;
    private BuiltIn builtIn = BuiltIn.NONE;
    private volatile Moment lastBeat = Moment.NEVER;
    private volatile List<Message.Text> macs = List.of();
    private volatile List<String> livePeers = List.of();
    private volatile List<AddressResource> configured = List.of();
    private volatile Configuration configuration;

    Addresses(Site site) {
        this.site = site;
        this.configuration = site.configuration();
        this.prober = new AddressProber(site);
        this.announcements =
                new Announcements(
                        new Announcements.Surroundings(
                                site::now,
                                this::believedAlive,
                                () -> configuration.addressRules().announceRefresh(),
                                this::known,
                                site::floats,
                                site::say));
        this.announces = Announcer.allowed() instanceof Outcome.Done;
    }

    /** This process may tell the neighbours itself. */
    boolean announces() {
        return announces;
    }

    /** The configuration is another one, or the first one. */
    void changed() {
        configuration = site.configuration();
        read.clear();
        configured =
                site.options().manageResources()
                        ? configuration.groups().stream().flatMap(g -> of(g).stream()).toList()
                        : List.of();
        nextLook = Moment.LONG_AGO;
        lookForMacs();
    }

    private void lookForMacs() {
        lookForMacs(Duration.ZERO);
    }

    /** Looks once for all that happens until it begins. */
    private void lookForMacs(Duration pause) {
        if (!configured.isEmpty() && looksForMacs.compareAndSet(false, true)) {
            CompletableFuture.delayedExecutor(
                            pause.toNanos(), TimeUnit.NANOSECONDS, prober.threads())
                    .execute(
                            () -> {
                                looksForMacs.set(false);
                                macs = PeerEndpoints.advertise(RivalSearch.macs(configured));
                            });
        }
    }

    /** What {@link NetworkWatch} has seen. */
    void happened(NetworkEvent event) {
        switch (event) {
            case NetworkEvent.LookAgain _,
                    NetworkEvent.MacChanged _,
                    NetworkEvent.InterfaceUp _,
                    NetworkEvent.InterfaceRenamed _ -> {
                lookForMacs();
                announcements.beginAnew(_ -> true);
            }
            case NetworkEvent.AddressAdded(var one) -> {
                if (added.isEmpty()) {
                    site.loop().later(_ -> lookAtAdded());
                }
                added.add(one.address());
            }
            case NetworkEvent.AddressChanged(var before, var after) -> {
                if (before.usable() != after.usable()) {
                    announcements.beginAnew(a -> a.address().equals(after.address()));
                }
            }
            case NetworkEvent.AddressRemoved _,
                    NetworkEvent.InterfaceAdded _,
                    NetworkEvent.InterfaceDown _,
                    NetworkEvent.InterfaceRemoved _ -> {}
        }
    }

    /** A takeover brings hundreds in a moment. */
    private void lookAtAdded() {
        Set<InetAddress> all = Set.copyOf(added);
        added.clear();
        lookForMacs(ADDED);
        announcements.beginAnew(a -> all.contains(a.address()));
        if (all.stream().anyMatch(it -> it instanceof Inet4Address && !site.floats(it))) {
            announcements.putBehindOwn();
        }
    }

    /** The addresses among the resources of a group. */
    List<AddressResource> of(Group group) {
        return group.resources().stream().flatMap(r -> of(r).stream()).toList();
    }

    /** Asked for all resources whenever one has started: each text is read once. */
    Optional<AddressResource> of(Resource resource) {
        return read.computeIfAbsent(resource.text(), _ -> AddressResource.of(resource));
    }

    AddressResource of(Vip vip) {
        return of(vip.resource()).orElseThrow();
    }

    List<AddressResource> of(List<Vip> vips) {
        return vips.stream().map(this::of).toList();
    }

    static Vip vip(AddressResource address) {
        return Vip.of(address.resource(), address.toString());
    }

    /** The resources of haresources that name this IP address. */
    List<AddressResource> configured(InetAddress address) {
        return configured.stream().filter(it -> it.address().equals(address)).toList();
    }

    /** Reads source addresses of heartbeats; skips one whose scope has ceased to exist. */
    static List<InetAddress> parse(List<String> sources) {
        List<InetAddress> parsed = new ArrayList<>();
        for (String source : sources) {
            try {
                parsed.add(InetAddress.ofLiteral(source));
            } catch (IllegalArgumentException _) {
                // Nothing can be sent there any more.
            }
        }
        return parsed;
    }

    void probe(AddressAction.Probe probe) {
        prober.probe(probe, of(probe.vips()));
    }

    /** What the script of an address is told beside what all scripts are told. */
    Map<String, String> environment(Optional<AddressResource> address, Map<String, String> usual) {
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
    void addedByScript(AddressResource address, boolean force, Consumer<Optional<String>> then) {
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

    /** The neighbours are told at once. On any thread. */
    void added(List<AddressResource> some) {
        if (announces && !some.isEmpty()) {
            announcements.begin(some);
        }
    }

    /** Before the stop of these. */
    void stopping(List<Resource> resources, Runnable then) {
        List<AddressResource> addresses = resources.stream().flatMap(r -> of(r).stream()).toList();
        announcements.end(addresses, () -> site.loop().post(_ -> then.run()));
    }

    void announce(AddressAction.Announce command) {
        if (announces) {
            List<AddressResource> all = new ArrayList<>(of(command.active()));
            added(List.copyOf(all));
            all.addAll(of(command.unchanged()));
            announcements.keep(all);
        }
    }

    // --- what others know ---------------------------------------------------------------------

    /** A heartbeat has gone out. */
    void beat() {
        lastBeat = site.now();
        if (lastBeat.reached(nextLook)) {
            // Built-in addresses of one group start together; with one each, polling is pointless.
            boolean several = configuration.groups().stream().anyMatch(it -> of(it).size() > 1);
            nextLook = several ? lastBeat.plus(LOOK) : Moment.NEVER;
            tellBuiltIn();
        }
    }

    /** Live peers are among the neighbours that confirm an announcement. */
    void observePeers(List<Peer> peers) {
        List<String> sources = new ArrayList<>();
        for (Peer peer : peers) {
            if (peer.alive() && !peer.departed()) {
                sources.addAll(peer.endpoints().sources());
            }
        }
        livePeers = sources;
    }

    /** What an operator has written or changed runs in the order of haresources. */
    private void tellBuiltIn() {
        BuiltIn now = new BuiltIn(shipped(false), shipped(true));
        if (!now.equals(builtIn)) {
            builtIn = now;
            site.loop().later(engine -> engine.addressesBuiltIn(site.now(), now));
        }
    }

    private List<String> shipped(boolean v6) {
        return AddressScripts.names().stream()
                .filter(_ -> announces)
                .filter(
                        name ->
                                site.scripts().locate(name)
                                                instanceof ScriptLocator.Located.Found(var script)
                                        && AddressScripts.asShipped(script, v6))
                .toList();
    }

    /**
     * No other node can have taken us for dead. After a pause of this process it may be otherwise,
     * and what the kernel still has here is another's.
     */
    private boolean believedAlive() {
        Moment last = lastBeat;
        Duration half = configuration.timing().deadtime().dividedBy(2);
        return !last.equals(Moment.NEVER) && !site.now().reached(last.plus(half));
    }

    /** On any thread. */
    private Collection<InetAddress> known() {
        Configuration now = configuration;
        Set<InetAddress> all = new LinkedHashSet<>();
        for (Medium medium : now.media()) {
            switch (medium) {
                case Medium.Ping ping -> all.add(ping.address());
                case Medium.Ping6 ping -> all.add(ping.address());
                case Medium.Bcast _,
                        Medium.Ucast _,
                        Medium.Mcast _,
                        Medium.Ucast6 _,
                        Medium.Mcast6 _,
                        Medium.Serial _,
                        Medium.PingGroup _ -> {}
            }
        }
        all.addAll(parse(livePeers));
        return all;
    }

    /** What our heartbeats say of us. */
    List<Message.Text> introduction() {
        return macs;
    }

    // --- what operators see -------------------------------------------------------------------

    /** What this host has or is about to add, in the order of haresources. */
    List<StatusDocument.Address> view(Engine engine) {
        List<StatusDocument.Address> rows = new ArrayList<>();
        for (Group group : configuration.groups()) {
            for (AddressResource address : of(group)) {
                Optional<AddressStatus> status = engine.addressStatus(vip(address));
                Optional<Announced.View> told =
                        status.flatMap(AddressStatus::skipped)
                                .map(Addresses::skipped)
                                .or(() -> announcements.view(address));
                Optional<StatusDocument.Lease> lease =
                        status.filter(AddressStatus::managed).map(this::lease);
                if (told.isPresent() || lease.isPresent()) {
                    Announced.View words = told.orElse(announces ? Announced.SOON : BY_SCRIPT);
                    Optional<String> refused = status.flatMap(AddressStatus::renewalError);
                    rows.add(
                            refused.map(words::unkept)
                                    .orElse(words)
                                    .row(address, group.name(), lease));
                }
            }
        }
        return rows;
    }

    private static Announced.View skipped(String why) {
        return new Announced.View("", "missing", "its group runs without: " + why, true);
    }

    private StatusDocument.Lease lease(AddressStatus status) {
        return new StatusDocument.Lease(
                status.leaseSeconds(),
                status.renewedAt().map(at -> site.now().since(at).toMillis()),
                status.losses());
    }

    @Override
    public void close() {
        announcements.close();
        prober.close();
    }
}
