package heartbeat4j.fencing;

import static java.util.stream.Collectors.joining;

import heartbeat4j.config.model.FenceMethod;
import heartbeat4j.control.ControlAnswer;
import heartbeat4j.control.ControlRequest;
import heartbeat4j.control.status.PendingFence;
import heartbeat4j.control.status.StatusDocument;
import heartbeat4j.core.NodeName;
import heartbeat4j.core.Notice;
import heartbeat4j.core.status.Status;
import heartbeat4j.core.step.Action;
import heartbeat4j.core.step.FenceId;
import heartbeat4j.core.step.FenceResult;
import heartbeat4j.core.step.FenceResult.Verdict;
import heartbeat4j.log.Log;
import heartbeat4j.runtime.DaemonContext;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;

/**
 * Fences nodes with the device configured in ha.cf, and tests that device every hour. Called on the
 * event loop's thread.
 */
public final class Fencer implements AutoCloseable {
    private static final Duration CHECK_EVERY = Duration.ofHours(1);
    private static final Duration CHECK_LIMIT = Duration.ofMinutes(1);

    private final DaemonContext context;
    private final StonithCommand command;
    private final FenceScript script;
    private final FenceAgent agent;
    // The error of the last device test; empty if it passed.
    private final AtomicReference<String> complaint = new AtomicReference<>("");
    private Optional<Thread> checks = Optional.empty();

    public Fencer(DaemonContext context, Path workingDirectory, Path run) {
        this.context = context;
        this.command = new StonithCommand(workingDirectory, run.resolve("stonith"));
        this.script = new FenceScript(workingDirectory, run.resolve("fence"));
        this.agent = new FenceAgent(workingDirectory, run.resolve("fence-agent"));
    }

    private Optional<FenceMethod> means() {
        return context.configuration().fencing().means();
    }

    private static StonithCommand.Device device(FenceMethod.Stonith stonith) {
        return new StonithCommand.Device(
                stonith.type(), stonith.file().map(Path::of), stonith.parameters());
    }

    private static Optional<FenceAgent.Device> device(FenceMethod.Agents agents, NodeName node) {
        return Optional.ofNullable(agents.byNode().get(node))
                .map(it -> new FenceAgent.Device(Path.of(it.agent()), it.options(), it.secrets()));
    }

    private static FenceResult noAgent(NodeName node) {
        return new FenceResult(Verdict.BAD_HOST, "ha.cf has no fence_agent line for " + node);
    }

    /** Starts a fencing attempt; the result goes to the engine. */
    public void reset(Action.Fence order) {
        Optional<FenceMethod> means = means();
        if (means.isEmpty()) {
            // A reload has removed the device in the meantime.
            answer(order, new FenceResult(Verdict.BAD, "no fence device is configured"));
            return;
        }
        switch (means.get()) {
            case FenceMethod.Stonith stonith ->
                    command.reset(
                            order.attempt(),
                            device(stonith),
                            order.node(),
                            context.environment().forResources(),
                            order.limit(),
                            result -> answer(order, result));
            case FenceMethod.Command own ->
                    script.reset(
                            order.attempt(),
                            Path.of(own.path()),
                            order.node(),
                            order.reason(),
                            context.environment().forResources(),
                            order.limit(),
                            result -> answer(order, result));
            case FenceMethod.Agents agents -> fence(agents, order);
        }
    }

    private void fence(FenceMethod.Agents agents, Action.Fence order) {
        Optional<FenceAgent.Device> device = device(agents, order.node());
        if (device.isEmpty()) {
            answer(order, noAgent(order.node()));
            return;
        }
        agent.fence(
                order.attempt(),
                device.get(),
                context.environment().forResources(),
                order.limit(),
                result -> answer(order, result));
    }

    private void answer(Action.Fence order, FenceResult result) {
        if (result.verdict() == Verdict.OK) {
            context.say(Notice.Level.INFO, "node %s now reset.".formatted(order.node()));
        }
        context.loop()
                .later(engine -> engine.fenceFinished(context.now(), order.attempt(), result));
    }

    public void end(FenceId attempt) {
        command.end(attempt);
        script.end(attempt);
        agent.end(attempt);
    }

    // ---- device tests ----

    /** Tests the device, if there is one, now and every hour; called again after a change. */
    public void watch() {
        checks.ifPresent(Thread::interrupt);
        complaint.set("");
        checks =
                means().map(known -> Thread.ofPlatform().daemon().start(() -> checkForEver(known)));
    }

    private void checkForEver(FenceMethod device) {
        try {
            while (true) {
                check(device);
                Thread.sleep(CHECK_EVERY);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void check(FenceMethod means) {
        if (means instanceof FenceMethod.Stonith(String type, _, _)) {
            context.say(Notice.Level.INFO, "Checking status of STONITH device [" + type + "]");
        }
        look(means, peers(means), CHECK_LIMIT, result -> checked(means, result));
    }

    /** The nodes that have a device of their own, without this one. */
    private List<NodeName> peers(FenceMethod means) {
        NodeName self = context.configuration().self();
        return means instanceof FenceMethod.Agents agents
                ? agents.byNode().keySet().stream().filter(it -> !it.equals(self)).toList()
                : List.of();
    }

    /** Tests the device for these nodes without fencing; the result is delivered once. */
    private void look(
            FenceMethod means,
            List<NodeName> nodes,
            Duration limit,
            Consumer<FenceResult> whenDone) {
        switch (means) {
            case FenceMethod.Stonith stonith ->
                    command.status(
                            device(stonith), context.environment().forResources(), limit, whenDone);
            case FenceMethod.Command own -> whenDone.accept(FenceScript.look(Path.of(own.path())));
            case FenceMethod.Agents agents -> monitor(agents, nodes, limit, whenDone);
        }
    }

    /** Checks one device after the other, up to the first that fails. */
    private void monitor(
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
                    if (result.verdict() == Verdict.OK) {
                        monitor(agents, nodes.subList(1, nodes.size()), limit, whenDone);
                    } else {
                        String reason = "for %s: %s".formatted(node, result.reason());
                        whenDone.accept(new FenceResult(result.verdict(), reason));
                    }
                };
        device(agents, node)
                .ifPresentOrElse(
                        it -> agent.monitor(it, context.environment().forResources(), limit, next),
                        () -> whenDone.accept(noAgent(node)));
    }

    private void checked(FenceMethod means, FenceResult result) {
        complaint.set(result.reason());
        if (result.verdict() != Verdict.OK) {
            Log.write(new Notice(Notice.Level.ERROR, complaintAbout(means), result.reason()));
        }
    }

    private static String complaintAbout(FenceMethod means) {
        return switch (means) {
            case FenceMethod.Stonith _, FenceMethod.Agents _ ->
                    "STONITH device " + means.device() + " not operational!";
            case FenceMethod.Command _ -> means.name() + " cannot be run!";
        };
    }

    /**
     * Describes what fencing the node would do, without doing it.
     *
     * @param advice whether the node would be fenced automatically now
     */
    public void rehearse(NodeName node, String advice, Consumer<ControlAnswer> reply) {
        Optional<FenceMethod> means = means();
        if (means.isEmpty()) {
            reply.accept(new ControlAnswer.Refused(advice));
            return;
        }
        String command = "would run   " + commandLine(means.get(), node);
        String allowed = "automatic   " + advice;
        look(
                means.get(),
                List.of(node),
                ControlRequest.Fence.DRY_RUN_TIMEOUT,
                result ->
                        reply.accept(
                                ControlAnswer.Ok.of(
                                        command, answers(means.get(), result), allowed)));
    }

    /** Describes the command without its parameters, which may contain a password. */
    private static String commandLine(FenceMethod means, NodeName node) {
        return switch (means) {
            case FenceMethod.Stonith(String type, Optional<String> file, _) ->
                    "stonith -t %s -F %s -T reset %s"
                            .formatted(type, file.orElse("PARAMETERS-OF-HA.CF"), node);
            case FenceMethod.Command own ->
                    "%s %s REASON, timeout %d s"
                            .formatted(own.path(), node, own.limit().toSeconds());
            case FenceMethod.Agents agents ->
                    "%s, timeout %d s"
                            .formatted(
                                    device(agents, node)
                                            .map(it -> it.agent().toString())
                                            .orElse("nothing"),
                                    agents.limit().toSeconds());
        };
    }

    private static String answers(FenceMethod means, FenceResult result) {
        if (result.verdict() != Verdict.OK) {
            return "device      " + result.reason();
        }
        return switch (means) {
            case FenceMethod.Stonith _, FenceMethod.Agents _ -> "device      responds";
            case FenceMethod.Command _ -> "script      is executable (not run)";
        };
    }

    /** The row for {@code ha status}; empty without a device. */
    public Optional<StatusDocument.Helper> view(List<Status.Fence> resets) {
        return means().map(known -> view(known.name(), resets));
    }

    private StatusDocument.Helper view(String name, List<Status.Fence> resets) {
        if (!resets.isEmpty()) {
            String nodes = resets.stream().map(it -> it.node().text()).collect(joining(", "));
            String how = resets.stream().map(Fencer::explanation).collect(joining("; "));
            return new StatusDocument.Helper(name, "resetting " + nodes, how, true);
        }
        String wrong = complaint.get();
        return wrong.isEmpty()
                ? new StatusDocument.Helper(name, "ready", "", false)
                : new StatusDocument.Helper(name, "not operational", wrong, true);
    }

    private static String explanation(Status.Fence reset) {
        return "%s; takeover is blocked. If %s is definitely off: ha fence-confirm %s"
                .formatted(PendingFence.of(reset).words(), reset.node(), reset.node());
    }

    @Override
    public void close() {
        checks.ifPresent(Thread::interrupt);
        command.endAll();
        script.endAll();
        agent.endAll();
    }
}
