package heartbeat4j.linux.address;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.MacAddress;
import heartbeat4j.linux.packet.ArpPacket;
import heartbeat4j.linux.packet.FrameSocket;
import heartbeat4j.linux.packet.NeighbourPacket;
import heartbeat4j.protocol.model.Durations;
import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;

/**
 * Detects whether another host has an address, without changing any neighbour cache: as in RFC 5227
 * for IPv4 and RFC 4862 for IPv6, but faster. The absence of a reply is no proof, because the owner
 * may be disconnected.
 */
public final class AddressProbe {
  /** Allows for one lost probe, and for another while a switch learns the port. */
  private static final int PROBES = 3;

  /** Replies are read after this many probes. */
  private static final int BURST = 64;

  private AddressProbe() {}

  /** The result of probing one address. */
  public sealed interface Answer {
    /** No host replied. */
    record Free() implements Answer {}

    /** The host with this MAC address uses the address. */
    record Taken(MacAddress mac) implements Answer {}

    /** The host with this MAC address is probing for the address too, and is about to use it. */
    record Contested(MacAddress mac) implements Answer {}

    /**
     * Probing failed.
     *
     * @param reason cause and remedy, for the log
     */
    record Failed(String reason) implements Answer {}
  }

  /** Returns the wait after each probe, given the total time. */
  static Duration waitPerProbe(Duration all) {
    return Durations.divide(all, PROBES);
  }

  /**
   * Sends up to three probes. Blocks a platform thread for three times the wait, or until a host
   * replies.
   *
   * @param own this host's MAC addresses, whose packets may be looped back
   */
  public static Answer probe(
      InterfaceState iface, InetAddress address, Set<MacAddress> own, Duration wait) {
    return probe(iface, Optional.empty(), address, own, wait);
  }

  /**
   * Probes for an address that may belong to another subnet.
   *
   * @param from a local IPv4 address on the interface; many hosts answer a request with a sender
   *     address for the addresses of all their interfaces
   */
  static Answer probe(
      InterfaceState iface,
      Optional<InetAddress> from,
      InetAddress address,
      Set<MacAddress> own,
      Duration wait) {
    return probe(iface, from, List.of(address), own, wait).get(address);
  }

  /** Probes for several addresses of one family in parallel. */
  static Map<InetAddress, Answer> probe(
      InterfaceState iface, List<InetAddress> addresses, Set<MacAddress> own, Duration wait) {
    return probe(iface, Optional.empty(), addresses, own, wait);
  }

  private static Map<InetAddress, Answer> probe(
      InterfaceState iface,
      Optional<InetAddress> from,
      List<InetAddress> addresses,
      Set<MacAddress> own,
      Duration wait) {
    check(wait.isPositive(), "a wait of %s", wait);
    Optional<String> unusableReason = interfaceUnusableReason(iface);
    if (addresses.isEmpty() || unusableReason.isPresent()) {
      return sameAnswerForAll(addresses, new Answer.Failed(unusableReason.orElse("")));
    }
    boolean v4 = isIpv4(addresses);
    int protocol = v4 ? ArpPacket.PROTOCOL : NeighbourPacket.PROTOCOL;
    try (FrameSocket socket = FrameSocket.open(iface, protocol)) {
      if (!v4) {
        // Otherwise, with multicast snooping, two hosts miss each other's probes.
        addresses.forEach(a -> socket.joinMulticastGroup(NeighbourPacket.probe(a).destination()));
      }
      Map<InetAddress, Answer> answers = new LinkedHashMap<>();
      for (int i = 0; i < PROBES && answers.size() < addresses.size(); i++) {
        sendProbeRound(socket, iface.mac().orElseThrow(), from, addresses, own, answers);
        collectReplies(socket, addresses, own, wait, answers);
      }
      addresses.forEach(address -> answers.putIfAbsent(address, new Answer.Free()));
      return answers;
    } catch (IOException e) {
      return sameAnswerForAll(addresses, new Answer.Failed(e.getMessage()));
    }
  }

  private static Optional<String> interfaceUnusableReason(InterfaceState iface) {
    if (iface.mac().isEmpty() || iface.loopback()) {
      return Optional.of(iface + " has no MAC address and cannot send probes");
    }
    return iface.carrier()
        ? Optional.empty()
        : Optional.of(iface + " is down or has no carrier; check the cable");
  }

  private static Map<InetAddress, Answer> sameAnswerForAll(
      List<InetAddress> addresses, Answer answer) {
    Map<InetAddress, Answer> all = new LinkedHashMap<>();
    addresses.forEach(address -> all.put(address, answer));
    return all;
  }

  /** Sends one round and reads replies meanwhile: the kernel queues only a few hundred packets. */
  private static void sendProbeRound(
      FrameSocket socket,
      MacAddress own,
      Optional<InetAddress> from,
      List<InetAddress> addresses,
      Set<MacAddress> localMacs,
      Map<InetAddress, Answer> answers)
      throws IOException {
    int sent = 0;
    for (InetAddress address : addresses) {
      if (!answers.containsKey(address)) {
        sendProbe(socket, own, from, address);
        sent++;
        if (sent % BURST == 0) {
          collectReplies(socket, addresses, localMacs, Duration.ofMillis(1), answers);
        }
      }
    }
  }

  private static void sendProbe(
      FrameSocket socket, MacAddress own, Optional<InetAddress> from, InetAddress address)
      throws IOException {
    if (address instanceof Inet4Address) {
      ArpPacket request =
          from.map(source -> ArpPacket.request(own, source, address))
              .orElseGet(() -> ArpPacket.probe(own, address));
      socket.send(MacAddress.BROADCAST, request.encode());
    } else {
      NeighbourPacket probe = NeighbourPacket.probe(address);
      socket.send(probe.destinationMac(), probe.encode());
    }
  }

  /** Collects replies until the wait is over or every address has one. */
  private static void collectReplies(
      FrameSocket socket,
      List<InetAddress> addresses,
      Set<MacAddress> own,
      Duration wait,
      Map<InetAddress, Answer> answers)
      throws IOException {
    long end = System.nanoTime() + wait.toNanos();
    for (long left = wait.toNanos();
        left > 0 && answers.size() < addresses.size();
        left = end - System.nanoTime()) {
      socket
          .receive(Duration.ofNanos(left))
          .filter(frame -> !own.contains(frame.from()))
          .flatMap(frame -> replyClassifier(frame, own, isIpv4(addresses)))
          .ifPresent(classify -> classifyReply(classify, addresses, answers));
    }
  }

  private static void classifyReply(
      Function<InetAddress, Optional<Answer>> classify,
      List<InetAddress> addresses,
      Map<InetAddress, Answer> answers) {
    for (InetAddress address : addresses) {
      classify.apply(address).ifPresent(answer -> answers.putIfAbsent(address, answer));
    }
  }

  private static boolean isIpv4(List<InetAddress> addresses) {
    return addresses.getFirst() instanceof Inet4Address;
  }

  /** Returns a function that evaluates the packet for an address; empty if it is not ARP or NDP. */
  private static Optional<Function<InetAddress, Optional<Answer>>> replyClassifier(
      FrameSocket.Frame frame, Set<MacAddress> own, boolean v4) {
    return v4
        ? ArpPacket.decode(frame.packet())
            .filter(arp -> !own.contains(arp.senderMac()))
            .map(arp -> address -> classifyReply(arp, address))
        : NeighbourPacket.decode(frame.packet())
            .map(message -> address -> classifyReply(message, frame.from(), address));
  }

  /** The sender of a request or a reply uses its sender address. */
  static Optional<Answer> classifyReply(ArpPacket arp, InetAddress address) {
    if (arp.senderAddress().equals(address)) {
      return Optional.of(new Answer.Taken(arp.senderMac()));
    }
    return arp.isProbeFor(address)
        ? Optional.of(new Answer.Contested(arp.senderMac()))
        : Optional.empty();
  }

  static Optional<Answer> classifyReply(
      NeighbourPacket message, MacAddress from, InetAddress address) {
    if (message.isAdvertisementFor(address) || message.source().equals(address)) {
      return Optional.of(new Answer.Taken(message.mac().orElse(from)));
    }
    return message.isProbeFor(address) ? Optional.of(new Answer.Contested(from)) : Optional.empty();
  }
}
