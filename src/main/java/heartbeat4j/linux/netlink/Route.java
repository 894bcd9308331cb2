package heartbeat4j.linux.netlink;

import static heartbeat4j.protocol.model.Invariants.check;

import java.net.InetAddress;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A route in the main table; prefix 0 is the default route.
 *
 * @param gateway the next hop; empty if there is none or the route is multipath
 * @param direct whether the destination is on-link
 * @param secondsLeft the time until the route expires; empty for a permanent one
 */
public record Route(
    InetAddress destination,
    int prefix,
    int index,
    Optional<InetAddress> gateway,
    boolean direct,
    OptionalInt secondsLeft) {
  public Route(InetAddress destination, int prefix, int index) {
    this(destination, prefix, index, Optional.empty(), true);
  }

  public Route(
      InetAddress destination,
      int prefix,
      int index,
      Optional<InetAddress> gateway,
      boolean direct) {
    this(destination, prefix, index, gateway, direct, OptionalInt.empty());
  }

  public Route {
    check(
        prefix >= 0 && prefix <= destination.getAddress().length * Byte.SIZE,
        "%s/%d",
        destination,
        prefix);
  }

  public boolean covers(InetAddress address) {
    byte[] own = destination.getAddress();
    byte[] other = address.getAddress();
    if (own.length != other.length) {
      return false;
    }
    for (int bit = 0; bit < prefix; bit += Byte.SIZE) {
      int mask = 0xff00 >> Math.min(Byte.SIZE, prefix - bit);
      if (((own[bit / Byte.SIZE] ^ other[bit / Byte.SIZE]) & mask & 0xff) != 0) {
        return false;
      }
    }
    return true;
  }
}
