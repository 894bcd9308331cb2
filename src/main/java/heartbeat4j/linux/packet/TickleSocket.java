package heartbeat4j.linux.packet;

import heartbeat4j.linux.NativeCallException;
import heartbeat4j.linux.NativeSocket;
import heartbeat4j.linux.netlink.TcpConnection;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.ValueLayout;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.nio.ByteBuffer;

/**
 * Sends TCP segments with wrong sequence numbers from one local address. The remote host answers
 * with its true numbers, which this host's kernel resets if it does not have that connection. A
 * connection that both ends know is unharmed.
 */
public final class TickleSocket implements AutoCloseable {
  /** The flags of the segment. */
  public enum Kind {
    /** The tickle ACK, which every TCP answers. */
    ACK(0x10),
    /**
     * For a client behind a firewall that drops segments outside the window. Linux's connection
     * tracking passes this one, as a late repetition of the handshake.
     */
    SYN_ACK(0x12);

    private final byte flags;

    Kind(int flags) {
      this.flags = (byte) flags;
    }
  }

  /** The sender writes the IP header, and the socket receives nothing. */
  private static final int IPPROTO_RAW = 255;

  private static final byte TCP = 6;
  private static final byte HOP_LIMIT = 64;
  private static final short TCP_HEADER_BYTES = 20;
  private static final short WINDOW = 1024;
  private static final int CHECKSUM_AT = 16;
  private static final int SO_SNDBUFFORCE = 32;

  /** Segments for hosts that do not answer ARP occupy it for seconds. If it is full, sends fail. */
  private static final int BUFFER_BYTES = 1 << 23;

  private final NativeSocket socket;
  private final int index;

  private TickleSocket(NativeSocket socket, int index) {
    this.socket = socket;
    this.index = index;
  }

  /**
   * Opens a socket that is bound to the address, so that routing rules for that source apply.
   *
   * @param index the interface that scopes link-local IPv6 addresses
   */
  public static TickleSocket open(InetAddress localAddress, int index) throws IOException {
    NativeSocket socket =
        NativeSocket.open(SocketAddresses.familyOf(localAddress), NativeSocket.RAW, IPPROTO_RAW);
    try (Arena arena = Arena.ofConfined()) {
      socket.bind(SocketAddresses.of(arena, localAddress, index));
      socket.setOption(
          NativeSocket.SOL_SOCKET,
          SO_SNDBUFFORCE,
          arena.allocateFrom(ValueLayout.JAVA_INT, BUFFER_BYTES));
    } catch (NativeCallException e) {
      // Root in a user namespace may not force the size; the default one serves too.
      if (e.errno() != NativeCallException.EPERM) {
        socket.close();
        throw e;
      }
    }
    return new TickleSocket(socket, index);
  }

  /** Sends without blocking. */
  public void send(TcpConnection connection, Kind kind) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      socket.send(
          encode(connection, kind),
          NativeSocket.DO_NOT_WAIT,
          SocketAddresses.of(arena, connection.remote().getAddress(), index));
    }
  }

  /** The kernel adds the length, identification and checksum of an IPv4 header. */
  private static byte[] encode(TcpConnection connection, Kind kind) {
    byte[] from = connection.local().getAddress().getAddress();
    byte[] to = connection.remote().getAddress().getAddress();
    ByteBuffer segment =
        ByteBuffer.allocate(TCP_HEADER_BYTES)
            .putShort((short) connection.local().getPort())
            .putShort((short) connection.remote().getPort())
            .putLong(0) // the sequence and acknowledgement numbers
            .put((byte) ((TCP_HEADER_BYTES / 4) << 4))
            .put(kind.flags)
            .putShort(WINDOW);
    byte[] protocolAndLength = {0, TCP, 0, TCP_HEADER_BYTES};
    segment.putShort(
        CHECKSUM_AT, InternetChecksum.of(from, to, protocolAndLength, segment.array()));
    ByteBuffer packet;
    if (connection.local().getAddress() instanceof Inet6Address) {
      packet = ByteBuffer.allocate(40 + TCP_HEADER_BYTES).putInt(6 << 28);
      packet.putShort(TCP_HEADER_BYTES).put(TCP).put(HOP_LIMIT);
    } else {
      packet = ByteBuffer.allocate(20 + TCP_HEADER_BYTES).putLong(0x45L << 56);
      packet.put(HOP_LIMIT).put(TCP).putShort((short) 0);
    }
    return packet.put(from).put(to).put(segment.array()).array();
  }

  @Override
  public void close() {
    socket.close();
  }
}
