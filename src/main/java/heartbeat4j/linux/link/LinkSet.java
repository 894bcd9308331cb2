package heartbeat4j.linux.link;

import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.LongSupplier;

/**
 * All heartbeat links of this node. Every packet is sent on each link, and a failed link never
 * delays the others.
 */
public final class LinkSet implements AutoCloseable {
  /** A link that was not open after the first attempt. */
  public record Unopened(Link link, LinkFailure failure) {}

  private final List<Link> links;

  /**
   * Creates the links without opening them.
   *
   * @param media in the order of ha.cf; a line given twice counts once
   * @param storedPeers further destinations of a unicast link while one of its names is unresolved
   * @param clock the time for {@link Datagram#arrivedNanos}
   */
  public LinkSet(
      List<Medium> media,
      List<InetAddress> storedPeers,
      Devices devices,
      LinkListener listener,
      LongSupplier clock) {
    Map<List<Object>, List<Medium>> grouped = new LinkedHashMap<>();
    for (Medium medium : new LinkedHashSet<>(media)) {
      grouped.computeIfAbsent(socketSharingKey(medium), _ -> new ArrayList<>()).add(medium);
    }
    links =
        grouped.values().stream()
            .map(m -> new Link(m, storedPeers, devices, listener, clock))
            .toList();
  }

  /** Media with the same key share sockets; separate sockets would each miss packets. */
  private static List<Object> socketSharingKey(Medium medium) {
    return switch (medium) {
      case Medium.Ucast ucast -> List.of(ucast.interfaceName(), ucast.port(), ucast.family());
      case Medium.Bcast bcast -> List.of(bcast);
      case Medium.Mcast mcast -> List.of(mcast);
    };
  }

  /**
   * Tries to open every link once, notifies the listener, and keeps retrying in the background. The
   * daemon refuses to start on a failure that is {@link LinkFailure.Kind#isFatalAtStart}.
   *
   * @return the links that failed to open, fully or in part
   */
  public List<Unopened> start() {
    List<Unopened> unopened = new ArrayList<>();
    for (Link link : links) {
      Optional<LinkFailure> failure = link.start();
      failure.ifPresent(f -> unopened.add(new Unopened(link, f)));
    }
    return unopened;
  }

  /**
   * Reports that an interface or one of its addresses has changed. After the first call the links
   * rely on further ones, and poll their interfaces less often.
   */
  public void onNetworkChanged() {
    links.forEach(Link::onNetworkChanged);
  }

  public List<Link> links() {
    return links;
  }

  /**
   * Hands the packet to every link and returns at once. A link that is not open drops it.
   *
   * @param packet must not be modified afterwards
   * @return false when it is longer than {@link Datagram#BYTES_MAX}, and was not sent
   */
  public boolean send(byte[] packet) {
    if (packet.length == 0 || packet.length > Datagram.BYTES_MAX) {
      return false;
    }
    links.forEach(link -> link.send(packet));
    return true;
  }

  /**
   * Hands the packet to the unicast links of one interface, for a host that they do not list.
   *
   * @param address the source of a packet that has arrived on that interface
   */
  public void sendToUnlisted(String name, String address, byte[] packet) {
    for (Link link : links) {
      if (link.name().equals(name) && link.media().getFirst() instanceof Medium.Ucast) {
        // The socket is bound to the interface, and the scope may no longer exist.
        link.sendToUnlisted(InetAddress.ofLiteral(address.replaceFirst("%.*", "")), packet);
      }
    }
  }

  /** Sends what is queued, for a second at most, and closes all sockets. */
  @Override
  public void close() {
    links.forEach(Link::beginClose);
    for (Link link : links) {
      try {
        link.close();
      } catch (InterruptedException _) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
