package heartbeat4j.linux.link;

import java.io.IOException;
import java.net.InetAddress;
import java.nio.channels.DatagramChannel;
import java.util.Optional;

/**
 * Looks up network interfaces and binds sockets to them. The JDK lacks the necessary system calls,
 * so the caller supplies them.
 */
public interface Devices {
  /**
   * Finds an interface by any of its kernel names, or its master if it is a bridge or bond port;
   * empty if it does not exist.
   */
  Optional<Device> findByName(String name) throws IOException;

  /**
   * Whether an address is a virtual IP. A peer that also has it would drop packets from it, so
   * links use it as a source only if the interface has no other address.
   */
  boolean isVirtualIp(InetAddress address);

  /**
   * Restricts the socket to sending and receiving on that interface.
   *
   * @throws IOException with the system's error text as its message, such as "No such device"
   */
  void bindToDevice(DatagramChannel socket, Device device) throws IOException;

  /** Joins a multicast group on that interface, independently of its addresses. */
  void joinMulticastGroup(DatagramChannel socket, InetAddress group, Device device)
      throws IOException;

  /** Reports to the switches on that interface that this host is in the group; does not block. */
  void reportMembership(InetAddress group, Device device) throws IOException;
}
