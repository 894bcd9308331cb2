package heartbeat4j.tools.migrate;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import heartbeat4j.config.ConfigFiles;
import heartbeat4j.config.ConfigResult;
import heartbeat4j.tools.migrate.KeepalivedImport.Input;
import heartbeat4j.tools.migrate.keepalived.Accounts;
import heartbeat4j.tools.migrate.syntax.IncludeResolver;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Imports the cases under test/config/imports and compares the results. {@code -Drewrite} updates
 * the expected results instead; review them before committing.
 *
 * <p>A case begins with {@code === FACT}. Each input follows {@code --- NAME.conf}. The result
 * follows {@code >>>}: either errors, or remarks and the relevant lines of the generated files.
 */
class ImportsTest {
  private static final Path DIRECTORY = Path.of("test/config/imports");
  private static final String KEY = "00".repeat(32);
  private static final Accounts ACCOUNTS =
      new Accounts("root"::equals, Set.of("root", "wheel", "daemon")::contains);

  static List<String> files() throws IOException {
    try (Stream<Path> files = Files.list(DIRECTORY)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  @ParameterizedTest
  @MethodSource("files")
  void eachCaseProducesItsExpectedResult(String name) throws IOException {
    Path file = DIRECTORY.resolve(name);
    String expected = Files.readString(file, StandardCharsets.ISO_8859_1);

    String actual = runCases(expected);

    if (System.getProperty("rewrite") != null) {
      Files.writeString(file, actual, StandardCharsets.ISO_8859_1);
    } else {
      assertEquals(expected, actual, name);
    }
  }

  @Test
  void stepsForALoadBalancerWithoutAnInstanceCreateValidFiles(@TempDir Path directory)
      throws Exception {
    String step = OperatorTasks.startBalancer(List.of(), "alice").getFirst();
    String commands = step.split("cd /etc/ha.d\n", 2)[1];

    assertEquals(
        0,
        new ProcessBuilder("sh", "-ec", commands).directory(directory.toFile()).start().waitFor());

    ConfigFiles files =
        new ConfigFiles(
            Optional.of(Files.readString(directory.resolve(ConfigFiles.HA_CF))),
            Optional.of(Files.readString(directory.resolve(ConfigFiles.AUTHKEYS))),
            Optional.of(Files.readString(directory.resolve(ConfigFiles.HARESOURCES))));
    assertInstanceOf(ConfigResult.Accepted.class, files.check(new AssumedHostFacts("alice")));
  }

  private static String runCases(String text) {
    StringBuilder all = new StringBuilder();
    for (String part : text.split("(?m)^(?==== )")) {
      String input = part.split("(?m)^>>>", 2)[0];
      all.append(input);
      if (part.startsWith("=== ")) {
        all.append(">>>\n").append(String.join("\n", result(input))).append("\n\n");
      }
    }
    return all.toString().stripTrailing() + "\n";
  }

  private static List<String> result(String text) {
    List<Input> inputs = new ArrayList<>();
    String[] parts = text.split("(?m)^--- ");
    for (int i = 1; i < parts.length; i++) {
      String[] file = parts[i].split("\n", 2);
      // <CR> and <BOM> are placeholders for a carriage return and a UTF-8 byte order mark.
      String content = file[1].replace("<CR>", "\r").replace("<BOM>", "\u00ef\u00bb\u00bf");
      inputs.add(new Input(file[0].replaceFirst("\\..*", ""), file[0], content));
    }
    Input first = inputs.getFirst();
    if (LdirectordImport.isLdirectordFile(first.file(), first.text())) {
      return lines(LdirectordImport.run(first.file(), first.text()));
    }
    List<String> peers = inputs.size() == 1 ? List.of("bob") : List.of();
    return lines(
        KeepalivedImport.run(inputs, peers, Map.of(), ImportsTest::resolveInclude, ACCOUNTS, KEY));
  }

  private static List<IncludeResolver.Source> resolveInclude(String pattern, String from) {
    return pattern.equals("more.conf")
        ? List.of(
            new IncludeResolver.Source(pattern, "vrrp_script more {\n  script /bin/true\n}\n"))
        : List.of();
  }

  private static List<String> lines(ImportResult imported) {
    return switch (imported) {
      case ImportResult.Refused(var errors) -> errors.stream().map(ImportsTest::encode).toList();
      case ImportResult.Unusable(var problems) ->
          problems.stream().map(ImportsTest::encode).toList();
      case ImportResult.Ready ready -> lines(ready);
    };
  }

  private static List<String> lines(ImportResult.Ready ready) {
    List<String> lines = new ArrayList<>();
    ready
        .remarks()
        .forEach(
            remark -> lines.add((ready.notes().contains(remark) ? "note: " : "") + encode(remark)));
    ready.toDo().stream()
        .filter(task -> task.matches(".*(\"ha check\" (refuses|will)|dataplane).*"))
        .forEach(task -> lines.add("to do: " + task));
    ready
        .files()
        .forEach((name, text) -> {
          if (!name.equals(ConfigFiles.AUTHKEYS)) {
            text.lines().filter(ImportsTest::isRelevant).forEach(lines::add);
          }
        });
    return lines;
  }

  /** Messages are decoded text, whereas the case files are read as bytes. */
  private static String encode(Object message) {
    return new String(
        message.toString().getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
  }

  private static boolean isRelevant(String line) {
    return !line.isBlank() && !line.matches("(# |logfacility|flap_damping ).*|node alice bob");
  }
}
