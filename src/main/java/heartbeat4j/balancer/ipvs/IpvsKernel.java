package heartbeat4j.balancer.ipvs;

import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.function.Consumer;

/** The operations that the IPVS data plane needs from its host. All may block. */
interface IpvsKernel {
  /**
   * Runs commands with {@code ipvsadm --restore}. The batch is not atomic.
   *
   * @param output receives the lines of standard output
   * @throws IOException if any command failed, with ipvsadm's message
   */
  void runIpvsadm(List<String> commands, Consumer<String> output) throws IOException;

  /**
   * A checksum of the services, servers and weights that needs no process. It does not cover
   * thresholds, scheduler flags or synchronisation daemons.
   */
  long serviceTableChecksum() throws IOException;

  /** Loads ip_vs_ftp, which NAT needs for FTP data connections, unless it is loaded. */
  void loadFtpHelper() throws IOException;

  /** The addresses of all interfaces except loopback. */
  List<Address> interfaceAddresses() throws IOException;

  /** The index of an interface, which changes when it is recreated; 0 if there is none. */
  int interfaceIndex(String device) throws IOException;

  /** An address of a network interface. */
  record Address(String device, InetAddress address, int prefixLength) {
    boolean isOnLink(InetAddress other) {
      byte[] own = address.getAddress();
      byte[] bytes = other.getAddress();
      if (own.length != bytes.length) {
        return false;
      }
      for (int bit = 0; bit < prefixLength; bit++) {
        if (((own[bit / 8] ^ bytes[bit / 8]) & (0x80 >> (bit % 8))) != 0) {
          return false;
        }
      }
      return true;
    }
  }
}
