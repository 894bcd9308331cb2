package heartbeat4j.balancer.nft;

import heartbeat4j.balancer.dataplane.DataPlane;
import heartbeat4j.balancer.dataplane.ForwardingSysctls;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.TrafficDistribution;
import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.balancer.runtime.DirectorContext;
import heartbeat4j.balancer.runtime.Netfilter;
import heartbeat4j.balancer.runtime.SerialWorker;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.Moment;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/** Forwards connections with nftables rules, and keeps those rules and conntrack up to date. */
public final class NftDataPlane implements DataPlane {
  /** After a takeover, an unknown connection waits this long for a packet from its server. */
  private static final String GRACE = "30s";

  /** The interval of retries, connection counts, and checks of sysctls and local addresses. */
  private static final Duration HOUSEKEEPING_INTERVAL = Duration.ofSeconds(1);

  /** A program that keeps changing the tables must not flood the log. */
  private static final Duration ALTERATION_LOG_INTERVAL = Duration.ofSeconds(5);

  private static final Path IPVS = Path.of("/proc/net/ip_vs");

  /**
   * The state last committed to the kernel.
   *
   * @param ownership the commands that set the state of the virtual IPs
   */
  private record Applied(
      NftTable table, List<TrafficDistribution> distributions, String ownership) {}

  private final DirectorContext context;
  private final Netfilter netfilter;
  private final NftRuleset ruleset;
  private final BiConsumer<NftTable.ServiceServer, String> passiveFailure;
  private final Path marksFile;
  private final ForwardingSysctls sysctls;
  private final FileOwnership ownership = new FileOwnership(this::deleteServiceConnections);
  private final ConnectionWeights weights = new ConnectionWeights();
  private final FirewallMonitor firewall = new FirewallMonitor();
  private final SerialWorker udpSweeper = new SerialWorker("director-udp");

  /** The services of the queued sweep; empty if none is queued. */
  private final AtomicReference<Set<Endpoint>> udpToSweep = new AtomicReference<>(Set.of());

  private DirectorFile file = DirectorFile.merge(List.of());
  private boolean hasGates;
  private Set<InetAddress> hostAddresses = Set.of();
  private boolean ipvsLoaded = Files.exists(IPVS);
  private LocalServers local = LocalServers.NONE;

  /** Also read by the thread that receives conntrack events. */
  private volatile NftTable table;

  /** Absent until the first {@link #applyDistributions}, and from a reload until the next. */
  private Optional<List<TrafficDistribution>> distributions = Optional.empty();

  /** Absent while the kernel's state is unknown. */
  private Optional<Applied> applied = Optional.empty();

  /** The commands that set the state of the virtual IPs; absent when outdated. */
  private Optional<String> ownershipCommands = Optional.empty();

  private Optional<String> error = Optional.empty();

  /** The marks in the kernel, which may be those of an earlier daemon. */
  private ServerMarks committedMarks;

  /** Marks whose connections have been deleted. */
  private volatile Set<Integer> deadMarks = Set.of();

  /** Stops the conntrack events for passive health checks. */
  private Optional<Runnable> stopListener = Optional.empty();

  private final List<String> sysctlLog = new ArrayList<>();
  private Moment nextHousekeeping;
  private Moment nextAlterationLog;

  /**
   * Does not touch the kernel yet.
   *
   * @param passiveFailure receives, on another thread, a server that fails its clients and why
   */
  public NftDataPlane(
      DirectorContext context,
      NftProcess nft,
      BiConsumer<NftTable.ServiceServer, String> passiveFailure) {
    this.context = context;
    this.netfilter = context.netfilter();
    this.ruleset = new NftRuleset(nft, netfilter, NftTable.NAME);
    this.passiveFailure = passiveFailure;
    this.marksFile = context.sysctlFile().resolveSibling("director.marks");
    this.sysctls = new ForwardingSysctls(context.sysctlFile(), sysctlLog::add);
    this.committedMarks = readServerMarks();
    this.table = new NftTable(file, local, ipvsLoaded, committedMarks);
    this.nextHousekeeping = now();
    this.nextAlterationLog = nextHousekeeping;
  }

  private Moment now() {
    return context.clock().get();
  }

  private ServerMarks readServerMarks() {
    try {
      return ServerMarks.read(marksFile);
    } catch (NoSuchFileException _) {
      return ServerMarks.NONE;
    } catch (IOException e) {
      context.log().warn("ignoring " + marksFile + ": " + e.getMessage());
      return ServerMarks.NONE;
    }
  }

  @Override
  public void configure(Map<String, DirectorFile> files) {
    file = DirectorFile.merge(files.values());
    hasGates = file.services().stream().flatMap(LocalServers::gateServers).findAny().isPresent();
    distributions = Optional.empty();
    ownership.configure(now(), files);
    weights.configure(file);
    firewall.invalidate();
    refreshHostAddresses();
    local = LocalServers.of(file, hostAddresses, ownership::isServiceActive);
    table =
        new NftTable(file, local, ipvsLoaded, applied.isPresent() ? table.marks() : committedMarks);
    ownershipCommands = Optional.empty();
  }

  /** Returns whether the addresses have changed. */
  private boolean refreshHostAddresses() {
    Set<InetAddress> before = hostAddresses;
    try {
      hostAddresses = hasGates ? LocalServers.readHostAddresses() : Set.of();
    } catch (IOException _) {
      // The JDK also throws when there is no address at all. The next round tries again.
    }
    return !hostAddresses.equals(before);
  }

  private void onOwnershipChanged() {
    LocalServers next = LocalServers.of(file, hostAddresses, ownership::isServiceActive);
    if (!next.equals(local)) {
      local = next;
      table = new NftTable(file, local, ipvsLoaded, table.marks());
    }
    ownershipCommands = Optional.empty();
  }

  @Override
  public void applyDistributions(List<TrafficDistribution> wanted) {
    distributions = Optional.of(wanted);
    programKernel(weights.adjustWithoutNewCounts(wanted));
  }

  @Override
  public void reconcile() {
    ruleset
        .takeOwnTableAlteration(now())
        .filter(_ -> applied.isPresent())
        .ifPresent(this::restoreAlteredTables);
    if (ruleset.getAndClearForeignChange()) {
      firewall.invalidate();
    }
    ownership.flushConnectionsIfDue(now());
    if (now().hasReached(nextHousekeeping)) {
      nextHousekeeping = now().plus(HOUSEKEEPING_INTERVAL);
      distributions.ifPresent(this::runHousekeeping);
      firewall.startInspectionIfDue(now(), file);
    }
  }

  private void restoreAlteredTables(NftRuleset.Alteration alteration) {
    applied = Optional.empty();
    distributions.ifPresent(this::applyDistributions);
    if (now().hasReached(nextAlterationLog)) {
      nextAlterationLog = now().plus(ALTERATION_LOG_INTERVAL);
      String outcome = applied.isPresent() ? "restored" : "not restored";
      String what =
          alteration
              .process()
              .map(it -> "was changed or deleted by " + it)
              .orElse("may have been changed by another program");
      context.log().warn("nftables table " + NftTable.NAME + " " + what + "; " + outcome);
    }
  }

  private void runHousekeeping(List<TrafficDistribution> wanted) {
    if (!ipvsLoaded && Files.exists(IPVS)) {
      ipvsLoaded = true;
      table = new NftTable(file, local, ipvsLoaded, table.marks());
    }
    if (refreshHostAddresses()) {
      onOwnershipChanged();
    }
    Map<Integer, Integer> open =
        weights.needsConnectionCounts()
            ? netfilter.countConnections(ServerMarks.FIRST, ServerMarks.MASK)
            : Map.of();
    programKernel(
        weights.adjustForNewCounts(
            wanted, (service, it) -> open.getOrDefault(table.serverMark(service, it), 0)));
    if (applied.isPresent()) {
      applySysctls();
    }
    updatePassiveMonitoring();
  }

  // --- rules ---------------------------------------------------------------------------------

  private void programKernel(List<TrafficDistribution> wanted) {
    if (ownershipCommands.isEmpty()) {
      ownershipCommands =
          Optional.of(table.vipOwnershipCommands(ownership::isServiceActive, GRACE));
    }
    Applied next = new Applied(table, wanted, ownershipCommands.get());
    if (applied.equals(Optional.of(next))) {
      return;
    }
    Optional<Applied> before = applied.filter(it -> table.canUpdateIncrementallyFrom(it.table()));
    Optional<String> failure =
        before.isPresent() && tryIncrementalUpdate(before.get(), next)
            ? Optional.empty()
            : rewriteTables(next);
    recordUpdateOutcome(failure);
    applied = failure.isEmpty() ? Optional.of(next) : Optional.empty();
    if (failure.isPresent()) {
      return;
    }
    if (before.isEmpty() || before.get().table() != table) {
      applySysctls();
    }
    deleteConnectionsToDeadServers(wanted);
    if (before.filter(it -> it.ownership().equals(next.ownership())).isEmpty()) {
      deleteUnbalancedUdpFlows();
    }
  }

  /** Returns whether the kernel has accepted the difference. */
  private boolean tryIncrementalUpdate(Applied before, Applied next) {
    String commands =
        table.incrementalUpdateCommands(
            before.table(), before.distributions(), next.distributions());
    if (!next.ownership().equals(before.ownership())) {
      commands += next.ownership();
    }
    return commands.isEmpty() || ruleset.commit(commands).isEmpty();
  }

  /** Flows and persistent clients are lost only if the existing tables cannot be reused. */
  private Optional<String> rewriteTables(Applied next) {
    String rules = table.fullRewriteCommands(next.distributions()) + next.ownership();
    Optional<String> failure = ruleset.commit(rules).flatMap(_ -> ruleset.commit(rules));
    if (failure.isEmpty() || ruleset.commit(NftTable.removalCommands() + rules).isPresent()) {
      return failure;
    }
    String line = "replaced the nftables tables and lost their flows and persistent clients: ";
    context.log().warn(line + failure.get());
    return Optional.empty();
  }

  private void recordUpdateOutcome(Optional<String> failure) {
    if (failure.isPresent() && error.isEmpty()) {
      context.log().warn("cannot update the nftables rules: " + failure.get());
    } else if (failure.isEmpty() && error.isPresent()) {
      context.log().info("the nftables rules are up to date again");
    }
    error = failure;
  }

  /** Logs only what differs from the previous call. */
  private void applySysctls() {
    List<String> before = List.copyOf(sysctlLog);
    sysctlLog.clear();
    sysctls.enforceAndLogFailures(ForwardingSysctls.requiredValues(file));
    sysctlLog.stream().filter(line -> !before.contains(line)).forEach(context.log()::info);
  }

  // --- connections ---------------------------------------------------------------------------

  /** A TCP server that was only removed from the file may finish its connections. */
  private void deleteConnectionsToDeadServers(List<TrafficDistribution> wanted) {
    Set<Integer> dead = table.marksOfDeadServers(wanted);
    Set<Integer> newlyDead = new HashSet<>(dead);
    newlyDead.removeAll(deadMarks);
    deadMarks = dead;
    if (!newlyDead.isEmpty()) {
      // A server may have recovered before its mark is processed.
      runInBackground(() ->
          newlyDead.stream()
              .filter(it -> deadMarks.contains(it))
              .forEach(it -> netfilter.deleteConnections(it, -1)));
    }
    if (committedMarks != table.marks()) {
      deleteConnections(committedMarks.removedUdpMarks(table.marks()), -1);
      committedMarks = table.marks();
      writeServerMarks();
    }
  }

  private void writeServerMarks() {
    try {
      committedMarks.write(marksFile);
    } catch (IOException e) {
      context.log().warn("cannot write " + marksFile + ", so a restart may move clients: " + e);
    }
  }

  /** A UDP flow that began before the rules existed would bypass them for as long as it lasts. */
  private void deleteUnbalancedUdpFlows() {
    Set<Endpoint> services =
        file.services().stream()
            .map(VirtualService::virtual)
            .filter(it -> it.isUdp() && ownership.isServiceActive(it))
            .map(it -> ((ServiceAddress.Address) it).endpoint())
            .collect(Collectors.toSet());
    if (!services.isEmpty() && udpToSweep.getAndSet(services).isEmpty()) {
      udpSweeper.execute(() ->
          netfilter.deleteUnmarkedUdpFlows(
              udpToSweep.getAndSet(Set.of()), ServerMarks.FIRST, ServerMarks.MASK));
    }
  }

  private void deleteServiceConnections(Set<ServiceAddress> services) {
    if (ownership.isAnyActive()) {
      deleteConnections(table.markRowsOfServices(services::contains), ServerMarks.ROW_MASK);
    } else {
      deleteConnections(List.of(ServerMarks.FIRST), ServerMarks.MASK);
    }
  }

  private void deleteConnections(Collection<Integer> marks, int mask) {
    if (!marks.isEmpty()) {
      runInBackground(() -> marks.forEach(mark -> netfilter.deleteConnections(mark, mask)));
    }
  }

  /** Walking a large conntrack table takes seconds. */
  private static void runInBackground(Runnable work) {
    Threads.start("director-conntrack", work);
  }

  private void updatePassiveMonitoring() {
    if (file.services().stream().noneMatch(VirtualService::passive)) {
      stopPassiveMonitoring();
    } else if (stopListener.isEmpty()) {
      PassiveHealthCheck passiveCheck = new PassiveHealthCheck(this::onPassiveFailure);
      Optional<Runnable> started =
          netfilter.listenForConntrackEvents(
              ServerMarks.FIRST,
              ServerMarks.MASK,
              (mark, id, answered, destroyed) ->
                  passiveCheck.onConntrackEvent(now(), mark, id, answered, destroyed),
              () -> passiveCheck.checkTimeouts(now()));
      // A failure has been logged, and is not retried.
      stopListener = Optional.of(started.orElse(() -> {}));
    }
  }

  private void onPassiveFailure(int mark, String reason) {
    table
        .serverWithMark(mark)
        .filter(serviceServer -> serviceServer.service().passive())
        .ifPresent(serviceServer -> passiveFailure.accept(serviceServer, reason));
  }

  private void stopPassiveMonitoring() {
    stopListener.ifPresent(Runnable::run);
    stopListener = Optional.empty();
  }

  // --- virtual IPs ---------------------------------------------------------------------------

  @Override
  public void adoptActiveFile(String name) {
    ownership.activateWithoutFlush(name);
    onOwnershipChanged();
    distributions.ifPresent(this::applyDistributions);
  }

  @Override
  public void prepareForTakeover() {
    ownership.prepareForTakeover(now());
  }

  @Override
  public void activateFile(String name) {
    ownership.activate(now(), name);
    onOwnershipChanged();
  }

  @Override
  public void deactivateFile(String name) {
    ownership.deactivate(now(), name);
    onOwnershipChanged();
    distributions.ifPresent(this::applyDistributions);
  }

  @Override
  public Status status() {
    Firewall.Report report = firewall.latestReport();
    List<String> warnings = new ArrayList<>(report.blocks());
    ruleset
        .monitorError()
        .ifPresent(it -> warnings.add("changes to the nftables rules go unnoticed: " + it));
    return new Status(error, warnings, report.notes(), weights.fullServers());
  }

  @Override
  public void removeKernelState() {
    var _ = ruleset.commit(NftTable.removalCommands());
    applied = Optional.empty();
    distributions = Optional.empty();
    sysctlLog.clear();
    sysctls.restore();
    sysctlLog.forEach(context.log()::info);
    try {
      Files.deleteIfExists(marksFile);
    } catch (IOException e) {
      context.log().warn("cannot delete " + marksFile + ": " + e);
    }
  }

  @Override
  public void close() {
    stopPassiveMonitoring();
    udpSweeper.shutDown(Duration.ZERO);
    ruleset.close();
  }
}
