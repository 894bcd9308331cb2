package heartbeat4j.daemon.fencing;

import heartbeat4j.linux.ByteText;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.step.FenceId;
import heartbeat4j.protocol.model.step.FenceResult;
import heartbeat4j.protocol.model.step.FenceResult.Verdict;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** Fences nodes and tests the device through cluster-glue's {@code stonith} command. */
public final class StonithCommand {
  private static final List<Path> PATHS =
      List.of(Path.of("/usr/sbin/stonith"), Path.of("/sbin/stonith"));

  /** Its exit code for a node that the device does not control. */
  private static final int BAD_HOST_EXIT_CODE = 4;

  /** By exit code; 0 is success. */
  private static final List<String> EXIT_CODE_TEXTS =
      List.of(
          "success",
          "the device's configuration is wrong",
          "the device refuses access",
          "the device does not support the operation",
          "the device does not control that node",
          "the device failed to reset the node",
          "the device did not answer in time",
          "the device's outlet is switched off",
          "the stonith command failed");

  private final List<Path> paths;
  private final FenceRunner runner;

  /**
   * A device type and its parameters.
   *
   * @param file that holds its parameters; absent when they are given here
   * @param parameters may hold a password: they are never put on a command line
   */
  public record Device(String type, Optional<Path> file, String parameters) {
    @Override
    public String toString() {
      return "Device[" + type + "]";
    }
  }

  /**
   * First kills any commands that a killed daemon left running in this directory.
   *
   * @param workingDirectory of the device's scripts
   * @param directory a private directory for parameters and output
   */
  public StonithCommand(Path workingDirectory, Path directory) {
    this(workingDirectory, directory, PATHS);
  }

  StonithCommand(Path workingDirectory, Path directory, List<Path> paths) {
    this.paths = paths;
    this.runner = new FenceRunner(workingDirectory, directory);
  }

  /** Returns at once; the answer comes exactly once, on another thread. */
  public void fence(
      FenceId attempt,
      Device device,
      NodeName node,
      Map<String, String> environment,
      Duration limit,
      Consumer<FenceResult> whenDone) {
    run(
        runner.beginAttempt(attempt),
        device,
        List.of("-T", "reset", node.text()),
        environment,
        limit,
        runner.withAttemptCleanup(attempt, result -> whenDone.accept(toResult(result))));
  }

  /** Tests whether the device is reachable. */
  public void testDevice(
      Device device,
      Map<String, String> environment,
      Duration limit,
      Consumer<FenceResult> whenDone) {
    Consumer<ScriptResult> done = result -> whenDone.accept(toResult(result));
    run(runner.nextJobId(), device, List.of("-S"), environment, limit, done);
  }

  /** Cancels a running attempt; its result is still delivered. */
  public void cancel(FenceId attempt) {
    runner.cancel(attempt);
  }

  /** Cancels all running attempts. */
  public void cancelAll() {
    runner.cancelAll();
  }

  private void run(
      JobId job,
      Device device,
      List<String> operation,
      Map<String, String> environment,
      Duration limit,
      Consumer<ScriptResult> whenDone) {
    Optional<Path> command = paths.stream().filter(Files::isExecutable).findFirst();
    if (command.isEmpty()) {
      String reason = paths.getFirst() + " not found; install cluster-glue";
      Threads.runAfter(Duration.ZERO, () -> whenDone.accept(notRunResult(reason)));
      return;
    }
    FenceRunner.Call call = new FenceRunner.Call(job, environment, limit, whenDone);
    if (device.file().isPresent()) {
      runner.run(call, command.get(), arguments(device, device.file().get(), operation));
    } else {
      runner.runWithSecretFile(
          call,
          device.parameters() + "\n",
          command.get(),
          file -> arguments(device, file, operation),
          reason -> whenDone.accept(notRunResult(reason)));
    }
  }

  private static List<String> arguments(Device device, Path parameters, List<String> operation) {
    List<String> arguments =
        new ArrayList<>(List.of("-t", device.type(), "-F", ByteText.of(parameters)));
    arguments.addAll(operation);
    return arguments;
  }

  private static ScriptResult notRunResult(String reason) {
    return new ScriptResult(1, false, "", reason);
  }

  static FenceResult toResult(ScriptResult result) {
    if (result.succeeded()) {
      return new FenceResult(Verdict.OK, "");
    }
    int code = result.exitCode();
    boolean known = code < EXIT_CODE_TEXTS.size() && !result.timedOut();
    String meaning = known ? EXIT_CODE_TEXTS.get(code) : "stonith exited with code " + code;
    String reason =
        result.errorLine().isEmpty()
            ? meaning
            : result.timedOut() ? result.errorLine() : meaning + ": " + result.errorLine();
    return new FenceResult(code == BAD_HOST_EXIT_CODE ? Verdict.BAD_HOST : Verdict.BAD, reason);
  }
}
