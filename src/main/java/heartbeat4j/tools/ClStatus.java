package heartbeat4j.tools;

import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.daemon.control.clientapi.ClientConnection;
import heartbeat4j.daemon.control.clientapi.ClientMessage;
import heartbeat4j.linux.threads.Threads;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.common.Getopt;
import heartbeat4j.tools.common.HaLog;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * {@code cl_status}: queries nodes, links and resources, with Heartbeat's output and exit codes.
 * Like the original, it connects to the daemon before it validates the parameters.
 */
public final class ClStatus {
  /** Heartbeat's timeout, after which the daemon is considered hung. */
  private static final Duration TIMEOUT = Duration.ofSeconds(5);

  private static final String CANNOT_CONNECT =
      "hb_api_signon: Can't initiate connection to heartbeat";

  private final Supplier<ClientConnection.SignOn> daemon;
  private final PrintStream out;
  private final HaLog log;

  ClStatus(Path socket, PrintStream out, PrintStream err) {
    this(() -> ClientConnection.signOn(socket), out, new HaLog("cl_status", err));
  }

  ClStatus(Supplier<ClientConnection.SignOn> daemon, PrintStream out, HaLog log) {
    this.daemon = daemon;
    this.out = out;
    this.log = log;
  }

  public static void main(String[] arguments) {
    Path socket = RuntimePaths.of(System.getenv()).clientSocket();
    ClStatus command = new ClStatus(socket, System.out, System.err);
    System.exit(command.run(Arrays.asList(arguments)).number());
  }

  /** Runs the command with Heartbeat's timeout. */
  ExitCode run(List<String> arguments) {
    // Even connect blocks if the daemon hangs, so use a thread that ends with the process.
    CompletableFuture<ExitCode> done = new CompletableFuture<>();
    Threads.start("cl_status request", () -> runAndComplete(done, arguments));
    return done.completeOnTimeout(ExitCode.HUNG, TIMEOUT.toMillis(), TimeUnit.MILLISECONDS).join();
  }

  private void runAndComplete(CompletableFuture<ExitCode> done, List<String> arguments) {
    try {
      done.complete(runWithoutTimeout(arguments));
    } catch (RuntimeException | Error e) {
      done.completeExceptionally(e);
    }
  }

  /** Runs the command without a timeout. */
  ExitCode runWithoutTimeout(List<String> arguments) {
    if (arguments.isEmpty()
        || arguments.equals(List.of("-h"))
        || Getopt.isHelpRequested(arguments)) {
      out.print(USAGE);
      return ExitCode.OK;
    }
    String name = arguments.getFirst();
    if (!ClStatusCommands.isKnown(name)) {
      log.error(name + ": invalid sub-command.");
      return ExitCode.BAD_ARGUMENT;
    }
    return runSubcommand(name, arguments.subList(1, arguments.size()));
  }

  private ExitCode runSubcommand(String name, List<String> rest) {
    return switch (daemon.get()) {
      case ClientConnection.SignOn.Accepted(
              ClientConnection connection,
              ClientMessage greeting) -> {
        try (connection) {
          yield new ClStatusCommands(connection, greeting, out, log).run(name, rest);
        }
      }
      case ClientConnection.SignOn.NotRunning _ ->
          name.equals("hbstatus") ? reportDaemonStopped(rest) : reportSignOnFailure(CANNOT_CONNECT);
      case ClientConnection.SignOn.Refused(String reason) ->
          name.equals("hbstatus")
              ? reportConnectionRefused(rest, reason)
              : reportSignOnFailure(reason);
    };
  }

  private ExitCode reportDaemonStopped(List<String> rest) {
    out.println("Heartbeat is stopped on this machine.");
    if (parseHbstatusOptions(rest).has('v')) {
      out.println("(" + CANNOT_CONNECT + ")");
    }
    return ExitCode.FAILURE;
  }

  private ExitCode reportConnectionRefused(List<String> rest, String reason) {
    out.println("Heartbeat is apparently running on this machine, but refuses my connection");
    if (parseHbstatusOptions(rest).has('v')) {
      out.println("(" + reason + ")");
    }
    return ExitCode.OK;
  }

  private Getopt parseHbstatusOptions(List<String> rest) {
    Getopt options = Getopt.parse("hbstatus", "mv", rest);
    options.errors().forEach(log.err()::println);
    return options;
  }

  private ExitCode reportSignOnFailure(String reason) {
    log.error("Cannot signon with heartbeat");
    log.error("REASON: " + reason);
    return ExitCode.FAILURE;
  }

  static final String USAGE =
      """
      Usage: cl_status <sub-command> [<options>] [<parameters>]

      Sub-commands:
      clientstatus <node-name> <client-id> [<timeout>]
      \tShow the status of heartbeat clients.
      hblinkstatus <node-name> <link-name>
      \tShow the status of a heartbeat link
      hbstatus
      \tIndicate if heartbeat is running on the local system.
      \tOptions:
      \t\t-v\tverbose: also add "listnodes -v" output
      listnodes [<option>]
      \tList the nodes in the cluster.
      \tOptions:
      \t\t-p\tlist only 'ping' type nodes
      \t\t-n\tlist only 'normal' type nodes
      \t\t-v\tverbose: also list type and status,
      \t\t\tthen add "listhblinks -v" output
      listhblinks <node-name>
      \tList the network interfaces used as hearbeat links.
      \tOptions:
      \t\t-v\tverbose: list link status as well
      nodestatus <node-name>
      \tList the node status.
      nodeweight <node-name>
      \tList the node weight.
      nodesite <node-name>
      \tList the node site.
      nodetype <node-name>
      \tList the nodes of a given type.
      rscstatus
      \tShow the status of cluster resources.
      hbparameter -p <parameter-name>
      \tRetrieve the value of a cluster parameter.
      \tAs for the valid parameter names, please refer to the man page.
      """;
}
