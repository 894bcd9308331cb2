package heartbeat4j.linux.link;

import java.io.IOException;
import java.net.Inet4Address;
import java.net.InetAddress;

/**
 * Keeps a multicast link's group in the tables of switches with IGMP or MLD snooping. A switch
 * stops forwarding a group to a host that does not answer its queries, and a firewall that allows
 * only the heartbeat port drops those queries.
 */
final class MembershipRefresher {
  /** Far below any switch's timeout, so that a cleared table is also repaired within deadtime. */
  private static final long INTERVAL_NANOS = 1_000_000_000L;

  private static final InetAddress ALL_NODES = InetAddress.ofLiteral("ff02::1");

  private final Medium medium;
  private final Devices devices;
  private long nextReportNanos = Long.MIN_VALUE;

  MembershipRefresher(Medium medium, Devices devices) {
    this.medium = medium;
    this.devices = devices;
  }

  /** Does nothing for other media, and does not block. Only one thread may call it. */
  void reportIfDue(Device device, long nowNanos) {
    if (medium instanceof Medium.Mcast mcast
        && nowNanos >= nextReportNanos
        && !isAlwaysForwarded(mcast.group())) {
      nextReportNanos = nowNanos + INTERVAL_NANOS;
      try {
        devices.reportMembership(mcast.group(), device);
      } catch (IOException | RuntimeException _) {
        // The kernel still answers queries, and the link reports its own failures.
      }
    }
  }

  /** Switches flood 224.0.0.0/24 and the IPv6 group of all nodes (RFC 4541). */
  private static boolean isAlwaysForwarded(InetAddress group) {
    return group instanceof Inet4Address ? group.isMCLinkLocal() : group.equals(ALL_NODES);
  }
}
