package heartbeat4j.director.nft;

import heartbeat4j.director.dataplane.ConnectionLimits;
import heartbeat4j.director.dataplane.DataPlane;
import heartbeat4j.director.model.DirectorFile;
import heartbeat4j.director.model.Endpoint;
import heartbeat4j.director.model.ServiceAddress;
import heartbeat4j.director.model.TrafficDistribution;
import heartbeat4j.director.model.VirtualService;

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
     * @param wanted by health checks and operators
     * @param given to the kernel
     */
    private record State(
            LeastConnections rule,
            ConnectionLimits full,
            TrafficDistribution wanted,
            TrafficDistribution given) {}

    private final Map<ServiceAddress, State> states = new HashMap<>();
    private Set<ServiceAddress> counted = Set.of();

    void configure(DirectorFile file) {
        counted =
                file.services().stream()
                        .filter(
                                it ->
                                        LeastConnections.appliesTo(it)
                                                || ConnectionLimits.appliesTo(it))
                        .map(VirtualService::virtual)
                        .collect(Collectors.toSet());
        states.keySet().retainAll(counted);
    }

    boolean needsCounts() {
        return !counted.isEmpty();
    }

    /** The shares for the kernel, without new counts. */
    List<TrafficDistribution> adjust(List<TrafficDistribution> shares) {
        return adjust(shares, false, (_, _) -> 0);
    }

    /** The shares for the kernel, given the open connections of each server. */
    List<TrafficDistribution> adjust(
            List<TrafficDistribution> shares, ToIntBiFunction<VirtualService, Endpoint> open) {
        return adjust(shares, true, open);
    }

    private List<TrafficDistribution> adjust(
            List<TrafficDistribution> shares,
            boolean fresh,
            ToIntBiFunction<VirtualService, Endpoint> open) {
        if (counted.isEmpty()) {
            return shares;
        }
        return shares.stream()
                .map(
                        share ->
                                counted.contains(share.service().virtual())
                                        ? adjust(
                                                share,
                                                fresh,
                                                it -> open.applyAsInt(share.service(), it))
                                        : share)
                .toList();
    }

    private TrafficDistribution adjust(
            TrafficDistribution share, boolean fresh, ToIntFunction<Endpoint> open) {
        VirtualService service = share.service();
        State before =
                states.computeIfAbsent(
                        service.virtual(),
                        _ ->
                                new State(
                                        new LeastConnections(),
                                        new ConnectionLimits(),
                                        share,
                                        share));
        if (!fresh && before.wanted().equals(share)) {
            return before.given();
        }
        if (fresh) {
            before.full().count(service, open);
        }
        TrafficDistribution left = before.full().without(share);
        TrafficDistribution given =
                LeastConnections.appliesTo(service) ? before.rule().step(left, open) : left;
        states.put(service.virtual(), new State(before.rule(), before.full(), share, given));
        return given;
    }

    /** The servers at their connection limit. */
    Set<DataPlane.Server> full() {
        Set<DataPlane.Server> full = new HashSet<>();
        states.forEach(
                (service, state) ->
                        state.full()
                                .all()
                                .forEach(it -> full.add(new DataPlane.Server(service, it))));
        return full;
    }
}
