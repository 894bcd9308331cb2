package heartbeat4j.linux.packet;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import heartbeat4j.linux.NativeCallException;
import heartbeat4j.linux.NativeSocket;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.time.Duration;

/**
 * Captures the incoming and outgoing UDP packets for one port on one interface, including their IP
 * headers. It does not bind the port, so the port's owner still receives every packet. Not
 * thread-safe; needs Linux and CAP_NET_RAW.
 */
public final class PacketSocket implements AutoCloseable {
  private static final int AF_PACKET = 17;
  private static final int ETH_P_ALL = 3;
  private static final int SO_RCVBUF = 8;
  private static final int ADDRESS_BYTES = 20;

  /** Holds a burst of retransmissions; the kernel may grant less, and drops the overflow. */
  private static final int BUFFER_BYTES = 1 << 20;

  /** Longer than any IP packet. */
  private static final int PACKET_BYTES_MAX = 65_536;

  /** The receive timeout, which lets the reader do other work. */
  private static final Duration WAIT = Duration.ofMillis(500);

  private static final ValueLayout.OfShort NETWORK_SHORT =
      JAVA_SHORT.withOrder(ByteOrder.BIG_ENDIAN);

  private final Arena arena = Arena.ofShared();
  private final MemorySegment buffer = arena.allocate(PACKET_BYTES_MAX);
  private final NativeSocket socket;

  private PacketSocket(NativeSocket socket) {
    this.socket = socket;
  }

  /**
   * Opens a capture for one interface and one UDP port.
   *
   * @throws IOException with cause and remedy
   */
  public static PacketSocket open(int interfaceIndex, int port) throws IOException {
    NativeSocket socket = openSocket();
    try {
      attachFilterAndBind(socket, interfaceIndex, port);
      return new PacketSocket(socket);
    } catch (NativeCallException e) {
      socket.close();
      throw failureWithRemedy("listen on the interface", e);
    }
  }

  private static NativeSocket openSocket() throws IOException {
    try {
      // Protocol 0: nothing is received before the filter is in place.
      return NativeSocket.open(AF_PACKET, NativeSocket.DATAGRAM, 0);
    } catch (NativeCallException e) {
      throw failureWithRemedy("open a packet socket", e);
    }
  }

  private static void attachFilterAndBind(NativeSocket socket, int interfaceIndex, int port)
      throws NativeCallException {
    try (Arena arena = Arena.ofConfined()) {
      PacketFilter.attach(socket, UdpFilter.instructions(port));
      MemorySegment bufferBytes = arena.allocateFrom(JAVA_INT, BUFFER_BYTES);
      socket.setOption(NativeSocket.SOL_SOCKET, SO_RCVBUF, bufferBytes);
      socket.setReceiveTimeout(WAIT);
      MemorySegment address = arena.allocate(ADDRESS_BYTES, 4);
      address.set(JAVA_SHORT, 0, (short) AF_PACKET);
      address.set(NETWORK_SHORT, 2, (short) ETH_P_ALL);
      address.set(JAVA_INT, 4, interfaceIndex);
      socket.bind(address);
    }
  }

  /** Whether {@link #open} has failed because the process lacks CAP_NET_RAW. */
  public static boolean lacksPermission(IOException failure) {
    return failure.getCause() instanceof NativeCallException cause
        && cause.errno() == NativeCallException.EPERM;
  }

  private static IOException failureWithRemedy(String operation, NativeCallException cause) {
    String fix =
        cause.errno() == NativeCallException.EPERM
            ? "; start it as root, or with the capability CAP_NET_RAW"
            : "";
    return new IOException("cannot " + operation + ": " + cause.getMessage() + fix, cause);
  }

  /**
   * Waits up to half a second for the next packet.
   *
   * @return the packet including its IP header; empty on timeout
   * @throws IOException if the interface went down or was removed
   */
  public byte[] read() throws IOException {
    int length = socket.receive(buffer).orElse(0);
    return buffer.asSlice(0, length).toArray(JAVA_BYTE);
  }

  @Override
  public void close() {
    socket.close();
    arena.close();
  }
}
