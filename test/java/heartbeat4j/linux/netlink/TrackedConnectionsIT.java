package heartbeat4j.linux.netlink;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import heartbeat4j.linux.Libc;
import heartbeat4j.linux.NetworkNamespace;
import heartbeat4j.linux.Outcome;
import heartbeat4j.linux.address.ScriptCall;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests access to the conntrack table, in a separate network namespace. */
@Tag("lab")
class TrackedConnectionsIT {
  private static final int MARK = 0x48400001;
  private static final int OTHER = 0x11;
  private static final int MARK_MASK = 0xfff00000;

  private static final String NETWORK =
      """
      ip link set lo up
      nft 'table inet own {
        chain output {
          type filter hook output priority 0
          tcp dport 9001 ct mark set %d
          tcp dport 9002 ct mark set %d
        }
      }'
      echo ready
      exec sleep 600
      """;

  @Test
  void connectionsAreCountedAndDeletedByMark() throws Exception {
    ScriptCall.assumeAvailable(Libc.effectiveUserId() == 0, "root, to make a network namespace,");
    ScriptCall.assumeAvailable(ScriptCall.hasCommand("nft"), "nftables");
    Process network =
        new ProcessBuilder("unshare", "-n", "sh", "-c", NETWORK.formatted(MARK, OTHER))
            .redirectError(ProcessBuilder.Redirect.INHERIT)
            .start();
    try {
      assertEquals("ready", network.inputReader().readLine());
      NetworkNamespace.callIn(network.pid(), TrackedConnectionsIT::countAndDeleteConnections);
    } finally {
      network.destroy();
    }
  }

  private static Void countAndDeleteConnections() throws Exception {
    InetAddress loopback = InetAddress.ofLiteral("127.0.0.1");
    try (ServerSocket one = new ServerSocket(9001, 5, loopback);
        ServerSocket other = new ServerSocket(9002, 5, loopback);
        Socket _ = new Socket(loopback, one.getLocalPort());
        Socket _ = new Socket(loopback, one.getLocalPort());
        Socket _ = new Socket(loopback, other.getLocalPort())) {
      assertEquals(Map.of(MARK, 2), TrackedConnections.countOpenByMark(MARK, MARK_MASK));
      assertEquals(Map.of(OTHER, 1), TrackedConnections.countOpenByMark(OTHER, MARK_MASK));

      assertInstanceOf(Outcome.Done.class, TrackedConnections.deleteByMark(MARK));

      assertEquals(Map.of(), TrackedConnections.countOpenByMark(MARK, MARK_MASK));
      assertEquals(Map.of(OTHER, 1), TrackedConnections.countOpenByMark(OTHER, MARK_MASK));
    }
    return null;
  }
}
