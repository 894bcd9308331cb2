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
    /** At the bound an order is dropped: the next heartbeat brings another one. */
    private static final int ORDERS_MAX = 4;

    /** What to do now. */
    sealed interface Order {
        List<AddressResource> addresses();

        /**
         * Refresh them, counted from the heartbeat of that moment.
         *
         * @param there those of them that have been added for sure
         */
        record Refresh(
                Moment heartbeat,
                Lifetime lifetime,
                List<AddressResource> addresses,
                Set<AddressResource> there)
                implements Order {}

        /**
         * They live until then and not longer, for no further order may come.
         *
         * @param done says when it is made so
         */
        record Leave(Moment until, List<AddressResource> addresses, CompletableFuture<Kept> done)
                implements Order {}

        /** Take them away. */
        record Drop(List<AddressResource> addresses) implements Order {}
    }

    /**
     * What came of a refresh.
     *
     * @param kept those that are there and live on
     * @param missing those that had been there and are not any more
     * @param refused those that will go when their lease is over, with what the kernel says
     * @param complaints what else an operator should know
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

    /** Until then all live that have a place; empty when that is not known. */
    private Optional<Moment> assured = Optional.empty();

    /** How to reach the kernel. */
    public interface Kernel {
        Netlink open() throws IOException;
    }

    /**
     * Begins with the first order.
     *
     * @param listener is called on the keeper's thread
     * @param begins too, first of all
     */
    LeaseRenewer(Consumer<Kept> listener, Kernel kernel, Runnable begins) {
        this.listener = listener;
        this.kernel = kernel;
        this.begins = begins;
    }

    /** Never waits. */
    void order(Order order) {
        if (thread.isEmpty()) {
            Thread started =
                    Thread.ofPlatform().name("address lease").daemon().unstarted(this::run);
            thread = Optional.of(started);
            started.start();
        }
        if (!(order instanceof Order.Refresh)) {
            // What waits is older, and would refresh what is to go.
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
            // The daemon ends; what its scripts have left ends with its lease.
            socket.ifPresent(Netlink::close);
        }
    }

    /** Whatever goes wrong with one order, the next one is carried out, by a new socket. */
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
        List<String> complaints = List.of("addresses cannot be refreshed: " + why);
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
            // To the kernel they are others now, should they get an end again.
            places.clear();
        }
        return kept;
    }

    /** Late is only what may have cost an address; the next heartbeat brings another order. */
    private List<String> overdue(Order.Refresh order, Moment now) {
        if (assured.filter(now::reached).isEmpty()) {
            return List.of();
        }
        assured = Optional.empty();
        return List.of(
                "addresses live %d s and were refreshed too late: %.1f s after the heartbeat"
                        .formatted(
                                order.lifetime().validSeconds(),
                                now.since(order.heartbeat()).toMillis() / 1000.0));
    }

    /** What an order that comes late would give them is less than they have. */
    private boolean lastsLonger(Order.Refresh order, Moment now) {
        Moment next =
                lifetime(order, now)
                        .map(given -> now.plus(Duration.ofSeconds(given.validSeconds())))
                        .orElse(now);
        return late(order, now)
                && places.keySet().containsAll(order.addresses())
                && assured.filter(until -> until.reached(next)).isPresent();
    }

    /** The whole lease, or what is left of it when the heartbeat was a while ago. */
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
            String late = "no time was left to keep them for the next daemon";
            return new Kept(kept.at(), kept.kept(), kept.missing(), Map.of(), List.of(late));
        }
        return kept;
    }

    private static Duration left(Moment until) {
        Moment now = BootClock.now();
        return now.reached(until) ? Duration.ZERO : until.since(now);
    }

    /**
     * @param there those that have been added for sure: one that is not found has gone already
     * @param ends they get an end
     * @param lifetime asked for each: this thread may have stood still since the last one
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
                    // They have what they had: the next order comes in time, or says so.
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

    /** Finds those whose place is not known yet; returns why it could not. */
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
        return Optional.of("the kernel does not tell its addresses");
    }

    private static List<InterfaceAddress> apart(Netlink netlink, List<InterfaceAddress> found) {
        return found.stream().map(netlink::apartFromNetwork).toList();
    }

    /** Or the end of one lease would take along the other addresses of its network. */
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
