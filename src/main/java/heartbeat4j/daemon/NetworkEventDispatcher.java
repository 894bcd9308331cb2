package heartbeat4j.daemon;

import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.health.HealthManager;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.daemon.vip.KernelLeases;
import heartbeat4j.daemon.vip.KnownInterfaces;
import heartbeat4j.daemon.vip.StrandedAddresses;
import heartbeat4j.daemon.vip.VipManager;
import heartbeat4j.linux.link.LinkSet;
import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.NetlinkMonitor;
import heartbeat4j.linux.netlink.NetworkEvent;
import heartbeat4j.protocol.model.LinkName;
import heartbeat4j.protocol.model.Notice;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Distributes the kernel's address and interface events to the daemon's components. */
final class NetworkEventDispatcher implements AutoCloseable {
  private final DaemonContext context;
  private final Supplier<LinkSet> links;
  private final KnownInterfaces interfaces;
  private final KernelLeases leases;
  private final VipManager vips;
  private final HealthManager health;
  private final StrandedAddresses stranded;
  private Optional<NetlinkMonitor> monitor = Optional.empty();

  NetworkEventDispatcher(DaemonContext context, DaemonComponents components) {
    this.context = context;
    this.links = components::links;
    this.interfaces = components.interfaces();
    this.leases = components.leases();
    this.vips = components.vipManager();
    this.health = components.health();
    this.stranded = new StrandedAddresses(context, vips);
  }

  void start() {
    try {
      monitor =
          Optional.of(
              NetlinkMonitor.start(
                  event -> context.eventLoop().post(engine -> dispatch(engine, event))));
    } catch (IOException e) {
      context.log(
          Notice.Level.WARN,
          "Cannot monitor network changes; track_interface has no effect, and a deleted"
              + " virtual IP is restored only at its next lease renewal (never"
              + " without a lease): "
              + e.getMessage());
    }
  }

  private void dispatch(Engine engine, NetworkEvent event) {
    switch (event) {
      case NetworkEvent.AddressAdded(InterfaceAddress address) -> onAddressAdded(engine, address);
      case NetworkEvent.MasterChanged(InterfaceState state) -> {
        logBridgeOrBondMembership(state);
        stranded.startRemoval(engine.managedAddresses(), knownInterfaces().all());
        knownInterfaces().update(state);
      }
      case NetworkEvent.AddressRemoved(InterfaceAddress address) ->
          leases.onAddressRemoved(
              engine, address, knownInterfaces().interfaceNameOf(address), knownInterfaces().all());
      case NetworkEvent.InterfaceAdded(InterfaceState state) -> {
        knownInterfaces().update(state);
        reportCarrier(engine, state, state.carrier());
      }
      case NetworkEvent.InterfaceRenamed(InterfaceState before, InterfaceState state) -> {
        knownInterfaces().update(state);
        before.names().stream()
            .filter(name -> !state.hasName(name))
            .forEach(name -> reportCarrier(engine, name, false));
        reportCarrier(engine, state, state.carrier());
      }
      case NetworkEvent.Resync(String _, var all, var addresses) -> {
        resyncInterfaces(engine, all);
        all.forEach(state -> reportCarrier(engine, state, state.carrier()));
        leases.reportMissingAddresses(engine, addresses, all);
      }
      case NetworkEvent.InterfaceUp(InterfaceState state) -> {
        knownInterfaces().update(state);
        reportCarrier(engine, state, true);
      }
      case NetworkEvent.InterfaceDown(InterfaceState state) -> {
        knownInterfaces().update(state);
        reportCarrier(engine, state, false);
      }
      case NetworkEvent.InterfaceRemoved(InterfaceState state) -> {
        knownInterfaces().remove(state);
        reportCarrier(engine, state, false);
      }
      case NetworkEvent.AddressChanged _, NetworkEvent.MacChanged _ -> {}
    }
    vips.onNetworkEvent(event);
    health.onNetworkEvent(event);
    // A takeover adds hundreds of virtual IPs, and none of them affects a link that works.
    if (!(event instanceof NetworkEvent.AddressAdded(InterfaceAddress added)
        && context.isVirtualIp(added.address()))) {
      links.get().onNetworkChanged();
    }
  }

  private void onAddressAdded(Engine engine, InterfaceAddress address) {
    List<InterfaceState> all = knownInterfaces().all();
    leases.onAddressAdded(engine, address, knownInterfaces().interfaceNameOf(address), all);
    // A start may have chosen the interface just before it became a port.
    if (context.isVirtualIp(address.address())
        && all.stream().anyMatch(it -> it.index() == address.index() && it.isBridgeOrBondPort())) {
      stranded.startRemoval(engine.managedAddresses(), all);
    }
  }

  private void resyncInterfaces(Engine engine, List<InterfaceState> all) {
    List<InterfaceState> before = knownInterfaces().all().isEmpty() ? all : knownInterfaces().all();
    knownInterfaces().replaceAll(all);
    all.stream()
        .filter(InterfaceState::isBridgeOrBondPort)
        .forEach(this::logBridgeOrBondMembership);
    if (Stream.concat(before.stream(), all.stream()).anyMatch(InterfaceState::isBridgeOrBondPort)) {
      stranded.startRemoval(engine.managedAddresses(), before);
    }
  }

  private void logBridgeOrBondMembership(InterfaceState state) {
    boolean carriesLink =
        context.configuration().media().stream()
            .flatMap(medium -> medium.link().stream())
            .anyMatch(link -> state.hasName(link.text()));
    if (carriesLink || vips.isConfiguredInterface(state)) {
      context.log(
          Notice.Level.WARN,
          "Interface %s is %s bridge or bond port; its links and virtual IPs use %s"
              .formatted(
                  state,
                  state.isBridgeOrBondPort() ? "a" : "no longer a",
                  state.topmostMasterOrSelf(knownInterfaces().all())));
    }
  }

  /** Reports the carrier under every name of the interface, since ha.cf may use any. */
  private void reportCarrier(Engine engine, InterfaceState state, boolean present) {
    state.names().forEach(name -> reportCarrier(engine, name, present));
  }

  /** The core ignores interfaces that carry no heartbeat link. */
  private void reportCarrier(Engine engine, String name, boolean present) {
    engine.onCarrierChanged(context.now(), new LinkName(name), present);
  }

  private KnownInterfaces knownInterfaces() {
    return interfaces;
  }

  @Override
  public void close() {
    monitor.ifPresent(NetlinkMonitor::close);
  }
}
