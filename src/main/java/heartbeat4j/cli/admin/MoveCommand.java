package heartbeat4j.cli.admin;

import heartbeat4j.cli.common.CompletionPlaceholders;
import heartbeat4j.cli.common.ExitCode;
import heartbeat4j.cli.common.OperatorRequest;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

import java.util.concurrent.Callable;

/** {@code ha move}: moves a group to a node. */
@Command(
        name = "move",
        mixinStandardHelpOptions = true,
        description = {
            "Moves one group to one node.",
            "It stays there until that node fails or leaves, or until --until is over; nothing"
                    + " else is left behind."
        },
        exitCodeListHeading = "%nExit codes:%n",
        exitCodeList = {
            " 0:its owner was asked to hand it over; with --wait: it runs there",
            " 1:refused or failed, or heartbeat is not running; the reason is said",
            " 2:wrong switches",
            "12:heartbeat runs and gave no answer within 5 s"
        })
public final class MoveCommand implements Callable<Integer> {
    @Parameters(
            index = "0",
            paramLabel = "GROUP",
            completionCandidates = CompletionPlaceholders.Groups.class,
            description = "Its name, or any resource that only this group has.")
    private String group;

    @Parameters(
            index = "1",
            paramLabel = "NODE",
            completionCandidates = CompletionPlaceholders.Nodes.class,
            description = "Where it should run.")
    private String node;

    @Option(
            names = {"--until", "--for"},
            paramLabel = "TIME",
            description = "Go back after so long: 90s, 30min, 8h or 2d.")
    private String until = "";

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            description = "Why, for the log and ha explain.")
    private String reason = "";

    @Mixin private WaitOptions waiting;

    @Spec private CommandSpec spec;

    @Override
    public Integer call() {
        return waiting.give(
                spec,
                OperatorRequest.move(group, node, until, reason),
                status -> WaitGoals.runOn(WaitGoals.named(status, group), node::equalsIgnoreCase),
                (_, _) -> ExitCode.OK);
    }
}
