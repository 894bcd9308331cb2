package heartbeat4j.tools.admin;

import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.DaemonEndpoint;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.tools.admin.WaitGoals.Goal;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.common.OperatorRequest;
import heartbeat4j.tools.common.RequestSender;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;

/** {@code --wait} and {@code --timeout}, for the commands that start, stop or move groups. */
final class WaitOptions {
  @Option(names = "--wait", description = "Show each step, and exit with the result.")
  private boolean wait;

  @Option(
      names = "--timeout",
      paramLabel = "TIME",
      description = "Stop waiting after this time (default: 15m). Implies --wait.")
  private String timeout = "";

  /**
   * Sends the requests to the local daemon until one fails, and waits if the options require it.
   *
   * @param onAccepted runs after all are accepted and before the wait; returns an exit code
   */
  ExitCode sendAndWaitIfRequested(
      CommandSpec spec,
      List<OperatorRequest> requests,
      Function<StatusDocument, Goal> goal,
      BiFunction<ProgressReporter, PrintWriter, ExitCode> onAccepted) {
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    DaemonEndpoint daemon =
        ControlClient.endpointAt(RuntimePaths.of(System.getenv()).controlSocket());
    OptionalLong seconds =
        timeout.isEmpty()
            ? OptionalLong.of(ProgressReporter.TIMEOUT.toSeconds())
            : OperatorRequest.parseSeconds(timeout);
    List<OperatorRequest> checked =
        seconds.isEmpty() ? List.of(OperatorRequest.invalidDuration(timeout)) : requests;
    ProgressReporter progress =
        new ProgressReporter(daemon, out::println, reason -> err.println("ha: " + reason));
    Supplier<ExitCode> command =
        () -> {
          ExitCode code = RequestSender.sendAll(checked, daemon, out, err);
          return code == ExitCode.OK ? onAccepted.apply(progress, err) : code;
        };
    boolean shouldWait =
        (wait || !timeout.isEmpty())
            && checked.stream().allMatch(OperatorRequest.Valid.class::isInstance);
    return shouldWait
        ? progress.runAndAwaitGoal(command, goal, Duration.ofSeconds(seconds.getAsLong()))
        : command.get();
  }
}
