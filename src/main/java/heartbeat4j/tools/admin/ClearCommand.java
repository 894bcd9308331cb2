package heartbeat4j.tools.admin;

import heartbeat4j.tools.common.CompletionPlaceholders;
import heartbeat4j.tools.common.OperatorRequest;
import heartbeat4j.tools.common.RequestSender;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ha clear}: clears a group's recorded failures on all nodes. */
@Command(
    name = "clear",
    mixinStandardHelpOptions = true,
    description = {
      "Clear a resource group's recorded failures on all nodes.",
      "A pending start is retried immediately. Run this on any node; it prints what each node"
          + " has cleared."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      " 0:the failures were cleared on the nodes that answered",
      " 1:refused, or heartbeat is not running",
      " 2:invalid arguments",
      "12:the daemon did not respond within 5 s"
    })
public final class ClearCommand implements Callable<Integer> {
  @Parameters(
      paramLabel = "GROUP",
      completionCandidates = CompletionPlaceholders.Groups.class,
      description = "Group name, or a resource unique to the group.")
  private String group;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    return RequestSender.send(spec, OperatorRequest.clearFailures(group));
  }
}
