package heartbeat4j.balancer.ipvs;

import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.ForwardingMethod;
import heartbeat4j.balancer.model.RealServer;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.TrafficDistribution;
import heartbeat4j.balancer.model.VirtualService;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;

/**
 * One IPVS virtual service as ipvsadm arguments, in a canonical form: two values are equal exactly
 * if the kernel needs no change to get from one to the other.
 *
 * @param options such as {@code -s wrr -p 600}
 * @param servers in the order in which they are added
 */
public record IpvsService(String options, Map<Endpoint, Server> servers) {
  /**
   * The weight of an undecided server: what the kernel has, or 0 if it is new. Setting 0 would end
   * the persistence of its clients.
   */
  private static final int UNCHANGED = -1;

  /** The most that ipvsadm accepts: 31 days. */
  public static final int PERSISTENT_SECONDS_MAX = 2_678_400;

  public IpvsService {
    servers = Collections.unmodifiableMap(new LinkedHashMap<>(servers));
  }

  /**
   * An IPVS destination.
   *
   * @param method {@code -m}, {@code -g} or {@code -i}, and any tunnel options
   * @param upper the connection threshold; 0 for none
   */
  record Server(String method, int weight, int upper, int lower) {
    Server withThresholds(int newUpper, int newLower) {
      return new Server(method, weight, newUpper, newLower);
    }

    private Server withKernelWeightIfUndecided(Optional<Server> kernel) {
      return weight == UNCHANGED
          ? new Server(method, kernel.map(Server::weight).orElse(0), upper, lower)
          : this;
    }

    String ipvsadmArguments() {
      return method + " -w " + weight + " -x " + upper + " -y " + lower;
    }
  }

  /** The arguments that identify a service, such as {@code -t 192.0.2.1:80}. */
  static String key(ServiceAddress virtual) {
    return switch (virtual) {
      case ServiceAddress.Address(var protocol, var endpoint) ->
          (protocol == ServiceAddress.Protocol.TCP ? "-t " : "-u ") + endpoint;
      case ServiceAddress.Mark(long number, boolean v6) -> "-f " + number + (v6 ? " -6" : "");
    };
  }

  /**
   * The service that forwards according to a traffic distribution. Values that IPVS would reject
   * are left out or capped, as {@code DataPlaneLimits} reports, so that {@code auto} accepts a file
   * on any host.
   */
  static IpvsService of(TrafficDistribution distribution) {
    VirtualService service = distribution.service();
    Map<Endpoint, RealServer> configured = new HashMap<>();
    service.servers().forEach(server -> configured.put(server.endpoint(), server));
    Map<Endpoint, Server> servers = new LinkedHashMap<>();
    for (TrafficDistribution.Member member : distribution.members()) {
      RealServer server = configured.get(member.endpoint());
      int upper = server.upperThreshold().orElse(0);
      int lower = server.lowerThreshold().orElse(0);
      servers.put(
          member.endpoint(),
          newServer(member.forward(), member.undecided() ? UNCHANGED : member.weight())
              .withThresholds(upper, lower > upper ? 0 : lower));
    }
    distribution
        .fallback()
        .ifPresent(it -> servers.put(fallbackEndpoint(service, it), newServer(it.forward(), 1)));
    String written =
        canonicalSchedulerFlags(service.scheduler(), service.schedulerFlags().orElse(""));
    String flags =
        Arrays.stream(written.split(","))
            .filter(IpvsService::isKnownFlag)
            .collect(Collectors.joining(","));
    return new IpvsService(formatOptions(service, service.scheduler(), flags), servers);
  }

  /**
   * The service on a node that does not hold its virtual IP.
   *
   * <p>If this node is a gate or ipip real server, packets that the active node has already
   * balanced arrive here and must be delivered locally. The other servers then stay with weight 0,
   * because synchronised connections and persistence templates need their destination to exist. The
   * kernel's {@code backup_only} cannot do this: it disables every IPVS service of the node,
   * including those of another active file or another program.
   *
   * @param local the addresses of this node, without loopback addresses
   */
  static IpvsService forStandby(TrafficDistribution distribution, Set<InetAddress> local) {
    VirtualService service = distribution.service();
    Map<Endpoint, ForwardingMethod> localServers = new LinkedHashMap<>();
    service.servers().forEach(server -> localServers.put(server.endpoint(), server.forward()));
    service
        .fallback()
        .ifPresent(it -> localServers.put(fallbackEndpoint(service, it), it.forward()));
    localServers
        .entrySet()
        .removeIf(
            it -> it.getValue() == ForwardingMethod.MASQ || !local.contains(it.getKey().address()));
    IpvsService active = of(distribution);
    if (localServers.isEmpty()) {
      return active;
    }
    Map<Endpoint, Server> servers = new LinkedHashMap<>(active.servers());
    servers.replaceAll((_, it) -> new Server(it.method(), 0, it.upper(), it.lower()));
    localServers.forEach((endpoint, forward) -> servers.put(endpoint, newServer(forward, 1)));
    // A hash scheduler would refuse the clients that it maps to a server with weight 0.
    return new IpvsService(formatOptions(service, "rr", ""), servers);
  }

  /** Only masq can change the port; otherwise ipvsadm substitutes the service's port. */
  public static Endpoint fallbackEndpoint(
      VirtualService service, VirtualService.Fallback fallback) {
    return fallback.forward() != ForwardingMethod.MASQ
            && service.virtual() instanceof ServiceAddress.Address address
        ? fallback.endpoint().withPort(address.endpoint().port())
        : fallback.endpoint();
  }

  private static Server newServer(ForwardingMethod forward, int weight) {
    String method =
        switch (forward) {
          case GATE -> "-g";
          case MASQ -> "-m";
          case IPIP -> "-i";
        };
    return new Server(method, weight, 0, 0);
  }

  /** In the order of {@code ipvsadm --save}, which omits a mask that covers one address. */
  private static String formatOptions(VirtualService service, String scheduler, String flags) {
    StringBuilder options = new StringBuilder("-s " + scheduler);
    if (service.persistentSeconds().isPresent()) {
      int seconds = service.persistentSeconds().getAsInt();
      options.append(" -p ").append(Math.min(seconds, PERSISTENT_SECONDS_MAX));
      service
          .netmask()
          .flatMap(IpvsService::netmaskArgument)
          .ifPresent(m -> options.append(" -M " + m));
    }
    if (service.onePacket() && service.virtual().isUdp()) {
      options.append(" -o");
    }
    return options + (flags.isEmpty() ? "" : " -b " + flags);
  }

  private static Optional<String> netmaskArgument(InetAddress mask) {
    byte[] bytes = mask.getAddress();
    int bits = 0;
    for (byte part : bytes) {
      bits += Integer.bitCount(part & 0xff);
    }
    if (bits == bytes.length * Byte.SIZE) {
      return Optional.empty();
    }
    return Optional.of(bytes.length == 4 ? mask.getHostAddress() : Integer.toString(bits));
  }

  /** Scheduler flags by their generic names, which every version of ipvsadm accepts. */
  public static String canonicalSchedulerFlags(String scheduler, String written) {
    Set<String> flags = new TreeSet<>(Arrays.asList(written.strip().split("\\s*,\\s*", -1)));
    flags.remove("");
    if (scheduler.equals("sh") || scheduler.equals("mh")) {
      if (flags.remove(scheduler + "-fallback")) {
        flags.add("flag-1");
      }
      if (flags.remove(scheduler + "-port")) {
        flags.add("flag-2");
      }
      // These schedulers ignore it, and ipvsadm does not list it for them.
      flags.remove("flag-3");
    }
    return String.join(",", flags);
  }

  /** Applies to the result of {@link #canonicalSchedulerFlags}. */
  public static boolean isKnownFlag(String flag) {
    return flag.matches("flag-[123]");
  }

  /** The ipvsadm commands that turn the kernel's version of this service into this one. */
  List<String> diffCommands(String key, Optional<IpvsService> kernel) {
    List<String> commands = new ArrayList<>();
    if (kernel.filter(it -> it.options().equals(options)).isEmpty()) {
      commands.add((kernel.isPresent() ? "-E " : "-A ") + key + " " + options);
    }
    Map<Endpoint, Server> present = kernel.map(IpvsService::servers).orElse(Map.of());
    List<String> drainCommands = new ArrayList<>();
    servers.forEach((endpoint, wanted) -> {
      Server server =
          wanted.withKernelWeightIfUndecided(Optional.ofNullable(present.get(endpoint)));
      if (!server.equals(present.get(endpoint))) {
        String verb = present.containsKey(endpoint) ? "-e " : "-a ";
        // A batch is not atomic. Servers are drained and removed last, so that one
        // is always available.
        boolean drains = server.weight() == 0 && present.containsKey(endpoint);
        (drains ? drainCommands : commands)
            .add(verb + key + serverOption(endpoint) + " " + server.ipvsadmArguments());
      }
    });
    commands.addAll(drainCommands);
    present.keySet().stream()
        .filter(endpoint -> !servers.containsKey(endpoint))
        .forEach(endpoint -> commands.add("-d " + key + serverOption(endpoint)));
    return commands;
  }

  private static String serverOption(Endpoint server) {
    return " -r " + Endpoint.formatAddress(server.address()) + ":" + server.port();
  }
}
