package heartbeat4j.daemon.fencing;

import static java.util.stream.Collectors.joining;

import heartbeat4j.config.model.AgentInterface;
import heartbeat4j.config.model.FenceMethod;
import heartbeat4j.daemon.control.ControlAnswer;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.fencing.DeviceTestResults.Source;
import heartbeat4j.daemon.runtime.DaemonContext;
import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.log.Log;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.membership.Peer;
import heartbeat4j.protocol.model.Durations;
import heartbeat4j.protocol.model.Generation;
import heartbeat4j.protocol.model.Moment;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.Notice;
import heartbeat4j.protocol.model.status.HelperStatus;
import heartbeat4j.protocol.model.status.OpenEnum;
import heartbeat4j.protocol.model.status.Status;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusProblem.Code;
import heartbeat4j.protocol.model.step.Action;
import heartbeat4j.protocol.model.step.FenceId;
import heartbeat4j.protocol.model.step.FenceResult;
import heartbeat4j.protocol.model.step.FenceResult.Verdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Fences nodes with the device configured in ha.cf, and tests that device regularly. Called on the
 * event loop's thread.
 */
public final class Fencer implements AutoCloseable {
  private static final Duration CHECK_INTERVAL = Duration.ofHours(1);

  /** A failed test is repeated after this time, which doubles up to the regular interval. */
  private static final Duration FIRST_RETRY = Duration.ofMinutes(1);

  private static final Duration CHECK_TIMEOUT = Duration.ofMinutes(1);

  private final DaemonContext context;
  private final StonithCommand command;
  private final FenceScript script;
  private final FenceAgent agent;
  private final TestListener listener;
  private final DeviceTestResults results = new DeviceTestResults();

  /** The running attempts that have not been cancelled; only their failure is the device's. */
  private final Set<FenceId> attempts = new HashSet<>();

  private Optional<Thread> monitorThread = Optional.empty();

  /** Set by {@link #close}, which kills the running tests; their failure means nothing. */
  private volatile boolean closed;

  /** Receives the result of each device test, on the event loop's thread. */
  public interface TestListener {
    /** The node is absent if the test covers a device for all nodes. */
    void onTested(Optional<NodeName> node, FenceResult result);
  }

  /** The nodes that were off according to the last test of their agent. */
  private final Map<NodeName, OffReport> reportedOff = new HashMap<>();

  /** When an agent reported a node as off, and the node's generation at that time. */
  private record OffReport(Generation generation, Moment at) {}

  public Fencer(
      DaemonContext context,
      Path workingDirectory,
      Path runDirectory,
      Function<Path, Optional<AgentInterface>> metadataParser,
      TestListener listener) {
    this.context = context;
    this.listener = listener;
    this.command = new StonithCommand(workingDirectory, runDirectory.resolve("stonith"));
    this.script = new FenceScript(workingDirectory, runDirectory.resolve("fence"));
    this.agent =
        new FenceAgent(workingDirectory, runDirectory.resolve("fence-agent"), metadataParser);
  }

  private Optional<FenceMethod> configuredMethod() {
    return context.configuration().fencing().method();
  }

  private static StonithCommand.Device toStonithDevice(FenceMethod.Stonith stonith) {
    return new StonithCommand.Device(
        stonith.type(), stonith.file().map(ByteText::toPath), stonith.parameters());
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
    attempts.add(action.attempt());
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
              ByteText.toPath(fenceCommand.path()),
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
            it -> agent.fence(action.attempt(), it, result -> reportResult(action, result)),
            () -> reportResult(action, noAgentResult(action.node())));
  }

  private void reportResult(Action.Fence action, FenceResult result) {
    if (result.verdict() == Verdict.OK) {
      context.log(Notice.Level.INFO, "node %s now reset.".formatted(action.node()));
    }
    context
        .eventLoop()
        .postWithoutBlocking(engine -> {
          recordAttempt(action, result);
          engine.onFenceFinished(context.now(), action.attempt(), result);
        });
  }

  private void recordAttempt(Action.Fence action, FenceResult result) {
    if (attempts.remove(action.attempt()) && configuredMethod().isPresent()) {
      FenceMethod method = configuredMethod().get();
      boolean provesDeviceOfAll =
          result.verdict() == Verdict.OK && !(method instanceof FenceMethod.Agents);
      results.record(
          results.nextSequence(),
          Source.ATTEMPT,
          provesDeviceOfAll ? coveredNodes(method) : List.of(action.node()),
          errorOf(result).map(it -> "fencing of %s failed: %s".formatted(action.node(), it)));
    }
  }

  private static Optional<String> errorOf(FenceResult result) {
    return result.verdict() == Verdict.OK ? Optional.empty() : Optional.of(result.reason());
  }

  public void cancel(FenceId attempt) {
    attempts.remove(attempt);
    command.cancel(attempt);
    script.cancel(attempt);
    agent.cancel(attempt);
  }

  // ---- device tests ----

  /** Tests the device, if there is one, now and every hour; called again after each reload. */
  public void startPeriodicDeviceTests() {
    monitorThread.ifPresent(Thread::interrupt);
    monitorThread =
        configuredMethod()
            .map(method -> Threads.restarting(() -> testDevicePeriodically(method)))
            .map(loop -> Threads.start("fence device test", loop));
  }

  /** Called once, when the daemon starts. */
  public void watchAbsentPeer() {
    new AbsentPeerWatch(context, this::askWhetherOff).start();
  }

  /** Only a fence agent can tell. */
  private void askWhetherOff(NodeName node, Consumer<Boolean> answer) {
    configuredMethod()
        .filter(it -> it instanceof FenceMethod.Agents && !closed)
        .ifPresentOrElse(
            it ->
                testAndRecord(
                    it,
                    node,
                    Source.PERIODIC_TEST,
                    CHECK_TIMEOUT,
                    _ -> answer.accept(reportedOff.containsKey(node))),
            () -> answer.accept(false));
  }

  /** Forgets what the agents have reported, because a line may now select another machine. */
  public void onDeviceChanged() {
    reportedOff.clear();
  }

  private void testDevicePeriodically(FenceMethod method) {
    try {
      Duration retry = FIRST_RETRY;
      for (Source source = Source.REQUESTED_TEST; ; source = Source.PERIODIC_TEST) {
        boolean passed = testAllDevices(method, source);
        Thread.sleep(passed ? CHECK_INTERVAL : retry);
        retry = passed ? FIRST_RETRY : Durations.shorter(retry.plus(retry), CHECK_INTERVAL);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Tests one device after the other, because several nodes may share a power switch. */
  private boolean testAllDevices(FenceMethod method, Source source) throws InterruptedException {
    if (method instanceof FenceMethod.Stonith(String type, _, _)) {
      context.log(Notice.Level.INFO, "Checking status of STONITH device [" + type + "]");
    }
    List<NodeName> nodes = coveredNodes(method);
    boolean passed = true;
    for (NodeName node : method instanceof FenceMethod.Agents ? nodes : nodes.subList(0, 1)) {
      BlockingQueue<FenceResult> done = new ArrayBlockingQueue<>(1);
      testAndRecord(method, node, source, CHECK_TIMEOUT, done::add);
      passed &= done.take().verdict() == Verdict.OK;
    }
    return passed;
  }

  /** The nodes on which a result says something; this node's own agent is of no use here. */
  private List<NodeName> coveredNodes(FenceMethod method) {
    return method instanceof FenceMethod.Agents agents
        ? context.configuration().peers().stream().filter(agents.byNode()::containsKey).toList()
        : context.configuration().nodes();
  }

  /**
   * Tests the device without fencing; may be called on any thread.
   *
   * @param node selects the agent; the other kinds have one device for all nodes
   * @param whenDone called once, on the event loop's thread, when the status shows the result
   */
  private void testAndRecord(
      FenceMethod method,
      NodeName node,
      Source source,
      Duration limit,
      Consumer<FenceResult> whenDone) {
    long sequence = results.nextSequence();
    Consumer<FenceResult> done =
        result ->
            context
                .eventLoop()
                .postWithoutBlocking(engine -> {
                  if (!closed && configuredMethod().equals(Optional.of(method))) {
                    recordTest(method, node, sequence, source, result);
                    recordReportedPowerState(node, result, engine.peers());
                  }
                  whenDone.accept(result);
                });
    switch (method) {
      case FenceMethod.Stonith stonith ->
          command.testDevice(
              toStonithDevice(stonith), context.scriptEnvironment().forResources(), limit, done);
      case FenceMethod.Command fenceCommand ->
          done.accept(FenceScript.checkPermissions(ByteText.toPath(fenceCommand.path())));
      case FenceMethod.Agents agents ->
          agentRequest(agents, node, limit)
              .ifPresentOrElse(
                  it -> agent.testDevice(it, done), () -> done.accept(noAgentResult(node)));
    }
  }

  private void recordTest(
      FenceMethod method, NodeName node, long sequence, Source source, FenceResult result) {
    Optional<NodeName> tested = Optional.of(node).filter(_ -> method instanceof FenceMethod.Agents);
    Optional<String> error =
        errorOf(result).map(it -> tested.isPresent() ? "for %s: %s".formatted(node, it) : it);
    results.record(
        sequence, source, tested.map(List::of).orElseGet(() -> coveredNodes(method)), error);
    error.ifPresent(
        it -> Log.write(new Notice(Notice.Level.ERROR, deviceFailureMessage(method), it)));
    listener.onTested(tested, result);
  }

  private void recordReportedPowerState(NodeName node, FenceResult test, List<Peer> peers) {
    reportedOff.remove(node);
    if (test.verdict() != Verdict.OK || test.reason().isEmpty()) {
      return;
    }
    for (Peer peer : peers) {
      if (peer.name().equals(node)) {
        reportedOff.put(node, new OffReport(peer.generation(), context.now()));
      }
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
   * Tests the device, and describes what fencing the node would do without doing it.
   *
   * @param advice whether the node would be fenced automatically now
   */
  public void dryRun(NodeName node, String advice, Consumer<ControlAnswer> reply) {
    Optional<FenceMethod> method = configuredMethod();
    if (method.isEmpty()) {
      reply.accept(new ControlAnswer.Refused(advice));
      return;
    }

    testAndRecord(
        method.get(),
        node,
        Source.REQUESTED_TEST,
        ControlRequest.Fence.DRY_RUN_TIMEOUT,
        result -> reply.accept(dryRunAnswer(method.get(), node, result, advice)));
  }

  private static ControlAnswer dryRunAnswer(
      FenceMethod method, NodeName node, FenceResult result, String advice) {
    if (result.verdict() != Verdict.OK) {
      return new ControlAnswer.Failed(
          "the test of %s for %s failed: %s".formatted(method.name(), node, result.reason()));
    }
    return ControlAnswer.Ok.of(
        "would run   " + describeCommand(method, node),
        describePassedTest(method, result),
        "automatic   " + advice);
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

  private static String describePassedTest(FenceMethod method, FenceResult result) {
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
      var state = new OpenEnum<HelperStatus>(Optional.empty(), "resetting " + nodes);
      return new StatusDocument.Helper(name, state, details, true, Optional.empty());
    }
    Optional<String> unsafeReason = agentRefusalReason(method).or(() -> wrongMachineWarning(peers));
    if (unsafeReason.isPresent()) {
      return StatusDocument.Helper.failed(
          Code.FENCE_DEVICE_FAILED, name, HelperStatus.UNSAFE, unsafeReason.get());
    }
    String error = results.firstError(coveredNodes(method)).orElse("");
    return error.isEmpty()
        ? StatusDocument.Helper.healthy(name, HelperStatus.READY, "")
        : StatusDocument.Helper.failed(
            Code.FENCE_DEVICE_FAILED, name, HelperStatus.NOT_OPERATIONAL, error);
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
          context.now().since(report.at()).minus(context.configuration().timing().deadtime());
      if (node.hasBeenSeen() && context.now().since(node.lastHeartbeatAt()).compareTo(since) < 0) {
        return Optional.of(
            "it reports %s as off, but that node is running; correct plug= or ip="
                .formatted(node.name()));
      }
    }
    return Optional.empty();
  }

  private static String describePending(Status.Fence fence) {
    return "%s; takeover is blocked. If %s is definitely off: ha fence-confirm %s"
        .formatted(fence.describe(), fence.node(), fence.node());
  }

  @Override
  public void close() {
    closed = true;
    monitorThread.ifPresent(Thread::interrupt);
    command.cancelAll();
    script.cancelAll();
    agent.cancelAll();
  }
}
