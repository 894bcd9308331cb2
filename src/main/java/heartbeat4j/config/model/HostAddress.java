package heartbeat4j.config.model;

import java.net.InetAddress;

/**
 * An address that an interface of this host has now.
 *
 * @param first whether it is the interface's oldest address of its family, usually the permanent
 *     one
 */
public record HostAddress(
    String networkInterface, boolean loopback, InetAddress address, int prefix, boolean first) {
  @Override
  public String toString() {
    return address.getHostAddress() + "/" + prefix + " on " + networkInterface;
  }
}
