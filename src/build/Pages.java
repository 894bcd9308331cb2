import heartbeat4j.config.model.Directive;
import heartbeat4j.tools.CommandExamples;
import heartbeat4j.tools.CommandGroup;
import heartbeat4j.tools.CommandSpecs;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.LocalDate;
import java.time.format.DateTimeFormatter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.Deflater;
import org.apache.commons.compress.compressors.gzip.GzipCompressorOutputStream;
import org.apache.commons.compress.compressors.gzip.GzipParameters;
import picocli.AutoComplete;
import picocli.CommandLine;
import picocli.CommandLine.Help;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;

/**
 * Generates the man pages and the bash and zsh completion in the directory given as the first
 * argument. Command pages come from the picocli specifications; file pages come from the manual and
 * the table of directives.
 */
public final class Pages {
  private static final Path MANUAL = Path.of("src/site/markdown");

  private static final String INSTALLED_MANUAL = "/usr/share/doc/heartbeat4j/" + MANUAL;

  private static final Map<String, String> FILES =
      Map.of(
          "ha.cf", "configuration of a high availability cluster",
          "haresources", "resource groups of a high availability cluster",
          "authkeys", "shared keys that authenticate heartbeat packets");

  private static final List<String> ADMINISTRATION = List.of("heartbeat", "ha");

  private static final List<String> SEE_ALSO =
      List.of(
          "heartbeat(8)",
          "ha(8)",
          "cl_status(1)",
          "hb_standby(1)",
          "hb_takeover(1)",
          "ha.cf(5)",
          "haresources(5)",
          "authkeys(5)",
          "ha-guarantees(7)");

  /** Appended to each completion script that needs node or group names. */
  private static final Path NAME_QUERIES = Path.of("src/build/completion-names.sh");

  private final Path folder;
  private final String version;
  private final String date;

  private Pages(Path folder, String version, LocalDate date) {
    this.folder = folder;
    this.version = version;
    this.date = date.format(DateTimeFormatter.ofPattern("d MMMM uuuu", Locale.ENGLISH));
  }

  public static void main(String[] arguments) throws IOException {
    LocalDate date = LocalDate.parse(arguments[2].substring(0, "2026-01-01".length()));
    new Pages(Path.of(arguments[0]), arguments[1], date).write();
  }

  private void write() throws IOException {
    for (CommandLine command : CommandSpecs.all()) {
      String name = command.getCommandName();
      write(name, ADMINISTRATION.contains(name) ? 8 : 1, command(command.getCommandSpec(), name));
      if (name.equals("ha")) {
        for (CommandLine sub : command.getSubcommands().values()) {
          String page = name + "-" + sub.getCommandName();
          write(page, 8, command(sub.getCommandSpec(), page));
        }
      }
      complete(name, command);
    }
    for (String file : FILES.keySet()) {
      write(file, 5, filePage(file, FILES.get(file)));
    }
    write("cl_respawn", 1, heartbeatCommand("cl_respawn", "restart a program whenever it exits"));
    write(
        "ha_propagate",
        8,
        heartbeatCommand("ha_propagate", "copy ha.cf and authkeys to the other nodes"));
    write("ha-guarantees", 7, Pages::guarantees);
  }

  private interface Content {
    void write(ManPage page) throws IOException;
  }

  private void write(String name, int section, Content content) throws IOException {
    ManPage page = new ManPage(name, section, date, version);
    content.write(page);
    page.listNotes(INSTALLED_MANUAL);
    page.section("SEE ALSO");
    String self = name + "(" + section + ")";
    page.line(
        Stream.concat(SEE_ALSO.stream(), Stream.of(INSTALLED_MANUAL + "/index.md"))
            .filter(other -> !other.equals(self))
            .map(Pages::reference)
            .collect(Collectors.joining(", ")));
    Path file = folder.resolve("man/man" + section + "/" + name + "." + section + ".gz");
    Files.createDirectories(file.getParent());
    // Debian Policy 12.1 asks for "gzip -9".
    GzipParameters gzip = new GzipParameters();
    gzip.setCompressionLevel(Deflater.BEST_COMPRESSION);
    try (OutputStream out = new GzipCompressorOutputStream(Files.newOutputStream(file), gzip)) {
      out.write(page.toString().getBytes(StandardCharsets.UTF_8));
    }
  }

  private static Content command(CommandSpec spec, String name) {
    return page -> {
      List<String> description = texts(spec.usageMessage().description());
      page.section("NAME");
      String brief = description.getFirst().replaceFirst("\\.( .*)?$", "");
      page.line(
          ManPage.escape(name)
              + " \\- "
              + ManPage.escape(Character.toLowerCase(brief.charAt(0)) + brief.substring(1)));
      page.section("SYNOPSIS");
      synopsis(spec).forEach(line -> page.paragraph(call(line)));
      page.section("DESCRIPTION");
      description.forEach(text -> page.paragraph(ManPage.escape(text)));
      arguments(spec, page);
      subCommands(spec, page);
      page.section("EXAMPLES");
      for (CommandExamples.Example example : CommandExamples.of(spec)) {
        page.tagged(ManPage.bold(example.command()), List.of(ManPage.escape(example.effect())));
      }
      Map<String, String> codes = spec.usageMessage().exitCodeList();
      if (!codes.isEmpty()) {
        page.section("EXIT STATUS");
        codes.forEach((code, meaning) ->
            page.tagged(ManPage.bold(code.strip()), List.of(ManPage.escape(meaning))));
      }
      page.section("FILES");
      page.tagged(
          ManPage.italic("/etc/ha.d"),
          List.of("Configuration: ha.cf, haresources and authkeys. Set HA_DIR to override."));
      page.tagged(
          ManPage.italic("/run/heartbeat"),
          List.of("Sockets and records of running groups. Set HA_RUN_DIR to override."));
      page.tagged(
          ManPage.italic("/var/lib/heartbeat"),
          List.of("Persistent state, such as the node's UUID. Set HA_LIB_DIR to override."));
    };
  }

  private static String call(String line) {
    int end = (line + " ").indexOf(' ');
    return ManPage.bold(line.substring(0, end)) + ManPage.escape(line.substring(end));
  }

  private static String reference(String page) {
    int end = page.indexOf('(');
    return end < 0
        ? ManPage.italic(page)
        : ManPage.bold(page.substring(0, end)) + page.substring(end);
  }

  private static List<String> texts(String[] lines) {
    return Arrays.stream(lines)
        .map(line -> line.formatted().strip())
        .filter(line -> !line.isEmpty())
        .toList();
  }

  private static List<String> synopsis(CommandSpec spec) {
    String[] own = spec.usageMessage().customSynopsis();
    if (own.length > 0) {
      return texts(own);
    }
    String text = new Help(spec, Help.defaultColorScheme(Help.Ansi.OFF)).synopsis(0);
    return List.of(text.replaceAll("\\s+", " ").strip());
  }

  private static void arguments(CommandSpec spec, ManPage page) {
    List<OptionSpec> options = spec.options().stream().filter(option -> !option.hidden()).toList();
    if (options.isEmpty() && spec.positionalParameters().isEmpty()) {
      return;
    }
    page.section("OPTIONS");
    for (PositionalParamSpec parameter : spec.positionalParameters()) {
      page.tagged(ManPage.italic(parameter.paramLabel()), escaped(parameter.description()));
    }
    switches(options, page);
  }

  private static void switches(List<OptionSpec> options, ManPage page) {
    for (OptionSpec option : options) {
      String names =
          Arrays.stream(option.names()).map(ManPage::bold).collect(Collectors.joining(", "));
      boolean value = option.arity().max() > 0;
      String between = option.longestName().startsWith("--") ? "=" : " ";
      page.tagged(
          names + (value ? between + ManPage.italic(option.paramLabel()) : ""),
          escaped(option.description()));
    }
  }

  private static List<String> escaped(String[] lines) {
    return texts(lines).stream().map(ManPage::escape).toList();
  }

  private static void subCommands(CommandSpec spec, ManPage page) {
    if (spec.subcommands().isEmpty()) {
      return;
    }
    page.section("COMMANDS");
    if (spec.name().equals("ha")) {
      CommandGroup.ALL.forEach(group -> commandGroup(spec, group, page));
      return;
    }
    for (CommandLine sub : spec.subcommands().values()) {
      CommandSpec of = sub.getCommandSpec();
      page.tagged(ManPage.bold(synopsis(of).getFirst()), escaped(of.usageMessage().description()));
      page.indent();
      switches(of.options(), page);
      page.outdent();
    }
  }

  /** These commands have pages of their own. */
  private static void commandGroup(CommandSpec ha, CommandGroup group, ManPage page) {
    page.subsection(group.heading());
    for (String name : group.names()) {
      String[] description =
          ha.subcommands().get(name).getCommandSpec().usageMessage().description();
      page.tagged(ManPage.bold("ha-" + name) + "(8)", escaped(description).subList(0, 1));
    }
  }

  private static void beginDescription(String name, String brief, ManPage page) {
    page.section("NAME");
    page.line(ManPage.escape(name) + " \\- " + ManPage.escape(brief));
    page.section("DESCRIPTION");
  }

  private static String read(Path source) throws IOException {
    return Files.readString(MANUAL.resolve(source));
  }

  private static Content filePage(String name, String brief) {
    return page -> {
      beginDescription(name, brief, page);
      Path source = Path.of(name + ".md");
      MarkdownPage.write(source, read(source), page);
      if (name.equals("ha.cf")) {
        page.section("ALL DIRECTIVES");
        Directive.all().forEach(directive -> directive(directive, page));
      }
    };
  }

  /** The guide's summary, followed by the exact promises. */
  private static void guarantees(ManPage page) throws IOException {
    beginDescription(
        "ha-guarantees", "when a resource can run twice, and how soon it fails over", page);
    Path summary = Path.of("guarantees.md");
    MarkdownPage.write(summary, read(summary), page);
    page.section("SPECIFICATION");
    Path specification = Path.of("specification/guarantees.md");
    MarkdownPage.write(specification, read(specification), page);
  }

  /** The page of a command that is a script, from its section of the manual. */
  private static Content heartbeatCommand(String name, String brief) {
    return page -> {
      beginDescription(name, brief, page);
      Path source = Path.of("specification/heartbeat-3.md");
      String section = read(source).split("\n## " + name + "\n")[1].split("\n## ")[0];
      MarkdownPage.write(source, section, page);
    };
  }

  private static void directive(Directive directive, ManPage page) {
    List<String> lines = new ArrayList<>(List.of(ManPage.escape(directive.help())));
    directive.defaultValue().ifPresent(value -> lines.add("Default: " + ManPage.escape(value)));
    switch (directive.effect()) {
      case WORKS -> {}
      case OWN -> lines.add("Not supported by Heartbeat 3.");
      case NONE -> lines.add("No effect.");
    }
    page.tagged(
        ManPage.bold(directive.keyword()) + " " + ManPage.escape(directive.grammar()), lines);
  }

  private void complete(String name, CommandLine command) throws IOException {
    String script = AutoComplete.bash(name, command);
    // Remove picocli's installation instructions, which do not apply.
    script =
        script.replaceFirst(
            "(?s)\\A.*?(?=\\nif \\[ -n \"\\$BASH_VERSION)",
            "# Completion of " + name + " for bash; zsh reads it too.\n");
    // In zsh, functions do not see picocli's alias.
    script = script.replace("  alias compopt=complete\n", "  function compopt() { :; }\n");
    if (script.contains("@nodes@") || script.contains("@groups@")) {
      script =
          script
                  .replace("(\"@nodes@\")", "($(_heartbeat_nodes))")
                  .replace("(\"@owners@\")", "($(_heartbeat_owners))")
                  .replace("(\"@groups@\")", "($(_heartbeat_groups))")
                  .replace("(\"@groups@ @nodes@\")", "($(_heartbeat_groups) $(_heartbeat_nodes))")
              + Files.readString(NAME_QUERIES);
    }
    Path bash = Files.createDirectories(folder.resolve("bash-completion/completions"));
    Files.writeString(bash.resolve(name), script);
    Path zsh = Files.createDirectories(folder.resolve("zsh/vendor-completions"));
    Files.writeString(
        zsh.resolve("_" + name),
        """
        #compdef %1$s
        source "${${(%%):-%%x}:A:h}/../../bash-completion/completions/%1$s"
        _bash_complete -o default -F _complete_%1$s
        """
            .formatted(name));
  }
}
