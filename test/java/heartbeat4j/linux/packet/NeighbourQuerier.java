package heartbeat4j.linux.packet;

import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.MacAddress;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Optional;

/**
 * Finds the hosts that have an address, by ARP request or neighbour solicitation. Unlike {@code
 * AddressProbe}, it uses a sender address, so that no host mistakes it for a competing probe.
 */
public final class NeighbourQuerier implements AutoCloseable {
  private final FrameSocket socket;
  private final MacAddress ownMac;
  private final InetAddress from;
  private final InetAddress address;

  /** A packet in which a host claims the address. */
  public sealed interface AddressClaim {
    /** The MAC address of that host. */
    MacAddress mac();

    /** A reply to our request. */
    record Answer(MacAddress mac) implements AddressClaim {}

    /** A gratuitous ARP or an unsolicited neighbour advertisement. */
    record Announcement(MacAddress mac) implements AddressClaim {}
  }

  private NeighbourQuerier(
      FrameSocket socket, MacAddress ownMac, InetAddress from, InetAddress address) {
    this.socket = socket;
    this.ownMac = ownMac;
    this.from = from;
    this.address = address;
  }

  /**
   * For the network of the calling thread.
   *
   * @param from an address that no host has
   */
  public static NeighbourQuerier open(InterfaceState on, InetAddress from, InetAddress address)
      throws IOException {
    int protocol = address instanceof Inet4Address ? ArpPacket.PROTOCOL : NeighbourPacket.PROTOCOL;
    return new NeighbourQuerier(
        FrameSocket.open(on, protocol), on.mac().orElseThrow(), from, address);
  }

  public void sendRequest() throws IOException {
    if (address instanceof Inet4Address) {
      socket.send(MacAddress.BROADCAST, ArpPacket.request(ownMac, from, address).encode());
    } else {
      NeighbourPacket solicitation = NeighbourPacket.solicitation(ownMac, from, address);
      socket.send(solicitation.destinationMac(), solicitation.encode());
    }
  }

  /** Waits for the next claim; returns empty on timeout. */
  public Optional<AddressClaim> receive(Duration limit) throws IOException {
    long end = System.nanoTime() + limit.toNanos();
    for (long left = limit.toNanos(); left > 0; left = end - System.nanoTime()) {
      Optional<AddressClaim> claim = socket.receive(Duration.ofNanos(left)).flatMap(this::toClaim);
      if (claim.isPresent()) {
        return claim;
      }
    }
    return Optional.empty();
  }

  private Optional<AddressClaim> toClaim(FrameSocket.Frame frame) {
    return address instanceof Inet4Address
        ? ArpPacket.decode(frame.packet()).flatMap(this::toClaim)
        : NeighbourPacket.decode(frame.packet()).flatMap(m -> toClaim(m, frame.from()));
  }

  private Optional<AddressClaim> toClaim(ArpPacket arp) {
    if (!arp.senderAddress().equals(address)) {
      return Optional.empty();
    }
    if (arp.operation() == ArpPacket.REPLY && arp.targetMac().equals(ownMac)) {
      return Optional.of(new AddressClaim.Answer(arp.senderMac()));
    }
    // Any other packet belongs to the owner's ARP exchange with another host.
    return arp.targetAddress().equals(address)
        ? Optional.of(new AddressClaim.Announcement(arp.senderMac()))
        : Optional.empty();
  }

  private Optional<AddressClaim> toClaim(NeighbourPacket message, MacAddress sender) {
    if (!message.isAdvertisementFor(address)) {
      return Optional.empty();
    }
    MacAddress mac = message.mac().orElse(sender);
    return Optional.of(
        message.destination().equals(from)
            ? new AddressClaim.Answer(mac)
            : new AddressClaim.Announcement(mac));
  }

  @Override
  public void close() {
    socket.close();
  }
}
