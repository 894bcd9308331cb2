package heartbeat4j.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.GeneratedSection;
import heartbeat4j.tools.common.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/** Generates the manual's list of commands from their help, and tests that both are complete. */
class CommandsPageTest {
  private static final Path PAGES = Path.of("src/site/markdown");

  /** An option or a command in a description. */
  private static final Pattern LITERAL =
      Pattern.compile("--[a-z-]+|\\bheartbeat -[a-z]|\\bha [a-z-]+");

  /** A wrong use of these commands loses data, so the page has their whole description. */
  private static final Set<String> WITH_WARNING = Set.of("fence-confirm", "accept-members");

  private static String heartbeat3Page() throws IOException {
    return Files.readString(PAGES.resolve("specification/heartbeat-3.md"));
  }

  @Test
  void pageIsUpToDate() throws IOException {
    Map<String, CommandLine> commands = Ha.commandLine().getSubcommands();
    StringBuilder text = new StringBuilder("\n");

    for (CommandGroup group : CommandGroup.ALL) {
      text.append("## ").append(group.heading()).append("\n\n");
      group.names().forEach(name -> text.append(section(commands.get(name).getCommandSpec())));
    }
    text.append("## Run the daemon\n\n");
    text.append(section(CommandSpecs.heartbeatCommand().getCommandSpec()));

    GeneratedSection.assertUpToDate(PAGES.resolve("commands.md"), getClass(), text.toString());
  }

  private static String section(CommandSpec command) {
    String subcommands =
        command.subcommands().values().stream()
            .map(it -> usage(it.getCommandSpec()))
            .collect(Collectors.joining());
    return "### " + command.qualifiedName() + "\n\n" + usage(command) + subcommands;
  }

  private static String usage(CommandSpec command) {
    String[] lines = command.usageMessage().description();
    String description =
        Stream.of(lines)
            .limit(WITH_WARNING.contains(command.name()) ? lines.length : 1)
            .map(line -> LITERAL.matcher(line.formatted()).replaceAll("`$0`"))
            .collect(Collectors.joining(" "));
    return synopsis(command).indent(4) + "\n" + description + "\n\n";
  }

  private static String synopsis(CommandSpec command) {
    String[] custom = command.usageMessage().customSynopsis();
    if (custom.length > 0) {
      return Stream.of(custom).map(String::strip).collect(Collectors.joining("\n"));
    }
    // Long names explain themselves, and every command has --help and --version.
    List<String> parts = new ArrayList<>(List.of(command.qualifiedName()));
    command.options().stream()
        .filter(it -> !it.hidden() && !it.usageHelp() && !it.versionHelp() && it.group() == null)
        .map(CommandsPageTest::synopsis)
        .sorted()
        .forEach(parts::add);
    command.argGroups().forEach(it -> parts.add(it.synopsis().replace('=', ' ')));
    command.positionalParameters().stream()
        .filter(it -> !it.hidden())
        .forEach(it -> parts.add(synopsis(it)));
    if (!command.subcommands().isEmpty()) {
      parts.add("[COMMAND]");
    }
    return String.join(" ", parts);
  }

  private static String synopsis(ArgSpec argument) {
    String text = argument.paramLabel();
    if (argument instanceof OptionSpec option) {
      String name =
          Stream.of(option.names())
              .filter(it -> it.startsWith("--"))
              .min(Comparator.comparingInt(String::length))
              .orElseThrow();
      text = option.arity().max() == 0 ? name : name + " " + text;
    }
    return (argument.required() ? text : "[" + text + "]") + (argument.isMultiValue() ? "..." : "");
  }

  @Test
  void sectionOfEveryHeartbeat3CommandHasAnExample() throws IOException {
    List<String> missing = new ArrayList<>();

    for (String section : heartbeat3Page().split("\n## ")) {
      String heading = section.lines().findFirst().orElseThrow();
      // The headings of other sections are capitalised.
      if (Character.isLowerCase(heading.charAt(0))) {
        Stream.of(heading.split(", "))
            .filter(command -> !hasExample(section, command))
            .forEach(missing::add);
      }
    }

    assertEquals(List.of(), missing);
  }

  /** An example follows a prompt, or names the program by its path in a configuration line. */
  private static boolean hasExample(String text, String command) {
    String example = "(?m)^( *[a-z]+# | {4}.*/)" + Pattern.quote(command) + "( |$)";
    return Pattern.compile(example).matcher(text).find();
  }

  @Test
  void specificationNamesEveryExitCode() throws IOException {
    String page = Files.readString(PAGES.resolve("specification/commands.md"));

    List<Integer> missing =
        Arrays.stream(ExitCode.values())
            .map(ExitCode::number)
            .filter(number -> !page.contains("| " + number + " |"))
            .toList();

    assertEquals(List.of(), missing);
  }

  @Test
  void pageNamesEverySubCommandOfClStatus() throws IOException {
    String page = heartbeat3Page();

    List<String> missing =
        ClStatus.USAGE
            .lines()
            .filter(line -> line.matches("[a-z]+ ?.*"))
            .map(line -> line.split(" ")[0])
            .filter(name -> !page.contains("`" + name))
            .toList();

    assertEquals(List.of(), missing);
  }

  @Test
  void helpOfHeartbeatListsEveryOption() {
    String names =
        CommandSpecs.heartbeatCommand().getCommandSpec().optionsMap().keySet().toString();

    Heartbeat.OPTIONS
        .replace(":", "")
        .chars()
        .mapToObj(letter -> "-" + (char) letter)
        .forEach(name -> assertTrue(names.contains(name), name + " in " + names));
  }

  @Test
  void helpOfClStatusListsTheOptionsOfItsSubCommands() {
    CommandLine command =
        CommandSpecs.all().stream()
            .filter(each -> each.getCommandName().equals("cl_status"))
            .findFirst()
            .orElseThrow();

    CommandLine listed = command.getSubcommands().get("listnodes");

    assertEquals(
        List.of("-p", "-n", "-v"),
        listed.getCommandSpec().options().stream().map(OptionSpec::longestName).toList());
  }
}
