package heartbeat4j.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.GeneratedSection;
import heartbeat4j.config.model.Directive;
import heartbeat4j.config.model.HostFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual's directives are those of the daemon. */
class ManualTest {
  private static final Path PAGE = Path.of("src/site/markdown/ha.cf.md");
  private static final Path LISTS = PAGE.resolveSibling("specification/heartbeat-3.md");
  private static final Pattern SNIPPET =
      Pattern.compile("\n```text (ha\\.cf|haresources|authkeys)\n(.*?)```\n", Pattern.DOTALL);
  private static final Pattern ONE_VALUE = Pattern.compile("\\| `\\w+ [^` ]+( \\.\\.\\.)?` ");

  @Test
  void compatibilityListsAreUpToDate() throws IOException {
    GeneratedSection.assertUpToDate(LISTS, getClass(), compatibilityLists());
  }

  /** A row needs an example unless its syntax has only one value, which may be repeated. */
  @Test
  void everyEffectiveDirectiveHasARow() throws IOException {
    String rows =
        Files.readAllLines(PAGE).stream()
            .filter(line -> line.startsWith("| `"))
            .filter(line -> line.contains("Example: `") || ONE_VALUE.matcher(line).lookingAt())
            .collect(Collectors.joining("\n"));

    List<String> missing =
        Stream.concat(names(Directive.Effect.WORKS), names(Directive.Effect.OWN))
            .filter(name -> !rows.contains("| `" + name + " ") && !rows.contains("`" + name + "`"))
            .toList();

    assertEquals(List.of(), missing);
  }

  /** Blocks that begin with "```text ha.cf" are lines that a reader may add to his file. */
  @Test
  void everyConfigurationSnippetIsValid() throws IOException {
    FakeHostFacts host = new FakeHostFacts();
    host.uname = "alice";
    host.scripts.addAll(List.of("web", "mail"));
    host.files.put("/etc/ha.d/ipmi", HostFacts.FileKind.PLAIN);
    for (String program : List.of("/usr/local/sbin/on-master", "/usr/local/sbin/disk-guard")) {
      host.files.put(program, HostFacts.FileKind.EXECUTABLE);
    }
    List<String> wrong = new ArrayList<>();
    int snippets = 0;
    for (Path page : pages()) {
      Matcher snippet = SNIPPET.matcher(Files.readString(page));
      while (snippet.find()) {
        snippets++;
        ConfigResult result = validate(snippet.group(1), snippet.group(2), host);
        TestConfig.errors(result).forEach(error -> wrong.add(page + ": " + error));
      }
    }

    assertEquals(List.of(), wrong);
    assertTrue(snippets >= 10, snippets + " pieces");
  }

  private static ConfigResult validate(String file, String text, HostFacts host) {
    String nodes = TestConfig.HA_CF.replace("primary secondary", "alice bob");
    return switch (file) {
      case "authkeys" -> TestConfig.authkeys(text);
      case "haresources" -> TestConfig.validate(nodes, host, text);
      default -> TestConfig.validate(nodes + text, host, "alice 192.0.2.9 nginx\n");
    };
  }

  private static List<Path> pages() throws IOException {
    try (Stream<Path> files = Files.walk(PAGE.getParent())) {
      return files.filter(file -> file.toString().endsWith(".md")).sorted().toList();
    }
  }

  private static String compatibilityLists() {
    Stream<String> defaults =
        Directive.all().stream()
            .flatMap(it -> it.defaultValue().map(value -> it + " " + value).stream());
    return list("Only in heartbeat4j", names(Directive.Effect.OWN))
        + list("Accepted without effect", names(Directive.Effect.NONE))
        + list("Recorded defaults", defaults)
        + "\n";
  }

  private static Stream<String> names(Directive.Effect effect) {
    return Directive.all().stream().filter(it -> it.effect() == effect).map(Directive::keyword);
  }

  private static String list(String title, Stream<String> items) {
    String text = items.sorted().map(item -> "`" + item + "`").collect(Collectors.joining(", "));
    return text.isEmpty() ? "" : "\n**" + title + ":** " + text + ".\n";
  }
}
