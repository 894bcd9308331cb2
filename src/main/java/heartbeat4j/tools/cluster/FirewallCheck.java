package heartbeat4j.tools.cluster;

import heartbeat4j.tools.agent.NodeLink;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * Tests that the heartbeats of all members can reach the nodes that are about to start. A node that
 * receives none would fence the others and take their groups.
 */
record FirewallCheck(Coordinator coordinator, List<ClusterNode> nodes) {
  /** After this many lost packets, the port counts as closed. */
  private static final int ATTEMPTS_MAX = 10;

  private static final String PORT_IN_USE =
      "%s: UDP port %d is in use; stop the program that \"ss -ulpn sport = :%d\" shows there";

  private record Target(String address, int port) {}

  List<String> findRisks() {
    List<String> risks = new ArrayList<>();
    for (ClusterNode node : nodes) {
      if (node.daemon.isEmpty()) {
        List<Integer> ports = node.links.stream().map(NodeLink::port).distinct().toList();
        List<Integer> used = ports.stream().filter(it -> it > 0 && !node.probe.listen(it)).toList();
        used.forEach(it -> risks.add(PORT_IN_USE.formatted(node.name, it, it)));
        // A serial link needs no port.
        if (used.isEmpty() && ports.stream().allMatch(it -> it > 0)) {
          nodes.stream()
              .filter(it -> !it.equals(node))
              .forEach(it -> test(it, node).ifPresent(risks::add));
        }
        node.probe.close();
      }
    }
    return risks;
  }

  private Optional<String> test(ClusterNode from, ClusterNode to) {
    List<Target> targets =
        from.links.stream().flatMap(it -> targetOf(it, from, to).stream()).toList();
    if (targets.isEmpty()) {
      return Optional.empty();
    }
    String text = UUID.randomUUID().toString();
    for (int i = 0; i < ATTEMPTS_MAX; i++) {
      targets.forEach(it -> from.probe.send(it.address(), it.port(), text));
      if (to.probe.receive().contains(text)) {
        return Optional.empty();
      }
      coordinator.pause();
    }
    Target first = targets.getFirst();
    return Optional.of(
        ("%s: packets from %s do not arrive at %s, so both nodes could run the"
                + " groups; open UDP port %d in the firewall")
            .formatted(to.name, from.name, first.address(), first.port()));
  }

  private static Optional<Target> targetOf(NodeLink link, ClusterNode from, ClusterNode to) {
    var address =
        switch (link.kind()) {
          case UNICAST, SERIAL -> to.network.addressOf(link.address());
          case BROADCAST, MULTICAST ->
              from.network
                  .onDevice(link.device(), link.address().contains(":"))
                  .flatMap(it -> to.network.inSubnetOf(it.parsed()));
        };
    return address.map(it -> new Target(it.ip(), link.port()));
  }
}
