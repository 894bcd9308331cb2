package heartbeat4j.director;

import heartbeat4j.core.Moment;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/**
 * Has the kernel pass connections on as the verdicts want it, and knows whose the virtual addresses
 * are. Belongs to one thread.
 */
final class NftDataPlane implements DataPlane {
    /** So long a packet of a connection that began elsewhere may wait for its server's next one. */
    private static final String GRACE = "30s";

    /**
     * So long after the virtual addresses have gone packets still come, until all neighbours know.
     * Then the connections are forgotten: when the addresses return, new ones may look like them.
     */
    private static final Duration FAREWELL = Duration.ofSeconds(5);

    /** Most neighbours know at once. */
    private static final Duration FIRST_FAREWELL = Duration.ofSeconds(1);

    private final Director.Host host;
    private final Nft nft;
    private final HostSettings settings;
    private Map<String, DirectorFile> files;
    private DirectorFile file;

    /** Also read where connections are heard of. */
    private volatile KernelTable table;

    /** What the kernel has; absent while it has no tables of ours. */
    private Optional<Applied> applied = Optional.empty();

    private record Applied(KernelTable table, List<Share> shares) {}

    /** Services whose shares depend on their connections. */
    private Set<Virtual> counted;

    /** Of each: what it wants, and what the kernel gets. */
    private final Map<Virtual, Balanced> balanced = new HashMap<>();

    private record Balanced(LeastConnections rule, FullServers full, Share wanted, Share given) {}

    /** Ends what is heard of connections. */
    private Optional<Runnable> traffic = Optional.empty();

    /** Also when it could not be done. */
    private boolean asked;

    private String trouble = "";

    /** By the name of the file that has them. */
    private final Map<String, Addresses> addresses = new LinkedHashMap<>();

    /** The virtual addresses of one file, which come and go together. */
    private static final class Addresses {
        Set<Virtual> services = Set.of();
        boolean here;

        /** When the connections that began here are forgotten. */
        Moment farewell;

        /** That has been done once; what comes later are a few stray packets. */
        boolean forgotten;

        Addresses(Moment farewell) {
            this.farewell = farewell;
        }
    }

    private final BiConsumer<KernelTable.Place, String> dead;
    private Optional<List<Share>> shares = Optional.empty();
    private Moment nextRound;

    NftDataPlane(Director.Host host, Nft nft, BiConsumer<KernelTable.Place, String> dead) {
        this.host = host;
        this.nft = nft;
        this.dead = dead;
        this.files = Map.of();
        this.file = DirectorFile.together(List.of());
        this.table = new KernelTable(file);
        this.counted = Set.of();
        this.nextRound = now();
        this.settings = new HostSettings(host.settings(), line -> host.log().say(false, line));
    }

    private void know(Map<String, DirectorFile> files) {
        addresses.keySet().retainAll(files.keySet());
        files.forEach(
                (name, its) ->
                        addresses.computeIfAbsent(
                                                name,
                                                _ -> new Addresses(now().plus(FIRST_FAREWELL)))
                                        .services =
                                its.services().stream()
                                        .map(VirtualService::virtual)
                                        .collect(Collectors.toSet()));
    }

    private Moment now() {
        return host.clock().get();
    }

    /** From now on the shares are those of these files. */
    @Override
    public void configure(Map<String, DirectorFile> next) {
        if (next == files) {
            return;
        }
        DirectorFile changed = DirectorFile.together(next.values());
        know(next);
        files = next;
        file = changed;
        table = table.next(changed);
        counted = counted(changed);
        balanced.keySet().retainAll(counted);
    }

    private boolean owns(Virtual service) {
        return addresses.values().stream().anyMatch(a -> a.here && a.services.contains(service));
    }

    @Override
    public Status status() {
        Set<Server> full = new HashSet<>();
        balanced.forEach(
                (service, its) ->
                        its.full().all().forEach(server -> full.add(new Server(service, server))));
        return new Status(
                Optional.of(trouble).filter(it -> !it.isEmpty()), List.of(), List.of(), full);
    }

    // --- servers -------------------------------------------------------------------------------

    @Override
    public void apply(List<Share> wanted) {
        shares = Optional.of(wanted);
        follow(balanced(wanted, false));
        tellGrace();
    }

    private List<Share> balanced(List<Share> wanted, boolean anew) {
        if (counted.isEmpty()) {
            return wanted;
        }
        Map<Integer, Integer> open =
                anew ? host.connections().count(Marks.FIRST, Marks.MASK) : Map.of();
        return wanted.stream()
                .map(
                        share ->
                                counted.contains(share.service().virtual())
                                        ? balanced(share, anew, open)
                                        : share)
                .toList();
    }

    private static Set<Virtual> counted(DirectorFile file) {
        return file.services().stream()
                .filter(it -> LeastConnections.concerns(it) || FullServers.concerns(it))
                .map(VirtualService::virtual)
                .collect(Collectors.toSet());
    }

    private Share balanced(Share share, boolean anew, Map<Integer, Integer> open) {
        VirtualService service = share.service();
        Balanced before =
                balanced.computeIfAbsent(
                        service.virtual(),
                        _ -> new Balanced(new LeastConnections(), new FullServers(), share, share));
        if (!anew && before.wanted().equals(share)) {
            return before.given();
        }
        ToIntFunction<Endpoint> count = server -> open.getOrDefault(table.mark(service, server), 0);
        if (anew) {
            before.full().count(service, count);
        }
        Share left = before.full().without(share);
        Share given = LeastConnections.concerns(service) ? before.rule().step(left, count) : left;
        balanced.put(service.virtual(), new Balanced(before.rule(), before.full(), share, given));
        return given;
    }

    private void follow(List<Share> wanted) {
        Applied next = new Applied(table, wanted);
        if (applied.equals(Optional.of(next))) {
            return;
        }
        Optional<Applied> before = applied.filter(it -> table.follows(it.table()));
        boolean anew = before.isEmpty();
        List<Integer> gone = before.map(it -> table.gone(it.shares(), wanted)).orElse(List.of());
        String text = before.map(it -> change(it, wanted)).orElseGet(() -> make(wanted));
        Optional<String> problem = text.isEmpty() ? Optional.empty() : nft.transaction(text);
        if (problem.isPresent()) {
            if (trouble.isEmpty()) {
                host.log().say(true, "the kernel's tables cannot be changed: " + problem.get());
            }
            trouble = problem.get();
            applied = Optional.empty();
            return;
        }
        if (!trouble.isEmpty()) {
            host.log().say(false, "the kernel's tables are as they should be again");
            trouble = "";
        }
        applied = Optional.of(next);
        if (!gone.isEmpty()) {
            forget(gone, -1);
        }
        if (anew || before.get().table() != table) {
            settings.set(HostSettings.wanted(file));
        }
    }

    /** It may take a while where there are many. */
    private void forget(List<Integer> marks, int mask) {
        Thread.ofPlatform()
                .daemon()
                .start(() -> marks.forEach(mark -> host.connections().forget(mark, mask)));
    }

    private void forgetAll(Addresses its) {
        its.farewell = its.forgotten ? Moment.NEVER : now().plus(FAREWELL);
        its.forgotten = true;
        if (addresses.values().stream().anyMatch(other -> other.here)) {
            forget(table.rows(its.services::contains), Marks.ROW_MASK);
        } else {
            forget(List.of(Marks.FIRST), Marks.MASK);
        }
    }

    private String make(List<Share> wanted) {
        return table.make(wanted) + grace();
    }

    private String grace() {
        return table.grace(this::owns, GRACE);
    }

    private String change(Applied before, List<Share> wanted) {
        String text = table.change(before.table(), before.shares(), wanted);
        return table.sameAddresses(before.table()) ? text : text + grace();
    }

    // --- their clients -------------------------------------------------------------------------

    /** Hears of their connections, where a service wants it, and says what follows. */
    private void listen() {
        boolean wanted = file.services().stream().anyMatch(VirtualService::passive);
        if (!wanted) {
            stopListening();
        } else if (!asked) {
            asked = true;
            RealTraffic judge = new RealTraffic((mark, why) -> found(mark, why, dead));
            traffic =
                    host.connections()
                            .listen(
                                    Marks.FIRST,
                                    Marks.MASK,
                                    (mark, id, answered, over) ->
                                            judge.heard(
                                                    host.clock().get(), mark, id, answered, over),
                                    () -> judge.timePassed(host.clock().get()));
        }
    }

    private void found(int mark, String why, BiConsumer<KernelTable.Place, String> dead) {
        table.place(mark)
                .filter(place -> place.service().passive())
                .ifPresent(place -> dead.accept(place, why));
    }

    private void stopListening() {
        traffic.ifPresent(Runnable::run);
        traffic = Optional.empty();
        asked = false;
    }

    // --- the virtual addresses -----------------------------------------------------------------

    @Override
    public void reconcile() {
        if (!now().reached(nextRound)) {
            return;
        }
        nextRound = now().plus(Duration.ofSeconds(1));
        shares.ifPresent(it -> follow(balanced(it, true)));
        listen();
        for (Addresses its : addresses.values()) {
            if (!its.here && now().reached(its.farewell)) {
                forgetAll(its);
            }
        }
    }

    /** They are here since the life of a former daemon. */
    @Override
    public void adopt(String name) {
        Addresses its = addresses.get(name);
        if (its != null) {
            its.here = true;
            its.farewell = Moment.NEVER;
            tellGrace();
        }
    }

    /** Those that are not here may come soon. */
    @Override
    public void prepare() {
        for (Addresses its : addresses.values()) {
            if (!its.here && !its.farewell.equals(Moment.NEVER)) {
                if (!its.forgotten) {
                    forgetAll(its);
                }
                its.farewell = now().plus(FAREWELL);
            }
        }
    }

    /** They are here now. */
    @Override
    public void activate(String name) {
        Addresses its = addresses.get(name);
        if (!its.forgotten && !its.farewell.equals(Moment.NEVER)) {
            forgetAll(its);
        }
        its.here = true;
        its.farewell = Moment.NEVER;
    }

    @Override
    public void deactivate(String name) {
        Addresses its = addresses.get(name);
        its.here = false;
        its.forgotten = false;
        its.farewell = now().plus(FIRST_FAREWELL);
        tellGrace();
    }

    private Optional<String> tellGrace() {
        return applied.isPresent() ? nft.transaction(grace()) : Optional.empty();
    }

    // --- the end -------------------------------------------------------------------------------

    /** Nothing is passed on any more. */
    @Override
    public void remove() {
        var _ = nft.transaction(KernelTable.remove());
        settings.putBack();
    }

    @Override
    public void close() {
        stopListening();
        nft.close();
    }
}
