package heartbeat4j.linux.packet;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.Inet6Address;
import java.net.InetAddress;

/** The layout of sockaddr_in and sockaddr_in6, for raw sockets, which have no port. */
final class SocketAddresses {
  static final short AF_INET = 2;
  static final short AF_INET6 = 10;
  static final int V6_BYTES = 28;

  private static final int V4_BYTES = 16;
  private static final int SCOPE_AT = 24;

  private SocketAddresses() {}

  /**
   * Builds the structure.
   *
   * @param index the interface that scopes a link-local IPv6 address
   */
  static MemorySegment of(Arena arena, InetAddress host, int index) {
    boolean v6 = host instanceof Inet6Address;
    MemorySegment address = arena.allocate(v6 ? V6_BYTES : V4_BYTES, 8);
    address.set(JAVA_SHORT, 0, familyOf(host));
    byte[] bytes = host.getAddress();
    MemorySegment.copy(bytes, 0, address, JAVA_BYTE, addressOffset(v6), bytes.length);
    if (v6 && host.isLinkLocalAddress()) {
      address.set(JAVA_INT, SCOPE_AT, index);
    }
    return address;
  }

  static short familyOf(InetAddress host) {
    return host instanceof Inet6Address ? AF_INET6 : AF_INET;
  }

  static int addressOffset(boolean v6) {
    return v6 ? 8 : 4;
  }
}
