package heartbeat4j.vip;

import static heartbeat4j.core.Notice.Level.ERROR;
import static heartbeat4j.core.Notice.Level.WARN;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.core.Moment;
import heartbeat4j.core.address.AddressAction;
import heartbeat4j.core.address.AddressEvent;
import heartbeat4j.core.address.AddressStatus;
import heartbeat4j.core.address.Vip;
import heartbeat4j.core.resource.Group;
import heartbeat4j.engine.Engine;
import heartbeat4j.host.address.AddressActions;
import heartbeat4j.host.address.AddressResource;
import heartbeat4j.host.address.ScriptLocator;
import heartbeat4j.host.netlink.InterfaceAddress;
import heartbeat4j.host.netlink.InterfaceState;
import heartbeat4j.host.netlink.Lifetime;
import heartbeat4j.host.netlink.Netlink;
import heartbeat4j.runtime.DaemonContext;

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
public final class KernelLeases {
    /** If the kernel takes longer, the addresses keep their current lifetime. */
    private static final Duration EXTEND_LIMIT = Duration.ofSeconds(2);

    private static final long HUNDREDTH_NANOS = 10_000_000;

    private final DaemonContext context;
    private final VipManager addresses;
    private final LeaseRenewer renewer;
    private final Set<InetAddress> expected = new HashSet<>();
    private Moment heartbeat = Moment.LONG_AGO;
    private volatile Optional<AddressActions.Lease> current = Optional.empty();

    public KernelLeases(DaemonContext context, VipManager addresses) {
        this.context = context;
        this.addresses = addresses;
        this.renewer = new LeaseRenewer(this::renewed, Netlink::open, context::enableRealtime);
    }

    /** Finds the addresses that the previous daemon left, before the first heartbeat. */
    public List<AddressEvent> adopt(List<Group> left) {
        Configuration files = context.configuration();
        AddressAdoption adoption =
                AddressAdoption.of(
                        left.stream()
                                .flatMap(group -> addresses.of(group).stream())
                                .filter(this::supportsLease)
                                .toList(),
                        files.lease().seconds(files.timing()));
        adoption.errors().forEach(complaint -> context.log(ERROR, complaint));
        List<AddressEvent> events = new ArrayList<>();
        for (Group group : left) {
            List<Vip> found =
                    vips(addresses.of(group).stream().filter(adoption.found()::contains).toList());
            events.add(new AddressEvent.Adopted(group.name(), found, adoption.leased()));
        }
        return events;
    }

    private boolean supportsLease(AddressResource address) {
        return context.scripts().locate(address.resource().script())
                        instanceof ScriptLocator.Located.Found(Path script)
                && AddressResource.supportsVariables(script);
    }

    public void heartbeatSent(Moment now, OptionalInt lease) {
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
    public Optional<AddressActions.Lease> current() {
        return current;
    }

    /** Adds {@link #current} to the environment of a script. */
    public Map<String, String> with(Map<String, String> environment) {
        Map<String, String> all = new TreeMap<>(environment);
        current.ifPresent(
                lease -> {
                    all.put("HA_ADDRESS_LEASE", "" + lease.seconds());
                    all.put("HA_ADDRESS_UNTIL", "" + lease.until().nanos() / HUNDREDTH_NANOS);
                });
        return all;
    }

    public void renew(AddressAction.Renew command) {
        OptionalInt seconds = command.seconds();
        Lifetime lifetime =
                seconds.isEmpty() ? Lifetime.FOREVER : Lifetime.ofSeconds(seconds.getAsInt());
        List<AddressResource> all = new ArrayList<>(addresses.of(command.held()));
        Set<AddressResource> held = new HashSet<>(all);
        all.addAll(addresses.of(command.adding()));
        renewer.request(new LeaseRenewer.Request.Refresh(heartbeat, lifetime, all, held));
    }

    /** Called on the renewer's thread, which must not block on the event loop. */
    private void renewed(LeaseRenewer.Result kept) {
        Map<String, String> refused = new TreeMap<>();
        kept.refused().forEach((address, why) -> refused.put(VipManager.vip(address).id(), why));
        AddressEvent event =
                new AddressEvent.Renewed(
                        kept.at(), vips(kept.kept()), vips(kept.missing()), refused);
        context.loop()
                .later(
                        engine -> {
                            kept.errors().forEach(complaint -> context.log(ERROR, complaint));
                            engine.addressEvent(context.now(), event);
                        });
    }

    private static List<Vip> vips(Collection<AddressResource> some) {
        return some.stream().map(VipManager::vip).toList();
    }

    /** Extends the leases for a planned restart; blocks until the kernel has done so. */
    public void extend(AddressAction.Extend command) {
        CompletableFuture<LeaseRenewer.Result> done = new CompletableFuture<>();
        renewer.request(
                new LeaseRenewer.Request.Extend(
                        command.until(), addresses.of(command.vips()), done));
        try {
            LeaseRenewer.Result kept = done.get(EXTEND_LIMIT.toMillis(), TimeUnit.MILLISECONDS);
            kept.errors().forEach(complaint -> context.log(WARN, complaint));
        } catch (ExecutionException | TimeoutException e) {
            context.log(
                    WARN,
                    "cannot extend the leases; virtual IPs may expire during the restart: " + e);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    public void drop(AddressAction.Drop command) {
        renewer.request(new LeaseRenewer.Request.Drop(addresses.of(command.vips())));
    }

    /** The kernel has removed an address from that interface. */
    public void removed(
            Engine engine, InterfaceAddress gone, String from, List<InterfaceState> interfaces) {
        reportRemoved(engine, from, it -> matches(it, gone, interfaces));
    }

    /** The kernel has exactly these addresses; notifications may have been lost. */
    public void reconcile(
            Engine engine, List<InterfaceAddress> all, List<InterfaceState> interfaces) {
        reportRemoved(engine, "its interface", it -> it.occurrences(interfaces, all).isEmpty());
    }

    private void reportRemoved(Engine engine, String from, Predicate<AddressResource> gone) {
        List<Vip> vips =
                engine.managedAddresses().stream()
                        .filter(it -> gone.test(addresses.of(it)))
                        .toList();
        engine.addressEvent(context.now(), new AddressEvent.Removed(vips, from));
    }

    /** The kernel's notification may arrive after the address has been stopped again. */
    public void expectAdded(AddressResource address) {
        expected.add(address.address());
    }

    /** Warns if another program has added one of the cluster's addresses. */
    public void added(
            Engine engine, InterfaceAddress address, String to, List<InterfaceState> interfaces) {
        if (expected.remove(address.address())) {
            return;
        }
        boolean foreign = false;
        for (AddressResource it : addresses.configured(address.address())) {
            if (engine.addressStatus(VipManager.vip(it))
                    .filter(AddressStatus::managed)
                    .isPresent()) {
                return;
            }
            foreign |= matches(it, address, interfaces) && supportsLease(it);
        }
        if (foreign) {
            context.log(
                    WARN,
                    ("Address %s was added to %s, but not by this cluster; if unintended, run:"
                                    + " ip addr del %s dev %s")
                            .formatted(address, to, address, to));
        }
    }

    private static boolean matches(
            AddressResource resource, InterfaceAddress address, List<InterfaceState> interfaces) {
        return resource.address().equals(address.address())
                && !resource.occurrences(interfaces, List.of(address)).isEmpty();
    }

    public void close() {
        renewer.close();
    }
}
