package heartbeat4j.tools.status;

import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.daemon.control.ControlResult;
import heartbeat4j.daemon.control.DaemonEndpoint;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.tools.common.CompletionPlaceholders;
import heartbeat4j.tools.common.DaemonSocket;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.history.LastMove;
import java.io.PrintWriter;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ha explain}: why a group is where it is, or a node in its state. */
@Command(
    name = "explain",
    description = "Explain where each resource group runs, where it should run, and why.",
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      " 0:success",
      " 1:heartbeat is not running, or the group or node is unknown",
      " 2:invalid arguments",
      "12:the daemon did not respond within 5 s"
    })
public final class ExplainCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Parameters(
      arity = "0..1",
      paramLabel = "NAME",
      completionCandidates = CompletionPlaceholders.Both.class,
      description = "A group, one of its resources, or a node (default: all groups).")
  private String name;

  @Option(names = "--observe", description = "Query the observer even if a daemon is running.")
  private boolean observe;

  @Override
  public Integer call() {
    Path socket = DaemonSocket.of(RuntimePaths.of(System.getenv()), observe);
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    return explain(socket, Optional.ofNullable(name), out, err).number();
  }

  static ExitCode explain(Path socket, Optional<String> name, PrintWriter out, PrintWriter err) {
    DaemonEndpoint daemon = ControlClient.endpointAt(socket);
    return StatusQuery.query(
        daemon,
        out,
        err,
        (document, _) -> {
          ExplainView view = new ExplainView(document, queryScriptErrors(daemon));
          Optional<String> explanation =
              name.isEmpty() ? view.explainAll() : view.explain(name.get());
          if (explanation.isEmpty()) {
            err.println(unknownNameMessage(name.orElse(""), view));
            return ExitCode.FAILURE;
          }
          out.println(explanation.get());
          out.flush();
          name.flatMap(view::findGroup)
              .filter(_ -> document.observed().isEmpty())
              .ifPresent(it -> LastMove.lines(daemon, it.name()).forEach(out::println));
          return ExitCode.OK;
        });
  }

  /** Empty for users other than root, and from an observer. */
  private static List<String> queryScriptErrors(DaemonEndpoint daemon) {
    return daemon.send(new ControlRequest.ScriptErrors())
            instanceof ControlResult.Answered(List<String> lines)
        ? lines
        : List.of();
  }

  private static String unknownNameMessage(String name, ExplainView view) {
    return "ha: unknown group or node %s; valid names: %s"
        .formatted(name, String.join(", ", view.groupAndNodeNames()));
  }
}
