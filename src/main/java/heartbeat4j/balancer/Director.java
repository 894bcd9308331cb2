package heartbeat4j.balancer;

import heartbeat4j.balancer.dataplane.DataPlane;
import heartbeat4j.balancer.dataplane.DataPlaneWorker;
import heartbeat4j.balancer.health.CheckSchedule;
import heartbeat4j.balancer.health.ServerHealthTracker;
import heartbeat4j.balancer.health.ServiceEvent;
import heartbeat4j.balancer.health.Streak;
import heartbeat4j.balancer.health.WeightOverride;
import heartbeat4j.balancer.model.AlertSettings.State;
import heartbeat4j.balancer.model.CheckFailure;
import heartbeat4j.balancer.model.CheckResult;
import heartbeat4j.balancer.model.DirectorFile;
import heartbeat4j.balancer.model.Endpoint;
import heartbeat4j.balancer.model.RealServer;
import heartbeat4j.balancer.model.ServerCheck;
import heartbeat4j.balancer.model.ServiceAddress;
import heartbeat4j.balancer.model.TrafficDistribution;
import heartbeat4j.balancer.model.VirtualService;
import heartbeat4j.balancer.nft.ForwardingGuard;
import heartbeat4j.balancer.nft.NftDataPlane;
import heartbeat4j.balancer.nft.NftProcess;
import heartbeat4j.balancer.nft.NftTable;
import heartbeat4j.balancer.probe.CheckSupervisor;
import heartbeat4j.balancer.probe.ProbeRunner;
import heartbeat4j.balancer.runtime.DirectorContext;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.BalancerFinding;
import heartbeat4j.protocol.model.Moment;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Runs the load balancer on its own thread: schedules health checks and applies their results to
 * the data plane. It runs on every node; only the owner of the virtual IP receives traffic.
 */
public final class Director implements AutoCloseable {
  /** The interval of periodic work: override expiry, file polling and email alerts. */
  private static final Duration HOUSEKEEPING_INTERVAL = Duration.ofSeconds(1);

  /**
   * A summary of all virtual services.
   *
   * @param idle the services that no real server serves
   * @param error why this node cannot balance traffic
   * @param problems other conditions that need an operator's attention
   * @param notes facts that are not problems
   */
  public record Summary(
      int services,
      List<String> idle,
      Optional<String> error,
      List<String> problems,
      List<BalancerFinding> notes) {
    public Summary {
      idle = List.copyOf(idle);
      problems = List.copyOf(problems);
      notes = List.copyOf(notes);
    }
  }

  /**
   * Until every real server has a health check result, the previous daemon's kernel tables are left
   * unchanged for up to this long, because they reflect the last known server states.
   */
  private static final Duration INITIAL_CHECKS_MAX = Duration.ofSeconds(10);

  /** If more services come up at once, the log gives their count instead of their names. */
  private static final int LOGGED_SERVICES_MAX = 20;

  private final DirectorContext context;

  /** The configuration files, by name. */
  private Map<String, DirectorFile> files;

  private final BlockingQueue<Runnable> events = new LinkedBlockingQueue<>();

  /**
   * Runs {@code checkcommand} programs; {@link #checkSupervisor} has all checks that use the
   * network.
   */
  private final ProbeRunner probeRunner;

  private final CheckSupervisor checkSupervisor;
  private final CheckSchedule schedule = new CheckSchedule();
  private final ServiceCommands commands;
  private final DataPlaneWorker dataPlaneWorker;
  private final FileWorker fileWorker;
  private final EmailAlerts emailAlerts;
  private final WeightOverrides overrides;
  private final ServerHealthTracker healthTracker;
  private final Thread thread;

  /** Read on other threads. */
  private volatile List<TrafficDistribution> publishedDistributions = List.of();

  /** Some server has no health check result yet; read on other threads. */
  private volatile boolean hasUncheckedServers = true;

  /** Names the servers whose results are overdue; read on other threads. */
  private volatile Optional<String> staleResultWarning = Optional.empty();

  private final List<CheckWarning> checkWarnings =
      List.of(
          new CheckWarning(
              CheckResult::isUnknown,
              "the health check of %s cannot run, so the last state stays in force"::formatted),
          new CheckWarning(
              CheckResult::isInconclusive,
              "the health of %s is unknown beyond an answer on the TLS port"::formatted));

  /** See {@link #failedServices}; read on other threads. */
  private volatile Map<String, ServiceAddress> failedServices = Map.of();

  /** The weight overrides last passed to the health tracker, by server. */
  private Map<String, WeightOverride> appliedOverrides = Map.of();

  private Moment nextHousekeeping;

  /** Until this time the data plane is not programmed from incomplete health check results. */
  private Moment initialChecksDeadline;

  /** Whether the maintenance directories have been scanned at least once. */
  private boolean maintenanceScanned;

  private boolean stopping;

  /** Set at the end of {@link #shutDown}; read on other threads. */
  private volatile boolean closed;

  /** For each pending request, the action that answers it after a shutdown. */
  private final Set<Runnable> pendingRequests = ConcurrentHashMap.newKeySet();

  /**
   * Starts health checks immediately.
   *
   * @param files by name; no service may appear in two files
   * @param adopted the files whose virtual IPs were on this node before the daemon started
   */
  public Director(Map<String, DirectorFile> files, List<String> adopted, DirectorContext context) {
    this(files, adopted, context, new NftProcess());
  }

  Director(
      Map<String, DirectorFile> files,
      List<String> adopted,
      DirectorContext context,
      NftProcess nft) {
    DirectorFile file = DirectorFile.merge(files.values());
    this.files = files;
    this.context = context;
    this.probeRunner = new ProbeRunner(context.programs());
    this.checkSupervisor = new CheckSupervisor(context.log());
    this.commands = new ServiceCommands(context.programs(), context.log());
    DataPlane planes =
        new DataPlanes(
            context,
            () ->
                new NftDataPlane(
                    context,
                    nft,
                    (serviceServer, reason) ->
                        events.add(() -> onPassiveFailure(serviceServer, reason))));
    this.dataPlaneWorker =
        new DataPlaneWorker(new ForwardingGuard(context, nft, Path.of("/"), planes), files);
    adopted.forEach(dataPlaneWorker::adoptActiveFile);
    this.fileWorker = new FileWorker(context);
    this.emailAlerts =
        new EmailAlerts(
            new Mailer(), it -> dataPlaneWorker.snapshot().isServiceActive(it), context.log());
    this.overrides = new WeightOverrides(context.overridesFile(), System::currentTimeMillis);
    this.healthTracker = new ServerHealthTracker(file);
    this.nextHousekeeping = context.clock().get();
    this.initialChecksDeadline = nextHousekeeping.plus(INITIAL_CHECKS_MAX);
    this.thread = Threads.unstarted("director", Threads.restarting(this::run));
    events.add(this::loadWeightOverrides);
    events.add(() -> schedule.configure(now(), file));
    Threads.start(thread);
  }

  private Moment now() {
    return context.clock().get();
  }

  // --- director thread -----------------------------------------------------------------------

  private void run() {
    try {
      while (!stopping) {
        Moment next = Moment.earlier(nextHousekeeping, schedule.nextDueTime());
        long wait = Math.max(0, next.since(now()).toMillis() + 1);
        Runnable event = events.poll(wait, TimeUnit.MILLISECONDS);
        while (event != null) {
          runGuarded(event);
          event = events.poll();
        }
        if (!stopping) {
          runGuarded(() -> runDueWork(now()));
        }
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }

  /** Reports an exception to the uncaught exception handler and keeps the loop running. */
  private void runGuarded(Runnable work) {
    try {
      work.run();
    } catch (RuntimeException e) {
      thread.getUncaughtExceptionHandler().uncaughtException(thread, e);
    }
  }

  private void runDueWork(Moment now) {
    schedule.takeDueChecks(now).forEach(this::startCheck);
    boolean housekeepingDue = now.hasReached(nextHousekeeping);
    if (housekeepingDue) {
      nextHousekeeping = now.plus(HOUSEKEEPING_INTERVAL);
      applyWeightOverrides();
      fileWorker.startPollIfIdle(files, servers -> events.add(() -> onMaintenanceScan(servers)));
      emailAlerts.sendDueAlerts(now, healthTracker);
      List<VirtualService> down = healthTracker.downServices();
      commands.startPendingFallbackCommands(down);
      updateFailedServices(down);
      updateStaleResultWarning(schedule.staleChecks(now));
      checkWarnings.forEach(it -> it.updateStatusText(healthTracker));
    }
    hasUncheckedServers = healthTracker.hasUncheckedServers();
    boolean complete = maintenanceScanned && !hasUncheckedServers;
    boolean overdue =
        now.hasReached(initialChecksDeadline) && checkSupervisor.processFailure().isEmpty();
    if (complete || overdue || dataPlaneWorker.snapshot().applied()) {
      dataPlaneWorker.requestApply(files, healthTracker.distributions());
    }
    publishedDistributions = healthTracker.distributions();
    runNotifyCommands();
  }

  private void runNotifyCommands() {
    healthTracker.notifications().takeDue().forEach(commands::runNotifyCommand);
  }

  private void updateFailedServices(List<VirtualService> down) {
    Set<ServiceAddress> failed =
        down.stream()
            .filter(VirtualService::failover)
            .map(VirtualService::virtual)
            .collect(Collectors.toSet());
    Map<String, ServiceAddress> byFile = new TreeMap<>();
    for (var file : files.entrySet()) {
      file.getValue().services().stream()
          .map(VirtualService::virtual)
          .filter(failed::contains)
          .findFirst()
          .ifPresent(service -> byFile.put(file.getKey(), service));
    }
    failedServices = byFile;
  }

  private void startCheck(ServerCheck check) {
    ServerCheck variant = schedule.nextCheckToRun(check);
    Consumer<CheckResult> callback =
        result -> events.add(() -> onCheckResult(check, variant, result));
    if (variant instanceof ServerCheck.Program || variant instanceof ServerCheck.Fixed) {
      probeRunner.run(variant, callback);
    } else {
      checkSupervisor.submitCheck(variant, callback);
    }
  }

  private void updateStaleResultWarning(Set<ServerCheck> overdue) {
    List<Endpoint> servers = healthTracker.serversCheckedBy(overdue);
    Optional<String> before = staleResultWarning;
    staleResultWarning =
        servers.isEmpty() ? Optional.empty() : Optional.of(describeStaleResults(servers));
    if (staleResultWarning.isPresent() && before.isEmpty()) {
      context.log().warn(staleResultWarning.get());
    } else if (staleResultWarning.isEmpty() && before.isPresent()) {
      context.log().info("health check results are current again");
    }
  }

  private static String describeStaleResults(List<Endpoint> servers) {
    String more = servers.size() == 1 ? "" : " and " + (servers.size() - 1) + " more servers";
    return "stale health check result for %s%s: none within checkinterval plus the timeout;"
            .formatted(servers.getFirst(), more)
        + " the last state stays in force. Check the log and the load of this node";
  }

  /** Restores the weight overrides that were saved before a restart. */
  private void loadWeightOverrides() {
    try {
      overrides.loadStateFile(now());
    } catch (IOException e) {
      context.log().warn("cannot restore the saved weight overrides: " + e);
    }
    applyWeightOverrides();
  }

  /** Applies weight overrides that were added, changed or have expired. */
  private void applyWeightOverrides() {
    Map<String, WeightOverride> wanted = overrides.activeAt(now());
    if (!wanted.equals(appliedOverrides)) {
      appliedOverrides = wanted;
      Map<Endpoint, WeightOverride> matching = new HashMap<>();
      for (Endpoint server : realServerEndpoints()) {
        Optional.ofNullable(wanted.get(server.toString()))
            .ifPresent(override -> matching.put(server, override));
      }
      publishServiceEvents(healthTracker.setWeightOverrides(matching));
    }
  }

  private Set<Endpoint> realServerEndpoints() {
    Set<Endpoint> servers = new LinkedHashSet<>();
    healthTracker
        .file()
        .services()
        .forEach(service -> service.servers().forEach(s -> servers.add(s.endpoint())));
    return servers;
  }

  private void onCheckResult(ServerCheck check, ServerCheck variant, CheckResult result) {
    schedule.onCheckFinished(check, result);
    schedule.recordResultTime(now(), check);
    // The connect checks between two full checks must not end a warning about the full check.
    if (variant.equals(check) || !(variant instanceof ServerCheck.Connect)) {
      for (CheckWarning warning : checkWarnings) {
        warning.recordResult(check, result, healthTracker).ifPresent(context.log()::warn);
      }
    }
    publishServiceEvents(healthTracker.onCheckResult(now(), check, result));
  }

  /**
   * Handles a passive health check failure. The last server of a service stays until its active
   * check fails, because the fault may be the clients'.
   */
  private void onPassiveFailure(NftTable.ServiceServer serviceServer, String reason) {
    ServerCheck check = serviceServer.server().healthCheck();
    Endpoint endpoint = serviceServer.server().endpoint();
    boolean hasOtherServers =
        healthTracker.distributions().stream()
            .filter(distribution ->
                distribution.service().virtual().equals(serviceServer.service().virtual()))
            .flatMap(distribution -> distribution.members().stream())
            .anyMatch(m -> m.weight() > 0 && !m.endpoint().equals(endpoint));
    if (hasOtherServers
        && dataPlaneWorker.snapshot().isServiceActive(serviceServer.service().virtual())
        && !(check instanceof ServerCheck.Fixed)) {
      var failure = new CheckFailure(CheckFailure.Cause.CLIENT_CONNECTIONS);
      var result = new CheckResult(false, reason, Duration.ZERO, OptionalInt.empty(), failure);
      publishServiceEvents(healthTracker.onPassiveFailure(now(), check, result));
      schedule.runEarly(now(), check);
    }
  }

  private void publishServiceEvents(List<ServiceEvent> changes) {
    boolean starting =
        !now().hasReached(initialChecksDeadline) && healthTracker.hasUncheckedServers();
    publishServiceEvents(starting ? State.STARTING : State.RUNNING, changes);
  }

  private void publishServiceEvents(State state, List<ServiceEvent> changes) {
    emailAlerts.queueServerAlerts(state, changes);
    List<ServiceEvent> upEvents = changes.stream().filter(ServiceEvent::isServiceUp).toList();
    boolean logEach = upEvents.size() <= LOGGED_SERVICES_MAX;
    changes.stream()
        .filter(event -> logEach || !event.isServiceUp())
        .forEach(event -> context.log().log(event.level(), event.text()));
    if (!logEach) {
      context.log().info(upEvents.size() + " virtual services are up");
    }
    changes.stream()
        .filter(event -> event.kind() == ServiceEvent.Kind.SERVICE)
        .forEach(commands::onServiceEvent);
  }

  // --- files ---------------------------------------------------------------------------------

  private void onMaintenanceScan(Set<Endpoint> servers) {
    maintenanceScanned = true;
    publishServiceEvents(healthTracker.setServersInMaintenance(servers));
  }

  private void applyConfiguration(Map<String, DirectorFile> changed) {
    Map<String, DirectorFile> before = files;
    if (changed.equals(before)) {
      return;
    }
    files = changed;
    DirectorFile file = DirectorFile.merge(changed.values());
    publishServiceEvents(State.RELOADING, healthTracker.reconfigure(file));
    appliedOverrides = Map.of();
    applyWeightOverrides();
    schedule.configure(now(), file);
    changed.forEach((name, newFile) -> {
      if (!newFile.equals(before.get(name))) {
        context.log().info("reloaded " + name);
        newFile.callback().ifPresent(c -> commands.runInBackground(c, List.of(name)));
      }
    });
  }

  // --- requests from other threads -----------------------------------------------------------

  private <T> CompletableFuture<T> submit(T afterShutdown, Supplier<T> work) {
    return submitAsync(afterShutdown, () -> CompletableFuture.completedFuture(work.get()));
  }

  /**
   * Starts work on the director thread, which does not wait for its result.
   *
   * @param afterShutdown the answer if the load balancer shuts down first
   */
  private <T> CompletableFuture<T> submitAsync(
      T afterShutdown, Supplier<CompletableFuture<T>> work) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Runnable abandon = () -> result.complete(afterShutdown);
    pendingRequests.add(abandon);
    var _ = result.whenComplete((_, _) -> pendingRequests.remove(abandon));
    if (closed) {
      abandon.run();
    } else {
      events.add(() -> runRequest(work, result));
    }
    return result;
  }

  private <T> void runRequest(Supplier<CompletableFuture<T>> work, CompletableFuture<T> result) {
    if (stopping) {
      // An activation would restore the rules that the shutdown removes.
      return;
    }
    try {
      var _ = work.get().thenApply(result::complete).exceptionally(result::completeExceptionally);
    } catch (RuntimeException e) {
      result.completeExceptionally(e);
    }
  }

  /** Switches to this configuration. */
  public void reconfigure(Map<String, DirectorFile> changed) {
    events.add(() -> applyConfiguration(changed));
  }

  /**
   * Prepares for virtual IPs that may move here soon. Stale connections are flushed now: a flush
   * after the move could delete a new connection, whose next packet would go to another server.
   */
  public void prepareForTakeover() {
    dataPlaneWorker.prepareForTakeover();
  }

  /**
   * Activates a file whose virtual IPs are now on this node.
   *
   * @return the error, or empty on success
   */
  public CompletableFuture<Optional<String>> activateFile(String name) {
    return submitAsync(
        Optional.of("the load balancer has shut down"),
        () -> dataPlaneWorker.activateFile(name, files, healthTracker.distributions()));
  }

  /** Deactivates a file whose virtual IPs are leaving this node. */
  public CompletableFuture<Optional<String>> deactivateFile(String name) {
    return submitAsync(
        Optional.empty(),
        () -> {
          if (isFileActive(name) && files.containsKey(name)) {
            emailAlerts.queueStopAlerts(context.name(), files.get(name).services());
          }
          return dataPlaneWorker.deactivateFile(name).thenApply(_ -> Optional.empty());
        });
  }

  public CompletableFuture<Boolean> queryFileActive(String name) {
    return submit(false, () -> isFileActive(name));
  }

  private boolean isFileActive(String name) {
    return dataPlaneWorker.snapshot().active().containsKey(name);
  }

  /** The real servers that a command has matched, and whether an override differs from before. */
  public record WeightChange(List<String> servers, boolean changed) {}

  /**
   * Sets or clears an operator's weight override.
   *
   * @param server ADDRESS, or ADDRESS:PORT
   * @param override empty to restore the configured weight
   * @param mayBegin called on the director thread; false cancels the change
   */
  public CompletableFuture<WeightChange> setWeightOverride(
      String server, Optional<WeightOverride> override, BooleanSupplier mayBegin) {
    WeightChange none = new WeightChange(List.of(), false);
    return submit(
        none,
        () -> {
          if (!mayBegin.getAsBoolean()) {
            return none;
          }
          List<Endpoint> matching =
              realServerEndpoints().stream()
                  .filter(it ->
                      it.toString().equals(server)
                          || Endpoint.formatAddress(it.address()).equals(server))
                  .toList();
          List<String> names = matching.stream().map(Endpoint::toString).toList();
          Map<String, WeightOverride> before = overrides.activeAt(now());
          // Also without a change here, because a node that is down may have another entry.
          names.forEach(name -> overrides.set(name, override));
          if (!names.isEmpty()) {
            onWeightOverridesChanged(names, "");
            sendWeightOverrides();
          }
          return new WeightChange(names, !before.equals(overrides.activeAt(now())));
        });
  }

  /**
   * @param originSuffix a log suffix that names the node where the override was set; empty for this
   *     node
   */
  private void onWeightOverridesChanged(List<String> servers, String originSuffix) {
    for (String server : servers) {
      String what = overrides.describe(now(), server);
      context.log().info(what + " by operator command" + originSuffix);
    }
    applyWeightOverrides();
    fileWorker.saveWeightOverrides(overrides, overrides.pruneAndEncodeState(now()));
  }

  /** Sends all weight overrides to the peers, which may not have them. */
  public void advertiseWeightOverrides() {
    events.add(this::sendWeightOverrides);
  }

  private void sendWeightOverrides() {
    List<String> all = overrides.encode(now());
    if (!all.isEmpty()) {
      context.sendOverrides().accept(all);
    }
  }

  /** Merges the weight overrides received from a peer. */
  public void mergePeerWeightOverrides(String node, List<String> entries) {
    events.add(() -> {
      List<String> changes = overrides.merge(now(), entries);
      if (!changes.isEmpty()) {
        onWeightOverridesChanged(changes, " on " + node);
      }
    });
  }

  /** By file name, the first service with {@code failover} that is down; for any thread. */
  public Map<String, ServiceAddress> failedServices() {
    return failedServices;
  }

  /** Does not block; may be called on any thread. */
  public Summary summary() {
    List<TrafficDistribution> distributions = publishedDistributions;
    DataPlane.Status status = dataPlaneWorker.snapshot().status();
    return new Summary(
        distributions.size(),
        distributions.stream()
            .filter(distribution -> !distribution.isServedByRealServers())
            .map(distribution -> distribution.service().virtual().toString())
            .toList(),
        status.error().or(() -> checkSupervisor.processFailure().filter(_ -> hasUncheckedServers)),
        problems(),
        status.notes());
  }

  /** May be called on any thread. */
  private List<String> problems() {
    List<String> problems = new ArrayList<>(dataPlaneWorker.snapshot().status().warnings());
    checkSupervisor.processFailure().ifPresent(problems::add);
    staleResultWarning.ifPresent(problems::add);
    checkWarnings.forEach(it -> it.statusText().ifPresent(problems::add));
    return problems;
  }

  public CompletableFuture<DirectorView> requestView() {
    return submit(
        new DirectorView("", false, "", List.of(), List.of(), List.of(), List.of(), List.of()),
        () -> {
          List<DirectorView.File> all =
              files.keySet().stream()
                  .map(name -> new DirectorView.File(name, isFileActive(name)))
                  .toList();
          DataPlane.Status status = dataPlaneWorker.snapshot().status();
          List<String> problems = problems();
          List<String> faults = Stream.concat(status.error().stream(), problems.stream()).toList();
          return new DirectorView(
              String.join(", ", files.keySet()),
              all.stream().anyMatch(DirectorView.File::owner),
              status.error().orElse(""),
              problems,
              BalancerFinding.textsOf(status.notes()),
              BalancerFinding.listOf(faults, status.notes()),
              all,
              serviceViews());
        });
  }

  private List<DirectorView.Service> serviceViews() {
    List<DirectorView.Service> services = new ArrayList<>();
    for (TrafficDistribution distribution : healthTracker.distributions()) {
      VirtualService service = distribution.service();
      Map<Endpoint, Integer> weights = new HashMap<>();
      distribution.members().forEach(it -> weights.putIfAbsent(it.endpoint(), it.weight()));
      services.add(
          new DirectorView.Service(
              service.virtual().toString(),
              service.scheduler(),
              distribution.isServedByRealServers(),
              distribution.fallback().map(VirtualService.Fallback::toString).orElse(""),
              service.servers().stream()
                  .map(s -> serverView(distribution, s, weights.getOrDefault(s.endpoint(), 0)))
                  .toList()));
    }
    return services;
  }

  private DirectorView.Server serverView(
      TrafficDistribution distribution, RealServer server, int weight) {
    Optional<Streak> streak = healthTracker.resultStreak(server);
    return new DirectorView.Server(
        server.endpoint().toString(),
        server.forward().word(),
        weight,
        isAtConnectionLimit(distribution.service(), server)
            ? "full"
            : healthTracker.displayState(distribution.service(), server),
        Stream.of(
                streak.map(s -> ServerHealthTracker.describeStreak(s, server)),
                healthTracker.agentReport(server).describe())
            .flatMap(Optional::stream)
            .collect(Collectors.joining("; ")),
        streak.map(s -> now().since(s.at()).toMillis()).orElse(-1L),
        healthTracker.outReason(distribution.service(), server));
  }

  private boolean isAtConnectionLimit(VirtualService service, RealServer server) {
    return dataPlaneWorker
        .snapshot()
        .status()
        .fullServers()
        .contains(new DataPlane.Server(service.virtual(), server.endpoint()));
  }

  // --- shutdown ------------------------------------------------------------------------------

  /**
   * Stops the health checks and the worker threads.
   *
   * @param keepForwarding keep forwarding, for the next daemon to adopt
   */
  public void shutDown(boolean keepForwarding) {
    CompletableFuture<Void> ended = new CompletableFuture<>();
    events.add(() -> {
      stopping = true;
      if (keepForwarding) {
        ended.complete(null);
      } else {
        healthTracker.notifications().onShutdown(healthTracker.file().services());
        runNotifyCommands();
        commands.runShutdownCommands(healthTracker.upServices());
        var _ = dataPlaneWorker.removeKernelState().thenAccept(_ -> ended.complete(null));
      }
    });
    try {
      ended.get(10, TimeUnit.SECONDS);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    } catch (java.util.concurrent.ExecutionException | java.util.concurrent.TimeoutException e) {
      context.log().warn("the load balancer did not shut down cleanly: " + e);
    }
    commands.close();
    emailAlerts.close();
    probeRunner.close();
    checkSupervisor.close();
    dataPlaneWorker.close();
    fileWorker.close();
    closed = true;
    pendingRequests.forEach(Runnable::run);
  }

  @Override
  public void close() {
    shutDown(false);
  }
}
