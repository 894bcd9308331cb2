package heartbeat4j.tools.admin;

import heartbeat4j.tools.common.CompletionPlaceholders;
import heartbeat4j.tools.common.OperatorRequest;
import heartbeat4j.tools.common.RequestSender;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ha fence}: fences a node, or shows what that would do. */
@Command(
    name = "fence",
    mixinStandardHelpOptions = true,
    description = {
      "Fence a node with the fence device configured in ha.cf.",
      "Its groups are taken over once fencing is confirmed. --dry-run shows the device,"
          + " whether it responds, and whether this node would fence automatically now."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      " 0:fencing has started, or the device has passed the test of --dry-run",
      " 1:refused, the test has failed, or heartbeat is not running",
      " 2:invalid arguments",
      "12:the daemon did not respond within 5 s (45 s with --dry-run)"
    })
public final class FenceCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "NODE",
      completionCandidates = CompletionPlaceholders.Nodes.class,
      description = "Node name, as in ha.cf.")
  private String node;

  @Option(names = "--dry-run", description = "Show what would be done, without fencing.")
  private boolean dryRun;

  @Option(names = "--yes", description = "Fence the node even if it is running resources.")
  private boolean yes;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    return RequestSender.send(spec, OperatorRequest.fence(node, dryRun, yes));
  }
}
