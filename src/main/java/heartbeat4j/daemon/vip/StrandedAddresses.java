package heartbeat4j.daemon.vip;

import static heartbeat4j.protocol.model.Notice.Level.ERROR;
import static heartbeat4j.protocol.model.Notice.Level.WARN;

import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.address.AddressResource;
import heartbeat4j.linux.address.NetworkSnapshot;
import heartbeat4j.linux.netlink.AddressChange;
import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.Netlink;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.resources.address.AddressEvent;
import heartbeat4j.protocol.resources.address.Vip;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Removes virtual IPs from a bridge or bond port, and from the master that their interface has
 * left, where their subnet route would cut the host off. The core then restores them as it does any
 * lost address. Called on the event loop's thread.
 */
public final class StrandedAddresses {
  private static final Duration RETRY = Duration.ofSeconds(5);

  private final DaemonContext context;
  private final VipManager vipManager;

  public StrandedAddresses(DaemonContext context, VipManager vipManager) {
    this.context = context;
    this.vipManager = vipManager;
  }

  /**
   * Starts the removal on another thread.
   *
   * @param before the interfaces before the change
   */
  public void startRemoval(List<Vip> managed, List<InterfaceState> before) {
    List<AddressResource> addresses = vipManager.resolve(managed);
    if (!addresses.isEmpty()) {
      Threads.start("stranded addresses", () -> findAndRemove(addresses, before));
    }
  }

  private void findAndRemove(List<AddressResource> addresses, List<InterfaceState> before) {
    try (Netlink netlink = Netlink.open()) {
      NetworkSnapshot network = NetworkSnapshot.read(netlink);
      for (AddressResource address : addresses) {
        List<InterfaceAddress> current = network.findAssignedEntries(address);
        for (InterfaceAddress entry : address.findAssignedEntries(before, network.addresses())) {
          if (!current.contains(entry)
              || network
                  .interfaceOf(entry)
                  .filter(InterfaceState::isBridgeOrBondPort)
                  .isPresent()) {
            delete(netlink, entry);
          }
        }
        // The kernel's notification from a former master matches no resource.
        if (current.isEmpty() && wasOnBridgeOrBondPort(address, before)) {
          var event =
              new AddressEvent.Removed(
                  List.of(VipManager.toVip(address)), "its former bridge or bond");
          context.eventLoop().post(engine -> engine.onAddressEvent(context.now(), event));
        }
      }
    } catch (IOException e) {
      context.log(ERROR, "Cannot check for virtual IPs on bridge ports: " + e.getMessage());
      context
          .eventLoop()
          .schedule(RETRY, engine -> startRemoval(engine.managedAddresses(), before));
    }
  }

  private void delete(Netlink netlink, InterfaceAddress entry) {
    if (entry.isIpv4()) {
      netlink.enablePromoteSecondaries(entry.index());
    }
    switch (netlink.deleteAddress(entry)) {
      case AddressChange.Made _ ->
          context.log(
              WARN, "Moving %s: its interface joined or left a bridge or bond".formatted(entry));
      case AddressChange.Refused(String reason) -> context.log(ERROR, reason);
      case AddressChange.NotThere _, AddressChange.AlreadyThere _ -> {}
    }
  }

  private static boolean wasOnBridgeOrBondPort(
      AddressResource address, List<InterfaceState> before) {
    return address
        .interfaceName()
        .flatMap(name -> InterfaceState.findByName(name, before))
        .filter(InterfaceState::isBridgeOrBondPort)
        .isPresent();
  }
}
