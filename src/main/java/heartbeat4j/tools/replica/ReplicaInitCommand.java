package heartbeat4j.tools.replica;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.protocol.model.resource.PostgresqlName;
import heartbeat4j.tools.cluster.ClusterCommand;
import heartbeat4j.tools.cluster.Coordinator;
import heartbeat4j.tools.common.CompletionPlaceholders;
import java.util.Optional;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ha replica init}: replicates this node's database to the other nodes. */
@Command(
    name = "init",
    description = {
      "Replicate this node's database, and add it to a group.",
      "Reaches the nodes with ssh, lists its steps and asks first. Existing replicas are adopted"
          + " without a copy. Other data directories are renamed, never deleted. For a database"
          + " that the cluster already replicates, it sets up the nodes that are new or"
          + " reinstalled, and repairs their logins."
    })
final class ReplicaInitCommand extends ClusterCommand {
  @Parameters(
      paramLabel = "DATABASE",
      description = "The version and name that pg_lsclusters shows, as in postgresql::15/main.")
  private String database;

  @Option(
      names = "--group",
      paramLabel = "GROUP",
      completionCandidates = CompletionPlaceholders.Groups.class,
      description = "The group that gets the database; required if there are several.")
  private String group;

  @Option(names = "--copy", description = "Replace a replica that cannot be adopted by a copy.")
  private boolean copy;

  @Option(names = "--dry-run", description = "Check and list the steps, but change nothing.")
  private boolean dryRun;

  @Override
  protected void run(Coordinator coordinator) {
    PostgresqlName name =
        PostgresqlName.parse(database)
            .orElseThrow(() ->
                usageError(
                    ConfigText.quoted(database)
                        + " is not a database; give postgresql::VERSION/NAME, such as"
                        + " postgresql::15/main"));
    Optional<String> consent = copy ? Optional.empty() : Optional.of(typedCommand() + " --copy");
    new ReplicaInit(coordinator, name, Optional.ofNullable(group), dryRun).run(consent);
  }
}
