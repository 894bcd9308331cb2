package heartbeat4j.daemon.health;

import static java.util.stream.Collectors.joining;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.HealthConfig;
import heartbeat4j.config.model.Probe;
import heartbeat4j.daemon.engine.Engine;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.daemon.vip.KnownInterfaces;
import heartbeat4j.daemon.vip.VipManager;
import heartbeat4j.linux.LocalHours;
import heartbeat4j.linux.address.AddressInterfaceLookup;
import heartbeat4j.linux.address.AddressResource;
import heartbeat4j.linux.log.Log;
import heartbeat4j.linux.netlink.Bridge;
import heartbeat4j.linux.netlink.InterfaceState;
import heartbeat4j.linux.netlink.NetworkEvent;
import heartbeat4j.linux.process.OperatorCommands;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.CheckName;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.policy.Policy;
import heartbeat4j.protocol.model.resource.Group;
import heartbeat4j.protocol.model.resource.GroupName;
import heartbeat4j.protocol.model.status.NotifyStatus;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.Event.CheckFinished;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Runs the health checks and notify commands of ha.cf, and reports check results to the core, which
 * evaluates them. Used on the event loop's thread.
 */
public final class HealthManager implements AutoCloseable {
  /** The keepalived-style priority of a group's first node; each further node has one less. */
  private static final int PRIORITY_MAX = 100;

  private static final Duration LOOKUP_RETRY = Duration.ofSeconds(10);

  private final DaemonContext context;
  private final OperatorCommands checkCommands;
  private final HealthCheckScheduler scheduler;
  private final InterfaceMonitor interfaces = new InterfaceMonitor();
  private final AddressInterfaces addressInterfaces;
  private final AtomicBoolean lookupPending = new AtomicBoolean();
  private final FailbackWindowTimer failbackTimer;
  private final NotifyRunner notifier;
  private List<HealthConfig.Watch> implicitChecks = List.of();

  /** The virtual IPs that name no interface; it is found by their subnet. */
  private List<AddressResource> withoutInterface = List.of();

  private boolean joined;
  private boolean shuttingDown;

  public HealthManager(
      DaemonContext context, KnownInterfaces interfaces, Path runDirectory, Path state) {
    this.context = context;
    addressInterfaces = new AddressInterfaces(interfaces, Bridge::isBridgeWithoutPorts);
    checkCommands = new OperatorCommands(state, runDirectory.resolve("checks"));
    scheduler =
        new HealthCheckScheduler(
            checkCommands,
            nic -> () -> checkInterfaces(nic),
            (name, result) -> context.eventLoop().post(engine -> report(engine, name, result)));
    failbackTimer =
        new FailbackWindowTimer(
            LocalHours::now,
            open ->
                context
                    .eventLoop()
                    .post(engine -> engine.setFailbackWindowOpen(context.now(), open)));
    OperatorCommands commands = new OperatorCommands(state, runDirectory.resolve("notify"));
    notifier = new NotifyRunner(commands, Log::write, NotifyRunner.STOP_MAX);
    checkCommands.reapedOrphans().forEach(context::logOrphanedScript);
    commands.reapedOrphans().forEach(context::logOrphanedScript);
  }

  private void report(Engine engine, CheckName name, HealthProbe.Result result) {
    if (result.known()) {
      engine.onCheckFinished(
          context.now(), new CheckFinished(name, result.healthy(), result.detail()));
    } else {
      engine.onCheckNotRun(context.now(), name, result.detail());
    }
  }

  /** Blocks the check's thread, because the interface state belongs to the event loop. */
  private HealthProbe.Result checkInterfaces(Probe.Interface nic) throws InterruptedException {
    CompletableFuture<HealthProbe.Result> result = new CompletableFuture<>();
    context.eventLoop().post(_ -> result.complete(interfaceHealth(nic)));
    try {
      return result.get();
    } catch (ExecutionException e) {
      throw new IllegalStateException("an answer is never exceptional", e);
    }
  }

  private HealthProbe.Result interfaceHealth(Probe.Interface nic) {
    HealthProbe.Result result = interfaces.healthOf(context.now(), nic.name());
    return isExplicitlyConfigured(nic)
        ? result
        : addressInterfaces.healthyIfActivatedByGroup(nic.name(), result);
  }

  /** Whether a directive of ha.cf configures this probe. */
  private boolean isExplicitlyConfigured(Probe probe) {
    return context.configuration().health().watches().stream()
        .anyMatch(watch -> watch.probe().equals(probe));
  }

  /** At the start, and after each reload. */
  public void onConfigurationChanged() {
    Configuration configuration = context.configuration();
    withoutInterface = AddressInterfaces.addressesWithoutInterface(configuration.groups());
    if (!shuttingDown) {
      refreshAddressInterfaces();
      reconfigureScheduler();
      failbackTimer.configure(configuration.health().failbackWindow());
    }
    notifier.configure(notifyConfig(configuration, commandEnvironment()));
  }

  private Map<String, String> commandEnvironment() {
    return context.scriptEnvironment().forOperatorCommands(context.configuration().env());
  }

  /** Updates the running checks; interface checks wait for the kernel's first interface list. */
  private void reconfigureScheduler() {
    List<HealthConfig.Watch> configured = context.configuration().health().watches();
    scheduler.configure(
        Stream.concat(
                configured.stream(),
                implicitChecks.stream().filter(it -> !isExplicitlyConfigured(it.probe())))
            .filter(it -> interfaces.isInitialized() || !(it.probe() instanceof Probe.Interface))
            .toList(),
        commandEnvironment());
  }

  // ---- the interfaces of virtual IPs ----

  /** Looks up the interfaces again after haresources or the network has changed. */
  private void refreshAddressInterfaces() {
    scheduleInterfaceLookup();
    scheduleImplicitCheckUpdate();
  }

  private void scheduleInterfaceLookup() {
    scheduleInterfaceLookup(Duration.ZERO);
  }

  /** Looks up the interfaces after a delay; calls during the delay are coalesced. */
  private void scheduleInterfaceLookup(Duration delay) {
    List<AddressResource> addresses = withoutInterface;
    if (!addresses.isEmpty() && lookupPending.compareAndSet(false, true)) {
      Runnable lookup =
          () -> {
            lookupPending.set(false);
            lookUpAndRecordInterfaces(addresses);
          };
      Threads.runAfter(delay, () -> Threads.start("address interface lookup", lookup));
    }
  }

  private void lookUpAndRecordInterfaces(List<AddressResource> addresses) {
    try {
      Map<AddressResource, Integer> found = AddressInterfaceLookup.find(addresses);
      context
          .eventLoop()
          .post(_ -> {
            addressInterfaces.recordLookup(addresses, found);
            scheduleImplicitCheckUpdate();
          });
    } catch (IOException e) {
      context.log(
          Notice.Level.WARN, "cannot look up the interfaces of virtual IPs to monitor them: " + e);
      context.eventLoop().schedule(LOOKUP_RETRY, _ -> scheduleInterfaceLookup());
    }
  }

  private void scheduleImplicitCheckUpdate() {
    context.eventLoop().postWithoutBlocking(this::updateImplicitChecks);
  }

  private void updateImplicitChecks(Engine engine) {
    if (shuttingDown || !interfaces.isInitialized() || !context.options().manageResources()) {
      return;
    }
    Configuration configuration = context.configuration();
    List<HealthConfig.Watch> next =
        addressInterfaces.implicitInterfaceChecks(configuration.groups(), configuration.health());
    if (!next.equals(implicitChecks)) {
      implicitChecks = next;
      // Register the checks first, because the core discards results of unknown checks.
      engine.setInterfaceChecks(
          context.now(), next.stream().map(HealthConfig.Watch::check).toList());
      reconfigureScheduler();
    }
  }

  /** Handles a network event from the kernel. */
  public void onNetworkEvent(NetworkEvent event) {
    switch (event) {
      case NetworkEvent.InterfaceAdded(InterfaceState state) -> {
        onInterfaceChanged(state);
        scheduleImplicitCheckUpdate();
      }
      case NetworkEvent.InterfaceUp(InterfaceState state) -> {
        onInterfaceChanged(state);
        scheduleInterfaceLookup();
      }
      case NetworkEvent.MasterChanged _ -> scheduleImplicitCheckUpdate();
      case NetworkEvent.InterfaceDown(InterfaceState state) -> onInterfaceChanged(state);
      case NetworkEvent.InterfaceRemoved(InterfaceState state) -> onInterfaceRemoved(state);
      case NetworkEvent.InterfaceRenamed(InterfaceState before, InterfaceState state) -> {
        if (!before.name().equals(state.name())) {
          onInterfaceRemoved(before);
        }
        onInterfaceChanged(state);
        scheduleImplicitCheckUpdate();
      }
      case NetworkEvent.Resync(String _, var all, var _) -> checkInterfaces(all);
      // The new address adds a route, which may determine the interface of a virtual IP.
      case NetworkEvent.AddressAdded _ -> scheduleInterfaceLookup(VipManager.ADD_BATCH_DELAY);
      case NetworkEvent.MacChanged _,
          NetworkEvent.AddressChanged _,
          NetworkEvent.AddressRemoved _ -> {}
    }
  }

  private void onInterfaceChanged(InterfaceState state) {
    interfaces.update(context.now(), state);
    state.names().forEach(scheduler::onInterfaceChanged);
  }

  private void onInterfaceRemoved(InterfaceState state) {
    interfaces.remove(state);
    state.names().forEach(scheduler::onInterfaceChanged);
    scheduleImplicitCheckUpdate();
  }

  private void checkInterfaces(List<InterfaceState> all) {
    boolean first = !interfaces.isInitialized();
    interfaces.replaceAll(context.now(), all);
    if (first) {
      onConfigurationChanged();
    } else {
      refreshAddressInterfaces();
    }
    for (HealthConfig.Watch watch : context.configuration().health().watches()) {
      if (watch.probe() instanceof Probe.Interface(String name)) {
        scheduler.onInterfaceChanged(name);
      }
    }
  }

  /** Called at each join; a new generation has no check results, so they are repeated. */
  public void onJoined() {
    if (joined) {
      scheduler.reportLastResults();
    }
    joined = true;
  }

  public void notifyRole(Action.NotifyRole role) {
    notifier.queueRoleChange(role);
  }

  // ---- status ----

  public HealthCheckScheduler scheduler() {
    return scheduler;
  }

  /** The last command of each group, in the order of haresources. */
  public List<NotifyStatus> notifyStatuses() {
    return context.configuration().groups().stream()
        .flatMap(group -> notifier.lastStatus(group.name()).stream())
        .toList();
  }

  /** Stops the health checks and the failback timer when the daemon begins to shut down. */
  public void beginShutdown() {
    shuttingDown = true;
    scheduler.stop();
    failbackTimer.stop();
  }

  /** Kills the checks and waits a limited time for the final notify commands. */
  @Override
  public void close() {
    beginShutdown();
    checkCommands.close();
    notifier.close();
  }

  /**
   * The notify commands with their environment and priorities.
   *
   * @param environment of all commands
   */
  private static NotifyRunner.Config notifyConfig(
      Configuration configuration, Map<String, String> environment) {
    Policy policy = configuration.policy();
    String peers = policy.peers().stream().map(NodeName::text).collect(joining(" "));
    Map<GroupName, Integer> priorities = new LinkedHashMap<>();
    for (Group group : policy.groups()) {
      int rank = policy.allowedOwners(group).indexOf(policy.self());
      priorities.put(group.name(), rank < 0 ? 0 : Math.max(1, PRIORITY_MAX - rank));
    }
    Map<String, String> all = new LinkedHashMap<>(environment);
    all.put("HA_PEER", peers);
    configuration.logging().debugfile().ifPresent(file -> all.put("HA_DEBUGLOG", file));
    return new NotifyRunner.Config(configuration.health().notifies(), all, priorities);
  }
}
