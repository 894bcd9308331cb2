package heartbeat4j.daemon.fencing;

import heartbeat4j.linux.DurableFile;
import heartbeat4j.linux.log.Log;
import heartbeat4j.protocol.model.NodeName;
import heartbeat4j.protocol.model.resource.ScriptResult;
import heartbeat4j.protocol.model.step.FenceId;
import heartbeat4j.protocol.model.step.FenceResult;
import heartbeat4j.protocol.model.step.FenceResult.Verdict;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/** Fences nodes with the operator's own command; exit code 0 means that the node is off. */
public final class FenceScript {
  private final FenceRunner runner;

  /**
   * First kills any scripts that a killed daemon left running in this directory.
   *
   * @param workingDirectory of the script
   * @param directory a private directory for output
   */
  public FenceScript(Path workingDirectory, Path directory) {
    this.runner = new FenceRunner(workingDirectory, directory);
  }

  /** The script's arguments. */
  public static List<String> arguments(NodeName node, String reason) {
    return List.of(node.text(), reason);
  }

  /**
   * Returns at once; the answer comes exactly once, on another thread.
   *
   * @param limit on reaching it the script's process group is killed
   */
  public void fence(
      FenceId attempt,
      Path script,
      NodeName node,
      String reason,
      Map<String, String> environment,
      Duration limit,
      Consumer<FenceResult> whenDone) {
    Consumer<ScriptResult> done =
        runner.withAttemptCleanup(
            attempt,
            result -> {
              result.errorNotices(script.toString()).forEach(Log::write);
              whenDone.accept(toResult(script, result));
            });
    runner.run(
        new FenceRunner.Call(runner.beginAttempt(attempt), environment, limit, done),
        script,
        arguments(node, reason));
  }

  /** Cancels a running attempt; its result is still delivered. */
  public void cancel(FenceId attempt) {
    runner.cancel(attempt);
  }

  /** Cancels all running attempts. */
  public void cancelAll() {
    runner.cancelAll();
  }

  /** Checks that the script is executable and not world-writable, without running it. */
  public static FenceResult checkPermissions(Path script) {
    if (!Files.isRegularFile(script) || !Files.isExecutable(script)) {
      String what = Files.exists(script) ? " is not executable" : " does not exist";
      return new FenceResult(Verdict.BAD, script + what);
    }
    try {
      return Files.getPosixFilePermissions(script).contains(PosixFilePermission.OTHERS_WRITE)
          ? new FenceResult(Verdict.BAD, script + " is world-writable")
          : new FenceResult(Verdict.OK, "");
    } catch (IOException e) {
      return new FenceResult(Verdict.BAD, DurableFile.describeFailure(script, e));
    }
  }

  /** Converts a script's result; the reason of a failure includes its last output. */
  static FenceResult toResult(Path script, ScriptResult result) {
    if (result.succeeded()) {
      return new FenceResult(Verdict.OK, "");
    }
    if (result.wasNotRun()) {
      return new FenceResult(Verdict.BAD, script + " was not run: " + result.errorLine());
    }
    String exitDescription =
        result.timedOut()
            ? script + " timed out and was killed"
            : "%s exited with code %d".formatted(script, result.exitCode());
    String lastLine = result.errorLine().isEmpty() ? result.outputLine() : result.errorLine();
    return new FenceResult(
        Verdict.BAD, lastLine.isEmpty() ? exitDescription : exitDescription + ": " + lastLine);
  }
}
