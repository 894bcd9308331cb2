package heartbeat4j.linux;

import static heartbeat4j.linux.address.ScriptCall.assumeAvailable;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The manual's table of cloud OCF agents agrees with the installed agents. */
class CloudPageTest {
  private static final Path AGENTS = Path.of("/usr/lib/ocf/resource.d/heartbeat");
  private static final Pattern CODE = Pattern.compile("`([^`]+)`");
  private static final Pattern REQUIRED =
      Pattern.compile("<parameter name=\"(\\w+)\"[^>]* required=\"1\"");

  static List<String> rows() throws IOException {
    return Files.readAllLines(Path.of("src/site/markdown/cloud-floating-ip.md")).stream()
        .filter(line -> line.matches("\\| `(aws|gcp).*"))
        .toList();
  }

  // The agents are read, not run: they would contact the provider's metadata service.
  @ParameterizedTest
  @MethodSource("rows")
  void rowListsTheRequiredParametersOfItsAgent(String row) throws IOException {
    String[] cells = row.split("\\|");
    Path agent = AGENTS.resolve(matches(CODE, cells[1]).getFirst());
    assumeAvailable(Files.isDirectory(AGENTS), "resource-agents");

    assertEquals(matches(REQUIRED, Files.readString(agent)), matches(CODE, cells[3]));
  }

  private static List<String> matches(Pattern pattern, String text) {
    return pattern.matcher(text).results().map(match -> match.group(1)).toList();
  }
}
