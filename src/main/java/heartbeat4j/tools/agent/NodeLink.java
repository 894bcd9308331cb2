package heartbeat4j.tools.agent;

import heartbeat4j.config.model.MediumConfig;
import java.net.InetAddress;
import java.util.Optional;

/**
 * Where a node sends heartbeats. It also receives them on that port.
 *
 * @param address the peer or the multicast group; empty if there is none, or it does not resolve
 * @param port 0 for a serial link
 */
public record NodeLink(Kind kind, String device, String address, int port) {
  /** The medium, for either IP version. */
  public enum Kind {
    UNICAST,
    BROADCAST,
    MULTICAST,
    SERIAL
  }

  /** Empty for a ping node. */
  static Optional<NodeLink> of(MediumConfig medium) {
    return switch (medium) {
      case MediumConfig.Ucast it ->
          of(it, Kind.UNICAST, it.address().map(InetAddress::getHostAddress).orElse(""), it.port());
      case MediumConfig.Ucast6 it -> of(it, Kind.UNICAST, it.address().getHostAddress(), it.port());
      case MediumConfig.Bcast it -> of(it, Kind.BROADCAST, "", it.port());
      case MediumConfig.Mcast it -> of(it, Kind.MULTICAST, it.group().getHostAddress(), it.port());
      case MediumConfig.Mcast6 it -> of(it, Kind.MULTICAST, it.group().getHostAddress(), it.port());
      case MediumConfig.Serial it -> of(it, Kind.SERIAL, "", 0);
      case MediumConfig.Ping _, MediumConfig.PingGroup _, MediumConfig.Ping6 _ -> Optional.empty();
    };
  }

  private static Optional<NodeLink> of(MediumConfig medium, Kind kind, String address, int port) {
    return medium.link().map(it -> new NodeLink(kind, it.text(), address, port));
  }

  public boolean isAddressedTo(NodeNetwork node) {
    return node.addressOf(address).isPresent();
  }

  /** Ignores the device, whose name may differ between nodes. */
  public boolean hasDestinationOf(NodeLink other) {
    return kind == other.kind && address.equals(other.address) && port == other.port;
  }
}
