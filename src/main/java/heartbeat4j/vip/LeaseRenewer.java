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
    private static final int REQUESTS_MAX = 4;

    /** A request to the renewer's thread. */
    sealed interface Request {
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
                implements Request {}

        /**
         * Sets a final expiry time, for a daemon that is about to exit.
         *
         * @param done completed when the kernel has applied it
         */
        record Extend(Moment until, List<AddressResource> addresses, CompletableFuture<Result> done)
                implements Request {}

        /** Removes the addresses. */
        record Drop(List<AddressResource> addresses) implements Request {}
    }

    /**
     * The result of a renewal.
     *
     * @param kept the renewed addresses
     * @param missing addresses that had been added and have disappeared
     * @param refused addresses that will expire, each with the kernel's error
     * @param errors errors to log
     */
    record Result(
            Moment at,
            Set<AddressResource> kept,
            Set<AddressResource> missing,
            Map<AddressResource, String> refused,
            List<String> errors) {}

    private final BlockingQueue<Request> requests = new ArrayBlockingQueue<>(REQUESTS_MAX);
    private final Map<AddressResource, List<InterfaceAddress>> places = new LinkedHashMap<>();
    private final Set<Integer> promoted = new HashSet<>();
    private final Consumer<Result> listener;
    private final Kernel kernel;
    private final Runnable onStart;
    private Optional<Netlink> socket = Optional.empty();
    private Optional<Thread> thread = Optional.empty();

    /** No located address expires before this moment; empty if unknown. */
    private Optional<Moment> validUntil = Optional.empty();

    /** Opens a netlink socket. */
    public interface Kernel {
        Netlink open() throws IOException;
    }

    /**
     * Creates the renewer; its thread starts with the first request.
     *
     * @param listener receives the results on the renewer's thread
     * @param onStart runs first on that thread
     */
    LeaseRenewer(Consumer<Result> listener, Kernel kernel, Runnable onStart) {
        this.listener = listener;
        this.kernel = kernel;
        this.onStart = onStart;
    }

    /** Queues a request without blocking. */
    void request(Request request) {
        if (thread.isEmpty()) {
            Thread started =
                    Thread.ofPlatform().name("address lease").daemon().unstarted(this::run);
            thread = Optional.of(started);
            started.start();
        }
        if (!(request instanceof Request.Refresh)) {
            // Queued renewals are older and would override this request.
            requests.clear();
        }
        requests.offer(request);
    }

    void close() {
        thread.ifPresent(Thread::interrupt);
    }

    private void run() {
        onStart.run();
        try {
            while (true) {
                execute(requests.take());
            }
        } catch (InterruptedException _) {
            // The daemon is exiting; any remaining address expires with its lease.
            socket.ifPresent(Netlink::close);
        }
    }

    /** A failure affects only this request; the next one opens a new socket. */
    private void execute(Request request) {
        try {
            if (socket.isEmpty()) {
                socket = Optional.of(kernel.open());
            }
            execute(socket.get(), request);
        } catch (IOException | RuntimeException | AssertionError e) {
            socket.ifPresent(Netlink::close);
            socket = Optional.empty();
            places.clear();
            failed(request, e.getMessage() == null ? e.toString() : e.getMessage());
        }
    }

    private void execute(Netlink netlink, Request request) {
        switch (request) {
            case Request.Refresh refresh -> listener.accept(refresh(netlink, refresh));
            case Request.Extend leave -> leave.done().complete(leave(netlink, leave));
            case Request.Drop(List<AddressResource> addresses) -> drop(netlink, addresses);
        }
    }

    private void failed(Request request, String why) {
        Map<AddressResource, String> refused = new LinkedHashMap<>();
        request.addresses().forEach(address -> refused.put(address, why));
        List<String> errors = List.of("cannot renew the leases of virtual IPs: " + why);
        Result kept = new Result(BootClock.now(), Set.of(), Set.of(), refused, errors);
        switch (request) {
            case Request.Extend leave -> leave.done().complete(kept);
            case Request.Refresh _, Request.Drop _ -> listener.accept(kept);
        }
    }

    private Result refresh(Netlink netlink, Request.Refresh request) {
        Moment begin = BootClock.now();
        if (lifetime(request, begin).isEmpty() || lastsLonger(request, begin)) {
            return new Result(begin, Set.of(), Set.of(), Map.of(), overdue(request, begin));
        }
        boolean ends = !request.lifetime().forever();
        Result kept =
                refresh(
                        netlink,
                        request.addresses(),
                        request.there(),
                        ends,
                        () -> lifetime(request, BootClock.now()));
        validUntil =
                lifetime(request, BootClock.now())
                        .filter(_ -> ends && kept.errors().isEmpty())
                        .map(given -> begin.plus(Duration.ofSeconds(given.validSeconds())));
        if (!ends) {
            // Locate the addresses again if they get a finite lifetime later.
            places.clear();
        }
        return kept;
    }

    /** Reports a late renewal only if an address may have expired; the next heartbeat retries. */
    private List<String> overdue(Request.Refresh request, Moment now) {
        if (validUntil.filter(now::reached).isEmpty()) {
            return List.of();
        }
        validUntil = Optional.empty();
        return List.of(
                "virtual IP lease of %d s was not renewed in time: %.1f s after the heartbeat"
                        .formatted(
                                request.lifetime().validSeconds(),
                                now.since(request.heartbeat()).toMillis() / 1000.0));
    }

    /** Whether the addresses already outlast what this late renewal would give them. */
    private boolean lastsLonger(Request.Refresh request, Moment now) {
        Moment next =
                lifetime(request, now)
                        .map(given -> now.plus(Duration.ofSeconds(given.validSeconds())))
                        .orElse(now);
        return late(request, now)
                && places.keySet().containsAll(request.addresses())
                && validUntil.filter(until -> until.reached(next)).isPresent();
    }

    /** The full lease, or its remainder if the renewal runs late after its heartbeat. */
    private static Optional<Lifetime> lifetime(Request.Refresh request, Moment now) {
        Lifetime whole = request.lifetime();
        if (whole.forever() || !late(request, now)) {
            return Optional.of(whole);
        }
        Duration allowed =
                Duration.ofSeconds(whole.validSeconds()).plus(AddressLease.RENEWAL_DELAY_MAX);
        return Lifetime.until(allowed.minus(now.since(request.heartbeat())));
    }

    private static boolean late(Request.Refresh request, Moment now) {
        return now.since(request.heartbeat()).compareTo(AddressLease.RENEWAL_DELAY_MAX) > 0;
    }

    private Result leave(Netlink netlink, Request.Extend request) {
        Result kept =
                refresh(
                        netlink,
                        request.addresses(),
                        Set.of(),
                        true,
                        () -> Lifetime.until(left(request.until())));
        if (kept.errors().isEmpty() && !kept.kept().containsAll(places.keySet())) {
            String late = "no time was left to extend the leases for the next daemon";
            return new Result(kept.at(), kept.kept(), kept.missing(), Map.of(), List.of(late));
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
    private Result refresh(
            Netlink netlink,
            List<AddressResource> addresses,
            Set<AddressResource> there,
            boolean ends,
            Supplier<Optional<Lifetime>> lifetime) {
        Result first = refreshLocated(netlink, addresses, there, ends, lifetime);
        // A missing address may have been restored on another interface, so locate it again.
        return first.missing().isEmpty()
                ? first
                : refreshLocated(netlink, addresses, there, ends, lifetime);
    }

    private Result refreshLocated(
            Netlink netlink,
            List<AddressResource> addresses,
            Set<AddressResource> there,
            boolean ends,
            Supplier<Optional<Lifetime>> lifetime) {
        List<String> errors = new ArrayList<>();
        places.keySet().retainAll(new HashSet<>(addresses));
        Optional<String> lookupError = locate(netlink, addresses, ends);
        lookupError.ifPresent(errors::add);
        Set<AddressResource> kept = new HashSet<>();
        Set<AddressResource> missing = new HashSet<>(lookupError.isEmpty() ? there : Set.of());
        missing.removeAll(places.keySet());
        Map<AddressResource, String> refused = new LinkedHashMap<>();
        for (AddressResource address : addresses) {
            for (InterfaceAddress place : places.getOrDefault(address, List.of())) {
                Optional<Lifetime> next = lifetime.get();
                if (next.isEmpty()) {
                    // The rest keep their lifetime; the next request renews them or reports the
                    // delay.
                    return new Result(BootClock.now(), kept, missing, refused, errors);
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
        errors.addAll(refused.values());
        return new Result(BootClock.now(), kept, missing, refused, errors);
    }

    /** Locates the addresses whose interface is not known yet; returns the error, if any. */
    private Optional<String> locate(
            Netlink netlink, List<AddressResource> addresses, boolean ends) {
        if (places.keySet().containsAll(addresses)) {
            return Optional.empty();
        }
        if (netlink.interfaces()
                        instanceof NetlinkAnswer.Success<List<InterfaceState>>(var interfaces)
                && netlink.addresses()
                        instanceof NetlinkAnswer.Success<List<InterfaceAddress>>(var all)) {
            HostAddresses here = new HostAddresses(interfaces, all);
            for (AddressResource address : addresses) {
                List<InterfaceAddress> found = here.occurrences(address);
                if (!found.isEmpty() && !places.containsKey(address)) {
                    places.put(address, ends ? apart(netlink, found) : found);
                }
            }
            places.values().forEach(found -> promoteSecondaries(netlink, found));
            return Optional.empty();
        }
        return Optional.of("cannot list the addresses through netlink");
    }

    private static List<InterfaceAddress> apart(Netlink netlink, List<InterfaceAddress> found) {
        return found.stream().map(netlink::detachPrefixRoute).toList();
    }

    /** Enables promote_secondaries, or an expiring address would remove others of its subnet. */
    private void promoteSecondaries(Netlink netlink, List<InterfaceAddress> found) {
        for (InterfaceAddress place : found) {
            if (place.ipv4() && promoted.add(place.index())) {
                netlink.promoteSecondaries(place.index());
            }
        }
    }

    private void drop(Netlink netlink, List<AddressResource> addresses) {
        locate(netlink, addresses, false);
        for (AddressResource address : addresses) {
            places.getOrDefault(address, List.of()).forEach(netlink::delete);
        }
        places.clear();
    }
}
