package heartbeat4j.cli;

import heartbeat4j.cli.common.CompletionPlaceholders;
import heartbeat4j.cli.common.Terminal;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The picocli specifications of all commands, from which help, man pages and shell completion are
 * generated. Those that scripts have called for twenty years read their own switches ({@code
 * Getopt}); here stands what these mean.
 */
public final class CommandSpecs {
    private static final String HEARTBEAT =
            """
            -f || Stay in the foreground, for systemd.
            -d || More detail in the log; may be repeated.
            -l || Without realtime priority.
            -M || Send heartbeats, manage no resources.
            -v || Write the directives in force to the log.
            -k || Stop it and all groups; another node takes them.
            -r || Read the configuration again; start where none runs.
            -s || Is it running? Exit code 0, 1 or 3.
            -V || Print the version.
            -D, -W || Print the table of defaults.
            --observe || Listen to a cluster without taking part; with -d, -f, -k and -s.
            -R || Refused: see ha restart.
            -C | STATE | Refused, as -R.
            """;

    private static final String HEARTBEAT_CODES =
            """
             0 | done; running; stopped; was running, or stopped, already
             1 | failed; with -s: not running although there is a pid file
             2 | wrong switches
             3 | with -s: not running
             4 | this user may not read the configuration
             6 | the configuration has errors, all of them in the log
            12 | with -r: the daemon gave no answer within 5 s
            69 | started by systemd: one runs already that systemd has not started
            70 | it broke: a mistake in heartbeat itself
            """;

    private static final String HAND_OVER_CODES =
            """
             0 | accepted; with --wait: the groups have moved
             1 | refused, failed, not running or not permitted, or a wrong word
            12 | heartbeat runs and gave no answer within 5 s
            """;

    private static final String MEMBER_CODES =
            """
             0 | handed to the daemon
             1 | no node named, or heartbeat does not run, or you are not root
            """;

    private static final String CL_STATUS_CODES =
            """
             0 | done; the answer is yes
             1 | no, dead, not running, or not set
            11 | unknown sub-command, switch or node, or too few parameters
            12 | heartbeat runs and gave no answer within 5 s
            13 | unknown link, or an answer that could not be read
            """;

    /** Of a call of cl_status; the second group is its name, the first one there when optional. */
    private static final Pattern PARAMETER = Pattern.compile("(\\[)?<([a-z-]+)>\\]?");

    private CommandSpecs() {}

    /** In the order in which a manual names them. */
    public static List<CommandLine> all() {
        return List.of(
                heartbeat(),
                Ha.commandLine(),
                clStatus(),
                handOver("hb_standby"),
                handOver("hb_takeover"),
                members("hb_addnode", "Tells the cluster of further nodes, which own nothing."),
                members("hb_delnode", "Tells the cluster that dead nodes have gone for good."));
    }

    static CommandLine heartbeat() {
        CommandSpec spec = command("heartbeat", HEARTBEAT_CODES);
        spec.usageMessage()
                .description("Starts the daemon in the background, and returns when it is up.")
                .customSynopsis(
                        "heartbeat [-d] [-f] [-l] [-M] [-v]",
                        "       heartbeat -k | -r | -s | -V | -D",
                        "       heartbeat --observe [-d] [-f] | -k | -s")
                .footer("", "The cluster's commands: ha --help.");
        HEARTBEAT.lines().map(CommandSpecs::option).forEach(spec::addOption);
        return commandLine(spec);
    }

    /** Of hb_standby and hb_takeover, which have the same words. */
    static CommandLine handOver(String name) {
        boolean give = name.equals("hb_standby");
        CommandSpec spec = command(name, HAND_OVER_CODES);
        spec.usageMessage()
                .description(
                        give
                                ? "Gives groups to the other node."
                                : "Takes groups of the other node.")
                .customSynopsis(name + " " + HandOverCommand.SCOPES);
        spec.addOption(
                option(HandOverCommand.WAIT + " || Show each step, and exit with the result."));
        List<String> words = List.of("all", "foreign", "local", "failback");
        spec.addPositional(
                PositionalParamSpec.builder()
                        .index("0")
                        .arity("0..1")
                        .paramLabel("GROUPS")
                        .hideParamSyntax(true)
                        .completionCandidates(words)
                        .description(
                                "all: the default.",
                                "local: those that belong to this node.",
                                "foreign: those that belong to the other node.",
                                give
                                        ? "failback: the same as foreign."
                                        : "failback: the same as local.")
                        .build());
        return commandLine(spec);
    }

    private static CommandLine members(String name, String description) {
        CommandSpec spec = command(name, MEMBER_CODES);
        spec.usageMessage().description(description);
        spec.addPositional(
                PositionalParamSpec.builder()
                        .index("0..*")
                        .arity("1..*")
                        .type(List.class)
                        .auxiliaryTypes(String.class)
                        .paramLabel("NODE")
                        .completionCandidates(new CompletionPlaceholders.Nodes())
                        .description("As uname -n prints it there.")
                        .build());
        return commandLine(spec);
    }

    /** Its own help is Heartbeat's text: from there are its sub-commands and their switches. */
    private static CommandLine clStatus() {
        CommandSpec spec = command("cl_status", CL_STATUS_CODES);
        spec.usageMessage()
                .description("Asks after nodes, links and resources, for scripts.")
                .customSynopsis("cl_status SUB-COMMAND [OPTION...] [PARAMETER...]");
        String list = ClStatus.USAGE.replaceFirst("(?s).*Sub-commands:\n", "");
        for (String text : list.split("\n(?=[a-z])")) {
            CommandSpec sub = question(text.replaceAll("\n\t{3}", " "));
            spec.addSubcommand(sub.name(), sub);
        }
        return commandLine(spec);
    }

    /** A sub-command: its call, what it does, and its switches each on a line of its own. */
    private static CommandSpec question(String text) {
        List<String> lines = text.lines().toList();
        String[] call = lines.getFirst().split(" ", 2);
        CommandSpec spec = CommandSpec.create().name(call[0]);
        Matcher parameter = PARAMETER.matcher(call.length > 1 ? call[1] : "");
        while (parameter.find()) {
            boolean optional = parameter.group(1) != null;
            String label = parameter.group(2);
            spec.addPositional(
                    PositionalParamSpec.builder()
                            .arity(optional ? "0..1" : "1")
                            .paramLabel(label.toUpperCase(Locale.ROOT))
                            .completionCandidates(
                                    label.equals("node-name")
                                            ? new CompletionPlaceholders.Nodes()
                                            : null)
                            .build());
        }
        lines.stream()
                .filter(line -> line.startsWith("\t\t-"))
                .map(line -> line.strip().split("\t"))
                .forEach(cells -> spec.addOption(option(cells[0] + " || " + cells[1])));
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

    private static CommandSpec command(String name, String codes) {
        CommandSpec spec = CommandSpec.create().name(name);
        Map<String, String> list = new LinkedHashMap<>();
        codes.lines()
                .map(line -> line.split(" \\| "))
                .forEach(
                        cells ->
                                list.put(
                                        cells[0].length() < 2 ? " " + cells[0] : cells[0],
                                        cells[1]));
        UsageMessageSpec usage = spec.usageMessage();
        usage.sortOptions(false);
        usage.exitCodeListHeading("%nExit codes:%n");
        usage.exitCodeList(list);
        return spec;
    }

    /** A row: names, parameter or nothing, and what it does. */
    private static OptionSpec option(String row) {
        List<String> cells = Arrays.stream(row.split("\\|")).map(String::strip).toList();
        boolean plain = cells.get(1).isEmpty();
        return OptionSpec.builder(cells.getFirst().split(", "))
                .arity(plain ? "0" : "1")
                .type(plain ? boolean.class : String.class)
                .paramLabel(cells.get(1))
                .hidden(cells.get(2).startsWith("Refused"))
                .description(cells.get(2))
                .build();
    }

    private static CommandLine commandLine(CommandSpec spec) {
        spec.addOption(
                OptionSpec.builder("--help")
                        .usageHelp(true)
                        .description("Show this help and exit.")
                        .build());
        return new CommandLine(spec);
    }

    /** What {@code --help} prints. */
    static String help(CommandLine command) {
        return command.getUsageMessage(
                Terminal.coloured() ? CommandLine.Help.Ansi.ON : CommandLine.Help.Ansi.OFF);
    }
}
