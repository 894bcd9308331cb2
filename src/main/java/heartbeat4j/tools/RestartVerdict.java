package heartbeat4j.tools;

import heartbeat4j.daemon.StartRequirements;
import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.protocol.model.status.NodeStatus;
import heartbeat4j.protocol.model.status.StatusDocument;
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
      case ControlResult.UnknownCommand _, ControlResult.Failed _ -> ofEarlierRelease(paths);
      case ControlResult.Unanswered _ -> NO_OBJECTION;
    };
  }

  /** Release 4.1.0 and earlier ones reject the query, and pass nothing on to the next daemon. */
  private static RestartVerdict ofEarlierRelease(RuntimePaths paths) {
    return new RestartVerdict(
        StartRequirements.unwritableReason(paths)
            .map(reason -> "heartbeat could not start again: " + reason)
            .or(() -> queryStatus(paths).flatMap(RestartVerdict::deadPeerObstacle)),
        false);
  }

  private static Optional<StatusDocument> queryStatus(RuntimePaths paths) {
    return ControlClient.send(paths.controlSocket(), new ControlRequest.Status())
                instanceof ControlResult.Answered(List<String> lines)
            && StatusJson.read(String.join("", lines))
                instanceof StatusJson.Read.Valid(StatusDocument document)
        ? Optional.of(document)
        : Optional.empty();
  }

  private static Optional<String> deadPeerObstacle(StatusDocument status) {
    return status.nodes().stream()
        .filter(node -> !node.isPingNode() && node.state().is(NodeStatus.DEAD))
        .findFirst()
        .map(
            node ->
                ("%s is absent, and the running daemon (4.1.0 or older)"
                        + " cannot pass that on: the next one would wait"
                        + " for %s for initdead, and may then fence it;"
                        + " repeat the restart when that node is back")
                    .formatted(node.name(), node.name()));
  }
}
