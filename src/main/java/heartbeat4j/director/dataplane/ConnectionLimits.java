package heartbeat4j.director.dataplane;

import heartbeat4j.director.model.Endpoint;
import heartbeat4j.director.model.RealServer;
import heartbeat4j.director.model.TrafficDistribution;
import heartbeat4j.director.model.TrafficDistribution.Member;
import heartbeat4j.director.model.VirtualService;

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

    private final Set<Endpoint> full = new HashSet<>();

    public static boolean appliesTo(VirtualService service) {
        return service.servers().stream().anyMatch(server -> server.upperThreshold().orElse(0) > 0);
    }

    /**
     * Updates the set of full servers from new connection counts.
     *
     * @param open gives a server's current number of connections
     */
    public void count(VirtualService service, ToIntFunction<Endpoint> open) {
        for (RealServer server : service.servers()) {
            int upper = server.upperThreshold().orElse(0);
            int lower =
                    server.lowerThreshold().orElse(0) > 0
                            ? server.lowerThreshold().getAsInt()
                            : defaultLower(upper);
            int now = upper == 0 ? 0 : open.applyAsInt(server.endpoint());
            if (upper > 0 && now >= upper) {
                full.add(server.endpoint());
            } else if (upper == 0 || now < lower) {
                full.remove(server.endpoint());
            }
        }
    }

    private static int defaultLower(int upper) {
        return (int) (upper * LOWER_FRACTION);
    }

    public Set<Endpoint> all() {
        return full;
    }

    boolean contains(Endpoint server) {
        return full.contains(server);
    }

    public TrafficDistribution without(TrafficDistribution share) {
        if (share.members().stream().noneMatch(member -> contains(member.endpoint()))) {
            return share;
        }
        List<Member> members =
                share.members().stream()
                        .map(m -> contains(m.endpoint()) ? m.withWeight(0) : m)
                        .toList();
        return new TrafficDistribution(share.service(), members, share.fallback());
    }
}
