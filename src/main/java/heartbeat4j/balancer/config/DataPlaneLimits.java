package heartbeat4j.balancer.config;

import heartbeat4j.balancer.ipvs.IpvsHostSetup;
import heartbeat4j.balancer.ipvs.IpvsService;
import heartbeat4j.balancer.model.DataPlaneKind;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.ForwardingMethod;
import heartbeat4j.balancer.model.RealServer;
import heartbeat4j.balancer.model.ServerCheck;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.ServiceKind;
import heartbeat4j.balancer.model.SyncSettings;
import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.config.diagnostics.ProblemDigest;
import heartbeat4j.config.diagnostics.Problems;
import heartbeat4j.config.diagnostics.Severity;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;

/**
 * Reports where the chosen data plane differs from what a file says. An error means that the kernel
 * would reject a service, a warning that traffic is handled differently, a note anything else.
 */
final class DataPlaneLimits {
  private static final String USE_IPVS = "; set dataplane = ipvs";

  private static final List<String> IPVS_SCHEDULERS =
      List.of(
          "dh", "fo", "lblc", "lblcr", "lc", "mh", "nq", "ovf", "rr", "sed", "sh", "twos", "wlc",
          "wrr");

  private static final List<String> CONNECTION_COUNTING_SCHEDULERS =
      List.of("lc", "wlc", "sed", "nq", "twos");

  private record Message(Severity severity, String text) {}

  private final HostResolver host;
  private final SyncSettings sync;

  /** The lines of the services that each message applies to. */
  private final Map<Message, List<Integer>> messages = new LinkedHashMap<>();

  private int line;

  private DataPlaneLimits(HostResolver host, SyncSettings sync) {
    this.host = host;
    this.sync = sync;
  }

  /**
   * Reports each difference once, at the first service that has it.
   *
   * @param services by line
   */
  static void report(
      DataPlaneKind plane,
      Section globals,
      SortedMap<Integer, VirtualService> services,
      HostResolver host,
      Problems problems) {
    DataPlaneLimits limits = new DataPlaneLimits(host, globals.syncSettings());
    services.forEach((line, service) -> {
      limits.line = line;
      limits.validateForAnyDataPlane(service);
      switch (plane) {
        case NFTABLES -> limits.validateForNftables(service);
        case IPVS -> limits.validateForIpvs(service);
      }
    });
    limits.messages.forEach((message, lines) -> report(message, lines, problems));
    if (plane == DataPlaneKind.NFTABLES) {
      for (String directive : List.of("ipvs_sync", "ipvs_syncid")) {
        globals
            .get(directive)
            .ifPresent(
                it -> problems.at(it.line()).note("%s has no effect on nftables", directive));
      }
    }
  }

  private static void report(Message message, List<Integer> lines, Problems problems) {
    List<Integer> others = lines.subList(1, lines.size());
    String text = message.text() + ProblemDigest.formatOtherLines(others, "in %d more services");
    switch (message.severity()) {
      case ERROR -> problems.at(lines.getFirst()).error("%s", text);
      case WARNING -> problems.at(lines.getFirst()).warn("%s", text);
      case NOTE -> problems.at(lines.getFirst()).note("%s", text);
    }
  }

  private void addIf(Severity severity, boolean applies, String text) {
    if (applies) {
      messages.computeIfAbsent(new Message(severity, text), _ -> new ArrayList<>()).add(line);
    }
  }

  private void errorIf(boolean applies, String text) {
    addIf(Severity.ERROR, applies, text);
  }

  private void warnIf(boolean applies, String text) {
    addIf(Severity.WARNING, applies, text);
  }

  private void noteIf(boolean applies, String text) {
    addIf(Severity.NOTE, applies, text);
  }

  private void validateForAnyDataPlane(VirtualService service) {
    String scheduler = service.scheduler();
    errorIf(
        !IPVS_SCHEDULERS.contains(scheduler) && !scheduler.equals("random"),
        "scheduler " + scheduler + ": unknown scheduler; use wrr, wlc, sh or mh");
    noteIf(
        service.netmask().isPresent() && service.persistentSeconds().isEmpty(),
        "netmask has no effect without persistent");
    warnIf(
        service.onePacket() && !service.virtual().isUdp(),
        "ops has no effect: it applies only to services with protocol = udp");
    noteIf(
        service.schedulerFlags().isPresent() && !usesSourceHashScheduler(service),
        "schedflags has no effect: only the schedulers sh and mh have flags");
    findUnknownSchedulerFlag(service)
        .ifPresent(flag ->
            warnIf(usesSourceHashScheduler(service), "schedflags: ignoring unknown flag " + flag));
    noteIf(
        service.servers().stream()
            .anyMatch(it -> lowerThreshold(it) > 0 && upperThreshold(it) == 0),
        "l: has no effect without u:");
  }

  // --- nftables ------------------------------------------------------------------------------

  private void validateForNftables(VirtualService service) {
    validateNftConnectionCounting(service);
    warnIf(
        isFtp(service),
        "FTP: nftables forwards only the control connection, so a passive data connection"
            + " fails, and with masq an active one too"
            + USE_IPVS);
    warnIf(
        usesRrWithUnequalWeights(service),
        "scheduler rr: nftables shares connections by weight, IPVS shares them equally;"
            + " use wrr, or dataplane = ipvs for equal shares");
    warnIf(
        service.scheduler().equals("ovf"),
        "scheduler ovf: on nftables the server with the highest weight gets all"
            + " connections and never overflows to the next"
            + USE_IPVS);
    noteIf(
        service.persistentSeconds().isPresent() && !usesHashScheduler(service),
        "persistent: on nftables a client may get another server after a takeover; set"
            + " dataplane = ipvs, which synchronises persistence, or scheduler = mh");
    warnIf(
        service.virtual() instanceof ServiceAddress.Mark
            && service.usesForwardingMethod(ForwardingMethod.GATE),
        "gate with a firewall mark: nftables does not pass ICMP \"fragmentation needed\" to"
            + " the real server, so large replies stall on a path with a small MTU"
            + USE_IPVS);
    warnIf(
        service.onePacket() && service.virtual().isUdp(),
        "ops: on nftables the packets from one client port go to one server until the flow"
            + " is idle"
            + USE_IPVS);
    warnIf(
        service.passive() && (service.virtual().isUdp() || hasGateServer(service)),
        "passive has no effect on UDP services and gate servers: it needs the TCP replies"
            + " of masq servers");
    warnIf(
        !service.cleanStop(),
        "cleanstop = no: on nftables forwarding ends when heartbeat stops" + USE_IPVS);
  }

  private void validateNftConnectionCounting(VirtualService service) {
    String scheduler = "scheduler " + service.scheduler();
    boolean counts = CONNECTION_COUNTING_SCHEDULERS.contains(service.scheduler());
    warnIf(
        counts && hasGateServer(service),
        scheduler
            + ": nftables cannot count the open connections of gate servers and treats"
            + " them as idle"
            + USE_IPVS);
    noteIf(
        counts && !hasGateServer(service),
        scheduler
            + ": nftables chooses at random, weighted by connection counts that are up"
            + " to a second old; dataplane = ipvs counts exactly");
    warnIf(
        service.servers().stream()
            .anyMatch(it -> it.forward() == ForwardingMethod.GATE && upperThreshold(it) > 0),
        "u: is not enforced: nftables cannot count the open connections of gate servers"
            + USE_IPVS);
  }

  // --- IPVS ----------------------------------------------------------------------------------

  private void validateForIpvs(VirtualService service) {
    validateIpvsScheduler(service);
    validateIpvsFtp(service);
    warnIf(
        service.passive(),
        "passive has no effect on IPVS, which does not report failed"
            + " connections; remove it,"
            + " or set dataplane = nftables");
    warnIf(
        service.persistentSeconds().orElse(0) > IpvsService.PERSISTENT_SECONDS_MAX,
        "persistent: IPVS uses its maximum of 31 days");
    noteIf(
        service.persistentSeconds().isPresent() && sync.isOff(),
        "persistent: with ipvs_sync = no a client may get another server after a takeover");
    warnIf(
        service.servers().stream()
            .anyMatch(it -> upperThreshold(it) > 0 && lowerThreshold(it) > upperThreshold(it)),
        "l: is above u:, so IPVS uses three quarters of u: instead; lower it");
    noteIf(
        service.servers().stream().anyMatch(it -> upperThreshold(it) > 0),
        "u: on IPVS also counts closed connections until they expire, by"
            + " default for 2 minutes");
    warnIf(
        service.servers().stream().anyMatch(it -> isLoopbackMasq(it.endpoint(), it.forward()))
            || service
                .fallback()
                .filter(it -> isLoopbackMasq(it.endpoint(), it.forward()))
                .isPresent(),
        "IPVS drops packets for a loopback address with masq; use gate, or"
            + " another address"
            + " of the load balancer");
    warnIf(
        service
            .fallback()
            .filter(it -> !IpvsService.fallbackEndpoint(service, it).equals(it.endpoint()))
            .isPresent(),
        "fallback: with gate and ipip IPVS keeps the port of the service; use that port,"
            + " or masq with an address other than loopback");
  }

  private void validateIpvsScheduler(VirtualService service) {
    String name = service.scheduler();
    String scheduler = "scheduler " + name;
    errorIf(
        name.equals("random"),
        "scheduler random: only nftables has it; use wrr, or dataplane = nftables");
    errorIf(
        IPVS_SCHEDULERS.contains(name) && lacksModule("ip_vs_" + name),
        scheduler + ": this kernel has no ip_vs_" + name + " module; choose another scheduler");
    noteIf(
        (name.equals("rr") || name.equals("lc")) && hasUnequalWeights(service),
        scheduler + ": IPVS ignores weights other than 0; use w" + name + " to use them");
    if (usesHashScheduler(service)
        && (name.equals("dh") || !schedulerFlags(service).contains("flag-1"))) {
      boolean expected =
          service.servers().stream().anyMatch(it -> it.quiescent() || it.weight() == 0);
      addIf(
          expected ? Severity.WARNING : Severity.NOTE,
          true,
          scheduler
              + ": IPVS refuses connections that hash to a drained,"
              + " quiescent or full server"
              + (name.equals("dh") ? "" : "; add " + name + "-fallback to schedflags"));
    }
    noteIf(
        name.equals("sh") || name.equals("dh"),
        scheduler
            + ": on IPVS the result depends on the order in which servers"
            + " came up, which"
            + " can differ between the nodes; with mh few clients move");
  }

  private void validateIpvsFtp(VirtualService service) {
    if (!isFtp(service) || !(service.virtual() instanceof ServiceAddress.Address address)) {
      return;
    }
    if (address.endpoint().port() != ServiceKind.FTP.port()) {
      warnIf(
          true,
          "FTP: IPVS forwards a data connection only for port 21; use a persistent"
              + " firewall mark service that covers the data ports");
      return;
    }
    boolean helper = IpvsHostSetup.needsFtpHelper(service);
    warnIf(
        service.persistentSeconds().isEmpty()
            && (!helper
                || service.usesForwardingMethod(ForwardingMethod.GATE)
                || service.usesForwardingMethod(ForwardingMethod.IPIP)),
        "FTP: with gate, ipip or IPv6 a passive data connection needs persistence; set"
            + " persistent = 600");
    warnIf(
        helper && lacksModule("ip_vs_ftp"),
        "FTP: with masq a data connection needs the ip_vs_ftp module, which"
            + " this kernel lacks");
  }

  /**
   * Returns false for a kernel without any IPVS, because that problem has been reported already.
   */
  private boolean lacksModule(String module) {
    return host.hasIpvsModule("ip_vs") && !host.hasIpvsModule(module);
  }

  // --- properties of a service ---------------------------------------------------------------

  /** A firewall mark can cover the data ports too, so only address services count. */
  private static boolean isFtp(VirtualService service) {
    return service.virtual() instanceof ServiceAddress.Address(var protocol, var endpoint)
        && protocol == ServiceAddress.Protocol.TCP
        && (endpoint.port() == ServiceKind.FTP.port()
            || service.servers().stream()
                .anyMatch(it -> isFtpCheck(it.healthCheck(), it.endpoint())));
  }

  private static boolean isFtpCheck(ServerCheck check, Endpoint server) {
    return check instanceof ServerCheck.Alternating alternating
        ? isFtpCheck(alternating.negotiateCheck(), server)
        : check instanceof ServerCheck.Exchange exchange
            && exchange.kind() == ServiceKind.FTP
            && exchange.server().equals(server);
  }

  private static boolean usesSourceHashScheduler(VirtualService service) {
    return service.scheduler().equals("sh") || service.scheduler().equals("mh");
  }

  private static boolean usesHashScheduler(VirtualService service) {
    return usesSourceHashScheduler(service) || service.scheduler().equals("dh");
  }

  private static List<String> schedulerFlags(VirtualService service) {
    String flags =
        IpvsService.canonicalSchedulerFlags(
            service.scheduler(), service.schedulerFlags().orElse(""));
    return flags.isEmpty() ? List.of() : List.of(flags.split(","));
  }

  private static Optional<String> findUnknownSchedulerFlag(VirtualService service) {
    return schedulerFlags(service).stream()
        .filter(flag -> !IpvsService.isKnownFlag(flag))
        .findFirst();
  }

  /**
   * Whether the service uses the scheduler rr with unequal weights, which nftables honours and IPVS
   * ignores.
   */
  static boolean usesRrWithUnequalWeights(VirtualService service) {
    return service.scheduler().equals("rr") && hasUnequalWeights(service);
  }

  private static boolean hasUnequalWeights(VirtualService service) {
    return service.servers().stream()
            .mapToInt(RealServer::weight)
            .filter(w -> w > 0)
            .distinct()
            .count()
        > 1;
  }

  private static boolean hasGateServer(VirtualService service) {
    return service.servers().stream().anyMatch(server -> server.forward() == ForwardingMethod.GATE);
  }

  private static boolean isLoopbackMasq(Endpoint server, ForwardingMethod forward) {
    return forward == ForwardingMethod.MASQ && server.address().isLoopbackAddress();
  }

  private static int lowerThreshold(RealServer server) {
    return server.lowerThreshold().orElse(0);
  }

  private static int upperThreshold(RealServer server) {
    return server.upperThreshold().orElse(0);
  }
}
