package heartbeat4j.linux.netlink;

import heartbeat4j.linux.NativeCalls;
import heartbeat4j.linux.Outcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;

/** Counts and deletes conntrack entries. */
public final class TrackedConnections {
  private static final int GET = (1 << 8) | 1;
  private static final int DELETE = (1 << 8) | 2;
  private static final int FIXED_BYTES = 4;
  private static final int ORIGINAL = 1;
  private static final int TUPLE_IP = 1;
  private static final int TUPLE_TRANSPORT = 2;
  private static final int IPV4_DESTINATION = 2;
  private static final int IPV6_DESTINATION = 4;
  private static final int PROTOCOL_NUMBER = 1;
  private static final int DESTINATION_PORT = 3;
  private static final byte UDP = 17;
  private static final int PROTOCOL = 4;
  private static final int TCP = 1;
  private static final int STATE = 1;
  private static final int ESTABLISHED = 3;
  private static final int MARK = 8;
  private static final int MARK_MASK = 21;
  private static final Duration WAIT = Duration.ofSeconds(5);
  private static final int BUFFER_BYTES = 1 << 16;

  private TrackedConnections() {}

  /**
   * Deletes all entries with this mark. The next packet of such a connection starts a new one or is
   * rejected, so the client notices at once that its server is gone.
   */
  public static Outcome deleteByMark(int mark) {
    return deleteByMark(mark, -1);
  }

  /** Like {@link #deleteByMark(int)}, for all marks that match in the bits of the mask. */
  public static Outcome deleteByMark(int mark, int mask) {
    try (NetlinkSocket socket = openSocket()) {
      socket.send(
          markFilterRequest(DELETE, mark & mask, mask)
              .withFlagsAndSequence(NetlinkMessage.REQUEST | NetlinkMessage.ACKNOWLEDGE, 1));
      List<NetlinkMessage> answer = socket.receive();
      if (answer.isEmpty()) {
        return new Outcome.Failed("netlink request timed out after " + WAIT.toSeconds() + " s");
      }
      int errno = -answer.getFirst().fixedHeader(Integer.BYTES).getInt();
      return errno == 0
          ? new Outcome.Done()
          : new Outcome.Failed("cannot delete conntrack entries: " + NativeCalls.errorText(errno));
    } catch (IOException e) {
      return new Outcome.Failed("cannot delete conntrack entries: " + e.getMessage());
    }
  }

  /**
   * Counts the open connections by mark, excluding those that are closing.
   *
   * @param mark selects the connections whose mark matches in the bits of the mask
   */
  public static Map<Integer, Integer> countOpenByMark(int mark, int mask) throws IOException {
    Map<Integer, Integer> open = new HashMap<>();
    forEachEntry(
        markFilterRequest(GET, mark & mask, mask),
        entry -> {
          Map<Integer, byte[]> attributes = entry.attributes(FIXED_BYTES);
          byte[] entryMark = attributes.get(MARK);
          if (entryMark != null && !isClosing(attributes)) {
            open.merge(ByteBuffer.wrap(entryMark).getInt(), 1, Integer::sum);
          }
        });
    return open;
  }

  /** Deletes the UDP flows that match by their original destination and their mark. */
  public static void deleteUdpFlows(BiPredicate<InetSocketAddress, Integer> matches)
      throws IOException {
    try (NetlinkSocket socket = openSocket()) {
      forEachEntry(
          markFilterRequest(GET, 0, 0),
          entry -> {
            Map<Integer, byte[]> attributes = entry.attributes(FIXED_BYTES);
            byte[] tuple = attributes.getOrDefault(ORIGINAL, new byte[0]);
            int mark = ByteBuffer.wrap(attributes.getOrDefault(MARK, bigEndianBytes(0))).getInt();
            if (udpDestination(tuple).filter(it -> matches.test(it, mark)).isPresent()) {
              socket.send(
                  new NetlinkMessage.Body()
                      .bytes(entry.body()[0], 0, 0, 0)
                      .nestedAttribute(ORIGINAL, tuple)
                      .toMessage(DELETE, NetlinkMessage.REQUEST | NetlinkMessage.ACKNOWLEDGE));
              // An error only means that the flow has expired meanwhile.
              var _ = socket.receive();
            }
          });
    }
  }

  private static Optional<InetSocketAddress> udpDestination(byte[] tuple) throws IOException {
    Map<Integer, byte[]> parts = NetlinkMessage.attributes(tuple, 0);
    Map<Integer, byte[]> ip =
        NetlinkMessage.attributes(parts.getOrDefault(TUPLE_IP, new byte[0]), 0);
    Map<Integer, byte[]> transport =
        NetlinkMessage.attributes(parts.getOrDefault(TUPLE_TRANSPORT, new byte[0]), 0);
    byte[] address = ip.getOrDefault(IPV4_DESTINATION, ip.get(IPV6_DESTINATION));
    byte[] port = transport.get(DESTINATION_PORT);
    if (address == null
        || port == null
        || !Arrays.equals(transport.get(PROTOCOL_NUMBER), new byte[] {UDP})) {
      return Optional.empty();
    }
    int number = Short.toUnsignedInt(ByteBuffer.wrap(port).getShort());
    return Optional.of(new InetSocketAddress(InetAddress.getByAddress(address), number));
  }

  @FunctionalInterface
  private interface EntryConsumer {
    void accept(NetlinkMessage entry) throws IOException;
  }

  private static void forEachEntry(NetlinkMessage request, EntryConsumer consumer)
      throws IOException {
    try (NetlinkSocket socket = openSocket()) {
      socket.send(request.withFlagsAndSequence(NetlinkMessage.REQUEST | NetlinkMessage.DUMP, 1));
      while (true) {
        List<NetlinkMessage> messages = socket.receive();
        if (messages.isEmpty()) {
          throw new IOException("netlink request timed out after " + WAIT.toSeconds() + " s");
        }
        for (NetlinkMessage message : messages) {
          if (message.type() == NetlinkMessage.ERROR) {
            int errno = -message.fixedHeader(Integer.BYTES).getInt();
            throw new IOException(NativeCalls.errorText(errno));
          }
          if (message.type() == NetlinkMessage.DONE) {
            return;
          }
          consumer.accept(message);
        }
      }
    }
  }

  /** Returns whether a TCP connection is closing, from its first FIN on. */
  private static boolean isClosing(Map<Integer, byte[]> attributes) {
    byte[] protocol = attributes.getOrDefault(PROTOCOL, new byte[0]);
    byte[] tcp = NetlinkMessage.attributes(protocol, 0).getOrDefault(TCP, new byte[0]);
    byte[] state = NetlinkMessage.attributes(tcp, 0).getOrDefault(STATE, new byte[0]);
    return state.length == 1 && state[0] > ESTABLISHED;
  }

  private static NetlinkSocket openSocket() throws IOException {
    return NetlinkSocket.open(
        NetlinkSocket.NETLINK_NETFILTER, NetlinkSocket.NO_GROUPS, BUFFER_BYTES, WAIT);
  }

  /** Builds a request for both address families; conntrack uses network byte order. */
  static NetlinkMessage markFilterRequest(int type, int mark, int mask) {
    return new NetlinkMessage.Body()
        .bytes(0, 0, 0, 0)
        .attribute(MARK, bigEndianBytes(mark))
        .attribute(MARK_MASK, bigEndianBytes(mask))
        .toMessage(type, 0);
  }

  private static byte[] bigEndianBytes(int value) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(value).array();
  }
}
