package heartbeat4j.linux.address;

import heartbeat4j.linux.netlink.AddressChange;
import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.Lifetime;
import heartbeat4j.linux.netlink.Netlink;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;

/**
 * Keeps virtual IPs listed after the host's own addresses on an interface. The kernel uses the
 * first address of a subnet as the source address, so a host address that is added again after a
 * virtual IP would never be used as the source.
 */
public final class AddressOrder {
  private AddressOrder() {}

  /**
   * Returns whether reordering may be needed: a host address follows a virtual IP on some
   * interface.
   *
   * @param all the addresses in the kernel's order
   * @param isVirtual identifies virtual IPs
   */
  public static boolean needsReordering(
      List<InterfaceAddress> all, Predicate<InetAddress> isVirtual) {
    Set<Integer> interfacesWithVip = new HashSet<>();
    for (InterfaceAddress address : all) {
      if (address.isIpv4() && isVirtual.test(address.address())) {
        interfacesWithVip.add(address.index());
      } else if (address.isIpv4() && interfacesWithVip.contains(address.index())) {
        return true;
      }
    }
    return false;
  }

  /**
   * Moves a virtual IP behind the host's own addresses if necessary.
   *
   * @param network a current snapshot
   * @return the result; empty if the order was correct
   */
  public static Optional<AddressChange> moveBehindHostAddresses(
      Netlink netlink,
      NetworkSnapshot network,
      AddressResource address,
      Predicate<InetAddress> isVirtual) {
    return network.findAssignedEntries(address).stream()
        .filter(entry -> precedesHostAddress(entry, network.addresses(), isVirtual))
        .map(entry ->
            netlink.moveAddressToEnd(entry.withLifetime(remainingLifetime(entry.lifetime()))))
        .reduce((one, other) -> one instanceof AddressChange.Refused ? one : other);
  }

  /** Subtracts a second: the kernel reports whole seconds, and the lease must not grow. */
  private static Lifetime remainingLifetime(Lifetime lifetime) {
    return lifetime.isForever()
        ? lifetime
        : Lifetime.ofSeconds((int) Math.max(1, lifetime.validSeconds() - 1));
  }

  /**
   * Returns whether the kernel prefers this address to a host address as the source. IPv4 only;
   * IPv6 selects source addresses by other rules.
   *
   * @param all the addresses in the kernel's order
   * @param isVirtual identifies virtual IPs
   */
  public static boolean precedesHostAddress(
      InterfaceAddress entry, List<InterfaceAddress> all, Predicate<InetAddress> isVirtual) {
    List<InterfaceAddress> onSameInterface =
        all.stream().filter(a -> a.isIpv4() && a.index() == entry.index()).toList();
    int at = onSameInterface.indexOf(entry);
    if (!entry.isIpv4() || at < 0) {
      return false;
    }
    List<InterfaceAddress> ownBefore = hostAddresses(onSameInterface.subList(0, at), isVirtual);
    List<InterfaceAddress> ownAfter =
        hostAddresses(onSameInterface.subList(at + 1, onSameInterface.size()), isVirtual);
    return ownAfter.stream().anyMatch(entry::sharesSubnetWith)
        || (!entry.isSecondary()
            && ownBefore.isEmpty()
            && ownAfter.stream().anyMatch(a -> !a.isSecondary()));
  }

  private static List<InterfaceAddress> hostAddresses(
      List<InterfaceAddress> addresses, Predicate<InetAddress> isVirtual) {
    return addresses.stream()
        .filter(a -> a.scope() == InterfaceAddress.GLOBAL && !isVirtual.test(a.address()))
        .toList();
  }
}
