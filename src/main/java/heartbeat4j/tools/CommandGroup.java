package heartbeat4j.tools;

import heartbeat4j.tools.admin.AcceptMembersCommand;
import heartbeat4j.tools.admin.ClearCommand;
import heartbeat4j.tools.admin.DirectorCommand;
import heartbeat4j.tools.admin.FenceCommand;
import heartbeat4j.tools.admin.FenceConfirmCommand;
import heartbeat4j.tools.admin.MoveCommand;
import heartbeat4j.tools.admin.ReloadCommand;
import heartbeat4j.tools.admin.SettingCommands;
import heartbeat4j.tools.cluster.ApplyCommand;
import heartbeat4j.tools.cluster.InitCommand;
import heartbeat4j.tools.cluster.KeyCommand;
import heartbeat4j.tools.cluster.NodeCommand;
import heartbeat4j.tools.config.CheckCommand;
import heartbeat4j.tools.config.ImportCommand;
import heartbeat4j.tools.decode.DecodeCommand;
import heartbeat4j.tools.demo.DemoCommand;
import heartbeat4j.tools.history.HistoryCommand;
import heartbeat4j.tools.plan.PlanCommand;
import heartbeat4j.tools.replica.ReplicaCommand;
import heartbeat4j.tools.report.ReportCommand;
import heartbeat4j.tools.status.ExplainCommand;
import heartbeat4j.tools.status.StatusCommand;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import picocli.CommandLine.Command;
import picocli.CommandLine.Help;

/** The subcommands of {@code ha} for one kind of task, as its help and man page list them. */
public record CommandGroup(String heading, List<Class<?>> commands) {
  public static final List<CommandGroup> ALL =
      List.of(
          new CommandGroup(
              "Get started", List.of(DemoCommand.class, InitCommand.class, ImportCommand.class)),
          new CommandGroup(
              "Inspect the cluster",
              List.of(
                  StatusCommand.class,
                  ExplainCommand.class,
                  HistoryCommand.class,
                  PlanCommand.class)),
          new CommandGroup(
              "Move, stop and maintain",
              List.of(
                  MoveCommand.class,
                  SettingCommands.Standby.class,
                  SettingCommands.Online.class,
                  SettingCommands.Maintenance.class,
                  SettingCommands.Disable.class,
                  SettingCommands.Enable.class,
                  RestartCommand.class)),
          new CommandGroup(
              "Operate a database or a load balancer",
              List.of(ReplicaCommand.class, DirectorCommand.class)),
          new CommandGroup(
              "Recover from a failure",
              List.of(
                  ClearCommand.class,
                  FenceCommand.class,
                  FenceConfirmCommand.class,
                  AcceptMembersCommand.class)),
          new CommandGroup(
              "Change the configuration",
              List.of(
                  CheckCommand.class,
                  ApplyCommand.class,
                  ReloadCommand.class,
                  NodeCommand.class,
                  KeyCommand.class)),
          new CommandGroup(
              "Report a problem",
              List.of(ReportCommand.class, DecodeCommand.class, VersionCommand.class)));

  public List<String> names() {
    return commands.stream().map(it -> it.getAnnotation(Command.class).name()).toList();
  }

  static List<Class<?>> allCommands() {
    return ALL.stream().flatMap(it -> it.commands.stream()).toList();
  }

  /** Lists the commands under their headings. The model of a single command has only that one. */
  static String renderAll(Help help) {
    StringBuilder text = new StringBuilder();
    for (CommandGroup group : ALL) {
      Map<String, Help> listed = new LinkedHashMap<>(help.subcommands());
      listed.keySet().retainAll(group.names());
      if (!listed.isEmpty()) {
        text.append('\n').append(group.heading).append(":\n").append(help.commandList(listed));
      }
    }
    return text.toString();
  }
}
