package heartbeat4j.daemon.resource;

import heartbeat4j.linux.HelperProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Tells a local server that has reached its connection limit from one that hangs. Neither answers a
 * new client, but on the connections of a hung server, requests and closes remain unread.
 */
final class ServerLoad {
  /** Fewer clients are not taken for a connection limit. */
  private static final int CLIENTS_MIN = 4;

  /** After this time, the server does not count as full. */
  private static final Duration QUERY_MAX = Duration.ofSeconds(3);

  private ServerLoad() {}

  /** Whether the server has read everything on most of the connections that it has accepted. */
  static boolean isFull(URI url) {
    if (!isLocal(url.getHost())) {
      return false;
    }
    int port = url.getPort() > 0 ? url.getPort() : url.getScheme().equals("https") ? 443 : 80;
    // Other servers may listen on the same port of other addresses.
    String address = url.getHost() + ":" + port;
    String local = sockets("state listening src " + address).isEmpty() ? ":" + port : address;
    List<Boolean> accepted = sockets("state established state close-wait src " + local);
    long served = accepted.stream().filter(it -> it).count();
    return served >= CLIENTS_MIN && 2 * served > accepted.size();
  }

  private static boolean isLocal(String host) {
    try {
      InetAddress address = InetAddress.getByName(host);
      return address.isLoopbackAddress() || NetworkInterface.getByInetAddress(address) != null;
    } catch (IOException e) {
      return false;
    }
  }

  /** For each socket, whether it is open and has been read; none if the query fails. */
  private static List<Boolean> sockets(String filter) {
    List<Boolean> sockets = new ArrayList<>();
    return HelperProcess.of(("ss -Htne " + filter).split(" "))
        .forEachLine(line -> {
          if (!line.contains("ino:0")) { // It has been accepted.
            sockets.add(line.matches("ESTAB +0 .*"));
          }
        })
        .query(QUERY_MAX)
        .map(_ -> sockets)
        .orElse(List.of());
  }
}
