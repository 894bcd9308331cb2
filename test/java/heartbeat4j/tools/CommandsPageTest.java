package heartbeat4j.tools;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.tools.common.ExitCode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

/** Tests that the commands page lists every command, option and exit code. */
class CommandsPageTest {
  private static final Path PAGES = Path.of("src/site/markdown");

  private static String page() throws IOException {
    return Files.readString(PAGES.resolve("commands.md"));
  }

  private static String heartbeat3Page() throws IOException {
    return Files.readString(PAGES.resolve("compatibility-with-heartbeat-3.md"));
  }

  @Test
  void pageNamesEverySubCommandOfHaAndItsOptions() throws IOException {
    String page = page();
    TreeSet<String> missing = new TreeSet<>();

    for (CommandLine command : Ha.commandLine().getSubcommands().values()) {
      String name = command.getCommandName();
      Stream<String> options =
          command.getCommandSpec().options().stream()
              .filter(option -> !option.hidden())
              .map(OptionSpec::longestName);
      Stream.concat(Stream.of("## ha " + name), options)
          .filter(text -> !page.contains(text))
          .forEach(missing::add);
    }

    assertEquals(List.of(), List.copyOf(missing));
  }

  @Test
  void sectionOfEveryCommandHasAnExample() throws IOException {
    List<String> missing = new ArrayList<>();

    for (String section : (page() + heartbeat3Page()).split("\n## ")) {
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

  @Test
  void everyNestedSubCommandHasAnExample() throws IOException {
    for (CommandLine command : Ha.commandLine().getSubcommands().values()) {
      for (CommandLine nested : command.getSubcommands().values()) {
        String name = nested.getCommandSpec().qualifiedName();

        assertTrue(hasExample(page(), name), name);
      }
    }
  }

  /** An example follows a prompt, or names the program by its path in a configuration line. */
  private static boolean hasExample(String text, String command) {
    String example = "(?m)^( *[a-z]+# | {4}.*/)" + Pattern.quote(command) + "( |$)";
    return Pattern.compile(example).matcher(text).find();
  }

  @Test
  void argumentsOfEveryHaExampleAreAccepted() throws IOException {
    List<String> examples =
        Pattern.compile("(?m)^ *[a-z]+# ha ([^<|\n]+)")
            .matcher(page())
            .results()
            .map(match -> match.group(1))
            .toList();

    assertTrue(examples.size() >= Ha.commandLine().getSubcommands().size());
    for (String example : examples) {
      assertDoesNotThrow(() -> Ha.commandLine().parseArgs(example.split(" ")), example);
    }
  }

  @Test
  void pageNamesEveryExitCode() throws IOException {
    String page = page();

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
