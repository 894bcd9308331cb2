package heartbeat4j.tools;

import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ResourceScope;
import heartbeat4j.tools.common.ExitCode;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** {@code hb_takeover [all|local|foreign|failback]}: takes resources from the peer. */
public final class HbTakeover {
  private HbTakeover() {}

  public static void main(String[] arguments) {
    HandOverCommand command = HandOverCommand.forThisProcess("hb_takeover");
    System.exit(run(command, Arrays.asList(arguments)).number());
  }

  static ExitCode run(HandOverCommand command, List<String> arguments) {
    if (command.printHelpIfRequested(arguments)) {
      return ExitCode.OK;
    }
    Optional<ResourceScope> scope = command.parseScope(arguments);
    return scope.isPresent()
        ? command.runAndWaitIfRequested(
            arguments,
            scope.get(),
            true,
            () -> command.send(new ControlRequest.Takeover(scope.get())))
        : ExitCode.FAILURE;
  }
}
