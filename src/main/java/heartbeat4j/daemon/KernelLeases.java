package heartbeat4j.daemon;

import static heartbeat4j.core.Notice.Level.ERROR;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.config.Configuration;
import heartbeat4j.core.Group;
import heartbeat4j.core.Moment;
import heartbeat4j.core.address.AddressAction;
import heartbeat4j.core.address.AddressEvent;
import heartbeat4j.core.address.AddressStatus;
import heartbeat4j.core.address.Vip;
import heartbeat4j.host.AddressActions;
import heartbeat4j.host.AddressResource;
import heartbeat4j.host.InterfaceAddress;
import heartbeat4j.host.InterfaceState;
import heartbeat4j.host.Lifetime;
import heartbeat4j.host.Netlink;
import heartbeat4j.host.ScriptLocator;

import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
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
import java.util.function.Predicate;

/**
 * Applies the address state machine's lifetimes to the kernel, and reports which addresses the
 * kernel has. Called on the event loop's thread.
 */
final class KernelLeases {
    /** If the kernel takes longer, the addresses keep their current lifetime. */
    private static final Duration EXTEND_LIMIT = Duration.ofSeconds(2);

    private static final long HUNDREDTH_NANOS = 10_000_000;

    private final Site site;
    private final Addresses addresses;
    private final LeaseKeeper keeper;
    private final Set<InetAddress> expected = new HashSet<>();
    private Moment heartbeat = Moment.LONG_AGO;
    private volatile Optional<AddressActions.Lease> current = Optional.empty();

    KernelLeases(Site site, Addresses addresses) {
        this.site = site;
        this.addresses = addresses;
        this.keeper = new LeaseKeeper(this::renewed, Netlink::open, site::beUrgent);
    }

    /** Finds the addresses that the previous daemon left, before the first heartbeat. */
    List<AddressEvent> adopt(List<Group> left) {
        Configuration files = site.configuration();
        Adoption adoption =
                Adoption.of(
                        left.stream()
                                .flatMap(group -> addresses.of(group).stream())
                                .filter(this::supportsLease)
                                .toList(),
                        files.lease().seconds(files.timing()));
        adoption.complaints().forEach(complaint -> site.say(ERROR, complaint));
        List<AddressEvent> events = new ArrayList<>();
        for (Group group : left) {
            List<Vip> found =
                    vips(addresses.of(group).stream().filter(adoption.found()::contains).toList());
            events.add(new AddressEvent.Adopted(group.name(), found, adoption.leased()));
        }
        return events;
    }

    private boolean supportsLease(AddressResource address) {
        return site.scripts().locate(address.resource().script())
                        instanceof ScriptLocator.Located.Found(Path script)
                && AddressResource.heeds(script);
    }

    void heartbeatSent(Moment now, OptionalInt lease) {
        heartbeat = now;
        current =
                lease.isEmpty()
                        ? Optional.empty()
                        : Optional.of(
                                new AddressActions.Lease(
                                        lease.getAsInt(),
                                        now.plus(Duration.ofSeconds(lease.getAsInt()))));
    }

    /** The lease that the last heartbeat covers; read on any thread when an address is added. */
    Optional<AddressActions.Lease> current() {
        return current;
    }

    /** Adds {@link #current} to the environment of a script. */
    Map<String, String> with(Map<String, String> environment) {
        Map<String, String> all = new TreeMap<>(environment);
        current.ifPresent(
                lease -> {
                    all.put("HA_ADDRESS_LEASE", "" + lease.seconds());
                    all.put("HA_ADDRESS_UNTIL", "" + lease.until().nanos() / HUNDREDTH_NANOS);
                });
        return all;
    }

    void renew(AddressAction.Renew command) {
        OptionalInt seconds = command.seconds();
        Lifetime lifetime =
                seconds.isEmpty() ? Lifetime.FOREVER : Lifetime.ofSeconds(seconds.getAsInt());
        List<AddressResource> all = new ArrayList<>(addresses.of(command.held()));
        Set<AddressResource> held = new HashSet<>(all);
        all.addAll(addresses.of(command.adding()));
        keeper.order(new LeaseKeeper.Order.Refresh(heartbeat, lifetime, all, held));
    }

    /** On the keeper's thread, which must not wait for the loop's. */
    private void renewed(LeaseKeeper.Kept kept) {
        Map<String, String> refused = new TreeMap<>();
        kept.refused().forEach((address, why) -> refused.put(Addresses.vip(address).id(), why));
        AddressEvent event =
                new AddressEvent.Renewed(
                        kept.at(), vips(kept.kept()), vips(kept.missing()), refused);
        site.loop()
                .later(
                        engine -> {
                            kept.complaints().forEach(complaint -> site.say(ERROR, complaint));
                            engine.addressEvent(site.now(), event);
                        });
    }

    private static List<Vip> vips(Collection<AddressResource> some) {
        return some.stream().map(Addresses::vip).toList();
    }

    /** Waits for the kernel. */
    void extend(AddressAction.Extend command) {
        CompletableFuture<LeaseKeeper.Kept> done = new CompletableFuture<>();
        keeper.order(
                new LeaseKeeper.Order.Leave(command.until(), addresses.of(command.vips()), done));
        try {
            LeaseKeeper.Kept kept = done.get(EXTEND_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
            kept.complaints().forEach(complaint -> site.say(WARN, complaint));
        } catch (ExecutionException | TimeoutException e) {
            site.say(WARN, "addresses may be missing until the next daemon has added them: " + e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    void drop(AddressAction.Drop command) {
        keeper.order(new LeaseKeeper.Order.Drop(addresses.of(command.vips())));
    }

    /** The kernel has removed an address from that interface. */
    void removed(
            Engine engine, InterfaceAddress gone, String from, List<InterfaceState> interfaces) {
        reportRemoved(engine, from, it -> matches(it, gone, interfaces));
    }

    /** The kernel has exactly these addresses; notifications may have been lost. */
    void reconcile(Engine engine, List<InterfaceAddress> all, List<InterfaceState> interfaces) {
        reportRemoved(engine, "its interface", it -> it.places(interfaces, all).isEmpty());
    }

    private void reportRemoved(Engine engine, String from, Predicate<AddressResource> gone) {
        List<Vip> vips =
                engine.managedAddresses().stream()
                        .filter(it -> gone.test(addresses.of(it)))
                        .toList();
        engine.addressEvent(site.now(), new AddressEvent.Removed(vips, from));
    }

    /** The kernel's notification may arrive after the address has been stopped again. */
    void expectAdded(AddressResource address) {
        expected.add(address.address());
    }

    /** Warns if another program has added one of the cluster's addresses. */
    void added(
            Engine engine, InterfaceAddress address, String to, List<InterfaceState> interfaces) {
        if (expected.remove(address.address())) {
            return;
        }
        boolean foreign = false;
        for (AddressResource it : addresses.configured(address.address())) {
            if (engine.addressStatus(Addresses.vip(it))
                    .filter(AddressStatus::managed)
                    .isPresent()) {
                return;
            }
            foreign |= matches(it, address, interfaces) && supportsLease(it);
        }
        if (foreign) {
            site.say(
                    WARN,
                    ("Address %s was added to %s, but not by this cluster; unless you know why:"
                                    + " ip addr del %s dev %s")
                            .formatted(address, to, address, to));
        }
    }

    private static boolean matches(
            AddressResource resource, InterfaceAddress address, List<InterfaceState> interfaces) {
        return resource.address().equals(address.address())
                && !resource.places(interfaces, List.of(address)).isEmpty();
    }

    void close() {
        keeper.close();
    }
}
