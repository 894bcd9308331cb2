package heartbeat4j.tools;

import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ResourceScope;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.common.HaLog;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;

/** {@code hb_standby [all|local|foreign|failback]}: hands over resources to the peer. */
public final class HbStandby {
  private HbStandby() {}

  public static void main(String[] arguments) {
    HandOverCommand command = HandOverCommand.forThisProcess("hb_standby");
    String date = Boolean.getBoolean("heartbeat.terminal.err") ? "" : HaLog.currentTimestamp();
    System.exit(run(command, Arrays.asList(arguments), date).number());
  }

  /**
   * Returns the command's exit code.
   *
   * @param date the timestamp of the output line; empty on a terminal
   */
  static ExitCode run(HandOverCommand command, List<String> arguments, String date) {
    if (command.printHelpIfRequested(arguments)) {
      return ExitCode.OK;
    }
    Optional<ResourceScope> scope = command.parseScope(arguments);
    if (scope.isEmpty()) {
      return ExitCode.FAILURE;
    }
    return command.runAndWaitIfRequested(
        arguments, scope.get(), false, () -> requestStandby(command, scope.get(), date));
  }

  private static ExitCode requestStandby(
      HandOverCommand command, ResourceScope scope, String date) {
    ExitCode code = command.send(new ControlRequest.Standby(scope));
    if (code == ExitCode.OK) {
      String groups = scope == ResourceScope.FAILBACK ? "foreign" : scope.keyword();
      String line = "Going standby [" + groups + "].";
      command.err().println(date.isEmpty() ? line : date + " " + line);
    }
    return code;
  }
}
