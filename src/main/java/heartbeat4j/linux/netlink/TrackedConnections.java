package heartbeat4j.linux.netlink;

import heartbeat4j.linux.NativeCalls;
import heartbeat4j.linux.Outcome;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiPredicate;

/** Lists, counts and deletes conntrack entries. */
public final class TrackedConnections {
  private static final int GET = (1 << 8) | 1;
  private static final int DELETE = (1 << 8) | 2;
  private static final int FIXED_BYTES = 4;
  private static final int ORIGINAL = 1;
  private static final int REPLY = 2;
  private static final int STATUS = 3;
  private static final int STATUS_MASK = 26;

  /** IPS_SEEN_REPLY and IPS_DST_NAT. */
  private static final int ANSWERED_AND_TRANSLATED = 1 << 1 | 1 << 5;

  private static final int TUPLE_IP = 1;
  private static final int TUPLE_TRANSPORT = 2;
  private static final int IPV4_SOURCE = 1;
  private static final int IPV4_DESTINATION = 2;
  private static final int IPV6_SOURCE = 3;
  private static final int IPV6_DESTINATION = 4;
  private static final int PROTOCOL_NUMBER = 1;
  private static final int SOURCE_PORT = 2;
  private static final int DESTINATION_PORT = 3;
  private static final byte IPPROTO_TCP = 6;
  private static final byte UDP = 17;
  private static final int PROTOCOL = 4;
  private static final int TCP = 1;
  private static final int STATE = 1;
  private static final int ESTABLISHED = 3;

  /** One end has closed its direction, and may still wait for an answer. */
  private static final int CLOSE_WAIT = 5;

  private static final int MARK = 8;
  private static final int MARK_MASK = 21;
  private static final Duration WAIT = Duration.ofSeconds(5);
  private static final int BUFFER_BYTES = 1 << 16;
  private static final Path ENTRY_COUNT = Path.of("/proc/sys/net/netfilter/nf_conntrack_count");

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
      int errno = socket.execute(markFilterRequest(DELETE, mark & mask, mask));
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
          if (entryMark != null && tcpState(attributes) <= ESTABLISHED) {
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
            if (parseTuple(attributes, ORIGINAL, UDP)
                .filter(it -> matches.test(it.destination(), mark))
                .isPresent()) {
              // An error only means that the flow has expired meanwhile.
              var _ =
                  socket.execute(
                      new NetlinkMessage.Body()
                          .bytes(entry.body()[0], 0, 0, 0)
                          .nestedAttribute(ORIGINAL, tuple)
                          .toMessage(DELETE, 0));
            }
          });
    }
  }

  /** Receives a connection whose destination has been translated. */
  @FunctionalInterface
  public interface TranslationConsumer {
    /**
     * Receives one connection.
     *
     * @param connection its local end is the destination before the translation
     * @param target the destination after the translation
     */
    void accept(TcpConnection connection, InetAddress target) throws IOException;
  }

  /** Reports the open TCP connections whose destination has been translated by DNAT. */
  public static void forEachTranslatedTcp(TranslationConsumer consumer) throws IOException {
    // A request would load the kernel's module, and search its large table even if that is empty.
    if (!Files.exists(ENTRY_COUNT) || Files.readAllLines(ENTRY_COUNT).equals(List.of("0"))) {
      return;
    }
    // Kernels before 5.15 ignore this filter.
    NetlinkMessage request =
        new NetlinkMessage.Body()
            .bytes(0, 0, 0, 0)
            .attribute(STATUS, bigEndianBytes(ANSWERED_AND_TRANSLATED))
            .attribute(STATUS_MASK, bigEndianBytes(ANSWERED_AND_TRANSLATED))
            .toMessage(GET, 0);
    forEachEntry(
        request,
        entry -> {
          Map<Integer, byte[]> attributes = entry.attributes(FIXED_BYTES);
          int status = ByteBuffer.wrap(attributes.getOrDefault(STATUS, bigEndianBytes(0))).getInt();
          if ((status & ANSWERED_AND_TRANSLATED) != ANSWERED_AND_TRANSLATED
              || tcpState(attributes) > CLOSE_WAIT) {
            return;
          }
          Optional<Tuple> original = parseTuple(attributes, ORIGINAL, IPPROTO_TCP);
          Optional<Tuple> reply = parseTuple(attributes, REPLY, IPPROTO_TCP);
          if (original.isPresent() && reply.isPresent()) {
            consumer.accept(
                new TcpConnection(original.get().destination(), original.get().source()),
                reply.get().source().getAddress());
          }
        });
  }

  private record Tuple(InetSocketAddress source, InetSocketAddress destination) {}

  /** The addresses of one direction of an entry; empty if the entry has another protocol. */
  private static Optional<Tuple> parseTuple(
      Map<Integer, byte[]> attributes, int direction, byte protocol) throws IOException {
    Map<Integer, byte[]> parts = nested(attributes, direction);
    Map<Integer, byte[]> ip = nested(parts, TUPLE_IP);
    Map<Integer, byte[]> transport = nested(parts, TUPLE_TRANSPORT);
    if (!Arrays.equals(transport.get(PROTOCOL_NUMBER), new byte[] {protocol})) {
      return Optional.empty();
    }
    return Optional.of(
        new Tuple(
            toSocketAddress(
                ip.getOrDefault(IPV4_SOURCE, ip.get(IPV6_SOURCE)), transport.get(SOURCE_PORT)),
            toSocketAddress(
                ip.getOrDefault(IPV4_DESTINATION, ip.get(IPV6_DESTINATION)),
                transport.get(DESTINATION_PORT))));
  }

  private static InetSocketAddress toSocketAddress(byte[] address, byte[] port) throws IOException {
    return new InetSocketAddress(
        InetAddress.getByAddress(address), ByteBuffer.wrap(port).getChar());
  }

  private static Map<Integer, byte[]> nested(Map<Integer, byte[]> attributes, int type) {
    return NetlinkMessage.attributes(attributes.getOrDefault(type, new byte[0]), 0);
  }

  private static void forEachEntry(NetlinkMessage request, NetlinkSocket.EntryConsumer consumer)
      throws IOException {
    try (NetlinkSocket socket = openSocket()) {
      socket.dump(request, consumer);
    }
  }

  /** The states are numbered from the handshake to the close; other protocols have 0. */
  private static int tcpState(Map<Integer, byte[]> attributes) {
    byte[] state = nested(nested(attributes, PROTOCOL), TCP).getOrDefault(STATE, new byte[0]);
    return state.length == 1 ? state[0] : 0;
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
