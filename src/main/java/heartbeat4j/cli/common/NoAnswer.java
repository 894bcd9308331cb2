package heartbeat4j.cli.common;

import heartbeat4j.control.ControlResult;

import java.time.Duration;

/**
 * Why the daemon did not answer a request, worded for operators.
 *
 * @param reason the cause and remedy, printed after the command's name
 */
public record NoAnswer(ExitCode code, String reason) {
    public static NoAnswer of(ControlResult.Unanswered result) {
        return switch (result) {
            case ControlResult.NotRunning _ ->
                    failure("heartbeat is not running on this machine; start it first");
            case ControlResult.Denied(String reason) -> failure(reason + "; run it as root (sudo)");
            case ControlResult.Refused(String reason) -> failure("refused: " + reason);
            case ControlResult.Failed(String reason) -> failure(reason);
            case ControlResult.Hung(Duration waited) ->
                    new NoAnswer(
                            ExitCode.HUNG,
                            "the daemon did not respond within " + waited.toSeconds() + " s");
        };
    }

    public static NoAnswer failure(String reason) {
        return new NoAnswer(ExitCode.FAILURE, reason);
    }
}
