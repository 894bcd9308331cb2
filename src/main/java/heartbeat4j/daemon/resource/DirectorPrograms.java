package heartbeat4j.daemon.resource;

import heartbeat4j.balancer.model.CheckFailure;
import heartbeat4j.balancer.model.CheckFailure.Cause;
import heartbeat4j.balancer.runtime.ProgramRunner;
import heartbeat4j.linux.process.OperatorCommands;
import heartbeat4j.linux.process.OperatorCommands.Command;
import heartbeat4j.protocol.model.resource.ScriptResult;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.function.Supplier;
import java.util.regex.Pattern;

/** Runs the commands of ldirectord.cf as root. */
record DirectorPrograms(OperatorCommands runner, Supplier<Map<String, String>> environment)
    implements ProgramRunner {
  /** What a shell prints when a signal has ended its command. */
  private static final Pattern SIGNAL_MESSAGE =
      Pattern.compile(
          "Killed|Terminated|Hangup|Aborted|Segmentation fault|Bus error"
              + "|Illegal instruction|Floating point exception|Alarm clock");

  @Override
  public ProgramResult run(String line, List<String> arguments, Duration limit)
      throws InterruptedException {
    return resultOf(runner.run(new Command(line, "root"), arguments, environment.get(), limit));
  }

  static ProgramResult resultOf(ScriptResult result) {
    return new ProgramResult(
        result.succeeded(),
        OperatorCommands.describeResult(result),
        result.timedOut() || isShellError(result)
            ? OptionalInt.empty()
            : OptionalInt.of(result.exitCode()),
        failureOf(result));
  }

  private static CheckFailure failureOf(ScriptResult result) {
    if (OperatorCommands.couldNotRun(result)) {
      return new CheckFailure(Cause.NOT_RUN);
    }
    return result.timedOut()
        ? new CheckFailure(Cause.TIMEOUT)
        : new CheckFailure(Cause.EXIT_CODE, result.exitCode());
  }

  /**
   * A missing or crashed command must not pass for one that asks for a high weight. The exit codes
   * are the same, so the shell's message decides.
   */
  private static boolean isShellError(ScriptResult result) {
    if (result.exitCode() > ScriptResult.NOT_FOUND) {
      return SIGNAL_MESSAGE.matcher(result.errorLine()).find();
    }
    // Without error output, the error line repeats the standard output.
    return result.exitCode() >= ScriptResult.NOT_EXECUTED
        && !result.errorLine().equals(result.outputLine());
  }
}
