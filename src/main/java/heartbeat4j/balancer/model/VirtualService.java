package heartbeat4j.balancer.model;

import static heartbeat4j.protocol.model.Invariants.check;

import java.net.InetAddress;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * A virtual service: the address that clients use and the real servers behind it.
 *
 * @param persistentSeconds how long a client stays with its real server after its last connection
 * @param netmask the persistence netmask; clients in the same subnet count as one
 * @param fallback gets the connections when no real server is available
 * @param fallbackCommand runs when the last real server fails, and when one recovers
 * @param passive whether failed client connections also count against a server's health
 * @param quorum the total weight of healthy servers that the service needs to be up
 * @param hysteresis the margin around the quorum that must be crossed to change state
 * @param failover whether this node is unhealthy while the service is down
 */
public record VirtualService(
    ServiceAddress virtual,
    String scheduler,
    Optional<String> schedulerFlags,
    boolean onePacket,
    OptionalInt persistentSeconds,
    Optional<InetAddress> netmask,
    List<RealServer> servers,
    Optional<Fallback> fallback,
    Optional<String> fallbackCommand,
    boolean passive,
    int quorum,
    int hysteresis,
    NotifyCommands quorumCommands,
    NotifyCommands notifyCommands,
    boolean failover,
    boolean cleanStop,
    AlertSettings alerts,
    Optional<String> monitorFile) {
  public VirtualService {
    servers = List.copyOf(servers);
    check(quorum > 0 && hysteresis >= 0, "quorum %d, hysteresis %d", quorum, hysteresis);
  }

  /** Whether a real server or the fallback has this forwarding method. */
  public boolean usesForwardingMethod(ForwardingMethod forward) {
    return servers.stream().anyMatch(server -> server.forward() == forward)
        || fallback.filter(it -> it.forward() == forward).isPresent();
  }

  /**
   * The commands that run when the service gains or loses quorum, or a real server recovers or
   * fails.
   *
   * @param downOnShutdown whether stopping the daemon runs the down command (omega)
   */
  public record NotifyCommands(Optional<String> up, Optional<String> down, boolean downOnShutdown) {
    public boolean isEmpty() {
      return up.isEmpty() && down.isEmpty();
    }
  }

  /** The server of last resort. */
  public record Fallback(Endpoint endpoint, ForwardingMethod forward) {
    @Override
    public String toString() {
      return endpoint + " " + forward.word();
    }
  }
}
