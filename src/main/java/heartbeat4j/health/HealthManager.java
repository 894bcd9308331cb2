package heartbeat4j.health;

import static java.util.stream.Collectors.joining;

import heartbeat4j.config.model.Configuration;
import heartbeat4j.config.model.HealthConfig;
import heartbeat4j.config.model.Probe;
import heartbeat4j.control.status.NotifyStatus;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.Notice;
import heartbeat4j.core.policy.Policy;
import heartbeat4j.core.resource.Group;
import heartbeat4j.core.resource.GroupName;
import heartbeat4j.core.step.Action;
import heartbeat4j.engine.Engine;
import heartbeat4j.host.LocalHours;
import heartbeat4j.host.address.AddressInterfaceLookup;
import heartbeat4j.host.address.AddressResource;
import heartbeat4j.host.netlink.Bridge;
import heartbeat4j.host.netlink.InterfaceState;
import heartbeat4j.host.netlink.NetworkEvent;
import heartbeat4j.host.process.OperatorCommands;
import heartbeat4j.log.Log;
import heartbeat4j.runtime.DaemonContext;
import heartbeat4j.vip.KnownInterfaces;
import heartbeat4j.vip.VipManager;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;

/**
 * Runs the health checks and notify commands of ha.cf, and reports check results to the core, which
 * evaluates them. Used on the event loop's thread.
 */
public final class HealthManager implements AutoCloseable {
    /** The keepalived-style priority of a group's first node; each further node has one less. */
    private static final int PRIORITY_MAX = 100;

    private final DaemonContext context;
    private final OperatorCommands checks;
    private final HealthCheckScheduler watches;
    private final InterfaceMonitor interfaces = new InterfaceMonitor();
    private final AddressInterfaces places;
    private final AtomicBoolean lookupPending = new AtomicBoolean();
    private final FailbackWindowTimer failbackTimer;
    private final NotifyRunner notifier;
    private List<HealthConfig.Watch> implicit = List.of();

    /** The virtual IPs that name no interface; it is found by their subnet. */
    private List<AddressResource> withoutInterface = List.of();

    private boolean joined;
    private boolean leaving;

    public HealthManager(DaemonContext context, KnownInterfaces interfaces, Path run, Path state) {
        this.context = context;
        places = new AddressInterfaces(interfaces, Bridge::isEmpty);
        checks = new OperatorCommands(state, run.resolve("checks"));
        watches =
                new HealthCheckScheduler(
                        checks,
                        nic -> () -> look(nic),
                        (name, answer) ->
                                context.loop()
                                        .post(
                                                engine ->
                                                        engine.checkCompleted(
                                                                context.now(),
                                                                name,
                                                                answer.good(),
                                                                answer.detail())));
        failbackTimer =
                new FailbackWindowTimer(
                        LocalHours::now,
                        open ->
                                context.loop()
                                        .post(
                                                engine ->
                                                        engine.failbackWindow(
                                                                context.now(), open)));
        OperatorCommands commands = new OperatorCommands(state, run.resolve("notify"));
        notifier = new NotifyRunner(commands, Log::write, NotifyRunner.STOP_MAX);
        checks.endedAtStart().forEach(context::logOrphan);
        commands.endedAtStart().forEach(context::logOrphan);
    }

    /** Blocks the check's thread, because the interface state belongs to the event loop. */
    private HealthProbe.Result look(Probe.Interface nic) throws InterruptedException {
        CompletableFuture<HealthProbe.Result> answer = new CompletableFuture<>();
        context.loop().post(_ -> answer.complete(answer(nic)));
        try {
            return answer.get();
        } catch (ExecutionException e) {
            throw new IllegalStateException("an answer is never exceptional", e);
        }
    }

    private HealthProbe.Result answer(Probe.Interface nic) {
        HealthProbe.Result seen = interfaces.answer(context.now(), nic.name());
        return configured(nic) ? seen : places.lenient(nic.name(), seen);
    }

    /** Whether a directive of ha.cf configures this probe. */
    private boolean configured(Probe probe) {
        return context.configuration().health().watches().stream()
                .anyMatch(watch -> watch.probe().equals(probe));
    }

    /** At the start, and after each reload. */
    public void changed() {
        Configuration configuration = context.configuration();
        withoutInterface = AddressInterfaces.withoutInterface(configuration.groups());
        if (!leaving) {
            watchAddresses();
            updateChecks();
            failbackTimer.configure(configuration.health().failbackWindow());
        }
        notifier.configure(notifies(configuration, environment()));
    }

    private Map<String, String> environment() {
        return context.environment().forCommands(context.configuration().env());
    }

    /** Updates the running checks; interface checks wait for the kernel's first interface list. */
    private void updateChecks() {
        List<HealthConfig.Watch> configured = context.configuration().health().watches();
        watches.configure(
                Stream.concat(
                                configured.stream(),
                                implicit.stream().filter(it -> !configured(it.probe())))
                        .filter(
                                it ->
                                        interfaces.initialized()
                                                || !(it.probe() instanceof Probe.Interface))
                        .toList(),
                environment());
    }

    // ---- the interfaces of virtual IPs ----

    /** Looks up the interfaces again after haresources or the network has changed. */
    private void watchAddresses() {
        scheduleLookup();
        arrange();
    }

    private void scheduleLookup() {
        scheduleLookup(Duration.ZERO);
    }

    /** Looks up the interfaces after a delay; calls during the delay are coalesced. */
    private void scheduleLookup(Duration pause) {
        List<AddressResource> asked = withoutInterface;
        if (!asked.isEmpty() && lookupPending.compareAndSet(false, true)) {
            Executor thread =
                    work -> Thread.ofPlatform().daemon().name("places of addresses").start(work);
            CompletableFuture.delayedExecutor(pause.toMillis(), TimeUnit.MILLISECONDS, thread)
                    .execute(
                            () -> {
                                lookupPending.set(false);
                                findInterfaces(asked);
                            });
        }
    }

    private void findInterfaces(List<AddressResource> asked) {
        try {
            Map<AddressResource, Integer> found = AddressInterfaceLookup.find(asked);
            context.loop()
                    .post(
                            _ -> {
                                places.found(asked, found);
                                arrange();
                            });
        } catch (IOException e) {
            context.log(
                    Notice.Level.WARN,
                    "cannot look up the interfaces of virtual IPs to monitor them: " + e);
        }
    }

    private void arrange() {
        context.loop().later(this::arrange);
    }

    private void arrange(Engine engine) {
        if (leaving || !interfaces.initialized() || !context.options().manageResources()) {
            return;
        }
        Configuration configuration = context.configuration();
        List<HealthConfig.Watch> next =
                places.watches(configuration.groups(), configuration.health());
        if (!next.equals(implicit)) {
            implicit = next;
            // Register the checks first, because the core discards results of unknown checks.
            engine.watchInterfaces(
                    context.now(), next.stream().map(HealthConfig.Watch::check).toList());
            updateChecks();
        }
    }

    /** Handles a network event from the kernel. */
    public void handle(NetworkEvent event) {
        switch (event) {
            case NetworkEvent.InterfaceAdded(InterfaceState state) -> {
                update(state);
                arrange();
            }
            case NetworkEvent.InterfaceUp(InterfaceState state) -> {
                update(state);
                scheduleLookup();
            }
            case NetworkEvent.MasterChanged _ -> arrange();
            case NetworkEvent.InterfaceDown(InterfaceState state) -> update(state);
            case NetworkEvent.InterfaceRemoved(InterfaceState state) -> gone(state);
            case NetworkEvent.InterfaceRenamed(InterfaceState before, InterfaceState state) -> {
                if (!before.name().equals(state.name())) {
                    gone(before);
                }
                update(state);
                arrange();
            }
            case NetworkEvent.Resync(String _, var all, var _) -> look(all);
            // The new address adds a route, which may determine the interface of a virtual IP.
            case NetworkEvent.AddressAdded _ -> scheduleLookup(VipManager.ADD_BATCH_DELAY);
            case NetworkEvent.MacChanged _,
                    NetworkEvent.AddressChanged _,
                    NetworkEvent.AddressRemoved _ -> {}
        }
    }

    private void update(InterfaceState state) {
        interfaces.update(context.now(), state);
        state.names().forEach(watches::changed);
    }

    private void gone(InterfaceState state) {
        interfaces.remove(state);
        state.names().forEach(watches::changed);
        arrange();
    }

    private void look(List<InterfaceState> all) {
        boolean first = !interfaces.initialized();
        interfaces.replaceAll(context.now(), all);
        if (first) {
            changed();
        } else {
            watchAddresses();
        }
        for (HealthConfig.Watch watch : context.configuration().health().watches()) {
            if (watch.probe() instanceof Probe.Interface(String name)) {
                watches.changed(name);
            }
        }
    }

    /** Called at each join; a new generation has no check results, so they are repeated. */
    public void joined() {
        if (joined) {
            watches.repeat();
        }
        joined = true;
    }

    public void notifyRole(Action.NotifyRole role) {
        notifier.report(role);
    }

    // ---- status ----

    public HealthCheckScheduler watches() {
        return watches;
    }

    /** The last command of each group, in the order of haresources. */
    public List<NotifyStatus> notified() {
        return context.configuration().groups().stream()
                .flatMap(group -> notifier.last(group.name()).stream())
                .toList();
    }

    /** Stops the health checks and the failback timer when the daemon begins to shut down. */
    public void leave() {
        leaving = true;
        watches.end();
        failbackTimer.end();
    }

    /** Kills the checks and waits a limited time for the final notify commands. */
    @Override
    public void close() {
        leave();
        checks.close();
        notifier.close();
    }

    /**
     * The notify commands with their environment and priorities.
     *
     * @param environment of all commands
     */
    private static NotifyRunner.Config notifies(
            Configuration configuration, Map<String, String> environment) {
        Policy policy = configuration.policy();
        String peers = policy.peers().stream().map(NodeName::text).collect(joining(" "));
        Map<GroupName, Integer> priorities = new LinkedHashMap<>();
        for (Group group : policy.groups()) {
            int place = policy.candidates(group).indexOf(policy.self());
            priorities.put(group.name(), place < 0 ? 0 : Math.max(1, PRIORITY_MAX - place));
        }
        Map<String, String> all = new LinkedHashMap<>(environment);
        all.put("HA_PEER", peers);
        configuration.logging().debugfile().ifPresent(file -> all.put("HA_DEBUGLOG", file));
        return new NotifyRunner.Config(configuration.health().notifies(), all, priorities);
    }
}
