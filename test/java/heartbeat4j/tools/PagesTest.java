package heartbeat4j.tools;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;

/** Checks the links and commands of the manual, and that its indexes link to every page. */
class PagesTest {
  private static final Path README = Path.of("README.md");
  private static final Path DIRECTORY = Path.of("src/site/markdown");
  private static final Path SPECIFICATION = DIRECTORY.resolve("specification");
  private static final String INDEX = "index.md";
  private static final Pattern LINK = Pattern.compile("]\\(([^)#\\s]*)#?([^)\\s]*)\\)");

  /** Matches an ha command in inline code or at the start of a line, possibly after a prompt. */
  private static final Pattern CALL =
      Pattern.compile("(?:`|^ *|^[a-z]+# )ha ([a-z][^`\n]*)", Pattern.MULTILINE);

  /** The page "Testing" names the tests that check the blocks of these pages. */
  private static final Set<String> TESTED_PAGES =
      Set.of(
          "change-the-configuration.md",
          "fencing.md",
          "install.md",
          "load-balancer.md",
          "migrate-from-heartbeat-3.md",
          "migrate-from-patroni.md",
          "monitoring.md",
          "nfs-on-lvm.md",
          "nodes-and-keys.md",
          "operations-and-maintenance.md",
          "postgresql-backups.md",
          "postgresql-on-drbd.md",
          "postgresql-operations.md",
          "postgresql-replication.md",
          "postgresql-second-site.md",
          "services.md",
          "specification/commands.md",
          "specification/configuration-changes.md",
          "specification/fencing.md",
          "specification/heartbeat-3.md",
          "stop-and-start-the-cluster.md",
          "troubleshooting.md",
          "tutorial.md");

  /** Their blocks are a diagram and commands that would load a driver into the host's kernel. */
  private static final Set<String> NOT_RUNNABLE =
      Set.of("developers/architecture.md", "watchdog-and-self-fencing.md");

  private static final Map<String, String> NAMES_OF_LONG_TITLES =
      Map.of(
          "add-change-or-remove-a-service",
          "services",
          "back-up-and-restore-a-replicated-database",
          "postgresql-backups",
          "operate-a-replicated-database",
          "postgresql-operations");

  private static final Pattern BLOCK =
      Pattern.compile("^```(.*)\n((?s:.*?))^```$", Pattern.MULTILINE);

  /** Matches the configuration blocks that ManualTest validates. */
  private static final Pattern VALIDATED_BLOCK =
      Pattern.compile("text (ha\\.cf|haresources|authkeys)");

  private static final Pattern BUILD = Pattern.compile("(mvn|sudo (\\S+ )?test/).*");

  private static List<Path> pages() throws IOException {
    try (Stream<Path> files = Files.walk(DIRECTORY)) {
      return files.filter(file -> file.toString().endsWith(".md")).sorted().toList();
    }
  }

  private static String nameOf(Path page) {
    return DIRECTORY.relativize(page).toString();
  }

  @Test
  void everyLinkTargetExists() throws IOException {
    List<String> dead = new ArrayList<>();

    for (Path page : Stream.concat(Stream.of(README), pages().stream()).toList()) {
      Matcher link = LINK.matcher(Files.readString(page));
      while (link.find()) {
        if (!link.group(1).contains(":") && !isValidLink(page, link.group(1), link.group(2))) {
          dead.add(nameOf(page) + ": " + link.group());
        }
      }
    }

    assertEquals(List.of(), dead);
  }

  private static boolean isValidLink(Path from, String file, String heading) throws IOException {
    Path to = file.isEmpty() ? from : from.resolveSibling(file).normalize();
    return Files.isRegularFile(to) && (heading.isEmpty() || headings(to).contains(heading));
  }

  /** Returns the link anchors of the page's headings. */
  private static List<String> headings(Path page) throws IOException {
    return Files.readAllLines(page).stream()
        .filter(line -> line.matches("#+ .*"))
        .map(line -> line.replaceFirst("#+ ", "").toLowerCase(Locale.ROOT))
        .map(line -> line.replaceAll("[^a-z0-9 _-]", "").replace(' ', '-'))
        .toList();
  }

  @Test
  void everyHaCommandUsesExistingSubCommandsAndOptions() throws IOException {
    List<String> wrong = new ArrayList<>();
    int calls = 0;

    for (Path page : Stream.concat(Stream.of(README), pages().stream()).toList()) {
      Matcher call = CALL.matcher(Files.readString(page));
      while (call.find()) {
        calls++;
        if (!isValidCommand(call.group(1).replaceFirst(" \\| .*", "").split("[\\s\\[\\]]+"))) {
          wrong.add(nameOf(page) + ": ha " + call.group(1));
        }
      }
    }

    assertEquals(List.of(), wrong);
    assertTrue(calls > 100, calls + " calls");
  }

  private static boolean isValidCommand(String... words) {
    CommandLine command = Ha.commandLine();
    int used = 0;
    while (used < words.length && command.getSubcommands().containsKey(words[used])) {
      command = command.getSubcommands().get(words[used++]);
    }
    Set<String> options = command.getCommandSpec().optionsMap().keySet();
    return used > 0
        && Arrays.stream(words).filter(word -> word.startsWith("-")).allMatch(options::contains);
  }

  @Test
  void everyCodeBlockIsCoveredByATest() throws IOException {
    List<String> untested = new ArrayList<>();

    for (Path page : pages()) {
      String name = nameOf(page);
      Matcher block = BLOCK.matcher(Files.readString(page));
      while (!TESTED_PAGES.contains(name) && !NOT_RUNNABLE.contains(name) && block.find()) {
        String first = block.group(2).lines().findFirst().orElse("").strip();
        if (!VALIDATED_BLOCK.matcher(block.group(1)).matches() && !BUILD.matcher(first).matches()) {
          untested.add(name + ": " + first);
        }
      }
    }

    assertEquals(List.of(), untested);
  }

  @Test
  void everyPageIsNamedAfterItsTitle() throws IOException {
    for (Path page : pages()) {
      String name = page.getFileName().toString().replaceAll("\\.(md$)?", "");
      String title = headings(page).getFirst().replaceFirst("^the-", "");

      assertEquals(NAMES_OF_LONG_TITLES.getOrDefault(title, title), name);
    }
  }

  @Test
  void indexOfTheGuideLinksToEveryPageExceptThoseOfTheSpecification() throws IOException {
    List<Path> pages =
        pages().stream()
            .filter(page -> !page.startsWith(SPECIFICATION) || page.endsWith(INDEX))
            .toList();

    assertIndexLinksTo(DIRECTORY, pages);
  }

  @Test
  void indexOfTheSpecificationLinksToEachOfItsPages() throws IOException {
    List<Path> pages = pages().stream().filter(page -> page.startsWith(SPECIFICATION)).toList();

    assertIndexLinksTo(SPECIFICATION, pages);
  }

  private static void assertIndexLinksTo(Path directory, List<Path> pages) throws IOException {
    String index = Files.readString(directory.resolve(INDEX));

    assertTrue(pages.size() > 1);
    List<String> missing =
        pages.stream()
            .map(page -> directory.relativize(page).toString())
            .filter(page -> !page.equals(INDEX) && !index.contains("(" + page + ")"))
            .toList();

    assertEquals(List.of(), missing);
  }
}
