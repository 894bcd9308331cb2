package heartbeat4j.daemon;

import static heartbeat4j.core.Notice.Level.ERROR;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.config.Configuration;
import heartbeat4j.control.StatusDocument;
import heartbeat4j.core.Action;
import heartbeat4j.core.AddressLease;
import heartbeat4j.core.Group;
import heartbeat4j.core.GroupName;
import heartbeat4j.core.Moment;
import heartbeat4j.core.Resource;
import heartbeat4j.core.ScriptResult;
import heartbeat4j.core.Verb;
import heartbeat4j.host.AddressActions;
import heartbeat4j.host.AddressResource;
import heartbeat4j.host.InterfaceAddress;
import heartbeat4j.host.InterfaceState;
import heartbeat4j.host.Lifetime;
import heartbeat4j.host.Netlink;
import heartbeat4j.host.ScriptLocator;

import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The addresses that scripts of ours have added here: kept as long as heartbeats go out, missed
 * when they are gone, and given up at once when others have them. Called on the event loop's
 * thread.
 */
final class Leases {
    /** After so many calls the start has failed: no machine should be so busy. */
    private static final int CALLS_MAX = 5;

    /** The kernel answers at once, or the addresses keep the lease that they have. */
    private static final Duration LEAVE_LIMIT = Duration.ofSeconds(2);

    private static final long HUNDREDTH_NANOS = 10_000_000;

    /** An address whose script has begun to add it and has not been told to remove it. */
    private static final class Held {
        private GroupName group;
        private boolean there;
        private Optional<Moment> refreshed = Optional.empty();
        private Optional<String> refused = Optional.empty();

        Held(GroupName group) {
            this.group = group;
        }
    }

    private final Site site;
    private final LeaseKeeper keeper;
    private final Map<AddressResource, Held> held = new LinkedHashMap<>();
    private final Map<AddressResource, Long> lost = new LinkedHashMap<>();
    private final Map<AddressResource, Integer> calls = new LinkedHashMap<>();

    /** Those that have gone because the kernel would not refresh them, with what it said. */
    private final Map<AddressResource, String> unkept = new LinkedHashMap<>();

    private volatile OptionalInt seconds = OptionalInt.empty();
    private volatile Optional<Moment> heartbeat = Optional.empty();

    Leases(Site site) {
        this.site = site;
        this.keeper = new LeaseKeeper(this::kept, Netlink::open, site::beUrgent);
    }

    // ---- from daemon to daemon ----

    /** What a former daemon has left running of these groups; before anything is said of them. */
    void adopt(List<Group> left) {
        Map<AddressResource, GroupName> all = new LinkedHashMap<>();
        for (Group group : left) {
            group.resources().stream()
                    .flatMap(resource -> ours(resource).stream())
                    .forEach(address -> all.put(address, group.name()));
        }
        Configuration files = site.configuration();
        OptionalInt lease = files.lease().seconds(files.timing());
        Adoption adoption = Adoption.of(List.copyOf(all.keySet()), lease);
        adoption.complaints().forEach(complaint -> site.say(ERROR, complaint));
        for (AddressResource address : adoption.found()) {
            Held known = new Held(all.get(address));
            known.there = true;
            held.put(address, known);
        }
        if (adoption.leased()) {
            // If the first heartbeat brings no lease, they are to stay.
            seconds = OptionalInt.of(lease.orElse(AddressLease.SECONDS_MAX));
        }
    }

    /** They live until then, for the next daemon; waits until that is so. */
    void leave(Moment until) {
        if (held.isEmpty() || site.configuration().lease() instanceof AddressLease.Off) {
            return;
        }
        CompletableFuture<LeaseKeeper.Kept> done = new CompletableFuture<>();
        List<AddressResource> all = List.copyOf(held.keySet());
        keeper.order(new LeaseKeeper.Order.Leave(until, all, done));
        try {
            LeaseKeeper.Kept kept = done.get(LEAVE_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
            kept.complaints().forEach(complaint -> site.say(WARN, complaint));
        } catch (ExecutionException | TimeoutException e) {
            site.say(WARN, "addresses may be missing until the next daemon has added them: " + e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** An address may have come from another group. */
    void belong(Group line) {
        held.forEach(
                (address, known) -> {
                    if (line.resources().contains(address.resource())) {
                        known.group = line.name();
                    }
                });
    }

    // ---- what scripts do ----

    /** Before a script runs; true when what it adds is to have a lease. */
    boolean begins(Action.RunScript job, Optional<AddressResource> address) {
        if (address.isEmpty()) {
            return false;
        }
        return switch (job.verb()) {
            case START -> {
                Held known = held.computeIfAbsent(address.get(), _ -> new Held(job.group()));
                // Its first lease counts from there, as its script is told.
                known.refreshed = heartbeat;
                yield mayHaveLease(address.get()) && promise().isPresent();
            }
            case STOP -> {
                held.remove(address.get());
                yield false;
            }
            case STATUS -> false;
        };
    }

    /** Better an address without a lease than one that goes every few seconds. */
    private boolean mayHaveLease(AddressResource address) {
        Optional<String> why = Optional.ofNullable(unkept.get(address));
        why.ifPresent(w -> site.say(ERROR, address + " is added without a lease: " + w));
        return why.isEmpty();
    }

    /**
     * What the script of a leased address is told when its turn has come, which may be some
     * heartbeats after {@link #begins}. On any thread.
     */
    Map<String, String> with(Map<String, String> environment) {
        Map<String, String> all = new TreeMap<>(environment);
        all.putAll(words());
        return all;
    }

    private Map<String, String> words() {
        Map<String, String> words = new TreeMap<>();
        promise()
                .ifPresent(
                        lease -> {
                            long until = lease.until().nanos() / HUNDREDTH_NANOS;
                            words.put("HA_ADDRESS_LEASE", "" + lease.seconds());
                            words.put("HA_ADDRESS_UNTIL", "" + until);
                        });
        return words;
    }

    /** For how long, and until when at the latest if no heartbeat follows. On any thread. */
    Optional<AddressActions.Lease> promise() {
        OptionalInt lease = seconds;
        Optional<Moment> last = heartbeat;
        return lease.isEmpty()
                ? Optional.empty()
                : last.map(
                        at ->
                                new AddressActions.Lease(
                                        lease.getAsInt(),
                                        at.plus(Duration.ofSeconds(lease.getAsInt()))));
    }

    /** After a script has run; true when it is to be called once more, for it came too late. */
    boolean ended(Action.RunScript job, Optional<AddressResource> found, ScriptResult result) {
        if (found.isEmpty() || job.verb() == Verb.STOP) {
            return false;
        }
        AddressResource address = found.get();
        boolean tooLate = result.exitCode() == AddressActions.TOO_LATE && !result.timedOut();
        if (job.verb() == Verb.START
                && tooLate
                && calls.merge(address, 1, Integer::sum) < CALLS_MAX) {
            return true;
        }
        calls.remove(address);
        boolean runs =
                job.verb() == Verb.START
                        ? result.succeeded()
                        : result.output().strip().equals("running");
        if (runs) {
            held.computeIfAbsent(address, _ -> new Held(job.group())).there = true;
        } else if (job.verb() == Verb.START) {
            held.remove(address);
        }
        return false;
    }

    // ---- what heartbeats do ----

    /** Nothing else refreshes an address. */
    void heartbeatSent(Moment now, OptionalInt lease) {
        boolean ends = seconds.isPresent() && lease.isEmpty();
        seconds = lease;
        heartbeat = Optional.of(now);
        if (!held.isEmpty() && (lease.isPresent() || ends)) {
            Lifetime lifetime = ends ? Lifetime.FOREVER : Lifetime.ofSeconds(lease.getAsInt());
            Set<AddressResource> there = new HashSet<>(held.keySet());
            there.removeIf(address -> !held.get(address).there);
            keeper.order(
                    new LeaseKeeper.Order.Refresh(
                            now, lifetime, List.copyOf(held.keySet()), there));
        }
    }

    /** On the keeper's thread, which must not wait for the loop's. */
    private void kept(LeaseKeeper.Kept kept) {
        site.loop().later(engine -> kept(engine, kept));
    }

    private void kept(Engine engine, LeaseKeeper.Kept kept) {
        kept.complaints().forEach(complaint -> site.say(ERROR, complaint));
        kept.kept().forEach(a -> refreshed(a, kept.at()));
        kept.refused().forEach(this::refused);
        kept.missing().stream()
                .filter(held::containsKey)
                .forEach(a -> missing(engine, a, why(held.get(a), "its interface")));
    }

    private void refreshed(AddressResource address, Moment at) {
        unkept.remove(address);
        Optional.ofNullable(held.get(address))
                .ifPresent(
                        known -> {
                            known.refreshed = Optional.of(at);
                            known.refused = Optional.empty();
                        });
    }

    private void refused(AddressResource address, String why) {
        Optional.ofNullable(held.get(address)).ifPresent(h -> h.refused = Optional.of(why));
    }

    /** Others have taken over. */
    void drop() {
        if (seconds.isPresent() && !held.isEmpty()) {
            keeper.order(new LeaseKeeper.Order.Drop(List.copyOf(held.keySet())));
            held.clear();
        }
    }

    // ---- what others do ----

    /** The kernel says that it is not there any more. */
    void removed(
            Engine engine, InterfaceAddress gone, String from, List<InterfaceState> interfaces) {
        for (AddressResource address : List.copyOf(held.keySet())) {
            if (!address.places(interfaces, List.of(gone)).isEmpty()) {
                missing(engine, address, why(held.get(address), from));
            }
        }
    }

    /** Everything is looked at again: events may have been lost. */
    void look(Engine engine, List<InterfaceAddress> all, List<InterfaceState> interfaces) {
        for (AddressResource address : List.copyOf(held.keySet())) {
            if (address.places(interfaces, all).isEmpty()) {
                missing(engine, address, why(held.get(address), "its interface"));
            }
        }
    }

    private String why(Held address, String from) {
        Moment now = site.now();
        Optional<Duration> silence = address.refreshed.map(now::since);
        // The kernel counts leases in whole seconds, and a first one may be a second shorter.
        boolean over =
                seconds.isPresent()
                        && silence.filter(s -> s.toSeconds() >= Math.max(1, seconds.getAsInt() - 1))
                                .isPresent();
        String stood = "this node stood still or was too busy to refresh it";
        return over
                ? "its lease of %d s was over: %s"
                        .formatted(seconds.getAsInt(), address.refused.orElse(stood))
                : "another program has removed it from " + from;
    }

    private void missing(Engine engine, AddressResource address, String how) {
        Held known = held.get(address);
        if (known != null && known.there) {
            held.remove(address);
            known.refused.ifPresent(why -> unkept.put(address, why));
            lost.merge(address, 1L, Long::sum);
            engine.addressLost(site.now(), known.group, address.toString(), how);
        }
    }

    /** The kernel says that it is here; only a script of ours may have done that. */
    void added(InterfaceAddress address, String to, List<InterfaceState> interfaces) {
        if (held.keySet().stream().anyMatch(a -> a.address().equals(address.address()))) {
            return;
        }
        boolean known =
                site.configuration().groups().stream()
                        .flatMap(group -> group.resources().stream())
                        .flatMap(resource -> ours(resource).stream())
                        .anyMatch(a -> !a.places(interfaces, List.of(address)).isEmpty());
        if (known) {
            site.say(
                    WARN,
                    ("Address %s was added to %s, but not by this cluster; unless you know why:"
                                    + " ip addr del %s dev %s")
                            .formatted(address, to, address, to));
        }
    }

    /** An address whose script would have told us. */
    private Optional<AddressResource> ours(Resource resource) {
        return site.scripts().locate(resource.script()) instanceof ScriptLocator.Located.Found found
                ? AddressResource.of(resource, found.script())
                : Optional.empty();
    }

    /** It is here, or about to be. */
    boolean holds(AddressResource address) {
        return held.containsKey(address);
    }

    // ---- what operators see ----

    Optional<StatusDocument.Lease> view(AddressResource address) {
        return Optional.ofNullable(held.get(address)).map(known -> view(address, known));
    }

    /** Why it will not be kept, if that is so. */
    Optional<String> refused(AddressResource address) {
        return Optional.ofNullable(unkept.get(address))
                .or(() -> Optional.ofNullable(held.get(address)).flatMap(known -> known.refused));
    }

    private StatusDocument.Lease view(AddressResource address, Held known) {
        return new StatusDocument.Lease(
                seconds,
                known.refreshed.map(at -> site.now().since(at).toMillis()),
                lost.getOrDefault(address, 0L));
    }

    void close() {
        keeper.close();
    }
}
