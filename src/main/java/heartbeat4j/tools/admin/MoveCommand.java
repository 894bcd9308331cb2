package heartbeat4j.tools.admin;

import heartbeat4j.tools.common.CompletionPlaceholders;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.common.OperatorRequest;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code ha move}: moves a group to a node. */
@Command(
    name = "move",
    mixinStandardHelpOptions = true,
    description = {
      "Move a resource group to a node.",
      "The group stays there until that node fails or shuts down, or until --for expires."
          + " No permanent constraint is created. A move to the present owner keeps the group"
          + " there too, and replaces the time of an earlier --for."
    },
    exitCodeListHeading = "%nExit codes:%n",
    exitCodeList = {
      " 0:the move was requested, or NODE owns the group; with --wait: it is running on NODE",
      " 1:refused or failed, or heartbeat is not running",
      " 2:invalid arguments",
      "12:the daemon did not respond within 5 s"
    })
public final class MoveCommand implements Callable<Integer> {
  static final String FORCE = "Move a database even if it loses replication slots.";

  @Parameters(
      index = "0",
      paramLabel = "GROUP",
      completionCandidates = CompletionPlaceholders.Groups.class,
      description = "Group name, or a resource unique to the group.")
  private String group;

  @Parameters(
      index = "1",
      paramLabel = "NODE",
      completionCandidates = CompletionPlaceholders.Owners.class,
      description = "Target node.")
  private String node;

  @Option(
      names = {"--until", "--for"},
      paramLabel = "TIME",
      description = "Move the group back after this time, such as 90s, 30min, 8h or 2d.")
  private String until = "";

  @Option(
      names = "--reason",
      paramLabel = "TEXT",
      description = "Reason to record in the log and in ha explain.")
  private String reason = "";

  @Option(names = "--force", description = FORCE)
  private boolean force;

  @Mixin private WaitOptions waiting;

  @Spec private CommandSpec spec;

  @Override
  public Integer call() {
    return waiting
        .sendAndWaitIfRequested(
            spec,
            List.of(OperatorRequest.move(group, node, until, reason, force)),
            status ->
                WaitGoals.allRunningOn(
                    WaitGoals.groupsNamed(status, group), node::equalsIgnoreCase),
            (progress, err) -> {
              progress
                  .moveDelayReason(group, node)
                  .ifPresent(reason -> err.println("ha: the move has to wait: " + reason));
              return ExitCode.OK;
            })
        .number();
  }
}
