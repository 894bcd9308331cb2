package heartbeat4j.tools.status;

import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.DaemonEndpoint;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.tools.common.CompletionPlaceholders;
import heartbeat4j.tools.common.DaemonSocket;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.common.FreshInstallation;
import heartbeat4j.tools.common.Terminal;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ha status}: shows the nodes, where each group runs, and why. */
@Command(
    name = "status",
    description = "Show whether the cluster is healthy, its problems, nodes and resource groups.",
    mixinStandardHelpOptions = true,
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      " 0:the cluster is healthy",
      " 1:heartbeat is not running, or the group is unknown",
      " 2:invalid arguments",
      " 6:running, but a node, link or group needs attention",
      "12:the daemon did not respond within 5 s"
    })
public final class StatusCommand implements Callable<Integer> {
  private static final Duration WATCH_INTERVAL = Duration.ofSeconds(1);
  private static final String HOME_AND_CLEAR = "\033[H\033[2J";

  @Spec private CommandSpec spec;

  @Parameters(
      arity = "0..1",
      paramLabel = "GROUP",
      completionCandidates = CompletionPlaceholders.Groups.class,
      description = "Show only this group, in detail; its problems decide the exit code.")
  private String group;

  @Option(
      names = {"-v", "--verbose"},
      description = "Also show virtual IPs, health checks, helpers and recent decisions.")
  private boolean verbose;

  @Option(names = "--json", description = "Print the full status as one line of JSON.")
  private boolean json;

  @Option(names = "--watch", description = "Refresh every second until interrupted.")
  private boolean watch;

  @Option(names = "--observe", description = "Query the observer even if a daemon is running.")
  private boolean observe;

  private boolean nagios;

  @Option(
      names = "--nagios",
      description =
          "Act as a monitoring plugin: print one line with performance data, and exit"
              + " with 0 (OK), 1 (warning), 2 (critical, also if the daemon is down"
              + " or does not respond) or 3 (unknown).")
  void setNagios(boolean nagios) {
    this.nagios = nagios;
    if (nagios) {
      // A monitoring system would read the usual 2 as critical.
      spec.exitCodeOnInvalidInput(ExitCode.PLUGIN_UNKNOWN.number());
    }
  }

  @Override
  public Integer call() throws InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    PrintWriter err = spec.commandLine().getErr();
    StatusOptions options = options();
    RuntimePaths paths = RuntimePaths.of(System.getenv());
    // An observer must not hide from a monitoring system that the daemon is down.
    Path socket = nagios && !observe ? paths.controlSocket() : DaemonSocket.of(paths, observe);
    DaemonEndpoint daemon = ControlClient.endpointAt(socket);
    ExitCode code = StatusQuery.show(daemon, out, err, options);
    if (code == ExitCode.FAILURE && !nagios && !json && Files.notExists(socket)) {
      FreshInstallation.hint(paths.configuration()).ifPresent(out::println);
      out.flush();
    }
    while (watch && !out.checkError()) {
      Thread.sleep(WATCH_INTERVAL);
      out.print(Terminal.isPresent() && !json ? HOME_AND_CLEAR : "");
      code = StatusQuery.show(daemon, out, err, options);
    }
    return code.number();
  }

  private StatusOptions options() {
    if (nagios && (json || verbose || watch)) {
      throw new ParameterException(
          spec.commandLine(), "--nagios cannot be combined with --json, --verbose or --watch.");
    }
    if (json && group != null) {
      throw new ParameterException(spec.commandLine(), "--json prints all groups; omit GROUP.");
    }
    return new StatusOptions(
        StatusOptions.Format.of(json, nagios, verbose),
        Optional.ofNullable(group),
        Terminal.isColourEnabled());
  }
}
