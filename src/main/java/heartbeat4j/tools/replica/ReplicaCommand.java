package heartbeat4j.tools.replica;

import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.tools.common.Terminal;
import heartbeat4j.tools.status.DatabaseView;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code ha replica}: shows the roles and the lag of each replicated database. */
@Command(
    name = "replica",
    mixinStandardHelpOptions = true,
    description = {
      "Show, set up or repair the replication of a database.",
      "Without a subcommand, it shows each node's role and lag, and whether it can take over."
    },
    subcommands = {
      ReplicaInitCommand.class,
      ReplicaApplyCommand.class,
      CopyCommand.class,
      AcceptLossCommand.class
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      " 0:no database needs attention",
      " 1:heartbeat is not running",
      " 2:invalid arguments",
      " 6:a database needs attention",
      "12:the daemon did not respond within 5 s"
    })
public final class ReplicaCommand implements Callable<Integer> {
  @Option(names = "--json", description = "Print the databases and their problems as JSON.")
  private boolean json;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    return DatabaseView.show(
            ControlClient.endpointAt(RuntimePaths.of(System.getenv()).controlSocket()),
            spec.commandLine().getOut(),
            spec.commandLine().getErr(),
            json,
            Terminal.isColourEnabled())
        .number();
  }
}
