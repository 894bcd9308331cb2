package heartbeat4j.linux.netlink;

import java.net.Inet6Address;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;

/** Encodes and decodes netlink address messages. */
public final class AddressMessage {
  static final int NEW = 20;
  static final int DELETE = 21;
  static final int GET = 22;

  private static final int AF_INET = 2;
  private static final int AF_INET6 = 10;
  private static final int FIXED_BYTES = 8;
  private static final int ADDRESS = 1;
  private static final int LOCAL = 2;
  private static final int LABEL = 3;
  private static final int BROADCAST = 4;
  private static final int LIFETIME = 6;
  private static final int FLAGS = 8;
  private static final int V6_BYTES = 16;

  /** Flags that the kernel clears unless a request repeats them. */
  private static final int KEPT_FLAGS =
      InterfaceAddress.NO_DUPLICATE_DETECTION
          | InterfaceAddress.NO_NETWORK_ROUTE
          | InterfaceAddress.AUTO_JOIN;

  private AddressMessage() {}

  /** Requests the addresses of both families (family 0). */
  static NetlinkMessage dumpRequest() {
    return new NetlinkMessage.Body().bytes(0, 0, 0, 0).int32(0).toMessage(GET, NetlinkMessage.DUMP);
  }

  /** Requests adding an address; the kernel rejects a duplicate. */
  static NetlinkMessage addRequest(InterfaceAddress address) {
    return bodyWithAttributes(address, address.flags())
        .toMessage(NEW, NetlinkMessage.CREATE | NetlinkMessage.EXCLUSIVE);
  }

  /**
   * Requests a new lifetime for an existing address.
   *
   * <p>The kernel treats replacing a missing address as adding it. A process that stalled between
   * its decision and this call could thus restore an address that another host has taken over.
   * IFA_F_MCAUTOJOIN prevents that: the kernel evaluates the flag only when it adds an address, and
   * then fails because this is not a multicast address.
   */
  static NetlinkMessage refreshLifetimeRequest(InterfaceAddress address) {
    return bodyWithAttributes(address, address.flags() | InterfaceAddress.AUTO_JOIN)
        .toMessage(NEW, NetlinkMessage.REPLACE);
  }

  static NetlinkMessage deleteRequest(InterfaceAddress address) {
    return baseBody(address, 0).toMessage(DELETE, 0);
  }

  private static NetlinkMessage.Body bodyWithAttributes(InterfaceAddress address, int flags) {
    int wanted = flags & KEPT_FLAGS;
    NetlinkMessage.Body body = baseBody(address, wanted);
    if (!address.label().isEmpty()) {
      body.attribute(LABEL, address.label());
    }
    address.broadcast().ifPresent(b -> body.attribute(BROADCAST, b.getAddress()));
    Lifetime lifetime = address.lifetime();
    body.attribute(
        LIFETIME, (int) lifetime.preferredSeconds(), (int) lifetime.validSeconds(), 0, 0);
    // The fixed header holds only eight flags.
    return wanted == 0 ? body : body.attribute(FLAGS, wanted);
  }

  private static NetlinkMessage.Body baseBody(InterfaceAddress address, int flags) {
    byte[] bytes = address.address().getAddress();
    int family = bytes.length == V6_BYTES ? AF_INET6 : AF_INET;
    return new NetlinkMessage.Body()
        .bytes(family, address.prefix(), flags & 0xff, address.scope())
        .int32(address.index())
        .attribute(LOCAL, bytes)
        .attribute(ADDRESS, bytes);
  }

  /** Returns empty unless the message describes an IP address. */
  static Optional<InterfaceAddress> decode(NetlinkMessage message) {
    ByteBuffer fixed = message.fixedHeader(FIXED_BYTES);
    int family = Byte.toUnsignedInt(fixed.get());
    int prefix = Byte.toUnsignedInt(fixed.get());
    int flags = Byte.toUnsignedInt(fixed.get());
    int scope = Byte.toUnsignedInt(fixed.get());
    int index = fixed.getInt();
    Map<Integer, byte[]> attributes = message.attributes(FIXED_BYTES);
    // On a point-to-point link IFA_ADDRESS is the peer's address.
    byte[] address = attributes.getOrDefault(LOCAL, attributes.get(ADDRESS));
    if (address == null || (family != AF_INET && family != AF_INET6)) {
      return Optional.empty();
    }
    return Optional.of(
        new InterfaceAddress(
            index,
            toInetAddress(address),
            prefix,
            Optional.ofNullable(attributes.get(BROADCAST)).map(AddressMessage::toInetAddress),
            NetlinkMessage.decodeCString(attributes.getOrDefault(LABEL, new byte[0])),
            scope,
            attributes.containsKey(FLAGS)
                ? (int) NetlinkMessage.decodeUnsignedInt(attributes.get(FLAGS))
                : flags,
            decodeLifetime(attributes.get(LIFETIME))));
  }

  private static Lifetime decodeLifetime(byte[] value) {
    if (value == null || value.length < 2 * Integer.BYTES) {
      return Lifetime.FOREVER;
    }
    ByteBuffer seconds = NetlinkMessage.wrapInNativeOrder(value);
    long preferred = Integer.toUnsignedLong(seconds.getInt());
    long valid = Integer.toUnsignedLong(seconds.getInt());
    // Near expiry the kernel may sample the two values at different times.
    return new Lifetime(valid, Math.min(preferred, valid));
  }

  public static InetAddress toInetAddress(byte[] bytes) {
    try {
      // InetAddress.getByAddress would convert IPv4-mapped addresses to IPv4.
      return bytes.length == V6_BYTES
          ? Inet6Address.getByAddress(null, bytes, -1)
          : InetAddress.getByAddress(bytes);
    } catch (UnknownHostException e) {
      throw new IllegalStateException("an address of " + bytes.length + " bytes", e);
    }
  }
}
