package heartbeat4j.daemon.health;

import heartbeat4j.config.model.Probe;
import heartbeat4j.linux.process.OperatorCommands;
import heartbeat4j.protocol.model.resource.ScriptResult;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Runs a {@code track_...} check once outside the daemon, before it is loaded. */
public final class TrackedCheckTrial {
  private TrackedCheckTrial() {}

  /** Blocks until the check has ended; empty if it has passed. */
  public static Optional<String> findFailure(
      Probe probe, Map<String, String> environment, Path workingDirectory, Path outputDirectory) {
    try (OperatorCommands commands = new OperatorCommands(workingDirectory, outputDirectory)) {
      HealthProbe.Result result =
          switch (probe) {
            case Probe.Script script -> runScript(commands, script, environment);
            case Probe.Program program -> HealthProbe.forProcessCount(program).run();
            case Probe.File file -> HealthProbe.forTrackedFile(file).run();
            case Probe.Interface _, Probe.Replica _ ->
                throw new IllegalArgumentException("only the daemon tracks " + probe);
          };
      return result.healthy() ? Optional.empty() : Optional.of(result.detail());
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      return Optional.of("interrupted");
    }
  }

  /** Unlike the daemon's probe, this writes nothing to the log. */
  private static HealthProbe.Result runScript(
      OperatorCommands commands, Probe.Script script, Map<String, String> environment)
      throws InterruptedException {
    var command = new OperatorCommands.Command(script.command(), script.user());
    ScriptResult result = commands.run(command, List.of(), environment, script.timeout());
    return new HealthProbe.Result(result.succeeded(), OperatorCommands.describeResult(result));
  }
}
