package heartbeat4j.config.model;

import static heartbeat4j.protocol.model.Invariants.check;

import heartbeat4j.protocol.model.LinkName;
import java.net.Inet4Address;
import java.net.Inet6Address;
import java.util.List;
import java.util.Optional;

/**
 * One heartbeat medium of ha.cf, such as a {@code ucast} or {@code ping} line. The interfaces may
 * come and go while the daemon runs.
 */
public sealed interface MediumConfig {
  /** Used if /etc/services has no entry for ha-cluster. */
  int UDPPORT_DEFAULT = 694;

  /** UDP broadcast to the interface's broadcast address, whatever it is at the time. */
  record Bcast(String networkInterface, int port) implements MediumConfig {
    public Bcast {
      checkPort(port);
    }
  }

  /**
   * UDP to one host.
   *
   * @param host as written
   * @param address the host's address when the file was read; empty if the name did not resolve
   */
  record Ucast(String networkInterface, String host, Optional<Inet4Address> address, int port)
      implements MediumConfig {
    public Ucast {
      checkPort(port);
    }
  }

  /** UDP multicast. */
  record Mcast(String networkInterface, Inet4Address group, int port, int ttl, boolean loop)
      implements MediumConfig {
    public Mcast {
      checkPort(port);
      check(ttl >= 0 && ttl <= 4, "ttl %d", ttl);
    }
  }

  /** UDP over IPv6 to one host; a link-local address means the one on the interface. */
  record Ucast6(String networkInterface, Inet6Address address, int port) implements MediumConfig {
    public Ucast6 {
      checkPort(port);
    }
  }

  /** UDP multicast over IPv6. */
  record Mcast6(String networkInterface, Inet6Address group, int port, int hops, boolean loop)
      implements MediumConfig {
    public Mcast6 {
      checkPort(port);
      check(hops >= 0 && hops <= 4, "hops %d", hops);
    }
  }

  /** A null-modem cable to one peer. */
  record Serial(String device, int baud) implements MediumConfig {}

  /** A ping node: a host that is pinged to test connectivity. */
  record Ping(String host, Optional<Inet4Address> address) implements MediumConfig {}

  /** A ping node that is reachable if any of its hosts replies. */
  record PingGroup(String name, List<String> hosts) implements MediumConfig {
    public PingGroup {
      hosts = List.copyOf(hosts);
    }
  }

  /** As {@link Ping}, over IPv6. */
  record Ping6(String host, Inet6Address address) implements MediumConfig {}

  private static void checkPort(int port) {
    check(port > 0 && port <= 65535, "port %d", port);
  }

  /** The heartbeat link of this medium; empty for ping nodes. */
  default Optional<LinkName> link() {
    return switch (this) {
      case Bcast bcast -> Optional.of(new LinkName(bcast.networkInterface()));
      case Ucast ucast -> Optional.of(new LinkName(ucast.networkInterface()));
      case Mcast mcast -> Optional.of(new LinkName(mcast.networkInterface()));
      case Ucast6 ucast6 -> Optional.of(new LinkName(ucast6.networkInterface()));
      case Mcast6 mcast6 -> Optional.of(new LinkName(mcast6.networkInterface()));
      case Serial serial -> Optional.of(new LinkName(serial.device()));
      case Ping _, PingGroup _, Ping6 _ -> Optional.empty();
    };
  }

  /** The name of the ping node that this medium defines. */
  default Optional<String> pingNode() {
    return switch (this) {
      case Ping ping -> Optional.of(ping.host());
      case PingGroup group -> Optional.of(group.name());
      case Ping6 ping6 -> Optional.of(ping6.host());
      case Bcast _, Ucast _, Mcast _, Ucast6 _, Mcast6 _, Serial _ -> Optional.empty();
    };
  }
}
