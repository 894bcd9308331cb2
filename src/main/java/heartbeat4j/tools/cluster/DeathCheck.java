package heartbeat4j.tools.cluster;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.tools.agent.NodeNetwork;
import heartbeat4j.tools.remote.NodeException;
import heartbeat4j.tools.remote.Reachability;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Decides whether a node counts as dead after a failed login: none of its addresses may answer.
 *
 * @param others the members that were reached, locked
 */
record DeathCheck(Coordinator coordinator, List<ClusterNode> others, String name) {
  /** Why the node may be up; empty if it counts as dead. */
  Optional<String> findDoubt(NodeException login) {
    if (login.kind() == NodeException.Kind.REFUSED) {
      return Optional.of("the failed login does not show that it is off");
    }
    boolean silent = login.kind() == NodeException.Kind.UNREACHABLE;
    for (String host : Stream.concat(Stream.of(name), heartbeatAddresses()).distinct().toList()) {
      Reachability result = coordinator.local().inspection.reach(host);
      if (result == Reachability.ANSWERS) {
        return Optional.of("a host answers at " + host);
      }
      silent |= result == Reachability.SILENT;
    }
    return silent ? Optional.empty() : Optional.of("no address of it is known");
  }

  /** The ucast destinations of no other member. A new host may have another cluster's ha.cf. */
  private Stream<String> heartbeatAddresses() {
    List<NodeNetwork> networks = others.stream().map(it -> it.network).toList();
    return others.stream()
        .filter(it -> it.members().contains(coordinator.localName()))
        .map(it -> HaCfText.of(it.presentText(ConfigFiles.HA_CF)))
        .flatMap(it -> it.unicastDestinationsExcept(networks).stream());
  }
}
