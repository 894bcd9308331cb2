package heartbeat4j.linux.netlink;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import heartbeat4j.linux.NativeCallException;
import heartbeat4j.linux.NativeCalls;
import heartbeat4j.linux.NativeSocket;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;

/**
 * A socket that exchanges netlink messages with the kernel. It belongs to the network namespace of
 * the thread that opens it.
 */
final class NetlinkSocket implements AutoCloseable {
  static final int NO_GROUPS = 0;
  static final int GROUP_INTERFACES = 0x1;
  static final int GROUP_IPV4_ADDRESSES = 0x10;
  static final int GROUP_IPV6_ADDRESSES = 0x100;

  private static final int AF_NETLINK = 16;
  private static final int NETLINK_ROUTE = 0;
  static final int NETLINK_NETFILTER = 12;
  private static final int SOL_NETLINK = 270;
  private static final int SHORT_ERRORS = 10;
  private static final int ERROR_TEXTS = 11;
  private static final int SO_RCVBUF = 8;
  private static final int SO_RCVBUFFORCE = 33;
  private static final int ADDRESS_BYTES = 12;
  private static final int SENDER_AT = 4;
  private static final int GROUPS_AT = 8;

  /** The kernel fills 32 KiB at most. */
  private static final int RECEIVE_BYTES = 1 << 16;

  private final NativeSocket socket;

  private NetlinkSocket(NativeSocket socket) {
    this.socket = socket;
  }

  /**
   * Opens an rtnetlink socket.
   *
   * @param groups the multicast groups to subscribe to
   * @param bufferBytes the receive buffer size; an overflow drops messages and reports ENOBUFS
   * @param timeout the timeout of {@link #receive}
   */
  static NetlinkSocket open(int groups, int bufferBytes, Duration timeout)
      throws NativeCallException {
    return open(NETLINK_ROUTE, groups, bufferBytes, timeout);
  }

  /**
   * Opens a socket for any netlink protocol.
   *
   * @param protocol the kernel subsystem
   */
  static NetlinkSocket open(int protocol, int groups, int bufferBytes, Duration timeout)
      throws NativeCallException {
    NativeSocket socket = NativeSocket.open(AF_NETLINK, NativeSocket.RAW, protocol);
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment enabled = arena.allocateFrom(JAVA_INT, 1);
      trySetOption(socket, SHORT_ERRORS, enabled);
      trySetOption(socket, ERROR_TEXTS, enabled);
      setBufferSize(socket, arena.allocateFrom(JAVA_INT, bufferBytes));
      socket.setReceiveTimeout(timeout);
      socket.bind(toSockaddr(arena, groups));
      return new NetlinkSocket(socket);
    } catch (NativeCallException e) {
      socket.close();
      throw e;
    }
  }

  /**
   * Sets an option that improves error messages. Older kernels work without it.
   *
   * @return false if the kernel does not support the option
   */
  static boolean trySetOption(NativeSocket socket, int option, MemorySegment enabled) {
    try {
      socket.setOption(SOL_NETLINK, option, enabled);
      return true;
    } catch (NativeCallException _) {
      return false;
    }
  }

  private static void setBufferSize(NativeSocket socket, MemorySegment size)
      throws NativeCallException {
    try {
      // With CAP_NET_ADMIN the size may exceed net.core.rmem_max.
      socket.setOption(NativeSocket.SOL_SOCKET, SO_RCVBUFFORCE, size);
    } catch (NativeCallException e) {
      if (e.errno() != NativeCallException.EPERM) {
        throw e;
      }
      socket.setOption(NativeSocket.SOL_SOCKET, SO_RCVBUF, size);
    }
  }

  void send(NetlinkMessage message) throws NativeCallException {
    try (Arena arena = Arena.ofConfined()) {
      socket.send(message.encode(), 0, toSockaddr(arena, NO_GROUPS));
    }
  }

  /** Sends a request, and returns the error number of its acknowledgement; 0 is success. */
  int execute(NetlinkMessage request) throws IOException {
    send(request.withFlagsAndSequence(NetlinkMessage.REQUEST | NetlinkMessage.ACKNOWLEDGE, 1));
    return errnoOf(receiveInTime().getFirst());
  }

  /** Receives the entries of a dump. */
  @FunctionalInterface
  interface EntryConsumer {
    void accept(NetlinkMessage entry) throws IOException;
  }

  /** Requests a list, and passes on each entry as it arrives, so that the list may be long. */
  void dump(NetlinkMessage request, EntryConsumer consumer) throws IOException {
    send(request.withFlagsAndSequence(NetlinkMessage.REQUEST | NetlinkMessage.DUMP, 1));
    while (true) {
      for (NetlinkMessage message : receiveInTime()) {
        if (message.type() != NetlinkMessage.ERROR && message.type() != NetlinkMessage.DONE) {
          consumer.accept(message);
        } else if (errnoOf(message) > 0) {
          throw new IOException(NativeCalls.errorText(errnoOf(message)));
        } else {
          return;
        }
      }
    }
  }

  private List<NetlinkMessage> receiveInTime() throws IOException {
    List<NetlinkMessage> messages = receive();
    if (messages.isEmpty()) {
      throw new IOException("the kernel has not answered a netlink request in time");
    }
    return messages;
  }

  private static int errnoOf(NetlinkMessage answer) {
    return -answer.fixedHeader(Integer.BYTES).getInt();
  }

  /** The port ID is 0: a message goes to the kernel, and bind lets the kernel choose one. */
  private static MemorySegment toSockaddr(Arena arena, int groups) {
    MemorySegment address = arena.allocate(ADDRESS_BYTES, Long.BYTES);
    address.set(JAVA_SHORT, 0, (short) AF_NETLINK);
    address.set(JAVA_INT, GROUPS_AT, groups);
    return address;
  }

  /** Whether {@link #receive} would return or throw at once. */
  boolean isReadable() throws NativeCallException {
    return socket.awaitReadable(Duration.ZERO);
  }

  /** Returns the messages of the next datagram; none on timeout. */
  List<NetlinkMessage> receive() throws NativeCallException {
    // Not one shared arena for the socket, because closing that interrupts every thread.
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment buffer = arena.allocate(RECEIVE_BYTES, Long.BYTES);
      MemorySegment sender = arena.allocate(ADDRESS_BYTES, Long.BYTES);
      OptionalInt length = socket.receive(buffer, sender);
      // Other processes can send to this socket too; accept only the kernel's messages.
      if (length.isEmpty() || sender.get(JAVA_INT, SENDER_AT) != 0) {
        return List.of();
      }
      return NetlinkMessage.splitDatagram(buffer.asSlice(0, length.getAsInt()).toArray(JAVA_BYTE));
    }
  }

  @Override
  public void close() {
    socket.close();
  }
}
