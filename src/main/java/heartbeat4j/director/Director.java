package heartbeat4j.director;

import heartbeat4j.core.Moment;
import heartbeat4j.director.dataplane.DataPlane;
import heartbeat4j.director.dataplane.DataPlaneWorker;
import heartbeat4j.director.health.CheckSchedule;
import heartbeat4j.director.health.ServerHealthTracker;
import heartbeat4j.director.health.ServiceEvent;
import heartbeat4j.director.health.Streak;
import heartbeat4j.director.health.WeightOverride;
import heartbeat4j.director.model.AlertSettings.State;
import heartbeat4j.director.model.CheckResult;
import heartbeat4j.director.model.DirectorFile;
import heartbeat4j.director.model.Endpoint;
import heartbeat4j.director.model.RealServer;
import heartbeat4j.director.model.ServerCheck;
import heartbeat4j.director.model.TrafficDistribution;
import heartbeat4j.director.model.VirtualService;
import heartbeat4j.director.nft.NftDataPlane;
import heartbeat4j.director.nft.NftProcess;
import heartbeat4j.director.nft.NftTable;
import heartbeat4j.director.probe.CheckSupervisor;
import heartbeat4j.director.probe.ProbeRunner;
import heartbeat4j.director.runtime.DirectorContext;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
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
    private static final Duration ROUND = Duration.ofSeconds(1);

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
            List<String> notes) {
        public Summary {
            idle = List.copyOf(idle);
            problems = List.copyOf(problems);
            notes = List.copyOf(notes);
        }
    }

    /**
     * Until every real server has a health check result, the previous daemon's kernel tables are
     * left unchanged for up to this long, because they reflect the last known server states.
     */
    private static final Duration INITIAL_CHECKS_MAX = Duration.ofSeconds(10);

    /** If more services come up at once, the log gives their count instead of their names. */
    private static final int NAMED_MAX = 20;

    private final DirectorContext context;

    /** The configuration files, by name. */
    private Map<String, DirectorFile> files;

    private final BlockingQueue<Runnable> events = new LinkedBlockingQueue<>();

    /** Runs {@code checkcommand} programs; {@link #checks} has all checks that use the network. */
    private final ProbeRunner probes;

    private final CheckSupervisor checks;
    private final CheckSchedule schedule = new CheckSchedule();
    private final ServiceCommands commands;
    private final DataPlaneWorker kernel;
    private final FileWorker disk;
    private final EmailAlerts emailAlerts;
    private final WeightOverrides overrides;
    private final ServerHealthTracker tracker;
    private final Thread thread;

    /** Read on other threads. */
    private volatile List<TrafficDistribution> published = List.of();

    /** Some server has no health check result yet; read on other threads. */
    private volatile boolean unchecked = true;

    /** Names the servers whose results are overdue; read on other threads. */
    private volatile Optional<String> stale = Optional.empty();

    /** The weight overrides last passed to the health tracker, by server. */
    private Map<String, WeightOverride> appliedOverrides = Map.of();

    private Moment nextRound;

    /** Until this time the data plane is not programmed from incomplete health check results. */
    private Moment initialChecksDeadline;

    /** Whether the maintenance directories have been scanned at least once. */
    private boolean maintenanceScanned;

    private boolean stopping;

    /** Set at the end of {@link #shutDown}; read on other threads. */
    private volatile boolean closed;

    /** For each pending request, the action that answers it after a shutdown. */
    private final Set<Runnable> unanswered = ConcurrentHashMap.newKeySet();

    /**
     * Starts health checks immediately.
     *
     * @param files by name; no service may appear in two files
     * @param adopted the files whose virtual IPs were on this node before the daemon started
     */
    public Director(
            Map<String, DirectorFile> files, List<String> adopted, DirectorContext context) {
        this(files, adopted, context, new NftProcess());
    }

    Director(
            Map<String, DirectorFile> files,
            List<String> adopted,
            DirectorContext context,
            NftProcess nft) {
        DirectorFile file = DirectorFile.merged(files.values());
        this.files = files;
        this.context = context;
        this.probes = new ProbeRunner(context.programs());
        this.checks = new CheckSupervisor(context.log());
        this.commands = new ServiceCommands(context.programs(), context.log());
        this.kernel =
                new DataPlaneWorker(
                        new DataPlanes(
                                context,
                                () ->
                                        new NftDataPlane(
                                                context,
                                                nft,
                                                (place, why) ->
                                                        events.add(
                                                                () ->
                                                                        onPassiveFailure(
                                                                                place, why)))),
                        files);
        adopted.forEach(kernel::adopt);
        this.disk = new FileWorker(context);
        this.emailAlerts =
                new EmailAlerts(new Mailer(), it -> kernel.snapshot().owns(it), context.log());
        this.overrides = new WeightOverrides(context.overridesFile(), System::currentTimeMillis);
        this.tracker = new ServerHealthTracker(file);
        this.nextRound = context.clock().get();
        this.initialChecksDeadline = nextRound.plus(INITIAL_CHECKS_MAX);
        this.thread = Thread.ofPlatform().daemon().name("director").unstarted(this::run);
        events.add(this::loadOverrides);
        events.add(() -> schedule.plan(now(), file));
        thread.start();
    }

    private Moment now() {
        return context.clock().get();
    }

    // --- director thread -----------------------------------------------------------------------

    private void run() {
        try {
            while (!stopping) {
                Moment next = Moment.earlier(nextRound, schedule.next());
                long wait = Math.max(0, next.since(now()).toMillis() + 1);
                Runnable event = events.poll(wait, TimeUnit.MILLISECONDS);
                while (event != null) {
                    runGuarded(event);
                    event = events.poll();
                }
                if (!stopping) {
                    runGuarded(() -> turn(now()));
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

    private void turn(Moment now) {
        schedule.due(now).forEach(this::start);
        boolean round = now.reached(nextRound);
        if (round) {
            nextRound = now.plus(ROUND);
            applyOverrides();
            disk.poll(files, servers -> events.add(() -> onMaintenanceScan(servers)));
            emailAlerts.round(now, tracker);
            commands.startFallbacks(tracker.down());
            reportStale(schedule.stale(now));
        }
        unchecked = tracker.incomplete();
        boolean complete = maintenanceScanned && !unchecked;
        boolean overdue = now.reached(initialChecksDeadline) && checks.problem().isEmpty();
        if (complete || overdue || kernel.snapshot().applied()) {
            kernel.apply(files, tracker.shares());
        }
        published = tracker.shares();
    }

    private void start(ServerCheck check) {
        ServerCheck turn = schedule.nextVariant(check);
        Consumer<CheckResult> then = answer -> events.add(() -> onResult(check, answer));
        if (turn instanceof ServerCheck.Program || turn instanceof ServerCheck.Fixed) {
            probes.run(turn, then);
        } else {
            checks.run(turn, then);
        }
    }

    private void reportStale(Set<ServerCheck> overdue) {
        List<Endpoint> servers = tracker.servers(overdue);
        Optional<String> before = stale;
        stale = servers.isEmpty() ? Optional.empty() : Optional.of(staleText(servers));
        if (stale.isPresent() && before.isEmpty()) {
            context.log().warn(stale.get());
        } else if (stale.isEmpty() && before.isPresent()) {
            context.log().info("health check results are current again");
        }
    }

    private static String staleText(List<Endpoint> servers) {
        String more = servers.size() == 1 ? "" : " and " + (servers.size() - 1) + " more servers";
        return "stale health check result for %s%s: none within checkinterval plus the timeout;"
                        .formatted(servers.getFirst(), more)
                + " the last state stays in force. Check the log and the load of this node";
    }

    /** Restores the weight overrides that were saved before a restart. */
    private void loadOverrides() {
        try {
            overrides.read(now());
        } catch (IOException e) {
            context.log().warn("cannot restore the saved weight overrides: " + e);
        }
        applyOverrides();
    }

    /** Applies weight overrides that were added, changed or have expired. */
    private void applyOverrides() {
        Map<String, WeightOverride> wanted = overrides.now(now());
        if (!wanted.equals(appliedOverrides)) {
            appliedOverrides = wanted;
            Map<Endpoint, WeightOverride> matching = new HashMap<>();
            for (Endpoint server : servers()) {
                Optional.ofNullable(wanted.get(server.toString()))
                        .ifPresent(override -> matching.put(server, override));
            }
            report(tracker.setOverrides(matching));
        }
    }

    private Set<Endpoint> servers() {
        Set<Endpoint> servers = new LinkedHashSet<>();
        tracker.file()
                .services()
                .forEach(service -> service.servers().forEach(s -> servers.add(s.endpoint())));
        return servers;
    }

    private void onResult(ServerCheck check, CheckResult answer) {
        schedule.ended(check, answer);
        schedule.refresh(now(), check);
        report(tracker.onResult(now(), check, answer));
    }

    /**
     * Handles a passive health check failure. The last server of a service stays until its active
     * check fails, because the fault may be the clients'.
     */
    private void onPassiveFailure(NftTable.ServiceServer place, String why) {
        ServerCheck check = place.server().healthCheck();
        Endpoint endpoint = place.server().endpoint();
        boolean others =
                tracker.shares().stream()
                        .filter(
                                share ->
                                        share.service().virtual().equals(place.service().virtual()))
                        .flatMap(share -> share.members().stream())
                        .anyMatch(m -> m.weight() > 0 && !m.endpoint().equals(endpoint));
        if (others
                && kernel.snapshot().owns(place.service().virtual())
                && !(check instanceof ServerCheck.Fixed)) {
            report(
                    tracker.onPassiveFailure(
                            now(), check, new CheckResult(false, why, Duration.ZERO)));
            schedule.runEarly(now(), check);
        }
    }

    private void report(List<ServiceEvent> changes) {
        boolean starts = !now().reached(initialChecksDeadline) && tracker.incomplete();
        report(starts ? State.STARTING : State.RUNNING, changes);
    }

    private void report(State state, List<ServiceEvent> changes) {
        emailAlerts.report(state, changes);
        List<ServiceEvent> good = changes.stream().filter(ServiceEvent::isServiceUp).toList();
        boolean all = good.size() <= NAMED_MAX;
        changes.stream()
                .filter(one -> all || !one.isServiceUp())
                .forEach(one -> context.log().log(one.level(), one.text()));
        if (!all) {
            context.log().info(good.size() + " virtual services are up");
        }
        changes.stream()
                .filter(one -> one.kind() == ServiceEvent.Kind.SERVICE)
                .forEach(commands::notifyCommands);
    }

    // --- files ---------------------------------------------------------------------------------

    private void onMaintenanceScan(Set<Endpoint> servers) {
        maintenanceScanned = true;
        report(tracker.maintained(servers));
    }

    private void reloaded(Map<String, DirectorFile> changed) {
        Map<String, DirectorFile> before = files;
        if (changed.equals(before)) {
            return;
        }
        files = changed;
        DirectorFile file = DirectorFile.merged(changed.values());
        report(State.RELOADING, tracker.reloaded(file));
        appliedOverrides = Map.of();
        applyOverrides();
        schedule.plan(now(), file);
        changed.forEach(
                (name, its) -> {
                    if (!its.equals(before.get(name))) {
                        context.log().info("reloaded " + name);
                        its.callback().ifPresent(c -> commands.run(c, List.of(name)));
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
        CompletableFuture<T> answer = new CompletableFuture<>();
        Runnable abandon = () -> answer.complete(afterShutdown);
        unanswered.add(abandon);
        var _ = answer.whenComplete((_, _) -> unanswered.remove(abandon));
        if (closed) {
            abandon.run();
        } else {
            events.add(() -> perform(work, answer));
        }
        return answer;
    }

    private <T> void perform(Supplier<CompletableFuture<T>> work, CompletableFuture<T> answer) {
        if (stopping) {
            // An activation would restore the rules that the shutdown removes.
            return;
        }
        try {
            var _ =
                    work.get()
                            .thenApply(answer::complete)
                            .exceptionally(answer::completeExceptionally);
        } catch (RuntimeException e) {
            answer.completeExceptionally(e);
        }
    }

    /** Switches to this configuration. */
    public void change(Map<String, DirectorFile> changed) {
        events.add(() -> reloaded(changed));
    }

    /**
     * Prepares for virtual IPs that may move here soon. Stale connections are flushed now: a flush
     * after the move could delete a new connection, whose next packet would go to another server.
     */
    public void prepare() {
        kernel.prepare();
    }

    /**
     * Activates a file whose virtual IPs are now on this node.
     *
     * @return the error, or empty on success
     */
    public CompletableFuture<Optional<String>> activate(String name) {
        return submitAsync(
                Optional.of("the load balancer has shut down"),
                () -> kernel.activate(name, files, tracker.shares()));
    }

    /** Deactivates a file whose virtual IPs are leaving this node. */
    public CompletableFuture<Optional<String>> deactivate(String name) {
        return submitAsync(
                Optional.empty(),
                () -> {
                    if (owned(name) && files.containsKey(name)) {
                        emailAlerts.stopped(context.name(), files.get(name).services());
                    }
                    return kernel.deactivate(name).thenApply(_ -> Optional.empty());
                });
    }

    public CompletableFuture<Boolean> owns(String name) {
        return submit(false, () -> owned(name));
    }

    private boolean owned(String name) {
        return kernel.snapshot().active().containsKey(name);
    }

    /**
     * Sets or clears an operator's weight override.
     *
     * @param server ADDRESS, or ADDRESS:PORT
     * @param override empty to restore the configured weight
     * @return the matching real servers
     */
    public CompletableFuture<List<String>> override(
            String server, Optional<WeightOverride> override) {
        return submit(
                List.of(),
                () -> {
                    List<Endpoint> matching =
                            servers().stream()
                                    .filter(
                                            it ->
                                                    it.toString().equals(server)
                                                            || Endpoint.shown(it.address())
                                                                    .equals(server))
                                    .toList();
                    List<String> names = matching.stream().map(Endpoint::toString).toList();
                    names.forEach(name -> overrides.set(name, override));
                    if (!names.isEmpty()) {
                        onOverridesChanged(names, "");
                        sendOverrides();
                    }
                    return names;
                });
    }

    /**
     * @param where a log suffix that names the node where the override was set; empty for this node
     */
    private void onOverridesChanged(List<String> servers, String where) {
        for (String server : servers) {
            String what = overrides.describe(now(), server);
            context.log().info(what + " by operator command" + where);
        }
        applyOverrides();
        disk.save(overrides, overrides.stateLines(now()));
    }

    /** Sends all weight overrides to the peers, which may not have them. */
    public void advertiseOverrides() {
        events.add(this::sendOverrides);
    }

    private void sendOverrides() {
        List<String> all = overrides.text(now());
        if (!all.isEmpty()) {
            context.sendOverrides().accept(all);
        }
    }

    /** Merges the weight overrides received from a peer. */
    public void receiveOverrides(String node, List<String> entries) {
        events.add(
                () -> {
                    List<String> changes = overrides.merge(now(), entries);
                    if (!changes.isEmpty()) {
                        onOverridesChanged(changes, " on " + node);
                    }
                });
    }

    /** Does not block; may be called on any thread. */
    public Summary summary() {
        List<TrafficDistribution> shares = published;
        DataPlane.Status status = kernel.snapshot().status();
        return new Summary(
                shares.size(),
                shares.stream()
                        .filter(share -> !share.served())
                        .map(share -> share.service().virtual().toString())
                        .toList(),
                status.error().or(() -> checks.problem().filter(_ -> unchecked)),
                problems(),
                status.notes());
    }

    /** May be called on any thread. */
    private List<String> problems() {
        List<String> problems = new ArrayList<>(kernel.snapshot().status().warnings());
        checks.problem().ifPresent(problems::add);
        stale.ifPresent(problems::add);
        return problems;
    }

    public CompletableFuture<DirectorView> view() {
        return submit(
                new DirectorView("", false, "", List.of(), List.of(), List.of(), List.of()),
                () -> {
                    List<DirectorView.File> all =
                            files.keySet().stream()
                                    .map(name -> new DirectorView.File(name, owned(name)))
                                    .toList();
                    return new DirectorView(
                            String.join(", ", files.keySet()),
                            all.stream().anyMatch(DirectorView.File::owner),
                            kernel.snapshot().status().error().orElse(""),
                            problems(),
                            kernel.snapshot().status().notes(),
                            all,
                            services());
                });
    }

    private List<DirectorView.Service> services() {
        List<DirectorView.Service> services = new ArrayList<>();
        for (TrafficDistribution share : tracker.shares()) {
            VirtualService service = share.service();
            Map<Endpoint, Integer> weights = new HashMap<>();
            share.members().forEach(it -> weights.putIfAbsent(it.endpoint(), it.weight()));
            services.add(
                    new DirectorView.Service(
                            service.virtual().toString(),
                            service.scheduler(),
                            share.served(),
                            share.fallback().map(VirtualService.Fallback::toString).orElse(""),
                            service.servers().stream()
                                    .map(
                                            s ->
                                                    server(
                                                            share,
                                                            s,
                                                            weights.getOrDefault(s.endpoint(), 0)))
                                    .toList()));
        }
        return services;
    }

    private DirectorView.Server server(TrafficDistribution share, RealServer server, int weight) {
        Optional<Streak> streak = tracker.streak(server);
        return new DirectorView.Server(
                server.endpoint().toString(),
                server.forward().word(),
                weight,
                isFull(share.service(), server) ? "full" : tracker.state(share.service(), server),
                Stream.of(
                                streak.map(s -> ServerHealthTracker.reason(s, server)),
                                tracker.agent(server).describe())
                        .flatMap(Optional::stream)
                        .collect(Collectors.joining("; ")),
                streak.map(s -> now().since(s.at()).toMillis()).orElse(-1L));
    }

    private boolean isFull(VirtualService service, RealServer server) {
        return kernel.snapshot()
                .status()
                .full()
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
        events.add(
                () -> {
                    stopping = true;
                    if (keepForwarding) {
                        ended.complete(null);
                    } else {
                        commands.end(tracker.up());
                        var _ = kernel.remove().thenAccept(_ -> ended.complete(null));
                    }
                });
        try {
            ended.get(10, TimeUnit.SECONDS);
        } catch (InterruptedException _) {
            Thread.currentThread().interrupt();
        } catch (java.util.concurrent.ExecutionException
                | java.util.concurrent.TimeoutException e) {
            context.log().warn("the load balancer did not shut down cleanly: " + e);
        }
        commands.close();
        emailAlerts.close();
        probes.close();
        checks.close();
        kernel.close();
        disk.close();
        closed = true;
        unanswered.forEach(Runnable::run);
    }

    @Override
    public void close() {
        shutDown(false);
    }
}
