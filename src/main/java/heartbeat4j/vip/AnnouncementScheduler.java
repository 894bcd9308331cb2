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
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Announces virtual IPs by gratuitous ARP or neighbour advertisement, repeats that, and verifies
 * that neighbours follow; runs on its own thread.
 */
final class AnnouncementScheduler implements AutoCloseable {
    /** So long a neighbour may take to answer. */
    private static final Duration ANSWER = Duration.ofMillis(200);

    /** So long a rival may take to show itself. */
    private static final Duration RIVAL = Duration.ofMillis(150);

    /** Before an announcement that was put off is tried again. */
    private static final Duration OFF = Duration.ofMillis(200);

    /** Those that are due so soon are told along with the others: one look is enough for all. */
    private static final Duration ALONG = Duration.ofMillis(20);

    /** Neighbours of one address that are asked; the gateway is the first. */
    private static final int NEIGHBOURS_MAX = 8;

    /** Addresses whose neighbours are asked at the same time; each of the others waits its turn. */
    private static final int QUESTIONS_MAX = 4;

    private final Surroundings surroundings;
    private final ThreadPoolExecutor questions;
    private final ScheduledThreadPoolExecutor thread;
    private final Map<String, AnnouncementState> all = new LinkedHashMap<>();
    private final Map<String, Moment> due = new LinkedHashMap<>();
    private Moment nextRound = Moment.NEVER;
    private Optional<ScheduledFuture<?>> planned = Optional.empty();
    private final Map<String, AnnouncementState.View> views = new ConcurrentSkipListMap<>();

    /**
     * What it needs to know; asked on several threads.
     *
     * @param mayAnnounce false where this daemon may have been taken for dead: another host has the
     *     address then
     * @param refresh time between two announcements of an address that all know
     * @param known hosts that may be asked where they are neighbours
     * @param floats tells the addresses that move between the nodes
     */
    record Surroundings(
            Supplier<Moment> clock,
            BooleanSupplier mayAnnounce,
            Supplier<Optional<Duration>> refresh,
            Supplier<Collection<InetAddress>> known,
            Predicate<InetAddress> floats,
            Logs log) {}

    /** Where it says what an operator should know. */
    interface Logs {
        void say(Notice.Level level, String line);
    }

    AnnouncementScheduler(Surroundings surroundings) {
        this.surroundings = surroundings;
        this.questions =
                new ThreadPoolExecutor(
                        QUESTIONS_MAX,
                        QUESTIONS_MAX,
                        1,
                        TimeUnit.SECONDS,
                        new LinkedBlockingQueue<>(),
                        Thread.ofPlatform().daemon().name("neighbour question").factory());
        questions.allowCoreThreadTimeOut(true);
        this.thread =
                new ScheduledThreadPoolExecutor(
                        1, Thread.ofPlatform().daemon().name("announcements").factory());
        thread.setRemoveOnCancelPolicy(true);
        // At the end of the daemon an answer may still come.
        thread.setRejectedExecutionHandler(new ThreadPoolExecutor.DiscardPolicy());
        thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    }

    /** From now on they are announced, beginning at once and in one round. */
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

    /** Ends that, and does the rest when nothing is announced any more. */
    void end(List<AddressResource> addresses, Runnable then) {
        later(
                () -> {
                    addresses.forEach(address -> forget(key(address)));
                    then.run();
                });
    }

    /** Ends it for all others. */
    void keep(Collection<AddressResource> wanted) {
        Set<String> keys =
                wanted.stream().map(AnnouncementScheduler::key).collect(Collectors.toSet());
        later(
                () ->
                        List.copyOf(all.keySet()).stream()
                                .filter(key -> !keys.contains(key))
                                .forEach(this::forget));
    }

    /** The network is another one, or others may have forgotten. */
    void beginAnew(Predicate<AddressResource> which) {
        later(
                () ->
                        List.copyOf(all.values()).stream()
                                .filter(address -> which.test(address.resource()))
                                .forEach(
                                        address -> {
                                            address.beginAnew();
                                            dueNow(address.resource());
                                        }));
    }

    /** The host has got an address of its own: it must come before those that are announced. */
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

    /** A mistake of ours must be seen; the other addresses go on. */
    private void later(Runnable work) {
        thread.execute(() -> guarded(work));
    }

    private void guarded(Runnable work) {
        try {
            work.run();
        } catch (RuntimeException e) {
            surroundings.log().say(Notice.Level.ERROR, "announcements: " + e);
        }
    }

    // --- on the thread ------------------------------------------------------------------------

    private void dueNow(AddressResource address) {
        Moment now = surroundings.clock().get();
        due.put(key(address), now);
        plan(now);
    }

    /** Behind what waits already, which may be hundreds that begin in the same moment. */
    private void plan(Moment when) {
        if (when.compareTo(nextRound) >= 0) {
            return;
        }
        nextRound = when;
        planned.ifPresent(it -> it.cancel(false));
        Moment now = surroundings.clock().get();
        long pause = now.reached(when) ? 0 : when.since(now).toNanos();
        planned =
                Optional.of(
                        thread.schedule(() -> guarded(this::round), pause, TimeUnit.NANOSECONDS));
    }

    private void round() {
        nextRound = Moment.NEVER;
        Moment now = surroundings.clock().get();
        List<AnnouncementState> ready =
                due.entrySet().stream()
                        .filter(it -> now.plus(ALONG).reached(it.getValue()))
                        .map(it -> all.get(it.getKey()))
                        .toList();
        boolean allowed = surroundings.mayAnnounce().getAsBoolean();
        if (allowed && !ready.isEmpty()) {
            announce(ready);
        }
        for (AnnouncementState address : ready) {
            String key = key(address.resource());
            show(key, address);
            due.remove(key);
            (allowed ? address.pause(surroundings.refresh().get()) : Optional.of(OFF))
                    .ifPresent(pause -> due.put(key, now.plus(pause)));
        }
        due.values().stream().min(Comparator.naturalOrder()).ifPresent(this::plan);
    }

    private void show(String key, AnnouncementState address) {
        views.put(key, address.view());
    }

    /**
     * The network as it is afterwards. On this thread, since nothing of an address is changed any
     * more once its end was asked for.
     */
    private NetworkSnapshot putBehindOwn(
            Netlink netlink, NetworkSnapshot before, Collection<AnnouncementState> some)
            throws IOException {
        NetworkSnapshot network = before;
        if (AddressOrder.mixed(network.addresses(), surroundings.floats())) {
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
                AddressOrder.mend(netlink, network, address.resource(), surroundings.floats());
        if (change.isEmpty()) {
            return network;
        }
        if (change.get() instanceof AddressChange.Refused(String why)) {
            stillAhead(why);
        }
        return NetworkSnapshot.read(netlink);
    }

    private void stillAhead(String why) {
        surroundings
                .log()
                .say(
                        Notice.Level.WARN,
                        "this host may speak from an address that moves between the nodes: " + why);
    }

    /** Whatever goes wrong, the next round is to come. */
    private void announce(List<AnnouncementState> ready) {
        try (Netlink netlink = Netlink.open();
                Announcer announcer = new Announcer()) {
            NetworkSnapshot network = putBehindOwn(netlink, NetworkSnapshot.read(netlink), ready);
            HostAddresses here = new HostAddresses(network.interfaces(), network.addresses());
            List<Runnable> checks = new ArrayList<>();
            for (AnnouncementState address : ready) {
                announce(announcer, address, network, here.places(address.resource()), checks);
            }
            // All are told before the first neighbour is asked what came of it.
            checks.forEach(questions::execute);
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
            address.failed("it is not on this host; see \"ip addr\"");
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

    /** Returns the question to its neighbours, if one is due. */
    private Optional<Runnable> announce(
            Announcer announcer,
            AnnouncementState address,
            NetworkSnapshot network,
            InterfaceAddress place) {
        Optional<InterfaceState> on = network.on(place);
        if (on.isEmpty()) {
            address.failed("its interface has just gone");
        } else if (!on.get().up()) {
            address.failed("%s is set down (ip link set %1$s up)".formatted(on.get()));
        } else if (place.duplicate()) {
            String why = "another host on " + on.get() + " uses it, as the kernel found out";
            if (address.duplicate(why)) {
                String line = "address " + address.resource() + " is not in use here: " + why;
                surroundings.log().say(Notice.Level.WARN, line);
            }
        } else if (place.tentative()) {
            address.failed("the kernel is still asking for it on " + on.get());
        } else if (announcer.announce(on.get(), place.address())
                instanceof Outcome.Failed(String why)) {
            address.failed(why);
        } else {
            boolean rivals = address.looksForRival();
            if (address.announced(surroundings.clock().get(), on.get().name())) {
                told(place.address(), on.get());
            }
            Optional<Moment> asked = address.beginCheck();
            if (asked.isPresent()) {
                Runnable question =
                        () -> ask(address, asked.get(), network, place, on.get(), rivals);
                return Optional.of(() -> guarded(() -> answered(address, asked.get(), question)));
            }
        }
        return Optional.empty();
    }

    /** In the log once, as the scripts of Heartbeat have it. */
    private void told(InetAddress address, InterfaceState on) {
        String by = address instanceof Inet4Address ? "gratuitous ARP" : "neighbour advertisement";
        String line = "Sending %s: %s is on %s".formatted(by, AddressText.of(address), on);
        surroundings.log().say(Notice.Level.INFO, line);
    }

    // --- on a thread for questions
    // ----------------------------------------------------------------

    /** A question that fails is over too: the next one may be asked. */
    private void answered(AnnouncementState address, Moment asked, Runnable question) {
        try {
            question.run();
        } catch (RuntimeException e) {
            Moment now = surroundings.clock().get();
            later(() -> address.checked(asked, now, Map.of()));
            throw e;
        }
    }

    private void ask(
            AnnouncementState address,
            Moment asked,
            NetworkSnapshot network,
            InterfaceAddress place,
            InterfaceState on,
            boolean rivals) {
        Map<InetAddress, NeighbourCheck.Answer> answers = new LinkedHashMap<>();
        Collection<InetAddress> known =
                network.servesItself(place) ? List.of() : surroundings.known().get();
        withRoutes(network, place).neighbours(place, known).stream()
                .limit(NEIGHBOURS_MAX)
                .forEach(
                        neighbour ->
                                answers.put(
                                        neighbour,
                                        NeighbourCheck.ask(
                                                on,
                                                place.address(),
                                                network.other(place, neighbour),
                                                neighbour,
                                                ANSWER)));
        Moment now = surroundings.clock().get();
        Optional<AddressProbe.Answer> rival =
                rivals
                        ? Optional.of(ConflictSearch.again(network, on, place.address(), RIVAL))
                        : Optional.empty();
        later(
                () -> {
                    address.checked(asked, now, answers);
                    rival.ifPresent(answer -> rival(address, answer, on));
                    if (all.get(key(address.resource())) == address) {
                        show(key(address.resource()), address);
                    }
                });
    }

    /** Where they cannot be read, no router is asked. */
    private static NetworkSnapshot withRoutes(NetworkSnapshot network, InterfaceAddress place) {
        try (Netlink netlink = Netlink.open()) {
            return network.withRoutes(netlink, List.of(place.address()));
        } catch (IOException _) {
            return network;
        }
    }

    private void rival(AnnouncementState address, AddressProbe.Answer answer, InterfaceState on) {
        String mac =
                switch (answer) {
                    case AddressProbe.Answer.Taken(var by) -> by.toString();
                    case AddressProbe.Answer.Free _,
                            AddressProbe.Answer.Contested _,
                            AddressProbe.Answer.Failed _ ->
                            "";
                };
        if (address.rival(mac)) {
            surroundings
                    .log()
                    .say(
                            Notice.Level.WARN,
                            "address %s is ours, and %s answers for it on %s too"
                                    .formatted(address.resource(), mac, on));
        }
    }

    @Override
    public void close() {
        thread.shutdownNow();
        questions.shutdownNow();
    }
}
