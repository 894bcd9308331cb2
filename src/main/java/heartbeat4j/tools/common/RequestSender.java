package heartbeat4j.tools.common;

import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.DaemonEndpoint;
import heartbeat4j.daemon.control.RuntimePaths;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Function;
import picocli.CommandLine.Model.CommandSpec;

/** Sends a request to the daemon, and reports why if it is not carried out. */
public final class RequestSender {
  private RequestSender() {}

  /** Sends the request of an {@code ha} command to the local daemon; returns the exit code. */
  public static int send(CommandSpec spec, OperatorRequest operatorRequest) {
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    DaemonEndpoint daemon =
        ControlClient.endpointAt(RuntimePaths.of(System.getenv()).controlSocket());
    return send(operatorRequest, daemon, out, err).number();
  }

  /** Sends the requests until one fails. There is nothing to do only if that holds for each. */
  public static ExitCode sendAll(
      List<OperatorRequest> requests, DaemonEndpoint daemon, PrintWriter out, PrintWriter err) {
    StringWriter responses = new StringWriter();
    ExitCode code = ExitCode.OK;
    for (int i = 0; i < requests.size() && code == ExitCode.OK; i++) {
      code = send(requests.get(i), daemon, new PrintWriter(responses), err);
    }
    String text = responses.toString();
    boolean unchanged = text.lines().allMatch(it -> it.startsWith(ControlResult.NOTHING_TO_DO));
    out.append(unchanged ? text : text.replace(ControlResult.NOTHING_TO_DO, "")).flush();
    return code;
  }

  /** Sends the request, prints the response or the error, and returns the exit code. */
  public static ExitCode send(
      OperatorRequest operatorRequest, DaemonEndpoint daemon, PrintWriter out, PrintWriter err) {
    Consumer<String> onError = reason -> err.println("ha: " + reason);
    ExitCode code =
        switch (operatorRequest) {
          case OperatorRequest.Invalid(String reason) -> {
            onError.accept(reason);
            yield ExitCode.USAGE;
          }
          case OperatorRequest.Valid(ControlRequest request, boolean printResponse) ->
              handleResult(
                  daemon.send(request),
                  answer -> {
                    answer.lines().stream()
                        .filter(it -> printResponse || it.startsWith(ControlResult.NOTHING_TO_DO))
                        .forEach(out::println);
                    return ExitCode.OK;
                  },
                  onError);
        };
    out.flush();
    err.flush();
    return code;
  }

  /**
   * Sends the request and returns the exit code.
   *
   * @param onError receives the error message if the request is not accepted
   */
  public static ExitCode send(
      DaemonEndpoint daemon, ControlRequest operatorRequest, Consumer<String> onError) {
    return handleResult(daemon.send(operatorRequest), _ -> ExitCode.OK, onError);
  }

  /**
   * Maps a result to an exit code.
   *
   * @param onResponse handles a successful response
   * @param onError receives the error message otherwise
   */
  public static ExitCode handleResult(
      ControlResult outcome,
      Function<ControlResult.Answered, ExitCode> onResponse,
      Consumer<String> onError) {
    return switch (outcome) {
      case ControlResult.Answered answer -> onResponse.apply(answer);
      case ControlResult.Unanswered result -> {
        RequestFailure failure = RequestFailure.of(result);
        onError.accept(failure.reason());
        yield failure.code();
      }
    };
  }
}
