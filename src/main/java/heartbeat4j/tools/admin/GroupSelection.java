package heartbeat4j.tools.admin;

import heartbeat4j.protocol.model.AdminSetting;
import heartbeat4j.protocol.model.status.SettingKind;
import heartbeat4j.protocol.model.status.StatusDocument;
import heartbeat4j.tools.common.CompletionPlaceholders;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Parameters;

/** {@code GROUP} or {@code --all}, for {@code ha disable} and {@code ha enable}. */
final class GroupSelection {
  @Parameters(
      arity = "0..1",
      paramLabel = "GROUP",
      completionCandidates = CompletionPlaceholders.Groups.class,
      description = SettingCommands.GROUP)
  private String group;

  @Option(names = "--all", description = "All groups, instead of GROUP.")
  private boolean all;

  /** Empty for {@code --all}. */
  Optional<String> singleGroup(CommandSpec spec) {
    if (all == (group != null)) {
      throw new ParameterException(spec.commandLine(), "Give either GROUP or --all");
    }
    return Optional.ofNullable(group);
  }

  List<String> groupsIn(StatusDocument status) {
    return all ? WaitGoals.groupsMatching(status, _ -> true) : WaitGoals.groupsNamed(status, group);
  }

  /**
   * Each disabled group is a setting. The daemon would refuse only after some groups had stopped.
   */
  static Optional<String> findObstacleToDisablingAll(StatusDocument status) {
    long others =
        status.admin().settings().stream()
            .filter(it -> !it.kind().is(SettingKind.DISABLED))
            .count();
    return Optional.of(
            ("nothing was changed, because %d disabled groups would exceed the limit of"
                    + " %d settings; to stop all groups, run ha standby for each node")
                .formatted(status.groups().size(), AdminSetting.ON_MAX))
        .filter(_ -> others + status.groups().size() > AdminSetting.ON_MAX);
  }
}
