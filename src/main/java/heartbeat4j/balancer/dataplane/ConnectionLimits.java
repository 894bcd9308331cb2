package heartbeat4j.balancer.dataplane;

import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.RealServer;
import heartbeat4j.balancer.model.TrafficDistribution;
import heartbeat4j.balancer.model.TrafficDistribution.Member;
import heartbeat4j.balancer.model.VirtualService;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.ToIntFunction;

/**
 * Withholds new connections from real servers at their upper connection limit, until they fall
 * below the lower one.
 */
public final class ConnectionLimits {
  /** The default lower limit, as a fraction of the upper limit. */
  private static final double LOWER_FRACTION = 0.75;

  private final Set<Endpoint> fullServers = new HashSet<>();

  public static boolean appliesTo(VirtualService service) {
    return service.servers().stream().anyMatch(server -> server.upperThreshold().orElse(0) > 0);
  }

  /**
   * Updates the set of full servers from new connection counts.
   *
   * @param openConnections gives a server's current number of connections
   */
  public void updateFullServers(VirtualService service, ToIntFunction<Endpoint> openConnections) {
    for (RealServer server : service.servers()) {
      int upper = server.upperThreshold().orElse(0);
      int lower =
          server.lowerThreshold().orElse(0) > 0
              ? server.lowerThreshold().getAsInt()
              : defaultLowerThreshold(upper);
      int connections = upper == 0 ? 0 : openConnections.applyAsInt(server.endpoint());
      if (upper > 0 && connections >= upper) {
        fullServers.add(server.endpoint());
      } else if (upper == 0 || connections < lower) {
        fullServers.remove(server.endpoint());
      }
    }
  }

  private static int defaultLowerThreshold(int upper) {
    return (int) (upper * LOWER_FRACTION);
  }

  public Set<Endpoint> fullServers() {
    return fullServers;
  }

  boolean isFull(Endpoint server) {
    return fullServers.contains(server);
  }

  public TrafficDistribution withoutFullServers(TrafficDistribution distribution) {
    if (distribution.members().stream().noneMatch(member -> isFull(member.endpoint()))) {
      return distribution;
    }
    List<Member> members =
        distribution.members().stream()
            .map(m -> isFull(m.endpoint()) ? m.withWeight(0) : m)
            .toList();
    return new TrafficDistribution(distribution.service(), members, distribution.fallback());
  }
}
