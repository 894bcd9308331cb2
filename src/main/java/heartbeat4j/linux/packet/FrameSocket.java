package heartbeat4j.linux.packet;

import static heartbeat4j.linux.packet.PacketFilter.ALL_BYTES;
import static heartbeat4j.linux.packet.PacketFilter.JUMP_EQUAL;
import static heartbeat4j.linux.packet.PacketFilter.LOAD_BYTE;
import static heartbeat4j.linux.packet.PacketFilter.RETURN;
import static java.lang.foreign.ValueLayout.JAVA_BYTE;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_SHORT;

import heartbeat4j.linux.NativeCallException;
import heartbeat4j.linux.NativeSocket;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.MacAddress;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.linux.threads.WorkerPool;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.StandardProtocolFamily;
import java.nio.ByteOrder;
import java.nio.channels.DatagramChannel;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A packet socket for ARP or IPv6 neighbour discovery on one interface. It receives only incoming
 * packets. Not thread-safe; needs CAP_NET_RAW.
 */
public final class FrameSocket implements AutoCloseable {
  private static final int AF_PACKET = 17;
  private static final int ADDRESS_BYTES = 20;
  private static final int PROTOCOL_AT = 2;
  private static final int INTERFACE_AT = 4;
  private static final int MAC_LENGTH_AT = 11;
  private static final int MAC_AT = 12;

  /** Far more than ARP and NDP need; longer packets are truncated. */
  private static final int RECEIVE_BYTES = 2048;

  /** When this many sockets are queued for closing, the caller closes its socket itself. */
  private static final int CLOSING_MAX = 32;

  /** Closing a packet socket takes about 10 ms, which must not delay a takeover. */
  private static final WorkerPool CLOSER =
      Threads.serial("socket closer").withIdleTimeout(Duration.ofSeconds(1));

  private static final int ICMP_V6 = 58;

  /** A BPF program that passes only neighbour solicitations and advertisements. */
  private static final int[][] NEIGHBOUR_MESSAGES = {
    {LOAD_BYTE, 0, 0, 6},
    {JUMP_EQUAL, 0, 4, ICMP_V6},
    {LOAD_BYTE, 0, 0, 40},
    {JUMP_EQUAL, 1, 0, NeighbourPacket.SOLICITATION},
    {JUMP_EQUAL, 0, 1, NeighbourPacket.ADVERTISEMENT},
    {RETURN, 0, 0, ALL_BYTES},
    {RETURN, 0, 0, 0},
  };

  private static final ValueLayout.OfShort NETWORK_SHORT =
      JAVA_SHORT.withOrder(ByteOrder.BIG_ENDIAN);

  private final NativeSocket socket;
  private final int index;
  private final int protocol;

  /** Keeps the multicast memberships alive while it is open. */
  private Optional<DatagramChannel> membershipChannel = Optional.empty();

  /**
   * A packet without its Ethernet header.
   *
   * @param from the source MAC address of that header
   */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  public record Frame(MacAddress from, byte[] packet) {}

  private FrameSocket(NativeSocket socket, int index, int protocol) {
    this.socket = socket;
    this.index = index;
    this.protocol = protocol;
  }

  /**
   * Opens a socket for one protocol on one interface.
   *
   * @param protocol {@link ArpPacket#PROTOCOL} or {@link NeighbourPacket#PROTOCOL}
   * @throws IOException with cause and fix
   */
  public static FrameSocket open(InterfaceState iface, int protocol) throws IOException {
    try {
      // Protocol 0: nothing is received before the filter is in place.
      NativeSocket socket = NativeSocket.open(AF_PACKET, NativeSocket.DATAGRAM, 0);
      FrameSocket frames = new FrameSocket(socket, iface.index(), protocol);
      try {
        frames.bind();
        return frames;
      } catch (NativeCallException e) {
        frames.close();
        throw e;
      }
    } catch (NativeCallException e) {
      throw new IOException(describeOpenFailure(iface, e), e);
    }
  }

  /**
   * Tests whether this process may open a packet socket.
   *
   * @throws IOException with cause and remedy if it may not
   */
  public static void checkPermission() throws IOException {
    try {
      NativeSocket socket = NativeSocket.open(AF_PACKET, NativeSocket.DATAGRAM, 0);
      closeInBackground(socket);
    } catch (NativeCallException e) {
      throw new IOException(describeOpenFailure("any interface", e), e);
    }
  }

  private static String describeOpenFailure(Object iface, NativeCallException e) {
    String fix =
        switch (e.errno()) {
          case NativeCallException.EPERM ->
              "; start heartbeat as root, or with the capability CAP_NET_RAW";
          case NativeCallException.ENODEV -> "; see \"ip link\"";
          default -> "";
        };
    return "cannot open a packet socket on " + iface + ": " + e.getMessage() + fix;
  }

  private void bind() throws NativeCallException {
    if (protocol == NeighbourPacket.PROTOCOL) {
      PacketFilter.attach(socket, NEIGHBOUR_MESSAGES);
    }
    try (Arena local = Arena.ofConfined()) {
      socket.bind(linkLayerSockaddr(local, new MacAddress(0)));
    }
  }

  private MemorySegment linkLayerSockaddr(Arena local, MacAddress mac) {
    MemorySegment address = local.allocate(ADDRESS_BYTES, Integer.BYTES);
    address.set(JAVA_SHORT, 0, (short) AF_PACKET);
    address.set(NETWORK_SHORT, PROTOCOL_AT, (short) protocol);
    address.set(JAVA_INT, INTERFACE_AT, index);
    address.set(JAVA_BYTE, MAC_LENGTH_AT, (byte) MacAddress.BYTES);
    MemorySegment.copy(mac.bytes(), 0, address, JAVA_BYTE, MAC_AT, MacAddress.BYTES);
    return address;
  }

  /**
   * Joins an IPv6 multicast group, so that switches with MLD snooping forward its traffic. A packet
   * socket alone sends no membership reports.
   */
  public void joinMulticastGroup(InetAddress group) {
    try {
      if (membershipChannel.isEmpty()) {
        membershipChannel = Optional.of(DatagramChannel.open(StandardProtocolFamily.INET6));
      }
      membershipChannel.get().join(group, NetworkInterface.getByIndex(index));
    } catch (IOException _) {
      // Most switches flood the traffic anyway.
    }
  }

  /** Sends without blocking; fails if the buffer is full. */
  public void send(MacAddress to, byte[] packet) throws IOException {
    try (Arena local = Arena.ofConfined()) {
      socket.send(packet, NativeSocket.DO_NOT_WAIT, linkLayerSockaddr(local, to));
    }
  }

  /** Waits for the next packet; returns empty on timeout. */
  public Optional<Frame> receive(Duration timeout) throws IOException {
    if (!socket.awaitReadable(timeout.isNegative() ? Duration.ZERO : timeout)) {
      return Optional.empty();
    }
    try (Arena local = Arena.ofConfined()) {
      MemorySegment buffer = local.allocate(RECEIVE_BYTES);
      MemorySegment sender = local.allocate(ADDRESS_BYTES, Integer.BYTES);
      OptionalInt length = socket.receive(buffer, sender);
      if (length.isEmpty() || sender.get(JAVA_BYTE, MAC_LENGTH_AT) != MacAddress.BYTES) {
        return Optional.empty();
      }
      byte[] mac = sender.asSlice(MAC_AT, MacAddress.BYTES).toArray(JAVA_BYTE);
      byte[] packet = buffer.asSlice(0, length.getAsInt()).toArray(JAVA_BYTE);
      return Optional.of(new Frame(MacAddress.of(mac), packet));
    }
  }

  @Override
  public void close() {
    try {
      if (membershipChannel.isPresent()) {
        membershipChannel.get().close();
      }
    } catch (IOException _) {
      // The channel is closed even on failure.
    }
    closeInBackground(socket);
  }

  private static void closeInBackground(NativeSocket socket) {
    if (CLOSER.getQueue().size() >= CLOSING_MAX) {
      socket.close();
      return;
    }
    CLOSER.execute(socket::close);
    if (CLOSER.isStalled()) {
      CLOSER.runQueuedTasks();
    }
  }
}
