package heartbeat4j.daemon;

import heartbeat4j.config.AddressRules;
import heartbeat4j.config.Configuration;
import heartbeat4j.config.Medium;
import heartbeat4j.control.StatusDocument;
import heartbeat4j.core.Action;
import heartbeat4j.core.BuiltIn;
import heartbeat4j.core.Group;
import heartbeat4j.core.GroupName;
import heartbeat4j.core.Message;
import heartbeat4j.core.Moment;
import heartbeat4j.core.Resource;
import heartbeat4j.core.ScriptResult;
import heartbeat4j.core.Status;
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
import java.util.function.Predicate;

/**
 * What the daemon does around the scripts of addresses: asks for a rival before the start, tells
 * the neighbours after it, falls silent before the stop. Called on the event loop's thread.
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
    private final Leases leases;
    private final Members members;
    private final Rivals rivals;
    private final DualStack families;
    private final Announcements announcements;
    private final boolean announces;
    private final AtomicBoolean looksForMacs = new AtomicBoolean();
    private final Map<String, Optional<AddressResource>> read = new ConcurrentHashMap<>();
    private final Set<InetAddress> added = new HashSet<>();
    private Moment nextLook = Moment.LONG_AGO;
    private BuiltIn builtIn = BuiltIn.NONE;
    private volatile Moment lastBeat = Moment.NEVER;
    private volatile Set<String> macs = Set.of();
    private volatile List<AddressResource> configured = List.of();
    private volatile Configuration configuration;

    Addresses(Site site, Leases leases, Members members, KnownInterfaces interfaces) {
        this.site = site;
        this.leases = leases;
        this.members = members;
        this.configuration = site.configuration();
        this.rivals = new Rivals(site, members, interfaces);
        this.families = new DualStack(site);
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
        lookForMacs();
    }

    private void lookForMacs() {
        lookForMacs(Duration.ZERO);
    }

    /** Looks once for all that happens until it begins. */
    private void lookForMacs(Duration pause) {
        if (!configured.isEmpty() && looksForMacs.compareAndSet(false, true)) {
            CompletableFuture.delayedExecutor(
                            pause.toNanos(), TimeUnit.NANOSECONDS, rivals.threads())
                    .execute(
                            () -> {
                                looksForMacs.set(false);
                                macs = RivalSearch.macs(configured);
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
    private List<AddressResource> of(Group group) {
        return group.resources().stream().flatMap(r -> of(r).stream()).toList();
    }

    /** Asked for all resources whenever one has started: each text is read once. */
    Optional<AddressResource> of(Resource resource) {
        return read.computeIfAbsent(resource.text(), _ -> AddressResource.of(resource));
    }

    private Optional<AddressResource> of(String resource) {
        return read.computeIfAbsent(resource, text -> AddressResource.of(Resource.parse(text)));
    }

    // --- around the scripts ---------------------------------------------------------------------

    /**
     * Before the start of a resource, or of several addresses of one group.
     *
     * @param leased whether an address is gone, here as elsewhere, when no daemon refreshes it
     * @param then gets, for each of them, why it is not started, or nothing
     */
    void starting(
            List<Action.RunScript> jobs,
            Predicate<Resource> leased,
            Consumer<List<Optional<String>>> then) {
        GroupName group = jobs.getFirst().group();
        Optional<Resource> witness = witness(jobs.getFirst());
        List<Permits.Asked> asked = new ArrayList<>();
        for (Action.RunScript job : jobs) {
            Resource next = asked.isEmpty() ? witness.orElse(job.resource()) : job.resource();
            Optional<AddressResource> address = of(next);
            asked.add(new Permits.Asked(address, address.isPresent() && leased.test(next)));
        }
        if (asked.stream().allMatch(it -> it.address().isEmpty())) {
            then.accept(jobs.stream().map(_ -> Optional.<String>empty()).toList());
            return;
        }
        rivals.begin(group);
        List<AddressResource> others = missing(of(group));
        Permits.ask(group, asked, site::now, wishes -> rivals.ask(wishes, others), then);
        if (!witness.orElse(jobs.getFirst().resource()).equals(jobs.getFirst().resource())) {
            // When its own turn comes, a moment's look is enough.
            awaitHandOver(List.of(group));
        }
    }

    /**
     * Of a group that a silent node may still run, the address tells whether it does, before a disk
     * to its left is mounted here too.
     */
    private Optional<Resource> witness(Action.RunScript job) {
        boolean missed =
                !members.silent(
                                site.now(),
                                configuration.others(),
                                configuration.timing().deadtime())
                        .isEmpty();
        if (!missed || configuration.addressRules().families() == AddressRules.Families.ANY) {
            return Optional.empty();
        }
        return site.configuration().groups().stream()
                .filter(group -> group.name().equals(job.group()))
                .filter(group -> group.resources().getFirst().equals(job.resource()))
                .flatMap(group -> group.resources().stream())
                .filter(it -> of(it).filter(a -> !leases.holds(a)).isPresent())
                .findFirst();
    }

    private List<AddressResource> missing(List<AddressResource> addresses) {
        return addresses.stream().filter(it -> !leases.holds(it)).toList();
    }

    /** A node that lives stops these groups, to give them to this one. */
    void awaitHandOver(List<GroupName> groups) {
        rivals.awaitHandOver(groups.stream().flatMap(g -> of(g).stream()).toList());
    }

    /** These groups may have to be started here at that moment. */
    void foresee(List<GroupName> groups, Moment when) {
        rivals.foresee(missing(groups.stream().flatMap(g -> of(g).stream()).toList()), when);
    }

    private List<AddressResource> of(GroupName name) {
        return site.configuration().groups().stream()
                .filter(group -> group.name().equals(name))
                .flatMap(group -> of(group).stream())
                .toList();
    }

    /** Whether the group of a start that has failed may run without that resource for now. */
    boolean mayBeMissing(Action.RunScript job, ScriptResult result) {
        return !result.succeeded() && families.excuses(job, result, of(job.group()));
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
     * The start script of a resource has ended.
     *
     * @param then gets what came of it: an address counts as started when the kernel uses it
     */
    void started(Resource resource, ScriptResult result, Consumer<ScriptResult> then) {
        Optional<AddressResource> address = of(resource).filter(_ -> result.succeeded());
        if (address.isEmpty()) {
            then.accept(result);
        } else if (address.get().address() instanceof Inet4Address) {
            added(address.get());
            started(address.get());
            then.accept(result);
        } else {
            rivals.added(
                    address.get(),
                    refusal -> {
                        if (refusal.isEmpty()) {
                            added(address.get());
                            started(address.get());
                        }
                        then.accept(
                                refusal.map(why -> new ScriptResult(1, false, "", why))
                                        .orElse(result));
                    });
        }
    }

    /** A script has been asked whether its resource runs; returns what that means for its group. */
    ScriptResult asked(Resource resource, ScriptResult result) {
        return of(resource).map(address -> families.judged(address, result)).orElse(result);
    }

    /** It is in use, and its group may go on. */
    void started(AddressResource address) {
        families.started(address);
    }

    /** The neighbours are told at once. On any thread. */
    void added(AddressResource address) {
        if (announces) {
            announcements.begin(address);
        }
    }

    /** Nothing of the group runs any more. */
    void released(GroupName group) {
        rivals.released(group);
        families.released(group);
    }

    /** Before the stop of these. */
    void stopping(List<Resource> resources, Runnable then) {
        List<AddressResource> addresses = resources.stream().flatMap(r -> of(r).stream()).toList();
        addresses.forEach(families::stopping);
        announcements.end(addresses, () -> site.loop().post(_ -> then.run()));
    }

    /** Level-triggered: also what was found running when the daemon started is announced. */
    void look(List<Status.GroupView> groups) {
        if (!announces || configured.isEmpty()) {
            return;
        }
        List<AddressResource> wanted = new ArrayList<>();
        for (Status.GroupView group : groups) {
            List<AddressResource> addresses =
                    group.resources().stream()
                            .flatMap(r -> of(r.text()).stream())
                            .filter(address -> !families.misses(address))
                            .toList();
            switch (group.state()) {
                case RUNNING -> {
                    wanted.addAll(addresses);
                    if (group.claimed()) {
                        addresses.forEach(announcements::begin);
                    }
                }
                case STARTING -> wanted.addAll(addresses);
                case UNKNOWN, STOPPED, STOPPING, FAILED, BLOCKED -> {}
            }
        }
        announcements.keep(wanted);
    }

    // --- what others know ---------------------------------------------------------------------

    /** A heartbeat has gone out. */
    void beat() {
        lastBeat = site.now();
        if (lastBeat.reached(nextLook)) {
            nextLook = lastBeat.plus(LOOK);
            tellBuiltIn();
        }
        rivals.lookForPlaces();
        families.look(rivals);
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
        all.addAll(members.sources(site.now(), now.others(), now.timing().deadtime()));
        return all;
    }

    /** What our heartbeats say of us. */
    List<Message.Text> introduction() {
        Set<String> told = macs;
        return told.isEmpty()
                ? List.of()
                : List.of(new Message.Text(Members.FIELD, Members.written(told)));
    }

    // --- what operators see -------------------------------------------------------------------

    /** What this host has or is about to add, in the order of haresources. */
    List<StatusDocument.Address> view() {
        List<StatusDocument.Address> rows = new ArrayList<>();
        for (Group group : configuration.groups()) {
            for (AddressResource address : of(group)) {
                Optional<Announced.View> told =
                        families.view(address).or(() -> announcements.view(address));
                Optional<StatusDocument.Lease> lease = leases.view(address);
                if (told.isPresent() || lease.isPresent()) {
                    Announced.View words = told.orElse(announces ? Announced.SOON : BY_SCRIPT);
                    Optional<String> refused = leases.refused(address);
                    rows.add(
                            refused.map(words::unkept)
                                    .orElse(words)
                                    .row(address, group.name(), lease));
                }
            }
        }
        return rows;
    }

    @Override
    public void close() {
        announcements.close();
        rivals.close();
    }
}
