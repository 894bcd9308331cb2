package heartbeat4j.balancer.health;

import heartbeat4j.balancer.model.CheckFailure;
import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.RealServer;
import heartbeat4j.balancer.model.ServerCheck;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.TrafficDistribution;
import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.protocol.model.Moment;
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
  private final Map<ServerCheck, List<ServiceServer>> serversByCheck = new HashMap<>();

  /** Keyed by check, because identical checks run only once. */
  private final Map<ServerCheck, Streak> streaks = new HashMap<>();

  /** The weight that each check command has last chosen. */
  private final Map<ServerCheck, Integer> dynamicWeights = new HashMap<>();

  private final ServerNotifications notifications = new ServerNotifications();

  /** By agent. */
  private final Map<ServerCheck, AgentReport> agents = new HashMap<>();

  private final Map<ServerKey, ServerState> states = new HashMap<>();

  /**
   * The servers that have been out since their first check, but have failed fewer times than {@code
   * failurecount}. They keep the connections that they got from an earlier daemon.
   */
  private final Set<ServerKey> unconfirmed = new HashSet<>();

  private final Map<Endpoint, WeightOverride> overrides = new LinkedHashMap<>();
  private final Set<Endpoint> inMaintenance = new LinkedHashSet<>();

  /** Whether each service has quorum. */
  private final Map<ServiceAddress, Boolean> up = new HashMap<>();

  /**
   * The traffic distribution of each service. It is recomputed only for services that change,
   * because there may be thousands.
   */
  private final Map<ServiceAddress, TrafficDistribution> distributions = new HashMap<>();

  /** The cached list of all traffic distributions in file order; empty after a change. */
  private Optional<List<TrafficDistribution>> allDistributions = Optional.empty();

  public ServerHealthTracker(DirectorFile file) {
    this.file = file;
    file.services().forEach(this::registerServers);
    updateQuorums();
  }

  // --- inputs --------------------------------------------------------------------------------

  /** A check that could not run changes no state; without an earlier result, it has failed. */
  public List<ServiceEvent> onCheckResult(Moment now, ServerCheck check, CheckResult result) {
    if (result.isUnknown() && (streaks.containsKey(check) || agents.containsKey(check))) {
      return List.of();
    }
    if (check instanceof ServerCheck.Agent agent) {
      return onAgentReport(agent, result);
    }
    return updateServersOfCheck(
        check,
        streaks.merge(
            check, Streak.first(result, now), (before, _) -> before.withResult(result, now)));
  }

  /** Takes a server out after a passive health check failure, without waiting for its check. */
  public List<ServiceEvent> onPassiveFailure(Moment now, ServerCheck check, CheckResult result) {
    Streak streak = new Streak(result, Streak.COUNT_MAX, now);
    streaks.put(check, streak);
    return updateServersOfCheck(check, streak);
  }

  private List<ServiceEvent> updateServersOfCheck(ServerCheck check, Streak streak) {
    List<ServiceEvent> events = new ArrayList<>();
    Map<ServiceAddress, VirtualService> changed = new LinkedHashMap<>();
    boolean reweighted = recordDynamicWeight(check, streak.last());
    for (ServiceServer serviceServer : serversByCheck.getOrDefault(check, List.of())) {
      boolean confirmed = confirmInitialState(serviceServer, streak);
      Optional<ServiceEvent> event =
          updateServerState(serviceServer.service(), serviceServer.server(), streak);
      event.ifPresent(events::add);
      if (confirmed || reweighted || event.isPresent()) {
        changed.put(serviceServer.service().virtual(), serviceServer.service());
      }
    }
    events.addAll(updateQuorums(List.copyOf(changed.values())));
    return events;
  }

  /**
   * Returns whether the result changes the weight. A success without a weight restores the
   * configured one, as keepalived does, contrary to its man page.
   */
  private boolean recordDynamicWeight(ServerCheck check, CheckResult result) {
    if (result.weight().isEmpty()) {
      return result.healthy() && dynamicWeights.remove(check) != null;
    }
    int weight = result.weight().getAsInt();
    Integer before = dynamicWeights.put(check, weight);
    return before == null || before != weight;
  }

  /** Returns whether the state of an {@link #unconfirmed} server is now certain. */
  private boolean confirmInitialState(ServiceServer serviceServer, Streak streak) {
    ServerKey key =
        new ServerKey(serviceServer.service().virtual(), serviceServer.server().endpoint());
    boolean healthy = streak.last().healthy();
    if (streak.count()
        >= (healthy ? serviceServer.server().rise() : serviceServer.server().fall())) {
      return unconfirmed.remove(key);
    }
    if (!healthy && states.get(key) == ServerState.UNKNOWN) {
      unconfirmed.add(key);
    }
    return false;
  }

  private List<ServiceEvent> onAgentReport(ServerCheck.Agent agent, CheckResult result) {
    AgentReport before = agents.getOrDefault(agent, AgentReport.NONE);
    AgentReport after = before.withResponse(result);
    agents.put(agent, after);
    if (after.hasSameEffect(before)) {
      return List.of();
    }
    List<ServiceEvent> events = new ArrayList<>();
    for (ServiceServer serviceServer : serversByCheck.getOrDefault(agent, List.of())) {
      String text =
          "real server %s of %s: agent reports \"%s\""
              .formatted(
                  serviceServer.server().endpoint(),
                  serviceServer.service().virtual(),
                  result.text());
      events.add(
          new ServiceEvent(serviceServer.service(), ServiceEvent.Kind.SERVER, after.down(), text));
    }
    events.addAll(updateQuorums(events.stream().map(ServiceEvent::service).distinct().toList()));
    return List.copyOf(events);
  }

  /** The state reported by the server's agent. */
  public AgentReport agentReport(RealServer server) {
    return server
        .agent()
        .map(agent -> agents.getOrDefault(agent, AgentReport.NONE))
        .orElse(AgentReport.NONE);
  }

  private Optional<ServiceEvent> updateServerState(
      VirtualService service, RealServer server, Streak streak) {
    ServerKey key = new ServerKey(service.virtual(), server.endpoint());
    ServerState before = states.get(key);
    ServerState after = before.nextState(streak, server);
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
                describeStreak(streak, server));
    return Optional.of(
        new ServiceEvent(service, ServiceEvent.Kind.SERVER, after == ServerState.OUT, text));
  }

  /** Describes a result, such as "HTTP 500 after 12 ms, 2 of 2 failures". */
  public static String describeStreak(Streak streak, RealServer server) {
    int needed = streak.last().healthy() ? server.rise() : server.fall();
    String count =
        needed == 1
            ? ""
            : ", %d of %d %s"
                .formatted(
                    Math.min(streak.count(), needed),
                    needed,
                    streak.last().healthy() ? "successes" : "failures");
    return streak.last() + count;
  }

  /** Replaces the weight overrides. */
  public List<ServiceEvent> setWeightOverrides(Map<Endpoint, WeightOverride> newOverrides) {
    if (newOverrides.equals(overrides)) {
      return List.of();
    }
    overrides.clear();
    overrides.putAll(newOverrides);
    return updateQuorums();
  }

  /** Replaces the set of servers that have a file in the maintenance directory. */
  public List<ServiceEvent> setServersInMaintenance(Set<Endpoint> servers) {
    if (servers.equals(inMaintenance)) {
      return List.of();
    }
    inMaintenance.clear();
    inMaintenance.addAll(servers);
    return updateQuorums();
  }

  /**
   * Applies a new configuration. Remaining servers keep their state, and unchanged services are not
   * recomputed.
   */
  public List<ServiceEvent> reconfigure(DirectorFile changed) {
    Map<ServiceAddress, VirtualService> obsolete = new LinkedHashMap<>();
    file.services().forEach(service -> obsolete.put(service.virtual(), service));
    List<VirtualService> addedOrChanged = new ArrayList<>();
    for (VirtualService service : changed.services()) {
      if (!obsolete.remove(service.virtual(), service)) {
        addedOrChanged.add(service);
      }
    }
    file = changed;
    allDistributions = Optional.empty();
    Set<ServerKey> removedKeys = new HashSet<>();
    obsolete.values().forEach(service -> removedKeys.addAll(serverKeys(service)));
    for (List<ServiceServer> all : serversByCheck.values()) {
      all.removeIf(serviceServer -> obsolete.containsKey(serviceServer.service().virtual()));
    }
    addedOrChanged.forEach(this::registerServers);
    addedOrChanged.forEach(service -> removedKeys.removeAll(serverKeys(service)));
    serversByCheck.values().removeIf(List::isEmpty);
    states.keySet().removeAll(removedKeys);
    unconfirmed.removeAll(removedKeys);
    streaks.keySet().retainAll(serversByCheck.keySet());
    agents.keySet().retainAll(serversByCheck.keySet());
    dynamicWeights.keySet().retainAll(serversByCheck.keySet());
    addedOrChanged.forEach(service -> obsolete.remove(service.virtual()));
    up.keySet().removeAll(obsolete.keySet());
    notifications.forget(obsolete.keySet());
    distributions.keySet().removeAll(obsolete.keySet());
    return updateQuorums(addedOrChanged);
  }

  private static List<ServerKey> serverKeys(VirtualService service) {
    return service.servers().stream()
        .map(server -> new ServerKey(service.virtual(), server.endpoint()))
        .toList();
  }

  /** Registers a service's servers. A new server may have results from another service. */
  private void registerServers(VirtualService service) {
    for (RealServer server : service.servers()) {
      ServiceServer serviceServer = new ServiceServer(service, server);
      serversByCheck
          .computeIfAbsent(server.healthCheck(), _ -> new ArrayList<>())
          .add(serviceServer);
      server
          .agent()
          .ifPresent(
              a -> serversByCheck.computeIfAbsent(a, _ -> new ArrayList<>()).add(serviceServer));
      ServerState first =
          switch (server.healthCheck()) {
            case ServerCheck.Fixed(boolean healthy) -> healthy ? ServerState.IN : ServerState.OUT;
            default ->
                Optional.ofNullable(streaks.get(server.healthCheck()))
                    .map(known -> ServerState.UNKNOWN.nextState(known, server))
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

  private List<ServiceEvent> updateQuorums() {
    return updateQuorums(file.services());
  }

  private List<ServiceEvent> updateQuorums(List<VirtualService> changed) {
    List<ServiceEvent> events = new ArrayList<>();
    for (VirtualService service : changed) {
      notifications.update(service, server -> confirmedState(service, server));
      List<TrafficDistribution.Member> members = distributionMembers(service);
      int weight = members.stream().mapToInt(TrafficDistribution.Member::weight).sum();
      boolean before = up.getOrDefault(service.virtual(), false);
      boolean after = hasQuorum(service, weight, before);
      up.put(service.virtual(), after);
      distributions.put(service.virtual(), buildDistribution(service, members, after));
      allDistributions = Optional.empty();
      if (after != before) {
        events.add(quorumChangeEvent(service, after, weight));
      }
    }
    return events;
  }

  static boolean hasQuorum(VirtualService service, int weight, boolean before) {
    if (weight == 0) {
      return false;
    }
    return before
        ? weight >= service.quorum() - service.hysteresis()
        : weight >= service.quorum() + service.hysteresis();
  }

  private static ServiceEvent quorumChangeEvent(VirtualService service, boolean up, int weight) {
    String condition = weight == 0 ? "has no available real server" : "is below its quorum";
    String consequence =
        service
            .fallback()
            .map(fallback -> "new connections go to " + fallback)
            .orElse(
                weight == 0 ? "new connections are refused" : "the remaining servers stay in use");
    String text = up ? "is up" : condition + "; " + consequence;
    return new ServiceEvent(
        service, ServiceEvent.Kind.SERVICE, !up, "service " + service.virtual() + " " + text);
  }

  /** Services with a quorum. */
  public List<VirtualService> upServices() {
    return file.services().stream().filter(s -> up.getOrDefault(s.virtual(), false)).toList();
  }

  /** Services without a quorum, all of whose servers have been checked. */
  public List<VirtualService> downServices() {
    return file.services().stream()
        .filter(s -> !up.getOrDefault(s.virtual(), false))
        .filter(s -> s.servers().stream().allMatch(r -> serverState(s, r) != ServerState.UNKNOWN))
        .toList();
  }

  /** The traffic distribution of each service, in file order. */
  public List<TrafficDistribution> distributions() {
    if (allDistributions.isEmpty()) {
      allDistributions =
          Optional.of(file.services().stream().map(s -> distributions.get(s.virtual())).toList());
    }
    return allDistributions.get();
  }

  private static TrafficDistribution buildDistribution(
      VirtualService service, List<TrafficDistribution.Member> members, boolean up) {
    if (up || service.fallback().isEmpty()) {
      return new TrafficDistribution(service, members, Optional.empty());
    }
    List<TrafficDistribution.Member> idle = members.stream().map(m -> m.withWeight(0)).toList();
    return new TrafficDistribution(service, idle, service.fallback());
  }

  private List<TrafficDistribution.Member> distributionMembers(VirtualService service) {
    Map<Endpoint, TrafficDistribution.Member> members = new LinkedHashMap<>();
    for (RealServer server : service.servers()) {
      ServerState serverState = serverState(service, server);
      // An undecided server keeps the connections that it got from an earlier daemon.
      boolean undecided = confirmedState(service, server) == ServerState.UNKNOWN;
      if (serverState == ServerState.IN || undecided || server.quiescent()) {
        int weight = serverState == ServerState.IN ? effectiveWeight(server) : 0;
        members.put(
            server.endpoint(),
            new TrafficDistribution.Member(server.endpoint(), server.forward(), weight, undecided));
      }
    }
    return List.copyOf(members.values());
  }

  private ServerState confirmedState(VirtualService service, RealServer server) {
    return unconfirmed.contains(new ServerKey(service.virtual(), server.endpoint()))
        ? ServerState.UNKNOWN
        : serverState(service, server);
  }

  private int effectiveWeight(RealServer server) {
    if (inMaintenance.contains(server.endpoint())) {
      return 0;
    }
    WeightOverride override = overrides.get(server.endpoint());
    return override == null
        ? agentReport(server)
            .scaleWeight(dynamicWeights.getOrDefault(server.healthCheck(), server.weight()))
        : override.weight();
  }

  /** The server's state as shown in the status output. */
  public String displayState(VirtualService service, RealServer server) {
    return switch (serverState(service, server)) {
      case UNKNOWN -> "unknown";
      case OUT -> "out";
      case IN -> {
        WeightOverride override = overrides.get(server.endpoint());
        yield inMaintenance.contains(server.endpoint())
            ? "maintenance"
            : (override == null ? agentReport(server).draining() : override.isDraining())
                ? "drained"
                : "in";
      }
    };
  }

  /** Why the server is out, without text from its check; empty unless it is out. */
  public String outReason(VirtualService service, RealServer server) {
    if (serverState(service, server) != ServerState.OUT) {
      return "";
    }
    Optional<CheckResult> last = resultStreak(server).map(Streak::last);
    if (last.isPresent() && !last.get().healthy()) {
      return last.get().failure().describe();
    }
    if (agentReport(server).down()) {
      return "agent reports down";
    }
    return last.isPresent() ? "recovering" : CheckFailure.UNSPECIFIED.describe();
  }

  /** Whether any server has no health check result yet. */
  public boolean hasUncheckedServers() {
    return states.containsValue(ServerState.UNKNOWN);
  }

  public ServerState serverState(VirtualService service, RealServer server) {
    ServerState serverState = states.get(new ServerKey(service.virtual(), server.endpoint()));
    return serverState == ServerState.IN && agentReport(server).down()
        ? ServerState.OUT
        : serverState;
  }

  /** The servers that depend on these checks. */
  public List<Endpoint> serversCheckedBy(Set<ServerCheck> checks) {
    return checks.stream()
        .flatMap(check -> serversByCheck.getOrDefault(check, List.of()).stream())
        .map(serviceServer -> serviceServer.server().endpoint())
        .distinct()
        .toList();
  }

  public Optional<Streak> resultStreak(RealServer server) {
    return Optional.ofNullable(streaks.get(server.healthCheck()));
  }

  public ServerNotifications notifications() {
    return notifications;
  }

  public DirectorFile file() {
    return file;
  }
}
