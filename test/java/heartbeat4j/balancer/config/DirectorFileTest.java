package heartbeat4j.balancer.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.balancer.model.DirectorFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Validates the files under test/resources/ldirectord. For each file, {@code verdicts.txt} has the
 * verdict of ldirectord 4.12, followed by our output. {@code -Drewrite} updates our output; review
 * it before committing.
 */
class DirectorFileTest {
  private static final Path DIRECTORY = Path.of("test/resources/ldirectord");
  private static final Path VERDICTS = DIRECTORY.resolve("verdicts.txt");

  /** The files for which our verdict differs from ldirectord's, with the reason. */
  private static final Map<String, String> DIFFERENT =
      new TreeMap<>(
          Map.of(
              "address-without-port",
              "it takes 192 for a firewall mark",
              "broken-expression",
              "it would fail in the middle of each check",
              "comment-behind-yes-in-a-service",
              "a blank in front of a comment is no part of a word",
              "firewall-mark-nought",
              "all packets without a mark have it",
              "invisible-blanks-in-an-empty-line",
              "nobody sees them",
              "port-nought",
              "no packet has it",
              "weight-too-large",
              "the kernel refuses it"));

  /** Directives that are accepted only for compatibility, and the IPv6 form of fallback. */
  private static final List<String> WITHOUT_ROW =
      List.of(
          "comment",
          "execute",
          "fallback6",
          "fork",
          "load",
          "logfile",
          "monitorfile",
          "readdquiescent",
          "servicename",
          "supervised");

  @Test
  void verdictsMatchLdirectordExceptForKnownDifferences() throws IOException {
    List<String> different = new ArrayList<>();
    for (String part : parts()) {
      String[] lines = part.split("\n", 3);
      boolean accepted = read(lines[0]) instanceof DirectorFile.Read.Accepted;
      if (lines[1].startsWith("ldirectord: accept") != accepted) {
        different.add(lines[0]);
      }
    }

    assertEquals(List.copyOf(DIFFERENT.keySet()), different);
  }

  @Test
  void problemsAndExplanationsMatchTheRecordedOutput() throws IOException {
    StringBuilder actual = new StringBuilder();
    for (String part : parts()) {
      String[] lines = part.split("\n", 3);
      actual.append("=== " + lines[0] + "\n" + lines[1] + "\n");
      DirectorFile.Read read = read(lines[0]);
      read.problems()
          .forEach(f -> actual.append(f.line() + ": " + f.severity() + " " + f.text() + "\n"));
      if (read instanceof DirectorFile.Read.Accepted(DirectorFile file, _)) {
        DirectorExplanation.of(file).forEach(line -> actual.append(line + "\n"));
      }
      actual.append("\n");
    }

    if (System.getProperty("rewrite") != null) {
      Files.writeString(VERDICTS, actual);
    }
    assertEquals(Files.readString(VERDICTS), actual.toString());
  }

  @Test
  void everySampleFileHasARecordedVerdict() throws IOException {
    List<String> names = parts().stream().map(part -> part.split("\n")[0]).toList();
    try (var files = Files.list(DIRECTORY)) {
      List<String> there =
          files
              .map(file -> file.getFileName().toString())
              .filter(name -> name.endsWith(".cf"))
              .map(name -> name.replace(".cf", ""))
              .sorted()
              .toList();

      assertEquals(there, names);
      assertTrue(there.size() >= 60);
    }
  }

  private static List<String> parts() throws IOException {
    String text = Files.readString(VERDICTS);
    return List.of(text.substring("=== ".length()).split("\n=== "));
  }

  /** The manual has one complete file, and one real server line that is substituted into it. */
  @Test
  void samplesOfTheManualAreAccepted() throws IOException {
    Path pages = Path.of("src/site/markdown");
    String file =
        Files.readAllLines(pages.resolve("load-balancer.md")).stream()
            .dropWhile(line -> !line.matches(" +checkinterval = .*"))
            .takeWhile(line -> !line.isBlank())
            .map(line -> line.substring("       ".length()) + "\n")
            .collect(Collectors.joining());
    String server =
        Files.readAllLines(pages.resolve("specification/keepalived-import.md")).stream()
            .filter(line -> line.startsWith("    real = "))
            .findFirst()
            .orElseThrow();

    assertTrue(file.contains("virtual = "), file);
    for (String text : List.of(file, file.replaceFirst(" +real = .*", server))) {
      assertInstanceOf(
          DirectorFile.Read.Accepted.class,
          DirectorFileParser.parse(text, new FakeHostResolver()),
          text);
    }
  }

  @Test
  void everyDirectiveIsInTheReferenceAndHasAValidExample() throws IOException {
    List<String> documented =
        Files.readAllLines(Path.of("src/site/markdown/ldirectord.cf.md")).stream()
            .filter(row -> row.matches("\\| `[^|]*= .*"))
            .map(row -> row.substring(0, row.indexOf(" | ")))
            .flatMap(syntax -> matches("`(\\w+)(?: =|`)", syntax).stream())
            .toList();
    List<String> examples = Files.readAllLines(DIRECTORY.resolve("directives.txt"));

    assertEquals(documented, examples.stream().map(it -> it.split(" ")[0]).toList());
    for (String example : examples) {
      assertInstanceOf(
          DirectorFile.Read.Accepted.class,
          DirectorFileParser.parse(fileWith(example), new FakeHostResolver()),
          example);
    }
    assertEquals(
        WITHOUT_ROW,
        DirectorDirective.ALL.keySet().stream()
            .filter(name -> !documented.contains(name))
            .toList());
  }

  private static List<String> matches(String regex, String text) {
    return Pattern.compile(regex).matcher(text).results().map(it -> it.group(1)).toList();
  }

  /** Returns a file with one service, and the directive in a scope that allows it. */
  private static String fileWith(String directive) {
    String name = directive.split(" ")[0];
    String server = "    real = 192.0.2.20:80 masq\n";
    String service = "virtual = 198.51.100.100:80\n" + server;
    if (name.equals("virtual")) {
      return directive + "\n" + server;
    }
    return DirectorDirective.namesAllowedIn(DirectorDirective.Scope.GLOBAL).contains(name)
        ? directive + "\n" + service
        : service + "    " + directive + "\n";
  }

  private static DirectorFile.Read read(String name) throws IOException {
    String text = Files.readString(DIRECTORY.resolve(name + ".cf"), StandardCharsets.ISO_8859_1);
    return DirectorFileParser.parse(text, new FakeHostResolver());
  }
}
