package heartbeat4j.tools.cluster;

import heartbeat4j.config.model.ConfigText;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.tools.agent.LocalHostInspection;
import heartbeat4j.tools.agent.NodeNetwork;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code ha init}: creates and starts a cluster. */
@Command(
    name = "init",
    description = {
      "Create a cluster with one virtual IP, and start it.",
      "Reaches the nodes with ssh and checks them, writes ha.cf, haresources and authkeys"
          + " there, starts and enables heartbeat, and waits until the group runs."
    })
public final class InitCommand extends ClusterCommand {
  @Parameters(
      arity = "1..*",
      paramLabel = "NODE",
      description = "The nodes, as uname -n prints them. The group prefers the first.")
  private List<String> nodes;

  @Option(
      names = "--vip",
      required = true,
      paramLabel = "ADDRESS",
      description = "The virtual IP, optionally as ADDRESS/PREFIX or ADDRESS/PREFIX/INTERFACE.")
  private String vip;

  @Option(
      names = "--resource",
      paramLabel = "RESOURCE",
      description =
          "A resource to start after the address, as in haresources; may be repeated."
              + " The address follows an NFS export."
              + " A service is monitored, and must be stopped and"
              + " disabled on all nodes.")
  private List<String> resources = new ArrayList<>();

  @Option(
      names = "--witness",
      paramLabel = "NODE",
      description = "A member that votes but runs no resources.")
  private List<String> witnesses = new ArrayList<>();

  @Option(
      names = "--output",
      paramLabel = "DIR",
      description = "Only write the files, to this directory.")
  private Optional<Path> output = Optional.empty();

  @Option(
      names = "--force",
      description = "Continue despite a reported risk, such as existing files.")
  private boolean force;

  @Override
  protected void run(Coordinator coordinator) {
    InitialFiles files =
        new InitialFiles(
            nodes.stream().map(this::nodeName).toList(),
            witnesses.stream().map(this::nodeName).toList(),
            InitialFiles.Vip.parse(vip)
                .orElseThrow(() ->
                    usageError(
                        "--vip "
                            + ConfigText.quoted(vip)
                            + " is not of the form"
                            + " ADDRESS[/PREFIX[/INTERFACE]]")),
            resources);
    if (Set.copyOf(files.members()).size() < files.members().size()) {
      throw usageError("a node is named twice");
    }
    if (!witnesses.isEmpty() && nodes.size() < 2) {
      throw usageError("a witness needs at least two other nodes");
    }
    for (String resource : resources) {
      if (!resource.matches("(?!:)[^\\s#\\\\]+")) {
        throw usageError(
            "--resource "
                + ConfigText.quoted(resource)
                + " is not of the form SCRIPT[::ARGUMENT]...; repeat the"
                + " option for each resource");
      }
    }
    ClusterCreation creation = new ClusterCreation(coordinator, files, force);
    RuntimePaths paths = RuntimePaths.of(System.getenv());
    output.ifPresentOrElse(
        it -> creation.writeTo(it, NodeNetwork.ofThisHost(paths), new LocalHostInspection(paths)),
        creation::run);
  }
}
