package heartbeat4j.linux.packet;

import heartbeat4j.linux.netlink.AddressMessage;
import heartbeat4j.linux.netlink.MacAddress;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.Optional;

/**
 * An IPv6 neighbour solicitation or advertisement with its IP header, without the Ethernet header.
 *
 * @param source the source address in the IP header
 * @param destination the destination address in the IP header
 * @param target the address that is solicited or advertised
 * @param flags the flags of an advertisement
 * @param mac the link-layer address option, if present
 */
public record NeighbourPacket(
    int type,
    InetAddress source,
    InetAddress destination,
    InetAddress target,
    int flags,
    Optional<MacAddress> mac) {
  public static final int PROTOCOL = 0x86dd;
  static final int SOLICITATION = 135;
  static final int ADVERTISEMENT = 136;

  public static final int ROUTER = 0x80;
  public static final int OVERRIDE = 0x20;

  private static final int IPV6_BYTES = 16;
  private static final int HEADER_BYTES = 40;
  private static final int FIXED_BYTES = 24;
  private static final int OPTION_BYTES = 8;
  private static final int CHECKSUM_AT = 2;
  private static final int FLAGS_AT = 4;
  private static final int TARGET_AT = 8;
  private static final int SOURCE_MAC = 1;
  private static final int TARGET_MAC = 2;
  private static final int ICMP = 58;
  private static final int VERSION = 6;

  /** A router would decrement it, so this value proves that the sender is on-link. */
  private static final int HOP_LIMIT = 255;

  private static final InetAddress UNSPECIFIED = AddressMessage.toInetAddress(new byte[IPV6_BYTES]);
  private static final InetAddress ALL_NODES =
      AddressMessage.toInetAddress(HexFormat.of().parseHex("ff020000000000000000000000000001"));
  private static final byte[] SOLICITED_PREFIX =
      HexFormat.of().parseHex("ff0200000000000000000001ff");

  /** Builds a solicitation for duplicate address detection, which has no source address. */
  public static NeighbourPacket probe(InetAddress address) {
    return new NeighbourPacket(
        SOLICITATION, UNSPECIFIED, solicitedNodeGroup(address), address, 0, Optional.empty());
  }

  /** Builds an ordinary neighbour solicitation. */
  public static NeighbourPacket solicitation(
      MacAddress ownMac, InetAddress from, InetAddress address) {
    return new NeighbourPacket(
        SOLICITATION, from, solicitedNodeGroup(address), address, 0, Optional.of(ownMac));
  }

  /** Builds an unsolicited advertisement to all nodes that overrides their cache entries. */
  public static NeighbourPacket announcement(
      MacAddress ownMac, InetAddress address, boolean router) {
    int flags = router ? ROUTER | OVERRIDE : OVERRIDE;
    return new NeighbourPacket(
        ADVERTISEMENT, address, ALL_NODES, address, flags, Optional.of(ownMac));
  }

  /** Returns the solicited-node multicast group, which every owner of the address joins. */
  private static InetAddress solicitedNodeGroup(InetAddress address) {
    byte[] group = new byte[IPV6_BYTES];
    System.arraycopy(SOLICITED_PREFIX, 0, group, 0, SOLICITED_PREFIX.length);
    int end = SOLICITED_PREFIX.length;
    System.arraycopy(address.getAddress(), end, group, end, IPV6_BYTES - end);
    return AddressMessage.toInetAddress(group);
  }

  /** Returns the multicast MAC address of the destination group. */
  public MacAddress destinationMac() {
    byte[] group = destination.getAddress();
    return MacAddress.of(new byte[] {0x33, 0x33, group[12], group[13], group[14], group[15]});
  }

  /** Returns whether this is a probe from a host that is about to use the address. */
  public boolean isProbeFor(InetAddress address) {
    return type == SOLICITATION && source.equals(UNSPECIFIED) && target.equals(address);
  }

  /** Returns whether this is an advertisement for the address. */
  public boolean isAdvertisementFor(InetAddress address) {
    return type == ADVERTISEMENT && target.equals(address);
  }

  public byte[] encode() {
    byte[] message = encodeIcmpMessage();
    ByteBuffer packet = ByteBuffer.allocate(HEADER_BYTES + message.length);
    packet.putInt(VERSION << 28).putShort((short) message.length);
    packet.put((byte) ICMP).put((byte) HOP_LIMIT);
    packet.put(source.getAddress()).put(destination.getAddress());
    return packet.put(message).array();
  }

  private byte[] encodeIcmpMessage() {
    ByteBuffer message = ByteBuffer.allocate(FIXED_BYTES + mac.map(_ -> OPTION_BYTES).orElse(0));
    message.put((byte) type).put((byte) 0).putShort((short) 0);
    message.put((byte) flags).put(new byte[3]).put(target.getAddress());
    mac.ifPresent(m -> {
      int option = type == SOLICITATION ? SOURCE_MAC : TARGET_MAC;
      message.put((byte) option).put((byte) 1).put(m.bytes());
    });
    message.putShort(CHECKSUM_AT, checksum(source, destination, message.array()));
    return message.array();
  }

  private static short checksum(InetAddress source, InetAddress destination, byte[] message) {
    byte[] rest = ByteBuffer.allocate(8).putInt(message.length).putInt(ICMP).array();
    return InternetChecksum.of(source.getAddress(), destination.getAddress(), rest, message);
  }

  /** Returns empty unless the packet is a solicitation or advertisement valid under RFC 4861. */
  public static Optional<NeighbourPacket> decode(byte[] packet) {
    if (packet.length < HEADER_BYTES + FIXED_BYTES) {
      return Optional.empty();
    }
    ByteBuffer header = ByteBuffer.wrap(packet);
    int length = Short.toUnsignedInt(header.getShort(4));
    if (header.get(0) >>> 4 != VERSION
        || header.get(6) != ICMP
        || Byte.toUnsignedInt(header.get(7)) != HOP_LIMIT
        || length < FIXED_BYTES
        || length > packet.length - HEADER_BYTES) {
      return Optional.empty();
    }
    byte[] message = new byte[length];
    header.get(HEADER_BYTES, message);
    return decode(readIpv6Address(packet, 8), readIpv6Address(packet, 8 + IPV6_BYTES), message);
  }

  private static Optional<NeighbourPacket> decode(
      InetAddress source, InetAddress destination, byte[] message) {
    int type = Byte.toUnsignedInt(message[0]);
    boolean neighbour = type == SOLICITATION || type == ADVERTISEMENT;
    if (!neighbour || message[1] != 0 || checksum(source, destination, message) != 0) {
      return Optional.empty();
    }
    int flags = type == ADVERTISEMENT ? Byte.toUnsignedInt(message[FLAGS_AT]) : 0;
    return Optional.of(
        new NeighbourPacket(
            type,
            source,
            destination,
            readIpv6Address(message, TARGET_AT),
            flags,
            findLinkLayerOption(message, type == SOLICITATION ? SOURCE_MAC : TARGET_MAC)));
  }

  private static Optional<MacAddress> findLinkLayerOption(byte[] message, int wanted) {
    int at = FIXED_BYTES;
    while (at + OPTION_BYTES <= message.length) {
      int units = Byte.toUnsignedInt(message[at + 1]);
      if (units == 0) {
        return Optional.empty();
      }
      if (message[at] == wanted && units == 1) {
        byte[] bytes = new byte[MacAddress.BYTES];
        System.arraycopy(message, at + 2, bytes, 0, bytes.length);
        return Optional.of(MacAddress.of(bytes));
      }
      at += units * OPTION_BYTES;
    }
    return Optional.empty();
  }

  private static InetAddress readIpv6Address(byte[] bytes, int at) {
    byte[] address = new byte[IPV6_BYTES];
    System.arraycopy(bytes, at, address, 0, IPV6_BYTES);
    return AddressMessage.toInetAddress(address);
  }
}
