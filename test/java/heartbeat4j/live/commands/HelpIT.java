package heartbeat4j.live.commands;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.live.lab.Program;
import heartbeat4j.live.lab.Shell;
import heartbeat4j.tools.Ha;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Every installed command has a usage text and a man page. */
class HelpIT {
  private static final Path MAN = Program.HOME.toAbsolutePath().resolve("share/man");

  private static List<Path> programs(String directory) throws IOException {
    try (Stream<Path> files = Files.list(Program.HOME.toAbsolutePath().resolve(directory))) {
      return files.filter(Files::isRegularFile).filter(Files::isExecutable).sorted().toList();
    }
  }

  private static String assertPrintsUsage(Path program, String... arguments) {
    List<String> command = new ArrayList<>(List.of(program.toString()));
    command.addAll(List.of(arguments));
    Shell.Output output = Shell.run(command);
    assertEquals(0, output.exit(), command + ": " + output.text());
    assertTrue(
        output.text().toLowerCase(Locale.ROOT).contains("usage"), command + ": " + output.text());
    return output.text();
  }

  @Test
  void everyCommandAnswersHelp() throws IOException {
    List<Path> commands = programs("bin");
    assertTrue(commands.size() >= 7, commands.toString());

    commands.forEach(command -> assertPrintsUsage(command, "--help"));
    for (String directory : List.of("share/heartbeat", "lib")) {
      programs(directory).forEach(script -> assertPrintsUsage(script, "--help"));
    }
    assertPrintsUsage(Program.HOME.toAbsolutePath().resolve("share/heartbeat.init"), "--help");
  }

  @Test
  void everySubCommandAnswersHelp() {
    Path bin = Program.HOME.toAbsolutePath().resolve("bin");

    List<String> subCommands =
        assertPrintsUsage(bin.resolve("ha"), "--help")
            .lines()
            .takeWhile(line -> !line.equals("Examples:"))
            .filter(line -> line.matches("  [a-z].*"))
            .map(line -> line.strip().split(" ")[0])
            .toList();

    assertTrue(subCommands.contains("status") && subCommands.size() >= 12, "" + subCommands);
    subCommands.forEach(HelpIT::assertHelpInThisJvm);
    assertPrintsUsage(bin.resolve("ha"), "status", "--help");
    assertPrintsUsage(bin.resolve("cl_status"), "nodestatus", "--help");
    assertPrintsUsage(bin.resolve("heartbeat"), "--observe", "--help");
    assertPrintsUsage(bin.resolve("heartbeat"), "-f", "--help");
  }

  private static void assertHelpInThisJvm(String subCommand) {
    StringWriter help = new StringWriter();

    int exit = Ha.commandLine().setOut(new PrintWriter(help)).execute(subCommand, "--help");

    assertEquals(0, exit, subCommand);
    assertTrue(help.toString().contains("Usage"), subCommand + ": " + help);
  }

  @Test
  void everyCommandAndFileHasAPageThatManShowsWithoutAWarning() throws IOException {
    List<Path> pages = manPages();
    String names = pages.toString();
    for (Path command : programs("bin")) {
      assertTrue(names.contains("/" + command.getFileName() + "."), command + ": " + names);
    }
    for (String name :
        List.of(
            "ha-status.8",
            "ha.cf.5",
            "haresources.5",
            "authkeys.5",
            "ha-guarantees.7",
            "cl_respawn.1",
            "ha_propagate.8")) {
      assertTrue(names.contains("/" + name + ".gz"), name + ": " + names);
    }
    // Warnings come on standard error, which is all that is left.
    String show = "LC_ALL=C.UTF-8 man --warnings -l \"$0\" 2>&1 >/dev/null";
    for (Path page : pages) {
      Shell.Output output = Shell.run(List.of("sh", "-c", show, page.toString()));
      assertEquals("", output.mustSucceed().text(), page.toString());
    }
  }

  @Test
  void tableOfGuaranteesSaysWhatNeverHappens() {
    String page = source(MAN.resolve("man7/ha-guarantees.7.gz"));

    String safety = page.substring(page.indexOf(".SH \"Safety\""));

    assertTrue(safety.substring(0, safety.indexOf("Never")).contains("two nodes"), safety);
  }

  @Test
  void linksOfManPagesLeadToInstalledPagesOfTheManual() throws IOException {
    Path manual = Program.HOME.resolve("share/doc/src/site/markdown");
    Pattern note = Pattern.compile("(?m)^\\.IP \\[\\d+] .*\n([^:\\s#]+)(#\\S+)?$");

    List<String> targets =
        manPages().stream()
            .flatMap(page -> note.matcher(source(page)).results())
            .map(match -> match.group(1).replace("\\-", "-"))
            .toList();

    assertTrue(targets.contains("specification/guarantees.md"), targets.toString());
    assertEquals(
        List.of(), targets.stream().filter(it -> !Files.exists(manual.resolve(it))).toList());
  }

  private static List<Path> manPages() throws IOException {
    try (Stream<Path> files = Files.walk(MAN)) {
      return files.filter(Files::isRegularFile).sorted().toList();
    }
  }

  private static String source(Path page) {
    return Shell.run(List.of("zcat", page.toString())).mustSucceed().text();
  }
}
