package heartbeat4j.balancer.config;

import static heartbeat4j.config.secrets.MessageMasker.maskCommand;

import heartbeat4j.balancer.model.DataPlaneKind;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.ForwardingMethod;
import heartbeat4j.balancer.model.RealServer;
import heartbeat4j.balancer.model.ServerCheck;
import heartbeat4j.balancer.model.SyncSettings;
import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.balancer.nft.PassiveHealthCheck;
import heartbeat4j.balancer.nft.SharedServers;
import heartbeat4j.protocol.model.Formats;
import heartbeat4j.protocol.model.Utf8Text;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** Describes the meaning of an ldirectord.cf for {@code ha check}. */
public final class DirectorExplanation {
  /** With more real servers than this, only the first and the last are listed. */
  private static final int SERVERS_SHOWN = 6;

  private DirectorExplanation() {}

  public static List<String> of(DirectorFile file) {
    List<String> lines = new ArrayList<>();
    boolean ipvs = file.dataPlane() == DataPlaneKind.IPVS;
    if (ipvs) {
      lines.add("the data plane is IPVS; " + describeSync(file.sync()));
    }
    for (VirtualService service : file.services()) {
      lines.add("service " + service.virtual() + ": " + describeScheduling(service, ipvs));
      lines.addAll(describeHealthChecks(service));
      if (service.passive() && !ipvs) {
        lines.add(
            "  a real server is also removed after %d consecutive failed client connections"
                .formatted(PassiveHealthCheck.FAILURE_THRESHOLD));
      }
      if (!service.alerts().to().isEmpty()) {
        lines.add("  email alerts go to " + String.join(", ", service.alerts().to()));
      }
      service
          .notifyCommands()
          .down()
          .ifPresent(
              it -> lines.add("  when a real server fails: \"" + maskCommand(it) + "\" is run"));
      service
          .notifyCommands()
          .up()
          .ifPresent(
              it -> lines.add("  when a real server recovers: \"" + maskCommand(it) + "\" is run"));
      lines.add("  when " + describeBriefly(service) + ": " + describeFallback(service));
    }
    lines.addAll(realServerRequirements(file));
    return lines;
  }

  private static String describeSync(SyncSettings sync) {
    if (sync.isOff()) {
      return "connections are not synchronised, and end at a takeover";
    }
    return "connections are synchronised between the nodes by unauthenticated multicast on "
        + sync.device().orElse("the network of the real servers, or else of the virtual IPs");
  }

  /** Lists the setup that the real servers need, which the file cannot express. */
  private static List<String> realServerRequirements(DirectorFile file) {
    List<String> requirements = new ArrayList<>();
    List<RealServer> all =
        file.services().stream().flatMap(service -> service.servers().stream()).toList();
    boolean ipvs = file.dataPlane() == DataPlaneKind.IPVS;
    boolean masq = all.stream().anyMatch(server -> server.forward() == ForwardingMethod.MASQ);
    if (masq && ipvs) {
      requirements.add(
          "servers with masq need an address that moves with the virtual IP"
              + " as their default route");
    } else if (masq) {
      requirements.add(
          "servers with masq need an address that moves with the virtual IP as their"
              + " default route, and TCP keep-alive probes; connections then"
              + " survive a failover");
    }
    if (all.stream().anyMatch(server -> server.forward() == ForwardingMethod.GATE)) {
      requirements.add(
          "servers with gate need the virtual IP on lo and must not answer ARP for it");
    }
    if (all.stream().anyMatch(server -> server.forward() == ForwardingMethod.IPIP)) {
      requirements.add(
          "servers with ipip need the virtual IP on a tunnel interface"
              + " (tunl0, or ip6tnl0 for IPv6), with rp_filter off for it");
    }
    List<Endpoint> lost =
        ipvs ? List.of() : new SharedServers(file).serversLosingConnectionsOnTakeover();
    if (!lost.isEmpty()) {
      requirements.add(
          ("connections to %s do not survive a failover: it is shared by a"
                  + " firewall mark and another service, or by more than %d"
                  + " services; use a separate port for each service")
              .formatted(describeBriefly(lost), SharedServers.SERVICES_MAX));
    }
    return requirements;
  }

  private static String describeBriefly(List<Endpoint> servers) {
    String first = servers.getFirst().toString();
    return servers.size() == 1 ? first : first + " and " + (servers.size() - 1) + " more servers";
  }

  private static String describeScheduling(VirtualService service, boolean ipvs) {
    if (service.servers().isEmpty()) {
      return "has no real server";
    }
    String persistence =
        service.persistentSeconds().isEmpty()
            ? ""
            : "; persistence timeout " + service.persistentSeconds().getAsInt() + " s";
    return "balanced by "
        + describeScheduler(
            !ipvs && DataPlaneLimits.usesRrWithUnequalWeights(service)
                ? "wrr"
                : service.scheduler())
        + " across "
        + describeServers(service.servers())
        + persistence;
  }

  private static String describeScheduler(String name) {
    return switch (name) {
      case "rr" -> "round robin";
      case "wrr" -> "weighted round robin";
      case "lc" -> "least connections";
      case "wlc" -> "weighted least connections";
      case "sh" -> "source address hash";
      case "mh" -> "consistent source address hash (Maglev)";
      default -> "scheduler " + name;
    };
  }

  private static String describeServers(List<RealServer> servers) {
    if (servers.size() > SERVERS_SHOWN) {
      return "%d servers from %s to %s"
          .formatted(servers.size(), servers.getFirst().endpoint(), servers.getLast().endpoint());
    }
    return servers.stream()
        .map(DirectorExplanation::describeServer)
        .collect(Collectors.joining(", "));
  }

  private static String describeServer(RealServer server) {
    int upperThreshold = server.upperThreshold().orElse(0);
    return "%s (%s, weight %d%s)"
        .formatted(
            server.endpoint(),
            server.forward().word(),
            server.weight(),
            upperThreshold == 0 ? "" : ", at most " + upperThreshold + " connections");
  }

  /** Describes the health checks; servers with identical checks share a line. */
  private static List<String> describeHealthChecks(VirtualService service) {
    Map<String, List<String>> hosts = new LinkedHashMap<>();
    for (RealServer server : service.servers()) {
      String fall =
          server.fall() == 1
              ? "removed after 1 failure"
              : "removed after " + server.fall() + " consecutive failures";
      if (server.rise() > 1) {
        fall += ", restored after " + server.rise() + " successes";
      }
      String description =
          server.healthCheck() instanceof ServerCheck.Fixed(boolean healthy)
              ? "not checked and always " + (healthy ? "up" : "down")
              : "checked every %s: %s; %s"
                  .formatted(
                      Formats.seconds(server.interval()),
                      describeCheck(server.healthCheck()),
                      fall);
      description += server.agent().map(agent -> "; " + describeCheck(agent)).orElse("");
      hosts.computeIfAbsent(description, _ -> new ArrayList<>()).add(server.endpoint().toString());
    }
    return hosts.entrySet().stream()
        .map(entry ->
            "  " + serverSentencePrefix(entry.getValue(), hosts.size() == 1) + entry.getKey())
        .toList();
  }

  private static String serverSentencePrefix(List<String> hosts, boolean all) {
    String who = all ? "each server" : String.join(", ", hosts);
    return who + (all || hosts.size() == 1 ? " is " : " are ");
  }

  private static String describeCheck(ServerCheck check) {
    return switch (check) {
      case ServerCheck.Fixed(boolean healthy) -> healthy ? "always up" : "always down";
      case ServerCheck.Ping p ->
          (p.attempts() == 1
                  ? "a ping reply"
                  : "a reply to one of %d pings, each".formatted(p.attempts()))
              + " within "
              + Formats.seconds(p.timeout());
      case ServerCheck.Connect c ->
          "port %d accepts a connection within %s"
              .formatted(c.server().port(), Formats.seconds(c.timeout()));
      case ServerCheck.Program p when p.dynamicWeight() ->
          "\"%s\" exits within %s with status 0, or with the new weight plus 2"
              .formatted(maskCommand(p.command()), Formats.seconds(p.timeout()));
      case ServerCheck.Program p ->
          "\"%s\" exits with status 0 within %s"
              .formatted(maskCommand(p.command()), Formats.seconds(p.timeout()));
      case ServerCheck.Http p -> describeHttpCheck(p);
      case ServerCheck.Url _ -> throw new IllegalArgumentException("only ha.cf has URL checks");
      case ServerCheck.Exchange t ->
          "%s on port %d responds within %s%s"
              .formatted(
                  t.kind().word(),
                  t.server().port(),
                  Formats.seconds(t.timeout()),
                  describeReceivePattern(t.receive()));
      case ServerCheck.Agent a -> "its agent on port %d is polled".formatted(a.server().port());
      case ServerCheck.Alternating a ->
          "%d times %s, then once %s"
              .formatted(
                  a.connectCount(),
                  describeCheck(a.connectCheck()),
                  describeCheck(a.negotiateCheck()));
    };
  }

  private static String describeHttpCheck(ServerCheck.Http httpCheck) {
    return "%s %s over %s on port %d returns %s within %s%s"
        .formatted(
            httpCheck.method(),
            httpCheck.request(),
            httpCheck.scheme().name().toLowerCase(Locale.ROOT),
            httpCheck.server().port(),
            httpCheck.healthyCodes(),
            Formats.seconds(httpCheck.timeout()),
            describeReceivePattern(httpCheck.receive())
                + httpCheck.digest().map(it -> ", with the digest " + it).orElse(""));
  }

  private static String describeReceivePattern(Optional<String> receive) {
    return receive.map(text -> ", and matches \"" + Utf8Text.decode(text) + "\"").orElse("");
  }

  private static String describeBriefly(VirtualService service) {
    int minWeight = Math.max(1, service.quorum() - service.hysteresis());
    if (service.quorum() + service.hysteresis() == 1) {
      return "no real server is available";
    }
    return "the total weight of healthy servers falls below %d, until it reaches %d"
        .formatted(minWeight, service.quorum() + service.hysteresis());
  }

  private static String describeFallback(VirtualService service) {
    String hook =
        service
            .fallbackCommand()
            .map(command -> "; \"" + maskCommand(command) + "\" is run")
            .orElse("");
    String refused =
        service.quorum() == 1 ? "connections are refused" : "the remaining servers stay in service";
    return service.fallback().map(f -> "connections go to " + f).orElse(refused)
        + hook
        + (service.failover() ? "; the group moves to a node where the service is up" : "");
  }
}
