package heartbeat4j.balancer.model;

import java.util.List;
import java.util.Optional;

/**
 * The real servers and weights that currently get a virtual service's new connections.
 *
 * @param members in file order; removed servers are omitted
 * @param fallback if present, gets all new connections
 */
public record TrafficDistribution(
    VirtualService service, List<Member> members, Optional<VirtualService.Fallback> fallback) {
  public TrafficDistribution {
    members = List.copyOf(members);
  }

  /**
   * A real server that keeps its established connections.
   *
   * @param weight its part of the new connections; 0 means none
   * @param undecided its health checks have no certain result since the daemon started
   */
  public record Member(Endpoint endpoint, ForwardingMethod forward, int weight, boolean undecided) {
    public Member(Endpoint endpoint, ForwardingMethod forward, int weight) {
      this(endpoint, forward, weight, false);
    }

    public Member withWeight(int other) {
      return new Member(endpoint, forward, other, undecided);
    }
  }

  /** Whether real servers, rather than the fallback, get new connections. */
  public boolean isServedByRealServers() {
    return !refusesConnections() && fallback.isEmpty();
  }

  /** Whether no server accepts new connections. */
  public boolean refusesConnections() {
    return fallback.isEmpty() && members.stream().allMatch(member -> member.weight() == 0);
  }
}
