package heartbeat4j.daemon;

import heartbeat4j.core.LinkName;
import heartbeat4j.core.Notice;
import heartbeat4j.host.InterfaceAddress;
import heartbeat4j.host.InterfaceState;
import heartbeat4j.host.NetlinkMonitor;
import heartbeat4j.host.NetworkEvent;

import java.io.IOException;
import java.util.Optional;

/**
 * Tells all parts of the daemon what happens to addresses and interfaces of this machine, whoever
 * does it.
 */
final class NetworkWatch implements AutoCloseable {
    private final Site site;
    private final KnownInterfaces interfaces;
    private final KernelLeases leases;
    private final Addresses addresses;
    private final Health health;
    private Optional<NetlinkMonitor> monitor = Optional.empty();

    NetworkWatch(
            Site site,
            KnownInterfaces interfaces,
            KernelLeases leases,
            Addresses addresses,
            Health health) {
        this.site = site;
        this.interfaces = interfaces;
        this.leases = leases;
        this.addresses = addresses;
        this.health = health;
    }

    void start() {
        try {
            monitor =
                    Optional.of(
                            NetlinkMonitor.start(
                                    event -> site.loop().post(engine -> happened(engine, event))));
        } catch (IOException e) {
            site.say(
                    Notice.Level.WARN,
                    "Changes of the network are not seen; addresses that others remove are put"
                            + " back when their lease is refreshed, or never without one, and"
                            + " track_interface lines are without effect: "
                            + e.getMessage());
        }
    }

    private void happened(Engine engine, NetworkEvent event) {
        switch (event) {
            case NetworkEvent.AddressAdded(InterfaceAddress address) ->
                    leases.added(engine, address, known().name(address), known().all());
            case NetworkEvent.AddressRemoved(InterfaceAddress address) ->
                    leases.removed(engine, address, known().name(address), known().all());
            case NetworkEvent.InterfaceAdded(InterfaceState state) -> {
                known().is(state);
                carrier(engine, state, state.carrier());
            }
            case NetworkEvent.InterfaceRenamed(InterfaceState before, InterfaceState state) -> {
                known().is(state);
                before.names().stream()
                        .filter(name -> !state.isCalled(name))
                        .forEach(name -> carrier(engine, name, false));
                carrier(engine, state, state.carrier());
            }
            case NetworkEvent.LookAgain(String _, var all, var addresses) -> {
                known().are(all);
                all.forEach(state -> carrier(engine, state, state.carrier()));
                leases.reconcile(engine, addresses, all);
            }
            case NetworkEvent.InterfaceUp(InterfaceState state) -> {
                known().is(state);
                carrier(engine, state, true);
            }
            case NetworkEvent.InterfaceDown(InterfaceState state) -> {
                known().is(state);
                carrier(engine, state, false);
            }
            case NetworkEvent.InterfaceRemoved(InterfaceState state) -> {
                known().gone(state);
                carrier(engine, state, false);
            }
            case NetworkEvent.AddressChanged _, NetworkEvent.MacChanged _ -> {}
        }
        addresses.happened(event);
        health.happened(event);
    }

    /** By each of its names: ha.cf may use any. */
    private void carrier(Engine engine, InterfaceState state, boolean present) {
        state.names().forEach(name -> carrier(engine, name, present));
    }

    /** Of other interfaces than those of heartbeat links the core takes no notice. */
    private void carrier(Engine engine, String name, boolean present) {
        engine.carrierChanged(site.now(), new LinkName(name), present);
    }

    private KnownInterfaces known() {
        return interfaces;
    }

    @Override
    public void close() {
        monitor.ifPresent(NetlinkMonitor::close);
    }
}
