package heartbeat4j.tools.admin;

import heartbeat4j.daemon.control.ControlClient;
import heartbeat4j.daemon.control.DaemonEndpoint;
import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.protocol.model.CommandResult;
import heartbeat4j.protocol.model.status.NodeStatus;
import heartbeat4j.protocol.model.status.SettingKind;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.protocol.model.status.StatusDocument.GroupView;
import heartbeat4j.tools.admin.WaitGoals.Goal;
import heartbeat4j.tools.common.CompletionPlaceholders;
import heartbeat4j.tools.common.ExitCode;
import heartbeat4j.tools.common.OperatorRequest;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.function.Function;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** The {@code ha} commands that switch maintenance, standby and disabled groups on and off. */
public final class SettingCommands {
  static final String GROUP = "Group name, or a resource unique to the group.";
  private static final String NODE = "Node name (default: this node).";

  /** A peer confirms with its next heartbeat, which it sends at once. */
  private static final Duration CONFIRMATION_TIMEOUT = Duration.ofSeconds(10);

  private SettingCommands() {}

  @Command(
      mixinStandardHelpOptions = true,
      exitCodeListHeading = "%nExit codes:%n",
      exitCodeList = {
        " 0:all live nodes have the setting; with --wait: it has taken effect",
        " 1:refused or failed, or heartbeat is not running",
        " 2:invalid arguments",
        " 6:set on this node, but a live node has not confirmed it",
        "12:the daemon did not respond within 5 s"
      })
  abstract static class Base implements Callable<Integer> {
    @Mixin private WaitOptions waiting;

    @Spec CommandSpec spec;

    int applySetting(
        String kind, String target, boolean on, String time, Function<StatusDocument, Goal> goal) {
      return applySettings(kind, List.of(target), on, time, goal).number();
    }

    ExitCode applySettings(
        String kind,
        List<String> targets,
        boolean on,
        String time,
        Function<StatusDocument, Goal> goal) {
      String user =
          Optional.ofNullable(System.getenv("SUDO_USER"))
              .filter(it -> !it.isEmpty())
              .orElseGet(() -> System.getProperty("user.name"));
      return waiting.sendAndWaitIfRequested(
          spec,
          targets.stream()
              .map(it -> OperatorRequest.changeSetting(kind, it, on, time, user, isForced()))
              .toList(),
          goal,
          this::awaitConfirmation);
    }

    boolean isForced() {
      return false;
    }

    int withStatus(Function<StatusDocument, ExitCode> action) {
      return new ProgressReporter(daemon(), spec.commandLine().getOut()::println, this::printError)
          .withStatus(action)
          .number();
    }

    static DaemonEndpoint daemon() {
      return ControlClient.endpointAt(RuntimePaths.of(System.getenv()).controlSocket());
    }

    void printError(String text) {
      spec.commandLine().getErr().println("ha: " + text);
    }

    private ExitCode awaitConfirmation(ProgressReporter progress, PrintWriter err) {
      Optional<StatusDocument> answer = progress.awaitPeerConfirmations(CONFIRMATION_TIMEOUT);
      if (answer.isEmpty()) {
        return ExitCode.FAILURE;
      }
      StatusDocument status = answer.get();
      for (StatusDocument.Node node : status.nodes()) {
        if (!node.isPingNode() && node.state().is(NodeStatus.DEAD)) {
          err.println("ha: node " + node.name() + " is down; it gets the setting later");
        }
      }
      warnings(status).forEach(it -> err.println("ha: " + it));
      List<String> missing = status.admin().unconfirmed();
      missing.forEach(it ->
          err.println("ha: node %s has not confirmed the setting; check the links".formatted(it)));
      return missing.isEmpty() ? ExitCode.OK : ExitCode.DEGRADED;
    }

    /** Consequences that the operator may not expect. */
    List<String> warnings(StatusDocument status) {
      return status.admin().unmanaged().isEmpty() || status.admin().probing()
          ? List.of()
          : List.of("groups in maintenance are not affected until it ends");
    }
  }

  @Command(
      name = "maintenance",
      description = {
        "Suspend monitoring, starting, stopping and moving of one group or all groups.",
        "Virtual IPs stay up. A node that shuts down or loses quorum still stops its"
            + " groups, and no other node starts them."
      })
  public static final class Maintenance extends Base {
    @Parameters(
        arity = "0..1",
        paramLabel = "GROUP",
        completionCandidates = CompletionPlaceholders.Groups.class,
        description = GROUP + " Default: the whole cluster.")
    private String group = "";

    @Option(
        names = "--off",
        description = "End maintenance: check what runs, then manage the groups again.")
    private boolean off;

    @Mixin private ExpiryOption expiry;

    @Override
    public Integer call() {
      if (off && !expiry.time().isEmpty()) {
        throw new ParameterException(spec.commandLine(), "--off and --for exclude each other");
      }
      return applySetting(
          "maintenance",
          group,
          !off,
          expiry.time(),
          _ -> off ? this::firstGroupNotRunning : WaitGoals.NONE);
    }

    private Optional<GroupView> firstGroupNotRunning(StatusDocument status) {
      List<String> groups =
          group.isEmpty()
              ? WaitGoals.groupsMatching(
                  status, it -> !status.admin().unmanaged().contains(it.name()))
              : WaitGoals.groupsNamed(status, group);
      return WaitGoals.allRunningOn(groups, _ -> true).firstPendingGroup(status);
    }

    @Override
    List<String> warnings(StatusDocument status) {
      if (off) {
        return status.admin().settings().stream()
            .filter(it -> it.kind().is(SettingKind.MAINTENANCE))
            .map(it -> it.target().map("group "::concat).orElse("the whole cluster"))
            .map(it -> it + " is still in maintenance")
            .toList();
      }
      List<String> all = status.admin().unmanaged();
      return group.isEmpty() || all.size() == 1
          ? List.of()
          : List.of("these groups are in maintenance now: " + String.join(", ", all));
    }
  }

  @Command(
      name = "standby",
      description = {
        "Move all groups off a node and keep them off, even after a reboot.",
        "The node still votes and fences."
      })
  public static final class Standby extends Base {
    @Parameters(
        arity = "0..1",
        paramLabel = "NODE",
        completionCandidates = CompletionPlaceholders.Nodes.class,
        description = NODE)
    private String node = "";

    @Mixin private ExpiryOption expiry;

    @Option(names = "--force", description = MoveCommand.FORCE)
    private boolean force;

    @Override
    boolean isForced() {
      return force;
    }

    @Override
    public Integer call() {
      return applySetting("standby", node, true, expiry.time(), this::evacuationGoal);
    }

    private String nodeName(StatusDocument status) {
      return status.findNode(node).map(StatusDocument.Node::name).orElse(status.self());
    }

    private Goal evacuationGoal(StatusDocument before) {
      String name = nodeName(before);
      List<String> groups =
          WaitGoals.groupsMatching(
              before,
              it ->
                  it.cluster().owners().contains(name)
                      || before.admin().transitionState(it.name(), name).isPresent());
      Goal moved = WaitGoals.allRunningOn(groups, owner -> !owner.equals(name));
      // A disabled group does not start on another node, but it must still have stopped on
      // the standby node.
      return status ->
          moved
              .firstPendingGroup(status)
              .or(() ->
                  status.groups().stream()
                      .filter(it -> status.admin().transitionState(it.name(), name).isPresent())
                      .findFirst());
    }

    @Override
    List<String> warnings(StatusDocument status) {
      List<String> unplaced =
          WaitGoals.groupsMatching(
              status,
              it ->
                  it.wanted().isEmpty()
                      && !status.isDisabled(it)
                      && !status.admin().unmanaged().contains(it.name()));
      return unplaced.isEmpty()
          ? WaitReasons.heldDisk(status, nodeName(status))
              .map(it -> List.of("the move has to wait: " + it))
              .orElse(super.warnings(status))
          : List.of("no node can run these groups now: " + String.join(", ", unplaced));
    }
  }

  @Command(
      name = "online",
      description = "Take a node out of standby, so that it can run groups again.")
  public static final class Online extends Base {
    @Parameters(
        arity = "0..1",
        paramLabel = "NODE",
        completionCandidates = CompletionPlaceholders.Nodes.class,
        description = NODE)
    private String node = "";

    @Override
    public Integer call() {
      return applySetting("standby", node, false, "", _ -> Online::firstGroupNotRunning);
    }

    private static Optional<GroupView> firstGroupNotRunning(StatusDocument status) {
      return WaitGoals.allRunningOn(
              WaitGoals.groupsMatching(status, it -> it.wanted().isPresent()), _ -> true)
          .firstPendingGroup(status);
    }
  }

  @Command(name = "disable", description = "Stop a group and keep it stopped on all nodes.")
  public static final class Disable extends Base {
    @Mixin private GroupSelection selection;
    @Mixin private ExpiryOption expiry;

    @Override
    public Integer call() {
      return selection
          .singleGroup(spec)
          .map(it -> disable(List.of(it)).number())
          .orElseGet(() -> withStatus(this::disableAll));
    }

    private ExitCode disableAll(StatusDocument status) {
      Optional<String> obstacle = GroupSelection.findObstacleToDisablingAll(status);
      obstacle.ifPresent(this::printError);
      return obstacle.isPresent()
          ? ExitCode.FAILURE
          : disable(selection.groupsIn(status).reversed());
    }

    private ExitCode disable(List<String> groups) {
      Optional<String> obstacle =
          WaitReasons.queryStatus(daemon()).flatMap(it -> findHeldDiskOfPeer(it, groups));
      if (obstacle.isPresent()) {
        printError("nothing was changed, because " + obstacle.get());
        return ExitCode.FAILURE;
      }
      return applySettings(
          "disabled",
          groups,
          true,
          expiry.time(),
          it -> WaitGoals.allStopped(selection.groupsIn(it)));
    }

    /** Only the owner knows which of its groups has the held disk, and refuses just that one. */
    private static Optional<String> findHeldDiskOfPeer(StatusDocument status, List<String> groups) {
      return groups.stream()
          .flatMap(it -> status.findGroup(it).stream())
          .flatMap(it -> it.cluster().owners().stream())
          .filter(it -> !it.equals(status.self()) && WaitReasons.heldDisk(status, it).isPresent())
          .findFirst()
          .map(it -> "a stop on " + it + " might not release a disk; run the command there");
    }
  }

  @Command(name = "enable", description = "Allow a disabled group to run again.")
  public static final class Enable extends Base {
    @Mixin private GroupSelection selection;

    @Override
    public Integer call() {
      return selection
          .singleGroup(spec)
          .map(it -> enable(List.of(it)).number())
          .orElseGet(() -> withStatus(this::enableAll));
    }

    private ExitCode enableAll(StatusDocument status) {
      List<String> disabled =
          WaitGoals.groupsMatching(status, it -> status.admin().disabled().contains(it.name()));
      if (disabled.isEmpty()) {
        spec.commandLine().getOut().println(CommandResult.NOTHING_TO_DO + "no group is disabled");
      }
      return enable(disabled);
    }

    private ExitCode enable(List<String> groups) {
      return applySettings(
          "disabled",
          groups,
          false,
          "",
          it -> WaitGoals.allRunningOn(selection.groupsIn(it), _ -> true));
    }
  }
}
