package heartbeat4j.daemon.vip;

import heartbeat4j.linux.address.AddressResource;
import heartbeat4j.linux.address.NetworkSnapshot;
import heartbeat4j.linux.netlink.AddressChange;
import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.Lifetime;
import heartbeat4j.linux.netlink.Netlink;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;

/**
 * Adopts the virtual IPs that a previous daemon left on this host. A planned restart has extended
 * their lifetime, so it is cut to the normal lease before the new daemon advertises that lease. No
 * lifetime is extended until the first heartbeat.
 *
 * @param found the addresses that are present
 * @param leased at least one of them has a finite lifetime
 * @param errors the kernel's errors
 */
record AddressAdoption(List<AddressResource> found, boolean leased, List<String> errors) {

  /** Adopts those of the addresses that are present. */
  static AddressAdoption adopt(List<AddressResource> candidates, OptionalInt lease) {
    List<AddressResource> found = new ArrayList<>();
    List<String> errors = new ArrayList<>();
    boolean leased = false;
    if (candidates.isEmpty()) {
      return new AddressAdoption(found, false, errors);
    }
    try (Netlink netlink = Netlink.open()) {
      NetworkSnapshot network = NetworkSnapshot.read(netlink);
      for (AddressResource address : candidates) {
        for (InterfaceAddress entry : network.findAssignedEntries(address)) {
          leased |= !entry.lifetime().isForever();
          switch (shortenLifetime(netlink, entry, lease)) {
            case AddressChange.Made _, AddressChange.AlreadyThere _ -> found.add(address);
            case AddressChange.NotThere _ -> {}
            case AddressChange.Refused(String reason) -> errors.add(reason);
          }
        }
      }
    } catch (IOException e) {
      errors.add("cannot check for virtual IPs of the previous daemon: " + e.getMessage());
    }
    return new AddressAdoption(found.stream().distinct().toList(), leased, errors);
  }

  private static AddressChange shortenLifetime(
      Netlink netlink, InterfaceAddress entry, OptionalInt lease) {
    boolean tooLong =
        !entry.lifetime().isForever()
            && lease.isPresent()
            && entry.lifetime().validSeconds() > lease.getAsInt();
    return tooLong
        ? netlink.refreshAddressLifetime(entry.withLifetime(Lifetime.ofSeconds(lease.getAsInt())))
        : new AddressChange.AlreadyThere();
  }
}
