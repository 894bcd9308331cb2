package heartbeat4j.linux.address;

import heartbeat4j.linux.address.NeighbourCheck.Answer;
import heartbeat4j.linux.netlink.InterfaceAddress;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.Netlink;
import java.io.IOException;
import java.net.InetAddress;
import java.time.Duration;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Selects the neighbours that can confirm the announcement of a virtual IP, and checks them. */
public final class NeighbourSurvey {
  /** How long to wait for a neighbour's reply. */
  private static final Duration NEIGHBOUR_TIMEOUT = Duration.ofMillis(200);

  /** Neighbours checked per address, starting with the gateway. */
  private static final int NEIGHBOURS_MAX = 8;

  private NeighbourSurvey() {}

  /**
   * Blocks until all neighbours have answered or timed out.
   *
   * @param knownHosts the peers and ping nodes
   * @return the answer of each neighbour; a cause on this host is listed under the virtual IP
   */
  public static Map<InetAddress, Answer> run(
      NetworkSnapshot network,
      InterfaceState iface,
      InterfaceAddress entry,
      Collection<InetAddress> knownHosts) {
    NetworkSnapshot routed;
    try (Netlink netlink = Netlink.open()) {
      Optional<String> obstacle = ReversePathFilter.findObstacle(netlink, network, entry);
      if (obstacle.isPresent()) {
        return Map.of(entry.address(), new Answer.Failed(obstacle.get()));
      }
      routed = network.withGateways(netlink, entry.address());
    } catch (IOException _) {
      // No gateway is checked then.
      routed = network;
    }
    return checkNeighbours(
        routed, iface, entry, network.isOnLoopback(entry) ? List.of() : knownHosts);
  }

  private static Map<InetAddress, Answer> checkNeighbours(
      NetworkSnapshot network,
      InterfaceState iface,
      InterfaceAddress entry,
      Collection<InetAddress> knownHosts) {
    Map<InetAddress, Answer> answers = new LinkedHashMap<>();
    for (InetAddress neighbour :
        network.onLinkNeighbours(entry, knownHosts).stream().limit(NEIGHBOURS_MAX).toList()) {
      Optional<InetAddress> otherSource = network.otherSourceAddress(entry, neighbour);
      Answer answer =
          NeighbourCheck.verify(iface, entry.address(), otherSource, neighbour, NEIGHBOUR_TIMEOUT);
      if (!(answer instanceof Answer.Misdirected) || network.deliversDirectly(neighbour, entry)) {
        answers.put(neighbour, answer);
      }
    }
    return answers;
  }
}
