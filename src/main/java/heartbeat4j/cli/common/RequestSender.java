package heartbeat4j.cli.common;

import heartbeat4j.control.ControlClient;
import heartbeat4j.control.ControlRequest;
import heartbeat4j.control.ControlResult;
import heartbeat4j.control.DaemonEndpoint;
import heartbeat4j.control.RuntimePaths;

import picocli.CommandLine.Model.CommandSpec;

import java.io.PrintWriter;
import java.util.function.Consumer;
import java.util.function.Function;

/** Sends a request to the daemon, and reports why if it is not carried out. */
public final class RequestSender {
    private RequestSender() {}

    /** Sends the request of an {@code ha} command to the local daemon; returns the exit code. */
    public static int give(CommandSpec spec, OperatorRequest order) {
        PrintWriter out = spec.commandLine().getOut();
        PrintWriter err = spec.commandLine().getErr();
        DaemonEndpoint daemon = ControlClient.at(RuntimePaths.of(System.getenv()).controlSocket());
        return give(order, daemon, out, err).number();
    }

    /** Sends the request, prints the response or the error, and returns the exit code. */
    public static ExitCode give(
            OperatorRequest order, DaemonEndpoint daemon, PrintWriter out, PrintWriter err) {
        Consumer<String> complain = why -> err.println("ha: " + why);
        ExitCode code =
                switch (order) {
                    case OperatorRequest.Wrong(String reason) -> {
                        complain.accept(reason);
                        yield ExitCode.USAGE;
                    }
                    case OperatorRequest.Sound(ControlRequest request, boolean shown) ->
                            judge(
                                    daemon.ask(request),
                                    answer -> {
                                        answer.lines().stream()
                                                .filter(_ -> shown)
                                                .forEach(out::println);
                                        return ExitCode.OK;
                                    },
                                    complain);
                };
        out.flush();
        err.flush();
        return code;
    }

    /**
     * Sends the request and returns the exit code.
     *
     * @param complain receives the error message if the request is not accepted
     */
    public static ExitCode give(
            DaemonEndpoint daemon, ControlRequest order, Consumer<String> complain) {
        return judge(daemon.ask(order), _ -> ExitCode.OK, complain);
    }

    /**
     * Maps a result to an exit code.
     *
     * @param answered handles a successful response
     * @param complain receives the error message otherwise
     */
    public static ExitCode judge(
            ControlResult given,
            Function<ControlResult.Answered, ExitCode> answered,
            Consumer<String> complain) {
        return switch (given) {
            case ControlResult.Answered answer -> answered.apply(answer);
            case ControlResult.Unanswered result -> {
                NoAnswer none = NoAnswer.of(result);
                complain.accept(none.reason());
                yield none.code();
            }
        };
    }
}
