package heartbeat4j.live.resources;

import static java.util.stream.Collectors.joining;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The manual lists the lines that {@link ServicesIT} runs. */
class ServicesPageTest {
  private static final Path PAGE = Path.of("src/site/markdown/services.md");

  @Test
  void theManualHasTheTestedLinesOfEveryService() throws IOException {
    String tested =
        Stream.of(RealService.values())
            .map(service ->
                "| %s | `%s` | `%s` |"
                    .formatted(
                        service.title(),
                        service.haresourcesLine(),
                        service.monitorLine().replace("|", "\\|")))
            .collect(joining("\n"));

    String listed =
        Files.readAllLines(PAGE).stream()
            .filter(line -> line.contains("| `alice "))
            .collect(joining("\n"));

    assertEquals(tested, listed, "the table in " + PAGE);
  }
}
