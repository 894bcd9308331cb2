package heartbeat4j.config;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import heartbeat4j.config.model.HostFacts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Compares verdicts on single lines of ha.cf with those of Heartbeat 3.0.6. */
class HaCfLineVerdictsTest {
  private static final Path LINES = Path.of("test/config/lines.txt");
  private static final int DIFFERENCES = 11;

  @Test
  void eachSampleLineIsAcceptedOrRejectedAsExpected() throws IOException {
    List<String[]> rows =
        Files.readAllLines(LINES).stream()
            .filter(line -> !line.startsWith("#"))
            .map(line -> line.split(" ", 3))
            .toList();

    for (String[] row : rows) {
      String line = row[2].replace("\\n", "\n");
      FakeHostFacts host = new FakeHostFacts();
      host.files.put("/tmp", HostFacts.FileKind.DIRECTORY);
      ConfigResult result =
          TestConfig.validate(TestConfig.HA_CF + "initdead 60\n" + line + "\n", host);
      boolean accepted = result instanceof ConfigResult.Accepted;
      assertEquals(row[1].equals("accept"), accepted, () -> line + result.problems());
    }
    assertTrue(rows.size() >= 90, "lines are missing: " + rows.size());
    long different = rows.stream().filter(row -> !row[0].equals(row[1])).count();
    assertEquals(DIFFERENCES, different, "differences from Heartbeat");
  }
}
