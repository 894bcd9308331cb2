package heartbeat4j.config.haresources;

import heartbeat4j.config.diagnostics.Problems.Place;
import heartbeat4j.config.syntax.IpParser;
import heartbeat4j.config.syntax.Netmasks;
import heartbeat4j.protocol.model.resource.AddressArgument;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A syntactically valid virtual IP of haresources.
 *
 * @param place its line
 * @param text as written there
 * @param prefix the prefix length, if a valid netmask is given
 */
record FloatingAddress(
    Place place, String text, AddressArgument argument, InetAddress address, OptionalInt prefix) {

  private static final int COLONS_OF_FULL_V6 = 7;

  /** Empty if the address is invalid; an invalid netmask is ignored. */
  static Optional<FloatingAddress> of(Place place, String text, AddressArgument argument) {
    Optional<? extends InetAddress> address =
        argument.v6()
            ? IpParser.parseV6(restoreTrailingColons(argument.address()))
            : IpParser.parseDecimal(argument.address());
    int bits = argument.v6() ? 128 : 32;
    OptionalInt prefix = Netmasks.parsePrefix(argument.mask());
    OptionalInt validPrefix = prefix.stream().filter(p -> 1 <= p && p <= bits).findFirst();
    return address.map(a -> new FloatingAddress(place, text, argument, a, validPrefix));
  }

  /** Restores the trailing "::" of "2001:db8::", which was parsed as an argument separator. */
  private static String restoreTrailingColons(String text) {
    long colons = text.chars().filter(c -> c == ':').count();
    return text.contains("::") || colons >= COLONS_OF_FULL_V6 ? text : text + "::";
  }

  boolean isIpv4() {
    return address instanceof Inet4Address;
  }

  /** Whether the resource names a different interface. */
  boolean isOnOtherInterface(String networkInterface) {
    return !argument.interfaceName().isEmpty()
        && !argument.interfaceName().equals(networkInterface);
  }

  /** Shows an IPv6 address as written, because the JDK does not compress zeros. */
  @Override
  public String toString() {
    return isIpv4() ? address.getHostAddress() : argument.address();
  }
}
