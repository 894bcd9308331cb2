package heartbeat4j.balancer.nft;

import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.ForwardingMethod;
import heartbeat4j.balancer.model.RealServer;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.TrafficDistribution;
import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.balancer.nft.NftTransaction.Element;
import heartbeat4j.balancer.nft.NftTransaction.Family;
import java.net.InetAddress;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Generates the nftables commands for the services of one file, either in full or as a difference.
 * Each text is one transaction.
 *
 * <p>Direct routing ({@code gate}) servers are handled at an earlier hook priority, in one table
 * per address family.
 */
public final class NftTable {
  static final String NAME = "heartbeat4j";

  private static final String INET = Family.INET.table;

  private static final String TOO_BIG = "too_big";

  /** Slot counts for hash schedulers; more slots distribute clients more evenly. */
  private static final List<Integer> SLOTS = List.of(840, 420, 240, 120, 60);

  /** With many services each gets fewer slots, so that the tables load quickly. */
  private static final int TOTAL_SLOTS_MAX = 100_000;

  /** The minimum number of slots per real server. */
  private static final int SLOTS_PER_SERVER_MIN = 4;

  private final ServerMarks marks;
  private final boolean afterIpvs;

  /** In the order of the file. */
  private final Map<ServiceAddress, NftService> services = new LinkedHashMap<>();

  /** Services that have no rules on this node; see {@link LocalServers#bypassed}. */
  private final Set<ServiceAddress> bypassed;

  /** Counts the updates; see {@link NftScheduler#assignSlots}. */
  private int updateCount;

  /**
   * Services and servers that have numbers in {@code former} keep them.
   *
   * @param afterIpvs see {@link SharedChains}
   */
  NftTable(DirectorFile file, LocalServers local, boolean afterIpvs, ServerMarks former) {
    this.afterIpvs = afterIpvs;
    marks = former.withMarksFor(file.services());
    bypassed = local.bypassed();
    SharedServers shared = new SharedServers(file);
    for (VirtualService service : file.services()) {
      if (!bypassed.contains(service.virtual())) {
        services.put(service.virtual(), buildService(service, local, shared, file));
      }
    }
  }

  private NftService buildService(
      VirtualService service, LocalServers local, SharedServers shared, DirectorFile file) {
    Set<Endpoint> sharedEndpoints = new HashSet<>();
    Map<Endpoint, NftService.ClientProbeStep> clientProbes = new LinkedHashMap<>();
    for (RealServer server : service.servers()) {
      Endpoint endpoint = server.endpoint();
      if (server.forward() == ForwardingMethod.MASQ && shared.contains(endpoint)) {
        sharedEndpoints.add(endpoint);
        shared
            .clientProbePosition(service.virtual(), endpoint)
            .ifPresent(position -> clientProbes.put(endpoint, clientProbeStep(position, endpoint)));
      }
    }
    NftScheduler scheduler = NftScheduler.of(service).orElse(NftScheduler.RANDOM);
    int baseSlotCount =
        SLOTS.stream()
            .filter(slots -> slots * file.services().size() <= TOTAL_SLOTS_MAX)
            .findFirst()
            .orElse(SLOTS.getLast());
    int count = Math.max(baseSlotCount, SLOTS_PER_SERVER_MIN * service.servers().size());
    return new NftService(
        marks.serviceNumber(service.virtual()),
        service,
        scheduler,
        marks.marksOf(service.virtual()),
        sharedEndpoints,
        LocalServers.gateServers(service).filter(local::contains).collect(Collectors.toSet()),
        clientProbes,
        scheduler.isDeterministic() ? count : 0);
  }

  private NftService.ClientProbeStep clientProbeStep(
      SharedServers.ProbePosition position, Endpoint server) {
    return new NftService.ClientProbeStep(
        position.first(), position.next().map(next -> marks.marksOf(next).get(server)).orElse(0));
  }

  ServerMarks marks() {
    return marks;
  }

  int serverMark(VirtualService service, Endpoint endpoint) {
    return marks.marksOf(service.virtual()).get(endpoint);
  }

  /** A real server within a virtual service. */
  public record ServiceServer(VirtualService service, RealServer server) {}

  /** The server with this mark; empty for a fallback or a server no longer configured. */
  Optional<ServiceServer> serverWithMark(int mark) {
    return services.values().stream()
        .map(NftService::service)
        .flatMap(service -> service.servers().stream().map(s -> new ServiceServer(service, s)))
        .filter(it -> serverMark(it.service(), it.server().endpoint()) == mark)
        .findFirst();
  }

  // --- full rule set -------------------------------------------------------------------------

  /**
   * Replaces all rules and static elements, whatever state the tables are in. The maps that packets
   * fill are kept, and with them the flows and persistent clients.
   */
  String fullRewriteCommands(List<TrafficDistribution> distributions) {
    StringBuilder text = new StringBuilder(SharedChains.inetTableCommands(afterIpvs));
    Set<Family> families = familiesNeedingOwnTable();
    for (Family family : List.of(Family.IP, Family.IP6)) {
      text.append(
          families.contains(family)
              ? SharedChains.familyTableCommands(family, afterIpvs)
              : removalCommands(family));
    }
    NftTransaction transaction = new NftTransaction(text.toString());
    for (TrafficDistribution distribution : withoutBypassed(distributions)) {
      NftService service = services.get(distribution.service().virtual());
      service.sharedMapElements().forEach(transaction::addElement);
      serviceRulesOf(service).forEach(rules -> declareMaps(rules, Map.of(), transaction));
      serviceRulesOf(service).forEach(rules -> rules.writeChains(transaction, distribution, 0));
    }
    families.forEach(family -> transaction.replaceChain(family, TOO_BIG, pathMtuRules(family)));
    return transaction.toCommands();
  }

  private List<TrafficDistribution> withoutBypassed(List<TrafficDistribution> distributions) {
    return bypassed.isEmpty()
        ? distributions
        : distributions.stream().filter(it -> !bypassed.contains(it.service().virtual())).toList();
  }

  /**
   * Direct routing tracks no connections, so all servers of a virtual IP get a copy of a path MTU
   * error. Those that do not know the connection ignore it.
   */
  private String pathMtuRules(Family family) {
    Set<String> rules = new LinkedHashSet<>();
    for (NftService service : services.values()) {
      if (service.family() == family
          && service.service().virtual() instanceof ServiceAddress.Address(_, Endpoint virtual)) {
        String match =
            (service.isIpv6() ? "ip6" : "ip") + " daddr " + formatAddress(virtual.address());
        LocalServers.gateServers(service.service())
            .filter(server -> !service.local().contains(server))
            .forEach(
                server -> rules.add(match + " dup to " + formatAddress(server.address()) + "\n"));
      }
    }
    return String.join("", rules);
  }

  /** The commands that delete the tables; they also succeed if none exist. */
  static String removalCommands() {
    return Arrays.stream(Family.values())
        .map(NftTable::removalCommands)
        .collect(Collectors.joining());
  }

  private static String removalCommands(Family family) {
    return "table " + family.table + "\ndelete table " + family.table + "\n";
  }

  /** The address families that need a table of their own. */
  private Set<Family> familiesNeedingOwnTable() {
    Set<Family> families = new LinkedHashSet<>();
    services.values().stream()
        .filter(NftService::needsFamilyTable)
        .forEach(service -> families.add(service.family()));
    return families;
  }

  private static List<ServiceRules> serviceRulesOf(NftService service) {
    ServiceRules first = new ServiceRules(service, false);
    return service.hasGateServers()
        ? List.of(first, new ServiceRules(service, true))
        : List.of(first);
  }

  // --- changes -------------------------------------------------------------------------------

  /** Whether the former tables can be updated incrementally to these. */
  boolean canUpdateIncrementallyFrom(NftTable former) {
    return this == former
        || (afterIpvs == former.afterIpvs
            && familiesNeedingOwnTable().equals(former.familiesNeedingOwnTable()));
  }

  /**
   * The commands for an incremental update to new traffic distributions or a new configuration.
   *
   * @param former the tables in the kernel, generated for the distributions {@code before}
   * @return empty when nothing changes
   */
  String incrementalUpdateCommands(
      NftTable former, List<TrafficDistribution> before, List<TrafficDistribution> after) {
    updateCount = former.updateCount + 1;
    NftTransaction transaction = new NftTransaction("");
    Map<ServiceAddress, TrafficDistribution> old = byService(before);
    if (former != this) {
      for (Family family : familiesNeedingOwnTable()) {
        String rules = pathMtuRules(family);
        if (!rules.equals(former.pathMtuRules(family))) {
          transaction.replaceChain(family, TOO_BIG, rules);
        }
      }
      for (NftService gone : former.services.values()) {
        if (!services.containsKey(gone.service().virtual())) {
          replaceOrRemoveService(gone, Optional.empty(), transaction);
        }
      }
    }
    for (TrafficDistribution distribution : withoutBypassed(after)) {
      ServiceAddress virtual = distribution.service().virtual();
      NftService service = services.get(virtual);
      NftService earlier = former.services.get(virtual);
      if (earlier == null) {
        service.sharedMapElements().forEach(transaction::addElement);
        serviceRulesOf(service).forEach(rules -> declareMaps(rules, Map.of(), transaction));
      } else if (former != this && !service.equals(earlier)) {
        replaceOrRemoveService(earlier, Optional.of(service), transaction);
      } else if (distribution.equals(old.get(virtual))) {
        continue;
      }
      serviceRulesOf(service)
          .forEach(
              it -> it.writeChains(transaction, distribution, earlier == null ? 0 : updateCount));
    }
    return transaction.toCommands();
  }

  private static Map<ServiceAddress, TrafficDistribution> byService(
      List<TrafficDistribution> distributions) {
    Map<ServiceAddress, TrafficDistribution> all = new HashMap<>();
    distributions.forEach(distribution -> all.put(distribution.service().virtual(), distribution));
    return all;
  }

  private void replaceOrRemoveService(
      NftService earlier, Optional<NftService> replacement, NftTransaction transaction) {
    Set<Element> before = earlier.sharedMapElements();
    Set<Element> after = replacement.map(NftService::sharedMapElements).orElse(Set.of());
    before.stream().filter(Predicate.not(after::contains)).forEach(transaction::removeElement);
    after.stream().filter(Predicate.not(before::contains)).forEach(transaction::addElement);
    Map<Family, Map<String, String>> obsoleteMaps = new HashMap<>();
    for (ServiceRules old : serviceRulesOf(earlier)) {
      old.chainNames().forEach(name -> transaction.flushChain(old.family(), name));
      obsoleteMaps.put(old.family(), old.dynamicMapDeclarations());
    }
    for (ServiceRules newRules : replacement.map(NftTable::serviceRulesOf).orElse(List.of())) {
      Map<String, String> existingMaps =
          obsoleteMaps.getOrDefault(newRules.family(), new HashMap<>());
      declareMaps(newRules, existingMaps, transaction);
      existingMaps.entrySet().removeAll(newRules.dynamicMapDeclarations().entrySet());
    }
    obsoleteMaps.forEach(
        (family, maps) -> maps.keySet().forEach(m -> transaction.dropMap(family, m)));
  }

  private static void declareMaps(
      ServiceRules rules, Map<String, String> existingMaps, NftTransaction transaction) {
    rules
        .dynamicMapDeclarations()
        .forEach((name, declaration) -> {
          if (!declaration.equals(existingMaps.get(name))) {
            transaction.declareMap(rules.family(), name, declaration);
          }
        });
  }

  /** Marks that must have no connections: servers that are out, and an unused UDP fallback. */
  Set<Integer> marksOfDeadServers(List<TrafficDistribution> distributions) {
    Set<Integer> dead = new HashSet<>();
    for (TrafficDistribution distribution : distributions) {
      VirtualService service = distribution.service();
      boolean udp = service.virtual().isUdp();
      if (udp || distribution.members().size() < service.servers().size()) {
        Map<Endpoint, Integer> out = new HashMap<>(marks.marksOf(service.virtual()));
        distribution.members().forEach(member -> out.remove(member.endpoint()));
        (udp ? distribution.fallback() : service.fallback())
            .ifPresent(fallback -> out.remove(fallback.endpoint()));
        dead.addAll(out.values());
      }
    }
    return dead;
  }

  // --- virtual IPs ---------------------------------------------------------------------------

  /**
   * The commands that record which virtual IPs are on this node. A local one may just have been
   * taken over, so packets of connections that began elsewhere are dropped instead of reset for the
   * given time. No connection may begin while a virtual IP is moving: the server's reply could go
   * to the other load balancer, and the client's retry to another server.
   */
  String vipOwnershipCommands(Predicate<ServiceAddress> isLocal, String time) {
    StringBuilder text = new StringBuilder();
    for (boolean v6 : List.of(false, true)) {
      String ipVersion = v6 ? "6" : "4";
      Set<String> localAddresses = virtualIpsMatching(v6, isLocal);
      Set<String> remoteAddresses = virtualIpsMatching(v6, isLocal.negate());
      remoteAddresses.removeAll(localAddresses);
      text.append("flush set " + INET + " grace" + ipVersion + "\n");
      text.append("flush set " + INET + " away" + ipVersion + "\n");
      appendAddElements(text, INET + " grace" + ipVersion, localAddresses, " timeout " + time);
      appendAddElements(text, INET + " grace" + ipVersion, remoteAddresses, "");
      appendAddElements(text, INET + " away" + ipVersion, remoteAddresses, "");
      text.append("flush set " + INET + " bypassed" + ipVersion + "\n");
      appendAddElements(text, INET + " bypassed" + ipVersion, bypassedTcpEndpoints(v6), "");
      Family family = v6 ? Family.IP6 : Family.IP;
      if (familiesNeedingOwnTable().contains(family)) {
        text.append("flush set " + family.table + " owned\n");
        appendAddElements(text, family.table + " owned", localAddresses, "");
      }
    }
    return text.toString();
  }

  private Set<String> bypassedTcpEndpoints(boolean v6) {
    Set<String> all = new TreeSet<>();
    for (ServiceAddress virtual : bypassed) {
      if (virtual instanceof ServiceAddress.Address a && a.v6() == v6 && !a.isUdp()) {
        all.add(formatAddress(a.endpoint().address()) + " . " + a.endpoint().port());
      }
    }
    return all;
  }

  private Set<String> virtualIpsMatching(boolean v6, Predicate<ServiceAddress> filter) {
    Set<String> addresses = new LinkedHashSet<>();
    for (ServiceAddress virtual : services.keySet()) {
      if (virtual instanceof ServiceAddress.Address a && a.v6() == v6 && filter.test(a)) {
        addresses.add(formatAddress(a.endpoint().address()));
      }
    }
    return addresses;
  }

  private static void appendAddElements(
      StringBuilder text, String set, Set<String> addresses, String end) {
    if (!addresses.isEmpty()) {
      String all = String.join(end + ", ", addresses) + end;
      text.append("add element " + set + " { " + all + " }\n");
    }
  }

  /** The mark rows of the selected services; see {@link ServerMarks}. */
  List<Integer> markRowsOfServices(Predicate<ServiceAddress> filter) {
    return Stream.concat(services.keySet().stream(), bypassed.stream())
        .filter(filter)
        .flatMap(service -> marks.marksOf(service).values().stream())
        .map(mark -> mark & ServerMarks.ROW_MASK)
        .distinct()
        .toList();
  }

  // --- formatting ----------------------------------------------------------------------------

  static String formatAddress(InetAddress address) {
    return address.getHostAddress();
  }

  static String formatMark(int mark) {
    return "0x" + HexFormat.of().toHexDigits(mark);
  }
}
