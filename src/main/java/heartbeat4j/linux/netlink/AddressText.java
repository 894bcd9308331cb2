package heartbeat4j.linux.netlink;

import java.net.Inet6Address;
import java.net.InetAddress;

/** Formats IP addresses as "ip addr" does, with the zeros of an IPv6 address compressed. */
public final class AddressText {
  private static final int PARTS = 8;

  private AddressText() {}

  /** Formats an address without the scope of a link-local one. */
  public static String of(InetAddress address) {
    if (!(address instanceof Inet6Address)) {
      return address.getHostAddress();
    }
    byte[] bytes = address.getAddress();
    int[] parts = new int[PARTS];
    for (int i = 0; i < PARTS; i++) {
      parts[i] = ((bytes[2 * i] & 0xff) << Byte.SIZE) | (bytes[2 * i + 1] & 0xff);
    }
    int from = 0;
    int length = 0;
    for (int i = 0; i < PARTS; i++) {
      int zeros = countZeroGroups(parts, i);
      if (zeros > length) {
        from = i;
        length = zeros;
      }
    }
    // RFC 5952: a single zero group is not compressed.
    return length < 2
        ? joinHexGroups(parts, 0, PARTS)
        : joinHexGroups(parts, 0, from) + "::" + joinHexGroups(parts, from + length, PARTS);
  }

  private static int countZeroGroups(int[] parts, int from) {
    int end = from;
    while (end < PARTS && parts[end] == 0) {
      end++;
    }
    return end - from;
  }

  private static String joinHexGroups(int[] parts, int from, int to) {
    StringBuilder text = new StringBuilder();
    for (int i = from; i < to; i++) {
      text.append(i == from ? "" : ":").append(Integer.toHexString(parts[i]));
    }
    return text.toString();
  }
}
