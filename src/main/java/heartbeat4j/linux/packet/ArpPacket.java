package heartbeat4j.linux.packet;

import heartbeat4j.linux.netlink.AddressMessage;
import heartbeat4j.linux.netlink.MacAddress;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.Optional;

/** One ARP packet for IPv4 over Ethernet, without the Ethernet header. */
public record ArpPacket(
    int operation,
    MacAddress senderMac,
    InetAddress senderAddress,
    MacAddress targetMac,
    InetAddress targetAddress) {
  public static final int PROTOCOL = 0x0806;
  static final int REQUEST = 1;
  public static final int REPLY = 2;

  private static final int BYTES = 28;
  private static final int IPV4_BYTES = 4;
  private static final short ETHERNET = 1;
  private static final short IPV4 = 0x0800;
  private static final MacAddress ZERO_MAC = new MacAddress(0);
  private static final InetAddress UNSPECIFIED = AddressMessage.toInetAddress(new byte[IPV4_BYTES]);

  /** Builds an ARP probe, which has no sender address and so updates no neighbour cache. */
  public static ArpPacket probe(MacAddress ownMac, InetAddress address) {
    return new ArpPacket(REQUEST, ownMac, UNSPECIFIED, ZERO_MAC, address);
  }

  /** Builds an ordinary ARP request. */
  public static ArpPacket request(MacAddress ownMac, InetAddress from, InetAddress address) {
    return new ArpPacket(REQUEST, ownMac, from, ZERO_MAC, address);
  }

  /** Builds a gratuitous ARP request as in RFC 5227, which nearly every host accepts. */
  public static ArpPacket announcement(MacAddress ownMac, InetAddress address) {
    return new ArpPacket(REQUEST, ownMac, address, MacAddress.BROADCAST, address);
  }

  /** Builds a gratuitous ARP reply; some routers accept only this form. */
  public static ArpPacket gratuitousReply(MacAddress ownMac, InetAddress address) {
    return new ArpPacket(REPLY, ownMac, address, ownMac, address);
  }

  /** Returns whether this is an ARP probe from a host that is about to use the address. */
  public boolean isProbeFor(InetAddress address) {
    return operation == REQUEST
        && senderAddress.equals(UNSPECIFIED)
        && targetAddress.equals(address);
  }

  public byte[] encode() {
    ByteBuffer buffer = ByteBuffer.allocate(BYTES);
    buffer.putShort(ETHERNET).putShort(IPV4);
    buffer.put((byte) MacAddress.BYTES).put((byte) IPV4_BYTES).putShort((short) operation);
    buffer.put(senderMac.bytes()).put(senderAddress.getAddress());
    return buffer.put(targetMac.bytes()).put(targetAddress.getAddress()).array();
  }

  /** Returns empty unless the bytes are an ARP packet; trailing padding is ignored. */
  public static Optional<ArpPacket> decode(byte[] bytes) {
    ByteBuffer buffer = ByteBuffer.wrap(bytes);
    if (bytes.length < BYTES
        || buffer.getShort() != ETHERNET
        || buffer.getShort() != IPV4
        || buffer.get() != MacAddress.BYTES
        || buffer.get() != IPV4_BYTES) {
      return Optional.empty();
    }
    int operation = Short.toUnsignedInt(buffer.getShort());
    return Optional.of(
        new ArpPacket(operation, readMac(buffer), readIp(buffer), readMac(buffer), readIp(buffer)));
  }

  private static MacAddress readMac(ByteBuffer buffer) {
    byte[] bytes = new byte[MacAddress.BYTES];
    buffer.get(bytes);
    return MacAddress.of(bytes);
  }

  private static InetAddress readIp(ByteBuffer buffer) {
    byte[] bytes = new byte[IPV4_BYTES];
    buffer.get(bytes);
    return AddressMessage.toInetAddress(bytes);
  }
}
