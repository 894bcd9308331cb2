package heartbeat4j.linux.address;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.MacAddress;
import heartbeat4j.linux.packet.ArpPacket;
import heartbeat4j.linux.packet.EchoRequest;
import heartbeat4j.linux.packet.FrameSocket;
import heartbeat4j.linux.packet.IcmpSocket;
import heartbeat4j.linux.packet.NeighbourPacket;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.Optional;

/**
 * Verifies that a neighbour sends its packets for a virtual IP to this host.
 *
 * <p>A neighbour's cache cannot be read, but it can be tested. The neighbour answers an echo
 * request from the virtual IP at the MAC address in its cache. If the reply arrives here, the cache
 * is correct and the switches forward it. (An ARP reply proves only the latter, because it goes to
 * the MAC address in the request.) For a host behind a router, the reply verifies the router's
 * cache.
 *
 * <p>A missing reply proves nothing, because many hosts ignore echo requests. So a second request
 * is sent from another local address: a neighbour that answers only that one has a stale entry. A
 * neighbour that answers neither gets an ARP request or neighbour solicitation, also from the other
 * address, because one from the virtual IP would update the entry under test.
 */
public final class NeighbourCheck {
  /** Allows for one lost request, and for another while a switch learns the port. */
  private static final int ROUNDS = 3;

  /** After this many unrelated replies in one wait, the expected reply counts as lost. */
  private static final int READS_MAX = 1000;

  private static final SecureRandom RANDOM = new SecureRandom();

  private NeighbourCheck() {}

  /** The result of checking one neighbour. */
  public sealed interface Answer {
    /** The neighbour sends packets for the address to this host; it replied after this time. */
    record Confirmed(Duration after) implements Answer {}

    /** The neighbour is reachable, but sends packets for the address elsewhere. */
    record Misdirected() implements Answer {}

    /** The neighbour is reachable but ignores echo requests, so its cache cannot be verified. */
    record Unproven() implements Answer {}

    /** The neighbour did not reply at all. */
    record Silent() implements Answer {}

    /**
     * The check failed.
     *
     * @param reason cause and remedy, for the log
     */
    record Failed(String reason) implements Answer {}
  }

  /**
   * Checks a neighbour. Blocks a platform thread for up to four times the wait.
   *
   * @param virtualIp the virtual IP that this host has acquired
   * @param otherAddress another local address in the same subnet; without one the result is never
   *     {@link Answer.Misdirected}
   */
  public static Answer verify(
      InterfaceState iface,
      InetAddress virtualIp,
      Optional<InetAddress> otherAddress,
      InetAddress neighbour,
      Duration wait) {
    check(wait.isPositive(), "a wait of %s", wait);
    check(
        virtualIp.getClass() == neighbour.getClass(),
        "%s and %s differ in address family",
        virtualIp.getHostAddress(),
        neighbour.getHostAddress());
    try {
      Optional<Answer> byEcho = verifyByPing(iface, virtualIp, otherAddress, neighbour, wait);
      return byEcho.isPresent()
          ? byEcho.get()
          : probeLinkLayer(iface, otherAddress.orElse(virtualIp), neighbour, wait);
    } catch (IOException e) {
      return new Answer.Failed(
          "cannot probe neighbour %s for %s: %s"
              .formatted(neighbour.getHostAddress(), virtualIp.getHostAddress(), e.getMessage()));
    }
  }

  private static Optional<Answer> verifyByPing(
      InterfaceState iface,
      InetAddress virtualIp,
      Optional<InetAddress> otherAddress,
      InetAddress neighbour,
      Duration wait)
      throws IOException {
    boolean answersOther = false;
    try (Pinger vipPinger = new Pinger(iface, virtualIp, neighbour);
        Pinger otherPinger = new Pinger(iface, otherAddress.orElse(virtualIp), neighbour)) {
      for (int i = 0; i < ROUNDS; i++) {
        long start = System.nanoTime();
        vipPinger.send(i);
        if (otherAddress.isPresent()) {
          otherPinger.send(i);
        }
        if (vipPinger.awaitReply(wait)) {
          Duration after = Duration.ofNanos(System.nanoTime() - start);
          return Optional.of(new Answer.Confirmed(after));
        }
        answersOther |= otherAddress.isPresent() && otherPinger.awaitReply(Duration.ZERO);
      }
    }
    return answersOther ? Optional.of(new Answer.Misdirected()) : Optional.empty();
  }

  /** Sends echo requests from one address to one host. */
  private static final class Pinger implements AutoCloseable {
    private final IcmpSocket socket;
    private final InetAddress to;
    private final long nonce = RANDOM.nextLong();
    private EchoRequest last;

    Pinger(InterfaceState iface, InetAddress from, InetAddress to) throws IOException {
      this.socket = IcmpSocket.openBoundTo(from, iface.index());
      this.to = to;
      this.last = EchoRequest.of(isIpv6(), nonce, 0);
    }

    private boolean isIpv6() {
      return !(to instanceof Inet4Address);
    }

    void send(int number) throws IOException {
      last = EchoRequest.of(isIpv6(), nonce, number);
      socket.send(to, last.message());
    }

    boolean awaitReply(Duration wait) throws IOException {
      long end = System.nanoTime() + wait.toNanos();
      for (int i = 0; i < READS_MAX; i++) {
        // Replies that are already queued are read even after the timeout.
        Duration left = Duration.ofNanos(end - System.nanoTime());
        Optional<IcmpSocket.Received> received = socket.receive(left);
        if (received.filter(r -> last.isAnsweredBy(r.message())).isPresent()) {
          return true;
        }
        if (received.isEmpty() && !left.isPositive()) {
          return false;
        }
      }
      return false;
    }

    @Override
    public void close() {
      socket.close();
    }
  }

  private static Answer probeLinkLayer(
      InterfaceState iface, InetAddress from, InetAddress neighbour, Duration wait)
      throws IOException {
    if (iface.mac().isEmpty() || iface.loopback()) {
      return new Answer.Silent();
    }
    boolean v4 = neighbour instanceof Inet4Address;
    int protocol = v4 ? ArpPacket.PROTOCOL : NeighbourPacket.PROTOCOL;
    try (FrameSocket socket = FrameSocket.open(iface, protocol)) {
      if (v4) {
        ArpPacket request = ArpPacket.request(iface.mac().get(), from, neighbour);
        socket.send(MacAddress.BROADCAST, request.encode());
      } else {
        NeighbourPacket request = NeighbourPacket.solicitation(iface.mac().get(), from, neighbour);
        socket.send(request.destinationMac(), request.encode());
      }
      return awaitReply(socket, neighbour, wait) ? new Answer.Unproven() : new Answer.Silent();
    }
  }

  private static boolean awaitReply(FrameSocket socket, InetAddress neighbour, Duration wait)
      throws IOException {
    long end = System.nanoTime() + wait.toNanos();
    for (long left = wait.toNanos(); left > 0; left = end - System.nanoTime()) {
      Optional<FrameSocket.Frame> frame = socket.receive(Duration.ofNanos(left));
      if (frame.filter(f -> comesFrom(neighbour, f.packet())).isPresent()) {
        return true;
      }
    }
    return false;
  }

  private static boolean comesFrom(InetAddress neighbour, byte[] packet) {
    return neighbour instanceof Inet4Address
        ? ArpPacket.decode(packet).filter(arp -> arp.senderAddress().equals(neighbour)).isPresent()
        : NeighbourPacket.decode(packet)
            .filter(message -> message.isAdvertisementFor(neighbour))
            .isPresent();
  }
}
