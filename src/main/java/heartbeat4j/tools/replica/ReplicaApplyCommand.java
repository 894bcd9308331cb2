package heartbeat4j.tools.replica;

import heartbeat4j.tools.cluster.Coordinator;
import heartbeat4j.tools.cluster.ReportingCommand;
import heartbeat4j.tools.common.CompletionPlaceholders;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ha replica apply}: gives this node's PostgreSQL settings to the other data nodes. */
@Command(
    name = "apply",
    description = {
      "Copy this node's PostgreSQL settings to the other data nodes.",
      "Run it where you have edited the files, or used ALTER SYSTEM. It shows the differences, asks"
          + " first, validates the files on every node, and reloads the servers. A file with the"
          + " word local in its name, such as conf.d/local.conf, stays on its host."
    })
final class ReplicaApplyCommand extends ReportingCommand {
  @Parameters(
      arity = "0..1",
      paramLabel = "NAME",
      completionCandidates = CompletionPlaceholders.Groups.class,
      description = "The database or its group; required if there are several databases.")
  private String name = "";

  @Option(
      names = "--restart",
      description = "Also restart the servers that need it, in a safe order, without a failover.")
  private boolean restart;

  @Override
  protected void run(Coordinator coordinator) {
    DatabaseGroup group = DatabaseGroup.find(coordinator.local().replication.layout(), name);
    new ReplicaApply(coordinator, group, restart, dryRun).run();
  }
}
