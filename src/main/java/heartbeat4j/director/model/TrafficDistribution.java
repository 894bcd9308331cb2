package heartbeat4j.director.model;

import java.util.List;
import java.util.Optional;

/**
 * The real servers and weights that currently get a virtual service's new connections.
 *
 * @param members in the order of the file; servers that are out are missing
 * @param fallback gets all new connections
 */
public record TrafficDistribution(
        VirtualService service, List<Member> members, Optional<VirtualService.Fallback> fallback) {
    public TrafficDistribution {
        members = List.copyOf(members);
    }

    /**
     * A server that keeps what it has.
     *
     * @param weight its part of the new connections; 0 means none
     * @param undecided its health checks have no certain result since the daemon started
     */
    public record Member(
            Endpoint endpoint, ForwardingMethod forward, int weight, boolean undecided) {
        public Member(Endpoint endpoint, ForwardingMethod forward, int weight) {
            this(endpoint, forward, weight, false);
        }

        public Member withWeight(int other) {
            return new Member(endpoint, forward, other, undecided);
        }
    }

    /** By servers of its own. */
    public boolean served() {
        return !refuses() && fallback.isEmpty();
    }

    /** Nobody takes new connections. */
    public boolean refuses() {
        return fallback.isEmpty() && members.stream().allMatch(member -> member.weight() == 0);
    }
}
