package heartbeat4j.balancer.ipvs;

import heartbeat4j.balancer.dataplane.ConnectionLimits;
import heartbeat4j.balancer.dataplane.DataPlane;
import heartbeat4j.balancer.dataplane.ForwardingSysctls;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.TrafficDistribution;
import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.balancer.runtime.DirectorContext;
import heartbeat4j.protocol.model.BalancerFinding;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.Notice;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Forwards with IPVS. Every change lists the kernel's services and sends the difference, so that
 * applying, adopting after a restart and repairing are one operation. Without files and without
 * services left by an earlier daemon it runs no program.
 */
public final class IpvsDataPlane implements DataPlane {
  /** The interval of the checksum comparison. */
  private static final Duration POLL_INTERVAL = Duration.ofMillis(400);

  /** The interval of the full listing, which also finds what the checksum does not cover. */
  private static final Duration AUDIT_INTERVAL = Duration.ofSeconds(5);

  /** The same, for files that depend on what the checksum does not cover, and after a failure. */
  private static final Duration FREQUENT_AUDIT_INTERVAL = Duration.ofMillis(800);

  /** A failure becomes an error, which moves the group, when it has lasted this long. */
  private static final Duration FAILURE_GRACE = Duration.ofSeconds(2);

  /** Batches for one update; if differences remain after them, the update has failed. */
  private static final int BATCHES_MAX = 2;

  private final DirectorContext context;
  private final IpvsKernel kernel;
  private final OwnedNames ownedServices;
  private final IpvsHostSetup setup;

  private Map<String, DirectorFile> files = Map.of();
  private final Set<String> active = new HashSet<>();
  private final Map<ServiceAddress, ConnectionLimits> connectionLimits = new HashMap<>();

  /**
   * Absent before the first {@link #applyDistributions}: until then the kernel is left as it is.
   */
  private Optional<List<TrafficDistribution>> distributions = Optional.empty();

  /** The services that the kernel had at the end of the last successful update. */
  private Map<String, IpvsService> verified = Map.of();

  private OptionalLong verifiedChecksum = OptionalLong.empty();
  private Moment nextPoll = Moment.LONG_AGO;
  private Moment nextAudit = Moment.NEVER;

  /** The files or their roles have changed since the last update. */
  private boolean reconfigured;

  /** A failure of the next update fails the takeover at once. */
  private boolean activating;

  private Optional<Moment> failingSince = Optional.empty();
  private Optional<String> error = Optional.empty();
  private List<String> logged = List.of();

  public IpvsDataPlane(DirectorContext context) {
    this(context, new LinuxIpvs(), ForwardingSysctls.PROC_SYS);
  }

  IpvsDataPlane(DirectorContext context, IpvsKernel kernel, Path sysctls) {
    Path state = context.sysctlFile().resolveSibling("director.ipvs");
    this.context = context;
    this.kernel = kernel;
    this.ownedServices = new OwnedNames(state);
    this.setup = new IpvsHostSetup(kernel, state, sysctls, context.log()::info);
  }

  @Override
  public void configure(Map<String, DirectorFile> next) {
    files = next;
    active.retainAll(next.keySet());
    connectionLimits.clear();
    reconfigured = true;
  }

  @Override
  public void adoptActiveFile(String file) {
    updateIfRoleChanged(active.add(file));
  }

  @Override
  public void activateFile(String file) {
    reconfigured |= active.add(file);
    activating = true;
  }

  @Override
  public void deactivateFile(String file) {
    updateIfRoleChanged(active.remove(file));
  }

  private void updateIfRoleChanged(boolean changed) {
    if (changed && distributions.isPresent()) {
      updateKernel(false);
    }
  }

  @Override
  public void applyDistributions(List<TrafficDistribution> next) {
    boolean changed = reconfigured || activating || !distributions.equals(Optional.of(next));
    distributions = Optional.of(next);
    if (changed) {
      setup.configure(next.stream().map(TrafficDistribution::service).toList());
      updateKernel(false);
    }
  }

  @Override
  public void reconcile() {
    Moment now = context.clock().get();
    if (nextAudit.equals(Moment.NEVER) || !now.hasReached(nextPoll)) {
      return;
    }
    nextPoll = now.plus(POLL_INTERVAL);
    if (now.hasReached(nextAudit) || (failingSince.isEmpty() && !isKernelUnchanged())) {
      updateKernel(true);
    }
  }

  private boolean isKernelUnchanged() {
    try {
      setup.ensureForwarding();
      return verifiedChecksum.equals(OptionalLong.of(kernel.serviceTableChecksum()));
    } catch (IOException _) {
      // The update meets the same failure and reports it.
      return false;
    }
  }

  /**
   * Brings the kernel's services up to date and records the outcome.
   *
   * @param audit no change was requested, so any difference was caused by another program
   */
  private void updateKernel(boolean audit) {
    List<TrafficDistribution> wanted = distributions.orElseThrow();
    try {
      if (wanted.isEmpty() && ownedServices.all().isEmpty()) {
        nextAudit = Moment.NEVER;
      } else {
        programKernel(wanted, audit && failingSince.isEmpty());
        Duration interval = needsFrequentAudit(wanted) ? FREQUENT_AUDIT_INTERVAL : AUDIT_INTERVAL;
        nextAudit = context.clock().get().plus(interval);
      }
      recordSuccess();
    } catch (IOException e) {
      recordFailure(e.getMessage());
    }
    reconfigured = false;
    activating = false;
  }

  private static boolean needsFrequentAudit(List<TrafficDistribution> wanted) {
    return wanted.stream()
        .map(TrafficDistribution::service)
        .anyMatch(it -> ConnectionLimits.appliesTo(it) || it.schedulerFlags().isPresent());
  }

  private void programKernel(List<TrafficDistribution> wanted, boolean audit) throws IOException {
    List<IpvsKernel.Address> addresses = kernel.interfaceAddresses();
    Map<String, IpvsService> services = desiredServices(wanted, addresses);
    recordOwnedServices(services.keySet());
    IpvsListing listing = convergeServices(services, audit && services.equals(verified));
    verified = services;
    setup.ensureSysctlsSyncAndFtp(
        services.isEmpty() ? IpvsSync.NONE : IpvsSync.plan(files.values(), addresses),
        listing.syncDaemons());
    ownedServices.retain(services.keySet());
    logNewSetupMessages();
    updateConnectionLimits(wanted, listing);
    setup.ensureForwarding();
  }

  private void recordOwnedServices(Set<String> keys) throws IOException {
    if (ownedServices.all().containsAll(keys)) {
      return;
    }
    IpvsListing listing = listKernelStateWithRetry();
    for (String key : keys) {
      if (!ownedServices.all().contains(key) && listing.service(key).isPresent()) {
        context.log().warn("taking over the existing IPVS service " + key);
      }
    }
    ownedServices.add(keys);
  }

  /** Tries twice: ipvsadm fails if another program deletes a service while it is listed. */
  private IpvsListing listKernelStateWithRetry() throws IOException {
    try {
      return listKernelState();
    } catch (IOException _) {
      return listKernelState();
    }
  }

  private IpvsListing listKernelState() throws IOException {
    IpvsListing listing = new IpvsListing();
    kernel.runIpvsadm(IpvsListing.COMMANDS, listing::parseLine);
    return listing;
  }

  private Map<String, IpvsService> desiredServices(
      List<TrafficDistribution> wanted, List<IpvsKernel.Address> addresses) {
    Set<InetAddress> local =
        addresses.stream().map(IpvsKernel.Address::address).collect(Collectors.toSet());
    Set<ServiceAddress> activeServices =
        active.stream()
            .flatMap(name -> files.get(name).services().stream())
            .map(VirtualService::virtual)
            .collect(Collectors.toSet());
    Map<String, IpvsService> services = new LinkedHashMap<>();
    for (TrafficDistribution distribution : wanted) {
      ServiceAddress virtual = distribution.service().virtual();
      services.put(
          IpvsService.key(virtual),
          activeServices.contains(virtual)
              ? IpvsService.of(distribution)
              : IpvsService.forStandby(distribution, local));
    }
    return services;
  }

  /** Returns a listing that has exactly these services, apart from other programs' services. */
  private IpvsListing convergeServices(Map<String, IpvsService> services, boolean repair)
      throws IOException {
    String cause = "the change did not last; does another program manage this service?";
    for (int batch = 0; ; batch++) {
      // The checksum comes first: a change after it is found by the next poll.
      long checksum = kernel.serviceTableChecksum();
      IpvsListing listing = listKernelStateWithRetry();
      List<String> commands = diffCommands(services, listing);
      if (commands.isEmpty()) {
        verifiedChecksum = OptionalLong.of(checksum);
        return listing;
      }
      if (batch == BATCHES_MAX) {
        throw new IOException("\"ipvsadm " + commands.getFirst() + "\" failed: " + cause);
      }
      if (repair && batch == 0) {
        String line = "IPVS services were changed by another program; restoring them,";
        context.log().warn(line + " first with: ipvsadm " + commands.getFirst());
      }
      try {
        kernel.runIpvsadm(commands, _ -> {});
      } catch (IOException e) {
        // The next listing shows whether the failure matters, and for which command.
        cause = e.getMessage();
      }
    }
  }

  private List<String> diffCommands(Map<String, IpvsService> services, IpvsListing listing)
      throws IOException {
    List<String> commands = new ArrayList<>();
    services.forEach((key, it) -> commands.addAll(it.diffCommands(key, listing.service(key))));
    for (String key : ownedServices.all()) {
      if (!services.containsKey(key) && listing.service(key).isPresent()) {
        commands.add("-D " + key);
      }
    }
    return commands;
  }

  private void logNewSetupMessages() {
    List<String> messages = new ArrayList<>(setup.warnings());
    messages.addAll(BalancerFinding.textsOf(setup.notes()));
    messages.stream()
        .filter(line -> !logged.contains(line))
        .forEach(line -> context.log().log(levelOf(line), line));
    logged = messages;
  }

  private Notice.Level levelOf(String line) {
    return setup.warnings().contains(line) ? Notice.Level.WARN : Notice.Level.INFO;
  }

  private void updateConnectionLimits(List<TrafficDistribution> wanted, IpvsListing listing) {
    for (TrafficDistribution distribution : wanted) {
      VirtualService service = distribution.service();
      if (ConnectionLimits.appliesTo(service)) {
        String key = IpvsService.key(service.virtual());
        connectionLimits
            .computeIfAbsent(service.virtual(), _ -> new ConnectionLimits())
            .updateFullServers(service, server -> listing.connectionCount(key, server));
      }
    }
  }

  private void recordSuccess() {
    if (failingSince.isPresent()) {
      context.log().info("IPVS services are up to date again");
    }
    failingSince = Optional.empty();
    error = Optional.empty();
  }

  private void recordFailure(String cause) {
    Moment now = context.clock().get();
    String message = "IPVS services cannot be updated: " + cause;
    if (failingSince.isEmpty()) {
      failingSince = Optional.of(now);
      context.log().warn(message);
    }
    if (activating || error.isPresent() || now.hasReached(failingSince.get().plus(FAILURE_GRACE))) {
      error = Optional.of(message);
    }
    nextAudit = now.plus(FREQUENT_AUDIT_INTERVAL);
  }

  @Override
  public Status status() {
    Set<Server> servers = new HashSet<>();
    connectionLimits.forEach((service, limits) ->
        limits.fullServers().forEach(it -> servers.add(new Server(service, it))));
    return new Status(error, setup.warnings(), setup.notes(), servers);
  }

  /** Services with {@code cleanstop = no} stay, with the settings that they need. */
  @Override
  public void removeKernelState() {
    active.clear();
    List<VirtualService> kept =
        files.values().stream()
            .flatMap(file -> file.services().stream())
            .filter(service -> !service.cleanStop())
            .toList();
    if (distributions.isEmpty() && !kept.isEmpty()) {
      // No health check result is known yet, so the kernel's servers are the best there is.
      removeServicesExcept(kept);
      return;
    }
    reconfigured = true;
    applyDistributions(
        distributions.orElse(List.of()).stream().filter(it -> !it.service().cleanStop()).toList());
    if (kept.isEmpty()) {
      setup.restoreForwarding();
    }
  }

  private void removeServicesExcept(List<VirtualService> kept) {
    try {
      IpvsListing listing = listKernelStateWithRetry();
      Map<String, IpvsService> services = new HashMap<>();
      for (VirtualService service : kept) {
        String key = IpvsService.key(service.virtual());
        listing.service(key).ifPresent(it -> services.put(key, it));
      }
      var _ = convergeServices(services, false);
      ownedServices.retain(services.keySet());
    } catch (IOException e) {
      recordFailure(e.getMessage());
    }
  }

  @Override
  public void close() {
    // No process or socket stays open between updates.
  }
}
