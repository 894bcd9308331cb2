package heartbeat4j.tools;

import heartbeat4j.daemon.control.RuntimePaths;
import heartbeat4j.daemon.control.Version;
import heartbeat4j.tools.agent.HostInspection;
import heartbeat4j.tools.agent.LocalHostInspection;
import heartbeat4j.tools.agent.LocalNodeChecks;
import heartbeat4j.tools.agent.LocalNodeControl;
import heartbeat4j.tools.agent.LocalNodeFiles;
import heartbeat4j.tools.agent.LocalNodePostgresql;
import heartbeat4j.tools.agent.LocalNodeReplication;
import heartbeat4j.tools.agent.LocalNodeSettings;
import heartbeat4j.tools.agent.LocalUdpProbe;
import heartbeat4j.tools.agent.NodeChecks;
import heartbeat4j.tools.agent.NodeControl;
import heartbeat4j.tools.agent.NodeFiles;
import heartbeat4j.tools.agent.NodePostgresql;
import heartbeat4j.tools.agent.NodeReplication;
import heartbeat4j.tools.agent.NodeSettings;
import heartbeat4j.tools.agent.UdpProbe;
import heartbeat4j.tools.common.Terminal;
import heartbeat4j.tools.remote.HaCommands;
import heartbeat4j.tools.remote.ServeCommand;
import heartbeat4j.tools.remote.Services;
import heartbeat4j.tools.report.LocalReports;
import heartbeat4j.tools.report.NodeReports;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.Spec;

/** {@code ha}: the cluster administration command. */
@Command(
    name = "ha",
    description = "Inspect and manage a high availability cluster.",
    mixinStandardHelpOptions = true,
    versionProvider = Ha.VersionText.class,
    commandListHeading = "",
    footer = {
      "",
      "Directories: HA_DIR (default /etc/ha.d), HA_RUN_DIR (/run/heartbeat), HA_LIB_DIR"
          + " (/var/lib/heartbeat)."
    })
public final class Ha implements Runnable, Services.Provider {
  @Spec private CommandSpec spec;

  public static void main(String[] arguments) {
    System.exit(execute(arguments));
  }

  /**
   * Builds the picocli model of the named subcommand only, because building all models takes longer
   * than most commands take to run.
   */
  static int execute(String... arguments) {
    return commandLineFor(arguments).execute(arguments);
  }

  private static CommandLine commandLineFor(String... arguments) {
    String name = arguments.length == 0 ? "" : arguments[0];
    // ha serve is not for people, so help, man pages and completion do not list it.
    if (name.equals("serve")) {
      return commandLine(List.of(ServeCommand.class));
    }
    for (Class<?> subcommand : CommandGroup.allCommands()) {
      if (subcommand.getAnnotation(Command.class).name().equals(name)) {
        return commandLine(List.of(subcommand));
      }
    }
    return commandLine();
  }

  @Override
  public Services newServices() {
    Services services = new Services();
    services.with(NodeReports.class, new LocalReports(Ha::executeCaptured));
    RuntimePaths paths = RuntimePaths.of(System.getenv());
    LocalNodeFiles files = new LocalNodeFiles(paths);
    services.with(NodeFiles.class, files);
    services.with(NodeChecks.class, new LocalNodeChecks(paths, files));
    services.with(NodeControl.class, new LocalNodeControl(paths));
    services.with(HostInspection.class, new LocalHostInspection(paths));
    services.with(NodeReplication.class, new LocalNodeReplication(paths));
    services.with(NodePostgresql.class, new LocalNodePostgresql(paths, Ha::executeCaptured));
    services.with(NodeSettings.class, new LocalNodeSettings(paths, Ha::executeCaptured));
    services.with(UdpProbe.class, new LocalUdpProbe());
    services.with(HaCommands.class, Ha::executeCaptured);
    return services;
  }

  private static HaCommands.Output executeCaptured(List<String> arguments) {
    String[] words = arguments.toArray(String[]::new);
    StringWriter text = new StringWriter();
    PrintWriter writer = new PrintWriter(text);
    int exit = commandLineFor(words).setOut(writer).setErr(writer).execute(words);
    return new HaCommands.Output(exit, text.toString());
  }

  public static CommandLine commandLine() {
    return commandLine(CommandGroup.allCommands());
  }

  private static CommandLine commandLine(List<Class<?>> subcommands) {
    CommandLine command = new CommandLine(new Ha());
    subcommands.forEach(command::addSubcommand);
    command
        .getHelpSectionMap()
        .put(UsageMessageSpec.SECTION_KEY_COMMAND_LIST, CommandGroup::renderAll);
    CommandExamples.addToHelp(command);
    boolean coloured = Terminal.isColourEnabled();
    command.setColorScheme(
        CommandLine.Help.defaultColorScheme(
            coloured ? CommandLine.Help.Ansi.ON : CommandLine.Help.Ansi.OFF));
    return command;
  }

  @Override
  public void run() {
    throw new CommandLine.ParameterException(spec.commandLine(), "Missing subcommand.");
  }

  /** Supplies the output of {@code --version}. */
  static final class VersionText implements CommandLine.IVersionProvider {
    @Override
    public String[] getVersion() {
      return new String[] {"ha " + Version.text()};
    }
  }
}
