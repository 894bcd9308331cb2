package heartbeat4j.tools.admin;

import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.tools.common.OperatorRequest;
import heartbeat4j.tools.common.RequestSender;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code ha accept-members}: an operator discards the member lists that this node remembers. */
@Command(
    name = "accept-members",
    mixinStandardHelpOptions = true,
    description = {
      "Put this node's member list into force without the agreement of the former members.",
      ("Use it when a change of node, witness, quorum or "
          + "fencing directives cannot complete, because too many "
          + "nodes are gone for good. First verify that every node "
          + "that ha status names runs nothing, and will not start "
          + "again with its old ha.cf: otherwise services run on two"
          + " nodes and can corrupt data on shared storage.")
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      " 0:the settings in ha.cf are in force on this node",
      " 1:refused, or heartbeat is not running",
      " 2:invalid arguments",
      "12:the daemon did not respond within 5 s"
    })
public final class AcceptMembersCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    return RequestSender.send(
        spec, new OperatorRequest.Valid(new ControlRequest.AcceptMembers(), false));
  }
}
