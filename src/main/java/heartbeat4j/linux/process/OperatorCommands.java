package heartbeat4j.linux.process;

import heartbeat4j.protocol.model.ScriptText;
import heartbeat4j.protocol.model.resource.JobId;
import heartbeat4j.protocol.model.resource.ResourceStatus;
import heartbeat4j.protocol.model.resource.ScriptResult;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs the check and notify commands of ha.cf, each as its user and in its own process group, with
 * a timeout and the tail of its output kept.
 */
public final class OperatorCommands implements AutoCloseable {
  /** The maximum length of a result description; longer text is truncated. */
  private static final int DESCRIPTION_MAX = 200;

  /** Long, because a check that fails moves services which a shortage may not affect. */
  private static final Duration RETRY_MAX = Duration.ofMinutes(10);

  private final ScriptRunner runner;
  private final AtomicLong lastJob = new AtomicLong();
  private boolean closed;

  /**
   * Creates a runner, after terminating the commands that a killed daemon left running.
   *
   * @param workingDirectory the working directory of the commands
   * @param directory a dedicated directory for their output and run records
   */
  public OperatorCommands(Path workingDirectory, Path directory) {
    this.runner = new ScriptRunner(workingDirectory, directory);
  }

  /**
   * A command and the user who runs it.
   *
   * @param line path and arguments, for {@code sh -c "exec ..."}
   * @param user the user name
   */
  public record Command(String line, String user) {}

  /**
   * Runs a command until it exits or is killed at its timeout. Interrupting the waiting thread also
   * kills it. While the host cannot run it, it is retried for up to {@link #RETRY_MAX}.
   *
   * @param extraArguments additional arguments, passed unchanged
   * @param environment the complete environment; output is also appended to its HA_DEBUGLOG
   * @throws InterruptedException also if this runner is closed
   */
  public ScriptResult run(
      Command command,
      List<String> extraArguments,
      Map<String, String> environment,
      Duration timeout)
      throws InterruptedException {
    long start = System.nanoTime();
    ScriptResult result;
    do {
      result = runOnce(command, extraArguments, environment, timeout);
    } while (result.wasNotRun() && System.nanoTime() - start < RETRY_MAX.toNanos());
    return result;
  }

  private ScriptResult runOnce(
      Command command,
      List<String> extraArguments,
      Map<String, String> environment,
      Duration timeout)
      throws InterruptedException {
    JobId job = new JobId(lastJob.incrementAndGet());
    CompletableFuture<ScriptResult> result = new CompletableFuture<>();
    // Atomic with respect to close(), which would otherwise miss a job that is starting.
    synchronized (this) {
      if (closed) {
        throw new InterruptedException("heartbeat is shutting down");
      }
      runner.runAsUser(
          job,
          command.user(),
          command.line(),
          extraArguments,
          environment,
          timeout,
          result::complete);
    }
    try {
      return result.get();
    } catch (InterruptedException e) {
      runner.kill(job);
      throw e;
    } catch (ExecutionException e) {
      throw new IllegalStateException("a result is never exceptional", e);
    }
  }

  /** Returns the commands that a previous daemon left running. */
  public List<ScriptRunner.ReapedOrphan> reapedOrphans() {
    return runner.reapedOrphans().stream()
        .map(ScriptRunner.ReapedOrphan::withMarkedArguments)
        .toList();
  }

  /** Kills all running commands; their results are delivered as usual. */
  public void killAll() {
    runner.killAll();
  }

  /** Kills all running commands, waits for them to exit, and rejects further ones. */
  @Override
  public void close() {
    synchronized (this) {
      closed = true;
    }
    runner.killAllAndWait();
  }

  /**
   * Whether the host could not run the command, or the command or a program that it needs is
   * missing or not executable. The runner's own refusal to repeat a command that hangs does not
   * count.
   */
  public static boolean couldNotRun(ScriptResult result) {
    boolean fromCommand = result.errorLine().isEmpty() || ScriptText.isMarked(result.errorLine());
    return result.wasNotRun()
        || (fromCommand && ResourceStatus.ofApplicationCheck(result) == ResourceStatus.UNKNOWN);
  }

  /**
   * Describes a result for operators, such as "exit code 1: connection refused".
   *
   * @return empty for a success without output
   */
  public static String describeResult(ScriptResult result) {
    if (result.timedOut()) {
      return ScriptText.truncate(result.errorLine(), DESCRIPTION_MAX);
    }
    String lastLine = result.errorLine().isEmpty() ? result.outputLine() : result.errorLine();
    String exitDescription = result.succeeded() ? "" : "exit code " + result.exitCode();
    return ScriptText.truncate(
        exitDescription + (exitDescription.isEmpty() || lastLine.isEmpty() ? "" : ": ") + lastLine,
        DESCRIPTION_MAX);
  }
}
