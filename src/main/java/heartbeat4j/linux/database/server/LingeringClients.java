package heartbeat4j.linux.database.server;

import heartbeat4j.linux.Libc;
import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.cluster.ConnectionStrings;
import heartbeat4j.linux.database.cluster.Postmaster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Ends the connections that hold up a shutdown. PostgreSQL waits until every replication client has
 * confirmed the whole log, but only a data node is worth that, and only while its host answers. A
 * data node that is merely slow still acknowledges the packets.
 */
public final class LingeringClients {
  /** A client that keeps up has received everything by then. */
  private static final Duration OUTSIDER_WAIT_MAX = Duration.ofMillis(500);

  /** The title of a process that serves any client except a data node's replica. */
  private static final Pattern OUTSIDER =
      Pattern.compile(
          "^(?!.*: walsender %s ).*(\\[local]|\\([0-9]+\\))".formatted(ConnectionStrings.ROLE));

  /** In a local network, TCP sends the third retransmission after about 1.5 s. */
  private static final int UNANSWERED_MIN = 3;

  // The columns of /proc/net/tcp.
  private static final int LOCAL_ADDRESS = 1;
  private static final int REMOTE_ADDRESS = 2;
  private static final int RETRANSMISSIONS = 6;
  private static final int PROBES = 8;

  private LingeringClients() {}

  /**
   * The caller repeats this. After the first signal, a process sends an error to its client, and
   * blocks until the next signal if that client has stopped reading.
   */
  static void end(Postmaster postmaster, Duration waited) throws IOException {
    if (waited.compareTo(OUTSIDER_WAIT_MAX) >= 0) {
      terminate(postmaster, OUTSIDER);
    }
    for (int port : findPorts(readConnections(postmaster), postmaster.port())) {
      terminate(postmaster, Pattern.compile(ClusterProcesses.SENDER + ".*\\(" + port + "\\)"));
    }
  }

  static void terminate(Postmaster postmaster, Pattern title) throws IOException {
    for (ClusterProcesses.Entry process : ClusterProcesses.childrenOf(postmaster, title)) {
      process.signal(Libc.SIGTERM);
    }
  }

  private static List<String> readConnections(Postmaster postmaster) {
    List<String> lines = new ArrayList<>();
    for (String table : List.of("tcp", "tcp6")) {
      try {
        String text = ClusterProcesses.Entry.read(postmaster.process().pid(), "net/" + table);
        text.lines().skip(1).forEach(lines::add);
      } catch (IOException _) {
        // The server is exiting, or the kernel lacks IPv6.
      }
    }
    return lines;
  }

  /** The ports of the unreachable clients, unless a reachable client has the same port. */
  public static Set<Integer> findPorts(List<String> connections, int serverPort) {
    Set<Integer> unreachable = new HashSet<>();
    Set<Integer> reachable = new HashSet<>();
    for (String line : connections) {
      String[] columns = line.strip().split(" +", PROBES + 2);
      if (portOf(columns[LOCAL_ADDRESS]) == serverPort) {
        // TCP counts probes instead while it cannot send at all, as without a route.
        int unanswered =
            Integer.parseInt(columns[RETRANSMISSIONS], 16) + Integer.parseInt(columns[PROBES]);
        (unanswered >= UNANSWERED_MIN ? unreachable : reachable)
            .add(portOf(columns[REMOTE_ADDRESS]));
      }
    }
    unreachable.removeAll(reachable);
    return unreachable;
  }

  private static int portOf(String address) {
    return Integer.parseInt(address.substring(address.indexOf(':') + 1), 16);
  }
}
