package heartbeat4j.cli.admin;

import heartbeat4j.cli.common.OperatorRequest;
import heartbeat4j.cli.common.RequestSender;
import heartbeat4j.control.ControlRequest;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

import java.util.concurrent.Callable;

/** {@code ha reload}: the running daemon reads its configuration again. */
@Command(
        name = "reload",
        mixinStandardHelpOptions = true,
        description = {
            "Has the daemon of this node read its configuration again.",
            "The same as heartbeat -r, except that it does not start a stopped daemon."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            " 0:the new configuration is in force",
            " 1:it has errors and the old one stays in force, or heartbeat is not running",
            " 2:wrong switches",
            "12:no answer within 5 s; the log tells whether it was reloaded"
        })
public final class ReloadCommand implements Callable<Integer> {
    @Spec private CommandSpec spec;

    @Override
    public Integer call() {
        return RequestSender.give(
                spec, new OperatorRequest.Sound(new ControlRequest.Reload(), true));
    }
}
