package heartbeat4j.linux.link;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;

/**
 * A snapshot of a network interface.
 *
 * @param index changes when the interface is deleted and recreated
 * @param name the primary name, even if ha.cf uses an alternative name
 * @param carrier whether it is up and has carrier
 * @param addresses the usable source addresses, in the kernel's order
 */
public record Device(int index, String name, boolean carrier, List<Address> addresses) {
  public Device {
    addresses = List.copyOf(addresses);
  }

  /**
   * An address of the interface.
   *
   * @param prefix the prefix length
   * @param broadcast the broadcast address, if any
   */
  public record Address(InetAddress address, int prefix, Optional<InetAddress> broadcast) {
    boolean subnetContains(InetAddress other) {
      byte[] ownBytes = address.getAddress();
      byte[] otherBytes = other.getAddress();
      if (ownBytes.length != otherBytes.length) {
        return false;
      }
      for (int bit = 0; bit < prefix; bit++) {
        int mask = 0x80 >> (bit % Byte.SIZE);
        if (((ownBytes[bit / Byte.SIZE] ^ otherBytes[bit / Byte.SIZE]) & mask) != 0) {
          return false;
        }
      }
      return true;
    }
  }
}
