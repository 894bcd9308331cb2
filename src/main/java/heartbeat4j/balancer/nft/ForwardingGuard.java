package heartbeat4j.balancer.nft;

import heartbeat4j.balancer.dataplane.DataPlane;
import heartbeat4j.balancer.dataplane.HostRouting;
import heartbeat4j.balancer.dataplane.HostRouting.Restriction;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.ForwardingMethod;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.TrafficDistribution;
import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.balancer.runtime.DirectorContext;
import heartbeat4j.protocol.model.Moment;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Keeps the IP forwarding that a data plane enables from making the host a router. Its table exists
 * before forwarding is enabled and until it is disabled, also on a standby and without a daemon.
 */
public final class ForwardingGuard implements DataPlane {
  static final String TABLE = NftTable.NAME + "_forward";

  /** The interval of retries, and of reading the sysctl configuration. */
  private static final Duration POLL_INTERVAL = Duration.ofSeconds(3);

  private static final String REMOVAL =
      "add table inet %1$s\ndelete table inet %1$s\n".formatted(TABLE);

  // The chain runs before the data planes replace the source address of a server's packet.
  // Conntrack does not know the connections of IPVS, so ICMP errors are accepted by their type.
  // With br_netfilter, frames that stay on one bridge pass this hook too; nft cannot compare two
  // interfaces except through a set.
  private static final String RULES =
      """
      table inet %s {
      set bridged { type iface_index . iface_index; flags dynamic,timeout; timeout 1h; }
      chain forward {
      type filter hook forward priority -20; policy accept;
      ct state established,related accept
      ct status dnat accept
      %sicmp type { destination-unreachable, time-exceeded, parameter-problem } accept
      icmpv6 type { destination-unreachable, packet-too-big, time-exceeded, parameter-problem } \
      accept
      meta iifkind "bridge" update @bridged { iif . iif }
      iif . oif @bridged accept
      meta nfproto { %s } counter drop
      }
      }
      """;

  private final DirectorContext context;
  private final DataPlane planes;
  private final NftRuleset ruleset;
  private final HostRouting routing;

  private List<VirtualService> services = List.of();
  private Set<String> neededSysctls = Set.of();

  /** Absent while the kernel's table is unknown or outdated. */
  private Optional<Restriction> committed = Optional.empty();

  private Optional<String> warning = Optional.empty();
  private Moment nextPoll = Moment.LONG_AGO;

  /**
   * @param root normally "/"
   */
  public ForwardingGuard(DirectorContext context, NftProcess nft, Path root, DataPlane planes) {
    this.context = context;
    this.planes = planes;
    this.ruleset = new NftRuleset(nft, context.netfilter(), TABLE);
    this.routing = new HostRouting(root, context.sysctlFile(), context.log()::info);
  }

  /** Tells an operator what is dropped, and how to change that. */
  public static String describe(Restriction restriction) {
    return "this host is not a router, so the load balancer forwards only balanced connections and"
        + " those that real servers open; to route others too, set "
        + join(restriction.sysctls().stream().map(it -> it.replace('/', '.') + "=1").toList())
        + " in /etc/sysctl.d";
  }

  @Override
  public void configure(Map<String, DirectorFile> files) {
    services = files.values().stream().flatMap(it -> it.services().stream()).toList();
    neededSysctls = HostRouting.sysctlsNeededBy(files.values());
    committed = Optional.empty();
    updateTable();
    routing.retainIfUsedByOthers();
    planes.configure(files);
  }

  @Override
  public void reconcile() {
    Moment now = context.clock().get();
    if (ruleset.takeOwnTableAlteration(now).isPresent()) {
      committed = Optional.empty();
      nextPoll = now;
    }
    if (now.hasReached(nextPoll)) {
      updateTable();
    }
    planes.reconcile();
  }

  private void updateTable() {
    nextPoll = context.clock().get().plus(POLL_INTERVAL);
    Restriction wanted = routing.restriction(neededSysctls);
    if (committed.equals(Optional.of(wanted))) {
      return;
    }
    boolean router = wanted.sysctls().isEmpty();
    // A host without nft has no table to remove.
    Optional<String> failure =
        ruleset
            .commit(router ? REMOVAL : REMOVAL + rules(wanted))
            .filter(_ -> !router)
            .map(it -> "cannot keep this host from routing other connections: " + it);
    failure.filter(_ -> warning.isEmpty()).ifPresent(context.log()::warn);
    warning = failure;
    committed = failure.isEmpty() ? Optional.of(wanted) : Optional.empty();
  }

  private String rules(Restriction restriction) {
    List<Endpoint> sources = new ArrayList<>();
    List<Endpoint> destinations = new ArrayList<>();
    for (VirtualService service : services) {
      service.servers().forEach(it -> sources.add(it.endpoint()));
      service.fallback().ifPresent(it -> sources.add(it.endpoint()));
      if (service.virtual() instanceof ServiceAddress.Address(_, Endpoint virtual)) {
        // A former owner passes on the packets of clients that have not noticed the move yet.
        destinations.add(virtual);
        if (service.usesForwardingMethod(ForwardingMethod.GATE)
            || service.usesForwardingMethod(ForwardingMethod.IPIP)) {
          // Such servers reply from the virtual IP, and may have this host as their gateway.
          sources.add(virtual);
        }
      }
    }
    String accepted =
        acceptAddresses("saddr", sources)
            + acceptAddresses("daddr", destinations)
            + accept(
                "iifname",
                restriction.exemptInterfaces().stream().map("\"%s\""::formatted).toList());
    List<String> families = restriction.sysctls().stream().map(it -> it.split("/", -1)[1]).toList();
    return RULES.formatted(TABLE, accepted, join(families));
  }

  private static String acceptAddresses(String field, List<Endpoint> endpoints) {
    Map<Boolean, Set<String>> byIpv6 =
        endpoints.stream()
            .collect(
                Collectors.partitioningBy(
                    Endpoint::isIpv6,
                    Collectors.mapping(
                        it -> Endpoint.formatAddress(it.address()), Collectors.toSet())));
    return accept("ip " + field, byIpv6.get(false)) + accept("ip6 " + field, byIpv6.get(true));
  }

  private static String accept(String key, Collection<String> values) {
    return values.isEmpty() ? "" : key + " { " + join(values) + " } accept\n";
  }

  private static String join(Collection<String> values) {
    return String.join(", ", values);
  }

  @Override
  public void applyDistributions(List<TrafficDistribution> distributions) {
    planes.applyDistributions(distributions);
  }

  @Override
  public void adoptActiveFile(String file) {
    planes.adoptActiveFile(file);
  }

  @Override
  public void prepareForTakeover() {
    planes.prepareForTakeover();
  }

  @Override
  public void activateFile(String file) {
    planes.activateFile(file);
  }

  @Override
  public void deactivateFile(String file) {
    planes.deactivateFile(file);
  }

  @Override
  public Status status() {
    Status status = planes.status();
    List<String> warnings = new ArrayList<>(status.warnings());
    warning.ifPresent(warnings::add);
    return new Status(status.error(), warnings, status.notes(), status.fullServers());
  }

  /** The table stays if forwarding does, as with {@code cleanstop = no}. */
  @Override
  public void removeKernelState() {
    routing.retainIfUsedByOthers();
    planes.removeKernelState();
    neededSysctls = Set.of();
    updateTable();
  }

  @Override
  public void close() {
    planes.close();
    ruleset.close();
  }
}
