package heartbeat4j.tools.history;

import heartbeat4j.config.ConfigResult;
import heartbeat4j.daemon.config.ConfigReader;
import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.daemon.history.HistoryReport;
import heartbeat4j.protocol.model.resource.GroupLabels;
import heartbeat4j.tools.common.CompletionPlaceholders;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.common.SinceOption;
import java.io.IOException;
import java.io.PrintWriter;
import java.time.ZoneId;
import java.time.ZonedDateTime;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ha history}: the events of all nodes in one order, with failovers as timelines. */
@Command(
    name = "history",
    description = "Show the events of all reachable nodes, with a timeline for each failover.",
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      "0:success, even if the events of some nodes are missing",
      "1:the history cannot be read, or the group or node is unknown",
      "2:invalid arguments"
    })
public final class HistoryCommand implements Callable<Integer> {
  /**
   * How much more history than {@code --since} is fetched, so that a failover that began earlier is
   * shown completely.
   */
  private static final long MARGIN_SECONDS = 3600;

  @Spec private CommandSpec spec;

  @Parameters(
      arity = "0..1",
      paramLabel = "NAME",
      completionCandidates = CompletionPlaceholders.Both.class,
      description = "A group, one of its resources, or a node (default: all events).")
  private String name;

  @Option(
      names = "--since",
      paramLabel = "TIME",
      description = "Show only a recent period, given as in " + SinceOption.FORMS + ".")
  private String since;

  @Option(names = "--json", description = "Print the history as JSON.")
  private boolean json;

  @Override
  public Integer call() {
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    OptionalLong seconds =
        since == null
            ? OptionalLong.of(HistoryQuery.ALL_SECONDS)
            : SinceOption.parseSeconds(since, ZonedDateTime.now(ZoneId.systemDefault()));
    if (seconds.isEmpty()) {
      err.println("ha: " + SinceOption.describeInvalid(since));
      return ExitCode.USAGE.number();
    }
    try {
      printHistory(RuntimePaths.of(System.getenv()), seconds.getAsLong(), out);
      return ExitCode.OK.number();
    } catch (IOException e) {
      err.println("ha: " + e.getMessage());
      return ExitCode.FAILURE.number();
    } finally {
      out.flush();
    }
  }

  private void printHistory(RuntimePaths paths, long seconds, PrintWriter out) throws IOException {
    long from = since == null ? Long.MIN_VALUE : System.currentTimeMillis() - seconds * 1000;
    Optional<String> daemonError = Optional.empty();
    HistoryReport report;
    try {
      report =
          HistoryQuery.queryCluster(
              ControlClient.endpointAt(paths.controlSocket()), seconds + MARGIN_SECONDS);
    } catch (IOException e) {
      daemonError = Optional.of(String.valueOf(e.getMessage()));
      report = HistoryQuery.readFiles(paths.state()).withLabels(readLabels(paths));
    }
    report = (name == null ? report : filterByNodeOrGroup(report, name)).since(from);
    if (json) {
      HistoryJson.write(report, daemonError.isEmpty(), out);
      out.println();
      return;
    }
    List<String> lines = HistoryView.lines(report, ZoneId.systemDefault());
    out.println(lines.isEmpty() ? "No events." : String.join("\n", lines));
    HistoryView.missingEventWarnings(report).forEach(out::println);
    daemonError.ifPresent(reason -> out.println("Missing: all other nodes: " + reason));
  }

  private static GroupLabels readLabels(RuntimePaths paths) {
    return ConfigReader.read(paths.configuration(), Optional.empty())
            instanceof ConfigResult.Accepted accepted
        ? accepted.configuration().labels()
        : GroupLabels.NONE;
  }

  /** A node takes precedence over a resource of the same name. */
  static HistoryReport filterByNodeOrGroup(HistoryReport report, String name) throws IOException {
    String node = name.toLowerCase(Locale.ROOT);
    if (report.hasNode(node)) {
      return report.ofNode(node);
    }
    List<String> groups = report.findGroups(name);
    if (groups.size() == 1) {
      return report.ofGroup(groups.getFirst());
    }
    throw new IOException(
        groups.isEmpty()
            ? "unknown group or node %s; ha status lists them".formatted(name)
            : "%s occurs in %d groups; name one of %s"
                .formatted(name, groups.size(), String.join(", ", groups)));
  }
}
