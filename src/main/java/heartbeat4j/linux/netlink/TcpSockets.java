package heartbeat4j.linux.netlink;

import heartbeat4j.linux.NativeCallException;
import heartbeat4j.linux.NativeCalls;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.util.Arrays;
import java.util.Set;
import java.util.function.Consumer;

/** Lists and resets this host's TCP sockets; see sock_diag(7). */
public final class TcpSockets {
  private static final int NETLINK_SOCK_DIAG = 4;

  /** TCPDIAG_GETSOCK, which lists IPv4 and IPv6 in one pass over the kernel's large table. */
  private static final int LIST = 18;

  private static final int DESTROY = 21;
  private static final int AF_INET = 2;
  private static final int IPPROTO_TCP = 6;

  /** ESTABLISHED, FIN_WAIT1, CLOSE_WAIT and LAST_ACK: the remote host may still wait for data. */
  private static final int OPEN_STATES = 1 << 1 | 1 << 4 | 1 << 8 | 1 << 9;

  // The position and size of inet_diag_sockid in a reply, and the positions of its fields.
  private static final int ID_AT = 4;
  private static final int ID_BYTES = 48;
  private static final int LOCAL_PORT_AT = 4;
  private static final int REMOTE_PORT_AT = 6;
  private static final int LOCAL_ADDRESS_AT = 8;
  private static final int REMOTE_ADDRESS_AT = 24;

  private static final int BUFFER_BYTES = 1 << 16;
  private static final Duration WAIT = Duration.ofSeconds(5);

  private TcpSockets() {}

  /** Reports the open connections. A socket on {@code ::} reports an IPv4 client as IPv4. */
  public static void forEachOpen(Consumer<TcpConnection> consumer) throws IOException {
    try (NetlinkSocket socket = openSocket()) {
      socket.dump(listRequest(), entry -> consumer.accept(parse(entry.body())));
    }
  }

  /**
   * Resets the open connections of these local addresses, so that their programs get an error.
   *
   * @return their number
   * @throws IOException also if the kernel was built without CONFIG_INET_DIAG_DESTROY
   */
  public static int reset(Set<InetAddress> localAddresses) throws IOException {
    int[] count = {0};
    try (NetlinkSocket list = openSocket();
        NetlinkSocket requests = openSocket()) {
      list.dump(
          listRequest(),
          entry -> {
            if (localAddresses.contains(parse(entry.body()).local().getAddress())
                && destroy(requests, entry.body())) {
              count[0]++;
            }
          });
    }
    return count[0];
  }

  /** Returns false if the socket has been closed meanwhile. */
  private static boolean destroy(NetlinkSocket socket, byte[] entry) throws IOException {
    int errno =
        socket.execute(
            new NetlinkMessage.Body()
                .bytes(entry[0], IPPROTO_TCP, 0, 0)
                .int32(OPEN_STATES)
                .bytes(Arrays.copyOfRange(entry, ID_AT, ID_AT + ID_BYTES))
                .toMessage(DESTROY, 0));
    if (errno != 0 && errno != NativeCallException.ENOENT) {
      throw new IOException(NativeCalls.errorText(errno));
    }
    return errno == 0;
  }

  /** An inet_diag_req that selects by state only. */
  private static NetlinkMessage listRequest() {
    return new NetlinkMessage.Body()
        .bytes(new byte[ID_AT + ID_BYTES])
        .int32(OPEN_STATES)
        .int32(0)
        .toMessage(LIST, 0);
  }

  private static TcpConnection parse(byte[] entry) throws UnknownHostException {
    return new TcpConnection(
        parseEnd(entry, LOCAL_ADDRESS_AT, LOCAL_PORT_AT),
        parseEnd(entry, REMOTE_ADDRESS_AT, REMOTE_PORT_AT));
  }

  private static InetSocketAddress parseEnd(byte[] entry, int addressAt, int portAt)
      throws UnknownHostException {
    byte[] address =
        Arrays.copyOfRange(entry, addressAt, addressAt + (entry[0] == AF_INET ? 4 : 16));
    int port = (entry[portAt] & 0xff) << Byte.SIZE | (entry[portAt + 1] & 0xff);
    return new InetSocketAddress(InetAddress.getByAddress(address), port);
  }

  private static NetlinkSocket openSocket() throws IOException {
    return NetlinkSocket.open(NETLINK_SOCK_DIAG, NetlinkSocket.NO_GROUPS, BUFFER_BYTES, WAIT);
  }
}
