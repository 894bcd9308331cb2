package heartbeat4j.tools;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.tools.CommandExamples.Example;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;

/** Tests the examples and the list of commands that {@code --help} prints. */
class CommandHelpTest {
  @Test
  void helpOfEveryCommandHasExamplesThatItAccepts() {
    for (CommandLine program : CommandSpecs.all()) {
      // The subcommands of cl_status have no help of their own.
      Stream<CommandLine> commands =
          program.getCommandName().equals("ha") ? withSubcommands(program) : Stream.of(program);
      commands.forEach(it -> assertValidExamples(program, it));
    }
  }

  private static Stream<CommandLine> withSubcommands(CommandLine command) {
    return Stream.concat(
        Stream.of(command),
        command.getSubcommands().values().stream().flatMap(CommandHelpTest::withSubcommands));
  }

  private static void assertValidExamples(CommandLine program, CommandLine command) {
    List<Example> examples = CommandExamples.of(command.getCommandSpec());
    String help = command.getUsageMessage(Ansi.OFF);

    assertFalse(examples.isEmpty(), help);
    assertTrue(help.lines().allMatch(it -> it.length() <= 80), help);
    for (Example example : examples) {
      String[] arguments = example.command().replaceAll("^\\S+ | <.*", "").split(" ");
      assertDoesNotThrow(() -> program.parseArgs(arguments), example.command());
      assertTrue(help.contains("\n  " + example.command() + "\n"), help);
    }
  }

  @Test
  void helpOfHaListsEachCommandOnceUnderItsTask() {
    CommandLine ha = Ha.commandLine();
    String help = ha.getUsageMessage(Ansi.OFF);

    List<String> listed =
        help.lines()
            .takeWhile(it -> !it.equals("Examples:"))
            .filter(it -> it.matches("  [a-z].*"))
            .map(it -> it.strip().split(" ", 2)[0])
            .toList();

    assertEquals(List.copyOf(ha.getSubcommands().keySet()), listed);
    assertTrue(help.contains("\n\nRecover from a failure:\n  clear "), help);
  }
}
