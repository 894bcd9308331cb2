package heartbeat4j.linux.packet;

import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;

import heartbeat4j.linux.NativeCallException;
import heartbeat4j.linux.NativeSocket;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.net.Inet6Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Arrays;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A raw socket for ICMP echo over IPv4 or IPv6. It receives the echo replies for all programs on
 * this host. One thread may send while another receives; call {@link #close} after both have
 * finished.
 */
public final class IcmpSocket implements AutoCloseable {
  private static final int IPPROTO_ICMP = 1;
  private static final int IPPROTO_ICMPV6 = 58;
  private static final int SOL_RAW = 255;
  private static final int FILTER = 1;
  private static final int ECHO_REPLY = 0;
  private static final int ECHO_REPLY_V6 = 129;
  private static final int NO_INTERFACE = 0;
  private static final int TIME_TO_LIVE_AT = 8;

  /** A longer packet is truncated, and then matches no request. */
  private static final int RECEIVE_BYTES = 4096;

  /** The default receive timeout, which lets the reader do other work. */
  private static final Duration WAIT = Duration.ofSeconds(1);

  /** The kernel treats a timeout of zero as infinite. */
  private static final Duration TIMEOUT_MIN = Duration.ofMillis(1);

  /**
   * An ICMP message without its IP header.
   *
   * @param from the sender
   * @param timeToLive the remaining TTL; 0 for IPv6, whose header is not delivered
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Received(InetAddress from, int timeToLive, byte[] message) {}

  private final NativeSocket socket;
  private final boolean v6;
  private final int index;

  private IcmpSocket(NativeSocket socket, boolean v6, int index) {
    this.socket = socket;
    this.v6 = v6;
    this.index = index;
  }

  /** Opens a socket that receives only echo replies; needs root or CAP_NET_RAW. */
  public static IcmpSocket open(boolean v6) throws IOException {
    return open(v6, NO_INTERFACE);
  }

  /**
   * Opens a socket that is bound to a local address.
   *
   * @param index the interface that scopes link-local IPv6 addresses
   */
  public static IcmpSocket openBoundTo(InetAddress localAddress, int index) throws IOException {
    IcmpSocket opened = open(localAddress instanceof Inet6Address, index);
    try (Arena arena = Arena.ofConfined()) {
      opened.socket.bind(SocketAddresses.of(arena, localAddress, index));
      return opened;
    } catch (NativeCallException e) {
      opened.close();
      throw e;
    }
  }

  private static IcmpSocket open(boolean v6, int index) throws IOException {
    NativeSocket socket =
        NativeSocket.open(
            v6 ? SocketAddresses.AF_INET6 : SocketAddresses.AF_INET,
            NativeSocket.RAW,
            v6 ? IPPROTO_ICMPV6 : IPPROTO_ICMP);
    try {
      socket.setReceiveTimeout(WAIT);
      acceptOnlyEchoReplies(socket, v6);
      return new IcmpSocket(socket, v6, index);
    } catch (IOException e) {
      socket.close();
      throw e;
    }
  }

  private static void acceptOnlyEchoReplies(NativeSocket socket, boolean v6) throws IOException {
    int words = v6 ? 8 : 1;
    int type = v6 ? ECHO_REPLY_V6 : ECHO_REPLY;
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment filter = arena.allocate(JAVA_INT, words);
      for (int i = 0; i < words; i++) {
        // A set bit blocks that message type.
        filter.setAtIndex(JAVA_INT, i, i == type / 32 ? ~(1 << type % 32) : -1);
      }
      socket.setOption(v6 ? IPPROTO_ICMPV6 : SOL_RAW, FILTER, filter);
    }
  }

  /** Sends without blocking; fails if the buffer is full. */
  public void send(InetAddress to, byte[] message) throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      socket.send(message, NativeSocket.DO_NOT_WAIT, SocketAddresses.of(arena, to, index));
    }
  }

  /** Sets the timeout, to at least a millisecond, and calls {@link #receive()}. */
  public Optional<Received> receive(Duration timeout) throws IOException {
    socket.setReceiveTimeout(timeout.compareTo(TIMEOUT_MIN) < 0 ? TIMEOUT_MIN : timeout);
    return receive();
  }

  /** Waits for a reply until the timeout, which is one second by default. */
  public Optional<Received> receive() throws IOException {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment bytes = arena.allocate(RECEIVE_BYTES);
      MemorySegment address = arena.allocate(SocketAddresses.V6_BYTES, 8);
      OptionalInt length = socket.receive(bytes, address);
      if (length.isEmpty()) {
        return Optional.empty();
      }
      byte[] packet = bytes.asSlice(0, length.getAsInt()).toArray(JAVA_BYTE);
      byte[] from =
          address.asSlice(SocketAddresses.addressOffset(v6), v6 ? 16 : 4).toArray(JAVA_BYTE);
      InetAddress sender = InetAddress.getByAddress(from);
      return Optional.of(
          v6 || packet.length <= TIME_TO_LIVE_AT
              ? new Received(sender, 0, packet)
              : new Received(sender, packet[TIME_TO_LIVE_AT] & 0xff, stripIpHeader(packet)));
    }
  }

  /** Strips the IP header, which a raw IPv4 socket delivers too. */
  private static byte[] stripIpHeader(byte[] packet) {
    int header = packet.length == 0 ? 0 : (packet[0] & 15) * 4;
    return Arrays.copyOfRange(packet, Math.min(header, packet.length), packet.length);
  }

  /** Must not be called while another call is in progress. */
  @Override
  public void close() {
    socket.close();
  }
}
