package heartbeat4j.daemon.fencing;

import heartbeat4j.config.model.AgentInterface;
import heartbeat4j.config.model.FenceAgentApi;
import heartbeat4j.config.model.FenceMethod.AgentCall;
import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.Libc;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.ScriptText;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.step.FenceId;
import heartbeat4j.protocol.model.step.FenceResult;
import heartbeat4j.protocol.model.step.FenceResult.Verdict;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** Runs a standard fence agent, such as fence_ipmilan, with its options on standard input. */
final class FenceAgent {
  private static final Path SHELL = Path.of("/bin/sh");

  /**
   * The file is removed first, so it does not outlive a daemon that is killed. It is therefore
   * missing when the runner repeats an agent that could not create a process.
   */
  private static final String WITH_INPUT =
      "[ -e \"$1\" ] || { echo 'the agent could not create a process'; exit 1; }; "
          + "exec <\"$1\" 2>&1 && rm -f \"$1\" && exec \"$0\"";

  /**
   * The request is also on standard input, so that an agent that ignores arguments does not run its
   * default action. The answer goes to a file, because a result has only the end of the output.
   */
  private static final String METADATA = "echo action=metadata | \"$0\" -o metadata >\"$1\"";

  /** The exit code of status and monitor when the device responds and the node is off. */
  private static final int OFF = 2;

  private static final int KILLED = 128 + Libc.SIGKILL;

  private final FenceRunner runner;
  private final Path directory;
  private final Function<Path, Optional<AgentInterface>> metadataParser;

  /** By the agent's path. Each test refreshes it, so fencing rarely has to wait for it. */
  private final Map<String, AgentInterface> metadata = new ConcurrentHashMap<>();

  /** The attempts that may still run the agent; guarded by this object's lock. */
  private final Set<FenceId> pendingAttempts = new HashSet<>();

  /** One use of the agent for a node; the limit includes reading the metadata. */
  record Request(NodeName node, AgentCall call, Map<String, String> environment, Duration limit) {}

  /**
   * First kills any agents that a killed daemon left running in this directory.
   *
   * @param directory a private directory for options and output
   */
  FenceAgent(
      Path workingDirectory,
      Path directory,
      Function<Path, Optional<AgentInterface>> metadataParser) {
    this.runner = new FenceRunner(workingDirectory, directory);
    this.directory = directory;
    this.metadataParser = metadataParser;
  }

  /** Returns at once; the result comes exactly once, on any thread. */
  synchronized void fence(FenceId attempt, Request request, Consumer<FenceResult> whenDone) {
    pendingAttempts.add(attempt);
    Consumer<FenceResult> done = runner.withAttemptCleanup(attempt, whenDone);
    if (metadata.containsKey(request.call().agent())) {
      fenceUnlessCancelled(attempt, request, done);
      return;
    }
    readMetadata(
        runner.beginAttempt(attempt),
        request,
        remainingRequest -> fenceUnlessCancelled(attempt, remainingRequest, done),
        done.andThen(_ -> cancel(attempt)));
  }

  private synchronized void fenceUnlessCancelled(
      FenceId attempt, Request request, Consumer<FenceResult> whenDone) {
    if (!pendingAttempts.remove(attempt)) {
      whenDone.accept(new FenceResult(Verdict.BAD, "the attempt was cancelled"));
      return;
    }
    String action = request.call().options().getOrDefault("action", "reboot");
    runAction(runner.beginAttempt(attempt), request, action, it -> toResult(request, it), whenDone);
  }

  /** Tests the device without fencing. A success has a reason if the node is reported as off. */
  void testDevice(Request request, Consumer<FenceResult> whenDone) {
    Function<ScriptResult, FenceResult> evaluate =
        result ->
            !result.timedOut() && result.exitCode() == OFF
                ? new FenceResult(Verdict.OK, "reports " + request.node() + " as off")
                : toResult(request, result);
    readMetadata(
        runner.nextJobId(),
        request,
        remainingRequest ->
            runAction(
                runner.nextJobId(),
                remainingRequest,
                agentApiFor(remainingRequest).deviceTestAction(),
                evaluate,
                whenDone),
        whenDone);
  }

  /** Why the agent is never used, according to the metadata that has been read so far. */
  Optional<String> refusalReason(NodeName node, AgentCall call) {
    return new FenceAgentApi(node, call, cachedMetadata(call)).unsupportedAgentReason();
  }

  /** Cancels a running attempt; its result is still delivered. */
  synchronized void cancel(FenceId attempt) {
    pendingAttempts.remove(attempt);
    runner.cancel(attempt);
  }

  void cancelAll() {
    synchronized (this) {
      pendingAttempts.clear();
    }
    runner.cancelAll();
  }

  /**
   * An agent need not have metadata, but one that could not answer is not used.
   *
   * @param next gets the request with the time that is left
   */
  private void readMetadata(
      JobId job, Request request, Consumer<Request> next, Consumer<FenceResult> onFailure) {
    String agent = request.call().agent();
    Path file = directory.resolve("metadata." + job.number());
    long startNanos = System.nanoTime();
    Consumer<ScriptResult> done =
        result -> {
          metadataParser.apply(file).ifPresent(it -> metadata.put(agent, it));
          FenceRunner.deleteQuietly(file);
          Duration left = request.limit().minusNanos(System.nanoTime() - startNanos);
          if (!left.isPositive() && !result.wasNotRun()) {
            onFailure.accept(
                new FenceResult(Verdict.BAD, agent + " timed out on the action metadata"));
          } else if (result.exitCode() == KILLED
              || result.exitCode() == ScriptResult.NOT_EXECUTED) {
            onFailure.accept(toResult(request, result));
          } else {
            next.accept(new Request(request.node(), request.call(), request.environment(), left));
          }
        };
    runner.run(
        newRunnerCall(job, request, done), SHELL, List.of("-c", METADATA, agent, file.toString()));
  }

  private void runAction(
      JobId job,
      Request request,
      String action,
      Function<ScriptResult, FenceResult> evaluate,
      Consumer<FenceResult> whenDone) {
    Consumer<String> onNotRun = reason -> whenDone.accept(new FenceResult(Verdict.BAD, reason));
    FenceAgentApi api = agentApiFor(request);
    Optional<String> refusal = api.unsupportedAgentReason();
    if (refusal.isPresent()) {
      onNotRun.accept(refusal.get());
      return;
    }
    runner.runWithSecretFile(
        newRunnerCall(job, request, result -> whenDone.accept(evaluate.apply(result))),
        api.buildStandardInput(action),
        SHELL,
        file -> List.of("-c", WITH_INPUT, request.call().agent(), file.toString()),
        onNotRun);
  }

  private static FenceRunner.Call newRunnerCall(
      JobId job, Request request, Consumer<ScriptResult> done) {
    Map<String, String> environment = new LinkedHashMap<>(request.environment());
    // The runner copies all output there, and an agent may print its options.
    environment.remove("HA_DEBUGLOG");
    return new FenceRunner.Call(job, environment, request.limit(), done);
  }

  private FenceResult toResult(Request request, ScriptResult result) {
    String output = result.output().isBlank() ? result.errorLine() : result.output();
    String error = ScriptText.mark(agentApiFor(request).extractError(ScriptText.reveal(output)));
    return FenceScript.toResult(
        ByteText.toPath(request.call().agent()),
        new ScriptResult(result.exitCode(), result.timedOut(), "", error));
  }

  private FenceAgentApi agentApiFor(Request request) {
    return new FenceAgentApi(request.node(), request.call(), cachedMetadata(request.call()));
  }

  private AgentInterface cachedMetadata(AgentCall call) {
    return metadata.getOrDefault(call.agent(), FenceAgentApi.UNDECLARED);
  }
}
