package heartbeat4j.tools.cluster;

import heartbeat4j.tools.remote.NodeException;
import java.io.PrintWriter;
import java.util.Optional;
import picocli.CommandLine.Option;

/** A cluster-wide command that has a dry run, and can print its {@link CommandReport}. */
public abstract class ReportingCommand extends ClusterCommand {
  @Option(names = "--dry-run", description = "Check and show the changes, but make none.")
  protected boolean dryRun;

  @Option(
      names = "--json",
      description = "Print the changes as JSON, and all other text on standard error.")
  protected boolean json;

  @Override
  PrintWriter textOutput() {
    return json ? spec.commandLine().getErr() : super.textOutput();
  }

  @Override
  void printReport(CommandReport report, Optional<NodeException> failure) {
    if (json) {
      spec.commandLine().getOut().append(report.toJson(dryRun, failure)).append('\n').flush();
    }
  }
}
