package heartbeat4j.tools.admin;

import heartbeat4j.tools.common.CompletionPlaceholders;
import heartbeat4j.tools.common.OperatorRequest;
import heartbeat4j.tools.common.RequestSender;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ha fence-confirm}: an operator confirms that a node is off. */
@Command(
    name = "fence-confirm",
    mixinStandardHelpOptions = true,
    description = {
      "Confirm that a node is powered off when its fence device cannot.",
      "This node then takes over its groups immediately. First verify that the node is off,"
          + " or disconnect its power: otherwise services run on both nodes and can"
          + " corrupt data on shared storage."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      " 0:the confirmation was accepted",
      " 1:refused, or heartbeat is not running",
      " 2:invalid arguments",
      "12:the daemon did not respond within 5 s"
    })
public final class FenceConfirmCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "NODE",
      completionCandidates = CompletionPlaceholders.Nodes.class,
      description = "Name of the powered-off member or removed node.")
  private String node;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    return RequestSender.send(spec, OperatorRequest.confirmFence(node));
  }
}
