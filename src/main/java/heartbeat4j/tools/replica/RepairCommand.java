package heartbeat4j.tools.replica;

import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.tools.common.CompletionPlaceholders;
import heartbeat4j.tools.common.Confirmation;
import heartbeat4j.tools.common.ExitCode;
import java.io.PrintWriter;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The arguments of the commands that act on this node's data of one database. */
@Command(mixinStandardHelpOptions = true, exitCodeListHeading = "%nExit codes:%n")
abstract class RepairCommand implements Callable<Integer> {
  @Parameters(
      arity = "0..1",
      paramLabel = "NAME",
      completionCandidates = CompletionPlaceholders.Groups.class,
      description = "The database's resource or group; required if there are several databases.")
  private String name = "";

  @Option(
      names = {"-y", "--yes"},
      description = "Do not ask first; required without a terminal.")
  private boolean yes;

  @Spec private CommandSpec spec;

  abstract ExitCode run(RepairDialog dialog, String database);

  @Override
  public Integer call() {
    PrintWriter err = spec.commandLine().getErr();
    RepairDialog dialog =
        new RepairDialog(
            ControlClient.endpointAt(RuntimePaths.of(System.getenv()).controlSocket()),
            spec.commandLine().getOut(),
            err,
            () -> yes ? Optional.empty() : Confirmation.ask(err));
    return run(dialog, name).number();
  }
}
