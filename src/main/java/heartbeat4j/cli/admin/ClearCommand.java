package heartbeat4j.cli.admin;

import heartbeat4j.cli.common.CompletionPlaceholders;
import heartbeat4j.cli.common.OperatorRequest;
import heartbeat4j.cli.common.RequestSender;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.util.concurrent.Callable;

/** {@code ha clear}: clears a group's recorded failures on this node. */
@Command(
        name = "clear",
        mixinStandardHelpOptions = true,
        description = {
            "Says that a group can run on this node again: what failed here is forgotten.",
            "A start that waits for its next try is tried now. Say it on the node that ha status"
                    + " calls unfit; on the others nothing changes."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            " 0:what failed here with that group is forgotten",
            " 1:refused, or heartbeat is not running; the reason is said",
            " 2:wrong switches",
            "12:heartbeat runs and gave no answer within 5 s"
        })
public final class ClearCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "GROUP",
            completionCandidates = CompletionPlaceholders.Groups.class,
            description = "Its name, or any resource that only this group has.")
    private String group;

    @Spec private CommandSpec spec;

    @Override
    public Integer call() {
        return RequestSender.give(spec, OperatorRequest.clear(group));
    }
}
