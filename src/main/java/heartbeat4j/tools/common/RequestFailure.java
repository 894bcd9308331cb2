package heartbeat4j.tools.common;

import heartbeat4j.daemon.control.ControlResult;
import java.time.Duration;

/**
 * Why the daemon did not answer a request, worded for operators.
 *
 * @param reason the cause and remedy, printed after the command's name
 */
public record RequestFailure(ExitCode code, String reason) {
  public static RequestFailure of(ControlResult.Unanswered result) {
    return switch (result) {
      case ControlResult.NotRunning _ ->
          withReason("heartbeat is not running on this machine; start it first");
      case ControlResult.Denied(String reason) -> withReason(reason + "; run it as root (sudo)");
      case ControlResult.Refused(String reason, _) -> withReason("refused: " + reason);
      case ControlResult.UnknownCommand(String reason) ->
          withReason(reason + "; the running daemon is older than this command, so run ha restart");
      case ControlResult.Failed(String reason) -> withReason(reason);
      case ControlResult.Hung(Duration waited) ->
          new RequestFailure(
              ExitCode.HUNG, "the daemon did not respond within " + waited.toSeconds() + " s");
    };
  }

  public static RequestFailure withReason(String reason) {
    return new RequestFailure(ExitCode.FAILURE, reason);
  }
}
