package heartbeat4j.fencing;

import static java.util.stream.Collectors.joining;

import heartbeat4j.config.model.AgentInterface;
import heartbeat4j.config.model.FenceMethod;
import heartbeat4j.control.ControlAnswer;
import heartbeat4j.control.ControlRequest;
import heartbeat4j.control.status.HelperStatus;
import heartbeat4j.control.status.PendingFence;
import heartbeat4j.control.status.StatusDocument;
import heartbeat4j.core.Generation;
import heartbeat4j.core.Moment;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.Notice;
import heartbeat4j.core.membership.Peer;
import heartbeat4j.core.status.Status;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.FenceId;
import heartbeat4j.core.step.FenceResult;
import heartbeat4j.core.step.FenceResult.Verdict;
import heartbeat4j.log.Log;
import heartbeat4j.runtime.DaemonContext;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Fences nodes with the device configured in ha.cf, and tests that device every hour. Called on the
 * event loop's thread.
 */
public final class Fencer implements AutoCloseable {
    private static final Duration CHECK_INTERVAL = Duration.ofHours(1);
    private static final Duration CHECK_TIMEOUT = Duration.ofMinutes(1);

    private final DaemonContext context;
    private final StonithCommand command;
    private final FenceScript script;
    private final FenceAgent agent;
    // The error of the last device test; empty if it passed.
    private final AtomicReference<String> lastError = new AtomicReference<>("");
    private Optional<Thread> monitorThread = Optional.empty();

    /** The nodes that were off according to the last test of their agent. */
    private final Map<NodeName, OffReport> reportedOff = new HashMap<>();

    /** When an agent reported a node as off, and the node's generation at that time. */
    private record OffReport(Generation generation, Moment at) {}

    public Fencer(
            DaemonContext context,
            Path workingDirectory,
            Path runDirectory,
            Function<Path, Optional<AgentInterface>> metadataParser) {
        this.context = context;
        this.command = new StonithCommand(workingDirectory, runDirectory.resolve("stonith"));
        this.script = new FenceScript(workingDirectory, runDirectory.resolve("fence"));
        this.agent =
                new FenceAgent(
                        workingDirectory, runDirectory.resolve("fence-agent"), metadataParser);
    }

    private Optional<FenceMethod> configuredMethod() {
        return context.configuration().fencing().method();
    }

    private static StonithCommand.Device toStonithDevice(FenceMethod.Stonith stonith) {
        return new StonithCommand.Device(
                stonith.type(), stonith.file().map(Path::of), stonith.parameters());
    }

    private Optional<FenceAgent.Request> agentRequest(
            FenceMethod.Agents agents, NodeName node, Duration limit) {
        Map<String, String> environment = context.scriptEnvironment().forResources();
        return Optional.ofNullable(agents.byNode().get(node))
                .map(call -> new FenceAgent.Request(node, call, environment, limit));
    }

    private static FenceResult noAgentResult(NodeName node) {
        return new FenceResult(Verdict.BAD_HOST, "ha.cf has no fence_agent line for " + node);
    }

    /** Starts a fencing attempt; the result goes to the engine. */
    public void fence(Action.Fence action) {
        Optional<FenceMethod> method = configuredMethod();
        if (method.isEmpty()) {
            // A reload has removed the device in the meantime.
            reportResult(action, new FenceResult(Verdict.BAD, "no fence device is configured"));
            return;
        }
        switch (method.get()) {
            case FenceMethod.Stonith stonith ->
                    command.fence(
                            action.attempt(),
                            toStonithDevice(stonith),
                            action.node(),
                            context.scriptEnvironment().forResources(),
                            action.limit(),
                            result -> reportResult(action, result));
            case FenceMethod.Command fenceCommand ->
                    script.fence(
                            action.attempt(),
                            Path.of(fenceCommand.path()),
                            action.node(),
                            action.reason(),
                            context.scriptEnvironment().forResources(),
                            action.limit(),
                            result -> reportResult(action, result));
            case FenceMethod.Agents agents -> fenceWithAgent(agents, action);
        }
    }

    private void fenceWithAgent(FenceMethod.Agents agents, Action.Fence action) {
        agentRequest(agents, action.node(), action.limit())
                .ifPresentOrElse(
                        it ->
                                agent.fence(
                                        action.attempt(),
                                        it,
                                        result -> reportResult(action, result)),
                        () -> reportResult(action, noAgentResult(action.node())));
    }

    private void reportResult(Action.Fence action, FenceResult result) {
        if (result.verdict() == Verdict.OK) {
            context.log(Notice.Level.INFO, "node %s now reset.".formatted(action.node()));
        }
        context.eventLoop()
                .postWithoutBlocking(
                        engine -> engine.onFenceFinished(context.now(), action.attempt(), result));
    }

    public void cancel(FenceId attempt) {
        command.cancel(attempt);
        script.cancel(attempt);
        agent.cancel(attempt);
    }

    // ---- device tests ----

    /** Tests the device, if there is one, now and every hour; called again after a change. */
    public void startPeriodicDeviceTests() {
        monitorThread.ifPresent(Thread::interrupt);
        lastError.set("");
        reportedOff.clear();
        monitorThread =
                configuredMethod()
                        .map(
                                method ->
                                        Thread.ofPlatform()
                                                .daemon()
                                                .start(() -> testDevicePeriodically(method)));
    }

    private void testDevicePeriodically(FenceMethod device) {
        try {
            while (true) {
                testDeviceAndRecord(device);
                Thread.sleep(CHECK_INTERVAL);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void testDeviceAndRecord(FenceMethod method) {
        if (method instanceof FenceMethod.Stonith(String type, _, _)) {
            context.log(Notice.Level.INFO, "Checking status of STONITH device [" + type + "]");
        }
        testDevice(
                method,
                peersWithFenceAgent(method),
                CHECK_TIMEOUT,
                result -> recordTestResult(method, result));
    }

    /** The nodes that have a device of their own, without this one. */
    private List<NodeName> peersWithFenceAgent(FenceMethod method) {
        NodeName self = context.configuration().self();
        return method instanceof FenceMethod.Agents agents
                ? agents.byNode().keySet().stream().filter(it -> !it.equals(self)).toList()
                : List.of();
    }

    /** Tests the device for these nodes without fencing; the result is delivered once. */
    private void testDevice(
            FenceMethod method,
            List<NodeName> nodes,
            Duration limit,
            Consumer<FenceResult> whenDone) {
        switch (method) {
            case FenceMethod.Stonith stonith ->
                    command.testDevice(
                            toStonithDevice(stonith),
                            context.scriptEnvironment().forResources(),
                            limit,
                            whenDone);
            case FenceMethod.Command fenceCommand ->
                    whenDone.accept(FenceScript.checkPermissions(Path.of(fenceCommand.path())));
            case FenceMethod.Agents agents -> testAgents(agents, nodes, limit, whenDone);
        }
    }

    /** Checks one device after the other, up to the first that fails. */
    private void testAgents(
            FenceMethod.Agents agents,
            List<NodeName> nodes,
            Duration limit,
            Consumer<FenceResult> whenDone) {
        if (nodes.isEmpty()) {
            whenDone.accept(new FenceResult(Verdict.OK, ""));
            return;
        }
        NodeName node = nodes.getFirst();
        Consumer<FenceResult> next =
                result -> {
                    context.eventLoop()
                            .postWithoutBlocking(
                                    engine ->
                                            recordReportedPowerState(
                                                    node, result, engine.status(context.now())));
                    if (result.verdict() != Verdict.OK) {
                        String reason = "for %s: %s".formatted(node, result.reason());
                        whenDone.accept(new FenceResult(result.verdict(), reason));
                    } else if (nodes.size() == 1) {
                        whenDone.accept(result);
                    } else {
                        testAgents(agents, nodes.subList(1, nodes.size()), limit, whenDone);
                    }
                };
        agentRequest(agents, node, limit)
                .ifPresentOrElse(
                        it -> agent.testDevice(it, next),
                        () -> whenDone.accept(noAgentResult(node)));
    }

    private void recordReportedPowerState(NodeName node, FenceResult test, Status status) {
        reportedOff.remove(node);
        if (test.verdict() != Verdict.OK || test.reason().isEmpty()) {
            return;
        }
        for (Status.Node peer : status.nodes()) {
            if (peer.name().equals(node)) {
                reportedOff.put(node, new OffReport(peer.generation(), context.now()));
            }
        }
    }

    private void recordTestResult(FenceMethod method, FenceResult result) {
        lastError.set(result.verdict() == Verdict.OK ? "" : result.reason());
        if (result.verdict() != Verdict.OK) {
            Log.write(
                    new Notice(Notice.Level.ERROR, deviceFailureMessage(method), result.reason()));
        }
    }

    private static String deviceFailureMessage(FenceMethod method) {
        return switch (method) {
            case FenceMethod.Stonith _, FenceMethod.Agents _ ->
                    "STONITH device " + method.device() + " not operational!";
            case FenceMethod.Command _ -> method.name() + " cannot be run!";
        };
    }

    /**
     * Describes what fencing the node would do, without doing it.
     *
     * @param advice whether the node would be fenced automatically now
     */
    public void dryRun(NodeName node, String advice, Consumer<ControlAnswer> reply) {
        Optional<FenceMethod> method = configuredMethod();
        if (method.isEmpty()) {
            reply.accept(new ControlAnswer.Refused(advice));
            return;
        }
        String command = "would run   " + describeCommand(method.get(), node);
        String allowed = "automatic   " + advice;
        testDevice(
                method.get(),
                List.of(node),
                ControlRequest.Fence.DRY_RUN_TIMEOUT,
                result ->
                        reply.accept(
                                ControlAnswer.Ok.of(
                                        command,
                                        describeTestResult(method.get(), result),
                                        allowed)));
    }

    /** Describes the command without its parameters, which may contain a password. */
    private static String describeCommand(FenceMethod method, NodeName node) {
        return switch (method) {
            case FenceMethod.Stonith(String type, Optional<String> file, _) ->
                    "stonith -t %s -F %s -T reset %s"
                            .formatted(type, file.orElse("PARAMETERS-OF-HA.CF"), node);
            case FenceMethod.Command fenceCommand ->
                    "%s %s REASON, timeout %d s"
                            .formatted(fenceCommand.path(), node, fenceCommand.limit().toSeconds());
            case FenceMethod.Agents agents ->
                    "%s, timeout %d s"
                            .formatted(
                                    Optional.ofNullable(agents.byNode().get(node))
                                            .map(FenceMethod.AgentCall::agent)
                                            .orElse("nothing"),
                                    agents.limit().toSeconds());
        };
    }

    private static String describeTestResult(FenceMethod method, FenceResult result) {
        if (result.verdict() != Verdict.OK) {
            return "device      " + result.reason();
        }
        return switch (method) {
            case FenceMethod.Agents _ when !result.reason().isEmpty() ->
                    "device      responds, but %s; if it is running, correct plug= or ip="
                            .formatted(result.reason());
            case FenceMethod.Stonith _, FenceMethod.Agents _ -> "device      responds";
            case FenceMethod.Command _ -> "script      is executable (not run)";
        };
    }

    /** The row for {@code ha status}; empty without a device. */
    public Optional<StatusDocument.Helper> statusRow(List<Status.Fence> pending, List<Peer> peers) {
        return configuredMethod().map(method -> statusRow(method, pending, peers));
    }

    private StatusDocument.Helper statusRow(
            FenceMethod method, List<Status.Fence> pending, List<Peer> peers) {
        String name = method.name();
        if (!pending.isEmpty()) {
            String nodes = pending.stream().map(it -> it.node().text()).collect(joining(", "));
            String details = pending.stream().map(Fencer::describePending).collect(joining("; "));
            return new StatusDocument.Helper(name, HelperStatus.resetting(nodes), details, true);
        }
        Optional<String> unsafeReason =
                agentRefusalReason(method).or(() -> wrongMachineWarning(peers));
        if (unsafeReason.isPresent()) {
            return new StatusDocument.Helper(name, HelperStatus.UNSAFE, unsafeReason.get(), true);
        }
        String error = lastError.get();
        return error.isEmpty()
                ? new StatusDocument.Helper(name, HelperStatus.READY, "", false)
                : new StatusDocument.Helper(name, HelperStatus.NOT_OPERATIONAL, error, true);
    }

    private Optional<String> agentRefusalReason(FenceMethod method) {
        if (!(method instanceof FenceMethod.Agents agents)) {
            return Optional.empty();
        }
        return agents.byNode().entrySet().stream()
                .flatMap(it -> agent.refusalReason(it.getKey(), it.getValue()).stream())
                .findFirst();
    }

    /** A daemon that keeps sending heartbeats does not run on the machine that is off. */
    private Optional<String> wrongMachineWarning(List<Peer> peers) {
        for (Peer node : peers) {
            OffReport report = reportedOff.get(node.name());
            if (report == null || !report.generation().equals(node.generation())) {
                continue;
            }
            // Heartbeats that were delayed on the way prove nothing.
            Duration since =
                    context.now()
                            .since(report.at())
                            .minus(context.configuration().timing().deadtime());
            if (node.hasBeenSeen()
                    && context.now().since(node.lastHeartbeatAt()).compareTo(since) < 0) {
                return Optional.of(
                        "it reports %s as off, but that node is running; correct plug= or ip="
                                .formatted(node.name()));
            }
        }
        return Optional.empty();
    }

    private static String describePending(Status.Fence fence) {
        return "%s; takeover is blocked. If %s is definitely off: ha fence-confirm %s"
                .formatted(PendingFence.of(fence).describe(), fence.node(), fence.node());
    }

    @Override
    public void close() {
        monitorThread.ifPresent(Thread::interrupt);
        command.cancelAll();
        script.cancelAll();
        agent.cancelAll();
    }
}
