package heartbeat4j.daemon.control;

import heartbeat4j.protocol.model.CommandResult;
import java.time.Duration;
import java.util.List;

/** The outcome of a control request, as seen by the client. */
public sealed interface ControlResult {
  /** Begins the answer to a command that has changed nothing. */
  String NOTHING_TO_DO = CommandResult.NOTHING_TO_DO;

  record Answered(List<String> lines) implements ControlResult {
    public Answered {
      lines = List.copyOf(lines);
    }
  }

  /** The request did not succeed. */
  sealed interface Unanswered extends ControlResult {}

  /** No daemon is listening on the socket. */
  record NotRunning() implements Unanswered {}

  /** File permissions deny this user access to the socket. */
  record Denied(String reason) implements Unanswered {}

  /** The daemon refused a valid request; see {@link ControlAnswer.Refused}. */
  record Refused(String reason, boolean temporary) implements Unanswered {}

  /** The daemon does not know the command, usually because it is an earlier release. */
  record UnknownCommand(String reason) implements Unanswered {}

  /** The daemon reported another error, or the connection failed. */
  record Failed(String reason) implements Unanswered {}

  /** The daemon is running but did not respond in time. */
  record Hung(Duration waited) implements Unanswered {}
}
