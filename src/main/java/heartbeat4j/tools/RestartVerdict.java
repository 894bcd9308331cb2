package heartbeat4j.tools;

import heartbeat4j.daemon.StartRequirements;
import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.RuntimePaths;
import java.util.List;
import java.util.Optional;

/**
 * Whether the running daemon may be ended for a restart.
 *
 * @param obstacle why neither a planned restart nor a shutdown may begin
 * @param lastOwner no other node could take its groups, so a shutdown is no substitute for a
 *     planned restart
 */
record RestartVerdict(Optional<String> obstacle, boolean lastOwner) {
  private static final RestartVerdict NO_OBJECTION = new RestartVerdict(Optional.empty(), false);

  /** Queries the daemon. One that does not respond raises no objection, so it can be replaced. */
  static RestartVerdict query(RuntimePaths paths) {
    return switch (ControlClient.send(paths.controlSocket(), new ControlRequest.RestartCheck())) {
      case ControlResult.Answered(List<String> lines) ->
          new RestartVerdict(
              Optional.empty(), lines.contains(ControlRequest.RestartCheck.LAST_OWNER));
      case ControlResult.Refused(String reason, _) ->
          new RestartVerdict(Optional.of(reason), false);
      // The daemon could not check anything, but its successor must at least be able to start.
      case ControlResult.Failed _, ControlResult.UnknownCommand _ ->
          new RestartVerdict(
              StartRequirements.unwritableReason(paths)
                  .map(reason -> "heartbeat could not start again: " + reason),
              false);
      case ControlResult.Unanswered _ -> NO_OBJECTION;
    };
  }
}
