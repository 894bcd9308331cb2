package heartbeat4j.linux.netlink;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** A single-path IPv4 route that no routing daemon maintains, in a form that can be added again. */
final class StaticRoute {
  static final int NEW = 24;
  static final int DELETE = 25;

  private static final int FIXED_BYTES = 12;
  private static final int AF_INET = 2;
  private static final int UNICAST = 1;
  private static final int ONLINK = 4;
  private static final int CLONED = 0x200;
  private static final int MAIN_TABLE = 254;

  /** The table "default", which the kernel consults when the main table has no route. */
  private static final int BACKUP_TABLE = 253;

  /** Added to the metric of a backup, to tell it from an operator's routes in that table. */
  private static final int BACKUP_METRIC = 694_000_000;

  /** Routes with this metric or a higher one get no backup. */
  private static final int METRIC_LIMIT = 1_000_000;

  /** RTPROT_KERNEL, RTPROT_BOOT, RTPROT_STATIC and RTPROT_DHCP. */
  private static final List<Integer> PROTOCOLS = List.of(2, 3, 4, 16);

  private static final int RTA_DST = 1;
  private static final int RTA_OIF = 4;
  private static final int RTA_GATEWAY = 5;
  private static final int RTA_PRIORITY = 6;
  private static final int RTA_PREFSRC = 7;
  private static final int RTA_METRICS = 8;
  private static final int RTA_VIA = 18;

  /** Equal for a route, its replacement with another source address, and its backup. */
  record Key(InetAddress destination, int prefix, int index, int metric) {}

  private final NetlinkMessage message;
  private final Map<Integer, byte[]> attributes;

  private StaticRoute(NetlinkMessage message) {
    this.message = message;
    this.attributes = message.attributes(FIXED_BYTES);
  }

  /** Empty unless it is such a route of the main table, or a backup. */
  static Optional<StaticRoute> decode(NetlinkMessage message) {
    // struct rtmsg: family, dst_len, src_len, tos, table, protocol, scope, type, flags
    byte[] header = message.body();
    if (header.length < FIXED_BYTES
        || header[0] != AF_INET
        || header[3] != 0
        || (header[4] != (byte) MAIN_TABLE && header[4] != (byte) BACKUP_TABLE)
        || !PROTOCOLS.contains((int) header[5])
        || header[7] != UNICAST) {
      return Optional.empty();
    }
    return Optional.of(new StaticRoute(message))
        .filter(it -> it.intAttribute(RTA_OIF) != 0 && (it.flags() & CLONED) == 0)
        .filter(it -> it.metric() >= 0 && it.metric() < METRIC_LIMIT);
  }

  Key key() {
    InetAddress destination =
        AddressMessage.toInetAddress(attributes.getOrDefault(RTA_DST, new byte[4]));
    return new Key(destination, message.body()[1], intAttribute(RTA_OIF), metric());
  }

  boolean isBackup() {
    return message.body()[4] == (byte) BACKUP_TABLE;
  }

  Optional<InetAddress> preferredSource() {
    return Optional.ofNullable(attributes.get(RTA_PREFSRC)).map(AddressMessage::toInetAddress);
  }

  Optional<InetAddress> gateway() {
    return Optional.ofNullable(attributes.get(RTA_GATEWAY)).map(AddressMessage::toInetAddress);
  }

  /** Returns whether this is the address's subnet route, or a default route through that subnet. */
  boolean isSubnetOrDefaultRouteOf(InterfaceAddress address) {
    Key key = key();
    Route subnet = new Route(address.address(), address.prefix(), address.index());
    return key.index() == address.index()
        && key.prefix() == (gateway().isPresent() ? 0 : address.prefix())
        && subnet.covers(gateway().orElse(key.destination()));
  }

  StaticRoute withSource(InetAddress source) {
    StaticRoute copy = new StaticRoute(message);
    copy.attributes.put(RTA_PREFSRC, source.getAddress());
    return copy;
  }

  NetlinkMessage addToMainTableRequest() {
    return requestBody(MAIN_TABLE, metric())
        .toMessage(NEW, NetlinkMessage.CREATE | NetlinkMessage.EXCLUSIVE);
  }

  NetlinkMessage addBackupRequest() {
    return requestBody(BACKUP_TABLE, BACKUP_METRIC + metric())
        .toMessage(NEW, NetlinkMessage.CREATE);
  }

  NetlinkMessage deleteBackupRequest() {
    return requestBody(BACKUP_TABLE, BACKUP_METRIC + metric()).toMessage(DELETE, 0);
  }

  private NetlinkMessage.Body requestBody(int table, int metric) {
    byte[] header = message.body();
    NetlinkMessage.Body body =
        new NetlinkMessage.Body()
            .bytes(AF_INET, header[1], 0, 0, table, header[5], header[6], UNICAST)
            // The kernel rejects the state flags that it reports, such as linkdown.
            .int32(flags() & ONLINK)
            .attribute(RTA_PRIORITY, metric);
    for (int type : List.of(RTA_DST, RTA_OIF, RTA_GATEWAY, RTA_VIA, RTA_PREFSRC, RTA_METRICS)) {
      if (attributes.containsKey(type)) {
        body.attribute(type, attributes.get(type));
      }
    }
    return body;
  }

  private int flags() {
    return NetlinkMessage.wrapInNativeOrder(message.body()).getInt(8);
  }

  private int metric() {
    return intAttribute(RTA_PRIORITY) - (isBackup() ? BACKUP_METRIC : 0);
  }

  private int intAttribute(int type) {
    return attributes.containsKey(type)
        ? (int) NetlinkMessage.decodeUnsignedInt(attributes.get(type))
        : 0;
  }

  @Override
  public String toString() {
    return key().destination().getHostAddress()
        + "/"
        + key().prefix()
        + gateway().map(it -> " via " + it.getHostAddress()).orElse("");
  }
}
