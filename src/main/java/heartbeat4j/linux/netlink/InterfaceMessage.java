package heartbeat4j.linux.netlink;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/** Encodes and decodes netlink link messages. */
final class InterfaceMessage {
  static final int NEW = 16;
  static final int DELETE = 17;
  static final int GET = 18;
  static final int SET = 19;

  private static final int FIXED_BYTES = 16;
  private static final int MAC = 1;
  private static final int NAME = 3;
  private static final int MASTER = 10;
  private static final int LINK_INFO = 18;
  private static final int KIND = 1;
  private static final int MASTER_KIND = 4;
  private static final int PER_FAMILY = 26;
  private static final int PROPERTIES = 52;
  private static final int OTHER_NAME = 53;
  private static final int AF_INET = 2;
  private static final int AF_BRIDGE = 7;
  private static final int SETTINGS = 1;
  private static final int PROMOTE_SECONDARIES = 20;

  private static final int UP = 0x1;
  private static final int LOOPBACK = 0x8;
  private static final int LOWER_UP = 0x10000;

  /** The masters that take over the traffic of their ports; a VRF, for example, does not. */
  private static final Set<String> PORT_MASTERS = Set.of("bridge", "bond", "team");

  private InterfaceMessage() {}

  static NetlinkMessage dumpRequest() {
    return baseBody(0, 0, 0).toMessage(GET, NetlinkMessage.DUMP);
  }

  static NetlinkMessage bringUpRequest(int index) {
    return baseBody(index, UP, UP).toMessage(NEW, 0);
  }

  /**
   * Sets promote_secondaries. Without it, removing a primary IPv4 address also removes the
   * secondary addresses of its subnet.
   */
  static NetlinkMessage promoteSecondariesRequest(int index) {
    NetlinkMessage.Body setting = new NetlinkMessage.Body().attribute(PROMOTE_SECONDARIES, 1);
    NetlinkMessage.Body ipv4 = new NetlinkMessage.Body().nestedAttribute(SETTINGS, setting);
    NetlinkMessage.Body families = new NetlinkMessage.Body().nestedAttribute(AF_INET, ipv4);
    return baseBody(index, 0, 0).nestedAttribute(PER_FAMILY, families).toMessage(SET, 0);
  }

  private static NetlinkMessage.Body baseBody(int index, int flags, int changeMask) {
    return new NetlinkMessage.Body().bytes(0, 0, 0, 0).int32(index).int32(flags).int32(changeMask);
  }

  /** Returns empty for bridge port notifications, which have the same message type. */
  static Optional<InterfaceState> decode(NetlinkMessage message) {
    ByteBuffer fixed = message.fixedHeader(FIXED_BYTES);
    int family = Byte.toUnsignedInt(fixed.get());
    int index = fixed.getInt(4);
    int flags = fixed.getInt(8);
    Map<Integer, byte[]> attributes = message.attributes(FIXED_BYTES);
    byte[] name = attributes.get(NAME);
    if (name == null || family == AF_BRIDGE) {
      return Optional.empty();
    }
    boolean up = (flags & UP) != 0;
    return Optional.of(
        new InterfaceState(
            index,
            NetlinkMessage.decodeCString(name),
            decodeAltNames(attributes),
            Optional.ofNullable(attributes.get(MAC))
                .filter(m -> m.length == MacAddress.BYTES)
                .map(MacAddress::of),
            up,
            up && (flags & LOWER_UP) != 0,
            (flags & LOOPBACK) != 0,
            linkInfoAttribute(attributes, KIND),
            decodeMasterIndex(attributes)));
  }

  private static List<String> decodeAltNames(Map<Integer, byte[]> attributes) {
    byte[] properties = attributes.getOrDefault(PROPERTIES, new byte[0]);
    return NetlinkMessage.attributesOfType(OTHER_NAME, properties).stream()
        .map(NetlinkMessage::decodeCString)
        .toList();
  }

  private static int decodeMasterIndex(Map<Integer, byte[]> attributes) {
    byte[] index = attributes.getOrDefault(MASTER, new byte[0]);
    return index.length == Integer.BYTES
            && PORT_MASTERS.contains(linkInfoAttribute(attributes, MASTER_KIND))
        ? ByteBuffer.wrap(index).order(ByteOrder.nativeOrder()).getInt()
        : 0;
  }

  private static String linkInfoAttribute(Map<Integer, byte[]> attributes, int type) {
    byte[] info = attributes.getOrDefault(LINK_INFO, new byte[0]);
    byte[] kind = NetlinkMessage.attributes(info, 0).getOrDefault(type, new byte[0]);
    return NetlinkMessage.decodeCString(kind);
  }
}
