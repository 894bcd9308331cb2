package heartbeat4j.vip;

import heartbeat4j.core.Moment;
import heartbeat4j.core.policy.AddressLease;
import heartbeat4j.host.BootClock;
import heartbeat4j.host.address.AddressResource;
import heartbeat4j.host.address.HostAddresses;
import heartbeat4j.host.netlink.AddressChange;
import heartbeat4j.host.netlink.InterfaceAddress;
import heartbeat4j.host.netlink.InterfaceState;
import heartbeat4j.host.netlink.Lifetime;
import heartbeat4j.host.netlink.Netlink;
import heartbeat4j.host.netlink.NetlinkAnswer;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Renews the kernel lifetime of virtual IPs on its own thread, and only after a heartbeat: a hung
 * daemon renews nothing, and a slow kernel delays no heartbeat.
 */
public final class LeaseRenewer {
    /** Further requests are dropped; the next heartbeat submits a new one. */
    private static final int ORDERS_MAX = 4;

    /** A request to the renewer's thread. */
    sealed interface Order {
        List<AddressResource> addresses();

        /**
         * Renews the leases, counted from the given heartbeat.
         *
         * @param there the addresses that are known to have been added
         */
        record Refresh(
                Moment heartbeat,
                Lifetime lifetime,
                List<AddressResource> addresses,
                Set<AddressResource> there)
                implements Order {}

        /**
         * Sets a final expiry time, for a daemon that is about to exit.
         *
         * @param done completed when the kernel has applied it
         */
        record Leave(Moment until, List<AddressResource> addresses, CompletableFuture<Kept> done)
                implements Order {}

        /** Removes the addresses. */
        record Drop(List<AddressResource> addresses) implements Order {}
    }

    /**
     * The result of a renewal.
     *
     * @param kept the renewed addresses
     * @param missing addresses that had been added and have disappeared
     * @param refused addresses that will expire, each with the kernel's error
     * @param complaints errors to log
     */
    record Kept(
            Moment at,
            Set<AddressResource> kept,
            Set<AddressResource> missing,
            Map<AddressResource, String> refused,
            List<String> complaints) {}

    private final BlockingQueue<Order> orders = new ArrayBlockingQueue<>(ORDERS_MAX);
    private final Map<AddressResource, List<InterfaceAddress>> places = new LinkedHashMap<>();
    private final Set<Integer> promoted = new HashSet<>();
    private final Consumer<Kept> listener;
    private final Kernel kernel;
    private final Runnable begins;
    private Optional<Netlink> socket = Optional.empty();
    private Optional<Thread> thread = Optional.empty();

    /** No located address expires before this moment; empty if unknown. */
    private Optional<Moment> assured = Optional.empty();

    /** Opens a netlink socket. */
    public interface Kernel {
        Netlink open() throws IOException;
    }

    /**
     * Creates the renewer; its thread starts with the first request.
     *
     * @param listener receives the results on the renewer's thread
     * @param begins runs first on that thread
     */
    LeaseRenewer(Consumer<Kept> listener, Kernel kernel, Runnable begins) {
        this.listener = listener;
        this.kernel = kernel;
        this.begins = begins;
    }

    /** Queues a request without blocking. */
    void order(Order order) {
        if (thread.isEmpty()) {
            Thread started =
                    Thread.ofPlatform().name("address lease").daemon().unstarted(this::run);
            thread = Optional.of(started);
            started.start();
        }
        if (!(order instanceof Order.Refresh)) {
            // Queued renewals are older and would override this request.
            orders.clear();
        }
        orders.offer(order);
    }

    void close() {
        thread.ifPresent(Thread::interrupt);
    }

    private void run() {
        begins.run();
        try {
            while (true) {
                carryOut(orders.take());
            }
        } catch (InterruptedException _) {
            // The daemon is exiting; any remaining address expires with its lease.
            socket.ifPresent(Netlink::close);
        }
    }

    /** A failure affects only this request; the next one opens a new socket. */
    private void carryOut(Order order) {
        try {
            if (socket.isEmpty()) {
                socket = Optional.of(kernel.open());
            }
            carryOut(socket.get(), order);
        } catch (IOException | RuntimeException | AssertionError e) {
            socket.ifPresent(Netlink::close);
            socket = Optional.empty();
            places.clear();
            failed(order, e.getMessage() == null ? e.toString() : e.getMessage());
        }
    }

    private void carryOut(Netlink netlink, Order order) {
        switch (order) {
            case Order.Refresh refresh -> listener.accept(refresh(netlink, refresh));
            case Order.Leave leave -> leave.done().complete(leave(netlink, leave));
            case Order.Drop(List<AddressResource> addresses) -> drop(netlink, addresses);
        }
    }

    private void failed(Order order, String why) {
        Map<AddressResource, String> refused = new LinkedHashMap<>();
        order.addresses().forEach(address -> refused.put(address, why));
        List<String> complaints = List.of("cannot renew the leases of virtual IPs: " + why);
        Kept kept = new Kept(BootClock.now(), Set.of(), Set.of(), refused, complaints);
        switch (order) {
            case Order.Leave leave -> leave.done().complete(kept);
            case Order.Refresh _, Order.Drop _ -> listener.accept(kept);
        }
    }

    private Kept refresh(Netlink netlink, Order.Refresh order) {
        Moment begin = BootClock.now();
        if (lifetime(order, begin).isEmpty() || lastsLonger(order, begin)) {
            return new Kept(begin, Set.of(), Set.of(), Map.of(), overdue(order, begin));
        }
        boolean ends = !order.lifetime().forever();
        Kept kept =
                refresh(
                        netlink,
                        order.addresses(),
                        order.there(),
                        ends,
                        () -> lifetime(order, BootClock.now()));
        assured =
                lifetime(order, BootClock.now())
                        .filter(_ -> ends && kept.complaints().isEmpty())
                        .map(given -> begin.plus(Duration.ofSeconds(given.validSeconds())));
        if (!ends) {
            // Locate the addresses again if they get a finite lifetime later.
            places.clear();
        }
        return kept;
    }

    /** Reports a late renewal only if an address may have expired; the next heartbeat retries. */
    private List<String> overdue(Order.Refresh order, Moment now) {
        if (assured.filter(now::reached).isEmpty()) {
            return List.of();
        }
        assured = Optional.empty();
        return List.of(
                "virtual IP lease of %d s was not renewed in time: %.1f s after the heartbeat"
                        .formatted(
                                order.lifetime().validSeconds(),
                                now.since(order.heartbeat()).toMillis() / 1000.0));
    }

    /** Whether the addresses already outlast what this late renewal would give them. */
    private boolean lastsLonger(Order.Refresh order, Moment now) {
        Moment next =
                lifetime(order, now)
                        .map(given -> now.plus(Duration.ofSeconds(given.validSeconds())))
                        .orElse(now);
        return late(order, now)
                && places.keySet().containsAll(order.addresses())
                && assured.filter(until -> until.reached(next)).isPresent();
    }

    /** The full lease, or its remainder if the renewal runs late after its heartbeat. */
    private static Optional<Lifetime> lifetime(Order.Refresh order, Moment now) {
        Lifetime whole = order.lifetime();
        if (whole.forever() || !late(order, now)) {
            return Optional.of(whole);
        }
        Duration allowed = Duration.ofSeconds(whole.validSeconds()).plus(AddressLease.HAND_OVER);
        return Lifetime.until(allowed.minus(now.since(order.heartbeat())));
    }

    private static boolean late(Order.Refresh order, Moment now) {
        return now.since(order.heartbeat()).compareTo(AddressLease.HAND_OVER) > 0;
    }

    private Kept leave(Netlink netlink, Order.Leave order) {
        Kept kept =
                refresh(
                        netlink,
                        order.addresses(),
                        Set.of(),
                        true,
                        () -> Lifetime.until(left(order.until())));
        if (kept.complaints().isEmpty() && !kept.kept().containsAll(places.keySet())) {
            String late = "no time was left to extend the leases for the next daemon";
            return new Kept(kept.at(), kept.kept(), kept.missing(), Map.of(), List.of(late));
        }
        return kept;
    }

    private static Duration left(Moment until) {
        Moment now = BootClock.now();
        return now.reached(until) ? Duration.ZERO : until.since(now);
    }

    /**
     * @param there addresses known to have been added, and so missing if they are not found
     * @param ends the lifetime is finite
     * @param lifetime evaluated for each address, because this thread may stall in between
     */
    private Kept refresh(
            Netlink netlink,
            List<AddressResource> addresses,
            Set<AddressResource> there,
            boolean ends,
            Supplier<Optional<Lifetime>> lifetime) {
        List<String> complaints = new ArrayList<>();
        places.keySet().retainAll(new HashSet<>(addresses));
        Optional<String> blind = look(netlink, addresses, ends);
        blind.ifPresent(complaints::add);
        Set<AddressResource> kept = new HashSet<>();
        Set<AddressResource> missing = new HashSet<>(blind.isEmpty() ? there : Set.of());
        missing.removeAll(places.keySet());
        Map<AddressResource, String> refused = new LinkedHashMap<>();
        for (AddressResource address : addresses) {
            for (InterfaceAddress place : places.getOrDefault(address, List.of())) {
                Optional<Lifetime> next = lifetime.get();
                if (next.isEmpty()) {
                    // The rest keep their lifetime; the next request renews them or reports the
                    // delay.
                    return new Kept(BootClock.now(), kept, missing, refused, complaints);
                }
                switch (netlink.refresh(place.withLifetime(next.get()))) {
                    case AddressChange.Made _, AddressChange.AlreadyThere _ -> kept.add(address);
                    case AddressChange.NotThere _ -> missing.add(address);
                    case AddressChange.Refused(String reason) -> refused.put(address, reason);
                }
            }
        }
        missing.removeAll(kept);
        places.keySet().removeAll(missing);
        complaints.addAll(refused.values());
        return new Kept(BootClock.now(), kept, missing, refused, complaints);
    }

    /** Locates the addresses whose interface is not known yet; returns the error, if any. */
    private Optional<String> look(Netlink netlink, List<AddressResource> addresses, boolean ends) {
        if (places.keySet().containsAll(addresses)) {
            return Optional.empty();
        }
        if (netlink.interfaces() instanceof NetlinkAnswer.Told<List<InterfaceState>>(var interfaces)
                && netlink.addresses()
                        instanceof NetlinkAnswer.Told<List<InterfaceAddress>>(var all)) {
            HostAddresses here = new HostAddresses(interfaces, all);
            for (AddressResource address : addresses) {
                List<InterfaceAddress> found = here.places(address);
                if (!found.isEmpty() && !places.containsKey(address)) {
                    places.put(address, ends ? apart(netlink, found) : found);
                }
            }
            places.values().forEach(found -> keepOthers(netlink, found));
            return Optional.empty();
        }
        return Optional.of("cannot list the addresses through netlink");
    }

    private static List<InterfaceAddress> apart(Netlink netlink, List<InterfaceAddress> found) {
        return found.stream().map(netlink::apartFromNetwork).toList();
    }

    /** Enables promote_secondaries, or an expiring address would remove others of its subnet. */
    private void keepOthers(Netlink netlink, List<InterfaceAddress> found) {
        for (InterfaceAddress place : found) {
            if (place.ipv4() && promoted.add(place.index())) {
                netlink.keepOtherAddresses(place.index());
            }
        }
    }

    private void drop(Netlink netlink, List<AddressResource> addresses) {
        look(netlink, addresses, false);
        for (AddressResource address : addresses) {
            places.getOrDefault(address, List.of()).forEach(netlink::delete);
        }
        places.clear();
    }
}
