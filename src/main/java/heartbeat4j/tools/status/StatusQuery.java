package heartbeat4j.tools.status;

import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.DaemonEndpoint;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusDocument.GroupView;
import heartbeat4j.protocol.model.status.StatusProblems;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.common.RequestFailure;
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

  /** Prints the status in the requested format. */
  public static ExitCode show(
      DaemonEndpoint daemon, PrintWriter out, PrintWriter err, StatusOptions options) {
    if (options.format() == StatusOptions.Format.NAGIOS) {
      NagiosResult result =
          NagiosResult.of(daemon.send(new ControlRequest.Status()), options.group());
      out.println(result.line());
      out.flush();
      return result.code();
    }
    return query(daemon, out, err, (document, json) -> print(document, json, options, out, err));
  }

  private static ExitCode print(
      StatusDocument document,
      String json,
      StatusOptions options,
      PrintWriter out,
      PrintWriter err) {
    StatusProblems problems = StatusProblems.of(document);
    boolean coloured = options.coloured();
    if (options.group().isPresent()) {
      Optional<GroupView> group = document.findGroup(options.group().get());
      if (group.isEmpty()) {
        err.println("ha: " + unknownGroupMessage(options.group().get()));
        return ExitCode.FAILURE;
      }
      problems = problems.forGroup(document, group.get());
      out.println(new ShortView(document, problems, coloured).render(group.get()));
    } else if (options.format() == StatusOptions.Format.JSON) {
      out.println(json);
    } else if (document.observed().isPresent()) {
      out.println(new ObserverView(document, document.observed().get(), coloured).render());
    } else if (options.format() == StatusOptions.Format.VERBOSE) {
      out.println(new StatusView(document, coloured).render());
    } else {
      out.println(new ShortView(document, problems, coloured).render());
    }
    return problems.list().isEmpty() ? ExitCode.OK : ExitCode.DEGRADED;
  }

  static String unknownGroupMessage(String name) {
    return name + " matches no group, or several; ha status --verbose lists the groups";
  }

  static ExitCode query(DaemonEndpoint daemon, PrintWriter out, PrintWriter err, View view) {
    ExitCode code =
        switch (daemon.send(new ControlRequest.Status())) {
          case ControlResult.Answered(List<String> lines) ->
              parseAndShow(String.join("", lines), err, view);
          case ControlResult.NotRunning _ -> {
            // This is a result, not an error, so it goes to standard output.
            out.println("Heartbeat is not running on this machine.");
            yield ExitCode.FAILURE;
          }
          case ControlResult.Unanswered other -> {
            RequestFailure failure = RequestFailure.of(other);
            err.println("ha: " + failure.reason());
            yield failure.code();
          }
        };
    out.flush();
    err.flush();
    return code;
  }

  private static ExitCode parseAndShow(String json, PrintWriter err, View view) {
    return switch (StatusJson.read(json)) {
      case StatusJson.Read.Invalid(String reason) -> {
        err.println("ha: " + reason);
        yield ExitCode.FAILURE;
      }
      case StatusJson.Read.Valid(StatusDocument document) -> view.show(document, json);
    };
  }
}
