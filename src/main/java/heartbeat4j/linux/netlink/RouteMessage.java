package heartbeat4j.linux.netlink;

import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/** Encodes and decodes netlink route messages. */
final class RouteMessage {
  static final int GET = 26;

  private static final int GET_RULE = 34;
  private static final int FIXED_BYTES = 12;
  private static final int V4_BYTES = 4;
  private static final int V6_BYTES = 16;
  private static final int AF_INET = 2;
  private static final int AF_INET6 = 10;
  private static final int DESTINATION = 1;
  private static final int SOURCE = 2;
  private static final int INTERFACE = 4;
  private static final int GATEWAY = 5;
  private static final int MULTIPATH = 9;
  private static final int TIMES = 12;
  private static final int EXPIRES_AT = 8;
  private static final int TICKS_PER_SECOND = 100;
  private static final int MAIN_TABLE = 254;
  private static final int UNICAST = 1;
  private static final int LINK_SCOPE = 253;
  private static final int CLONED = 0x200;

  /** Asks for the real table of the route, which the kernel otherwise reports as main for IPv4. */
  private static final int REPORT_TABLE = 0x1000;

  /** Asks for the route as it is in the table, instead of one for the single destination. */
  private static final int REPORT_ROUTE = 0x2000;

  private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

  private RouteMessage() {}

  static NetlinkMessage dumpRequest() {
    return new NetlinkMessage.Body()
        .bytes(0, 0, 0, 0, 0, 0, 0, 0)
        .int32(0)
        .toMessage(GET, NetlinkMessage.DUMP);
  }

  /** Asks for the route to an address; on the interface with that index, if there is one. */
  static NetlinkMessage lookupRequest(InetAddress destination, OptionalInt index) {
    NetlinkMessage.Body body = lookupBody(destination, 0, REPORT_TABLE | REPORT_ROUTE);
    index.ifPresent(it -> body.attribute(INTERFACE, it));
    return body.toMessage(GET, NetlinkMessage.ACKNOWLEDGE);
  }

  /** Asks how a packet from a local address would leave, in whichever table. */
  static NetlinkMessage lookupRequest(InetAddress destination, InetAddress source) {
    return lookupBody(destination, source.getAddress().length * Byte.SIZE, 0)
        .attribute(SOURCE, source.getAddress())
        .toMessage(GET, NetlinkMessage.ACKNOWLEDGE);
  }

  private static NetlinkMessage.Body lookupBody(InetAddress to, int sourceBits, int flags) {
    byte[] destination = to.getAddress();
    int family = destination.length == V4_BYTES ? AF_INET : AF_INET6;
    return new NetlinkMessage.Body()
        .bytes(family, destination.length * Byte.SIZE, sourceBits, 0, 0, 0, 0, 0)
        .int32(flags)
        .attribute(DESTINATION, destination);
  }

  /** Asks for the IPv4 routing rules, whose messages begin like those of routes. */
  static NetlinkMessage ruleDumpRequest() {
    return new NetlinkMessage.Body()
        .bytes(AF_INET, 0, 0, 0, 0, 0, 0, 0)
        .int32(0)
        .toMessage(GET_RULE, NetlinkMessage.DUMP);
  }

  /** Returns the length of the source prefix by which a rule selects packets; empty for none. */
  static Optional<Integer> decodeSourcePrefix(NetlinkMessage rule) {
    return Optional.of(Byte.toUnsignedInt(rule.fixedHeader(FIXED_BYTES).get(2)))
        .filter(bits -> bits > 0);
  }

  /** Returns the interface of a unicast route in any table. */
  static Optional<Integer> decodeInterface(NetlinkMessage message) {
    return Optional.of(outputInterfaceIndex(message.attributes(FIXED_BYTES)))
        .filter(index -> index > 0 && message.fixedHeader(FIXED_BYTES).get(7) == UNICAST);
  }

  /** Returns whether the message is a unicast route in the main table. */
  static boolean isMainTableUnicast(NetlinkMessage message) {
    byte[] body = message.body();
    return body.length >= FIXED_BYTES
        && (body[0] == AF_INET || body[0] == AF_INET6)
        && Byte.toUnsignedInt(body[4]) == MAIN_TABLE
        && body[7] == UNICAST
        && (NetlinkMessage.wrapInNativeOrder(body).getInt(8) & CLONED) == 0;
  }

  /**
   * The fields needed to filter a route, as views into the message.
   *
   * @param destination empty for the default route
   * @param gateway empty if there is none or the route is multipath
   */
  record Summary(
      int addressBytes, int prefix, int index, ByteBuffer destination, ByteBuffer gateway) {}

  static Summary decodeSummary(NetlinkMessage message) {
    ByteBuffer body = NetlinkMessage.wrapInNativeOrder(message.body());
    int index = 0;
    ByteBuffer destination = NOTHING;
    ByteBuffer gateway = NOTHING;
    for (int at = FIXED_BYTES; at + 4 <= body.limit(); ) {
      int length = Short.toUnsignedInt(body.getShort(at));
      if (length < 4 || length > body.limit() - at) {
        break;
      }
      switch (body.getShort(at + 2)) {
        case DESTINATION -> destination = body.slice(at + 4, length - 4);
        case GATEWAY -> gateway = body.slice(at + 4, length - 4);
        case INTERFACE -> index = body.getInt(at + 4);
        default -> {}
      }
      at += (length + 3) & ~3;
    }
    int bytes = body.get(0) == AF_INET6 ? V6_BYTES : V4_BYTES;
    int prefix = destination.hasRemaining() ? Byte.toUnsignedInt(body.get(1)) : 0;
    return new Summary(bytes, prefix, index, destination, gateway);
  }

  /**
   * Returns empty for a route without an interface or outside {@linkplain #isMainTableUnicast the
   * main table}.
   */
  static Optional<Route> decode(NetlinkMessage message) {
    Map<Integer, byte[]> attributes = message.attributes(FIXED_BYTES);
    int index = outputInterfaceIndex(attributes);
    if (!isMainTableUnicast(message) || index == 0) {
      return Optional.empty();
    }
    ByteBuffer fixed = message.fixedHeader(FIXED_BYTES);
    int family = Byte.toUnsignedInt(fixed.get());
    int prefix = Byte.toUnsignedInt(fixed.get());
    int scope = Byte.toUnsignedInt(fixed.get(6));
    byte[] defaultDestination = new byte[family == AF_INET6 ? V6_BYTES : V4_BYTES];
    byte[] destination = attributes.getOrDefault(DESTINATION, defaultDestination);
    Optional<InetAddress> gateway =
        Optional.ofNullable(attributes.get(GATEWAY)).map(AddressMessage::toInetAddress);
    // IPv6 routes have no scope that shows whether they are on-link.
    boolean direct =
        family == AF_INET
            ? scope == LINK_SCOPE
            : gateway.isEmpty() && !attributes.containsKey(MULTIPATH);
    return Optional.of(
        new Route(
            AddressMessage.toInetAddress(destination),
            prefix,
            index,
            gateway,
            direct,
            secondsUntilExpiry(attributes.getOrDefault(TIMES, new byte[0]))));
  }

  private static OptionalInt secondsUntilExpiry(byte[] times) {
    int ticks =
        times.length < EXPIRES_AT + Integer.BYTES
            ? 0
            : NetlinkMessage.wrapInNativeOrder(times).getInt(EXPIRES_AT);
    return ticks == 0 ? OptionalInt.empty() : OptionalInt.of(ticks / TICKS_PER_SECOND);
  }

  /** Returns the interface index, for a multipath route that of the first hop; 0 for none. */
  private static int outputInterfaceIndex(Map<Integer, byte[]> attributes) {
    byte[] outputInterface = attributes.get(INTERFACE);
    if (outputInterface != null) {
      return (int) NetlinkMessage.decodeUnsignedInt(outputInterface);
    }
    byte[] nextHops = attributes.getOrDefault(MULTIPATH, new byte[0]);
    // In struct rtnexthop, length and flags precede the interface index.
    return nextHops.length < 2 * Integer.BYTES
        ? 0
        : NetlinkMessage.wrapInNativeOrder(nextHops).getInt(Integer.BYTES);
  }
}
