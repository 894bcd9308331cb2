package heartbeat4j.director.health;

import heartbeat4j.core.Moment;
import heartbeat4j.director.model.CheckResult;
import heartbeat4j.director.model.DirectorFile;
import heartbeat4j.director.model.Endpoint;
import heartbeat4j.director.model.RealServer;
import heartbeat4j.director.model.ServerCheck;
import heartbeat4j.director.model.ServiceAddress;
import heartbeat4j.director.model.TrafficDistribution;
import heartbeat4j.director.model.VirtualService;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Decides from health check results which real servers get new connections. The caller supplies the
 * time, the results and the operators' weight overrides.
 *
 * <pre>
 *              good                 fall bad results
 *  UNKNOWN ----------> IN  &lt;------------------------&gt;  OUT
 *     |                      rise good results          ^
 *     +------------------------ bad --------------------+
 * </pre>
 */
public final class ServerHealthTracker {
    /** Identifies a server within one service; other services may check it differently. */
    private record ServerKey(ServiceAddress virtual, Endpoint endpoint) {}

    /** A real server, and the service in which a check applies to it. */
    private record ServiceServer(VirtualService service, RealServer server) {}

    private DirectorFile file;
    private final Map<ServerCheck, List<ServiceServer>> places = new HashMap<>();

    /** Keyed by check, because identical checks run only once. */
    private final Map<ServerCheck, Streak> streaks = new HashMap<>();

    /** By agent. */
    private final Map<ServerCheck, AgentReport> agents = new HashMap<>();

    private final Map<ServerKey, ServerState> states = new HashMap<>();

    /**
     * Out since their first check, but with fewer failures than {@code failurecount}. They keep the
     * connections that they got from an earlier daemon.
     */
    private final Set<ServerKey> unconfirmed = new HashSet<>();

    private final Map<Endpoint, WeightOverride> overrides = new LinkedHashMap<>();
    private final Set<Endpoint> maintained = new LinkedHashSet<>();

    /** Whether each service has quorum. */
    private final Map<ServiceAddress, Boolean> up = new HashMap<>();

    /** Recomputed only for services that change: there may be thousands. */
    private final Map<ServiceAddress, TrafficDistribution> shares = new HashMap<>();

    /** The cached list of all shares in file order; empty after a change. */
    private Optional<List<TrafficDistribution>> allShares = Optional.empty();

    public ServerHealthTracker(DirectorFile file) {
        this.file = file;
        file.services().forEach(this::register);
        quorums();
    }

    // --- inputs --------------------------------------------------------------------------------

    public List<ServiceEvent> onResult(Moment now, ServerCheck check, CheckResult answer) {
        if (check instanceof ServerCheck.Agent agent) {
            return onAgentReport(agent, answer);
        }
        return evaluateCheck(
                check,
                streaks.merge(
                        check, Streak.first(answer, now), (before, _) -> before.then(answer, now)));
    }

    /** Takes a server out after a passive health check failure, without waiting for its check. */
    public List<ServiceEvent> onPassiveFailure(Moment now, ServerCheck check, CheckResult answer) {
        Streak streak = new Streak(answer, Streak.COUNT_MAX, now);
        streaks.put(check, streak);
        return evaluateCheck(check, streak);
    }

    private List<ServiceEvent> evaluateCheck(ServerCheck check, Streak streak) {
        List<ServiceEvent> events = new ArrayList<>();
        Map<ServiceAddress, VirtualService> changed = new LinkedHashMap<>();
        for (ServiceServer place : places.getOrDefault(check, List.of())) {
            boolean confirmed = confirm(place, streak);
            Optional<ServiceEvent> verdict =
                    evaluateServer(place.service(), place.server(), streak);
            verdict.ifPresent(events::add);
            if (confirmed || verdict.isPresent()) {
                changed.put(place.service().virtual(), place.service());
            }
        }
        events.addAll(quorums(List.copyOf(changed.values())));
        return events;
    }

    /** Returns whether the state of an {@link #unconfirmed} server is now certain. */
    private boolean confirm(ServiceServer place, Streak streak) {
        ServerKey key = new ServerKey(place.service().virtual(), place.server().endpoint());
        boolean good = streak.last().good();
        if (streak.count() >= (good ? place.server().rise() : place.server().fall())) {
            return unconfirmed.remove(key);
        }
        if (!good && states.get(key) == ServerState.UNKNOWN) {
            unconfirmed.add(key);
        }
        return false;
    }

    private List<ServiceEvent> onAgentReport(ServerCheck.Agent agent, CheckResult answer) {
        AgentReport before = agents.getOrDefault(agent, AgentReport.NONE);
        AgentReport after = before.after(answer);
        agents.put(agent, after);
        if (after.sameEffect(before)) {
            return List.of();
        }
        List<ServiceEvent> events = new ArrayList<>();
        for (ServiceServer place : places.getOrDefault(agent, List.of())) {
            String text =
                    "real server %s of %s: agent reports \"%s\""
                            .formatted(
                                    place.server().endpoint(),
                                    place.service().virtual(),
                                    answer.text());
            events.add(
                    new ServiceEvent(
                            place.service(), ServiceEvent.Kind.SERVER, after.down(), text));
        }
        events.addAll(quorums(events.stream().map(ServiceEvent::service).distinct().toList()));
        return events;
    }

    /** The state reported by the server's agent. */
    public AgentReport agent(RealServer server) {
        return server.agent()
                .map(agent -> agents.getOrDefault(agent, AgentReport.NONE))
                .orElse(AgentReport.NONE);
    }

    private Optional<ServiceEvent> evaluateServer(
            VirtualService service, RealServer server, Streak streak) {
        ServerKey key = new ServerKey(service.virtual(), server.endpoint());
        ServerState before = states.get(key);
        ServerState after = before.after(streak, server);
        if (after == before) {
            return Optional.empty();
        }
        states.put(key, after);
        String text =
                "real server %s of %s is %s: %s"
                        .formatted(
                                server.endpoint(),
                                service.virtual(),
                                after == ServerState.IN ? "up" : "down",
                                reason(streak, server));
        return Optional.of(
                new ServiceEvent(
                        service, ServiceEvent.Kind.SERVER, after == ServerState.OUT, text));
    }

    /** Describes a result, such as "HTTP 500 after 12 ms, 2 of 2 failures". */
    public static String reason(Streak streak, RealServer server) {
        int needed = streak.last().good() ? server.rise() : server.fall();
        String count =
                needed == 1
                        ? ""
                        : ", %d of %d %s"
                                .formatted(
                                        Math.min(streak.count(), needed),
                                        needed,
                                        streak.last().good() ? "successes" : "failures");
        return streak.last() + count;
    }

    /** Replaces the weight overrides. */
    public List<ServiceEvent> setOverrides(Map<Endpoint, WeightOverride> now) {
        if (now.equals(overrides)) {
            return List.of();
        }
        overrides.clear();
        overrides.putAll(now);
        return quorums();
    }

    /** Replaces the set of servers that have a file in the maintenance directory. */
    public List<ServiceEvent> maintained(Set<Endpoint> servers) {
        if (servers.equals(maintained)) {
            return List.of();
        }
        maintained.clear();
        maintained.addAll(servers);
        return quorums();
    }

    /**
     * Applies a new configuration. Remaining servers keep their state, and unchanged services are
     * not recomputed.
     */
    public List<ServiceEvent> reloaded(DirectorFile changed) {
        Map<ServiceAddress, VirtualService> left = new LinkedHashMap<>();
        file.services().forEach(service -> left.put(service.virtual(), service));
        List<VirtualService> others = new ArrayList<>();
        for (VirtualService service : changed.services()) {
            if (!left.remove(service.virtual(), service)) {
                others.add(service);
            }
        }
        file = changed;
        allShares = Optional.empty();
        Set<ServerKey> empty = new HashSet<>();
        left.values().forEach(service -> empty.addAll(keys(service)));
        for (List<ServiceServer> all : places.values()) {
            all.removeIf(place -> left.containsKey(place.service().virtual()));
        }
        others.forEach(this::register);
        others.forEach(service -> empty.removeAll(keys(service)));
        places.values().removeIf(List::isEmpty);
        states.keySet().removeAll(empty);
        unconfirmed.removeAll(empty);
        streaks.keySet().retainAll(places.keySet());
        agents.keySet().retainAll(places.keySet());
        others.forEach(service -> left.remove(service.virtual()));
        up.keySet().removeAll(left.keySet());
        shares.keySet().removeAll(left.keySet());
        return quorums(others);
    }

    private static List<ServerKey> keys(VirtualService service) {
        return service.servers().stream()
                .map(server -> new ServerKey(service.virtual(), server.endpoint()))
                .toList();
    }

    /** Registers a service's servers. A new server may have results from another service. */
    private void register(VirtualService service) {
        for (RealServer server : service.servers()) {
            ServiceServer place = new ServiceServer(service, server);
            places.computeIfAbsent(server.healthCheck(), _ -> new ArrayList<>()).add(place);
            server.agent()
                    .ifPresent(a -> places.computeIfAbsent(a, _ -> new ArrayList<>()).add(place));
            ServerState first =
                    switch (server.healthCheck()) {
                        case ServerCheck.Fixed(boolean good) ->
                                good ? ServerState.IN : ServerState.OUT;
                        default ->
                                Optional.ofNullable(streaks.get(server.healthCheck()))
                                        .map(known -> ServerState.UNKNOWN.after(known, server))
                                        .orElse(ServerState.UNKNOWN);
                    };
            ServerKey key = new ServerKey(service.virtual(), server.endpoint());
            if (server.healthCheck() instanceof ServerCheck.Fixed) {
                states.put(key, first);
                unconfirmed.remove(key);
            } else {
                states.putIfAbsent(key, first);
            }
        }
    }

    // --- derived state -------------------------------------------------------------------------

    private List<ServiceEvent> quorums() {
        return quorums(file.services());
    }

    private List<ServiceEvent> quorums(List<VirtualService> changed) {
        List<ServiceEvent> events = new ArrayList<>();
        for (VirtualService service : changed) {
            List<TrafficDistribution.Member> members = members(service);
            int weight = members.stream().mapToInt(TrafficDistribution.Member::weight).sum();
            boolean before = up.getOrDefault(service.virtual(), false);
            boolean after = quorum(service, weight, before);
            up.put(service.virtual(), after);
            shares.put(service.virtual(), share(service, members, after));
            allShares = Optional.empty();
            if (after != before) {
                events.add(serviceEvent(service, after, weight));
            }
        }
        return events;
    }

    static boolean quorum(VirtualService service, int weight, boolean before) {
        if (weight == 0) {
            return false;
        }
        return before
                ? weight >= service.quorum() - service.hysteresis()
                : weight >= service.quorum() + service.hysteresis();
    }

    private static ServiceEvent serviceEvent(VirtualService service, boolean up, int weight) {
        String left = weight == 0 ? "has no available real server" : "is below its quorum";
        String resort =
                service.fallback()
                        .map(fallback -> "new connections go to " + fallback)
                        .orElse(
                                weight == 0
                                        ? "new connections are refused"
                                        : "the remaining servers stay in use");
        String text = up ? "is up" : left + "; " + resort;
        return new ServiceEvent(
                service,
                ServiceEvent.Kind.SERVICE,
                !up,
                "service " + service.virtual() + " " + text);
    }

    /** Services with a quorum. */
    public List<VirtualService> up() {
        return file.services().stream().filter(s -> up.getOrDefault(s.virtual(), false)).toList();
    }

    /** Services without a quorum, all of whose servers have been checked. */
    public List<VirtualService> down() {
        return file.services().stream()
                .filter(s -> !up.getOrDefault(s.virtual(), false))
                .filter(
                        s ->
                                s.servers().stream()
                                        .allMatch(r -> serverState(s, r) != ServerState.UNKNOWN))
                .toList();
    }

    /** The traffic distribution of each service, in file order. */
    public List<TrafficDistribution> shares() {
        if (allShares.isEmpty()) {
            allShares =
                    Optional.of(
                            file.services().stream().map(s -> shares.get(s.virtual())).toList());
        }
        return allShares.get();
    }

    private static TrafficDistribution share(
            VirtualService service, List<TrafficDistribution.Member> members, boolean up) {
        if (up || service.fallback().isEmpty()) {
            return new TrafficDistribution(service, members, Optional.empty());
        }
        List<TrafficDistribution.Member> idle = members.stream().map(m -> m.withWeight(0)).toList();
        return new TrafficDistribution(service, idle, service.fallback());
    }

    private List<TrafficDistribution.Member> members(VirtualService service) {
        Map<Endpoint, TrafficDistribution.Member> members = new LinkedHashMap<>();
        for (RealServer server : service.servers()) {
            ServerState serverState = serverState(service, server);
            // An undecided server keeps the connections that it got from an earlier daemon.
            boolean undecided =
                    serverState == ServerState.UNKNOWN
                            || unconfirmed.contains(
                                    new ServerKey(service.virtual(), server.endpoint()));
            if (serverState == ServerState.IN || undecided || server.quiescent()) {
                int weight = serverState == ServerState.IN ? weight(server) : 0;
                members.put(
                        server.endpoint(),
                        new TrafficDistribution.Member(
                                server.endpoint(), server.forward(), weight, undecided));
            }
        }
        return List.copyOf(members.values());
    }

    private int weight(RealServer server) {
        if (maintained.contains(server.endpoint())) {
            return 0;
        }
        WeightOverride override = overrides.get(server.endpoint());
        return override == null ? agent(server).scale(server.weight()) : override.weight();
    }

    /** The server's state as shown in the status output. */
    public String state(VirtualService service, RealServer server) {
        return switch (serverState(service, server)) {
            case UNKNOWN -> "unknown";
            case OUT -> "out";
            case IN -> {
                WeightOverride override = overrides.get(server.endpoint());
                yield maintained.contains(server.endpoint())
                        ? "maintenance"
                        : (override == null ? agent(server).drains() : override.drains())
                                ? "drained"
                                : "in";
            }
        };
    }

    /** Whether any server has no health check result yet. */
    public boolean incomplete() {
        return states.containsValue(ServerState.UNKNOWN);
    }

    public ServerState serverState(VirtualService service, RealServer server) {
        ServerState serverState = states.get(new ServerKey(service.virtual(), server.endpoint()));
        return serverState == ServerState.IN && agent(server).down()
                ? ServerState.OUT
                : serverState;
    }

    /** The servers that depend on these checks. */
    public List<Endpoint> servers(Set<ServerCheck> checks) {
        return checks.stream()
                .flatMap(check -> places.getOrDefault(check, List.of()).stream())
                .map(place -> place.server().endpoint())
                .distinct()
                .toList();
    }

    public Optional<Streak> streak(RealServer server) {
        return Optional.ofNullable(streaks.get(server.healthCheck()));
    }

    public DirectorFile file() {
        return file;
    }
}
