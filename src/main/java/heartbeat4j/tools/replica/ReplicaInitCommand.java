package heartbeat4j.tools.replica;

import heartbeat4j.config.host.SystemdUnits;
import heartbeat4j.config.model.ConfigText;
import heartbeat4j.linux.database.cluster.NamedLayout;
import heartbeat4j.protocol.model.resource.PostgresqlName;
import heartbeat4j.tools.agent.NodeReplication.Layout;
import heartbeat4j.tools.cluster.Coordinator;
import heartbeat4j.tools.cluster.ReportingCommand;
import heartbeat4j.tools.common.CompletionPlaceholders;
import heartbeat4j.tools.remote.NodeException;
import java.nio.file.Path;
import java.util.List;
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
final class ReplicaInitCommand extends ReportingCommand {
  @Parameters(
      paramLabel = "DATABASE",
      description =
          "The major version and a name, as in postgresql::15/main; on Debian, see pg_lsclusters.")
  private String database;

  @Option(
      names = "--group",
      paramLabel = "GROUP",
      completionCandidates = CompletionPlaceholders.Groups.class,
      description = "The group that gets the database; required if there are several.")
  private String group;

  @Option(names = "--copy", description = "Replace a replica that cannot be adopted by a copy.")
  private boolean copy;

  @Option(
      names = "--bindir",
      paramLabel = "DIR",
      description = "The server's programs, for a layout other than Debian's.")
  private Path programs;

  @Option(
      names = "--data",
      paramLabel = "DIR",
      description = "With --bindir: the data directory on every data node.")
  private Path data;

  @Option(
      names = "--unit",
      paramLabel = "UNIT",
      description = "With --bindir: each unit that starts the server so far.")
  private List<String> units = List.of();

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
    new ReplicaInit(coordinator, name, Optional.ofNullable(group), dryRun)
        .run(consent, namedLayout());
    if (json) {
      Layout layout = coordinator.local().replication.layout();
      DatabaseGroup chosen = DatabaseGroup.choose(layout, name, Optional.ofNullable(group));
      for (String node : chosen.line().owners()) {
        try {
          new ServerRestarts(coordinator, chosen, List.of(coordinator.connect(node)))
              .printPending();
        } catch (NodeException e) {
          coordinator.print("warning: pending restarts are unknown on " + e.getMessage());
        }
      }
    }
  }

  private Optional<NamedLayout> namedLayout() {
    if (programs == null && data == null && units.isEmpty()) {
      return Optional.empty();
    }
    if (programs == null || data == null) {
      throw usageError("give both --bindir and --data, or none of them and no --unit");
    }
    NamedLayout layout =
        new NamedLayout(
            programs.normalize().toString(),
            data.normalize().toString(),
            units.stream().map(SystemdUnits::withUnitSuffix).distinct().toList());
    Optional<String> invalid = layout.findInvalid();
    if (invalid.isPresent()) {
      throw usageError(
          ConfigText.quoted(invalid.get())
              + " is invalid; give absolute paths and services, without special characters");
    }
    return Optional.of(layout);
  }
}
