package heartbeat4j.config;

import static org.junit.jupiter.api.Assertions.assertEquals;

import heartbeat4j.config.diagnostics.Problem;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** Tests that the shipped sample files are valid once a key has been added. */
class SampleFilesTest {
  private static final Path DIRECTORY = Path.of("etc-ha.d");

  private static String text(String file) throws IOException {
    return ConfigFiles.decode(Files.readAllBytes(DIRECTORY.resolve(file)));
  }

  private static ConfigResult validate(String authkeys, String haresources) throws IOException {
    return new ConfigFiles(
            Optional.of(text("ha.cf")), Optional.of(authkeys), Optional.of(haresources))
        .check(new FakeHostFacts());
  }

  @Test
  void asShippedOnlyTheKeyIsMissing() throws IOException {
    ConfigResult result = validate(text("authkeys"), text("haresources"));

    assertEquals(
        List.of("authkeys:19: key 1 is selected but not defined; add \"1 sha1 SECRET\" below"),
        result.problems().stream().map(Problem::toString).toList());
  }

  @Test
  void samplesWithAKeyAndTheExampleGroupHaveNoProblems() throws IOException {
    String authkeys = text("authkeys") + "1 sha1 0123456789abcdef0123456789abcdef01234567\n";

    ConfigResult result = validate(authkeys, "primary 198.51.100.100/24/eth0 httpd\n");

    assertEquals(List.of(), result.problems());
    assertEquals(2, TestConfig.assertAccepted(result).media().size());
  }

  @Test
  void exampleGroupsInTheCommentsOfHaresourcesAreValid() throws IOException {
    String examples =
        text("haresources")
            .lines()
            .filter(line -> line.startsWith("#   primary"))
            .map(line -> line.substring(4) + "\n")
            .reduce("", String::concat);

    assertEquals(2, TestConfig.assertAccepted(TestConfig.haresources(examples)).groups().size());
  }

  @Test
  void commentedDirectivesAreValid() throws IOException {
    String all = text("ha.cf").replaceAll("(?m)^#([a-z])", "$1");

    ConfigResult result = TestConfig.validate(all, new FakeHostFacts());

    assertEquals(List.of(), TestConfig.errors(result));
  }
}
