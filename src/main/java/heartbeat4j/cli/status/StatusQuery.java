package heartbeat4j.cli.status;

import heartbeat4j.cli.common.ExitCode;
import heartbeat4j.cli.common.RequestFailure;
import heartbeat4j.control.ControlRequest;
import heartbeat4j.control.ControlResult;
import heartbeat4j.control.DaemonEndpoint;
import heartbeat4j.control.status.StatusDocument;
import heartbeat4j.control.status.StatusJson;

import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;

/** Requests the daemon's status, and reports why if there is no answer. */
public final class StatusQuery {
    private StatusQuery() {}

    /** Prints a status and returns the exit code. */
    @FunctionalInterface
    interface View {
        ExitCode show(StatusDocument document, String json);
    }

    /** Prints the full status as text or JSON. */
    public static ExitCode show(
            DaemonEndpoint daemon,
            PrintWriter out,
            PrintWriter err,
            boolean json,
            boolean coloured) {
        return ask(
                daemon,
                out,
                err,
                (document, text) -> {
                    StatusView view = new StatusView(document, coloured);
                    Optional<ObserverView> observer =
                            document.observed().map(o -> new ObserverView(document, o, coloured));
                    String shown = observer.map(ObserverView::text).orElseGet(view::text);
                    out.println(json ? text : shown);
                    List<String> problems =
                            observer.map(ObserverView::problems).orElseGet(view::problems);
                    return problems.isEmpty() ? ExitCode.OK : ExitCode.DEGRADED;
                });
    }

    static ExitCode ask(DaemonEndpoint daemon, PrintWriter out, PrintWriter err, View view) {
        ExitCode code =
                switch (daemon.ask(new ControlRequest.Status())) {
                    case ControlResult.Answered(List<String> lines) ->
                            read(String.join("", lines), err, view);
                    case ControlResult.NotRunning _ -> {
                        // This is a result, not an error, so it goes to standard output.
                        out.println("Heartbeat is not running on this machine.");
                        yield ExitCode.FAILURE;
                    }
                    case ControlResult.Unanswered other -> {
                        RequestFailure none = RequestFailure.of(other);
                        err.println("ha: " + none.reason());
                        yield none.code();
                    }
                };
        out.flush();
        err.flush();
        return code;
    }

    private static ExitCode read(String json, PrintWriter err, View view) {
        return switch (StatusJson.read(json)) {
            case StatusJson.Read.Invalid(String reason) -> {
                err.println("ha: " + reason);
                yield ExitCode.FAILURE;
            }
            case StatusJson.Read.Valid(StatusDocument document) -> view.show(document, json);
        };
    }
}
