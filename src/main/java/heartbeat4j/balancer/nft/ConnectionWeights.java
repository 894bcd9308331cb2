package heartbeat4j.balancer.nft;

import heartbeat4j.balancer.dataplane.ConnectionLimits;
import heartbeat4j.balancer.dataplane.DataPlane;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.TrafficDistribution;
import heartbeat4j.balancer.model.VirtualService;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.ToIntBiFunction;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/** Adjusts the weights of services that depend on connection counts, which nftables cannot use. */
final class ConnectionWeights {
  /**
   * The state of one service.
   *
   * @param wanted the distribution according to health checks and operators
   * @param applied the adjusted distribution that was last passed to the kernel
   */
  private record State(
      LeastConnections leastConnections,
      ConnectionLimits limits,
      TrafficDistribution wanted,
      TrafficDistribution applied) {}

  private final Map<ServiceAddress, State> states = new HashMap<>();
  private Set<ServiceAddress> countedServices = Set.of();

  void configure(DirectorFile file) {
    countedServices =
        file.services().stream()
            .filter(it -> LeastConnections.appliesTo(it) || ConnectionLimits.appliesTo(it))
            .map(VirtualService::virtual)
            .collect(Collectors.toSet());
    states.keySet().retainAll(countedServices);
  }

  boolean needsConnectionCounts() {
    return !countedServices.isEmpty();
  }

  /** Returns the traffic distributions for the kernel, without new connection counts. */
  List<TrafficDistribution> adjustWithoutNewCounts(List<TrafficDistribution> distributions) {
    return adjust(distributions, false, (_, _) -> 0);
  }

  /**
   * Returns the traffic distributions for the kernel, given the open connections of each server.
   */
  List<TrafficDistribution> adjustForNewCounts(
      List<TrafficDistribution> distributions,
      ToIntBiFunction<VirtualService, Endpoint> openConnections) {
    return adjust(distributions, true, openConnections);
  }

  private List<TrafficDistribution> adjust(
      List<TrafficDistribution> distributions,
      boolean hasNewCounts,
      ToIntBiFunction<VirtualService, Endpoint> openConnections) {
    if (countedServices.isEmpty()) {
      return distributions;
    }
    return distributions.stream()
        .map(distribution ->
            countedServices.contains(distribution.service().virtual())
                ? adjust(
                    distribution,
                    hasNewCounts,
                    it -> openConnections.applyAsInt(distribution.service(), it))
                : distribution)
        .toList();
  }

  private TrafficDistribution adjust(
      TrafficDistribution distribution,
      boolean hasNewCounts,
      ToIntFunction<Endpoint> openConnections) {
    VirtualService service = distribution.service();
    State before =
        states.computeIfAbsent(
            service.virtual(),
            _ ->
                new State(
                    new LeastConnections(), new ConnectionLimits(), distribution, distribution));
    if (!hasNewCounts && before.wanted().equals(distribution)) {
      return before.applied();
    }
    if (hasNewCounts) {
      before.limits().updateFullServers(service, openConnections);
    }
    TrafficDistribution withoutFull = before.limits().withoutFullServers(distribution);
    TrafficDistribution applied =
        LeastConnections.appliesTo(service)
            ? before.leastConnections().adjustWeights(withoutFull, openConnections)
            : withoutFull;
    states.put(
        service.virtual(),
        new State(before.leastConnections(), before.limits(), distribution, applied));
    return applied;
  }

  /** The servers at their connection limit. */
  Set<DataPlane.Server> fullServers() {
    Set<DataPlane.Server> full = new HashSet<>();
    states.forEach((service, state) ->
        state.limits().fullServers().forEach(it -> full.add(new DataPlane.Server(service, it))));
    return full;
  }
}
