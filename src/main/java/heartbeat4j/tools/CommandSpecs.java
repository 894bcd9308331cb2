package heartbeat4j.tools;

import heartbeat4j.tools.common.CompletionPlaceholders;
import heartbeat4j.tools.common.Terminal;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/**
 * The picocli specifications of all commands, from which help, man pages and shell completion are
 * generated. The commands inherited from Heartbeat parse their own options with {@code Getopt};
 * their specifications only document them.
 */
public final class CommandSpecs {
  private static final String HEARTBEAT =
      """
      -f || Run in the foreground, as under systemd.
      -d || Increase the debug level; may be repeated.
      -l || Run without realtime priority.
      -M || Send heartbeats but do not manage resources.
      -v || Log the effective configuration at startup.
      -k || Stop the daemon and its resource groups; another node takes over.
      -r || Reload the configuration, or start the daemon if it is stopped.
      -s || Show whether the daemon is running (exit code 0, 1 or 3).
      -V || Print the version.
      -D, -W || Print the default values of directives.
      --observe || Monitor a cluster without joining it; accepts -d, -f, -k and -s.
      -R || Refused: use ha restart.
      -C | STATE | Refused, like -R.
      """;

  private static final String HEARTBEAT_CODES =
      """
       0 | success, or already in the requested state; with -s: running
       1 | failure; with -s: not running, but a pid file exists
       2 | invalid arguments
       3 | with -s: not running
       4 | permission to read the configuration was denied
       6 | invalid configuration; all errors are logged
       12 | with -r: no response within 5 s, or no result within 30 s
       69 | under systemd: a daemon started outside systemd is already running
       70 | internal error
      """;

  private static final String HAND_OVER_CODES =
      """
       0 | request accepted; with --wait: the groups have moved
       1 | refused, failed, not running, permission denied or invalid arguments
       12 | the daemon did not respond within 5 s
      """;

  private static final String MEMBER_CODES =
      """
       0 | request sent to the daemon
       1 | no node specified, heartbeat is not running, or not run as root
      """;

  private static final String CL_STATUS_CODES =
      """
       0 | success; the queried object is running or up
       1 | the queried object is down, dead, not running or not set
       11 | unknown subcommand, option or node, or missing parameter
       12 | the daemon did not respond within 5 s
       13 | unknown link, or invalid response
      """;

  /** A parameter in cl_status's usage. Group 1 matches if it is optional; group 2 is its name. */
  private static final Pattern PARAMETER = Pattern.compile("(\\[)?<([a-z-]+)>\\]?");

  private CommandSpecs() {}

  /** Returns the commands in the order of the manual. */
  public static List<CommandLine> all() {
    return List.of(
        heartbeatCommand(),
        Ha.commandLine(),
        clStatusCommand(),
        handOverCommand("hb_standby"),
        handOverCommand("hb_takeover"),
        membershipCommand("hb_addnode", "Add nodes that run no resources to the cluster."),
        membershipCommand("hb_delnode", "Remove dead nodes from the cluster permanently."));
  }

  static CommandLine heartbeatCommand() {
    CommandSpec spec = newSpecWithExitCodes("heartbeat", HEARTBEAT_CODES);
    spec.usageMessage()
        .description("Start the cluster daemon in the background and wait until it is up.")
        .customSynopsis(
            "heartbeat [-d] [-f] [-l] [-M] [-v]",
            "       heartbeat -k | -r | -s | -V | -D",
            "       heartbeat --observe [-d] [-f] | -k | -s")
        .footer("", "To manage the cluster, see ha --help.");
    HEARTBEAT.lines().map(CommandSpecs::parseOption).forEach(spec::addOption);
    return commandLineWithHelpOption(spec);
  }

  /** The specification of hb_standby or hb_takeover, which take the same arguments. */
  static CommandLine handOverCommand(String name) {
    boolean isStandby = name.equals("hb_standby");
    CommandSpec spec = newSpecWithExitCodes(name, HAND_OVER_CODES);
    spec.usageMessage()
        .description(
            isStandby
                ? "Hand over resource groups to the peer."
                : "Take over resource groups from the peer.")
        .customSynopsis(name + " " + HandOverCommand.SCOPES);
    spec.addOption(
        parseOption(HandOverCommand.WAIT + " || Show each step, and exit with the result."));
    List<String> scopes = List.of("all", "foreign", "local", "failback");
    spec.addPositional(
        PositionalParamSpec.builder()
            .index("0")
            .arity("0..1")
            .paramLabel("GROUPS")
            .hideParamSyntax(true)
            .completionCandidates(scopes)
            .description(
                "all: all groups (default).",
                "local: the groups that prefer this node.",
                "foreign: the groups that prefer the peer.",
                isStandby ? "failback: the same as foreign." : "failback: the same as local.")
            .build());
    return commandLineWithHelpOption(spec);
  }

  private static CommandLine membershipCommand(String name, String description) {
    CommandSpec spec = newSpecWithExitCodes(name, MEMBER_CODES);
    spec.usageMessage().description(description);
    spec.addPositional(
        PositionalParamSpec.builder()
            .index("0..*")
            .arity("1..*")
            .type(List.class)
            .auxiliaryTypes(String.class)
            .paramLabel("NODE")
            .completionCandidates(new CompletionPlaceholders.Nodes())
            .description("Node name, as printed by uname -n on that node.")
            .build());
    return commandLineWithHelpOption(spec);
  }

  /** Derives the subcommands and their options from Heartbeat's usage text. */
  private static CommandLine clStatusCommand() {
    CommandSpec spec = newSpecWithExitCodes("cl_status", CL_STATUS_CODES);
    spec.usageMessage()
        .description("Query the status of nodes, links and resources from scripts.")
        .customSynopsis("cl_status SUB-COMMAND [OPTION...] [PARAMETER...]");
    String list = ClStatus.USAGE.replaceFirst("(?s).*Sub-commands:\n", "");
    for (String text : list.split("\n(?=[a-z])")) {
      CommandSpec sub = parseSubcommand(text.replaceAll("\n\t{3}", " "));
      spec.addSubcommand(sub.name(), sub);
    }
    return commandLineWithHelpOption(spec);
  }

  /** Parses the usage of a subcommand: synopsis, description, and one line per option. */
  private static CommandSpec parseSubcommand(String text) {
    List<String> lines = text.lines().toList();
    String[] synopsis = lines.getFirst().split(" ", 2);
    CommandSpec spec = CommandSpec.create().name(synopsis[0]);
    Matcher parameter = PARAMETER.matcher(synopsis.length > 1 ? synopsis[1] : "");
    while (parameter.find()) {
      boolean optional = parameter.group(1) != null;
      String label = parameter.group(2);
      spec.addPositional(
          PositionalParamSpec.builder()
              .arity(optional ? "0..1" : "1")
              .paramLabel(label.toUpperCase(Locale.ROOT))
              .completionCandidates(
                  label.equals("node-name") ? new CompletionPlaceholders.Nodes() : null)
              .build());
    }
    lines.stream()
        .filter(line -> line.startsWith("\t\t-"))
        .map(line -> line.strip().split("\t"))
        .forEach(cells -> spec.addOption(parseOption(cells[0] + " || " + cells[1])));
    spec.usageMessage()
        .customSynopsis(lines.getFirst().replaceAll("[<>]", ""))
        .description(
            lines.stream()
                .skip(1)
                .map(String::strip)
                .takeWhile(line -> !line.equals("Options:"))
                .toArray(String[]::new));
    return spec;
  }

  private static CommandSpec newSpecWithExitCodes(String name, String codes) {
    CommandSpec spec = CommandSpec.create().name(name);
    Map<String, String> list = new LinkedHashMap<>();
    codes
        .lines()
        .map(line -> line.split(" \\| "))
        .forEach(cells -> list.put(cells[0].length() < 2 ? " " + cells[0] : cells[0], cells[1]));
    UsageMessageSpec usage = spec.usageMessage();
    usage.sortOptions(false);
    usage.exitCodeListHeading("%nExit codes:%n");
    usage.exitCodeList(list);
    return spec;
  }

  /**
   * Parses a row of the form {@code names | parameter | description}; the parameter is optional.
   */
  private static OptionSpec parseOption(String row) {
    List<String> cells = Arrays.stream(row.split("\\|")).map(String::strip).toList();
    boolean isFlag = cells.get(1).isEmpty();
    return OptionSpec.builder(cells.getFirst().split(", "))
        .arity(isFlag ? "0" : "1")
        .type(isFlag ? boolean.class : String.class)
        .paramLabel(cells.get(1))
        .hidden(cells.get(2).startsWith("Refused"))
        .description(cells.get(2))
        .build();
  }

  private static CommandLine commandLineWithHelpOption(CommandSpec spec) {
    spec.addOption(
        OptionSpec.builder("--help")
            .usageHelp(true)
            .description("Show this help and exit.")
            .build());
    return CommandExamples.addToHelp(new CommandLine(spec));
  }

  /** Returns the output of {@code --help}. */
  static String helpText(CommandLine command) {
    return command.getUsageMessage(
        Terminal.isColourEnabled() ? CommandLine.Help.Ansi.ON : CommandLine.Help.Ansi.OFF);
  }
}
