package heartbeat4j.cli.admin;

import heartbeat4j.cli.common.CompletionPlaceholders;
import heartbeat4j.cli.common.OperatorRequest;
import heartbeat4j.cli.common.RequestSender;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.util.concurrent.Callable;

/** {@code ha fence}: fences a node, or shows what that would do. */
@Command(
        name = "fence",
        mixinStandardHelpOptions = true,
        description = {
            "Resets a node by the device of ha.cf; its groups are taken when that is confirmed.",
            "With --dry-run nothing is reset: it says by what, whether the device answers, and"
                    + " whether this node would do it by itself now."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            " 0:the reset was begun, or the answer was given",
            " 1:refused, or heartbeat is not running; the reason is said",
            " 2:wrong switches",
            "12:heartbeat runs and gave no answer within 5 s (45 s with --dry-run)"
        })
public final class FenceCommand implements Callable<Integer> {
    @Parameters(
            paramLabel = "NODE",
            completionCandidates = CompletionPlaceholders.Nodes.class,
            description = "The node, as ha.cf calls it.")
    private String node;

    @Option(names = "--dry-run", description = "Resets nothing, and says what would be done.")
    private boolean dryRun;

    @Option(names = "--yes", description = "Resets it, although it may be at work.")
    private boolean yes;

    @Spec private CommandSpec spec;

    @Override
    public Integer call() {
        return RequestSender.give(spec, OperatorRequest.fence(node, dryRun, yes));
    }
}
