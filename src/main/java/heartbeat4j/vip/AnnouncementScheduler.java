package heartbeat4j.vip;

import heartbeat4j.core.Moment;
import heartbeat4j.core.Notice;
import heartbeat4j.host.Outcome;
import heartbeat4j.host.address.AddressOrder;
import heartbeat4j.host.address.AddressProbe;
import heartbeat4j.host.address.AddressResource;
import heartbeat4j.host.address.Announcer;
import heartbeat4j.host.address.ConflictSearch;
import heartbeat4j.host.address.HostAddresses;
import heartbeat4j.host.address.NeighbourCheck;
import heartbeat4j.host.address.NetworkSnapshot;
import heartbeat4j.host.netlink.AddressChange;
import heartbeat4j.host.netlink.AddressText;
import heartbeat4j.host.netlink.InterfaceAddress;
import heartbeat4j.host.netlink.InterfaceState;
import heartbeat4j.host.netlink.Netlink;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Announces virtual IPs by gratuitous ARP or neighbour advertisement, repeats that, and verifies
 * that neighbours follow; runs on its own thread.
 */
final class AnnouncementScheduler implements AutoCloseable {
    /** How long to wait for a neighbour's reply. */
    private static final Duration NEIGHBOUR_TIMEOUT = Duration.ofMillis(200);

    /** How long to wait for a conflicting host's reply. */
    private static final Duration CONFLICT_TIMEOUT = Duration.ofMillis(150);

    /** The retry delay of a postponed announcement. */
    private static final Duration RETRY_DELAY = Duration.ofMillis(200);

    /** Announcements due within this time join the current round and share its netlink query. */
    private static final Duration BATCH_WINDOW = Duration.ofMillis(20);

    /** Neighbours checked per address, starting with the gateway. */
    private static final int NEIGHBOURS_MAX = 8;

    /** Addresses whose neighbours are checked in parallel; the others queue. */
    private static final int CHECK_THREADS_MAX = 4;

    private final Inputs inputs;
    private final ThreadPoolExecutor checkPool;
    private final ScheduledThreadPoolExecutor thread;
    private final Map<String, AnnouncementState> all = new LinkedHashMap<>();
    private final Map<String, Moment> due = new LinkedHashMap<>();
    private Moment nextRound = Moment.NEVER;
    private Optional<ScheduledFuture<?>> planned = Optional.empty();
    private final Map<String, AnnouncementState.View> views = new ConcurrentSkipListMap<>();

    /**
     * The scheduler's inputs; they must be thread-safe.
     *
     * @param mayAnnounce false if peers may have declared this node dead and taken its addresses
     * @param refresh the interval between announcements after the initial rounds
     * @param known hosts to check if they are on the address's subnet
     * @param floats identifies virtual IPs
     * @param announced receives each address after its first announcement
     */
    record Inputs(
            Supplier<Moment> clock,
            BooleanSupplier mayAnnounce,
            Supplier<Optional<Duration>> refresh,
            Supplier<Collection<InetAddress>> known,
            Predicate<InetAddress> floats,
            Consumer<AddressResource> announced,
            Logs log) {}

    /** The log. */
    interface Logs {
        void write(Notice.Level level, String line);
    }

    AnnouncementScheduler(Inputs inputs) {
        this.inputs = inputs;
        this.checkPool =
                new ThreadPoolExecutor(
                        CHECK_THREADS_MAX,
                        CHECK_THREADS_MAX,
                        1,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        Thread.ofPlatform().daemon().name("neighbour question").factory());
        checkPool.allowCoreThreadTimeOut(true);
        this.thread =
                new ScheduledThreadPoolExecutor(
                        1, Thread.ofPlatform().daemon().name("announcements").factory());
        thread.setRemoveOnCancelPolicy(true);
        // A check may still complete during shutdown.
        thread.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** Starts announcing these addresses, immediately and in one round. */
    void begin(List<AddressResource> addresses) {
        later(
                () -> {
                    for (AddressResource address : addresses) {
                        if (all.putIfAbsent(key(address), new AnnouncementState(address)) == null) {
                            dueNow(address);
                        }
                    }
                });
    }

    /** Stops announcing these addresses, then runs the callback. */
    void end(List<AddressResource> addresses, Runnable then) {
        later(
                () -> {
                    addresses.forEach(address -> forget(key(address)));
                    then.run();
                });
    }

    /** Stops announcing all other addresses. */
    void keep(Collection<AddressResource> wanted) {
        Set<String> keys =
                wanted.stream().map(AnnouncementScheduler::key).collect(Collectors.toSet());
        later(
                () ->
                        List.copyOf(all.keySet()).stream()
                                .filter(key -> !keys.contains(key))
                                .forEach(this::forget));
    }

    /** Restarts the initial rounds, after a network change that may have reset ARP caches. */
    void restart(Predicate<AddressResource> which) {
        later(
                () ->
                        List.copyOf(all.values()).stream()
                                .filter(address -> which.test(address.resource()))
                                .forEach(
                                        address -> {
                                            address.restart();
                                            dueNow(address.resource());
                                        }));
    }

    /** Reorders the virtual IPs behind a permanent address that the host has just received. */
    void putBehindOwn() {
        later(
                () -> {
                    try (Netlink netlink = Netlink.open()) {
                        putBehindOwn(netlink, NetworkSnapshot.read(netlink), all.values());
                    } catch (IOException e) {
                        stillAhead(e.getMessage());
                    }
                });
    }

    /** On any thread. */
    Optional<AnnouncementState.View> view(AddressResource address) {
        return Optional.ofNullable(views.get(key(address)));
    }

    private static String key(AddressResource address) {
        return address.resource().text();
    }

    private void forget(String key) {
        all.remove(key);
        views.remove(key);
        due.remove(key);
    }

    /** Runs work on the scheduler's thread; an exception is logged and does not stop the thread. */
    private void later(Runnable work) {
        thread.execute(() -> guarded(work));
    }

    private void guarded(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            inputs.log()
                    .write(Notice.Level.ERROR, "internal error while announcing virtual IPs: " + e);
        }
    }

    // ---- on the scheduler's thread ----

    private void dueNow(AddressResource address) {
        Moment now = inputs.clock().get();
        due.put(key(address), now);
        plan(now);
    }

    /** Schedules a round behind the queued work, which may add hundreds of addresses to it. */
    private void plan(Moment when) {
        if (when.compareTo(nextRound) >= 0) {
            return;
        }
        nextRound = when;
        planned.ifPresent(it -> it.cancel(false));
        Moment now = inputs.clock().get();
        long pause = now.reached(when) ? 0 : when.since(now).toNanos();
        planned =
                Optional.of(
                        thread.schedule(() -> guarded(this::round), pause, TimeUnit.NANOSECONDS));
    }

    private void round() {
        nextRound = Moment.NEVER;
        Moment now = inputs.clock().get();
        List<AnnouncementState> ready =
                due.entrySet().stream()
                        .filter(it -> now.plus(BATCH_WINDOW).reached(it.getValue()))
                        .map(it -> all.get(it.getKey()))
                        .toList();
        boolean allowed = inputs.mayAnnounce().getAsBoolean();
        if (allowed && !ready.isEmpty()) {
            announce(ready);
        }
        for (AnnouncementState address : ready) {
            String key = key(address.resource());
            show(key, address);
            due.remove(key);
            (allowed ? address.pause(inputs.refresh().get()) : Optional.of(RETRY_DELAY))
                    .ifPresent(pause -> due.put(key, now.plus(pause)));
        }
        due.values().stream().min(Comparator.naturalOrder()).ifPresent(this::plan);
    }

    private void show(String key, AnnouncementState address) {
        views.put(key, address.view());
    }

    /**
     * Reorders the addresses and returns the new network state. It runs on the scheduler's thread,
     * so that no address is modified after {@link #end} has run for it.
     */
    private NetworkSnapshot putBehindOwn(
            Netlink netlink, NetworkSnapshot before, Collection<AnnouncementState> some)
            throws IOException {
        NetworkSnapshot network = before;
        if (AddressOrder.needsReordering(network.addresses(), inputs.floats())) {
            for (AnnouncementState address : some) {
                network = putBehindOwn(netlink, network, address);
            }
        }
        return network;
    }

    private NetworkSnapshot putBehindOwn(
            Netlink netlink, NetworkSnapshot network, AnnouncementState address)
            throws IOException {
        Optional<AddressChange> change =
                AddressOrder.reorder(netlink, network, address.resource(), inputs.floats());
        if (change.isEmpty()) {
            return network;
        }
        if (change.get() instanceof AddressChange.Refused(String why)) {
            stillAhead(why);
        }
        return NetworkSnapshot.read(netlink);
    }

    private void stillAhead(String why) {
        inputs.log()
                .write(
                        Notice.Level.WARN,
                        "outgoing connections may use a virtual IP as their source: " + why);
    }

    /** Never throws, so that the next round is always scheduled. */
    private void announce(List<AnnouncementState> ready) {
        try (Netlink netlink = Netlink.open();
                Announcer announcer = new Announcer()) {
            NetworkSnapshot network = putBehindOwn(netlink, NetworkSnapshot.read(netlink), ready);
            HostAddresses here = new HostAddresses(network.interfaces(), network.addresses());
            List<Runnable> checks = new ArrayList<>();
            for (AnnouncementState address : ready) {
                announce(announcer, address, network, here.occurrences(address.resource()), checks);
            }
            // Announce all addresses before checking the first neighbour.
            checks.forEach(checkPool::execute);
        } catch (IOException | RuntimeException e) {
            ready.forEach(address -> address.failed(why(e)));
        }
    }

    private void announce(
            Announcer announcer,
            AnnouncementState address,
            NetworkSnapshot network,
            List<InterfaceAddress> places,
            List<Runnable> checks) {
        if (places.isEmpty()) {
            address.failed("the address is missing on this host; see \"ip addr\"");
        }
        try {
            for (InterfaceAddress place : places) {
                announce(announcer, address, network, place).ifPresent(checks::add);
            }
        } catch (RuntimeException e) {
            address.failed(why(e));
        }
    }

    private static String why(Exception e) {
        return e.getMessage() == null ? e.toString() : e.getMessage();
    }

    /** Announces one address; returns the neighbour check if one is due. */
    private Optional<Runnable> announce(
            Announcer announcer,
            AnnouncementState address,
            NetworkSnapshot network,
            InterfaceAddress place) {
        Optional<InterfaceState> on = network.on(place);
        if (on.isEmpty()) {
            address.failed("its interface was removed");
        } else if (!on.get().up()) {
            address.failed("%s is set down (ip link set %1$s up)".formatted(on.get()));
        } else if (place.duplicate()) {
            String why = "the kernel detected a duplicate on " + on.get();
            if (address.duplicate(why)) {
                String line = "address " + address.resource() + " is not in use here: " + why;
                inputs.log().write(Notice.Level.WARN, line);
            }
        } else if (place.tentative()) {
            address.failed("duplicate address detection is still running on " + on.get());
        } else if (announcer.announce(on.get(), place.address())
                instanceof Outcome.Failed(String why)) {
            address.failed(why);
        } else {
            boolean probeConflict = address.probesForConflict();
            if (address.announced(inputs.clock().get(), on.get().name())) {
                logAnnouncement(place.address(), on.get());
                inputs.announced().accept(address.resource());
            }
            Optional<Moment> asked = address.beginCheck();
            if (asked.isPresent()) {
                Runnable check =
                        () ->
                                checkNeighbours(
                                        address,
                                        asked.get(),
                                        network,
                                        place,
                                        on.get(),
                                        probeConflict);
                return Optional.of(() -> guarded(() -> answered(address, asked.get(), check)));
            }
        }
        return Optional.empty();
    }

    /** Logs the first announcement only, as Heartbeat's scripts do. */
    private void logAnnouncement(InetAddress address, InterfaceState on) {
        String by = address instanceof Inet4Address ? "gratuitous ARP" : "neighbour advertisement";
        String line = "Sending %s: %s is on %s".formatted(by, AddressText.of(address), on);
        inputs.log().write(Notice.Level.INFO, line);
    }

    // ---- on a neighbour check thread ----

    /** Completes the check even if it throws, so that the next one can start. */
    private void answered(AnnouncementState address, Moment asked, Runnable check) {
        try {
            check.run();
        } catch (RuntimeException e) {
            Moment now = inputs.clock().get();
            later(() -> address.checked(asked, now, Map.of()));
            throw e;
        }
    }

    private void checkNeighbours(
            AnnouncementState address,
            Moment asked,
            NetworkSnapshot network,
            InterfaceAddress place,
            InterfaceState on,
            boolean probeConflict) {
        Map<InetAddress, NeighbourCheck.Answer> answers = new LinkedHashMap<>();
        Collection<InetAddress> known =
                network.isOnLoopback(place) ? List.of() : inputs.known().get();
        withRoutes(network, place).neighbours(place, known).stream()
                .limit(NEIGHBOURS_MAX)
                .forEach(
                        neighbour ->
                                answers.put(
                                        neighbour,
                                        NeighbourCheck.verify(
                                                on,
                                                place.address(),
                                                network.other(place, neighbour),
                                                neighbour,
                                                NEIGHBOUR_TIMEOUT)));
        Moment now = inputs.clock().get();
        Optional<AddressProbe.Answer> conflict =
                probeConflict
                        ? Optional.of(
                                ConflictSearch.probeHeld(
                                        network, on, place.address(), CONFLICT_TIMEOUT))
                        : Optional.empty();
        later(
                () -> {
                    address.checked(asked, now, answers);
                    conflict.ifPresent(answer -> conflict(address, answer, on));
                    if (all.get(key(address.resource())) == address) {
                        show(key(address.resource()), address);
                    }
                });
    }

    /** If the routes cannot be read, no gateway is checked. */
    private static NetworkSnapshot withRoutes(NetworkSnapshot network, InterfaceAddress place) {
        try (Netlink netlink = Netlink.open()) {
            return network.withRoutes(netlink, List.of(place.address()));
        } catch (IOException _) {
            return network;
        }
    }

    private void conflict(
            AnnouncementState address, AddressProbe.Answer answer, InterfaceState on) {
        String mac =
                switch (answer) {
                    case AddressProbe.Answer.Taken(var by) -> by.toString();
                    case AddressProbe.Answer.Free _,
                            AddressProbe.Answer.Contested _,
                            AddressProbe.Answer.Failed _ ->
                            "";
                };
        if (address.conflict(mac)) {
            inputs.log()
                    .write(
                            Notice.Level.WARN,
                            "address conflict for %s: %s also answers for it on %s"
                                    .formatted(address.resource(), mac, on));
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
        checkPool.shutdownNow();
    }
}
