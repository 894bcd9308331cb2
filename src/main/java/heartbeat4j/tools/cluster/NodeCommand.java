package heartbeat4j.tools.cluster;

import heartbeat4j.tools.common.CompletionPlaceholders;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ha node}: changes the members of the cluster. */
@Command(
    name = "node",
    mixinStandardHelpOptions = true,
    description = "Add, remove or replace a node.",
    subcommands = {NodeCommand.Add.class, NodeCommand.Remove.class, NodeCommand.Replace.class})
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
    protected void run(Coordinator coordinator) {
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
    protected void run(Coordinator coordinator) {
      new NodeRemoval(coordinator, nodeName(name), force).run();
    }
  }

  @Command(
      name = "replace",
      description = {
        "Give the place of a node or a witness to a new host; the old one may be dead.",
        "Reaches the nodes with ssh. The new host gets the role of the old one and its lines in"
            + " haresources, but not its fence device."
      })
  static final class Replace extends ClusterCommand {
    @Parameters(
        index = "0",
        paramLabel = "OLD",
        completionCandidates = CompletionPlaceholders.Nodes.class,
        description = "The member, as in ha.cf.")
    private String oldName;

    @Parameters(
        index = "1",
        paramLabel = "NEW",
        description = "The new host, as uname -n prints it.")
    private String newName;

    @Option(
        names = "--force",
        description = "Continue despite a reported risk, as with add and remove.")
    private boolean force;

    @Override
    protected void run(Coordinator coordinator) {
      new NodeReplacement(coordinator, nodeName(oldName), nodeName(newName), force).run();
    }
  }
}
