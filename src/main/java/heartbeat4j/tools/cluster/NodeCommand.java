package heartbeat4j.tools.cluster;

import heartbeat4j.tools.common.CompletionPlaceholders;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ha node}: changes the members of the cluster. */
@Command(
    name = "node",
    mixinStandardHelpOptions = true,
    description = "Add a node to the cluster, or remove one.",
    subcommands = {NodeCommand.Add.class, NodeCommand.Remove.class})
public final class NodeCommand {
  @Command(
      name = "add",
      description = {
        "Add a node or a witness, and start it.",
        "Reaches the nodes with ssh. The groups keep running."
      })
  static final class Add extends ClusterCommand {
    @Parameters(paramLabel = "NAME", description = "The new node, as uname -n prints it.")
    private String name;

    @Option(names = "--witness", description = "The node votes but runs no resources.")
    private boolean witness;

    @Option(
        names = "--force",
        description =
            "Continue despite a reported risk, such as existing files or a missing"
                + " fence device.")
    private boolean force;

    @Override
    void run(Coordinator coordinator) {
      new NodeAddition(coordinator, nodeName(name), witness, force).run();
    }
  }

  @Command(
      name = "remove",
      description = {
        "Stop a node or a witness, and remove it; it may be dead.",
        "Reaches the nodes with ssh. Its groups move to other nodes first."
      })
  static final class Remove extends ClusterCommand {
    @Parameters(
        paramLabel = "NAME",
        completionCandidates = CompletionPlaceholders.Nodes.class,
        description = "The node, as in ha.cf.")
    private String name;

    @Option(
        names = "--force",
        description = "Continue despite a reported risk, such as a refused login.")
    private boolean force;

    @Override
    void run(Coordinator coordinator) {
      new NodeRemoval(coordinator, nodeName(name), force).run();
    }
  }
}
