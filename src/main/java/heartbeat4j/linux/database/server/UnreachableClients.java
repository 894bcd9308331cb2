package heartbeat4j.linux.database.server;

import heartbeat4j.linux.Libc;
import heartbeat4j.linux.database.cluster.ClusterProcesses;
import heartbeat4j.linux.database.cluster.Postmaster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * Ends the replication connections to hosts that do not answer. A shutdown would wait for them
 * until wal_sender_timeout, and a primary that is cut off would keep its virtual IP that long. A
 * replica that is merely slow still acknowledges the packets, so the shutdown waits for it.
 */
public final class UnreachableClients {
  /** In a local network, TCP sends the third retransmission after about 1.5 s. */
  private static final int UNANSWERED_MIN = 3;

  // The columns of /proc/net/tcp.
  private static final int LOCAL_ADDRESS = 1;
  private static final int REMOTE_ADDRESS = 2;
  private static final int RETRANSMISSIONS = 6;
  private static final int PROBES = 8;

  private UnreachableClients() {}

  static void endSenders(Postmaster postmaster) throws IOException {
    for (int port : findPorts(readConnections(postmaster), postmaster.port())) {
      Pattern title = Pattern.compile(ClusterProcesses.SENDER + ".*\\(" + port + "\\)");
      for (ClusterProcesses.Entry sender : ClusterProcesses.childrenOf(postmaster, title)) {
        sender.signal(Libc.SIGTERM);
      }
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
