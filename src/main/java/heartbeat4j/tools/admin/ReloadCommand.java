package heartbeat4j.tools.admin;

import heartbeat4j.daemon.control.ControlRequest;
import heartbeat4j.tools.common.OperatorRequest;
import heartbeat4j.tools.common.RequestSender;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** {@code ha reload}: the running daemon reads its configuration again. */
@Command(
    name = "reload",
    mixinStandardHelpOptions = true,
    description = {
      "Reload the configuration on this node.",
      "Unlike heartbeat -r, this does not start a stopped daemon."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      " 0:the new configuration is in effect",
      " 1:invalid or refused configuration (the old one stays), or heartbeat is not running",
      " 2:invalid arguments",
      "12:the daemon did not respond within 5 s, or did not finish within 30 s"
    })
public final class ReloadCommand implements Callable<Integer> {
  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    return RequestSender.send(spec, new OperatorRequest.Valid(new ControlRequest.Reload(), true));
  }
}
