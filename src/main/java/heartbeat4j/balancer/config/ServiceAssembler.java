package heartbeat4j.balancer.config;

import heartbeat4j.balancer.model.AlertSettings;
import heartbeat4j.balancer.model.AlertSettings.State;
import heartbeat4j.balancer.model.DataPlaneKind;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.ForwardingMethod;
import heartbeat4j.balancer.model.RealServer;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.ServiceAddress.Protocol;
import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.balancer.model.VirtualService.Fallback;
import heartbeat4j.balancer.model.VirtualService.NotifyCommands;
import heartbeat4j.config.diagnostics.Problems;
import java.net.InetAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;

/** Builds virtual services from the sections of a file, applying the global defaults. */
final class ServiceAssembler {
  /** The limit per file; exceeding it is an error, usually a mistyped address range. */
  private static final int SERVERS_MAX = 40_000;

  private static final int INTERVAL_SECONDS = 10;

  private final SectionParser sections;
  private final Section globals;
  private final Problems problems;
  private final CachingHostResolver host;
  private final EndpointResolver endpointResolver;
  private final UnsupportedFeatures features;

  /** By line number. */
  private final SortedMap<Integer, VirtualService> services;

  /** The services that depend only on the file's text, and so can be cached. */
  private final Map<Integer, VirtualService> cacheable = new HashMap<>();

  private final Map<ServiceAddress, Integer> serviceLines = new HashMap<>();
  private int serverCount;

  /**
   * Creates the assembler for one file.
   *
   * @param known the cached services, which are not among the sections, by line number
   */
  ServiceAssembler(
      SectionParser sections,
      Map<Integer, VirtualService> known,
      Problems problems,
      CachingHostResolver host,
      Optional<ServerNames> serverNames) {
    this.sections = sections;
    this.globals = sections.globals;
    this.problems = problems;
    this.host = host;
    this.endpointResolver = new EndpointResolver(host, problems, serverNames);
    this.features = new UnsupportedFeatures(host, problems.mask());
    this.services = new TreeMap<>(known);
  }

  DirectorFile assemble() {
    // Validate the global fallbacks even if every service overrides them.
    for (String suffix : List.of("", "6")) {
      globals.get("fallback" + suffix).ifPresent(f -> parseFallback(f, !suffix.isEmpty(), 0));
    }
    reportExtensionDirectives(globals);
    services.forEach((line, service) -> {
      if (registerService(line, service.virtual())) {
        serverCount += service.servers().size();
      }
    });
    String node = host.nodeName();
    for (Section section : sections.services) {
      validateNodes(section, node);
      if (!section.appliesTo(node)) {
        continue;
      }
      int lookups = host.lookupCount();
      int problemCount = features.problemCount();
      Optional<VirtualService> service =
          parseServiceAddress(section).flatMap(v -> buildService(section, v));
      service.ifPresent(it -> services.put(section.line, it));
      if (host.lookupCount() == lookups
          && features.problemCount() == problemCount
          && section.nodes().isEmpty()) {
        service.ifPresent(it -> cacheable.put(section.line, it));
      }
    }
    DataPlaneKind dataPlane = features.chooseDataPlane(globals, services);
    return new DirectorFile(
        booleanSetting(globals, "autoreload", false),
        globals.directiveValue("callback"),
        booleanSetting(globals, "readdquiescent", false),
        globals.directiveValue("maintenancedir"),
        dataPlane,
        features.fallbackNote(),
        globals.syncSettings(),
        List.copyOf(services.values()),
        features.finishValidation(globals));
  }

  /** An unknown name is only a warning, so that the file stays valid when a node is removed. */
  private void validateNodes(Section section, String self) {
    if (section.nodes().isEmpty()) {
      return;
    }
    int line = section.get("nodes").orElseThrow().line();
    List<String> known = host.clusterNodes();
    // Hosts that each form a cluster of one node can share a file too.
    boolean alone = known.size() == 1 && sections.isDefinedFor(section, self);
    for (String node : section.nodes()) {
      if (!known.isEmpty() && !alone && !known.contains(node)) {
        problems
            .at(line)
            .warn("nodes: %s is not a node in ha.cf%s", node, host.didYouMean(node, known));
      }
    }
    if (!sections.isDefinedFor(section, self)) {
      problems
          .at(line)
          .note(
              "%s is not balanced on %s; add that node here if it can hold the virtual IP",
              section.title, self);
    }
  }

  /** Returns the services that can be cached, by line number. */
  Map<Integer, VirtualService> cacheableServices() {
    return cacheable;
  }

  private Optional<ServiceAddress> parseServiceAddress(Section section) {
    String title = section.title;
    int line = section.line;
    if (section.isFirewallMark()) {
      long number = title.length() > 10 ? Long.MAX_VALUE : Long.parseLong(title);
      if (number == 0 || number > ServiceAddress.Mark.NUMBER_MAX) {
        problems.at(line).error("a firewall mark must be a number from 1 to 4294967295");
        return Optional.empty();
      }
      return Optional.of(new ServiceAddress.Mark(number, section.v6));
    }
    int colon = title.lastIndexOf(':');
    String port = title.substring(colon + 1);
    String protocol = SectionParser.protocolOrDefault(section);
    Optional<InetAddress> address =
        endpointResolver.resolveAddress(line, title.substring(0, colon), section.v6);
    OptionalInt number = endpointResolver.resolvePort(line, port, protocol);
    if (number.equals(OptionalInt.of(0))) {
      problems
          .at(line)
          .error("port 0 is invalid; use a firewall mark to cover all ports of an address");
      return Optional.empty();
    }
    return number.isEmpty()
        ? Optional.empty()
        : address.map(a ->
            new ServiceAddress.Address(
                Protocol.valueOf(protocol.toUpperCase(Locale.ROOT)),
                new Endpoint(a, number.getAsInt())));
  }

  private Optional<VirtualService> buildService(Section section, ServiceAddress virtual) {
    if (!registerService(section.line, virtual)) {
      return Optional.empty();
    }
    int port = virtual instanceof ServiceAddress.Address a ? a.endpoint().port() : 0;
    List<RealServer> real = buildServers(section, virtual, port);
    int weight = real.stream().mapToInt(RealServer::weightMax).sum();
    reportExtensionDirectives(section);
    int quorum = cappedQuorumSetting(section, "quorum", 1, Math.max(weight, 1));
    int hysteresis = cappedQuorumSetting(section, "hysteresis", 0, Math.max(weight, 1) - quorum);
    VirtualService service =
        new VirtualService(
            virtual,
            section.directiveValue("scheduler").orElse("wrr"),
            section.directiveValue("schedflags"),
            booleanSetting(section, "ops", false),
            persistentSeconds(section),
            section.directiveValue("netmask").map(mask -> parseNetmask(mask, section.v6)),
            real,
            sectionOrGlobalSetting(section, section.v6 ? "fallback6" : "fallback")
                .flatMap(f -> parseFallback(f, section.v6, port)),
            sectionOrGlobalSetting(section, "fallbackcommand").map(Setting::text),
            booleanSetting(section, "passive", false),
            quorum,
            hysteresis,
            new NotifyCommands(
                section.directiveValue("quorum_up"),
                section.directiveValue("quorum_down"),
                booleanSetting(section, "omega", false)),
            new NotifyCommands(
                section.directiveValue("notify_up"),
                section.directiveValue("notify_down"),
                booleanSetting(section, "omega", false)),
            booleanSetting(section, "failover", false),
            booleanSetting(section, "cleanstop", true),
            buildAlertSettings(section),
            section.directiveValue("monitorfile"));
    features.validateService(section.line, service);
    return Optional.of(service);
  }

  private boolean registerService(int line, ServiceAddress virtual) {
    Integer before = serviceLines.putIfAbsent(virtual, line);
    if (before != null) {
      problems.at(line).error("service %s is already defined on line %d", virtual, before);
    }
    return before == null;
  }

  private void reportExtensionDirectives(Section section) {
    section
        .directives()
        .forEach((directive, setting) -> {
          if (DirectorDirective.isExtension(directive)) {
            problems
                .at(setting.line())
                .note("%s is a heartbeat4j extension; ldirectord rejects it", directive);
          }
        });
  }

  /** Caps a quorum setting at the value that the total server weight can reach. */
  private int cappedQuorumSetting(Section section, String directive, int defaultValue, int max) {
    int wanted = intSetting(section, directive, defaultValue);
    if (wanted > max) {
      problems
          .at(section.get(directive).orElseThrow().line())
          .warn(
              "%s %d is unreachable with the total server weight; using %d",
              directive, wanted, max);
    }
    return Math.min(wanted, max);
  }

  private OptionalInt persistentSeconds(Section section) {
    Optional<Setting> seconds = section.get("persistent");
    if (seconds.filter(s -> s.intValue() == 0).isPresent()) {
      problems.at(seconds.get().line()).warn("persistent = 0 disables persistence");
    }
    return seconds.filter(s -> s.intValue() > 0).stream().mapToInt(Setting::intValue).findFirst();
  }

  private static InetAddress parseNetmask(String text, boolean v6) {
    return InetAddress.ofLiteral(v6 ? ipv6MaskOfPrefix(Integer.parseInt(text)) : text);
  }

  private static String ipv6MaskOfPrefix(int bits) {
    List<String> parts = new ArrayList<>();
    for (int i = 0; i < 128; i += 16) {
      int ones = Math.clamp(bits - i, 0, 16);
      parts.add(Integer.toHexString((0xffff << (16 - ones)) & 0xffff));
    }
    return String.join(":", parts);
  }

  private List<RealServer> buildServers(Section section, ServiceAddress virtual, int port) {
    List<RealServer> all = new ArrayList<>();
    ServerCheckBuilder checks = new ServerCheckBuilder(section, globals, virtual, problems, host);
    Map<Endpoint, Integer> lines = new HashMap<>();
    for (ServerLine line : section.servers) {
      int known = all.size();
      addServers(line, section, port, checks, all);
      for (RealServer server : all.subList(known, all.size())) {
        features.validateServer(line.line(), server);
        Integer before = lines.putIfAbsent(server.endpoint(), line.line());
        if (before != null) {
          problems
              .at(line.line())
              .warn(
                  "real server %s is also defined on line %d; it is added once,"
                      + " with this line's weight",
                  server.endpoint(), before);
        }
      }
    }
    if (section.servers.isEmpty() && !section.invalidServers) {
      problems
          .at(section.line)
          .warn(
              "%s has no real server; add a real%s = line below it",
              virtual, section.v6 ? "6" : "");
    }
    return all;
  }

  private void addServers(
      ServerLine line, Section section, int port, ServerCheckBuilder checks, List<RealServer> all) {
    line.options()
        .directives()
        .forEach((directive, value) ->
            problems
                .at(line.line())
                .note(
                    "%s:%s is a heartbeat4j extension; ldirectord ignores it",
                    directive, value.text()));
    Optional<InetAddress> first =
        endpointResolver.resolveServer(line.line(), line.host(), section.v6);
    Optional<InetAddress> last =
        line.last().isEmpty()
            ? first
            : endpointResolver.resolveAddress(line.line(), line.last().get(), section.v6);
    OptionalInt configuredPort =
        line.port()
            .map(p -> endpointResolver.resolvePort(line.line(), p, ""))
            .orElse(OptionalInt.of(0));
    if (first.isEmpty() || last.isEmpty() || configuredPort.isEmpty()) {
      return;
    }
    if (line.last().isPresent() && section.v6) {
      problems.at(line.line()).error("address ranges are supported only for IPv4");
      return;
    }
    int effectivePort = configuredPort.getAsInt() == 0 ? port : configuredPort.getAsInt();
    if (effectivePort != port && port > 0 && line.forward() != ForwardingMethod.MASQ) {
      problems
          .at(line.line())
          .warn(
              "%s cannot change the destination port; using the service's port %d",
              line.forward().word(), port);
      effectivePort = port;
    }
    InetAddress address = first.get();
    if (!EndpointResolver.isAscendingRange(address, last.get())) {
      problems.at(line.line()).error(EndpointResolver.DESCENDING_RANGE_ERROR);
      return;
    }
    while (++serverCount <= SERVERS_MAX) {
      all.add(buildServer(line, new Endpoint(address, effectivePort), section, checks));
      if (address.equals(last.get())) {
        return;
      }
      address = EndpointResolver.nextAddress(address);
    }
    problems.at(line.line()).error("more than %d real servers in this file", SERVERS_MAX);
  }

  private RealServer buildServer(
      ServerLine line, Endpoint endpoint, Section section, ServerCheckBuilder checks) {
    return new RealServer(
        endpoint,
        line.forward(),
        line.weight().orElse(1),
        line.lowerThreshold(),
        line.upperThreshold(),
        checks.build(line, endpoint),
        checks.agentCheck(line, endpoint),
        Duration.ofSeconds(intSetting(line, section, "checkinterval", INTERVAL_SECONDS)),
        intSetting(line, section, "failurecount", 1),
        intSetting(line, section, "risecount", 1),
        isEnabled(line, section, "quiescent"),
        isEnabled(line, section, "alpha"));
  }

  private boolean isEnabled(ServerLine line, Section section, String directive) {
    return line.options()
        .get(directive)
        .map(Setting::isYes)
        .orElseGet(() -> booleanSetting(section, directive, false));
  }

  private Optional<Fallback> parseFallback(Setting setting, boolean v6, int port) {
    String[] words = setting.text().split(" ");
    String target = words[0];
    int colon = target.endsWith("]") ? -1 : target.lastIndexOf(':');
    String name = colon < 0 ? target : target.substring(0, colon);
    ForwardingMethod forward =
        words.length > 1 ? ForwardingMethod.parse(words[1]) : ForwardingMethod.GATE;
    Optional<InetAddress> address = endpointResolver.resolveServer(setting.line(), name, v6);
    OptionalInt configuredPort =
        colon < 0
            ? OptionalInt.of(port)
            : endpointResolver.resolvePort(setting.line(), target.substring(colon + 1), "");
    return configuredPort.isEmpty()
        ? Optional.empty()
        : address.map(a -> new Fallback(new Endpoint(a, configuredPort.getAsInt()), forward));
  }

  private AlertSettings buildAlertSettings(Section section) {
    List<String> to =
        sectionOrGlobalSetting(section, "emailalert").stream()
            .flatMap(s -> Arrays.stream(s.text().split("\\s*,\\s*")))
            .toList();
    String when =
        sectionOrGlobalSetting(section, "emailalertstatus").map(Setting::text).orElse("all");
    List<State> states =
        Arrays.stream(State.values())
            .filter(state ->
                List.of(when.split(",")).contains(state.name().toLowerCase(Locale.ROOT))
                    || List.of(when.split(",")).contains("all"))
            .toList();
    return new AlertSettings(
        to,
        intSetting(section, "emailalertfreq", 0),
        states,
        globals.directiveValue("emailalertfrom").orElse("ldirectord@" + host.localHostName()),
        sectionOrGlobalSetting(section, "smtp").map(Setting::text));
  }

  private Optional<Setting> sectionOrGlobalSetting(Section section, String directive) {
    return section.get(directive).or(() -> globals.get(directive));
  }

  private int intSetting(ServerLine line, Section section, String directive, int defaultValue) {
    return line.options()
        .get(directive)
        .map(Setting::intValue)
        .orElseGet(() -> intSetting(section, directive, defaultValue));
  }

  private int intSetting(Section section, String directive, int defaultValue) {
    return sectionOrGlobalSetting(section, directive).map(Setting::intValue).orElse(defaultValue);
  }

  private boolean booleanSetting(Section section, String directive, boolean defaultValue) {
    return sectionOrGlobalSetting(section, directive).map(Setting::isYes).orElse(defaultValue);
  }
}
