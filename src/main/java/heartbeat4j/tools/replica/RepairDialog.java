package heartbeat4j.tools.replica;

import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.DaemonEndpoint;
import heartbeat4j.daemon.control.status.StatusJson;
import heartbeat4j.protocol.model.resource.Resource;
import heartbeat4j.protocol.model.status.DatabaseStatus;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.common.RequestSender;
import heartbeat4j.tools.status.DatabaseView;
import java.io.PrintWriter;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * The exchange of a repair command with the operator and the local daemon.
 *
 * @param confirmation asks the operator, and yields a message unless the answer is yes
 */
record RepairDialog(
    DaemonEndpoint daemon,
    PrintWriter out,
    PrintWriter err,
    Supplier<Optional<String>> confirmation) {

  /** Runs the action with the named database, and with this node as one that keeps its data. */
  ExitCode withDatabase(
      String name, BiFunction<DatabaseStatus, DatabaseStatus.Member, ExitCode> action) {
    return withStatus(status -> select(status, name, action));
  }

  ExitCode withStatus(Function<StatusDocument, ExitCode> action) {
    return send(
        new ControlRequest.Status(),
        lines ->
            switch (StatusJson.read(String.join("", lines))) {
              case StatusJson.Read.Invalid(String reason) -> fail(reason);
              case StatusJson.Read.Valid(StatusDocument status) -> action.apply(status);
            });
  }

  ExitCode select(
      StatusDocument status,
      String name,
      BiFunction<DatabaseStatus, DatabaseStatus.Member, ExitCode> action) {
    if (status.databases().isEmpty()) {
      return fail(DatabaseView.NO_DATABASE);
    }
    List<DatabaseStatus> found = findMatches(status, name);
    if (found.size() != 1) {
      String all =
          status.databases().stream().map(DatabaseStatus::name).collect(Collectors.joining(", "));
      String cause =
          found.isEmpty() ? name + " matches no database" : "there are several databases";
      return fail(cause + "; name one of " + all);
    }
    DatabaseStatus database = found.getFirst();
    Optional<DatabaseStatus.Member> self = database.findMember(status.self());
    return self.isPresent()
        ? action.apply(database, self.get())
        : fail(
            "%s keeps no data of %s; run this on a node that may run its group"
                .formatted(status.self(), database.name()));
  }

  /** As for a monitor, the name may also omit the last arguments. */
  private static List<DatabaseStatus> findMatches(StatusDocument status, String name) {
    List<DatabaseStatus> named =
        status.databases().stream()
            .filter(it ->
                name.isEmpty()
                    || (it.name() + "::").startsWith(name + "::")
                    || Resource.parse(it.name()).isDatabaseCalled(name))
            .toList();
    return named.isEmpty()
        ? status.findGroup(name).map(it -> status.databasesOf(it.name())).orElse(named)
        : named;
  }

  /** Prints what the command will do, and sends the request if the operator agrees. */
  ExitCode confirmAndSend(
      List<String> plan, ControlRequest request, Function<List<String>, ExitCode> onAnswer) {
    plan.forEach(this::print);
    return confirmation.get().map(this::fail).orElseGet(() -> send(request, onAnswer));
  }

  private ExitCode send(ControlRequest request, Function<List<String>, ExitCode> onAnswer) {
    return handle(daemon.send(request), onAnswer);
  }

  ExitCode handle(ControlResult result, Function<List<String>, ExitCode> onAnswer) {
    return RequestSender.handleResult(result, it -> onAnswer.apply(it.lines()), this::printError);
  }

  void print(String line) {
    out.println(Resource.shortenDatabases(line));
    out.flush();
  }

  ExitCode fail(String reason) {
    printError(reason);
    return ExitCode.FAILURE;
  }

  private void printError(String reason) {
    err.println("ha: " + Resource.shortenDatabases(reason));
    err.flush();
  }
}
