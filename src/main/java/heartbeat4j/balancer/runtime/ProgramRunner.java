package heartbeat4j.balancer.runtime;

import heartbeat4j.balancer.model.CheckFailure;
import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;

/** Runs a command that ldirectord.cf names. */
@FunctionalInterface
public interface ProgramRunner {
  /**
   * Blocks until the command has exited or was killed at its timeout.
   *
   * @param line path and arguments
   * @param arguments additional arguments, passed unchanged
   */
  ProgramResult run(String line, List<String> arguments, Duration limit)
      throws InterruptedException;

  /**
   * The result of a command.
   *
   * @param description a description for operators; may be empty
   * @param exitCode empty if the command could not be run, crashed or timed out
   * @param failure the cause, if it has not succeeded
   */
  record ProgramResult(
      boolean succeeded, String description, OptionalInt exitCode, CheckFailure failure) {
    public ProgramResult(boolean succeeded, String description) {
      this(succeeded, description, OptionalInt.empty(), CheckFailure.UNSPECIFIED);
    }
  }
}
