package heartbeat4j.linux.address;

import heartbeat4j.linux.netlink.AddressMessage;
import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.MacAddress;
import heartbeat4j.linux.netlink.Route;
import heartbeat4j.linux.packet.ArpPacket;
import heartbeat4j.linux.packet.FrameSocket;
import heartbeat4j.linux.packet.NeighbourPacket;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Durations;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Finds out whether a reply to a probe came from the address's owner, or from a switch or router
 * that replies on behalf of others: ARP suppression, proxy ARP, or a cloud fabric. An owner replies
 * to a probe sent to its MAC address, but neither to one sent to an unused MAC address nor for an
 * unused IP address.
 */
final class ProxyDetection {
  /**
   * The number of unicast probes. It exceeds that of the broadcast probes, because a live owner is
   * mistaken for a proxy if all of them are lost.
   */
  private static final int UNICAST_PROBES = 6;

  /** More than all earlier probes, so that an owner's late replies cannot answer every one. */
  private static final int DECOY_PROBES = 20;

  private static final Duration WAIT_MIN = Duration.ofMillis(50);

  /** Locally administered and arbitrary. */
  private static final MacAddress UNUSED_MAC = new MacAddress(0x0e68_346a_9d51L);

  private static final byte[] UNUSED_INTERFACE_ID = {0x0c, 0x68, 0x34, 0x6a, 0x5d, 0x51, 0x27};

  private static final int PING_ATTEMPTS = 3;

  /** The number of concurrent pings; further addresses are pinged when a thread is free. */
  private static final int PINGS_MAX = 32;

  private final NetworkSnapshot network;
  private final InterfaceState iface;
  private final Duration wait;

  /** Creates a detector; the wait is the time that a neighbour may take to reply. */
  ProxyDetection(NetworkSnapshot network, InterfaceState iface, Duration wait) {
    this.network = network;
    this.iface = iface;
    this.wait = Durations.longer(wait, WAIT_MIN);
  }

  /** Returns the addresses for which a proxy replied; all must be of one family. */
  Set<InetAddress> findProxied(Map<InetAddress, AddressProbe.Answer> answers) {
    Map<InetAddress, MacAddress> replies = new LinkedHashMap<>();
    answers.forEach((address, answer) -> {
      if (answer instanceof AddressProbe.Answer.Taken(MacAddress by)) {
        replies.put(address, by);
      }
    });
    if (replies.isEmpty()) {
      return Set.of();
    }
    boolean v4 = replies.keySet().iterator().next() instanceof Inet4Address;
    try (FrameSocket socket =
        FrameSocket.open(iface, v4 ? ArpPacket.PROTOCOL : NeighbourPacket.PROTOCOL)) {
      Set<InetAddress> proxied = new LinkedHashSet<>(replies.keySet());
      for (int i = 0; i < UNICAST_PROBES && !proxied.isEmpty(); i++) {
        for (InetAddress address : proxied) {
          sendProbe(socket, replies.get(address), address);
        }
        proxied.removeAll(collectAnsweredAddresses(socket, proxied, proxied.size(), _ -> true));
      }
      Map<MacAddress, Boolean> indiscriminate = new LinkedHashMap<>();
      replies.keySet().removeAll(proxied);
      for (Map.Entry<InetAddress, MacAddress> reply : replies.entrySet()) {
        MacAddress mac = reply.getValue();
        if (!indiscriminate.containsKey(mac)) {
          indiscriminate.put(mac, answersDecoyProbes(socket, mac, reply.getKey()));
        }
        if (indiscriminate.get(mac)) {
          proxied.add(reply.getKey());
        }
      }
      return Collections.unmodifiableSet(proxied);
    } catch (IOException _) {
      // Without evidence to the contrary a reply is the owner's.
      return Set.of();
    }
  }

  private boolean answersDecoyProbes(FrameSocket socket, MacAddress mac, InetAddress address)
      throws IOException {
    Optional<InetAddress> unused = unusedAddressNear(address);
    Set<InetAddress> decoys = new HashSet<>(Set.of(address));
    unused.ifPresent(decoys::add);
    for (int i = 0; i < DECOY_PROBES; i++) {
      sendProbe(socket, UNUSED_MAC, address);
      if (unused.isPresent()) {
        sendProbe(socket, mac, unused.get());
      }
      if (collectAnsweredAddresses(socket, decoys, 1, mac::equals).isEmpty()) {
        return false;
      }
    }
    return true;
  }

  /** Returns the subnet's network address for IPv4, an arbitrary one in the same /64 for IPv6. */
  private Optional<InetAddress> unusedAddressNear(InetAddress address) {
    byte[] bytes = address.getAddress();
    if (address instanceof Inet4Address) {
      int prefix =
          network.addresses().stream()
              .filter(it -> it.isIpv4() && it.index() == iface.index())
              .filter(it -> new Route(it.address(), it.prefix(), it.index()).covers(address))
              .mapToInt(InterfaceAddress::prefix)
              .min()
              .orElse(Integer.SIZE);
      if (prefix >= Integer.SIZE - 1) {
        return Optional.empty();
      }
      for (int bit = prefix; bit < Integer.SIZE; bit++) {
        bytes[bit / Byte.SIZE] &= (byte) ~(0x80 >> (bit % Byte.SIZE));
      }
    } else {
      int length = UNUSED_INTERFACE_ID.length;
      System.arraycopy(UNUSED_INTERFACE_ID, 0, bytes, bytes.length - length, length);
    }
    return Optional.of(AddressMessage.toInetAddress(bytes)).filter(it -> !it.equals(address));
  }

  private void sendProbe(FrameSocket socket, MacAddress to, InetAddress address)
      throws IOException {
    socket.send(
        to,
        address instanceof Inet4Address
            ? ArpPacket.probe(iface.mac().orElseThrow(), address).encode()
            : NeighbourPacket.probe(address).encode());
  }

  /** Returns the addresses that get a reply, as soon as there are enough. */
  private Set<InetAddress> collectAnsweredAddresses(
      FrameSocket socket, Set<InetAddress> addresses, int enough, Predicate<MacAddress> from)
      throws IOException {
    Set<InetAddress> answered = new HashSet<>();
    long end = System.nanoTime() + wait.toNanos();
    for (long left = wait.toNanos();
        left > 0 && answered.size() < enough;
        left = end - System.nanoTime()) {
      socket
          .receive(Duration.ofNanos(left))
          .flatMap(frame -> claimedAddress(frame, from))
          .filter(addresses::contains)
          .ifPresent(answered::add);
    }
    return answered;
  }

  private static Optional<InetAddress> claimedAddress(
      FrameSocket.Frame frame, Predicate<MacAddress> from) {
    Optional<ArpPacket> arp = ArpPacket.decode(frame.packet());
    if (arp.isPresent()) {
      return arp.filter(it -> it.operation() == ArpPacket.REPLY && from.test(it.senderMac()))
          .map(ArpPacket::senderAddress);
    }
    return NeighbourPacket.decode(frame.packet())
        .filter(
            it -> it.isAdvertisementFor(it.target()) && from.test(it.mac().orElse(frame.from())))
        .map(NeighbourPacket::target);
  }

  /** Returns the addresses that answer ping, which is the only sign of an owner behind a proxy. */
  Set<InetAddress> findReachable(Set<InetAddress> addresses) {
    Set<InetAddress> remote = new LinkedHashSet<>(addresses);
    network.addresses().forEach(local -> remote.remove(local.address()));
    Set<InetAddress> reached = ConcurrentHashMap.newKeySet();
    List<Runnable> pings = new ArrayList<>();
    for (InetAddress address : remote) {
      pings.add(() -> {
        if (IntStream.range(0, PING_ATTEMPTS).anyMatch(_ -> answersPing(address))) {
          reached.add(address);
        }
      });
    }
    Threads.runAll("address ping", PINGS_MAX, pings);
    return reached;
  }

  private boolean answersPing(InetAddress address) {
    try {
      return address.isReachable((int) wait.toMillis());
    } catch (IOException _) {
      return false;
    }
  }
}
